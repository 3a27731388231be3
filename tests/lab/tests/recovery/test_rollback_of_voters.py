# SPDX-License-Identifier: LGPL-2.1-or-later
"""Voters are taken out again: by "dhetcd rollback", or because another node of the same job failed."""

import json

from dhlab import by_hand
from support import CONF, REFUSED, ROLLED_BACK, SUCCEEDED, At, LabCase, address, members, states

LOCK = "/var/lib/dhetcd/host/lock.json"


class Revert(LabCase):
    seconds, independent = 40, True
    lab_options = {"hosts": 3, "members": 1, "switches": {"ca": "new"}}

    def setUp(self):
        self.before, self.list_before = states(self.lab), members(self.lab)

    def assert_as_before(self):
        self.assert_unchanged(self.before, self.list_before)

    def failures_of_unit(self, job):
        """How often systemd called the job's unit failed."""
        told = self.lab.exec("dh1", ["journalctl", "--no-pager", "-o", "cat", f"UNIT=dhetcd-job-{job}.service"]).stdout
        return told.count("Failed with result")

    # The second node of a job fails: before any is added, or when the first is a voter already, which is taken out again.
    def test_pair(self):
        for script, mode, voted in (("config_packager.unpackage-server", "half-fail", False),
                                    ("enable_dh_etcd_systemd", "fail", True)):
            with self.subTest(script=script), self.lab.writer() as writer:
                self.lab.break_script("dh3", script, mode)
                try:
                    output = self.add(address(2), address(3), expect=ROLLED_BACK)
                finally:
                    self.lab.fix("dh3", script)
                self.assertEqual(f"removing the voter {address(2)}" in output, voted, output)
                self.assert_as_before()
                writer.check(expect_writes=20)

    # Canceled while the second is added: all of the job is put back.
    def test_pair_canceled(self):
        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "hang")
        try:
            job = self.dhetcd("add", "--no-block", address(2), address(3)).stdout.strip()
            self.wait("the second learner is added", lambda: len(self.lab.members()["members"]) == 3)
            self.assertEqual(self.dhetcd("cancel", job).returncode, 0)
            self.assertEqual(self.dhetcd("watch", job).returncode, ROLLED_BACK)
        finally:
            self.lab.fix("dh3")
        self.assert_as_before()

    # A finished job of two nodes; a client writes all the time.
    def test_finished(self):
        with self.lab.writer() as writer:
            self.add(address(2), address(3))
            self.assert_voters(3)
            job = self.newest_job()["job"]

            # What was changed since is not thrown away unasked.
            path = "/etc/etcd/dh/latest/config.yaml"
            self.lab.exec("dh2", ["cp", "-a", path, "/root/config.yaml"])
            self.lab.exec("dh2", ["sh", "-c", f"echo '# by hand' >>{path}"])
            refused = self.dhetcd("rollback", "--yes", job)
            self.assertEqual(refused.returncode, REFUSED, refused.stdout)
            self.assertIn("--force", refused.stdout)
            self.assert_voters(3)
            self.assertEqual(self.job(job)["state"], "succeeded")
            self.assert_nothing_left()

            self.assertEqual(self.failures_of_unit(job), 1)
            self.lab.exec("dh2", ["cp", "-a", "/root/config.yaml", path])
            started = self.etcd_started("dh1")
            done = self.dhetcd("rollback", "--yes", job)
            self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
            self.assertEqual(self.etcd_started("dh1"), started, "a member was restarted")
            self.assertEqual(self.failures_of_unit(job), 1, "what was asked for is no failure")
        self.assertEqual(self.job(job)["state"], "rolled-back")
        self.assert_as_before()
        print(f"\n3 → 1, rolled back: {writer.check(expect_writes=20)}")
        again = self.dhetcd("rollback", "--yes", job)
        self.assertEqual(again.returncode, SUCCEEDED)
        self.assertIn("is rolled-back", again.stdout)

    # What somebody has changed since keeps their change, and is reported.
    def test_forced(self):
        path = "/etc/etcd/dh/latest/config.yaml"
        self.lab.exec("dh1", ["cp", "-a", path, "/root/config.yaml"])
        self.add(address(2))
        job = self.newest_job()["job"]
        self.lab.exec("dh1", ["sh", "-c", f"echo '# by hand' >>{path}"])
        changed = self.lab.read("dh1", path)
        done = self.dhetcd("rollback", "--yes", "--force", job)
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assertEqual(self.lab.read("dh1", path), changed)
        self.assertTrue([e for e in self.journal(job) if "config.yaml was changed by somebody else during the job" in e["MESSAGE"]])
        self.lab.exec("dh1", ["cp", "-a", "/root/config.yaml", path])
        self.assert_as_before()

    # The worker dies while it rolls back.
    def test_killed(self):
        self.add(address(2))
        job = self.newest_job()["job"]
        self.assertEqual(self.dhetcd("rollback", "--yes", "--no-block", job).returncode, 0)
        self.wait("the voter is removed", lambda: len(self.lab.members()["members"]) == 1)
        self.lab.exec("dh1", ["pkill", "-KILL", "-x", "dhetcd-worker"], check=False)
        self.assertEqual(self.dhetcd("watch", job).returncode, ROLLED_BACK)
        self.assert_as_before()

    # With the new node dead, a cluster of two has no quorum to remove it with: refused, nothing is changed.
    def test_no_quorum(self):
        self.add(address(2))
        job = self.newest_job()["job"]
        self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])
        try:
            refused = self.dhetcd("rollback", "--yes", job)
        finally:
            self.lab.exec("dh2", ["systemctl", "start", "dh-etcd"])
        self.assertEqual(refused.returncode, REFUSED, refused.stdout)
        self.assertNotEqual(self.job(job)["state"], "stuck")
        self.lab.wait_healthy(2)
        self.assertEqual(self.dhetcd("rollback", "--yes", job).returncode, SUCCEEDED)
        self.assert_as_before()


class RevertIsVerified(LabCase):
    seconds = 45
    lab_options = {"hosts": 2, "members": 1, "switches": {"ca": "same"}, "meson_options": ["-Dfailpoints=true"]}

    def test_a_client_breaks_meanwhile(self):
        self.add(address(2))
        job = self.newest_job()["job"]
        password = "/etc/sysconfig/deephaven/etcd/client/schema/password"
        fault = At(self, "undo.commit.applied", lambda: self.lab.exec("dh1", ["tee", password], input="wrong\n"))
        done = self.dhetcd("rollback", "--yes", job)
        fault.done()
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertRegex(self.job(job)["text"], f"^removed from the cluster: {address(2)}; .*a check now fails.*schema")
        self.assertEqual(len(members(self.lab)), 1)
        self.assert_nothing_left()
        self.assertIn("there is nothing to roll back", self.dhetcd("rollback", "--yes", job).stderr)


class RevertAfterRenewal(LabCase):
    """The generator on dh2 makes a CA for the addition, and renews all certificates with it."""

    seconds = 60
    lab_options = {"hosts": 3, "members": 2, "switches": {"ca": "same", "client_auth": "cert"}}

    def on_dh2(self, *argv, expect=SUCCEEDED):
        done = self.dhetcd(*argv, host="dh2")
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def missing_trust(self):
        findings = json.loads(self.dhetcd("--json=short", "doctor", host="dh2").stdout)
        return [f["host"] for f in findings if f["id"] == "trust-missing"]

    def test_the_ca_in_use_stays(self):
        trust = "/etc/etcd/dh/latest/ssl/ca.crt"
        self.lab.exec("dh1", ["cp", trust, "/root/old.crt"])
        self.lab.exec("dh2", ["cp", "/opt/deephaven/installer/cluster.cnf", "/etc/sysconfig/deephaven"])
        job = self.dhetcd("add", "--no-block", address(3), host="dh2").stdout.strip()
        self.on_dh2("watch", job)
        self.on_dh2("renew", "--yes")

        before, list_before = states(self.lab), members(self.lab)
        for options in ((), ("--force",)):
            said = self.on_dh2("rollback", "--yes", *options, job, expect=REFUSED)
            self.assertIn(f"peer-transport-security does not verify the certificate of {address(2)}", said)
            self.assertIn(f"dhetcd remove {address(3)}", said)
            self.assertNotIn("--force", said)
        self.assert_unchanged(before, list_before)

        # The doctor sees the same damage when it is done by hand: to two peers, and to the clients.
        self.assertEqual(self.missing_trust(), [])
        self.lab.exec("dh1", ["sh", "-ec", f"cp {trust} /root/new.crt; cp /root/old.crt {trust}"])
        self.assertEqual(self.missing_trust(), [address(1)] * 3)
        self.lab.exec("dh1", ["cp", "/root/new.crt", trust])

        self.on_dh2("remove", "--yes", address(3))
        self.lab.exec("dh1", ["systemctl", "restart", "dh-etcd"])
        self.lab.wait_healthy(2)
        self.lab.check_clients()


class RevertFaults(LabCase):
    """Faults in the middle of a rollback of two voters to one."""

    lab_options = {"hosts": 2, "members": 1, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def take_back_until(self, point):
        """The job of a node that is taken out again, and waits there."""
        self.addCleanup(self.disarm)
        self.add(address(2))
        job = self.newest_job()["job"]
        self.disarm()
        self.wait_at(point)
        self.assertEqual(self.dhetcd("rollback", "--yes", "--no-block", job).returncode, 0)
        self.wait(f"{point} is reached", self.is_reached)
        return job

    def tries(self, job, what):
        """How often the job's unit was started for that."""
        told = self.lab.exec("dh1", ["journalctl", "--no-pager", "-o", "cat", f"UNIT=dhetcd-job-{job}.service"]).stdout
        return told.count(f"{what} the ")

    def test_1_the_worker_dies_while_it_looks(self):
        self.add(address(2))
        job, hosts = self.newest_job()["job"], states(self.lab)
        lock = self.lab.host("dh1").path(LOCK)
        self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])
        try:
            self.assertEqual(self.dhetcd("rollback", "--yes", "--no-block", job).returncode, 0)
            self.wait("the host is locked", lock.exists)
            self.lab.exec("dh1", ["pkill", "-KILL", "-x", "dhetcd-worker"])
            self.wait("the job has ended", lambda: self.job(job)["state"] != "running")
        finally:
            self.lab.exec("dh2", ["systemctl", "start", "dh-etcd"])
        self.assertEqual(self.job(job)["state"], "succeeded")
        self.lab.wait_healthy(2)
        self.assertEqual({n: h["files"] for n, h in states(self.lab).items()}, {n: h["files"] for n, h in hosts.items()})
        self.assert_nothing_left()
        self.assertEqual(self.dhetcd("rollback", "--yes", job).returncode, SUCCEEDED)

    # A voter that cannot be removed keeps its files: etcd on it must come back, or the quorum is lost for good.
    def test_2_the_voter_is_away_just_then(self):
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=5\nRetryBudgetSec=5\n")
        before, list_before = states(self.lab), members(self.lab)
        job = self.take_back_until("undo.before-intent")
        files = states(self.lab)["dh2"]["files"]
        self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])
        self.disarm()
        self.wait("the job is stuck", lambda: self.job(job)["state"] == "stuck")
        self.assertEqual(states(self.lab)["dh2"]["files"], files)
        # No other job is begun meanwhile: it would wait for the hosts that this one holds.
        refused = self.dhetcd("add", "10.128.1.77")
        self.assertEqual(refused.returncode, REFUSED)
        self.assertIn(f"Recover it first: dhetcd recover {job}", refused.stdout + refused.stderr)
        refused = self.dhetcd("rollback", "--yes", job)
        self.assertEqual(refused.returncode, REFUSED)
        self.assertIn(f"is stuck. Recover it first: dhetcd recover {job}", refused.stderr)
        # The timer tries it for a short while alone, and not as what was asked for at first.
        begun = self.tries(job, "Rolling back")
        self.assertTrue(begun)
        self.dhetcd("recover", "--all")
        self.assertEqual(self.job(job)["state"], "stuck")
        self.assertEqual(self.tries(job, "Rolling back"), begun)

        self.lab.exec("dh2", ["systemctl", "start", "dh-etcd"])
        self.dhetcd("recover", job)
        self.assertEqual(self.job(job)["state"], "rolled-back")
        self.lab.exec("dh1", ["rm", CONF])
        self.assert_unchanged(before, list_before)

    # What it locked to look is released, however long a host is away.
    def test_3_a_host_is_away_while_it_looks(self):
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=5\n")
        before, list_before = states(self.lab), members(self.lab)
        job = self.take_back_until("revert.probe.locked")
        self.lab.cut_power("dh2")
        self.disarm()
        self.wait("the job is stuck", lambda: self.job(job)["state"] == "stuck", 120)
        self.assertIn(f"a host is still locked: {address(2)}", self.job(job)["text"])
        self.lab.boot("dh2")
        lock = self.lab.host("dh2").path(LOCK)
        self.assertTrue(lock.exists())

        self.lab.wait_healthy(2)
        done = self.dhetcd("recover", job)
        self.assertEqual(self.job(job)["state"], "succeeded", done.stdout + done.stderr)
        self.assertFalse(lock.exists())
        self.assert_nothing_left()
        self.assertEqual(self.dhetcd("rollback", "--yes", job).returncode, SUCCEEDED)
        self.lab.exec("dh1", ["rm", CONF])
        self.assert_unchanged(before, list_before)

    def test_4_shutdown_while_a_host_is_still_locked(self):
        """The job is not stuck: the next boot unlocks the hosts."""
        job = self.take_back_until("revert.probe.done")
        self.lab.cut_power("dh2")
        self.lab.exec("dh1", ["systemctl", "start", "--no-block", "--job-mode=replace-irreversibly", "poweroff.target"],
                      check=False)
        self.disarm()
        self.wait("the host has shut down", lambda: not self.lab.host("dh1").init_pid(), 180)
        self.lab.boot("dh2", wait=False)
        self.lab.boot("dh1")
        self.lab.wait_healthy(2)

        self.wait("the job has ended", lambda: self.job(job)["state"] == "succeeded", 120)
        self.assertNotIn("is stuck", self.lab.exec("dh1", ["journalctl", "-o", "cat", f"DHETCD_JOB={job}"]).stdout)
        self.assert_nothing_left()
        self.assertEqual(self.dhetcd("rollback", "--yes", job).returncode, SUCCEEDED)


class RevertAfterAdditionByHand(LabCase):
    seconds = 45
    lab_options = {"hosts": 3, "members": 1, "keys": 10, "switches": {"ca": "same"}}

    def test_the_advised_removal_works(self):
        self.add(address(2))
        job = self.newest_job()["job"]
        by_hand.add_by_docs(self.lab, "dh1", "dh3")

        done = self.dhetcd("rollback", "--yes", "--force", job)
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertIn(f"as it is now: dhetcd remove {address(2)}", done.stdout + done.stderr)
        self.assert_voters(3)

        done = self.dhetcd("remove", "--yes", address(2))
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assertEqual(sorted(by_hand.listed(self.lab, "dh1")), ["dh1", "dh3"])
