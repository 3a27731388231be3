# SPDX-License-Identifier: LGPL-2.1-or-later
"""What the tests of the cluster's history share."""

import json

from support import CONF, SUCCEEDED, At, LabCase

HISTORY = "/var/lib/dhetcd/history.jsonl"
KEY = "/etc/dhetcd/ssh/id_ed25519"
CTL = "/usr/illumon/latest/bin/etcdctl.sh"
LOCK = "/var/lib/dhetcd/host/lock.json"
ENDPOINTS = "/etc/sysconfig/deephaven/etcd/client/schema/endpoints"
QUICK = "[job]\nStepTimeoutSec=40\n[recover]\nBudgetSec=5\nRetryBudgetSec=5\n[ssh]\nConnectTimeoutSec=5\n"
BUILD = {"keys": 100, "meson_options": ["-Dfailpoints=true"]}


class HistoryCase(LabCase):
    clients_work = False  # while hosts are off, or on another side

    def said(self, *argv, expect=SUCCEEDED, host="dh1"):
        done = self.dhetcd(*argv, host=host)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def do(self, *argv, host="dh1"):
        """Runs a job, and returns its ID."""
        self.said(*argv, host=host)
        return self.newest_job(host)["job"]

    def history(self, host="dh1"):
        return json.loads(self.said("history", "--json=short", host=host))

    def findings(self, wanted, host="dh1"):
        return [f for f in json.loads(self.dhetcd("doctor", "--json=short", host=host).stdout) if f["id"] == wanted]

    def state(self, host):
        path = self.lab.host(host).path("/var/lib/dhetcd/history-state.json")
        return json.loads(path.read_text()) if path.exists() else {}

    def off(self, *hosts):
        for host in hosts:
            self.lab.cut_power(host)

    def on(self, *hosts):
        for host in hosts:
            self.lab.boot(host, wait=False)
        for host in hosts:
            self.wait(f"{host} is up", lambda at=self.lab.host(host): at.init_pid() and at.reachable())

    def unit(self, host):
        return [self.lab.exec(host, ["systemctl", verb, "dh-etcd"], check=False).stdout.strip()
                for verb in ("is-active", "is-enabled")]

    def put(self, host, value):
        self.wait(f"{host} takes a write",
                  lambda: not self.lab.etcdctl(host, "put", "/k", value, check=False).returncode)

    def get(self, host):
        """Through the host's own client folder."""
        return self.lab.exec(host, [CTL, "get", "--print-value-only", "/k"]).stdout.strip()

    def wait_retired(self, *hosts):
        for host in hosts:
            at = self.lab.host(host)
            self.wait(f"{host} has left", lambda at=at: at.address not in self.lab.read(at.name, ENDPOINTS)
                      and not at.path(LOCK).exists() and not self.state(at.name).get("behind"))
            self.assertEqual(self.unit(host), ["inactive", "disabled"])
            self.assertTrue(list(at.path("/var/lib/etcd/dh").glob("*.remove-stop*/member/snap/db")), "its data is kept")

    def wait_split(self, *hosts):
        for host in hosts:
            self.wait(f"{host} knows of the split", lambda host=host: self.state(host).get("rivals"))

    def interrupt(self, point, argv, *hosts):
        """The hosts lose power while the job of dh1 is at the point. Returns the job."""
        cut = At(self, point, lambda: self.off(*hosts))
        job = self.do(*argv, "--yes", "--no-block")
        cut.join(300)
        cut.done()
        return job


class SequenceCase(HistoryCase):
    """Each test uses its lab up."""

    seconds, independent = 90, True
    lab_options = {"hosts": 3, "members": 3, **BUILD}
    used = False

    def setUp(self):
        if type(self).used:
            self.new_lab()
        type(self).used = True
        for host in self.lab.hosts:
            self.lab.write(host.name, CONF, QUICK)

    def restore_alone(self, host="dh1", others=("dh2", "dh3")):
        backup = self.do("backup", host=host)
        self.off(*others)
        return self.do("restore", "--yes", "--others-are-off", backup, host=host)

    def split(self, restored="dh1", old=("dh2", "dh3")):
        """One host serves a restored cluster. The old members serve too, and have no entry of their own."""
        self.restore_alone(restored, old)
        self.off(restored)
        self.on(*old)
        self.put(old[0], "precious")
        self.wait(f"{old[0]} has noticed", lambda: self.state(old[0]).get("served_without"))
        self.on(restored)
        self.wait_split(restored, *old)
