# SPDX-License-Identifier: LGPL-2.1-or-later
"""Deephaven's services under monit, on every node of cluster.cnf."""

import dataclasses

from . import SECOND, Json, require
from .etcd import Cluster

VERSION, NEXT_VERSION = "1.20250101.001", "1.20250601.002"
START_TIME = SECOND
START_ORDER = ("configuration_server", "authentication_server")  # All other services need these.
STOPPED_BY_PERSON = "db_merge_server"


@dataclasses.dataclass
class Service:
    started: int  # 0 while it is stopped
    ran_before: bool
    passive: bool = False  # monit starts it only when it is told to
    started_by_job: bool = False
    stopped_again: bool = False  # by a person, after the job has started it
    stop_was_seen: bool = False  # monit has told the job about that

    def status(self, now: int) -> str:
        if not self.started:
            return "Not monitored"
        return "OK" if now >= self.started + START_TIME else "Initializing"

    def pid(self) -> int:
        return self.started and 2 + self.started // 1000 % 4_000_000


@dataclasses.dataclass
class Server:
    services: dict[str, Service] = dataclasses.field(default_factory=dict)
    version: str = VERSION  # empty on a host without Deephaven
    has_etcd: bool = True
    monit_runs: bool = True
    runs_installer: bool = False  # A person has started master_install.sh there.
    monit_stops: bool = False  # The installer stops monit together with the services.
    command: tuple[int, int] = (0, 0)  # when a command of a failed installer run has started, and when it ends
    endpoints: tuple[int, ...] = ()  # only for a server outside the cluster, whose client files the installer writes

    def describe(self, now: int) -> Json:
        """Returns the answer to DescribeDeephaven."""
        for service in self.services.values():
            service.stop_was_seen = service.stopped_again
        processes = [{"name": name, "status": s.status(now), "running": s.status(now) == "OK", "stopped": not s.started,
                      "starting": s.status(now) == "Initializing", "active": not s.passive, "pid": s.pid(),
                      "dated": bool(s.started), "began_usec": s.started} for name, s in self.services.items()]
        installation = {"version": f"/usr/illumon/{self.version}", "admin": "irisadmin", "now_usec": now,
                        "runs_installer": self.runs_installer}
        if self.version and not self.monit_runs:
            return {**installation, "answered": False, "monit_down": True, "error": "monit is not running",
                    "processes": []}
        if not processes:
            return {"answered": False, "processes": []}
        return {**installation, "answered": True, "processes": processes}


class Deephaven:
    def __init__(self, etcd: Cluster, servers: int) -> None:
        self.etcd = etcd
        self.servers = {number: Server() for number in range(1, servers + 1)}
        self.version = VERSION  # before the job
        self.bare: set[int] = set()  # the hosts that had no Deephaven before the job
        self.first_start = 0  # when the job first started a service
        self.first_stop = 0  # when the installer first stopped the configuration server
        self.out_of_order = ""

    def run_services(self) -> None:
        """dh1 is the infrastructure node. The first and the last server have a service that a person has stopped."""
        for number, server in self.servers.items():
            if not server.version:
                continue
            for name in (*START_ORDER, "iris_controller") if number == 1 else ("db_query_server",):
                server.services[name] = Service(self.etcd.now - 500 * SECOND, ran_before=True)
            if number in (1, len(self.servers)):
                server.services[STOPPED_BY_PERSON] = Service(0, ran_before=False)

    def make_bare(self, number: int) -> None:
        self.servers[number] = Server(version="", has_etcd=False, monit_runs=False)
        self.bare.add(number)

    def services(self) -> dict[tuple[int, str], Service]:
        return {(number, name): service for number, server in self.servers.items()
                for name, service in server.services.items()}

    def missing(self) -> set[tuple[int, str]]:
        return {key for key, service in self.services().items()
                if service.ran_before and not service.started and not service.stopped_again}

    def downtime(self) -> int | None:
        """Returns the time from the first stop of the configuration server to its last start, if it runs again."""
        started = self.first_stop and self.servers[1].services[START_ORDER[0]].started
        return started - self.first_stop if started else None

    def started_by_job(self) -> set[tuple[int, str]]:
        return {key for key, service in self.services().items() if service.started_by_job}

    def controller(self) -> Service | None:
        """Returns the service that a person stops in the tests of that, if the job has started it and it runs."""
        service = self.servers[1].services.get("iris_controller")
        return service if service and service.started_by_job and service.started else None

    def stop_controller(self) -> None:
        if service := self.controller():
            service.started, service.stopped_again = 0, True

    def configuration_server(self) -> Service:
        return self.servers[1].services[START_ORDER[0]]

    def is_half_started(self) -> bool:
        """Returns whether the job has started the services that all others need, but not yet the controller."""
        return {name for _, name in self.started_by_job()} == set(START_ORDER)

    def stop_configuration_server(self) -> None:
        service = self.configuration_server()
        service.started, service.stopped_again = 0, True

    def upgraded(self) -> set[int]:
        return {number for number, server in self.servers.items()
                if server.version not in (self.version, "") and number not in self.bare}

    def start(self, number: int, names: list[str], monitored: list[str]) -> None:
        """Starts services at the worker's request. monit also starts an active one that it is told to monitor."""
        require(self.servers[number].monit_runs, f"services were started on dh{number} without starting monit")
        require(not self.configuration_server().stop_was_seen,
                "services were started after a person had stopped the configuration server")
        for name in (*names, *monitored):
            service = self.servers[number].services[name]
            require(service.ran_before and not service.stopped_again,
                    f"{name} was started on dh{number}, although a person had stopped it")
            if service.passive and name not in names:
                continue
            for needed in START_ORDER[:START_ORDER.index(name)] if name in START_ORDER else START_ORDER:
                earlier = self.servers[1].services[needed]
                if earlier.status(self.etcd.now) != "OK" and not earlier.stopped_again:
                    self.out_of_order = f"{name} was started on dh{number} before {needed} was running"
            if not service.started:
                service.started, service.started_by_job = self.etcd.now, True
                self.first_start = self.first_start or self.etcd.now
