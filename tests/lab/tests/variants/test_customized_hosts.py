# SPDX-License-Identifier: LGPL-2.1-or-later
"""Hosts as people have them: directories elsewhere, files edited by hand, any number of URLs, odd logins."""

import itertools
import json
import os
import re

from dhlab import fingerprint, run
from dhlab.client import Client
from dhlab.grpc import field
from support import CONF, REFUSED, ROLLED_BACK, STOP_DAEMON, STUCK, At, RealHostCase, address, members, states

ETC = "/etc/etcd/dh"
CONFIG = f"{ETC}/latest/config.yaml"
CLIENTS = "/etc/sysconfig/deephaven/etcd"
ENDPOINTS = f"{CLIENTS}/client/root/endpoints"
NOSPACE, CORRUPT = 1, 2  # etcd's AlarmType


class HostCase(RealHostCase):
    """dh2 is to be added."""

    def plan(self, expect=0):
        done = self.dhetcd("plan", address(2))
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def refuse_plan(self, *words):
        said = self.plan(expect=REFUSED)
        for word in words:
            self.assertIn(word, said)
        return said

    def set_proxy(self, *variables, path="/etc/systemd/system.conf.d/proxy.conf", text="[Manager]\nDefaultEnvironment={}\n"):
        self.lab.write("dh2", path, text.format(" ".join(variables)))
        self.lab.exec("dh2", ["systemctl", "daemon-reexec"])
        self.lab.exec("dh2", ["sh", "-c", STOP_DAEMON])  # it would go by itself after a while

    def add_and_check(self):
        self.add(address(2))
        self.assert_voters(2)
        self.check_writes()


class EditedHostCase(HostCase):
    """dh1 is the member; what it has is edited by hand. No new CA, so that it goes on without a restart."""

    lab_options = {"hosts": 2, "members": 1, "switches": {"ca": "same"}}

    def sh(self, host, text):
        return self.lab.exec(host, ["sh", "-ec", text]).stdout

    def change(self, host, text):
        """As an operator would, with etcd off."""
        self.sh(host, f"systemctl stop dh-etcd\n{text}\nsystemctl start dh-etcd")
        self.lab.wait_healthy(1)

    def own_lines(self, host="dh1"):
        """All of config.yaml but what an addition may change."""
        return re.sub(r"(?m)^initial-cluster:.*\n(  .*\n)*", "", self.lab.read(host, CONFIG)).splitlines()

    def restart(self, *hosts):
        """What a host has on disk is what its etcd runs with."""
        for host in hosts:
            self.lab.exec(host, ["systemctl", "restart", "dh-etcd"])
            self.lab.wait_healthy(len(hosts))

    def add_and_check(self, options=()):
        before = self.own_lines()
        started = self.lab.exec("dh1", ["systemctl", "show", "-p", "MainPID", "dh-etcd"]).stdout
        self.add(address(2), options=options)
        self.assert_voters(2)
        self.assertEqual(self.own_lines(), before)
        self.assertEqual(self.lab.exec("dh1", ["systemctl", "show", "-p", "MainPID", "dh-etcd"]).stdout, started)
        self.restart("dh1", "dh2")
        self.check_writes()


# ---- what a member has of its own -----------------------------------------------------------


MOVE_DATA = f"""
mkdir -p /data
mv "$(readlink -f /var/lib/etcd/dh/*)" /data/etcd
sed -i 's|^data-dir:.*|data-dir: "/data/etcd"   # the big disk|' {CONFIG}
"""
SET = f"""sed -i -E '/^(heartbeat-interval|election-timeout|quota|auto-compaction|snapshot-count|metrics)/d' {CONFIG}
cat >>{CONFIG} <<'END'
# by hand: ask the database people before you change it
quota-backend-bytes: 4294967296
heartbeat-interval: 150
election-timeout: 1500
auto-compaction-mode: "revision"
auto-compaction-retention: '1000'
snapshot-count: 5000
metrics: extensive
END
"""


class OwnSettings(EditedHostCase):
    def test_1_data_directory_elsewhere(self):
        self.change("dh1", MOVE_DATA)
        self.add_and_check()
        self.assertIn("/data/etcd", self.sh("dh1", "ls -l /proc/$(pidof etcd)/fd"))
        self.assertFalse(self.sh("dh1", "ls -A /var/lib/etcd/dh"))

    def test_2_settings(self):
        self.change("dh1", SET)
        plan = json.loads(self.dhetcd("plan", "--json=short", address(2)).stdout)
        self.assertIn("quota-backend-bytes", " ".join(plan["remarks"]))
        self.add_and_check()
        new = self.lab.read("dh2", CONFIG)
        for line in ("quota-backend-bytes: 4294967296", "heartbeat-interval: 150", "election-timeout: 1500"):
            self.assertIn(line + "\n", new)
        self.assertRegex(new, "auto-compaction-mode: ['\"]?revision")
        self.assertRegex(new, "auto-compaction-retention: ['\"]1000['\"]")
        self.assertIn("snapshot-count: 5000\n", new)
        self.assertIn("metrics: extensive\n", new)
        told = " ".join(line["MESSAGE"] for line in self.journal(self.newest_job()["job"]))
        self.assertIn("quota-backend-bytes", told)

    def test_3_spelling(self):
        """The same in other words: folded, quoted, as a flow, with a comment behind it."""
        text = self.lab.read("dh1", CONFIG)
        text = re.sub("(?m)^initial-cluster: (.*)$", r'"initial-cluster": >-\n  \1', text)
        text = re.sub("(?m)^initial-cluster-state: new$", "initial-cluster-state: 'new'  # as it was born", text)
        self.lab.write("dh1", CONFIG, text)
        self.restart("dh1")
        self.assertIn('"initial-cluster": >-\n', self.lab.read("dh1", CONFIG))
        self.add(address(2))
        self.assert_voters(2)
        self.assertIn("# as it was born", self.lab.read("dh1", CONFIG))
        self.restart("dh1", "dh2")
        self.check_writes()


# ---- paths that are links, mount points, or immutable ----------------------------------------


class Paths(EditedHostCase):
    seconds = 25

    def check_both_ways(self):
        """Rolled back all is as before, and then it is added."""
        before, list_before = states(self.lab), members(self.lab)
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "fail")
        self.add(address(2), expect=ROLLED_BACK)
        self.lab.fix("dh2", "enable_dh_etcd_systemd")
        self.assert_unchanged(before, list_before)
        self.add_and_check()

    def test_1_links(self):
        self.change("dh1", f"""mkdir /srv/own
            mv /etc/etcd /srv/own/etcd; ln -s ../srv/own/etcd /etc/etcd
            mv {CLIENTS}/client /srv/own/client; ln -s /srv/own/client {CLIENTS}/client
            mv {CONFIG} /etc/etcd/dh/the-config.yaml; ln -s ../the-config.yaml {CONFIG}""")
        self.sh("dh2", "mkdir -p /srv/own/etcd; ln -s /srv/own/etcd /etc/etcd")
        self.check_both_ways()
        self.assertEqual(self.sh("dh1", f"readlink /etc/etcd {CLIENTS}/client {CONFIG}").split(),
                         ["../srv/own/etcd", "/srv/own/client", "../the-config.yaml"])
        self.assertEqual(self.sh("dh2", "readlink /etc/etcd").strip(), "/srv/own/etcd")

    def test_2_mount_points(self):
        mount = "mkdir -p {0} /srv{0}; cp -a {0}/. /srv{0}/; mount --bind /srv{0} {0}\n"
        self.change("dh1", mount.format(ETC) + mount.format(CLIENTS))
        self.sh("dh2", mount.format("/etc/etcd") + mount.format("/etc/sysconfig"))
        self.check_both_ways()
        self.assertEqual(self.sh("dh1", f"cat /srv{CONFIG}"), self.lab.read("dh1", CONFIG))

    def test_3_file_is_mount_point(self):
        """It cannot be replaced by a rename: refused before anything is changed."""
        self.change("dh1", f"cp -a {CONFIG} /srv/config.yaml; mount --bind /srv/config.yaml {CONFIG}")
        told = self.add(address(2), expect=REFUSED)
        self.assertIn("mount point", told)
        self.change("dh1", f"umount {CONFIG}")
        self.add_and_check()

    def test_4_immutable(self):
        path = str(self.lab.host("dh1").path(CONFIG, follow=True))  # the hosts have no chattr
        run.run(["chattr", "+i", path])
        self.addCleanup(run.run, ["chattr", "-i", path], check=False)
        told = self.add(address(2), expect=REFUSED)
        self.assertIn("chattr -", told)
        run.run(["chattr", "-i", path])
        self.add_and_check()

    def test_5_scripts_write_elsewhere(self):
        for host in ("dh1", "dh2"):
            self.sh(host, "mkdir -p /var/opt/deephaven; echo old >/var/opt/deephaven/history")
        self.lab.set_switch(None, writes="elsewhere")
        before, list_before = states(self.lab), members(self.lab)
        told = self.add(address(2), expect=ROLLED_BACK)
        self.assertIn("history: Read-only file system", told)
        self.assertIn("It could not write /var/opt/deephaven/history", told)
        self.assertIn("CopyPaths=", told)
        self.assert_unchanged(before, list_before)
        for host in ("dh1", "dh2"):
            self.lab.write(host, CONF, "[scripts]\nCopyPaths=/var/opt/deephaven\n")
        self.add_and_check()
        for host in ("dh1", "dh2"):
            self.assertEqual(self.lab.read(host, "/var/opt/deephaven/history"), "old\n")

    def test_5_sandbox_is_not_set_up(self):
        """systemd 239 starts a unit without its mounts where one is denied; here a drop-in takes them away."""
        self.lab.write("dh1", "/run/systemd/system/dhetcd-exec-.service.d/without.conf",
                       "[Service]\nProtectSystem=no\nBindPaths=\nTemporaryFileSystem=\n")
        self.sh("dh1", "systemctl daemon-reload")
        before, list_before = states(self.lab), members(self.lab)
        self.assertIn("could not set up its sandbox", self.add(address(2), expect=ROLLED_BACK))
        self.assert_unchanged(before, list_before)
        self.check_writes()

    def test_6_authority_elsewhere(self):
        """A new CA could not be added to a file that is root's own: refused before anything is changed."""
        self.change("dh1", f"""cp "$(sed -n 's/^  trusted-ca-file: //p' {CONFIG} | head -n 1)" /etc/ssl/dh-ca.crt
            chmod 0644 /etc/ssl/dh-ca.crt
            sed -i 's|^  trusted-ca-file: .*|  trusted-ca-file: /etc/ssl/dh-ca.crt|' {CONFIG}""")
        self.refuse_plan("/etc/ssl/dh-ca.crt", f"Copy it to {ETC}/latest")
        self.check_writes()

    def test_7_other_data_directory(self):
        """Somebody has changed data-dir and not restarted etcd, which a job would do: it would have none of its data."""
        text = self.lab.read("dh1", CONFIG)
        self.sh("dh1", f"sed -i 's|^data-dir:.*|data-dir: /data/etcd|' {CONFIG}; install -d -o etcd /data/etcd")
        self.refuse_plan("/data/etcd", "etcd is running, but not on")
        self.lab.write("dh1", CONFIG, text)
        self.plan()
        self.check_writes()

    def test_8_labels(self):
        """SELinux's label, other attributes and an ACL stay with a file that is replaced, and come back with it. SELinux asks
        its policy who may set a label; without it, as here, the kernel asks for a capability."""
        for host in ("dh1", "dh2"):
            for unit in ("dhetcdd", "dhetcd-host-"):
                self.lab.write(host, f"/run/systemd/system/{unit}.service.d/50-test.conf",
                               "[Service]\nCapabilityBoundingSet=CAP_SYS_ADMIN\n")
            self.lab.exec(host, ["systemctl", "daemon-reload"])
            for tree in fingerprint.TREES:
                top = self.lab.host(host).path(tree)
                for n, path in enumerate([top, *top.rglob("*")] if top.exists() else []):
                    os.setxattr(path, "security.selinux", f"system_u:object_r:own{n}_t:s0\0".encode(), follow_symlinks=False)
                    if path.is_file() and not path.is_symlink():
                        os.setxattr(path, "user.owner", f"number {n}".encode())
        self.sh("dh1", f"setfacl -m u:daemon:r {CONFIG} {ENDPOINTS}")
        before = self.lab.fingerprint("dh1")
        self.assertIn("system.posix_acl_access", before["files"][ENDPOINTS]["xattrs"])
        self.check_both_ways()
        now = self.lab.fingerprint("dh1")
        kept = {name for name in now["files"] if name in before["files"]}
        self.assertLess({ENDPOINTS}, fingerprint.changed(before, now) & kept)
        anew = (f"{CLIENTS}/ca/", f"{CLIENTS}/dh_etcd_config.tgz")  # by the generator, as by hand
        lost = [name for name in kept if now["files"][name].get("xattrs") != before["files"][name].get("xattrs")]
        self.assertEqual([name for name in lost if not name.startswith(anew)], [])


# ---- URLs, alarms, and what is called lost ---------------------------------------------------


class ClusterCase(HostCase):

    def edit(self, host, key, value):
        """Changes a line of a member's config.yaml, and restarts it."""
        text = self.lab.read(host, CONFIG)
        self.lab.write(host, CONFIG, re.sub(rf"(?m)^{key}: .*$", f"{key}: {value}", text))
        self.lab.exec(host, ["systemctl", "restart", "dh-etcd"])

    def advertise(self, number, *urls):
        self.edit(f"dh{number}", "advertise-client-urls", ",".join(urls))

    def raise_alarm(self, member, alarm=NOSPACE):
        client = Client(self.lab)
        self.addCleanup(client.close)
        client.call("Maintenance/Alarm", field(1, 1) + field(2, member) + field(3, alarm))

    def first_member(self):
        return int(self.lab.members()["members"][0]["ID"])

    def cluster(self, expect=0):
        done = self.dhetcd("cluster")
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout

    def wait_voters(self, count):
        """As dhetcd sees them: etcdctl asks the first URL of each, and gives up there."""
        self.wait(f"{count} healthy voters",
                  lambda: f"{count} of {count} voters healthy" in self.dhetcd("cluster").stdout, 60)

    def refuse_rescue(self, why):
        done = self.dhetcd("rescue", "--yes-i-lose-quorum")
        self.assertEqual(done.returncode, REFUSED)
        self.assertIn(why, done.stdout + done.stderr)


class Urls(ClusterCase):
    """Nobody answers at 10.128.1.90, another member at localhost, and the certificates know no names of hosts."""

    lab_options = {"hosts": 3, "members": 2}
    writes = 5  # members are restarted by hand

    def plan_third(self, expect=0):
        done = self.dhetcd("plan", address(3))
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_added_to(self):
        for n in (1, 2):
            self.advertise(n, "https://localhost:2379", "https://10.128.1.90:2379", f"https://dh{n}:2379",
                           f"https://{address(n)}:2379")
        self.wait_voters(2)
        self.add(address(3))
        self.wait_voters(3)
        self.check_writes()

    def test_looked_at(self):
        """One after the other: healthy is what is healthy."""
        with self.subTest("the root client's endpoints, as etcdctl takes them"):
            before = self.lab.read("dh1", ENDPOINTS)
            self.lab.write("dh1", ENDPOINTS,
                           f"http://{address(1)}:2379\n10.128.1.90:2379\nhttps://dh2:2379/\n{address(2)}:2379\n")
            self.wait_voters(2)
            self.plan_third()
            self.lab.write("dh1", ENDPOINTS, before)
        with self.subTest("none that others reach: the client port at the peer's address is left"):
            for n in (1, 2):
                self.advertise(n, "https://127.0.0.1:2379")
            self.wait_voters(2)
            self.refuse_rescue("2 of 2 members answer")
        with self.subTest("another member answers first, as with a load balancer"):
            for n in (1, 2):
                self.advertise(n, f"https://{address(1)}:2379", f"https://{address(n)}:2379")
            self.wait_voters(2)
        with self.subTest("the client URLs have no metrics"):
            for n in (1, 2):
                text = self.lab.read(f"dh{n}", CONFIG) + "listen-client-http-urls: https://127.0.0.1:2378\n"
                self.lab.write(f"dh{n}", CONFIG, text)
                self.lab.exec(f"dh{n}", ["systemctl", "restart", "dh-etcd"])
            self.wait_voters(2)
            self.plan_third()
            self.refuse_rescue("2 of 2 members answer")
        with self.subTest("a peer URL with a name is refused, and the command that is named helps"):
            member = next(m for m in self.lab.members()["members"] if m["name"] == "etcd-2")
            self.lab.etcdctl("dh1", "member", "update", f"{int(member['ID']):x}", "--peer-urls=https://dh2:2380")
            self.wait_voters(2)
            command = re.search(r"etcdctl\.sh (member update \S+ --peer-urls=\S+\d)", self.plan_third(expect=REFUSED))[1]
            self.lab.etcdctl("dh1", *command.replace("ADDRESS", address(2)).split())
            self.plan_third()
        self.check_writes()


class OldConfiguration(ClusterCase):
    seconds = 15
    writes = 5  # it is refused within a second
    lab_options = {"hosts": 3, "members": 3}

    def test_names_members_that_left(self):
        """This host's etcd is off, and most of those that its config.yaml names are gone for good: the others know better."""
        gone = "".join(f",etcd-{n}=https://10.128.1.{n}:2380" for n in (90, 91, 92, 93))
        text = self.lab.read("dh1", CONFIG)
        self.lab.write("dh1", CONFIG, re.sub("(?m)^(initial-cluster: .*)$", rf"\1{gone}", text))
        self.lab.exec("dh1", ["systemctl", "stop", "dh-etcd"])
        self.refuse_rescue("2 of 3 members answer")
        self.check_writes()


class Alarms(ClusterCase):
    seconds = 25
    lab_options = {**ClusterCase.lab_options, "meson_options": ["-Dfailpoints=true"]}

    def test_full_database(self):
        """The commands that are advised clear it."""
        self.raise_alarm(self.first_member())
        said = self.cluster(expect=1)
        self.assertIn("alarm NOSPACE on etcd-1", said)
        self.assertNotIn("LOST", said)
        self.assertIn("NOSPACE on etcd-1", self.dhetcd("doctor").stdout)
        self.refuse_rescue("1 of 1 members answer")
        plan = self.refuse_plan(f"alarm NOSPACE on {address(1)}")
        self.assertNotIn("rescue", plan + said)

        commands = re.findall(r"\S*/etcdctl\.sh ((?:compact|defrag|alarm)[^;\n]*?)(?=[;.]|$)", said)
        self.assertEqual([c.split()[0] for c in commands], ["compact", "defrag", "alarm"])
        for command in commands:
            self.lab.exec("dh1", ["/usr/illumon/latest/bin/etcdctl.sh", *command.split()])
        self.assertIn("1 of 1 voters healthy", self.cluster())
        self.add(address(2))
        self.check_writes()

    def test_corrupt(self):
        self.raise_alarm(self.first_member(), CORRUPT)
        said = self.cluster(expect=1) + self.refuse_plan(f"alarm CORRUPT on {address(1)}", "alarm disarm")
        self.assertIn("alarm CORRUPT on etcd-1", said)
        self.assertNotRegex(said, "LOST|rescue")
        self.lab.etcdctl("dh1", "alarm", "disarm")
        self.add_and_check()

    def test_nearly_full(self):
        """What the clients write while a node is added brings the database near its quota: it is added, and told."""
        quota = 4 << 20
        self.lab.write("dh1", CONFIG, self.lab.read("dh1", CONFIG) + f"quota-backend-bytes: {quota}\n")
        self.lab.exec("dh1", ["systemctl", "restart", "dh-etcd"])
        self.lab.wait_healthy(1)
        client = Client(self.lab)
        self.addCleanup(client.close)

        def size():
            return json.loads(self.lab.etcdctl("dh1", "endpoint", "status", "-w", "json").stdout)[0]["Status"]["dbSize"]

        def fill():
            """The size lags behind the writes, and a commit copies neighboring values. Large ones would overshoot."""
            keys = (f"/large/{n:04}" for n in itertools.count())
            while (used := size()) < 0.92 * quota:
                for key in itertools.islice(keys, 20 if used < 0.7 * quota else 3):
                    client.put(key, "x" * 8000)
        filled = At(self, "run.start.before-intent", fill)
        told = self.add(address(2))
        filled.done()
        self.assertRegex(told, r"the database has \d MiB, .*compact")
        self.assert_voters(2)
        self.check_writes()

    def test_stuck_job(self):
        """From the promotion on it cannot go back; what it needs then is no rescue."""
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=5\nRetryBudgetSec=5\n")
        member = self.first_member()
        full = At(self, "run.promote.before-intent", lambda: self.raise_alarm(member))
        said = self.add(address(2), expect=STUCK)
        full.done()
        self.assertIn(f"alarm NOSPACE on {address(1)}", said)
        self.assertNotIn("rescue", said)
        self.lab.etcdctl("dh1", "alarm", "disarm")
        self.assertEqual(self.dhetcd("recover", self.newest_job()["job"]).returncode, 0)
        self.assert_voters(2)
        self.check_writes()


# ---- logging in to a host ---------------------------------------------------------------------


SSH_CONFIG = """
Host *
RemoteCommand tmux attach
RequestTTY force
SessionType none
StdinNull yes
ForkAfterAuthentication yes
ControlMaster auto
ControlPath /root/.ssh/%C
PermitLocalCommand yes
LocalCommand echo hello
ForwardAgent yes
LogLevel QUIET
Tunnel yes
CanonicalizeHostname always
NoSuchOption yes
"""
BASHRC = """
echo 'OK, welcome to dh2'
printf 'DATA and more, with no end of the line'
stty sane
export TMPDIR=/nowhere LC_ALL=tr_TR.UTF-8 LANG=nonsense
"""
SSHD_CONFIG = "Banner /etc/issue.net\nMaxSessions 1\nPrintMotd yes\n"


class Login(HostCase):
    seconds = 20

    def test_odd_but_harmless(self):
        """Root's ssh configuration, the shell's startup file, and sshd's banner, all at once."""
        self.lab.write("dh1", "/root/.ssh/config", SSH_CONFIG, 0o600)
        self.lab.write("dh2", "/root/.bashrc", BASHRC)
        self.lab.write("dh2", "/etc/issue.net", "Authorised users only\n" * 50)
        self.lab.write("dh2", "/etc/ssh/sshd_config.d/10-odd.conf", SSHD_CONFIG)
        self.lab.exec("dh2", ["systemctl", "restart", "ssh"])
        self.plan()
        self.add_and_check()

    def test_other_host_by_option(self):
        """-H uses the operator's own ssh configuration, but for the session."""
        self.lab.write("dh1", "/root/.ssh/config", "IdentityFile /etc/dhetcd/ssh/id_ed25519\nRemoteCommand tmux attach\n"
                       "SessionType none\nStdinNull yes\n", 0o600)
        done = self.dhetcd("-H", f"root@{address(2)}", "--json=short", "list", timeout=30)
        self.assertEqual((done.returncode, done.stdout.strip()), (0, "[]"), done.stderr)
        self.check_writes()

    def test_no_login_for_root(self):
        """What a cloud image says, and what an account without a shell does."""
        keys = self.lab.read("dh2", "/root/.ssh/authorized_keys")
        words = 'Please login as the user \\"admin\\" rather than the user \\"root\\".'
        self.lab.write("dh2", "/root/.ssh/authorized_keys", f'command="echo \'{words}\';echo;sleep 2;exit 142" {keys}', 0o600)
        self.refuse_plan('Please login as the user "admin"', f"root@{address(2)} true", "User=")
        self.lab.write("dh2", "/root/.ssh/authorized_keys", keys, 0o600)
        self.lab.exec("dh2", ["usermod", "--shell", "/usr/sbin/nologin", "root"])
        self.refuse_plan("This account is currently not available")
        self.lab.exec("dh2", ["usermod", "--shell", "/bin/sh", "root"])
        self.plan()
        self.check_writes()


# ---- a new host that is not ready -------------------------------------------------------------


class NewHost(HostCase):
    seconds = 20

    def test_refused(self):
        with self.subTest("masked"):
            self.lab.exec("dh2", ["systemctl", "mask", "dh-etcd"])
            self.refuse_plan("dh-etcd.service is masked", "systemctl unmask dh-etcd.service")
            self.lab.exec("dh2", ["systemctl", "unmask", "dh-etcd.service"])
            self.plan()
        with self.subTest("a proxy in a drop-in of a unit that is not there yet"):
            path = "/etc/systemd/system/dh-etcd.service.d/proxy.conf"
            self.set_proxy('"https_proxy=http://10.128.1.90:3128"', path=path, text="[Service]\nEnvironment=A=b {}\n")
            self.refuse_plan("HTTPS_PROXY is set")
            self.lab.write("dh2", "/etc/default/proxy", "# of the company\nHTTPS_PROXY='http://10.128.1.90:3128'\n")
            self.set_proxy(path=path, text="[Service]\nEnvironmentFile=-/etc/default/proxy\n")
            self.refuse_plan("HTTPS_PROXY is set")
            self.lab.exec("dh2", ["rm", path])
            self.plan()
        with self.subTest("nothing can be made in the folder that the configuration is to come to"):
            self.lab.exec("dh2", ["mkdir", "-p", "/etc/etcd"])
            folder = str(self.lab.host("dh2").path("/etc/etcd", follow=True))
            run.run(["chattr", "+i", folder])
            self.addCleanup(run.run, ["chattr", "-i", folder], check=False)
            self.refuse_plan("chattr -")
            run.run(["chattr", "-i", folder])
            self.plan()
        self.check_writes()

    def test_proxy_for_all_services(self):
        """It is refused where it would stand between members, and does no harm where it does not."""
        proxy = "HTTPS_PROXY=http://user:secret@10.128.1.90:3128"
        self.set_proxy(proxy)
        said = self.refuse_plan("HTTPS_PROXY is set", f"NO_PROXY does not name {address(1)}")
        self.assertNotIn("secret", said)
        self.set_proxy(proxy, "NO_PROXY=localhost,10.128.0.0/16")
        self.add_and_check()

    def test_member_keeps_the_proxy_of_its_start(self):
        self.lab.exec("dh1", ["systemctl", "set-environment", "HTTPS_PROXY=http://user:secret@10.128.1.90:3128"])
        self.lab.exec("dh1", ["systemctl", "restart", "dh-etcd"])
        self.refuse_plan(f"NO_PROXY does not name {address(2)}", "Then restart etcd")

        self.lab.exec("dh1", ["systemctl", "set-environment", "NO_PROXY=localhost,10.128.0.0/16"])
        self.assertNotIn("secret", self.refuse_plan("etcd was started with HTTPS_PROXY", "systemctl restart dh-etcd"))
        self.lab.exec("dh1", ["systemctl", "restart", "dh-etcd"])
        self.add_and_check()


# ---- all of it --------------------------------------------------------------------------------


class AllAtOnce(EditedHostCase):
    seconds = 40

    def test_harmless_oddities(self):
        self.change("dh1", f"""{MOVE_DATA}{SET}
            sed -i -e 's|^advertise-client-urls: |&https://10.128.1.90:2379,|' -e 's|^initial-cluster: |&>-\\n  |' {CONFIG}
            mkdir /srv/own; mv /etc/etcd /srv/own/etcd; ln -s /srv/own/etcd /etc/etcd
            mkdir -p /srv{CLIENTS}; cp -a {CLIENTS}/. /srv{CLIENTS}/; mount --bind /srv{CLIENTS} {CLIENTS}
            ln -s /root/.ssh {CLIENTS}/client/old; mkfifo /etc/etcd/dh/pipe; touch -d 1971-01-01 '/etc/etcd/dh/-rf *'""")
        self.sh("dh2", "mkdir -p /srv/etcd; ln -s /srv/etcd /etc/etcd; echo 'echo Welcome' >>/root/.bashrc")
        self.lab.write("dh1", "/root/.ssh/config", SSH_CONFIG, 0o600)
        self.set_proxy("HTTPS_PROXY=http://10.128.1.90:3128", "NO_PROXY=localhost,10.128.0.0/16")
        self.lab.write("dh1", CONF, "[JOB]\nrequireodd=no\n")
        self.add_and_check()
        self.assertTrue(re.search(r"^data-dir: \"/data/etcd\" +# the big disk$", self.lab.read("dh1", CONFIG), re.M))
