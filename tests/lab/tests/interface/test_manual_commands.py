# SPDX-License-Identifier: LGPL-2.1-or-later
"""The commands of the manual, as they are printed, on hosts that have only the package's file and no key of dhetcd."""

import json
import re
import shutil
import unittest

from dhlab import provision, releases, run
from dhlab.client import Client
from dhlab.grpc import field
from fixtures.manual import (COPY_INSTALLER, ONLY_ETCD, PREPARE_INSTALLATION_HOST, PREPARE_MEMBERS, REPLACING_IN_ONE,
                             ROOT_CLIENT_LOST, PagesCase)
from support import CONF, FOUND, REFUSED, ROLLED_BACK, STUCK, SUCCEEDED, address

PUBLIC_KEY = "/etc/dhetcd/ssh/id_ed25519.pub"
KEY = "/schema/key-000000"
# These compile, or are for other systems. test_nightly_timers runs restic.
NOT_RUN = {("installing", "Signing the RPM"), ("installing", "Installing from source"), ("installing", "Ports"),
           ("backup-and-restore", "Using restic")}
REPLACING = ("runbook", "Replacing a member step by step")
SAME_ADDRESS = ("runbook", "If the host was reinstalled at the same address")
UNDOING = ("adding-nodes", "Undoing an addition")


@unittest.skipUnless(shutil.which("dh"), "debhelper is not here")
class Pages(PagesCase):
    seconds = 150
    packages = ("present",)
    lab_options = {"hosts": 4, "members": 1, "dhetcd": False}

    def setUp(self):
        super().setUp()
        deb = releases.present_package()
        version = run.run(["dpkg-deb", "-f", deb, "Version"]).stdout.strip()
        for host in self.lab.hosts:
            host.exec(["rm", "-r", "/etc/dhetcd"])
            # The installer's ssh works, by the hosts' names. dhetcd uses their addresses, and knows no key.
            host.exec(["sed", "-i", "s/,[0-9.]* / /", "/etc/ssh/ssh_known_hosts"])
            shutil.copy(deb, host.path("/root") / f"dhetcd_{version}_amd64.deb")
        for path in ("/opt/deephaven/installer/cluster.cnf", "/etc/sysconfig/deephaven/cluster.cnf"):
            self.lab.write("dh1", path, provision.cluster_cnf(self.lab.hosts[:1], generated=True))

    def install(self):
        for host in self.lab.hosts:
            self.type("installing", "Manual setup", 0, host.name)
        self.type("installing", "Manual setup", 1)
        for host in self.lab.hosts[1:]:
            host.write("/root/id_ed25519.pub", self.lab.read("dh1", PUBLIC_KEY))
            self.type("installing", "Manual setup", 2, host.name)
        self.type("installing", "Manual setup", 3)

        self.lab.exec("dh1", ["useradd", "operator1"])
        self.type("installing", "Operators", USER="operator1")
        self.assertEqual(self.as_user("operator1", "dhetcd", "plan", address(2)).returncode, SUCCEEDED)

    def add_nodes(self):
        self.type("adding-nodes", "1. Edit cluster.cnf")
        self.type("adding-nodes", "2. Install Deephaven on the new nodes")
        self.assertIn("rehearsal passed", self.type("adding-nodes", "3. Join the nodes to etcd", 0))
        self.assertIn("passed", self.type("adding-nodes", "Managing schedules"))
        self.type("adding-nodes", "3. Join the nodes to etcd", 1)
        stale = [f for f in json.loads(self.dhetcd("--json=short", "doctor").stdout) if f["id"] == "cnf-stale"]
        install = "dhetcd install --installer-dir='/opt/deephaven/installer'"
        self.assertEqual([f["next"][0]["command"] for f in stale], [install])
        self.assertEqual([f["command"].partition(" #")[0].rstrip() for f in stale], [install])
        self.assertIn("a rehearsal of dh1", self.dhetcd("list", host="dh2").stdout)
        self.assertIn("A host's backups are not listed", self.dhetcd("backup", "--list", host="dh2").stderr)
        said = self.type("adding-nodes", "Finding out what changed", JOB=self.newest_job()["job"])
        self.type("adding-nodes", "4. Complete the installation")
        said += self.type("getting-started", "6. Check the result")
        for words in ("Writes paused: at most", "Run the installer", "it tolerates 1 failure",
                      "No problems found"):
            self.assertIn(words, said)
        self.lab.check_clients("dh1", "dh2", "dh3", complete=True)

    def restore(self):
        self.type("backup-and-restore", "Creating a backup")
        self.type("backup-and-restore", "Storing backups outside the cluster")
        self.type("backup-and-restore", "Nightly backups")
        self.lab.exec("dh1", ["systemctl", "disable", "--now", "dhetcd-backup.timer"])  # only dh1 has an ssh key
        backup = self.newest_job()["job"]
        for heading in ("Restoring a backup", "Restoring from a file"):
            self.lab.etcdctl("dh1", "del", KEY)
            self.type("backup-and-restore", heading, JOB=backup)
            self.assertIn("value 0", self.lab.etcdctl("dh2", "get", KEY).stdout)

    def replace(self):
        self.lab.cut_power("dh3")
        self.assertIn("The old member comes first", self.dhetcd("plan", "replace", address(4), address(3)).stderr)
        self.assertIn("is empty", self.dhetcd("cnf", "add", "--installer-dir=", address(4)).stderr)
        self.assertEqual(self.dhetcd("trust", "--yes", address(4)).returncode, SUCCEEDED)  # completes its manual setup
        said = self.type(*REPLACING)
        self.assertIn(f"dhetcd replace {address(3)} {address(4)}", said)
        self.assertIn(f"replace {address(4)} ({address(3)} left)", self.dhetcd("history").stdout)
        self.assertIn("No problems found", self.dhetcd("doctor").stdout)

        self.lab.boot("dh3", wait=False)
        self.wait("dh3 accepts logins", self.lab.host("dh3").reachable)
        self.dhetcd("trust", "--remove", address(3))
        self.dhetcd("recover", "--all")
        warnings = ["journalctl", "-p", "warning", "-o", "cat"]
        self.wait("dh1 warns", lambda: "is back, but cannot be updated" in self.lab.exec("dh1", warnings).stdout)
        self.lab.cut_power("dh3")

    def remove(self):
        """dhetcd still waits for the dead member's host, and says how to end that."""
        refused = self.lab.exec("dh1", ["apt-get", "purge", "-y", "dhetcd"], check=False)
        self.assertNotEqual(refused.returncode, SUCCEEDED)
        self.lab.exec("dh1", ["sh", "-c", re.search("permanently lost, run: (.*)", refused.stdout + refused.stderr)[1]])
        self.assertIn("/var/backups/dhetcd", self.type("installing", "Uninstalling"))
        self.lab.check_clients("dh1", "dh2", "dh4", complete=True)

    def test_from_the_package_to_its_removal(self):
        self.install()
        self.add_nodes()
        self.restore()
        self.replace()
        self.remove()
        self.assertEqual(self.untyped("installing", "adding-nodes", "installation-host", "backup-and-restore"),
                         NOT_RUN | {UNDOING, PREPARE_MEMBERS, PREPARE_INSTALLATION_HOST, COPY_INSTALLER, ONLY_ETCD})


@unittest.skipUnless(shutil.which("dh"), "debhelper is not here")
class OutsideInstaller(PagesCase):
    """The installer is on dh4, which is not in cluster.cnf, and has no etcd client and no ssh key for dhetcd."""

    seconds = 180
    packages = ("present",)
    lab_options = {"site": True, "installation_host": True, "hosts": 4, "keys": 100, "dhetcd": False}

    def test_add_and_undo(self):
        deb = releases.present_package()
        for host in self.lab.hosts:
            releases.install(host, deb)

        early = self.dhetcd("rehearse", address(2), address(3))
        self.assertEqual(early.returncode, REFUSED)
        self.assertIn("the Deephaven scripts passed", early.stdout + early.stderr)
        self.type("adding-nodes", "1. Edit cluster.cnf", host="dh4")
        self.type("adding-nodes", "2. Install Deephaven on the new nodes", host="dh4")
        self.type("adding-nodes", "3. Join the nodes to etcd")
        job = self.newest_job()["job"]
        self.type("adding-nodes", "4. Complete the installation", host="dh4")
        self.assertEqual(self.lab.missing_processes(), [])
        self.assertIn("it tolerates 1 failure", self.type("getting-started", "6. Check the result"))

        self.type(*UNDOING, JOB=job)
        self.assert_voters(1)


class SameAddress(PagesCase):
    lab_options = {"hosts": 3, "members": 3, "keys": 100, "switches": {"ca": "same"}}

    def test_reinstalled_host(self):
        self.lab.exec("dh1", ["cp", "/etc/sysconfig/deephaven/cluster.cnf", "/opt/deephaven/installer"])
        self.lab.exec("dh3", ["sh", "-ec", "systemctl disable --now dh-etcd; rm -r /var/lib/etcd/dh /etc/etcd/dh "
                              "/etc/sysconfig/deephaven /etc/systemd/system/dh-etcd.service; systemctl daemon-reload"])
        self.type(*SAME_ADDRESS)
        self.assert_voters(3)
        self.assertEqual(self.dhetcd("doctor").returncode, SUCCEEDED)


class Maintenance(PagesCase):
    seconds = 60
    lab_options = {"hosts": 5, "members": 5, "keys": 100, "switches": {"monit": "unit"}}

    def test_shrink_and_defragment_at_night(self):
        self.lab.exec("dh1", ["cp", "/etc/sysconfig/deephaven/cluster.cnf", "/opt/deephaven/installer"])
        self.type("maintenance", "Shrinking from five members to three")
        self.assert_voters(3)
        self.assertEqual(self.lab.missing_processes(), [])
        self.assertIn("it tolerates 1 failure", self.dhetcd("cluster").stdout)
        self.assertEqual(self.dhetcd("doctor").returncode, SUCCEEDED)

        soon = self.lab.exec("dh1", ["date", "-d", "+5 seconds", "+%F %T"]).stdout.strip()
        self.type("maintenance", "Running a job at night", **{"2027-03-06 02:00": soon})
        self.wait("the timer has started the job", lambda: self.newest_job()["kind"] == "defrag")
        self.assertEqual(self.dhetcd("watch", self.newest_job()["job"]).returncode, SUCCEEDED)


class Runbook(PagesCase):
    """Each block is typed in the state that its heading names, except that no certificate has expired, and that a
    removal takes the place of a failed replacement."""

    seconds = 180
    lab_options = {"hosts": 4, "members": 3, "keys": 100, "switches": {"ca": "same"}}

    def stuck_job(self):
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=1\n[ssh]\nConnectTimeoutSec=3\n")
        self.lab.break_script("dh1", "config_generator", "hang")
        job = self.dhetcd("add", "--no-block", address(4)).stdout.strip()
        self.wait("the generator hangs", lambda: self.script_hangs("dh1"))
        self.lab.cut_link("dh3")
        self.dhetcd("cancel", job)
        self.assertEqual(self.dhetcd("watch", job).returncode, STUCK)
        self.lab.write("dh1", CONF, "")
        self.lab.fix("dh1")
        self.lab.fix_link("dh3")
        return job

    def test_a_bad_night(self):
        job = self.stuck_job()[:4]
        self.type("runbook", "A job is stuck", codes=[ROLLED_BACK], JOB=job)
        self.assertIn("rolled back", self.type("runbook", "An addition failed", JOB=job))
        self.type("runbook", "Reporting a problem", JOB=job)
        self.assertIn(job, self.lab.read("dh1", "/root/report.html"))

        self.lab.exec("dh3", ["systemctl", "stop", "dh-etcd"])
        self.assertIn("no answer", self.type("runbook", "First checks", codes=[SUCCEEDED, REFUSED, FOUND]))
        self.type("runbook", "A member is down", 0, host="dh3")
        self.type("runbook", "A member is down", 1, host="dh3")
        self.lab.wait_healthy(3)
        self.lab.cut_power("dh3")
        self.type("runbook", "A member is down", 2, ADDRESS=address(3))
        self.type("runbook", "If the replacement fails", codes=[FOUND])

        self.lab.cut_power("dh2")
        self.wait("the quorum is lost", lambda: "LOST" in self.dhetcd("cluster").stdout)
        self.type("runbook", "The quorum is lost", codes=[REFUSED])

        client = Client(self.lab)
        client.connect(first=self.lab.hosts[0])
        member = int(self.lab.members()["members"][0]["ID"])
        client.call("Maintenance/Alarm", field(1, 1) + field(2, member) + field(3, 1))  # activates NOSPACE
        client.close()
        self.assertIn("NOSPACE", self.dhetcd("cluster").stdout)
        for heading in ("When the database is full", "Defragmenting", "Expired certificates", "Deleting old data"):
            self.type("maintenance", heading)

        self.dhetcd("backup")
        self.lab.etcdctl("dh1", "del", KEY)
        self.type("backup-and-restore", "Restoring a backup", JOB=self.newest_job()["job"][:4])
        self.assertIn("value 0", self.lab.etcdctl("dh1", "get", KEY).stdout)
        self.assertEqual(self.untyped("runbook"), {REPLACING, REPLACING_IN_ONE, ROOT_CLIENT_LOST, SAME_ADDRESS})
