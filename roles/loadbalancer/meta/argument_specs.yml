# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Make a machine one of the load balancers
    description:
      - >-
        Installs haproxy and keepalived from the distribution and configures them. Before anything is claimed, the
        network is asked who answers for the virtual address: if that is somebody other than the peers, the role stops
        and names the hardware address.
      - >-
        All load balancers start as equals, and a returning one doesn't take the address back (C(nopreempt)). haproxy's
        unit writes a file when it starts and stops, which keepalived watches: a machine whose haproxy is gone gives
        the address up at once. On Debian and Ubuntu one that hangs is noticed too, within about 6 seconds. A
        keepalived that was killed comes back only after its peer has taken over, and removes the address that its
        predecessor left behind.
      - >-
        haproxy is reloaded, never restarted, when its configuration changes, and keepalived only reloads unless its
        unit has changed; restarts happen on one load balancer at a time and wait until the machine can take over
        again. What is compared is what each daemon has loaded, so a run that was killed between writing and reloading
        is finished by the next one.
      - >-
        B(Firewall): the load balancers must reach each other with IP protocol 112 (VRRP), as unicast by default. VRRP
        version 3 has no authentication, so allow that protocol from the peers only. On Proxmox VE the C(ipfilter) of a
        VM's network card blocks the virtual address unless it is in the VM's C(ipfilter-net0) set. Where there is
        SELinux, its switch C(haproxy_connect_any) is set. Run on Debian 12; the paths for RHEL and its relatives follow their
        documentation.
    options:
      loadbalancer_vip: &vip
        description: The virtual address.
        type: str
        required: true
      loadbalancer_vip_prefix:
        description: Length of the virtual address's network prefix.
        type: int
        default: 24
      loadbalancer_peers: &peers
        description: >-
          All load balancers, this one included. When several are free to take the address, the one that stands first
          does.
        type: list
        elements: dict
        required: true
        options:
          name:
            description: Name of the machine as in the inventory.
            type: str
            required: true
          address:
            description: The machine's own address.
            type: str
            required: true
      loadbalancer_address:
        description: This machine's own address; empty for that of the peer with this machine's name.
        type: str
        default: ""
      loadbalancer_leaving:
        description: >-
          Own addresses of load balancers that are being deleted. One that can't be reached may still hold the virtual address.
        type: list
        elements: str
        default: []
      loadbalancer_interface:
        description: The network interface of the virtual address; empty for the one that carries the own address.
        type: str
        default: ""
      loadbalancer_router_id:
        description: >-
          VRRP's number of this group of machines, 1 to 255, unique in the network; 0 for the last number of the
          virtual address.
        type: int
        default: 0
      loadbalancer_profile:
        description: >-
          V(lan) sends five adverts a second with real-time priority, and a dead machine is replaced within 0.85 s.
          V(relaxed) sends one a second, for hypervisors that pause their guests for longer than 0.6 s.
        type: str
        default: lan
        choices: [lan, relaxed]
      loadbalancer_backends: &backends
        description: >-
          The RKE2 servers. They are given by address, as haproxy must start without DNS. The list may be empty, and
          servers that don't exist yet are taken in when they answer.
        type: list
        elements: dict
        required: true
        options: &backend
          name:
            description: Name of the server.
            type: str
            required: true
          address:
            description: Address of the server.
            type: str
            required: true
      loadbalancer_api_port: &api_port
        description: Port of the Kubernetes API, here and on the servers.
        type: int
        default: 6443
      loadbalancer_supervisor_port: &supervisor_port
        description: Port of RKE2's supervisor, here and on the servers.
        type: int
        default: 9345
      loadbalancer_stats_port: &stats_port
        description: >-
          Port of the statistics page C(/stats) and the health page C(/healthz) on 127.0.0.1. C(/healthz) fails when
          no server is left.
        type: int
        default: 8404
      loadbalancer_publish: &publish
        description: >-
          More ports of the virtual address, each with the port of O(loadbalancer_nodes) that it leads to, such as
          C({443: 443}). A node where nobody listens gets nothing.
        type: dict
        default: {}
      loadbalancer_publish_clients: &publish_clients
        description: Whether those ports tell the clients' addresses by the PROXY protocol, which has to be expected there.
        type: bool
        default: false
      loadbalancer_frontends: &frontends
        description: Sections of your own for the end of C(haproxy.cfg).
        type: str
        default: ""
      loadbalancer_server_data_dir: &server
        description: >-
          RKE2's data directory, on a server that holds the virtual address itself. It does so only while its own API is
          ready, and has haproxy only for O(loadbalancer_publish) and O(loadbalancer_frontends).
        type: str
        default: ""
      loadbalancer_nodes: &nodes
        description: The machines behind O(loadbalancer_publish).
        type: list
        elements: dict
        default: []
        options: *backend
      loadbalancer_timeout: &timeout
        description: Seconds to wait for the virtual address to answer at the end.
        type: int
        default: 30
  backends:
    short_description: Change the list of servers behind the load balancer
    description:
      - >-
        Writes haproxy's configuration anew and reloads haproxy if that changed anything; connections that are open
        stay open. keepalived isn't touched. The machine must be a load balancer already.
    options:
      loadbalancer_vip: *vip
      loadbalancer_backends: *backends
      loadbalancer_api_port: *api_port
      loadbalancer_supervisor_port: *supervisor_port
      loadbalancer_stats_port: *stats_port
      loadbalancer_publish: *publish
      loadbalancer_publish_clients: *publish_clients
      loadbalancer_frontends: *frontends
      loadbalancer_server_data_dir: *server
      loadbalancer_nodes: *nodes
  step_down:
    short_description: Give the virtual address away before the machine goes down, or for good
    description:
      - >-
        Stops keepalived, so that another load balancer takes the virtual address over, and waits until it answers there.
        Refused while no other one could take it; when the address doesn't answer afterwards, the machine takes it back. The
        machine may be dead.
    options:
      loadbalancer_vip: *vip
      loadbalancer_peers: *peers
      loadbalancer_api_port: *api_port
      loadbalancer_stats_port: *stats_port
      loadbalancer_timeout: *timeout
      loadbalancer_retire:
        description: >-
          Whether the machine stops being a load balancer: haproxy is stopped too, and neither starts again. Run C(main) on
          the others afterwards, without it in C(loadbalancer_peers).
        type: bool
        default: false
  step_up:
    short_description: Be ready to take the virtual address again
    description:
      - Starts what C(step_down) or a reboot has stopped, and returns when the machine can take over.
    options:
      loadbalancer_vip: *vip
      loadbalancer_peers: *peers
      loadbalancer_api_port: *api_port
      loadbalancer_timeout: *timeout
  absent:
    short_description: Switch keepalived and haproxy off and remove their files
    description: Run C(step_down) before it. Daemons that this role has not set up stay as they are.
  look:
    short_description: See how a load balancer is
    description:
      - >-
        Changes nothing, and sets two facts. C(loadbalancer_able): both daemons run and haproxy reaches a server, so that the
        machine could have the virtual address. C(loadbalancer_holds): it has it.
    options:
      loadbalancer_vip: *vip
      loadbalancer_stats_port: *stats_port
