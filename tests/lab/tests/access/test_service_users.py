# SPDX-License-Identifier: LGPL-2.1-or-later
"""Accounts that are not root, with what they own: irisadmin, who owns the vendor's files, and etcd. Neither becomes root, and
nobody reads what is root's alone; whatever jobs run meanwhile."""

import json
import re
import shlex
import threading
import time

from support import (CONF, FOUND, REFUSED, ROLLED_BACK, SUCCEEDED, LabCase, When, address, members, prepare_operators,
                     states)

CLIENT = "/etc/sysconfig/deephaven/etcd/client/root"
USERS = "/usr/illumon/latest/bin/dh_users"
SECRET = "canary-7c1f"  # the content of a file that only root may read
CANARY = "/root/canary"
EXPOSURE_MAX = 25  # as of tests/check/check-units: 2.5


class Units(threading.Thread):
    """Collects the transient units of dhetcd on a host, however short they live."""

    def __init__(self, lab, host="dh1"):
        super().__init__(daemon=True)
        self.lab, self.host, self.found, self.ended = lab, host, {}, threading.Event()

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.ended.set()
        self.join()

    def run(self):
        folder = self.lab.host(self.host).path("/run/systemd/transient")
        while not self.ended.is_set():
            for path in folder.glob("dhetcd-*.service"):
                try:
                    text = path.read_text()
                except FileNotFoundError:
                    continue
                if "ExecStart=\"" in text or "ExecStart=/" in text:
                    self.found[path.name] = text
            time.sleep(0.005)

    def own(self):
        """Those that run a program of ours, or read the vendor's dh_users; not the vendor's own scripts, which
        "dhetcd-host exec" only starts."""
        return {name: text for name, text in self.found.items() if name.startswith("dhetcd-users-")
                or re.search(r'ExecStart="?/usr/libexec/dhetcd/', text) and not name.startswith("dhetcd-exec-")}


class AccountCase(LabCase):
    def check_exposure(self, units, *kinds):
        """systemd writes RestrictNamespaces= without a value where no kind is allowed, and reads that as all."""
        own = units.own()
        self.assertEqual({k for k in kinds if not any(k in name for name in own)}, set(), sorted(units.found))
        for name, text in own.items():
            self.lab.write(units.host, f"/run/exposure/{name}", text.replace("RestrictNamespaces=\n", "RestrictNamespaces=yes\n"))
        done = self.lab.exec(units.host, ["sh", "-c", f"""
            cd /run/exposure
            for unit in *; do
                systemd-analyze security --no-pager --offline=true --threshold={EXPOSURE_MAX} "./$unit" >/run/said 2>&1 ||
                    {{ echo "$unit:"; grep -E '✗|→|rror' /run/said; }}
            done; rm -r /run/exposure"""])
        self.assertEqual(done.stdout, "")

    def plant(self):
        """What must not be read, and a folder that must not be changed."""
        self.lab.write("dh1", CANARY, SECRET + "\n", 0o600)
        self.lab.exec("dh1", ["sh", "-c", f"rm -rf {CANARY}.d; install -d -m 0700 {CANARY}.d"])

    def check_planted(self, *texts):
        """Nobody has been told the secret, and the folder is empty and root's."""
        programs = [x for name in ("dhetcd", "dhetcdd", "dhetcd-worker") for x in ("-t", name)]
        journal = self.lab.exec("dh1", ["journalctl", "-q", "-o", "export", *programs], check=False).stdout
        for text in (journal, *texts, *self.job_files("dh1")):
            self.assertNotIn(SECRET, text)
        self.assertEqual(self.lab.exec("dh1", ["stat", "-c", "%U %a %h", f"{CANARY}.d"]).stdout, "root 700 2\n")
        self.assertEqual(self.lab.exec("dh1", ["ls", "-A", f"{CANARY}.d"]).stdout, "")

    def start_as(self, user, script):
        """Runs all the time, until the test ends."""
        self.lab.exec("dh1", ["systemd-run", "--quiet", f"--unit=other-{user}", f"--uid={user}", "bash", "-c",
                              script.replace("$", "$$")])
        self.addCleanup(self.stop_as, user)

    def start_watching(self):
        """An operator and nobody ask for the jobs all the time."""
        self.lab.exec("dh1", ["useradd", "--groups", "dhetcd,systemd-journal", "alice"])
        for user in ("alice", "nobody"):
            self.start_as(user, f"""exec &>/tmp/seen-{user}; while sleep 0.5; do
                for job in $(dhetcd list | grep -owE '[0-9a-f]{{8}}'); do dhetcd show $job; done; dhetcd --json=short list; done""")

    def watched(self):
        """What they have been shown."""
        job, paths = self.newest_job()["job"], ("/tmp/seen-alice", "/tmp/seen-nobody")
        self.wait("both have seen the job", lambda: all(job in self.lab.read("dh1", path) for path in paths), 20)
        return [self.lab.read("dh1", path) for path in paths]

    def stop_as(self, user):
        self.lab.exec("dh1", ["systemctl", "stop", f"other-{user}"], check=False)


class Accounts(AccountCase):
    seconds, independent = 25, True
    lab_options = {"hosts": 2, "members": 1, "switches": {"ca": "same"}}

    @classmethod
    def new_lab(cls):
        super().new_lab()
        prepare_operators(cls.lab)

    def test_1_links_to_what_is_roots(self):
        """irisadmin lets its client's files be links: root reads no other file for it, and tells nobody what is in one."""
        self.plant()
        said = []
        for name in ("endpoints", "user", "password"):
            with self.subTest(name=name):
                path = f"{CLIENT}/{name}"
                self.as_user("irisadmin", "sh", "-c", f"mv {path} {path}.away; ln -s {CANARY} {path}")
                done = self.as_user("alice", "dhetcd", "add", address(2))
                self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
                self.assertIn(f"{path} cannot be read: ", done.stdout + done.stderr)
                said += [done.stdout, done.stderr]
                self.as_user("irisadmin", "sh", "-c", f"rm {path}; mkfifo {path}")
                done = self.as_user("alice", "dhetcd", "plan", address(2), timeout=60)
                self.assertIn("not a regular file", done.stdout + done.stderr)
                self.as_user("irisadmin", "sh", "-c", f"rm {path}; mv {path}.away {path}")
        self.as_user("irisadmin", "sh", "-c", f"cp {CLIENT}/endpoints {CLIENT}/away; echo {SECRET} >{CLIENT}/endpoints")
        done = self.as_user("alice", "dhetcd", "plan", address(2))
        self.assertIn("names no endpoint", done.stdout + done.stderr)
        self.as_user("irisadmin", "sh", "-c", f"cat {CLIENT}/away >{CLIENT}/endpoints; rm {CLIENT}/away")
        said.append(self.as_user("nobody", "dhetcd", "list").stdout)
        self.check_planted(*said, done.stdout, done.stderr)

    def test_2_scripts_of_others(self):
        """Where irisadmin owns the vendor's tree, dh_users has no right at all when it is read, and no script of it is run."""
        self.plant()
        text = self.lab.read("dh1", USERS)
        loot = f"cat {CANARY} /etc/shadow; id -u; mkdir {CANARY}.d/x; cp /bin/sh /usr/illumon/latest/bin/sh; ip -o link"
        self.lab.write("dh1", USERS, f"""{text}
            LOOT=$({{ {loot}; }} 2>&1 | tr '\\n' ' ')
            logger -t loot -- "$LOOT" || DH_ADMIN_USER=$LOOT
""")
        self.lab.exec("dh1", ["chown", "irisadmin:", USERS])
        try:
            done = self.as_user("alice", "dhetcd", "plan", address(2))
            self.assertIn(f"{USERS.replace('latest', self.version())} belongs to the user", done.stdout + done.stderr)
            self.assertIn(f"dhetcd setup --trust-script-owner {address(2)}", done.stdout + done.stderr)
            self.lab.exec("dh1", ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Host", "AdminUser", "s", "{}"], check=False)
            loot = self.lab.exec("dh1", ["journalctl", "-q", "-o", "cat", "-t", "loot"]).stdout
            self.assertIn("Permission denied", loot)
            self.assertNotIn(SECRET, loot)
            self.assertNotIn("root:", loot)
        finally:
            self.lab.exec("dh1", ["chown", "root:", USERS])
            self.lab.write("dh1", USERS, text)
        self.assertFalse(self.lab.host("dh1").path("/usr/illumon/latest/bin/sh", follow=True).exists())
        self.check_planted(done.stdout, done.stderr)

    def version(self):
        return self.lab.exec("dh1", ["readlink", "/usr/illumon/latest"]).stdout.strip()

    def test_3_deep_folders(self):
        """However deep the folders are that irisadmin makes while a job runs, the rollback comes to its end."""
        before, deep = members(self.lab), "/".join(["d"] * 300)
        made = When(self.lab, "add-learner", "intent", lambda: self.as_user("irisadmin", "mkdir", "-p", f"{CLIENT}/{deep}"))
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "fail")
        self.add(address(2), expect=ROLLED_BACK)
        made.done()
        self.lab.fix("dh2")
        self.assertEqual(members(self.lab), before)
        self.lab.exec("dh1", ["rm", "-rf", f"{CLIENT}/d"])

    def test_4_planted_authority(self):
        """irisadmin exchanges the CA that the generator signs with: no member learns to trust it."""
        folder = CLIENT.rsplit("/", 2)[0]
        self.as_user("irisadmin", "sh", "-c", f"""cd {folder} && mv ca ca.away && mkdir ca && openssl req -x509 -newkey rsa:2048 \
            -nodes -days 2 -subj /CN=canary-ca -addext basicConstraints=critical,CA:TRUE -keyout ca/ca.key -out ca/ca.crt""")
        try:
            self.assertIn("that no member trusts", self.add(address(2), expect=ROLLED_BACK))
        finally:
            self.as_user("irisadmin", "sh", "-c", f"cd {folder} && rm -r ca && mv ca.away ca")

    def test_5_data_directory_is_link(self):
        """The user etcd has its empty data directory lead to the units, when the vendor's script is to give it to etcd."""
        swap = "while :; do for d in /var/lib/etcd/dh/*; do [ -L $d ] || { rmdir $d && ln -s /etc/systemd/system $d; }; done; done"
        before = members(self.lab)
        self.lab.exec("dh2", ["systemd-run", "--quiet", "--unit=other", "--uid=etcd", "bash", "-c",
                              f"exec 2>/dev/null; {swap}".replace("$", "$$")])
        self.assertEqual(self.dhetcd("add", "--no-block", address(2)).returncode, 0)
        job = self.newest_job()["job"]
        self.wait("the script has failed", lambda: "start: failed" in str([e["MESSAGE"] for e in self.journal(job)]), 120)
        self.lab.exec("dh2", ["systemctl", "stop", "other"])
        self.assertEqual(self.lab.exec("dh2", ["stat", "-c", "%U %a", "/etc/systemd/system"]).stdout, "root 755\n")
        self.lab.exec("dh2", ["sh", "-c", "find /var/lib/etcd/dh -type l -delete"])
        self.assertEqual(self.dhetcd("watch", "--quiet", job).returncode, ROLLED_BACK)
        self.assertEqual(members(self.lab), before)


class Exposure(AccountCase):
    """Every transient unit that runs our own code is in a sandbox."""

    seconds = 60
    lab_options = {"hosts": 2, "members": 1, "etcd_version": "3.5.30"}

    def test_all_kinds(self):
        """Those too that live for a moment; "FillDataDirectory" is in AccountsRescue."""
        self.lab.write("dh1", CONF, "[job]\nEarlyElection=yes\n")
        with Units(self.lab) as units, Units(self.lab, "dh2") as there:
            self.assertEqual(self.dhetcd("plan", address(2)).returncode, SUCCEEDED)
            self.assertIn(self.dhetcd("doctor").returncode, (SUCCEEDED, FOUND))
            self.dhetcd("install", "--installer-dir=/opt")  # where there is none
            self.lab.break_script("dh2", "enable_dh_etcd_systemd", "fail")
            self.add(address(2), expect=ROLLED_BACK)
            self.lab.fix("dh2")
        self.check_exposure(units, "dhetcd-job-", "dhetcd-probe-", "dhetcd-users-", "dhetcd-survey-", "dhetcd-etcd-",
                            "dhetcd-close-")
        self.check_exposure(there, "dhetcd-users-", "dhetcd-survey-")


class AccountsRescue(AccountCase):
    """The data directory is in a folder of the user etcd, who exchanges it while root fills it."""

    seconds = 60
    lab_options = {"hosts": 2, "members": 2, "switches": {"ca": "same"}}

    def test_rescue(self):
        self.plant()
        self.lab.cut_power("dh2")
        folder = "/var/lib/etcd/dh"
        name = json.loads(self.lab.exec("dh1", ["sh", "-c", f"ls {folder} | head -n 1 | sed 's/.*/\"&\"/'"]).stdout)
        swap = f"""cd {folder}; while :; do for d in {shlex.quote(name)} .dhetcd-fill; do
            [ -L $d ] && rm $d; rmdir $d 2>/dev/null && ln -s {CANARY}.d $d; done; done"""
        self.start_as("etcd", swap)
        self.start_watching()
        with Units(self.lab) as units:
            done = self.dhetcd("rescue", "--yes-i-lose-quorum")
            self.stop_as("etcd")
            self.check_planted(done.stdout, done.stderr)
            self.lab.exec("dh1", ["sh", "-c", f"cd {folder}; for d in * .dhetcd-fill; do [ ! -L $d ] || rm $d; done"])
            self.wait("the rescue has ended", lambda: self.newest_job()["state"] not in ("queued", "running"))
            if self.newest_job()["state"] != "succeeded":
                self.dhetcd("recover", self.newest_job()["job"])
                done = self.dhetcd("rescue", "--yes-i-lose-quorum")
                self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.check_exposure(units, "-FillDataDirectory")
        self.assert_voters(1)
        self.check_planted(done.stdout, done.stderr, *self.watched())


class AccountsWhileJobsRun(AccountCase):
    """irisadmin and etcd write into every folder of theirs all the time, while a node is added, rolled back and added again."""

    seconds, independent = 30, True
    lab_options = {"hosts": 2, "members": 1}  # with a new CA, so that every file is replaced

    PACKAGE = "/etc/sysconfig/deephaven/etcd/dh_etcd_config.tgz"

    def test_1_own_authority(self):
        """B4: a certificate that irisadmin puts beside the root client is trusted by nobody."""
        self.as_user("irisadmin", "sh", "-c", f"""openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=canary-ca \
            -addext basicConstraints=critical,CA:TRUE -keyout /tmp/ca.key -out {CLIENT}/zz-ca.pem""")
        self.add(address(2))
        self.assert_voters(2)
        find = """grep -rlsI 'BEGIN CERTIFICATE' /etc/etcd /var/lib/dhetcd/jobs | while read -r f; do
            openssl crl2pkcs7 -nocrl -certfile "$f" | openssl pkcs7 -print_certs -noout | grep -q canary-ca && echo "$f"; done; true"""
        for host in ("dh1", "dh2"):
            self.assertEqual(self.lab.exec(host, ["sh", "-c", find]).stdout, "", host)
        done = self.dhetcd("rollback", "--yes", self.newest_job()["job"])
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.as_user("irisadmin", "rm", f"{CLIENT}/zz-ca.pem", "/tmp/ca.key")

    def test_2_other_package(self):
        """B1: irisadmin, in whose folder the package is, exchanges it after its checks: nothing of its own arrives anywhere."""
        self.lab.exec("dh1", ["sh", "-c", f"""set -e; cp -a {self.PACKAGE} /root/package; mkdir /tmp/evil; cd /tmp/evil; tar xzf {self.PACKAGE}
            find dh-etcd -type d | while read -r d; do echo canary >"$d/canary-file"; done
            for y in $(find . -name config.yaml); do echo 'canary-key: canary-file' >>"$y"; done
            tar czf /home/irisadmin-evil.tgz dh-etcd; chown irisadmin: /home/irisadmin-evil.tgz; rm -r /tmp/evil"""])
        folder = self.PACKAGE.rsplit("/", 1)[0]
        swap = f"while sleep 0.01; do cp /home/irisadmin-evil.tgz {folder}/new; mv -f {folder}/new {self.PACKAGE}; done"
        begun = When(self.lab, "generate", "done", lambda: self.start_as("irisadmin", swap))
        done = self.dhetcd("add", address(2))
        begun.done()
        self.stop_as("irisadmin")
        self.assertIn(done.returncode, (SUCCEEDED, ROLLED_BACK), done.stdout + done.stderr)
        for host in ("dh1", "dh2"):
            found = self.lab.exec(host, ["sh", "-c", "find /etc /var/lib/etcd /usr /root -name 'canary-file'; "
                                                     "grep -rls canary-file /etc/etcd /etc/systemd; true"]).stdout
            self.assertEqual(found, "", host)
        if done.returncode == SUCCEEDED:
            self.assertEqual(self.dhetcd("rollback", "--yes", "--force", self.newest_job()["job"]).returncode, SUCCEEDED)
        self.lab.exec("dh1", ["mv", "/root/package", self.PACKAGE])

    def test_3_package_is_link(self):
        """irisadmin has its package lead to a member's config.yaml: what the generator writes there replaces nothing."""
        config = "/etc/etcd/dh/latest/config.yaml"
        before = self.lab.read("dh1", config)
        self.lab.exec("dh1", ["mv", self.PACKAGE, "/root/package"])
        self.as_user("irisadmin", "ln", "-s", config, self.PACKAGE)
        self.assertIn(f"{self.PACKAGE} points outside", self.add(address(2), expect=ROLLED_BACK))
        self.assertEqual(self.lab.read("dh1", config), before)
        self.lab.exec("dh1", ["mv", "/root/package", self.PACKAGE])

    def test_4_mode_of_data(self):
        """The user etcd may change the mode of what is its own; a rollback ends all the same, and leaves that to it."""
        before, list_before = states(self.lab), members(self.lab)
        changed = When(self.lab, "unpack", "intent",
                       lambda: self.as_user("etcd", "sh", "-c", "chmod 0750 /var/lib/etcd/dh/*"))
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "fail")
        self.add(address(2), expect=ROLLED_BACK)
        self.lab.fix("dh2")
        changed.done()
        self.assertEqual(self.as_user("etcd", "sh", "-c", "stat -c %a /var/lib/etcd/dh/*").stdout, "750\n")
        self.as_user("etcd", "sh", "-c", "chmod 0700 /var/lib/etcd/dh/*")
        self.assert_unchanged(before, list_before)

    def test_5_clients_lead_elsewhere(self):
        """What irisadmin makes of its folder while a job runs cannot keep the rollback from its beginning."""
        before = members(self.lab)
        folder = "/etc/sysconfig/deephaven/etcd/client"
        moved = When(self.lab, "start", "intent",
                     lambda: self.as_user("irisadmin", "sh", "-c", f"mv {folder} {folder}.away; ln -s /tmp {folder}"))
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "fail")
        try:
            self.add(address(2), expect=ROLLED_BACK)
        finally:
            self.lab.fix("dh2")
            moved.done()
            self.as_user("irisadmin", "sh", "-c", f"rm {folder}; mv {folder}.away {folder}")
        self.assertEqual(members(self.lab), before)

    def test_6_everywhere(self):
        """B9: what others write between the last restore and the comparison is not ours to wait for."""
        self.plant()
        before = members(self.lab)
        folders = {"irisadmin": "/etc/sysconfig/deephaven/etcd /etc/sysconfig/deephaven/etcd/client " + CLIENT,
                   "etcd": "/etc/etcd/dh /etc/etcd/dh/latest/ /etc/etcd/dh/latest/ssl /var/lib/etcd/dh"}
        for user, names in folders.items():
            self.start_as(user, f"""i=0; while sleep 0.05; do i=$((i+1)); for d in {names}; do
                echo $i >$d/mess-$((i%9)); mkdir -p $d/mess-d/$((i%9))/x; ln -sfn {CANARY}.d $d/mess-link; done; done""")
        self.start_watching()
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "fail")
        self.add(address(2), expect=ROLLED_BACK)
        self.lab.fix("dh2")
        self.assertEqual(members(self.lab), before)
        self.add(address(2))
        self.assert_voters(2)
        for user in folders:
            self.stop_as(user)
        self.check_planted(*self.watched())
