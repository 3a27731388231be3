# SPDX-License-Identifier: LGPL-2.1-or-later
"""The vendor's page, steps 1, 2 and 8: cluster.cnf, the installer and its outcomes."""

import json
import shlex

from fixtures.installer_files import CNF, DIR, INSTALLED, cnf
from support import BUSY, CONF, REFUSED, ROLLED_BACK, USAGE, LabCase, address, members, prepare_operators, states

SLOW_TO_END = """#!/bin/sh
trap 'trap "" TERM; sleep 3; echo the last line; exit 0' TERM
echo line 1
echo line 2
while :; do sleep 1; done
"""


class InstallerCase(LabCase):
    def units(self, pattern):
        return self.lab.exec("dh1", ["systemctl", "list-units", "--all", "--plain", "--no-legend", pattern]).stdout

    def wait_program(self, job):
        """The installer runs; nothing but its lines is shown of that before."""
        self.wait("the installer runs", lambda: "activating" in self.units(f"dhetcd-installer-{job}-master-install*"))

    def without_deephaven(self, host):
        """Returns the function that gives it back."""
        packager = "/usr/illumon/latest/install/config_packager.sh"
        self.lab.exec(host, ["chmod", "a-x", packager])
        return lambda: self.lab.exec(host, ["chmod", "a+x", packager])

    def cancel(self, job):
        done = self.dhetcd("cancel", job)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("Changes made by the Deephaven installer are not undone", done.stdout)
        self.wait("it has ended", lambda: self.job(job)["state"] != "running", 240)
        self.assertNotIn("activating", self.units(f"dhetcd-installer-{job}-*"))


class Install(InstallerCase):
    seconds = 8
    lab_options = {"hosts": 3, "members": 1, "switches": {"ca": "same"}}

    def cnf(self, *argv, expect=0, user=None):
        argv = ["dhetcd", "cnf", *argv]
        done = self.lab.exec("dh1", ["runuser", "-u", user, "--", *argv] if user else argv, check=False)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def backups(self):
        return sorted(self.lab.host("dh1").path(DIR).glob("cluster.cnf.*"))

    def test_1_cnf(self):
        self.lab.write("dh1", CNF, cnf(1))
        inode = self.lab.host("dh1").path(CNF).stat().st_ino
        shown = self.cnf("add", f"--installer-dir={DIR}", "--role=QUERY,MERGE=false", address(2), address(3))
        for line in ("-DH_NODE_COUNT=1", "+DH_NODE_2_NAME=dh2", "+DH_NODE_3_ROLE_ETCD=true",
                     "+DH_NODE_3_ROLE_QUERY=true", "+DH_NODE_3_ROLE_MERGE=false"):
            self.assertIn(line + "\n", shown)
        now = self.lab.host("dh1").path(CNF).read_bytes().decode()
        self.assertTrue(now.startswith(cnf(1, generated=False)), now)
        self.assertNotIn("DH_NODE_COUNT", now)
        self.assertNotEqual(self.lab.host("dh1").path(CNF).stat().st_ino, inode, "replaced, not overwritten")
        self.assertEqual([b.read_bytes().decode() for b in self.backups()], [cnf(1)])
        self.assertIn(str(self.backups()[0].name), shown)

        found = json.loads(self.cnf("show", f"--file={CNF}", "--json=short"))
        self.assertEqual([(n["n"], n["host"], n["addresses"], n["etcd"]) for n in found["nodes"]],
                         [(n, f"dh{n}", [address(n)], True) for n in (1, 2, 3)])
        self.assertFalse(found["generated"])
        self.assertIn("no error", self.cnf("check", f"--file={CNF}"))

    def test_1_cnf_bad_input(self):
        """A clear error, and not a byte is changed."""
        other = {"gap": cnf(1) .replace("DH_NODE_COUNT", f"DH_NODE_3_ADDRESS={address(3)}\nDH_NODE_COUNT"),
                 "twice": cnf(1, generated=False) + "DH_NODE_1_NAME=dh3\n",
                 "does not end": cnf(1, generated=False) + 'X="a\n', "no node": "# empty\n", "NUL": cnf(1) + "\0"}
        at = f"--file={CNF}"
        cases = [(cnf(1), ("add", at, address(2), address(2)), REFUSED, "twice"),
                 (cnf(1), ("add", at, "a b"), REFUSED, "neither"),
                 (cnf(1), ("add", at, "--role=ETCD=false", address(2)), USAGE, "ETCD"),
                 (cnf(1), ("add", at, "--role=x y", address(2)), USAGE, "not a valid role"),
                 (cnf(1).replace("_NAME=dh1", f"_ADDRESS={address(1)}"), ("add", at, "--host-key=FQDN", address(2)),
                  REFUSED, "DH_NODE_n_ADDRESS"),
                 (cnf(1), ("remove", at, "dh1"), REFUSED, "no node"), (cnf(1), ("remove", at), USAGE, "Usage"),
                 (cnf(1), ("add", at, f"--installer-dir={DIR}", address(2)), USAGE, "exclude"),
                 (cnf(1), ("add", at + ".not", address(2)), REFUSED, "does not exist"),
                 (cnf(1), ("add", "--file=/etc", address(2)), REFUSED, "cannot be read"),
                 (cnf(1), ("frob",), USAGE, "Usage"), (cnf(1), (), USAGE, "few"),
                 (cnf(1), ("show", at, "x"), USAGE, "Usage")]
        cases += [(text, ("add", at, address(2)), REFUSED, says) for says, text in other.items()]
        for text, argv, code, says in cases:
            with self.subTest(argv=argv, says=says):
                self.lab.write("dh1", CNF, text)
                before = self.backups()
                self.assertIn(says, self.cnf(*argv, expect=code))
                self.assertEqual(self.lab.host("dh1").path(CNF).read_bytes().decode(), text)
                self.assertEqual(self.backups(), before)
        self.lab.write("dh1", CNF, cnf(1))
        self.assertIn("+DH_NODE_2", self.cnf("add", at, "--dry-run", address(2)))
        self.cnf("add", at, address(2), expect=REFUSED, user="irisadmin")
        self.assertEqual(self.lab.host("dh1").path(CNF).read_bytes().decode(), cnf(1))


    # -- the installer ----------------------------------------------------------------------
    def install(self, *argv, expect=0, user="root"):
        done = self.as_user(user, "dhetcd", "--no-ask-password", "install", f"--installer-dir={DIR}", *argv)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def ends(self, state, *says, argv=("--expect=etcd-setup-check",)):
        """A run that does not succeed; what it prints."""
        said = self.install(*argv, expect=REFUSED)
        job = self.newest_job()
        self.assertEqual(job["state"], state, said)
        for text in says:
            self.assertIn(text, job["text"])
        return said

    def nothing_runs(self):
        self.wait("the units are gone", lambda: not self.units("dhetcd-installer*"), 30)
        self.assertNotEqual(self.lab.exec("dh1", ["pgrep", "-x", "sleep"], check=False).returncode, 0)

    def test_1_hints(self):
        """The command that a refusal ends with, typed as it is, shows what is wrong, or fixes it."""
        def typed(text, says, expect):
            self.lab.write("dh1", CNF, text)
            said = self.install(expect=REFUSED).strip()
            self.assertIn(says, said)
            command = shlex.split(said[said.rindex(": dhetcd ") + 2:].splitlines()[0])
            done = self.lab.exec("dh1", command, check=False)
            self.assertEqual(done.returncode, expect, f"{command}: {done.stdout}{done.stderr}")
            return done.stdout + done.stderr

        gap = cnf(1, generated=False) + f"DH_NODE_3_ADDRESS={address(3)}\nDH_NODE_3_ROLE_ETCD=true\n"
        self.assertIn("gap", typed(gap, "gap", expect=REFUSED))
        self.lab.write("dh1", CNF, cnf(1).replace("DH_NODE_COUNT=1", "DH_NODE_COUNT=2"))
        self.assertIn(f"updating {CNF}", self.install())
        self.assertRegex(self.lab.read("dh1", CNF), r"(?m)^DH_NODE_COUNT=1$")
        plain = cnf(1, generated=False).replace("\r", "")
        for saved, says in ((plain.replace("\n", "\r\n"), "CRLF"), ("\ufeff" + plain, "byte order mark"),
                            (plain.replace("DH_NODE_1_NAME", "export DH_NODE_1_NAME"), "export")):
            self.lab.write("dh1", CNF, saved)
            said = self.install(expect=REFUSED).strip()
            self.assertRegex(said, rf"line \d+: .*{says}")
            self.lab.exec("dh1", ["sh", "-c", said[said.rindex(". Run: ") + 7:].splitlines()[0]])
            self.assertEqual(self.lab.host("dh1").path(CNF).read_bytes().decode(), plain)
        self.install()
        self.lab.exec("dh1", ["mv", f"{DIR}/master_install.sh", "/root"])
        self.lab.write("dh1", CNF, cnf(1))
        self.assertIn("Wrote cluster.cnf and master_install.sh", self.install())

    def test_2_install(self):
        """Success; the failure that the page expects; any other; one that does not end."""
        before, list_before = states(self.lab), members(self.lab)
        self.lab.write("dh1", CNF, cnf(1, generated=False))
        said = self.install()
        for line in ("The jar runs as root\n", "Wrote cluster.cnf and master_install.sh\n", "Installation complete\n"):
            self.assertIn(line, said)
        self.assertEqual(self.newest_job()["state"], "succeeded")
        self.assertIn("DH_NODE_COUNT=1", self.lab.read("dh1", CNF))

        self.cnf("add", f"--installer-dir={DIR}", address(2), address(3))
        said = self.install("--expect=etcd-setup-check")
        self.assertRegex(said, f": dhetcd add {address(2)} {address(3)}\n.*: dhetcd install")
        self.assertEqual(self.newest_job()["state"], "succeeded")
        said = self.ends("failed", f"are not members: {address(2)} and {address(3)}", argv=("--expect=success",))
        self.assertIn("FAILED: etcd_configure.sh.setup_check", said)

        self.lab.break_script("dh1", "master_install", "fail")
        broken = "ERROR: master_install.sh: master_install is broken for a test"
        give_back = self.without_deephaven("dh3")
        said = self.ends("failed", 'master_install.sh" failed (exit status 3)', f"not copied Deephaven to {address(3)}")
        give_back()
        self.assertIn(broken, said)
        job = self.newest_job()
        reported = [e["MESSAGE"] for e in self.journal(job["job"]) if int(e["PRIORITY"]) <= 4]
        self.assertEqual(len([message for message in reported if broken in message]), 1, reported)
        self.assertNotIn("broken for a test", job["text"], "everybody may read it")
        self.lab.break_script("dh1", "master_install", "stderr")
        self.ends("failed", "ended with exit status 0, but", argv=("--expect=success",))
        self.lab.break_script("dh1", "master_install", "hang")
        self.lab.write("dh1", CONF, "[install]\nTimeoutSec=2\n")
        self.ends("failed", "timed out after")
        self.lab.fix("dh1", "master_install")
        self.lab.exec("dh1", ["rm", CONF])
        self.lab.exec("dh1", ["cp", "-a", INSTALLED, CNF])
        self.nothing_runs()
        self.assert_unchanged(before, list_before)

    def test_2_install_as_the_owner(self):
        """The folder is the administrator's, who is not root: so is what runs, and what is written."""
        self.lab.write("dh1", CNF, cnf(1, generated=False))
        self.lab.exec("dh1", ["chown", "-R", "irisadmin", DIR])
        try:
            # Its sudo wants a password: no failure that the page expects.
            self.assertIn("sudo: a password is required", self.ends("failed"))
            self.lab.write("dh1", "/etc/sudoers.d/irisadmin", "irisadmin ALL=(ALL) NOPASSWD: ALL\n", 0o440)
            self.cnf("add", f"--installer-dir={DIR}", address(2))
            self.assertEqual(self.lab.exec("dh1", ["stat", "-c", "%U", CNF]).stdout, "irisadmin\n")
            self.lab.write("dh1", CNF, cnf(1, generated=False))
            self.lab.exec("dh1", ["chown", "irisadmin", CNF])
            said = self.install()
            for line in ("The jar runs as irisadmin\n", "master_install.sh runs as irisadmin\n"):
                self.assertIn(line, said)
        finally:
            self.lab.exec("dh1", ["sh", "-c", f"chown -R root {DIR}; rm -f /etc/sudoers.d/irisadmin"])

    def test_2_install_in_tmp_with_requiretty(self):
        """As the vendor's example has it, on a hardened host. A question is shown, and holds nothing up."""
        there = "/tmp/dh/install"
        self.lab.write("dh1", CNF, cnf(1, generated=False))
        self.lab.write("dh1", "/etc/sudoers.d/irisadmin",
                       "Defaults use_pty, requiretty\nirisadmin ALL=(ALL) NOPASSWD: ALL\n", 0o440)
        self.addCleanup(self.lab.exec, "dh1", ["rm", "-rf", "/tmp/dh", "/etc/sudoers.d/irisadmin"])
        self.lab.exec("dh1", ["sh", "-ec", f"""mkdir /tmp/dh; cp -a {DIR} {there}
            sed -i 's|^broken master_install|echo Sure? >/dev/tty; ! read -r _ </dev/tty|' {there}/master_install.sh
            chown -R irisadmin {there}; chown nobody /tmp/dh"""])
        done = self.dhetcd("install", f"--installer-dir={there}")
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertIn("/tmp/dh belongs to user", done.stdout)
        self.lab.exec("dh1", ["chown", "irisadmin", "/tmp/dh"])
        done = self.dhetcd("install", f"--installer-dir={there}")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for line in ("Sure?\n", "master_install.sh runs as irisadmin\n", "Installation complete\n"):
            self.assertIn(line, done.stdout)

    def test_2_install_jar(self):
        """It fails, does not end, or does not make what it should."""
        self.lab.write("dh1", CONF, "[install]\nTimeoutSec=2\n")
        script = f"{DIR}/master_install.sh"
        try:
            for mode, says in (("fail", "failed (exit status 3)"), ("hang", "timed out after"),
                               ("stderr", "failed (exit status 1)")):
                with self.subTest(mode=mode):
                    self.lab.write("dh1", CNF, cnf(1, generated=False))
                    self.lab.break_script("dh1", "installer_jar", mode)
                    said = self.ends("failed", says)
                    self.assertEqual("master_install.sh runs" in said, mode == "stderr")
            self.lab.exec("dh1", ["mv", script, script + ".away"])
            self.ends("failed", f"the jar did not generate {script}", argv=())
        finally:
            self.lab.fix("dh1")
            self.lab.exec("dh1", ["sh", "-c", f"rm {CONF}; [ ! -e {script}.away ] || mv {script}.away {script}"])
        self.nothing_runs()

    def test_2_install_live(self):
        """Its lines are shown while it runs; who looks may go, and may end it."""
        script = f"{DIR}/master_install.sh"
        self.lab.write("dh1", CNF, cnf(1))
        self.lab.exec("dh1", ["mv", script, script + ".away"])
        self.lab.write("dh1", script, SLOW_TO_END, 0o755)
        try:
            job = self.install("--no-block").strip()
            self.wait_program(job)
            done = self.lab.exec("dh1", ["timeout", "--preserve-status", "-s", "INT", "5", "dhetcd", "watch", job], check=False)
            self.assertEqual(done.returncode, 130, done.stderr)
            self.assertRegex(done.stdout, r"line 1\n.*line 2\n")
            self.assertIn("continues in the background", done.stderr)
            self.assertIn(job, self.install(expect=BUSY))
            self.cancel(job)  # until it has ended, it runs, though it was told to end
        finally:
            self.lab.exec("dh1", ["mv", script + ".away", script])
        self.assertEqual(self.job(job)["state"], "failed")
        self.assertIn("was canceled", self.job(job)["text"])
        done = self.dhetcd("watch", job)
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        for text in ("line 1\n", "line 2\n", "the last line\n", "was canceled"):
            self.assertIn(text, done.stdout)
        self.nothing_runs()

    def test_2_install_worker_dies(self):
        """The installer does not outlive who was to watch it, and is not run again by itself."""
        self.lab.write("dh1", CNF, cnf(1))
        self.lab.break_script("dh1", "master_install", "hang")
        try:
            for whom in ("main", "all"):
                with self.subTest(whom=whom):
                    job = self.install("--no-block").strip()
                    self.wait_program(job)
                    self.lab.exec("dh1", ["systemctl", "kill", "--signal=KILL", f"--kill-whom={whom}", f"dhetcd-job-{job}"])
                    self.wait("it has ended", lambda job=job: self.job(job)["state"] == "failed", 60)
                    self.assertIn("it was interrupted", self.job(job)["text"])
                    self.nothing_runs()
        finally:
            self.lab.fix("dh1")
        self.install()

    def test_2_install_refused(self):
        """Nothing is run from a folder that others can change, nor for who may not."""
        for command, says in ((["chmod", "go+w", DIR], "chmod go-w"), (["chown", "irisadmin", CNF], "chown -h 0"),
                              (["mv", CNF, CNF + ".away"], "does not exist")):
            with self.subTest(command=command):
                self.lab.exec("dh1", command)
                try:
                    self.ends("refused", says)
                finally:
                    self.lab.exec("dh1", ["sh", "-c", f"[ -e {CNF} ] || mv {CNF}.away {CNF}; chown root {CNF}; chmod go-w {DIR}"])
        self.assertIn("uthenti", self.install(expect=REFUSED, user="nobody"))
        jobs, at = len(self.job_files("dh1")), f"--installer-dir={DIR}"
        for argv, code, says in ((["install"], USAGE, "--installer-dir="),
                                 (["install", "--installer-dir=/no"], REFUSED, "/no: No such file"),
                                 (["install", "--installer-dir=/tmp", "--expect=x"], USAGE, "etcd-setup-check"),
                                 (["install", at, "x"], USAGE, "Too many arguments"),
                                 (["grow", at], USAGE, "Too few arguments"),
                                 (["grow", address(2)], USAGE, "--installer-dir="),
                                 (["grow", at, "dh 2"], REFUSED, "'dh 2' is not an IP address"),
                                 (["grow", at, address(2), address(2)], REFUSED, "named twice"),
                                 (["grow", at, address(1)], REFUSED, "this host's own address")):
            with self.subTest(argv=argv):
                done = self.dhetcd(*argv)
                self.assertEqual(done.returncode, code, done.stdout + done.stderr)
                self.assertIn(says, done.stderr)
        self.assertEqual(len(self.job_files("dh1")), jobs)


class MemberMissingFromCnf(InstallerCase):
    lab_options = {"hosts": 4, "members": 3, "keys": 100}

    def test_only_a_dead_member_is_to_be_replaced(self):
        def advice(*options):
            done = self.dhetcd("install", f"--installer-dir={DIR}", *options)
            return done.stdout + done.stderr

        self.dhetcd("cnf", "add", f"--installer-dir={DIR}", address(4))
        self.dhetcd("cnf", "remove", "--all-roles", f"--installer-dir={DIR}", address(3))
        ways = ([], ["--expect=etcd-setup-check"])
        for options in ways:
            said = advice(*options)
            self.assertIn(f"dhetcd cnf add --installer-dir='{DIR}' {address(3)}", said)
            self.assertNotIn("dhetcd replace", said)

        self.lab.cut_power("dh3")
        for options in ways:
            self.assertIn(f"dhetcd replace {address(3)} {address(4)}", advice(*options))


class GrowOtherAddress(InstallerCase):
    seconds = 8
    lab_options = {"hosts": 2, "members": 1}

    def test_host_known_by_another_address(self):
        """The installer reaches the host on another network than etcd will."""
        self.lab.exec("dh2", ["ip", "address", "add", "10.128.1.99/24", "dev", "host0"])
        self.lab.write("dh1", CNF, cnf(1, generated=False) + "DH_NODE_2_NAME=dh2\nDH_NODE_2_ROLE_ETCD=false\n")
        key = next(x for x in self.lab.read("dh1", "/etc/ssh/ssh_known_hosts").splitlines() if x.startswith("dh2,"))
        self.lab.exec("dh1", ["tee", "-a", "/etc/ssh/ssh_known_hosts"], input=f"10.128.1.99 {key.split(' ', 1)[1]}\n")
        self.without_deephaven("dh2")
        self.dhetcd("grow", f"--installer-dir={DIR}", "10.128.1.99")
        self.assertIn("DH_NODE_2_ROLE_ETCD=true", self.lab.read("dh1", CNF))
        self.assertNotIn("DH_NODE_3", self.lab.read("dh1", CNF))


class GrowWhole(InstallerCase):
    """The vendor's page from its first to its last step: an operator who is not root, over ssh users who are not."""

    seconds, independent = 70, True
    lab_options = {"hosts": 5, "members": 1, "switches": {"ca": "same"}}

    @classmethod
    def new_lab(cls):
        super().new_lab()
        prepare_operators(cls.lab)

    def grow(self, *nodes, expect=0, user="alice"):
        """Root has no ssh login here, and the installer's stand-in needs none."""
        done = self.as_user(user, "dhetcd", "--no-ask-password", "grow", f"--installer-dir={DIR}", "--no-ssh-check", *nodes)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def begin_grow(self, *nodes):
        return self.grow("--no-block", *nodes).strip()

    def test_an_installer_that_fails(self):
        """Before the nodes are added: none is. What was canceled is put back, but for cluster.cnf."""
        before, list_before = states(self.lab), members(self.lab)
        self.lab.break_script("dh1", "master_install", "fail")
        give_back = self.without_deephaven("dh2")
        self.lab.write("dh1", CNF, cnf(2).replace("=dh2", "=unknown"))
        self.assertIn(f"cnf add --installer-dir='{DIR}' NAME=10.128.1.99", self.grow("10.128.1.99", expect=REFUSED))
        self.assertEqual(self.newest_job()["state"], "refused")
        without_names = cnf(1).replace("_NAME=dh1", f"_ADDRESS={address(1)}")
        self.lab.write("dh1", CNF, without_names)
        self.assertIn(f"ADDRESS of node {address(2)}: (not set) -> {address(2)}", self.grow(address(2), expect=REFUSED))
        for text, says in ((cnf(2), f"cnf remove --installer-dir='{DIR}' {address(2)}"),
                           (cnf(1), "NAME of node dh2: (not set) -> dh2")):
            self.lab.write("dh1", CNF, text)
            said = self.grow(address(2), expect=REFUSED)
            self.assertIn(says, said)
            self.assertIn("master_install is broken for a test", said)
        self.assertEqual(self.newest_job()["state"], "failed")
        give_back()

        self.lab.break_script("dh1", "master_install", "hang")
        job = self.begin_grow(address(2))
        self.wait_program(job)
        self.cancel(job)
        self.assertEqual(self.job(job)["state"], "failed")
        self.lab.fix("dh1")

        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "hang")
        job = self.begin_grow(address(2))
        self.wait("the learner is added", self.has_learner)
        self.cancel(job)
        self.lab.fix("dh2")
        self.assertEqual(self.job(job)["state"], "rolled-back")
        self.assert_unchanged(before, list_before)

    def test_grow(self):
        before, list_before = states(self.lab), members(self.lab)
        self.lab.write("dh1", CNF, cnf(1))
        self.grow(address(2), expect=REFUSED, user="stranger")
        self.assertEqual(self.lab.host("dh1").path(CNF).read_bytes().decode(), cnf(1))

        # The second node fails: both are undone; the same command goes on from there.
        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "fail")
        self.assertIn("NAME of node dh3: (not set) -> dh3", self.grow(address(2), address(3), expect=ROLLED_BACK))
        self.assert_unchanged(before, list_before)
        self.lab.fix("dh3", "enable_dh_etcd_systemd")

        # The last part fails: they vote all the same, and what is left is done by the command that is named, or by this one.
        job = self.begin_grow(address(2), address(3))
        self.wait("it comes to the nodes", lambda: len(members(self.lab)) > 1, 240)
        self.lab.break_script("dh1", "master_install", "fail")
        self.wait("it has ended", lambda: self.job(job)["state"] != "running", 240)
        self.assertEqual(self.job(job)["state"], "failed")
        self.assertIn(f"dhetcd install --installer-dir='{DIR}'", self.job(job)["text"])
        self.assertEqual(str(self.job(job)["uid"]), self.lab.exec("dh1", ["id", "-u", "alice"]).stdout.strip())
        self.assert_voters(3)
        self.lab.fix("dh1")
        said = self.grow(address(2), address(3))
        self.assertNotIn("Edited in", said)
        self.assertIn("the nodes are already members of the cluster", said)
        self.assertIn("no member was added", self.newest_job()["text"])
        self.assertIn("Installation complete", said)
        self.assertEqual(self.lab.read("dh1", CNF), self.lab.read("dh1", INSTALLED))

        # Its worker dies while the nodes are added: they are taken out again.
        self.lab.break_script("dh5", "enable_dh_etcd_systemd", "slow")
        job = self.begin_grow(address(4), address(5))
        self.wait("a learner is added", self.has_learner, 120)
        self.lab.exec("dh1", ["systemctl", "kill", "--signal=KILL", f"dhetcd-job-{job}"])
        self.wait("the job has ended", lambda: self.job(job)["state"] == "rolled-back", 240)
        self.lab.fix("dh5")
        self.grow(address(4), address(5))
        self.assert_voters(5)
        self.assertIn("DH_NODE_COUNT=5", self.lab.read("dh1", INSTALLED))
        self.assertEqual(self.dhetcd("add", address(4)).returncode, 0)  # it is one already
        self.assert_nothing_left()


class NodeWithoutDhetcd(InstallerCase):
    seconds = 30
    lab_options = {"hosts": 2, "members": 1, "keys": 10}

    def test_it_is_asked_as_the_installer_would(self):
        self.lab.write("dh1", CNF, cnf(2, generated=False))
        self.lab.exec("dh1", ["cp", "-p", "/etc/dhetcd/ssh/id_ed25519", "/root/.ssh"])
        self.lab.exec("dh2", ["sh", "-ec", "systemctl mask --now dhetcdd; mv /usr/illumon/latest /root"])
        install = ("install", f"--installer-dir={DIR}", "--expect=etcd-setup-check")
        done = self.dhetcd(*install)
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertIn(f"has not copied Deephaven to {address(2)}", done.stdout + done.stderr)

        self.lab.exec("dh2", ["mv", "/root/latest", "/usr/illumon"])
        done = self.dhetcd(*install)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
