# SPDX-License-Identifier: LGPL-2.1-or-later
"""What the tests of an upgrade share: hosts with the package of the previous release, which writes their records."""

import contextlib
import json
import re
import unittest

from support import CONF, LAB, STUCK, SUCCEEDED, LabCase, address

from dhlab import CannotRun, releases

VERSION = re.search(r"\bversion ?: '(.*?)'", (LAB.parents[1] / "meson.build").read_text())[1]
FAILING = "/run/systemd/system/dhetcd-host-.service.d/90-test.conf"
NO_RETRY = "/run/systemd/system/dhetcd-recover.service.d/90-test.conf"
BUSCTL = ["busctl", "--json=short", "--timeout=180", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Manager"]
SHAPE = {"dhetcd": False, "switches": {"ca": "same"}}


def before_start(pattern, command):
    """Returns a drop-in that runs the command first in each unit whose name matches."""
    return f"[Service]\nExecStartPre=/bin/sh -c 'case %n in {pattern}) {command};; esac'\n"


@contextlib.contextmanager
def failing(lab, host, pattern):
    """The calls that change the host fail where their unit, dhetcd-host-JOB-STEP-METHOD, matches; jobs give up soon."""
    lab.write(host, FAILING, before_start(pattern, "exit 1"))
    lab.exec(host, ["systemctl", "daemon-reload"])
    # A retry by the timer would end the stuck job before the test does.
    lab.write("dh1", NO_RETRY, "[Unit]\nConditionPathExists=/never\n")
    lab.exec("dh1", ["systemctl", "daemon-reload"])
    lab.write("dh1", CONF, "[recover]\nBudgetSec=1\n")
    yield
    lab.exec("dh1", ["rm", "-f", CONF])
    lab.exec(host, ["rm", FAILING])
    lab.exec(host, ["systemctl", "daemon-reload"])


@contextlib.contextmanager
def holding(lab, host, pattern, prefix="dhetcd-host-"):
    """The units PREFIX + PATTERN wait before they start. Gives a function that tells whether one does."""
    lab.write(host, "/etc/hold", "")
    lab.write(host, f"/run/systemd/system/{prefix}.service.d/90-hold.conf",
              before_start(pattern, "while [ -e /etc/hold ]; do sleep 1; done"))
    lab.exec(host, ["systemctl", "daemon-reload"])
    yield lambda: lab.exec(host, ["systemctl", "list-units", "--no-legend", prefix + pattern]).stdout
    lab.host(host).path("/etc/hold").unlink()


class AnswersCase(LabCase):
    """Compares the answers of this version with those of an earlier release."""

    maxDiff = None
    not_compared = {"joined", "verbatim"}
    errors_are_text = False  # The commands of such an error are shown only as part of its stored text.

    def ok(self, *argv, expect=SUCCEEDED, host="dh1"):
        """Returns all that dhetcd said."""
        done = self.dhetcd(*argv, host=host)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def ask(self, *argv, expect=SUCCEEDED, host="dh1"):
        done = self.dhetcd(*argv, "--json=short", host=host)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def assert_contains(self, new, old, where):
        """All that the release said is said still; more may be."""
        if isinstance(old, dict):
            for name, value in old.items():
                if name == "account" and isinstance(value, list):
                    self.assert_commands_are_kept(new, value, where)
                elif name == "left" and "steps" in old:
                    self.assert_commands_are_kept(new, value or [], where)
                elif name not in self.not_compared:
                    self.assertIn(name, new, where)
                    self.assert_contains(new[name], value, f"{where}.{name}")
        elif where == "config":
            self.assertEqual([setting for setting in old if setting not in new], [])
        elif isinstance(old, list):
            self.assertEqual(len(new), len(old), where)
            for one, other in zip(new, old):
                self.assert_contains(one, other, f"{where}[]")
        else:
            self.assertEqual(new, old, where)

    def assert_commands_are_kept(self, job, old_lines, where):
        """The summary may be reworded, and its advice may move to the next steps. No command may be lost."""
        steps = job["next_steps"] + job["give_up_steps"]
        hints = [hint for step in steps for hint in step.get("hints") or []]
        services = job.get("deephaven", {}).get("down", [])
        offered = {one.get("command") for one in job["account"] + job["next"] + steps + hints + services}
        for line in old_lines:
            if line.get("command") and not (self.errors_are_text and line["command"] in job["text"]):
                self.assertIn(line["command"], offered, where)

    def listed(self, host="dh1"):
        return {job["job"]: job["state"] for job in self.ask("list", host=host)}

    def key(self, name, value=None):
        if value:
            self.lab.etcdctl("dh1", "put", name, value)
        return self.lab.etcdctl("dh1", "get", "--print-value-only", name).stdout.strip()


class UpgradeCase(AnswersCase):
    """Each test begins with `release` on every host."""

    release = "2.0.0"
    packages = (release, "present")

    @classmethod
    def setUpClass(cls):
        try:
            cls.old = releases.package(cls.release)
        except CannotRun as e:
            raise unittest.SkipTest(str(e)) from e
        cls.new = releases.present_package()
        cls.new_lab()

    def setUp(self):
        self.lab.all(self.downgrade)

    def downgrade(self, host):
        releases.install(host, self.old)

    def upgrade(self, *hosts):
        for host in hosts or [h.name for h in self.lab.hosts]:
            releases.install(self.lab.host(host), self.new)
            self.assertEqual(self.ok("--version", host=host).split()[1], VERSION)

    def stuck_after_promotion(self, number):
        with failing(self.lab, f"dh{number}", "*-finish-*"):
            job = self.ask("add", address(number), expect=STUCK)
        self.assertEqual({s["step"]: s["state"] for s in job["steps"]}["promote"], "done")
        return job["job"]

    def stuck_in_rollback(self, number):
        with failing(self.lab, f"dh{number}", "*-Enable.*|*-Undo.*"):
            job = self.ask("add", address(number), expect=STUCK)
        self.assertIn("undoing", {s["state"] for s in job["steps"]})
        return job["job"]

    def run_schedule(self, number):
        """Asks for the job as the schedule's unit does at its date; returns the job when it has ended."""
        job = self.call("AddScheduled", "s", address(number))
        self.dhetcd("watch", job)
        return self.ask("show", job)

    def wait_until_unscheduled(self):
        """A schedule is removed soon after its node was added."""
        self.wait("no schedule is left", lambda: self.ask("schedule") == [])

    def call(self, method, *arguments):
        """Returns the first value of a method's answer."""
        said = self.lab.exec("dh1", [*BUSCTL, method, *arguments], timeout=200).stdout
        return json.loads(said)["data"][0] if said else None
