# SPDX-License-Identifier: LGPL-2.1-or-later
"""Files and dates as people write them, and what dhetcd says about them."""

import json

from support import REFUSED, SUCCEEDED, LabCase, address

CONFIG = "/etc/etcd/dh/latest/config.yaml"
CONF = "/etc/dhetcd/dhetcd.conf.d/90-reading.conf"
NOTIFY = "/etc/dhetcd/notify.conf"
CLIENTS = "/etc/sysconfig/deephaven/etcd/client"


class ReadingCase(LabCase):
    def sh(self, script, check=True):
        done = self.lab.exec("dh1", ["sh", "-ec", script], check=check, timeout=300)
        return done.stdout + done.stderr

    def ignored(self):
        found = json.loads(self.dhetcd("--json=short", "doctor").stdout)
        return "\n".join(f["evidence"] for f in found if f["id"] == "setting-ignored")


class Reading(ReadingCase):
    seconds, independent = 10, True
    lab_options = {"hosts": 2, "members": 1, "keys": 10}

    def setUp(self):
        self.sh(f"cp -a {CONFIG} /root/config.yaml")
        self.addCleanup(self.sh, f"cp -a /root/config.yaml {CONFIG}; rm -f {CONF} {NOTIFY}")

    def assert_cluster_is_read(self):
        for verb in ("cluster", "backup"):
            done = self.dhetcd(verb)
            self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)

    def test_config_in_utf16(self):
        self.sh(f"iconv -t UTF-16 /root/config.yaml >{CONFIG}; systemctl restart dh-etcd")
        self.assert_cluster_is_read()
        done = self.dhetcd("add", address(2))
        self.assertIn("it as UTF-8", done.stdout + done.stderr)
        self.assertIn(self.newest_job()["state"], ("refused", "rolled-back"))

    def test_config_that_is_no_yaml(self):
        for damage in ("echo 'a: [' >>", "head -c 500 /bin/sh >"):
            self.sh(f"{damage}{CONFIG}")
            self.assert_cluster_is_read()
        self.sh("dhetcd backup --verify")
        done = self.dhetcd("add", address(2))
        self.assertEqual(done.returncode, REFUSED)
        self.assertIn("config.yaml", done.stdout + done.stderr)

    def test_dhetcd_conf(self):
        self.lab.write("dh1", CONF, "[job]\n  EarlyElection=Yes\nSyncTimeoutSec=1h\nSyncTimeoutSec=5min\n")
        self.assertRegex(self.dhetcd("config").stdout, r"SyncTimeoutSec=300 (?s:.*)EarlyElection=yes ")
        self.assertIn(f"{CONF}:4: SyncTimeoutSec= is repeated", self.ignored())

    def test_notify_conf(self):
        """What dhetcd says of the file is what systemd makes of it."""
        for text, recipient, words in ((r"MAIL_TO=first\nMAIL_TO=second\n", "second", "set twice"),
                                       (r"\357\273\277MAIL_TO=first\n", "", "byte order mark"),
                                       (r"export MAIL_TO=first\n", "", "must begin with MAIL_TO="),
                                       (r"MAIL_TO=first\nX=\374\n", "", "not UTF-8")):
            self.sh(f"printf '{text}' >{NOTIFY}")
            seen = self.sh(f"systemd-run -qP --wait -p EnvironmentFile=-{NOTIFY} printenv MAIL_TO", check=False)
            self.assertEqual(seen.strip(), recipient, text)
            self.assertIn(words, self.sh("dhetcd doctor --test-notification", check=False))
            self.assertIn(words, self.ignored())

    def test_zone_that_equals_utc(self):
        self.addCleanup(self.sh, "mv /root/localtime /etc/localtime; systemctl daemon-reload")
        self.sh("mv /etc/localtime /root/localtime; ln -s ../usr/share/zoneinfo/Etc/GMT /etc/localtime; "
                "systemctl daemon-reload")
        self.assertIn("02:00:00 GMT", self.sh(f"dhetcd schedule --no-check {address(2)} --on 'Sat 02:00'"))
        self.sh(f"dhetcd unschedule {address(2)}")

    def test_a_command_after_sudo_has_sudo(self):
        for prefix, printed in (("", ": dhetcd unschedule"), ("sudo ", ": sudo dhetcd unschedule")):
            self.assertIn(printed, self.sh(f"{prefix}dhetcd schedule --no-check {address(2)} --on 'Sat 02:00' 2>&1"))
            self.sh(f"dhetcd unschedule {address(2)}")

    def test_help_has_the_verbs_own_meaning(self):
        self.assertRegex(self.dhetcd("backup", "--help").stdout, r"--list +List the backups\n")
        self.assertRegex(self.dhetcd("trust", "--help").stdout, r"--list +List the known host keys\n")

    def test_notes_ask_something(self):
        notes = [line for line in self.dhetcd("plan", address(2)).stdout.splitlines() if line.startswith("Note:")]
        self.assertRegex(notes[0], "an even number")
        self.assertNotRegex("\n".join(notes), "dhetcd sends it|Settings copied")
        self.assertEqual(len([note for note in notes if "3.5.28 has the fixes" in note]), 1, notes)
        plan = json.loads(self.dhetcd("--json=short", "plan", address(2)).stdout)
        self.assertRegex("\n".join(plan["hazards"]), "dhetcd sends it")

    def test_mail_names_a_file_that_was_edited(self):
        """The job has not touched the file, so its rollback has nothing to put back there."""
        self.catch_mail("dh1")
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "hang")
        self.addCleanup(self.lab.fix, "dh2")
        job = self.dhetcd("add", "--no-block", address(2)).stdout.strip()
        self.wait("the script hangs", lambda: self.script_hangs("dh2"))
        self.sh(f"echo '# mine' >>{CONFIG}; dhetcd cancel {job}")
        self.wait("the mail has come", lambda: job in self.mailed("dh1"))
        self.assertIn(f"/config.yaml on {address(1)} was not rolled back", self.mailed("dh1"))
        self.assertEqual(self.mailed("dh1").count("was not rolled back"), 1, self.mailed("dh1"))


class Latin1(ReadingCase):
    seconds, independent = 15, True
    lab_options = {"hosts": 2, "members": 1, "keys": 10}

    def bash(self, script):
        done = self.lab.exec("dh1", ["bash", "-ec", script], check=False, timeout=300)
        return done.returncode, done.stderr

    def test_arguments_are_rejected(self):
        self.assertEqual(self.bash(r"dhetcd show $'\xe9'"), (2, 'dhetcd: The argument "?" is not UTF-8\n'))
        self.assertEqual(self.bash(r"dhetcd backup --reason $'caf\xe9'"),
                         (2, "dhetcd: The value of --reason= is not UTF-8\n"))

    def test_linked_installer_directory_is_rejected(self):
        code, said = self.bash(r"mkdir /opt/$'\xe9'; ln -s $'\xe9' /opt/link; "
                               f"dhetcd plan --installer-dir=/opt/link {address(2)}")
        self.assertEqual(code, REFUSED, said)
        self.assertIn("The path /opt/? is not UTF-8", said)

    def test_password_is_rejected(self):
        password = f"{CLIENTS}/root/password"
        self.sh(f"cp {password} /root/password; printf 'hunter\\351' >{password}")
        self.addCleanup(self.sh, f"cp /root/password {password}")
        said = self.sh("dhetcd backup", check=False)
        self.assertIn("root/password is not UTF-8", said)
        self.assertNotIn("hunter", said)

    def test_comments_and_unrelated_names_are_kept(self):
        files = rf"{CLIENTS}/$'caf\xe9' {CLIENTS}/root/$'caf\xe9' /etc/etcd/dh/latest/$'caf\xe9' " \
                rf"/etc/dhetcd/dhetcd.conf.d/$'caf\xe9'.conf {CLIENTS}/root/cacert"
        self.sh("mkdir -p /etc/dhetcd/dhetcd.conf.d")
        self.assertEqual(self.bash(rf"echo $'# caf\xe9' | tee -a {files} >/dev/null"), (0, ""))
        for command in ("--json=short config", "backup", f"add {address(2)}", "--json=short cluster"):
            self.sh(f"dhetcd {command}")
        self.assertIn("endpoints", self.sh(f"dhetcd --json=short report {self.newest_job()['job']}"))
        self.assertEqual(self.bash(rf"for f in {files}; do LC_ALL=C grep -qx $'# caf\xe9' $f; done"), (0, ""))


class RepeatedKeys(ReadingCase):
    lab_options = {"hosts": 2, "members": 1, "keys": 10}

    def test_addition(self):
        self.sh(f"grep ^initial-cluster: {CONFIG} >/root/line; cat /root/line >>{CONFIG}; "
                f"printf 'snapshot-count: 5000\\n---\\nname: other\\n' >>{CONFIG}; systemctl restart dh-etcd")
        self.assertRegex(self.ignored(), "'snapshot-count' is set twice(?s:.*)the document ends in line")
        self.add(address(2))
        self.assertIn("snapshot-count: 5000", self.lab.read("dh2", CONFIG))
        self.assertIn(address(2), self.sh(f"grep ^initial-cluster: {CONFIG} | tail -n 1"))
        self.sh("systemctl restart dh-etcd")
        self.assert_voters(2)
