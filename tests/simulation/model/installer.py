# SPDX-License-Identifier: LGPL-2.1-or-later
"""The programs in the installer's directory. master_install.sh follows the lab's imitation of that script."""

import re

from . import SECOND, Json, Violation, address_of, initial_cluster, local, number_of, require
from .deephaven import VERSION, Deephaven, Service
from .host import Host

CNF = local.INSTALLER / "cluster.cnf"
GENERATED = "DH_NODE_COUNT="
PHASES = ("connect", "stop", "copy", "check", "configure", "start")  # of master_install.sh
KILLED = 137  # the exit status of a shell whose command has got SIGKILL
CLEANUP = "\n".join(f"Removing temporary file {n}" for n in range(20))  # hides the cause from the last lines


def describe_node(index: int, number: int, *roles: str) -> str:
    settings = {"NAME": f"dh{number}", "HOST": address_of(number), **{f"ROLE_{role}": "true" for role in roles}}
    return "".join(f'DH_NODE_{index}_{key}="{value}"\n' for key, value in settings.items())


def etcd_nodes(cnf: str) -> list[int]:
    return sorted(map(number_of, re.findall(r'_HOST="(.*)"\n.*_ROLE_ETCD="true"', cnf)))


def all_nodes(cnf: str) -> list[int]:
    return sorted(map(number_of, re.findall(r'_HOST="(.*)"', cnf)))


class Installer:
    def __init__(self, deephaven: Deephaven, hosts: list[Host], version: str, leaves: int) -> None:
        self.deephaven = deephaven
        self.etcd = deephaven.etcd
        self.hosts = hosts
        self.version = version
        self.leaves = leaves  # the member that the job replaces, or 0
        self.old_was_dead = False
        self.original = ""  # cluster.cnf before the job, without its generated part
        self.phase = 0  # the next one
        self.phase_time = 100 * SECOND  # A complete run takes ten minutes.
        self.runs: list[str] = []  # "running", "terminated", "failed", "failed as expected" or "complete"
        self.stops_etcd = False  # as if monit supervised the members
        self.busy = 0  # the time that all runs have taken
        self.terminated_at = 0
        self.forgets_start = 0  # the server whose monit forgets the order to start everything
        self.met_outage = False  # The job may take an outage for the reason why the last run has ended.
        self.disk_was_full = False
        self.runs_of_step: list[bool] = []  # for each run, whether the new nodes were members

    def create_directory(self) -> None:
        members = list(self.etcd.members)
        self.original = f'DH_CLUSTER_NAME="site"\nDH_VERSION="{self.version}"\nDH_SSH_USER="dh_service"\n'
        for index, number in enumerate(members, 1):
            self.original += describe_node(index, number, "ETCD", "INFRA" if number == 1 else "QUERY")
        self.original += describe_node(len(members) + 1, len(self.deephaven.servers), "QUERY")

        local.write(CNF, self.original.encode())
        self.run_jar()
        for name in ("master_install.sh", f"Installer-{self.version}.jar"):
            (local.INSTALLER / name).touch(0o755)
        local.write(local.INSTALLED_CNF, CNF.read_text().replace(self.version, VERSION).encode())
        local.switch_version(VERSION)

    def identify(self, argv: list[str]) -> str:
        if argv[0].endswith("/master_install.sh"):
            return PHASES[self.phase]
        return {"-version": "java", "-jar": "jar", "cnf": "edit-cnf"}.get(argv[1], argv[1])

    def serve(self, method: str, argv: list[str]) -> Json:
        """The reply has a status once the program has exited."""
        if method in PHASES:
            return self.run_phase(all_nodes(CNF.read_text()))
        if method == "edit-cnf" and argv[2] == "remove":
            self.remove_node(number_of(argv[5]), "--all-roles" in argv)
        elif method == "edit-cnf":
            self.add_nodes(argv[5:])
        elif method == "undo-cnf":
            require(not self.runs, "cluster.cnf was restored although the installer had run")
            local.write(CNF, self.original.encode())
        elif method == "jar":
            self.run_jar()
        elif method != "java":
            raise Violation(f"the model lacks the program {argv}")
        return {"status": 0}

    # ---- cluster.cnf ----

    def add_nodes(self, addresses: list[str]) -> None:
        text = CNF.read_text().partition(GENERATED)[0]
        for address in addresses:
            text += describe_node(text.count("_HOST=") + 1, number_of(address), "ETCD")
        local.write(CNF, text.encode())

    def remove_node(self, number: int, all_roles: bool) -> None:
        """Every member has another role, so only --all-roles deletes its node."""
        require(number == self.leaves, f"dh{number} was removed from cluster.cnf")
        require(self.old_was_dead or not (all_roles or number in self.etcd.members),
                f"the live member dh{number} was removed from cluster.cnf")
        text = CNF.read_text().partition(GENERATED)[0]
        index = int(re.findall(rf'DH_NODE_(\d+)_HOST="{address_of(number)}"', text)[0])
        if all_roles:
            text = re.sub(rf"DH_NODE_{index}_.*\n", "", text)
            text = re.sub(r"(?<=DH_NODE_)\d+", lambda found: str(int(found[0]) - (int(found[0]) > index)), text)
        else:
            text = text.replace(f'DH_NODE_{index}_ROLE_ETCD="true"', f'DH_NODE_{index}_ROLE_ETCD="false"')
        local.write(CNF, text.encode())

    def run_jar(self) -> None:
        text = CNF.read_text()
        require(GENERATED not in text, "the jar was run on a cluster.cnf that has a generated part")
        local.write(CNF, f"{text}{GENERATED}{text.count('_HOST=')}\n".encode())

    # ---- master_install.sh ----

    def is_running(self) -> bool:
        return "running" in self.runs

    def launch(self) -> None:
        cnf = CNF.read_text()
        hosts = [host for host in self.hosts if not self.etcd.is_cut_off(host.number)]
        require(self.etcd.backed_up, "the installer was run without a backup")
        require(not self.etcd.defects, f"the installer was run for a job that cannot succeed: {self.etcd.defects}")
        require(not any(host.lock_holder() for host in hosts), "the installer was run while a host was locked")
        require(not self.deephaven.started_by_job(), "the installer was run after the job had started services")
        require(all(self.etcd.now >= server.command[1] for server in self.deephaven.servers.values()),
                "the installer was run while a command of a failed run was still working")
        require("terminated" not in self.runs, "the installer was run after a terminated run")

        is_last_step = all(host.number in self.etcd.voters() for host in self.hosts if not host.original.enabled)
        has_left = self.leaves if is_last_step or self.old_was_dead else 0
        require(GENERATED in cnf and etcd_nodes(cnf) == [host.number for host in self.hosts if host.number != has_left],
                "the installer was not prepared")
        require(self.etcd.gone not in all_nodes(cnf), "the installer was run while cluster.cnf listed the dead host")
        require(not self.leaves or self.runs or self.etcd.gone or self.leaves in all_nodes(cnf),
                "a host that was back before the installer has lost its roles")

        earlier = self.runs_of_step.count(is_last_step)
        require(earlier < 2, "the installer was run a third time in one step")
        require(not earlier or self.met_outage, "the installer was run again although no outage had ended its run")
        if not is_last_step:
            unprepared = not all(host.server.has_etcd for host in self.hosts)
            require(unprepared or self.runs[-1:] == ["failed"] or (self.version != VERSION and not earlier),
                    "the installer was run needlessly before the nodes were members")
        self.met_outage = False
        self.runs_of_step.append(is_last_step)
        self.runs.append("running")

    def end(self, result: str, status: int, text: str) -> Json:
        if self.is_running():
            self.runs[-1], self.phase = result, 0
        return {"status": status, "text": text}

    def end_in_outage(self, status: int, text: str) -> Json:
        self.met_outage = True
        return self.end("failed", status, f"{text}\n{CLEANUP}")

    def terminate(self) -> Json:
        if self.is_running():
            self.terminated_at = self.etcd.now
        return self.end("terminated", KILLED, "Killed")

    def run_phase(self, numbers: list[int]) -> Json:
        """Works on these servers in turn. The script fails at an unreachable one, or if the list lacks a server."""
        phase = PHASES[self.phase]
        for number in numbers:
            if self.etcd.is_cut_off(number):
                message = f"ssh: connect to host {address_of(number)} port 22: No route to host"
                return self.end_in_outage(1, f"[dh{number}] {message}")
            self.change_server(phase, number)
        if len(numbers) < len(all_nodes(CNF.read_text())):
            self.disk_was_full = True
            return self.end("failed", 1, "No space left on device")

        if phase == "check" and self.hosts[0].files.initial_cluster != initial_cluster(etcd_nodes(CNF.read_text())):
            return self.end("failed as expected", 1, "FAILED: etcd_configure.sh.setup_check")
        if phase == "check":
            self.start_members()
        if phase == "check" and not self.etcd.has_quorum():
            return self.end_in_outage(1, "etcd_configure.sh.health_check: the etcd cluster is not healthy")

        self.etcd.now += self.phase_time
        self.busy += self.phase_time
        self.phase += 1
        return self.end("complete", 0, "Installation complete") if self.phase == len(PHASES) else {}

    def start_members(self) -> None:
        for host in self.hosts:
            if host.etcd_was_stopped:
                host.start_etcd()

    def stop_server(self, number: int) -> None:
        server = self.deephaven.servers[number]
        if number == 1:
            self.deephaven.first_stop = self.deephaven.first_stop or self.etcd.now
        for service in server.services.values():
            service.started = 0
        if server.monit_stops:
            server.monit_runs = False
        if self.stops_etcd and number in self.etcd.processes and self.hosts[number - 1].original.enabled:
            self.hosts[number - 1].stop_etcd(by_person=False)

    def change_server(self, phase: str, number: int) -> None:
        server = self.deephaven.servers[number]
        if phase == "stop":
            self.stop_server(number)
        elif phase == "start":
            server.monit_runs = True
            server.services = server.services or {"db_query_server": Service(0, ran_before=False)}
            for service in server.services.values():
                service.started = 0 if number == self.forgets_start else self.etcd.now
        elif phase == "copy":
            server.version, server.has_etcd = self.version, True
            if number == local.HOST:
                local.switch_version(self.version)
        elif phase == "configure":
            server.endpoints = tuple(etcd_nodes(CNF.read_text()))
            if number == local.HOST:
                local.write(local.INSTALLED_CNF, CNF.read_bytes())
