# SPDX-License-Identifier: LGPL-2.1-or-later
"""A replacement can be scheduled by those who may replace a member, and removes only the member that they named."""

import json

from dhlab import provision
from fixtures.installer import AT
from fixtures.installer_files import CNF
from fixtures.schedules import NEVER, clock
from support import REFUSED, SUCCEEDED, USAGE, LabCase, address

OLD, NEW = address(3), address(4)
MANAGER = ("busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Manager")


class ScheduledReplacement(LabCase):
    independent = True
    seconds = 60
    lab_options = {"hosts": 4, "members": 3, "keys": 30, "switches": {"ca": "same"}}

    def setUp(self):
        if self.job_files("dh1"):
            self.lab.down()
            self.new_lab()

    def said(self, *argv, expect=SUCCEEDED):
        done = self.dhetcd(*argv)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def scheduled(self):
        return json.loads(self.dhetcd("schedule", "--json=short").stdout)

    def voters(self):
        return {m["peerURLs"][0].removeprefix("https://").removesuffix(":2380"): m["id_hex"]
                for m in self.lab.members(status=False)["members"]}

    def scheduled_job(self):
        def ended():
            jobs = json.loads(self.dhetcd("list", "--json=short").stdout)
            return [j["job"] for j in jobs if j["state"] not in ("queued", "running")]

        self.wait("the scheduled job has ended", ended, 300)
        return json.loads(self.dhetcd("show", "--json=short", ended()[0]).stdout)

    def test_bad_input(self):
        for argv, code, says in (
                (["plan", "rollback", "12345678"], USAGE, '"rollback" cannot be planned'),
                (["rehearse", "replace", OLD, NEW], USAGE, '"replace" cannot be rehearsed'),
                (["schedule", "remove", OLD, "--on", NEVER], USAGE, '"remove" cannot be scheduled'),
                (["schedule", "add", NEW, "--on", NEVER], USAGE, 'Leave out "add"'),
                (["schedule", NEW, "--force", "--on", NEVER], USAGE, "schedule replace"),
                (["schedule", "replace", OLD, "--on", NEVER], USAGE, "OLD NEW"),
                (["schedule", "replace", OLD, NEW, "--rehearse", "--on", NEVER], USAGE, "cannot be rehearsed"),
                (["schedule", "replace", OLD, NEW, "--all-roles", "--on", NEVER], USAGE, "--installer-dir="),
                (["schedule", "replace", NEW, OLD, "--on", NEVER], REFUSED, "is not a member"),
                (["schedule", "replace", OLD, NEW, "--on", NEVER], REFUSED, "--yes")):
            with self.subTest(argv=argv):
                self.assertIn(says, self.said(*argv, expect=code))
        self.assertEqual(self.scheduled(), [])

    def test_operator_may_not_touch_it(self):
        def denied(*argv):
            done = self.as_user("alice", *argv)
            self.assertRegex(done.stderr, "(?i)not authorized|denied|authentication|polkit", argv)
            self.assertNotEqual(done.returncode, 0, argv)

        self.lab.exec("dh1", ["useradd", "--groups", "dhetcd", "alice"])
        self.lab.write("dh1", CNF, provision.cluster_cnf(self.lab.hosts[:3]))
        request = ("schedule", "replace", "--yes", "--no-check", "--on", NEVER, OLD)
        denied("dhetcd", *request, NEW)
        denied("dhetcd", *request, NEW, AT)
        self.assertEqual(self.scheduled(), [])

        self.said(*request, OLD)
        before = self.scheduled(), self.voters()
        denied("dhetcd", "unschedule", OLD)
        denied(*MANAGER, "AddScheduled", "s", OLD)
        self.assertIn("already scheduled", self.as_user("alice", "dhetcd", "schedule", "--on", NEVER, OLD).stderr)
        self.assertNotEqual(self.as_user("alice", "systemctl", "start", f"dhetcd-scheduled@{OLD}").returncode, 0)
        self.assertEqual(self.as_user("alice", "systemctl", "start", f"dhetcd-add@{OLD}").returncode, 0)
        self.assertEqual([json.loads(job)["kind"] for job in self.job_files("dh1")], ["add"])
        self.assertEqual((self.scheduled(), self.voters()), before)
        self.said("unschedule", OLD)

    def test_at_its_time(self):
        said = self.said("schedule", "replace", "--yes", "--on", NEVER, "dh3", "dh4")
        self.assertIn(f"Scheduled the replacement of {OLD} with {NEW}", said)
        self.assertIn(f"replaces the member {OLD}", self.said("schedule"))
        self.said("unschedule", NEW)

        self.said("schedule", "replace", "--yes", "--no-check", "--retry", "--on", clock(15), OLD, NEW)
        job = self.scheduled_job()
        self.assertEqual(job["state"], "succeeded", job["text"])
        self.assertEqual(set(self.voters()), {address(1), address(2), NEW})
        self.wait("the schedule is removed", lambda: not self.scheduled(), 30)

    def test_restore_says_that_it_voids_the_schedule(self):
        self.void_and_schedule_again()

    def test_restore_voids_a_schedule_with_retries(self):
        self.assertIn("--retry", self.void_and_schedule_again("--retry"))

    def void_and_schedule_again(self, *options):
        self.said("backup")
        backup = self.newest_job()["job"]
        self.said("schedule", "replace", "--yes", "--reason=CHG 7", "--on", NEVER, "--until=05:00", *options, OLD, NEW)
        self.assertNotIn("schedule", self.said("defrag", "--yes"))

        self.assertIn("would now be refused", self.said("restore", "--yes", backup))
        steps = json.loads(self.dhetcd("show", "--json=short", self.newest_job()["job"]).stdout)["next_steps"]
        before, = self.scheduled()
        command, = [step["command"] for step in steps if step["id"] == "reschedule"]
        self.assertEqual(command.count("dhetcd unschedule"), 1, command)
        self.lab.exec("dh1", ["sh", "-ec", f"{command} --yes"], timeout=300)

        after, = self.scheduled()
        for field in "nodes", "on", "until", "requested_by":
            self.assertEqual(after[field], before[field])
        self.assertNotIn("schedule-refused", self.dhetcd("doctor").stdout)
        return command

    def test_with_the_installer(self):
        self.lab.write("dh1", CNF, provision.cluster_cnf(self.lab.hosts[:3]))
        self.said("schedule", "replace", "--yes", "--on", clock(40), AT, OLD, NEW)
        job = self.scheduled_job()
        self.assertEqual((job["state"], job["kind"]), ("succeeded", "replace-install"), job["text"])
        self.assertEqual(set(self.voters()), {address(1), address(2), NEW})

    def test_successor_at_the_old_address_stays(self):
        self.said("schedule", "replace", "--yes", "--no-check", "--on", NEVER, OLD, NEW)
        approved = self.voters()[OLD]
        self.said("remove", "--yes", OLD)
        self.said("add", OLD)
        before = self.voters()

        self.assertIn(f"member {approved} was to be replaced", self.dhetcd("doctor", "--json=short").stdout)
        job = self.lab.exec("dh1", [*MANAGER, "AddScheduled", "s", NEW]).stdout.split('"')[1]
        self.assertIn(f"member {approved} was to be replaced", self.said("watch", job, expect=REFUSED))
        self.assertEqual(self.voters(), before)
