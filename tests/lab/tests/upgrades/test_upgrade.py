# SPDX-License-Identifier: LGPL-2.1-or-later
"""What the previous release stored stays usable, and hosts may be upgraded one by one. See also test_old_data."""

import json

from dhlab.vendor_site import CNF
from fixtures.history_case import HistoryCase
from fixtures.kinds import KindCase
from fixtures.upgrade import SHAPE, UpgradeCase
from support import FOUND, REFUSED, ROLLED_BACK, address, fingerprint, members, states

SETTINGS = "/etc/dhetcd/dhetcd.conf"
INSTALLER = "--installer-dir=/opt/deephaven/installer"


class Upgrade(UpgradeCase):
    seconds = 75
    lab_options = {"hosts": 3, "members": 1, **SHAPE}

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


class Timers(UpgradeCase):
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


class ScheduleWithInstaller(UpgradeCase):
    seconds = 120
    lab_options = {"site": True, "keys": 30, **SHAPE}

    def test_keeps_its_approval(self):
        self.lab.exec("dh1", ["sed", "-i", "1i DH_APPROVED=1", CNF])
        self.ok("schedule", INSTALLER, address(2), address(3), "--on=2098-01-01")
        self.upgrade()
        self.assertNotIn("schedule-refused", self.dhetcd("doctor").stdout)

        self.lab.exec("dh1", ["sed", "-i", "1i DH_UNAPPROVED=1", CNF])
        self.assertIn("schedule-refused", self.dhetcd("doctor").stdout)
        self.lab.exec("dh1", ["sed", "-i", "1d", CNF])

        job = self.run_schedule(2)
        self.assertEqual((job["state"], job["cnf_changes"]), ("succeeded", ["DH_APPROVED"]), job["text"])
        self.assert_voters(3)


class UpgradeInRollback(UpgradeCase):
    seconds = 50
    lab_options = {"hosts": 2, "members": 1, **SHAPE}

    def test_goes_back_and_runs_the_schedule(self):
        before, list_before = states(self.lab), members(self.lab)
        stuck = self.stuck_in_rollback(2)
        self.ok("schedule", "--no-check", address(2), "--on=2098-01-01", "--move-data-aside")
        self.upgrade()
        self.ok("recover", stuck, expect=ROLLED_BACK)
        self.assertEqual(members(self.lab), list_before)
        for host, state in states(self.lab).items():
            self.assertEqual(fingerprint.undone(before[host], state), [], host)

        job = self.run_schedule(2)
        self.assertEqual((job["state"], job["nodes"], job["options"]["move-data-aside"]),
                         ("succeeded", [address(2)], True))
        self.assert_voters(2)
        self.wait_until_unscheduled()
        self.assert_nothing_left()


class InterruptedJobs(KindCase, UpgradeCase):
    """Each job is interrupted just before and just after its point of no return."""

    seconds, kinds, independent = 80, ("add", "restore"), True
    lab_options = {"hosts": 3, "members": 2, "keys": 300, **SHAPE}

    def interrupt(self, point):
        """The release's worker dies there after the upgrade, so systemd runs the new one to recover the job."""
        self.wait_at(f"run.{point}")
        job = self.start(*self.argv)
        self.wait(f"the worker is at {point}",
                  lambda: self.is_reached() or self.job(job)["state"] not in ("queued", "running"), 300)
        self.assertTrue(self.is_reached(), self.job(job))
        kill = ["systemctl", "kill", "--kill-whom=main", f"dhetcd-job-{job}"]
        self.lab.exec("dh1", [*kill, "--signal=STOP"])
        self.upgrade()
        self.lab.exec("dh1", [*kill, "--signal=KILL"])
        self.disarm()
        return job

    def check(self, name):
        self.prepare(name)
        self.assert_goes_back(self.interrupt(self.kind.last))
        self.lab.all(self.downgrade)
        point_of_no_return = self.kind.last.split(".")[0]
        self.assert_succeeds(self.interrupt(f"{point_of_no_return}.after-commit"))


class RemovedHost(HistoryCase, UpgradeCase):
    """dh3 is off while the other hosts are upgraded and remove it."""

    seconds = 90
    lab_options = {"hosts": 3, "members": 3, "keys": 30, **SHAPE}

    def test_stops_its_etcd_when_it_returns(self):
        self.off("dh3")
        self.upgrade("dh1", "dh2")
        job = self.do("remove", "--yes", address(3))

        self.on("dh3")
        self.wait_retired("dh3")
        self.assertIn(self.release, self.ok("--version", host="dh3"))
        self.assertEqual(self.history("dh3")[-1]["job"], job)
        self.assert_voters(2)


class MixedVersions(UpgradeCase):
    """The member dh1 has this version. The member dh2 and the new node dh3 have the previous release."""

    seconds = 60
    lab_options = {"hosts": 3, "members": 2, "keys": 30, **SHAPE}

    def test_backups_work_and_changes_are_refused(self):
        self.upgrade("dh1")
        for host, other in (("dh1", 2), ("dh2", 1)):
            with self.subTest(host=host):
                self.check_backups(host)
                self.check_refusals(host, other)
        self.upgrade()
        self.assertNotIn("dhetcd-version", self.dhetcd("doctor").stdout)

    def check_backups(self, host):
        self.lab.exec(host, ["systemctl", "start", "dhetcd-backup.service"], timeout=300)
        job = self.ask("show", self.newest_job(host)["job"], host=host)
        self.assertEqual((job["kind"], job["state"]), ("backup", "succeeded"))

    def check_refusals(self, host, other):
        self.assertIn("2 of 2 voters healthy", self.ok("cluster", host=host))
        findings = [f for f in self.ask("doctor", expect=FOUND, host=host) if f["severity"] != "note"]
        self.assertIn(("dhetcd-version", address(other)), {(f["id"], f["host"]) for f in findings})
        self.assertEqual([f for f in findings if f["id"] != "dhetcd-version" and f["severity"] == "error"], [])

        before, list_before = states(self.lab), members(self.lab)
        for argv in (("add", address(3)), ("grow", INSTALLER, address(3))):
            self.assertRegex(self.ok(*argv, expect=REFUSED, host=host), r"dhetcd \d+\.\d+\.\d+")
            self.assert_unchanged(before, list_before)
