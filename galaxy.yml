# SPDX-License-Identifier: GPL-3.0-or-later
---
namespace: slipway
name: cluster
version: 1.0.0
readme: README.md
authors:
  - The slipway founders
description: >-
  Turn Proxmox VE, bare metal or any three computers into an RKE2 or k3s cluster, and live with it:
  set up, add, join, delete, upgrade and reboot hosts without fear.
license:
  - GPL-3.0-or-later
tags:
  - infrastructure
  - linux
  - proxmox
  - kubernetes
  - rke2
  - keepalived
  - haproxy
  - pxe
dependencies: {}
repository: https://git.example.com/slipway/cluster
documentation: https://git.example.com/slipway/cluster
homepage: https://git.example.com/slipway/cluster
issues: https://git.example.com/slipway/cluster/issues
build_ignore:
  - .ansible
  - .cache
  - .ci
  - .git
  - .hypothesis
  - .mypy_cache
  - .ruff_cache
  - .gitignore
  - .ansible-lint
  - .yamllint
  - .venv
  - ansible.cfg
  - build
  - changelogs/.plugin-cache.yaml
  - collections
  - Makefile
  - extensions
  - pyproject.toml
  - tests
  - "*.tar.gz"
  - "**/__pycache__"
