# SPDX-License-Identifier: LGPL-2.1-or-later
"""What the integration tests of dhetcd share."""

import contextlib
import json
import os
import pathlib
import re
import sys
import threading
import time
import unittest

from dhlab import Lab, crashes, fingerprint, layout, run

LAB = pathlib.Path(__file__).resolve().parents[1]
CONF = "/etc/dhetcd/dhetcd.conf.d/50-test.conf"
FAILPOINTS = "/var/lib/dhetcd/failpoints"
EVENTS = LAB.parents[1] / "src" / "basic" / "event.h"
# An ordinary stop is canceled by a call that arrives meanwhile, as when the hosts compare their histories.
# If a stop cancels the start that such a call has caused, dbus-daemon fails all calls for 25 s. That start ends first.
STOP_DAEMON = "systemctl start dhetcdd || true; systemctl stop --job-mode=replace-irreversibly dhetcdd"
REMOVED_DROP_IN = "dhetcd-removed.conf"  # A removed member keeps it.
BOOT_UNITS = ("dhetcd-recover.service", "dhetcd-recover.timer")
ERROR, WARNING, NOTICE, INFO, DEBUG = 3, 4, 5, 6, 7
LEVELS = {
    **dict.fromkeys(("JOB_WAITING", "STEP_STARTED", "STEP_DONE", "STEP_SKIPPED", "STEP_PROGRESS",
                     "SNAPSHOT_TAKEN", "SCRIPT_OUTPUT", "UNIT_CHANGED", "HOST_CHANGED"), (NOTICE, INFO, DEBUG)),
    **dict.fromkeys(("JOB_QUEUED", "JOB_SUCCEEDED", "JOB_CANCELED"), (NOTICE,)),
    **dict.fromkeys(("JOB_ROLLED_BACK", "JOB_REVERTING"), (WARNING,)),
    **dict.fromkeys(("JOB_REFUSED", "JOB_FAILED", "STEP_FAILED"), (ERROR,)),
    "INSTALLER_OUTPUT": (WARNING, INFO),
    "UNDO_FAILED": (ERROR, INFO, DEBUG),  # the same again is quiet
    "JOB_STUCK": (2, INFO),
}
SUCCEEDED, REFUSED, USAGE, FOUND, ROLLED_BACK, STUCK, BUSY = 0, 1, 2, 3, 10, 11, 75
# Every run compiles for this system too, so it does that as fast as it can.
OLDEST = {"suite": "bullseye", "etcd_version": "3.4.23",
          "meson_options": ("-Doptimization=0", "-Ddebug=false", "-Dman=false", "-Dtests=disabled")}
JOB_VERBS = {"add", "grow", "remove", "replace", "rollback", "rescue", "recover", "watch"}


def address(number):
    return f"10.128.1.{148 + number}"


def states(lab):
    """Every host's fingerprint."""
    found = {h.name: lab.fingerprint(h.name) for h in lab.hosts}
    for one in found.values():
        one.pop("sha256")
    return found


PREPARE = """
set -e
useradd --create-home --groups dhetcd,systemd-journal alice
useradd --create-home stranger
install -m 0600 -o dhetcd-ssh /etc/dhetcd/ssh/id_ed25519.pub /var/lib/dhetcd-ssh/.ssh/authorized_keys
mv /root/.ssh/authorized_keys /root/.ssh/authorized_keys.away
if pkaction --version | grep -qF 0.105; then
    cp /usr/share/dhetcd/60-dhetcd.pkla /etc/polkit-1/localauthority/50-local.d
fi
"""


def prepare_operators(lab):
    """alice may add nodes, a stranger may not; hosts are reached as a user who is not root."""
    for host in lab.hosts:
        lab.exec(host.name, ["sh", "-c", PREPARE])
    lab.write("dh1", CONF, "[ssh]\nUser=dhetcd-ssh\n")


def members(lab):
    """The member list as a set of comparable entries."""
    return {(m["ID"], m.get("name", ""), tuple(m["peerURLs"]), m.get("isLearner", False))
            for m in lab.members()["members"]}


class Fault(threading.Thread):
    """Waits beside a test for its `moment`, and acts then: inject() does both. done() raises what it raised."""

    WAIT_SECONDS = 300

    def __init__(self, moment, action):
        super().__init__(daemon=True)
        self.moment, self.action, self.error = moment, action, None
        self.start()

    def run(self):
        try:
            self.inject()
        except Exception as e:  # pylint: disable=broad-exception-caught
            self.error = e

    def done(self):
        self.join(120)
        if self.is_alive():
            raise TimeoutError(f"not done: what is to happen when {self.moment}")
        if self.error:
            raise self.error


class When(Fault):
    """Does something soon after the journal of dh1 tells of a step's phase. The job goes on meanwhile, a second or more on a
    busy machine: where the result depends on that, use At."""

    def __init__(self, lab, step, phase, action):
        self.lab, self.matches = lab, [f"DHETCD_STEP={step}", f"DHETCD_PHASE={phase}"]
        self.since = f"@{time.time():.6f}"
        super().__init__(f"the journal tells of {self.matches}", action)

    def told(self):
        return self.lab.exec("dh1", ["journalctl", "--no-pager", "-q", "-n", "1", "--since", self.since, "-o", "cat",
                                     *self.matches]).stdout

    def inject(self):
        deadline = time.monotonic() + self.WAIT_SECONDS
        while not self.told():
            if time.monotonic() > deadline:
                raise TimeoutError(f"the journal never told of {self.matches}")
            time.sleep(0.05)
        self.action()


class At(Fault):
    """Holds the worker of dh1 at a failpoint while it does something."""

    def __init__(self, case, point, action):
        self.case = case
        case.wait_at(point)
        super().__init__(f"the worker is at {point}", action)

    def inject(self):
        try:
            self.case.wait(self.moment, self.case.is_reached, self.WAIT_SECONDS)
            self.action()
        finally:
            self.case.disarm()


class LabCase(unittest.TestCase):
    """One lab for all tests of a class: `lab_options` says which."""

    lab_options = {}
    clients_work = True  # False while a test has broken a client folder on purpose
    sent_signals: tuple[str, ...] = ()  # those, such as "SEGV", that the tests send to imitate a crash

    @classmethod
    def setUpClass(cls):
        cls.new_lab()

    @classmethod
    def new_lab(cls):
        prefix = os.environ.get("DHETCD_LAB_PREFIX", "")  # two checkouts may run the same class at once
        options = {"etcd_version": os.environ.get("DHETCD_LAB_ETCD"), **cls.lab_options}  # see run-tests --etcd
        switches = dict(word.split("=") for word in os.environ.get("DHETCD_LAB_SWITCHES", "").split())
        options["switches"] = {**switches, **options.get("switches", {})}
        cls.lab = Lab(name=(prefix + cls.__name__.lower())[:31], replace=True, **{"thrifty": True, **options})
        cls.lab.up()

    @classmethod
    def tearDownClass(cls):
        cls.lab.down()

    def run(self, result=None):
        before = len(result.failures) + len(result.errors)
        super().run(result)
        if len(result.failures) + len(result.errors) > before:
            self.show_journal()
            self.new_lab()  # the next test must not suffer from what this one left
        return result

    def doCleanups(self):
        self.addCleanup(self.assert_no_crash)  # Added last, it runs before a cleanup removes the lab.
        return super().doCleanups()

    def assert_no_crash(self) -> None:
        hosts = self.lab.hosts if hasattr(self, "lab") else []
        self.assertEqual([line for host in hosts for line in crashes.find(host, self.sent_signals)], [])

    def show_journal(self):
        for host in self.lab.hosts:
            if host.init_pid():
                print(f"---- {host.name}: the last lines of dhetcd", file=sys.stderr)
                print(self.lab.exec(host.name, ["journalctl", "--no-pager", "-n", "40", "-o", "short",
                                                "_COMM=dhetcd-worker", "+", "_COMM=dhetcdd", "+", "_COMM=dhetcd"],
                                    check=False).stdout, file=sys.stderr)
                history = "systemctl status dhetcd-history | grep -v conf; cat /var/lib/dhetcd/history-state.json"
                history += "; systemctl status -n 3 dh-etcd"
                print(self.lab.exec(host.name, ["sh", "-c", history], check=False).stdout, file=sys.stderr)

    # -- doing ------------------------------------------------------------------------------
    def dhetcd(self, *argv, host="dh1", timeout=300):
        """After a job that has succeeded or was rolled back, the clients of every host must work."""
        done = self.lab.exec(host, ["dhetcd", *argv], check=False, timeout=timeout)
        verb = next((word for word in argv if not str(word).startswith("-")), None)
        if verb in JOB_VERBS and done.returncode in (SUCCEEDED, ROLLED_BACK) and self.clients_work \
                and not {"--no-block", "--help"} & set(argv):
            self.lab.check_clients()
        return done

    def as_user(self, user, *argv, host="dh1", timeout=300):
        return self.lab.exec(host, ["runuser", "-u", user, "--", *argv], check=False, timeout=timeout)

    def add(self, *nodes, expect=SUCCEEDED, options=(), host="dh1", timeout=300):
        """dhetcd add; its output must end with the expected exit status."""
        done = self.dhetcd("add", *options, *nodes, host=host, timeout=timeout)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        if self.job_files(host):
            self.assert_levels(self.newest_job(host)["job"], host)
        return done.stdout + done.stderr

    def hold_recovery_timer(self, host: str, *, persistent: bool = False) -> None:
        """Keeps the timer from retrying a stuck job until the host's next boot, or for good if `persistent` is set.
        A retry refuses other commands. Stopping the timer is not enough, because dhetcdd starts it."""
        self.lab.write(host, f"/{'etc' if persistent else 'run'}/systemd/system/dhetcd-recover.timer.d/10-hold.conf",
                       "[Timer]\nOnCalendar=\nOnCalendar=2099-01-01\n")
        self.lab.exec(host, ["systemctl", "daemon-reload"])
        self.lab.exec(host, ["systemctl", "try-restart", "dhetcd-recover.timer"])

    def assert_levels(self, job, host):
        """Every event of the job has a level that fits: a success is no more than a notice, a rollback a warning, stuck
        critical, and again with nothing new quiet."""
        kinds = {id: kind for kind, id in re.findall(r'X\((\w+), "(\w{32})"\)', EVENTS.read_text())}
        for line in self.journal(job, host):
            kind = kinds.get(line.get("MESSAGE_ID"))
            if kind:
                self.assertIn(int(line["PRIORITY"]), LEVELS.get(kind, range(8)), f"{kind}: {line['MESSAGE']}")

    def newest_job(self, host="dh1"):
        jobs = sorted((json.loads(line) for line in self.job_files(host)), key=lambda j: j["queued_usec"])
        self.assertTrue(jobs, "no job is on disk")
        return jobs[-1]

    def job_files(self, host):
        root = self.lab.host(host).path("/var/lib/dhetcd/jobs")
        return [p.read_text() for p in root.glob("*/job.json")]

    def job(self, name, host="dh1"):
        return next(j for j in map(json.loads, self.job_files(host)) if j["job"] == name)

    def wait(self, what, condition, timeout=120):
        return run.wait_until(what, condition, timeout)

    # -- failpoints, where the lab is built with them ----------------------------------------
    def failpoints(self, suffix="", host="dh1"):
        return self.lab.host(host).path(FAILPOINTS + suffix)

    def wait_at(self, point, host="dh1"):
        """Who comes to the point there waits, until disarm()."""
        self.disarm(host)  # it is for the first visit, and an earlier test may have come by
        self.lab.write(host, FAILPOINTS, f"{point} wait\n", 0o600)

    def is_reached(self, host="dh1"):
        return self.failpoints(".reached", host).exists()

    def disarm(self, *hosts):
        for host in hosts or ("dh1",):
            for suffix in ("", ".hit", ".reached"):
                self.failpoints(suffix, host).unlink(missing_ok=True)

    @contextlib.contextmanager
    def firewall(self, host, port=2379):
        """Drops what dh1 sends to one port of that host, by default etcd's client port."""
        rule = (f"table inet away {{\n chain incoming {{\n  type filter hook input priority 0\n"
                f"  ip saddr {address(1)} tcp dport {port} drop\n }}\n}}\n")
        self.lab.write(host, "/root/away.nft", rule)
        self.lab.exec(host, ["nft", "-f", "/root/away.nft"])
        try:
            yield
        finally:
            self.lab.exec(host, ["nft", "delete", "table", "inet", "away"])

    def catch_mail(self, *hosts):
        for host in hosts:
            self.lab.write(host, "/etc/dhetcd/notify.conf", "MAIL_TO=root\n", 0o600)
            self.lab.write(host, "/usr/sbin/sendmail", "#!/bin/sh\ncat | logger -t mailed\n", 0o755)

    def mailed(self, host):
        return layout.unwrap(self.lab.exec(host, ["journalctl", "-o", "cat", "-t", "mailed"]).stdout)

    def etcd_started(self, host):
        """When, in microseconds of the clock that all hosts share: time.monotonic()."""
        return int(self.lab.exec(host, ["systemctl", "show", "--value", "-p", "ExecMainStartTimestampMonotonic", "dh-etcd"]).stdout)

    def elected_early(self, host="dh1"):
        """Whether the etcd that runs now was told to start an election."""
        invocation = self.lab.exec(host, ["systemctl", "show", "--value", "-p", "InvocationID", "dh-etcd"]).stdout.strip()
        return "received MsgTimeoutNow" in self.lab.exec(host, ["journalctl", "-o", "cat", f"_SYSTEMD_INVOCATION_ID={invocation}"]).stdout

    def lengthen_elections(self, host="dh1"):
        """From its next start on, a new cluster would need 5 to 10 s for an election: also on a busy machine it is told first."""
        self.lab.exec(host, ["sed", "-i", "s/^election-timeout:.*/election-timeout: 5000/", "/etc/etcd/dh/latest/config.yaml"])

    def script_hangs(self, host):
        return self.lab.exec(host, ["pgrep", "-x", "sleep"], check=False).returncode == 0

    def has_learner(self):
        return any(m.get("isLearner") for m in self.lab.members()["members"])

    def add_foreign_learner(self):
        """As somebody else would; etcd refuses it until every voter has been connected for 5 s."""
        def added():
            done = self.lab.etcdctl("dh1", "member", "add", "etcd-9", "--learner",
                                    "--peer-urls=https://10.128.1.90:2380", check=False)
            self.assertIn("unhealthy cluster" if done.returncode else "etcd-9", done.stdout + done.stderr)
            return done.returncode == 0
        self.wait("another learner is added", added, timeout=15)

    def remove_learner(self):
        learner = next(m for m in self.lab.members()["members"] if m.get("isLearner"))
        self.lab.etcdctl("dh1", "member", "remove", f"{int(learner['ID']):x}")

    @contextlib.contextmanager
    def other_version(self, host):
        """The host's dhetcd is of another version for a while, which is given: the same program with that text."""
        program = "/usr/libexec/dhetcd/dhetcd-host"
        text = self.lab.exec(host, ["cat", program], text=False).stdout
        version = self.dhetcd("--version").stdout.split()[1].encode()
        other = version[:-1] + (b"9" if version[-1:] != b"9" else b"8")
        self.assertIn(version, text)
        self.lab.exec(host, ["mv", program, "/root/dhetcd-host"])
        self.lab.exec(host, ["tee", program], input=text.replace(version + b"\0", other + b"\0"), text=False)
        self.lab.exec(host, ["chmod", "755", program])
        try:
            yield other.decode()
        finally:
            self.lab.exec(host, ["mv", "/root/dhetcd-host", program])

    def journal(self, job, host="dh1"):
        """What people read of the job, and what its worker says for programs."""
        lines = self.lab.exec(host, ["journalctl", "--no-pager", "-o", "json", f"DHETCD_JOB={job}", "+",
                                     f"_SYSTEMD_UNIT=dhetcd-job-{job}.service"]).stdout
        return [json.loads(line) for line in lines.splitlines()]

    # -- proving ----------------------------------------------------------------------------
    def assert_voters(self, count):
        found = self.lab.members()["members"]
        self.assertEqual(len(found), count, found)
        for m in found:
            self.assertFalse(m.get("isLearner", False), m)
            self.assertTrue(m.get("name"), m)
        self.lab.wait_healthy(count)

    def assert_configs(self, count):
        """Every member's config.yaml lists all members, state new."""
        expected = ",".join(f"etcd-{n}=https://{address(n)}:2380" for n in range(1, count + 1))
        for n in range(1, count + 1):
            text = self.lab.read(f"dh{n}", "/etc/etcd/dh/latest/config.yaml")
            self.assertIn(f"initial-cluster: {expected}\n", text)
            self.assertIn("initial-cluster-state: new\n", text)

    def assert_nothing_left(self):
        """No lock, unit, ssh process or temporary file, once the hosts have exchanged their histories. A boot or the timer may
        start another exchange at any moment."""
        def is_clean():
            if any(h.path("/run/dhetcd-history").exists() for h in self.lab.hosts):
                return False
            began = time.monotonic()
            try:
                self.assert_hosts_are_clean()
            except AssertionError:
                argv = ["systemctl", "show", "--value", "-p", "StateChangeTimestampMonotonic", "dhetcd-history"]
                if all(int(h.exec(argv).stdout) / 1e6 < began for h in self.lab.hosts):
                    raise
                return False
            return True

        self.wait("no history is being exchanged", is_clean)

    def assert_hosts_are_clean(self):
        for host in self.lab.hosts:
            units = self.lab.exec(host.name, ["systemctl", "list-units", "--plain", "--no-legend", "--all",
                                              "dhetcd-job-*", "dhetcd-exec-*", "dhetcd-host-*", "dhetcd-etcd-*",
                                              "dhetcd-close-*", "dhetcd-survey-????????-*"]).stdout
            self.assertEqual(units.strip(), "", host.name)
            failed = self.lab.exec(host.name, ["systemctl", "--failed", "--plain", "--no-legend"]).stdout
            self.assertEqual([f for f in failed.splitlines() if "dhetcd-add@" not in f], [], host.name)
            self.assertFalse((host.path("/var/lib/dhetcd/host") / "lock.json").exists(), host.name)
            ssh = self.lab.exec(host.name, ["pgrep", "-x", "ssh"], check=False).stdout
            self.assertEqual(ssh, "", host.name)
            for tree in ("/etc/etcd", "/etc/sysconfig/deephaven", "/etc/systemd/system"):
                left = [str(p) for p in host.path(tree).rglob("*dhetcd-*")
                        if p.name not in (*BOOT_UNITS, REMOVED_DROP_IN)] if host.path(tree).exists() else []
                self.assertEqual(left, [], host.name)

    def assert_unchanged(self, before, list_before):
        self.assertEqual(members(self.lab), list_before)
        now = states(self.lab)
        for name, state in before.items():
            self.assertEqual(fingerprint.undone(state, now[name]), [], name)
        self.assert_nothing_left()


class RealHostCase(LabCase):
    """Hosts as people have them: each test gets a lab of its own, to change by hand as it likes, and a client that writes
    all the time. No acknowledged write is ever lost, and no key that was there before is missing for a moment."""

    lab_options = {"hosts": 2, "members": 1}
    independent = True
    writes = 20  # acknowledged in a test, at least

    @classmethod
    def setUpClass(cls):
        pass  # setUp() makes the lab

    @classmethod
    def tearDownClass(cls):
        pass

    def setUp(self):
        self.new_lab()
        self.addCleanup(self.lab.down)
        self.writer = self.lab.writer()
        self.writer.start()
        self.addCleanup(self.writer.stop)

    def run(self, result=None):
        before = len(result.failures) + len(result.errors)
        self.has_failed = lambda: len(result.failures) + len(result.errors) > before
        return unittest.TestCase.run(self, result)

    def tearDown(self):
        if self.has_failed():
            self.show_journal()

    def check_writes(self):
        """Every test that has added, or rolled back, ends with it."""
        self.wait("enough writes are acknowledged", lambda: self.writer.stats()["writes"] >= self.writes, 10)
        self.writer.stop()
        return self.writer.check(expect_writes=self.writes)
