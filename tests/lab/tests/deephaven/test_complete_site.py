# SPDX-License-Identifier: LGPL-2.1-or-later
"""The night on the vendor's own site: query nodes without etcd, a node without dhetcd, and services of every type."""

import json
import time

from dhlab import by_hand, extras, night, vendor_site
from dhlab.night import Process
from fixtures.installations import AWKWARD, shaped
from fixtures.installer import AT
from fixtures.schedules import clock
from fixtures.site import NEW, PASSIVE, TAKE_SUDO, SiteCase
from support import FOUND, REFUSED, ROLLED_BACK, address


class FailedNightOnSite(SiteCase):
    seconds = 120

    def test_every_node_is_put_back(self):
        """A service that a person has stopped stays stopped, and a passive one that was running is started."""
        rehearsal = self.ends("rehearse", AT, *NEW)
        self.assertTrue(rehearsal["partial"])
        scheduled = self.said("schedule", "--on=2098-01-01", AT, *NEW)
        self.assertEqual(rehearsal["estimate"]["installer_runs"], 2)
        self.assertIn(f"runs twice, before and after the addition, because {NEW[0]} has no etcd yet",
                      self.said("plan", AT, *NEW))
        self.assertIn("Deephaven: may be down", scheduled)
        self.assertNotRegex(scheduled, "runs twice|useradd|its lease")

        self.lab.dh_monit("dh4", "stop", "db_tdcp", "--block")
        stopped = Process("dh4", "db_tdcp")
        job = self.failed_night()
        verdict = self.judge(job, wanted=night.daemons(self.lab) - {stopped})
        self.assertEqual(verdict.down, set())
        self.assertNotIn(stopped, night.running(self.lab))
        self.assertIn(PASSIVE, [Process(call.host, call.arguments[1]) for call in self.own_calls("start")])
        self.assertEqual({(call.account, call.arguments[1]) for call in self.own_calls("start") if call.host == "dh4"},
                         {("irisadmin", "db_merge_server"), ("irisadmin", "market feed")})
        self.assertEqual(self.own_calls("start")[0].arguments[1], "configuration_server")
        self.assertIn(f"dhetcd unschedule {NEW[0]} && ", job["unfinished_installation"]["give_up"])

        # Neither another owner nor another time of the installed file completes the installation.
        self.typed("f=/etc/sysconfig/deephaven/cluster.cnf; chown irisadmin $f; touch $f")
        logins = self.lab.journal("dh4", "-u", "ssh")
        self.said("unschedule", NEW[0])
        findings = [(f["id"], f["host"], f["severity"]) for f in self.findings()]
        self.assertIn(("installation-unfinished", address(1), "warning"), findings)
        self.assertIn(("not-checked", address(4), "warning"), findings)
        self.assertEqual(self.lab.journal("dh4", "-u", "ssh"), logins)

        # The first run has made the nodes ready, so the night that finishes this one runs the installer once.
        self.typed(job["unfinished_installation"]["finish"])
        self.assertEqual((self.judge(self.shown()).down, self.lab.installer_runs()), (set(), 2))
        self.assert_voters(3)

    def test_another_version_leaves_commands_that_work(self):
        self.lab.set_switch("dh1", installer="upgrades")
        job = self.failed_night()
        verdict = self.judge(job)
        self.assertEqual((verdict.down, self.own_calls("start")), (night.daemons(self.lab), []))
        self.assertRegex(verdict.subject, r"^Deephaven is down: 10 processes not running")
        self.assertIn("completes the upgrade to 1.20250601.002", verdict.mail)
        self.assertEqual(list(job["deephaven"]["downtime"]), ["from_usec"])

        # The second night inherits the list of the first, for its report alone.
        again = self.failed_night()
        verdict = self.judge(again)
        self.assertEqual((again["deephaven"]["missing"], self.own_calls("start")), ([], []))
        self.assertEqual(verdict.down, night.daemons(self.lab))

        self.type_printed_commands(verdict.mail)
        self.lab.wait_processes()

    def test_node_that_cannot_be_asked_leads(self):
        self.insert("half_done", f"on_node {address(4)} '{TAKE_SUDO}'")
        self.lab.dh_monit("dh1", "stop", PASSIVE.name, "--block")
        job = self.failed_night()
        verdict = self.judge(job, wanted=night.daemons(self.lab) - {PASSIVE}, away=["dh4"])
        self.assertEqual(verdict.down, set())
        self.assertEqual(job["deephaven"]["extent"], "part")
        self.assertIn("sudo refuses", verdict.mail)
        self.assertEqual([call for call in night.own_calls(self.lab) if call.host == "dh4"], [])

    def test_first_run_has_to_bring_etcd(self):
        self.lab.break_script("dh3", "install_etcd", "fail")
        job = self.grow(expect=REFUSED)
        self.assertEqual((job["state"], job["failed_step"]), ("failed", "install"))
        self.assertIn("master_install.sh failed (exit status", job["text"])
        self.assertEqual([(one["source"], one["restricted"]) for one in job["problem"]["evidence"]],
                         [("master_install.sh", True)])
        self.assertEqual(self.judge(job).down, set())


class ReadyNodes(SiteCase):
    seconds = 90

    def setUp(self):
        super().setUp()
        self.lab.make_ready()

    def test_installer_runs_once(self):
        self.lab.set_switch(None, ca="new")
        rehearsal = self.ends("rehearse", AT, *NEW)
        self.assertNotIn("partial", rehearsal)
        self.assertEqual(rehearsal["estimate"]["installer_runs"], 1)
        self.assertIn("The installer runs once, after the nodes have joined", self.said("plan", AT, *NEW))

        before = self.lab.processes()
        job = self.failed_night()
        self.assertEqual((self.lab.processes(), self.lab.calls()), (before, []))
        self.assertNotIn("unfinished_installation", job)
        self.assertNotIn("installation-unfinished", self.finding_ids())
        self.assertIn("Writes paused", self.judge(job).mail)

        self.typed(next(task["command"] for task in job["next_steps"] if task["id"] in ("grow", "repeat")))
        job = self.shown()
        verdict = self.judge(job)
        self.assertEqual((verdict.down, self.lab.installer_runs()), (set(), 1))
        self.assertEqual({step["step"]: step["state"] for step in job["steps"]}["install"], "skipped")
        self.assertRegex(verdict.mail, r"Downtime: Deephaven was down for at most \d")
        self.assertNotIn("restart", [task["id"] for task in job["next_steps"]])
        self.lab.check_clients(complete=True)
        self.assertEqual([(f["severity"], f["host"]) for f in self.findings() if f["id"] == "not-checked"],
                         [("note", address(4))])

    def test_slow_and_crashing_processes(self):
        """Deephaven is stopped for the weekend, so none of them ran before the job."""
        self.lab.pace_monit(cycle=4, timeout=60)
        for host in self.lab.hosts:
            self.lab.dh_monit(host.name, "down", "--block")
        self.lab.break_script("dh2", "db_query_server", "slow-25")
        self.lab.break_script("dh4", "db_merge_server", "crash-8")
        self.lab.expect_crashes()
        job = self.grow()
        verdict = self.judge(job)
        self.assertEqual(verdict.down, {Process("dh4", "db_merge_server")})
        self.assertEqual((job["deephaven"]["missing"], job["deephaven"]["running"]), ([], 0))

    def test_installer_past_the_window(self):
        self.lab.break_script("dh1", "master_install", "half-hang")
        job = self.said("grow", AT, f"--until={clock(110)}", "--no-block", *NEW).split()[0]
        self.wait("the mail", lambda: "Current state of the cluster" in by_hand.mail(self.lab, "dh1"), 200)
        mail = by_hand.mail(self.lab, "dh1")
        self.assertRegex(night.subject_of(mail),
                         r"^Deephaven is down: \d+ processes not running \(and \d+ other services\), and the installer "
                         r"is still running after the window\.")
        self.assertRegex(mail, rf"Not running: .*db_merge_server.* on {address(4)}")
        said = self.said("doctor", expect=FOUND)
        self.assertIn(f"the installer of job {job} is still running", said)
        self.assertIn("does not report configuration_server as running", said)

        self.said("cancel", job)
        self.assertNotIn("installer_overdue", self.ended())
        self.assertEqual(self.judge(self.shown()).down, night.daemons(self.lab))


class ReadyAfterWindow(SiteCase):
    seconds = 100
    lab_options = {**SiteCase.lab_options, "meson_options": ["-Dfailpoints=true"]}

    def test_no_installer_begins(self):
        self.lab.make_ready()
        before, end = self.lab.processes(), time.time() + 100
        self.wait_at("forward.finish.applied")
        self.said("grow", AT, f"--until={clock(100)}", "--no-block", *NEW)
        self.wait("the nodes vote", self.is_reached, 100)

        # A failpoint holds the job for 60 s at most, so two of them share the wait.
        time.sleep(max(0, end - 50 - time.time()))
        self.wait_at("forward.unlock.applied")
        time.sleep(max(0, end + 3 - time.time()))
        self.disarm()
        job = self.ended()
        self.assertEqual((job["state"], self.lab.installer_runs(), self.lab.processes()), ("failed", 0, before))
        self.assertIn("the installer did not run, because the maintenance window has ended", job["text"])
        self.assertTrue(job["headline"].startswith("Job "), job["headline"])

        self.typed(job["next"][0]["command"])
        self.lab.check_clients(complete=True)


class EtcdUnderMonit(SiteCase):
    seconds = 90

    def setUp(self):
        super().setUp()
        self.supervise_etcd()

    def test_member_is_started_again(self):
        job = self.grow()
        self.assertIn(f"Starting dh-etcd.service on {address(1)}", self.lab.journal("dh1", f"DHETCD_JOB={job['job']}"))
        self.assertEqual(self.judge(job).down, set())
        self.assert_voters(3)

    def test_advice_after_a_restore_spares_etcd(self):
        job = self.ends("restore", "--yes", self.ends("backup")["job"])
        restarts = [task for task in job["next_steps"] if task["id"] == "restart" and task["command"]]
        commands = " ".join(task["command"] for task in restarts if task.get("host") in (None, address(1)))
        self.assertIn("for name in configuration_server authentication_server", commands)
        self.assertNotRegex(commands, "restart all|etcd")
        self.assertEqual([task["host"] for task in restarts if "restart all" in task["command"]],
                         [address(2), address(3), address(4)])

    def test_changed_member_gets_only_a_command(self):
        self.clients_work = False
        self.insert("half_done",
                    f"on_node {address(1)} 'echo force-new-cluster: true >>/etc/etcd/dh/latest/config.yaml'")
        job = self.grow(expect=ROLLED_BACK)
        self.assertEqual(self.lab.exec("dh1", ["systemctl", "is-active", "dh-etcd"], check=False).stdout, "inactive\n")
        self.assertNotIn("as it was before", job["consequence"])
        self.assertEqual(job["etcd_trouble"]["state"], "down")
        verdict = self.judge(job)
        self.assertTrue(verdict.subject.startswith("Deephaven's etcd is down"), verdict.subject)
        self.assertRegex(verdict.mail, "its configuration or its data has changed, so starting it could create")
        self.assertEqual((job["next_steps"][0]["id"], job["next_steps"][0]["command"].split()[0]),
                         ("check-etcd", "cat"))
        self.assertEqual(self.own_calls("start"), [])


class WhoRunsMonit(SiteCase):
    seconds = 40
    USERS = "/usr/illumon/latest/bin/dh_users"

    def unchecked(self):
        return [f["evidence"] for f in self.findings() if f["id"] == "not-checked" and f["host"] == address(1)]

    def test_no_other_account_chooses(self):
        self.typed(f"install -d /etc/site; echo 'cd /etc/site; . ./users' >>{self.USERS}; echo true >/etc/site/users")
        self.assertEqual(self.unchecked(), [])
        self.typed("chown irisadmin /etc/site/users")
        self.assertEqual(self.unchecked(), [])

        for owner, chosen, refusal in (("irisadmin", "dbmerge", "/etc/site/"), ("dbquery", "irisadmin", "/etc/site/"),
                                       ("root", "root", "DH_ADMIN_USER is root")):
            self.typed(f"chown {owner} /etc/site/users; echo 'set +x; DH_ADMIN_USER={chosen}' >/etc/site/users")
            self.assertRegex(self.unchecked()[0], f"dh_monit is not run.*{refusal}")

    def test_cause_of_a_failed_execution(self):
        self.typed("chmod a-x /usr/illumon/latest/bin/dh_monit")
        self.assertIn("irisadmin cannot execute /usr/illumon/latest/bin/dh_monit", self.unchecked()[0])

    def test_login_shell_is_csh(self):
        extras.install(self.lab.host("dh4"), "tcsh")
        self.typed(f"usermod -s /bin/tcsh {vendor_site.SERVICE_USER}", host="dh4")
        self.assertNotIn(address(4), self.said("plan", AT, *NEW))
        self.typed("systemctl stop monit", host="dh4")
        self.assertRegex(self.said("plan", AT, *NEW), f"{address(4)}.*monit does not answer")

    def test_sudo_that_was_seen_to_fail_refuses(self):
        self.typed(f"sed -i /^DH_SSH_USER=/d {vendor_site.CNF}")
        self.typed(TAKE_SUDO, host="dh4")
        for verb in (["plan"], ["schedule", "--on=2098-01-01"], ["rehearse"], ["grow"]):
            self.assertIn("NOPASSWD", self.said(*verb, AT, *NEW, expect=REFUSED))
        self.assertEqual(self.lab.installer_runs(), 0)
        self.assertFalse(json.loads(self.dhetcd("plan", "--json=short", "--no-ssh-check", AT, *NEW).stdout)["refused"])


class WrapperUnderMonit(EtcdUnderMonit):
    lab_options = shaped(SiteCase.lab_options, **AWKWARD)
    test_advice_after_a_restore_spares_etcd = test_changed_member_gets_only_a_command = None

    def test_unknown_binary_is_refused(self):
        self.lab.write("dh1", "/usr/local/bin/etcd", "#!/bin/sh\necho etcd Version: 3.3.11\n", 0o755)
        for verb in (["plan", "grow"], ["rehearse"], ["grow"]):
            self.assertIn("The job could not start it again", self.said(*verb, AT, *NEW, expect=REFUSED))
        self.assertEqual(self.lab.installer_runs(), 0)

        self.typed("ln -sf /usr/bin/etcd /usr/local/bin/etcd")
        self.said("plan", "grow", AT, *NEW)
