# SPDX-License-Identifier: LGPL-2.1-or-later
"""Release 1.7.0 does not record whether the first phase of a renewal has created a new CA."""

import json
import unittest

from support import address
from test_whole_night import INFRA
from upgrade import UpgradeCase


class FirstPhaseOf170(UpgradeCase):
    release = "1.7.0"
    packages = (release, "present")
    seconds = 90
    lab_options = {"hosts": 2, "members": 2, "keys": 30, "dhetcd": False, "switches": {"ca": "new", "monit": "unit"}}

    def findings(self):
        doctor = self.dhetcd("doctor", "--json=short")
        return {f["host"]: f for f in json.loads(doctor.stdout) if f["id"] == "restart-needed"}

    def restart(self, host, finding):
        old = self.lab.processes()[host]
        self.lab.exec(host, ["sh", "-ec", finding["command"]])
        self.wait("the processes have restarted",
                  lambda: all(self.lab.processes()[host].get(name, pid) != pid for name, pid in old.items()))
        self.lab.wait_processes()

    def test_renewal_is_completed(self):
        self.ok("renew", "--yes", "--first-phase")

        self.upgrade("dh1")
        self.assertEqual({host: f["severity"] for host, f in self.findings().items()},
                         {address(1): "note", address(2): "note"})
        self.upgrade("dh2")
        self.restart("dh2", self.findings()[address(2)])
        self.assertEqual(list(self.findings()), [address(1)])
        self.assertIn(INFRA[0], self.ask("plan", "renew", "--continue")["cuts_off"])

        job = self.ask("renew", "--yes", "--continue")
        self.lab.check_clients()
        self.assertEqual([(row["host"], row["name"], row["condition"]) for row in job["deephaven"]["needs_restart"]],
                         [(address(1), name, "new-ca") for name in INFRA])
        self.assertEqual({host: f["severity"] for host, f in self.findings().items()}, {address(1): "warning"})

        self.restart("dh1", self.findings()[address(1)])
        self.assertEqual(self.findings(), {})


if __name__ == "__main__":
    unittest.main()
