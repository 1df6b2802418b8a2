# SPDX-License-Identifier: GPL-3.0-or-later
"""What the guides tell people to type, set, open or look for exists."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check import spec_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.schema import VARIABLES
from markdown_it import MarkdownIt

from tests.tools import links
from tests.tools.links import REPOSITORY

TOP = Path(__file__).resolve().parents[3]
GUIDES = [*(TOP / name for name in ("README.md", "SECURITY.md", "tests/lab/README.md")), *sorted(TOP.glob("docs/*.md"))]
TEXTS = {str(path.relative_to(TOP)): path.read_text() for path in GUIDES}
guides = pytest.mark.parametrize("name", TEXTS)
MARKDOWN = MarkdownIt().enable("table")
EXAMPLE = yaml.safe_load((TOP / "examples/ha/group_vars/all.yml").read_text())


def ansible(program: str, *arguments: str) -> str:
    command = [str(Path(sys.executable).parent / program), *arguments]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(TOP / "collections")}
    done = subprocess.run(command, cwd=TOP, env=environment, capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def tokens(text: str) -> Iterator:
    for token in MARKDOWN.parse(text):
        yield token
        yield from token.children or ()


def code(text: str) -> str:
    """All code of a guide, blocks and words."""
    return "\n".join(token.content for token in tokens(text) if token.type in ("fence", "code_block", "code_inline"))


def stems(pattern: str) -> set[str]:
    return {path.stem for path in TOP.glob(pattern)}


def role_options() -> set[str]:
    specs = [yaml.safe_load(path.read_text())["argument_specs"] for path in TOP.glob("roles/*/meta/argument_specs.yml")]
    return {name for spec in specs for entry in spec.values() for name in entry.get("options") or {}}


PLAYBOOKS = stems("playbooks/*.yml")
NAMES = (
    PLAYBOOKS
    | stems("plugins/modules/*.py")
    | stems("plugins/inventory/*.py")
    | stems("plugins/callback/*.py")
    | stems("plugins/filter/*.yml")
)
NAMES |= {path.name for path in TOP.glob("roles/*")}
OPTIONS = role_options() | set(VARIABLES)
HOST_VARIABLES = set(re.findall(r"\bslipway_\w+", (TOP / "plugins/inventory/proxmox.py").read_text()))
TARGETS = set(re.findall(r"^([a-z0-9-]+):", (TOP / "Makefile").read_text(), re.M))


@guides
def test_what_is_named_exists(name):
    text = TEXTS[name]
    # VERB and X stand for any.
    assert set(re.findall(r"\bslipway\.cluster\.([a-z]\w*)", text)) <= NAMES
    variables = set(re.findall(r"\bslipway_(?!_)[a-z0-9_]*[a-z0-9]\b(?!\*)", text))
    assert variables <= OPTIONS | HOST_VARIABLES
    typed = code(text)
    assert set(re.findall(r"-e (\w+)=", typed)) <= OPTIONS
    assert set(re.findall(r"^ *(?:STAGE=\w+ )?make ([a-z0-9-]+)", typed, re.M)) <= TARGETS
    for path in re.findall(r"(?<![\w/.])(?:tests|roles|playbooks|examples|docs|plugins|changelogs)/[\w./-]+", typed):
        assert (TOP / path.rstrip("./")).exists(), path


@guides
def test_commands_name_their_inventory(name):
    """Without it Ansible reads no group_vars. What stands behind "$" is a transcript of the demo."""
    typed = code(TEXTS[name]).replace("\\\n", " ")
    commands = re.findall(r"^(?!\$).*\bansible-playbook .+", typed, re.M)
    assert [command for command in commands if not re.search(r" -i \S+", command)] == []


@guides
def test_links_lead_somewhere(name):
    """In any checkout, so they are relative. The site's build checks anchors as well."""
    for token in tokens(TEXTS[name]):
        link = token.attrGet("href") or token.attrGet("src") or "#"
        assert not link.startswith(REPOSITORY + "/"), f"{link}: make it relative"
        if not link.startswith(("http", "#")):
            assert ((TOP / name).parent / link.split("#")[0]).exists(), link


def test_shipped_pages_link_only_to_shipped_files():
    """An installation from a clone copies the pages as they are."""
    ignored = yaml.safe_load((TOP / "galaxy.yml").read_text())["build_ignore"]
    pages = [page for pattern in ("*.md", "docs/*.md", "roles/*/*.md") for page in TOP.glob(pattern)]
    for page in pages:
        for link in links.RELATIVE.finditer(page.read_text()):
            target = Path(os.path.normpath(page.parent / link[1])).relative_to(TOP)
            assert not any(target.is_relative_to(path) for path in ignored), f"{page.name} links to {target}"


def test_the_guide_states_the_size_of_the_example():
    classes = EXAMPLE["slipway_classes"].values()
    memory = sum(host_class["count"] * host_class["memory"] for host_class in classes) // 1024
    disk = sum(host_class["count"] * host_class["disk"] for host_class in classes)
    assert f"{memory} GiB of memory and {disk} GiB of disk" in TEXTS["docs/first_cluster.md"]


def test_packaged_links_work_outside_of_the_repository(tmp_path):
    """Galaxy shows the README alone, and the tarball has no folder tests/."""
    (tmp_path / "docs").mkdir()
    (tmp_path / "README.md").write_text(
        "![x](docs/pictures/cluster.svg) [y](docs/hosts.md#spares) [z](#top) [t](tests)"
    )
    (tmp_path / "docs/awx.md").write_text("[a](hosts.md#spares) [b](../roles/awx/README.md) [c](https://example.com/x)")
    links.main(tmp_path)
    assert (tmp_path / "README.md").read_text() == (
        f"![x]({REPOSITORY}/raw/main/docs/pictures/cluster.svg) [y]({REPOSITORY}/blob/main/docs/hosts.md#spares)"
        f" [z](#top) [t]({REPOSITORY}/tree/main/tests)"
    )
    assert (tmp_path / "docs/awx.md").read_text() == (
        f"[a](hosts.md#spares) [b]({REPOSITORY}/blob/main/roles/awx/README.md) [c](https://example.com/x)"
    )


def examples(text: str) -> Iterator[object]:
    """Its YAML: marked as such, or indented and beginning with a key."""
    for token in tokens(text):
        marked = token.type == "fence" and token.info == "yaml"
        if marked or (token.type == "code_block" and re.match(r" *[a-z]\w+:( |$)", token.content, re.M)):
            yield yaml.safe_load(token.content)


PLAYS: list = []
for _text in TEXTS.values():
    PLAYS += [each for each in examples(_text) if isinstance(each, list)]


@guides
def test_variables_in_examples_are_accepted(name):
    for example in examples(TEXTS[name]):
        if isinstance(example, list) or "plugin" in example or "collections" in example:
            continue
        if "all" in example:  # an inventory
            assert example == yaml.safe_load((TOP / "examples/existing/inventory.yml").read_text())
            continue
        assert set(example) - {"ansible_host"} <= OPTIONS
        wanted = {key: value for key, value in example.items() if key in VARIABLES}
        # "..." stands for what a reader fills in.
        wanted = {"slipway_rke2": None, **wanted} if "slipway_k3s" in wanted else wanted
        assert [error for error in spec_errors({**EXAMPLE, **wanted}) if "..." not in str(error)] == []


def test_inventories_in_examples_have_known_options():
    asked = ["-t", "inventory", "--json", "slipway.cluster.proxmox"]
    known = set(json.loads(ansible("ansible-doc", *asked))["slipway.cluster.proxmox"]["doc"]["options"])
    found = [each for text in TEXTS.values() for each in examples(text) if isinstance(each, dict) and "plugin" in each]
    assert found
    for example in found:
        assert set(example) <= known


def test_plays_in_examples_are_understood_by_ansible(tmp_path):
    """Tasks alone are put into a play."""
    assert PLAYS
    plays = [play if "hosts" in play[0] or "ansible.builtin.import_playbook" in play[0] else
             [{"name": "Tasks", "hosts": "all", "tasks": play}] for play in PLAYS]  # fmt: skip
    (tmp_path / "plays.yml").write_text(yaml.safe_dump([each for play in plays for each in play]))
    ansible("ansible-playbook", "-i", "localhost,", "--syntax-check", str(tmp_path / "plays.yml"))


def test_quoted_messages_are_what_the_code_says():
    """The first column of each table; "..." stands for what differs."""
    sources = [path for folder in ("plugins", "roles", "playbooks") for path in (TOP / folder).rglob("*.*")]
    said = [squeezed(path.read_text()) for path in sources if path.suffix in (".py", ".yml")]
    rows = re.findall(r"^\| `(.+?)` \|", TEXTS["docs/troubleshooting.md"], re.M)
    assert len(rows) > 10
    for row in rows:
        parts = [squeezed(part) for part in row.split("...")]
        assert any(all(part in text for part in parts) for text in said), row


def squeezed(text: str) -> str:
    """Without what a message loses or gains when its source is broken into lines or quoted."""
    return re.sub(r"""["'\\]+|\s+|\bf(?=")""", "", text)


def test_the_transcript_is_of_the_example():
    """What the README shows of `make demo` names the machines that examples/ha stands for."""
    shown = iter(TEXTS["README.md"].splitlines())
    for machine in plan_machines(EXAMPLE):
        words = [machine[key] for key in ("name", "role", "node", "address")]
        assert any(all(word in line.split() for word in words) for line in shown), words


def test_the_examples_have_the_same_settings_for_ansible():
    texts = {path.parent.name: path.read_text() for path in (TOP / "examples").glob("*/ansible.cfg")}
    texts.pop("awx-project")  # read by AWX, which has an output of its own
    folders = {path.parent.name for path in (TOP / "examples").glob("*/inventory.yml")}
    assert texts.keys() == folders
    assert len(set(texts.values())) == 1
