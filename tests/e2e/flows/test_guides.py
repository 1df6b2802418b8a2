# SPDX-License-Identifier: GPL-3.0-or-later
"""Every command of the guides, typed as it stands there by somebody who has nothing but them.

In a new folder, with a Python of its own, on a Proxmox VE as its installer leaves it. What a reader is told to replace
(host names, the folder of backups) is replaced; what has no place in the lab is tested elsewhere.
"""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pyrage
import pytest
import yaml
from markdown_it import MarkdownIt

from tests.lab.cluster import BIN, TOP, Lab, fresh_folder

pytestmark = [pytest.mark.lab, pytest.mark.long]
# In the order of a cluster's life. Of `backup` only what is meant for a cluster that works.
READ = {
    "docs/first_cluster.md": "",
    "README.md": "",
    "docs/day_two.md": "",
    "docs/status.md": "",
    "docs/inventory.md": "",
    "docs/high_availability.md": "",
    "docs/least_privilege.md": "",
    "docs/output.md": "",
    "docs/repair.md": "",
    "docs/backup.md": "## Quorum lost",
    "docs/runbooks.md": "",
    "docs/hosts.md": "",
}
# These need more than a cluster, and have tests of their own.
ELSEWHERE = {"docs/air_gap.md", "docs/awx.md", "docs/bare_metal.md", "docs/existing_machines.md"}
PROGRAMS = r"(?:ansible|ansible-\w+|pip|python3|export|read|unset|printf|\.|kubectl)"
COMMAND = re.compile(rf"(?:[A-Z_]+=\S+ )*{PROGRAMS} ")
OUTSIDE = ("python3 ", "pip ", "ansible-galaxy ")


def commands(guide: str) -> list[str]:
    """Without those that leave the important part to the reader."""
    text = (TOP / guide).read_text()
    text = text.partition(READ.get(guide) or "\0")[0]
    blocks = [token.content for token in MarkdownIt().parse(text) if token.type in ("fence", "code_block")]
    lines = [line.strip() for block in blocks for line in block.replace("\\\n", " ").splitlines()]
    return [line for line in lines if COMMAND.match(line) and "=..." not in line]


def files(guide: str) -> dict[str, str]:
    """Examples that are whole files, and begin with their names."""
    blocks = [token.content for token in MarkdownIt().parse((TOP / guide).read_text()) if token.type == "fence"]
    found = [re.match(r"# ([\w.]+\.yml)\n", block) for block in blocks]
    return {match[1]: match.string for match in found if match}


class Reader:
    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.folder = fresh_folder(TOP / "build/test/reader")
        self.programs = self.folder / "venv/bin"
        self.connection = {name: value for name, value in lab.environment().items() if name.startswith("PROXMOX_")}
        self.replaced = {
            "pve1.example.com,pve2.example.com": self.connection["PROXMOX_HOST"],
            "pve1.example.com": self.connection["PROXMOX_HOST"].partition(",")[0],
            "read -rs PROXMOX_PASSWORD": "PROXMOX_PASSWORD=labroot123",
            "/srv/backup/prod-20260131T020000Z.tar.age": f"$(ls {self.folder}/backup/*.age | tail -n 1)",
            "/srv/slipway": str(self.folder),
            "~/slipway": str(self.folder / "venv"),
        }
        self.prepare()

    def prepare(self) -> None:
        """What the guides take for granted: Ansible, kubectl, the variables of the example, SSH."""
        subprocess.run([sys.executable, "-m", "venv", self.folder / "venv"], check=True, timeout=120)
        core = next(
            line for line in (TOP / "tests/requirements.txt").read_text().splitlines() if "ansible-core" in line
        )
        subprocess.run([self.programs / "pip", "install", "-q", core, "pyrage"], check=True, timeout=600)
        (self.programs / "kubectl").symlink_to(self.lab.kubectl_path())
        build = [BIN / "ansible-galaxy", "collection", "build", "--output-path", self.folder, "."]
        subprocess.run(build, cwd=TOP, check=True, timeout=60)
        tarball = next(self.folder.glob("slipway-cluster-*.tar.gz"))
        self.replaced["install slipway.cluster"] = f"install {tarball}"
        for name in ("ansible.cfg", "inventory.yml"):
            shutil.copy(self.lab.example / name, self.folder)
        shutil.copy(self.connection["PROXMOX_CA_PATH"], self.folder / "pve-root-ca.pem")
        variables = self.folder / "group_vars/all"
        variables.mkdir(parents=True)
        shutil.copy(self.lab.example / "group_vars/all.yml", variables / "1-example.yml")
        shutil.copy(self.lab.folder / "vars.yml", variables / "2-own.yml")
        identity = pyrage.x25519.Identity.generate()
        (self.folder / "age-key.txt").write_text(str(identity))
        backups = {
            "slipway_backup_dir": f"{self.folder}/backup",
            "slipway_backup_recipients": [str(identity.to_public())],
        }
        (variables / "3-backup.yml").write_text(yaml.safe_dump(backups))

    def type(self, guide: str) -> None:
        """A guide in one shell, which ends at the first command that fails."""
        # The lab's own way in, and its Ansible, are not the reader's.
        lines = [f"PATH={self.programs}:/usr/sbin:/usr/bin:/sbin:/bin; unset ${{!PROXMOX_@}}"]
        if guide != "docs/first_cluster.md":
            lines.append("set -a; . ./prod.env; set +a")
        for command in commands(guide):
            for theirs, ours in self.replaced.items():
                command = command.replace(theirs, ours)
            if command.startswith(OUTSIDE):
                self.run(["bash", "-ec", command], guide)
            else:
                lines += [f"echo {'=' * 8} $SECONDS s: {command.partition('#')[0]!r}", command]
        script = self.folder / f"{Path(guide).stem}.sh"
        script.write_text("\n".join(lines) + "\n")
        self.run(self.lab.command("exec", "bash", "-e", str(script)), guide)

    def run(self, command: list[str], guide: str) -> None:
        environment = {
            **self.lab.environment(),
            "PATH": f"{self.programs}:/usr/sbin:/usr/bin:/sbin:/bin",
            "ANSIBLE_COLLECTIONS_PATH": str(self.folder / "collections"),
            "ANSIBLE_PRIVATE_KEY_FILE": str(self.lab.folder / "ssh_key"),
            "ANSIBLE_HOST_KEY_CHECKING": "False",
        }
        log = self.folder / f"{Path(guide).stem}.log"
        began = time.monotonic()
        with log.open("a") as out:
            done = subprocess.run(
                command, cwd=self.folder, env=environment, stdin=subprocess.DEVNULL, stdout=out,
                stderr=subprocess.STDOUT, timeout=7200,
            )  # fmt: skip
        print(f"{time.monotonic() - began:5.0f} s  {guide}: {' '.join(command)[-80:]}")
        assert done.returncode == 0, log.read_text()[-6000:]


@pytest.fixture(scope="module")
def reader() -> Iterator[Reader]:
    lab = Lab()
    lab.admin("POST", "/reset", {"scenario": "fresh"})
    yield Reader(lab)
    lab.call("reset", quiet=True)


def test_no_guide_is_forgotten() -> None:
    known = {*READ, *ELSEWHERE}
    guides = ["README.md", *(f"docs/{path.name}" for path in (TOP / "docs").glob("*.md"))]
    assert [guide for guide in guides if guide not in known and commands(guide)] == []


@pytest.mark.parametrize("guide", READ)
def test_what_it_says_can_be_typed(reader: Reader, guide: str) -> None:
    for name, text in files(guide).items():
        for theirs, ours in reader.replaced.items():
            text = text.replace(theirs, ours)
        (reader.folder / name).write_text(text)
    reader.type(guide)
