# SPDX-License-Identifier: LGPL-2.1-or-later
"""A job keeps its unit across a boot, and that unit never requests a job of its own."""

from fixtures.interruptions import Repetition
from fixtures.schedules import clock
from support import FAILPOINTS, address

NODE = address(2)
ADD, SCHEDULED = f"dhetcd-add@{NODE}", f"dhetcd-scheduled@{NODE}"
IN_RECOVERY, IN_SECOND_JOB = "recover-undo.applied wait", "run.start.applied wait"


class UnitAfterBoot(Repetition):
    seconds = 70
    lab_options = {"hosts": 2, "members": 1, "keys": 30, "switches": {"ca": "same"},
                   "meson_options": ["-Dfailpoints=true"]}

    def arm(self, *points: str) -> None:
        self.disarm()
        self.lab.write("dh1", FAILPOINTS, "".join(f"{point}\n" for point in points), 0o600)

    def show(self, unit: str, name: str) -> str:
        return self.lab.exec("dh1", ["systemctl", "show", "-P", name, unit]).stdout.strip()

    def hold_job(self, command: str) -> None:
        self.wait_at("run.generate.applied")
        self.typed(command)
        self.wait("the job is held", self.is_reached)

    def hold_scheduled_job(self) -> None:
        self.hold_job(f"dhetcd schedule --no-check {NODE} --on={clock(8)} --until={clock(7200)}")

    def reboot(self, *points: str) -> None:
        """The failpoints are changed while the worker cannot continue."""
        self.typed("systemctl kill --signal=STOP 'dhetcd-job-*'")
        self.arm(*points)
        self.lab.cut_power("dh1")
        self.lab.boot("dh1")

    def await_follower(self, unit: str) -> None:
        self.wait("the unit follows the job", lambda: self.show(unit, "StatusText"))
        self.assertEqual(self.show(unit, "ActiveState"), "activating")

    def result(self, unit: str) -> str:
        self.wait("the unit ends", lambda: self.show(unit, "ActiveState") in ("inactive", "failed"))
        return self.show(unit, "Result")

    def stop(self, unit: str) -> None:
        self.typed(f"systemctl stop --no-block {unit}")
        self.wait("the stop is recorded", lambda: self.newest_job().get("stopped"))
        self.disarm()

    def test_success(self):
        self.hold_scheduled_job()
        self.reboot()
        _, second = self.assert_repeated()
        self.assertEqual(self.result(SCHEDULED), "success")
        self.assertIn(f"Following job {second['options']['repeats']}", self.lab.journal("dh1", "-u", SCHEDULED))
        self.assertEqual(self.show(ADD, "ExecMainStartTimestampMonotonic"), "0")

    def test_soft_reboot(self):
        """It keeps /run and the boot ID."""
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "hang")
        self.typed(f"dhetcd schedule --no-check {NODE} --on={clock(8)} --until={clock(7200)}")
        self.wait("the script hangs", lambda: self.script_hangs("dh2"), 240)
        self.lab.fix("dh2")
        self.typed("systemctl start --no-block --job-mode=replace-irreversibly soft-reboot.target")

        first, _ = self.assert_repeated()
        self.assertEqual(self.result(SCHEDULED), "success")
        self.assertIn(f"Following job {first['job']}", self.lab.journal("dh1", "-u", SCHEDULED))

    def test_failure_reaches_systemd(self):
        self.lab.write("dh1", "/etc/systemd/system/dhetcd-scheduled@.service.d/page.conf",
                       "[Unit]\nOnFailure=page.service\n")
        self.lab.write("dh1", "/etc/systemd/system/page.service", "[Service]\nExecStart=touch /var/tmp/paged\n")
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "fail")
        self.hold_scheduled_job()
        self.reboot()
        _, second = self.assert_repeated("rolled-back")
        self.assertEqual(self.result(SCHEDULED), "exit-code")
        self.assertIn(f"Job {second['job']}: rolled-back", self.show(SCHEDULED, "StatusText"))
        self.wait("OnFailure= runs", self.lab.host("dh1").path("/var/tmp/paged").exists)

    def test_stop_during_the_recovery(self):
        self.hold_scheduled_job()
        self.reboot(IN_RECOVERY)
        self.wait("the recovery is held", self.is_reached)
        self.await_follower(SCHEDULED)
        for command in (["schedule"], ["unschedule", NODE]):
            self.assertIn(f"dhetcd cancel {self.newest_job()['job']}", self.said(*command))

        self.stop(ADD)
        self.assert_not_repeated("stopped")
        self.assert_voters(1)

    def test_stop_during_the_second_job(self):
        self.hold_scheduled_job()
        self.reboot(IN_SECOND_JOB)
        self.wait("the second job is held", self.is_reached, 300)
        self.stop(SCHEDULED)
        self.assert_repeated("rolled-back")
        self.assertEqual(self.result(SCHEDULED), "exit-code")
        self.assert_voters(1)

    def test_stop_before_the_unit_runs(self):
        self.lab.write("dh1", "/etc/systemd/system/dhetcd-scheduled@.service.d/slow.conf",
                       "[Service]\nExecStartPre=sh -c 'test ! -e /etc/slow || sleep 600'\n")
        self.hold_scheduled_job()
        self.typed("touch /etc/slow")
        self.reboot(IN_RECOVERY)
        self.wait("the recovery is held", self.is_reached)
        self.stop(SCHEDULED)
        self.assert_not_repeated("stopped")

    def test_masked_unit(self):
        self.hold_scheduled_job()
        self.typed(f"systemctl mask {SCHEDULED}")
        self.reboot()
        self.assert_not_repeated("masked")

    def test_daemon_dies_between_the_marker_and_the_start(self):
        self.hold_job(f"systemctl start --no-block {ADD}")
        self.reboot("manager.followers.marked kill")
        self.wait("the daemon was killed", lambda: self.failpoints(".hit").exists())
        self.typed("systemctl start dhetcdd")
        (job,) = self.all_ended()
        self.assertEqual(self.result(ADD), "exit-code")
        self.assertIn(f"Job {job['job']}: rolled-back", self.show(ADD, "StatusText"))

        # Once the unit has followed its job, a start is a new request again.
        self.typed(f"systemctl start {ADD}")
        self.assertEqual([job["state"] for job in self.jobs()], ["rolled-back", "succeeded"])

    def test_late_start_only_follows(self):
        """systemd refuses the daemon's start, so the marker is still there when the job has ended."""
        drop_in = "/etc/systemd/system/dhetcd-add@.service.d/refuse.conf"
        self.hold_job(f"systemctl start --no-block {ADD}")
        self.lab.write("dh1", drop_in, "[Unit]\nRefuseManualStart=yes\n")
        self.reboot()
        (job,) = self.all_ended()

        self.typed(f"rm {drop_in}; systemctl daemon-reload; ! systemctl start {ADD}")
        self.assertIn(f"Job {job['job']}: rolled-back", self.show(ADD, "StatusText"))
        self.assertEqual(len(self.jobs()), 1)

    def test_no_other_unit_is_started(self):
        self.lab.write("dh1", "/etc/systemd/system/own.service", f"[Service]\nExecStart=dhetcd add {NODE}\n")
        self.hold_job("systemctl start own")
        self.reboot()
        self.assertEqual(len(self.all_ended()), 1)
        for unit in ("own", ADD):
            self.assertEqual(self.show(unit, "ExecMainStartTimestampMonotonic"), "0")
