#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: awx_objects
version_added: 1.0.0
short_description: Create, change or delete objects of AWX
description:
  - Creates and changes objects of AWX, and deletes those that were made by this module and are no longer described.
  - Whose an object is stands at the end of its description, as C([slipway prod]). Objects without that mark are never
    changed and never deleted. To hand one over, write the mark there.
  - Runs on the controller and needs the Python library C(requests).
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.options.awx_objects, slipway.cluster.attributes.writes]
"""

EXAMPLES = r"""
- name: A job template that operators may start
  slipway.cluster.awx_objects:
    controller_host: https://awx.example.com
    controller_oauthtoken: "{{ awx_token }}"
    owner: tools
    objects:
      - kind: job_template
        name: Restart the printer
        fields: {project: Tools, inventory: Office, playbook: printer.yml, job_type: run}
        related: {credentials: [Office SSH]}
        access: {Operators: [execute]}

- name: Away with it
  slipway.cluster.awx_objects:
    controller_host: https://awx.example.com
    controller_oauthtoken: "{{ awx_token }}"
    owner: tools
    state: absent
"""

RETURN = r"""
changes:
  description: What was done, or would be done in check mode, in words. After a failure, what AWX had taken until then.
  returned: always
  type: list
  elements: str
kept:
  description: Shared objects that were not deleted, and which clusters need them.
  returned: success
  type: list
  elements: str
seen_by:
  description: Who asked, and how much AWX shows to them.
  returned: success
  type: str
  sample: olga, admin of Office
"""

from ansible.module_utils.basic import AnsibleModule, env_fallback
from ansible_collections.slipway.cluster.plugins.module_utils._awx.client import IMPORT_ERROR, Client
from ansible_collections.slipway.cluster.plugins.module_utils._awx.converge import Engine
from ansible_collections.slipway.cluster.plugins.module_utils._awx.kinds import KINDS
from ansible_collections.slipway.cluster.plugins.module_utils._awx.record import Journal
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import missing_libraries
from ansible_collections.slipway.cluster.plugins.module_utils._common.module import end
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import argument_spec, flag, items, option

OPTIONS = {
    "controller_host": option(
        "Where AWX is, or the environment variable E(CONTROLLER_HOST). Behind the gateway of a platform, with the "
        "path of its API, such as V(https://aap.example.com/api/controller/v2).",
        fallback=(env_fallback, ["CONTROLLER_HOST"]),
        required=True,
    ),
    "controller_username": option(
        "An administrator of AWX, who alone makes organizations and credential types, or an admin of the organization "
        "of all O(objects). Or E(CONTROLLER_USERNAME).",
        fallback=(env_fallback, ["CONTROLLER_USERNAME"]),
    ),
    "controller_password": option(
        "The password, or E(CONTROLLER_PASSWORD).", fallback=(env_fallback, ["CONTROLLER_PASSWORD"]), no_log=True
    ),
    "controller_oauthtoken": option(
        "A token with the scope Write, instead. Or E(CONTROLLER_OAUTH_TOKEN).",
        fallback=(env_fallback, ["CONTROLLER_OAUTH_TOKEN"]),
        no_log=True,
    ),
    "validate_certs": flag(
        "Check the certificate. Or E(CONTROLLER_VERIFY_SSL).", True, fallback=(env_fallback, ["CONTROLLER_VERIFY_SSL"])
    ),
    "ca_path": option("File with the CA that signed the certificate.", "path"),
    "request_timeout": option("Seconds to wait for an answer.", "int", default=30),
    "wait_timeout": option(
        "Seconds that AWX may take to fetch a project, or to delete an inventory.", "int", default=300
    ),
    "owner": option("Whose objects these are, such as the name of a cluster. It is part of the mark.", required=True),
    "state": option(
        "With V(absent), all objects of the owner are deleted, whatever O(objects) says.",
        choices=["present", "absent"],
        default="present",
    ),
    "objects": items(
        "All objects of the owner, in any order. Other objects are named in them, not numbered.",
        "dict",
        options={
            "kind": option("What it is.", choices=list(KINDS), required=True),
            "name": option("Its name; one of its kind for an owner.", required=True),
            "shared": flag(
                "Others may use it as well. If there is one already, it is used as it is. One that was made here is "
                "deleted with the last thing that uses it. For organizations, teams and credential types."
            ),
            "fields": option("Fields as AWX's API has them.", "dict", default={}),
            "related": option("Names of other objects, such as V(credentials) of a job template.", "dict", default={}),
            "secrets": option(
                "Inputs whose values come by O(secrets), and how to give them, for whoever forgets it.",
                "dict",
                default={},
                no_log=False,
            ),
            "survey": option(
                "The survey of a template, as AWX has it; empty for none. If not set, it is left as it is.", "dict"
            ),
            "nodes": items(
                "The steps of a workflow. Each has an C(identifier), the identifier of the step that it comes "
                "C(after), and either the name of a C(job_template) or an C(approval) with C(name), C(description) "
                "and C(timeout).",
                "dict",
            ),
            "access": option("Roles on it by team, such as V({operators: [execute]}).", "dict", default={}),
        },
    ),
    "secrets": option(
        "Values of secret inputs by object, such as V({credential prod SSH: {ssh_key_data: ...}}). AWX never tells "
        "them, so they are written when an object is made, and afterwards only with O(renew_secrets).",
        "dict",
        default={},
        no_log=True,
    ),
    "renew_secrets": flag(
        "Write the O(secrets) of objects that exist as well. This always counts as a change.", no_log=False
    ),
}


def main() -> None:
    module = AnsibleModule(argument_spec(OPTIONS), supports_check_mode=True)
    if IMPORT_ERROR:
        module.fail_json(msg=str(missing_libraries("requests")), exception=IMPORT_ERROR)
    p = module.params
    if p["state"] == "present" and not p["objects"]:
        module.fail_json(msg="objects is empty. To delete all that the owner has, say state=absent.")
    client, journal = Client(p), Journal(check=False)

    def converge() -> dict:
        nonlocal journal
        client.learn_user()
        # First without writing, so that what can be refused is refused before anything is changed.
        plan, objects = Journal(check=True), p["objects"] if p["state"] == "present" else []
        Engine(client, plan, p).converge(objects)
        if plan.changes and not module.check_mode:
            Engine(client, journal, p).converge(objects)
        else:
            journal = plan
        diff = {"before": journal.before, "after": journal.after}
        return {"kept": journal.kept, "seen_by": str(client.user), "diff": diff}

    def done() -> dict:
        return {"changed": bool(journal.changes), "changes": journal.changes, "api_calls": client.calls}

    end(module, converge, done)


if __name__ == "__main__":
    main()
