# SPDX-License-Identifier: LGPL-2.1-or-later
"""An installation that an earlier release has left unfinished can be completed or given up after the upgrade."""

import unittest

from support import address
from test_next_steps import StepsCase
from test_vendor_night import NEW
from test_whole_night import AT
from upgrade import UpgradeCase

from dhlab import releases

HOSTS = ("dh1", "dh2", "dh3")  # The merge node has no dhetcd.


class UnfinishedInstallationOf170(StepsCase, UpgradeCase):
    release = "1.7.0"
    packages = (release, "present")
    seconds = 200
    lab_options = {**StepsCase.lab_options, "dhetcd": False}

    @classmethod
    def setUpClass(cls):
        cls.build_packages()

    @classmethod
    def new_lab(cls):
        super().new_lab()
        for host in HOSTS:
            releases.install(cls.lab.host(host), cls.old)

    def upgraded(self, old):
        """Upgrades the hosts, and returns the job as this release shows it."""
        self.upgrade(*HOSTS)
        job = self.ask("show", old["job"])
        for field in ("state", "text", "nodes", "options", "steps", "cause"):
            self.assert_contains(job.get(field), old.get(field), field)
        self.assertEqual(job["unfinished_installation"].keys(), old["unfinished_installation"].keys())
        self.assertIn("installation-unfinished", self.finding_ids())
        return job

    def test_failed_addition_is_completed(self):
        self.lab.set_switch("dh1", installer="upgrades")
        job = self.upgraded(self.fail_in("dh3", "enable_dh_etcd_systemd"))
        self.assertEqual((self.ids(job)[0], job["next_steps"][0]["host"]), ("start-services", address(1)))

        self.operator.follow_steps("dh1", job["next_steps"], repair=self.repair)
        self.assert_site_is_complete(voters=3)

    def test_failed_addition_is_given_up(self):
        job = self.upgraded(self.fail_in("dh3", "enable_dh_etcd_systemd"))
        self.operator.follow_steps("dh1", job["give_up_steps"], repair=self.repair)
        self.assert_site_is_complete(voters=1)

    def test_manual_steps_are_continued(self):
        """The first run of the installer was a job of its own. The doctor says what remains."""
        self.typed(f"dhetcd cnf add {AT} {' '.join(NEW)}")
        self.upgraded(self.ends("install", AT, "--expect=etcd-setup-check"))
        finding = next(f for f in self.findings() if f["id"] == "installation-unfinished")
        self.operator.paste(self.lab.host("dh1"), finding["next"][0]["command"])
        self.assert_site_is_complete(voters=3)


class UnfinishedInstallationOf180(UnfinishedInstallationOf170):
    release = "1.8.0"
    packages = (release, "present")


class UnfinishedInstallationOf190(UnfinishedInstallationOf170):
    """Its record of the installer run has no place in the history, and does not say whether the nodes are prepared."""

    release = "1.9.0"
    packages = (release, "present")


class UnfinishedInstallationOf1100(UnfinishedInstallationOf170):
    release = "1.10.0"
    packages = (release, "present")


if __name__ == "__main__":
    unittest.main()
