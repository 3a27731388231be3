# SPDX-License-Identifier: LGPL-2.1-or-later
"""Additions that two hosts are asked for at once: each job changes a cluster that the other one leaves alone."""

import json

from dhlab.provision import cluster_cnf
from support import BUSY, REFUSED, ROLLED_BACK, SUCCEEDED, LabCase, address

INSTALLER = "/opt/deephaven/installer"
LOCK = "run.lock.before-intent"
AT_WORK = "run.generate.before-intent"
WITH_LEARNER = "run.sync.before-intent"


class TwoHostsCase(LabCase):
    """dh1 and dh2 are members, and both are asked for a node."""

    lab_options = {"hosts": 5, "members": 2, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def begin(self, host, node, point):
        """The job, which waits at the point."""
        self.wait_at(point, host)
        done = self.dhetcd("--no-block", "add", address(node), host=host)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.wait(f"{point} is reached", lambda: self.is_reached(host), 60)
        return self.newest_job(host)["job"]

    def told(self, job, host):
        return "\n".join(str(e["MESSAGE"]) for e in self.journal(job, host))

    def end(self, job, host, expect):
        done = self.dhetcd("watch", "--quiet", job, host=host)
        self.assertEqual(done.returncode, expect, self.told(job, host))


class TwoHosts(TwoHostsCase):
    seconds, independent = 60, True

    def voters(self):
        return [m["name"] for m in self.lab.members()["members"]]

    def test_1_changed_since_the_preflight(self):
        """The other job ends between this one's preflight and its lock: it looks again, and adds its node beside."""
        job = self.begin("dh2", 4, LOCK)
        self.add(address(3))
        self.disarm("dh2")
        self.end(job, "dh2", SUCCEEDED)
        self.assertIn("The cluster is examined again", self.told(job, "dh2"))
        self.assert_voters(4)
        self.assert_nothing_left()

    def test_2_taken_out_since_the_preflight(self):
        """A member of the plan is none any more: the job is refused, and that host is not locked."""
        if len(self.voters()) == 2:
            self.add(address(4), host="dh2")
        before = len(self.voters())
        job = self.begin("dh1", 5, LOCK)
        added = self.newest_job("dh2")["job"]
        done = self.dhetcd("rollback", "--yes", added, host="dh2")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.disarm()
        self.end(job, "dh1", REFUSED)
        self.assertIn(f"{address(4)} was removed from the cluster in the meantime", self.job(job)["text"])
        self.assert_voters(before - 1)
        self.assert_nothing_left()

    def test_3_the_same_node(self):
        """While dh1's job is at work dh2's is refused or waits, as asked for; rolled back, it leaves the node to dh2's."""
        before = len(self.voters())
        first = self.begin("dh1", 5, WITH_LEARNER)
        held = f"is locked by job {first} of {address(1)}. For details, run on {address(1)}: dhetcd show {first}"
        refused = self.dhetcd("add", "--no-wait", address(5), host="dh2")
        self.assertEqual(refused.returncode, REFUSED, refused.stdout + refused.stderr)
        self.assertIn(f"this host {held}", refused.stdout + refused.stderr)
        planned = self.dhetcd("plan", address(5), host="dh2")
        self.assertEqual(planned.returncode, REFUSED, planned.stdout + planned.stderr)
        self.assertIn(held.replace(". For", "\n  Next: For"), planned.stdout + planned.stderr)
        self.assertNotIn("member remove", planned.stdout + planned.stderr)

        second = self.dhetcd("--no-block", "add", address(5), host="dh2").stdout.split()[-1]
        self.wait("it waits", lambda: f": this host {held}" in self.told(second, "dh2"), 60)
        self.assertEqual(self.dhetcd("cancel", first).returncode, 0)
        self.disarm()
        self.end(first, "dh1", ROLLED_BACK)
        self.end(second, "dh2", SUCCEEDED)
        self.assert_voters(before + 1)
        self.assert_nothing_left()


class GrowBesideARunningJob(TwoHostsCase):
    seconds = 60
    lab_options = {**TwoHostsCase.lab_options, "hosts": 3}

    def test_the_installer_waits_for_the_lock(self):
        self.lab.write("dh1", f"{INSTALLER}/cluster.cnf", cluster_cnf(self.lab.hosts[:2]))
        self.wait_at("run.lock.applied", "dh2")
        other = self.dhetcd("defrag", "--yes", "--force", "--no-block", host="dh2").stdout.split()[-1]
        self.wait("the hosts are locked", lambda: self.is_reached("dh2"), 60)
        call = ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Host"]
        self.lab.exec("dh3", [*call, "Lock", "s", json.dumps({"job": "0badcafe", "coordinator": address(9)})])

        job = self.dhetcd("grow", "--no-block", f"--installer-dir={INSTALLER}", address(3)).stdout.split()[-1]
        self.wait("it waits", lambda: f"is locked by job {other}" in self.told(job, "dh1"), 60)
        self.disarm("dh2")
        self.end(other, "dh2", SUCCEEDED)
        self.wait("it waits for the new node", lambda: "is locked by job 0badcafe" in self.told(job, "dh1"), 60)
        self.assertEqual(self.lab.installer_runs(), 0)

        self.lab.exec("dh3", [*call, "Unlock", "s", "0badcafe"])
        self.end(job, "dh1", SUCCEEDED)
        self.assert_voters(3)


class BesideARunningJob(TwoHostsCase):
    lab_options = {**TwoHostsCase.lab_options, "hosts": 4}

    def test_plans_say_that_they_would_wait(self):
        job = self.begin("dh1", 3, "run.backup.before-intent")
        for options, code, outlook in (([], SUCCEEDED, "wait for its turn"), (["--no-wait"], BUSY, "be refused")):
            done = self.dhetcd("plan", *options, address(4))
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
            self.assertIn(f"Job {job} is running, so this one would {outlook}", done.stdout)

        done = self.dhetcd("plan", address(4), host="dh2")
        self.assertIn(f"is locked by job {job} of {address(1)}, so this job would wait", done.stdout + done.stderr)

        done = self.dhetcd("cancel", job, "--json=short", host="dh2")
        self.assertEqual([(entry["host"], entry["command"]) for entry in json.loads(done.stdout)["next"]],
                         [(address(1), f"dhetcd show {job}")])
        self.disarm()
        self.end(job, "dh1", SUCCEEDED)
