# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Install an RKE2 agent and bring it into the cluster
    description:
      - C(install) and C(join) in one go. Big clusters run C(join) in batches of up to 50 (the play's C(serial)).
    options: &all
      rke2_agent_version: &version
        description: Version to install, such as V(v1.35.7+rke2r1). A member keeps the version it runs.
        type: str
        required: true
      rke2_agent_artifact_url: &artifact_url
        description: Base URL of the releases, if not the distribution's own; the version follows, with its C(+) as C(%2B).
        type: str
        default: ''
      rke2_agent_validate_certs: &validate_certs
        description: Whether to check the certificate of the server that the release comes from.
        type: bool
        default: true
      <<: &node
        rke2_agent_distribution: &distribution
          description: What the version and the settings are of. The role C(k3s_agent) is this one with V(k3s).
          type: str
          choices: [rke2, k3s]
          default: rke2
        rke2_agent_config: &config
          description: >-
            RKE2's own settings for agents, as in C(config.yaml). The keys that this role manages (C(server), C(token*),
            C(node-name), C(node-ip)) are ignored; C(node-label) and C(node-taint) are merged.
          type: dict
          default: {}
        rke2_agent_registries: &registries
          description: >-
            Mirrors of registries and how to log in to them, as in RKE2's C(registries.yaml). Only root can read that file,
            and it is never shown. A change needs a restart like one of O(rke2_agent_config).
          type: dict
          default: {}
        rke2_agent_files: &files
          description: >-
            Texts of files that the configuration names, by path. Only root can read them, and they are never shown. A change
            needs a restart like one of O(rke2_agent_config); a file that is no longer declared is removed then.
          type: dict
          default: {}
        rke2_agent_environment: &environment
          description: >-
            Environment of the service and of the download, such as C(HTTPS_PROXY) and C(NO_PROXY), written to
            C(/etc/default/rke2-agent). A change needs a restart like one of O(rke2_agent_config).
          type: dict
          default: {}
        rke2_agent_servers: &servers
          description: >-
            The servers of the cluster. The names are inventory names, because tokens are made on a live one of them, and
            labels are set and nodes removed there.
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
        rke2_agent_endpoint: &endpoint
          description: >-
            Virtual address or host name in front of the servers; empty registers with the first server that answers.
          type: str
          default: ''
        rke2_agent_node_name: &node_name
          description: Name of the node.
          type: str
          default: "{{ inventory_hostname }}"
        rke2_agent_node_ip: &node_ip
          description: >-
            Address of the node; empty lets RKE2 take the one of the default route. Set it where a machine has several, and
            with two families as C(ipv4,ipv6).
          type: str
          default: ''
        rke2_agent_labels: &labels
          description: >-
            Labels of the node. They are set through the API too, so those that a kubelet may not set itself (such as
            C(node-role.kubernetes.io/*)) work, and a later change needs no restart. Labels that are no longer listed are
            removed; labels of others stay.
          type: dict
          default: {}
        rke2_agent_default_labels: &default_labels
          description: >-
            Labels for a node that has none of these names, such as where its VM runs. They follow a change here, until
            somebody else gives the node another value, which then stays.
          type: dict
          default: {}
        rke2_agent_taints: &taints
          description: Taints of the node in RKE2's notation C(key=value:Effect), treated like the labels.
          type: list
          elements: str
          default: []
        rke2_agent_restart_on_change: &restart_on_change
          description: >-
            Whether a changed C(config.yaml) is written and the running agent restarted for it. Otherwise the file stays as
            it is and the fact C(rke2_agent_config_differs) is set. Labels, taints and the end point never need a restart.
          type: bool
          default: false
        rke2_agent_restart: &restart
          description: >-
            Whether a running agent is restarted although its configuration is as wanted, for a release that was installed
            since it was started.
          type: bool
          default: false
        rke2_agent_join_timeout: &join_timeout
          description: Seconds until the node must be Ready.
          type: int
          default: 900
  install:
    short_description: Install the release, on all agents at the same time
    description:
      - >-
        Downloads, verifies and unpacks the release. A running or configured member keeps its version; the fact
        C(rke2_common_version_differs) then names it.
    options:
      rke2_agent_version: *version
      rke2_agent_artifact_url: *artifact_url
      rke2_agent_validate_certs: *validate_certs
      rke2_agent_config: *config
      rke2_agent_environment: *environment
  join:
    short_description: Configure and start the agent
    description:
      - >-
        Registers with the end point, using a token that a live server makes for this join (C(rke2 token create)) and that
        ends soon after it. An agent never sees the server's tokens. Done when the node is Ready. An agent that runs is not
        touched.
      - >-
        A member is known by its certificate, so it restarts without a valid token. It needs a new one when its node was
        deleted, or when it was off until its certificate had ended; C(join) gives it one.
    options: *node
  upgrade:
    short_description: Change the release or the configuration of a member
    description:
      - >-
        Installs the release over the one that runs, writes the configuration, restarts RKE2 where one of them is new, and
        waits as C(join) does. Its pods go on meanwhile. Run it on one agent after the other, inside of
        M(slipway.cluster.rke2_maintenance), servers before agents.
    options: *all
  remove:
    short_description: Take the agent out of the cluster
    description:
      - >-
        Cordons and drains the node, stops and uninstalls RKE2 on the machine, deletes the node and its node-password
        secret, and sees that they are gone. When the drain fails, the pods and PodDisruptionBudgets in the way are
        named, the node takes pods again, and nothing else is done.
      - >-
        The machine may be dead. Its node is not drained then, since nobody would end the pods; they are replaced
        elsewhere once the node is deleted. Cut its power before, if it may still be running somewhere.
    options:
      rke2_agent_config: *config
      rke2_agent_servers: *servers
      rke2_agent_node_name: *node_name
      rke2_agent_drain_timeout:
        description: Seconds that the drain may take.
        type: int
        default: 300
      rke2_agent_drain_force:
        description: >-
          Delete the pods that are in the way of the drain, without asking PodDisruptionBudgets, and those that nothing
          will start again elsewhere.
        type: bool
        default: false
  expected:
    short_description: Tell what the agent's configuration should be
    description: >-
      Sets the fact C(rke2_agent_expected_sha256), the checksum of C(config.yaml) with registries and environment. Changes
      nothing.
    options:
      rke2_agent_distribution: *distribution
      rke2_agent_config: *config
      rke2_agent_registries: *registries
      rke2_agent_files: *files
      rke2_agent_environment: *environment
      rke2_agent_node_name: *node_name
      rke2_agent_node_ip: *node_ip
