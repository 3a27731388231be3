# SPDX-License-Identifier: LGPL-2.1-or-later
"""Two nodes as one job that fails when the first of them has a vote already: it is undone too."""

from support import ROLLED_BACK, SUCCEEDED, LabCase, address, members, states

FAILPOINTS = "/var/lib/dhetcd/failpoints"


class Pair(LabCase):
    """The job's host cannot write its log any more at the step. tests/simulation fails every other write."""

    seconds, independent = 35, True
    lab_options = {"hosts": 3, "members": 1, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "new"}}

    def fail_at(self, point, expect):
        before, list_before = states(self.lab), members(self.lab)
        self.lab.write("dh1", FAILPOINTS, f"{point} eio\n", 0o600)
        try:
            with self.lab.writer() as writer:
                output = self.add(address(2), address(3), expect=expect, options=["--restart=always"], timeout=300)
            hits = self.lab.read("dh1", FAILPOINTS + ".hit").splitlines().count(point)
        finally:
            for suffix in ("", ".hit"):
                (self.lab.host("dh1").path(FAILPOINTS + suffix)).unlink(missing_ok=True)
        self.assert_struck(point, hits, expect)
        writer.check(expect_writes=20)
        if expect == ROLLED_BACK:
            self.assertIn(f"removing the voter {address(2)}", output)
            self.assert_unchanged(before, list_before)
        else:
            self.assert_voters(3)
            self.assert_nothing_left()
            done = self.dhetcd("rollback", "--yes", self.newest_job()["job"])
            self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
            self.assert_unchanged(before, list_before)

    def assert_struck(self, point, hits, expect):
        """The fault was there, and after the commit the step was tried again."""
        job, step = self.newest_job()["job"], point.split(".")[1]
        told = self.journal(job)
        phases = [e["DHETCD_PHASE"] for e in told if e.get("DHETCD_STEP") == step and "DHETCD_PHASE" in e]
        if expect == SUCCEEDED:
            self.assertGreater(hits, 1)
            self.assertIn("retry", phases)
        else:  # its own failure cannot be logged either: the worker gives up, and the recovery knows the rest
            self.assertEqual(hits, 1)
            self.assertIn("intent", phases)
            self.assertNotIn("done", phases)
            self.assertTrue([e for e in told if e["MESSAGE"].startswith(f'"dhetcd-worker run {job}" ended: ')])

    def test_before_the_second_promotion(self):
        self.fail_at("run.sync-2.applied", ROLLED_BACK)

    def test_after_the_second_promotion(self):
        self.fail_at("forward.finish.applied", SUCCEEDED)
