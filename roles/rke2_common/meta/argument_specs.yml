# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Install a release of RKE2 or k3s
    description:
      - >-
        What RKE2's own installer does for a tarball, verified and repeatable. The tarball is checked against the
        release's list of checksums, unpacked under C(/usr/local) (or C(/opt/rke2), where C(/usr/local) is a mount
        point or not writable), and the units are put in place. Nothing is enabled or started.
      - A version of k3s is one program. It goes to C(/usr/local/bin) with two scripts, and gets its units from here.
      - >-
        A machine that is or was a member keeps the version it has, and the fact C(rke2_common_version_differs) names it.
        RKE2 versions are changed by an upgrade, which goes through the cluster in the right order.
      - Used by the roles C(rke2_server) and C(rke2_agent); seldom needed alone.
    options:
      rke2_common_version: &version
        description: Version to install, such as V(v1.35.7+rke2r1).
        type: str
        required: true
      rke2_common_artifact_url: &artifact_url
        description: Base URL of the releases, if not the distribution's own; the version follows, with its C(+) as C(%2B).
        type: str
        default: ''
      rke2_common_data_dir: &data_dir
        description: The data directory, where it is not the usual one.
        type: path
        default: ''
      rke2_common_validate_certs: &validate_certs
        description: Whether to check the certificate of the server that the release comes from.
        type: bool
        default: true
      rke2_common_images: &images
        description: >-
          Archives of container images that RKE2 shall have before it starts, so that no registry is needed. The roles
          C(rke2_server) and C(rke2_agent) leave this variable to you.
        type: list
        elements: dict
        default: []
        options:
          url:
            description: Where the archive is, such as a release's C(rke2-images.linux-amd64.tar.zst).
            type: str
            required: true
          checksum:
            description: Its checksum, as M(slipway.cluster.download) takes it.
            type: str
            required: true
          architecture:
            description: Only machines of this one take it.
            type: str
            choices: [amd64, arm64]
      rke2_common_environment: &environment
        description: Environment of the download, such as C(HTTPS_PROXY).
        type: dict
        default: {}
      rke2_common_upgrade:
        description: >-
          Whether a member's version is replaced too. Its service goes on with the old one until it is restarted.
        type: bool
        default: false
  download:
    short_description: Fetch and verify the release before its turn comes
    description:
      - >-
        Puts the tarball where the role looks for it, so that an upgrade, which goes through the cluster machine by
        machine, does not wait for each download. Changes nothing that runs.
    options:
      rke2_common_version: *version
      rke2_common_artifact_url: *artifact_url
      rke2_common_data_dir: *data_dir
      rke2_common_validate_certs: *validate_certs
      rke2_common_images: *images
      rke2_common_environment: *environment
  stop:
    short_description: Stop RKE2 and all its pods
    description:
      - Unmounts their volumes first, since scripts of older releases delete what is in those that are still mounted.
    options:
      rke2_common_data_dir: *data_dir
  uninstall:
    short_description: Take RKE2, its data, mounts and interfaces off a machine
    description: The cluster is not told; C(remove) does that as well. The machine may be dead.
    options:
      rke2_common_data_dir: *data_dir
  remove:
    short_description: Take a node out of the cluster, and RKE2 off its machine
    description:
      - >-
        What C(remove) of the roles C(rke2_server) and C(rke2_agent) have in common. Cordons and drains the node, stops
        and uninstalls RKE2 on the machine, deletes the node and its node-password secret, and sees that they are gone. Of
        a server the quorum is checked first, a snapshot of etcd is saved on a server that stays (C(before-removal), the
        last five are kept), and its member leaves etcd before the service is stopped.
    options:
      rke2_common_servers:
        description: The servers of the cluster; one that stays does the work.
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
      rke2_common_node_name:
        description: Name of the node.
        type: str
        default: "{{ inventory_hostname }}"
      rke2_common_is_server:
        description: Whether it is, or was to be, a server.
        type: bool
        default: false
      rke2_common_address:
        description: Address of the machine; a Ready node of this name at another one is somebody else, and is left alone.
        type: str
        default: ''
      rke2_common_uninstall:
        description: Whether RKE2 is taken off the machine, too; V(false) where only its node is known.
        type: bool
        default: true
      rke2_common_drain_timeout:
        description: Seconds that the drain may take.
        type: int
        default: 300
      rke2_common_drain_force:
        description: >-
          Delete the pods that are in the way of the drain, without asking PodDisruptionBudgets, and those that nothing
          will start again elsewhere.
        type: bool
        default: false
      rke2_common_data_dir: *data_dir
