# SPDX-License-Identifier: LGPL-2.1-or-later
"""What stands in the way of a first job: scripts that root does not own, several obstacles at once, and an installer
that a reboot may erase."""

import json

from fixtures.installer import AT, NightCase
from fixtures.installer_files import CNF, DIR, cnf
from fixtures.setup import SetupCase
from support import REFUSED, address

NEW = (address(2), address(3))
GIVE_TO_ADMIN = "chown -hR irisadmin: /usr/illumon"
TRUST = f"dhetcd setup --trust-script-owner {NEW[0]} {NEW[1]}"


class ScriptOwner(SetupCase):
    seconds = 60
    lab_options = {"hosts": 3, "members": 1, "keys": 30, "switches": {"ca": "same"}}

    def trusting(self):
        return ["WritableByOthers=yes" in self.dhetcd("config", host=host.name).stdout for host in self.lab.hosts]

    def test_setup_asks_once_for_all_hosts(self):
        self.prepare()
        self.assertNotIn("Trust the owner", self.type("dhetcd setup dh2 dh3"))
        self.assertEqual(self.trusting(), [False] * 3)

        self.sh("dh1", GIVE_TO_ADMIN)
        said = self.type("dhetcd setup --yes dh2 dh3 </dev/null", REFUSED)
        self.assertEqual(" ".join(said.split()).count("dhetcd setup --trust-script-owner dh2 dh3"), 1)
        self.assertNotRegex(said, "Setup is complete|already set up")

        said = self.type("dhetcd setup --yes dh2 dh3", REFUSED, {r'Type "yes": $': "no"})
        self.assertRegex(said, "(?s)belongs to the user irisadmin.*gains root.*Trust the owner")
        self.assertEqual(self.trusting(), [False] * 3)

        self.assertIn("Afterwards: 3 voting members", self.type("dhetcd setup dh2 dh3"))
        self.assertEqual(self.trusting(), [True] * 3)

        before = self.files()
        self.assertNotIn("Trust the owner", self.type("dhetcd setup dh2 dh3"))
        self.assertEqual(self.files(), before)

        # Setup does not report success if the addition would be refused for another reason either.
        self.sh("dh2", "systemctl unmask etcd; systemctl enable etcd")
        said = self.type("dhetcd setup dh2 dh3", REFUSED)
        self.assertRegex(said, "(?s)can log in to each other.*The addition would be refused")
        self.assertNotRegex(said, "Setup is complete|already set up")


class ScriptOwnerAsAdvised(SetupCase):
    seconds = 60
    lab_options = ScriptOwner.lab_options

    def test_one_command_for_all_hosts(self):
        self.prepare()
        self.type("dhetcd setup dh2 dh3")
        for host in self.lab.hosts:
            self.sh(host.name, GIVE_TO_ADMIN)

        problem = json.loads(self.dhetcd("plan", "--json=short", *NEW).stdout)["problem"]
        self.assertEqual(["the user irisadmin" in reason["text"] for reason in problem["reasons"]], [True] * 3)
        self.assertEqual([hint["command"] for hint in problem["hints"]], [TRUST])

        self.assertNotIn("Trust the owner", self.type(TRUST, answers={r"\(yes/no\S*\)\? $": "yes"}))
        self.add(*NEW)
        self.assert_voters(3)


class BeforeTheFirstJob(NightCase):
    seconds = 45
    lab_options = {"hosts": 3, "members": 1, "keys": 30, "switches": {"ca": "same"}}

    def setUp(self):
        super().setUp()
        self.lab.write("dh1", CNF, cnf(1))

    def test_plan_reports_independent_obstacles_together(self):
        self.said("plan", AT, *NEW)

        self.typed(GIVE_TO_ADMIN)
        self.typed("echo 'auto-compaction-retention: x' >>/etc/etcd/dh/latest/config.yaml; chmod o+w " + CNF)
        with self.firewall("dh3", 2380):
            said = self.said("plan", AT, *NEW, expect=REFUSED)
        for cause in (CNF, "belongs to the user irisadmin", "port 2380", "its etcd does not start"):
            self.assertIn(cause, said)
        self.assertEqual(said.count("belongs to the user irisadmin"), 1)

    def test_plan_omits_the_consequences_of_a_lost_host(self):
        self.lab.cut_power("dh3")
        problem = json.loads(self.dhetcd("plan", "--json=short", *NEW).stdout)["problem"]
        self.assertEqual([NEW[1] in reason["text"] for reason in problem["reasons"]], [True])

    def temporary_findings(self):
        return [f["severity"] for f in self.findings() if f["id"] == "installer-dir"]

    def test_installer_that_a_reboot_erases(self):
        self.assertNotIn("temporary", self.said("schedule", AT, "--on=2098-01-01", *NEW))
        self.assertEqual(self.temporary_findings(), [])
        self.said("unschedule", NEW[0])

        self.typed(f"mkdir /srv/memory; mount -t tmpfs -o mode=755 none /srv/memory; cp -a {DIR} /srv/memory/installer")
        self.assertIn("temporary directory", self.said("setup", "--yes", "--installer-dir=/srv/memory/installer"))
        self.assertEqual(self.temporary_findings(), ["note"])

        said = self.said("schedule", "--installer-dir=/srv/memory/installer", "--no-check", "--on=2098-01-01", *NEW)
        self.assertIn("/srv/memory/installer is in a temporary directory", said)
        self.assertEqual(self.temporary_findings(), ["warning"])
