# SPDX-License-Identifier: LGPL-2.1-or-later
"""A plan shows what the installer will deploy, and a scheduled run deploys that or nothing."""

import json

from dhlab.vendor_site import CNF
from fixtures.installer import AT
from fixtures.schedules import clock
from fixtures.site import NEW, SiteCase
from support import REFUSED, address

PASSWORD = "hunter2hunter2"


class Approval(SiteCase):
    seconds = 70

    def setUp(self):
        super().setUp()
        self.lab.make_ready()

    def prepend(self, line):
        self.typed(f"sed -i '1i {line}' {CNF}")

    def refusals(self):
        return str([f["evidence"] for f in self.findings() if f["id"] == "schedule-refused"])

    def run_at_its_time(self, edit):
        jobs = len(self.job_files("dh1"))
        self.said("schedule", AT, "--no-check", "--on", clock(12), *NEW)
        edit()
        self.wait("the date has a job", lambda: len(self.job_files("dh1")) > jobs, 60)
        return self.ended()

    def test_schedule(self):
        self.prepend(f"DH_LDAP_PASSWORD={PASSWORD}")
        plan = json.loads(self.said("plan", AT, "--json=short", *NEW))
        self.assertEqual([c for c in plan["pending_changes"] if not c["membership"]],
                         [{"node": None, "setting": "DH_LDAP_PASSWORD", "from": None, "to": "[masked]",
                           "membership": False}])
        self.assertRegex(self.said("plan", AT, *NEW), r"install-again +unknown +Deephaven")
        self.assertRegex(self.said("schedule", AT, "--on=2098-01-01", *NEW), r"DH_LDAP_PASSWORD +- +\[masked\]")

        self.prepend("# CHG-7")
        self.said("cnf", "add", AT, *NEW)
        self.assertEqual(self.refusals(), "[]")

        self.typed(f"sed -i s/{PASSWORD}/{PASSWORD}3/ {CNF}")
        self.assertIn("has changed since the job was scheduled: DH_LDAP_PASSWORD", self.refusals())

        # A key that does not fit must not be blamed on cluster.cnf. It is replaced only once no schedule needs it.
        self.typed("head -c 32 /dev/zero >/var/lib/dhetcd/schedule.key")
        self.assertIn("schedule.key has been replaced", self.refusals())
        self.typed("truncate -s 5 /var/lib/dhetcd/schedule.key")
        self.assertIn("schedule.key is damaged", self.refusals())
        self.assertIn(f"dhetcd unschedule {NEW[0]}",
                      self.said("schedule", AT, "--no-check", "--on=2098-02-01", address(9), expect=REFUSED))
        self.said("unschedule", NEW[0])

        job = self.run_at_its_time(lambda: self.prepend("DH_UNRELATED=1"))
        self.assertEqual((job["state"], self.lab.installer_runs()), ("refused", 0))
        self.assertRegex(job["text"], "scheduled: DH_UNRELATED($|[^,])")

        job = self.run_at_its_time(lambda: self.prepend("# approved"))
        self.assertEqual((job["state"], job["cnf_changes"]), ("succeeded", ["DH_UNRELATED", "DH_LDAP_PASSWORD"]))
        self.assertIn("DH_UNRELATED and DH_LDAP_PASSWORD", " ".join(self.judge(job).mail.split()))

        journal = self.lab.journal("dh1", "--all", "-o", "export", f"DHETCD_JOB={job['job']}")
        self.assertIn("Pending change in cluster.cnf: DH_UNRELATED: (not set) -> 1", journal)
        self.assertNotIn(PASSWORD, journal + json.dumps(job))

    def test_booking_again_keeps_the_approval(self):
        booking = ("schedule", AT, "--on=2098-01-01", *NEW)
        self.prepend("DH_FIRST=1")
        self.said(*booking)
        before = self.said("schedule", "--json=short")

        self.prepend("# CHG-7")
        self.assertIn("nothing was changed", self.said(*booking))
        self.prepend("DH_SECOND=1")
        self.assertRegex(self.said(*booking, expect=REFUSED), f"DH_SECOND.*dhetcd unschedule {NEW[0]}")
        self.assertEqual(self.said("schedule", "--json=short"), before)

    def test_routine_installer_run_and_deleted_setting(self):
        self.said("schedule", AT, "--no-check", "--on=2098-01-01", *NEW)
        self.typed(f"sed -i '/^DH_NODE_COUNT=/,$d; 1i DH_JAVA_VERSION=21' {CNF}")
        self.assertIn("has changed since the job was scheduled: DH_JAVA_VERSION", self.refusals())
        self.said("install", AT)
        self.assertEqual(self.refusals(), "[]")

        self.typed(f"sed -i /^DH_JAVA_VERSION=/d {CNF}")
        self.assertIn("would overwrite what has been installed since the job was scheduled", self.refusals())
        self.prepend("DH_JAVA_VERSION=21")
        self.said("unschedule", NEW[0])

        job = self.run_at_its_time(lambda: self.typed(f"echo DH_APPENDED=1 >>{CNF}"))
        self.assertEqual((job["state"], job.get("cnf_changes")), ("succeeded", None))
        self.assertIn("the job deleted DH_APPENDED from", " ".join(self.judge(job).mail.split()))

    def test_appended_setting_is_not_deployed(self):
        self.typed(f"echo DH_APPENDED=1 >>{CNF}")
        self.assertIn("which includes DH_APPENDED", self.said("plan", AT, *NEW))

        self.said("schedule", AT, "--no-check", "--on=2098-01-01", *NEW)
        self.lab.give_etcd_role("dh2", "dh3")
        self.assertEqual(self.refusals(), "[]")
        self.typed(f"echo DH_APPENDED=2 >>{CNF}")
        self.assertIn("has changed since the job was scheduled: DH_APPENDED", self.refusals())
        self.assertIn("DH_APPENDED - 2", self.said("plan", AT, *NEW))

    def test_approval_that_cannot_be_checked(self):
        installed, timer = "/etc/sysconfig/deephaven/cluster.cnf", f"/etc/systemd/system/dhetcd-add@{NEW[0]}.timer.d"
        damage, repair = f"printf '\\0' >>{installed}", f"truncate -s -1 {installed}"

        self.typed(damage)
        self.assertIn(f"{installed} is unusable",
                      self.said("schedule", AT, "--no-check", "--on=2098-01-01", *NEW, expect=REFUSED))
        self.typed(repair)
        self.said("schedule", AT, "--no-check", "--on=2098-01-01", *NEW)
        self.assertEqual(self.refusals(), "[]")

        self.typed(f"sed -i '2s/\\(scheduled-cnf\": *\"\\)./\\1/' {timer}/50-schedule.conf")
        self.assertIn("record of the approved settings is damaged", self.refusals())
        self.said("unschedule", NEW[0])

        job = self.run_at_its_time(lambda: self.typed(damage))
        self.assertEqual((job["state"], self.lab.installer_runs()), ("refused", 0))
        self.assertIn(f"{installed} is unusable", job["text"])

    def test_scheduling_is_in_the_audit_trail(self):
        self.said("schedule", "--no-check", "--reason=CHG-1042", "--on=2098-01-01", *NEW)
        self.assertRegex(self.said("schedule"), r"NODES BY REASON .* root CHG-1042")
        self.said("unschedule", NEW[0])
        for node in NEW:
            self.assertRegex(self.lab.journal("dh1", "-o", "cat", "-u", f"dhetcd-add@{node}"),
                             r"is scheduled for .*CHG-1042.*\n.*no longer scheduled, as requested by root")

        job = self.grow()["job"]
        self.assertIn(f"For the result of the job, run on {address(1)}: dhetcd show {job}",
                      self.lab.journal("dh2", "-o", "cat", f"DHETCD_JOB={job}"))

    def test_schedule_of_2_0_0(self):
        """That release did not record the installed file."""
        def store_in_old_form():
            path = f"/etc/systemd/system/dhetcd-add@{NEW[0]}.timer.d/50-schedule.conf"
            lines = self.lab.read("dh1", path).splitlines(keepends=True)
            schedule = json.loads(lines[1].removeprefix("# "))
            record = json.loads(schedule["options"]["scheduled-cnf"])
            del record["(installed)"]
            schedule["options"]["scheduled-cnf"] = json.dumps(record)
            lines[1] = f"# {json.dumps(schedule)}\n"
            self.lab.write("dh1", path, "".join(lines))

        self.prepend("DH_APPROVED=1")
        job = self.run_at_its_time(store_in_old_form)
        self.assertEqual((job["state"], job["cnf_changes"]), ("succeeded", ["DH_APPROVED"]))

    def test_person_is_not_refused(self):
        self.said("schedule", AT, "--no-check", "--on=2098-01-01", *NEW)
        self.prepend("DH_UNRELATED=1")
        self.typed(f"busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Manager AddScheduled s {address(2)}")
        job = self.ended()
        self.assertEqual((job["state"], job["cnf_changes"]), ("succeeded", ["DH_UNRELATED"]))

    def test_waiting_site_is_not_refused(self):
        self.said("cnf", "add", AT, *NEW)
        self.said("install", AT, "--expect=etcd-setup-check")
        job = self.run_at_its_time(lambda: self.prepend("DH_UNRELATED=1"))
        self.assertEqual((job["state"], job["cnf_changes"]), ("succeeded", ["DH_UNRELATED"]))
        self.judge(job)
