# SPDX-License-Identifier: LGPL-2.1-or-later
"""From 0.1.0: what is kept of it works, and the rest is refused with what to use instead."""

import json
import shutil
import unittest

from support import CONF, REFUSED, ROLLED_BACK, STUCK, USAGE, address
from upgrade import BUSCTL, JOBS, SHAPE, UpgradeCase, failing

from dhlab import LabError

INSTALLER = "/opt/deephaven/installer"


class UpgradeFromV0(UpgradeCase):
    seconds = 100
    release = "0.1.0"
    packages = (release, "present")
    lab_options = {"hosts": 5, "members": 1, **SHAPE}

    def test_what_is_kept(self):
        self.key("/when", "backed up by 0.1.0")
        added = self.ask("add", address(2), address(3))["job"]
        self.key("/when", "later")
        refused = self.ask("add", address(4), "--require-odd", expect=REFUSED)["job"]
        install = self.ask("install", f"--installer-dir={INSTALLER}", "--expect=etcd-setup-check")
        self.ok("schedule", "--no-check", address(4), "--on=2098-01-01", "--policy=keep")
        opened = self.open_job()
        self.lab.write("dh1", CONF, "[settle]\nBudgetSec=77\n[job]\nKeepJobs=1\n")

        self.upgrade()
        self.check_records(added, refused, opened)
        self.check_names()
        self.check_methods(install)
        self.check_policy()

        self.wait_until_unscheduled()
        self.assertEqual(self.listed()[added], "succeeded", "it is not pruned")
        for host in ("dh2", "dh3", "dh4"):
            self.lab.cut_power(host)
        job = self.call("Rescue", "a{sv}t", "2", "yes-i-lose-quorum", "b", "true", "from-snapshot", "s", added, "0")
        self.ok("watch", job)
        self.assert_voters(1)
        self.assertEqual(self.key("/when"), "backed up by 0.1.0")
        self.check_purge(added)

    def open_job(self):
        """The upgrade is refused while a job runs. Returns a copy of that job's folder, as it was then."""
        self.lab.break_script("dh1", "config_generator", "hang")
        job = self.ok("add", "--no-block", address(4)).strip()
        self.wait("the generator runs", lambda: self.script_hangs("dh1"))
        for host in ("dh1", "dh2"):
            with self.assertRaisesRegex(LabError, "dhetcd settle JOB"):
                self.upgrade(host)
        self.lab.exec("dh1", ["cp", "-a", f"{JOBS}/{job}", "/root/open-job"])
        self.ok("cancel", job)
        self.ok("watch", job, expect=ROLLED_BACK)
        self.lab.fix("dh1")
        return job

    def check_records(self, added, refused, opened):
        self.assertEqual(self.listed(), {added: "succeeded", refused: "refused", opened: "rolled-back"})
        shown = self.ok("show", added)
        for pattern in (r"Done by dhetcd: 0\.1\.0", r"\npromote +done", r"\npromote-2 +done", "/2/etcd.snapshot"):
            self.assertRegex(shown, pattern)
        self.assertRegex(self.ok("show", opened), r"\ngenerate +undone")
        self.assertIn("</html>", self.ok("report", added))
        backups = [b for b in self.ask("backup", "--list") if b["job"] == added]
        self.assertEqual([b["path"] for b in backups], [f"{JOBS}/{added}/{n}/etcd.snapshot" for n in (1, 2)])
        self.assertIn("dhetcd remove ADDRESS", self.ok("rollback", "--yes", added, expect=REFUSED))
        self.assertIn("No backup of job", self.ok("rescue", f"--from-snapshot={refused}", expect=REFUSED))

        # As after an upgrade from the source, which refuses nothing: the open job is not run a second time.
        folder = self.lab.host("dh1").path(f"{JOBS}/{opened}")
        shutil.rmtree(folder)
        self.lab.exec("dh1", ["mv", "/root/open-job", f"{JOBS}/{opened}"])
        files = {p: p.read_bytes() for p in folder.rglob("*") if p.is_file()}
        self.lab.exec("dh1", ["systemctl", "restart", "dhetcdd"])
        self.assertEqual(self.listed()[opened], "stuck")
        self.assertIn("Install 0.1.0 on all its hosts", self.ok("recover", opened, expect=REFUSED))
        self.ok("watch", opened, expect=STUCK)
        self.assertEqual({p: p.read_bytes() for p in folder.rglob("*") if p.is_file()}, files)
        shutil.rmtree(folder)

    def check_names(self):
        self.assertNotRegex(self.ok("help") + self.ok("add", "--help") + self.ok("complete", "--", ""), "settle|policy")
        self.assertNotIn("unknown setting", self.ok("config"))
        self.assertIn({"section": "recover", "key": "BudgetSec", "value": "77", "source": f"{CONF}:2"},
                      self.ask("config"))
        self.assertEqual(self.ask("settle", "--all"), [])
        self.assertIn("dhetcd list", self.ok("install", "--list", expect=USAGE))

    def refusal(self, method, *arguments):
        done = self.lab.exec("dh1", [*BUSCTL, method, *arguments], check=False)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        return done.stderr

    def check_methods(self, old_install):
        self.assertEqual(len(json.loads(self.call("Look"))["cluster"]["members"]), 3)
        self.assertIn('Plan("add", ', self.refusal("Plan", "asa{sv}t", "1", address(4), "0", "0"))
        self.assertEqual(self.call("SettleAll"), [])
        stranger = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", *BUSCTL]
        for argv in (("Repair", "t", "0"), ("SettleAll",), ("ListInstalls",), ("Look",),
                     ("GetInstall", "s", old_install["install"])):
            self.assertRegex(self.lab.exec("dh1", [*stranger, *argv], check=False).stderr, "polkit")

        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/60-test.conf", "[job]\nKeepJobs=20\n")
        repair = self.call("Repair", "t", "0")
        self.dhetcd("watch", repair)
        self.assertEqual(self.ask("show", repair)["kind"], "repair")

        install = self.call("Install", "sa{sv}t", INSTALLER, "1", "expect", "s", "etcd-setup-check", "0")
        self.ok("watch", install)
        shown = json.loads(self.call("GetInstall", "s", install))
        self.assertEqual((shown["state"], shown["dir"]), ("succeeded", INSTALLER))
        self.assertEqual(json.loads(self.call("GetInstall", "s", old_install["install"])), old_install)
        self.assertEqual([i["install"] for i in json.loads(self.call("ListInstalls"))],
                         [install, old_install["install"]])
        grow = self.call("Grow", "sasa{sv}t", "/nowhere", "1", address(4), "1", "policy", "s", "all", "0")
        self.assertIn("/nowhere", self.ok("watch", grow, expect=REFUSED))
        self.assertEqual(json.loads(self.call("GetInstall", "s", grow))["nodes"], [address(4)])

        with failing(self.lab, "dh4", "*-Enable.*|*-Undo.*"):
            job = self.call("AddNodes", "asa{sv}t", "1", address(4), "1", "policy", "s", "keep", "0")
            self.ok("watch", job, expect=STUCK)
            self.ok("settle", job, expect=STUCK)
            self.assertEqual(self.call("SettleAll"), [job])
            self.ok("watch", job, expect=STUCK)
        self.call("SettleJob", "s", job)
        self.ok("watch", job, expect=ROLLED_BACK)
        self.lab.exec("dh1", ["rm", "/etc/dhetcd/dhetcd.conf.d/60-test.conf"])

    def check_policy(self):
        """The second node fails, and the first stays; its addition ends the schedule that 0.1.0 made for it."""
        schedule, = self.ask("schedule")
        self.assertEqual((schedule["nodes"], schedule["on"]), ([address(4)], "2098-01-01"))
        self.assertGreater(schedule["next_usec"], 0)
        self.lab.break_script("dh1", "config_generator", "fail")
        self.assertEqual(self.run_schedule(4)["state"], "rolled-back")
        self.lab.fix("dh1")

        nodes = (address(4), address(5), "--policy=keep")
        self.assertIn("Name one node at a time", self.ok("add", "--no-block", *nodes, expect=REFUSED))
        self.lab.break_script("dh5", "enable_dh_etcd_systemd", "fail")
        self.assertIn(f"{address(4)} was added, and stays", self.ok("add", *nodes, expect=ROLLED_BACK))
        self.assert_voters(4)

    def check_purge(self, added):
        backups = {self.lab.host("dh1").path(b["path"]).read_bytes() for b in self.ask("backup", "--list")}
        self.lab.exec("dh1", ["sh", "-c", "touch /run/dhetcd/in-line"])  # the rescue's members never return
        self.assertIn("were moved to /var/backups/dhetcd", self.lab.exec("dh1", ["dpkg", "--purge", "dhetcd"]).stderr)
        kept = self.lab.host("dh1").path("/var/backups/dhetcd")
        self.assertLessEqual(backups, {p.read_bytes() for p in kept.iterdir()})
        self.assertTrue((kept / f"{added}-1.snapshot").exists())
        self.assertEqual(kept.stat().st_mode & 0o777, 0o700)
        self.assertFalse(self.lab.host("dh1").path("/var/lib/dhetcd").exists())


if __name__ == "__main__":
    unittest.main()
