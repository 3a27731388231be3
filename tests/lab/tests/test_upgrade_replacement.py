# SPDX-License-Identifier: LGPL-2.1-or-later
"""A host that missed the upgrade because it was off returns after a job type that its release does not know."""

import unittest

from support import address
from test_install import CNF
from test_whole_night import AT
from upgrade import SHAPE, UpgradeCase

from dhlab import provision


class ReplacedHostOf1100(UpgradeCase):
    release = "1.10.0"
    packages = (release, "present")
    seconds = 200
    lab_options = {"hosts": 4, "members": 3, "keys": 30, **SHAPE}

    def test_former_member_is_stopped_when_it_returns(self):
        self.ok("defrag", "--yes", "--force")  # This job gives all members a history.
        self.lab.cut_power("dh3")
        self.upgrade("dh1", "dh2", "dh4")
        self.lab.write("dh1", CNF, provision.cluster_cnf(self.lab.hosts[:3], version=provision.VERSION))
        self.ok("replace", "--yes", AT, "--all-roles", address(3), address(4))
        job = self.newest_job()["job"]

        self.lab.boot("dh3", wait=False)
        self.wait("dh3 is up", self.lab.host("dh3").reachable)
        is_enabled = ["systemctl", "is-enabled", "dh-etcd"]
        self.wait("dh3 has disabled etcd", lambda: self.lab.exec("dh3", is_enabled, check=False).returncode != 0, 240)
        self.assertRegex(self.ok("history", host="dh3"), f"{job}.* replace-install ")


if __name__ == "__main__":
    unittest.main()
