# SPDX-License-Identifier: GPL-3.0-or-later
---
# Where the module mirror_files keeps a chart, and beside it the archive of its container images.
__artifact_mirror_charts: >-
  {{ artifact_mirror_charts | map('urlsplit', 'path') | map('regex_replace', '^', artifact_mirror_dir) | list }}
__artifact_mirror_packages: >-
  {{ (['nginx'] if artifact_mirror_port else []) + (['skopeo'] if artifact_mirror_charts or artifact_mirror_images else []) }}
