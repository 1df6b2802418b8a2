# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the calling program, and every process that it starts, from sending anything outside loopback.

A network namespace would be simpler, but many systems do not let unprivileged users create one. Any user may install a
seccomp filter. Ours passes each system call that can name a destination to a supervisor process, which lets it continue
or fails it with ENETUNREACH (see seccomp_unotify(2); Linux 5.5 or later). This covers every program, including ssh and
the C library's resolver. It prevents accidents and is not a security boundary.

Two kinds of process are let through: those in a network namespace of their own, and package installers that were
started with SLIPWAY_ALLOW_DOWNLOADS=1 (see download_environment() in conda.py).
"""

from __future__ import annotations

import contextlib
import ctypes
import errno
import fcntl
import ipaddress
import os
import platform
import signal
import socket
import struct
import threading
from pathlib import Path
from typing import NamedTuple, NoReturn


class SystemCalls(NamedTuple):
    """An architecture's AUDIT_ARCH value and system call numbers."""

    architecture: int
    seccomp: int
    connect: int
    sendto: int
    sendmsg: int
    sendmmsg: int


ARCHITECTURES = {
    "x86_64": SystemCalls(0xC000003E, seccomp=317, connect=42, sendto=44, sendmsg=46, sendmmsg=307),
    "aarch64": SystemCalls(0xC00000B7, seccomp=277, connect=203, sendto=206, sendmsg=211, sendmmsg=269),
}
ACTIVE_VARIABLE = "SLIPWAY_NETWORK_GUARD"  # Holds the process ID of the supervisor.
# Local services that would pass a name lookup on to the network.
DNS_PORT = 53
RESOLVER_SOCKETS = (b"/run/systemd/resolve/", b"/run/nscd/", b"/run/avahi-daemon/", b"/run/dbus/system_bus_socket")

# From linux/prctl.h, linux/seccomp.h and linux/bpf_common.h.
PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER, PR_SET_NO_NEW_PRIVS = 1, 36, 38
SET_MODE_FILTER, FLAG_NEW_LISTENER, FLAG_CONTINUE = 1, 8, 1
RET_ALLOW, RET_USER_NOTIF = 0x7FFF0000, 0x7FC00000
IOCTL_NOTIF_RECV, IOCTL_NOTIF_SEND = 0xC0502100, 0xC0182101
BPF_LOAD, BPF_JUMP_IF_EQUAL, BPF_RETURN = 0x20, 0x15, 0x06
NOTIFICATION = struct.Struct("QIIiIQ6Q")  # id, pid, flags, system call, architecture, instruction pointer, arguments
RESPONSE = struct.Struct("QqiI")  # id, value, error, flags
MESSAGE_NAME = struct.Struct("QI")  # The start of struct msghdr: msg_name, msg_namelen.
MMSGHDR_SIZE, SOCKADDR_MAX_SIZE = 64, 128


def filter_program(calls: SystemCalls) -> bytes:
    """Return the BPF program. An instruction is (operation, instructions to skip if true, and if false, operand)."""
    instructions = [
        (BPF_LOAD, 0, 0, 4),  # The architecture.
        (BPF_JUMP_IF_EQUAL, 0, 8, calls.architecture),
        (BPF_LOAD, 0, 0, 0),  # The system call.
        (BPF_JUMP_IF_EQUAL, 5, 0, calls.connect),
        (BPF_JUMP_IF_EQUAL, 4, 0, calls.sendmsg),
        (BPF_JUMP_IF_EQUAL, 3, 0, calls.sendmmsg),
        (BPF_JUMP_IF_EQUAL, 0, 3, calls.sendto),
        (BPF_LOAD, 0, 0, 56),  # The length of sendto's address, which is 0 on a connected socket.
        (BPF_JUMP_IF_EQUAL, 1, 0, 0),
        (BPF_RETURN, 0, 0, RET_USER_NOTIF),
        (BPF_RETURN, 0, 0, RET_ALLOW),
    ]
    return b"".join(struct.pack("HBBI", *instruction) for instruction in instructions)


def is_local(address: bytes) -> bool:
    """Return whether traffic to a struct sockaddr stays on this machine."""
    if len(address) < 2:
        return True
    (family,) = struct.unpack_from("H", address)
    if family == socket.AF_UNIX:
        return not address[2:].removeprefix(b"/var").startswith(RESOLVER_SOCKETS)
    if family == socket.AF_INET:
        host = ipaddress.ip_address(address[4:8])
    elif family == socket.AF_INET6:
        host = ipaddress.IPv6Address(address[8:24])
        host = host.ipv4_mapped or host
    else:
        return family in (socket.AF_UNSPEC, socket.AF_NETLINK)
    return (host.is_loopback or host.is_unspecified) and int.from_bytes(address[2:4], "big") != DNS_PORT


def destinations(calls: SystemCalls, pid: int, call: int, arguments: list[int]) -> list[bytes]:
    """Read the addresses that a system call names from the memory of its process."""
    with Path(f"/proc/{pid}/mem").open("rb", buffering=0) as file:
        memory = file.fileno()
        if call == calls.connect:
            locations = [(arguments[1], arguments[2])]
        elif call == calls.sendto:
            locations = [(arguments[4], arguments[5])]
        else:
            count = arguments[2] & 0xFFFFFFFF if call == calls.sendmmsg else 1
            headers = [arguments[1] + index * MMSGHDR_SIZE for index in range(count)]
            locations = [MESSAGE_NAME.unpack(os.pread(memory, MESSAGE_NAME.size, header)) for header in headers]
        return [os.pread(memory, min(size, SOCKADDR_MAX_SIZE), start) for start, size in locations if start]


def is_allowed(calls: SystemCalls, pid: int, call: int, arguments: list[int]) -> bool:
    try:
        return (
            all(is_local(address) for address in destinations(calls, pid, call, arguments))
            or Path(f"/proc/{pid}/ns/net").readlink() != Path("/proc/self/ns/net").readlink()
            or b"SLIPWAY_ALLOW_DOWNLOADS=1" in Path(f"/proc/{pid}/environ").read_bytes().split(b"\0")
        )
    except (OSError, ValueError, OverflowError, struct.error):
        return False  # The process has ended, may not be inspected, or has passed an invalid address.


def answer_notifications(calls: SystemCalls, listener: int) -> None:
    while True:
        # Both requests fail with ENOENT if the process was killed or interrupted in the meantime.
        with contextlib.suppress(FileNotFoundError, InterruptedError):
            notification = bytearray(NOTIFICATION.size)
            fcntl.ioctl(listener, IOCTL_NOTIF_RECV, notification)
            identifier, pid, _, call, _, _, *arguments = NOTIFICATION.unpack(notification)
            if is_allowed(calls, pid, call, arguments):
                response = RESPONSE.pack(identifier, 0, 0, FLAG_CONTINUE)
            else:
                response = RESPONSE.pack(identifier, 0, -errno.ENETUNREACH, 0)
            fcntl.ioctl(listener, IOCTL_NOTIF_SEND, bytearray(response))


def supervise(calls: SystemCalls, listener: int, child: int) -> NoReturn:
    """Answer notifications and reap orphans until `child` ends, then exit with its status."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # The terminal sends it to the child as well.
    signal.signal(signal.SIGTERM, lambda number, _frame: os.kill(child, number))
    threading.Thread(target=answer_notifications, args=(calls, listener), daemon=True).start()
    while True:
        pid, status = os.wait()
        if pid == child:
            code = os.waitstatus_to_exitcode(status)
            os._exit(code if code >= 0 else 128 - code)


def install() -> None:
    """Fork, and return in the guarded child; the parent supervises it. Does nothing in a process that is guarded.

    Call this before starting threads. Raises OSError if the kernel refuses the filter.
    """
    if os.environ.get(ACTIVE_VARIABLE):
        return
    if platform.machine() not in ARCHITECTURES:
        raise OSError(errno.ENOSYS, f"the system call numbers of {platform.machine()} are not known")
    calls = ARCHITECTURES[platform.machine()]
    libc = ctypes.CDLL(None, use_errno=True)

    def prctl(option: int, value: int) -> None:
        libc.prctl(option, *map(ctypes.c_ulong, (value, 0, 0, 0)))

    program = filter_program(calls)
    instructions = ctypes.create_string_buffer(program)
    sock_fprog = struct.pack("HP", len(program) // 8, ctypes.addressof(instructions))
    prctl(PR_SET_NO_NEW_PRIVS, 1)
    listener = libc.syscall(*map(ctypes.c_long, (calls.seccomp, SET_MODE_FILTER, FLAG_NEW_LISTENER)), sock_fprog)
    if listener < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    # With Yama (Ubuntu's default), only an ancestor may read a process's memory, so daemons must remain descendants.
    prctl(PR_SET_CHILD_SUBREAPER, 1)
    child = os.fork()
    if child:
        supervise(calls, listener, child)
    prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    os.close(listener)
    os.environ[ACTIVE_VARIABLE] = str(os.getppid())
