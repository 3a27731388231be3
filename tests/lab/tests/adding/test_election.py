# SPDX-License-Identifier: LGPL-2.1-or-later
"""The only member of a cluster is restarted for a new CA, and with EarlyElection=yes told to elect itself at once. Nothing depends
on that."""

import json

from support import CONF, ROLLED_BACK, RealHostCase, When, address, members, states

UNIT = "dhetcd-etcd-election.service"
KEY = "/etc/etcd/dh/latest/ssl/peer.key"


class Election(RealHostCase):
    def setUp(self):
        super().setUp()
        self.lab.write("dh1", CONF, "[job]\nEarlyElection=yes\n")

    def grow(self):
        """Returns the job's lines in the journal."""
        self.add(address(2))
        self.assert_voters(2)
        self.assert_nothing_left()
        self.check_writes()
        return "\n".join(line["MESSAGE"] for line in self.journal(self.newest_job()["job"]))

    def test_0_off_by_default(self):
        self.lab.write("dh1", CONF, "")
        self.assertNotIn("EarlyElection", self.dhetcd("plan", address(2)).stdout)
        self.grow()
        self.assertEqual(self.lab.exec("dh1", ["journalctl", "-q", "-u", UNIT]).stdout, "")
        self.assertFalse(self.elected_early())

    def test_1_only_member(self):
        self.assertIn("EarlyElection=yes", self.dhetcd("plan", address(2)).stdout)
        self.lengthen_elections()
        self.assertNotIn("election timeout", self.grow())
        self.assertTrue(self.elected_early())
        plan = json.loads(self.lab.read("dh1", f"/var/lib/dhetcd/jobs/{self.newest_job()['job']}/plan.json"))
        self.assertEqual(plan["election_timeout_usec"], 5_000_000, "a recovery waits for two of them")

    def test_2_masked(self):
        self.lab.exec("dh1", ["systemctl", "mask", "--runtime", UNIT])
        self.assertIn("etcd will wait for its election timeout", self.grow())
        self.assertFalse(self.elected_early())

    def test_3_key_is_out_of_reach(self):
        """etcd runs as root here, and reads its key by a capability that the unit of the election lacks."""
        self.lab.write("dh1", "/etc/systemd/system/dh-etcd.service.d/root.conf", "[Service]\nUser=root\n")
        self.lab.exec("dh1", ["systemctl", "daemon-reload"])
        self.lab.exec("dh1", ["install", "-m", "0600", "-o", "daemon", KEY, f"{KEY}.root"])
        self.lab.exec("dh1", ["mv", f"{KEY}.root", KEY])
        self.lab.exec("dh1", ["systemctl", "restart", "dh-etcd"])
        self.lengthen_elections()
        self.assertIn("etcd cannot be told to elect itself at once", self.grow())
        self.assertFalse(self.elected_early())

    def test_4_call_is_killed(self):
        """The unit ends with the call that started it, while etcd is still starting."""
        self.lab.write("dh1", "/etc/systemd/system/dh-etcd.service.d/slow.conf", "[Service]\nExecStartPre=sleep 4\n")
        self.lab.exec("dh1", ["systemctl", "daemon-reload"])
        before, list_before = states(self.lab), members(self.lab)

        def runs():
            return self.lab.exec("dh1", ["systemctl", "is-active", "--quiet", UNIT], check=False).returncode == 0

        def kill():
            self.wait("the unit runs", runs, 20)
            self.lab.exec("dh1", ["systemctl", "kill", "-s", "KILL", "dhetcd-host-*-ManageUnit.service"])
            self.wait("the unit has ended", lambda: not runs(), 10)

        killed = When(self.lab, "trust-new-ca", "restarting", kill)
        self.add(address(2), expect=ROLLED_BACK)
        killed.done()
        self.lab.wait_healthy(1)
        self.assert_unchanged(before, list_before)
        self.check_writes()


class ElectionOfTwo(RealHostCase):
    lab_options = {"hosts": 3, "members": 2}

    def test_nobody_is_told(self):
        self.lab.write("dh1", CONF, "[job]\nEarlyElection=yes\n")
        self.add(address(3))
        for host in ("dh1", "dh2"):
            self.assertEqual(self.lab.exec(host, ["journalctl", "-q", "-u", UNIT]).stdout, "")
        self.check_writes()
