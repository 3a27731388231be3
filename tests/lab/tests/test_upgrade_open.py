# SPDX-License-Identifier: LGPL-2.1-or-later
"""Jobs that 1.1.0 or 1.2.0 left open, just before and just after their point of no return, are ended by this version.
dh2 keeps the release throughout."""

import unittest

from kinds import KindCase
from upgrade import UpgradeCase

from dhlab import releases


class OpenJobs(KindCase, UpgradeCase):
    release = "1.1.0"
    packages = (release, "present")

    def upgraded_hosts(self):
        return [host for host in self.lab.hosts if host.name != "dh2" and host.init_pid()]

    def leave_open(self, point):
        """The release's worker dies there after the upgrade, so systemd runs the new one to recover the job."""
        self.wait_at(f"run.{point}")
        job = self.start(*self.argv)
        self.wait(f"the worker is at {point}",
                  lambda: self.is_reached() or self.job(job)["state"] not in ("queued", "running"), 300)
        self.assertTrue(self.is_reached(), self.job(job))
        kill = ["systemctl", "kill", "--kill-whom=main", f"dhetcd-job-{job}"]
        self.lab.exec("dh1", [*kill, "--signal=STOP"])
        self.upgrade(*(host.name for host in self.upgraded_hosts()))
        self.lab.exec("dh1", [*kill, "--signal=KILL"])
        self.disarm()
        return job

    def downgrade(self, host):
        """1.1.0 has no dhetcd-history.service. One that ran while its file went away would leave its folder behind."""
        host.exec(["systemctl", "mask", "--runtime", "--now", "dhetcd-history"])
        releases.install(host, self.old)
        host.exec(["systemctl", "unmask", "--runtime", "dhetcd-history"])

    def check(self, name):
        self.prepare(name)
        self.assert_goes_back(self.leave_open(self.kind.last))
        for host in self.upgraded_hosts():
            self.downgrade(host)
        point_of_no_return = self.kind.last.split(".")[0]
        self.assert_succeeds(self.leave_open(f"{point_of_no_return}.after-commit"))


class OpenChangesOfMembers(OpenJobs):
    seconds, kinds = 80, ("add", "remove", "rescue")
    lab_options = {"hosts": 3, "members": 2, "keys": 300, "dhetcd": False, "switches": {"ca": "same"}}


class OpenMaintenance(OpenJobs):
    seconds, kinds = 60, ("defrag", "renew", "restore")
    lab_options = {"hosts": 3, "members": 3, "keys": 300, "dhetcd": False}


class OpenChangesOfMembers120(OpenJobs):
    release = "1.2.0"
    packages = (release, "present")
    seconds, kinds, lab_options = 80, OpenChangesOfMembers.kinds, OpenChangesOfMembers.lab_options


class OpenMaintenance120(OpenJobs):
    release = "1.2.0"
    packages = (release, "present")
    seconds, kinds, lab_options = 60, OpenMaintenance.kinds, OpenMaintenance.lab_options


if __name__ == "__main__":
    unittest.main()
