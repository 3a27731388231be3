# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd-add@.service, its journal and its timer."""

from fixtures.installer import AT, NightCase
from fixtures.installer_files import DIR
from fixtures.schedules import clock
from fixtures.site import NEW, SiteCase
from fixtures.units import Units
from support import CONF, ERROR, FOUND, NOTICE, REFUSED, WARNING, address

TARBALL = "/etc/sysconfig/deephaven/etcd/dh_etcd_config.tgz"


class WholePage(Units, SiteCase):
    seconds = 110
    lab_options = {**SiteCase.lab_options, "switches": {"ca": "new"}}

    def test_with_systemctl_and_journalctl(self):
        started, original = self.etcd_started("dh1"), self.lab.host("dh1").path(TARBALL).read_bytes()
        self.assertNotEqual(self.start(NEW[0]), 0)
        self.assertRegex(self.status(NEW[0]), "has no etcd yet$")
        self.assertIn("--installer-dir=", self.newest_job()["problem"]["next"][0]["command"])
        self.assertEqual(self.etcd_started("dh1"), started)
        refused = self.audit(NEW[0])
        self.assertEqual(int(refused[-1]["PRIORITY"]), ERROR)
        self.assertIn(f"dhetcd grow --installer-dir='{DIR}' {NEW[0]}", " ".join(e["MESSAGE"] for e in refused))

        self.said("setup", "--yes", f"{AT}/")
        self.assertEqual(self.start(NEW[0], "dh3"), 0, self.status(NEW[0]))
        self.assert_voters(3)
        self.lab.check_clients(complete=True)
        job = self.shown()
        self.assertEqual(self.judge(job).down, set())

        for node in (*NEW, "dh3"):
            entries = [e for e in self.audit(node) if e["DHETCD_JOB"] == job["job"]]
            messages = [e["MESSAGE"] for e in entries]
            events = [(e["MESSAGE"], e.get("DHETCD_HASH_AFTER", "")) for e in entries]  # Two steps change cluster.cnf.
            self.assertEqual(sorted(events), sorted(set(events)))
            self.assertEqual([text for text in messages if "requested by" in text], messages[:1])
            ends = {e["DHETCD_STEP"]: e for e in entries if e.get("DHETCD_PHASE") in ("done", "skipped")}
            self.assertEqual(list(ends), [step["step"] for step in job["steps"]])
            self.assertEqual({ends[step]["DHETCD_HOST"] for step in ("promote", "promote-2")}, set(NEW))
            self.assertEqual((int(entries[-1]["PRIORITY"]), " is done" in messages[-1]), (NOTICE, True))

        snapshots = job["snapshots"]
        self.assertEqual(self.lab.host("dh1").path(snapshots["package"]).read_bytes(), original)
        self.assertIn(snapshots["package"], self.said("show", job["job"]))
        self.assertEqual(sorted(snapshots["hosts"]), [address(1), *NEW])
        for host in ("dh2", "dh3"):
            self.typed(f"test -d {snapshots['directory']}/lock/files", host)
            self.assertIn(snapshots["directory"], self.dhetcd("show", job["job"], host=host).stdout)


class UnitOnSite(Units, SiteCase):
    seconds = 80

    def test_setting_and_refusals(self):
        self.assertIn("cluster.cnf does not exist", self.said("setup", "--yes", "--installer-dir=/opt", expect=REFUSED))
        self.typed("cp /etc/dhetcd/ssh/id_ed25519 /root/.ssh")
        said = self.said("setup", "--yes", AT, *NEW)
        for words in ("who can start dhetcd-add@", "etcd is not installed on", f"systemctl start dhetcd-add@{NEW[0]}"):
            self.assertIn(words, said)
        self.assertIn("already set up", self.said("setup", "--yes", *NEW))
        self.assertIn(DIR, self.said("config"))
        self.assertNotIn(DIR, self.dhetcd("config", host="dh2").stdout)

        # The setting is the default only where the option is required.
        self.assertIn("The installer runs twice", self.said("plan", "grow", *NEW))
        self.assertIn("has no etcd", self.said("plan", *NEW, expect=REFUSED))
        self.lab.write("dh2", CONF, "[scripts]\nWritePaths=/var/opt\n")
        self.assertIn("WritePaths= lets", self.said("plan", NEW[0]))

        self.lab.set_switch("dh1", installer="upgrades")
        self.assertNotEqual(self.start(*NEW), 0)
        self.assertRegex(self.shown()["text"], "to 1.20250601.002.*dhetcd grow")
        self.assertEqual(self.lab.installer_runs(), 0)

        self.typed(f"mv {DIR} {DIR}.old")
        self.assertIn(f"{DIR}: No such file", self.said("doctor", expect=FOUND))

    def test_only_cancel_ends_the_installer(self):
        self.set_directory()
        self.lab.break_script("dh1", "master_install", "hang")
        self.start(NEW[0], options=["--no-block"])
        self.wait("the installer hangs", lambda: self.pids("[m]aster_install.sh") and self.lab.installer_runs(), 200)
        job = self.newest_job()["job"]

        self.start(NEW[1], options=["--no-block"])
        self.wait("the second job is queued", lambda: f"waiting for job {job}" in self.status(NEW[1]))
        self.systemctl("stop", f"dhetcd-add@{NEW[1]}")
        self.assertEqual(self.newest_job()["state"], "canceled")

        self.systemctl("stop", f"dhetcd-add@{NEW[0]}")
        self.assertIn(f"dhetcd cancel {job}", self.status(NEW[0]))
        self.assertEqual((self.job(job)["cancel"], bool(self.pids("[m]aster_install.sh"))), (False, True))
        self.said("cancel", job)
        self.wait("the job has ended", lambda: self.job(job)["ended_usec"])
        self.assertEqual(self.pids("[m]aster_install.sh"), [])

        self.assertIn("a timer does not run the installer again", self.elapse(NEW[0])["text"])
        self.assertEqual(self.lab.installer_runs(), 1)


class AdminsTimer(Units, NightCase):
    seconds = 90
    lab_options = {"hosts": 3, "members": 1, "keys": 30}

    def test_date_that_repeats(self):
        self.set_timers("OnBootSec=10y", "dh3")
        self.set_timers("OnCalendar=2098-01-01", NEW[0])
        self.assertEqual(self.timers(), [f"dhetcd-add@{NEW[0]}.timer", "dhetcd-add@dh3.timer"])
        self.assertIn("it has no maintenance window", self.said("schedule"))
        self.assertNotEqual(self.systemctl("start", f"dhetcd-scheduled@{NEW[0]}").returncode, 0)
        self.assertEqual(self.job_files("dh1"), [])

        job = self.elapse(NEW[0], "dh3")
        self.assertEqual((job["state"], sorted(job["nodes"])), ("succeeded", list(NEW)))
        for node in (*NEW, "dh3"):
            self.assertIn(" is done", self.audit(node)[-1]["MESSAGE"])

        # The installed cluster.cnf lacks the new members, so "grow" would run the installer.
        self.set_directory()
        again = self.elapse(NEW[0], "dh3")
        self.assertEqual((again["state"], again["options"]["idle"], self.lab.installer_runs()), ("succeeded", True, 0))

        self.assertIn("dhetcd-add@dh3.timer", self.said("remove", "--yes", NEW[1]))
        self.set_directory("")
        self.assertIn(f"{NEW[1]} was removed from the cluster", self.elapse("dh3")["text"])
        self.assert_voters(2)

        for node in NEW:
            self.assertIn("no longer scheduled", self.said("unschedule", node))
        self.assertEqual(self.timers(), [])
        self.assertNotIn("dhetcd-add", self.systemctl("list-timers").stdout)

    def test_schedule_whose_packager_fails(self):
        """The CA is new, so the member would have to restart."""
        started = self.etcd_started("dh1")
        self.lab.break_script("dh3", "config_packager.unpackage-server", "fail")
        self.said("schedule", "--no-check", "--on", clock(12), *NEW)
        self.assertEqual((self.ended()["state"], self.etcd_started("dh1")), ("rolled-back", started))
        for node in NEW:
            entries = self.audit(node)
            self.assertIn("requested by root", entries[0]["MESSAGE"])
            self.assertEqual([e["DHETCD_HOST"] for e in entries if e.get("DHETCD_PHASE") == "failed"], [NEW[1]])
            self.assertEqual(int(entries[-1]["PRIORITY"]), WARNING)
        self.assertIn(f"{NEW[0]}: Unpacked", self.lab.journal("dh1", f"DHETCD_JOB={self.newest_job()['job']}"))

        # A node whose addition was rolled back does not count as removed.
        self.lab.fix("dh3")
        self.assertEqual(self.elapse(NEW[1])["state"], "succeeded")
