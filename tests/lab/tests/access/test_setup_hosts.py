# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd setup on hosts as they are: their ssh, sudo and sshd, and what "revoked" means there."""

import json
import re
import shlex
import shutil
import subprocess
import unittest

from dhlab import extras, releases
from fixtures.setup import DROPIN, IDENTITY, KEYS, PASSWORD, SetupCase
from support import REFUSED, SUCCEEDED, USAGE, address

CONFIG = "/home/alice/.ssh/config"
SITE = "/etc/ssh/sshd_config.d/01-site.conf"
ASKED = r"Password for sudo on .*: $"
HIDDEN = r"sudo on dh2 asks: \(question %d, .*: $"


class HostsCase(SetupCase):
    def sshd(self, host, text):
        self.lab.write(host, SITE, f"PerSourcePenalties no\n{text}\n")
        self.sh(host, "systemctl reset-failed; systemctl restart ssh")

    def as_root(self, *argv, expect=SUCCEEDED):
        done = self.dhetcd(*argv)
        said = done.stdout + done.stderr
        print(f"dh1# dhetcd {shlex.join(argv)}\n{said[-2500:]}")
        self.assertEqual(done.returncode, expect, said)
        return said


class SetupPassword(HostsCase):
    """sudo logs all input on every host, the operator's own included."""

    seconds = 120
    lab_options = {"hosts": 3, "members": 1, "keys": 10, "switches": {"ca": "same"}}
    COMMAND = "dhetcd setup --yes dh2 dh3"
    CODES = ("755224", "287082", "359152")  # of the key in RFC 4226

    def sudo_runs(self, host):
        return self.lab.journal(host, "-t", "sudo").count("alice")

    def refused_before_sudo(self, words, command="dhetcd setup --yes dh2"):
        before = [self.sudo_runs(host) for host in ("dh2", "dh3")], self.files()
        self.assertIn(words, self.type(command, REFUSED))
        self.assertEqual(([self.sudo_runs(host) for host in ("dh2", "dh3")], self.files()), before)

    def wrong_host(self):
        self.lab.write("dh1", CONFIG, "Host dh2\nHostName dh3\n")
        self.refused_before_sudo("leads to the host dh3, which does not show this address")

    def host_keys(self):
        known = self.lab.read("dh1", "/home/alice/.ssh/known_hosts")
        self.sh("dh1", "cd ~alice/.ssh; sed -i '/^dh2/d; s/^dh3/dh2,dh3/' known_hosts; chown alice known_hosts")
        self.lab.write("dh1", CONFIG, "StrictHostKeyChecking no\nLogLevel QUIET\n")
        self.sh("dh2", "cd /etc/ssh; mkdir kept; mv ssh_host_* kept; ssh-keygen -A; systemctl restart ssh")
        self.refused_before_sudo("ssh reports that a host key has changed")
        self.sh("dh2", "cd /etc/ssh; mv kept/* .; systemctl restart ssh")

        self.sh("dh1", ": >~alice/.ssh/known_hosts")
        said = self.type("dhetcd setup --yes dh2")
        self.assertRegex(said, r"without verifying it\.\nPassword for sudo on dh2")
        self.lab.host("dh1").path("/home/alice/.ssh/known_hosts").write_text(known)
        self.type(f"dhetcd setup --remove --yes {address(2)}")

    def echoed_command(self):
        """Both ssh and the other host print the command, and dh3 asks for no password."""
        self.lab.write("dh1", CONFIG, "LogLevel DEBUG3\n")
        self.sh("dh3", "echo 'alice ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/alice")
        for host in ("dh2", "dh3"):
            self.sshd(host, 'Match User alice\nForceCommand printf %s "$SSH_ORIGINAL_COMMAND"; sleep 2; '
                      'eval "$SSH_ORIGINAL_COMMAND"')
        self.assertEqual(self.type(self.COMMAND).count("Password for sudo"), 1)
        for host in ("dh2", "dh3"):
            self.sshd(host, "")
        self.lab.write("dh1", CONFIG, "")

    def second_question(self):
        extras.install(self.lab.host("dh2"), "libpam-oath")
        self.lab.write("dh2", "/etc/users.oath", "HOTP alice - 3132333435363738393031323334353637383930\n", 0o600)
        self.sh("dh2", "sed -i '/^@include common-auth/a auth required pam_oath.so usersfile=/etc/users.oath' "
                "/etc/pam.d/sudo")
        self.type(self.COMMAND, answers={r"sudo on dh2 asks: One-time password.*: $": self.CODES[0]})

        self.sh("dh2", "echo 'Defaults passprompt_override' >/etc/sudoers.d/prompt")
        self.type(self.COMMAND, answers={HIDDEN % 1: PASSWORD, HIDDEN % 2: self.CODES[1]})

        # The code comes first. A password in its place would be a failure, and sudo would ask again.
        self.sh("dh2", "sed -i '/pam_oath/d; /^@include common-auth/i auth requisite pam_oath.so "
                "usersfile=/etc/users.oath' /etc/pam.d/sudo")
        self.assertNotIn("Sorry", self.type(self.COMMAND, answers={HIDDEN % 1: self.CODES[2], HIDDEN % 2: PASSWORD}))
        self.sh("dh2", "rm /etc/sudoers.d/prompt; sed -i /pam_oath/d /etc/pam.d/sudo")

    def another_password(self):
        self.sh("dh2", f"echo 'alice:{PASSWORD} 2' | chpasswd")
        said = self.type(self.COMMAND, answers={ASKED: None, "next hosts too.: $": PASSWORD,
                                                "sudo on dh2: $": f"{PASSWORD} 2"})
        self.assertIn("dh2: Sorry, try again.", said)
        self.sh("dh2", f"echo 'alice:{PASSWORD}' | chpasswd")

    def other_sudos(self):
        for host in ("dh1", "dh2"):
            self.sh(host, "echo 'Defaults requiretty, use_pty' >/etc/sudoers.d/tty")
        self.assertEqual(self.type(self.COMMAND).count("Password for sudo"), 1)
        for host in ("dh1", "dh2"):
            self.sh(host, "rm /etc/sudoers.d/tty")

        self.assertIn("run setup without sudo, which logs", self.type(f"sudo {self.COMMAND}", REFUSED))

        extras.install(self.lab.host("dh2"), "sudo-rs")
        self.sh("dh2", "rm /etc/sudoers.d/log; cp -p /usr/bin/sudo /root; cp -p /usr/lib/cargo/bin/sudo /usr/bin/sudo")
        self.assertEqual(self.type(self.COMMAND).count("Password for sudo"), 1)

    def interrupted(self):
        for question in (ASKED, r'Type "yes": $'):
            said = self.type("trap : INT; dhetcd setup dh2; echo ended $?; stty -a", answers={question: "\x03"})
            self.assertRegex(said, r"(?s)Interrupted\. Nothing was changed\.\nended 130\n.* echo ")

    def test_the_password_is_in_no_file(self):
        self.prepare()
        for host in ("dh1", "dh2", "dh3"):
            self.sh(host, "echo 'Defaults log_input, log_output, !compress_io' >/etc/sudoers.d/log")
            self.sshd(host, "")
        for case in (self.interrupted, self.wrong_host, self.host_keys, self.echoed_command, self.second_question,
                     self.another_password, self.other_sudos):
            case()

        for host in ("dh1", "dh2", "dh3"):
            self.assertIn("request", self.sh(host, "cat /var/log/sudo-io/*/*/*/stdin").stdout)
            search = ["grep", "-rlDskip", "-f", "-", "/etc", "/home", "/root", "/run", "/tmp", "/var"]
            found = self.lab.exec(host, search, input="\n".join((PASSWORD, *self.CODES)), check=False, timeout=120)
            self.assertEqual(set(found.stdout.split()) - {"/etc/users.oath"}, set(), host)


class SetupSshd(HostsCase):
    seconds = 90
    lab_options = {"hosts": 3, "members": 1, "keys": 10, "switches": {"ca": "same"}}
    COMMAND = "dhetcd setup --yes dh2 dh3"

    def central_keys(self):
        self.sh("dh2", "install -D -m 644 ~alice/.ssh/authorized_keys /etc/ssh/keys/alice")
        self.sshd("dh2", "AuthorizedKeysFile /etc/ssh/keys/%u")
        before = self.files()
        said = self.type(self.COMMAND, REFUSED)
        self.assertIn(f"{address(2)}: setup needs the file {KEYS}", said)
        self.assertEqual(self.files(), before)
        lines = said[said.index("Match User"):said.index("Nothing was changed")]
        self.lab.exec("dh2", ["tee", "-a", "/etc/ssh/sshd_config"], input=lines)
        self.sh("dh2", "systemctl restart ssh")

    def bastion(self):
        self.lab.cut_link("dh1", "dh3")
        self.lab.write("dh1", CONFIG, "Host dh3\nProxyJump dh2\nConnectTimeout 3\n")
        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/50-site.conf", "[ssh]\nConnectTimeoutSec=3\n")
        before = self.files()
        self.assertRegex(self.type(self.COMMAND, REFUSED), rf"{address(3)}: this host cannot connect .* bastion")
        self.assertEqual(self.files(), before)
        self.lab.fix_link("dh1", "dh3")

        self.lab.write("dh1", CONFIG, "")
        self.lab.cut_link("dh2", "dh3")
        self.assertIn(f"{address(3)}: Its port 22 has to be open to every other node", self.type(self.COMMAND, REFUSED))
        self.lab.fix_link("dh2", "dh3")

    def test_each_host_is_asked(self):
        self.prepare()
        self.central_keys()
        self.bastion()

        # dh1 has a socket unit, dh2 an option on sshd's command line, and dh3 a second address.
        self.lab.write("dh1", "/etc/systemd/system/ssh.socket.d/port.conf",
                       "[Socket]\nListenStream=\nListenStream=2201\n")
        self.sh("dh1", "systemctl daemon-reload; systemctl stop ssh; systemctl start ssh.socket")
        self.sh("dh2", "echo 'SSHD_OPTS=\"-p 2202\"' >/etc/default/ssh; systemctl restart ssh")
        self.sh("dh3", "ip addr add 10.128.1.203/24 dev host0")
        self.sshd("dh3", "ListenAddress 127.0.0.1:22\nListenAddress 10.128.1.203:2203")
        self.lab.write("dh1", CONFIG, "Host dh2\nPort 2202\nHostKeyAlias dh2\n"
                       "Host dh3\nHostName 10.128.1.203\nPort 2203\nHostKeyAlias dh3\n")
        self.assertIn(f"use 10.128.1.203, port 2203, for ssh to {address(3)}", self.type(self.COMMAND))
        self.assertIn(f"HostPort={address(1)} 2201", self.lab.read("dh3", DROPIN))
        before = self.files()
        self.assertIn("already set up", self.type(self.COMMAND))
        self.assertEqual(self.files(), before)
        self.assertIn("already trusted", self.as_root("trust", address(3)))
        self.add(address(2), address(3))

        self.sh("dh2", ": >/etc/default/ssh; systemctl restart ssh")
        self.lab.write("dh1", CONFIG, "Host dh3\nHostName 10.128.1.203\nPort 2203\nHostKeyAlias dh3\n")
        self.assertEqual(json.loads(self.type(f"{self.COMMAND} --json=short").splitlines()[-1]), {"result": "done"})
        self.assertNotIn("2202", self.lab.read("dh1", DROPIN))

        # An sshd of another unit has options that "sshd -T" does not know.
        self.sh("dh2", "systemctl stop ssh; mkdir -p /run/sshd; systemd-run /usr/sbin/sshd -D -p 2222")
        self.lab.write("dh1", CONFIG, self.lab.read("dh1", CONFIG) + "Host dh2\nPort 2222\nHostKeyAlias dh2\n")
        self.assertIn(f"port 2222, for ssh to {address(2)}", self.type(self.COMMAND))
        self.assertIn("already set up", self.type(self.COMMAND))


@unittest.skipUnless(shutil.which("dh"), "debhelper is not here")
class SetupPackageFails(HostsCase):
    seconds = 40
    packages = ("present",)
    lab_options = {"hosts": 2, "members": 1, "keys": 10, "dhetcd": False}

    def test_the_cause_is_shown(self):
        self.lab.all(lambda host: host.exec(["sh", "-ec", "mv /etc/dhetcd/ssh/id_* /root/.ssh; rm -r /etc/dhetcd"]))
        releases.install(self.lab.host("dh1"), releases.present_package())
        self.sh("dh2", ": >/etc/apt/sources.list; dpkg --purge --force-depends libinih1")
        said = self.as_root("setup", "--yes", "--package=/root/dhetcd.deb", "dh2", expect=REFUSED)
        self.assertRegex(said, r"(?s)the installation of the package failed.*dhetcd : Depends: libinih1")
        self.assertIn("The host lacks libinih1 (in main).", said)


class Revocations(HostsCase):
    seconds = 120
    lab_options = {"hosts": 4, "members": 3, "keys": 10, "switches": {"ca": "same"}}

    def setUp(self):
        if self.lab.host("dh1").path(IDENTITY).exists():
            self.new_lab()
        for host in self.lab.hosts:
            self.sshd(host.name, "")
        self.sh("dh1", "cp -p /etc/dhetcd/ssh/id_ed25519 /root/.ssh")
        self.as_root("setup", "--yes", "--nights", "dh4")

    def connect(self, host, target, *options):
        """Returns an ssh that stays logged in until its input is closed."""
        argv = ["ssh", "-v", *options, "-oUserKnownHostsFile=/etc/dhetcd/known_hosts", "-i", IDENTITY,
                f"dhetcd-ssh@{address(target)}"]
        ssh = subprocess.Popen(self.lab.host(host).enter(argv, 200), stdin=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(ssh.stderr.close)
        self.addCleanup(ssh.stdin.close)
        self.assertTrue(any(b"Entering interactive session" in line for line in ssh.stderr))
        return ssh

    def test_copies_and_connections(self):
        self.sh("dh2", f"install -D -m 644 {KEYS} '/etc/ssh/site keys/dhetcd-ssh'")
        self.sshd("dh2", 'AuthorizedKeysFile .ssh/authorized_keys "/etc/ssh/site keys/%u"')
        self.sh("dh4", f"install -m 644 {KEYS} '/etc/ssh/key store'")
        self.sshd("dh4", "AuthorizedKeysCommand /usr/bin/grep -v %u '/etc/ssh/key store'\n"
                  "AuthorizedKeysCommandUser nobody")
        idle = self.connect("dh3", 1, "-N")

        said = self.as_root("remove", "--yes", "dh3")
        self.assertNotIn("was revoked", said)
        self.assertIn(f"which {address(1)}, {address(2)}, {address(4)} may still accept", said)

        said = self.as_root("setup", "--remove", "--yes", "dh3", expect=REFUSED)
        self.assertIn(f"{address(4)}: {address(3)} may still have access: sshd still gets the key from its Auth", said)
        self.assertNotEqual(idle.wait(20), 0)
        self.assertEqual([self.logs_in("dh3", n) for n in (1, 2, 4)], [False, False, True])

        self.sh("dh4", ": >'/etc/ssh/key store'")
        self.as_root("setup", "--remove", "--yes", "dh3")

    def test_all_keys(self):
        everything = ("setup", "--remove", "--all", "--yes")
        self.as_root("setup", "--all", expect=USAGE)
        self.as_root("schedule", "--no-check", "dh4", "--on", "2099-01-01 02:00")
        self.assertIn(f"dhetcd unschedule {address(4)}", self.as_root(*everything, expect=REFUSED))
        self.as_root("unschedule", "dh4")

        self.lab.break_script("dh1", "config_generator", "hang")
        self.as_root("add", "--no-block", "dh4")
        self.wait("the job has its locks", self.lab.host("dh2").path("/var/lib/dhetcd/host/lock.json").exists)
        self.assertIn("a job is unfinished", self.as_root(*everything, expect=REFUSED))
        self.dhetcd("cancel", self.newest_job()["job"])
        self.wait("the job has ended", lambda: self.newest_job()["state"] in ("rolled-back", "canceled"))
        self.lab.fix("dh1")

        self.lab.cut_power("dh3")
        self.assertIn("Nothing was changed", self.as_root(*everything, expect=REFUSED))
        self.as_root("remove", "--yes", "dh3")
        self.assertIn(f"dhetcd abandon {address(3)}", self.as_root(*everything, expect=REFUSED))
        self.as_root("abandon", "--yes", address(3))

        self.sh("dh2", f"cp -p {IDENTITY} /root/kept")
        bridge = self.connect("dh2", 1)
        self.assertIn("The access is revoked.", self.as_root(*everything))
        self.assertNotEqual(bridge.wait(20), 0)
        self.assertFalse(self.logs_in("dh2", 1, "/root/kept"))
        for host in ("dh1", "dh2", "dh4"):
            self.assertEqual(self.accepted(host), [])
            self.assertFalse(self.lab.host(host).path(IDENTITY).exists())
            self.assertNotIn("id_setup", self.lab.read(host, DROPIN))
            for question, answer in (("is-enabled", "disabled"), ("is-active", "inactive")):
                timers = self.sh(host, f"systemctl {question} dhetcd-backup.timer dhetcd-doctor.timer", check=False)
                self.assertEqual(timers.stdout.split(), [answer] * 2)
        self.assertIn("nothing was changed", self.as_root(*everything))
        self.as_root("setup", "--yes", "dh4")


class OddHosts(HostsCase):
    seconds, independent = 40, True
    lab_options = {"hosts": 2, "members": 1, "keys": 10, "switches": {"ca": "same"}}
    used = False

    def setUp(self):
        if type(self).used:
            self.new_lab()
        type(self).used = True
        self.sh("dh1", "cp -p /etc/dhetcd/ssh/id_ed25519 /root/.ssh")

    def runs(self, account, program):
        return self.lab.exec("dh1", ["pgrep", "-u", account, "-x", program], check=False).stdout

    def test_a_node_without_deephaven(self):
        self.sh("dh2", "mv /usr/illumon /root")
        said = self.as_root("setup", "--yes", "dh2")
        self.assertIn(f"Deephaven is not installed on {address(2)} yet", said)
        self.assertRegex(said, f"dhetcd schedule --installer-dir=\\S+ (dh2|{address(2)})")
        self.assertTrue(self.logs_in("dh1", 2))

    def test_a_later_node_gets_the_timers(self):
        self.as_root("setup", "--yes", "--nights")
        self.sh("dh1", "systemctl disable --now dhetcd-backup.timer")
        self.assertIn("enable dhetcd-doctor.timer", self.as_root("setup", "--yes", "dh2"))
        states = "systemctl is-active dhetcd-backup.timer dhetcd-doctor.timer"
        for host in ("dh1", "dh2"):
            self.assertEqual(self.sh(host, states).stdout.split(), ["inactive", "active"])

    def test_ctrl_z_at_the_password(self):
        """type() fails if the password is echoed. bash puts its own modes back when a job stops, and dash does not."""
        self.prepare()
        answers = {ASKED: None, r"^[^%]*Password for sudo.*: $": "\x1a",
                   r"(?s)%stopped.*Password for sudo.*: $": PASSWORD}
        for shell in ("bash", "dash"):
            script = "set -m; dhetcd setup --yes dh2; echo %stopped; stty -a; fg"
            said = self.type(f"{shell} -c '{script}'", answers=answers)
            self.assertRegex(said, r"(?s)%stopped.* echo .*Password for sudo.*can log in to each other")

    def test_sshd_before_its_first_login(self):
        """As on Ubuntu 24.04 after a boot: systemd listens, and /run/sshd does not exist."""
        self.sh("dh1", "systemctl stop ssh; systemctl start ssh.socket; rm -rf /run/sshd")
        self.lab.write("dh1", SITE, "AuthorizedKeysFile /etc/ssh/keys/%u\n")
        self.assertIn(f"{address(1)}: setup needs the file", self.as_root("setup", "--yes", "dh2", expect=REFUSED))
        self.sh("dh1", f"rm {SITE}; ! sshd -T")
        self.as_root("setup", "--yes", "dh2")
        self.add(address(2))

        self.sh("dh2", "systemctl mask --runtime --now dhetcd-history")  # it would log in to dh1
        self.sh("dh1", "systemctl stop ssh; rm -rf /run/sshd")
        self.assertIn(f"The ssh key of {address(2)} was revoked", self.as_root("remove", "--yes", "dh2"))
        self.assertFalse(self.lab.host("dh1").path("/run/sshd").exists())

    def opens_the_ports(self, firewall, ports):
        """Each run of setup is refused, with one command that opens the next of these ports."""
        for port in ports:
            said = self.as_root("setup", "--yes", "dh2", expect=REFUSED)
            advice = re.search(rf"To open it in {firewall}, run on (\S+):\s+(.*{port}/tcp)", said)
            self.assertTrue(advice, said)
            self.assertEqual(said.count("To open it"), 1)
            self.sh(next(host.name for host in self.lab.hosts if host.address == advice[1]), advice[2])
        self.as_root("setup", "--yes", "dh2")

    def test_firewalld(self):
        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/50-site.conf", "[ssh]\nConnectTimeoutSec=5\n")
        extras.install(self.lab.host("dh2"), "firewalld")
        self.sh("dh2", "systemctl start firewalld")
        self.opens_the_ports("firewalld", ["2379-2380"])
        self.assertEqual(self.sh("dh2", "firewall-cmd --permanent --list-ports").stdout, "2379-2380/tcp\n")

    def test_ufw(self):
        """Its unit is active even while it is disabled."""
        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/50-site.conf", "[ssh]\nConnectTimeoutSec=5\n")
        extras.install(self.lab.host("dh1"), "ufw")
        self.sh("dh1", "systemctl start ufw")
        self.sh("dh1", "nft 'table inet own { chain input { type filter hook input priority 0; "
                f"ip saddr {address(2)} tcp dport 2380 drop; }}; }}'")
        self.assertIn("nft list ruleset", self.as_root("setup", "--yes", "dh2", expect=REFUSED))
        self.sh("dh1", "nft delete table inet own; ufw logging off; ufw --force enable")
        self.opens_the_ports("ufw", ["22", "2379:2380"])

    def test_another_language(self):
        extras.install(self.lab.host("dh1"), "locales")
        self.sh("dh1", "localedef -i de_DE -f UTF-8 de_DE.UTF-8")
        self.assertEqual(self.sh("dh1", "LC_ALL=de_DE.UTF-8 locale decimal_point").stdout, ",\n")
        self.add(address(2))
        job = self.newest_job()["job"]
        for command in (f"report {job}", f"show {job}"):
            english, german = (self.sh("dh1", f"LC_ALL={x}.UTF-8 dhetcd {command}").stdout for x in ("C", "de_DE"))
            self.assertRegex(english, r"\d\.\d")
            self.assertEqual(german, english)

    def test_a_later_file_overrides_the_key(self):
        later = "/etc/dhetcd/dhetcd.conf.d/zz-site.conf"
        self.lab.write("dh2", later, "[ssh]\nIdentityFile=/etc/dhetcd/ssh/id_ed25519\n")
        self.assertIn(f"{later}:2 overrides IdentityFile=", self.as_root("setup", "--yes", "dh2", expect=REFUSED))
        self.sh("dh2", f"rm {later}")
        self.as_root("setup", "--yes", "dh2")

    def test_other_logins_of_an_ordinary_account_stay(self):
        for host in self.lab.hosts:
            self.sh(host.name, "useradd --create-home svc; install -d -o svc -m 700 ~svc/.ssh; "
                    "install -o svc -m 600 /root/.ssh/authorized_keys ~svc/.ssh")
        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/zz-user.conf", "[ssh]\nUser=svc\n")
        self.as_root("setup", "--yes", "dh2")

        ssh = f"ssh -oUserKnownHostsFile=/etc/dhetcd/known_hosts svc@{address(1)}"
        self.sh("dh2", f"systemd-run -u person {ssh} -i /etc/dhetcd/ssh/id_ed25519 sleep 300; "
                f"systemd-run -u bridge sh -c 'sleep 300 | {ssh} -i {IDENTITY}'")
        self.wait("both are logged in", lambda: self.runs("svc", "sleep") and self.runs("svc", "systemd-stdio-b"))

        self.as_root("setup", "--remove", "--yes", "dh2")
        self.wait("the bridge has ended", lambda: not self.runs("svc", "systemd-stdio-b"), 20)
        self.assertEqual(self.sh("dh2", "systemctl is-active person").stdout, "active\n")
