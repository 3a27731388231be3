# SPDX-License-Identifier: LGPL-2.1-or-later
"""A rescue after a power cut, with an etcd whose force-new-cluster then drops writes from the log (etcd#14009)."""

import json
import os
import signal
import threading
import time

from dhlab import by_hand
from dhlab.client import Client
from dhlab.run import run
from support import REFUSED, SUCCEEDED, LabCase, address

CONFIG = "/etc/etcd/dh/latest/config.yaml"
YES = "--yes-i-lose-quorum"


class PowerCut(LabCase):
    """Each test gets its own lab. Run this with `run-tests --etcd 3.4.23` too."""

    seconds, independent = 80, True
    lab_options = {"hosts": 3, "members": 2, "keys": 20, "switches": {"ca": "same"}}

    @classmethod
    def setUpClass(cls):
        pass

    @classmethod
    def tearDownClass(cls):
        pass

    def setUp(self):
        self.new_lab()
        self.addCleanup(lambda: self.lab.down())

    def cut_power(self):
        """Only dh1 comes back. Its boot does not finish, because etcd waits for a quorum."""
        time.sleep(1)  # etcd commits its database every 100 ms.
        self.lab.cut_power("dh1")
        self.lab.cut_power("dh2")
        self.lab.boot("dh1", wait=False)
        self.wait("dh1 answers", self.lab.host("dh1").reachable)
        self.wait("dhetcd answers", lambda: self.dhetcd("list").returncode == 0)

    def rescue(self, expect=SUCCEEDED):
        done = self.dhetcd("rescue", YES)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return json.loads(self.dhetcd("show", "--json=short", self.newest_job()["job"]).stdout)

    def count_lines(self):
        return [line for line in self.lab.read("dh1", CONFIG).splitlines() if line.startswith("snapshot-count")]

    def assert_new_member_has(self, prefix, count):
        self.add(address(3))
        keys = self.lab.etcdctl("dh1", "get", "--prefix", "--keys-only", prefix, endpoints=f"https://{address(3)}:2379")
        self.assertEqual(len(keys.stdout.split()), count)

    def rescue_and_add(self):
        before = self.count_lines()
        self.lab.etcdctl("dh1", "put", "/last-write", "precious")
        self.cut_power()
        self.rescue()
        self.assertEqual(self.count_lines(), before)
        self.assert_new_member_has("/last-write", 1)

    def test_a_later_member_has_the_last_write(self):
        self.assertEqual(self.count_lines(), ["snapshot-count: 10000"])
        self.rescue_and_add()

    def test_a_missing_snapshot_count_stays_missing(self):
        self.lab.exec("dh1", ["sed", "-i", "/^snapshot-count:/d", CONFIG])
        self.rescue_and_add()

    def test_a_member_with_a_raft_snapshot_is_not_restarted_for_another(self):
        for count in (1, 10000):
            self.lab.exec("dh1", ["sed", "-i", f"s/^snapshot-count:.*/snapshot-count: {count}/", CONFIG])
            self.lab.exec("dh1", ["systemctl", "restart", "dh-etcd"])
        self.lab.wait_healthy(2)
        self.rescue_and_add()
        rescue = next(job["job"] for job in map(json.loads, self.job_files("dh1")) if job["kind"] == "rescue")
        steps = json.loads(self.dhetcd("show", "--json=short", rescue).stdout)["steps"]
        self.assertEqual([step["state"] for step in steps if step["step"] == "rescue-raft"], ["skipped"])

    def write_at_once(self, count):
        """The leader dh1 logs the writes while dh2 is paused, and commits them later. etcd does not sync a new commit
        index by itself, so a power cut then leaves the database that many entries ahead of the log."""
        own = next(int(m["ID"]) for m in self.lab.members()["members"] if address(1) in m["peerURLs"][0])
        self.lab.etcdctl("dh1", "move-leader", f"{own:x}", endpoints=f"https://{address(2)}:2379", check=False)
        clients = [Client(self.lab) for _ in range(count)]
        for client in clients:
            client.connect(timeout=10, first=self.lab.hosts[0])
            self.addCleanup(client.close)

        follower = self.etcd_pid("dh2")
        writes = [threading.Thread(target=client.put, args=(f"/gap/{n}", "x")) for n, client in enumerate(clients)]
        os.kill(follower, signal.SIGSTOP)
        for write in writes:
            write.start()
        time.sleep(0.5)  # This is less than the election timeout.
        os.kill(follower, signal.SIGCONT)
        for write in writes:
            write.join()

    def etcd_pid(self, host):
        """Returns the ID that the process has on this machine. A signal through the lab would take too long."""
        return int(run(["pgrep", "-x", "etcd", "--ns", str(self.lab.host(host).init_pid()), "--nslist", "pid"]).stdout)

    def test_a_database_far_ahead_of_the_log_is_rescued_by_the_advised_commands(self):
        self.write_at_once(30)
        self.cut_power()
        commands = [step["command"] for step in self.rescue(expect=REFUSED)["next"]]
        self.assertIn("--from-snapshot=", commands[-1])
        for command in commands:
            by_hand.sh(self.lab, "dh1", command)
        self.assert_new_member_has("/gap/", 30)
