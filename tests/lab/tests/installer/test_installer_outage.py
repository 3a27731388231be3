# SPDX-License-Identifier: LGPL-2.1-or-later
"""What a job observes of a failed or hanging installer on real hosts. tests/simulation covers its decisions."""

import time

from dhlab import by_hand, night
from fixtures.faults import FaultCase
from fixtures.installer import AT
from fixtures.site import NEW, SiteCase
from support import CONF, FAILPOINTS, REFUSED, address

FAILED = REFUSED  # the same exit status
OUTAGE_EVENT = "b1c40ed2fd7a4b0d9a2c6dbb3f3f0af0"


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

    def test_new_node_is_offline_in_the_first_run(self):
        self.hold_at("master_install.first.stopped")
        with self.offline("dh3"):
            self.disarm()
            time.sleep(20)
        job = self.ended()
        self.assert_site_has_grown(job, runs=3)
        self.assert_outages(job, ("install", True))
        self.assertIn("ssh: connect to host", job["installer_outages"][0]["output"])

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

    def test_command_that_ignores_the_hangup_is_awaited(self):
        """The hangup ends the shell and sudo, but neither the command nor the daemon."""
        self.lab.make_ready()
        node = address(4)
        self.lab.write("dh4", "/usr/local/bin/unpack", "#!/bin/sh\nnohup sleep 900 >/dev/null 2>&1 &\n"
                       "trap '' HUP\nflock /run/unpack.lock sleep 25 >/dev/null 2>&1\n", 0o755)
        self.insert("half_done", f"! mkdir /tmp/failed || timeout --foreground 5 ssh -n -tt {node} "
                    "\"sudo sh -c 'unpack; true'\" "
                    f"|| exit 255; on_node {node} 'flock -n /run/unpack.lock true'")
        job = self.grow()
        self.assert_site_has_grown(job, runs=2)
        self.assert_outages(job, ("install-again", True))


class RunOfEarlierJob(OutageCase):
    seconds = 250

    def interrupt(self, *argv: str) -> None:
        """Kills a job during a command on dh4 that works until /run/go-on exists. A second run fails on its lock."""
        self.lab.make_ready()
        node = address(4)
        self.lab.write("dh4", "/usr/local/bin/unpack", "#!/bin/sh\nuntil [ -e /run/go-on ]; do sleep 1; done\n", 0o755)
        self.insert("half_done", f"! mkdir /tmp/failed || on_node {node} 'flock /run/unpack.lock unpack'; "
                    f"on_node {node} 'flock -n /run/unpack.lock true'")
        self.lab.exec("dh1", ["dhetcd", *argv, "--no-block", AT])
        self.wait("the command", lambda: self.lab.exec("dh4", ["pgrep", "-x", "unpack"], check=False).stdout, 300)
        self.typed(f"systemctl kill --kill-who=main --signal=KILL dhetcd-job-{self.newest_job()['job']}")
        self.assertEqual(self.ended()["state"], "failed")

    def test_next_job_is_refused_only_while_the_command_remains(self):
        self.interrupt("grow", *NEW)
        self.lab.wait_processes()
        job = self.grow(expect=REFUSED)
        self.assertEqual((job["state"], self.lab.installer_runs()), ("refused", 1))
        self.assertIn(f"is still running on {address(4)}", job["text"])

        self.lab.write("dh4", "/run/go-on", "")
        self.assert_site_has_grown(self.grow(), runs=2)

    def test_next_job_waits_for_the_command(self):
        self.interrupt("install")
        self.lab.exec("dh1", ["dhetcd", "install", "--no-block", AT])
        job = self.newest_job()["job"]
        self.wait("the wait", lambda: any("waiting for process" in line["MESSAGE"] for line in self.journal(job)), 120)
        self.assertEqual(self.lab.installer_runs(), 1)
        self.lab.write("dh4", "/run/go-on", "")
        self.assertEqual((self.ended()["state"], self.lab.installer_runs()), ("succeeded", 2))


class SilentInstaller(OutageCase):
    seconds = 300
    lab_options = {**SiteCase.lab_options, "meson_options": ["-Dfailpoints=true"]}

    def test_reported_and_ended_once_a_node_is_lost(self):
        """The script leaves its last line unfinished, and turns the signal into an ordinary exit status."""
        self.lab.make_ready()
        self.lab.write("dh1", FAILPOINTS, "silence.master-install\n", 0o600)
        self.insert("half_done", "trap 'exit 0' TERM; printf 'Unpacking on dh4'; sleep 2000 & wait")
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


class RunIsNotRepeated(OutageCase):
    seconds = 100

    def setUp(self):
        super().setUp()
        self.lab.make_ready()
        self.insert("half_done", "exit 255")

    def test_turned_off(self):
        self.lab.write("dh1", CONF, "[install]\nRepeatAfterOutage=no\n")
        job = self.grow(expect=FAILED)
        self.assertEqual((job["failed_step"], self.lab.installer_runs()), ("install-again", 1))
        self.assert_outages(job, ("install-again", False))
        self.assertIn("Warning", [line["label"] for line in job["account"]])
        self.assertEqual(self.judge(job).down, set())

    def test_install_neither_repeats_nor_starts_services(self):
        job = self.ends("install", AT, expect=FAILED)
        self.assertEqual((self.lab.installer_runs(), self.own_calls("start")), (1, []))
        self.assert_outages(job)
