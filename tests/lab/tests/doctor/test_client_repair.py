# SPDX-License-Identifier: LGPL-2.1-or-later
"""`doctor --fix` reports a removed member as gone from the client directories only if it is."""

import json

from support import SUCCEEDED, At, LabCase, address

CLIENTS = "/etc/sysconfig/deephaven/etcd/client"
ENDPOINTS = f"{CLIENTS}/reports/endpoints"
SURVEY = "/usr/libexec/dhetcd/dhetcd-survey"


class ClientRepair(LabCase):
    seconds = 60
    lab_options = {"hosts": 2, "members": 2, "keys": 10, "meson_options": ["-Dfailpoints=true"]}

    def repair(self) -> str:
        self.dhetcd("doctor", "--fix")
        job = self.newest_job()
        self.assertEqual(job["kind"], "repair")
        return job["state"]

    def repair_without_second_survey(self) -> str:
        fault = At(self, "run.repair-verify.after-intent", lambda: self.lab.exec("dh1", ["chmod", "a-x", SURVEY]))
        state = self.repair()
        fault.done()
        self.lab.exec("dh1", ["chmod", "a+x", SURVEY])
        return state

    def test_linked_file_and_unknown_endpoint(self):
        self.lab.exec("dh1", ["cp", "-aL", f"{CLIENTS}/root", "/srv/reports"])
        self.assertEqual(self.dhetcd("remove", "--yes", address(2)).returncode, SUCCEEDED)

        self.lab.exec("dh1", ["cp", "-a", "/srv/reports", CLIENTS])
        # dhetcd does not write through a link into the member's own directory.
        self.lab.exec("dh1", ["mv", ENDPOINTS, "/etc/etcd/dh/latest/endpoints"])
        self.lab.exec("dh1", ["ln", "-s", "/etc/etcd/dh/latest/endpoints", ENDPOINTS])
        self.assertEqual(self.repair(), "rolled-back")
        self.assertIn(address(2), self.lab.read("dh1", ENDPOINTS))

        self.lab.exec("dh1", ["rm", ENDPOINTS])
        self.lab.write("dh1", ENDPOINTS, ",".join(f"https://{address(n)}:2379" for n in (1, 2, 9)) + "\n")
        self.assertEqual(self.repair_without_second_survey(), "rolled-back")
        self.assertIn(address(2), self.lab.read("dh1", ENDPOINTS))
        self.assertEqual(self.repair(), "succeeded")
        self.assertEqual([n for n in (1, 2, 9) if address(n) in self.lab.read("dh1", ENDPOINTS)], [1, 9])
        findings = json.loads(self.dhetcd("doctor", "--json=short").stdout)
        self.assertIn("client-left-over", [finding["id"] for finding in findings])
