# SPDX-License-Identifier: GPL-3.0-or-later
# The virtual address moves to another load balancer first. This machine may be dead.
---
- name: Look for load balancers that can have the virtual address
  slipway.cluster.vip_info:
    address: "{{ loadbalancer_vip }}"
    stats_port: "{{ loadbalancer_stats_port }}"
  loop: "{{ loadbalancer_peers }}"
  loop_control:
    label: "{{ item.name }}"
  delegate_to: "{{ item.name }}"
  ignore_unreachable: true
  register: __loadbalancer_seen

- name: Refuse to leave the virtual address to nobody
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} can't be spared: none of the other load balancers
      ({{ __loadbalancer_others | join(', ') or 'there are none' }}) could take {{ loadbalancer_vip }} over, since
      keepalived or haproxy doesn't run there, or no API answers behind it. Run site to repair them first.
  when:
    - __loadbalancer_able == [inventory_hostname]
    # The only one there is may be rebooted.
    - loadbalancer_retire or __loadbalancer_others | length > 0
  vars: &seen
    __loadbalancer_others: "{{ loadbalancer_peers | map(attribute='name') | reject('eq', inventory_hostname) | list }}"
    __loadbalancer_able: >-
      {{ __loadbalancer_seen.results | selectattr('able', 'defined') | selectattr('able') | map(attribute='item.name') | list }}

- name: Hand the virtual address over
  when: >-
    __loadbalancer_seen.results | selectattr('item.name', 'eq', inventory_hostname)
    | selectattr('configured', 'defined') | selectattr('configured') | list | length > 0
  vars: *seen
  block:
    - name: Stop keepalived
      ansible.builtin.systemd_service:
        name: keepalived
        state: stopped
        enabled: "{{ loadbalancer_retire | ternary(false, omit) }}"

    - name: Wait for another one to answer there
      ansible.builtin.wait_for:
        host: "{{ loadbalancer_vip }}"
        port: "{{ loadbalancer_api_port }}"
        timeout: "{{ loadbalancer_timeout }}"
        sleep: 1
        connect_timeout: 1
        msg: "{{ loadbalancer_vip }} doesn't answer any more; see 'journalctl -u keepalived' on the other load balancers."
      when:
        - not ansible_check_mode
        - __loadbalancer_others | length > 0
        - __loadbalancer_able | length > 0 # else it didn't answer before

    - name: Stop haproxy
      ansible.builtin.systemd_service:
        name: haproxy
        state: stopped
        enabled: false
      when: loadbalancer_retire and not loadbalancer_server_data_dir
  rescue:
    - name: Take the virtual address back
      ansible.builtin.systemd_service:
        name: keepalived
        state: started
        enabled: true

    - name: Give up
      ansible.builtin.fail:
        msg: "{{ inventory_hostname }} stays a load balancer: {{ ansible_failed_result | slipway.cluster.failure_text }}"
