# SPDX-License-Identifier: GPL-3.0-or-later
# The image that jobs run in: ansible-builder build --tag registry.example.com/slipway-ee:1
# It installs the collection from slipway-cluster.tar.gz in this directory; see docs/awx.md.
# The collection declares the Python and system packages that it needs.
---
version: 3
images:
  base_image:
    name: quay.io/centos/centos:stream9
options:
  package_manager_path: /usr/bin/dnf
dependencies:
  python_interpreter:
    package_system: python3.12
    python_path: /usr/bin/python3.12
  ansible_core:
    package_pip: ansible-core>=2.17,<2.22
  ansible_runner:
    package_pip: ansible-runner>=2.4
  # Not in collections/requirements.yml: from there AWX would fetch it again before each job, in whatever version there is.
  galaxy:
    collections:
      - name: tarballs/slipway-cluster.tar.gz
        type: file
additional_build_files:
  - src: slipway-cluster.tar.gz
    dest: tarballs
