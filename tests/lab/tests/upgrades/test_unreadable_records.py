# SPDX-License-Identifier: LGPL-2.1-or-later
"""A record that is damaged, or of a newer format, is reported, and never hidden, acted on or pruned."""

import json

from support import CONF, REFUSED, SUCCEEDED, LabCase, address

JOBS, HOST = "/var/lib/dhetcd/jobs", "/var/lib/dhetcd/host"


class UnreadableRecords(LabCase):
    lab_options = {"hosts": 1, "members": 1}

    def said(self, *argv, expect=SUCCEEDED):
        done = self.dhetcd(*argv)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def backup(self):
        return json.loads(self.said("backup", "--json=short"))["job"]

    def listed(self):
        return {job["job"]: job for job in json.loads(self.said("list", "--json=short"))}

    def edit(self, path, old, new):
        text = self.lab.read("dh1", path)
        self.assertIn(old, text)
        self.lab.write("dh1", path, text.replace(old, new, 1), 0o600)

    def test_jobs(self):
        newer, damaged, missing, bad_log, sound = (self.backup() for _ in range(5))
        self.edit(f"{JOBS}/{newer}/job.json", '"format": 1', '"format": 2')
        self.edit(f"{JOBS}/{damaged}/job.json", '"job"', "job")
        self.lab.exec("dh1", ["rm", f"{JOBS}/{missing}/job.json", f"{JOBS}/{missing}/log.jsonl"])
        self.edit(f"{JOBS}/{bad_log}/log.jsonl", '"done"', '"Done"')
        foreign = ["0000000a", "0000000b", "0000000c"]
        for job in foreign:
            self.lab.write("dh1", f"{HOST}/{job}/outcome.json", '{"format": 2}', 0o600)
        self.lab.write("dh1", CONF, "[job]\nKeepJobs=1\nKeepBackups=1\n")
        self.lab.exec("dh1", ["systemctl", "restart", "dhetcdd"])
        newest = self.backup()

        listed = self.listed()
        self.assertEqual({job: entry["state"] for job, entry in listed.items()},
                         {**dict.fromkeys((newer, damaged, missing, *foreign), "unreadable"),
                          bad_log: "succeeded", newest: "succeeded"})
        for job, cause in ((newer, "job.json has format 2"), (damaged, "job.json is damaged"),
                           (missing, "job.json is missing"), (foreign[0], "outcome.json has format 2")):
            self.assertIn(cause, listed[job]["text"])
            self.assertIn(cause, self.said("show", job))
            self.assertIn(cause, self.said("recover", job, expect=REFUSED))
            self.said("watch", job, expect=REFUSED)
        self.said("recover", "--takeover", newer, expect=REFUSED)
        self.assertRegex(self.said("show", bad_log), r"Unreadable: .*log\.jsonl: record \d+ is damaged")
        self.assertIn(f"Job {bad_log} is not pruned", self.lab.journal("dh1", "-u", "dhetcdd"))
        self.assertIn(f"Could not find out whether job {bad_log} has a backup",
                      self.as_user("nobody", "dhetcd", "backup", "--list").stderr)
        catalog = self.said("backup", "--list")
        for job in (newer, damaged, missing, bad_log):
            self.assertIn(f"{JOBS}/{job}/etcd.snapshot", catalog)
        kept = {path.parent.name for path in self.lab.host("dh1").path(JOBS).glob("*/etcd.snapshot")}
        self.assertEqual(kept, {newer, damaged, missing, bad_log, newest}, f"{sound} alone is pruned")

        self.lab.exec("dh1", ["rm", "-r", CONF, f"{JOBS}/{missing}"])
        self.edit(f"{JOBS}/{newer}/job.json", '"format": 2', '"format": 1')
        self.assertIn("systemctl restart dhetcdd", self.listed()[newer]["text"])
        self.lab.exec("dh1", ["systemctl", "restart", "dhetcdd"])
        self.assertEqual(self.listed()[newer]["state"], "succeeded")
        self.assertNotIn(missing, self.listed())

    def test_schedule(self):
        self.said("schedule", "--no-check", address(2), "--on=2098-01-01")
        self.edit(f"/etc/systemd/system/dhetcd-add@{address(2)}.timer.d/50-schedule.conf", '"format":1', '"format":2')
        for verb in ("list", "schedule"):
            self.assertIn("50-schedule.conf has format 2", self.said(verb))
        done = self.lab.exec("dh1", ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Manager",
                                     "AddScheduled", "s", address(2)], check=False)
        self.assertIn("has format 2", done.stderr)
        self.said("unschedule", address(2))
        self.assertEqual(self.said("schedule", "--json=short"), "[]\n")
