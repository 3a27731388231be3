# SPDX-License-Identifier: LGPL-2.1-or-later
"""The printed commands lead from the alert about a dead member to its replacement by a host that has no etcd."""

import re
import unittest
import unittest.mock

from support import REFUSED, address
from dhlab import by_hand, services
from test_install import CNF, DIR, INSTALLED
from test_next_steps import FAILED, StepsCase
from test_whole_night import AT


class NewHostWithoutEtcd(StepsCase):
    seconds = 300
    lab_options = {"hosts": 4, "members": 3, "keys": 30, "switches": {"monit": "unit", "installer": "stops"}}

    def test_from_the_alert(self):
        self.typed(f"cat {INSTALLED} >{CNF}")
        self.typed("mv /usr/bin/etcd /root/etcd", host="dh4")
        install_etcd = f"on_node {address(4)} '[ -e /usr/bin/etcd ] || mv /root/etcd /usr/bin/etcd'"
        self.typed(f'sed -i "/^half_done/a {install_etcd}" {DIR}/master_install.sh {DIR}/Installer*.jar')
        self.off = {"dh3"}
        self.lab.cut_power("dh3")
        self.typed("systemctl start dhetcd-doctor.service")
        self.wait("the alert", lambda: "voter-silent" in by_hand.mail(self.lab, "dh1"))
        alert = by_hand.mail(self.lab, "dh1")
        self.assertRegex(alert, f"(?m)^Subject: .*{address(3)}.*etcd")

        command = re.search(r"dhetcd (replace \S+) NEW", alert)[1]
        refusal = self.ends(*command.split(), address(4), "--yes", expect=REFUSED)
        self.assertEqual(len(refusal["next"]), 1)
        self.operator.paste(self.lab.host("dh1"), refusal["next"][0]["command"])

        job = self.shown()
        self.assertEqual(self.ids(job)[:2], ["replace", "installer"])
        self.follow(job, voters=3)
        self.assertEqual(self.lab.installer_runs(), 2)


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


if __name__ == "__main__":
    unittest.main()
