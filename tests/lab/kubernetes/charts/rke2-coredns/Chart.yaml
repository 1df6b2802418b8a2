# SPDX-License-Identifier: GPL-3.0-or-later
---
apiVersion: v2
name: rke2-coredns
description: CoreDNS, named and placed as by RKE2's packaged chart.
version: 1.0.0
appVersion: 1.8.4
