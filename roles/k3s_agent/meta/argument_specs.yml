# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Install a k3s agent and bring it into the cluster
    description: This is the role C(rke2_agent) with k3s, and takes the other options of that one under their own names.
    options: &all
      k3s_agent_version: {type: str, required: true, description: "Version to install, such as V(v1.35.7+k3s1)."}
      k3s_agent_servers: &servers {type: list, elements: dict, required: true, description: "All servers, by C(name) and C(address)."}
      k3s_agent_artifact_url: {type: str, default: '', description: "Base URL of the releases, if not that of k3s."}
      k3s_agent_config: {type: dict, default: {}, description: "k3s's settings, as in C(config.yaml)."}
      k3s_agent_registries: {type: dict, default: {}, description: "As in C(registries.yaml)."}
      k3s_agent_endpoint: {type: str, default: '', description: "Virtual address or host name in front of the servers."}
      k3s_agent_node_ip: {type: str, default: '', description: "Address of the node; empty for that of the default route."}
      k3s_agent_labels: {type: dict, default: {}, description: "Labels of the node."}
  upgrade:
    short_description: Change the release or the configuration of a member
    description: Restarts it. Run it on one agent after the other, inside of M(slipway.cluster.rke2_maintenance).
    options: *all
  remove:
    short_description: Take the agent out of the cluster
    description: Drains its node and uninstalls k3s. The machine may be dead.
    options:
      k3s_agent_servers: *servers
