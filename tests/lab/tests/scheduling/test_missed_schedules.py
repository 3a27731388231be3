# SPDX-License-Identifier: LGPL-2.1-or-later
"""A schedule always ends in a message, and no date gets two jobs."""

import json
import time

from dhlab import paths, run
from fixtures.schedules import JOB_SECONDS, clock, miss_schedule
from support import STOP_DAEMON, LabCase, address

NODE = address(2)
TIMER = f"dhetcd-add@{NODE}.timer"
FOLDER = f"/etc/systemd/system/{TIMER}.d"


class Missed(LabCase):
    seconds = 25
    lab_options = {"hosts": 2, "members": 1, "keys": 30, "switches": {"ca": "same"}}

    def setUp(self):
        self.catch_mail("dh1")
        self.mails_before = len(self.mailed("dh1"))
        self.jobs_before = len(self.job_files("dh1"))

    def sh(self, script):
        return self.lab.exec("dh1", ["sh", "-ec", script], timeout=120).stdout

    def look_again(self):
        """What happens every 5 minutes."""
        self.sh("systemctl start dhetcd-recover.service dhetcd-schedules.service")
        busy = "systemctl list-jobs --no-legend 'dhetcd-*'"
        self.wait("the units have ended", lambda: time.sleep(0.5) or self.sh(busy) == "")

    def assert_told_once(self, words, jobs=1):
        self.look_again()
        self.look_again()
        self.sh("journalctl --sync")
        mails = self.mailed("dh1")[self.mails_before:]
        self.assertEqual(mails.count("Subject: "), 1, mails)
        self.assertIn(words, " ".join(mails.split()))
        self.assertEqual(len(self.job_files("dh1")) - self.jobs_before, jobs)

    def findings(self):
        found = json.loads(self.dhetcd("--json=short", "doctor").stdout)
        return {f["id"]: f["command"] for f in found if f["id"].startswith(("schedule-", "journal-"))}

    def unschedule(self):
        self.sh(f"dhetcd unschedule {NODE}; test ! -e {FOLDER}")

    def test_1_off_without_a_window(self):
        job = miss_schedule(self, NODE)
        self.assertEqual(job["state"], "refused")
        self.assert_told_once("a schedule without --until is not started late")
        self.assertIn(f"was missed. For details, run: dhetcd show {job['job']}", self.dhetcd("schedule").stdout)
        self.assertEqual(list(self.findings()), ["schedule-missed"])

        self.sh(f"dhetcd schedule --no-check {NODE} --on=2098-01-01")
        self.assertEqual(self.findings(), {})
        self.unschedule()

    def test_2_timer_is_masked(self):
        """That is somebody's wish, so the open window does not count."""
        self.sh(f"dhetcd schedule --no-check {NODE} --on=2098-01-01; systemctl mask --now {TIMER}")
        self.sh(self.findings()["schedule-stopped"])
        self.assertEqual(self.findings(), {})
        self.unschedule()

        self.sh(f"dhetcd schedule --no-check {NODE} --on={clock(6)} --until={clock(900)}; "
                f"systemctl mask --now {TIMER}; sleep 6")
        self.assert_told_once("is stopped or masked")
        self.sh(self.findings()["schedule-missed"] + f"\nsystemctl unmask {TIMER}")
        self.assertEqual(self.findings(), {})

    def test_3_daemon_does_not_start(self):
        self.sh(f"dhetcd schedule --no-check {NODE} --on={clock(8)} --until={clock(10)}; {STOP_DAEMON}; "
                "systemctl mask dhetcdd; sleep 10")
        self.assert_told_once(f"dhetcd-scheduled@{NODE}.service has failed", jobs=0)
        self.sh("systemctl unmask dhetcdd")
        self.setUp()
        self.assert_told_once("its maintenance window ended")
        self.unschedule()

    def test_4_schedule_of_an_earlier_release(self):
        """Its note is then lost, as by a crash."""
        on = "2026-01-03 02:00:00 UTC"
        record = {"format": 1, "nodes": [NODE], "options": {}, "on": on, "until": "05:00", "uid": 0}
        self.sh(f"mkdir {FOLDER}")
        self.lab.write("dh1", f"{FOLDER}/50-schedule.conf",
                       f"# Written by dhetcdd.\n# {json.dumps(record)}\n[Timer]\nOnCalendar=\nOnCalendar={on}\n")
        self.sh(f"systemctl daemon-reload; systemctl enable --now {TIMER}")
        self.look_again()
        self.sh(f"rm {FOLDER}/last.json")
        self.assert_told_once("the schedule for Sat 2026-01-03 02:00:00 UTC was missed")
        self.assertEqual(list(self.findings()), ["schedule-missed"])
        self.unschedule()

    def test_5_journal_in_memory(self):
        self.sh("mkdir -p /etc/systemd/journald.conf.d; cd /etc/systemd/journald.conf.d; "
                "printf '[Journal]\\nStorage=volatile\\n' >zy.conf; systemctl restart systemd-journald")
        self.sh("rm -r /var/log/journal; useradd -G systemd-journal reader")
        self.sh(self.findings()["journal-volatile"])
        self.assertEqual(self.findings(), {})
        self.sh("runuser -u reader -- test -r /var/log/journal/$(cat /etc/machine-id)/system.journal")

    def test_6_boots_within_the_window(self):
        self.lab.write("dh1", "/etc/systemd/system/dh-etcd.service.d/slow.conf", "[Service]\nExecStartPre=sleep 12\n")
        self.sh("echo NOTIFY_ON=problems >>/etc/dhetcd/notify.conf")
        began = time.time()
        job = miss_schedule(self, NODE, "--restart=always", "--until", clock(900))
        self.assertLess(job["ended_usec"] / 1e6 - began, 280)  # The wait for the cluster expires after 300 s.
        self.assertEqual(job["state"], "succeeded", job["text"])
        self.assert_voters(2)
        self.assert_told_once(job["job"])
        self.sh(f"test ! -e {FOLDER}")


class WrongClock(LabCase):
    """The host boots with its clock an hour ahead. Only its own programs see that time, through a preloaded library."""

    seconds, independent = 70, True
    lab_options = Missed.lab_options
    AHEAD = "/etc/clock-ahead"

    def sh(self, script: str) -> str:
        return self.lab.exec("dh1", ["sh", "-ec", script], timeout=120).stdout

    def setUp(self):
        library = "/usr/lib/clock-ahead.so"
        if not self.lab.host("dh1").path(library).exists():
            run.run(["cc", "-shared", "-fPIC", f'-DONLY_WITH="{self.AHEAD}"', "-o",
                     str(self.lab.host("dh1").path(library)), str(paths.HERE / "clock-ahead.c")])
        self.sh(f"echo {library} >/etc/ld.so.preload")
        self.addCleanup(self.sh, f"rm -f {self.AHEAD} /etc/ld.so.preload; dhetcd unschedule {NODE}")
        self.jobs_before = len(self.job_files("dh1"))

    def boot_ahead(self, until: int) -> None:
        self.sh(f"dhetcd schedule --no-check {NODE} --on={clock(1800)} --until={clock(until)}; touch {self.AHEAD}")
        self.lab.cut_power("dh1")
        self.lab.boot("dh1", wait=False)

    def assert_schedule_is_kept(self, until: int) -> None:
        unit = f"dhetcd-scheduled@{NODE}"
        self.boot_ahead(until)
        self.lab.host("dh1").wait_booted(JOB_SECONDS)
        self.wait("the unit fails", lambda: self.sh(f"systemctl show -P ActiveState {unit}") == "failed\n", 90)
        self.assertIn(f"ahead of that of {NODE}", self.sh(f"systemctl show -P StatusText {unit}"))

        self.sh(f"rm {self.AHEAD}; systemctl start dhetcd-schedules.service")
        self.wait("the timer is armed", lambda: self.sh(f"systemctl show -P SubState {TIMER}") == "waiting\n")
        (schedule,) = json.loads(self.sh("dhetcd schedule --json=short"))
        self.assertIsNone(schedule.get("fault"))
        self.assertGreater(schedule["next_usec"] / 1e6, time.time())
        self.assertEqual(len(self.job_files("dh1")), self.jobs_before)

    def test_window_seems_open(self):
        self.assert_schedule_is_kept(until=7200)

    def test_window_seems_over(self):
        self.assert_schedule_is_kept(until=2400)

    def test_no_other_host_answers(self):
        self.lab.cut_link("dh2")
        self.boot_ahead(until=7200)
        self.wait("the job is requested", lambda: len(self.job_files("dh1")) > self.jobs_before, 90)
        self.sh(f"rm {self.AHEAD}")
        self.lab.fix_link("dh2")
        self.wait("the job ends", lambda: self.newest_job()["ended_usec"], JOB_SECONDS)

        job = json.loads(self.sh(f"dhetcd show --json=short {self.newest_job()['job']}"))
        self.assertEqual(job["state"], "refused")
        self.assertIn("is not due until", job["text"])
        self.assertIn(job["options"]["scheduled-for"][:16], job["next_steps"][-1]["command"])
        self.assert_voters(1)
