# SPDX-License-Identifier: LGPL-2.1-or-later
"""Stopping and restarting dhetcd-add@ and dhetcd-scheduled@, and units that are started together."""

from dhlab import by_hand
from fixtures.installer import AT, NightCase
from fixtures.installer_files import CNF
from fixtures.schedules import clock
from fixtures.site import NEW, SiteCase
from fixtures.units import UNITS, Stops
from support import address, members, states


class StopWithInstaller(Stops, SiteCase):
    seconds = 110

    def test_before_and_between_the_runs(self):
        self.set_directory()
        cnf, processes = self.lab.read("dh1", CNF), self.lab.processes()
        self.lab.break_script("dh1", "installer_jar", "slow-6")
        self.start(*NEW, options=["--no-block"])
        self.wait_for_process("[j]ava -jar")
        self.systemctl("stop", UNITS[1])
        job = self.shown()
        self.assertEqual((job["state"], job["cnf_restored"], self.lab.installer_runs()), ("rolled-back", True, 0))
        self.assertEqual((self.lab.read("dh1", CNF), self.lab.processes()), (cnf, processes))
        self.assertNotIn("installation-unfinished", self.finding_ids())
        self.assertNotIn("not running", self.unit_journal("err"))

        self.lab.fix("dh1")
        self.lab.break_script("dh1", "config_generator", "hang")
        self.start(*NEW, options=["--no-block"])
        self.wait_for_process("^sleep 2147483647")  # The generator's trial, before the installer, does not hang.
        self.assertIn(("dh1", "configuration_server"), self.lab.missing_processes())
        self.systemctl("stop", *UNITS)
        job = self.shown()
        self.assertEqual((job["state"], self.judge(job).down), ("rolled-back", set()))
        self.assertNotIn("not running", self.unit_journal("err"))

    def test_scheduled_run_finishes_its_installer(self):
        by_hand.catch_mail(self.lab, "dh1")
        self.lab.make_ready()
        self.lab.break_script("dh1", "master_install", "slow-15")
        self.said("schedule", "--no-check", AT, "--on", clock(12), *NEW)
        self.wait_for_process("[m]aster_install.sh")
        self.systemctl("stop", f"dhetcd-scheduled@{NEW[0]}")
        self.assertEqual(self.newest_job()["state"], "running")
        subject = f"Subject: dh1: Job {self.newest_job()['job']} continues"
        self.wait("the mail about the stop", lambda: subject in by_hand.mail(self.lab, "dh1"))
        self.assertEqual((self.start(NEW[0]), len(self.job_files("dh1"))), (0, 1))
        job = self.ended()
        self.assertEqual((job["state"], job["cancel"], self.judge(job).down), ("succeeded", False, set()))
        self.assertIn(f"job {job['job']} continues", self.unit_journal("warning"))
        self.assertNotIn("Deephaven", self.unit_journal("err"))


class WithoutInstaller(Stops, NightCase):
    seconds = 60
    lab_options = {"hosts": 3, "members": 1, "keys": 30, "switches": {"ca": "same"}}

    def assert_refused_for(self, other):
        self.assertNotEqual(self.start(NEW[0], other), 0)
        self.assertRegex(self.status(NEW[0]), f"refused: dhetcd-add@{other}.service")
        self.assertNotIn("repeat", [step["id"] for step in self.shown()["next_steps"]])

    def test_all_or_nothing(self):
        before = states(self.lab), members(self.lab)
        drop_in = f"/run/systemd/system/{UNITS[1]}.service.d"
        self.typed(f"mkdir {drop_in}; printf '[Service]\\nExecStartPre=/bin/sleep 100\\n' >{drop_in}/late.conf")
        self.systemctl("daemon-reload")
        self.assert_refused_for(NEW[1])
        self.assertEqual(len(self.job_files("dh1")), 1)
        self.typed(f"rm -r {drop_in}; systemctl daemon-reload")

        for other in ("no-such-host", address(1), "127.0.0.1"):
            self.assert_refused_for(other)
            self.assertIn(other, self.status(other))
        self.assert_unchanged(*before)

        self.assert_refused_for("10.128.1.1511")
        self.assertEqual(self.start(*NEW), 0)
        self.assert_voters(3)

    def test_restart_of_a_pair(self):
        by_hand.catch_mail(self.lab, "dh1")
        self.lab.break_script("dh1", "config_generator", "slow-8")
        self.start(*NEW, options=["--no-block"])
        self.wait_for_process("[c]onfig_generator.sh")
        first = self.newest_job()["job"]
        self.assertEqual(self.systemctl("restart", *UNITS).returncode, 0)
        self.assertEqual((self.job(first)["state"], sorted(self.newest_job()["nodes"])), ("rolled-back", list(NEW)))
        self.wait("the mail", lambda: "is done" in by_hand.mail(self.lab, "dh1"))
        self.assertNotIn(".service has failed", by_hand.mail(self.lab, "dh1"))

    def test_stop_and_restart_reach_a_scheduled_run(self):
        self.lab.break_script("dh1", "config_generator", "hang")
        self.set_timers(f"OnCalendar={clock(12)}", *NEW)
        self.wait_for_process("[c]onfig_generator.sh")
        self.systemctl("stop", UNITS[1])
        job = self.ended()
        self.assertEqual(job["state"], "rolled-back")
        self.assertIn(f"dhetcd cancel {job['job']}", self.unit_journal("info"))

        self.typed(f"systemctl revert {UNITS[0]}.timer")
        self.said("schedule", "--no-check", "--on", clock(12), *NEW)
        self.wait_for_process("[c]onfig_generator.sh")
        self.typed("pkill -STOP -x dhetcdd", "dh2")  # The rollback has to wait for this host.
        # systemd stops the scheduled run and starts this unit at the same time. A request before the cancel is queued.
        drop_in = f"/run/systemd/system/{UNITS[0]}.service.d"
        record = f"/var/lib/dhetcd/jobs/{self.newest_job()['job']}/job.json"
        wait_for_cancel = f"""until grep -q '"cancel": *true' {record}; do sleep 0.1; done"""
        self.typed(f"mkdir {drop_in}")
        self.lab.write("dh1", "/run/wait-for-cancel", wait_for_cancel)
        self.lab.write("dh1", f"{drop_in}/later.conf",
                       "[Service]\nExecStartPre=+/usr/bin/timeout 60 sh /run/wait-for-cancel\n")
        self.systemctl("daemon-reload")
        self.assertNotEqual(self.systemctl("restart", UNITS[0]).returncode, 0)
        self.assertIn("still being canceled", self.status(NEW[0]))
        self.typed("pkill -CONT -x dhetcdd", "dh2")
        self.assertEqual((self.ended()["state"], len(self.job_files("dh1"))), ("rolled-back", 2))
