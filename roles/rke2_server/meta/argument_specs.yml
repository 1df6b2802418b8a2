# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Install an RKE2 server and bring it into the cluster
    description:
      - >-
        C(install) and C(join) in one go. Playbooks that have several servers run C(install) on all of them at the same
        time and C(join) with C(serial) 1.
    options: &all
      rke2_server_version: &version
        description: Version to install, such as V(v1.35.7+rke2r1). A member keeps the version it runs.
        type: str
        required: true
      rke2_server_artifact_url: &artifact_url
        description: Base URL of the releases, if not the distribution's own; the version follows, with its C(+) as C(%2B).
        type: str
        default: ''
      rke2_server_validate_certs: &validate_certs
        description: Whether to check the certificate of the server that the release comes from.
        type: bool
        default: true
      <<: &node
        rke2_server_distribution: &distribution
          description: What the version and the settings are of. The role C(k3s_server) is this one with V(k3s).
          type: str
          choices: [rke2, k3s]
          default: rke2
        rke2_server_config: &config
          description: >-
            RKE2's own settings, as in C(config.yaml). The keys that this role manages (C(server), C(token*),
            C(agent-token*), C(node-name), C(node-ip)) are ignored; C(tls-san), C(node-label) and C(node-taint) are merged.
          type: dict
          default: {}
        rke2_server_registries: &registries
          description: >-
            Mirrors of registries and how to log in to them, as in RKE2's C(registries.yaml). Only root can read that file,
            and it is never shown. A change needs a restart like one of O(rke2_server_config).
          type: dict
          default: {}
        rke2_server_files: &files
          description: >-
            Texts of files that the configuration names, by path. Only root can read them, and they are never shown. A change
            needs a restart like one of O(rke2_server_config); a file that is no longer declared is removed then.
          type: dict
          default: {}
        rke2_server_environment: &environment
          description: >-
            Environment of the service and of the download, such as C(HTTPS_PROXY) and C(NO_PROXY), written to
            C(/etc/default/rke2-server). A change needs a restart like one of O(rke2_server_config).
          type: dict
          default: {}
        rke2_server_manifests: &manifests
          description: Texts of manifests by name, as M(slipway.cluster.rke2_manifests) takes them. A change needs no restart.
          type: dict
          default: {}
        rke2_server_endpoint: &endpoint
          description: >-
            Virtual address or host name in front of the servers; empty for a single server without a load balancer.
            Servers name it as C(server) once they are members.
          type: str
          default: ''
        rke2_server_tls_sans: &tls_sans
          description: More names and addresses for the servers' certificate; the end point is added.
          type: list
          elements: str
          default: []
        rke2_server_node_name: &node_name
          description: Name of the node.
          type: str
          default: "{{ inventory_hostname }}"
        rke2_server_node_ip: &node_ip
          description: >-
            Address of the node; empty lets RKE2 take the one of the default route. Set it where a machine has several, and
            with two families as C(ipv4,ipv6). It can't change later.
          type: str
          default: ''
        rke2_server_labels: &labels
          description: >-
            Labels of the node. They are set through the API too, so those that a kubelet may not set itself (such as
            C(node-role.kubernetes.io/*)) work, and a later change needs no restart. Labels that are no longer listed are
            removed; labels of others stay.
          type: dict
          default: {}
        rke2_server_default_labels: &default_labels
          description: >-
            Labels for a node that has none of these names, such as where its VM runs. They follow a change here, until
            somebody else gives the node another value, which then stays.
          type: dict
          default: {}
        rke2_server_taints: &taints
          description: Taints of the node in RKE2's notation C(key=value:Effect), treated like the labels.
          type: list
          elements: str
          default: []
        rke2_server_peers: &peers
          description: >-
            All servers of the cluster, this one included. The names are inventory names, because a joiner reads the
            cluster and its tokens on a live one of them.
          type: list
          elements: dict
          required: true
          options:
            name:
              description: Inventory name.
              type: str
              required: true
            address:
              description: Address.
              type: str
              required: true
        rke2_server_bootstrap: &bootstrap
          description: >-
            Whether this server may start a new cluster when no other server answers. V(auto) only when the cluster never
            had a server (O(rke2_server_was_joined)), V(force) although it had one, V(never) not at all. Nothing makes a
            server start a new cluster while a server of the old one answers.
          type: str
          choices: [auto, force, never]
          default: auto
        rke2_server_was_joined: &was_joined
          description: Whether some machine is or was a server of this cluster.
          type: bool
          default: false
        rke2_server_restart_on_change: &restart_on_change
          description: >-
            Whether a changed C(config.yaml) is written and the running server restarted for it. Otherwise the file stays
            as it is and the fact C(rke2_server_config_differs) is set. Labels, taints and the end point never need a
            restart.
          type: bool
          default: false
        rke2_server_restart: &restart
          description: >-
            Whether a running server is restarted although its configuration is as wanted, for a release that was installed
            since it was started.
          type: bool
          default: false
        rke2_server_join_timeout: &join_timeout
          description: Seconds until a server must be a Ready voter.
          type: int
          default: 900
  install:
    short_description: Install the release, on all servers at the same time
    description:
      - >-
        Downloads, verifies and unpacks the release. A running or configured member keeps its version; the fact
        C(rke2_common_version_differs) then names it. Members that are stopped are started, all at once, since they need
        each other for a quorum.
    options:
      rke2_server_version: *version
      rke2_server_artifact_url: *artifact_url
      rke2_server_validate_certs: *validate_certs
      rke2_server_config: *config
      rke2_server_environment: *environment
  join:
    short_description: Configure and start the server, one at a time
    description:
      - >-
        The first server starts a new cluster, but only if no peer and no end point answers and there never was one. The
        others join the first Ready voter in natural order. Each is done when its own API server is ready, its node is
        Ready, and its etcd member has a vote. A server that runs is not touched.
      - >-
        C(config.yaml) holds no secret: the tokens are in C(/etc/rancher/rke2/server-token) and C(agent-token), made on
        the first server, and read by the others from a live one.
    options: *node
  expected:
    short_description: Tell what the server's configuration should be
    description: >-
      Sets the fact C(rke2_server_expected_sha256), the checksum of C(config.yaml) with registries and environment. Changes
      nothing.
    options:
      rke2_server_distribution: *distribution
      rke2_server_config: *config
      rke2_server_registries: *registries
      rke2_server_files: *files
      rke2_server_environment: *environment
      rke2_server_endpoint: *endpoint
      rke2_server_tls_sans: *tls_sans
      rke2_server_node_name: *node_name
      rke2_server_node_ip: *node_ip
  renew_certificate:
    short_description: Give the certificate of a member the names of the end point
    description:
      - >-
        For members whose certificate lacks some, see M(slipway.cluster.rke2_install_info). Writes C(tls-san), leaves the rest
        of C(config.yaml) as it is, restarts RKE2 and waits as C(join) does. Run it on one server after the other, inside of
        M(slipway.cluster.rke2_maintenance).
    options: *node
  upgrade:
    short_description: Change the release or the configuration of a member
    description:
      - >-
        Installs the release over the one that runs, writes the configuration, restarts RKE2 where one of them is new, and
        waits as C(join) does. Its pods go on meanwhile. Run it on one server after the other, inside of
        M(slipway.cluster.rke2_maintenance), servers before agents.
    options: *all
  remove:
    short_description: Take the server out of the cluster
    description:
      - >-
        Refuses with the arithmetic when etcd would lose its quorum. Saves a snapshot of etcd on a server that stays,
        cordons and drains the node, takes its member out of etcd and waits for the confirmation, stops and uninstalls
        RKE2, deletes the node and its node-password secret, and sees that they are gone. One server at a time (C(serial)
        1); take it out of the load balancers before.
      - >-
        The machine may be dead, and it may be the first server as well as any other. Cut its power before, if it may
        still be running somewhere.
    options:
      rke2_server_config: *config
      rke2_server_peers: *peers
      rke2_server_node_name: *node_name
      rke2_server_node_ip: *node_ip
      rke2_server_drain_timeout:
        description: Seconds that the drain may take.
        type: int
        default: 300
      rke2_server_drain_force:
        description: >-
          Delete the pods that are in the way of the drain, without asking PodDisruptionBudgets, and those that nothing
          will start again elsewhere.
        type: bool
        default: false
