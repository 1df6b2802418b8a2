# SPDX-License-Identifier: GPL-3.0-or-later
---
release_summary: |
  The first release.

  - ``site`` builds a highly available RKE2 or k3s cluster on Proxmox VE, bare metal or the machines of an ordinary inventory,
    and changes nothing when it runs again.
  - ``add_host``, ``join_host``, ``delete_host``, ``upgrade``, ``patch``, ``reboot`` and ``repair`` keep it so for years.
  - A few variables bring addresses for services, volumes, and Argo CD or Flux; ``migrate_ingress`` leads to Traefik.
  - Clusters share machines of a pool, which are wiped between them.
  - ``bake`` makes images with Kubernetes inside, from which agents join without a login, also anew at each boot.
  - ``backup`` and ``restore`` bring it back on other machines.
  - ``status`` and ``plan`` tell how it is, and what ``site`` would do.
  - Modules, roles and an inventory plugin are there for those who go another way.
