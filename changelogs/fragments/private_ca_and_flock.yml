# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - >-
    machine_power, awx_objects - accept a private CA without the keyUsage extension in ``ca_path`` on Python 3.13 and
    later, as on older versions.
  - The run lock on existing hosts fails if a server has no ``flock``, instead of letting two runs take the lock.
