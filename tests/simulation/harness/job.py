# SPDX-License-Identifier: LGPL-2.1-or-later
"""One job, from its first worker to its outcome. This file plays the parts of systemd and dhetcdd."""

import collections
import copy
import errno
import pickle
import signal
from collections.abc import Callable
from typing import NamedTuple

from model import SECOND, Json, Violation, address_of, local, require
from model.site import Site

from .calls import Call, identify
from .faults import FAULTS, NO_FAULT, Kind
from .network import CALL_DURATION, Network
from .worker import Worker

CALLS_MAX = 20_000
RECOVERIES_MAX = 3  # ExecStopPost=, and then both commands of a second unit
LEFTOVER_TIME = 60 * SECOND  # for which the commands of a terminated installer may still be running on the nodes
EXIT_STATUSES = (0, 1, 10, 11)
FILE_CHANGED, INSTALLER_SILENT = "b1c40ed2fd7a4b0d9a2c6dbb3f3f0b01", "b1c40ed2fd7a4b0d9a2c6dbb3f3f0af7"  # message IDs
INSTALLER_STEPS = ("prepare-installer", "install", "install-again")


class Hit(NamedTuple):
    """A fault that has occurred."""

    fault: str
    kind: Kind
    call: Call
    position: int  # in Job.calls
    committed: bool  # The job was past its point of no return after this call.
    installer_time: int  # what the installer's runs had taken by then
    time: int


class Job:
    def __init__(self, binary: int, site: Site, faults: dict[str, str]) -> None:
        self.binary = binary
        self.faults = faults  # by the name of the call
        self.site = site
        self.network = Network(self.site)
        self.verbs = ["run", "revert"] if site.scenario.rollback else ["run"]
        self.recoveries = 0
        self.killed = False
        self.installer_canceled = False  # A cancellation has made the worker stop master_install.sh.
        self.silence_reports = 0
        self.window_end = 0
        self.stage = ""
        self.calls: list[Call] = []
        self.hits: list[Hit] = []
        self.counts: collections.Counter[str] = collections.Counter()
        self.violation: str | None = None
        self.trace: Callable[[str], None] = lambda line: None
        self.before_call: Callable[[Worker, Call], None] = lambda worker, call: None

    def branch(self, call: Call, fault: str) -> "Job":
        """Returns an independent copy of the job with one more fault."""
        other = copy.copy(self)
        other.site, other.network = pickle.loads(pickle.dumps((self.site, self.network)))
        other.verbs, other.calls, other.hits, other.counts = map(
            copy.copy, (self.verbs, self.calls, self.hits, self.counts))
        other.faults = {**self.faults, call.name: fault}
        other.before_call = lambda worker, call: None
        return other

    # ---- workers ----

    def run(self) -> None:
        """Starts workers until the job has ended."""
        while not self.violation and (verb := self.next_verb()):
            self.start_worker(verb)

    def start_worker(self, verb: str) -> None:
        self.trace(f"dhetcd-worker {verb}")
        worker = Worker(self.binary, verb, self.site.etcd.now, after_kill=self.killed)
        self.stage, self.killed = verb, False
        self.follow(worker)

    def next_verb(self) -> str | None:
        if self.calls and not local.logged_outcome():
            self.recoveries += 1
            return "recover" if self.recoveries <= RECOVERIES_MAX else None
        if not self.verbs:
            return None
        verb = self.verbs.pop(0)
        self.network.pass_time(60 * SECOND)
        if verb == "revert":
            self.site.etcd.elect(anew=True)
        nodes = self.site.nodes or [self.site.scenario.leaves]
        local.store_job(self.site.scenario.kind, nodes, self.options(), revert=verb == "revert")
        return verb

    def options(self) -> Json:
        options: Json = {}
        if self.site.scenario.installs:
            options["installer-dir"] = str(local.INSTALLER)
        if self.site.scenario.leaves and self.site.nodes:
            options["old"] = address_of(self.site.scenario.leaves)
        if self.site.scenario.dead and self.site.scenario.installs:
            options["all-roles"] = True
        if self.site.scenario.scheduled:
            self.window_end = self.site.etcd.now + self.site.scenario.window
            options |= {"scheduled-for": "Sat 02:00", "window": self.site.scenario.window, "deadline": self.window_end}
        return options

    def follow(self, worker: Worker) -> None:
        etcd = self.site.etcd
        while "exit" not in (message := worker.receive()):
            if message["usec"] > etcd.now:
                etcd.now = message["usec"]
                etcd.catch_up()
            if "journal" in message:
                self.read_journal(dict(field.split("=", 1) for field in message["journal"]))
            elif "stop_programs" in message:
                if local.logged_note("installer-running") and any(hit.fault == "cancel" for hit in self.hits):
                    self.installer_canceled = True
                self.site.installer.terminate()
            else:
                call = self.name_call(message)
                self.before_call(worker, call)
                self.answer(worker, call)

        self.trace(f"exit status {message['exit']}")
        self.site.installer.terminate()  # Its unit is bound to that of the worker.
        if not self.killed and message["exit"] not in EXIT_STATUSES:
            self.violation = f"the worker exited with status {message['exit']}"

    def read_journal(self, entry: dict[str, str]) -> None:
        self.trace(f"    # {entry['MESSAGE']}")
        self.silence_reports += entry.get("MESSAGE_ID") == INSTALLER_SILENT
        phase = None if entry.get("MESSAGE_ID") == FILE_CHANGED else entry.get("DHETCD_PHASE")
        if phase == "intent":
            self.stage = entry["DHETCD_STEP"]
        elif phase == "undo":
            self.stage = "undo"
        elif phase == "undone" or (self.stage, phase) in (("install-again", "done"), ("install-again", "failed"),
                                                          ("install", "failed")):
            self.stage = "conclude"

    # ---- calls ----

    def name_call(self, message: Json) -> Call:
        host, service, method = identify(self.site, message)
        prefix = f"{self.stage}/dh{host}/{service}.{method}"
        self.counts[prefix] += 1
        return Call(f"{prefix}/{self.counts[prefix]}", self.stage, host, service, method, message)

    def check_repetition(self) -> None:
        """A cancellation that arrives with the last notes before the launch is too late to prevent it."""
        if any(call.stage == self.stage and call.is_installer_phase() for call in self.calls[:-1]):
            decided = max(n for n, call in enumerate(self.calls) if call.method == "log-note-installer-running")
            for hit in self.hits:
                require(hit.fault not in ("cancel", "stop", "window-ends", "ssh-breaks-late") or hit.position > decided,
                        f"the installer was run again in spite of the fault {hit.fault}")

    def answer(self, worker: Worker, call: Call) -> None:
        name = self.faults.get(call.name)
        fault = FAULTS[name] if name else NO_FAULT
        busy = self.site.installer.busy
        self.calls.append(call)
        try:
            require(len(self.calls) < CALLS_MAX, "the job does not end")
            self.network.pass_time(CALL_DURATION)
            if call.is_installer_phase() and not self.site.installer.is_running():
                require(not self.recoveries, "a recovery has run the installer")
                self.check_repetition()
                self.site.installer.launch()
            if call.starts_member() and self.recoveries:
                require(self.site.etcd.now >= self.site.installer.terminated_at + LEFTOVER_TIME,
                        "etcd was started while commands of the terminated installer may still have been running")
            reply = fault.inject(self.network, call)
            if fault.signal:
                reply["signal"] = fault.signal
        except Violation as violation:
            self.violation = str(violation)
            reply = {"signal": signal.SIGKILL}

        if self.site.scenario.leaves:  # A stale list would make the worker call the former member.
            local.store_endpoints(self.site.hosts[0].files.endpoints)
        if name:
            kind = "short" if (name, call.service) == ("fail", "etcd") else fault.kind  # etcd reports "unavailable".
            if kind == "short" and call.stage in INSTALLER_STEPS and not self.site.installer.is_running():
                self.site.installer.met_outage = True  # The worker cannot tell that this has not ended the last run.
            position = len(self.calls) - 1
            self.hits.append(Hit(name, kind, call, position, self.site.nodes_vote(), busy, self.site.etcd.now))
        if fault.signal in (signal.SIGTERM, signal.SIGINT):
            local.cancel_job(spare_installer=fault.signal == signal.SIGINT)

        result = reply.get("text") or reply.get("ssh") or errno.errorcode.get(reply.get("errno"), "")
        self.trace(f"{call.name}{':' + name if name else ''}  {result}".partition("\n")[0].rstrip())
        self.killed = reply.get("signal") == signal.SIGKILL
        worker.send({**reply, "usec": self.site.etcd.now})
