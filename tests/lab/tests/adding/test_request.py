# SPDX-License-Identifier: LGPL-2.1-or-later
"""What was asked for reaches the job by each way: by grow, after its installer, and by a schedule, at its date."""

import json
import time

from fixtures.installer_files import CNF, DIR, cnf
from fixtures.schedules import clock
from support import BUSY, REFUSED, ROLLED_BACK, LabCase, address, members, states


class Request(LabCase):
    seconds = 10
    lab_options = {"hosts": 3, "members": 1, "switches": {"ca": "same"}}

    def setUp(self):
        self.before, self.list_before = states(self.lab), members(self.lab)
        self.jobs = set(self.job_files("dh1"))
        self.lab.write("dh1", CNF, cnf(1))

    def grow(self, *options, expect=0):
        done = self.dhetcd("grow", f"--installer-dir={DIR}", *options, address(2), address(3))
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def due(self, *options):
        """What the timer does at the date of a schedule, which was five seconds ago."""
        done = self.dhetcd("schedule", address(2), "--on", f"*-*-* {clock(-5)}", "--no-check", "--retry", *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        unit = f"dhetcd-scheduled@{address(2)}"
        self.lab.exec("dh1", ["systemctl", "start", unit], check=False)
        status = self.lab.exec("dh1", ["systemctl", "show", "--value", "-p", "ExecMainStatus", unit]).stdout.strip()
        self.assertEqual(self.dhetcd("unschedule", address(2)).returncode, 0)
        self.lab.exec("dh1", ["systemctl", "reset-failed"])
        return int(status)

    def test_1_window_is_too_short(self):
        """Then not even the installer is run."""
        said = self.grow("--until", clock(5), expect=REFUSED)
        self.assertIn("the maintenance window is too short", said)
        self.assertNotIn("master_install.sh runs", said)
        self.assert_unchanged(self.before, self.list_before)

    def test_1_window_ends_in_the_installer(self):
        """Which is not cut short by it; but no node is added any more."""
        self.lab.break_script("dh1", "master_install", "slow-70")
        try:
            said = self.grow("--until", clock(70), expect=ROLLED_BACK)
        finally:
            self.lab.fix("dh1", "master_install")
        self.assertIn("the first installer run exited with status", said)
        self.assertIn("the maintenance window has ended", said)
        self.assert_unchanged(self.before, self.list_before)

    def test_2_grow_does_not_wait(self):
        """Nobody else's job comes between the installer and the nodes."""
        self.lab.break_script("dh1", "master_install", "hang")
        try:
            job = self.dhetcd("grow", "--no-block", f"--installer-dir={DIR}", address(2)).stdout.strip()
            self.wait("the installer hangs", lambda: self.script_hangs("dh1"))
            self.assertEqual(self.dhetcd("add", "--no-wait", address(3)).returncode, BUSY)
            self.assertEqual(self.dhetcd("grow", f"--installer-dir={DIR}", address(2)).returncode, BUSY)
            other = self.dhetcd("add", "--no-block", "10.128.1.99").stdout.strip()
            self.wait("it waits", lambda: f"waiting for job {job}" in self.job(other)["text"])
            self.assertEqual(self.dhetcd("cancel", job).returncode, 0)
            self.wait("the other job has ended", lambda: self.job(other)["state"] == "refused")
        finally:
            self.lab.fix("dh1", "master_install")
        self.assertEqual(self.job(job)["state"], "failed")
        self.assert_unchanged(self.before, self.list_before)

    def test_3_scheduled_does_not_wait(self):
        self.lab.break_script("dh1", "config_generator", "hang")
        try:
            job = self.dhetcd("add", "--no-block", address(3)).stdout.strip()
            self.assertEqual(self.due("--no-wait"), BUSY)
            self.assertEqual(sorted(j["state"] for j in map(json.loads, set(self.job_files("dh1")) - self.jobs)),
                             ["refused", "running"])
            self.assertIn("was missed: another job was running", self.newest_job()["text"])
            self.assertEqual(self.dhetcd("cancel", job).returncode, 0)
            self.wait("the job has ended", lambda: self.job(job)["state"] not in ("queued", "running"))
        finally:
            self.lab.fix("dh1", "config_generator")
        self.assert_unchanged(self.before, self.list_before)

    # The timer elapses a little late, and the end of the maintenance window is the next one.
    def test_3_scheduled_window_is_over(self):
        self.assertEqual(self.due("--until", clock(-2)), REFUSED)
        missed = self.lab.exec("dh1", ["journalctl", "-o", "cat", "MESSAGE_ID=b1c40ed2fd7a4b0d9a2c6dbb3f3f0a35"]).stdout
        self.assertIn("its maintenance window ended", missed)
        self.assertEqual([j["state"] for j in map(json.loads, set(self.job_files("dh1")) - self.jobs)], ["refused"])
        self.assert_unchanged(self.before, self.list_before)

    def test_4_grow_in_its_window(self):
        begun = time.time()
        self.grow("--until", clock(240), "--no-wait", "--require-odd")
        options = self.newest_job()["options"]
        self.assertEqual((options["wait"], options["require-odd"]), (False, True))
        self.assertLess(abs(options["deadline"] / 1e6 - begun - 240), 3)
        self.assertLessEqual(options["wait-timeout"] / 1e6, 240)
        self.assert_voters(3)
        self.assert_nothing_left()
