# SPDX-License-Identifier: LGPL-2.1-or-later
"""A learner that has applied the leader's snapshot and does not serve yet is restarted once."""

import json
import re

from fixtures.installations import shaped
from support import OLDEST, SUCCEEDED, LabCase, address

CONFIG = "/etc/etcd/dh/latest/config.yaml"
ATTEMPTS = 6  # about one learner in five serves at once
DEPENDENT = "[Unit]\nPartOf=dh-etcd.service\n[Service]\nExecStart=/usr/bin/tail -f /dev/null\n"


class LearnerRestart(LabCase):
    seconds, independent = 40, True
    lab_options = {"hosts": 2, "members": 1, "keys": 300, "switches": {"ca": "same"}}

    def setUp(self):
        """After a start, etcd has only the entries since its last snapshot, as if it had compacted its log."""
        for count in (1, 10000):
            self.lab.exec("dh1", ["sed", "-i", f"s/^snapshot-count:.*/snapshot-count: {count}/", CONFIG])
            self.lab.exec("dh1", ["systemctl", "restart", "dh-etcd"])
            self.lab.wait_healthy(1)  # With Type=simple, the restart returns before etcd serves.
            self.lab.etcdctl("dh1", "put", "/tick", "tock")

    def add_and_roll_back(self):
        """Returns what each process of the new etcd has logged."""
        with self.lab.writer() as writer:
            self.add(address(2))
        writer.check()
        self.assert_voters(2)
        job, logs = self.newest_job(), {}
        since = f"--since=@{job['queued_usec'] / 1e6:.6f}"
        lines = self.lab.journal("dh2", since, "--all", "-o", "json", "_SYSTEMD_UNIT=dh-etcd.service").splitlines()
        for entry in map(json.loads, lines):
            logs[entry["_PID"]] = logs.get(entry["_PID"], "") + f"{entry['MESSAGE']}\n"
        said = self.lab.journal("dh2", since, "-o", "short-precise")
        print(*re.findall(r"(?m)^.*(?:St\w+ dh-etcd|appl\w+ (?:incoming )?snapshot|restarting it)", said),
              sep="\n")
        self.assertEqual(said.count("restarting it once"), len(logs) - 1)
        self.assertNotIn("dh-etcd did not come up", said)

        done = self.dhetcd("rollback", "--yes", job["job"])
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        return list(logs.values())

    def test_restarted_once(self):
        for _ in range(ATTEMPTS):
            first, *later = self.add_and_roll_back()
            self.assertRegex(first, "applied snapshot|finished applying incoming snapshot")
            if later:
                break
        self.assertEqual(len(later), 1)
        self.assertIn("published local member", later[0])
        self.assertNotIn("failed to publish", first + later[0])

    def test_not_beside_a_dependent_unit(self):
        self.lab.write("dh2", "/run/systemd/system/site.service", DEPENDENT)
        self.lab.exec("dh2", ["systemctl", "start", "site"])
        self.addCleanup(self.lab.exec, "dh2", ["systemctl", "stop", "site"])
        self.assertEqual(len(self.add_and_roll_back()), 1)


class LearnerRestartOldest(LearnerRestart):
    lab_options = {**LearnerRestart.lab_options, **OLDEST}


class SimpleLearnerRestart(LearnerRestart):
    lab_options = shaped(LearnerRestart.lab_options, unit_type="simple")
    test_not_beside_a_dependent_unit = None
