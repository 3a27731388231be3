# SPDX-License-Identifier: LGPL-2.1-or-later
"""The command that a message ends with, typed as it is, fixes what is wrong, or shows it."""

import json
import re

from dhlab import terminal
from support import CONF, FOUND, REFUSED, ROLLED_BACK, STOP_DAEMON, SUCCEEDED, USAGE, LabCase, address

KEY, KNOWN, PINNED = "/etc/dhetcd/ssh/id_ed25519", "/etc/ssh/ssh_known_hosts", "/etc/dhetcd/known_hosts"
ALLOWED = "/root/.ssh/authorized_keys"
COMMAND = re.compile(r"(?:: |')((?:dhetcd|journalctl|ssh|ssh-keygen|systemctl) (?:(?!\. [A-Z])[^\n)])+)")


class Hints(LabCase):
    seconds = 8
    lab_options = {"hosts": 3, "members": 2, "switches": {"ca": "same"}}

    @classmethod
    def new_lab(cls):
        """sshd lets nobody in for a while who comes often and leaves again."""
        super().new_lab()
        for host in ("dh2", "dh3"):
            cls.lab.write(host, "/etc/ssh/sshd_config.d/20-test.conf", "PerSourcePenalties no\n")
            cls.lab.exec(host, ["systemctl", "restart", "ssh"])

    def hint(self, *words, node=address(3), hosts=1):
        """The command of the refusal, which has these words, once of each host with that problem."""
        done = self.dhetcd("plan", node)
        self.assertEqual(done.returncode, REFUSED, done.stdout)
        for word in words:
            self.assertEqual(done.stderr.count(word), hosts, done.stderr)
        return self.command(done.stderr)

    def command(self, text):
        found = COMMAND.findall(re.sub(r"(?m)^ +\d+\. Repeat the job.*", "", text))
        self.assertTrue(found, text)
        return found[-1]

    def type(self, command, host="dh1", answers=terminal.DECLINE):
        """At a terminal; returns what is shown."""
        return terminal.converse(self.lab.host(host), command, answers, 60).stdout

    def assert_fixed(self):
        done = self.dhetcd("plan", address(3))
        self.assertEqual(done.returncode, SUCCEEDED, done.stderr)

    def moved(self, host, path):
        """The file is away until the test ends."""
        self.lab.exec(host, ["mv", path, "/root/moved"])
        self.addCleanup(self.lab.exec, host, ["mv", "/root/moved", path])

    def test_unreachable(self):
        command = self.hint("No route to host", node="10.128.1.99")
        self.assertIn("No route to host", self.type(command))

    def test_no_key_here(self):
        self.moved("dh1", KEY)
        self.lab.exec("dh1", ["rm", "-f", "/root/.ssh/config"])  # it names a key
        command = self.hint("Permission denied", "This host has no ssh key", hosts=2)
        self.assertRegex(command, r"^dhetcd setup [\d.]+$")

    def test_key_not_allowed_there(self):
        self.moved("dh3", ALLOWED)
        problem = json.loads(self.dhetcd("plan", "--json=short", address(3)).stdout)["problem"]
        self.assertRegex(problem["reasons"][0]["text"], r"Permission denied \(\S+\)\.?$")
        self.assertEqual(problem["hints"][0]["command"], f"dhetcd setup {address(3)}")
        self.assertIn("--package=", problem["hints"][1]["text"])

    def test_sshd_keeps_the_user_out(self):
        rules = "/etc/ssh/sshd_config.d/10-test.conf"
        self.lab.write("dh3", rules, "AllowUsers somebody\n")
        self.addCleanup(self.lab.exec, "dh3", ["sh", "-c", f"rm {rules}; systemctl restart ssh"])
        self.lab.exec("dh3", ["systemctl", "restart", "ssh"])
        self.hint("Permission denied", "AllowUsers=")
        self.wait("it does say why", lambda: "not listed in AllowUsers" in self.lab.journal("dh3", "-u", "ssh"))

    def test_ordinary_account(self):
        for host in ("dh2", "dh3"):
            self.lab.exec(host, ["useradd", "--create-home", "deploy"])
            self.lab.exec(host, ["install", "-D", "-m", "644", ALLOWED, "/home/deploy/.ssh/authorized_keys"])
        self.lab.write("dh1", CONF, "[ssh]\nUser=deploy\n")
        self.addCleanup(self.lab.exec, "dh1", ["rm", CONF])
        commands = re.findall(r"Run on [\d.]+: (usermod [\w &-]+)", self.dhetcd("plan", address(3)).stderr)
        self.assertEqual(commands, ["usermod -aG dhetcd-ssh deploy && systemctl reload dbus"] * 2)
        for host, command in zip(("dh2", "dh3"), commands):
            self.type(command, host=host)
        self.assert_fixed()

    def test_daemon_cannot_start(self):
        broken = "/etc/systemd/system/dhetcdd.service.d/90-test.conf"
        self.lab.write("dh3", broken, "[Service]\nExecStartPre=/bin/false\n")
        self.addCleanup(self.lab.exec, "dh3", [
            "sh", "-c", f"rm {broken}; systemctl daemon-reload; systemctl reset-failed; systemctl restart dhetcdd"])
        self.lab.exec("dh3", ["sh", "-c", f"{STOP_DAEMON}; systemctl daemon-reload"])
        self.assertIn("Failed to start", self.type(self.hint(f"For details, run on {address(3)}: journalctl -u dhetcdd") + " --no-pager", host="dh3"))

    def test_host_key_not_known(self):
        known = self.lab.read("dh1", KNOWN)
        self.addCleanup(self.lab.write, "dh1", KNOWN, known)
        self.addCleanup(self.lab.exec, "dh1", ["rm", "-f", PINNED])
        self.lab.write("dh1", KNOWN, "".join(x for x in known.splitlines(True) if address(3) not in x))
        self.type(self.hint("Its ssh host key is unknown"), answers=terminal.CONFIRM)
        self.assert_fixed()

        # The host is installed again, and has another key.
        self.lab.exec("dh3", ["sh", "-c", "cd /etc/ssh; mkdir /root/keys; cp -a ssh_host_* /root/keys; rm ssh_host_*; ssh-keygen -A"])
        self.addCleanup(self.lab.exec, "dh3", ["sh", "-c", "mv /root/keys/* /etc/ssh; systemctl restart ssh"])
        self.lab.exec("dh3", ["systemctl", "restart", "ssh"])
        trust = self.hint("Its ssh host key has changed")
        self.type(self.command(self.type(trust)).strip())
        self.type(trust, answers=terminal.CONFIRM)
        self.assert_fixed()

    def test_unit_masked(self):
        self.lab.exec("dh3", ["systemctl", "mask", "dh-etcd"])
        self.type(self.hint("is masked and cannot be started"), host="dh3")
        self.assert_fixed()

    def test_member_stopped(self):
        """The advice of the advised doctor is followed, too."""
        self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])
        shown = self.type(self.hint("the cluster does not answer"))
        start = re.search(rf"fix on {address(2)}: (.*)", shown)[1].strip()
        self.type(start, host="dh2")
        self.lab.wait_healthy(2)
        self.assert_fixed()

    def test_locked_by_another_job(self):
        """It is on another host, which the message names."""
        self.lab.break_script("dh2", "config_generator", "hang")
        job = self.dhetcd("add", "--no-block", address(3), host="dh2").stdout.strip()
        try:
            self.wait("it has locked the hosts", lambda: self.lab.host("dh1").path("/var/lib/dhetcd/host/lock.json").exists())
            done = self.dhetcd("add", "--no-wait", address(3))
            self.assertEqual(done.returncode, REFUSED, done.stdout)
            look = re.search(rf"For details, run on {address(2)}: (dhetcd show \w+)", done.stdout)[1]
            self.assertIn(f"Nodes: {address(3)}", self.type(look, host="dh2"))
        finally:
            self.dhetcd("cancel", job, host="dh2")
            self.dhetcd("watch", job, host="dh2")
            self.lab.fix("dh2", "config_generator")

    def test_script_fails(self):
        self.lab.break_script("dh1", "config_generator", "fail")
        try:
            said = self.add(address(3), expect=ROLLED_BACK)
        finally:
            self.lab.fix("dh1", "config_generator")
        self.assertIn("config_generator is broken for a test", self.type(self.command(said) + " --no-pager"))

    def test_unknown_command(self):
        for word, verb in (("status", "cluster"), ("doc", "doctor"), ("members", "cluster")):
            done = self.dhetcd(word)
            self.assertEqual((done.returncode, done.stderr), (USAGE, f"dhetcd: Unknown command '{word}'. Did you mean '{verb}'?\n"))
            self.assertIn(self.dhetcd(verb).returncode, (SUCCEEDED, FOUND))
        done = self.dhetcd("add", "dh 3")
        self.assertEqual(done.stderr, "dhetcd: 'dh 3' is not an IP address or a host name. Use for example 10.128.1.150\n")
