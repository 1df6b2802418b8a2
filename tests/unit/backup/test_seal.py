# SPDX-License-Identifier: GPL-3.0-or-later
"""Sealed files and the copy of secret ones, with real keys and a real run of Ansible."""

from __future__ import annotations

import importlib
import io
import json
import os
import subprocess
import sys
from pathlib import Path

import pyrage
import pytest
from ansible.module_utils.testing import patch_module_args
from ansible_collections.slipway.cluster.plugins.module_utils._common import age as _seal
from ansible_collections.slipway.cluster.plugins.module_utils._node import bundle

from tests.play import module_result

SECRET = b"the token of the cluster, 0123456789\n"


@pytest.fixture(scope="module")
def keys(tmp_path_factory) -> tuple[Path, str]:
    identity = pyrage.x25519.Identity.generate()
    path = tmp_path_factory.mktemp("keys") / "key.txt"
    path.write_text(f"# created: today\n{identity}\n")
    return path, str(identity.to_public())


def read(path: Path, key: Path) -> bytes:
    with _seal.opened(str(path), _seal.identities(str(key))) as stream:
        return stream.read()


def test_only_the_key_opens_a_file(tmp_path, keys):
    target = tmp_path / "file.age"
    _seal.seal(io.BytesIO(SECRET * 100000).read, target, _seal.recipients([keys[1]]))
    assert target.stat().st_mode & 0o777 == 0o600
    assert SECRET not in target.read_bytes()
    assert read(target, keys[0]) == SECRET * 100000
    other = tmp_path / "other.txt"
    other.write_text(str(pyrage.x25519.Identity.generate()))
    with pytest.raises(_seal.SealError, match="encrypted for another key"):
        read(target, other)


def test_an_ssh_key_does_as_well(tmp_path):
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", tmp_path / "id"], check=True)
    target = tmp_path / "file.age"
    _seal.seal(io.BytesIO(SECRET).read, target, _seal.recipients([(tmp_path / "id.pub").read_text()]))
    assert read(target, tmp_path / "id") == SECRET


@pytest.mark.parametrize("damage", ["flip", "cut", "empty", "text"])
def test_damage_is_told_from_a_wrong_key(tmp_path, keys, damage):
    target = tmp_path / "file.age"
    _seal.seal(io.BytesIO(SECRET * 100000).read, target, _seal.recipients([keys[1]]))
    data = bytearray(target.read_bytes())
    data[len(data) // 2] ^= 1
    target.write_bytes({"flip": bytes(data), "cut": bytes(data[:1000]), "empty": b"", "text": b"hello"}[damage])
    with pytest.raises(_seal.SealError, match="damaged"):
        read(target, keys[0])


def test_mistakes_with_keys_are_explained(tmp_path, keys):
    for text in ("age1nonsense", "ecdsa-sha2-nistp256 AAAA", "ssh-ed25519 nonsense"):
        with pytest.raises(_seal.SealError, match="no public key"):
            _seal.recipients([text])
    with pytest.raises(_seal.SealError, match="lie open"):
        _seal.recipients([])
    (tmp_path / "public").write_text(keys[1])
    with pytest.raises(_seal.SealError, match="no private key"):
        _seal.identities(str(tmp_path / "public"))
    with pytest.raises(_seal.SealError, match="can't be read"):
        _seal.identities(str(tmp_path / "missing"))


def test_a_failed_write_leaves_nothing(tmp_path, keys):
    class Broken:
        def read(self, dummy_count: int) -> bytes:
            raise OSError("the machine is gone")

    with pytest.raises(OSError, match="the machine is gone"):
        _seal.seal(Broken().read, tmp_path / "file.age", _seal.recipients([keys[1]]))
    assert list(tmp_path.iterdir()) == []


def test_the_module_tells_what_a_backup_holds(tmp_path, keys, capsys):
    (tmp_path / "x").write_bytes(SECRET)
    names = [*bundle.ESSENTIAL, "snapshots/one"]
    bundle.pack(tmp_path / "plain", dict.fromkeys(names, tmp_path / "x"), {"cluster": "prod"})
    with (tmp_path / "plain").open("rb") as stream:
        _seal.seal(stream.read, tmp_path / "sealed", _seal.recipients([keys[1]]))

    def run(file: str) -> dict:
        module = importlib.import_module("ansible_collections.slipway.cluster.plugins.modules.rke2_backup_info")
        arguments = {"file": str(tmp_path / file), "key_file": str(keys[0])}
        with patch_module_args(arguments), pytest.raises(SystemExit):
            module.main()
        return module_result(capsys.readouterr().out)

    assert run("sealed")["manifest"]["cluster"] == "prod"
    assert "Unable to use the backup" in run("plain")["msg"]


def copy(tmp_path: Path, *more: str, **arguments: object) -> str:
    """Run the action plugin for real, over the local connection."""
    top = Path(__file__).resolve().parents[3]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(top / "collections"), "ANSIBLE_NOCOLOR": "1"}
    words = ["-m", "slipway.cluster.encrypted_copy", "-a", json.dumps(arguments), *more]
    ansible = Path(sys.executable).with_name("ansible")
    done = subprocess.run([ansible, "localhost", *words], cwd=tmp_path, env=environment, capture_output=True, text=True)
    return done.stdout + done.stderr


def test_a_file_goes_both_ways_and_shows_nothing(tmp_path, keys):
    plain, sealed, back = (tmp_path / name for name in ("plain", "it's sealed", "it's back"))
    plain.write_bytes(SECRET * 250000)  # two whole pieces and a part
    common = {"remote": str(plain), "file": str(sealed), "recipients": [keys[1]]}
    assert "CHANGED" in copy(tmp_path, "--check", direction="fetch", **common)
    assert not sealed.exists()
    shown = copy(tmp_path, "-vvv", direction="fetch", **common)
    assert f'"size": {len(SECRET) * 250000}' in shown
    assert read(sealed, keys[0]) == plain.read_bytes()
    shown += copy(tmp_path, "-vvv", direction="send", remote=str(back), file=str(sealed), key_file=str(keys[0]))
    assert back.read_bytes() == plain.read_bytes()
    assert back.stat().st_mode & 0o777 == 0o600
    assert "token of the cluster" not in shown


def test_a_copy_that_can_not_be_says_why(tmp_path, keys):
    missing = {"remote": str(tmp_path / "missing"), "file": str(tmp_path / "x"), "recipients": [keys[1]]}
    assert "No such file" in copy(tmp_path, direction="fetch", **missing)
    assert list(tmp_path.iterdir()) == []
    assert "no public key is given" in copy(tmp_path, direction="fetch", remote="/x", file="/y")
