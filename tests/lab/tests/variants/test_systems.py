# SPDX-License-Identifier: LGPL-2.1-or-later
"""The systems that people run, from the oldest to the newest, each with its own compiler, libraries, systemd and etcd."""

import re

from support import OLDEST, ROLLED_BACK, SUCCEEDED, LabCase, When, address, members, prepare_operators, states


class System:
    """From one member to three: not with a script that fails, nor by a worker that dies, but then."""

    def test_1_rolls_back(self):
        before, list_before = states(self.lab), members(self.lab)
        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "fail")
        self.add(address(2), address(3), expect=ROLLED_BACK)
        self.lab.fix("dh3")
        self.assert_unchanged(before, list_before)

    def test_2_survives_a_crash(self):
        """Before the point of no return: what the worker has begun is undone by the next one, also after
        systemd has read its unit anew."""
        before, list_before = states(self.lab), members(self.lab)
        kill = ["sh", "-c", "systemctl daemon-reload && pkill -KILL -x dhetcd-worker"]
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "slow")  # so that the job does not outrun the crash
        crash = When(self.lab, "add-learner", "done", lambda: self.lab.exec("dh1", kill))
        self.add(address(2), address(3), expect=ROLLED_BACK)
        crash.done()
        self.lab.fix("dh2")
        self.assert_unchanged(before, list_before)

    def test_3_grows(self):
        """By an operator who is not root, with this system's polkit."""
        prepare_operators(self.lab)
        early = not self.lab_options["etcd_version"].startswith("3.4.")
        if early:
            self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/60-election.conf", "[job]\nEarlyElection=yes\n")
            self.lengthen_elections()
        self.assertIn("authentication", self.as_user("stranger", "dhetcd", "add", address(2)).stderr)
        with self.lab.writer() as writer:
            done = self.as_user("alice", "dhetcd", "add", address(2), address(3))
            self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
            self.assert_levels(self.newest_job()["job"], "dh1")
            self.assertEqual(self.elected_early(), early)
            self.assert_voters(3)
            self.assert_configs(3)
            self.assert_nothing_left()
        systemd = self.lab.exec("dh1", ["systemctl", "--version"]).stdout.split()[1]
        etcd = self.lab.etcdctl("dh1", "version").stdout.split()[2]
        self.assertEqual(etcd, self.lab_options["etcd_version"])
        print(f"\n1 → 3, systemd {systemd}, etcd {etcd}: {writer.check(expect_writes=20)}")


class Oldest(System, LabCase):
    lab_options = OLDEST


class OldestAddition(LabCase):
    """Every run has this test."""

    seconds = 15
    lab_options = {**OLDEST, "hosts": 2, "members": 1, "keys": 10}

    def test_adds_without_a_warning_of_systemd(self):
        self.add(address(2))
        self.assert_voters(2)
        self.assert_nothing_left()
        for host in ("dh1", "dh2"):
            lines = self.lab.exec(host, ["journalctl", "-o", "cat", "_PID=1"]).stdout
            self.assertIn("dhetcd", lines)
            self.assertEqual(re.findall(r".*dhetcd.*:\d+: .*", lines), [])  # about a line of a unit's file


class Debian12(System, LabCase):
    lab_options = {"suite": "bookworm", "etcd_version": "3.4.23"}


class DebianTesting(System, LabCase):
    lab_options = {"suite": "forky", "etcd_version": "3.5.30"}
