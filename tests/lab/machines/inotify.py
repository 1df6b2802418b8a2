# SPDX-License-Identifier: GPL-3.0-or-later
"""A machine's inotify instances are its own, not the host's root's.

The kernel lets one user have 128 of them (fs.inotify.max_user_instances), systemd and its daemons need 6 per machine,
and in all machines they run as the same root.  A kernel of one's own has its own 128.  So the machine's calls are
caught by a seccomp filter, and its supervisor makes the instance instead, as a user number that nothing else uses, and
puts it into the calling process.  The host's limit stays as it is.
"""

from __future__ import annotations

import ctypes
import fcntl
import os
import platform
import select
import struct
import threading
import zlib

from tests.lab.machines import host

_libc = ctypes.CDLL(None, use_errno=True)

# Per architecture: audit number, then the system calls inotify_init (absent on newer ones), inotify_init1, setresuid,
# seccomp, pidfd_getfd.
_ARCHITECTURES = {
    "x86_64": (0xC000003E, 253, 294, 117, 317, 438),
    "aarch64": (0xC00000B7, None, 26, 147, 277, 438),
}

_SECCOMP_SET_MODE_FILTER, _FLAG_NEW_LISTENER = 1, 8
_RET_ALLOW, _RET_USER_NOTIF = 0x7FFF0000, 0x7FC00000
_IOCTL_RECV, _IOCTL_SEND, _IOCTL_ADDFD = 0xC0502100, 0xC0182101, 0x40182103
_ADDFD_SEND = 2
_NOTIFICATION = struct.Struct("QII" + "iIQ6Q")
_LOAD, _EQUAL, _RETURN = 0x20, 0x15, 0x06


def supported() -> bool:
    return platform.machine() in _ARCHITECTURES


def _filter() -> bytes:
    audit, init, init1, *_ = _ARCHITECTURES[platform.machine()]
    calls = [number for number in (init, init1) if number is not None]
    # Another architecture's calls pass; then a match jumps to the last instruction.
    program = [(_LOAD, 0, 0, 4), (_EQUAL, 0, len(calls) + 1, audit), (_LOAD, 0, 0, 0)]
    program += [(_EQUAL, len(calls) - position, 0, number) for position, number in enumerate(calls)]
    program += [(_RETURN, 0, 0, _RET_ALLOW), (_RETURN, 0, 0, _RET_USER_NOTIF)]
    return b"".join(struct.pack("HBBI", *instruction) for instruction in program)


def _call(*arguments: int | ctypes.Array | ctypes._Pointer, what: str) -> int:
    result = int(_libc.syscall(*arguments))
    if result < 0:
        number = ctypes.get_errno()
        raise OSError(number, f"{what}: {os.strerror(number)}")
    return result


def catch() -> int:
    """From here on this process and its children have their calls caught; returns the listener's descriptor."""
    code = _filter()
    buffer = ctypes.create_string_buffer(code, len(code))
    program = ctypes.create_string_buffer(struct.pack("HxxxxxxQ", len(code) // 8, ctypes.addressof(buffer)))
    seccomp = _ARCHITECTURES[platform.machine()][4]
    return _call(seccomp, _SECCOMP_SET_MODE_FILTER, _FLAG_NEW_LISTENER, program, what="seccomp")


def take(pid: int, descriptor: int) -> int:
    """Get the listener out of the process that has called `catch`."""
    pidfd = host.pidfd_open(pid)
    try:
        return _call(_ARCHITECTURES[platform.machine()][5], pidfd, descriptor, 0, what="pidfd_getfd")
    finally:
        os.close(pidfd)


def answer(listener: int, label: str) -> threading.Thread:
    """Serve the machine's calls in a thread that ends with the machine."""
    thread = threading.Thread(target=_serve, args=(listener, label), name="inotify", daemon=True)
    thread.start()
    return thread


def _serve(listener: int, label: str) -> None:
    # The raw call changes this thread alone; the C library's would change the whole process.
    user = 0x40000000 + zlib.crc32(label.encode()) % 0x20000000
    _call(_ARCHITECTURES[platform.machine()][3], -1, user, -1, what="setresuid")
    init1 = _ARCHITECTURES[platform.machine()][2]
    poll = select.poll()
    poll.register(listener, select.POLLIN)
    try:
        while True:
            events = poll.poll()[0][1]
            if not events & select.POLLIN:
                return
            _serve_one(listener, init1)
    finally:
        os.close(listener)


def _serve_one(listener: int, init1: int) -> None:
    buffer = bytearray(_NOTIFICATION.size)
    try:
        fcntl.ioctl(listener, _IOCTL_RECV, buffer)
    except FileNotFoundError:
        # The caller got a signal or was killed meanwhile.
        return
    number, _pid, _flags, call, _arch, _pointer, first, *_ = _NOTIFICATION.unpack(buffer)
    flags = first & 0xFFFFFFFF if call == init1 else 0
    made = _libc.inotify_init1(flags)
    error = ctypes.get_errno()
    try:
        if made < 0:
            fcntl.ioctl(listener, _IOCTL_SEND, bytearray(struct.pack("QqiI", number, 0, -error, 0)))
        else:
            request = struct.pack("QIIII", number, _ADDFD_SEND, made, 0, flags & os.O_CLOEXEC)
            fcntl.ioctl(listener, _IOCTL_ADDFD, bytearray(request))
    except FileNotFoundError:
        return
    finally:
        if made >= 0:
            os.close(made)
