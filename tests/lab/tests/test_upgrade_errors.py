# SPDX-License-Identifier: LGPL-2.1-or-later
"""Release 1.6.0 stores and sends an error as one text. Its causes and commands survive in both directions."""

import unittest

from support import REFUSED, ROLLED_BACK, SUCCEEDED, address
from upgrade import SHAPE, UpgradeCase, holding

SCRIPT = "enable_dh_etcd_systemd"


class MixedErrorsCase(UpgradeCase):
    release = "1.6.0"
    packages = (release, "present")
    seconds = 60
    lab_options = {"hosts": 2, "members": 1, "keys": 30, **SHAPE}

    def install_on_node(self, old):
        if old:
            self.downgrade(self.lab.host("dh2"))
        else:
            self.upgrade("dh2")
        self.lab.exec("dh2", ["systemctl", "restart", "dhetcdd"])

    def add_mixed(self, node_is_old, expect):
        """Preflight refuses different versions, so the node changes its version while the job runs."""
        self.install_on_node(old=not node_is_old)
        with holding(self.lab, "dh1", "*-generate-*") as is_held:
            job = self.ask("add", "--no-block", address(2))["job"]
            self.wait("the job has passed its preflight", is_held)
            self.install_on_node(old=node_is_old)
        return self.ask("watch", job, expect=expect)

    def check_failure_and_addition(self, node_is_old):
        self.lab.break_script("dh2", SCRIPT, "fail")
        job = self.add_mixed(node_is_old, ROLLED_BACK)
        self.assertRegex(job["cause"], rf"^start: {address(2)}: .*{SCRIPT}.sh failed \(exit-code, status 3\)$")
        self.assertEqual([(one["host"], one["command"]) for one in job["next"]],
                         [(address(2), f"journalctl DHETCD_JOB={job['job']}")])
        self.assertEqual(job["problem"]["evidence"][0]["host"], address(2))
        self.assertRegex(self.ok("show", job["job"]), f"on {address(2)}.*: journalctl DHETCD_JOB={job['job']}")

        self.lab.fix("dh2")
        self.add_mixed(node_is_old, SUCCEEDED)
        self.assert_voters(2)


class ErrorsOf160(MixedErrorsCase):
    def test_old_node(self):
        self.upgrade("dh1")
        self.check_failure_and_addition(node_is_old=True)


class ErrorsFor160(MixedErrorsCase):
    def test_old_coordinator_and_its_stored_jobs(self):
        refused = self.ask("add", "10.128.1.98", "10.128.1.99", expect=REFUSED)
        self.assertEqual(len(refused["causes"]), 2)
        self.check_failure_and_addition(node_is_old=False)

        before = [self.ask("show", job) for job in self.listed()]
        self.upgrade()
        for old in before:
            new = self.ask("show", old["job"])
            for field in ("text", "cause", "causes", "next", "problem"):
                self.assert_contains(new.get(field), old.get(field), field)


if __name__ == "__main__":
    unittest.main()
