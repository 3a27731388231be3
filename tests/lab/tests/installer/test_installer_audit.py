# SPDX-License-Identifier: LGPL-2.1-or-later
"""Which installer a job may run, and what its records say about the installer and the snapshots."""

import json

from dhlab import terminal
from fixtures.installer import AT, NightCase
from fixtures.installer_files import CNF, DIR, INSTALLED
from fixtures.schedules import clock
from fixtures.site import NEW, SiteCase
from fixtures.units import Units
from support import REFUSED, ROLLED_BACK

OLD = "/var/tmp/old-installer"


class InstallerAudit(Units, SiteCase):
    seconds = 120

    def setUp(self):
        super().setUp()
        self.lab.make_ready()

    def test_older_installer(self):
        self.typed(f"cp -a {DIR} {OLD}; sed -i 's/^DH_VERSION=.*/DH_VERSION=1.20200101.001/' {OLD}/cluster.cnf")
        said = self.said("setup", "--yes", f"--installer-dir={OLD}")
        self.assertRegex(said, "temporary directory.*would downgrade")

        self.assertNotEqual(self.start(*NEW), 0)
        texts = [self.said("show", self.newest_job()["job"]), json.dumps(self.findings())]
        texts += [self.said(*argv, expect=REFUSED) for argv in (["install"], ["grow", *NEW], ["plan", "grow", *NEW])]
        for text in texts:
            self.assertIn("would downgrade", text)
            self.assertNotRegex(text, f"--installer-dir='?{OLD}")

        self.assertIn("would downgrade", self.said("schedule", "--on=2098-01-01", f"--installer-dir={OLD}", *NEW))
        self.assertNotIn("schedule-refused", self.finding_ids())
        self.said("unschedule", NEW[0])
        self.assertNotIn(OLD, self.said("add", NEW[0]))

        # Deephaven is upgraded after the run was scheduled.
        self.said("schedule", "--no-check", "--on", clock(15), AT, *NEW)
        self.typed("cd /usr/illumon; cp -a latest/ 1.20990101.001; ln -sfn 1.20990101.001 latest; "
                   f"sed -i 's/^DH_VERSION=.*/DH_VERSION=1.20990101.001/' {INSTALLED}")
        self.wait("the scheduled run", lambda: "scheduled-for" in self.newest_job()["options"])
        job = self.ended()
        self.assertIn("would downgrade", job["cause"])
        self.assertNotIn(DIR, json.dumps([job["account"], job["next_steps"]]))
        self.assertEqual(self.lab.installer_runs(), 0)

        self.said("cnf", "add", AT, NEW[0])
        self.assertIn("would downgrade", self.said("install", AT))
        self.assertEqual(self.lab.installer_runs(), 1)

    def test_failed_last_run(self):
        self.insert("half_done", "[ -e /tmp/fixed ] || kill $$")
        job = self.grow(expect=REFUSED)["job"]
        self.assertIn("Deephaven is down",
                      self.lab.journal("dh1", "-p", "err", "-u", f"dhetcd-add@{NEW[1]}"))
        self.assertEqual(json.loads(self.dhetcd("history", "--json=short").stdout)[-1]["outcome"], "failed")
        for argv in (["history"], ["list"], ["show", job]):
            text = self.dhetcd(*argv, host="dh2").stdout
            self.assertIn("added", text)
            self.assertNotRegex(text, f"({job}|State).*succeeded")

        self.typed("touch /tmp/fixed")
        self.assertGreater(self.ends("install", AT)["deephaven"]["recovered"], 0)
        self.assertEqual(self.lab.missing_processes(), [])

    def test_rollback(self):
        job = self.grow()
        self.assertRegex(self.said("show", job["job"]), f"Edited: {CNF}.*Installer: .* are not listed")
        self.assertRegex(self.dhetcd("history").stdout, f"{job['job']}.*succeeded")
        question = terminal.converse(self.lab.host("dh1"), f"dhetcd rollback {job['job']}", terminal.DECLINE, 120)
        self.assertEqual(question.returncode, REFUSED, question.stdout)
        self.assertIn("installer are not undone", " ".join(question.stdout.split()))

        done = terminal.converse(self.lab.host("dh1"), f"dhetcd rollback --yes {job['job']}", terminal.DECLINE, 300)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertRegex(done.stdout, "(?s)Downtime: during the addition.*root shell.*Next steps")
        self.lab.check_clients()
        after = self.shown()
        self.assertEqual(after["deephaven"]["downtime"], job["deephaven"]["downtime"])


class IncompleteRecords(Units, NightCase):
    seconds = 40
    lab_options = {"hosts": 2, "members": 1, "keys": 30, "switches": {"ca": "same"}}

    def test_volatile_journal(self):
        schedule = ("schedule", "--no-check", "--on=2098-01-01", NEW[0])
        self.assertNotIn("not persistent", self.said(*schedule))
        self.said("unschedule", NEW[0])
        self.typed("journalctl --relinquish-var")
        self.assertIn("not persistent", self.said(*schedule))
        self.assertIn("not persistent", self.said("rehearse", NEW[0]))

    def test_omitted_file_and_undone_steps(self):
        metrics = "/var/lib/prometheus/node-exporter"
        self.typed(f"mkdir -p {metrics}; truncate -s 2G /etc/etcd/dh/core")
        self.lab.break_script("dh1", "config_generator", "fail")
        job = self.ends("add", NEW[0], expect=ROLLED_BACK)
        self.assertIn("omits /etc/etcd/dh/core (too large)", " ".join(e["MESSAGE"] for e in self.audit(NEW[0])))

        undone = [step["step"] for step in job["steps"] if step["state"] == "undone"]
        self.assertNotIn("backup", undone)
        self.wait("the metrics count these steps",
                  lambda: f'{{result="undone"}} {len(undone)}\n' in self.lab.read("dh1", f"{metrics}/dhetcd.prom"), 20)
