# SPDX-License-Identifier: LGPL-2.1-or-later
"""Jobs end well that are open while some hosts have an earlier release."""

import unittest

from history_case import HISTORY, LOCK, HistoryCase
from kinds import KindCase
from support import address
from upgrade import SHAPE, VERSION, UpgradeCase, holding


class OpenJobs(KindCase, UpgradeCase):
    """Each is left open just before and just after its point of no return. dh2 keeps the release throughout."""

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
        """1.1.0 has no dhetcd-history.service. systemd leaves the folder of a unit that ends masked or gone."""
        host.exec(["systemctl", "mask", "--runtime", "--now", "dhetcd-history"])
        host.exec(["rm", "-rf", "/run/dhetcd-history"])
        super().downgrade(host)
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


class OpenNight140(OpenJobs):
    """Its log has a first run of the installer, and no step "prepare-installer"."""

    release = "1.4.0"
    packages = (release, "present")
    seconds, kinds, lab_options = 100, ("grow",), OpenChangesOfMembers.lab_options

    def assert_succeeds(self, job):
        """A worker that recovers a job starts no installer, and prints the command."""
        self.watch(job, "failed")
        self.assertCountEqual(self.voters(), self.voters_after)
        self.assertEqual(self.value(), self.value_after)
        self.assertRegex(self.shown["next"][0]["command"], "^dhetcd install ")
        self.lab.exec("dh1", ["sh", "-c", self.shown["next"][0]["command"]], timeout=300)
        self.lab.check_clients(*self.voters_after, complete=True)


class OpenNight150(OpenNight140):
    """Its record names no units, and its log has no digests of cluster.cnf."""

    release = "1.5.0"
    packages = (release, "present")


class OpenNight160(OpenNight140):
    """Its log has no notes about the edit of cluster.cnf or the exit of the first installer run."""

    release = "1.6.0"
    packages = (release, "present")


class OpenNight170(OpenNight140):
    """Its log has no next steps, and its record of the installer run has no options."""

    release = "1.7.0"
    packages = (release, "present")


class OpenNight180(OpenNight140):
    """It has not tried the members in the step "generate"."""

    release = "1.8.0"
    packages = (release, "present")


class OpenNight190(OpenNight140):
    """It has not tried the members in its opening checks, and its log has no boot ID."""

    release = "1.9.0"
    packages = (release, "present")


class OpenNight1100(OpenNight140):
    """Its log does not say whether the job only reinstalls, which a recovery needs to know to start services."""

    release = "1.10.0"
    packages = (release, "present")


class TakenOverBy110(HistoryCase, UpgradeCase):
    """A host with 1.1.0 ends the job, and so leaves no entry. The job's host has this version when it returns."""

    seconds, independent, release = 90, True, "1.1.0"
    packages = (release, "present")
    lab_options = {"hosts": 4, "members": 3, "keys": 100, "dhetcd": False, "switches": {"ca": "same"}}

    def test_the_host_follows(self):
        self.wait_at("run.promote.after-commit")
        job = self.ask("add", "--no-block", address(4))["job"]
        self.wait("the node votes", self.is_reached, 300)
        self.lab.exec("dh1", ["systemctl", "kill", "--kill-whom=main", "--signal=STOP", f"dhetcd-job-{job}"])
        self.upgrade("dh1")
        self.disarm()
        self.off("dh1")
        self.ok("recover", "--takeover", job, host="dh2")

        self.on("dh1")
        self.ok("watch", job)
        self.assertIn(f"Host {address(2)} took job {job} over", str(self.journal(job)))
        self.assert_voters(4)
        self.assert_configs(4)
        self.lab.check_clients(complete=True)
        self.assertFalse(self.lab.host("dh1").path(LOCK).exists())


class LockedWith110(HistoryCase, UpgradeCase):
    """A host with 1.1.0 misses the end of its removal, and cannot catch up by itself."""

    seconds, independent, release = 70, True, "1.1.0"
    packages = (release, "present")
    lab_options = {"hosts": 3, "members": 3, "keys": 100, "dhetcd": False, "switches": {"ca": "same"}}

    def test_it_is_reported_until_it_is_upgraded(self):
        with holding(self.lab, "dh3", "*-remove-stop-*") as is_held:
            job = self.ask("remove", "--yes", "--no-block", address(3))["job"]
            self.wait("its etcd is to be stopped", is_held)
            self.off("dh3")
        self.ok("watch", job)
        self.upgrade("dh1", "dh2")
        self.wait("dh1 has a history", self.lab.host("dh1").path(HISTORY).exists)

        self.on("dh3")
        self.lab.exec("dh1", ["systemctl", "start", "dhetcd-recover.service"])  # as its timer does
        self.wait("dh1 reports it",
                  lambda: f"Install dhetcd {VERSION} there" in self.lab.journal("dh1", "-p", "warning"))
        self.upgrade("dh3")
        self.lab.exec("dh1", ["dhetcd", "recover", "--all"])
        self.wait_retired("dh3")


class UpgradeInRescue(UpgradeCase):
    """The worker of 1.0.0 goes on, and has this version's daemon restore the snapshot."""

    seconds, independent = 50, True
    lab_options = {"hosts": 2, "members": 2, "keys": 100, **SHAPE}

    def test_from_a_snapshot(self):
        self.key("/when", "backed up")
        backup = self.ask("backup")["job"]
        self.key("/when", "later")
        self.lab.cut_power("dh2")
        with holding(self.lab, "dh1", "*-PrepareDataDirectory.*") as is_held:
            job = self.ask("rescue", "--yes-i-lose-quorum", "--no-block", f"--from-snapshot={backup}")["job"]
            self.wait("the data is to be moved aside", is_held)
            self.upgrade("dh1")

        self.lab.exec("dh1", ["dhetcd", "watch", job], timeout=300)
        self.assert_voters(1)
        self.assertEqual(self.key("/when"), "backed up")


if __name__ == "__main__":
    unittest.main()
