# SPDX-License-Identifier: LGPL-2.1-or-later
"""Off-hours: a date, a window, and everything that can be wrong with either. The hosts' clocks are real."""

import json
import time

from fixtures.schedules import NEVER, clock
from support import REFUSED, ROLLED_BACK, USAGE, LabCase, address, members, states


def window_of(seconds):
    """The options for a weekly window of that length."""
    return "--on", "Sat 02:00:00", "--until", f"02:{seconds // 60:02}:{seconds % 60:02}"


class Schedule(LabCase):
    seconds, independent = 20, True
    lab_options = {"hosts": 3, "members": 1, "switches": {"ca": "same"}}

    def setUp(self):
        self.before, self.list_before = states(self.lab), members(self.lab)
        self.jobs = {j["job"] for j in map(json.loads, self.job_files("dh1"))}

    def schedule(self, *argv, expect=0):
        done = self.dhetcd("schedule", *argv)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def unschedule(self, node):
        done = self.dhetcd("unschedule", node)
        self.assertEqual(done.returncode, 0, done.stderr)

    def scheduled(self):
        return json.loads(self.dhetcd("schedule", "--json=short").stdout)

    def assert_no_schedule(self):
        host = self.lab.host("dh1")
        self.assertEqual(self.scheduled(), [])
        self.assertEqual(list(host.path("/etc/systemd/system").rglob("*dhetcd-add@*")), [])
        self.assertNotIn("dhetcd-add@", self.timers())

    def timers(self):
        return self.lab.exec("dh1", ["systemctl", "list-timers", "--no-legend", "--plain"]).stdout

    def new_jobs(self, kind="add"):
        jobs = map(json.loads, self.job_files("dh1"))
        return [j for j in jobs if j["job"] not in self.jobs and j["kind"] == kind]

    def wait_job(self, *states_wanted, timeout=120):
        self.wait("the scheduled job has ended",
                  lambda: any(j["state"] not in ("queued", "running") for j in self.new_jobs()), timeout)
        job = self.new_jobs()[0]
        self.assertIn(job["state"], states_wanted, job["text"])
        return job

    def seconds_needed(self, *nodes):
        """To the last promotion, as the plan foresees it."""
        steps = json.loads(self.dhetcd("--json=short", "plan", *nodes).stdout)["steps"]
        promote = next(n for n, s in enumerate(steps, 1) if s["point_of_no_return"])
        return sum(s["seconds"] for s in steps[:promote])

    def log_of(self, job):
        log = self.lab.read("dh1", f"/var/lib/dhetcd/jobs/{job['job']}/log.jsonl")
        return [json.loads(line) for line in log.splitlines()]

    def test_1_bad_input(self):
        for argv, code, says in (
                ([address(2)], USAGE, "--on"), (["--on", "Sat 02:00"], USAGE, "--on"),
                ([address(2), "--on", "whenever"], REFUSED, "not a valid calendar event"),
                ([address(2), "--on", "1999-01-01"], REFUSED, "is in the past"),
                ([address(2), "--on", NEVER, "--until", "teatime"], USAGE, "time of day"),
                ([address(2), "--on", NEVER, "--until", "25:00", "--no-check"], USAGE, "time of day"),
                (["no-such-host", "--on", NEVER, "--no-check"], REFUSED, "no-such-host"),
                ([address(1), "--on", NEVER, "--no-check"], REFUSED, "own"),
                ([address(1), "--on", NEVER], REFUSED, "own")):
            with self.subTest(argv=argv):
                self.assertIn(says, self.schedule(*argv, expect=code))
        # The date cannot be calculated, because systemd-analyze is not executable.
        dh1 = self.lab.host("dh1")
        dh1.exec(["chmod", "a-x", "/usr/bin/systemd-analyze"])
        try:
            self.assertIn("Permission denied", self.schedule(address(2), "--on", NEVER, "--no-check", expect=REFUSED))
        finally:
            dh1.exec(["chmod", "a+x", "/usr/bin/systemd-analyze"])
        # What no command line of ours would send: systemd finds no date, and nothing of it is left.
        for on in ("whenever", "1999-01-01", "Sat\nPersistent=true", "%H"):
            with self.subTest(on=on):
                done = self.lab.exec("dh1", ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Manager",
                                             "Schedule", "asa{sv}tss", "1", address(2), "0", "0", on, ""], check=False)
                self.assertNotEqual(done.returncode, 0)
        self.assertIn("not scheduled; nothing was changed", self.dhetcd("unschedule", address(2)).stdout)
        self.assert_no_schedule()
        self.assert_unchanged(self.before, self.list_before)

    def test_2_checked_when_asked_for(self):
        said = self.schedule(address(2), address(3), "--on", "Sat 02:00", "--until", "05:00")
        self.assertRegex(said, r"Next: Sat \d{4}-\d{2}-\d{2} 02:00:00 UTC\nWindow: 3h 0min, until Sat \S+ 05:00:00 UTC\n"
                               r".*not rehearsed.*\n.*\(runs once\)")
        self.assertNotIn("warning: the window", said)
        listed = self.dhetcd("list").stdout
        self.assertIn(f"{address(2)},{address(3)}", listed.splitlines()[-1])
        self.assertIn(f"dhetcd-add@{address(2)}.timer", self.timers())
        self.assertIn("is already scheduled", self.schedule(address(3), "--on", NEVER, "--no-check", expect=REFUSED))
        self.assertEqual([s["nodes"] for s in self.scheduled()], [[address(2), address(3)]])
        late = self.lab.exec("dh1", ["systemctl", "start", f"dhetcd-scheduled@{address(2)}"], check=False)
        self.assertNotEqual(late.returncode, 0)
        self.assertEqual(self.new_jobs(), [])
        self.lab.exec("dh1", ["systemctl", "reset-failed"])
        self.unschedule(address(3))
        said = self.schedule(address(2), "--on", "Sat 02:00", "--no-check", "--retry")
        self.assertEqual(said.count(" 02:00:00 UTC"), 3, said)
        self.unschedule(address(2))
        self.assert_no_schedule()
        self.assert_unchanged(self.before, self.list_before)

    def test_2_booked_again(self):
        options = ("--no-check", "--reason=CHG-1042", "--on", "2098-01-04 02:00", "--until", "05:00")
        self.assertTrue(json.loads(self.dhetcd("schedule", "--json=short", address(2), address(3), *options).stdout)["changed"])
        before = self.scheduled()

        self.assertIn("nothing was changed", self.schedule(address(2), address(3), *options))
        self.assertFalse(json.loads(self.dhetcd("schedule", "--json=short", address(3), address(2), *options).stdout)["changed"])
        self.assertIn("is already scheduled", self.schedule(address(2), *options, expect=REFUSED))
        for other in ("--reason=CHG-1043", "--until=06:00", "--on=2098-01-11 02:00", "--restart=always"):
            self.assertIn("is already scheduled", self.schedule(address(2), address(3), *options, other, expect=REFUSED))
        self.assertEqual(self.scheduled(), before)

        self.lab.exec("dh1", ["systemctl", "stop", f"dhetcd-add@{address(2)}.timer"])
        self.assertIn("stopped or masked", self.schedule(address(2), address(3), *options, expect=REFUSED))
        self.unschedule(address(2))
        self.assert_no_schedule()

    def test_2_date_in_another_time_zone(self):
        """The date is 07:00 on the host's clock, so 05:00 is the next day's."""
        argv = (address(2), "--no-check", "--on", "2098-01-04 02:00 America/New_York", "--until", "05:00")
        said = self.schedule(*argv)
        self.unschedule(address(2))
        self.assertIn("Window: 22h 0min, until Sun 2098-01-05 05:00:00 UTC\n", said)
        self.assertIn("warning: the window lasts 22h", said)
        done = self.dhetcd("schedule", "--json=short", *argv)
        self.unschedule(address(2))
        self.assertEqual(json.loads(done.stdout)["window_usec"], 22 * 3600 * 10**6)

    def test_3_window_too_short(self):
        said = self.schedule(address(2), "--on", "Sat 02:00:00", "--until", "02:00:05", expect=REFUSED)
        self.assertIn("the maintenance window is too short", said)
        said = self.dhetcd("add", address(2), "--until", clock(6))
        self.assertEqual(said.returncode, REFUSED, said.stdout + said.stderr)
        self.assertIn("the maintenance window is ", said.stdout)
        self.assert_no_schedule()
        self.assert_unchanged(self.before, self.list_before)

    def test_3_window_includes_preflight(self):
        needed = self.seconds_needed(address(2))
        self.schedule(address(2), *window_of(needed - 1), expect=REFUSED)
        self.assert_no_schedule()
        self.schedule(address(2), *window_of(needed))
        self.unschedule(address(2))

    def test_3_window_too_short_for_both(self):
        """One fits; with the second the last promotion would come too late."""
        seconds = (self.seconds_needed(address(2)) + self.seconds_needed(address(2), address(3))) // 2
        window = window_of(seconds)
        said = self.schedule(address(2), address(3), *window, expect=REFUSED)
        self.assertIn("to the last promotion takes about", said)
        self.schedule(address(2), *window)
        self.unschedule(address(2))
        # The host's clocks count, not the caller's.
        done = self.lab.exec("dh1", ["env", "TZ=America/New_York", "dhetcd", "schedule", address(2), *window[:3],
                                     "02:00:05"], check=False)
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertIn("the maintenance window is too short", done.stdout + done.stderr)
        self.assert_no_schedule()
        self.assert_unchanged(self.before, self.list_before)

    def test_3_damaged_record(self):
        self.schedule(address(2), "--on", NEVER, "--no-check")
        self.lab.write("dh1", f"/etc/systemd/system/dhetcd-add@{address(2)}.timer.d/50-schedule.conf", "# {\n")
        self.assertIn("is already scheduled", self.schedule(address(2), "--on", NEVER, "--no-check", expect=REFUSED))
        self.unschedule(address(2))
        self.assert_no_schedule()

    def test_3_refusals_have_their_commands(self):
        def commands_of(*method):
            call = ["busctl", "--json=short", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Manager"]
            error = self.lab.exec("dh1", [*call, *method], check=False).stderr.strip().removeprefix("Call failed: ")
            return self.lab.exec("dh1", [*call, "GetCommands", "s", error]).stdout

        self.assertIn("systemd-analyze calendar 'whenever'",
                      commands_of("Schedule", "asa{sv}tss", "1", address(2), "0", "0", "whenever", ""))

        self.schedule(address(2), "--on", NEVER, "--no-check")
        self.lab.write("dh1", f"/etc/systemd/system/dhetcd-add@{address(2)}.timer.d/50-schedule.conf", "# {\n")
        self.assertIn(f"dhetcd unschedule {address(2)}", commands_of("AddScheduled", "s", address(2)))
        self.unschedule(address(2))
        self.assert_no_schedule()

    def test_4_window_ends(self):
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "hang")
        try:
            done = self.dhetcd("add", address(2), "--until", clock(30))
        finally:
            self.lab.fix("dh2")
        self.assertEqual(done.returncode, ROLLED_BACK, done.stdout + done.stderr)
        self.assertIn("the maintenance window ended before the node was promoted", done.stdout)
        self.assert_unchanged(self.before, self.list_before)

    def test_4_window_eaten_up(self):
        """The generator takes so long that what is left does not fit any more: the next step is not begun."""
        self.lab.break_script("dh1", "config_generator", "slow-20")
        try:
            done = self.dhetcd("add", address(2), "--until", clock(self.seconds_needed(address(2)) + 14))
        finally:
            self.lab.fix("dh1")
        self.assertEqual(done.returncode, ROLLED_BACK, done.stdout + done.stderr)
        self.assertIn('the maintenance window is too short: from "add-early" to the promotion takes about', done.stdout)
        log = self.log_of(self.new_jobs()[0])
        self.assertEqual([r["step"] for r in log if r["type"] == "intent"][-1], "generate")
        self.assertEqual([r["step"] for r in log if r["type"] == "failed"], ["add-early"])
        self.assert_unchanged(self.before, self.list_before)

    def test_5_unhealthy_in_between(self):
        self.schedule(address(2), "--on", f"*-*-* {clock(25)}", "--retry")
        self.lab.exec("dh1", ["systemctl", "stop", "dh-etcd"])
        try:
            self.wait_job("refused")
        finally:
            self.lab.exec("dh1", ["systemctl", "start", "dh-etcd"])
        self.lab.wait_healthy(1)
        self.assertEqual(len(self.scheduled()), 1)  # at its next date again
        self.unschedule(address(2))
        self.lab.exec("dh1", ["systemctl", "reset-failed"])
        self.assert_unchanged(self.before, self.list_before)

    def test_6_missed(self):
        self.schedule(address(2), "--on", f"*-*-* {clock(8)}", "--no-check", "--retry")
        due = time.time() + 8
        self.lab.cut_power("dh1")
        self.wait("the date is over", lambda: time.time() > due + 1)
        self.lab.boot("dh1")
        self.lab.wait_healthy(1)
        self.assertIn(f"dhetcd-add@{address(2)}.timer", self.timers())
        self.assertIn("will run again at its next time", self.wait_job("refused")["text"])
        self.assertGreater(self.scheduled()[0]["next_usec"], (time.time() + 80000) * 1e6)
        self.unschedule(address(2))
        self.lab.exec("dh1", ["systemctl", "reset-failed"])
        self.assert_unchanged(self.before, self.list_before)

    def test_6_window_ends_in_second(self):
        """Both are undone, though the first was promoted in time."""
        begin = 8
        until = clock(begin + self.seconds_needed(address(2), address(3)) + 20)
        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "hang")
        try:
            self.schedule(address(2), address(3), "--on", f"*-*-* {clock(begin)}", "--until", until, "--no-check")
            job = self.wait_job("rolled-back", timeout=240)
        finally:
            self.lab.fix("dh3")
        self.assertIn("the maintenance window ended before the node was promoted", job["text"])
        self.assertIn("promote", {r["step"] for r in self.log_of(job) if r["type"] == "done"})
        self.assertIn("start-2", {r["step"] for r in self.log_of(job) if r["type"] == "intent"})
        self.wait("the schedule has ended", lambda: not self.scheduled(), 20)
        self.assert_no_schedule()
        self.lab.exec("dh1", ["systemctl", "reset-failed"])
        self.assert_unchanged(self.before, self.list_before)

    def test_7_reboot_then_job(self):
        self.schedule(address(2), address(3), "--on", f"*-*-* {clock(30)}", "--until", clock(300))
        self.lab.cut_power("dh1")
        self.lab.boot("dh1")
        job = self.wait_job("succeeded", timeout=180)
        self.assertEqual(job["nodes"], [address(2), address(3)])
        self.assert_voters(3)
        self.wait("the schedule has ended", lambda: not self.scheduled())
        self.assert_no_schedule()
        self.assert_nothing_left()
