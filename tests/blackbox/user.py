# SPDX-License-Identifier: GPL-3.0-or-later
"""A new user's shell: unprivileged, with an empty home directory and a clean environment."""

from __future__ import annotations

import codecs
import contextlib
import functools
import os
import secrets
import select
import shlex
import shutil
import signal
import subprocess
import tempfile
import time
import warnings
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TextIO

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from tests.blackbox.artifacts import Artifacts

UID = 61000
SYSTEM_PATH = ("/usr/local/bin", "/usr/bin", "/bin")
UNSHARE = ("unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc")
DEFAULT_TIMEOUT = 1800.0
INTERRUPT_TIMEOUT = 10.0


@dataclass(frozen=True)
class Result:
    """The outcome of one command. `output` is stdout and stderr together, and `seconds` is wall time."""

    command: str
    code: int
    output: str
    seconds: float


class CommandError(Exception):
    """A command failed or timed out. `result` has all of its output."""

    def __init__(self, result: Result, problem: str) -> None:
        tail = "\n".join(result.output.splitlines()[-60:])
        super().__init__(f"`{result.command}` {problem}. Its output ends with:\n{tail}")
        self.result = result


class User:
    """Runs commands in one bash, so that `cd`, `export` and `. activate` carry over.

    If the caller is root, bash runs as the user `newuser`, in mount and PID namespaces of its own. The host's
    /etc/passwd is not changed, and closing the session ends all of its processes. Where root may not create
    namespaces, bash stays root and a warning says so.

    Args:
        artifacts: Provides `python3`, and the wheels that pip finds instead of PyPI.
        home: The home directory, outside the checkout. It is kept. By default a temporary one is created and removed.
        path: Directories to add to PATH, such as that of kubectl.
        environment: Additional variables, for example to measure coverage. Settings for Ansible or the collection are
            rejected, because a user would not have them.
        readable: Additional directories that the user must be able to reach.
        echo: A stream that receives each command and its output while it runs.
        log: A file to which the same text is appended.

    Attributes:
        results: All commands so far, in order.
    """

    def __init__(
        self,
        artifacts: Artifacts,
        *,
        home: Path | None = None,
        path: Sequence[Path] = (),
        environment: Mapping[str, str] | None = None,
        readable: Sequence[Path] = (),
        echo: TextIO | None = None,
        log: Path | None = None,
    ) -> None:
        forbidden = [name for name in environment or {} if name.startswith(("ANSIBLE_", "PROXMOX_", "SLIPWAY_"))]
        if forbidden:
            raise ValueError(f"A new user does not have {', '.join(forbidden)}.\nHint: document the setting instead.")
        self.artifacts = artifacts
        self.echo = echo
        self.log = log
        self.results: list[Result] = []
        self._temporary = Path(tempfile.mkdtemp(prefix="slipway-user-")).resolve()
        self._temporary.chmod(0o755)
        self.home = home.resolve() if home else self._temporary / "home"
        self.home.mkdir(parents=True, exist_ok=True)
        self.own(self.home)
        # Only python3 is exposed: the interpreter's own directory also has a pip, which would hide a missing venv.
        programs = self._temporary / "bin"
        programs.mkdir()
        (programs / "python3").write_text(f'#!/bin/sh\nexec {shlex.quote(str(artifacts.python))} "$@"\n')
        (programs / "python3").chmod(0o755)
        directories = [programs, *(directory.resolve() for directory in path)]
        self._readable = [artifacts.python.resolve().parents[1], artifacts.wheels, *directories, *readable]
        self._environment = {
            "HOME": str(self.home),
            "PATH": os.pathsep.join([*map(str, directories), *SYSTEM_PATH]),
            "LANG": "C.UTF-8",
            "PIP_NO_INDEX": "1",
            "PIP_FIND_LINKS": str(artifacts.wheels),
            **(environment or {}),
        }
        self._network: Path | None = None
        self._shell: subprocess.Popen[bytes] | None = None

    def __enter__(self) -> User:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """End the shell, and remove the home directory if it is temporary."""
        self.new_shell()
        shutil.rmtree(self._temporary, ignore_errors=True)

    def run(self, command: str, *, typed: str = "", check: bool = True, timeout: float = DEFAULT_TIMEOUT) -> Result:
        """Run a command line, and record it in `results`.

        Args:
            command: The command line. It fails if any of its `;`-separated commands fails.
            typed: The standard input, such as a password. It is neither shown nor logged.
            check: Raise CommandError if the command fails.
            timeout: Seconds after which the shell is ended and CommandError is raised.
        """
        self._show(f"$ {command}\n")
        result = self._execute(command, typed, timeout, show=True)
        self.results.append(result)
        if check and result.code:
            raise CommandError(result, f"failed with exit code {result.code}")
        return result

    def query(self, command: str) -> str:
        """Return the output of a command that is not a documented step, without showing or recording it."""
        result = self._execute(command, "", DEFAULT_TIMEOUT, show=False)
        if result.code:
            raise CommandError(result, f"failed with exit code {result.code}")
        return result.output.strip()

    def new_shell(self) -> None:
        """End the shell. The next command starts in the home directory with a clean environment."""
        shell, self._shell = self._shell, None
        if shell is None:
            return
        assert shell.stdin and shell.stdout
        with contextlib.suppress(BrokenPipeError):
            shell.stdin.close()
        with contextlib.suppress(subprocess.TimeoutExpired):
            shell.wait(INTERRUPT_TIMEOUT)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)
        shell.wait()
        shell.stdout.close()

    def enter_network(self, namespace: Path) -> None:
        """Run all later commands in a network namespace, such as /run/netns/NAME. Needs root.

        An unprivileged shell cannot change its namespace, so a new one takes over the variables and the directory.
        """
        state = self.query('export -p; declare -f; printf "cd %q\\n" "$PWD"')
        self.new_shell()
        self._network = namespace
        self.query(state)

    def read(self, name: str) -> str:
        """Return a file's text. `name` is relative to the home directory."""
        return (self.home / name).read_text()

    def write(self, name: str, content: str | bytes, mode: int = 0o644) -> None:
        """Create or replace a file, and its directories, as the user. `name` is relative to the home directory."""
        file = self.home / name
        for directory in reversed(file.parents):
            if not directory.exists():
                directory.mkdir()
                self.own(directory)
        file.touch(mode)
        file.write_bytes(content.encode() if isinstance(content, str) else content)
        self.own(file)

    def own(self, path: Path) -> None:
        """Make the user the owner of a file or a directory tree."""
        if _can_switch_user():
            for entry in (path, *path.rglob("*")):
                os.lchown(entry, UID, UID)

    def ssh_key(self, private_key: Path | None = None) -> str:
        """Return the user's public SSH key.

        Installs `private_key`, an Ed25519 key without a passphrase, as ~/.ssh/id_ed25519. Without that argument, a key
        is generated unless the user has one.
        """
        name = ".ssh/id_ed25519"
        if private_key:
            self.write(name, private_key.read_bytes(), 0o600)
        elif not (self.home / name).exists():
            encoding = (serialization.Encoding.PEM, serialization.PrivateFormat.OpenSSH, serialization.NoEncryption())
            self.write(name, Ed25519PrivateKey.generate().private_bytes(*encoding), 0o600)
        key = serialization.load_ssh_private_key(self.read(name).encode(), None).public_key()
        public = key.public_bytes(serialization.Encoding.OpenSSH, serialization.PublicFormat.OpenSSH).decode()
        self.write(f"{name}.pub", f"{public}\n")
        return public

    def trust_hosts(self, host_keys: Mapping[str, str]) -> None:
        """Replace ~/.ssh/known_hosts. `host_keys` maps an address to a public key, such as "ssh-ed25519 AAAA..."."""
        self.write(".ssh/known_hosts", "".join(f"{address} {key.strip()}\n" for address, key in host_keys.items()))

    def _start(self) -> subprocess.Popen[bytes]:
        command = ["bash", "--noprofile", "--norc"]
        if _can_isolate():
            scratch = self._temporary / "mounts"
            scratch.mkdir(exist_ok=True)
            command = [*UNSHARE]
            command += [str(Path(__file__).with_name("become_user")), str(UID), str(self.home), str(scratch)]
            command += sorted(str(directory.resolve()) for directory in self._readable)
        if self._network:
            command = ["nsenter", f"--net={self._network}", *command]
        return subprocess.Popen(
            command,
            cwd=self.home,
            env=self._environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            bufsize=0,
            start_new_session=True,
        )

    def _execute(self, command: str, typed: str, timeout: float, show: bool) -> Result:
        shell = self._shell = self._shell or self._start()
        assert shell.stdin and shell.stdout
        marker = f"end-{secrets.token_hex(8)}:"
        # The trap catches a failure in the middle of `a; b`, whose own exit code is only that of b.
        script = (
            "_failed=0; trap '_failed=$?' ERR\n"
            f"eval {shlex.quote(command)} <<<{shlex.quote(typed)}\n"
            f'echo "{marker}$_failed"\n'
        )
        started = time.monotonic()
        decoder = codecs.getincrementaldecoder("utf-8")("replace")
        output = pending = ""

        def result(code: int) -> Result:
            return Result(command, code, output + pending, time.monotonic() - started)

        try:
            with contextlib.suppress(BrokenPipeError):  # Reading shows why the shell has ended.
                shell.stdin.write(script.encode())
            while True:
                if not select.select([shell.stdout], [], [], max(0.0, started + timeout - time.monotonic()))[0]:
                    raise CommandError(result(-1), f"did not finish within {timeout:.0f} s")
                data = shell.stdout.read(65536)
                if not data:
                    raise CommandError(result(shell.wait()), "ended the shell")
                lines, newline, pending = (pending + decoder.decode(data)).rpartition("\n")
                text, finished, rest = (lines + newline).partition(marker)
                output += text
                if show:
                    self._show(text)
                if finished:
                    return result(int(rest.split()[0]))
        except BaseException:
            # Like Ctrl-C in a terminal, this lets a playbook release its lock.
            with contextlib.suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGINT)
            self.new_shell()
            raise

    def _show(self, text: str) -> None:
        if self.echo:
            self.echo.write(text)
            self.echo.flush()
        if self.log:
            with self.log.open("a") as log:
                log.write(text)


@functools.cache
def _can_isolate() -> bool:
    """Return whether this process is root and may create namespaces, which root in a container often may not."""
    if os.geteuid() != 0:
        return False
    if shutil.which("unshare") and shutil.which("setpriv"):
        probe = subprocess.run([*UNSHARE, "true"], capture_output=True, check=False)
        if probe.returncode == 0:
            return True
    warnings.warn("Cannot create a mount namespace, so the documented commands run as root.", stacklevel=1)
    return False


def _can_switch_user() -> bool:
    """Return whether the shell runs as UID on the host, which needs a mapping for UID in this user namespace."""
    ranges = [[int(number) for number in line.split()] for line in Path("/proc/self/uid_map").read_text().splitlines()]
    return _can_isolate() and any(first <= UID < first + count for first, _, count in ranges)
