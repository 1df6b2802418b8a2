# SPDX-License-Identifier: GPL-3.0-or-later
"""Cases of RKE2_RULES: rule -> ([(changes, path of the error, words in it)], [changes that are accepted])."""

from __future__ import annotations

from typing import Any


def config(version: str = "v1.35.7+rke2r1", role: str = "config", charts: Any = None, **keys: Any) -> dict[str, Any]:
    """slipway_rke2 with some keys, whose dashes are underscores here."""
    said = {name.replace("_", "-"): value for name, value in keys.items()}
    return {"rke2": {"version": version, role: said, **({"charts": charts} if charts else {})}}


def servers(**keys: Any) -> dict[str, Any]:
    return config(role="server_config", **keys)


def agents(**keys: Any) -> dict[str, Any]:
    return config(role="agent_config", **keys)


PATH, SERVER, AGENT = (f"slipway_rke2.{part}" for part in ("config", "server_config", "agent_config"))
TWO_FAMILIES = {"network__cidr6": "2001:db8:0:1::/64", "network__gateway6": "2001:db8:0:1::1"}
PODS, SERVICES = "10.42.0.0/16,2001:db8:42::/56", "10.43.0.0/16,2001:db8:43::/112"
EBPF = {"installation": {"calicoNetwork": {"linuxDataplane": "BPF"}}}
REPLACED = {"kubeProxyReplacement": True, "k8sServiceHost": "localhost", "k8sServicePort": 6443}
OIDC = ["oidc-issuer-url=https://id.example.com", "oidc-client-id=k"]
MIRROR = {"docker.io": {"endpoint": ["https://registry.example.com:5000"]}}
LOGIN = {"auth": {"username": "robot", "password": "x"}}

CASES: dict[str, tuple[list[tuple[dict[str, Any], str, str]], list[dict[str, Any]]]] = {
    "kube-proxy": (
        [
            (config(disable_kube_proxy=True), f"{PATH}.disable-kube-proxy", "canal can't"),
            (config(disable_kube_proxy=True, cni="flannel"), f"{PATH}.disable-kube-proxy", "such as cilium"),
            (config(disable_kube_proxy=True, cni="calico"), f"{PATH}.disable-kube-proxy", "linuxDataplane: BPF"),
            (config(disable_kube_proxy=True, cni="cilium"), f"{PATH}.disable-kube-proxy", "k8sServicePort: 6443"),
            (
                config(disable_kube_proxy=True, cni="multus,cilium", charts={"rke2-cilium": {"k8sServicePort": 6443}}),
                f"{PATH}.disable-kube-proxy",
                "kubeProxyReplacement: true, k8sServiceHost: localhost in",
            ),
            (
                config(disable_kube_proxy=True, cni="none", kube_proxy_arg=["proxy-mode=ipvs"]),
                f"{PATH}.kube-proxy-arg",
                "nobody reads",
            ),
        ],
        [
            config(disable_kube_proxy=False),
            config(disable_kube_proxy=True, cni="none"),
            config(disable_kube_proxy="true", cni="cilium", charts={"rke2-cilium": REPLACED}),
            config(disable_kube_proxy=True, cni=["multus", "calico"], charts={"rke2-calico": EBPF}),
            {
                **config(disable_kube_proxy=True, cni="cilium"),
                "rke2__manifests": {"net": "kind: HelmChartConfig\nmetadata: {name: rke2-cilium}"},
            },
        ],
    ),
    "readable ranges": (
        [
            (config(cluster_cidr="10.42.0.0"), f"{PATH}.cluster-cidr", "'10.42.0.0' is no network"),
            (config(service_cidr="10.43.0.0/33"), f"{PATH}.service-cidr", "write it as 10.43.0.0/16"),
            (config(cluster_cidr="10.42.0.0/16,10.44.0.0/16"), f"{PATH}.cluster-cidr", "one network of each family"),
            (config(cluster_dns="dns"), f"{PATH}.cluster-dns", "no IP address"),
        ],
        [{**config(cluster_cidr="10.42.0.0/16, 2001:db8:42::/56", service_cidr=SERVICES), **TWO_FAMILIES}],
    ),
    "ranges apart": (
        [
            (
                config(cluster_cidr="10.42.0.0/16", service_cidr="10.42.0.0/16"),
                f"{PATH}.service-cidr",
                "share addresses",
            ),
            (config(cluster_cidr="10.40.0.0/13"), f"{PATH}.cluster-cidr", "10.43.0.0/16"),
            ({"network__dns": ["192.0.2.1", "10.43.0.53"]}, "slipway_network.dns[1]", "no node would reach it"),
            (
                {"classes__agent__nics": [{"bridge": "vmbr1", "cidr": "10.42.7.0/24", "ip_offset": 5}]},
                "slipway_classes.agent.nics[0].cidr",
                "RKE2's cluster-cidr",
            ),
        ],
        [
            config(cluster_cidr="10.16.0.0/16", service_cidr="10.17.0.0/16"),
            {"classes__agent__nics": [{"bridge": "vmbr1", "cidr": "10.44.7.0/24", "ip_offset": 5}]},
        ],
    ),
    "flags of a node's share": (
        [
            (
                {
                    **config(
                        cluster_cidr=PODS,
                        service_cidr=SERVICES,
                        kube_controller_manager_arg="node-cidr-mask-size=25",
                    ),
                    **TWO_FAMILIES,
                },
                f"{PATH}.kube-controller-manager-arg",
                "node-cidr-mask-size-ipv4 and",
            ),
            (
                servers(kube_controller_manager_arg=["node-cidr-mask-size-ipv4=25"]),
                f"{SERVER}.kube-controller-manager-arg",
                "write node-cidr-mask-size",
            ),
        ],
        [
            servers(kube_controller_manager_arg=["node-cidr-mask-size=25"]),
            {
                **config(
                    cluster_cidr=PODS,
                    service_cidr=SERVICES,
                    kube_controller_manager_arg=["node-cidr-mask-size-ipv4=25"],
                ),
                **TWO_FAMILIES,
            },
        ],
    ),
    "room for nodes": (
        [
            (config(cluster_cidr="10.42.0.0/22"), f"{PATH}.cluster-cidr", "room for 4 node(s)"),
            (config(cluster_cidr="10.42.0.0/22"), f"{PATH}.cluster-cidr", "take a /16, which has room for 256"),
            (
                {"classes__agent__count": 254, "network__cidr": "192.0.0.0/16"},
                f"{PATH}.cluster-cidr",
                "257 are declared",
            ),
            (
                {**config(cluster_cidr="10.42.0.0/16,2001:db8:42::/64", service_cidr=SERVICES), **TWO_FAMILIES},
                f"{PATH}.cluster-cidr",
                "2001:db8:42::/64 has room for 1 node(s)",
            ),
            (
                {**config(cluster_cidr="10.42.0.0/16,2001:db8:4000::/40", service_cidr=SERVICES), **TWO_FAMILIES},
                f"{PATH}.cluster-cidr",
                "take a /48 or a smaller network",
            ),
            (
                servers(cluster_cidr="10.42.0.0/21", kube_controller_manager_arg="node-cidr-mask-size=23"),
                f"{SERVER}.cluster-cidr",
                "each gets a /23",
            ),
        ],
        [
            config(cluster_cidr="10.42.0.0/21"),
            config(cluster_cidr="10.42.0.0/22", kube_controller_manager_arg="node-cidr-mask-size=25"),
            config(cluster_cidr="10.42.0.0/24", cni="calico"),
            config(
                cluster_cidr="10.42.0.0/24", cni="cilium", charts={"rke2-cilium": {"ipam": {"mode": "cluster-pool"}}}
            ),
        ],
    ),
    "room for pods": (
        [
            (
                agents(kubelet_arg="max-pods=500"),
                f"{AGENT}.kubelet-arg",
                "for 253",
            ),
            (
                config(kube_controller_manager_arg="node-cidr-mask-size=26"),
                f"{PATH}.kube-controller-manager-arg",
                "may have 110 pods, and its /26 has addresses for 61",
            ),
            (
                {"classes__agent__rke2_config": {"kubelet-arg": ["max-pods=300"]}},
                "slipway_classes.agent.rke2_config.kubelet-arg",
                "max-pods=253",
            ),
        ],
        [
            config(kubelet_arg="max-pods=250"),
            config(kubelet_arg="max-pods=500", kube_controller_manager_arg="node-cidr-mask-size=23"),
            config(kubelet_arg="max-pods=500", cni="calico"),
        ],
    ),
    "services": (
        [
            (config("v1.33.13+rke2r2", service_cidr="172.0.0.0/11"), f"{PATH}.service-cidr", "take a /12"),
            (
                {
                    **config("v1.33.13+rke2r2", cluster_cidr=PODS, service_cidr="10.43.0.0/16,2001:db8:43::/64"),
                    **TWO_FAMILIES,
                },
                f"{PATH}.service-cidr",
                "the API server of 1.33 doesn't start",
            ),
            (config(service_cidr="10.43.0.0/29"), f"{PATH}.service-cidr", "too small for services"),
            (config(cluster_dns="10.96.0.10"), f"{PATH}.cluster-dns", "outside service-cidr 10.43.0.0/16"),
            (config(cluster_dns="10.43.0.1"), f"{PATH}.cluster-dns", "the first address of service-cidr is the API's"),
        ],
        [
            config(service_cidr="172.0.0.0/11"),
            config("v1.33.13+rke2r2", service_cidr="172.16.0.0/12"),
            config(service_cidr="10.96.0.0/16", cluster_dns="10.96.0.10"),
            {
                **config(cluster_cidr=PODS, service_cidr=SERVICES, cluster_dns="10.43.0.10,2001:db8:43::a"),
                **TWO_FAMILIES,
            },
        ],
    ),
    "S3": (
        [
            (
                servers(etcd_s3=True, etcd_s3_endpoint="s3.example.com", etcd_s3_bucket="b", etcd_s3_config_secret="s"),
                f"{SERVER}.etcd-s3-config-secret",
                "ignores the Secret, since etcd-s3-endpoint, etcd-s3-bucket are set beside it",
            ),
            (servers(etcd_s3_config_secret="s"), f"{SERVER}.etcd-s3-config-secret", "set etcd-s3: true"),
            (servers(etcd_s3=True), f"{SERVER}.etcd-s3", "no bucket is named"),
            (
                servers(etcd_s3=True, etcd_s3_bucket="b", etcd_s3_endpoint="https://s3.example.com:9000/"),
                f"{SERVER}.etcd-s3-endpoint",
                "write s3.example.com:9000",
            ),
            (
                servers(etcd_disable_snapshots=True, etcd_snapshot_schedule_cron="0 * * * *"),
                f"{SERVER}.etcd-snapshot-schedule-cron",
                "there are none",
            ),
        ],
        [
            servers(etcd_s3=True, etcd_s3_config_secret="s"),
            servers(etcd_s3=True, etcd_s3_config_secret="s", etcd_s3_region="us-east-1", etcd_s3_insecure=False),
            servers(etcd_s3=True, etcd_s3_bucket="b", etcd_s3_endpoint="s3.example.com:9000"),
        ],
    ),
    "arguments": (
        [
            (
                agents(kubelet_arg=["max-pods 200"]),
                f"{AGENT}.kubelet-arg",
                "max-pods=200",
            ),
            (config(kubelet_arg="max-pods: 200"), f"{PATH}.kubelet-arg", "max-pods=200"),
            (config(kubelet_arg="max-pods = 200"), f"{PATH}.kubelet-arg", "max-pods=200"),
            (config(kubelet_arg="max-pods=200,serialize-image-pulls=false"), f"{PATH}.kubelet-arg", "write a list"),
            (
                {"hosts__prod-agent2__rke2_config": {"kubelet-arg": ["max-pods 200"]}},
                "slipway_hosts.prod-agent2.rke2_config.kubelet-arg",
                "write name=value",
            ),
        ],
        [
            config(
                kubelet_arg=["--max-pods=200", "serialize-image-pulls", "feature-gates=NodeSwap=true,KubeletPSI=false"]
            ),
            config(kubelet_arg="kube-reserved=cpu=500m,ephemeral-storage=1Gi"),
            config(kubelet_arg="eviction-hard=memory.available<5%,nodefs.available<10%"),
            servers(kube_apiserver_arg=["audit-log-format=json", "tls-cipher-suites=TLS_A,TLS_B"]),
        ],
    ),
    "arguments together": (
        [
            (
                servers(kube_apiserver_arg="oidc-issuer-url=https://id.example.com"),
                f"{SERVER}.kube-apiserver-arg",
                "without each other",
            ),
            (
                servers(kube_apiserver_arg=["oidc-issuer-url=http://id.example.com", "oidc-client-id=k"]),
                f"{SERVER}.kube-apiserver-arg",
                "write an https:// URL",
            ),
            (servers(etcd_arg="heartbeat-interval=2000"), f"{SERVER}.etcd-arg", "election-timeout=20000"),
            (config(kubelet_arg="cpu-manager-policy=static"), f"{PATH}.kubelet-arg", "CPU time is reserved"),
        ],
        [
            servers(kube_apiserver_arg=["oidc-issuer-url=https://id.example.com", "oidc-client-id=k"]),
            servers(etcd_arg=["heartbeat-interval=1000", "election-timeout=10000"]),
            config(kubelet_arg=["cpu-manager-policy=static", "kube-reserved=cpu=500m,memory=1Gi"]),
        ],
    ),
    "node ports": (
        [
            (servers(service_node_port_range="30000"), f"{SERVER}.service-node-port-range", "no range of ports"),
            (servers(service_node_port_range="1-65535"), f"{SERVER}.service-node-port-range", "port 2379"),
            (servers(service_node_port_range="8000-9999"), f"{SERVER}.service-node-port-range", "port 9345"),
        ],
        [servers(service_node_port_range="30000-40000"), servers(service_node_port_range="80-2000")],
    ),
    "names in certificates": (
        [
            (servers(tls_san=["https://api.example.com:6443"]), f"{SERVER}.tls-san", "write api.example.com"),
            (servers(tls_san="api.example.com:6443"), f"{SERVER}.tls-san", "write api.example.com"),
            ({"endpoint__tls_sans": ["https://a.example.com"]}, "slipway_endpoint.tls_sans[0]", "write a.example.com"),
        ],
        [servers(tls_san=["api.example.com", "192.0.2.10", "2001:db8::10"])],
    ),
    "keys together": (
        [
            (
                servers(control_plane_resource_requests=["kube-apiserver-cpu 500m"]),
                f"{SERVER}.control-plane-resource-requests",
                "has no value",
            ),
            (
                config(cloud_provider_config="/etc/cloud.conf"),
                f"{PATH}.cloud-provider-config",
                "set cloud-provider-name",
            ),
            (
                config(cloud_provider_name="external", node_external_ip="198.51.100.7"),
                f"{PATH}.node-external-ip",
                "beside cloud-provider-name",
            ),
            (
                config(container_runtime_endpoint="/run/crio.sock", snapshotter="native"),
                f"{PATH}.container-runtime-endpoint",
                "nobody reads snapshotter",
            ),
            (
                servers(enable_servicelb=True, disable_cloud_controller=True),
                f"{SERVER}.enable-servicelb",
                "the cloud controller, which is off",
            ),
        ],
        [
            servers(control_plane_resource_requests="kube-apiserver-cpu=500m,etcd-memory=1Gi"),
            config(cloud_provider_name="external"),
            servers(enable_servicelb=True),
        ],
    ),
    "registries": (
        [
            (
                {"rke2__registries": {"mirrors": MIRROR, "configs": {"registry.example.com": LOGIN}}},
                "slipway_rke2.registries.configs.registry.example.com",
                "write registry.example.com:5000",
            ),
            (
                {"rke2__registries": {"configs": {"https://registry.example.com": LOGIN}}},
                "slipway_rke2.registries.configs.https://registry.example.com",
                "write registry.example.com",
            ),
            (
                {"rke2__registries": {"mirrors": {"https://docker.io": MIRROR["docker.io"]}}},
                "slipway_rke2.registries.mirrors.https://docker.io",
                "write docker.io",
            ),
            (
                {"rke2__registries": {"mirrors": MIRROR}, "rke2__config": {"private-registry": "/etc/mine.yaml"}},
                f"{PATH}.private-registry",
                "in place of slipway_rke2.registries",
            ),
            (
                {"rke2__registries": {"mirrors": {"registry-1.docker.io": MIRROR["docker.io"]}}},
                "slipway_rke2.registries.mirrors.registry-1.docker.io",
                "write docker.io",
            ),
            (
                {"rke2__registries": {"mirrors": {"docker.io": {**MIRROR["docker.io"], "rewrite": {"^(.*": "x/$1"}}}}},
                "slipway_rke2.registries.mirrors.docker.io.rewrite",
                "no regular expression",
            ),
        ],
        [
            {
                "rke2__registries": {
                    "mirrors": {"docker.io": {**MIRROR["docker.io"], "rewrite": {r"^(?<a>\pL.*)": "x/$a"}}}
                }
            },
            {"rke2__registries": {"mirrors": MIRROR, "configs": {"registry.example.com:5000": LOGIN}}},
            {"rke2__registries": {"mirrors": MIRROR, "configs": {"other.example.com": LOGIN}}},
            {"rke2__registries": {"mirrors": {"registry.example.com": {}}, "configs": {"registry.example.com": LOGIN}}},
        ],
    ),
    "files": (
        [
            (config(kubelet_arg=["config=/etc/rancher/rke2/k.yaml"]), f"{PATH}.kubelet-arg", "has no text for it"),
            (
                servers(pod_security_admission_config_file="/etc/rancher/rke2/psa.yaml"),
                f"{SERVER}.pod-security-admission-config-file",
                "slipway_rke2.files: {/etc/rancher/rke2/psa.yaml: ...}",
            ),
            (
                servers(kube_apiserver_arg=["audit-policy-file=/etc/rancher/rke2/audit.yaml"]),
                f"{SERVER}.kube-apiserver-arg",
                "names /etc/rancher/rke2/audit.yaml",
            ),
            (
                {
                    "rke2__registries": {
                        "configs": {"registry.example.com": {"tls": {"ca_file": "/etc/rancher/ca.crt"}}}
                    }
                },
                "slipway_rke2.registries.configs.registry.example.com.tls.ca_file",
                "has no text for it",
            ),
            (
                {"rke2__files": {"/etc/rancher/rke2/registries.yaml": "x"}},
                "slipway_rke2.files./etc/rancher/rke2/registries.yaml",
                "slipway writes this file itself",
            ),
            ({"rke2__files": {"audit.yaml": "x"}}, "slipway_rke2.files.audit.yaml", "write the whole path"),
        ],
        [
            {
                **config(kubelet_arg=["config=/etc/rancher/rke2/k.yaml"]),
                "rke2__files": {"/etc/rancher/rke2/k.yaml": {"kind": "KubeletConfiguration"}},
            },
            config(resolv_conf="/etc/resolv.conf", kubelet_arg="root-dir=/srv/kubelet"),
            servers(
                kube_apiserver_arg=["audit-log-path=/var/log/audit.log", "oidc-ca-file=/etc/ssl/certs/ca.pem"] + OIDC
            ),
            {
                **config(kubelet_arg=["config=/etc/rancher/rke2/k.yaml"]),
                "images": {"own": {"volume": "local:import/own.qcow2"}},
                "classes__agent__image": "own",
            },
        ],
    ),
    "ingress": (
        [
            (
                config("v1.37.0+rke2r1", ingress_controller="ingress-nginx"),
                f"{PATH}.ingress-controller",
                "with migrate_ingress first",
            ),
            (
                config("v1.36.4+rke2r1", role="server_config", disable=["rke2-ingress-nginx"]),
                f"{SERVER}.disable",
                "set ingress-controller: none",
            ),
            (
                config(ingress_controller="ingress-nginx", disable=["rke2-ingress-nginx"]),
                f"{PATH}.disable",
                "ingress-controller chooses it",
            ),
            (config(disable="rke2-canal", cni="canal"), f"{PATH}.disable", "or set cni: none"),
        ],
        [
            config("v1.37.0+rke2r1", ingress_controller="traefik,ingress-nginx"),
            config("v1.37.0+rke2r1"),
            config("v1.36.4+rke2r1", ingress_controller="ingress-nginx"),
            config("v1.36.4+rke2r1", ingress_controller="none", disable=["rke2-ingress-nginx"]),
            config("v1.36.4+rke2r1", disable="rke2-ingress-nginx,rke2-traefik"),
            config(disable=["rke2-ingress-nginx"]),
        ],
    ),
    "disabled charts": (
        [
            (servers(disable=["rke2-metric-server"]), f"{SERVER}.disable", "did you mean rke2-metrics-server?"),
            (servers(disable="metrics-server"), f"{SERVER}.disable", "did you mean rke2-metrics-server?"),
            (servers(disable=["servicelb"]), f"{SERVER}.disable", "only with enable-servicelb"),
            (servers(disable=["rke2-kube-proxy"]), f"{SERVER}.disable", "set disable-kube-proxy: true"),
        ],
        [servers(disable=["rke2-metrics-server", "rke2-gateway-api-crd"])],
    ),
    "values of charts": (
        [
            (config(charts={"rke2-cannal": {"a": 1}}), "slipway_rke2.charts.rke2-cannal", "did you mean rke2-canal?"),
            (config(charts={"rke2-cilium": {"a": 1}}), "slipway_rke2.charts.rke2-cilium", "cni is canal"),
            (
                config("v1.36.4+rke2r1", charts={"rke2-ingress-nginx": {"a": 1}}),
                "slipway_rke2.charts.rke2-ingress-nginx",
                "set slipway_rke2.config.ingress-controller: ingress-nginx, or name rke2-traefik here",
            ),
            (config(charts={"rke2-traefik": {"a": 1}}), "slipway_rke2.charts.rke2-traefik", "is ingress-nginx"),
            (config(charts={"rke2-gateway-api-crd": {"a": 1}}), "slipway_rke2.charts.rke2-gateway-api-crd", "1.35"),
            (config(charts={"harvester-csi-driver": {"a": 1}}), "slipway_rke2.charts.harvester-csi-driver", "cloud"),
        ],
        [
            config(cni="multus,cilium", charts={"rke2-cilium": {"a": 1}, "rke2-multus": {"a": 1}}),
            config("v1.36.4+rke2r1", charts={"rke2-traefik": {"a": 1}}),
            config(charts={"rke2-ingress-nginx": {"a": 1}, "rke2-coredns": {"a": 1}}),
            {
                **config(charts={"longhorn": {"a": 1}}),
                "rke2__manifests": {
                    "l": {"apiVersion": "helm.cattle.io/v1", "kind": "HelmChart", "metadata": {"name": "longhorn"}}
                },
            },
        ],
    ),
    "unknown arguments": (
        [
            (agents(kubelet_arg="shutdownGracePeriod=45s"), f"{AGENT}.kubelet-arg", "config=/etc/rancher/rke2/"),
            (config(kubelet_arg=["max-parallel-image-pulls=5"]), f"{PATH}.kubelet-arg", "is no argument"),
            (config(kubelet_arg=["--maxPods=200"]), f"{PATH}.kubelet-arg", "write max-pods"),
            (config(kubelet_arg=["container-runtime=remote"]), f"{PATH}.kubelet-arg", "gone since Kubernetes 1.27"),
            (
                servers(kube_controller_manager_arg="pod-eviction-timeout=30s"),
                f"{SERVER}.kube-controller-manager-arg",
                "default-unreachable-toleration-seconds=30",
            ),
            (
                servers(kube_apiserver_arg="enable-admission-plugins=NodeRestriction,PodSecurityPolicy"),
                f"{SERVER}.kube-apiserver-arg",
                "PodSecurityPolicy is gone",
            ),
        ],
        [
            config("v1.34.3+rke2r1", kubelet_arg=["pod-infra-container-image=registry.example.com/pause:3.6"]),
            servers(
                kube_apiserver_arg=[
                    "enable-admission-plugins=NodeRestriction",
                    "feature-gates=InPlacePodVerticalScaling=true",
                ]
            ),
        ],
    ),
    "arguments past RKE2": (
        [
            (config(kubelet_arg="hostname-override=a"), f"{PATH}.kubelet-arg", "host's own name"),
            (
                servers(kube_apiserver_arg="service-cluster-ip-range=10.99.0.0/16"),
                f"{SERVER}.kube-apiserver-arg",
                "use the key service-cidr",
            ),
            (servers(etcd_arg="data-dir=/data/etcd"), f"{SERVER}.etcd-arg", "mount a disk"),
            (servers(etcd_arg=["wal-dir=/data/wal"]), f"{SERVER}.etcd-arg", "etcd-extra-mount: /data/wal:/data/wal"),
            (servers(etcd_arg="quota-backend-bytes=8GB"), f"{SERVER}.etcd-arg", "write bytes"),
            (servers(kube_apiserver_arg="secure-port=443"), f"{SERVER}.kube-apiserver-arg", "the API at 6443"),
        ],
        [
            servers(kube_apiserver_arg="service-cluster-ip-range=10.43.0.0/16"),
            servers(etcd_arg=["wal-dir=/data/wal"], etcd_extra_mount="/data/wal:/data/wal"),
            servers(etcd_arg=["quota-backend-bytes=8589934592"]),
        ],
    ),
    "feature gates": (
        [
            (
                config("v1.36.1+rke2r1", kubelet_arg=["feature-gates=NodeSwap=true", "feature-gates=KMSv2=true"]),
                f"{PATH}.kubelet-arg",
                "KMSv2 is gone since Kubernetes 1.32, and kubelet doesn't start with it",
            ),
            (
                servers(kube_apiserver_arg="feature-gates=NodeSwap=false,SidecarContainers=true"),
                f"{SERVER}.kube-apiserver-arg",
                "NodeSwap can't be off since Kubernetes 1.34",
            ),
            (servers(kube_scheduler_arg="feature-gates=NodeSwapp=true"), f"{SERVER}.kube-scheduler-arg", "NodeSwap?"),
            (config(kubelet_arg="feature-gates=HostnameOverrides=1x"), f"{PATH}.kubelet-arg", "=true or"),
            (
                config("v1.30.4+rke2r1", kubelet_arg="feature-gates=KubeletPSI=true"),
                f"{PATH}.kubelet-arg",
                "until then",
            ),
        ],
        [
            config(kubelet_arg=["feature-gates=MemoryManager=true,AllBeta=false", "feature-gates=NodeSwap=true"]),
            config("v1.99.0+rke2r1", kubelet_arg="feature-gates=NotThoughtOfYet=true"),
            config("v1.29.9+rke2r1", kubelet_arg="feature-gates=GoneLongAgo=true"),
            servers(etcd_arg="feature-gates=StopGRPCServiceOnDefrag=true"),
        ],
    ),
    "settings of the kubelet": (
        [
            (
                config(kubelet_arg="node-labels=a=b,node-role.kubernetes.io/worker=true"),
                f"{PATH}.kubelet-arg",
                "node-role.kubernetes.io/worker, which it may not give",
            ),
            (
                config(kubelet_arg="eviction-soft=memory.available<1Gi"),
                f"{PATH}.kubelet-arg",
                "=memory.available=1m30s",
            ),
            (config(kubelet_arg="image-gc-high-threshold=70"), f"{PATH}.kubelet-arg", "image-gc-low-threshold=65"),
            (
                config(kubelet_arg="enforce-node-allocatable=pods,system-reserved"),
                f"{PATH}.kubelet-arg",
                "without system-reserved-cgroup",
            ),
        ],
        [
            config(
                kubelet_arg=["eviction-soft=memory.available<1Gi", "eviction-soft-grace-period=memory.available=1m30s"]
            ),
            config(kubelet_arg=["image-gc-high-threshold=70", "image-gc-low-threshold=60"]),
            config(kubelet_arg=["enforce-node-allocatable=pods", "system-reserved=memory=1Gi"]),
            config(kubelet_arg="node-labels=a=b,node.kubernetes.io/pool=x,topology.kubernetes.io/zone=a"),
        ],
    ),
    "schedule": (
        [
            (
                servers(etcd_snapshot_schedule_cron=text),
                f"{SERVER}.etcd-snapshot-schedule-cron",
                "without any snapshots",
            )
            for text in ("every 6 hours", "0 0 */6 * * *", "0 24 * * *", "0 \\*/6 * * *", "5-1 * * * *", "* * * * 7")
        ],
        [
            servers(etcd_snapshot_schedule_cron=text)
            for text in ("0 */6 * * *", "@every 6h", "@daily", "0,30 8-18/2 1 jan-jun MON-fri", "TZ=UTC 5 4 * * sun")
        ],
    ),
    "kernel settings": (
        [
            ({"node__sysctls": {"net.ipv4.ip_forward": 0}}, "slipway_node.sysctls.net.ipv4.ip_forward", "for pods"),
            (
                {**config(profile="cis"), "node__sysctls": {"vm.overcommit_memory": "0"}},
                "slipway_node.sysctls.vm.overcommit_memory",
                "since profile is set",
            ),
            (
                {**agents(protect_kernel_defaults=True), "node__sysctls": {"kernel.panic": 30}},
                "slipway_node.sysctls.kernel.panic",
                "set 10",
            ),
        ],
        [
            {"node__sysctls": {"vm.overcommit_memory": 0, "net.ipv4.ip_forward": 1}},
            {**config(protect_kernel_defaults=False), "node__sysctls": {"kernel.panic": 30}},
            {**config(profile="cis"), "node__sysctls": {"kernel.panic": 10, "vm.max_map_count": 262144}},
        ],
    ),
    "values in one place": (
        [
            (
                {
                    **config(charts={"rke2-canal": {"a": 1}}),
                    "rke2__manifests": {"net": {"kind": "HelmChartConfig", "metadata": {"name": "rke2-canal"}}},
                },
                "slipway_rke2.charts.rke2-canal",
                "one of them only",
            ),
            (
                config(cni="cilium", charts={"rke2-cilium": {"kubeProxyReplacement": "strict"}}),
                "slipway_rke2.charts.rke2-cilium.kubeProxyReplacement",
                "write true",
            ),
        ],
        [
            {
                **config(charts={"rke2-coredns": {"a": 1}}),
                "rke2__manifests": {"net": "kind: HelmChartConfig\nmetadata:\n  name: rke2-canal\n# not rke2-coredns"},
            },
            config(cni="cilium", charts={"rke2-cilium": {"kubeProxyReplacement": "true"}}),
        ],
    ),
    "words of arguments": (
        [
            (servers(kube_apiserver_arg="tls-min-version=TLS1.2"), f"{SERVER}.kube-apiserver-arg", "VersionTLS12"),
            (config(kube_proxy_arg="proxy-mode=IPVS"), f"{PATH}.kube-proxy-arg", "ipvs"),
            (config(kubelet_arg="topology-manager-policy=strict"), f"{PATH}.kubelet-arg", "mean restricted"),
        ],
        [
            config(kube_proxy_arg="proxy-mode=ipvs", kubelet_arg=["topology-manager-policy=restricted"]),
            servers(kube_apiserver_arg="tls-min-version=VersionTLS12"),
        ],
    ),
    "room for pods' needs": (
        [
            (
                agents(kubelet_arg=["system-reserved=cpu=500m,memory=10Gi", "kube-reserved=memory=6Gi"]),
                f"{AGENT}.kubelet-arg",
                "all memory of the machines of class agent",
            ),
            (
                config(kubelet_arg=["kube-reserved=cpu=4"]),
                f"{PATH}.kubelet-arg",
                "all cpu of the machines of class server",
            ),
            (agents(kubelet_arg="eviction-hard=memory.available<16Gi"), f"{AGENT}.kubelet-arg", "all memory"),
        ],
        [
            agents(kubelet_arg=["system-reserved=cpu=500m,memory=4Gi", "eviction-hard=memory.available<500Mi"]),
            config(kubelet_arg=["kube-reserved=cpu=250m,memory=1G,ephemeral-storage=100Gi"]),
            config(kubelet_arg=["eviction-hard=memory.available<5%,nodefs.available<10%"]),
        ],
    ),
    "taints": (
        [
            (
                {"classes__agent__taints": ["use=a:NoSchedule", "use=b:NoSchedule"]},
                "slipway_classes.agent.taints[1]",
                "the same key and effect",
            )
        ],
        [{"classes__agent__taints": ["use=a:NoSchedule", "use=a:NoExecute", "gpu:NoSchedule"]}],
    ),
}
