# SPDX-License-Identifier: LGPL-2.1-or-later
"""The whole model, and the sites and jobs that it can represent."""

from typing import NamedTuple

from . import SECOND, local
from .deephaven import NEXT_VERSION, VERSION, Deephaven, Service
from .etcd import Cluster
from .host import Host
from .installer import Installer

WINDOW = 7200 * SECOND  # of a scheduled job


class Scenario(NamedTuple):
    members: int
    hosts: int
    kind: str = "add"
    rollback: bool = False  # "dhetcd rollback" follows the addition
    scheduled: bool = False
    lacks_etcd: bool = False  # on the new nodes
    bare: bool = False  # The new nodes lack Deephaven too.
    upgrade: bool = False
    passive_service: bool = False
    stops_monit: bool = False  # The installer stops monit itself on dh2.
    stops_etcd: bool = False  # The installer stops the existing members.
    locked: bool = False  # Another job holds dh2 for the first two minutes.
    leaves: int = 0  # the member that the job removes or replaces
    dead: bool = False  # That member's host was lost before the job.
    etcd_dead: bool = False  # Only that member's etcd is dead, and its host answers.
    slow: bool = False  # Each installer run stays within its time limit, but the job takes more than three hours.
    window: int = WINDOW  # of a scheduled job
    earlier_failure: str = ""  # An earlier job with the same request has failed, because its installer was killed here.
    earlier_command: int = 0  # A command of that installer goes on working for this time after its job has ended.

    @property
    def installs(self) -> bool:
        return self.kind in ("grow", "replace-install")

    def initial_members(self) -> list[int]:
        """The member that leaves is on the last host, so that a new node gets the name that matches its own host."""
        return [*range(1, self.members), self.leaves or self.members]


SCENARIOS = {
    "1-to-3": Scenario(1, 3),
    "3-to-5": Scenario(3, 5),
    "3-back-to-1": Scenario(1, 3, rollback=True),
    "5-back-to-3": Scenario(3, 5, rollback=True),
    "grow": Scenario(1, 3, "grow", scheduled=True, lacks_etcd=True),
    "grow-all-day": Scenario(1, 3, "grow", scheduled=True, lacks_etcd=True, window=10 * WINDOW),
    "grow-to-5": Scenario(3, 5, "grow", scheduled=True, lacks_etcd=True, passive_service=True),
    "grow-bare": Scenario(1, 3, "grow", scheduled=True, lacks_etcd=True, bare=True, locked=True),
    "grow-monit": Scenario(1, 3, "grow", scheduled=True, lacks_etcd=True, stops_monit=True, stops_etcd=True),
    "grow-once": Scenario(1, 3, "grow", scheduled=True),
    "upgrade": Scenario(1, 3, "grow", upgrade=True),
    "upgrade-again": Scenario(1, 3, "grow", upgrade=True, earlier_failure="install/dh1/installer.check/1"),
    "grow-again": Scenario(1, 3, "grow", lacks_etcd=True, earlier_failure="install/dh1/installer.copy/1",
                           earlier_command=280 * SECOND),
    "grow-slow": Scenario(1, 3, "grow", lacks_etcd=True, slow=True),
    "remove": Scenario(3, 3, "remove", leaves=3),
    "remove-dead": Scenario(3, 3, "remove", leaves=3, dead=True),
    "remove-dead-etcd": Scenario(3, 3, "remove", leaves=3, etcd_dead=True),
    "replace": Scenario(3, 4, "replace", leaves=4),
    "replace-dead": Scenario(3, 4, "replace", leaves=4, dead=True),
    "replace-dead-etcd": Scenario(3, 4, "replace", leaves=4, etcd_dead=True),
    "replace-install": Scenario(3, 4, "replace-install", leaves=4, lacks_etcd=True),
    "replace-install-dead": Scenario(3, 4, "replace-install", leaves=4, dead=True, lacks_etcd=True),
    "replace-install-once": Scenario(3, 4, "replace-install", leaves=4, dead=True),
}


class Site:
    def __init__(self, scenario: Scenario, now: int) -> None:
        """A site with an installer has monit, and one more server, which has neither etcd nor dhetcd."""
        servers = scenario.hosts + scenario.installs
        self.scenario = scenario
        self.etcd = Cluster(scenario.initial_members(), now)
        self.deephaven = Deephaven(self.etcd, servers)
        if scenario.bare:
            for number in range(scenario.members + 1, scenario.hosts + 1):
                self.deephaven.make_bare(number)
        self.hosts = [Host(number, self.etcd, self.deephaven) for number in range(1, scenario.hosts + 1)]
        self.nodes = [host.number for host in self.hosts if host.number not in self.etcd.members]
        self.installer = Installer(self.deephaven, self.hosts, NEXT_VERSION if scenario.upgrade else VERSION,
                                   scenario.leaves)

        local.install(list(self.etcd.members))
        for number in self.nodes:
            self.deephaven.servers[number].has_etcd = not scenario.lacks_etcd
        if scenario.installs:
            self.deephaven.servers[servers].endpoints = tuple(self.etcd.members)
            self.deephaven.run_services()
            self.deephaven.servers[2].monit_stops = scenario.stops_monit
            self.installer.stops_etcd = scenario.stops_etcd
            self.installer.create_directory()
        if scenario.slow:
            self.installer.phase_time = 1500 * SECOND
        if scenario.dead:
            self.etcd.gone = self.etcd.found_dead = scenario.leaves
            self.installer.old_was_dead = True
            self.etcd.die(scenario.leaves)
            self.deephaven.servers[scenario.leaves].services.clear()
        elif scenario.etcd_dead:
            self.etcd.found_dead = scenario.leaves
            self.etcd.die(scenario.leaves)
        elif scenario.leaves:
            self.etcd.leader = scenario.leaves  # The job has to hand the leadership over.
        if scenario.locked:
            self.hosts[1].busy_until = now + 180 * SECOND
        if scenario.passive_service:
            service = Service(now - 500 * SECOND, ran_before=True, passive=True)
            self.deephaven.servers[1].services["log_aggregator_service"] = service

    def end_earlier_job(self) -> None:
        """Makes the job that has just ended an earlier one, so that the rules apply to the next job alone.
        A person starts the services in between, because a job starts only those that were running."""
        local.rename_job("89abcdef")
        for key in self.deephaven.missing():
            self.deephaven.services()[key].started = self.etcd.now
        self.deephaven.servers[len(self.deephaven.servers)].command = (self.installer.terminated_at,
                                                                       self.etcd.now + self.scenario.earlier_command)
        self.etcd.backed_up = False
        self.deephaven.version, self.deephaven.first_stop = self.installer.version, 0
        self.installer = Installer(self.deephaven, self.hosts, self.installer.version, self.scenario.leaves)

    def begin_repetition(self) -> None:
        """Makes the rules about the installer and the services apply to a second job alone."""
        self.etcd.backed_up = False
        self.installer.runs, self.installer.runs_of_step = [], []
        for service in self.deephaven.services().values():
            service.started_by_job = service.stopped_again = False

    def nodes_vote(self) -> bool:
        """Returns whether the job has passed its point of no return. For a removal, that is the removal itself."""
        if not self.nodes:
            return self.scenario.leaves not in self.etcd.members
        return self.etcd.voters() >= set(self.nodes)
