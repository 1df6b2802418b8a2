# SPDX-License-Identifier: GPL-3.0-or-later
"""The machines' root filesystems, built once per recipe and kept in the cache.

`debian13` is a whole Debian; the others are layers of a few files on top of it (overlayfs), as the machines' own disks
are.  `python -m tests.lab.machines.base` builds what is missing and prints where it is.
"""

from __future__ import annotations

import contextlib
import fcntl
import functools
import hashlib
import shutil
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

from tests.lab.machines import host, sources
from tests.lab.machines.host import LabError
from tests.lab.machines.instance import cache_dir
from tests.lab.net import proxy

RECIPE = Path(__file__).resolve().parent.parent / "base"
BASES = ("debian13", "debian13-noagent", "debian13-nofileread")


def _lines(path: Path) -> list[str]:
    return [line.strip() for line in path.read_text().splitlines() if line.strip() and not line.startswith("#")]


@functools.lru_cache
def recipe_hash() -> str:
    """Changes with everything that goes into a base, this program included."""
    digest = hashlib.sha256()
    inputs = [Path(__file__), *sorted(p for p in RECIPE.rglob("*") if p.is_file())]
    for path in inputs:
        digest.update(f"{path.name} {path.stat().st_mode & 0o777:o}\n".encode() + path.read_bytes())
    for source in sources.host_sources():
        digest.update(source.line().encode())
    digest.update("\n".join(sources.validity_options()).encode())
    return digest.hexdigest()[:16]


def _folder() -> Path:
    return cache_dir() / f"base-{recipe_hash()}"


def layers(image: str, folder: Path | None = None) -> list[Path]:
    """Lower layers of a base, topmost first, as overlayfs wants them."""
    if image not in BASES:
        raise LabError(f"no base named {image!r}: there are {', '.join(BASES)}")
    folder = folder or _folder()
    if not (folder / ".complete").exists():
        raise LabError("the machines' base is not built: run `tests/lab/lab up`")
    whole = folder / "debian13"
    return [whole] if image == "debian13" else [folder / image, whole]


def _run(command: list[str], log: Path) -> None:
    with open(log, "ab") as out:
        result = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=out, stderr=out, check=False)
    if result.returncode != 0:
        # The first error is the cause, and what follows it mostly comes of it.
        lines = log.read_text(errors="replace").splitlines()
        cause = next((line for line in lines if line.startswith("E: Failed to fetch")), lines[-1] if lines else "")
        raise LabError(f"{command[0]} failed ({result.returncode}): {cause} (all of its words: {log})")


@contextlib.contextmanager
def _proxy() -> Iterator[str]:
    """The caching proxy on loopback, for as long as a build runs."""
    server = proxy.listen(("127.0.0.1", 0), None, proxy.Cache(cache_dir() / "apt", sources.upstreams()), quiet=True)
    thread = threading.Thread(target=server.serve_forever, daemon=True)
    thread.start()
    try:
        yield f"http://127.0.0.1:{server.server_address[1]}"
    finally:
        server.shutdown()
        server.server_close()
        thread.join(10)


def _debian(root: Path, log: Path) -> None:
    with _proxy() as url:
        _run(
            [
                "mmdebstrap", "--mode=root", "--variant=minbase",
                "--include=" + ",".join(_lines(RECIPE / "packages.txt")),
                f'--aptopt=Acquire::http::Proxy "{url}"',
                *[f"--aptopt={option.rstrip(';')}" for option in sources.validity_options()],
                *[f"--dpkgopt=path-exclude=/usr/share/{what}/*" for what in ("man", "doc", "locale", "info")],
                sources.SUITE, str(root), *[s.line() for s in sources.host_sources()],
            ],
            log,
        )  # fmt: skip
    (root / "etc/apt/apt.conf.d/99mmdebstrap").unlink(missing_ok=True)
    (root / "etc/apt/sources.list").write_text("".join(f"{s.line()}\n" for s in sources.host_sources()))
    if sources.validity_options():
        (root / "etc/apt/apt.conf.d/91archive").write_text("\n".join(sources.validity_options()) + "\n")
    shutil.copytree(RECIPE / "tree", root, dirs_exist_ok=True)
    # An image carries no identity: systemd and cloud-init make one at the first boot.
    for key in (root / "etc/ssh").glob("ssh_host_*"):
        key.unlink()
    (root / "etc/machine-id").write_text("")
    (root / "etc/hostname").write_text("debian\n")
    systemctl = ["chroot", str(root), "systemctl"]
    _run([*systemctl, "enable", "systemd-networkd.service", "qemu-guest-agent.service"], log)
    _run([*systemctl, "disable", "e2scrub_reap.service"], log)
    # Timers that a fleet of short-lived machines must not all fire at once; consoles that nobody sees; and what costs
    # an inotify instance each, of which all machines have 128 together where inotify.py can't help.
    _run(
        [*systemctl, "mask", "apt-daily.timer", "apt-daily-upgrade.timer", "e2scrub_all.timer", "getty.target",
         "console-getty.service", "systemd-ask-password-console.path", "systemd-ask-password-wall.path",
         "user@.service"],
        log,
    )  # fmt: skip


def _layer(root: Path, layer: Path, change: Callable[[Path], None]) -> None:
    """Keep what `change` does to the root as a layer of its own."""
    work = layer.with_name(layer.name + ".work")
    merged = layer.with_name(layer.name + ".merged")
    for folder in (layer, work, merged):
        folder.mkdir()
    host.mount("overlay", str(merged), "overlay", 0, f"lowerdir={root},upperdir={layer},workdir={work}")
    try:
        change(merged)
    finally:
        subprocess.run(["umount", str(merged)], check=True, timeout=60)
    merged.rmdir()
    shutil.rmtree(work)


def _without_agent(log: Path) -> Callable[[Path], None]:
    return lambda root: _run(["chroot", str(root), "dpkg", "--purge", "qemu-guest-agent"], log)


def _without_file_read(root: Path) -> None:
    """The real agent's own block list."""
    folder = root / "etc/qemu"
    folder.mkdir(exist_ok=True)
    refused = ("guest-file-open", "guest-file-close", "guest-file-read", "guest-file-write", "guest-file-seek",
               "guest-file-flush")  # fmt: skip
    (folder / "qemu-ga.conf").write_text(f"[general]\nblock-rpcs={','.join(refused)}\n")


def build(progress: Callable[[str], None] = print) -> Path:
    """Build the bases unless the cache has them; return their folder."""
    folder = _folder()
    folder.parent.mkdir(parents=True, exist_ok=True)
    with open(folder.with_name(folder.name + ".lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if (folder / ".complete").exists():
            return folder
        shutil.rmtree(folder, ignore_errors=True)
        progress("building the machines' Debian base (once)")
        log = folder.with_name(folder.name + ".log")
        log.write_text("")
        folder.mkdir(mode=0o755)
        _debian(folder / "debian13", log)
        _layer(folder / "debian13", folder / "debian13-noagent", _without_agent(log))
        _layer(folder / "debian13", folder / "debian13-nofileread", _without_file_read)
        (folder / ".complete").touch()
    return folder


if __name__ == "__main__":
    print(build(lambda line: print(line, file=sys.stderr)))
