# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Look at the cluster
  hosts: molecule_server
  become: true
  gather_facts: false
  tasks:
    - name: Look at the cluster
      slipway.cluster.rke2_member_info:
      register: cluster

    - name: Three Ready voters of the version asked for, seen from each of them
      ansible.builtin.assert:
        that:
          - cluster.voters == ['molecule-server1', 'molecule-server2', 'molecule-server3']
          - cluster.nodes | map(attribute='ready') | unique == [true]
          - cluster.etcd.members == 3 and cluster.etcd.healthy == 3 and cluster.etcd.can_lose == 1
          - cluster.versions.keys() | list == ['v1.34.0+rke2r1']
          - cluster.nodes | map(attribute='labels.disk') | unique == ['ssd']
          - cluster.nodes | map(attribute='labels.from') | unique == ['user']
          - cluster.nodes | map(attribute='labels') | map('dict2items') | flatten | selectattr('key', 'equalto', zone)
            | map(attribute='value') | list == ['z1', 'z1', 'z1']
      vars:
        zone: topology.kubernetes.io/zone

    - name: Read configuration and tokens
      ansible.builtin.slurp:
        src: "/etc/rancher/rke2/{{ item }}"
      loop: [config.yaml, config.yaml.d/50-slipway.yaml, server-token, agent-token]
      register: files
      no_log: true

    - name: The tokens are the same everywhere, not equal to each other, and in no configuration
      ansible.builtin.assert:
        that:
          - server == hostvars['molecule-server1'].files.results[2].content | b64decode
          - agent == hostvars['molecule-server1'].files.results[3].content | b64decode
          - server is match('^[0-9a-f]{64}$')
          - agent is match('^[0-9a-f]{64}$')
          - server != agent
          - server not in texts and agent not in texts
          - "'token-file: /etc/rancher/rke2/server-token' in texts"
        quiet: true
      vars:
        server: "{{ files.results[2].content | b64decode }}"
        agent: "{{ files.results[3].content | b64decode }}"
        texts: "{{ files.results[0].content | b64decode }}{{ files.results[1].content | b64decode }}"
      no_log: true

    - name: See the modes of what is secret
      ansible.builtin.stat:
        path: "/etc/rancher/rke2/{{ item }}"
      loop: [config.yaml, registries.yaml, server-token, agent-token, extra/audit.yaml]
      register: stats
      failed_when: stats.stat.mode != '0600'

    - name: Wait for what the manifests make
      ansible.builtin.command:
        argv:
          - /var/lib/rancher/rke2/bin/kubectl
          - --kubeconfig=/etc/rancher/rke2/rke2.yaml
          - --namespace=kube-system
          - get
          - "{{ item }}"
      loop: [namespace/molecule, helmchartconfig/rke2-canal]
      register: made
      changed_when: false
      until: made.rc == 0
      delay: 1
      retries: 30

- name: Change labels, which restarts nothing
  hosts: molecule_server
  become: true
  gather_facts: false
  serial: 1
  vars_files: [vars/main.yml]
  tasks:
    - name: Note when the service started
      ansible.builtin.command:
        argv: [systemctl, show, --property, "ActiveEnterTimestampMonotonic,NRestarts", rke2-server]
      register: before
      changed_when: false

    - name: Join again, with other labels, an end point, no manifests, and settings that would need a restart
      ansible.builtin.include_role:
        name: slipway.cluster.rke2_server
        tasks_from: join
      vars:
        rke2_server_labels: {disk: nvme}
        rke2_server_endpoint: 192.0.2.141
        rke2_server_config: {cni: canal, profile: etcd}
        rke2_server_registries: {}
        rke2_server_manifests: {}

    - name: Look at the node and at the service
      slipway.cluster.rke2_member_info:
      register: cluster

    - name: See when the service started
      ansible.builtin.command:
        argv: [systemctl, show, --property, "ActiveEnterTimestampMonotonic,NRestarts", rke2-server]
      register: after
      changed_when: false

    - name: Read what was written
      ansible.builtin.slurp:
        src: "/etc/rancher/rke2/{{ item }}"
      loop: [config.yaml, config.yaml.d/50-slipway.yaml, registries.yaml]
      register: files
      no_log: true

    - name: Look for manifests, and for what they made
      ansible.builtin.command:
        argv:
          - sh
          - -c
          - >-
            ls /var/lib/rancher/rke2/server/manifests/slipway-declared-* 2>/dev/null;
            /var/lib/rancher/rke2/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml get helmchartconfigs,namespaces -A -o name
      register: left
      changed_when: false

    - name: The chart has its own values again, and the namespace stays
      ansible.builtin.assert:
        that:
          - "'slipway-' not in left.stdout"
          - "'rke2-canal' not in left.stdout"
          - "'namespace/molecule' in left.stdout_lines"

    - name: Labels changed, nothing restarted, the difference is reported and not written
      ansible.builtin.assert:
        that:
          - before.stdout == after.stdout
          - node.labels.disk == 'nvme'
          - "'topology.kubernetes.io/zone' not in node.labels"
          - rke2_server_config_differs
          - "'profile' not in files.results[0].content | b64decode"
          - "'robot' in files.results[2].content | b64decode"
          - "'server: https://192.0.2.141:9345' in files.results[1].content | b64decode"
      vars:
        node: "{{ cluster.nodes | selectattr('name', 'equalto', inventory_hostname) | first }}"

- name: A machine that was installed anew
  hosts: molecule-server3
  become: true
  gather_facts: false
  vars_files: [vars/main.yml]
  tasks:
    - name: Lose everything that RKE2 had on it
      ansible.builtin.command:
        cmd: /usr/local/bin/rke2-uninstall.sh
        removes: /usr/local/bin/rke2-uninstall.sh

    - name: It may not found a cluster of its own
      block:
        - name: Join with nobody there
          ansible.builtin.include_role:
            name: slipway.cluster.rke2_server
            tasks_from: join
          vars:
            rke2_server_was_joined: true
            rke2_server_peers:
              - {name: molecule-server3, address: 192.0.2.143}
              - {name: nobody, address: 192.0.2.199}

        - name: Not reached
          ansible.builtin.fail:
            msg: The server would have started a second cluster.
      rescue:
        - name: The refusal says what to do
          ansible.builtin.assert:
            that:
              - "'slipway_bootstrap=true' in ansible_failed_result.msg"

    - name: Install again
      ansible.builtin.include_role:
        name: slipway.cluster.rke2_server
        tasks_from: install

    - name: Join again under the same name
      ansible.builtin.include_role:
        name: slipway.cluster.rke2_server
        tasks_from: join

    - name: Look at the cluster
      slipway.cluster.rke2_member_info:
      register: cluster

    - name: Three voters again
      ansible.builtin.assert:
        that:
          - cluster.voters | length == 3
          - cluster.etcd.healthy == 3

- name: Put the labels back
  ansible.builtin.import_playbook: converge.yml
