# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd-add@.timer with a time from "systemctl edit", typed as dhetcd-add@.service(8) shows it."""

import json
import re
import time

from dhlab import by_hand, paths
from fixtures.installer import NightCase
from fixtures.schedules import clock
from fixtures.site import NEW
from fixtures.units import Units
from support import CONF, OLDEST, REFUSED

MANUAL = paths.TREE / "contrib/man/dhetcd-add.service.8.scd"
TIMER = f"dhetcd-add@{NEW[0]}.timer"
UNIT_ERROR = "b1c40ed2fd7a4b0d9a2c6dbb3f3f0ae8"
FAR = "OnCalendar=2098-01-01"


class TimerCase(Units, NightCase):
    lab_options = {"hosts": 3, "members": 1, "keys": 30, "switches": {"ca": "same"}}

    def edit(self, settings, node=NEW[0], only_edit=False):
        commands = re.search(r"```\n(systemctl stop .*?)```", MANUAL.read_text(), re.S)[1].splitlines()
        self.lab.write("dh1", "/root/editor", f"#!/bin/sh\nfor f; do :; done\necho '[Timer]\n{settings}' >$f\n", 0o755)
        for command in commands[1:2] if only_edit else commands:
            self.typed(f"SYSTEMD_EDITOR=/root/editor PAGER=cat script -qec '{command.replace(NEW[0], node)}' /dev/null")

    def faults(self):
        return [entry.get("fault") for entry in json.loads(self.dhetcd("schedule", "--json=short").stdout)]

    def evidence(self, finding):
        return " ".join(f["evidence"] for f in self.findings() if f["id"] == finding)


class OnlyWhenDue(TimerCase):
    seconds = 110

    def test_edit_and_restart_after_the_time(self):
        self.edit(FAR)
        passed, end = f"OnCalendar={clock(15)}", time.monotonic() + 15 + 65
        self.edit(passed, "dh3")
        self.systemctl("stop", "dhetcd-add@dh3.timer")
        time.sleep(end - time.monotonic())

        # Whether these commands fire the timers depends on the version of systemd.
        self.edit(passed, only_edit=True)
        self.systemctl("start", "dhetcd-add@dh3.timer")
        time.sleep(3)
        for node in (NEW[0], "dh3"):
            fired = self.systemctl("show", "--value", "-p", "LastTriggerUSecMonotonic", f"dhetcd-add@{node}.timer")
            if fired.stdout.strip() != "0" or "suite" not in self.lab_options:
                self.wait("the journal explains the trigger",
                          lambda: "outside its scheduled time" in self.lab.journal("dh1", "-u", f"dhetcd-add@{node}"))
        self.assertEqual(self.job_files("dh1"), [])

        # A daemon-reload erases the time that fired, and the run is still due.
        drop_in = f"/run/systemd/system/dhetcd-scheduled@{NEW[0]}.service.d"
        self.typed(f"mkdir {drop_in}; printf '[Service]\\nExecStartPre=+systemctl daemon-reload\\n' >{drop_in}/a.conf")
        due = f"OnCalendar={clock(25)}"
        self.edit(due)
        self.edit(due, "dh3")
        job = self.ended()
        self.assertEqual((job["state"], sorted(job["nodes"])), ("succeeded", list(NEW)))


class OnlyWhenDueOnOldSystemd(OnlyWhenDue):
    lab_options = {**TimerCase.lab_options, **OLDEST}


class AfterTheRun(TimerCase):
    seconds = 70

    def test_finished_timer_stays_unlisted_after_a_boot(self):
        date = self.lab.exec("dh1", ["date", "-d", "+25 seconds", "+%F %T"]).stdout.strip()
        self.edit(f"OnCalendar={date}")
        self.assertEqual(self.ended()["state"], "succeeded")
        self.lab.exec("dh1", ["sync"])
        self.lab.cut_power("dh1")
        self.lab.boot("dh1")
        self.assertEqual(self.faults(), [])

        self.edit("OnCalendar=2020-01-01")
        self.assertEqual(self.faults(), ["expired"])

    def test_run_without_a_job_is_logged_and_mailed(self):
        by_hand.catch_mail(self.lab, "dh1")
        self.systemctl("start", f"dhetcd-scheduled@{NEW[0]}")
        command = f"dhetcd add {NEW[0]}"
        self.wait("the mail has the hint", lambda: command in by_hand.mail(self.lab, "dh1"))

        logged = self.lab.journal("dh1", "-o", "export", "-p", "notice", "-u", f"dhetcd-add@{NEW[0]}")
        self.assertIn(f"MESSAGE_ID={UNIT_ERROR}", logged)
        self.assertIn(f"DHETCD_COMMAND={command}", logged)


class Warnings(TimerCase):
    seconds = 60

    def assert_fault(self, *faults):
        self.assertEqual(self.faults(), list(faults))
        self.assertIn(f"warning: {TIMER}", self.said("schedule"))
        self.assertIn(TIMER, self.evidence("timer-settings"))

    def test_timer_that_will_not_fire(self):
        self.edit("OnCalendar=Caturday")
        self.assert_fault("no-time")
        self.edit("OnCalendar=2020-01-01")
        self.assert_fault("expired")
        self.edit(FAR, only_edit=True)
        self.systemctl("enable", "--now", TIMER)
        self.assert_fault("not-armed")
        self.typed(next(f["next"][0]["command"] for f in self.findings() if f["id"] == "timer-settings"))
        self.assertEqual(self.faults(), [None])

        self.edit(f"{FAR}\nRandomizedDelaySec=1h")
        self.assertEqual(self.faults(), [None])
        self.edit(FAR, NEW[1])
        self.assert_fault("random-delay", None)

        self.edit("OnActiveSec=2s")
        self.assertEqual(self.ended()["state"], "succeeded")
        self.assertEqual(self.evidence("timer-settings"), "")

    def test_persistent_timer(self):
        self.edit(f"{FAR}\nPersistent=true")
        self.assert_fault(None)
        self.assertTrue(json.loads(self.dhetcd("schedule", "--json=short").stdout)[0]["persistent"])

        # The fix of another fault would start the timer, so the warning has to stay.
        self.systemctl("stop", TIMER)
        self.assert_fault("stopped")
        self.edit(FAR)
        self.assertEqual(self.evidence("timer-settings"), "")

    def test_drop_in_against_schedule(self):
        schedule = ("schedule", "--no-check", "--on=2097-01-01", NEW[0])
        for settings in ("RandomizedDelaySec=30d", "AccuracySec=1d", "OnCalendar=2096-01-01", f"OnCalendar=\n{FAR}"):
            self.edit(settings)
            self.assertIn(f"{TIMER}.d/override.conf", self.said(*schedule, expect=REFUSED))
        self.assertEqual((self.timers(), self.faults()), ([TIMER], [None]))
        self.assertEqual(self.systemctl("is-enabled", TIMER).returncode, 0)

        self.edit("OnCalendar=2020-01-01")
        self.said(*schedule)
        self.assertEqual((self.timers(), self.faults()), ([None], [None]))
        self.edit(f"OnCalendar=\n{FAR}", only_edit=True)
        self.assert_fault("overridden")

    def test_missed_schedule_blocks_a_timer(self):
        self.said("schedule", "--no-check", "--on=2097-01-01", NEW[0])
        missed = {"on": "2097-01-01 00:00:00 UTC", "job": "0123abcd", "date_usec": 1, "usec": 1, "missed": True}
        self.lab.write("dh1", f"/etc/systemd/system/{TIMER}.d/last.json", json.dumps(missed))
        self.edit(FAR)
        self.assert_fault("blocked")
        job = self.elapse(*NEW)
        self.assertEqual(job["state"], "refused")
        self.assertIn(f"dhetcd-scheduled@{NEW[0]}", job["cause"])

    def test_doctor_checks_the_job(self):
        self.lab.write("dh1", CONF, "[job]\nRequireOdd=yes\n")
        self.edit(FAR)
        self.assertIn("2 members", self.evidence("schedule-refused"))
        self.edit(FAR, "dh3")
        self.assertEqual(self.evidence("schedule-refused"), "")

        self.set_directory("/opt/missing")
        self.assertIn("/opt/missing", self.evidence("schedule-refused"))
        self.edit(FAR, "10.128.1.1511")
        self.assertIn("'10.128.1.1511' is not a valid", self.evidence("schedule-refused"))
        self.said("unschedule", "10.128.1.1511")
        self.assertEqual(len(self.timers()), 2)
