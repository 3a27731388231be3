# SPDX-License-Identifier: LGPL-2.1-or-later
"""A job comes to its end by itself, whatever goes down in the middle of it."""

import contextlib
import json
import pathlib
import re
import threading
import time

from dhlab import cgroup
from support import CONF, REFUSED, ROLLED_BACK, STUCK, SUCCEEDED, At, LabCase, When, address, members, states

NEW = "dh3"
ENDED = ("succeeded", "rolled-back", "refused", "canceled", "stuck")
TIMER = "/run/systemd/system/dhetcd-recover.timer.d/50-test.conf"
NOTIFY = "/run/systemd/system/dhetcd-notify@.service"
CONFIG = "/etc/etcd/dh/latest/config.yaml"
STUCK_ID = "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a06"


def comm(pid):
    with contextlib.suppress(OSError):
        return pathlib.Path(f"/proc/{pid}/comm").read_text(encoding="utf-8").strip()
    return None


class Job(threading.Thread):
    """dhetcd add in the background."""

    def __init__(self, case, *options):
        super().__init__(daemon=True)
        self.case, self.options, self.code, self.output = case, options, None, ""
        self.start()

    def run(self):
        done = self.case.dhetcd("add", *self.options, address(3), timeout=240)
        self.code, self.output = done.returncode, done.stdout + done.stderr

    def end(self, timeout=240):
        self.join(timeout)
        return self.code


class RecoverCase(LabCase):
    lab_options = {"hosts": 3, "members": 2, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def setUp(self):
        self.before, self.list_before = states(self.lab), members(self.lab)
        self.writer = self.lab.writer()
        self.writer.start()
        self.addCleanup(self.writer.stop)

    def tearDown(self):
        """Whatever went down: no acknowledged write is lost."""
        self.writer.stop()
        self.writer.check(expect_writes=20)

    def ended(self):
        return self.newest_job()["state"] in ENDED

    def wait_end(self, state, timeout=120):
        self.wait("the job ends by itself", self.ended, timeout)
        self.assertEqual(self.newest_job()["state"], state, self.newest_job())

    def worker(self, signal):
        self.lab.exec("dh1", ["systemctl", "kill", "--kill-who=main", "-s", signal, "dhetcd-job-*.service"])

    def wait_members(self):
        def same():
            try:
                return members(self.lab) == self.list_before
            except Exception:  # pylint: disable=broad-exception-caught
                return False
        self.wait("the cluster answers again", same, 60)

    def off_and_on(self, point, fault=None, meanwhile=None):
        """The job's host loses its power at a failpoint, and comes back; `meanwhile` is called while it is off."""
        if fault:
            self.lab.break_script(*fault)
        try:
            cut = At(self, point, lambda: self.lab.cut_power("dh1"))
            job = Job(self)
            cut.done()
            job.end()
            self.assertIn(self.newest_job()["state"], ("queued", "running"))
            if meanwhile:
                meanwhile()
            self.lab.boot("dh1")
        finally:
            if fault:
                self.lab.fix(*fault[:2])

    def check_rolled_back(self):
        self.wait_end("rolled-back")
        self.wait_members()
        self.assert_unchanged(self.before, self.list_before)


class Recover(RecoverCase):
    sent_signals = ("SEGV",)
    seconds, independent = 35, True

    # The job's host is off in the middle of a step, and of the undo.
    def test_1_job_host_off_in_unpack(self):
        """The boot recovers it, not the timer."""
        self.lab.exec("dh1", ["systemctl", "mask", "--now", "dhetcd-recover.timer"])
        try:
            self.off_and_on("run.unpack.applied", meanwhile=self.leave_unfinished)
            self.wait_end("rolled-back")
        finally:
            self.lab.exec("dh1", ["systemctl", "unmask", "dhetcd-recover.timer"])
            self.lab.exec("dh1", ["systemctl", "start", "dhetcd-recover.timer"])
        self.check_rolled_back()
        self.assertEqual([p for p in self.unfinished() if p.exists()], [])

    # What was just being written when the power went.
    def leave_unfinished(self):
        for path in self.unfinished():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text("half")

    def unfinished(self):
        job, top = self.newest_job()["job"], self.lab.host("dh1").path("/var/lib/dhetcd")
        return [top / name for name in (
            f"jobs/{job}/etcd.snapshot.dhetcd-a1B2c3", f"host/{job}/plan.json.dhetcd-a1B2c3",
            f"host/{job}/package/dh_etcd_config.tgz.dhetcd-a1B2c3", f"host/{job}/snapshots/started/files")]

    def test_1_job_host_off_in_start(self):
        self.off_and_on("run.start.applied")
        self.check_rolled_back()

    def test_1_job_host_off_in_undo(self):
        self.off_and_on("undo.after-intent", fault=(NEW, "enable_dh_etcd_systemd", "fail"))
        self.check_rolled_back()

    # The host is shut down in the middle of "systemctl start dhetcd-add@…", which must not hold that up.
    def test_1_job_host_shuts_down(self):
        self.lab.break_script(NEW, "enable_dh_etcd_systemd", "slow")  # so that the job does not outrun the shutdown
        self.lab.exec("dh1", ["systemctl", "start", "--no-block", f"dhetcd-add@{address(3)}"])
        down = When(self.lab, "start", "intent", lambda: self.lab.exec("dh1", [
            "systemctl", "start", "--no-block", "--job-mode=replace-irreversibly", "poweroff.target"]))
        down.done()
        self.wait("the host has shut down", lambda: not self.lab.host("dh1").init_pid(), 30)
        self.lab.fix(NEW, "enable_dh_etcd_systemd")
        self.lab.boot("dh1")
        self.check_rolled_back()
        job, says = self.newest_job()["job"], self.lab.exec("dh1", [
            "journalctl", "--no-pager", "-b-1", "-o", "cat", "-u", "dhetcd-add@*"]).stdout
        self.assertIn(f"This host is shutting down; job {job} continues after the next boot.", says)

    def test_1_job_host_shuts_down_without_quorum(self):
        """The rollback cannot succeed, and is tried once: not again by ExecStopPost=."""
        self.lab.break_script(NEW, "enable_dh_etcd_systemd", "slow")
        self.lab.exec("dh1", ["systemctl", "start", "--no-block", f"dhetcd-add@{address(3)}"])

        def shut_down():
            self.lab.exec("dh1", ["systemctl", "stop", "dh-etcd"])
            self.lab.exec("dh1", ["systemctl", "start", "--no-block", "--job-mode=replace-irreversibly",
                                  "poweroff.target"])

        When(self.lab, "start", "intent", shut_down).done()
        self.wait("the host has shut down", lambda: not self.lab.host("dh1").init_pid(), 60)
        self.lab.fix(NEW, "enable_dh_etcd_systemd")
        self.lab.boot("dh1")
        self.check_rolled_back()
        says = self.lab.exec("dh1", ["journalctl", "--no-pager", "-b-1", "-o", "cat", "-t", "dhetcd-worker"]).stdout
        self.assertEqual(says.count("ended: this host is shutting down"), 1, says)

    # A member loses its power while a script has written all that it writes: nothing of the member has changed.
    def test_2_member_off_while_a_script_writes(self):
        self.lab.break_script("dh1", "config_generator", "half-hang")
        job = Job(self)
        try:
            self.wait("the script hangs", lambda: self.lab.exec("dh1", ["pgrep", "-x", "sleep"], check=False).stdout, 60)
            self.lab.cut_power("dh1")
        finally:
            self.lab.fix("dh1", "config_generator")
        job.end()
        self.assertEqual(self.lab.fingerprint("dh1")["files"], self.before["dh1"]["files"])
        self.lab.boot("dh1")
        self.check_rolled_back()

    def test_3_worker_segfault(self):
        """PID 1 recovers it, in the same run of the unit: dhetcdd need not be there for that."""
        kill = When(self.lab, "unpack", "intent", lambda: self.worker("SEGV"))
        self.assertIn("the worker crashed with signal SEGV", self.add(address(3), expect=ROLLED_BACK))
        kill.done()
        told = [e for e in self.journal(self.newest_job()["job"]) if e.get("_COMM") == "dhetcd-worker"]
        self.assertEqual(len({e["_PID"] for e in told}), 2)
        self.assertEqual(len({e["_SYSTEMD_INVOCATION_ID"] for e in told}), 1)
        self.assertRegex("\n".join(e["MESSAGE"] for e in told), r'its worker ended with "(core-dump|signal)" \(SEGV\)')
        self.assert_unchanged(self.before, self.list_before)

    def test_3_out_of_memory(self):
        """The kernel kills a worker, whose job is recovered, and then the ssh of another one, which connects anew."""
        if not cgroup.memory_hierarchy():
            self.skipTest("the memory controller is not enabled")
        shown = []

        def starve(name):
            pid = next(p for p in cgroup.processes(self.lab.host("dh1").cgroup) if comm(p) == name)
            shown.append(self.lab.exec("dh1", ["systemctl", "show", "-p", "OOMPolicy,ExecStopPost",
                                               "dhetcd-job-*.service"]).stdout)
            with cgroup.out_of_memory(pid) as killed:
                self.wait(f"the kernel has killed {name}", killed)

        for name, end in (("dhetcd-worker", ROLLED_BACK), ("ssh", SUCCEEDED)):
            kill = When(self.lab, "unpack", "intent", lambda name=name: starve(name))
            self.add(address(3), expect=end)
            kill.done()
            if end == ROLLED_BACK:
                self.assert_unchanged(self.before, self.list_before)
        for each in shown:  # dhetcdd would recover it too, but not where it is dead itself
            self.assertIn("OOMPolicy=continue\n", each)
            self.assertRegex(each, r"ExecStopPost=.*/dhetcd-worker recover ")
        done = self.dhetcd("rollback", "--yes", self.newest_job()["job"])
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assert_unchanged(self.before, self.list_before)

    # Every dhetcdd, again and again, with calls in flight.
    def test_3_daemons_killed(self):
        self.lab.break_script(NEW, "enable_dh_etcd_systemd", "fail")
        # Not before the hosts are locked: a call that is cut short four times would rightly refuse the job there.
        locked = When(self.lab, "lock", "done", lambda: None)
        job = Job(self)
        locked.join(When.WAIT_SECONDS)
        locked.done()
        kills, until = 0, time.monotonic() + 12
        while job.is_alive() and time.monotonic() < until:
            for host in ("dh1", "dh2", NEW):
                done = self.lab.exec(host, ["pkill", "-KILL", "-x", "dhetcdd"], check=False)
                kills += done.returncode == 0
                time.sleep(0.4)
        code = job.end()
        self.lab.fix(NEW, "enable_dh_etcd_systemd")
        self.assertGreater(kills, 2)
        self.assertEqual(code, ROLLED_BACK, job.output)
        self.assert_unchanged(self.before, self.list_before)

    # The new host is off during the undo, and comes back in time.
    def test_4_new_host_back_in_time(self):
        def off():
            self.lab.cut_power(NEW)
            self.disarm()
            time.sleep(6)
            self.lab.boot(NEW)
        self.lab.break_script(NEW, "config_packager.unpackage-client", "fail")
        cut = At(self, "undo.after-intent", off)
        self.add(address(3), expect=ROLLED_BACK)
        cut.done()
        self.lab.fix(NEW, "config_packager.unpackage-client")
        self.assert_unchanged(self.before, self.list_before)

    # … or not: the job is stuck, is tried again without a noise, and ends when the host is back.
    def test_5_member_back_much_later(self):
        """It goes in the undo, and the quorum with it."""
        own = self.lab.exec("dh1", ["systemctl", "show", "-p", "TimersCalendar,ActiveState",
                                    "dhetcd-recover.timer"]).stdout
        self.assertIn("OnCalendar=*-*-* *:00/5:00", own)
        self.assertIn("ActiveState=active", own)
        self.lab.break_script(NEW, "enable_dh_etcd_systemd", "fail")
        try:
            self.back_much_later("dh2", "undo.after-intent", "rolled-back", "The quorum is lost: 1 of 2 members answer",
                                 f"Bring {address(2)} back")
        finally:
            self.lab.fix(NEW, "enable_dh_etcd_systemd")
        self.assert_unchanged(self.before, self.list_before)

    def back_much_later(self, host, point, end, *advice):
        """The job gives up waiting for the host; the timer tries it, every 3 s instead of 5 minutes."""
        # Not less than ARP's 3 s: else ssh says now that, now this.
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=8\nRetryBudgetSec=2\n[ssh]\nConnectTimeoutSec=5\n")
        self.lab.write("dh1", NOTIFY, "[Service]\nType=oneshot\nExecStart=sh -c 'dhetcd show --json=short %i >>/run/notified'\n")
        self.addCleanup(self.lab.exec, "dh1", ["sh", "-ec", f"rm -f {NOTIFY}; systemctl daemon-reload"])
        self.set_timer("[Timer]\nOnCalendar=\nOnCalendar=*:*:0/3\nAccuracySec=100ms\n")
        time.sleep(7)  # the timer passes while nothing is open, and must not stop at that
        cut = At(self, point, lambda: self.lab.cut_power(host))
        output = self.add(address(3), expect=STUCK)
        cut.done()
        job = self.newest_job()["job"]
        for words in ("every 5 minutes by dhetcd-recover.timer", f"dhetcd recover {job}", *advice):
            self.assertIn(words, output)
        self.check_quiet(job)
        self.assertEqual(self.notified(job), ["stuck"])
        self.lab.boot(host)
        self.wait("the timer ends the job", lambda: self.job(job)["state"] == end, 120)
        self.wait("it is told", lambda: self.notified(job) == ["stuck", end], 20)
        self.lab.exec("dh1", ["rm", CONF])
        self.set_timer("")

    def notified(self, job):
        told = [json.loads(line) for line in self.lab.exec("dh1", ["cat", "/run/notified"]).stdout.splitlines()]
        return [j["state"] for j in told if j["job"] == job]

    def set_timer(self, text):
        self.lab.write("dh1", TIMER, text)
        self.lab.exec("dh1", ["systemctl", "daemon-reload"])
        self.lab.exec("dh1", ["systemctl", "restart", "dhetcd-recover.timer"])

    # Somebody changes etcd's password in the middle: nothing more can be asked of it until it is the old one again.
    def add_while_password_changes(self, step, script, expect):
        """The step's script is slow, so that the job does not outrun the change."""
        old = self.lab.read("dh1", "/etc/sysconfig/deephaven/etcd/client/root/password").strip()

        def change(new, **kwargs):
            self.lab.etcdctl("dh1", "user", "passwd", "root", "--interactive=false", input=f"{new}\n", **kwargs)
        self.lab.break_script(NEW, script, "slow")
        changed = When(self.lab, step, "intent", lambda: change("another"))
        output = self.add(address(3), expect=expect)
        self.lab.fix(NEW, script)
        changed.done()
        self.assertIn("user name or password is wrong", output)
        return output, lambda: change(old, password="another")

    def test_5_password_changed_in_unpack(self):
        """The member list has not been touched yet: etcd is not needed to roll back."""
        _, change_back = self.add_while_password_changes("unpack", "config_packager.unpackage-client", ROLLED_BACK)
        change_back()
        self.assert_unchanged(self.before, self.list_before)

    def test_5_password_changed_in_sync(self):
        """In the meantime its log is damaged, and other jobs end: it is kept, and nothing is done from a damaged log."""
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=4\n[job]\nKeepJobs=1\n")
        output, change_back = self.add_while_password_changes("start", "enable_dh_etcd_systemd", STUCK)
        job = self.newest_job()["job"]
        self.assertIn("sync: failed", output)
        self.assertIn(f"dhetcd recover {job}", output)
        self.check_kept(job)
        self.lab.exec("dh1", ["rm", CONF])
        change_back()
        done = self.dhetcd("recover", job)
        self.assertEqual(done.returncode, ROLLED_BACK, done.stderr)
        self.assert_unchanged(self.before, self.list_before)

    def check_kept(self, job):
        self.hold_recovery_timer("dh1")
        self.addCleanup(self.set_timer, "")
        self.addCleanup(self.lab.exec, "dh1", ["rm", "-rf", TIMER.rpartition("/")[0]])
        for _ in range(3):
            self.assertIn(job, self.add(address(3), expect=REFUSED))
        self.assertEqual(self.job(job)["state"], "stuck")
        log = self.lab.host("dh1").path(f"/var/lib/dhetcd/jobs/{job}/log.jsonl")
        whole, hosts = log.read_bytes(), states(self.lab)
        at = whole.index(b'"done"') + 1
        log.write_bytes(whole[:at] + b"D" + whole[at + 1:])
        done = self.dhetcd("recover", job)
        self.assertEqual(done.returncode, STUCK, done.stdout + done.stderr)
        told = done.stdout + done.stderr + self.dhetcd("show", job).stdout
        for words in (f"/var/lib/dhetcd/jobs/{job}/log.jsonl", "is damaged", "/var/lib/dhetcd/host"):
            self.assertIn(words, told)
        self.assertEqual((self.job(job)["state"], states(self.lab)), ("stuck", hosts))
        log.write_bytes(whole)

    def retries(self, job):
        return [e for e in self.journal(job) if e.get("MESSAGE_ID") == STUCK_ID]

    def host_record_size(self, job):
        return sum(p.lstat().st_size for p in self.lab.host("dh2").path("/var/lib/dhetcd/host").glob(f"{job}/**/*"))

    def check_quiet(self, job):
        """Further tries neither cry nor write, unless ssh finds a new word for what is wrong."""
        self.wait("the timer tries again", lambda: len(self.retries(job)) >= 3, 90)
        size = self.host_record_size(job)
        self.wait("the timer tries twice more", lambda: len(self.retries(job)) >= 5, 90)
        self.assertEqual(self.host_record_size(job), size)
        cries = [e["MESSAGE"] for e in self.journal(job) if int(e["PRIORITY"]) <= 3]
        self.assertEqual(sorted(set(cries)), sorted(cries))
        lines = [(e["_PID"], e["MESSAGE"]) for e in self.journal(job) if e.get("SYSLOG_IDENTIFIER") == "dhetcd-worker"]
        self.assertEqual(sorted(set(lines)), sorted(lines))  # of a worker, which is there for less than a minute
        log = self.lab.host("dh1").path(f"/var/lib/dhetcd/jobs/{job}/log.jsonl").read_text().splitlines()
        told = [(r["type"], r.get("step"), r.get("why")) for r in map(json.loads, log) if r["type"] != "note"]
        again = [r for r in told if r[0] != "end"]
        self.assertEqual(sorted(set(again), key=str), sorted(again, key=str))
        self.assertLessEqual(len(told) - len(again), 3)  # ssh has so many words for a host that is off

    # After the promotion the way is forward. The last test: the lab has a member more.
    def test_9_job_host_off_after_promotion(self):
        self.off_and_on("run.promote.after-commit")
        self.wait_end("succeeded")
        self.assert_voters(3)
        self.assert_configs(3)
        self.assert_nothing_left()
        self.assertEqual(self.dhetcd("recover", "--all").returncode, SUCCEEDED)


class Pruning(RecoverCase):
    """What old jobs left goes, on every host; what the last one left stays. It has a lab of its own: KeepJobs= counts for each
    way in which a job can end, so the jobs of other tests would stay too."""

    def test_old_records_are_pruned(self):
        for host in ("dh1", "dh2", NEW):
            self.lab.write(host, CONF, "[job]\nKeepJobs=1\n")
        try:
            self.lab.break_script(NEW, "config_packager.unpackage-server", "fail")
            self.add(address(3), expect=ROLLED_BACK)
            self.add(address(3), expect=ROLLED_BACK)
            job = self.newest_job()["job"]
            self.wait("the older job is pruned", lambda: [j["job"] for j in self.jobs()] == [job], 10)
        finally:
            self.lab.fix(NEW, "config_packager.unpackage-server")
            for host in ("dh1", "dh2", NEW):
                self.lab.exec(host, ["rm", CONF])
        for host in ("dh1", "dh2", NEW):
            top = self.lab.host(host).path("/var/lib/dhetcd")
            records = {p.name for p in (top / "host").iterdir()}
            self.assertEqual(records, {job}, host)
            self.assertTrue(list((top / "host" / job / "snapshots").glob("*/info")), host)
        self.assert_unchanged(self.before, self.list_before)

    def jobs(self):
        return [json.loads(text) for text in self.job_files("dh1")]


class HostGone(RecoverCase):
    """A host dies in the middle of a job: it holds up nobody, and is brought to the same end should it return."""

    seconds = 45
    lab_options = {**RecoverCase.lab_options, "hosts": 4}

    def setUp(self):
        super().setUp()
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=8\n[ssh]\nConnectTimeoutSec=5\n")
        self.hold_recovery_timer("dh1")

    def add_and_cut(self, node, point, host, expect, options=()):
        """Its output, and the job."""
        cut = At(self, point, lambda: self.lab.cut_power(host))
        said = self.add(address(node), expect=expect, options=options)
        cut.done()
        return said, self.newest_job()["job"]

    def boot_and_follow(self, host):
        self.lab.boot(host)
        at = self.lab.host(host)
        self.wait(f"{host} has caught up", lambda: not at.path("/var/lib/dhetcd/host/lock.json").exists(), 90)
        self.assert_nothing_left()

    def need_dh4(self):
        if address(4) not in str(members(self.lab)):
            self.add(address(4))
        self.before, self.list_before = states(self.lab), members(self.lab)

    def test_1_new_node(self):
        said, _ = self.add_and_cut(3, "run.unpack.after-intent", NEW, ROLLED_BACK)
        self.assertIn(f"{address(3)} does not answer", said)
        self.add(address(4))
        self.boot_and_follow(NEW)
        self.assertEqual(states(self.lab)[NEW], self.before[NEW])
        self.assertNotIn(address(3), self.lab.read("dh1", CONFIG))
        self.assert_voters(3)

    def test_2_old_member(self):
        """Its operator decides, with the command that the message names."""
        self.need_dh4()
        said, job = self.add_and_cut(3, "run.unpack.after-intent", "dh4", STUCK)
        command = re.search(r"dhetcd recover --without=\S+ [0-9a-f]{8}", said)
        self.assertTrue(command, said)
        for wrong, why in ((address(2), "answers, and is not left out"), ("192.0.2.1", "is not a remote host of job")):
            done = self.dhetcd("recover", f"--without={wrong}", job)
            self.assertEqual(done.returncode, STUCK, done.stdout + done.stderr)
            self.assertIn(why, done.stdout + done.stderr)

        self.lab.exec("dh1", ["systemctl", "start", "dhetcd-recover.service"])
        self.wait("the job is retried", lambda: self.job(job)["state"] == "running")
        done = self.dhetcd(*command.group().split()[1:])
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertIn(f"dhetcd watch {job}", done.stderr)
        self.assertEqual(self.dhetcd("watch", job, timeout=240).returncode, STUCK)

        done = self.dhetcd(*command.group().split()[1:])
        self.assertEqual(done.returncode, ROLLED_BACK, done.stdout + done.stderr)
        self.boot_and_follow("dh4")
        self.wait_members()
        self.assert_unchanged(self.before, self.list_before)

    def test_3_new_node_with_a_vote(self):
        """The job cannot go back any more, and says what is missing."""
        self.need_dh4()
        said, _ = self.add_and_cut(3, "forward.finish.after-intent", NEW, REFUSED)
        command = re.search(r"dhetcd remove (\S+)", said)
        self.assertTrue(command, said)
        self.assertEqual(command.group(1), address(3))
        done = self.dhetcd("remove", "--yes", command.group(1))
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.boot_and_follow(NEW)
        self.assertEqual(self.lab.exec(NEW, ["systemctl", "is-enabled", "dh-etcd"], check=False).stdout, "disabled\n")
        self.assert_voters(3)

    def test_4_new_voter_in_verify(self):
        """The job ends without the node, as in any other step after the promotion. The node votes when it is back."""
        self.need_dh4()
        self.lab.write("dh1", CONF, "[job]\nStepTimeoutSec=15\n[recover]\nBudgetSec=4\n[ssh]\nConnectTimeoutSec=5\n")
        said, job = self.add_and_cut(3, "forward.verify.after-intent", NEW, REFUSED, options=["--move-data-aside"])
        self.assertEqual(self.job(job)["state"], "failed")
        self.assertIn(f"dhetcd remove {address(3)}", said)
        self.boot_and_follow(NEW)
        self.assert_voters(4)

    def give_up(self, point, *argv):
        """dh2 stays away for twelve budgets."""
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=1\n[ssh]\nConnectTimeoutSec=5\n")
        cut = At(self, point, lambda: self.lab.cut_power("dh2"))
        self.assertEqual(self.dhetcd(*argv).returncode, STUCK)
        cut.done()
        job = self.newest_job()["job"]
        self.wait("the job has failed", lambda: self.dhetcd("recover", job) and self.job(job)["state"] == "failed")
        self.assertIn(f"the job has ended without {address(2)}", self.job(job)["text"])
        self.boot_and_follow("dh2")
        self.lab.check_clients("dh1", "dh2", "dh4", complete=True)

    def test_5_no_job_stays_stuck_with_a_quorum(self):
        self.give_up("forward.finish.after-intent", "remove", "--yes", address(3))
        self.give_up("run.unpack.after-intent", "add", "--move-data-aside", address(3))


class HostReturns(RecoverCase):
    """A new voter was left out of "finish", and returns before its job has ended."""

    seconds, independent = 40, True

    def lose_and_boot(self, at="forward.verify.applied"):
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=8\n[ssh]\nConnectTimeoutSec=5\n")
        self.wait_at("forward.finish.before-intent")
        self.addCleanup(self.disarm)
        self.assertEqual(self.dhetcd("add", "--no-block", address(3)).returncode, 0)
        self.wait("the node votes", self.is_reached)
        self.lab.cut_power(NEW)
        self.wait_at(at)
        self.wait("the others are finished", self.is_reached, 180)
        self.lab.boot(NEW)
        self.lab.wait_healthy(3)

    def check_finished(self):
        self.disarm()
        self.wait_end("succeeded", 120)
        self.assert_configs(3)
        self.assert_nothing_left()
        done = self.dhetcd("rollback", "--yes", self.newest_job()["job"])
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assert_unchanged(self.before, self.list_before)

    def test_while_the_worker_runs(self):
        self.lose_and_boot()
        self.check_finished()

    def test_after_the_last_snapshots(self):
        self.lose_and_boot("forward.unlock.applied")
        self.worker("KILL")
        self.check_finished()

    def test_before_a_recovery(self):
        self.lose_and_boot()
        self.worker("KILL")
        self.check_finished()


class CutShort(RecoverCase):
    """Something dies at a point that no test could hit by luck."""

    def test_undo_on_another_disk(self):
        """config.yaml, which named the data, is gone already when the undo begins once more."""
        latest = self.lab.exec("dh1", ["readlink", "-f", "/etc/etcd/dh/latest"]).stdout.strip()
        link = f"/var/lib/etcd/dh/{latest.split('/')[-1]}"
        self.lab.exec(NEW, ["sh", "-ec", f"mkdir -p /data/etcd /var/lib/etcd/dh; rm -rf {link}; ln -s /data/etcd {link}"])
        before = states(self.lab)
        self.lab.break_script(NEW, "enable_dh_etcd_systemd", "fail")
        try:
            self.wait_at("host.Undo.restored", NEW)
            self.assertEqual(self.dhetcd("add", "--no-block", address(3)).returncode, 0)
            self.wait("the files are restored", lambda: self.is_reached(NEW), 120)
            self.lab.exec(NEW, ["pkill", "-KILL", "-x", "dhetcd-host"])
        finally:
            self.lab.fix(NEW, "enable_dh_etcd_systemd")
            self.disarm(NEW)
        self.wait_end("rolled-back", 120)
        self.assert_unchanged(before, self.list_before)
        self.lab.exec(NEW, ["sh", "-ec", f"rm {link}; rm -r /data"])

    def test_next_job_has_changed_a_host(self):
        """What was released is not proved once more: others may have changed it since."""
        self.lab.break_script(NEW, "enable_dh_etcd_systemd", "fail")
        try:
            self.wait_at("recover.begin")
            self.wait_at("host.Unlock.released", "dh2")
            self.assertEqual(self.dhetcd("add", "--no-block", address(3)).returncode, 0)
            self.wait("dh2 is released", lambda: self.is_reached("dh2"), 120)
            self.worker("KILL")
            self.wait("it is about to be recovered", self.is_reached)
            self.lab.exec("dh2", ["cp", "-a", CONFIG, "/root/config.yaml"])
            self.lab.exec("dh2", ["sh", "-c", f"echo '# of the next job' >>{CONFIG}"])
        finally:
            self.lab.fix(NEW, "enable_dh_etcd_systemd")
            self.disarm("dh1", "dh2")
        self.wait_end("rolled-back", 60)
        self.assertIn("# of the next job", self.lab.read("dh2", CONFIG))
        self.lab.exec("dh2", ["cp", "-a", "/root/config.yaml", CONFIG])
        self.assert_unchanged(self.before, self.list_before)


class CrashedWorker(LabCase):
    seconds, sent_signals = 30, ("SEGV",)
    lab_options = {"hosts": 2, "members": 1, "switches": {"ca": "same"}, "meson_options": ["-Dfailpoints=true"]}

    def add_with_crash(self, point):
        kill = ["systemctl", "kill", "--kill-whom=main", "--signal=SEGV", "dhetcd-job-*"]
        crash = At(self, point, lambda: self.lab.exec("dh1", kill))
        said = " ".join(self.dhetcd("add", address(2)).stdout.split())
        crash.done()
        self.assertIn("the worker crashed with signal SEGV", said)
        return self.newest_job()["state"]

    def test_the_signal_is_reported(self):
        self.assertEqual(self.add_with_crash("run.preflight.after-intent"), "failed")
        self.assertEqual(self.add_with_crash("run.promote.after-commit"), "succeeded")
