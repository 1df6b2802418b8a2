# SPDX-License-Identifier: GPL-3.0-or-later
---
__rke2_common_removers: >-
  {{ __rke2_common_views.results | rejectattr('unreachable', 'defined') | selectattr('available', 'defined')
     | selectattr('available') | list }}
__rke2_common_remover: "{{ __rke2_common_removers | map(attribute='item.name') | first | default(inventory_hostname) }}"
__rke2_common_record: >-
  {{ __rke2_common_removers | map(attribute='nodes') | first | default([])
     | selectattr('name', 'equalto', rke2_common_node_name) | first | default({'roles': []}) }}
# The environment of the scripts that stop and remove it.
__rke2_common_scripts: >-
  {{ {__rke2_common_look.distribution.name | upper ~ '_DATA_DIR': __rke2_common_look.host.data_dir}
     if __rke2_common_look.host is defined else {} }}
