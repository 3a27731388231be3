# SPDX-License-Identifier: LGPL-2.1-or-later
"""etcd does what it was asked, and its answer is lost: the member list tells, nothing is done twice or forgotten."""

from support import FAILPOINTS, SUCCEEDED, LabCase, address, members, states


class LostReplies(LabCase):
    seconds, independent = 25, True
    lab_options = {"hosts": 3, "members": 2, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def losing(self, calls, what):
        """Does it; each call's answer is lost once, and each was really asked."""
        points = [f"reply.{c}" for c in calls]
        self.lab.write("dh1", FAILPOINTS, "".join(f"{p} lose\n" for p in points), 0o600)
        try:
            what()
            hit = self.failpoints(".hit").read_text().split()
        finally:
            self.disarm()
        for point in points:
            self.assertIn(point, hit)

    def test_forward_and_back(self):
        before, list_before = states(self.lab), members(self.lab)
        with self.lab.writer() as writer:
            self.losing(["MemberAdd", "MemberPromote"], lambda: self.add(address(3)))
            self.assert_voters(3)
            job = self.newest_job()["job"]

            def roll_back():
                done = self.dhetcd("rollback", "--yes", job)
                self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
            self.losing(["MemberRemove"], roll_back)
        self.assert_unchanged(before, list_before)
        writer.check(expect_writes=20)
