# SPDX-License-Identifier: LGPL-2.1-or-later
"""A running process knows only the members of the time when it began."""

import json
import re

from fixtures.installer import INFRA, NightCase
from support import REFUSED, address


class RunningClients(NightCase):
    seconds = 70
    lab_options = {"hosts": 4, "members": 1, "keys": 30,
                   "switches": {"ca": "same", "monit": "unit", "root_client": "all"}}

    def behind(self):
        return json.loads(self.dhetcd("cluster", "--json=short", host="dh2").stdout).get("clients_behind", [])

    def summary(self):
        return self.lab.exec("dh1", ["/usr/illumon/latest/bin/dh_monit", "-B", "summary"], check=False).stdout

    def plan(self, *argv):
        return json.loads(self.dhetcd("plan", "--json=short", *argv, host="dh2").stdout)

    def test_first_member_stays_until_the_restart(self):
        self.typed("echo 'check process sshd matching \"sshd.*listener\"' >>/etc/monit/monitrc")
        self.lab.dh_monit("dh1", "reload")
        self.wait("monit watches sshd", lambda: re.search("sshd +OK", self.summary()))
        self.assertIn(f"dhetcd add {address(4)}", self.plan("replace", address(1), address(4))["cause"])

        self.add(address(2), address(3))
        [first] = [row for row in self.behind() if row["host"] == address(1)]
        self.assertEqual((first["processes"], sorted(first["unknown_members"])), (INFRA, [address(2), address(3)]))
        self.assertIn(first["command"], self.dhetcd("doctor").stdout)
        self.assertEqual({f["severity"] for f in self.findings() if f["id"] == "clients-behind"}, {"note"})

        done = self.dhetcd("remove", "--yes", address(1), host="dh2")
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertIn(INFRA[0], done.stdout)
        self.assert_voters(3)
        self.assertIn("know none of the remaining members", self.plan("replace", address(1), address(4))["cause"])
        forced = self.plan("remove", "--force", address(1))
        self.assertFalse(forced["refused"], forced)
        self.assertIn(INFRA[0], " ".join(forced["hazards"]))
        self.assertFalse(self.plan("remove", address(3))["refused"])

        self.lab.exec("dh1", ["systemctl", "stop", "dh-etcd"])
        self.wait("a dead member may go", lambda: not self.plan("remove", address(1))["refused"])
        self.lab.exec("dh1", ["systemctl", "start", "dh-etcd"])

        self.wait("all members work", self.behind)
        for row in self.behind():
            self.typed(row["command"], host=self.lab.host(row["host"]).name)
        self.wait("no process is behind", lambda: not self.behind())
        self.assertNotIn("clients-behind", self.finding_ids())
        plan = self.plan("remove", address(1))
        self.assertFalse(plan["refused"])
        self.assertRegex(" ".join(plan["hazards"]), "not known to be Deephaven's.*sshd")
