# SPDX-License-Identifier: LGPL-2.1-or-later
"""A timer whose start systemd delays is reported together with the units that it is waiting for."""

import json

from support import REFUSED, LabCase, address

NODE = address(2)
TIMER = f"dhetcd-add@{NODE}.timer"
AWAITED = ["time-sync.target", "time-wait.service"]

# This takes the place of systemd-time-wait-sync, which does not run in a container.
TIME_WAIT = """[Unit]
DefaultDependencies=no
Before=time-sync.target
Wants=time-sync.target
[Service]
Type=oneshot
ExecStart=/bin/sleep infinity
"""


class TimerCase(LabCase):
    seconds = 60
    lab_options = {"hosts": 2, "members": 1, "keys": 10, "switches": {"ca": "same"}}

    def sh(self, script):
        self.lab.exec("dh1", ["sh", "-ec", script], timeout=120)


class DelayedTimer(TimerCase):
    def json_of(self, *argv):
        return json.loads(self.dhetcd("--json=short", *argv).stdout)

    def timer_findings(self):
        return [(f["id"], f["command"]) for f in self.json_of("doctor") if f["id"].startswith(("schedule-s", "timer-"))]

    def test_waits_for_the_clock(self):
        self.lab.write("dh1", "/etc/systemd/system/time-wait.service", TIME_WAIT)
        self.sh(f"dhetcd schedule --no-check {NODE} --on=2098-01-01; systemctl stop {TIMER} time-sync.target")
        self.assertEqual([found for found, _ in self.timer_findings()], ["schedule-stopped"])

        self.sh(f"systemctl start --no-block time-wait; systemctl start --no-block {TIMER}")
        entry, = self.json_of("schedule")
        self.assertEqual((entry["fault"], entry["waits_for"]), ("waiting", AWAITED))
        self.assertEqual(self.timer_findings(), [("timer-settings", "systemctl status 'time-wait.service'")])

        self.sh(f"dhetcd unschedule {NODE}")
        done = self.dhetcd("schedule", "--no-check", NODE, "--on=2098-01-01")
        self.assertEqual(done.returncode, REFUSED, done.stderr)
        self.assertIn(AWAITED[0], done.stderr)
        self.assertNotIn("systemd-analyze", done.stderr)
        self.assertEqual(self.json_of("schedule"), [])

        self.sh(f"systemctl stop time-wait; dhetcd schedule --no-check {NODE} --on=2098-01-01")
        self.assertEqual(self.timer_findings(), [])


class RecoveryTimer(TimerCase):
    def test_recovery_does_not_wait_for_the_clock(self):
        self.lab.write("dh1", "/etc/systemd/system/time-wait.service", TIME_WAIT)
        self.sh("systemctl stop dhetcd-recover.timer time-sync.target; systemctl start --no-block time-wait")
        self.sh("timeout 30 systemctl start dhetcd-recover.timer dhetcd-recover.service")
        states = self.lab.exec("dh1", ["systemctl", "is-active", "dhetcd-recover.timer", "time-sync.target"],
                               check=False)
        self.assertEqual(states.stdout.split(), ["active", "inactive"])
