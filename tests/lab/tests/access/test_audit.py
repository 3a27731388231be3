# SPDX-License-Identifier: LGPL-2.1-or-later
"""What a job's record tells an auditor, and what a failure tells a program."""

import hashlib
import json
import time

from dhlab.operator import Operator
from support import REFUSED, SUCCEEDED, LabCase, address

UNIT = f"dhetcd-add@{address(2)}.service"
FILE_CHANGED = "b1c40ed2fd7a4b0d9a2c6dbb3f3f0b01"


class Audit(LabCase):
    lab_options = {"hosts": 2, "members": 1, "keys": 30, "switches": {"ca": "same"},
                   "meson_options": ["-Dfailpoints=true"]}
    seconds = 15

    def test_1_requesters(self):
        self.lab.exec("dh1", ["useradd", "--groups", "dhetcd", "alice"])
        self.assertEqual(self.as_user("alice", "systemctl", "start", UNIT).returncode, 0)
        type(self).added = self.newest_job()
        self.assertEqual(self.added["requested_by"], {"user": "alice", "unit": UNIT})
        self.assertIn(f"Requested by: alice through {UNIT}\n", self.dhetcd("show", self.added["job"]).stdout)

        # Neither the earlier start nor a line from another account than polkit's names the person.
        self.as_user("alice", "logger", "--tag=dhetcd-polkit", f"The start of {UNIT} was requested by bob")
        self.lab.exec("dh1", ["systemctl", "start", UNIT], timeout=120)
        self.assertEqual(self.newest_job()["requested_by"], {"user": None, "unit": UNIT})
        self.assertIn(f"requested by {UNIT} (user unknown)\n", self.lab.journal("dh1", "-u", "dhetcdd"))

    def test_2_next_commands(self):
        for argv, command in ((("show", "0123abcd"), "dhetcd list"), (("plan", "remove", address(9)), "dhetcd cluster"),
                              (("remove", "--yes", address(9)), "dhetcd cluster")):
            done = self.dhetcd(*argv, "--json=short")
            self.assertEqual(done.returncode, REFUSED, done.stderr)
            self.assertEqual([(n["command"], n["host"]) for n in json.loads(done.stdout)["next"]], [(command, None)])

    def test_3_rollbacks(self):
        job, operator = self.added["job"], Operator(self.lab)
        own_end = {key: self.added[key] for key in ("state", "text", "ended_usec")}
        self.lab.exec("dh2", ["sh", "-c", "echo '# by hand' >>/etc/etcd/dh/latest/config.yaml"])

        done = self.as_user("alice", "dhetcd", "rollback", "--yes", job)  # she cannot read the journal
        self.assertEqual(done.returncode, REFUSED)
        self.assertIn("--force", done.stdout)
        record = self.job(job)
        self.assertEqual(record, {**self.added, "own_end": own_end, "rollbacks": record["rollbacks"],
                                  "problem": record["problem"]})
        remove, force = (hint["command"] for hint in record["problem"]["next"] if hint.get("command"))
        self.assertEqual(remove, f"dhetcd remove {address(2)}")

        self.lab.exec("dh1", ["systemctl", "restart", "dhetcdd"])
        self.assertEqual(self.dhetcd("rollback", "--yes", job).returncode, REFUSED)
        self.assertTrue(operator.obey("dh1", force))
        self.assertEqual([answer.code for answer in operator.answers], [SUCCEEDED])
        record = self.job(job)
        self.assertEqual([(r["requested_by"]["user"], r["force"], r["state"]) for r in record["rollbacks"]],
                         [("alice", False, "refused"), ("root", False, "refused"), ("root", True, "rolled-back")])
        self.assertEqual((record["own_end"], record["options"]), (own_end, self.added["options"]))
        self.assertIn(f"Before that: {own_end['text']}\n", self.dhetcd("show", job).stdout)


class Journal(LabCase):
    """The auditor has nothing but the journals."""
    lab_options = {"hosts": 2, "members": 1, "keys": 30}
    seconds, independent = 25, True
    REASON = "CHG-1042: it's <b>100%s</b> $(reboot) für €"

    def entries(self, host, *matches):
        lines = self.lab.journal(host, "--all", "-o", "json", "-u", UNIT, *matches).splitlines()
        return [json.loads(line) for line in lines]

    def config(self, host):
        path = self.lab.exec(host, ["realpath", "/etc/etcd/dh/latest/config.yaml"]).stdout.strip()
        return path, self.lab.exec(host, ["sha256sum", path]).stdout.split()[0]

    def changes(self, host, path):
        return [(e.get("DHETCD_HASH_BEFORE"), e.get("DHETCD_HASH_AFTER"), e["DHETCD_PHASE"])
                for e in self.entries(host, f"DHETCD_FILE={path}", f"MESSAGE_ID={FILE_CHANGED}")]

    def test_bad_reasons(self):
        jobs = self.job_files("dh1")
        cases = (("", "empty"), ("x" * 201, "longer than 200"), ("a\nb", "one line"), ("\x1b[2J", "control"))
        for reason, cause in cases:
            done = self.dhetcd("add", f"--reason={reason}", address(2))
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(cause, done.stderr)
            call = ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Manager", "StartJob", "sasa{sv}t"]
            done = self.lab.exec("dh1", [*call, "backup", "0", "1", "request-reason", "s", reason, "0"], check=False)
            self.assertIn(cause, done.stderr)
        self.assertEqual(self.job_files("dh1"), jobs)

    def test_addition_and_rollback(self):
        self.lab.exec("dh1", ["useradd", "--groups", "dhetcd", "alice"])
        path, original = self.config("dh1")
        self.assertEqual(self.as_user("alice", "dhetcd", "add", f"--reason={self.REASON}", address(2)).returncode, 0)
        job, (new_path, created), added = self.newest_job()["job"], self.config("dh2"), self.config("dh1")[1]

        for host in "dh1", "dh2":
            self.assertIn(f"requested by alice (reason: {self.REASON})",
                          self.entries(host, "DHETCD_REQUESTER=alice", f"DHETCD_REASON={self.REASON}")[0]["MESSAGE"])
            password = self.lab.exec(host, ["cat", "/etc/sysconfig/deephaven/etcd/client/root/password"]).stdout
            journal = self.lab.journal(host, "--all", "-o", "export")
            self.assertNotIn(password.strip(), journal)
            self.assertNotIn(hashlib.sha256(password.encode()).hexdigest(), journal)
        self.assertEqual((self.changes("dh1", path)[0][0], self.changes("dh1", path)[-1][1]), (original, added))
        self.assertEqual((self.changes("dh2", new_path)[0][0], self.changes("dh2", new_path)[-1][1]), (None, created))
        self.assertRegex(self.lab.journal("dh1", "-o", "cat", "-u", UNIT), rf"\n\+initial-cluster.*{address(2)}")
        self.assertFalse(self.entries("dh1", "-p", "notice", f"DHETCD_FILE={path}"))
        self.assertIn(f"Reason: {self.REASON}\n", self.dhetcd("show", "--brief", job).stdout)
        self.assertIn(self.REASON, self.dhetcd("history").stdout)
        self.assertIn("&lt;b&gt;100%s", self.dhetcd("report", job).stdout)

        self.assertEqual(self.dhetcd("rollback", "--yes", "--reason=CHG-1043", job).returncode, 0)
        self.assertEqual(self.changes("dh1", path)[-1][1:], (original, "undone"))
        self.assertEqual(self.changes("dh2", new_path)[-1][1:], (None, "undone"))
        for host in "dh1", "dh2":
            self.assertTrue(self.entries(host, "DHETCD_REQUESTER=root", "DHETCD_REASON=CHG-1043"))
        shown = self.dhetcd("show", job).stdout
        for text in self.REASON, "CHG-1043", "\n+initial-cluster", "before its rollback":
            self.assertIn(text, shown)
        self.assertIn("initial-cluster", self.dhetcd("report", job).stdout)


class People(LabCase):
    """No job here gets beyond its checks: the node does not exist."""

    lab_options = {"hosts": 1, "members": 1, "keys": 10}
    seconds = 25
    NODE = address(9)

    def sudo(self, user, *argv):
        """From the user's login session, as logind would have made it."""
        uid = self.lab.exec("dh1", ["id", "-u", user]).stdout.strip()
        return self.lab.exec("dh1", ["systemd-run", "-q", "--scope", f"--slice=user-{uid}.slice", "setpriv",
                                     f"--reuid={user}", f"--regid={user}", "--init-groups", "sudo", *argv],
                             check=False, timeout=120)

    def test_behind_sudo(self):
        unit = f"dhetcd-add@{self.NODE}.service"
        self.lab.exec("dh1", ["sh", "-ec", "useradd alice; useradd bob; useradd -G dhetcd admin; "
                              "echo 'alice,bob ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/people"])

        self.sudo("alice", "SUDO_USER=bob", "dhetcd", "schedule", "--no-check", self.NODE, "--on=2098-01-01")
        self.sudo("bob", "-u", "admin", "dhetcd", "unschedule", self.NODE)
        self.lab.exec("dh1", ["journalctl", "--sync"])
        said = self.lab.journal("dh1", "-p", "notice")
        self.assertRegex(said, r"is scheduled for .*, requested by alice\n")
        self.assertIn("is no longer scheduled, as requested by bob\n", said)

        self.sudo("bob", "systemctl", "start", unit.removesuffix(".service"))
        self.assertEqual(self.newest_job()["requested_by"], {"user": "bob", "unit": unit})

        # A program of another account that looks like systemctl names nobody.
        self.lab.exec("dh1", ["sh", "-ec", "cp /bin/sh /tmp/systemctl; systemd-run -q --slice=user-$(id -u bob).slice "
                              f"--uid=bob /tmp/systemctl -c 'sleep 60; :' start {unit}"])
        self.lab.exec("dh1", ["systemctl", "start", unit], check=False, timeout=120)
        self.assertEqual(self.newest_job()["requested_by"], {"user": None, "unit": unit})

        date = time.strftime("%H:%M:%S", time.gmtime(time.time() + 8))
        self.sudo("alice", "dhetcd", "schedule", "--no-check", self.NODE, "--on", date)
        self.wait("the schedule has its job", lambda: "scheduled-for" in self.newest_job()["options"], 30)
        self.assertEqual(self.newest_job()["requested_by"],
                         {"user": "alice", "unit": f"dhetcd-scheduled@{self.NODE}.service"})

    def test_login_id(self):
        """As after an ssh login on a host whose sshd does not use pam_systemd."""
        self.lab.exec("dh1", ["useradd", "-u", "2345", "carol"])
        done = self.lab.exec("dh1", ["systemd-run", "-q", "--wait", "--unit=login", "sh", "-ec",
                                     "printf 2345 >/proc/self/loginuid || exit 77; dhetcd backup"], check=False)
        if done.returncode == 77:
            self.skipTest("this kernel lets no container set a login ID")
        self.assertEqual(self.newest_job()["requested_by"], {"user": "carol", "unit": "login.service"})
