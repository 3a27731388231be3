# SPDX-License-Identifier: LGPL-2.1-or-later
"""What earlier releases stored stays usable, and hosts may be upgraded one by one."""

import json
import re
import unittest

from support import FOUND, REFUSED, ROLLED_BACK, SUCCEEDED, address, fingerprint, members, states
from upgrade import SHAPE, UpgradeCase

SETTINGS = "/etc/dhetcd/dhetcd.conf"
INSTALLER = "--installer-dir=/opt/deephaven/installer"


class Upgrade(UpgradeCase):
    summary_has_commands = False
    seconds = 75
    lab_options = {"hosts": 3, "members": 1, **SHAPE}
    maxDiff = None

    def test_what_was_stored(self):
        before, list_before = states(self.lab), members(self.lab)
        self.lab.write("dh1", SETTINGS, "[job]\nKeepBackups=5\nStepTimeoutSec=200\n[recover]\nRetryBudgetSec=9\n")
        self.key("/when", f"backed up by {self.release}")
        backup = self.ask("backup")["job"]
        self.key("/when", "later")
        self.lab.break_script("dh1", "config_generator", "fail")
        undone = self.ask("add", address(2), expect=ROLLED_BACK)["job"]
        self.lab.fix("dh1")
        added = self.ask("add", address(2))["job"]
        stuck = self.stuck_after_promotion(3)
        self.ok("schedule", "--no-check", address(3), "--on=2098-01-01", "--until=05:00")
        jobs = {backup: "succeeded", undone: "rolled-back", added: "succeeded", stuck: "stuck"}
        questions = [("list",), ("backup", "--list"), ("schedule",), ("config",), *(("show", job) for job in jobs)]
        answers = [self.ask(*question) for question in questions]
        of_another_host = self.listed("dh2")
        if self.summary_has_commands:
            summary = answers[questions.index(("show", undone))]["account"]
            self.assertTrue([line for line in summary if line.get("command")], summary)

        self.upgrade()
        self.assertEqual(self.listed(), jobs)
        self.assertEqual(self.listed("dh2"), of_another_host)
        for question, answer in zip(questions, answers):
            self.assert_contains(self.ask(*question), answer, " ".join(question))
        self.assertIn(f"Members after: etcd-1 on dh1 ({address(1)}), etcd-2 on dh2", self.ok("show", added))
        self.assertIn("</html>", self.ok("report", added))

        self.ok("recover", stuck)
        self.assert_voters(3)
        self.assert_configs(3)
        self.wait_until_unscheduled()
        self.ok("rollback", "--yes", stuck)
        self.assert_voters(2)
        self.ok("rollback", "--yes", added)
        self.assert_unchanged(before, list_before)

        self.add(address(2))
        self.lab.cut_power("dh2")
        self.ok("rescue", "--yes-i-lose-quorum", f"--from-snapshot={backup}")
        self.assert_voters(1)
        self.assertEqual(self.key("/when"), f"backed up by {self.release}")


class UpgradeFrom110(Upgrade):
    release = "1.1.0"
    packages = (release, "present")


class UpgradeFrom120(Upgrade):
    release = "1.2.0"
    packages = (release, "present")


class UpgradeFrom170(Upgrade):
    release = "1.7.0"
    summary_has_commands = True
    packages = (release, "present")


class UpgradeFrom180(Upgrade):
    release = "1.8.0"
    packages = (release, "present")


class UpgradeFrom190(Upgrade):
    release = "1.9.0"
    packages = (release, "present")


class UpgradeFrom1100(Upgrade):
    release = "1.10.0"
    packages = (release, "present")


class ScheduleOf150(UpgradeCase):
    release = "1.5.0"
    packages = (release, "present")
    seconds = 80
    lab_options = {"hosts": 2, "members": 1, "keys": 30, **SHAPE}

    def test_runs_with_any_version(self):
        folder = "/opt/deephaven/installer"
        self.lab.exec("dh1", ["cp", "/etc/sysconfig/deephaven/cluster.cnf", folder])
        self.ok("schedule", "--no-check", f"--installer-dir={folder}", address(2), "--on=2098-01-01")
        self.upgrade()
        self.lab.exec("dh1", ["sh", "-ec", f"""
            sed -i 's/^DH_VERSION=.*/DH_VERSION=9.9/' {folder}/cluster.cnf
            sed -i "s/2098-01-01 00:00:00/$(date -u -d +10sec '+%F %T')/" /etc/systemd/system/dhetcd-add@*.d/*.conf
            systemctl daemon-reload
            systemctl restart dhetcd-add@{address(2)}.timer"""])
        self.wait("the job has ended", lambda: self.job_files("dh1") and self.newest_job()["ended_usec"], 300)
        self.assertIn("installs version 9.9", self.lab.journal("dh1", "-u", f"dhetcd-add@{address(2)}"))
        self.assertEqual(self.newest_job()["state"], "succeeded")


class TimersOf160(UpgradeCase):
    release = "1.6.0"
    packages = (release, "present")
    seconds = 100
    lab_options = {"hosts": 3, "members": 1, "keys": 30, **SHAPE}

    def test_schedule_and_timer_run_after_the_upgrade(self):
        when = self.lab.exec("dh1", ["date", "-d", "+60sec", "+%F %T"]).stdout.strip()
        timer = f"dhetcd-add@{address(3)}.timer"
        self.ok("schedule", "--no-check", address(2), "--on", when)
        self.lab.write("dh1", f"/etc/systemd/system/{timer}.d/override.conf", f"[Timer]\nOnCalendar={when}\n")
        self.lab.exec("dh1", ["systemctl", "enable", "--now", timer])
        self.upgrade()
        self.assertEqual([entry.get("fault") for entry in self.ask("schedule")], [None, None])
        self.wait("both jobs have succeeded",
                  lambda: [json.loads(job)["state"] for job in self.job_files("dh1")] == ["succeeded"] * 2, 400)
        self.assert_voters(3)


class TimersOf170(TimersOf160):
    release = "1.7.0"
    packages = (release, "present")


class TimersOf180(TimersOf160):
    release = "1.8.0"
    packages = (release, "present")


class TimersOf190(TimersOf160):
    release = "1.9.0"
    packages = (release, "present")


class TimersOf1100(TimersOf160):
    release = "1.10.0"
    packages = (release, "present")


class HistoryOf120(UpgradeCase):
    seconds = 75
    release = "1.2.0"
    packages = (release, "present")
    lab_options = {"hosts": 3, "members": 2, "keys": 300, "dhetcd": False, "switches": {"ca": "same"}}
    maxDiff = None

    def test_opens_whole_and_goes_on(self):
        """dh3 is removed by 1.2.0, and added again after the upgrade: its old entries must not stop it."""
        self.ok("add", address(3))
        self.ok("restore", "--yes", self.ask("backup")["job"])
        self.ok("remove", "--yes", address(3))
        stored = {host.name: self.ask("history", host=host.name) for host in self.lab.hosts}

        self.upgrade()
        for host, history in stored.items():
            self.assert_contains(self.ask("history", host=host), history, host)
        self.assertNotIn("error", {finding["severity"] for finding in json.loads(
            self.dhetcd("doctor", "--json=short").stdout)})

        added = self.ask("add", "--move-data-aside", address(3))["job"]
        for host in self.lab.hosts:
            host.exec(["systemctl", "start", "dhetcd-recover.service"])
            said = self.ok("history", host=host.name)
            for job in (added, *re.findall(r'"job": "(\w+)"', json.dumps(stored["dh1"]))):
                self.assertIn(job, said, host.name)
        self.assert_voters(3)
        self.assert_nothing_left()


class UpgradeInRollback(UpgradeCase):
    seconds = 50
    lab_options = {"hosts": 2, "members": 1, **SHAPE}

    def test_goes_back_and_runs_the_schedule(self):
        before, list_before = states(self.lab), members(self.lab)
        stuck = self.stuck_in_rollback(2)
        self.ok("schedule", "--no-check", address(2), "--on=2098-01-01", "--move-data-aside")
        self.upgrade("dh1")
        self.ok("recover", stuck, expect=ROLLED_BACK)
        self.assertEqual(members(self.lab), list_before)
        for host, state in states(self.lab).items():
            self.assertEqual(fingerprint.undone(before[host], state), [], host)

        self.upgrade("dh2")
        job = self.run_schedule(2)
        self.assertEqual((job["state"], job["nodes"], job["options"]["move-data-aside"]),
                         ("succeeded", [address(2)], True))
        self.assert_voters(2)
        self.wait_until_unscheduled()
        self.assert_nothing_left()


class MixedCase(UpgradeCase):
    """The hosts of `upgraded` have this version, the others `release`. dh1 and dh2 are members, one of each version."""

    upgraded = ()
    lab_options = {"hosts": 3, "members": 2, **SHAPE}

    def check_mixed(self):
        before, list_before = states(self.lab), members(self.lab)
        stuck = self.stuck_after_promotion(3)
        self.upgrade(*self.upgraded)
        self.ok("recover", stuck)
        self.assert_voters(3)
        self.assert_configs(3)
        self.ok("rollback", "--yes", stuck)
        self.assert_unchanged(before, list_before)

        for host, other in (("dh1", 2), ("dh2", 1)):
            with self.subTest(host=host):
                self.check_commands(host, other)
        if self.works_or_is_refused("dh1", "remove", "--yes", address(2)):
            self.assert_voters(1)
        self.upgrade()
        self.assertNotIn("dhetcd-version", self.dhetcd("doctor").stdout)

    def check_commands(self, host, other):
        job = self.ask("backup", host=host)
        self.assertEqual(self.lab.host(host).path(job["backup"]["path"]).stat().st_size, job["backup"]["bytes"])
        self.assertIn("2 of 2 voters healthy", self.ok("cluster", host=host))
        findings = [f for f in self.ask("doctor", expect=FOUND, host=host) if f["severity"] != "note"]
        self.assertIn(("dhetcd-version", address(other)), {(f["id"], f["host"]) for f in findings})
        self.assertEqual([f for f in findings if f["id"] != "dhetcd-version" and f["severity"] == "error"], [])

        self.lab.exec(host, ["install", "-m", "600", "/etc/dhetcd/ssh/id_ed25519", "/root/.ssh/id_ed25519"])
        self.assertEqual(self.ask("-H", address(other), "list", host=host), self.ask("list", host=f"dh{other}"))
        self.assertIn("2 of 2 voters healthy", self.ok("-H", address(other), "cluster", host=host))

        jobs = [("add", address(3)), ("replace", "--yes", address(other), address(3))]
        if host in self.upgraded or self.release != "1.0.0":  # 1.0.0 runs the installer first
            jobs.append(("grow", INSTALLER, address(3)))
        if host in self.upgraded and other != 1:  # dh1 is the infrastructure node, which this command never replaces
            jobs.append(("replace", "--yes", INSTALLER, address(other), address(3)))
        for argv in jobs:
            before, list_before = states(self.lab), members(self.lab)
            self.assertRegex(self.ok(*argv, expect=REFUSED, host=host), r"dhetcd 1\.\d+\.\d+")
            self.assertEqual(self.newest_job(host)["state"], "refused")
            self.assert_unchanged(before, list_before)

    def works_or_is_refused(self, host, *argv):
        before, list_before = states(self.lab), members(self.lab)
        done = self.dhetcd(*argv, host=host)
        if done.returncode != SUCCEEDED:
            self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
            self.assertIn(self.release, done.stdout + done.stderr)
            self.assert_unchanged(before, list_before)
        return done.returncode == SUCCEEDED


class MixedJobHostFirst(MixedCase):
    seconds, upgraded = 60, ("dh1",)

    def test_mixed(self):
        self.check_mixed()


class MixedJobHostLast(MixedCase):
    seconds, upgraded = 60, ("dh2", "dh3")

    def test_mixed(self):
        self.check_mixed()


class MixedWith1100JobHostFirst(MixedJobHostFirst):
    release = "1.10.0"
    packages = (release, "present")


class MixedWith1100JobHostLast(MixedJobHostLast):
    release = "1.10.0"
    packages = (release, "present")


class MemberOf190(UpgradeCase):
    """That release lacks the Host method with which the opening checks try the start of a member."""

    release = "1.9.0"
    packages = (release, "present")
    lab_options = {"hosts": 3, "members": 2, **SHAPE}

    def test_refusal_names_the_version(self):
        self.upgrade("dh1", "dh3")
        for verb in ("plan", "add"):
            said = self.ok(verb, address(3), expect=REFUSED)
            self.assertIn(self.release, said)
            self.assertNotIn("TryStart", said)
        self.assertIn(("dhetcd-version", address(2)), {(f["id"], f["host"]) for f in self.ask("doctor", expect=FOUND)})


if __name__ == "__main__":
    unittest.main()
