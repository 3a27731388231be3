# SPDX-License-Identifier: LGPL-2.1-or-later
"""After a failed last installer run, "grow" starts Deephaven if the installer was only reinstalling it."""

import unittest

from support import REFUSED, When, address
from dhlab import night
from test_install import CNF
from test_vendor_night import NEW, SiteCase
from test_whole_night import AT

FAILED = REFUSED  # the same exit status


class LastRunCase(SiteCase):
    def assert_installation_is_unfinished(self, job: dict) -> None:
        self.assertEqual((job["state"], job["failed_step"]), ("failed", "install-again"))
        self.assertIn("unfinished_installation", job)


class Started(LastRunCase):
    seconds = 180

    def lose(self, host: str) -> None:
        wanted = {one for one in night.daemons(self.lab) if one.host != host}
        fault = When(self.lab, "unlock", "done", lambda: self.lab.cut_power(host))
        job = self.grow(expect=FAILED)
        fault.done()

        self.assert_installation_is_unfinished(job)
        self.assertEqual(night.not_up(self.lab, wanted, 0), set())
        self.assertEqual(job["deephaven"]["extent"], "part")
        self.assertIn("resumed_usec", job["deephaven"]["downtime"])
        self.assertIn("Warning", [line["label"] for line in job["account"]])
        self.assertIn(("check-services", self.lab.host(host).address),
                      [(step["id"], step.get("host")) for step in job["next_steps"]])

    def test_lost_member(self):
        self.lose("dh3")

    def test_lost_merge_server(self):
        self.lose("dh4")


class NotStarted(LastRunCase):
    seconds = 90

    def setUp(self):
        super().setUp()
        self.lab.make_ready()

    def assert_starts_nothing(self) -> None:
        job = self.grow(expect=FAILED)
        self.assert_installation_is_unfinished(job)
        self.assertEqual((self.own_calls("start"), night.running(self.lab)), ([], set()))
        self.assertEqual(job["deephaven"]["extent"], "all")
        self.assertEqual([step["host"] for step in job["next_steps"] if step["id"] == "start-services"],
                         [address(1), *NEW, address(4)])

    def test_upgrade_that_has_not_switched_the_version_yet(self):
        self.typed(f"sed -i 's/^DH_VERSION=.*/DH_VERSION=1.20250601.002/' {CNF}")
        self.insert("half_done", "[ $run = first ] || exit 1")
        self.assert_starts_nothing()

    def test_unannounced_upgrade(self):
        self.lab.set_switch("dh1", installer="upgrades")
        self.lab.break_script("dh1", "master_install", "half-fail")
        self.assert_starts_nothing()

    def test_terminated(self):
        self.insert("half_done", "kill $$")
        self.assert_starts_nothing()

    def test_install(self):
        self.lab.break_script("dh1", "master_install", "half-fail")
        job = self.ends("install", AT, expect=FAILED)
        self.assertEqual((job["state"], self.own_calls("start")), ("failed", []))


if __name__ == "__main__":
    unittest.main()
