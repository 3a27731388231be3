# SPDX-License-Identifier: LGPL-2.1-or-later
"""One job, from its first worker to its outcome. This file plays the parts of systemd, dhetcdd and the network."""

import base64
import collections
import copy
import errno
import json
import os
import pickle
import re
import signal
import time
from collections.abc import Callable
from typing import NamedTuple

from model import SECOND, Json, Refusal, Violation, local, number_of, require, rules
from model.etcd import Cluster
from model.host import Host

from . import outcomes, protobuf
from .faults import FAULTS, NO_FAULT, Call, Fault
from .worker import Worker

CALL_DURATION = 10_000
DELAY = 5 * SECOND  # of a late request, and until a stopped member runs again
CALLS_MAX = 20_000
RECOVERIES_MAX = 3  # ExecStopPost=, and then both commands of a second unit
EXIT_STATUSES = (0, 1, 10, 11)
ERROR_NAMES = {"host": "org.dhetcd1.Error.Failed", "etcd": "14"}  # 14 is gRPC's UNAVAILABLE


class Scenario(NamedTuple):
    members: int
    hosts: int
    rollback: bool = False  # "dhetcd rollback" follows the addition


SCENARIOS = {"1-to-3": Scenario(1, 3), "3-to-5": Scenario(3, 5),
             "3-back-to-1": Scenario(1, 3, rollback=True), "5-back-to-3": Scenario(3, 5, rollback=True)}


class Job:
    def __init__(self, binary: int, scenario: Scenario, faults: dict[str, str]) -> None:
        self.binary = binary
        self.faults = faults  # by the name of the call
        self.etcd = Cluster(scenario.members, int(time.time()) * SECOND)
        self.hosts = [Host(number, self.etcd) for number in range(1, scenario.hosts + 1)]
        self.nodes = list(range(scenario.members + 1, scenario.hosts + 1))
        self.verbs = ["run", "revert"] if scenario.rollback else ["run"]
        self.recoveries = 0
        self.killed = False
        self.stage = ""
        self.calls: list[Call] = []
        self.counts: collections.Counter[str] = collections.Counter()
        self.delayed: list[tuple[int, Call | int]] = []  # a late request, or the number of a member to start
        self.expected = "rolled-back" if scenario.rollback else "succeeded"
        self.interrupted = False
        self.violation: str | None = None
        self.trace: Callable[[str], None] = lambda line: None
        self.before_call: Callable[[Worker, Call], None] = lambda worker, call: None
        local.install(list(self.etcd.members))

    def branch(self, call: Call, fault: str) -> "Job":
        """Returns an independent copy of the job with one more fault."""
        other = copy.copy(self)
        other.etcd, other.hosts = pickle.loads(pickle.dumps((self.etcd, self.hosts)))
        other.verbs, other.calls, other.counts, other.delayed = map(
            copy.copy, (self.verbs, self.calls, self.counts, self.delayed))
        other.faults = {**self.faults, call.name: fault}
        other.before_call = lambda worker, call: None
        return other

    def check(self) -> None:
        """Raises a Violation unless the finished job has kept all rules and has the expected outcome."""
        require(not self.violation, str(self.violation))
        missed = self.faults.keys() - {call.name for call in self.calls}
        require(not missed, f"the worker has not made the call {', '.join(sorted(missed))}")
        outcome = local.logged_outcome()
        require(outcome == self.expected, f"the outcome is {outcome} instead of {self.expected}")
        self.pass_time(DELAY)
        rules.check_end(self.etcd, self.hosts, self.expected)

    # ---- workers ----

    def run(self) -> None:
        """Starts workers until the job has ended."""
        while not self.violation and (verb := self.next_verb()):
            self.trace(f"dhetcd-worker {verb}")
            self.stage, self.killed = verb, False
            self.follow(Worker(self.binary, verb, self.etcd.now))

    def next_verb(self) -> str | None:
        if self.calls and not local.logged_outcome():
            self.recoveries += 1
            return "recover" if self.recoveries <= RECOVERIES_MAX else None
        if not self.verbs:
            return None
        verb = self.verbs.pop(0)
        self.pass_time(60 * SECOND)
        local.store_job(self.nodes, revert=verb == "revert")
        return verb

    def follow(self, worker: Worker) -> None:
        while "exit" not in (message := worker.receive()):
            self.etcd.now = message["usec"]
            if "journal" in message:
                self.read_journal(dict(field.split("=", 1) for field in message["journal"]))
                continue
            call = self.identify(message)
            self.before_call(worker, call)
            self.answer(worker, call)

        self.trace(f"exit status {message['exit']}")
        if not self.killed and message["exit"] not in EXIT_STATUSES:
            self.violation = f"the worker exited with status {message['exit']}"

    def read_journal(self, entry: dict[str, str]) -> None:
        self.trace(f"    # {entry['MESSAGE']}")
        if entry.get("DHETCD_PHASE") == "intent":
            self.stage = entry["DHETCD_STEP"]
        elif entry.get("DHETCD_PHASE") == "undo":
            self.stage = "undo"

    # ---- calls ----

    def identify(self, message: Json) -> Call:
        service, target, method = message["service"], message["target"], message["method"]
        host = local.HOST if service == "disk" or target == "local" else number_of(target)
        if service == "disk":
            method = name_of_file(target)
        prefix = f"{self.stage}/dh{host}/{service}.{method}"
        self.counts[prefix] += 1
        return Call(f"{prefix}/{self.counts[prefix]}", self.stage, host, service, method, message)

    def answer(self, worker: Worker, call: Call) -> None:
        fault = self.faults.get(call.name)
        self.calls.append(call)
        try:
            require(len(self.calls) < CALLS_MAX, "the job does not end")
            self.pass_time(CALL_DURATION)
            reply = self.inject(call, FAULTS[fault] if fault else NO_FAULT)
        except Violation as violation:
            self.violation = str(violation)
            reply = {"signal": signal.SIGKILL}

        # The first fault that interrupts the job decides its outcome. No later fault may change that.
        if fault and not self.interrupted and outcomes.interrupts(fault, self.calls, self.etcd):
            self.interrupted = True
            self.expected = outcomes.after_interruption(fault, self.calls, self.expected)

        result = reply.get("text") or errno.errorcode.get(reply.get("errno"), "")
        self.trace(f"{call.name}{':' + fault if fault else ''}  {result}".rstrip())
        self.killed = reply.get("signal") == signal.SIGKILL
        worker.send({**reply, "usec": self.etcd.now})

    def inject(self, call: Call, fault: Fault) -> Json:
        if fault.request == "rejected":
            reply = {"errno": errno.EIO} if call.service == "disk" else error_reply(call, "injected failure")
        elif fault.request == "delayed":
            self.delayed.append((self.etcd.now + DELAY, call))
            reply = {"errno": errno.ECONNRESET}
        else:
            reply = self.deliver(call)

        if fault.loses_reply:
            reply = {"errno": errno.ECONNRESET if call.service == "host" else errno.ETIMEDOUT}
        if fault.victim:
            self.stop_etcd(fault.victim(self.etcd, call))
        if fault.signal == signal.SIGTERM:
            local.cancel_job()
        return {**reply, "signal": fault.signal} if fault.signal else reply

    def deliver(self, call: Call) -> Json:
        try:
            if call.service == "host":
                return {"answer": json.dumps(self.hosts[call.host - 1].serve(call.method, call.request()))}
            if call.service == "etcd":
                return {"answer": base64.b64encode(self.ask_etcd(call)).decode()}
            return {}
        except Refusal as refusal:
            return error_reply(call, str(refusal))
        except ConnectionRefusedError:
            return {"errno": errno.ECONNREFUSED}
        except TimeoutError:
            return {"errno": errno.ETIMEDOUT}

    def ask_etcd(self, call: Call) -> bytes:
        if call.method in ("metrics", "version"):  # The worker ignores the body of /version.
            return self.etcd.metrics(call.host).encode()
        answer = self.etcd.serve(call.host, call.method, call.request(), call.message["token"])
        return protobuf.write_response(call.method, answer)

    # ---- events that the worker does not cause ----

    def stop_etcd(self, number: int) -> None:
        """A voter returns after a while, and a learner does not."""
        self.etcd.die(number)
        if number in self.etcd.voters():
            self.delayed.append((self.etcd.now + DELAY, number))

    def pass_time(self, usec: int) -> None:
        self.etcd.now += usec
        while self.delayed and self.delayed[0][0] <= self.etcd.now:
            _, event = self.delayed.pop(0)
            if isinstance(event, Call):
                self.trace(f"{event.name} arrives")
                self.deliver(event)
            elif event not in self.etcd.processes:
                self.trace(f"etcd on dh{event} runs again")
                self.hosts[event - 1].start_etcd()


def error_reply(call: Call, text: str) -> Json:
    return {"error": ERROR_NAMES[call.service], "text": text}


def name_of_file(path: str) -> str:
    """Returns a name without random parts. A record of the job log is named after its type, as in "log-intent"."""
    name = re.sub(r"\.dhetcd-\w{6}$", "", path.removesuffix(" (deleted)").rpartition("/")[2])
    if name == local.LOG.name:
        record = next(local.newest_records(), {})
        return "-".join(["log", *(record[field] for field in ("type", "key") if field in record)])
    return "directory" if os.path.isdir(path) else name
