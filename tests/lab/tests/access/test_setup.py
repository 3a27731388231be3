# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd setup, on hosts where root cannot log in and an operator has sudo; and the access of a host that leaves."""

import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import time
import unittest

from dhlab import extras, paths, provision, releases, run
from fixtures import repositories
from fixtures.first_page import FIRST_PAGE, first_commands
from fixtures.setup import DROPIN, IDENTITY, KEYS, SetupCase
from support import FOUND, REFUSED, SUCCEEDED, USAGE, address

INSTALLER = "/opt/deephaven/installer"

# The vendor's installer works as this account, with a key that is in its home. The lab's installer reads etcd's
# files without sudo, and needs the group for that.
SERVICE_USER = """
useradd --create-home --shell /bin/bash --groups irisadmin dh_service
echo 'dh_service ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/dh_service
install -d -o dh_service -m 700 ~dh_service/.ssh
install -o dh_service -m 600 /etc/dhetcd/ssh/id_ed25519 /root/.ssh/authorized_keys ~dh_service/.ssh
install -o dh_service -m 600 /etc/ssh/ssh_known_hosts ~dh_service/.ssh/known_hosts
"""


@unittest.skipUnless(shutil.which("dh"), "debhelper is not here")
class FiveCommands(SetupCase):
    """Types the commands of getting-started.md, in their form for Ubuntu and with an earlier scheduled time. The lab
    has already built the package, so the first command is left to tests/lab/vendor-systems."""

    seconds = 180
    packages = ("present",)
    lab_options = {"hosts": 3, "members": 1, "keys": 100, "dhetcd": False, "switches": {"monit": "unit"}}

    def read_commands(self):
        self.page = FIRST_PAGE.read_text()
        build, *others = first_commands("deb")
        self.assertEqual(build, "contrib/build-package")
        return others

    def check_result(self, journal, cluster, doctor):
        """The page and the mail name the same shell for their commands."""
        shell = re.search(r"in a root shell \(`(.*?)`\)", self.page)[1]
        self.assertIn(f"in a root shell ({shell})", self.mailed("dh1"))
        job = self.newest_job()["job"]
        self.assertIn("The original tarball", self.type(f"{shell} dhetcd show {job}"))
        said = self.type(f"{shell} {journal}")
        self.assertIn("--no-pager", journal)  # a pager would cut each line before the name of who asked
        for words in ("alice", f"Job {job} is done"):
            self.assertIn(words, said)
        self.assertNotIn("Failed to start", said)
        last_line = re.search(r"(?m)^3 of 3 voters.*", self.page)[0]
        self.assertIn(last_line, self.type(f"{shell} {cluster}").strip().splitlines()[-1])
        self.assertIn("No problems found", self.type(f"{shell} {doctor}"))
        said = self.type(f"sudo dhetcd show {job}")
        self.assertIn("succeeded", said)
        self.assertNotIn("--More--", said)  # the host has no less, and more would offer a shell under sudo

    def test_from_nothing_to_the_mail(self):
        install, setup, plan, rehearse, start, schedule, *checks = self.read_commands()
        self.lab.all(lambda host: host.exec(["sh", "-ec", SERVICE_USER]))
        self.prepare()
        self.lab.all(lambda host: host.exec(["rm", "-r", "/etc/dhetcd"]))
        self.sh("dh3", "echo 'Defaults requiretty, use_pty' >/etc/sudoers.d/tty")
        cnf = "DH_SSH_USER=dh_service\n" + provision.cluster_cnf(self.lab.hosts[:1], generated=True)
        for path in (f"{INSTALLER}/cluster.cnf", "/etc/sysconfig/deephaven/cluster.cnf"):
            self.lab.write("dh1", path, cnf)
        self.sh("dh1", f"chown -R dh_service: {INSTALLER}")
        deb = releases.present_package()
        version = run.run(["dpkg-deb", "-f", deb, "Version"]).stdout.strip()
        shutil.copy(deb, self.lab.host("dh1").path("/home/alice") / f"dhetcd_{version}_amd64.deb")

        self.type(install)
        self.assertIn(f"{address(2)}: dhetcd is not installed. Name the .deb", self.type("dhetcd setup dh2", REFUSED))
        said = self.type(setup)
        self.assertIn("Afterwards: 3 voting members.", said)
        self.assertIn("that outage is not included", said)
        self.assertEqual(said.count("Password for sudo"), 1)
        self.assertLessEqual(sum(len(line.rstrip()) // 80 + 1 for line in said.splitlines()), 44)
        self.assertEqual(re.findall(r"(?m)^  (sudo .*)", said), [rehearse, schedule, start])
        self.assertIn(f"\n$ {start}\n", (paths.TREE / "README.md").read_text())
        self.assertIn("Afterwards: 3 voting members.", self.type(plan))
        self.assertIn("rehearsal passed", self.type(rehearse))
        self.assertRegex(self.type(schedule), "(?s)The installer reinstalls the current version.*Next: Sat .* 02:00")
        self.type(re.search(r"`([^`]*dhetcd unschedule [^`]*)`", self.page)[1])
        soon = schedule.replace("Sat 02:00'", "'\"$(date -d '+30 sec' '+%a %T')\"")
        self.type(soon.replace("05:00", "$(date -d '+3 hours' +%R)"))

        self.wait("the mail of the night arrives", lambda: "through dhetcd-scheduled@" in self.mailed("dh1"), 300)
        self.assertRegex(self.mailed("dh1"), r"To: ops@example.com\nSubject: dh1: Job \w+ is done \(add 2 nodes")
        self.assertEqual(self.newest_job()["state"], "succeeded", self.mailed("dh1"))
        self.assertIn("Installation complete", self.lab.journal("dh1", "-o", "cat"))
        self.assert_voters(3)
        self.lab.check_clients(complete=True)
        self.check_result(*checks)
        self.type(start)
        self.assertIn("already in the etcd cluster", self.newest_job()["text"])
        self.assertIn("already set up", self.type(setup))
        self.assertIn("The access is revoked.", self.type("dhetcd setup --remove --all"))
        self.assertEqual(self.sh("dh2", "find /tmp /var/tmp /home -name 'dhetcd*.deb'").stdout, "")


@unittest.skipUnless(shutil.which("dh") and shutil.which("rpmbuild"), "debhelper or rpmbuild is not here")
class SetupPackages(SetupCase):
    """dh2 has dnf, and dh3 only rpm. Their RPM has the scripts of the real one, and the files of the Debian package.
    Of the libraries it requires only inih."""

    seconds = 150
    packages = ("present", "2.1.0")
    lab_options = {"hosts": 4, "members": 1, "keys": 100, "dhetcd": False}

    def build_rpm(self, deb, folder):
        spec = (paths.TREE / "contrib/packaging/dhetcd.spec").read_text()
        head = re.sub(r"(?m)^((Build)?Requires|Recommends|Source0):.*\n", "", spec[:spec.index("%prep")])
        scripts = spec[spec.index("%pre\n"):spec.index("%files")]
        (folder / "spec").write_text(f"AutoReqProv: no\nProvides: /bin/sh\nRequires: {repositories.INIH}\n{head}"
                                     f"%install\ndpkg-deb -x {deb} %buildroot\n{scripts}%files\n/etc/*\n/usr/*\n")
        version = run.run(["dpkg-deb", "-f", deb, "Version"]).stdout.strip()
        macros = (f"_topdir {folder}", f"dhetcd_version {version}", "__os_install_post %nil", "debug_package %nil")
        run.run(["rpmbuild", "-bb", *(f"--define={macro}" for macro in macros), folder / "spec"], timeout=120)
        return next(folder.glob("RPMS/*/dhetcd-*.rpm"))

    def upgrade_a_release(self):
        releases.install(self.lab.host("dh4"), releases.package("2.1.0"))
        self.assertIn("its dhetcd is older", self.dhetcd("setup", "--yes", "dh4").stderr)
        self.assertIn("it needs a .deb package", self.dhetcd("setup", "--package=/root/x.rpm", "dh4").stderr)
        self.sh("dh1", "head -c 200000 /root/dhetcd.deb >/root/half.deb")
        self.assertRegex(self.dhetcd("setup", "--yes", "--package=/root/half.deb", "dh4").stderr,
                         rf"{address(4)}: the installation of the package failed|half.deb is damaged")
        done = self.dhetcd("setup", "--yes", "--package=/root/dhetcd.deb", "dh4")
        self.assertEqual(done.returncode, SUCCEEDED, done.stderr)

    def lacks_inih(self):
        """dh2 is a Rocky 8 without EPEL, and one of its repositories does not answer."""
        for host in ("dh2", "dh3"):
            repositories.become(self.lab.host(host), "Rocky 8")
        repositories.add_silent(self.lab.host("dh2"), timeout=1)
        done = self.dhetcd("setup", "--yes", "--package=/root/x.rpm", "dh2")
        self.assertEqual(done.returncode, REFUSED, done.stderr)
        self.assertRegex(done.stderr, r"(?s)lacks inih \(in EPEL\).*dnf install -y https://\S+/epel-release-latest-8")
        self.assertIn("Ignoring repositories: silent", done.stderr)

        repositories.become(self.lab.host("dh3"), "Rocky 9")
        done = self.dhetcd("setup", "--yes", "--package=/root/x.rpm", "dh3")
        self.assertIn("lacks inih (in BaseOS or AppStream).", done.stderr)
        self.assertNotIn("EPEL", done.stderr)

    def test_rpm_and_upgrade_as_root(self):
        deb = releases.present_package()
        with tempfile.TemporaryDirectory() as folder:
            shutil.copy(self.build_rpm(deb, pathlib.Path(folder)), self.lab.host("dh1").path("/root") / "x.rpm")
        self.lab.all(lambda host: host.exec(["sh", "-ec", "mv /etc/dhetcd/ssh/id_* /root/.ssh; rm -r /etc/dhetcd"]))
        for host in ("dh1", "dh3"):
            extras.install(self.lab.host(host), "rpm")
        repositories.install_dnf(self.lab.host("dh2"))
        releases.install(self.lab.host("dh1"), deb)
        self.upgrade_a_release()
        self.lacks_inih()

        inih = {"inih": [repositories.INIH]}
        repositories.publish(self.lab.host("dh2"), "epel", inih)
        repositories.install(self.lab.host("dh3"), inih)
        done = self.dhetcd("setup", "--yes", "--package=/root/x.rpm", "dh2", "dh3")
        self.assertEqual(done.returncode, SUCCEEDED, done.stderr)
        self.assertIn("Afterwards: 3 voting members.", done.stdout)
        self.assertIn("dhetcd", self.sh("dh2", "cat /var/log/dnf.rpm.log").stdout)
        self.assertIn("dhetcd-", self.sh("dh3", "rpm -q dhetcd").stdout)


class Setup(SetupCase):
    seconds = 120
    lab_options = {"hosts": 4, "members": 1, "keys": 100, "switches": {"ca": "same"}}
    COMMAND = "dhetcd setup --mail=ops@example.com --nights dh2 dh3"
    FOREIGN = "# of the site\r\nssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIE7Wk1DMhWXpBhCzCrZDX7FqQNXsDBLYXpjTPpAkSmFV a key"

    def refusals(self):
        before = self.files()
        for words in (["--mail=a b"], ["--mail="], ["--remove"], ["--", "-oProxyCommand=x@dh2"], ["10.128.1"]):
            self.assertEqual(self.dhetcd("setup", *words).returncode, USAGE, words)
        self.assertIn("neither a Debian package nor an RPM", self.dhetcd("setup", "--package=/etc/hosts").stderr)
        self.assertIn(f"{address(2)}: the ssh login failed", self.dhetcd("setup", "--yes", "dh2").stderr)
        said = self.type(self.COMMAND, REFUSED, {r"Password for sudo on .*: $": ""})
        self.assertIn("On this host: sudo needs a password", said)
        self.assertIn("Nothing was changed", self.type(self.COMMAND, REFUSED, {r'Type "yes": $': "no"}))
        self.assertEqual(self.files(), before)

    def sshd_refuses_the_account(self):
        self.sh("dh3", "echo 'AllowUsers alice' >/etc/ssh/sshd_config.d/01-allow.conf; systemctl reload ssh")
        said = self.type(self.COMMAND, REFUSED)
        self.assertIn(f"{address(1)} cannot log in to {address(3)}", said)
        self.assertIn("not listed in AllowUsers", said)
        self.assertFalse(self.lab.host("dh1").path(DROPIN).exists())
        self.sh("dh3", "rm /etc/ssh/sshd_config.d/01-allow.conf; systemctl restart ssh")

    def check_result(self):
        self.assertTrue(self.lab.host("dh2").path(KEYS).read_bytes().startswith(self.FOREIGN.encode() + b"\n"))
        self.assertEqual(len({self.lab.read(f"dh{n}", IDENTITY) for n in (1, 2, 3)}), 3)
        self.assertIn(f'restrict,command="systemd-stdio-bridge",from="{address(2)},10.128.1.200" ',
                      self.lab.read("dh1", KEYS))
        self.assertTrue(self.logs_in("dh2", 1))
        self.lab.write("dh3", "/root/stolen", self.lab.read("dh2", IDENTITY), 0o600)
        self.assertFalse(self.logs_in("dh3", 1, "/root/stolen"))

        self.assertRegex(self.dhetcd("config", host="dh2").stdout, r"(?s)KeepJobs=7 .*KeepDays=30 ")
        self.assertEqual(self.lab.read("dh2", "/etc/dhetcd/notify.conf"), "# ours\nMAIL_TO=ops@example.com\n")
        self.sh("dh2", "systemctl is-active dhetcd-backup.timer; systemctl start dhetcd-doctor dhetcd-backup")
        self.assertNotIn("ops@example.com", self.mailed("dh2"))
        self.assertEqual(self.findings(), [("key-of-new-node", f"dhetcd setup --remove {address(n)}") for n in (2, 3)])

    def test_as_an_operator(self):
        self.prepare()
        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/50-site.conf", "[job]\nKeepJobs=5\nKeepDays=30\n")
        self.lab.write("dh2", "/etc/dhetcd/dhetcd.conf.d/50-own.conf", "[job]\nKeepJobs=7\n")
        self.lab.write("dh2", "/etc/dhetcd/notify.conf", "# ours\nMAIL_TO=root\n")
        self.lab.write("dh2", KEYS, self.FOREIGN)
        self.sh("dh2", "ip addr add 10.128.1.200/32 dev host0; ip route add 10.128.1.128/25 dev host0 src 10.128.1.200")
        self.sh("dh3", "echo 'Defaults requiretty, use_pty' >/etc/sudoers.d/tty")
        self.refusals()
        self.sshd_refuses_the_account()
        self.assertIn("Afterwards: 3 voting members.", self.type(f"sudo {self.COMMAND}"))
        self.check_result()

        before = self.files()
        self.assertIn("already set up", self.type(self.COMMAND))
        self.assertEqual(self.files(), before)

        # The nodes that wait get to know one that is set up later. Only alice's ~/.ssh/config names its key.
        self.sh("dh1", "cd ~alice/.ssh; ssh-keygen -q -N '' -f other; chown alice other; "
                "printf 'Host dh4\\nIdentityFile ~/.ssh/other\\n' >config")
        self.lab.host("dh4").path("/home/alice/.ssh/authorized_keys").write_text(
            self.lab.read("dh1", "/home/alice/.ssh/other.pub"))
        self.type("dhetcd setup --yes alice@dh4")
        for n in (1, 2, 3, 4):
            self.assertEqual(self.accepted(f"dh{n}"), [address(other) for other in (1, 2, 3, 4) if other != n])
        self.assertIn("MAIL_TO=ops@example.com", self.lab.read("dh4", "/etc/dhetcd/notify.conf"))
        self.type("dhetcd setup --remove dh4")
        self.assertEqual([self.logs_in("dh4", n) for n in (1, 3)], [False, False])
        self.assertIn("is a member", self.type("dhetcd setup --remove dh1", REFUSED))


class InterruptedSetup(SetupCase):
    """The site was set up by hand, with root's own key. That login must work until the new one does."""

    seconds = 90
    lab_options = {"hosts": 3, "members": 2, "keys": 100, "switches": {"ca": "same"}}

    def test_killed_after_each_change(self):
        for host in self.lab.hosts:
            self.sh(host.name, "mv /etc/dhetcd/ssh/id_ed25519 /root/.ssh")
        roots = self.lab.read("dh2", "/root/.ssh/authorized_keys")
        changes = (IDENTITY + ".pub", KEYS, DROPIN)
        for path, host in ((path, host) for path in changes for host in ("dh1", "dh2", "dh3")):
            if self.lab.host(host).path(path).exists():
                continue
            argv = ["sh", "-c", "echo $$ >/run/setup.pid; exec dhetcd setup --yes dh3"]
            with subprocess.Popen(self.lab.host("dh1").enter(argv, 120), stdin=subprocess.DEVNULL) as setup:
                while not self.lab.host(host).path(path).exists():
                    self.assertIsNone(setup.poll())
                    time.sleep(0.002)
                self.sh("dh1", "kill -KILL $(cat /run/setup.pid)", check=False)
            for each in self.lab.hosts:
                self.wait("the login ends", lambda: self.sh(each.name, "pgrep -f '[@]dhetcd-done'", False).returncode)
            for member in ("dh1", "dh2"):
                done = self.dhetcd("plan", "--quiet", address(3), host=member)
                self.assertEqual(done.returncode, SUCCEEDED, f"{path} on {host}: {done.stderr}")

        self.assertEqual(self.dhetcd("setup", "--yes", "dh3").returncode, SUCCEEDED)
        self.assertEqual(self.lab.read("dh2", "/root/.ssh/authorized_keys"), roots)
        self.assertEqual(self.accepted("dh3"), [address(1), address(2)])


class LeavingHosts(SetupCase):
    seconds = 180
    lab_options = {"hosts": 4, "members": 3, "keys": 100, "switches": {"ca": "same"}}
    PREPARE_REMOVAL = ["/usr/libexec/dhetcd/prepare-removal"]

    def succeeds(self, *argv, host="dh1"):
        done = self.dhetcd(*argv, host=host)
        print(f"{host}# dhetcd {shlex.join(argv)}\n{done.stderr[-1500:]}")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def replace_dead_member(self):
        """Setup goes on without it, and it hears of its order although it has lost its key."""
        self.lab.cut_power("dh3")
        self.assertIn(f"{address(3)}: it was left out", self.dhetcd("setup", "--yes").stderr)
        self.assertIn(f"dhetcd replace --installer-dir='/opt/deephaven/installer' {address(3)} {address(4)}\n",
                      self.succeeds("setup", "--yes", "--nights", "dh4"))
        self.assertIn(f"The ssh key of {address(3)} was revoked", self.succeeds("replace", "--yes", "dh3", "dh4"))
        self.assertEqual(self.accepted("dh2"), [address(1), address(4)])

        self.wait("dh1 waits for it", lambda: not self.lab.host("dh1").path("/run/dhetcd/in-line").exists())
        refused = self.lab.exec("dh1", self.PREPARE_REMOVAL, check=False)
        self.assertIn(f"dhetcd abandon {address(3)}", refused.stderr)

        self.lab.boot("dh3", wait=False)
        self.wait("dh3 accepts logins", self.lab.host("dh3").reachable)
        self.assertFalse(self.logs_in("dh3", 1))
        self.succeeds("recover", "--all")
        self.wait("its data is set aside", lambda: self.sh("dh3", "ls -d /var/lib/etcd/dh/*.dhetcd-*", False).stdout)
        self.wait("dh3 is unlocked", lambda: not self.lab.host("dh3").path("/var/lib/dhetcd/host/lock.json").exists())
        self.sh("dh3", "rm -f /run/dhetcd/in-line")
        said = self.lab.exec("dh3", self.PREPARE_REMOVAL).stderr
        self.assertRegex(said, r"copies of etcd's data stay.*\n  /var/lib/etcd/dh/\S+\.dhetcd-")
        self.removal_before_the_order()

    def removal_before_the_order(self):
        """A host knows that it was left out, and has not followed its order yet. That lasts only a moment, so a script
        gives the helper's answer. Only dh1 has an etcd that runs."""
        script = (f"cp {self.PREPARE_REMOVAL[0]} /root; cd /root; rm -f /run/dhetcd/in-line; mkdir -p /run/dhetcd; "
                  "printf '#!/bin/sh\\n[ $1 != awaited ] || echo self\\n' >dhetcd-setup; chmod +x dhetcd-setup; "
                  "./prepare-removal")
        self.assertIn("its etcd is still running or enabled", self.sh("dh1", script, False).stderr)
        self.sh("dh3", script)

    def test_remove_and_replace(self):
        # Root's own ssh has no key at first. The members are left out, so dh1 goes on with the login that they accept.
        self.sh("dh1", "rm /root/.ssh/config")
        done = self.dhetcd("setup", "--yes")
        self.assertEqual(done.returncode, REFUSED)
        self.assertIn("It keeps its earlier login", done.stderr)
        self.succeeds("plan", "--quiet", "dh4")

        self.sh("dh1", "cp -p /etc/dhetcd/ssh/id_ed25519 /root/.ssh")
        self.succeeds("setup", "--yes", "--nights")
        self.replace_dead_member()
        self.assertEqual(self.findings(), [])

        # A living member leaves for good. Its key comes back on one host, as from an image.
        keys = self.lab.read("dh2", KEYS)
        self.succeeds("remove", "--yes", "dh4")
        self.assertEqual([self.logs_in("dh4", n) for n in (1, 2)], [False, False])
        self.assertIn("cannot be rolled back", self.dhetcd("rollback", "--yes", self.newest_job()["job"]).stderr)
        self.lab.host("dh2").path(KEYS).write_text(keys)
        self.assertEqual(self.findings(), [("key-of-former-member", f"dhetcd setup --remove {address(4)}")])
        self.assertEqual(self.dhetcd("doctor").returncode, FOUND)
        self.succeeds("setup", "--remove", "--yes", address(4))
        self.assertEqual(self.findings(), [])

        # Set up again, it is a new node. It keeps its key when the addition is undone.
        self.succeeds("setup", "--yes", "dh4")
        self.assertEqual([found for found, _ in self.findings()], ["key-of-new-node"])
        self.succeeds("add", "dh4")
        said = self.succeeds("rollback", "--yes", self.newest_job()["job"])
        self.assertIn(f"dhetcd setup --remove {address(4)}", said)
        self.assertTrue(self.logs_in("dh4", 1))


class KeyOnAWaitingNode(SetupCase):
    """A removal does not talk to a node that waits for its addition, so the key there is left to do."""

    seconds = 40
    lab_options = {"hosts": 3, "members": 2, "keys": 100, "switches": {"ca": "same"}}

    def test_left_to_do(self):
        self.sh("dh1", "cp -p /etc/dhetcd/ssh/id_ed25519 /root/.ssh; dhetcd setup --yes dh3")
        said = self.sh("dh1", "dhetcd remove --yes dh2 2>&1").stdout
        advice = re.search(rf"which {address(3)} may still accept: (.*)", said)
        self.assertTrue(advice, said)
        self.assertEqual([self.logs_in("dh2", n) for n in (1, 3)], [False, True])
        self.sh("dh1", f"{advice[1]} --yes")
        self.assertFalse(self.logs_in("dh2", 3))
