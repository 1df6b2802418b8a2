# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import shutil
import sys
from pathlib import Path

import pytest
import yaml

from tests.functional.pve_modules.helpers import KEY
from tests.lab.awx.keys import private_key
from tests.lab.awx.server import Server
from tests.lab.pve.server import Simulator

PROJECT = Path(__file__).resolve().parents[3] / "examples/awx-project"


@pytest.fixture(scope="session")
def simulator():
    with Simulator(scenario="lab", pve="9.2") as sim:
        yield sim


@pytest.fixture
def awx():
    with Server() as server:
        yield server


@pytest.fixture
def project(tmp_path):
    """As somebody has it: with a real key, and the release fixed, since nobody here can ask for a channel."""
    folder = tmp_path / "project"
    shutil.copytree(PROJECT, folder)
    path = folder / "inventory/group_vars/all.yml"
    variables = yaml.safe_load(path.read_text())
    variables["slipway_ssh"]["public_keys"] = [KEY]
    variables["slipway_rke2"] = {"version": "v1.35.7+rke2r1"}
    variables["slipway_release_check"] = False
    path.write_text(yaml.safe_dump(variables))
    (tmp_path / "key").write_text(private_key())
    return folder


@pytest.fixture(scope="session")
def builder():
    return Path(sys.executable).with_name("ansible-builder")
