# SPDX-License-Identifier: GPL-3.0-or-later
"""Record the line transitions (arcs) that this process executes in plugins/, in the form that coverage.py uses.

A .pth file runs this script when Python starts, with DATA set to the data directory.

coverage.py's own tracer is not used because it costs about 0.3 s of CPU per process, Ansible starts two processes per
task, and the lab's machines do not have it. This recorder appends an arc to a shared file as soon as it is seen for the
first time. It therefore needs no exit handler, and also works in forked workers and in processes that get killed.
It needs sys.monitoring (Python 3.12); with an older Python, only tasks and playbooks are recorded.
"""

import os
import sys

DATA = globals()["DATA"]
# An installed collection, the checkout's collections/ directory and an AnsiballZ payload all have this in their paths.
PLUGINS = "ansible_collections/slipway/cluster/plugins/"
TOOL_ID = 4  # Not one of those that Python reserves for debuggers, coverage.py, profilers and optimizers.

# Tests replace functions of the os module, so the originals are kept here.
os_open, os_read, os_write, os_close, geteuid = os.open, os.read, os.write, os.close, os.geteuid
get_frame = sys._getframe

known_arcs = {}  # co_filename -> set of (line, line); a negative line stands for entering or leaving a function
last_lines = {}  # id of a frame -> the line that it executed last


def arcs_path(filename):
    return f"{DATA}/arcs/{filename.rpartition(PLUGINS)[2].replace('/', '+')}@{geteuid()}"


def load_arcs(filename):
    """Return the arcs of a source file that earlier processes have recorded."""
    try:
        descriptor = os_open(arcs_path(filename), os.O_RDONLY)
    except OSError:
        return set()
    content = os_read(descriptor, 1 << 24)
    os_close(descriptor)
    lines = memoryview(content[: len(content) // 8 * 8]).cast("i")
    return set(zip(lines[::2], lines[1::2]))


def save_arc(filename, arc):
    known_arcs[filename].add(arc)
    record = b"".join(line.to_bytes(4, sys.byteorder, signed=True) for line in arc)
    try:
        descriptor = os_open(arcs_path(filename), os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
        try:
            os_write(descriptor, record)
        finally:
            os_close(descriptor)
    except OSError:
        pass  # A test may hide the directory or exhaust a limit. The code under test must not notice the recorder.


def on_start(code, _offset):
    filename = code.co_filename
    if filename not in known_arcs:
        if PLUGINS not in filename or not filename.endswith(".py"):
            return sys.monitoring.DISABLE
        known_arcs[filename] = load_arcs(filename)
    sys.monitoring.set_local_events(TOOL_ID, code, sys.monitoring.events.LINE | sys.monitoring.events.PY_RETURN)
    last_lines[id(get_frame(1))] = -code.co_firstlineno
    return None


def on_line(code, line):
    frame = id(get_frame(1))
    arc = (last_lines.get(frame, line), line)
    last_lines[frame] = line
    if arc not in known_arcs[code.co_filename]:
        save_arc(code.co_filename, arc)


def on_return(code, _offset, _value):
    arc = (last_lines.pop(id(get_frame(1)), -code.co_firstlineno), -code.co_firstlineno)
    if arc not in known_arcs[code.co_filename]:
        save_arc(code.co_filename, arc)


def record_arcs():
    monitoring = sys.monitoring
    if monitoring.get_tool(TOOL_ID):
        return  # Python can process a .pth file twice.
    monitoring.use_tool_id(TOOL_ID, "slipway coverage")
    monitoring.register_callback(TOOL_ID, monitoring.events.PY_START, on_start)
    monitoring.register_callback(TOOL_ID, monitoring.events.LINE, on_line)
    monitoring.register_callback(TOOL_ID, monitoring.events.PY_RETURN, on_return)
    monitoring.set_events(TOOL_ID, monitoring.events.PY_START)


def record_tasks():
    """Let ansible-playbook find task_recorder.py, a callback plugin that needs no enabling."""
    directories = os.environ.get("ANSIBLE_CALLBACK_PLUGINS", "").split(":")
    if f"{DATA}/callback" not in directories:
        os.environ["ANSIBLE_CALLBACK_PLUGINS"] = ":".join([*filter(None, directories), f"{DATA}/callback"])


if hasattr(sys, "monitoring"):
    record_arcs()
if any(argument.endswith("ansible-playbook") for argument in getattr(sys, "argv", [])[:1]):
    record_tasks()
