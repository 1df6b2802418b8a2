# SPDX-License-Identifier: GPL-3.0-or-later
---
apiVersion: v2
name: rke2-ingress-nginx
description: The names, ports and values of RKE2's chart, with Traefik's reader of nginx's Ingresses in the place of nginx
version: 0.1.0
