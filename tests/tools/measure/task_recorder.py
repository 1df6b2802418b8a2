# SPDX-License-Identifier: GPL-3.0-or-later
"""An Ansible callback plugin that records the tasks that ran and the playbooks that succeeded.

It runs from a copy in the data directory. Each line that it writes is "task PATH:LINE" or "playbook PATH".
"""

from __future__ import annotations

import os
from pathlib import Path

from ansible.plugins.callback import CallbackBase

EVENTS = Path(__file__).parent.parent / "events"


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "task_recorder"
    CALLBACK_NEEDS_ENABLED = False

    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self.recorded = set()
        self.playbook = None
        self.tasks_ran = False

    def record(self, kind, location):
        if (kind, location) in self.recorded or not EVENTS.is_dir():
            return
        self.recorded.add((kind, location))
        with (EVENTS / str(os.geteuid())).open("a") as file:
            file.write(f"{kind} {location}\n")

    def record_task(self, result):
        task = result.task if hasattr(result, "task") else result._task  # Public since ansible-core 2.19.
        self.tasks_ran = True
        self.record("task", task.get_path())

    def v2_playbook_on_start(self, playbook):
        self.playbook = Path(playbook._file_name).absolute()
        self.tasks_ran = False

    def v2_runner_on_ok(self, result):
        self.record_task(result)

    def v2_runner_on_failed(self, result, ignore_errors=False):
        self.record_task(result)

    def v2_playbook_on_include(self, included_file):
        self.record("task", included_file._task.get_path())

    def v2_playbook_on_stats(self, stats):
        if self.tasks_ran and not any(stats.failures.values()):
            self.record("playbook", self.playbook)
