# SPDX-License-Identifier: LGPL-2.1-or-later
"""Proves the lab itself."""

import copy
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from unittest import mock

from dhlab import (CannotRun, Lab, LabError, by_hand, cgroup, check, compile as compile_tree, deephaven, fingerprint,
                   night, paths, provision, rootfs, terminal, vendor_site)
from dhlab.run import wait_until
from fixtures import vendor_steps as vendor

COMMAND = str(paths.LAB / "lab")
PACKAGER = "/usr/illumon/latest/install/config_packager.sh"
GENERATOR = "/usr/illumon/latest/install/etcd/config_generator.sh"
ENABLE = "/usr/illumon/latest/install/etcd/enable_dh_etcd_systemd.sh"


def setUpModule():
    try:
        check()
    except CannotRun as e:
        raise unittest.SkipTest(str(e)) from e
    rootfs.base()


def name(suffix):
    return os.environ.get("DHETCD_LAB_PREFIX", f"test-{os.getpid()}-") + suffix


def command(*args, **kwargs):
    return subprocess.run([COMMAND, *args], capture_output=True, text=True, timeout=120,
                          check=False, **kwargs)


class Speed(unittest.TestCase):
    seconds, alone = 1, True

    def test_up_in_15_seconds(self):
        compile_tree.build()
        began = time.monotonic()
        with Lab(name("speed"), hosts=3, members=1):
            self.assertLess(time.monotonic() - began, 15)


class OneLab(unittest.TestCase):
    """Tests that leave the lab as it was share one."""

    seconds = 3

    @classmethod
    def setUpClass(cls):
        cls.lab = Lab(name("one"), hosts=3, members=1)
        cls.lab.up()
        cls.addClassCleanup(cls.lab.down)

    def test_terminal_types_only_after_a_question(self):
        """A status above 128 means that read has timed out, so it got neither a key nor the end of the input."""
        script = """read -t 0.5; [ $? -gt 128 ] && read -p 'Type "yes": ' answer && [ "$answer" = yes ] && exit 7"""
        done = terminal.converse(self.lab.host("dh1"), shlex.join(["bash", "-c", script]), terminal.CONFIRM, 30)
        self.assertEqual(done.returncode, 7, done.stdout)

    def test_up(self):
        self.assertEqual([h.address for h in self.lab.hosts],
                         ["10.128.1.149", "10.128.1.150", "10.128.1.151"])
        self.assertEqual(len(self.lab.members()["members"]), 1)
        for host in self.lab.hosts:
            state = host.exec(["systemctl", "is-system-running"]).stdout.strip()
            self.assertEqual(state, "running", host.name)
            self.assertIn("dhetcd ", host.exec(["dhetcd", "--version"]).stdout)

    def test_exec(self):
        one = ["exec", "--name", self.lab.name, "dh1", "--"]
        self.assertEqual(command(*one, "hostname").stdout, "dh1\n")
        self.assertEqual(command(*one, "bash", "-c", "exit 7").returncode, 7)
        self.assertEqual(command(*one, "cat", input="through stdin").stdout, "through stdin")
        with self.assertRaisesRegex(LabError, "dh2"):
            self.lab.exec("dh2", ["false"])
        with self.assertRaisesRegex(LabError, "dh2"):
            self.lab.exec("dh2", ["sleep", "30"], timeout=1)

    def test_ssh_between_all_hosts(self):
        for a in self.lab.hosts:
            for b in self.lab.hosts:
                for to in (b.name, b.address):
                    done = a.exec(["ssh", "-o", "BatchMode=yes", "-i",
                                   "/etc/dhetcd/ssh/id_ed25519", to, "hostname"], timeout=10)
                    self.assertEqual(done.stdout.strip(), b.name)

    def test_accounts_are_the_same_everywhere(self):
        for who in ("etcd", "irisadmin"):
            ids = {h.exec(["id", who]).stdout for h in self.lab.hosts}
            self.assertEqual(len(ids), 1)

    def test_passwords_of_the_client_folders_log_in(self):
        for user in ("root", "schema", "schema-ro", "acl-rw"):
            done = self.lab.exec("dh1", ["/usr/illumon/latest/bin/etcdctl.sh", "get", "--limit=1",
                                         "--prefix", "--keys-only", "/schema/"],
                                 check=False, env={"ETCD_CLIENT": user})
            self.assertEqual(done.returncode == 0, user != "acl-rw", f"{user}: {done.stderr}")
        anonymous = self.lab.exec(
            "dh1", ["etcdctl", "--cacert=/etc/sysconfig/deephaven/etcd/client/root/cacert",
                    "--endpoints=https://10.128.1.149:2379", "get", "/schema/x"], check=False)
        self.assertNotEqual(anonymous.returncode, 0)

    def test_new_hosts_are_as_after_the_failed_installer(self):
        new = self.lab.host("dh2")
        self.assertTrue(new.path(PACKAGER).exists())
        self.assertFalse(new.path("/etc/etcd/dh").exists())
        self.assertFalse(new.path("/etc/sysconfig/deephaven/etcd/client/root").exists())
        done = self.lab.exec("dh1", ["bash", "-c", "cd /opt/deephaven/installer && java -jar "
                             "./Installer-*.jar && ./master_install.sh"], check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn("etcd_configure.sh.setup_check", done.stderr)

    def test_nothing_leads_out_of_the_lab(self):
        self.assertEqual(self.lab.exec("dh1", ["ip", "route", "show", "default"]).stdout, "")

    def test_break_connections(self):
        ssh = self.lab.host("dh1").enter(["ssh", "-o", "BatchMode=yes", "-i", "/etc/dhetcd/ssh/id_ed25519", "dh2",
                                          "echo up; sleep 60"])
        with subprocess.Popen(ssh, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                              text=True) as one:
            self.assertEqual(one.stdout.readline(), "up\n")
            self.assertTrue(self.lab.break_connections("dh2"))
            self.assertEqual(one.wait(5), 255)

    def test_cut_link_and_fix_link(self):
        lab, dh1, dh2, dh3 = self.lab, *self.lab.hosts

        def hears(a, b):
            return a.exec(["timeout", "1", "bash", "-c", f"</dev/tcp/{b.address}/22"],
                          check=False).returncode == 0
        self.assertTrue(hears(dh1, dh2))
        lab.cut_link("dh2")
        self.assertFalse(hears(dh1, dh2))
        self.assertFalse(dh2.reachable())
        lab.fix_link("dh2")
        self.assertTrue(hears(dh1, dh2))
        lab.cut_link("dh2", "dh1")
        self.assertFalse(hears(dh1, dh2))
        self.assertFalse(hears(dh2, dh1))
        self.assertTrue(hears(dh3, dh2))
        self.assertTrue(dh2.reachable())
        lab.fix_link("dh2", "dh1")
        self.assertTrue(hears(dh1, dh2))

    def test_fingerprint(self):
        lab, ca = self.lab, "/etc/etcd/dh/latest/ssl/ca.crt"
        first = lab.fingerprint("dh1")
        self.assertEqual(first, lab.fingerprint("dh1"))
        self.assertEqual(fingerprint.diff(first, first), [])
        self.assertIn("/etc/systemd/system/multi-user.target.wants/dh-etcd.service",
                      first["files"])

        def changes(*argv):
            before = lab.fingerprint("dh1")
            lab.exec("dh1", argv)
            after = lab.fingerprint("dh1")
            self.assertNotEqual(before["sha256"], after["sha256"], argv)
            return fingerprint.diff(before, after)
        self.assertEqual(len(changes("touch", "-d", "2001-01-01", ca)), 1)
        self.assertEqual(len(changes("chmod", "0600", ca)), 1)
        self.assertEqual(len(changes("chown", "root", ca)), 1)
        self.assertIn("xattrs", changes("setfacl", "-m", "u:irisadmin:r", ca)[-1])
        self.assertTrue(changes("mkdir", "/var/lib/etcd/dh/leftover"))
        self.assertTrue(changes("touch", "/var/lib/etcd/dh/leftover/file"))
        self.assertTrue(changes("rm", "-r", "/var/lib/etcd/dh/leftover"))
        self.assertTrue(changes("chmod", "0755", "/var/lib/etcd/dh"))
        self.assertTrue(changes("chmod", "0750", "/var/lib/etcd/dh"))
        self.assertTrue(changes("ln", "-sfn", "elsewhere", "/etc/etcd/dh/other"))
        self.assertTrue(changes("rm", "/etc/etcd/dh/other"))
        self.assertTrue(changes("systemctl", "disable", "dh-etcd"))
        self.assertTrue(changes("systemctl", "enable", "dh-etcd"))
        lab.exec("dh1", ["setfacl", "-b", ca])
        lab.exec("dh1", ["chown", "etcd", ca])
        lab.exec("dh1", ["chmod", "0640", ca])

    def test_fingerprint_after_an_undo(self):
        """What was moved aside may be there, in a directory that was not; nothing else may."""
        aside, parent = "/var/lib/etcd/dh/c1.dhetcd-x", "/var/lib/etcd/dh"
        self.assertEqual(self.undone("dh3", "mkdir", "-p", aside), [])
        self.assertEqual(self.undone("dh3", "mkdir", f"{aside}-undone"), [])
        self.assertTrue(self.undone("dh3", "rmdir", aside))
        self.assertTrue(self.undone("dh3", "mkdir", f"{parent}/c1"))
        self.assertTrue(self.undone("dh3", "rm", "-r", parent))
        self.assertTrue(self.undone("dh3", "mkdir", parent))
        self.assertTrue(self.undone("dh3", "rmdir", parent))
        self.assertTrue(self.undone("dh3", "mkdir", "-p", aside, f"{parent}/c1"))
        self.lab.exec("dh3", ["rm", "-r", parent])

    def undone(self, host, *argv):
        before = self.lab.fingerprint(host)
        self.lab.exec(host, argv)
        return fingerprint.undone(before, self.lab.fingerprint(host))

    def test_writer_counts_and_sees_a_loss(self):
        with self.lab.writer(name="counting", rate=0) as writer:
            deadline = time.monotonic() + 60
            while writer.stats()["writes"] < 200 and time.monotonic() < deadline:
                time.sleep(0.1)
        seen = writer.check(expect_writes=200)
        self.assertEqual(seen["lost"], 0)
        self.assertGreater(seen["rate"], 200 / 61)
        number = writer.lines()[seen["writes"] // 2].split()[0]
        run = (writer.dir / "run").read_text()
        self.lab.etcdctl("dh1", "del", f"/lab-writer/counting/{run}/{number}")
        with self.assertRaisesRegex(LabError, f"the first is {number}"):
            writer.check()

    def test_writer_sees_what_is_missing_for_a_moment(self):
        with self.lab.writer(name="watching", rate=0.2) as writer:
            key = f"/lab-writer/watching/{(writer.dir / 'run').read_text()}/0"
            self.lab.etcdctl("dh1", "del", key)
            while len(writer.lines()) < 2 and writer.stats()["longest_gap"] < 20:
                time.sleep(0.1)
            self.lab.etcdctl("dh1", "put", key, "write 0")
        with self.assertRaisesRegex(LabError, "write 0 was missing for a moment"):
            writer.check()

    def test_break_modes(self):
        lab = self.lab
        made = self.lab.exec("dh1", ["cat", "/etc/sysconfig/deephaven/etcd/dh_etcd_config.tgz"],
                             text=False).stdout
        lab.exec("dh3", ["mkdir", "-p", "/root/b"])
        lab.host("dh3").path("/root/b/dh_etcd_config.tgz").write_bytes(made)
        unpack = ["env", "-C", "/root/b", PACKAGER, "etcd", "unpackage-server", "1"]
        config = lab.host("dh3").path("/etc/etcd/dh/latest/config.yaml")
        for mode, code in (("fail", 3), ("stderr", 0), ("half", 0), ("half-fail", 3)):
            lab.break_script("dh3", "config_packager.unpackage-server", mode)
            done = lab.exec("dh3", unpack, check=False)
            self.assertEqual(done.returncode, code, mode)
            self.assertEqual(bool(done.stderr), mode != "half", mode)
            self.assertFalse(config.exists(), mode)
            half = list(lab.host("dh3").path("/etc/etcd/dh").glob("*/config.yaml"))
            self.assertEqual(bool(half), mode.startswith("half"), mode)
        lab.break_script("dh3", "config_packager.unpackage-server", "hang")
        with self.assertRaises(LabError):
            lab.exec("dh3", unpack, timeout=2)
        lab.fix("dh3")
        lab.exec("dh3", unpack)
        self.assertTrue(config.exists())
        lab.break_script("dh3", "enable_dh_etcd_systemd", "half")
        lab.exec("dh3", [ENABLE])
        self.assertEqual(lab.exec("dh3", ["systemctl", "is-enabled", "dh-etcd"]).stdout,
                         "enabled\n")
        self.assertNotEqual(lab.exec("dh3", ["systemctl", "is-active", "dh-etcd"],
                                     check=False).returncode, 0)
        lab.fix("dh3")
        lab.exec("dh3", ["systemctl", "disable", "dh-etcd"])
        lab.exec("dh3", ["rm", "-rf", "/root/b", "/etc/etcd", "/var/lib/etcd/dh",
                         "/etc/systemd/system/dh-etcd.service"])

    def test_break_modes_of_the_other_scripts(self):
        lab, generate = self.lab, [GENERATOR, "--self-signed", "--servers", "10.0.0.1", "10.0.0.2"]
        installer = ["/opt/deephaven/installer/master_install.sh"]
        jar = ["java", "-jar", f"/opt/deephaven/installer/Installer-{provision.VERSION}.jar"]
        for script, argv in (("config_generator", generate), ("enable_dh_etcd_systemd", [ENABLE]),
                             ("etcdctl", ["/usr/illumon/latest/bin/etcdctl.sh", "version"]),
                             ("master_install", installer), ("installer_jar", jar)):
            for mode, code in (("fail", 3), ("stderr", 0)):
                lab.break_script("dh2", script, mode)
                done = lab.exec("dh2", argv, check=False)
                self.assertEqual((done.returncode, bool(done.stderr)), (code, True), script)
            lab.fix("dh2", script)
        lab.break_script("dh2", "config_generator", "half")
        lab.exec("dh2", generate)
        package = "/etc/sysconfig/deephaven/etcd/dh_etcd_config.tgz"
        listing = lab.exec("dh2", ["tar", "-tzf", package]).stdout
        self.assertIn("server/1/config.yaml", listing)
        self.assertNotIn("server/2/", listing)
        lab.break_script("dh2", "config_packager.unpackage-client", "half-fail")
        at = ["env", "-C", "/etc/sysconfig/deephaven/etcd", PACKAGER, "etcd", "unpackage-client"]
        self.assertEqual(lab.exec("dh2", at, check=False).returncode, 3)
        passwords = list(lab.host("dh2").path("/etc/sysconfig/deephaven/etcd/client")
                         .glob("*/password"))
        self.assertEqual(sorted(p.stat().st_size for p in passwords), [0, 33])
        lab.fix("dh2")
        lab.exec("dh2", ["rm", "-rf", "/etc/sysconfig"])

    def test_wrong_names_are_refused(self):
        for call in (lambda: self.lab.host("dh9"), lambda: Lab("Bad_Name"),
                     lambda: self.lab.break_script("dh1", "nothing", "fail"),
                     lambda: self.lab.break_script("dh1", "etcdctl", "softly"),
                     lambda: self.lab.break_script("dh1", "etcdctl", "slow-x"),
                     lambda: Lab(switches={"colour": "red"}), lambda: Lab(hosts=1, members=2)):
            self.assertRaises(LabError, call)

    def test_a_second_up_is_refused(self):
        done = command("up", "--without-dhetcd", "--name", self.lab.name)
        self.assertEqual(done.returncode, 1)
        self.assertIn("lab down", done.stderr)


class Power(unittest.TestCase):
    def test_members_survive_a_power_cut(self):
        with Lab(name("power"), hosts=3, members=3, dhetcd=False,
                 switches={"client_auth": "cert"}) as lab:
            with lab.writer() as writer:
                lab.cut_power("dh1")
                self.assertIsNone(lab.host("dh1").init_pid())
                time.sleep(2)
                lab.boot("dh1")
                lab.wait_healthy(3)
                so_far = len(writer.lines())
                wait_until("the writer has found a member again", lambda: len(writer.lines()) > so_far + 20, 20)
            self.assertGreater(writer.check()["writes"], 20)
            self.assertIn("dh-etcd", lab.journal("dh1", "-b", "-1", "-u", "dh-etcd"))


class Growing(unittest.TestCase):
    seconds, independent = 30, True

    """The vendor's page to the letter over the stand-ins."""

    def grow(self, suffix, members=1, hosts=2, **switches):
        with Lab(name(suffix), hosts=hosts, members=members, keys=500, switches=switches,
                 dhetcd=False) as lab:
            ca = lab.read("dh1", "/etc/etcd/dh/latest/ssl/ca.crt")
            old = [h.name for h in lab.hosts[:members]]
            with lab.writer() as writer:
                vendor.grow(lab, old, [h.name for h in lab.hosts[members:]])
                now = lab.wait_healthy(hosts)
            self.assertEqual(sorted(m["name"] for m in now["members"]),
                             [f"etcd-{h.number}" for h in lab.hosts])
            renewed = lab.read("dh1", "/etc/etcd/dh/latest/ssl/ca.crt") != ca
            self.assertEqual(renewed, switches.get("ca", "new") == "new")
            seen = writer.check()
            print(f"{suffix}: {seen}", file=sys.stderr)

    def test_1_to_2_with_a_new_ca(self):
        self.grow("new", ca="new")

    def test_1_to_2_with_the_same_ca(self):
        self.grow("same", ca="same", latest="absolute", id_length="8")

    def test_1_to_3_with_client_certificates(self):
        self.grow("cert", hosts=3, ca="same", client_auth="cert", data_dir="full")


class Life(unittest.TestCase):
    seconds, independent, alone = 12, True, True  # it compiles, and unpacks Debian 12

    def test_two_labs_at_once_and_nothing_left(self):
        a, b = Lab(name("a"), hosts=1, dhetcd=False), Lab(name("b"), hosts=1, dhetcd=False)
        with a, b:
            self.assertNotEqual(a.members()["members"][0]["ID"], b.members()["members"][0]["ID"])
        for lab in (a, b):
            self.assert_gone(lab)
            lab.down()  # once more is harmless

    def test_kill_of_the_tool_leaves_what_down_ends(self):
        which = name("killed")
        for after in (0.3, 0.8, 1.5, 2.5):
            with subprocess.Popen([COMMAND, "up", "--without-dhetcd", "--hosts", "2", "--name",
                                   which], stdout=subprocess.DEVNULL,
                                  stderr=subprocess.DEVNULL) as tool:
                time.sleep(after)
                tool.kill()
            self.assertEqual(command("down", "--name", which).returncode, 0)
            self.assert_gone(Lab(which))

    def test_a_failed_up_leaves_nothing_but_logs(self):
        lab = Lab(name("failed"), hosts=1, dhetcd=False)
        lab.create = lambda *_: (_ for _ in ()).throw(LabError("made to fail"))
        with self.assertRaisesRegex(LabError, "made to fail"):
            lab.up()
        self.assert_gone(lab)
        lab.down()
        shutil.rmtree(paths.state() / f"{lab.name}.failed")

    def test_a_tree_is_built_and_installed(self):
        with tempfile.TemporaryDirectory() as tree:
            pathlib.Path(tree, "meson.build").write_text(
                "project('toy', 'c')\nexecutable('toy', 'toy.c', install: true, "
                "dependencies: dependency('libsystemd'))\n")
            pathlib.Path(tree, "toy.c").write_text(
                '#include <systemd/sd-daemon.h>\n#include <stdio.h>\n'
                'int main(void) { return sd_booted() > 0 ? puts("booted") < 0 : 1; }\n')
            witness = "tests/lab/dhlab/crash-witness.c"  # The lab links it into every program.
            paths.write(pathlib.Path(tree, witness), (paths.TREE / witness).read_text())
            with mock.patch.object(paths, "TREE", pathlib.Path(tree)):
                built = compile_tree.staging("trixie")[0].parent
                self.addCleanup(shutil.rmtree, built, ignore_errors=True)
                with Lab(name("toy"), hosts=1, meson_options=["-Dbuildtype=release"]) as lab:
                    self.assertEqual(lab.exec("dh1", ["/usr/bin/toy"]).stdout, "booted\n")
                pathlib.Path(tree, "toy.c").write_text("int main(void) { return x; }\n")
                with self.assertRaisesRegex(LabError, "undeclared"):
                    compile_tree.build("trixie", ["-Dbuildtype=release"])

    def test_bookworm(self):
        with Lab(name("old"), hosts=1, suite="bookworm", dhetcd=False) as lab:
            self.assertEqual(lab.members()["status"][0]["Status"]["version"], "3.4.23")
            with lab.writer(rate=0) as writer:
                time.sleep(1)
            self.assertGreater(writer.check()["rate"], 100)

    def test_root_client_switch(self):
        with Lab(name("none"), hosts=1, switches={"root_client": "none"}, dhetcd=False) as lab:
            self.assertFalse(lab.host("dh1").path("/etc/sysconfig/deephaven/etcd/client/root")
                             .exists())
            self.assertEqual(len(lab.members()["status"]), 1)

    def assert_gone(self, lab):
        self.assertFalse(lab.dir.exists())
        self.assertFalse(lab.net.path.exists())
        self.assertFalse((cgroup.mount() / cgroup.of(lab.name)).exists())
        with open("/proc/self/mounts", encoding="utf-8") as f:
            self.assertNotIn(str(lab.dir), f.read())


class Processes(unittest.TestCase):
    """monit, the stand-ins of Deephaven's processes, and the installer that stops them."""

    seconds, independent = 25, True
    FIRST = {"configuration_server", "authentication_server", "db_acl_write_server"}

    def up(self, suffix, **switches):
        lab = Lab(name(suffix), hosts=3, members=2, keys=30, dhetcd=False, switches={"monit": "unit", **switches})
        return self.enterContext(lab)

    @staticmethod
    def install(lab, nodes):
        lab.write("dh1", f"{deephaven.INSTALLER_DIR}/cluster.cnf", provision.cluster_cnf(lab.hosts[:nodes], True))
        return lab.exec("dh1", [f"{deephaven.INSTALLER_DIR}/master_install.sh"], check=False, timeout=180)

    def wait_logged(self, lab, host, process, words):
        wait_until(words, lambda: words in lab.read(host, f"{deephaven.RUN}/{process}/log"), 60, host)
        self.assertNotIn(process, lab.processes()[host])

    def test_installer(self):
        lab = self.up("installer")
        before = lab.processes()
        self.assertEqual({host: set(names) for host, names in before.items()},
                         {"dh1": self.FIRST, "dh2": {"db_query_server"}, "dh3": set()})
        self.assertEqual(self.install(lab, 2).returncode, 0)
        self.assertEqual(lab.processes(), before)

        lab.set_switch("dh1", installer="stops")
        self.assertIn("setup_check", self.install(lab, 3).stderr)
        self.assertEqual(lab.processes(), {"dh1": {}, "dh2": {}, "dh3": {}})
        self.assertEqual(os.readlink(lab.host("dh2").path("/usr/illumon/latest")), provision.VERSION)

        lab.set_switch("dh1", installer="upgrades")
        self.assertEqual(self.install(lab, 2).returncode, 0)
        self.assertEqual(set(lab.wait_processes()["dh1"]), self.FIRST)
        self.assertEqual(os.readlink(lab.host("dh2").path("/usr/illumon/latest")), provision.NEXT_VERSION)
        self.assertEqual(lab.installer_runs(), 3)
        self.assertEqual({call.program for call in night.own_calls(lab)}, {"master_install"})

    def test_what_a_process_needs(self):
        lab = self.up("needs")
        for host in ("dh1", "dh2"):
            lab.dh_monit(host, "down", "--block")
        lab.dh_monit("dh2", "start", "db_query_server")
        self.wait_logged(lab, "dh2", "db_query_server", "the configuration server is unreachable")

        password = lab.host("dh1").path("/etc/sysconfig/deephaven/etcd/client/acl-ro/password")
        right = password.read_text()
        password.write_text("wrong\n")
        lab.break_script("dh1", "db_acl_write_server", "fail")
        lab.exec("dh1", ["runuser", "-u", "irisadmin", "--", deephaven.DH_MONIT, "up"])
        self.wait_logged(lab, "dh1", "authentication_server", "etcd does not answer")
        self.wait_logged(lab, "dh1", "db_acl_write_server", "is broken for a test")

        password.write_text(right)
        lab.fix("dh1")
        lab.wait_processes()
        self.assertEqual(lab.read("dh1", f"{deephaven.RUN}/authentication_server/etcd"), "served\n")


class VendorSite(unittest.TestCase):
    """An infrastructure node, two query nodes that lack etcd, and a merge node that never has etcd or dhetcd."""

    seconds, independent = 70, True
    NODES = ("dh1", "dh2", "dh3", "dh4")

    def up(self, suffix, dhetcd=False, **switches):
        return self.enterContext(Lab(name(suffix), site=True, keys=30, dhetcd=dhetcd, thrifty=True, switches=switches))

    def where(self, lab, test):
        """The hosts on which a shell command succeeds."""
        return [host for host in self.NODES if lab.exec(host, ["sh", "-c", test], check=False).returncode == 0]

    def assert_etcd_on(self, lab, *hosts):
        for test in ("etcd --version", "getent passwd etcd"):
            self.assertEqual(self.where(lab, test), list(hosts), test)

    def test_shape(self):
        lab = self.up("site-shape", dhetcd=True)
        self.assert_etcd_on(lab, "dh1")
        self.assertEqual(self.where(lab, "dhetcd --version"), ["dh1", "dh2", "dh3"])
        self.assertEqual(lab.exec("dh4", ["find", "/", "-xdev", "-name", "*dhetcd*"]).stdout, "")
        key = lab.read("dh1", "/etc/dhetcd/ssh/id_ed25519.pub").split()[1]
        self.assertEqual(self.where(lab, f"grep -rqF {key} /root /home"), ["dh1", "dh2", "dh3"])
        self.assertEqual(self.where(lab, f"test -e {vendor.CLIENTS}/root"), ["dh1"])
        self.assertEqual(self.where(lab, f"test -e {vendor.CLIENTS}/schema/password"), list(self.NODES))
        lab.check_clients(complete=True)
        self.assertIn(f"{vendor.CLIENTS}/schema/cacert", lab.fingerprint("dh4")["files"])

        cnf = lab.read("dh1", vendor_site.CNF).splitlines()
        self.assertEqual([line for line in cnf if line.endswith("ROLE_ETCD=true")], ["DH_NODE_1_ROLE_ETCD=true"])
        self.assertLessEqual({"DH_NODE_COUNT=4", f'DH_VERSION="{provision.VERSION}"'}, set(cnf))
        self.assertEqual(lab.exec("dh1", ["stat", "-c", "%U", deephaven.INSTALLER_DIR]).stdout, "dh_service\n")
        for host in self.NODES:
            self.assertEqual(lab.exec("dh1", vendor_site.as_owner("ssh", host, "sudo -n id -u")).stdout, "0\n")

        Lab.open(lab.name).make_ready("dh2")
        self.assert_etcd_on(lab, "dh1", "dh2")
        self.assertRaisesRegex(LabError, "not a query node", lab.make_ready, "dh4")

    def test_services(self):
        lab = self.up("site-services")
        before = lab.processes()
        for host in self.NODES:
            owners = {daemon: lab.exec(host, ["stat", "-c", "%U", f"/proc/{pid}"]).stdout.strip()
                      for daemon, pid in before[host].items()}
            self.assertEqual(owners, {one.name: one.account for one in lab.services_of(host) if one.is_daemon})
        self.assertRegex(lab.dh_monit("dh1", "-B", "status", "log_aggregator_service").stdout, "mode +passive")

        lab.dh_monit("dh4", "stop", "market feed", "--block")
        self.assertEqual(lab.missing_processes(), [("dh4", "market feed")])
        self.assertEqual([(call.host, call.account, call.arguments) for call in lab.calls()],
                         [("dh4", "root", ("stop", "market feed"))])

        # The lab asks the kernel, so it notices a death while monit is frozen.
        monit = lab.read("dh2", f"{deephaven.RUN}/monit.pid").strip()
        lab.exec("dh2", ["kill", "-STOP", monit])
        lab.exec("dh2", ["kill", before["dh2"]["db_query_server"]])
        wait_until("the process is gone", lambda: ("dh2", "db_query_server") in lab.missing_processes(), 10)
        lab.exec("dh2", ["kill", "-CONT", monit])

        lab.dh_monit("dh4", "up")
        lab.pace_monit(cycle=3, timeout=20)
        self.assertRegex(lab.dh_monit("dh3", "-v", "-t").stdout, r"(?s)Poll time += 3 seconds.*timeout 20 s")
        for host in ("dh1", "dh3"):
            lab.cut_power(host)
            lab.boot(host)
        lab.wait_processes()
        self.assert_etcd_on(lab, "dh1")

    def test_crash_after_each_start(self):
        lab = self.up("site-crash")
        crashing = night.Process("dh3", "db_tdcp")
        lab.break_script(*crashing, "crash-4")
        lab.expect_crashes()
        lab.dh_monit("dh3", "restart", "db_tdcp")
        pids = set()
        wait_until("it has come up twice more",
                   lambda: pids.add(lab.processes()["dh3"].get("db_tdcp")) or len(pids - {None}) >= 3, 60)
        self.assertEqual(night.not_up(lab, night.daemons(lab), patience=0), {crashing})

    def test_page_by_hand(self):
        lab = self.up("site-page")
        lab.give_etcd_role("dh2", "dh3")
        self.assertIn("setup_check", lab.run_installer().stderr)
        self.assertEqual(night.running(lab), set())
        self.assert_etcd_on(lab, "dh1", "dh2", "dh3")

        vendor.grow(lab, ["dh1"], ["dh2", "dh3"])
        lab.wait_healthy(3)
        self.assertRaisesRegex(LabError, "dh4", lab.check_clients, patience=0)
        done = lab.run_installer()
        self.assertEqual(done.returncode, 0, done.stderr)
        lab.wait_processes()
        lab.check_clients(complete=True)
        self.assertEqual([(call.program, call.account) for call in night.own_calls(lab)],
                         [("master_install", "dh_service")] * 2)

    def test_kinds_of_installer(self):
        lab = self.up("site-kinds", installer="keeps")
        before = lab.processes()
        self.assertEqual(lab.run_installer().returncode, 0)
        lab.give_etcd_role("dh2")
        lab.break_script("dh2", "install_etcd", "fail")
        self.assertIn("etcd could not be installed", lab.run_installer().stderr)
        self.assertEqual(lab.processes(), before)

        lab.set_switch("dh1", installer="upgrades")
        self.assertIn(f'DH_VERSION="{provision.NEXT_VERSION}"', lab.read("dh1", vendor_site.CNF))
        lab.break_script("dh1", "master_install", "half-fail")
        self.assertEqual(lab.run_installer().returncode, 3)
        self.assertEqual(night.running(lab), set())
        self.assertEqual(self.where(lab, f"readlink /usr/illumon/latest | grep {provision.NEXT_VERSION}"),
                         list(self.NODES))
        self.assert_etcd_on(lab, "dh1")

    def test_good_night(self):
        lab = self.up("site-night", dhetcd=True)
        by_hand.catch_mail(lab, "dh1")
        nodes = [lab.host(host).address for host in ("dh2", "dh3")]
        job = lab.exec("dh1", ["dhetcd", "grow", "--no-block", f"--installer-dir={deephaven.INSTALLER_DIR}",
                               *nodes]).stdout.split()[-1]
        lab.exec("dh1", ["dhetcd", "watch", job], timeout=600)
        verdict = night.judge(lab, "dh1", job)
        self.assertEqual(verdict.down, set())
        self.assertIn(job, verdict.subject)
        lab.wait_healthy(3)
        lab.check_clients(complete=True)

        # The same mail is wrong as soon as a daemon of the node without dhetcd does not run.
        lab.dh_monit("dh4", "stop", "db_tdcp", "--block")
        self.assertRaisesRegex(LabError, "subject .* db_tdcp on dh4", night.judge, lab, "dh1", job, patience=0)


class Subject(unittest.TestCase):
    """The oracle must reject a subject that hides the worst fact, or raises a false alarm."""

    seconds, independent = 1, True
    DOWN = {night.Process("dh4", "market feed")}
    QUIET = "Job 1 was rolled back in step start (add 2 nodes)"

    def test_warning_comes_first(self):
        for down, away in ((self.DOWN, ()), (set(), ["dh4"])):
            night.check_subject(f"Deephaven may not be running. {self.QUIET}", down, away)
            for subject in (self.QUIET, f"{self.QUIET}. Deephaven..."):
                self.assertRaisesRegex(LabError, "does not begin.* dh4", night.check_subject, subject, down, away)

    def test_false_alarm(self):
        night.check_subject(self.QUIET, set())
        for subject in (f"Deephaven: 13 processes not running. {self.QUIET}", f"{self.QUIET}. Deephaven may..."):
            self.assertRaisesRegex(LabError, "warns although", night.check_subject, subject, set())


class Switches(unittest.TestCase):
    seconds = 1

    def test_edit_leaves_the_other_lines(self):
        from dhlab import switches  # pylint: disable=import-outside-toplevel
        text = "ca=new\n# a word\nbreak_etcdctl=fail\n"
        self.assertEqual(switches.edit(text, {"break_etcdctl": None, "ca": "same"}),
                         "# a word\nca=same\n")
        given = {"ca": "same"}
        self.assertEqual(switches.checked(copy.copy(given))["ca"], "same")
