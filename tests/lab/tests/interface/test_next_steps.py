# SPDX-License-Identifier: LGPL-2.1-or-later
"""An operator who follows a job's next steps from the top, and otherwise only repairs the fault, ends up with a
working Deephaven. The same holds for the steps that give an addition up."""

import re

from dhlab import night
from fixtures.installer import AT
from fixtures.installer_files import CNF, INSTALLED
from fixtures.next_steps import FAILED, StepsCase
from fixtures.schedules import clock, miss_schedule
from fixtures.site import NEW, PASSIVE
from support import REFUSED, ROLLED_BACK, address

FOUND = 3  # the doctor has found a problem


class FailedAddition(StepsCase):
    seconds = 240

    def test_between_the_runs_finished(self):
        """After an upgrade the job starts no service, so the steps have to."""
        self.lab.set_switch("dh1", installer="upgrades")
        job = self.fail_in("dh3", "enable_dh_etcd_systemd")
        self.assertEqual(self.ids(job), ["start-services"] * 4 + ["fix-cause", "repeat"])
        self.assertEqual(job["next_steps"][0]["host"], address(1))

        self.operator.follow_steps("dh1", job["next_steps"][:4], repair=self.repair)
        self.assert_deephaven_works()
        self.follow(job, voters=3)

    def test_between_the_runs_given_up_then_before_the_installer(self):
        self.said("schedule", "--no-check", "--on=2098-01-01", AT, *NEW)
        job = self.fail_in("dh3", "enable_dh_etcd_systemd")
        self.assertEqual(self.ids(job, "give_up_steps"), ["unschedule", "cnf-remove", "installer"])
        self.give_up(job)
        self.assertNotIn("ROLE_ETCD", str(self.shown().get("cnf_changes")))
        self.assertNotIn(NEW[0], self.said("schedule"))

        # The first run has left etcd on the nodes, so the next job fails before any run of the installer.
        runs = self.lab.installer_runs()
        job = self.fail_in("dh3", "enable_dh_etcd_systemd")
        self.assertEqual((self.ids(job), self.lab.installer_runs()), (["fix-cause", "grow"], runs))
        self.give_up(job)
        self.follow(job, voters=3)

    def test_in_the_first_run(self):
        job = self.fail_in("dh1", "master_install", "half-fail", expect=FAILED)
        self.assertIn("unfinished_installation", job)
        self.give_up(job)
        self.follow(self.fail_in("dh1", "master_install", "half-fail", expect=FAILED), voters=3)

    def test_in_the_last_run_then_rolled_back(self):
        self.lab.make_ready()
        job = self.fail_in("dh1", "master_install", "half-fail", expect=FAILED)
        self.assertEqual((self.ids(job), job["give_up_steps"]),
                         (["fix-cause", "installer", "restart"], []))
        self.assertEqual(night.not_up(self.lab, night.daemons(self.lab), 0), set())
        self.follow(job, voters=3)

        self.said("rollback", "--yes", job["job"])
        self.follow(self.job_view(job), voters=1)

    def job_view(self, job):
        return self.operator.type("dh1", f"dhetcd show {job['job']}").json


class StoppedAddition(StepsCase):
    seconds = 200

    def test_missed_schedule(self):
        miss_schedule(self, AT, *NEW)
        job = self.shown()
        self.assertEqual([step["command"] for step in job["next_steps"]], [entry["command"] for entry in job["next"]])
        self.lab.dh_monit("dh1", "start", PASSIVE.name)  # The power cut has stopped it.
        self.follow(job, voters=1)
        self.assertEqual(self.lab.installer_runs(), 0)
        self.assertEqual(self.dhetcd("unschedule", NEW[0]).returncode, 0)

    def test_scheduled_last_run_is_scheduled_again(self):
        self.lab.make_ready()
        self.lab.break_script("dh1", "master_install", "half-fail")
        self.said("schedule", "--no-check", "--on", clock(12), AT, *NEW)
        job = self.ended()
        self.repair()

        step = job["next_steps"][self.ids(job).index("installer")]
        self.assertRegex(step["command"], r"^dhetcd schedule .*--on='[^']+' " + " ".join(NEW))
        self.assertNotIn("dhetcd install", night.read_account(self.lab, "dh1", job["job"]).text)
        unfinished = next(f for f in self.findings() if f["id"] == "installation-unfinished")
        self.assertEqual(unfinished["next_steps"][0]["command"], step["command"])

        before = self.pids_of_clients()
        self.typed(step["command"])
        self.assertEqual((self.pids_of_clients(), self.lab.installer_runs()), (before, 1))
        self.assertIn(f"The schedule of {NEW[0]} does that", self.said("doctor", expect=FOUND))

        self.said("unschedule", NEW[0])
        self.typed(re.sub("--on='[^']+'", f"--no-check --on='{clock(12)}'", step["command"]))
        self.wait("the second job", lambda: self.newest_job()["job"] != job["job"])
        self.assertEqual(self.ended()["state"], "succeeded")
        self.assert_site_is_complete(voters=3)


class Maintenance(StepsCase):
    seconds = 300

    def setUp(self):
        super().setUp()
        self.lab.make_ready()
        self.ends("grow", AT, *NEW)

    def test_restore_and_renewal(self):
        before = self.pids_of_clients()
        self.follow(self.ends("restore", "--yes", self.ends("backup")["job"]), voters=3)
        self.assertEqual([one for one, pid in self.pids_of_clients().items() if before[one] == pid], [])

        job = self.ends("renew", "--yes", "--first-phase")
        self.assertEqual((self.ids(job)[0], self.ids(job)[-1]), ("copy-ca", "renew"))
        self.assertEqual([entry["command"] for entry in job["next"]], ["dhetcd renew --continue"])
        self.follow(job, voters=3)

    def test_removal_and_rescue(self):
        self.follow(self.ends("remove", "--yes", address(3)), voters=2)

        self.off = {"dh2"}
        self.lab.cut_power("dh2")
        self.follow(self.ends("rescue", "--yes-i-lose-quorum"), voters=1)


class LostHosts(StepsCase):
    seconds = 150
    lab_options = {**StepsCase.lab_options, "members": 2}

    def test_rescue(self):
        self.typed("cp -p /etc/dhetcd/ssh/id_ed25519 /root/.ssh/")  # The setup uses the login of the operator.
        self.said("setup", "--yes")
        self.off = {"dh2"}
        self.lab.cut_power("dh2")
        job = self.ends("rescue", "--yes-i-lose-quorum")
        self.assertEqual(self.ids(job)[-3:], ["cnf-remove", "installer", "revoke"])

        # The doctor cannot tell whether the query server has come back, so it leaves the choice to the operator.
        finding = next(f for f in self.findings() if f["id"] == "cnf-stale")
        self.assertEqual([(step["id"], step["command"]) for step in finding["next_steps"]],
                         [("cnf-remove", None), ("installer", None)])
        self.assertNotIn("--all-roles", finding["command"])
        self.follow(job, voters=1)


class Replacement(StepsCase):
    seconds = 150
    lab_options = {"hosts": 4, "members": 3, "keys": 30, "switches": {"monit": "unit", "installer": "stops"}}

    def test_dead_member(self):
        self.off = {"dh3"}
        self.lab.cut_power("dh3")
        self.typed(f"cat {INSTALLED} >{CNF}; dhetcd cnf add {AT} {address(4)}; "
                   f"dhetcd cnf remove --all-roles {AT} {address(3)}")
        job = self.ends("install", AT, "--expect=etcd-setup-check")
        self.assertEqual((self.ids(job)[:2], job["give_up_steps"]), (["replace", "installer"], []))

        finding = next(f for f in self.findings() if f["id"] == "installation-unfinished")
        self.assertEqual(finding["next"][0]["command"], job["unfinished_installation"]["finish"])
        self.follow(job, voters=3)

    def fail_to_replace(self) -> dict:
        self.off = {"dh3"}
        self.lab.cut_power("dh3")
        self.typed(f"cat {INSTALLED} >{CNF}")
        self.lab.break_script("dh4", "enable_dh_etcd_systemd", "fail")
        return self.ends("replace", "--yes", address(3), address(4), expect=FAILED)

    def test_failed_twice(self):
        """The steps depend neither on the job that ran last, nor on who prints them."""
        def commands(source):
            return [step["command"] for step in source["next_steps"] if step["id"] in ("repair", "repeat")]

        expected = commands(self.fail_to_replace())
        self.assertEqual(commands(self.ends("add", address(4), expect=ROLLED_BACK)), expected)
        self.assertEqual(commands(next(f for f in self.findings() if f["id"] == "cnf-stale")), expected)

        self.repair()
        self.assertEqual(self.ids(self.ends("add", address(4)))[0], "repair")
        self.operator.paste(self.lab.host("dh1"), f"dhetcd cnf remove --all-roles {AT} {address(3)}")
        self.operator.paste(self.lab.host("dh1"), self.ends("install", AT, expect=REFUSED)["next"][0]["command"])
        self.ends("install", AT)
        self.lab.check_clients("dh1", "dh2", "dh4", complete=True)
        self.assert_site_is_complete(voters=3)

    def test_failed_and_given_up(self):
        job = self.fail_to_replace()
        unknown, path = "https://10.128.1.77:2379", "/etc/sysconfig/deephaven/etcd/client/root/endpoints"
        self.typed(f"echo {unknown} >>{path}")
        self.operator.follow_steps("dh1", job["give_up_steps"][:1], repair=self.repair)
        self.assertEqual(self.lab.read("dh1", path).split(), [f"https://{address(n)}:2379" for n in (1, 2)] + [unknown])

        self.typed(f"sed -i '$d' {path}")
        self.lab.check_clients("dh1", "dh2", complete=True)
        self.follow(job, voters=2, key="give_up_steps")
