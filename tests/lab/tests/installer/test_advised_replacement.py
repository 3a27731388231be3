# SPDX-License-Identifier: LGPL-2.1-or-later
"""The printed commands lead from the alert about a dead member to its replacement by a host that has no etcd."""

import json
import re
import shlex
import unittest
import unittest.mock

from dhlab import by_hand, services
from fixtures.installer import AT
from fixtures.manual import REPLACING_IN_ONE, blocks
from fixtures.next_steps import FAILED, StepsCase
from fixtures.replacement import NEW, OLD, REPEAT_DEAD, ReplacementCase
from support import REFUSED, address


class NewHostWithoutEtcd(ReplacementCase):
    def test_from_the_alert(self):
        """It takes three commands: setup, the one from the alert, and that one again with the lost roles confirmed."""
        self.typed("install -m 0600 /etc/dhetcd/ssh/id_ed25519 /root/.ssh/")
        self.lose_old_host()
        self.typed("systemctl start dhetcd-doctor.service")
        self.wait("the alert", lambda: "voter-silent" in by_hand.mail(self.lab, "dh1"))
        alert = by_hand.mail(self.lab, "dh1")
        self.assertRegex(alert, f"(?m)^Subject: .*{OLD}.*etcd")
        command = re.search(r"dhetcd (replace .*) NEW", alert)[1]

        self.assertIn(f"dhetcd {command} {NEW}", self.said("setup", "--yes", NEW))
        refusal = self.ends(*shlex.split(command), NEW, "--yes", expect=REFUSED)
        self.assertEqual((refusal["kind"], self.lab.installer_runs()), ("replace-install", 0))
        (command,) = [one["command"] for one in refusal["next"] if one["command"].startswith("dhetcd replace")]
        job = self.ends(*shlex.split(command)[1:], "--yes")

        self.assertEqual((self.commands(job), self.lab.installer_runs()), ([], 2))
        self.assert_replaced(old_stays=False)

        self.typed(*[line["command"] for line in job["account"] if line["label"] == "Lost roles"])
        nodes = json.loads(self.dhetcd("cnf", "show", "--json=short", AT).stdout)["nodes"]
        self.assertEqual((nodes[-1]["addresses"], [role for role, has in nodes[-1]["roles"].items() if has]),
                         ([OLD], ["QUERY"]))

    def test_from_a_plain_replacement(self):
        self.lose_old_host()
        refusal = self.ends("replace", "--yes", OLD, NEW, expect=REFUSED)
        self.assertEqual([one["command"] for one in refusal["next"]], [REPEAT_DEAD])
        page, heading = REPLACING_IN_ONE
        self.assertEqual(shlex.split(blocks(page)[heading][0]), shlex.split(REPEAT_DEAD))

    def test_step_by_step(self):
        """The merge server has no dhetcd, so "replace" knows only from the installer's job that it is down."""
        self.lose_old_host()
        self.typed(f"dhetcd cnf add {AT} {NEW} && dhetcd cnf remove --all-roles {AT} {OLD}")
        first = self.ends("install", AT, "--expect=etcd-setup-check")
        self.assertEqual(self.ids(first)[:2], ["replace", "installer"])

        job = self.ends("replace", "--yes", OLD, NEW)
        services_down = [service for service in job["deephaven"]["down"] if service["host"] == address(5)]
        self.assertEqual({(one["condition"], first["job"] in one["status"]) for one in services_down},
                         {("stopped", True)})
        self.ends("install", AT)
        self.assert_replaced(old_stays=False)


class OwnMember(ReplacementCase):
    def test_refusal_leads_to_the_replacement(self):
        """The member on the installer's host is to leave, and no other member has the installer."""
        refusal = self.dhetcd("replace", "--yes", "--json=short", AT, address(1), NEW)
        self.assertEqual(refusal.returncode, REFUSED)
        steps = json.loads(refusal.stdout)["next"]
        self.assertEqual([step["host"] for step in steps], [None, address(2), None])

        for host, step in zip(("dh1", "dh2", "dh1"), steps):
            self.lab.exec(host, ["bash", "-ec", step["command"].replace(" replace ", " replace --yes ")], timeout=900)
        self.assertEqual(self.voters(), {address(2), address(3), NEW})
        self.assert_deephaven_is_up()


class RemovedMember(StepsCase):
    seconds = 240
    lab_options = {**StepsCase.lab_options, "members": 2}

    def assert_everyone_advises(self, job, expected):
        findings = [f for f in self.findings() if f["id"] in ("cnf-stale", "installation-unfinished")]
        self.assertEqual(len(findings), 2)
        for source in (job, *findings):
            steps = [name for name in self.ids(source) if name in ("cnf-remove", "repeat", "add", "installer")]
            self.assertEqual(steps, expected)

    def test_leaves_until_it_is_installed_again(self):
        self.lab.break_script("dh1", "master_install", "fail")
        self.ends("install", AT, expect=FAILED)
        self.assert_everyone_advises(self.ends("remove", "--yes", address(2)), ["cnf-remove", "installer"])

        self.repair()
        self.typed("rm /usr/bin/etcd", host="dh2")
        self.lab.break_script("dh2", "install_etcd", "fail")
        job = self.ends("install", AT, "--expect=etcd-setup-check", expect=FAILED)
        self.assertEqual([one["source"] for one in job["problem"]["evidence"]], ["master_install.sh"])

        self.repair()
        job = self.ends("install", AT, "--expect=etcd-setup-check")
        self.assert_everyone_advises(job, ["add", "installer"])

        # Nobody has named the former member, so the steps ask, and have no command that adds it.
        steps = {step["id"]: step["command"] for step in job["next_steps"]}
        self.assertEqual([steps[name] for name in ("former-member", "add", "installer")], [None] * 3)
        self.assertEqual(self.ids(job, "give_up_steps"), ["cnf-remove", "installer"])
        self.follow(self.ends("add", address(2)), voters=2)


class EarlierReplacement(StepsCase):
    seconds = 300
    lab_options = {**StepsCase.lab_options, "hosts": 6, "members": 3}

    def setUp(self):
        self.enterContext(unittest.mock.patch.object(services, "LAST_QUERY_NODE", 6))
        super().setUp()

    def test_later_addition_leaves_nothing_to_do(self):
        self.lab.make_ready()
        self.off = {"dh3"}
        self.lab.cut_power("dh3")
        job = self.ends("replace", "--yes", address(3), address(4))
        self.assertEqual([step for step in job["next_steps"] if step["id"] == "restart" and address(3) in step["text"]],
                         [])
        self.follow(job, voters=3)

        self.assertEqual(self.ends("grow", AT, address(5), address(6))["next_steps"], [])
