# SPDX-License-Identifier: LGPL-2.1-or-later
"""A stop or a first cancel while no installer runs never leaves Deephaven down, and never stops it."""

import time

from fixtures.installer import AT
from fixtures.schedules import clock
from fixtures.site import NEW, SiteCase
from fixtures.units import UNITS, Stops


class HeldJob(Stops, SiteCase):
    lab_options = {**SiteCase.lab_options, "meson_options": ["-Dfailpoints=true"]}

    def start_units_and_hold(self, point: str) -> str:
        self.set_directory()
        self.wait_at(point)
        self.start(*NEW, options=["--no-block"])
        self.wait(f"the job reaches {point}", self.is_reached, 400)
        return self.newest_job()["job"]

    def start_command_and_hold(self, point: str, *argv: str) -> str:
        self.wait_at(point)
        job = self.said(*argv, AT, "--no-block").split()[0]
        self.wait(f"the job reaches {point}", self.is_reached, 400)
        return job


class DeephavenWaitsForLastRun(HeldJob):
    seconds = 130

    def test_stop_and_first_cancel_let_it_start(self):
        job = self.start_units_and_hold("forward.finish.applied")
        self.assertIn(("dh1", "configuration_server"), self.lab.missing_processes())
        self.systemctl("stop", UNITS[1])
        self.said("cancel", job)
        self.assertTrue(self.job(job)["spare_installer"])

        self.systemctl("restart", "--no-block", UNITS[0])
        self.wait("the restarted unit follows the job", lambda: self.status(NEW[0]) == self.shown()["text"] + "\n", 30)
        self.disarm()
        ended = self.ended()
        self.assertEqual((ended["state"], self.lab.installer_runs(), len(self.job_files("dh1"))), ("succeeded", 2, 1))
        self.assertEqual(self.judge(ended).down, set())

    def test_only_a_second_cancel_prevents_it(self):
        job = self.start_command_and_hold("forward.finish.applied", "grow", *NEW)
        self.said("cancel", job)
        self.assertTrue(self.job(job)["spare_installer"])

        self.said("cancel", job)
        self.assertNotIn("spare_installer", self.job(job))
        self.disarm()
        ended = self.ended()
        self.assertEqual((ended["state"], self.lab.installer_runs()), ("failed", 1))
        self.assertIn(("dh1", "configuration_server"), self.judge(ended).down)
        self.assert_voters(3)


class SignalToCommand(HeldJob):
    seconds = 110

    def test_the_installer_finishes(self):
        self.lab.make_ready()
        self.lab.break_script("dh1", "master_install", "slow-15")
        self.lab.exec("dh1", ["systemd-run", "--unit=script", "dhetcd", "grow", "--quiet", AT, *NEW])
        self.wait_for_process("[m]aster_install.sh")
        self.systemctl("kill", "--signal=TERM", "script")
        self.wait("the command ends", lambda: self.systemctl("is-active", "script").returncode != 0, 30)
        self.assertEqual(self.systemctl("show", "-P", "ExecMainStatus", "script").stdout.strip(), "143")

        job = self.ended()
        self.assertEqual((job["state"], job["stopped"], self.judge(job).down), ("succeeded", True, set()))
        self.assertIn(f"Job {job['job']} continues", self.lab.journal("dh1", "-o", "cat", "-u", "script"))


class DeephavenIsRunning(HeldJob):
    """Each request comes after the step has passed its checks, just before master_install.sh would start."""

    seconds = 110

    def assert_installer_was_skipped(self, state: str, processes: dict[str, dict[str, int]]) -> None:
        self.disarm()
        self.assertEqual(self.ended()["state"], state)
        self.assertEqual((self.lab.installer_runs(), self.lab.processes()), (0, processes))

    def test_stop_and_cancel_skip_the_last_run(self):
        self.lab.make_ready()
        processes = self.lab.processes()
        job = self.start_units_and_hold("forward.install-again.after-intent")
        self.systemctl("stop", "--no-block", *UNITS)
        self.wait("the stop is recorded", lambda: self.job(job)["cancel"], 30)
        self.said("cancel", job)
        self.assertTrue(self.job(job)["spare_installer"])
        self.assert_installer_was_skipped("failed", processes)
        self.assert_voters(3)
        finish = self.shown()["next"][0]["command"]

        self.said("cancel", self.start_command_and_hold("run.install.after-intent", "install"))
        self.assert_installer_was_skipped("failed", processes)

        self.typed(finish)
        self.assertEqual(self.judge(self.shown()).down, set())
        self.lab.check_clients(complete=True)

    def test_end_of_the_window_skips_the_first_run(self):
        processes, end = self.lab.processes(), time.time() + 90
        self.lab.break_script("dh1", "installer_jar", "slow-90")
        self.said("grow", AT, f"--until={clock(90)}", "--no-block", *NEW)
        self.wait_for_process("^sleep 90")
        self.lab.fix("dh1")
        self.assertLess(time.time(), end)
        self.assert_installer_was_skipped("rolled-back", processes)
