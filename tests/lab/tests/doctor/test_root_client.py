# SPDX-License-Identifier: LGPL-2.1-or-later
"""A site whose installer leaves the etcd root client on only one member."""

import json
import re
import shlex

from fixtures.manual import ROOT_CLIENT_LOST, blocks
from fixtures.site import SiteCase
from support import REFUSED, SUCCEEDED, address

ROOT_CLIENT = "/etc/sysconfig/deephaven/etcd/client/root"
TIMERS = "systemctl enable dhetcd-backup.timer dhetcd-doctor.timer"


class OneRootClient(SiteCase):
    seconds = 150
    lab_options = {"site": True, "keys": 30,
                   "switches": {"ca": "same", "root_client": "first", "packager": "elaborate"}}

    def holders(self):
        return [host for host in ("dh1", "dh2", "dh3") if self.lab.host(host).path(ROOT_CLIENT).exists()]

    def found(self, host):
        return {f["id"]: f for f in self.findings(host)}

    def test_summary_doctor_and_timers(self):
        job = self.grow()
        self.assertEqual(self.holders(), ["dh1"])
        self.assertFalse({"nodes-lack", "members-lack", "root-client"} & {step["id"] for step in job["next_steps"]})
        line, = (line["text"] for line in job["account"] if line["label"] == "Root client")
        self.assertIn(f"only {address(1)} has", line)
        steps = self.found("dh1")["root-client-single"]["next"]

        for host in ("dh1", "dh2", "dh3"):
            self.assertIn(f"only {address(1)} has", self.found(host)["root-client-single"]["evidence"])
        missing = self.found("dh2")["root-client-missing"]
        self.assertEqual((missing["severity"], missing["where"]), ("warning", address(1)))

        done = self.dhetcd("backup", host="dh2")
        self.assertEqual(done.returncode, REFUSED)
        self.assertIn(f"such as {address(1)}", " ".join((done.stdout + done.stderr).split()))

        for host in ("dh1", "dh2"):
            self.typed(TIMERS, host)
        self.catch_mail("dh2")
        self.typed("systemctl start dhetcd-backup.service dhetcd-doctor.service; systemctl start dhetcd-outbox", "dh2")
        self.assertEqual(self.mailed("dh2").strip(), "")

        for step in steps:
            self.typed(step["command"], self.lab.host(step["host"] or "dh1").name)
        self.assertEqual(self.holders(), ["dh1", "dh2"])
        self.assertFalse({"root-client-single", "root-client-missing"} & set(self.found("dh2")))

    def test_only_holder_is_lost(self):
        self.grow()
        self.typed("systemctl start dhetcd-backup.service")
        self.lab.cut_power("dh1")

        missing = self.found("dh2")["root-client-missing"]
        self.assertEqual(missing["severity"], "error")
        self.assertNotEqual(self.lab.exec("dh2", ["systemctl", "start", "dhetcd-backup"], check=False).returncode, 0)

        refused = json.loads(self.dhetcd("remove", "--yes", "--json=short", address(1), host="dh2").stdout)
        command, = (one["command"] for one in refused["next"] if one["command"].startswith("tar "))
        self.assertTrue(missing["command"].startswith(command))
        page, heading = ROOT_CLIENT_LOST
        self.assertEqual(shlex.split(re.sub(r"/[0-9a-f]{8}/", "/ID/", command)), shlex.split(blocks(page)[heading][0]))

        self.typed(command, "dh2")
        done = self.dhetcd("remove", "--yes", address(1), host="dh2")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)

    def test_rescue_and_restore_without_the_holder(self):
        self.grow()
        self.typed("systemctl start dhetcd-backup.service")
        self.lab.cut_power("dh1")
        self.lab.cut_power("dh3")

        refused = json.loads(self.dhetcd("rescue", "--json=short", host="dh2").stdout)
        command, = (one["command"] for one in refused["next"] if one["command"].startswith("tar "))
        self.typed(command, "dh2")

        backup, = re.findall(r"/([0-9a-f]{8})/", command)
        for job in (["rescue", "--yes-i-lose-quorum"], ["restore", "--yes", backup]):
            done = self.dhetcd(*job, host="dh2", timeout=600)
            self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.lab.check_clients("dh2")
