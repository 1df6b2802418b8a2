# SPDX-License-Identifier: GPL-3.0-or-later
"""Every variable that a user may set, as data: spec_errors checks against it, docs/spec.md is written from it."""

from __future__ import annotations

import functools
from dataclasses import dataclass, field, replace
from typing import Any

from ..._common.distribution import DISTRIBUTIONS, K3S, RKE2, Distribution
from ..._common.packing import FORMATS

ROLES = ("loadbalancer", "server", "agent")
MACHINE_ROLES = ROLES + ("spare",)
DAYS = ("mo", "tu", "we", "th", "fr", "sa", "su")
# The same chart as the role kured takes from its project's repository, which a mirror can't copy as it is.
KURED_CHART_URL = "https://github.com/kubereboot/charts/releases/download/kured-6.1.0/kured-6.1.0.tgz"
# The manifests that the add-ons' projects publish, in the versions that this collection was tried with.
_RAW = "https://raw.githubusercontent.com"
ADDON_URLS = {
    "metallb": f"{_RAW}/metallb/metallb/v0.16.2/config/manifests/metallb-native.yaml",
    "local-path": f"{_RAW}/rancher/local-path-provisioner/v0.0.37/deploy/local-path-storage.yaml",
    "proxmox-csi": f"{_RAW}/sergelogvinov/proxmox-csi-plugin/v0.17.0/docs/deploy/proxmox-csi-plugin-release.yml",
    "flux": "https://github.com/fluxcd/flux2/releases/download/v2.9.5/install.yaml",
    "argocd": f"{_RAW}/argoproj/argo-cd/v3.6.2/manifests/install.yaml",
}
# Beside RKE2's own images, so that a registry that mirrors those has it too.
BUSYBOX = "rancher/mirrored-library-busybox:1.37.0"

# Names below slipway_ that are not the user's: playbooks set them, or hosts carry them.
INTERNAL = frozenset(("slipway_machine", "slipway_machines", "slipway_provisioned"))
INTERNAL_PREFIX = "slipway__"
# The machines of the inventory by name, as a run hands them to the specification; and their kind of boot.
INVENTORY, FROM_INVENTORY = "slipway__inventory", "inventory"
# Keys of a host that such a machine sets in variables of its own, as slipway_KEY.
OWN_KEYS = ("address", "labels", "taints", "rke2_config", "k3s_config", "power")
# Only machines that are declared need these.
FOR_DECLARED = ("slipway_classes", "slipway_network", "slipway_ssh", "slipway_proxmox")


@dataclass(frozen=True)
class Field:
    """One value: its type, its limits and what it means.

    type is str, int, bool, list (of elements), dict (with the keys in options), map (free keys to values) or any.
    default_text says in words what holds without a default.
    """

    type: str
    help: str = ""
    format: str = ""
    default: Any = None
    default_text: str = ""
    required: bool = False
    choices: tuple[Any, ...] = ()
    minimum: int | None = None
    maximum: int | None = None
    elements: Field | None = None
    options: dict[str, Field] = field(default_factory=dict)
    values: Field | None = None
    key_format: str = ""
    key_word: str = "name"
    example: Any = None
    secret: bool = False
    by_node: bool = False  # a map from PVE nodes to such values will do as well
    part: str = ""


_str, _bool, _any = (functools.partial(Field, kind) for kind in ("str", "bool", "any"))


def _int(help_text: str = "", minimum: int | None = None, maximum: int | None = None, **more: Any) -> Field:
    return Field("int", help_text, minimum=minimum, maximum=maximum, **more)


def _list(help_text: str, elements: Field | None = None, format: str = "", **more: Any) -> Field:
    """A list; of texts in this format, unless elements says something else."""
    return Field("list", help_text, elements=elements or _str(format=format), **{"default": [], **more})


def _map(help_text: str = "", values: Field | None = None, **more: Any) -> Field:
    """Names and what belongs to them; anything, unless values says something else."""
    return Field("map", help_text, values=values or _any(), default={}, **more)


def _dict(help_text: str = "", **about: Any) -> Field:
    """A map with keys of its own: those of the arguments that are fields."""
    options = {name: each for name, each in about.items() if isinstance(each, Field)}
    return Field("dict", help_text, options=options, **{name: about[name] for name in about.keys() - options.keys()})


# As in RKE2's registries.yaml, so that its documentation holds here too.
_REGISTRIES = _dict(
    "Where images come from instead, and how to log in there; for all nodes. Keys are those of `registries.yaml`.",
    mirrors=_map(
        "What to ask instead of a registry; `*` stands for all others.",
        _dict(
            endpoint=_list(
                "Where to ask, one after the other. The registry itself is asked last.",
                format="url",
                example=["https://registry.example.com"],
            ),
            rewrite=_map(
                "Other names for images there: patterns and what takes their place.",
                _str(),
                example={"^rancher/(.*)": "mirror/rancher/$1"},
                key_word="pattern",
            ),
        ),
        example={"docker.io": {"endpoint": ["https://registry.example.com"]}},
        key_word="registry",
    ),
    configs=_map(
        "How to log in to a registry or mirror, by its host and port.",
        _dict(
            auth=_dict(
                "Credentials; keep them in a vault.",
                username=_str("User.", example="robot"),
                password=_str("Its password.", secret=True),
                auth=_str("Both in one instead: base64 of `user:password`.", secret=True),
                identity_token=_str("A token instead, as `docker login` gets it.", secret=True),
            ),
            tls=_dict(
                "Its certificate. Files are on the machines.",
                ca_file=_str("The CA that signed it.", example="/usr/local/share/ca-certificates/own.crt"),
                cert_file=_str("A certificate to log in with."),
                key_file=_str("Its key."),
                insecure_skip_verify=_bool("Don't check the certificate."),
            ),
        ),
        key_word="registry",
    ),
)
_NIC = _dict(
    "A network card.",
    bridge=_str("Its bridge.", "bridge", required=True, example="vmbr1"),
    vlan=_int("VLAN tag.", 1, 4094, default_text="untagged"),
    mtu=_int("MTU.", 576, 65520, default_text="that of the bridge"),
    mac=_str("MAC address; for a host.", "mac", default_text="Proxmox draws one"),
    model=_str("Emulated card.", "nic_model", default_text="`virtio`", example="e1000e"),
    firewall=_bool("Whether Proxmox VE's firewall looks at it."),
    cidr=_str(
        "Network of this card: the address is the network's + `ip_offset` + index - 1.",
        "cidr",
        default_text="none: the card gets no address",
        example="198.51.100.0/24",
    ),
    gateway=_str(
        "Default gateway in `cidr`: the way out leads through this card then, not through `slipway_network`.", "address"
    ),
    ip_offset=_int("Place of the class's first machine in it.", 1, 16777214, default_text="the class's"),
    address=_str("The address in `cidr`; for a host.", "address", default_text="by index"),
    dhcp=_bool("Ask a DHCP server for the address instead.", default=False),
)
# What a class sets for its machines and a host may set for itself.
_HARDWARE = _dict(
    cores=_int("CPU cores.", 1, 1024, default=2),
    memory=_int("Memory in MiB.", 16, 67108864, default=4096),
    disk=_int("Size of the system disk in GiB; it can grow, never shrink.", 1, 65536, default=32),
    image=_str(
        "Name of the operating system's image; see `slipway_images`. For `boot: pxe`, a profile of the boot server.",
        "label",
        default="debian13",
    ),
    boot=_str(
        "`image`: a VM on Proxmox VE, made from an image. `pxe`: the boot server installs it; a host with"
        " `power` is a bare-metal host, any other one a VM on Proxmox VE with an empty disk.",
        choices=("image", "pxe"),
        default="image",
    ),
    install_disk=_dict(
        "With `boot: pxe`, which disk to install to. All conditions must hold.",
        default_text="the only one that is neither removable nor virtual",
        name=_str("Its name.", default_text="any", example="nvme0n1"),
        serial=_str("Its serial number.", default_text="any"),
        wwn=_str("Its World Wide Name.", default_text="any"),
        min_size=_int("At least this many GiB.", 1, default_text="any"),
        max_size=_int("At most this many GiB.", 1, default_text="any"),
        pick=_str(
            "Which one, when several are left.",
            choices=("smallest", "largest"),
            default_text="none: several are an error",
        ),
    ),
    install_system=_dict(
        "With `boot: pxe`, how the new system is set up.",
        default={},
        size=_int(
            "GiB for the system; the rest becomes a partition without a file system, for storage.",
            1,
            default_text="the whole disk",
        ),
        locale=_str("Its language.", default_text="`C.UTF-8`", example="de_DE.UTF-8"),
        keyboard=_str("Its keyboard layout.", default_text="the image's", example="de"),
        time_zone=_str("Its time zone.", default_text="`UTC`", example="Europe/Berlin"),
        user_data=_str("More cloud-init user-data for the first boot of a disk image, without secrets."),
    ),
    install_arguments=_list("With `boot: pxe`, more kernel arguments for the installer.", example=["console=ttyS0"]),
    cpu=_str(
        "Emulated CPU type. PVE nodes whose processors have no AES need another one.",
        default_text="`x86-64-v2-AES` for new machines, `x86-64-v3` where the image needs it",
        example="host",
    ),
    storage=_str("Storage of the disk.", "storage", default_text="`slipway_proxmox.storage`", by_node=True),
    bridge=_str("Bridge of the network card.", "bridge", default_text="`slipway_network.bridge`", by_node=True),
    vlan=_int("VLAN tag of the network card.", 1, 4094, default_text="`slipway_network.vlan`"),
    labels=_map(
        "Node labels. Those of a host are merged over those of its class, key by key.",
        _str(format="label_value"),
        example={"gpu": "true"},
        key_format="label_key",
    ),
    taints=_list(
        "Node taints; `site` keeps them as declared. A host's list replaces that of its class.",
        format="taint",
        example=["dedicated=gpu:NoSchedule"],
    ),
    rke2_config=_map(
        "RKE2 keys for these machines only, merged over `slipway_rke2` key by key.", example={"selinux": True}
    ),
    k3s_config=_map("The same for k3s, merged over `slipway_k3s`.", example={"flannel-iface": "eth1"}),
    tags=_list("More Proxmox tags of your own.", format="tag", example=["backup-daily"]),
    nics=_list(
        "More network cards, after the one in `slipway_network`. A host's list replaces that of its class.", _NIC
    ),
    vm=_map(
        "More options of `proxmox_vm` for these machines, as that module takes them. A host's are merged over"
        " those of its class, option by option. `config` in it takes any other setting of Proxmox VE, and one"
        ' of the guest agent\'s in place of ours: `{config: {agent: "enabled=1,freeze-fs-on-backup=0"}}`.',
        example={"bios": "ovmf", "protection": True},
        key_word="option",
    ),
).options

_PLACEMENT = _dict(
    strategy=_str(
        "`round_robin`: in turn, by index. `memory`: where most memory is free.",
        choices=("round_robin", "memory"),
        default="round_robin",
        example="memory",
    ),
    anti_affinity=_str(
        "`true`: servers are spread over the PVE nodes as evenly as can be, and so are load balancers."
        " `required`: two of them on one PVE node are an error.",
        choices=("false", "true", "required"),
        default="false",
        example="required",
    ),
).options

_CLASS = _dict(
    "A class: hardware, defaults and the job of its machines.",
    role=_str("Job in the cluster.", required=True, choices=ROLES, example="agent"),
    count=_int("How many machines at least; `site` adds what is missing and never removes.", 0, 5000, default=0),
    ip_offset=_int(
        "The first machine's address is the network's plus this; the next ones follow.",
        1,
        16777214,
        default_text="none: then each host needs an `address`",
        example=41,
    ),
    network=_dict(
        "A network of their own for these machines, if a router leads from there to `slipway_network`. Their"
        " `bridge` and `vlan` go with it.",
        default_text="`slipway_network`",
        example={"cidr": "198.51.100.0/24", "gateway": "198.51.100.1"},
        cidr=_str("The network.", "cidr", default_text="`slipway_network.cidr`"),
        gateway=_str("Its router.", "address"),
    ),
    nodes=_list(
        "PVE nodes for this class, in the order of placement.",
        format="pve_name",
        default_text="`slipway_proxmox.nodes`",
        example=["pve1", "pve2"],
    ),
    placement=_dict(
        "How this class is placed, where it differs. Its `anti_affinity` also spreads agents.",
        default_text="`slipway_placement`",
        example={"anti_affinity": "required"},
        **{
            name: replace(each, default=None, default_text=f"`slipway_placement.{name}`")
            for name, each in _PLACEMENT.items()
        },
    ),
    claim=_map(
        "Its hosts are machines of `slipway_pool` that have these labels, not VMs; `image` is a boot server's profile.",
        _str(format="label_value"),
        example={"gpu": "a100"},
        key_format="label_key",
    ),
    join=_str(
        "`boot`: agents from a baked image fetch their token from the boot server and join; nobody logs in to them.",
        choices=("ssh", "boot"),
        default="ssh",
    ),
    install=_str(
        "`each_boot`: new agents with `join: boot` and `boot: pxe` get their disk overwritten at each boot.",
        choices=("once", "each_boot"),
        default="once",
    ),
    vmid_start=_int("Lowest VMID of this class.", 100, 999999999, default_text="`slipway_proxmox.vmid_start`"),
    **_HARDWARE,
)
# The driver of machines without a switch that can be reached.
MANUAL = "manual"
# How a machine is switched on and off; the module machine_power takes the same keys.
POWER = _dict(
    driver=_str(
        "`wol`: a magic packet, which can only wake. `redfish`, `ipmi`: the machine's management controller."
        " `command`: commands of your own. `manual`: somebody is asked to do it.",
        required=True,
        choices=("wol", "redfish", "ipmi", "command", MANUAL),
        example="redfish",
    ),
    address=_str(
        "Name or address of the management controller. `wol`: where magic packets go, such as the broadcast"
        " address of the machine's network.",
        default_text="`wol`: 255.255.255.255",
        example="metal1-bmc.example.com",
    ),
    port=_int("Its port.", 1, 65535, default_text="`redfish`: 443, `ipmi`: 623, `wol`: 9"),
    interface=_str("`wol`: the network interface to send by.", default_text="by route", example="eth1"),
    user=_str("User of the management controller.", example="operator"),
    password=_str("Its password; keep it in a vault.", secret=True),
    validate_certs=_bool("`redfish`: check the certificate.", default=True),
    ca_path=_str("`redfish`: file with the CA that signed the certificate.", example="/etc/ssl/bmc-ca.pem"),
    auth=_str(
        "`redfish`: log in once (`session`, where the controller has that), or send the password with each request.",
        choices=("session", "basic"),
        default="session",
    ),
    system=_str(
        "`redfish`: id of the system, where a controller has several.", default_text="the only one", example="1"
    ),
    firmware=_str(
        "`redfish`, `ipmi`: how the machine boots from the network.",
        choices=("uefi", "legacy"),
        default_text="as it is set up",
        example="uefi",
    ),
    cipher_suite=_int(
        "`ipmi`: cipher suite, such as 17 or 3.", 1, 17, default_text="asked for, which some controllers answer slowly"
    ),
    on_command=_str(
        "`command`: switches the machine on. Commands run without a shell and find the machine's name in"
        " `$SLIPWAY_MACHINE`, and what is wanted in `$SLIPWAY_POWER`.",
        example="/usr/local/bin/pdu on",
    ),
    off_command=_str(
        "`command`: shuts it down, or with `SLIPWAY_FORCE=1` takes the power away.", example="/usr/local/bin/pdu off"
    ),
    status_command=_str(
        "`command`: the last word that it prints is `on` or `off`.", example="/usr/local/bin/pdu status"
    ),
    network_command=_str("`command`: makes the next start one from the network.", default_text="the firmware decides"),
).options
# A VM of the pool is no cluster's, so its tags can't find it.
POOL_POWER = {
    **POWER,
    "driver": replace(
        POWER["driver"],
        help=f"`proxmox`: a VM on Proxmox VE. {POWER['driver'].help}",
        choices=("proxmox", *POWER["driver"].choices),
    ),
    "vmid": _int(
        "`proxmox`: a VM of no cluster. It is switched only if it has the machine's `mac`.",
        100,
        999999999,
        example=9001,
    ),
}

_HOST = _dict(
    "One host: what differs from its class.",
    **{
        "class": _str(
            "Its class; needed when the name is not `{cluster}-{class}{index}`.", "class", default_text="from the name"
        )
    },
    index=_int("Place in the class, which gives address and PVE node.", 1, 100000, default_text="from the name"),
    address=_str("Its address.", "address", default_text="network + `ip_offset` + index - 1"),
    address6=_str(
        "Its address in `slipway_network.cidr6`.", "address", default_text="network + `ip_offset` + index - 1"
    ),
    node=_str("Its PVE node.", "pve_name", default_text="by `slipway_placement`"),
    nodes=_list("PVE nodes to choose from.", format="pve_name", default_text="the class's", example=["pve1", "pve2"]),
    vmid=_int("Its VMID.", 100, 999999999, default_text="the lowest free one"),
    mac=_str(
        "Its MAC address, in any usual style; with `boot: pxe` that of the card it boots from.",
        "mac",
        default_text="Proxmox draws one; metal needs it",
    ),
    power=_dict(
        "How a bare-metal host is switched on and off. What has none is a VM on Proxmox VE.",
        default_text="by Proxmox VE",
        **POWER,
    ),
    # A host that sets nothing takes its class's value, so nothing here has a default of its own.
    **{name: replace(each, default=None, default_text="from the class") for name, each in _HARDWARE.items()},
)


def _kubernetes(distribution: Distribution, help_text: str) -> Field:
    return _dict(
        help_text,
        version=_str(
            "A released version; either this or `channel`.",
            "version",
            default_text="from `channel`",
            example=f"v1.35.7+{distribution.revision}1",
        ),
        channel=_str(
            "A channel, resolved once and then kept.",
            "channel",
            default_text="`stable` when there is no `version`",
            example="stable",
        ),
        config=_map(
            "Keys of `config.yaml` for all nodes. Keys that only servers know are left out of the agents' files.",
            example={"cni": "canal"},
        ),
        server_config=_map(
            "Keys of `config.yaml` for servers, merged over `config`.", example={"etcd-snapshot-retention": 10}
        ),
        agent_config=_map(
            "Keys of `config.yaml` for agents, merged over `config`.", example={"kubelet-arg": ["max-pods=200"]}
        ),
        labels=_map("Labels of all nodes.", _str(format="label_value"), example={"site": "a"}, key_format="label_key"),
        registries=_REGISTRIES,
        charts=_map(
            "Values for the charts that the distribution comes with, such as that of the network.",
            _map(),
            example={"rke2-canal": {"flannel": {"iface": "eth0"}}},
            key_format="label",
            key_word="chart",
        ),
        manifests=_map(
            "Objects that the cluster gets, as text, as one object or as a list of objects, by a name of your own.",
            example={"team": {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "team"}}},
            key_format="label",
            key_word="manifest",
        ),
        files=_map(
            "Files that the configuration names, by path: their text, or an object that is written as YAML. They"
            " go only where they are named, and only root can read them.",
            example={"/etc/rancher/rke2/audit.yaml": "{{ lookup('file', 'audit.yaml') }}"},
            key_format="path",
            key_word="file",
        ),
        architectures=_list(
            "Those of your machines: preflight looks for the release of each, and `mirror` fetches it.",
            _str(choices=tuple(distribution.artifacts)),
            default=["amd64"],
            example=["amd64", "arm64"],
        ),
        artifact_url=_str(
            "Where releases are downloaded; the version follows it in the path.",
            "url",
            default=distribution.artifact_url,
        ),
        channel_url=_str("Where channels are resolved.", "url", default=distribution.channel_url),
    )


VARIABLES: dict[str, Field] = {
    "slipway_cluster": _str(
        "The cluster's name: part of host names and of the Proxmox tag `cluster.<name>`.",
        "cluster",
        required=True,
        example="prod",
        part="The cluster",
    ),
    "slipway_domain": _str("Domain of the machines, their DNS search domain.", "domain", example="k8s.example.com"),
    "slipway_network": _dict(
        "The network of all machines. Machines of the inventory need none: theirs is read from them.",
        required=True,
        cidr=_str("The network.", "cidr", required=True, example="192.0.2.0/24"),
        gateway=_str("Default gateway.", "address", example="192.0.2.1"),
        cidr6=_str(
            "A second, IPv6 network for the same machines (dual stack), with the same offsets.",
            "cidr",
            example="2001:db8:0:1::/64",
        ),
        gateway6=_str("Default gateway of `cidr6`.", "address", example="2001:db8:0:1::1"),
        dns=_list("Name servers.", format="address", example=["192.0.2.1"]),
        bridge=_str("Bridge or VNet on the PVE nodes.", "bridge", default="vmbr0", example="vmbr0"),
        vlan=_int("VLAN tag.", 1, 4094, default_text="untagged"),
        mtu=_int("MTU of the network cards.", 1280, 65520, default_text="that of the bridge"),
    ),
    "slipway_endpoint": _dict(
        "Where the Kubernetes API is reached.",
        mode=_str(
            "`loadbalancer`: a virtual address on the load balancers. `servers`: on the servers themselves."
            " `external`: an address that a load balancer of your own looks after. `none`: one server, no address.",
            choices=("loadbalancer", "servers", "external", "none"),
            default_text="`loadbalancer` with load balancers, else `servers` with a `vip`, else `none`",
            example="loadbalancer",
        ),
        vip=_str(
            "The virtual address, or that of your own load balancer; nothing else may use it.",
            "address",
            default_text="none; `mode: external` does with `dns` instead",
            example="192.0.2.10",
        ),
        dns=_str(
            "A DNS name of the end point, put into the API's certificate.", "domain", example="api.k8s.example.com"
        ),
        tls_sans=_list("More names and addresses for the API's certificate.", example=["kube.example.com"]),
    ),
    "slipway_classes": _map(
        "Classes of machines. Without them, in a cluster of machines of the inventory, `slipway_network`,"
        " `slipway_ssh` and `slipway_proxmox` are not needed either.",
        _CLASS,
        required=True,
        key_format="class",
        key_word="class",
        part="Machines",
    ),
    "slipway_hosts": _map(
        "Single hosts: what differs from the class, or hosts with names of their own. All belong to the cluster.",
        _HOST,
        key_format="host",
        key_word="host",
    ),
    "slipway_pool": _map(
        "Machines that belong to no cluster until a class claims them. The same for all clusters of a boot server.",
        _dict(
            mac=_str("MAC address of the card that it boots from.", "mac", required=True, example="02:00:00:00:00:51"),
            labels=replace(_HARDWARE["labels"], help="What classes choose it by. Its node gets them, too."),
            power=_dict(
                "As `power` of a host; for a VM `{driver: proxmox, vmid: 9001}`.", default_text="by hand", **POOL_POWER
            ),
        ),
        key_format="host",
        key_word="machine",
    ),
    "slipway_images": _map(
        "Images of operating systems, by name.",
        _dict(
            preset=_str(
                "A known cloud image, downloaded with its checksum and prepared for the first boot. Either this,"
                " `url`, `volume`, `template` or `bake`.",
                example="debian13",
            ),
            mirror=_str("Where to fetch the preset's files instead of its own server.", "url"),
            url=_str(
                "A disk image to download, also packed (`.xz`, `.gz`, `.bz2`); needs `checksum` or `checksum_url`.",
                "url",
                example="https://images.example.com/debian13.qcow2",
            ),
            checksum=_str("Its checksum.", "checksum", default_text="from `checksum_url`"),
            checksum_url=_str(
                "A file with its checksum, such as SHA512SUMS.", "url", example="https://images.example.com/SHA512SUMS"
            ),
            format=_str("Format of the image, unpacked.", choices=FORMATS, default_text="from the name in `url`"),
            volume=_str(
                "The Proxmox volume to copy; it must exist on each PVE node that needs it.",
                "volume",
                default_text="`<image_storage>:import/<name>.qcow2`, unless downloaded",
                example="local:import/debian13.qcow2",
            ),
            template=_str("VMID or name of a VM template to clone.", example=9000, by_node=True),
            bake=_str(
                "The image, or the boot server's profile, from which the verb `bake` makes this one.",
                "label",
                example="debian13",
            ),
            disk=_int("GiB of the disk that is baked.", 1, 65536, default_text="12, or the smallest VM's"),
            storage=_str("Storage to download to.", "storage", default_text="`slipway_proxmox.image_storage`"),
            user_data=_str(
                "cloud-init user-data for the first boot, without secrets; it must install the guest agent unless the"
                " image has it.",
                default_text="the preset's",
                example="#cloud-config",
            ),
        ),
        key_format="label",
        key_word="image",
    ),
    "slipway_ssh": _dict(
        "How the machines are reached.",
        required=True,
        user=_str("The user that cloud-init creates, with sudo.", "user", default="admin", example="admin"),
        public_keys=_list(
            "Keys that may log in.", format="public_key", required=True, example=["ssh-ed25519 AAAA... me"]
        ),
        password_hash=_str(
            "Hashed password of `user` on machines with `boot: pxe`, as `mkpasswd` makes it, for their console."
            " Keep it in a vault.",
            secret=True,
            default_text="no login by password",
        ),
        private_key_file=_str(
            "Private key to log in with.",
            default_text="the SSH agent's or AWX credential's",
            example="~/.ssh/id_ed25519",
        ),
        host_key_source=_str(
            "`agent`: host keys are learnt through the guest agent; those of machines of the inventory are in your"
            " `known_hosts`. `accept_new`: trusted at first sight.",
            choices=("agent", "accept_new"),
            default="agent",
            example="agent",
        ),
        port=_int("SSH port of the machines.", 1, 65535, default=22),
    ),
    "slipway_node": _dict(
        "Checks and system settings of servers and agents.",
        checks=_bool(
            "Before RKE2 comes onto a machine, look for what breaks clusters: clocks, MTU, ports, copies ...",
            default=True,
        ),
        storage=_list(
            "Storage clients to install: iSCSI (Longhorn and others) and NFS.",
            _str(choices=("iscsi", "nfs")),
            example=["iscsi", "nfs"],
        ),
        packages=_list("More packages.", example=["nvme-cli"]),
        sysctls=_map(
            "Kernel settings, added to RKE2's or in their place.",
            _str(),
            example={"vm.max_map_count": 262144},
            key_word="setting",
        ),
    ),
    "slipway_proxy": _dict(
        "HTTP proxies for hosts without direct access to the Internet. Traffic inside the cluster never uses them.",
        url=_str(
            "HTTP proxy for RKE2, its images, releases and packages. If it wants a user and a password, they are"
            " in this URL; keep it in a vault.",
            "proxy",
            secret=True,
            example="http://proxy.example.com:3128",
        ),
        no_proxy=_list(
            "More names, domains and networks that are reached directly. Those of the cluster are known.",
            example=["registry.example.com"],
        ),
        images=_str(
            "Another proxy for images. The one that RKE2 itself is in comes by `url`. Without that, RKE2 and its"
            " releases take this way, too.",
            "proxy",
            secret=True,
            default_text="`url`",
        ),
        packages=_str(
            "Another proxy for packages (apt, dnf), such as a cache.",
            "proxy",
            secret=True,
            default_text="`url`",
            example="http://apt-cache.example.com:3142",
        ),
    ),
    "slipway_address": _str(
        "The address that the cluster uses. This and the next five are variables of a host or group in `rke2_server`,"
        " `rke2_agent`, `k3s_server`, `k3s_agent` or `loadbalancer`.",
        "address",
        default_text="the one in `slipway_network.cidr`, else near the `vip`, else `ansible_host`, else of the way out",
        example="192.0.2.21",
        part="Machines of the inventory",
    ),
    "slipway_labels": replace(_HARDWARE["labels"], help="Node labels."),
    "slipway_taints": replace(_HARDWARE["taints"], help="Node taints; `site` keeps them as declared."),
    "slipway_rke2_config": _HARDWARE["rke2_config"],
    "slipway_k3s_config": _HARDWARE["k3s_config"],
    "slipway_power": _map(
        "Its power switch, with the keys of `power` in `slipway_hosts`; for `repair` and `delete_host` when it hangs.",
        example={"driver": "ipmi", "address": "mini1-bmc.example.com", "user": "operator", "password": "..."},
        key_word="key",
        secret=True,
    ),
    "slipway_proxmox": _dict(
        "Where machines are built.",
        required=True,
        part="Proxmox VE",
        nodes=_list(
            "PVE nodes to use, in the order of placement.",
            format="pve_name",
            required=True,
            example=["pve1", "pve2", "pve3"],
        ),
        storage=_str("Storage of the disks.", "storage", default="local-lvm", example="local-lvm"),
        image_storage=_str(
            "Storage with the images (content type Import).", "storage", default="local", example="local"
        ),
        pool=_str("Resource pool of all machines.", "pool", example="prod"),
        region=_str(
            "Name of this Proxmox VE cluster, for the nodes' label `topology.kubernetes.io/region`. The cloud"
            " controller and the CSI driver for Proxmox VE need the same `region`. Volumes are bound to it, so it"
            " can't change later.",
            "label_value",
            default="proxmox",
            example="proxmox",
        ),
        vmid_start=_int(
            "Lowest VMID to use; the first one is for the cluster's record.", 100, 999999000, default=4000, example=4000
        ),
    ),
    "slipway_placement": _dict(
        "Which PVE node a new machine is built on. What exists stays where it is.",
        **_PLACEMENT,
        overcommit=_bool("Let new machines have more memory than a PVE node has left.", default=False),
    ),
    "slipway_proxmox_api": _dict(
        "Connection to the Proxmox API. Each option may come from the environment instead, as with community.proxmox.",
        api_host=_str(
            "Host, or several separated by commas: the next one is tried when one is silent.",
            default_text="`$PROXMOX_HOST`",
        ),
        api_port=_int("Port.", 1, 65535, default_text="`$PROXMOX_PORT` or 8006"),
        api_user=_str("User with realm.", default_text="`$PROXMOX_USER`", example="slipway@pve"),
        api_password=_str("Password; a token is better.", secret=True, default_text="`$PROXMOX_PASSWORD`"),
        api_token_id=_str("Name of the API token.", default_text="`$PROXMOX_TOKEN_ID`", example="ci"),
        api_token_secret=_str(
            "Secret of the API token; keep it in a vault.", secret=True, default_text="`$PROXMOX_TOKEN_SECRET`"
        ),
        validate_certs=_bool("Check the certificate.", default_text="`$PROXMOX_VALIDATE_CERTS` or true"),
        api_timeout=_int("Seconds to wait for an answer.", 1, 3600, default_text="5 to connect, 40 to read"),
        ca_path=_str(
            "File with the CA that signed the certificate.",
            default_text="`$PROXMOX_CA_PATH`",
            example="/etc/ssl/pve-ca.pem",
        ),
        fingerprint=_str("SHA-256 fingerprint of the certificate, instead of a CA.", "fingerprint"),
    ),
    "slipway_distribution": _str(
        "Which Kubernetes; docs/k3s.md compares the two. A cluster can't change it.",
        choices=tuple(DISTRIBUTIONS),
        default=RKE2.name,
        example="k3s",
        part="Kubernetes",
    ),
    "slipway_rke2": _kubernetes(RKE2, "Which RKE2, and how it is configured."),
    "slipway_k3s": _kubernetes(K3S, "The same for k3s, with the keys of `slipway_rke2`."),
    "slipway_loadbalancer": _dict(
        "The holders of the virtual address: load balancers, or the servers.",
        profile=_str(
            "How fast the virtual address moves: `lan` in under a second; `relaxed` where guests get paused.",
            choices=("lan", "relaxed"),
            default="lan",
            example="lan",
        ),
        router_id=_int(
            "VRRP router id; unique in the network segment.",
            1,
            255,
            default_text="the last number of the virtual address",
        ),
        publish=_map(
            "Ports of the virtual address that lead to your applications, each with the port of the nodes where"
            " the ingress controller listens.",
            _int(minimum=1, maximum=65535),
            example={80: 80, 443: 443},
            key_format="port",
            key_word="port",
        ),
        publish_clients=_bool(
            "Tell the ingress controller the clients' addresses by the PROXY protocol. It has to expect that, or"
            " nothing answers.",
            default=False,
        ),
        frontends=_str(
            "Sections of your own for `haproxy.cfg`, as text. haproxy checks them before they are used.",
            example="{{ lookup('file', 'frontends.cfg') }}",
        ),
    ),
    "slipway_kured": _dict(
        "Automatic reboots of nodes that ask for one, one at a time, drained first.",
        enabled=_bool("Install kured; `false` takes it away again.", default=True),
        start_time=_str("Start of the window, quoted.", "time", default="01:00", example="01:00"),
        end_time=_str("End of the window, quoted.", "time", default="05:00", example="05:00"),
        days=_list("Days with a window.", _str(choices=DAYS), default=list(DAYS), example=["tu", "we"]),
        time_zone=_str("Time zone of the window.", "time_zone", default="UTC", example="Europe/Berlin"),
        chart_url=_str("Archive with another chart than the one that this collection was tried with.", "url"),
    ),
    "slipway_auto_reboot": _dict(
        "Updates that machines install by themselves. Load balancers reboot in windows, nodes through kured.",
        enabled=_bool(
            "Install updates automatically. Without it machines do what their image has set, and Ubuntu's"
            " installs security updates.",
            default=False,
        ),
        hours=_list(
            "Hours in which windows begin, in the machines' time.",
            _int(minimum=0, maximum=23),
            default=[17, 18, 19, 20, 21, 22],
            example=[2, 3],
        ),
        minutes=_list(
            "Minutes of these hours at which windows begin.",
            _int(minimum=0, maximum=59),
            default=[0, 15, 30, 45],
            example=[0],
        ),
        duration=_str("Length of a window. No two load balancers share one.", "duration", default="10m"),
    ),
    "slipway_join": _dict(
        "How agents join: several at once.",
        batch_size=_any("How many agents join at once: a number or a share of them.", default=10, example="25%"),
        max_fail_percentage=_int("Share of the agents that may fail before a run stops.", 0, 100, default=0),
    ),
    "slipway_rolling": _dict(
        "How `upgrade`, `reboot` and `patch` go through the cluster: one server after the other, then the agents.",
        batch_size=_any("How many agents are down at once: a number or a share of them.", default=1, example="10%"),
        drain_servers=_bool(
            "`upgrade`: always move pods off a server before RKE2 restarts there. Otherwise they go on running,"
            " and are moved only when another minor version would restart them and another node can take them.",
            default=False,
        ),
        drain_timeout=_str("Give up a drain after this time, in `delete_host` too.", "duration", default="10m"),
        drain_force=_bool("Drain although there are pods that nothing will start again elsewhere.", default=False),
        node_timeout=_str("A node must be back after this time.", "duration", default="15m"),
    ),
    "slipway_repair": _dict(
        "When `repair` works on a machine, and when it must not.",
        after=_str("Leave a node alone until it has not been Ready for this time.", "duration", default="5m"),
        step_timeout=_str("Each step has this time to help before the next one is taken.", "duration", default="10m"),
        max_unhealthy=_any(
            "With more machines unwell than this, a number or a share of all members, nothing is done: they must"
            " have a common cause. A share always allows one.",
            default="40%",
            example=2,
        ),
    ),
    "slipway_mirror": _str(
        "The server that everything is downloaded from: RKE2, container images, kured's chart, cloud images.",
        "url",
        example="http://mirror.example.com:8080",
        part="Air gap",
    ),
    "slipway_mirror_dir": _str(
        "`mirror`: the folder to fill, on the host that serves it.", default="/srv/slipway-mirror"
    ),
    "slipway_mirror_files": _list(
        "`mirror`: what else to fetch.",
        _dict(
            url=_str("Where it is.", "url", required=True), checksum=_str("Its checksum.", "checksum", required=True)
        ),
        example=[{"url": "https://files.example.com/tool.tar.gz", "checksum": "sha256:..."}],
    ),
    "slipway_packages": _dict(
        "Where machines get packages of the operating system, in place of the servers that they know by themselves.",
        apt=_list(
            "Archives for Debian and Ubuntu.",
            _dict(
                url=_str("Its URL.", "url", required=True, example="http://mirror.example.com/debian"),
                suites=_list(
                    "Its suites; `{release}` stands for the machine's own release, such as `trixie`.",
                    default=["{release}", "{release}-updates"],
                    example=["{release}-security"],
                ),
                components=_list("Its components.", default=["main"]),
                key=_str(
                    "The public key that its lists are signed with, as text.",
                    "pgp_key",
                    default_text="the distribution's",
                    example="{{ lookup('file', 'mirror.asc') }}",
                ),
            ),
            example=[{"url": "http://mirror.example.com/debian"}],
        ),
        rpm=_list(
            "Repositories for RHEL and its relatives, and for openSUSE.",
            _dict(
                url=_str(
                    "Its URL; `$releasever` and `$basearch` are known.",
                    "url",
                    required=True,
                    example="http://mirror.example.com/rocky/$releasever/BaseOS/$basearch/os",
                ),
                key=_str(
                    "The public key that its lists are signed with, as text.",
                    "pgp_key",
                    default_text="the distribution's",
                    example="{{ lookup('file', 'mirror.asc') }}",
                ),
            ),
            example=[{"url": "http://mirror.example.com/rocky/$releasever/BaseOS/$basearch/os"}],
        ),
    ),
    "slipway_services": _dict(
        "Addresses for services of type LoadBalancer, from the machines' network.",
        part="Applications",
        addresses=_any(
            "`last/27` for the last 32 addresses, a network, a range `FIRST-LAST`, or a list of these. Or such lists by"
            " the names of pools; beside one called `default`, the others serve only services that ask for them.",
            example="last/27",
        ),
        by=_str(
            "The program that answers for them.",
            choices=("metallb", "cilium"),
            default_text="`cilium` where that is the `cni`, else `metallb`",
        ),
    ),
    "slipway_storage": _dict(
        "Storage classes for volumes.",
        proxmox=_dict(
            "The class `proxmox`: disks of Proxmox VE, which follow their pods. It needs `slipway_storage_api`.",
            storage=_str("Storage of the disks.", "storage", example="local-lvm"),
        ),
        local=_dict(
            "The class `local-path`: folders on the nodes, to which their pods are bound.",
            path=_str("Folder on each node.", "path", example="/var/lib/volumes"),
        ),
        default=_bool("Make the class the default one; of both, `proxmox`.", default=True),
    ),
    "slipway_storage_api": _dict(
        "The connection of the driver for volumes, with a token of its own; `setup_proxmox` writes it.",
        api_host=_str("Host, as pods reach it; of several the first.", example="pve1.example.com"),
        api_port=_int("Port.", 1, 65535, default_text="8006"),
        api_user=_str("User with realm.", example="slipway@pve"),
        api_token_id=_str("Name of the token.", example="prod-volumes"),
        api_token_secret=_str("Its secret; keep it in a vault.", secret=True),
        validate_certs=_bool("Check the certificate.", default_text="true"),
        ca_path=_str("File on the controller with the CA that signed the certificate."),
        fingerprint=_str("Not enough for the driver: it needs `ca_path`.", "fingerprint"),
    ),
    "slipway_gitops": _dict(
        "Argo CD or Flux, and the repository that it follows. Both are set up once; then git is their owner.",
        tool=_str("The tool.", choices=("flux", "argocd"), example="flux"),
        source=_dict(
            "The repository to begin with; the controller has to reach it as well.",
            url=_str("Its URL.", "git_url", example="https://git.example.com/team/cluster.git"),
            branch=_str("Its branch, and the target's.", default="main"),
            path=_str("Its folder; Argo CD gets an application for each folder in it.", default=".", example="apps"),
        ),
        target=_dict(
            "A repository inside the cluster. `site` moves there once it has the source's commit, and never back.",
            url=_str("Its URL, as pods reach it.", "git_url"),
            key=_str("Its key.", secret=True, default_text="`slipway_gitops.key`"),
        ),
        key=_str("A private key for `ssh://`, or a token for `https://`; keep it in a vault.", secret=True),
        user=_str("The token's user.", default="git"),
        known_hosts=_str("For `ssh://`: the servers' host keys, as `ssh-keyscan` prints them."),
    ),
    "slipway_addon_urls": _dict(
        "Other manifests than those that this collection was tried with: another version, or your own copy.",
        **{name: _str("Its URL.", "url", default=url) for name, url in ADDON_URLS.items()},
    ),
    "slipway_ingress_migration": _str(
        "The stage on the way from ingress-nginx to Traefik, in the place of `ingress-controller`. Only"
        " `migrate_ingress` takes a cluster to another one.",
        choices=("beside", "switched", "done"),
    ),
    "slipway_verify": _dict(
        "What `verify` tries with pods. Other verbs try it after a node has joined, booted or got another version.",
        image=_str("An image of busybox, also for the class `local-path`.", default_text=f"`docker.io/{BUSYBOX}`"),
        outside_name=_str(
            "A name that pods have to resolve where a server does.",
            "domain",
            default_text="that of RKE2's release server; none with a mirror or a proxy",
        ),
        skip=_list(
            "Checks to leave out; `pods` leaves out all.",
            _str(choices=("pods", "service", "dns", "outside", "volume", "address")),
        ),
        timeout=_str("All checks must have passed after this time.", "duration", default="3m"),
    ),
    "slipway_kubeconfig": _str(
        "File on the controller for the fetched kubeconfig (mode 0600); it holds an administrator's key.",
        default_text="`<cluster>.kubeconfig` in the current folder",
        example="~/.kube/prod.yaml",
        part="Runs and verbs",
    ),
    "slipway_inventory_file": _str(
        "File that `provision` writes and `configure` reads where the Proxmox API can't be reached.",
        example="/var/lib/slipway/prod.yml",
    ),
    "slipway_report_file": _str("File for the report of a run, as JSON.", example="build/report.json"),
    "slipway_status_page": _str("File for the page that `status` writes, in HTML.", example="build/status.html"),
    "slipway_fail_on_trouble": _bool(
        "`status`: the run fails when the cluster is in trouble, for monitors.",
        default=False,
        default_text="`false`; `true` in AWX's scheduled jobs",
    ),
    "slipway_limit": _list(
        "Only these hosts: names, groups or patterns, as for `--limit`. It also selects VMs that are not in the"
        " inventory. [Some playbooks](troubleshooting.md#limit-a-run-to-some-hosts) refuse a limit.",
        example=["prod-agent2"],
    ),
    "slipway_target_hosts": _list(
        "The hosts that a verb with `_host` in its name is about. `repair`: only these, at once, quarantined or not. "
        "`preflight`: show all options that their roles get.",
        format="domain",
        example=["prod-agent3"],
    ),
    "slipway_class": _str(
        "Without `slipway_target_hosts`: class of the host to make (`add_host`) or to take (`join_host`).",
        "class",
        example="agent",
    ),
    "slipway_role": _str(
        "What `join_host` makes of a spare.", choices=ROLES, default_text="that of its class", example="agent"
    ),
    "slipway_confirm": _list(
        "Names, once more: of the hosts for `delete_host` and `reinstall_host`, of the cluster for `destroy`"
        " and `restore`, and for what `migrate_ingress` and `slipway_gitops_reset` ask about.",
        example=["prod-agent3"],
    ),
    "slipway_accept_pod_loss": _bool(
        "`delete_host`: delete pods that can't be moved, with the data in their `emptyDir` volumes.", default=False
    ),
    "slipway_accept_volume_loss": _bool(
        "`delete_host`, `repair`: delete hosts although volumes lie on their disks.", default=False
    ),
    "slipway_gitops_reset": _bool(
        "`site`: write the root object of Argo CD or Flux anew, for the source; with `slipway_confirm`.", default=False
    ),
    "slipway_replace": _bool(
        "`delete_host`: a declared host shall come back empty on the next `site`. `repair`: replace what"
        " nothing brings back.",
        default=False,
    ),
    "slipway_force": _bool(
        "`release`: also machines that a cluster has, which is gone for good. `bake`: all images anew.",
        default=False,
    ),
    "slipway_bootstrap": _bool("Start a new cluster although traces of an earlier one were found.", default=False),
    "slipway_purge": _int(
        "`site` also deletes hosts that were declared by name and no longer are: this many, or none.",
        0,
        5000,
        default=0,
    ),
    "slipway_max_reboots": _int(
        "`reboot`, `patch`, `upgrade`, `plan`: refuse what would take down more machines than this, one by one.",
        0,
        5000,
        default_text="any number",
    ),
    "slipway_only_needed": _bool("`reboot`: only machines that ask for it.", default=False),
    "slipway_break_lock": _str("The nonce of a run lock to take over from a dead run; the refusal prints it."),
    "slipway_release_check": _bool(
        "Look for the release before anything is changed; `false` where no server has it.", default=True
    ),
    "slipway_upgrade_to": _str(
        "`upgrade`: the version to go to where `slipway_rke2` or `slipway_k3s` names none.",
        "version",
        default_text="the newest of the channel",
        example="v1.35.7+rke2r1",
    ),
    "slipway_backup_dir": _str("Folder on the controller for the files that `backup` makes.", example="/srv/backup"),
    "slipway_backup_recipients": _list(
        "Public keys that backups are encrypted for: of age, or of SSH (ed25519, RSA).", example=["age1..."]
    ),
    "slipway_backup_keep": _int(
        "How many backups of this cluster stay in `slipway_backup_dir`; 0 keeps all.", 0, 10000, default=0
    ),
    "slipway_backup_key_file": _str(
        "File on the controller with the private key that opens backups, for `restore`.",
        example="~/.config/age/key.txt",
    ),
    "slipway_restore_from": _str(
        "What `restore` goes back to: a file of `backup`, or, with the majority lost, the server whose data stay.",
        example="/srv/backup/prod-20260131T020000Z.tar.age",
    ),
    "slipway_restore_without": _list(
        "Machines that can't be reached and never come back with their data; `restore` goes on without them.",
        example=["prod-server3"],
    ),
}


def short(name: str) -> str:
    """slipway_network -> network."""
    return name[len("slipway_") :]
