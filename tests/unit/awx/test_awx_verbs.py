# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks, variables and what AWX offers can't drift apart."""

from __future__ import annotations

import re
from pathlib import Path

import awx_docs
import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._awx.definition import template_name
from ansible_collections.slipway.cluster.plugins.module_utils._awx.survey import survey
from ansible_collections.slipway.cluster.plugins.module_utils._awx.verbs import VERBS
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check import spec_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.schema import VARIABLES

from tests.functional.pve_modules.helpers import KEY
from tests.lab.awx import rules
from tests.lab.awx.jobs import launch

TOP = Path(__file__).resolve().parents[3]
PLAYBOOKS = {path.stem: path for path in (TOP / "playbooks").glob("*.yml")}
CHOICES = {"slipway_class": ["lb", "server", "agent"]}
# Playbooks that AWX does not offer.
ELSEWHERE: dict[str, str] = {
    "restore": "it needs the private key of the backups, which should not lie where jobs run",
    "awx": "it makes the templates; run it where you can reach AWX as an administrator",
    "setup_proxmox": "it needs an administrator's credentials of Proxmox VE, once, and AWX should not keep them",
    "pool": "it is about all clusters of a boot server, and a project is one cluster's",
    "release": "it is about all clusters of a boot server, and a project is one cluster's",
    "setup_control_server": "it makes the boot server, once, as root of that machine",
    "reinstall_host": "it overwrites a machine's disk; run it where you can see that machine",
    "mirror": "it runs where the internet is, which is seldom where jobs run",
    "provision": "a phase of site, for a controller that reaches only the Proxmox API",
    "configure": "a phase of site, for a controller that reaches only the machines",
}
# Heads of playbooks name these too, and no survey asks for them.
UNASKED: dict[str, str] = {
    "slipway_inventory_file": "a job's files go with it",
    "slipway_kubeconfig": "a job's files go with it",
    "slipway_report_file": "a job's files go with it",
    "slipway_status_page": "a job's files go with it",
}
every_verb = pytest.mark.parametrize("name", VERBS)


def test_every_playbook_has_a_template_or_a_reason():
    offered = {verb.playbook or name for name, verb in VERBS.items()}
    without = set(PLAYBOOKS) - offered - set(ELSEWHERE)
    assert not without, f"add {', '.join(without)} to VERBS in plugins/module_utils/_awx/verbs.py, or to ELSEWHERE here"
    assert offered | set(ELSEWHERE) <= set(PLAYBOOKS), "there is no such playbook"
    assert not offered & set(ELSEWHERE)


@every_verb
def test_what_the_head_of_a_playbook_names_is_asked(name):
    verb = VERBS[name]
    head = PLAYBOOKS[verb.playbook or name].read_text().split("---")[0]
    named = set(re.findall(r"-e (slipway_\w+)=", head))
    # What deletes is another verb, for other people.
    elsewhere = {each for other in VERBS.values() if other.playbook for each in (*other.fixed, *other.asks)}
    assert named - elsewhere - set(UNASKED) <= {*verb.asks, *verb.may_ask, *verb.fixed}


def test_what_waits_for_an_approval_is_off_everywhere_else():
    """Also when the inventory in AWX or the project says otherwise: variables of a template outrank both."""
    switches = {
        (verb.playbook, switch)
        for verb in VERBS.values()
        if verb.destroys and verb.playbook
        for switch in (*verb.fixed, *verb.asks)
    }
    assert switches == {("site", "slipway_purge"), ("repair", "slipway_replace")}
    assert all(VERBS[plain].fixed[switch] in ("false", "0") for plain, switch in switches)


@every_verb
def test_what_nobody_answers_is_as_the_project_has_it(awx, name):
    """Answers outrank the project, and a schedule gives none."""
    assert not awx.converge().failed
    key = awx.records("job_templates")[template_name("prod", name)]["id"]
    needed = {
        each["variable"]: each["choices"][0] if "choices" in each else each.get("default", "prod")
        for each in awx.server.state.surveys.get(key, {}).get("spec", [])
        if each["required"]
    }
    job = launch(awx.server.state, "job_templates", key, "admin", needed)
    assert set(job["extra_vars"]) == {"verb", *needed, *VERBS[name].fixed}


@every_verb
@pytest.mark.parametrize("answered", ["nothing", "empty", "examples"])
def test_answers_are_what_the_variables_take(name, answered):
    """All that AWX lets pass is understood by the check of the variables."""
    questions = survey(VERBS[name], CHOICES)
    if not questions["spec"]:
        return
    assert rules.survey(questions) == ""
    given = {}
    for each in questions["spec"]:
        example = VARIABLES[each["variable"]].example
        if each["required"] or answered == "examples":
            value = each["choices"][-1] if "choices" in each else example or each.get("default", "")
            given[each["variable"]] = ", ".join(value) if isinstance(value, list) else value
        elif answered == "empty" and each["type"] == "text":
            given[each["variable"]] = ""
    assert rules.answers(questions, given) == []
    cluster = yaml.safe_load((TOP / "examples/ha/group_vars/all.yml").read_text())
    cluster["slipway_ssh"]["public_keys"] = [KEY]
    assert spec_errors({**cluster, **given, **VERBS[name].fixed}) == []


def test_the_table_in_the_docs():
    assert awx_docs.page() == awx_docs.PAGE.read_text(), "run python tests/unit/awx/awx_docs.py"


def test_an_empty_answer_is_no_answer():
    """`default(x)` keeps an empty text; `default(x, true)` does not."""
    optional = {each for verb in VERBS.values() for each in verb.may_ask if VARIABLES[each].type in ("str", "any")}
    wrong = [
        f"{path.relative_to(TOP)}: {found[0]}"
        for folder in ("playbooks", "roles")
        for path in sorted((TOP / folder).rglob("*.yml"))
        for found in re.finditer(r"(slipway_\w+) *\| *default\((?!'')[^()]*(?:\([^()]*\)[^()]*)*\)", path.read_text())
        if found[1] in optional and not re.search(r", *true\)$", found[0])
    ]
    assert wrong == []
