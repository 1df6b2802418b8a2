# SPDX-License-Identifier: GPL-3.0-or-later
"""The page: whole in one file, nothing taken for markup, readable in both schemes, and in a browser at two widths."""

from __future__ import annotations

import html
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.status.document import cluster_status
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.status.page import page_view

from tests.unit.status.example import looks
from tests.unit.status.test_document import copy, lost_voter, new_server, off, reboot

TEMPLATE = Path(__file__).parents[3] / "playbooks/phases/templates/status.html.j2"
BROWSER = shutil.which("chromium")
EVIL = "<script>alert(1)</script>"


def ill() -> dict:
    found = looks()
    for change in (off, reboot, copy, lost_voter, new_server):
        change(found)
    found["foreign"][0]["name"] = EVIL
    return cluster_status(found)


@pytest.fixture(scope="module")
def page(tmp_path_factory) -> str:
    """Rendered by Ansible, as the playbook does it."""
    folder = tmp_path_factory.mktemp("page")
    (folder / "status.json").write_text(json.dumps({"slipway__run": {"page": page_view(ill())}}))
    task = f"src={TEMPLATE} dest={folder}/page.html mode=0644"
    ansible = Path(sys.executable).parent / "ansible"
    python = f"ansible_python_interpreter={sys.executable}"
    done = subprocess.run(
        [ansible, "-i", "localhost,", "-c", "local", "localhost", "-e", python, "-e", f"@{folder}/status.json",
         "-m", "ansible.builtin.template", "-a", task],
        cwd=TEMPLATE.parents[3], capture_output=True, text=True, timeout=60, check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stdout + done.stderr
    return (folder / "page.html").read_text()


def test_it_needs_nothing_else_and_trusts_nobody(page):
    assert page.startswith("<!DOCTYPE html>")
    assert not re.search(r"""(?:src|href)=["'](?!data:)|url\(|@import|<script""", page)
    assert html.escape(EVIL) in page
    for name in ("prod-lb1", "prod-server4", "prod-agent2 ", "pve3", "ansible-playbook slipway.cluster.site"):
        assert name.strip() in page


def test_machines_stand_where_they_are():
    places = {place["name"]: [each["name"] for each in place["machines"]] for place in page_view(ill())["places"]}
    assert list(places) == ["pve1", "pve2", "pve3", "not there"]
    assert places["not there"] == ["prod-server4"]


def test_a_window_that_passes_midnight():
    found = looks()
    found["spec"]["kured"].update(start_time="22:30", end_time="01:00", time_zone="Europe/Berlin")
    clock = page_view(cluster_status(found))["clock"]
    assert (clock["arcs"][0]["start"], clock["arcs"][0]["length"], clock["now"]) == (1350, 150, None)


def luminance(colour: str) -> float:
    digits = colour.lstrip("#")
    digits = "".join(digit * 2 for digit in digits) if len(digits) == 3 else digits
    parts = [int(digits[at : at + 2], 16) / 255 for at in (0, 2, 4)]
    red, green, blue = [part / 12.92 if part <= 0.03928 else ((part + 0.055) / 1.055) ** 2.4 for part in parts]
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue


def test_all_text_is_readable_in_light_and_dark():
    """At least 4.5 : 1, as WCAG AA asks for."""
    schemes = re.findall(r":root \{(.*?)\}", TEMPLATE.read_text(), re.S)
    assert len(schemes) == 2
    for scheme in schemes:
        colours = dict(re.findall(r"--([\w-]+): (#\w+);", scheme))
        pairs = [(name, "card") for name in ("text", "soft", "fine", "attention", "trouble")]
        pairs += [(name, f"{name}-back") for name in ("fine", "attention", "trouble")] + [("soft", "back")]
        for text, back in pairs:
            low, high = sorted((luminance(colours[text]), luminance(colours[back])))
            assert (high + 0.05) / (low + 0.05) >= 4.5, (text, back)


@pytest.mark.long
@pytest.mark.parametrize("width", [360, 1200])
def test_in_a_browser(page, tmp_path, width):
    """Nothing sticks out at the width of a phone or of a desk; the picture is left in build/ to be looked at."""
    assert BROWSER, "This test needs the Debian package chromium"
    frame = f'<iframe width="{width}" height="2400" style="border:0" srcdoc="{html.escape(page)}"></iframe>'
    script = """<script>addEventListener("load", () => {
      const page = document.querySelector("iframe").contentDocument, edge = page.documentElement.clientWidth + 1;
      const wide = [...page.querySelectorAll("*")].filter(each => each.getBoundingClientRect().right > edge);
      const cards = page.querySelectorAll(".machine").length;
      document.title = JSON.stringify({wide: wide.map(each => each.outerHTML.slice(0, 80)), cards: cards});
    })</script>"""
    (tmp_path / "frame.html").write_text(f"<!DOCTYPE html><body style='margin:0'>{frame}{script}")
    picture = TEMPLATE.parents[3] / f"build/test/status-{width}.png"
    picture.parent.mkdir(parents=True, exist_ok=True)
    common = [
        BROWSER,
        "--headless",
        "--no-sandbox",
        "--disable-gpu",
        "--hide-scrollbars",
        f"--user-data-dir={tmp_path}",
    ]
    size = f"--window-size={max(width, 500)},2400"
    address = (tmp_path / "frame.html").as_uri()
    dom = subprocess.run([*common, size, "--dump-dom", address], capture_output=True, text=True, timeout=60, check=True)
    measured = json.loads(html.unescape(re.search(r"<title>(.*?)</title>", dom.stdout, re.S)[1]))
    assert measured == {"wide": [], "cards": 8}
    subprocess.run([*common, size, f"--screenshot={picture}", address], capture_output=True, timeout=60, check=True)
    assert picture.stat().st_size > 20_000
