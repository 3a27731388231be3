# SPDX-License-Identifier: LGPL-2.1-or-later
"""After a reinstallation, Deephaven comes back without a person, however the job was interrupted. The job never starts
what a person has stopped since, and starts nothing once a person has taken charge."""

import json
import time
from unittest import mock

from dhlab import night, services
from dhlab.night import Process
from fixtures.installer_files import DIR
from fixtures.interruptions import InterruptionCase
from fixtures.site import SiteCase
from support import CONF, REFUSED, ROLLED_BACK, address

FAILED = REFUSED  # the same exit status
QUERY_SERVER = Process("dh3", "db_query_server")


class ServicesComeBack(InterruptionCase):
    """test_repetition covers a killed worker, a shutdown and a power cut."""

    sent_signals = ("SEGV",)

    def test_timeout_of_the_installer(self):
        """The script turns the signal into an ordinary exit status."""
        self.lab.make_ready()
        self.lab.write("dh1", CONF, "[install]\nTimeoutSec=40\n")
        self.insert("half_done", "trap 'exit 1' TERM; sleep 600")
        job = self.grow(expect=FAILED)
        self.assertEqual(self.judge(job).down, set())
        self.assert_started_a_minute_after(self.lab.calls()[0].time + 35)

    def test_last_run_does_not_start(self):
        """An unsafe installer directory also rules out the login to dh4, which has no dhetcd."""
        self.insert("half_done", f"chmod o+w {DIR}/master_install.sh")
        job = self.grow(expect=FAILED)
        self.assertEqual((job["failed_step"], self.lab.installer_runs()), ("install-again", 1))
        self.assertEqual(self.judge(job, away={"dh4"}).down, set())

    def test_crash_of_the_installer(self):
        self.lab.make_ready()
        self.insert("half_done", "kill -SEGV $$")
        self.assertEqual((self.judge(self.grow(expect=FAILED)).down, self.lab.installer_runs()), (set(), 1))


class AdministratorStaysInCharge(InterruptionCase):

    def test_service_that_is_stopped_after_a_successful_run(self):
        self.lab.make_ready()
        self.lab.pace_monit(cycle=2, timeout=60)
        self.lab.break_script("dh4", "db_merge_server", "slow-40")
        job = self.start()
        log = f"/var/lib/dhetcd/jobs/{job}/log.jsonl"
        entry = json.dumps({"host": address(3), "name": QUERY_SERVER.name}, separators=(",", ":"))
        self.wait("the job has seen the service", lambda: entry in self.lab.read("dh1", log), 300)
        self.stop_by_hand(QUERY_SERVER)
        self.assertEqual(self.ended()["state"], "succeeded")
        self.assert_runs(but={QUERY_SERVER})

    def test_stop_of_the_workers_unit(self):
        self.typed(f"systemctl stop dhetcd-job-{self.start_and_hold_addition()}")
        self.assert_nothing_started(self.ended())

    def test_stop_of_the_workers_unit_during_its_recovery(self):
        """The recovery waits a minute for the installer's commands, and systemd sends it no signal."""
        job = self.start_and_hold_installer()
        self.kill_worker(job)
        self.wait("the installer has ended", lambda: not self.pids("^sleep 2147483647"))
        time.sleep(10)
        self.typed(f"systemctl stop --no-block dhetcd-job-{job}")
        self.assert_nothing_started(self.ended())


class LargerSite(InterruptionCase):
    """Three members get a fourth, so etcd keeps its quorum when one of them is lost."""

    seconds = 300
    nodes = (address(4),)
    lab_options = {**SiteCase.lab_options, "members": 3}

    def setUp(self):
        self.enterContext(mock.patch.object(services, "LAST_QUERY_NODE", 4))
        super().setUp()

    def test_nothing_is_started_after_a_takeover(self):
        job = self.start_and_hold_addition("dh4")
        self.lab.cut_power("dh1")
        self.lab.fix("dh4")
        done = self.dhetcd("recover", "--takeover", job, host="dh2", timeout=600)
        self.assertEqual(done.returncode, ROLLED_BACK, done.stdout + done.stderr)

        self.lab.boot("dh1")
        ended = self.ended()
        self.assertEqual(ended["state"], "rolled-back")
        self.assert_nothing_started(ended)
        self.assertEqual({one.host for one in night.running(self.lab)} - {"dh1"}, set())
