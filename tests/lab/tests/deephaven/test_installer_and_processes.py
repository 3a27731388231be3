# SPDX-License-Identifier: LGPL-2.1-or-later
"""A job with the installer answers for Deephaven too: it checks first, and tells what runs afterwards."""

import json

from fixtures.installer import AT, BARE, INFRA, NightCase
from fixtures.installer_files import CNF, DIR, INSTALLED, cnf
from fixtures.schedules import clock
from support import FOUND, REFUSED, ROLLED_BACK, At, address, members, states


class BeforeTheInstaller(NightCase):
    seconds = 45
    lab_options = {"hosts": 3, "members": 1, "keys": 30, "switches": {"ca": "same"}}

    def setUp(self):
        super().setUp()
        self.lab.write("dh1", CNF, cnf(1))

    def assert_all_refuse(self, says):
        text, before, list_before = self.lab.read("dh1", CNF), states(self.lab), members(self.lab)
        for verb in (["plan"], ["schedule", "--on=2098-01-01"], ["rehearse"], ["grow"]):
            self.assertIn(says, self.said(*verb, AT, address(2), expect=REFUSED))
        job = self.shown()
        self.assertEqual((job["state"], job["failed_step"]), ("refused", "examine"))
        self.assertEqual((self.lab.read("dh1", CNF), self.lab.installer_runs()), (text, 0))
        self.assert_unchanged(before, list_before)

    def test_bare_node(self):
        self.lab.exec("dh2", ["sh", "-c", BARE])
        with self.firewall("dh2", 2380):
            self.assert_all_refuse("port 2380 is unreachable")

        self.assertIn("Deephaven may be down", self.said("plan", AT, address(2)))
        job = self.ends("rehearse", AT, address(2))
        self.assertTrue(job["partial"])
        for text in (job["headline"], job["text"], self.said("schedule", "--on=2098-01-01", AT, address(2))):
            self.assertIn("partial rehearsal", text)

    def test_account_quotes_the_installer(self):
        self.lab.exec("dh1", ["sed", "-i", "/^half_done/i fail 'no route to the moon'", f"{DIR}/master_install.sh"])
        self.said("install", AT, expect=REFUSED)
        self.assertIn("no route to the moon", json.dumps(self.shown()["account"]))

    def test_missing_program_is_not_the_expected_failure(self):
        self.lab.exec("dh1", ["sed", "-i", "/^half_done/i no-such-program", f"{DIR}/master_install.sh"])
        self.lab.exec("dh1", ["sh", "-c", f"cat {DIR}/master_install.sh | tee {DIR}/Installer-*.jar"])
        job = self.ends("grow", AT, address(2), expect=REFUSED)
        self.assertIn("a program that it runs was not found", job["text"])
        self.assertNotIn("setup_check", job["text"])
        self.assertTrue(job["headline"].startswith("Deephaven may not be running. Job"), job["headline"])

    def test_cnf_that_the_last_run_would_refuse(self):
        self.lab.write("dh1", CNF, cnf(3))
        self.assert_all_refuse(f"dhetcd cnf remove --installer-dir='{DIR}' {address(3)}")

    def test_node_added_by_a_colleague(self):
        self.add(address(2))
        job = self.ends("grow", AT, address(2), address(3))
        self.assertEqual(job["already_members"], [address(2)])
        # The warning is there because this lab has no monit.
        self.assertEqual(job["text"], f"{job['text_prefix']}added {address(3)} to the etcd cluster")
        self.assertIn(job["warning"], job["text_prefix"])
        self.assert_voters(3)
        self.assertIn("DH_NODE_COUNT=3", self.lab.read("dh1", INSTALLED))

        runs = self.lab.installer_runs()
        self.assertIn("the installer was not run", self.said("grow", AT, address(2), address(3)))
        self.assertEqual(self.lab.installer_runs(), runs)

        self.said("rollback", "--yes", job["job"])
        self.assertEqual(sorted(m[1] for m in members(self.lab)), ["etcd-1", "etcd-2"])

    def test_schedule_recovers_with_its_own_nodes(self):
        """The member is the job's last node, whose promotion would have been the point of no return."""
        self.add(address(3))
        before = members(self.lab)
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "hang")
        self.said("schedule", "--no-check", "--on", clock(5), address(2), address(3))
        self.wait("a learner is added", self.has_learner, 180)
        self.lab.exec("dh1", ["systemctl", "kill", "--signal=KILL", f"dhetcd-job-{self.newest_job()['job']}"])
        self.assertEqual(self.ended()["state"], "rolled-back")
        self.assertEqual(members(self.lab), before)

    def test_daemon_outlives_the_installer(self):
        """It keeps the installer's output, and the run that starts it ends with a failure."""
        daemon = "setsid --fork sh -c 'while echo; do sleep 0.2; done' the-daemon"
        self.lab.exec("dh1", ["sed", "-i", f"/^half_done/i {daemon}", f"{DIR}/master_install.sh"])
        self.said("cnf", "add", AT, address(2))
        job = self.ends("install", AT, "--expect=etcd-setup-check")
        self.assertIn("the installer may have stopped it", job["account"][0]["text"])
        self.assertNotIn("Failed to start", self.lab.journal("dh1", f"DHETCD_JOB={job['job']}"))
        self.assertIn("installation-unfinished", self.finding_ids())
        cgroup = self.lab.exec("dh1", ["cat", f"/proc/{self.pids('the-daemon$')[0]}/cgroup"]).stdout
        self.assertRegex(cgroup, r"system.slice/deephaven-\d+.scope")

        self.lab.exec("dh1", ["pkill", "-f", "the-daemon$"])
        self.lab.break_script("dh1", "master_install", "half-hang")
        job = self.said("install", AT, "--expect=success", "--no-block").split()[0]
        self.wait("the installer hangs", lambda: self.pids("^sleep 2"))
        self.said("cancel", job)
        self.ended()
        self.assertEqual(self.pids("the-daemon$"), [])

    def test_installation_begun_by_hand(self):
        self.said("cnf", "add", AT, address(2))
        self.assertNotIn("installation-unfinished", self.finding_ids())
        self.typed(f"cd {DIR}; java -jar Installer*.jar; ! ./master_install.sh")
        finding = next(f for f in self.findings() if f["id"] == "installation-unfinished")
        self.typed(finding["command"])
        self.assert_voters(2)
        self.assertNotIn("installation-unfinished", self.finding_ids())

    def test_folder_as_its_owner_sees_it(self):
        """The worker loses its right to read everything, as root does on NFS."""
        there = "/home/owner/installer"
        self.lab.write("dh1", "/etc/sudoers.d/owner", "owner ALL=(ALL) NOPASSWD: ALL\n", 0o440)
        self.typed(f"useradd -mG irisadmin owner; cp -a {DIR} {there}; chown -R owner: {there}; chmod 700 /home/owner")
        self.typed(f"chown root: {there}/cluster.cnf; chmod 600 {there}/cluster.cnf")
        self.assertIn("cannot be run as owner", self.said("install", f"--installer-dir={there}", expect=REFUSED))
        self.assertEqual(self.shown()["state"], "refused")

        self.typed(f"chown owner: {there}/cluster.cnf")
        self.lab.write("dh1", "/etc/systemd/system/dhetcd-job-.service.d/zz.conf",
                       "[Service]\nCapabilityBoundingSet=~CAP_DAC_OVERRIDE CAP_DAC_READ_SEARCH\n")
        self.typed("systemctl daemon-reload")
        self.assertIn("Installation complete", self.said("install", f"--installer-dir={there}"))


class TakenOverAfterPromotion(NightCase):
    seconds = 90
    lab_options = {"hosts": 4, "members": 3, "keys": 30, "meson_options": ["-Dfailpoints=true"],
                   "switches": {"ca": "same"}}

    def test_the_installation_stays_unfinished(self):
        """Another host finishes the addition. Neither host runs the installer again, or calls the job a success."""
        self.force_first_run()
        cut = At(self, "run.promote.after-commit", lambda: self.lab.cut_power("dh1"))
        job = self.said("grow", AT, "--no-block", address(4)).split()[0]
        cut.join(400)
        cut.done()
        done = self.dhetcd("recover", "--takeover", job, host="dh2")
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertIn("the installer did not finish", self.job(job, "dh2")["text"])

        self.lab.boot("dh1")
        shown = self.ended()
        self.assertEqual((shown["state"], self.lab.installer_runs()), ("failed", 1))
        self.assertIn("the installer did not finish", shown["text"])
        self.assert_voters(4)
        self.assertIn("installation-unfinished", self.finding_ids())
        self.typed(shown["unfinished_installation"]["finish"])
        self.assertNotIn("installation-unfinished", self.finding_ids())

    def test_no_installer_has_run_for_a_ready_node(self):
        cut = At(self, "run.promote.after-commit", lambda: self.lab.cut_power("dh1"))
        job = self.said("grow", AT, "--no-block", address(4)).split()[0]
        cut.join(400)
        cut.done()
        self.assertEqual(self.dhetcd("recover", "--takeover", job, host="dh2").returncode, REFUSED)
        shown = json.loads(self.dhetcd("show", "--json=short", job, host="dh2").stdout)
        self.assertIn("the installer did not run", shown["text"])
        self.assertTrue(shown["headline"].startswith("Job "), shown["headline"])
        self.assertNotIn("unfinished_installation", shown)


class ProcessesAtNight(NightCase):
    seconds = 70
    lab_options = {"hosts": 2, "members": 1, "keys": 30,
                   "switches": {"ca": "same", "monit": "unit", "installer": "stops"}}

    def setUp(self):
        super().setUp()
        self.lab.wait_processes()
        self.catch_mail("dh1")
        self.force_first_run()

    def failed_night(self):
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "fail")
        job = self.ends("grow", AT, address(2), expect=ROLLED_BACK)
        self.lab.fix("dh2")
        return job

    def test_good_night(self):
        for verb in ("plan", "rehearse"):
            self.assertRegex(self.said(verb, AT, address(2)), "Deephaven:? may be down")
        self.wait("the rehearsal's mail", lambda: "is done (rehearse" in self.mailed("dh1"))

        watched = ["env", "TERM=xterm", "script", "-qec", f"dhetcd grow {AT} {address(2)}", "/dev/null"]
        self.assertRegex(self.lab.exec("dh1", watched, timeout=600).stdout,
                         r"(?s)FAILED: .*\d\d:\d\d:\d\d[^\n]* install: the first installer run exited with status")
        job = self.shown()
        self.assertEqual((job["deephaven"]["state"], job["deephaven"]["running"]), ("as-before", 3))
        self.assertTrue(job["headline"].startswith("Job "), job["headline"])
        self.assertNotIn("unfinished_installation", job)
        self.assertNotIn("restart", [task["id"] for task in job["next_steps"]])
        self.assertEqual((self.lab.missing_processes(), self.own_starts()), ([], []))
        backups = json.loads(self.dhetcd("backup", "--list", "--json=short").stdout)
        self.assertEqual({b["job"] for b in backups}, {job["first_backup"], job["job"]})
        self.said("backup", "--verify", job["first_backup"])
        self.assertFalse({"deephaven-down", "installation-unfinished", "not-checked"} & self.finding_ids())

    def test_monit_itself_is_stopped(self):
        self.lab.exec("dh1", ["sed", "-i", "/^half_done/i systemctl stop monit", f"{DIR}/master_install.sh"])
        self.assertEqual(self.failed_night()["deephaven"]["state"], "as-before")
        self.assertEqual(self.lab.missing_processes(), [])

    def test_crash_after_the_cnf_is_installed(self):
        """The installer has not started Deephaven yet."""
        self.lab.exec("dh1", ["sed", "-i", "/ as_root install -m 0644/a sleep 2000", f"{DIR}/master_install.sh"])
        job = self.said("grow", AT, "--no-block", address(2)).split()[0]
        self.wait("the installer hangs", lambda: self.pids("^sleep 2000"), 300)
        self.typed(f"systemctl kill --signal=KILL dhetcd-job-{job}")
        self.assertIn("dhetcd install", self.ended()["unfinished_installation"]["finish"])
        self.assertIn("installation-unfinished", self.finding_ids())

        self.said("rollback", "--yes", job)
        self.assertEqual([p["name"] for p in self.shown()["deephaven"]["missing"]], INFRA)
        self.assertEqual(self.own_starts(), [])

    def test_end_of_the_window_is_no_cancel(self):
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "hang")
        job = self.ends("grow", AT, f"--until={clock(75)}", address(2), expect=ROLLED_BACK)
        self.assertIn("maintenance window", job["text"])
        self.assertEqual(self.lab.missing_processes(), [])

    def test_addition_names_the_processes_with_old_files(self):
        job = self.ends("add", address(2))
        restart = next(task for task in job["next_steps"] if task["id"] == "restart")
        self.assertTrue(restart["text"].endswith(f"{', '.join(INFRA)} on {address(1)}"), restart["text"])

    def test_doctor(self):
        def down():
            return [(f["severity"], f["subject"]) for f in self.findings() if f["id"] == "deephaven-down"]

        self.assertEqual(down(), [])
        self.lab.dh_monit("dh1", "stop", INFRA[2], "--block")
        self.assertEqual(down(), [("note", INFRA[2])])
        self.lab.dh_monit("dh1", "down", "--block")
        self.assertEqual(down(), [("warning", name) for name in INFRA])
        self.typed("systemctl stop monit")
        self.assertIn("monit does not answer", self.said("doctor", expect=FOUND))
