# SPDX-License-Identifier: LGPL-2.1-or-later
"""What an operator reads after a rehearsal, a refusal, a cancel and a success."""

import json

from fixtures.installer import AT
from fixtures.installer_files import DIR
from fixtures.site import NEW, SiteCase
from fixtures.units import Units
from fixtures.upgrade import holding
from support import REFUSED

NOTICE = 5


class Summaries(Units, SiteCase):
    seconds = 90
    lab_options = {"site": True, "keys": 30}

    def shown(self):
        return json.loads(self.dhetcd("show", "--json=short", self.newest_job()["job"]).stdout)

    def test_rehearsal_and_success(self):
        said = self.said("rehearse", AT, *NEW)
        self.assertEqual(said.count("rehearsal passed"), 1, said)
        self.assertIn("Deephaven: may be down throughout the real job", said)
        estimate = self.shown()["estimate"]
        self.assertEqual((estimate["installer_runs"], estimate["restarts"], estimate["started"]), (2, 1, []))

        self.set_directory()
        self.assertEqual(self.start(*NEW), 0)
        job, entries = self.shown(), self.audit(NEW[0])
        self.assertEqual(job["tolerance"], {"voters": 3, "failures": 1})
        self.assertEqual(job["headline"], f"Job {job['job']} is done (add 2 nodes)")

        story = "\n".join(entry["MESSAGE"] for entry in entries if int(entry["PRIORITY"]) <= NOTICE)
        self.assertEqual(len(story.splitlines()), 7, story)
        self.assertRegex(story,
                         f"(?s)requested by.*Downtime.*Writes paused.*tolerates 1 failure.*added {NEW[0]} and")

        everything = "\n".join(entry["MESSAGE"] for entry in entries)
        self.assertRegex(everything, f"adding .* to {DIR}/cluster.cnf")
        self.assertIn(f"start-2: a snapshot of the configuration is stored on {NEW[1]}", everything)
        self.assertNotIn("announced-version", self.said("show", job["job"]))

    def test_refusal_cancel_and_two_voters(self):
        self.lab.make_ready()
        self.set_directory()
        self.lab.cut_link("dh4")
        self.assertNotEqual(self.start(*NEW), 0)
        self.assertNotIn("--no-ssh-check", self.status(NEW[0]))
        self.assertIn("--no-ssh-check", json.dumps(self.shown()["problem"]["hints"]))
        self.assertNotIn("leaves it out", self.said("plan", AT, *NEW, expect=REFUSED))
        self.lab.fix_link("dh4")

        for argv in (["plan"], ["rehearse"], ["schedule", "--on=2098-01-01"]):
            self.assertEqual(self.said(*argv, *NEW).count("leaves it out"), 1, argv)
        self.said("unschedule", NEW[0])

        with holding(self.lab, "dh1", "*-generate-*") as is_held:
            self.start(*NEW, options=["--no-block"])
            self.wait("the job is in its step generate", is_held)
            self.said("cancel", self.newest_job()["job"])
        summary = self.said("show", self.ended()["job"])
        self.assertIn("was canceled and rolled back", summary)
        self.assertNotRegex(summary, "(?i)fix the cause|Operation canceled")

        self.assertIn("leaves it out", self.said("add", NEW[0]))
        job = self.shown()
        self.assertIn("tolerates no failure", job["headline"])
        self.said("rollback", "--yes", job["job"])
        self.assertNotIn("tolerance", self.shown())
        self.assertNotIn("root: requested by", self.said("show", job["job"]))
