# SPDX-License-Identifier: GPL-3.0-or-later
"""flannel as its project publishes it: the daemon, the plugin that containerd calls, and their chart."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Mapping
from pathlib import Path

from tests.lab.kubernetes import charts, programs

MODULE, VERSION = "github.com/flannel-io/flannel", "0.28.11"
# Imports that it does without here: one wants a C compiler, the other the libraries of a cloud.
LEFT_OUT = ('/backend/udp"', '/backend/tencentvpc"')
DAEMON = {"flanneld": MODULE, "install-conf": f"{MODULE}/cmd/install_conf"}
# The last release of these that had flannel's plugin, whose own module can't be had.
PLUGINS = {"github.com/containernetworking/plugins": "0.9.1"}
PLUGIN = {"flannel": "github.com/containernetworking/plugins/plugins/meta/flannel"}


def build(target: Path, modules: Mapping[str, str], say: Callable[[str], None]) -> None:
    """Programs in `bin`, and `chart.tgz`; `modules` are those of the other programs."""
    published, source = programs.fetch(MODULE, VERSION), target / "source"
    (target / "chart.tgz").write_bytes(charts.archive(published / "chart/kube-flannel"))
    shutil.copytree(published, source)
    lines = (source / "main.go").read_text().splitlines(keepends=True)
    (source / "main.go").write_text("".join(line for line in lines if not line.rstrip().endswith(LEFT_OUT)))
    programs.build(target, {**modules, MODULE: VERSION}, DAEMON, say, {MODULE: source})
    shutil.rmtree(source)
    programs.build(target, PLUGINS, PLUGIN, say)
