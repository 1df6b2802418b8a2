# SPDX-License-Identifier: GPL-3.0-or-later
---
artifact_mirror_dir: /srv/slipway-mirror
artifact_mirror_files: []
artifact_mirror_texts: {}
artifact_mirror_charts: []
artifact_mirror_images: []
artifact_mirror_port: 8080
artifact_mirror_architectures: [amd64]
