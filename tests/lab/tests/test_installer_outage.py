# SPDX-License-Identifier: LGPL-2.1-or-later
"""A job repeats an installer run that an outage has ended, once in each step. It repeats no other failure."""

import time
import unittest

from support import CONF, FAILPOINTS, REFUSED, address
from dhlab import by_hand, night
from test_short_faults import FaultCase
from test_vendor_night import NEW, SiteCase
from test_whole_night import AT

FAILED = REFUSED  # the same exit status
OUTAGE_EVENT = "b1c40ed2fd7a4b0d9a2c6dbb3f3f0af0"
LOST_CONNECTION = "echo 'client_loop: send disconnect: Broken pipe'"


class OutageCase(FaultCase, SiteCase):
    lab_options = SiteCase.lab_options

    def start(self):
        self.lab.exec("dh1", ["dhetcd", "grow", "--no-block", AT, *NEW])

    def assert_outages(self, job: dict, *expected: tuple[str, bool]) -> None:
        """Each expected outage is a step, and whether its run was repeated."""
        outages = job.get("installer_outages", [])
        self.assertEqual([(one["step"], "not_repeated" not in one) for one in outages], list(expected))
        events = [line for line in self.journal(job["job"]) if line.get("MESSAGE_ID") == OUTAGE_EVENT]
        self.assertEqual([line["DHETCD_STEP"] for line in events], [step for step, _ in expected])
        self.assertEqual([line["label"] for line in job["account"]].count("Installer"), len(expected))

    def assert_site_has_grown(self, job: dict, runs: int) -> None:
        self.assertEqual((job["state"], self.lab.installer_runs()), ("succeeded", runs))
        self.assertEqual(self.lab.missing_processes(), [])
        self.assert_voters(3)
        self.lab.check_clients(complete=True)


class RunIsRepeated(OutageCase):
    seconds = 150

    def interrupt(self, run: str, fault) -> dict:
        self.hold_at(f"master_install.{run}.stopped")
        with fault:
            self.disarm()
            time.sleep(20)
        return self.ended()

    def test_new_node_is_offline_in_the_first_run(self):
        job = self.interrupt("first", self.offline("dh3"))
        self.assert_site_has_grown(job, runs=3)
        self.assert_outages(job, ("install", True))

    def test_etcd_has_no_quorum_in_the_last_run(self):
        """The installer's output does not mention ssh, so the job has to find the outage itself."""
        self.lab.make_ready()
        stall = "; ".join(f"on_node {address(n)} 'pkill -STOP -x etcd; systemd-run -q --on-active=20 "
                          "--timer-property=AccuracySec=1 pkill -CONT -x etcd'" for n in (2, 3))
        self.insert("half_done", f"! mkdir /tmp/stalled || {{ {stall}; }}")
        job = self.grow()
        self.assert_site_has_grown(job, runs=2)
        self.assert_outages(job, ("install-again", True))

    def test_command_of_the_failed_run_is_awaited(self):
        """The daemons outlive the job, and must not delay it. A second command would fail on the lock."""
        self.lab.make_ready()
        node = address(4)
        daemons = "setsid sleep 900 </dev/null >/dev/null 2>&1 & sudo setsid -f sleep 900 >/dev/null 2>&1"
        self.insert("half_done", f"! mkdir /tmp/failed || {{ ssh -n {node} '{daemons}'; "
                    f"timeout 3 ssh -n {node} sudo flock /run/unpack.lock sleep 25 || exit 255; }}; "
                    f"on_node {node} 'flock -n /run/unpack.lock true'")
        job = self.grow()
        self.assert_site_has_grown(job, runs=2)
        self.assert_outages(job, ("install-again", True))

    def test_first_run_that_has_prepared_the_nodes_is_not_repeated(self):
        self.insert("half_done", f"[ $run = last ] || {LOST_CONNECTION}")
        job = self.grow()
        self.assert_site_has_grown(job, runs=2)
        self.assert_outages(job)


class FirstRunFailsElsewhere(OutageCase):
    seconds = 150

    def test_job_stops_and_the_next_one_needs_no_first_run(self):
        self.insert("half_done", "[ $run = last ] || { bring_etcd; fail 'tar: No space left on device'; }")
        job = self.grow(expect=FAILED)
        self.assertEqual((job["failed_step"], self.lab.installer_runs()), ("install", 1))
        self.assertIn("No space left on device", self.said("show", job["job"]))
        self.assert_voters(1)
        self.assertEqual(self.lab.missing_processes(), [])
        self.assert_site_has_grown(self.grow(), runs=2)


class SilentInstaller(OutageCase):
    seconds = 300
    lab_options = {**SiteCase.lab_options, "meson_options": ["-Dfailpoints=true"]}

    def test_reported_and_ended_once_a_node_is_lost(self):
        """The script turns the signal into an ordinary exit status."""
        self.lab.make_ready()
        self.lab.write("dh1", FAILPOINTS, "silence.master-install\n", 0o600)
        self.insert("half_done", "trap 'exit 0' TERM; echo Unpacking on dh4; sleep 2000 & wait")
        self.start()
        self.wait("the mail", lambda: "Current state of the cluster" in by_hand.mail(self.lab, "dh1"), 300)
        mail, job = by_hand.mail(self.lab, "dh1"), self.newest_job()["job"]
        self.assertRegex(night.subject_of(mail), "^Deephaven is down: .*, and the installer may be hanging")
        self.assertIn("| Unpacking on dh4", mail)
        for_others = self.as_user("nobody", "dhetcd", "show", "--json=short", job).stdout
        self.assertIn("Last output", for_others)
        self.assertNotIn("Unpacking", for_others)

        wanted = {one for one in night.daemons(self.lab) if one.host != "dh4"}
        self.lab.cut_power("dh4")
        job = self.ended()
        self.assertEqual((job["state"], self.lab.installer_runs()), ("failed", 1))
        self.assertIn("has not answered for a minute", job["text"])
        self.assertEqual((night.not_up(self.lab, wanted, 0), self.pids("^sleep 2000")), (set(), []))
        self.assertEqual(job["deephaven"]["extent"], "part")
        self.assertIn("resumed_usec", job["deephaven"]["downtime"])
        self.assertIn(("check-services", address(4)), [(step["id"], step.get("host")) for step in job["next_steps"]])


class LongRunIsRepeated(OutageCase):
    seconds = 360

    def test_connection_breaks_while_the_installer_works_on_a_server(self):
        self.lab.make_ready()
        self.lab.set_switch("dh1", installer_takes="minutes")
        self.start()
        self.wait("the installer works on dh2",
                  lambda: self.lab.exec("dh2", ["pgrep", "-xf", "sleep 45"], check=False).returncode == 0, 300)
        with self.offline("dh2"):
            time.sleep(25)
        job = self.ended()
        self.assert_site_has_grown(job, runs=2)
        self.assert_outages(job, ("install-again", True))


class RunIsNotRepeated(OutageCase):
    seconds = 100

    def setUp(self):
        super().setUp()
        self.lab.make_ready()

    def assert_fails(self, line: str, *outages: tuple[str, bool], runs: int = 1, options: tuple[str, ...] = ()) -> None:
        self.insert("half_done", line)
        job = self.grow(*options, expect=FAILED)
        self.assertEqual((job["failed_step"], self.lab.installer_runs()), ("install-again", runs))
        self.assert_outages(job, *outages)

    def test_ordinary_error(self):
        self.assert_fails("echo 'Connection to dh4 closed.'; echo 'No space left on device'; exit 1")

    def test_prompt(self):
        self.assert_fails(f"{LOST_CONNECTION}; read -rp 'Try again? ' _ </dev/tty || exit 255")

    def test_timeout(self):
        self.lab.write("dh1", CONF, "[install]\nTimeoutSec=30\n")
        self.assert_fails(f"{LOST_CONNECTION}; trap 'exit 255' TERM; sleep 600 & wait")

    def test_second_outage(self):
        self.assert_fails("exit 255", ("install-again", True), runs=2)

    def test_turned_off(self):
        self.lab.write("dh1", CONF, "[install]\nRepeatAfterOutage=no\n")
        self.assert_fails("exit 255", ("install-again", False))

    def test_too_late_in_the_window(self):
        """The run ends 10 seconds before the window does, and has taken longer than that."""
        end = int(time.time()) + 150
        until = self.lab.exec("dh1", ["date", f"--date=@{end}", "+%T"]).stdout.strip()
        self.assert_fails(f"sleep $(({end} - 10 - EPOCHSECONDS)); exit 255", ("install-again", False),
                          options=(f"--until={until}",))

    def test_cancellation_while_the_job_waits_for_the_site(self):
        self.hold_at("master_install.last.stopped")
        job = self.newest_job()["job"]
        with self.stopped("dh4", "ssh"):
            self.disarm()
            self.wait("the installer has failed", lambda: not self.pids("master_install[.]sh"))
            time.sleep(5)  # the job waits for a minute
            self.dhetcd("cancel", job)
        job = self.ended()
        self.assertEqual((job["state"], self.lab.installer_runs()), ("failed", 1))
        self.assert_outages(job, ("install-again", False))

    def test_install(self):
        self.insert("half_done", "exit 255")
        job = self.ends("install", AT, expect=FAILED)
        self.assertEqual(self.lab.installer_runs(), 1)
        self.assert_outages(job)


if __name__ == "__main__":
    unittest.main()
