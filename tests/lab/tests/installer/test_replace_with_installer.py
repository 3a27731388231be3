# SPDX-License-Identifier: LGPL-2.1-or-later
"""One job replaces a member and runs the installer. However it ends, Deephaven runs afterwards, and the next steps lead
to a complete site."""

import json

from dhlab import provision
from fixtures.installer import AT
from fixtures.installer_files import CNF, DIR
from fixtures.replacement import NEW, OLD, ReplacementCase
from support import REFUSED, SUCCEEDED, USAGE, LabCase, address

REPEAT_LIVE = f"dhetcd replace --installer-dir='{DIR}' {OLD} {NEW}"
AFTER_REMOVAL = ["dhetcd doctor --fix", f"dhetcd grow --installer-dir='{DIR}' {NEW}"]


class DeadMember(ReplacementCase):
    seconds = 420

    def test_takeover_after_the_removal(self):
        self.lose_old_host()
        job = self.start_and_hold("--all-roles")
        self.lab.cut_power("dh1")
        self.lab.exec("dh2", ["dhetcd", "recover", "--takeover", "--no-block", job])
        self.wait("dh2 has the locks", lambda: "is now run by" in self.lab.journal("dh2", f"DHETCD_JOB={job}"))
        self.lab.boot("dh1")
        self.lab.exec("dh2", ["dhetcd", "watch", job], check=False, timeout=400)
        self.dhetcd("recover", job)
        ended = self.ended()
        self.assertEqual((self.job(job, "dh2")["state"], ended["state"]), ("failed", "failed"))
        self.assertEqual(self.commands(ended), AFTER_REMOVAL)

    def test_power_cut_after_the_removal(self):
        self.lose_old_host()
        plan = json.loads(self.dhetcd("plan", "replace", "--json=short", AT, "--all-roles", OLD, NEW).stdout)
        self.assertEqual(plan["lost_roles"], ["QUERY"])

        self.start_and_hold("--all-roles")
        self.lab.cut_power("dh1")
        self.lab.boot("dh1")
        job = self.ended()
        self.assertEqual((job["state"], self.commands(job), self.lab.installer_runs()), ("failed", AFTER_REMOVAL, 1))
        self.assert_deephaven_is_up()

        self.operator.follow_steps("dh1", job["next_steps"], repair=self.repair)
        self.assert_replaced(old_stays=False)


class LiveMember(ReplacementCase):
    def test_canceled_and_then_repeated(self):
        """--all-roles has no effect on a host that answers."""
        self.said("cancel", self.start_and_hold())
        job = self.ended()
        self.assertEqual((job["state"], self.commands(job)), ("rolled-back", [REPEAT_LIVE]))
        self.assertEqual(self.voters(), {address(1), address(2), OLD})
        self.assert_deephaven_is_up()

        self.repair()
        job = self.ends("replace", "--yes", AT, "--all-roles", OLD, NEW)
        self.assertEqual((self.commands(job), self.lab.installer_runs()), ([], 2))
        self.assert_replaced(old_stays=True)


class RefusedReplacement(LabCase):
    independent = True
    seconds = 45
    lab_options = {"hosts": 4, "members": 3, "keys": 30, "switches": {"ca": "same"}}

    @classmethod
    def new_lab(cls):
        super().new_lab()
        cls.lab.exec("dh1", ["useradd", "--groups", "dhetcd", "alice"])
        cls.lab.exec("dh1", ["useradd", "stranger"])

    def write_cnf(self, version: str | None = provision.VERSION) -> None:
        self.lab.write("dh1", CNF, provision.cluster_cnf(self.lab.hosts[:3], version=version))

    def plan(self, *argv: str, expect: int) -> dict:
        done = self.dhetcd("plan", "replace", "--json=short", AT, *argv)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def assert_start_is_denied(self, user: str, action: str) -> None:
        self.assertEqual(self.as_user(user, "dhetcd", "replace", "--yes", AT, OLD, NEW).returncode, REFUSED)
        denials = ["journalctl", "--quiet", f"DHETCD_ACTION={action}"]
        self.wait(f"{action} was denied", lambda: self.lab.exec("dh1", denials).stdout, 30)
        self.assertEqual(self.job_files("dh1"), [])

    def test_operator_may_plan_but_not_start(self):
        self.write_cnf()
        done = self.as_user("alice", "dhetcd", "plan", "replace", AT, OLD, NEW)
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)

        self.assert_start_is_denied("alice", "org.dhetcd1.replace-node")

    def test_right_to_replace_does_not_include_the_installer(self):
        rules = "/etc/polkit-1/rules.d/10-test.rules"
        self.lab.write("dh1", rules, 'polkit.addRule(function(action, subject) { if (subject.user == "stranger" && '
                       'action.id == "org.dhetcd1.replace-node") return polkit.Result.YES; });\n')
        self.lab.exec("dh1", ["systemctl", "restart", "polkit"])
        self.addCleanup(self.lab.exec, "dh1", ["rm", rules])

        self.assert_start_is_denied("stranger", "org.dhetcd1.install")

    def test_only_a_typed_directory_selects_the_installer(self):
        for argv in (["replace", "--yes", "--all-roles"], ["plan", "replace", "--no-ssh-check"],
                     ["plan", "replace-install"], ["replace-install", AT]):
            self.assertEqual(self.dhetcd(*argv, OLD, NEW).returncode, USAGE, argv)

    def test_infrastructure_node(self):
        self.write_cnf()
        self.lab.exec("dh1", ["sed", "-i", "s/^DH_NODE_3_ROLE_INFRA=.*/DH_NODE_3_ROLE_INFRA=true/", CNF])
        self.assertIn("infrastructure node", json.dumps(self.plan(OLD, NEW, expect=REFUSED)))
        self.plan(address(2), NEW, expect=SUCCEEDED)

    def test_same_address_needs_a_ready_host(self):
        """Without DH_VERSION, the installer may bring another version, and would have to run first."""
        self.lab.exec("dh3", ["systemctl", "stop", "dh-etcd"])
        self.addCleanup(self.lab.exec, "dh3", ["systemctl", "start", "dh-etcd"])
        self.write_cnf(version=None)
        self.assertIn(f"dhetcd remove {OLD}", json.dumps(self.plan("--move-data-aside", OLD, OLD, expect=REFUSED)))
        self.write_cnf()
        self.plan("--move-data-aside", OLD, OLD, expect=SUCCEEDED)
