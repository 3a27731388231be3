# SPDX-License-Identifier: LGPL-2.1-or-later
"""Hardened hosts, as far as containers can be: tests/lab/vm-tests has SELinux and the kernel's settings. And what is
said when a unit or a login fails."""

import contextlib
import json

from fixtures.hardening import INSTALLER, harden
from support import REFUSED, ROLLED_BACK, STOP_DAEMON, SUCCEEDED, At, LabCase, address, members, states

USERS = "/usr/illumon/latest/bin/dh_users"
SITE = "/etc/sysconfig/deephaven/site"
SECRET = "canary-51d0"


class HardenedCase(LabCase):
    def said(self, *argv, expect, host="dh1"):
        done = self.dhetcd(*argv, host=host)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def sh(self, host, script):
        return self.lab.exec(host, ["sh", "-ec", script]).stdout


class Hardened(HardenedCase):
    seconds = 25
    lab_options = {"hosts": 2, "members": 1, "keys": 100}

    @classmethod
    def new_lab(cls):
        super().new_lab()
        harden(cls.lab)

    def login(self, user, command):
        """With the umask that PAM gives the account."""
        done = self.lab.exec("dh1", ["su", "-", user, "-c", f"umask; {command}"], check=False, timeout=300)
        self.assertEqual((done.returncode, done.stdout[:5]), (SUCCEEDED, "0027\n"), done.stdout + done.stderr)
        return done.stdout[5:]

    def test_1_pam_refuses_the_login(self):
        for change, reason in (("-E 1", "account has expired"), ("-d 0", "Password change required")):
            with self.subTest(change=change):
                self.sh("dh2", f"chage {change} deploy")
                said = self.said("plan", address(2), expect=REFUSED)
                self.sh("dh2", "chage -E -1 -d -1 deploy")
                self.assertIn(reason, said)
                self.assertNotIn("authorized use", said)

    def test_2_add_and_roll_back(self):
        before, list_before = states(self.lab), members(self.lab)
        self.login("alice", f"dhetcd add {address(2)}")
        self.lab.check_clients(complete=True)
        self.login("root", f"dhetcd rollback --yes {self.newest_job()['job']}")
        self.assert_unchanged(before, list_before)

    def test_3_grow(self):
        # The folder's owner has no ssh key, so the examination would refuse. The stand-in logs in with its own key.
        self.login("root", f"dhetcd grow --no-ssh-check --installer-dir={INSTALLER} {address(2)}")
        self.assert_voters(2)
        self.lab.check_clients(complete=True)
        found = json.loads(self.login("alice", "dhetcd --json=short doctor"))
        self.assertEqual([f for f in found if f["severity"] != "note"], [])
        for host in ("dh1", "dh2"):
            self.assertEqual(self.sh(host, "ls -A -I in-line -I followers-marked /run/dhetcd"), "")


class ClosedUsers(HardenedCase):
    """dh_users, or a file that it reads, is closed to other accounts."""

    seconds, independent = 6, True
    lab_options = {"hosts": 1, "members": 1, "keys": 10}

    def setUp(self):
        self.sh("dh1", f"rm -rf {SITE}; chown root: {USERS}")

    def ask(self, text, mode=0o644):
        """Returns the user that the host names, or its error."""
        self.lab.write("dh1", USERS, text + "\n", mode)
        return self.answer()

    def answer(self):
        self.sh("dh1", STOP_DAEMON)
        done = self.lab.exec("dh1", ["busctl", "--json=short", "call", "org.dhetcd1", "/org/dhetcd1",
                                     "org.dhetcd1.Host", "AdminUser", "s", "{}"], check=False)
        return json.loads(json.loads(done.stdout)["data"][0])["user"] if done.returncode == 0 else done.stderr

    def private_units(self):
        return self.sh("dh1", "journalctl --sync; journalctl -q -o cat _PID=1").count("Starting dhetcd-users-private-")

    def test_rights_only_where_needed(self):
        before = self.private_units()
        self.assertEqual(self.ask("[ -f /etc/none ] || DH_ADMIN_USER=daemon"), "daemon")
        self.assertEqual(self.private_units(), before)
        self.assertEqual(self.ask("DH_ADMIN_USER=daemon", 0o600), "daemon")
        self.assertEqual(self.private_units(), before + 1)

    def test_no_default_in_place_of_a_closed_file(self):
        self.sh("dh1", f"install -d -o irisadmin -m 750 {SITE}; echo DH_ADMIN_USER=daemon >{SITE}/users.sh")
        for reads in (f". {SITE}/users.sh", f"[ -r {SITE}/users.sh ] && . {SITE}/users.sh",
                      f'for f in {SITE}/*.sh; do [ -f "$f" ] && . "$f"; done', f"cd {SITE} && . ./users.sh",
                      f'read -r line <{SITE}/users.sh; eval "$line"'):
            with self.subTest(reads=reads):
                self.assertEqual(self.ask(f"DH_ADMIN_USER=irisadmin\n{reads}"), "daemon")

    def test_secrets_are_hidden(self):
        secrets = ["/etc/dhetcd/ssh/canary", "/var/lib/dhetcd/canary", "/run/dhetcd/canary", "/root/canary",
                   "/etc/ssh/canary", "/etc/etcd/dh/latest/canary", "/var/lib/etcd/dh/canary", "/etc/shadow-",
                   "/etc/sysconfig/deephaven/etcd/client/root/canary", "/opt/identity", "/opt/backups/canary"]
        for path in (*secrets, f"{SITE}/open"):
            self.lab.write("dh1", path, SECRET, 0o600)
        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/60-key.conf",
                       "[ssh]\nIdentityFile=/opt/identity\n[backup]\nDirectory=/opt/backups\n")
        self.addCleanup(self.sh, "dh1", "rm /etc/dhetcd/dhetcd.conf.d/60-key.conf")

        def finds(*paths):
            return self.ask(f"DH_ADMIN_USER=daemon; grep -qs {SECRET} {' '.join(paths)} && DH_ADMIN_USER=bin", 0o600)

        self.assertEqual(finds(f"{SITE}/open"), "bin")
        self.assertEqual(finds(*secrets), "daemon")
        self.assertEqual(self.ask(f"DH_ADMIN_USER=daemon; cp {SITE}/open /dev/shm/loot", 0o600), "daemon")
        self.assertEqual(self.sh("dh1", "ls /dev/shm"), "")
        said = self.ask(f"DH_ADMIN_USER=$(cat {SITE}/open)")
        self.assertIn("does not exist on this host", said)
        self.assertNotIn(SECRET, said)

    def test_true_causes(self):
        self.lab.write("dh1", "/var/lib/site.sh", "DH_ADMIN_USER=daemon\n", 0o600)
        self.assertIn("without /var/lib/site.sh, which dhetcd hides", self.ask(". /var/lib/site.sh"))
        with_default = "DH_ADMIN_USER=irisadmin; [ -r /var/lib/site.sh ] && . /var/lib/site.sh"
        self.assertIn("without /var/lib/site.sh, which dhetcd hides", self.ask(with_default))
        self.sh("dh1", "chmod o+r /var/lib/site.sh")
        self.assertEqual(self.answer(), "daemon")
        self.assertEqual(self.ask("DH_ADMIN_USER=daemon; test -f /etc/shadow"), "daemon")
        self.assertIn("does not set DH_ADMIN_USER to a valid user name", self.ask("echo broken >&2; exit 1"))

        before = self.private_units()
        self.lab.write("dh1", USERS, "DH_ADMIN_USER=daemon\n", 0o600)
        self.sh("dh1", f"chown irisadmin: {USERS}")
        said = self.answer()
        self.assertIn(f"only root can read {USERS}", said)
        self.assertIn("belongs to the user", said)
        self.assertEqual(self.private_units(), before)


class ClosedUsersWithSelinux(ClosedUsers):
    """/etc is a frame of mount points. The containers have only SELinux's configuration file, and no policy."""

    def setUp(self):
        super().setUp()
        self.lab.write("dh1", "/etc/selinux/config", "SELINUX=enforcing\n")

    def test_nothing_is_mounted_over_the_real_shadow(self):
        self.sh("dh1", "mkdir -p /opt/site; echo bin >/opt/site/user; chmod 600 /opt/site/user; ln -sfn ../opt/site "
                       "/etc/site; ln -sf shadow /etc/leak; touch '/etc/a b:c'")
        framed = "grep -q '/etc-[0-9]* /etc ' /proc/self/mountinfo"
        self.assertEqual(self.ask(f"{framed} && ! grep -qs root /etc/leak && DH_ADMIN_USER=$(cat /etc/site/user)",
                                  0o600), "bin")
        mounts = "$(grep -c '/etc/shadow /etc/shadow ' /proc/self/mountinfo)"
        self.assertEqual(self.ask(f'DH_ADMIN_USER=daemon; [ "{mounts}" = 0 ] || DH_ADMIN_USER=bin', 0o600), "daemon")
        self.assertEqual(self.sh("dh1", "find /run/dhetcd -name 'etc-*'"), "")


class FailingUnits(HardenedCase):
    """systemd cannot set a unit up: the message has the status, and the line of that host's journal."""

    seconds, independent = 15, True
    lab_options = {"hosts": 2, "members": 1, "keys": 10}

    @contextlib.contextmanager
    def broken(self, host, unit, setting="SupplementaryGroups=missing-group"):
        folder = f"/run/systemd/system/{unit}.service.d"
        self.lab.write(host, f"{folder}/zz-test.conf", f"[Service]\n{setting}\n")
        self.sh(host, "systemctl daemon-reload")
        try:
            yield
        finally:
            self.sh(host, f"rm -r {folder}; systemctl daemon-reload")

    def check(self, host, kind, *argv, expect=REFUSED):
        with self.broken(host, f"dhetcd-{kind}-"):
            said = self.said(*argv, expect=expect)
        self.assertRegex(said, rf"dhetcd-{kind}-\S+\.service failed \(216/GROUP\): Failed to .*group")

    def test_checks(self):
        for host, kind in (("dh1", "probe"), ("dh2", "users"), ("dh2", "survey")):
            with self.subTest(kind=kind):
                self.check(host, kind, "plan", address(2))

    def test_worker(self):
        self.check("dh1", "job", "add", address(2))

    def test_host_call(self):
        fails = "ExecStartPre=/bin/sh -c 'case %n in *Generate*) echo Out of luck; exit 3; esac'"
        with self.broken("dh1", "dhetcd-host-", fails):
            said = self.said("add", address(2), expect=ROLLED_BACK)
        self.assertIn("-Generate.service failed (exit-code): Out of luck", said)

    def test_vendors_script(self):
        self.check("dh1", "exec", "add", address(2), expect=ROLLED_BACK)

    def test_installer(self):
        self.check("dh1", "installer", "install", f"--installer-dir={INSTALLER}", "--expect=success")

    def test_daemon(self):
        self.sh("dh2", STOP_DAEMON)
        with self.broken("dh2", "dhetcdd", "WorkingDirectory=/missing-folder\nRestart=no\nExecStartPre="):
            said = self.said("plan", address(2), expect=REFUSED)
        self.sh("dh2", "systemctl reset-failed dhetcdd")
        self.assertIn("dhetcdd failed to start (200/CHDIR)", said)


class LinkedPaths(LabCase):
    """SELinux may forbid PID 1 to follow a link, so a unit's settings must have none of root's."""

    lab_options = {"hosts": 1, "members": 1, "keys": 30, "meson_options": ["-Dfailpoints=true"]}

    def writable_during_backup(self):
        seen = []
        show = ["systemctl", "show", "--value", "-p", "ReadWritePaths", "dhetcd-job-*"]
        running = At(self, "run.save.before-intent", lambda: seen.extend(self.lab.exec("dh1", show).stdout.split()))
        done = self.dhetcd("backup")
        running.done()
        return seen, done

    def test_backup_directory(self):
        self.lab.exec("dh1", ["sh", "-ec", "mkdir -p /srv/volume/backups /etc/dhetcd/dhetcd.conf.d; "
                                           "ln -s /srv/volume /data"])
        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/test.conf", "[backup]\nDirectory=/data/backups\n")
        writable, done = self.writable_during_backup()
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("-/srv/volume/backups", writable)

        self.lab.exec("dh1", ["sh", "-ec", "install -d -o irisadmin /srv/theirs; ln -sfn /srv/theirs/link /data; "
                                           "runuser -u irisadmin -- ln -s /srv/volume /srv/theirs/link"])
        self.assertIn("-/data/backups", self.writable_during_backup()[0])
