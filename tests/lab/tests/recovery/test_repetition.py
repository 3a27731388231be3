# SPDX-License-Identifier: LGPL-2.1-or-later
"""Within its window, an addition succeeds despite one crash or reboot. A person always has precedence."""

import json
import re
import time

from dhlab import by_hand
from fixtures.installer import AT
from fixtures.installer_files import CNF, DIR
from fixtures.interruptions import InterruptionCase, Repetition
from fixtures.schedules import clock
from fixtures.site import NEW, PASSIVE
from support import BUSY, FAILPOINTS, REFUSED, SUCCEEDED, address

UNIT = f"dhetcd-scheduled@{NEW[0]}"


class WithInstaller(Repetition, InterruptionCase):
    seconds = 240
    lab_options = {**InterruptionCase.lab_options, "meson_options": ["-Dfailpoints=true"]}

    start = InterruptionCase.start_by_schedule

    def interrupt_installer(self) -> None:
        self.start_and_hold_installer()
        self.lab.fix("dh1")
        self.kill_newest_worker()

    def hold_second_job(self, point: str) -> None:
        self.interrupt_installer()
        self.wait_at(point)
        self.wait("the second job has started", self.is_reached, 400)

    def mail_about(self, job: dict) -> str:
        pattern = rf"(?ms)^Subject: [^\n]*Job {job['job']} .*?(?=^To: |\Z)"
        self.wait("the mail", lambda: re.search(pattern, by_hand.mail(self.lab, "dh1")))
        return " ".join(re.search(pattern, by_hand.mail(self.lab, "dh1"))[0].split())

    def assert_site_works(self, job: dict) -> None:
        self.assertEqual(self.judge(job).down, set())
        self.assert_voters(3)
        self.lab.check_clients(complete=True)
        self.assertNotIn("installation-unfinished", self.finding_ids())

    def assert_services_came_back(self, first: dict) -> None:
        """The recovery has to start them, because a job without a window is not repeated."""
        self.assertEqual((first["deephaven"]["state"], first["deephaven"]["missing"]), ("as-before", []))
        self.assertIn(PASSIVE.name, [call.arguments[1] for call in self.own_calls("start")
                                     if call.time < first["ended_usec"] / 1e6])

    def assert_one_result(self, first: dict, second: dict) -> None:
        """Each job has stopped Deephaven."""
        mail = self.mail_about(second)
        self.assertIn(f"Repeats: job {first['job']}", mail)
        self.assertIn(f"{first['first_backup']} contains the etcd data from before both jobs", mail)
        self.assertIn("Deephaven was down twice", mail)
        self.assertEqual([period["job"] for period in second["downtimes"]], [first["job"], second["job"]])
        self.assertEqual(second["downtime_usec"], sum(p["until_usec"] - p["from_usec"] for p in second["downtimes"]))

        summary = self.said("show", "--brief", first["job"])
        self.assertIn(f"job {second['job']} has completed it", summary)
        self.assertNotRegex(summary, "dhetcd cancel|unfinished")

        change = json.loads(self.dhetcd("history", "--json=short").stdout)[-1]
        self.assertEqual({change["job"], change.get("repeats") or change["repeated_by"]}, {first["job"], second["job"]})
        self.assertEqual(change["outcome"], "succeeded")

    def test_killed_worker(self):
        """A person who only reads the installer has not taken charge."""
        self.typed(f"systemd-run --unit=reader sh -ec 'cd /; tail -F {DIR}/master_install.sh'")
        self.start_and_hold_installer()
        self.lab.fix("dh1")
        killed = time.time()
        self.kill_newest_worker()
        first, second = self.assert_repeated()
        self.assert_services_came_back(first)
        self.assert_started_a_minute_after(killed)
        self.assert_site_works(second)
        self.assertEqual(self.lab.exec("dh1", ["systemctl", "show", "-P", "Result", UNIT]).stdout, "success\n")

        journal = self.lab.journal("dh1", "-o", "cat", "-u", f"dhetcd-add@{NEW[1]}")
        self.assertIn(f"Job {first['job']} was interrupted, and is repeated as job {second['job']}", journal)
        self.assertRegex(journal, rf"Job {second['job']}: .*CHG-42.*it repeats job {first['job']}")
        self.assertIn(f"dhetcd cancel {second['job']}", self.mail_about(first))
        self.assertEqual((first["next_steps"], first["give_up_steps"]), ([], []))
        self.assert_one_result(first, second)

        self.assertEqual(second["interrupted_job"]["added"], list(NEW))
        self.assertIn(f"added {NEW[0]} and {NEW[1]}", second["text"])
        self.assertEqual([(h["before"], h["after"]) for h in second["hosts"] if h["address"] in NEW],
                         [(False, True)] * 2)
        self.assertIn(f"dhetcd rollback {first['job']}", self.said("rollback", "--yes", second["job"], expect=REFUSED))

    def test_killed_worker_whose_installer_has_stopped_etcd(self):
        """The first run stops the only member."""
        self.supervise_etcd()
        self.lab.break_script("dh1", "master_install", "half-hang")
        self.start()
        self.wait("the installer hangs", lambda: self.pids("^sleep 2147483647"), 300)
        self.assertEqual(self.lab.exec("dh1", ["systemctl", "is-active", "dh-etcd"], check=False).stdout, "inactive\n")
        self.lab.fix("dh1")
        self.kill_newest_worker()
        first, second = self.assert_repeated()
        journal = self.lab.journal("dh1", f"DHETCD_JOB={first['job']}")
        self.assertIn(f"Starting dh-etcd.service on {address(1)}", journal)

        # A further recovery relies on systemd keeping the invocation ID of a stopped unit.
        log = self.lab.read("dh1", f"/var/lib/dhetcd/jobs/{first['job']}/log.jsonl")
        self.assertRegex(log, '"running-members".*"invocation":"[0-9a-f]{32}"')
        self.assertNotIn("etcd_trouble", first)
        self.assert_site_works(second)

    def start_no_passive_service_at_boot(self) -> None:
        self.typed("sed -i /^ExecStartPost=/d /etc/systemd/system/monit.service.d/site.conf; sync")

    def test_reboot_during_the_installer(self):
        self.start_no_passive_service_at_boot()
        self.start_and_hold_installer()
        self.lab.fix("dh1")
        self.typed("systemctl start --no-block --job-mode=replace-irreversibly poweroff.target")
        self.wait("the host has shut down", lambda: not self.lab.host("dh1").init_pid(), 180)
        self.lab.boot("dh1", wait=False)
        first, second = self.assert_repeated()
        self.assertEqual(first["state"], "failed")
        self.assertIn("shut down", first["text"])
        self.assert_services_came_back(first)
        self.assert_site_works(second)

    def test_power_cut_during_the_addition(self):
        self.start_no_passive_service_at_boot()
        self.start_and_hold_addition()
        self.lab.fix("dh3")
        self.lab.cut_power("dh1")
        self.lab.boot("dh1", wait=False)
        first, second = self.assert_repeated()
        self.assertEqual(first["state"], "rolled-back")
        self.assert_services_came_back(first)
        self.assert_site_works(second)
        self.assert_one_result(first, second)
        self.assertEqual(self.lab.exec("dh1", ["systemctl", "show", "-P", "Result", UNIT]).stdout, "success\n")

    def test_stop_that_left_the_job_running(self):
        self.start_and_hold_installer()
        self.typed(f"systemctl stop {UNIT}")
        self.kill_newest_worker()
        self.assert_not_repeated("stopped")

    def test_upgrade(self):
        self.typed(f"sed -i /^DH_VERSION=/d {CNF}")
        self.interrupt_installer()
        self.assert_not_repeated("upgrade")

    def test_person_runs_the_installer(self):
        self.hold_second_job("run.examine.before-intent")
        self.lab.write("dh1", "/opt/master_install.sh", "#!/bin/bash -e\nsleep 600\nexit\n", 0o755)
        self.typed("systemd-run --unit=by-hand --uid=dh_service /opt/master_install.sh")
        self.disarm()
        _, second = self.assert_repeated("refused")
        self.assertIn("somebody else is running the installer", self.mail_about(second))
        self.assertIn("dhetcd schedule", self.mail_about(second))
        self.assertEqual(self.lab.installer_runs(), 1)

    def test_request_of_a_person_is_not_blocked(self):
        self.hold_second_job("run.first-backup.before-intent")
        own = self.said("install", AT, "--no-block").split()[0]
        self.disarm()
        _, second, third = self.all_ended()
        self.assertEqual((second["state"], third["job"], third["state"]), ("canceled", own, "succeeded"))
        self.assertIn("requested another job", self.mail_about(second))
        self.assertEqual(self.lab.installer_runs(), 2)


class WithoutInstaller(Repetition):
    seconds = 45
    lab_options = {"hosts": 2, "members": 1, "keys": 30, "switches": {"ca": "same"},
                   "meson_options": ["-Dfailpoints=true"]}

    def arm(self, *points: str) -> None:
        self.lab.write("dh1", FAILPOINTS, "".join(f"{point}\n" for point in points), 0o600)

    def add_in_window(self, *options: str, expect: int = SUCCEEDED) -> str:
        done = self.dhetcd("add", "--until", clock(3600), *options, address(2), timeout=600)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout

    def test_command_follows_despite_a_crash_of_the_daemon(self):
        self.arm("run.start.applied kill", "manager.rolled-back.before-save kill")
        shown = json.loads(self.add_in_window("--json=short"))
        self.assertIn("manager.rolled-back.before-save", self.failpoints(".hit").read_text())
        self.assertEqual(shown["job"], self.assert_repeated()[1]["job"])
        self.assert_voters(2)

    def test_window_of_almost_a_day(self):
        for verb in (["add"], ["grow", "--installer-dir=/nonexistent"]):
            self.assertIn("warning: the window lasts 23h",
                          self.said(*verb, "--require-odd", "--until", clock(-120), address(2), expect=REFUSED))
        self.assertNotIn("the window lasts",
                         self.said("add", "--require-odd", "--until", clock(3600), address(2), expect=REFUSED))

    def test_no_window(self):
        self.arm("run.generate.applied kill")
        self.dhetcd("add", address(2))
        self.assert_not_repeated(None)

    def test_cancellation_before_the_crash(self):
        self.arm("run.generate.applied wait")
        job = self.add_in_window("--no-block").strip()
        self.wait("the job is held", self.is_reached)
        self.said("cancel", job)
        self.kill_newest_worker()
        self.assert_not_repeated("canceled")

    def test_cancellation_of_the_first_job_reaches_the_second(self):
        self.arm("run.generate.applied kill", "run.start.applied wait")
        job = self.add_in_window("--no-block").strip()
        self.wait("the second job is held", self.is_reached)
        self.assertIn(f"Job {self.newest_job()['job']} is being canceled", self.said("cancel", job))
        self.disarm()
        self.assert_repeated("rolled-back")
        self.assert_voters(1)
        self.said("cancel", job)

    def test_preview_and_refused_request_change_nothing(self):
        self.arm("run.generate.applied kill", "run.start.applied wait")
        self.add_in_window("--no-block")
        self.wait("the second job is held", self.is_reached)
        self.assertIn("is running", self.said("rescue", expect=BUSY))
        self.assertIn("is locked by job", self.said("rescue", "--yes-i-lose-quorum", expect=REFUSED))
        self.disarm()
        self.assert_repeated()
        self.assert_voters(2)
