# SPDX-License-Identifier: GPL-3.0-or-later
"""Agents that join by themselves: the real boot service over TLS, pxe_ticket, and the agent's own program."""

from __future__ import annotations

import json
import runpy
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from boot_server import NAME, TOP

ask = runpy.run_path(str(TOP / "playbooks/phases/tasks/files/join.py"))["ask"]
CONTENT = {"files": {"/etc/x/config.yaml": "node-name: metal1\n"}, "token_file": "/etc/x/token", "unit": "rke2-agent"}
TOKEN = "K10" + "0" * 64 + "::abcdef.0123456789abcdef"
PASSWORD = "/etc/rancher/node/password"
KEY = {"pub_key_ed25519": "ssh-ed25519 AAAA"}


def make_certificate(folder: Path, name: str) -> dict[str, str]:
    paths = {"certificate": str(folder / f"{name}.crt"), "key": str(folder / f"{name}.key")}
    command = ["openssl", "req", "-x509", "-nodes", "-newkey", "ed25519", "-subj", "/CN=boot"]
    subprocess.run([*command, "-keyout", paths["key"], "-out", paths["certificate"]], check=True, capture_output=True)
    return paths


@pytest.fixture
def boot(server):
    with socket.create_server(("127.0.0.1", 0)) as free:
        listen = f"127.0.0.1:{free.getsockname()[1]}"
    (server.entries / "tickets").mkdir()
    (server.folder / "baked").mkdir()
    join = {"listen": listen, "url": f"https://{listen}/join", **make_certificate(server.folder, "own")}
    server.write_config(join=join, baked=str(server.folder / "baked"))
    server.kill()
    server.start()
    return server


def ticket(server, **options) -> dict:
    return server.run("pxe_ticket", **{"cluster": "prod", "name": "metal1", **options})


def settings_in(script: str) -> dict:
    return next(json.loads(line) for line in script.splitlines() if line.startswith('{"url"'))


def install(server, last: str = "home") -> dict | None:
    """The machine boots from the network; what its new system knows, or None when it starts from its disk."""
    if "kernel " not in server.ask(f"/boot/{NAME}")[1]:
        return None
    nonce = server.entry()["nonce"]
    settings = settings_in(server.ask(f"/n/{nonce}/answer/vendor-data")[1])
    plan = dict(line.split("=", 1) for line in server.ask(f"/n/{nonce}/answer/plan")[1].splitlines())
    assert ask(settings)[0] == 404, "the boot script alone is not enough"
    if last != "failed":
        assert server.ask(f"/go/{nonce}", {"boot": nonce})[0] == 200
    if last == "home":
        assert server.ask(f"/n/{nonce}/progress", {"stage": "written"})[0] == 200
        assert "kernel " not in server.ask(f"/boot/{NAME}")[1], "the new system starts once"
    assert server.ask(f"/n/{nonce}/{last}", {**KEY, "stage": "image"})[0] == 200
    return {**settings, "plan": plan}


def test_a_token_is_handed_out_once_and_a_second_request_is_reported(boot) -> None:
    settings = settings_in(ticket(boot)["first_boot"])
    assert ask(settings)[0] == 503
    assert ticket(boot, content=CONTENT, token=TOKEN, ttl=60)["changed"]
    with ThreadPoolExecutor(8) as pool:
        answers = sorted(pool.map(ask, [settings] * 8))
    assert [status for status, _text in answers] == [200] + [409] * 7
    assert json.loads(answers[0][1]) == {"files": {**CONTENT["files"], "/etc/x/token": TOKEN}, "unit": "rke2-agent"}
    (shown,) = boot.run("pxe_entry_info")["tickets"]
    assert (shown["used_by"], shown["refused"]) == ("127.0.0.1", ["127.0.0.1"])
    assert settings["nonce"] not in json.dumps(shown)
    assert not ticket(boot, content=CONTENT)["changed"]
    assert not any(TOKEN in path.read_text() for path in boot.entries.rglob("*.json"))


def test_nobody_else_gets_it(boot) -> None:
    settings = settings_in(ticket(boot, content=CONTENT, token=TOKEN, ttl=60)["first_boot"])
    assert ask({**settings, "nonce": "0" * 32 + settings["nonce"][32:]})[0] == 404
    assert boot.ask("/join", {"nonce": settings["nonce"]})[0] == 404, "not without TLS"
    other = Path(make_certificate(boot.folder, "other")["certificate"]).read_text()
    assert "CERTIFICATE_VERIFY_FAILED" in ask({**settings, "certificate": other})[1]
    ticket(boot, state="new", content=CONTENT, token=TOKEN, ttl=60)
    assert ask(settings)[0] == 404, "that of an earlier machine of this name"


def test_an_expired_token_does_not_use_the_nonce_up(boot) -> None:
    settings = settings_in(ticket(boot, content=CONTENT, token=TOKEN, ttl=-1)["first_boot"])
    assert ask(settings)[0] == 503
    ticket(boot, token=TOKEN, ttl=60)
    with socket.create_connection(settings["url"].split("/")[2].split(":")):  # a silent client holds nobody up
        assert ask(settings)[0] == 200


def test_check_mode_and_a_boot_server_without_tls(boot) -> None:
    assert ticket(boot, check=True)["changed"] and boot.run("pxe_entry_info")["tickets"] == []
    boot.write_config()
    assert "Run setup_control_server again" in ticket(boot)["msg"]


def test_each_boot_installs_the_newest_image_with_the_same_node_password(boot) -> None:
    profile = {"image": "baked/prod.node.1.raw.zst", "sha256": "11", "size": 1, "raw_size": 1}
    (boot.folder / "baked/prod.node.json").write_text(json.dumps(profile))
    boot.arm(profile="prod.node", join=True, each_boot=True, tags={"cluster": "prod"})
    assert ticket(boot, content=CONTENT, token=TOKEN, each_boot=True)["ticket"]["token_id"] == "abcdef"
    first = install(boot)
    password = json.loads(ask(first)[1])["files"][PASSWORD]
    assert ask(first)[0] == 409
    assert (boot.grub / NAME.replace("-", ":")).exists(), "under Secure Boot as well"
    (boot.folder / "baked/prod.node.json").write_text(json.dumps({**profile, "sha256": "22"}))
    install(boot, "progress")  # the power fails while it is written
    second = install(boot)
    assert [(each["plan"]["wipe"], each["plan"]["sha256"]) for each in (first, second)] == [("no", "11"), ("own", "22")]
    assert ask(first)[0] == 404
    assert json.loads(ask(second)[1])["files"][PASSWORD] == password


@pytest.mark.parametrize("end", [{"each_boot": False}, {"state": "absent"}])
def test_a_disk_is_safe_again_without_each_boot(boot, end: dict) -> None:
    boot.arm(join=True, each_boot=True, tags={"cluster": "prod"})
    install(boot)
    assert ticket(boot, **end)["changed"]
    assert install(boot) is None and list(boot.grub.iterdir()) == []


def test_a_disk_that_was_refused_is_not_overwritten_at_the_next_boot(boot) -> None:
    boot.arm(join=True, each_boot=True, tags={"cluster": "prod"})
    install(boot, "failed")
    assert install(boot) is None


@pytest.mark.parametrize(("last", "form"), [("failed", {}), ("progress", {"stage": "written"})])
def test_the_disk_gets_its_turn_and_then_the_installer_again(boot, last: str, form: dict) -> None:
    """After a refusal, and after a new system that never calls back."""
    boot.arm(join=True, each_boot=True, tags={"cluster": "prod"})
    install(boot)
    boot.ask(f"/boot/{NAME}")
    nonce = boot.entry()["nonce"]
    if last == "progress":
        boot.ask(f"/go/{nonce}", {})
    assert boot.ask(f"/n/{nonce}/{last}", form)[0] == 200
    assert install(boot) is None
    (boot.entries / f"{NAME}.json").write_text(json.dumps({**boot.entry(), "since": 0, "heard": 0}))
    assert install(boot)
