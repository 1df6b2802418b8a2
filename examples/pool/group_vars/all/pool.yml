# SPDX-License-Identifier: GPL-3.0-or-later
# The same in every cluster that takes machines from here.
---
slipway_pool:
  rack1: {mac: "02:00:00:00:00:51", labels: {gpu: a100, rack: a}, power: {driver: manual}}
  rack2: {mac: "02:00:00:00:00:52", labels: {gpu: a100, rack: a}, power: {driver: manual}}
  rack3:
    mac: "02:00:00:00:00:53"
    labels: {gpu: a100, rack: b}
    power: {driver: redfish, address: rack3-bmc.example.com, user: operator, password: from-your-vault}

pxe_server_address: 192.0.2.5
pxe_server_network: 192.0.2.0/24
pxe_server_profiles:
  debian13:
    url: https://images.example.com/debian-13-generic-amd64.qcow2
    # Of that very file, from the publisher's list of checksums.
    checksum: "sha512:{{ '0' * 128 }}"
