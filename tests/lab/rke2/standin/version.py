# SPDX-License-Identifier: GPL-3.0-or-later
"""The release this program pretends to be; the packer replaces this file."""

VERSION = "v1.34.3+rke2r1"
