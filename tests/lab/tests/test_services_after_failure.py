# SPDX-License-Identifier: LGPL-2.1-or-later
"""Whether "grow" starts Deephaven does not depend on the failed step. See also test_failed_last_run."""

import unittest

from support import CONF, REFUSED, ROLLED_BACK, STUCK, When, address
from dhlab import night
from test_vendor_night import SiteCase
from test_whole_night import DIR
from upgrade import failing

FAILED = REFUSED  # the same exit status


class FailedGrowCase(SiteCase):
    seconds = 150

    def lose_new_node(self) -> dict:
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=10\n")
        fault = When(self.lab, "add-learner", "intent", lambda: self.lab.cut_power("dh3"))
        job = self.grow(expect=ROLLED_BACK)
        fault.done()
        return job


class ServicesAreStarted(FailedGrowCase):
    def test_lost_new_node(self):
        wanted = {one for one in night.daemons(self.lab) if one.host != "dh3"}
        job = self.lose_new_node()
        self.assertEqual(night.not_up(self.lab, wanted, 0), set())
        self.assertIn(("check-services", address(3)), [(step["id"], step.get("host")) for step in job["next_steps"]])

    def test_last_run_does_not_start(self):
        """An unsafe installer directory also rules out the login to dh4, which has no dhetcd."""
        self.insert("half_done", f"chmod o+w {DIR}/master_install.sh")
        job = self.grow(expect=FAILED)
        self.assertEqual((job["failed_step"], self.lab.installer_runs()), ("install-again", 1))
        self.assertEqual(self.judge(job, away={"dh4"}).down, set())

    def test_first_run_breaks_a_member(self):
        """The trial after that run finds the change, so the member is not restarted."""
        self.insert("half_done",
                    f"on_node {address(1)} 'echo auto-compaction-retention: 24 >>/etc/etcd/dh/latest/config.yaml'")
        job = self.grow(expect=ROLLED_BACK)
        self.assertEqual((job["failed_step"], self.judge(job).down), ("preflight", set()))

    def test_stuck_rollback(self):
        with failing(self.lab, "dh2", "*-Enable.service|*-Undo.service"):
            self.grow(expect=STUCK)
        self.assertEqual(self.lab.missing_processes(), [])


class ServicesStayDown(FailedGrowCase):
    def assert_nothing_started(self, job: dict) -> None:
        self.assertEqual((self.own_calls("start"), self.lab.processes()["dh1"]), ([], {}))
        self.assertIn("not_started", job["deephaven"])

    def test_lost_new_node_in_a_possible_upgrade(self):
        self.force_first_run()
        self.assert_nothing_started(self.lose_new_node())

    def test_terminated_first_run(self):
        self.insert("half_done", "kill $$")
        self.assert_nothing_started(self.grow(expect=FAILED))

    def test_terminated_last_run_after_a_normal_first_run(self):
        self.insert("half_done", "[ $run = first ] || kill $$")
        self.assert_nothing_started(self.grow(expect=FAILED))


if __name__ == "__main__":
    unittest.main()
