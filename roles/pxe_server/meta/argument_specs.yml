# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Make a machine the boot server for others
    description:
      - >-
        Installs dnsmasq (DHCP, proxyDHCP, TFTP), nginx (large files) and a small boot service as three units of their
        own. The distribution's own units of these programs are left alone, and stay off when they come with this role.
      - >-
        Machines boot by BIOS or UEFI into iPXE, which asks the boot service. Only a machine that was armed with
        M(slipway.cluster.pxe_entry) gets an installer, and once; every other one starts from its disk.
      - >-
        The install environment, a kernel and a small initrd, is made from the distribution's own packages. Put packages
        with firmware for network cards on this machine if yours need them; it takes what its drivers ask for.
      - >-
        B(Firewall): machines must reach UDP 67 and 69, in mode V(proxy) also 4011, and the two TCP ports below.
      - >-
        B(Security): boot protocols know no secrets. Whoever can read or write on the boot network can see what an
        installer is told, and can pretend to be this server. Give it a network of its own. SECURITY.md says more.
    options:
      pxe_server_state:
        description: V(absent) removes every trace, the packages included that were installed for it.
        type: str
        choices: [present, absent]
        default: present
      pxe_server_address:
        description: This machine's own address in the boot network, such as V(192.0.2.5).
        type: str
        required: true
      pxe_server_network:
        description: The boot network, such as V(192.0.2.0/24).
        type: str
        required: true
      pxe_server_mode:
        description: >-
          V(proxy) works beside the site's DHCP server, which goes on giving out the addresses. V(server) gives them out
          itself, and is refused where somebody else does. V(external) leaves DHCP alone and says what the site's server
          has to be told.
        type: str
        choices: [proxy, server, external]
        default: proxy
      pxe_server_range:
        description: In mode V(server), the C(first) and the C(last) address to give out.
        type: dict
        default: {}
      pxe_server_exclude:
        description: >-
          Addresses and networks in that range which belong to somebody. The gateway's address, this machine's and those of
          O(pxe_server_leases) and O(pxe_server_static) are left out anyway.
        type: list
        elements: str
        default: []
      pxe_server_static:
        description: >-
          The cluster's own addresses. C(setup_control_server) takes them from C(slipway_endpoint), C(slipway_classes) and
          C(slipway_hosts), if these are declared for the control server, too. Leave place for machines to come.
        type: list
        elements: str
        default: []
      pxe_server_gateway:
        description: In mode V(server), the default gateway to tell.
        type: str
        default: ""
      pxe_server_dns:
        description: In mode V(server), the name servers to tell.
        type: list
        elements: str
        default: []
      pxe_server_leases:
        description: In mode V(server), machines that always get the same address.
        type: list
        elements: dict
        default: []
        options:
          mac:
            description: MAC address, in any notation, such as V(52:54:00:12:34:56).
            type: str
            required: true
          address:
            description: Its address, such as V(192.0.2.41).
            type: str
            required: true
          name:
            description: Its name.
            type: str
      pxe_server_lease_time:
        description: In mode V(server), how long an address is given.
        type: str
        default: 1h
      pxe_server_secure_boot:
        description:
          - >-
            Machines with UEFI start signed programs in place of iPXE, whether Secure Boot is on or off: shim, GRUB and the
            kernel of this machine's distribution. Machines with BIOS, and those that boot by UEFI HTTP, go on to start
            iPXE.
          - Not in mode V(proxy), where signed GRUB would look for its files on the site's DHCP server.
        type: bool
        default: false
      pxe_server_arm64:
        description:
          - >-
            Also install ARM64 machines whose firmware is UEFI, with Secure Boot off; they need profiles with images of
            their own. In mode V(external) their file is C(arm64/grubaa64.efi), for the client architecture 11.
          - Only on Debian, and not in mode V(proxy).
        type: bool
        default: false
      pxe_server_profiles:
        description:
          - >-
            The disk images that can be installed, by name. Each has its C(url) (raw or qcow2, also packed with gzip, xz
            or zstd) and its C(checksum) with the algorithm in front, such as C(sha256:...). C(answers) says what the
            image has for its first boot, C(cloud-init) (the default) or C(combustion) (openSUSE MicroOS). User, password
            and token in a URL are told to its server only.
          - A new checksum fetches anew; what no profile names any more is removed, once no machine waits for it.
        type: dict
        default: {}
      pxe_server_mirror:
        description: >-
          A server that has copies of what the profiles name, each under the path of its own URL, such as
          C(http://mirror.example.com:8080). The playbook C(mirror) makes one.
        type: str
        default: ""
      pxe_server_package_archives:
        description: >-
          Archives that its own packages come from, as the role C(package_sources) takes them in C(package_sources_apt);
          without any, those that the machine knows.
        type: list
        elements: dict
        default: []
      pxe_server_files_port:
        description: TCP port for large files.
        type: int
        default: 8067
      pxe_server_boot_port:
        description: TCP port of the boot service.
        type: int
        default: 8068
      pxe_server_join_port:
        description: TCP port at which agents that join by themselves fetch their tokens, over TLS.
        type: int
        default: 8069
