# SPDX-License-Identifier: LGPL-2.1-or-later
"""A learner is compared with the leader before its promotion."""

import json
import re
import threading
import time

from dhlab import by_hand, grpc
from dhlab.client import Client
from dhlab.grpc import field
from support import ROLLED_BACK, LabCase, RealHostCase, address, members

CONFIG = "/etc/etcd/dh/latest/config.yaml"


class ForcedCase(LabCase):
    """After a power cut, force-new-cluster keeps the last write in the database but not in the log (etcd#14009)."""

    seconds = 90
    lab_options = {"hosts": 3, "members": 2, "keys": 20, "etcd_version": "3.5.16", "switches": {"ca": "same"}}

    def start_once_with(self, line):
        key = line.partition(":")[0]
        by_hand.sh(self.lab, "dh1", f"cp {CONFIG} /root/config && sed -i '/^{key}:/d' {CONFIG} && "
                   f"echo '{line}' >>{CONFIG} && systemctl restart dh-etcd && "
                   f"cat /root/config >{CONFIG} && systemctl restart dh-etcd")

    def drop_from_log(self, *change):
        self.lab.etcdctl("dh1", *change)
        time.sleep(1)  # etcd commits its database every 100 ms.
        self.lab.cut_power("dh1")
        self.lab.cut_power("dh2")
        self.lab.boot("dh1", wait=False)
        self.wait("dh1 answers", self.lab.host("dh1").reachable)
        self.start_once_with("force-new-cluster: true")
        self.clients_work = False  # They still list dh2.


class ForcedByHand(ForcedCase):
    change, difference = ("put", "/last-write", "precious"), "a test write has revision"
    query, answer = ("get", "/last-write"), "precious"

    def test_the_addition_is_rolled_back_and_succeeds_after_the_advice(self):
        self.drop_from_log(*self.change)
        before = members(self.lab)
        said = " ".join(self.add(address(3), expect=ROLLED_BACK).split())
        self.assertIn(self.difference, said)
        self.assertEqual(members(self.lab), before)
        steps = {line.get("DHETCD_STEP") for line in self.journal(self.newest_job()["job"])}
        self.assertIn("sync", steps)
        self.assertNotIn("promote", steps)
        self.assertEqual(self.lab.etcdctl("dh1", "get", "--prefix", "dhetcd/").stdout, "")

        self.start_once_with(re.search(r"snapshot-count: \d+", said)[0])
        self.add(address(3))
        read = self.lab.etcdctl("dh1", *self.query, endpoints=f"https://{address(3)}:2379")
        self.assertIn(self.answer, read.stdout)


class LostLease(ForcedByHand):
    """The last write has no key, so only the database files show it."""

    change, difference = ("lease", "grant", "3600"), "the lease"
    query, answer = ("lease", "list"), "found 1 leases"


class LostUser(ForcedCase):
    def test_the_doctor_finds_a_voter_that_was_added_by_hand(self):
        self.drop_from_log("user", "add", "late", "--no-password")
        by_hand.add_by_docs(self.lab, "dh1", "dh3")
        findings = json.loads(self.dhetcd("doctor", "--json=short").stdout)
        self.assertEqual([f["evidence"] for f in findings if f["id"] == "data-differs"],
                         ["the voters have different user and role data, and no majority agrees"])


class Churn(threading.Thread):
    """Attaches keys to leases that expire, and compacts the history, as fast as etcd allows. Also changes users
    up to ten times a second."""

    def __init__(self, lab):
        super().__init__(daemon=True)
        self.client, self.stopped, self.rounds = Client(lab), threading.Event(), 0
        self.next_user, self.compacts = 0.0, True

    def run(self):
        while not self.stopped.wait(0.01):
            try:
                self.one_round()
                self.rounds += 1
            except (OSError, ValueError):  # A member is restarting.
                self.client.close()

    def one_round(self):
        lease = dict(grpc.fields(self.client.call("Lease/LeaseGrant", field(1, 2))))[2]
        answer = self.client.call("KV/Put", field(1, f"/leased/{lease}") + field(2, "x") + field(3, lease))
        revision = dict(grpc.fields(dict(grpc.fields(answer))[1]))[3]
        if self.compacts:
            self.client.call("KV/Compact", field(1, revision))
        if time.monotonic() < self.next_user:
            return
        self.next_user = time.monotonic() + 0.2
        self.client.call("Auth/UserAdd", field(1, f"user-{lease}") + field(3, field(1, 1)))  # It has no password.
        self.client.call("Auth/UserDelete", field(1, f"user-{lease}"))


class BusyCluster(RealHostCase):
    """Also run this with `run-tests --etcd`, for the oldest and the newest etcd."""

    seconds = 60
    lab_options = {"hosts": 3, "members": 1, "keys": 100, "switches": {"ca": "same"}}
    clients_work = False  # Each change of users invalidates etcdctl's login, so the clients are checked afterwards.

    def test_writes_compaction_users_and_expiring_leases_cause_no_false_alarm(self):
        churn = Churn(self.lab)
        churn.start()
        self.addCleanup(churn.join)
        self.addCleanup(churn.stopped.set)

        def leases_expire():
            granted = churn.rounds
            found = self.lab.etcdctl("dh1", "get", "--prefix", "/leased/", "--limit=1", "-w", "json").stdout
            return json.loads(found).get("count", 0) < granted

        self.wait("leases expire", leases_expire, 30)
        with self.lab.writer(name="fast", rate=0) as fast:
            rounds = churn.rounds
            summary = self.add(address(2), address(3))
            self.assertNotRegex(summary, "learner.*compared|compared.*learner")
            churn.compacts = False  # etcd cannot hash a revision that it has compacted.
            report = self.lab.exec("dh1", ["dhetcd", "doctor"], check=False, timeout=120).stdout
            self.assertIn("last good backup", report)
            self.assertNotIn("data-differs", report)
            self.assertNotIn("whether all voters have the same data", " ".join(report.split()))
            self.assertGreater(churn.rounds, rounds + 20)
            fast.stop()
            print(f"{churn.rounds - rounds} leases and compactions, and {fast.check(expect_writes=200)}")
        churn.stopped.set()
        churn.join()
        self.lab.check_clients()
        self.assert_voters(3)
        self.check_writes()
