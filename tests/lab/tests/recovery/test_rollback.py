# SPDX-License-Identifier: LGPL-2.1-or-later
"""A fault in each step before the promotion: afterwards everything is, byte for byte, what it was, and no member was
restarted for it."""

import time
from collections.abc import Callable

from dhlab import run
from support import CONF, REFUSED, ROLLED_BACK, STOP_DAEMON, STUCK, At, LabCase, When, address, members, states

MEMBERS, NEW = ("dh1", "dh2", "dh3"), "dh4"


def only(*names: str) -> Callable[[type], type]:
    """Limits a subclass of Faults to the named tests."""
    def limit(cls: type) -> type:
        tests = {name for name in dir(Faults) if name.startswith("test_")}
        assert tests.issuperset(names), set(names) - tests
        for name in tests.difference(names):
            setattr(cls, name, None)
        return cls
    return limit


class Faults:
    """RollbackNewCA runs all of these. The other classes repeat those that depend on how their labs differ."""

    @property
    def unpacks(self):
        """The step that runs the packager."""
        return "trust-new-ca" if self.lab_options["switches"]["ca"] == "new" else "unpack"

    def check_undone(self, step, inject, fix, expect=ROLLED_BACK, options=(), says=(), stopped=()):
        before, list_before = states(self.lab), members(self.lab)
        with self.lab.writer() as writer:
            try:
                inject()
                output = self.add(address(4), expect=expect, options=options)
            finally:
                fix()
        self.assertIn(f"{step}: ", output)
        for word in says:
            self.assertIn(word, output)
        job = self.newest_job()
        self.assertTrue(job["text"], job)
        failed = [e for e in self.journal(job["job"]) if e.get("DHETCD_PHASE") == "failed"]
        self.assertEqual([e["DHETCD_STEP"] for e in failed], [step])
        self.assert_unchanged(before, list_before)
        self.assert_no_restart_since(int(failed[0]["__MONOTONIC_TIMESTAMP"]), set(MEMBERS) - set(stopped))
        writer.check(expect_writes=20)

    def assert_no_restart_since(self, usec, hosts=MEMBERS):
        """The rollback restarts no member."""
        for host in hosts:
            self.assertTrue(0 < self.etcd_started(host) < usec, host)

    def script(self, step, host, script, mode, **kwargs):
        self.check_undone(step, lambda: self.lab.break_script(host, script, mode),
                          lambda: self.lab.fix(host, script), **kwargs)

    # Step 2: another job holds a host.
    def test_02_lock_held(self):
        call = ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Host"]
        before, list_before = states(self.lab), members(self.lab)
        self.lab.exec("dh3", [*call, "Lock", "s", '{"job": "0badcafe", "coordinator": "10.128.1.77"}'])
        try:
            output = self.add(address(4), expect=REFUSED, options=["--no-wait"])
        finally:
            self.lab.exec("dh3", [*call, "Unlock", "s", "0badcafe"])
        self.assertIn("0badcafe", output)
        self.assertIn("10.128.1.77", output)
        self.assert_unchanged(before, list_before)

    # Step 3: no room for etcd's snapshot.
    def test_03_backup_disk_full(self):
        jobs = "/var/lib/dhetcd/jobs"

        def fill():
            self.lab.exec("dh1", ["mkdir", "-p", jobs])
            self.lab.exec("dh1", ["mount", "-t", "tmpfs", "-o", "size=640k", "tmpfs", jobs])
            self.lab.exec("dh1", ["sh", "-c", STOP_DAEMON])

        def empty():
            self.lab.exec("dh1", ["sh", "-c", STOP_DAEMON])
            self.lab.exec("dh1", ["umount", "-l", jobs])
        before, list_before = states(self.lab), members(self.lab)
        fill()
        try:
            output = self.add(address(4), expect=ROLLED_BACK)
        finally:
            empty()
        self.assertIn("backup: ", output)
        self.assertIn("No space left", output)
        self.assert_unchanged(before, list_before)

    # Step 4: the generator works on copies, and nobody sees what it makes of them.
    def test_04_generate_fails(self):
        self.script("generate", "dh1", "config_generator", "fail", says=["the script"])

    def test_04_generate_half_and_says_nothing(self):
        self.script("generate", "dh1", "config_generator", "half", says=["the package has no config.yaml for 'etcd-2'"])

    def test_04_generate_hangs(self):
        self.lab.write("dh1", CONF, "[job]\nStepTimeoutSec=5\n")
        try:
            self.script("generate", "dh1", "config_generator", "hang", says=["timeout"])
        finally:
            self.lab.exec("dh1", ["rm", CONF])

    # A password of the cluster that cannot be read, because a directory is in its place.
    def test_04_generate_password_unreadable(self):
        path = "/etc/sysconfig/deephaven/etcd/client/schema/password"
        self.clients_work = False
        self.lab.exec("dh1", ["mv", path, "/root/saved-password"])
        self.lab.exec("dh1", ["mkdir", path])
        try:
            self.check_undone("generate", lambda: None, lambda: None, says=[
                ": /etc/sysconfig/deephaven/etcd/client: the password of 'schema' is not a regular file"])
        finally:
            self.lab.exec("dh1", ["rmdir", path])
            self.lab.exec("dh1", ["mv", "/root/saved-password", path])
        self.lab.check_clients()

    # Step 5: only the new node runs these scripts.
    def test_05_unpack_server_fails(self):
        self.script(self.unpacks, NEW, "config_packager.unpackage-server", "half-fail")

    def test_05_unpack_client_fails(self):
        self.script(self.unpacks, NEW, "config_packager.unpackage-client", "fail")

    # Scripts that end without an error: only what they left tells.
    def test_05_unpack_server_half(self):
        self.script(self.unpacks, NEW, "config_packager.unpackage-server", "half")

    def test_05_unpack_server_does_nothing(self):
        self.script(self.unpacks, NEW, "config_packager.unpackage-server", "stderr",
                    says=["| ERROR: config_packager.unpackage-server: Permission denied"])

    def test_05_unpack_client_half(self):
        self.script(self.unpacks, NEW, "config_packager.unpackage-client", "half",
                    says=["client/acl-rw/password differs from the file in the package"])

    def test_05_unpack_client_does_nothing(self):
        self.script(self.unpacks, NEW, "config_packager.unpackage-client", "stderr")

    def test_05_unpack_leaves_a_key_that_etcd_cannot_read(self):
        script = "/usr/illumon/latest/install/config_packager.sh"
        wrapper = f'#!/bin/bash\n{script}.real "$@" || exit\nchown root:root /etc/etcd/dh/latest/ssl/server.key\n'

        def inject():
            self.lab.exec(NEW, ["mv", script, f"{script}.real"])
            self.lab.write(NEW, script, wrapper, 0o755)
        self.check_undone("start", inject, lambda: self.lab.exec(NEW, ["mv", f"{script}.real", script]),
                          says=["server.key cannot be read by etcd"])

    # A member whose disk is full when the package arrives.
    def test_05_unpack_disk_full_on_member(self):
        state = "/var/lib/dhetcd/host"
        events = []

        def fill():
            self.lab.exec("dh3", ["dd", "if=/dev/zero", f"of={state}/filler", "bs=1k"], check=False)

        def inject():
            self.lab.exec("dh3", ["sh", "-c", STOP_DAEMON])
            self.lab.exec("dh3", ["mkdir", "-p", state])
            self.lab.exec("dh3", ["mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", state])
            events.append(At(self, f"run.{self.unpacks}.before-intent", fill))
            events.append(When(self.lab, self.unpacks, "undo", lambda: self.lab.exec("dh3", ["rm", f"{state}/filler"])))

        def fix():
            for e in events:
                e.done()
            self.lab.exec("dh3", ["sh", "-c", STOP_DAEMON])
            self.lab.exec("dh3", ["umount", "-l", state])
        self.check_undone(self.unpacks, inject, fix, says=["No space left"])

    # The new host is off the network just then, and back while the undo waits for it.
    def test_05_unpack_host_unreachable(self):
        events = []

        def inject():
            events.append(At(self, f"run.{self.unpacks}.before-intent", lambda: self.lab.cut_link(NEW)))
            events.append(When(self.lab, self.unpacks, "undo", lambda: self.lab.fix_link(NEW)))
        self.check_undone(self.unpacks, inject, lambda: [e.done() for e in events])

    # Step 6: a member is restarted so that it trusts the new CA, and does not come up.
    def test_06_trust_new_ca_member_does_not_start(self):
        events = []

        def inject():
            self.lab.set_switch("dh1", ca="new")
            self.change_unit("ExecStartPre=/bin/false", "dh3")
            events.append(When(self.lab, "trust-new-ca", "failed", lambda: self.fix_unit("dh3")))

        def fix():
            self.lab.set_switch("dh1", ca=self.lab_options["switches"]["ca"])
            events[0].done()
        self.check_undone("trust-new-ca", inject, fix, stopped=["dh3"])

    def test_06_trust_new_ca_and_the_quorum_is_lost(self):
        """dh3 does not start with the new CA, and dh2 stops just then: the learner can only go once they are back."""
        ca, events = "/etc/etcd/dh/latest/ssl/ca.crt", []

        def inject():
            self.lab.set_switch("dh1", ca="new")
            self.lab.exec("dh3", ["install", "-m", "0644", ca, "/run/old-ca"])
            self.change_unit(f"ExecStartPre=/bin/sh -c 'cmp {ca} /run/old-ca || ! sleep 8'", "dh3")
            events.append(When(self.lab, "trust-new-ca", "intent", stop_other))

        def stop_other():
            self.wait("dh3 is failing", lambda: self.lab.exec("dh3", ["pgrep", "-x", "sleep"], check=False).stdout)
            self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])

        def fix():
            self.lab.set_switch("dh1", ca=self.lab_options["switches"]["ca"])
            self.fix_unit("dh3")
            events[0].done()
        self.check_undone("trust-new-ca", inject, fix, stopped=["dh2", "dh3"], says=["the rollback failed, and is retried"])

    # Step 7: somebody else adds a learner meanwhile; etcd takes one at a time.
    def test_07_add_learner_refused(self):
        events, step = [], "add-early" if self.lab_options["switches"]["ca"] == "new" else "add-learner"

        self.add_foreign_learner()  # as soon as etcd takes one
        self.remove_learner()

        def inject():
            events.append(At(self, "run.backup.before-intent", self.add_foreign_learner))
            events.append(When(self.lab, step, "failed", self.remove_learner))
        self.check_undone(step, inject, lambda: [e.done() for e in events])

    def test_07_early_learner_is_removed(self):
        """By somebody else, who wondered about a member that has not started."""
        events = []

        def inject():
            self.lab.set_switch("dh1", ca="new")
            events.append(At(self, "run.unpack.applied", self.remove_learner))

        def fix():
            self.lab.set_switch("dh1", ca=self.lab_options["switches"]["ca"])
            events[0].done()
        self.check_undone("add-learner", inject, fix, says=["somebody else removed the learner"])

    # Step 8
    def test_08_start_fails(self):
        self.script("start", NEW, "enable_dh_etcd_systemd", "fail")

    def test_08_start_fails_and_a_member_was_restarting(self):
        """Whose etcd was down for a moment, just when its host was locked, runs again after the rollback."""
        slow = "/run/systemd/system/dh-etcd.service.d/slow.conf"
        self.lab.write("dh3", slow, "[Service]\nExecStopPost=/bin/sleep 4\n")
        self.lab.exec("dh3", ["systemctl", "daemon-reload"])
        restart = At(self, "run.lock.before-intent",
                     lambda: self.lab.exec("dh3", ["systemctl", "--no-block", "restart", "dh-etcd"]))
        self.test_08_start_fails()
        restart.done()
        self.lab.exec("dh3", ["sh", "-c", f"rm {slow}; systemctl daemon-reload; systemctl is-active dh-etcd"])

    def test_08_start_fails_and_etc_is_full(self):
        """A member's /etc is on a disk of its own, where others have used up all room meanwhile."""
        small, etc = "/srv/small", ("/etc/etcd", "/etc/dhetcd")
        filled = []

        def inject():
            steps = [f"mkdir -p {small}", f"mount -t tmpfs -o size=4m tmpfs {small}"]
            steps += [f"cp -a --parents {path} {small}; mount --bind {small}{path} {path}" for path in etc]
            self.lab.exec("dh3", ["sh", "-ec", "; ".join([STOP_DAEMON, *steps])])
            self.lab.break_script(NEW, "enable_dh_etcd_systemd", "fail")
            fill = ["dd", "if=/dev/zero", f"of={small}/filler", "bs=1k"]
            filled.append(At(self, "run.unpack.applied", lambda: self.lab.exec("dh3", fill, check=False)))

        def fix():
            filled[0].done()
            self.lab.fix(NEW, "enable_dh_etcd_systemd")
            self.lab.exec("dh3", ["sh", "-c", STOP_DAEMON])
            for path in etc:  # what is there now is what is looked at
                self.lab.exec("dh3", ["sh", "-ec", f"umount -l {path}; rm -r {path}; cp -a {small}{path} {path}"])
            self.lab.exec("dh3", ["umount", "-l", small])
        self.check_undone("start", inject, fix)

    def test_08_start_says_nothing_and_does_nothing(self):
        self.script("start", NEW, "enable_dh_etcd_systemd", "stderr")

    def test_08_start_half(self):
        self.script("start", NEW, "enable_dh_etcd_systemd", "half")

    def data(self):
        latest = self.lab.exec("dh1", ["readlink", "/etc/etcd/dh/latest"]).stdout.strip()
        return f"/var/lib/etcd/dh/{latest.split('/')[-1]}"

    # Somebody else writes to the data directory after the preflight: what is there is neither taken nor touched.
    def test_05_unpack_data_directory_not_empty(self):
        data, before = self.data(), self.lab.fingerprint(NEW)["data"]
        events = []

        def fill():
            self.lab.exec(NEW, ["mkdir", "-p", f"{data}/member"])
            self.lab.write(NEW, f"{data}/member/foreign", "not ours")
            self.lab.exec(NEW, ["chown", "-R", "daemon", data])
            events.append(self.look(data))

        def inject():
            events.append(At(self, "run.backup.before-intent", fill))

        def fix():
            events[0].done()
            self.assertEqual(self.look(data), events[1])
            self.lab.exec(NEW, ["rm", "-r", data])
            if not before:
                self.lab.exec(NEW, ["rmdir", "/var/lib/etcd/dh"])
        self.check_undone(self.unpacks, inject, fix, says=["is not empty", "--move-data-aside"])

    def look(self, data):
        """Owner, mode, time and size of all that is in it."""
        return self.lab.exec(NEW, ["find", data, "-mindepth", "1", "-printf", "%P %u %g %m %T@ %s\n"]).stdout

    def change_unit(self, line, host=NEW):
        self.lab.write(host, "/run/systemd/system/dh-etcd.service.d/50-broken.conf", f"[Service]\n{line}\nRestart=no\n")
        self.lab.exec(host, ["systemctl", "daemon-reload"])

    def fix_unit(self, host=NEW):
        self.lab.exec(host, ["rm", "-r", "/run/systemd/system/dh-etcd.service.d"])
        self.lab.exec(host, ["systemctl", "daemon-reload"])

    def unstartable(self, **kwargs):
        self.check_undone("start", lambda: self.change_unit("ExecStartPre=/bin/false"), self.fix_unit, **kwargs)

    def test_08_start_etcd_does_not_start(self):
        self.unstartable()

    def test_08_start_etcd_does_not_start_and_data_was_moved_aside(self):
        data, parent = self.data(), self.lab.fingerprint(NEW)["data"]
        self.lab.exec(NEW, ["mkdir", "-p", f"{data}/member"])
        self.lab.write(NEW, f"{data}/member/old", "of an earlier start")
        self.lab.exec(NEW, ["chown", "-R", "daemon", data])
        before = self.look(data)
        try:
            self.unstartable(options=["--move-data-aside"])
            self.assertEqual(self.look(data), before)
        finally:
            self.lab.exec(NEW, ["rm", "-r", *([data] if parent else ["/var/lib/etcd/dh"])])

    # Step 9: a learner that is alive and near the leader's index, but cut off from its peers as soon as it has started.
    def test_09_never_in_sync(self):
        self.lab.write("dh1", CONF, "[job]\nSyncTimeoutSec=6\n")
        cut = ("table inet cut { chain incoming { type filter hook input priority 0; tcp dport 2380 drop; "
               "tcp sport 2380 drop;\n}\n}\n")

        def inject():
            self.lab.write(NEW, "/root/cut.nft", cut)
            self.change_unit("ExecStartPost=+/usr/sbin/nft -f /root/cut.nft")

        def fix():
            self.fix_unit()
            self.lab.exec(NEW, ["nft", "delete", "table", "inet", "cut"])
            self.lab.exec("dh1", ["rm", CONF])
        self.check_undone("sync", inject, fix)

    # Canceled by the operator in the middle.
    def check_stopped(self, host, script, mode, what, is_reached):
        before, list_before = states(self.lab), members(self.lab)
        self.lab.break_script(host, script, mode)
        unit = f"dhetcd-add@{address(4)}"
        try:
            self.lab.exec("dh1", ["systemctl", "start", "--no-block", unit])
            self.wait(what, is_reached)
            files, stopped = self.lab.fingerprint("dh1")["files"], time.monotonic_ns() // 1000
            self.lab.exec("dh1", ["systemctl", "stop", unit], timeout=180)
        finally:
            self.lab.fix(host)
        self.assertEqual(self.newest_job()["state"], "rolled-back")
        self.assert_unchanged(before, list_before)
        self.assert_no_restart_since(stopped)
        return before["dh1"]["files"], files

    def test_10_stop_in_start(self):
        self.check_stopped(NEW, "enable_dh_etcd_systemd", "hang", "the script hangs", lambda: self.script_hangs(NEW))

    def test_10_stop_in_generate(self):
        """The script has written all that it writes, and nothing of the host has changed."""
        before, then = self.check_stopped("dh1", "config_generator", "half-hang", "the script hangs",
                                          lambda: self.script_hangs("dh1"))
        self.assertEqual(then, before)

    # The worker is killed: PID 1 itself starts the rollback.
    def test_10_worker_killed(self):
        before, list_before = states(self.lab), members(self.lab)
        self.lab.break_script(NEW, "enable_dh_etcd_systemd", "hang")
        unit = f"dhetcd-add@{address(4)}"
        try:
            self.lab.exec("dh1", ["systemctl", "start", "--no-block", unit])
            self.wait("the script hangs", lambda: self.script_hangs(NEW))
            self.lab.fix(NEW)
            stopped = time.monotonic_ns() // 1000
            self.lab.exec("dh1", ["pkill", "-KILL", "-x", "dhetcd-worker"])
            self.wait("the job has ended", lambda: self.newest_job()["state"] != "running")
        finally:
            self.lab.fix(NEW)
        self.assertEqual(self.newest_job()["state"], "rolled-back")
        self.assert_unchanged(before, list_before)
        self.assert_no_restart_since(stopped)


class RollbackNewCA(Faults, LabCase):
    seconds, independent = 25, True
    lab_options = {"hosts": 4, "members": 3, "meson_options": ["-Dfailpoints=true"],
                   "switches": {"ca": "new", "client_auth": "cert"}}

    @classmethod
    def new_lab(cls):
        super().new_lab()
        cls.lab.set_switch(None, data_dir="wrong-owner")  # its first members could not have started with it


@only("test_05_unpack_server_fails", "test_05_unpack_client_half", "test_05_unpack_data_directory_not_empty",
      "test_07_add_learner_refused", "test_08_start_etcd_does_not_start_and_data_was_moved_aside",
      "test_10_worker_killed")
class RollbackSameCA(Faults, LabCase):
    seconds, independent = 20, True
    lab_options = {"hosts": 4, "members": 3, "meson_options": ["-Dfailpoints=true"],
                   "switches": {"ca": "same", "latest": "absolute", "id_length": 8, "data_dir": "full"}}


@only("test_04_generate_hangs", "test_06_trust_new_ca_and_the_quorum_is_lost", "test_07_add_learner_refused",
      "test_08_start_etcd_does_not_start", "test_09_never_in_sync", "test_10_stop_in_start", "test_10_worker_killed")
class RollbackEtcd34(Faults, LabCase):
    """The hosts are Debian 12, with etcd 3.4.23 and systemd 252."""

    seconds, independent = 25, True
    lab_options = {"hosts": 4, "members": 3, "suite": "bookworm", "meson_options": ["-Dfailpoints=true"],
                   "switches": {"ca": "new"}}

    def setUp(self):
        self.assertIn("3.4.", self.lab.etcdctl("dh1", "version").stdout)


class UnrestorableFile(LabCase):
    seconds = 40
    lab_options = {"hosts": 2, "members": 1, "keys": 20, "switches": {"ca": "same"}}

    def test_the_job_is_stuck_until_the_file_can_be_restored(self):
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=2\n")
        self.hold_recovery_timer("dh1")
        before, list_before = states(self.lab), members(self.lab)
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "hang")
        self.dhetcd("add", "--no-block", address(2))
        self.wait("the script hangs", lambda: self.script_hangs("dh2"))
        self.lab.fix("dh2")
        job = self.newest_job()["job"]

        path = self.lab.host("dh2").path("/etc/etcd/dh/latest/config.yaml", follow=True)
        run.run(["chattr", "+i", path])
        self.addCleanup(run.run, ["chattr", "-i", path], check=False)
        self.dhetcd("cancel", job)
        done = self.lab.exec("dh1", ["dhetcd", "watch", job], check=False, timeout=300)
        self.assertEqual(done.returncode, STUCK, "the rollback has ignored the file")
        self.assertIn("config.yaml", self.job(job)["text"])

        run.run(["chattr", "-i", path])
        self.assertEqual(self.dhetcd("recover", job).returncode, ROLLED_BACK)
        self.assert_unchanged(before, list_before)
