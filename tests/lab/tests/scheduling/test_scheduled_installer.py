# SPDX-License-Identifier: LGPL-2.1-or-later
"""schedule --installer-dir=: the whole page at night, and what the night lacks is found by day."""

import json

from fixtures.installer_files import CNF, DIR, cnf
from fixtures.schedules import clock, miss_schedule
from support import REFUSED, USAGE, LabCase, address, members, prepare_operators, states

AGENT = "/root/agent"
NEVER = "--on=2098-01-01"
PACKAGER = "/usr/illumon/latest/install/config_packager.sh"
ONLY_SCHEDULES = """polkit.addRule(function(action, subject) {
    if (subject.user == "stranger" && /^org.dhetcd1.(schedule|inspect|add-node)$/.test(action.id))
        return polkit.Result.YES;
});
"""


class ScheduledInstaller(LabCase):
    seconds = 30
    lab_options = {"hosts": 2, "members": 1, "keys": 30, "switches": {"ca": "same"}}

    def schedule(self, *options, user="root", expect=0):
        done = self.as_user(user, "env", f"SSH_AUTH_SOCK={AGENT}", "dhetcd", "schedule", address(2), *options)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def test_1_rights_and_bad_input(self):
        self.lab.write("dh1", CNF, cnf(1))
        self.lab.write("dh1", "/etc/polkit-1/rules.d/10-test.rules", ONLY_SCHEDULES)
        prepare_operators(self.lab)
        before, list_before = states(self.lab), members(self.lab)
        self.schedule(NEVER, "--no-ssh-check", expect=USAGE)
        self.assertIn("No such file", self.schedule(NEVER, "--installer-dir=/absent", expect=REFUSED))
        self.assertIn("cluster.cnf", self.schedule(NEVER, "--installer-dir=/usr/share/misc", expect=REFUSED))
        for options in ((), ("--no-check",)):
            self.schedule(NEVER, f"--installer-dir={DIR}", *options, user="stranger", expect=REFUSED)
        self.assertIn("polkit does not allow org.dhetcd1.install", self.lab.journal("dh1", "-u", "dhetcdd"))
        done = self.as_user("stranger", "dhetcd", "rehearse", f"--installer-dir={DIR}", address(2))
        self.assertEqual(done.returncode, REFUSED, done.stderr)
        self.assertEqual(self.job_files("dh1"), [])

        self.lab.exec("dh2", ["chmod", "a-x", PACKAGER])
        self.assertIn("Permission denied", self.schedule(NEVER, f"--installer-dir={DIR}", user="alice", expect=REFUSED))
        said = self.schedule(NEVER, f"--installer-dir={DIR}", "--retry", "--no-ssh-check", user="alice")
        self.assertIn("Deephaven: may be down", said)
        plan = self.dhetcd("plan", f"--installer-dir={DIR}", "--no-ssh-check", address(2))
        self.assertIn("has no Deephaven yet", " ".join((plan.stdout + plan.stderr).split()))
        self.lab.exec("dh2", ["chmod", "a+x", PACKAGER])
        self.assertIn(f"also runs the installer in {DIR}", self.dhetcd("schedule").stdout)
        self.assertEqual(self.dhetcd("unschedule", address(2)).returncode, 0)
        self.assertEqual(self.job_files("dh1"), [])
        self.assert_unchanged(before, list_before)

    def test_2_the_night_has_no_agent(self):
        self.lab.write("dh1", CNF, "DH_SSH_USER=root\n" + cnf(1))
        for host in self.lab.hosts:
            host.write("/root/.ssh/authorized_keys", self.lab.read("dh1", "/etc/dhetcd/ssh/id_ed25519.pub"), 0o600)
        self.lab.exec("dh1", ["sh", "-ec", f"systemd-run -q ssh-agent -D -a {AGENT}; "
                              "rm -f /root/.ssh/id_* /root/.ssh/config; "
                              f"until [ -S {AGENT} ]; do sleep 0.2; done; export SSH_AUTH_SOCK={AGENT}; "
                              "ssh-add -q /etc/dhetcd/ssh/id_ed25519; "
                              "ssh -oStrictHostKeyChecking=accept-new dh2 true"])
        self.assertIn("Environment=SSH_AUTH_SOCK=", self.schedule(NEVER, f"--installer-dir={DIR}", expect=REFUSED))
        self.assertEqual(self.dhetcd("schedule", "--json=short").stdout.strip(), "[]")

        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/agent.conf", f"[scripts]\nEnvironment=SSH_AUTH_SOCK={AGENT}\n")
        self.schedule("--on", clock(45), "--until", clock(900), f"--installer-dir={DIR}")
        self.wait("the job has ended", lambda: any(json.loads(j)["ended_usec"] for j in self.job_files("dh1")), 240)
        job = self.newest_job()
        self.assertEqual((job["kind"], job["state"]), ("grow", "succeeded"), job["text"])
        self.assertIn("DH_NODE_2_ROLE_ETCD=true", self.lab.read("dh1", "/etc/sysconfig/deephaven/cluster.cnf"))
        self.assert_voters(2)


class BootInWindow(LabCase):
    seconds = 60
    lab_options = ScheduledInstaller.lab_options

    def test_the_night_begins_once_etcd_serves(self):
        self.lab.write("dh1", CNF, cnf(1))
        job = miss_schedule(self, address(2), f"--installer-dir={DIR}", "--until", clock(900))
        self.assertEqual((job["kind"], job["state"]), ("grow", "succeeded"), job["text"])
        self.assertNotIn("gather", self.lab.journal("dh1", "-u", "dhetcd-scheduled@*"))
