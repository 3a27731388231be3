# SPDX-License-Identifier: LGPL-2.1-or-later
"""A lab in which events happen, and what is known about its past."""

import contextlib
import json
import time
import typing

from dhlab import Lab, LabError, grpc, odd
from dhlab.client import CLIENT, Client
from dhlab.host import Host
from dhlab.operator import ADDRESS, Answer, Operator, verb_of
from dhlab.run import wait_until

from .events import COMMANDS, Event
from .writes import Writes

FAILPOINTS = "/var/lib/dhetcd/failpoints"
SETTINGS = """[ssh]
ConnectTimeoutSec=6
[job]
StepTimeoutSec=45
SyncTimeoutSec=45
WaitTimeoutSec=10
[recover]
BudgetSec=20
RetryBudgetSec=10
"""
JOB_SECONDS = 600
ELECTION_SECONDS = 8
# No life runs the installer, or sets up nightly backups and notifications.
IGNORED_FINDINGS = ("cnf-stale", "backup-unverified", "backup-not-copied", "notification-unset")


class World(Operator):
    """The operator of a life also notes what the oracle has to know."""

    def __init__(self, lab: Lab, log: typing.Callable[[str], None]) -> None:
        super().__init__(lab, log=log, timeout=JOB_SECONDS, ignores=IGNORED_FINDINGS)
        for host in lab.hosts:
            host.write("/etc/dhetcd/dhetcd.conf.d/50-life.conf", SETTINGS)
        self.writes = Writes(lab)
        self.records: dict[tuple[str, str], dict] = {}  # by host and job, also those that were pruned
        self.boot_times: list[float] = []
        self.abandoned: list[tuple[set[str], float]] = []
        self.power_cuts = 0

    # -- what is so -------------------------------------------------------------------------
    def on(self) -> list[Host]:
        return [host for host in self.lab.hosts if host.init_pid()]

    def with_clients(self) -> list[Host]:
        return [host for host in self.on() if host.path(f"/{CLIENT}/endpoints").exists()]

    def jobs(self, host: Host) -> list[dict]:
        found = []
        for path in host.upper.glob("var/lib/dhetcd/jobs/*/job.json"):
            with contextlib.suppress(FileNotFoundError):
                found.append(json.loads(path.read_text()))
        self.records |= {(host.name, job["job"]): job for job in found}
        return sorted(found, key=lambda job: job["queued_usec"])

    def newest(self, host: Host, kind: str) -> str | None:
        found = [job["job"] for job in self.jobs(host) if job["kind"] == kind and job["state"] == "succeeded"]
        return found[-1] if found else None

    def is_busy(self, host: Host) -> bool:
        return any(job["state"] in ("queued", "running") for job in self.jobs(host))

    def member_list(self, host: Host) -> set[str]:
        """The members as that host's etcd knows them; empty unless it has a quorum."""
        with contextlib.closing(Client(self.lab)) as client:
            try:
                client.connect(timeout=5, first=host)
                answer = client.call("Cluster/MemberList")
            except (OSError, ValueError):
                return set()
        urls = [dict(grpc.fields(member))[3].decode() for number, member in grpc.fields(answer) if number == 2]
        return {self.lab.host(ADDRESS.search(url)[0]).name for url in urls}

    # -- the operator -----------------------------------------------------------------------
    def type(self, host: str, command: str) -> Answer:
        side = set()
        if verb_of(command) == "abandon":
            named = self.lab.host(ADDRESS.search(command)[0])
            side = self.member_list(named) | {named.name}
        answer = super().type(host, command)
        if "auth-off " in answer.text:  # no event switches it off, and the writer cannot log in to such a cluster
            raise LabError(f"a cluster without passwords serves: {answer.text}", host)
        if side and answer.code == 0:
            self.abandoned.append((side, time.time()))
        if command == "dhetcd recover --all":  # it does not wait for the exchange that it starts
            self.wait_recovered(self.on())
        self.jobs(answer.host)
        return answer

    def boot(self, host: Host) -> None:
        self.boot_times.append(time.time())
        super().boot(host)

    def wait_booted(self, hosts: list[Host]) -> None:
        """The boot itself does not end while etcd waits for a quorum."""
        for host in hosts:
            wait_until("sshd answers", host.ssh_banner, 120, host.name, every=0.5)
        if hosts:
            self.hurry_arp()
            self.wait_recovered(hosts)

    # -- waiting ----------------------------------------------------------------------------
    def wait_recovered(self, hosts: list[Host]) -> None:
        def has_ended(host: Host) -> bool:
            shown = host.exec(["systemctl", "show", "--value", "-p", "ActiveState,Job", "dhetcd-recover.service"])
            if shown.stdout.split() not in (["inactive"], ["failed"]):
                return False
            shown = host.exec(["systemctl", "show", "--value", "-p", "ActiveState,Job,StatusText", "dhetcd-history"])
            return shown.stdout.split() in (["inactive"], ["failed"]) or "Waiting" in shown.stdout

        for host in hosts:
            wait_until("the recovery has ended", lambda: has_ended(host), JOB_SECONDS, host.name, every=1.5)
        self.rest()

    def rest(self) -> None:
        """Until no job runs, and every etcd has taken a write or has had the time for it."""
        wait_until("no job runs", lambda: not any(map(self.is_busy, self.on())), JOB_SECONDS, every=0.5)
        since, running = time.time(), {host.name for host in self.on() if host.reachable(2379)}
        while not running <= self.writes.hosts_since(since) and time.time() < since + ELECTION_SECONDS:
            time.sleep(0.3)

    # -- events -----------------------------------------------------------------------------
    def happen(self, event: Event) -> None:
        """An event that has become impossible, as in a shortened life, does nothing."""
        hosts = [self.lab.host(name) for name in event.hosts]
        running = [host for host in hosts if host.init_pid()]
        self.boots = event.boots
        if event.verb == "on":
            self.switch_on([host for host in hosts if host not in running])
            return
        if event.verb == "off":
            for host in running:
                self.cut_power(host)
        elif event.verb == "same-ca":
            self.lab.set_switch(None, ca="same")
        elif event.verb == "timer":
            self.fire_timers()
        elif event.verb == "prune":
            for host in running:
                self.prune(host)
        elif event.verb == "state":
            self.make_odd(hosts[0], odd.STATES[event.name])
        elif hosts[0] in running:
            self.command(event, hosts[0], hosts[1:])
        self.rest()

    def switch_on(self, hosts: list[Host]) -> None:
        for host in hosts:
            self.boot(host)
        self.wait_booted(hosts)

    def cut_power(self, host: Host) -> None:
        self.log(f"{host.name} loses power")
        self.power_cuts += 1
        host.cut_power()
        self.hurry_arp()

    def hurry_arp(self) -> None:
        """A connection to a host that is off fails after 0.3 s, not at its timeout."""
        for host in self.on():
            host.exec(["ip", "-batch", "-"],
                      input="ntable change name arp_cache dev host0 retrans 100\nneighbour flush dev host0\n")

    def fire_timers(self) -> None:
        for host in self.on():
            host.exec(["systemctl", "start", "dhetcd-recover.service"])
        self.wait_recovered(self.on())

    def make_odd(self, host: Host, state: odd.State) -> None:
        """A state is made from a cluster whose members all work."""
        members = self.member_list(host)
        if not members or not members <= self.writes.hosts_since(time.time() - 5) or \
                self.type(host.name, "dhetcd doctor").text:
            return
        try:
            state.make(odd.Scene(self.lab, [self.lab.host(name) for name in sorted(members)], host))
            self.log("the state is made")
        except odd.NotPossible as e:
            self.log(e.what)

    def prune(self, host: Host) -> None:
        host.write("/etc/dhetcd/dhetcd.conf.d/60-prune.conf", "[job]\nKeepJobs=1\nKeepBackups=1\n")
        host.exec(["systemctl", "restart", "dhetcdd"])

    def command(self, event: Event, host: Host, others: list[Host]) -> None:
        jobs = {"backup": self.newest(host, "backup"), "addition": self.newest(host, "add")}
        if any(f"{{{name}}}" in COMMANDS[event.verb] and not job for name, job in jobs.items()):
            return
        command = "dhetcd " + COMMANDS[event.verb].format(*(other.address for other in others), **jobs)
        if event.at and event.verb == "restore" and not event.boots:
            command += " --others-are-off"  # a refused job would not reach its failpoint
        if event.at:
            self.interrupt(event, host, command)
        else:
            self.obey(host.name, command)

    def interrupt(self, event: Event, host: Host, command: str) -> None:
        reached = host.path(FAILPOINTS + ".reached")
        self.disarm(host)
        host.write(FAILPOINTS, f"{event.at} {'wait' if event.cut else 'kill'}\n", 0o600)
        answer = self.type(host.name, command + " --no-block")
        wait_until("the job is at its failpoint, or has ended", lambda: reached.exists() or not self.is_busy(host),
                   JOB_SECONDS, host.name, every=0.3)
        if reached.exists():
            self.cut_power(self.lab.host(event.cut))
        self.disarm(host)

        if answer.code == 0 and host.init_pid():
            answer = self.type(host.name, f"dhetcd watch {answer.json['job']}")
        if answer.state in (None, "refused"):
            answer.command = command
        self.follow(answer)

    @staticmethod
    def disarm(host: Host) -> None:
        for suffix in ("", ".hit", ".reached"):
            host.path(FAILPOINTS + suffix).unlink(missing_ok=True)

    def end(self) -> None:
        """All hosts are switched on, the timer fires, and the operator does what the doctor says on each host."""
        self.boots = False
        self.switch_on(self.off())
        self.fire_timers()
        for _ in range(3):
            typed, hosts = len(self.answers), self.with_clients()
            if all([self.obey(host.name, "dhetcd doctor") for host in hosts]) and \
                    len(self.answers) == typed + len(hosts):
                return
            self.rest()
        for host in self.with_clients():
            if text := self.type(host.name, "dhetcd doctor").text:
                raise LabError(f"the doctor's commands do not help: {text}", host.name)
