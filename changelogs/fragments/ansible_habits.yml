# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - playbooks - ``--limit`` selects hosts as ``slipway_limit`` does, and both take patterns. A playbook that cannot honor a limit
    fails and prints the equivalent command.
  - playbooks - ``--tags``, ``--skip-tags`` and ``--start-at-task`` are refused with a hint unless the whole playbook runs.
  - playbooks - cluster variables may be set on any group if all hosts agree.
  - playbooks - an unexpected exception names the phase and is reported as a bug.
  - plan - show the reboot window of kured.
bugfixes:
  - reboot, patch - a limit that selects one load balancer no longer reboots the others.
  - pxe_server - the installer starts when the boot server runs Debian 13.
  - playbooks - provision VMs from images that have to be downloaded.
  - playbooks - support ansible-core 2.21 and 2.22.
  - playbooks - create the directories of ``slipway_kubeconfig`` and ``slipway_report_file``.
  - patch - fail when the package manager cannot list the updates, instead of reporting that there are none.
  - mirror - render templates in ``pxe_server_profiles``, and name a mirror host that failed.
  - playbooks - report files that a mirror lacks before any change, and do not retry a download that returns 404.
  - playbooks - report an unset ``slipway_proxmox.pool`` instead of asking for privileges on all VMs.
