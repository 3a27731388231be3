# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd defrag: the databases shrink, one stopped member at a time, and no write is lost."""

import json
import os

from dhlab import odd
from dhlab.client import Client
from support import REFUSED, ROLLED_BACK, SUCCEEDED, LabCase, address, members, states

MIB = 1 << 20
CONFIG = "/etc/etcd/dh/latest/config.yaml"
FAILED = 1


class DefragCase(LabCase):
    def cluster(self):
        return json.loads(self.dhetcd("--json=short", "cluster").stdout)

    def sizes(self):
        return {m["address"]: m["db_size"] for m in self.cluster()["members"] if m["answers"]}

    def write_history(self, mib):
        """Overwrites one key until so much history is there."""
        client = Client(self.lab)
        self.addCleanup(client.close)
        for _ in range(mib * MIB // 50_000):
            client.put("/bloat", os.urandom(25_000).hex(), timeout=30)

    def revision(self):
        return json.loads(self.lab.etcdctl("dh1", "get", "/none", "-w", "json").stdout)["header"]["revision"]

    def bloat(self, mib):
        """Leaves so much unused space in every database. etcd counts it only after further writes."""
        self.write_history(mib)
        self.lab.etcdctl("dh1", "compact", "--physical", str(self.revision()))

        def is_counted():
            self.lab.etcdctl("dh1", "put", "/tick", "tock")
            return all(m["db_size_in_use"] < m["db_size"] // 4 for m in self.cluster()["members"] if m["answers"])
        self.wait("the space counts as unused", is_counted, 60)

    def defrag(self, *options, expect=SUCCEEDED):
        """Returns what it printed, and the job."""
        done = self.dhetcd("defrag", "--yes", *options)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        job = self.newest_job()["job"]
        self.assert_levels(job, "dh1")
        return done.stdout + done.stderr, json.loads(self.dhetcd("--json=short", "show", job).stdout)

    def assert_no_copy(self):
        for host in self.lab.hosts:
            self.assertEqual(list(host.path("/var/lib/etcd/dh").glob("*/.dhetcd-*")), [], host.name)


class DefragThree(DefragCase):
    seconds = 35
    lab_options = {"hosts": 3, "members": 3, "keys": 300}

    def test_1_little_to_gain(self):
        done = self.dhetcd("defrag")
        self.assertEqual((done.returncode, self.job_files("dh1")), (REFUSED, []))
        self.assertIn("Use --yes", done.stderr)

        started = [self.etcd_started(h.name) for h in self.lab.hosts]
        said, job = self.defrag()
        self.assertIn("nothing was changed", said)
        self.assertNotIn("--compact", said)
        self.assertEqual({s["state"] for s in job["steps"][1:]}, {"skipped"})
        self.assertEqual([self.etcd_started(h.name) for h in self.lab.hosts], started)

    def test_2_shrinks(self):
        self.bloat(40)
        found = json.loads(self.dhetcd("--json=short", "doctor").stdout)
        self.assertEqual([f["command"] for f in found if f["id"] == "database-fragmented"], ["dhetcd defrag"] * 3)
        plan = self.dhetcd("plan", "defrag").stdout
        self.assertIn("No etcd outage is expected", plan)
        self.assertIn("To start the job, run: dhetcd defrag\n", plan)

        old = self.revision()
        leader = next(m["address"] for m in self.cluster()["members"] if m["role"] == "leader")
        before, list_before = states(self.lab), members(self.lab)
        with self.lab.writer() as writer:
            said, job = self.defrag()
        writer.check(expect_writes=20)

        self.assertIn("defragmented 3 of 3 members", said)
        self.assertIn(f"moving the leader from {leader}", said)
        self.assertEqual([(r["host"] == leader, r["outage"]) for r in job["restarts"]],
                         [(False, False)] * 2 + [(True, False)])
        self.assertTrue(job["backup"]["sha256"])
        self.assertLess(max(self.sizes().values()), 4 * MIB)
        self.lab.etcdctl("dh1", "get", "/tick", f"--rev={old}")  # the history is kept
        self.assert_unchanged(before, list_before)
        self.assert_no_copy()

    def test_3_etcdutl_spoils_the_copy(self):
        """Here it loses the data: the member starts again with its old database."""
        script = ('#!/bin/sh\n[ "$1" != defrag ] || exec cp /opt/empty.db "$3/member/snap/db"\n'
                  'exec /opt/etcdutl "$@"\n')
        self.lab.exec("dh2", ["sh", "-ec", "mv /usr/bin/etcdutl /opt/; mkdir /tmp/none; "
                              "timeout 2 etcd --data-dir /tmp/none --listen-client-urls http://127.0.0.1:1379 "
                              "--advertise-client-urls http://127.0.0.1:1379 --listen-peer-urls http://127.0.0.1:1380 "
                              "2>/dev/null || true; install -m 0644 /tmp/none/member/snap/db /opt/empty.db"])
        self.addCleanup(self.lab.exec, "dh2", ["mv", "/opt/etcdutl", "/usr/bin/"])
        self.lab.write("dh2", "/usr/bin/etcdutl", script, 0o755)
        before, list_before = states(self.lab), members(self.lab)
        with self.lab.writer() as writer:
            said, _ = self.defrag("--force", expect=ROLLED_BACK)
        writer.check()
        self.assertIn("the defragmented copy has different data", said)
        self.lab.wait_healthy(3)
        self.assert_unchanged(before, list_before)
        self.assert_no_copy()

    def test_4_dead_member(self):
        self.lab.exec("dh3", ["systemctl", "stop", "dh-etcd"])
        self.addCleanup(self.lab.exec, "dh3", ["systemctl", "start", "dh-etcd"])
        self.wait("the others have a leader", lambda: self.cluster()["working_voters"] == 2, 30)
        started = [self.etcd_started(h) for h in ("dh1", "dh2")]
        said, _ = self.defrag("--force", expect=REFUSED)
        self.assertRegex(said, f"none can be stopped.*dhetcd remove {address(3)}")
        self.assertEqual([self.etcd_started(h) for h in ("dh1", "dh2")], started)


class DefragAlone(DefragCase):
    seconds = 40
    lab_options = {"hosts": 1, "members": 1, "keys": 300}

    def test_nospace(self):
        self.write_history(20)
        with self.lab.writer() as writer:
            self.lab.exec("dh1", ["tee", "--append", CONFIG], input=f"quota-backend-bytes: {16 * MIB}\n")
            self.lab.exec("dh1", ["systemctl", "restart", "dh-etcd"])
            self.wait("a write raises the alarm", lambda: self.cluster()["alarms"], 30)
            self.assertIn("dhetcd defrag --compact", self.dhetcd("cluster").stdout)
            plan = self.dhetcd("plan", "defrag").stdout
            self.assertIn("Writes pause for up to", plan)
            self.assertIn("dhetcd defrag --compact", plan)

            said, job = self.defrag(expect=FAILED)
            self.assertEqual(job["state"], "failed")
            self.assertRegex(said, r"Cause: the alarm NOSPACE stays(.*\n)+ +1\. Fix the cause.*dhetcd defrag --compact")
            self.assert_nothing_left()

            said, _ = self.defrag("--compact")
            self.assertIn("The alarm NOSPACE is cleared", said)
            written = writer.stats()["writes"]
            self.wait("clients write again", lambda: writer.stats()["writes"] > written, 30)
        writer.check()
        self.assertEqual(self.dhetcd("cluster").returncode, SUCCEEDED)
        self.assertLess(self.sizes()[address(1)], 4 * MIB)


class DefragAlarm(DefragCase):
    seconds, independent = 25, True
    lab_options = {"hosts": 3, "members": 3, "keys": 30}

    def test_of_a_member_that_does_not_answer(self):
        """Nobody knows whether that member's database is still full."""
        odd.Scene(self.lab, self.lab.hosts, self.lab.host("dh3")).raise_alarm(odd.NOSPACE)
        self.lab.exec("dh3", ["systemctl", "stop", "dh-etcd"])
        self.wait("the others have a leader", lambda: self.cluster()["working_voters"] == 2, 30)
        self.assertIn(f"{address(3)} raised the alarm, and does not answer", self.defrag(expect=FAILED)[0])
        self.assertTrue(self.cluster()["alarms"])

        self.lab.exec("dh3", ["systemctl", "start", "dh-etcd"])
        self.wait("it is back", lambda: self.cluster()["working_voters"] == 3, 30)
        self.assertIn("The alarm NOSPACE is cleared", self.defrag()[0])
        self.lab.etcdctl("dh3", "put", "/after", "the alarm")


class DefragFive(DefragCase):
    seconds = 70
    lab_options = {"hosts": 5, "members": 5, "keys": 300}

    def test_one_is_dead(self):
        self.write_history(8)
        self.lab.cut_power("dh4")
        self.wait("the others have a leader", lambda: self.cluster()["working_voters"] == 4, 60)
        with self.lab.writer() as writer:
            said, job = self.defrag("--compact")
        writer.check(expect_writes=20)
        self.assertIn("defragmented 4 of 5 members", said)
        self.assertEqual([r["outage"] for r in job["restarts"]], [False] * 4)
        self.assertLess(max(self.sizes().values()), 4 * MIB)
        self.lab.boot("dh4")
        self.lab.wait_healthy(5)
        self.assert_nothing_left()


class DefragOldest(DefragCase):
    """etcd 3.4 has no etcdutl: its etcdctl works on the copy."""

    seconds = 45
    lab_options = {"hosts": 3, "members": 3, "keys": 300, "suite": "bookworm"}

    def test_shrinks(self):
        self.write_history(8)
        with self.lab.writer() as writer:
            said, job = self.defrag("--compact")
        writer.check(expect_writes=20)
        self.assertIn("defragmented 3 of 3 members", said)
        self.assertEqual([r["outage"] for r in job["restarts"]], [False] * 3)
        self.assertLess(max(self.sizes().values()), 4 * MIB)
        self.assert_no_copy()


class DefragOn3530(DefragOldest):
    """etcd 3.5.30."""

    lab_options = {"hosts": 3, "members": 3, "keys": 300, "etcd_version": "3.5.30"}
