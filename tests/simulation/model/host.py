# SPDX-License-Identifier: LGPL-2.1-or-later
"""One host, as the worker sees it through org.dhetcd1.Host. The methods appear in the order of an addition.

src/protocol/host-requests.h and host-answers.h define the JSON. A method takes effect completely or not at all.
"""

import hashlib
import json
from typing import NamedTuple

from . import SECOND, Json, Refusal, address_of, certificates, facts, initial_cluster, local, number_of, require
from .deephaven import Deephaven
from .etcd import Cluster

# dhetcdd accepts these only from the job that holds the lock, and not once the job's Undo has been called.
CHANGING = ("Generate", "Unpack", "PrepareDataDirectory", "Configure", "ManageUnit", "Enable")
# If one of these is repeated after a lost reply, the host returns the first result and does nothing.
REPLAYED = ("Generate", "Unpack", "PrepareDataDirectory", "ManageUnit", "Enable")


class Files(NamedTuple):
    """What a snapshot saves and a rollback restores. The defaults describe a new node."""

    issuer: str = ""  # the CA of the member's certificate; empty without a config.yaml
    trusted: frozenset[str] = frozenset()  # the CAs in its trusted-ca-file
    initial_cluster: str = ""
    initial_cluster_state: str = ""
    endpoints: tuple[int, ...] = ()  # the members that its client directories list
    data: str = "absent"  # or "empty", or "in-use"
    enabled: bool = False


class Host:
    def __init__(self, number: int, etcd: Cluster, deephaven: Deephaven) -> None:
        self.number = number
        self.etcd = etcd
        self.deephaven = deephaven
        self.server = deephaven.servers[number]
        self.files = Files()
        if number in etcd.members:
            self.files = Files("old", frozenset({"old"}), initial_cluster(list(etcd.members)), "new",
                               tuple(etcd.members), "in-use", enabled=True)
        self.original = self.files
        self.history: list[str] = []
        self.busy_until = 0  # Another job holds the lock until then.
        self.etcd_was_stopped = False  # by the installer, and not started since
        self.etcd_was_put_back = False  # by the job, after the installer
        self.stopped_by_person = False
        self.last_start = 0  # of the etcd process that was stopped last

        # What the host records about the last job that has locked it:
        self.job = local.JOB
        self.lock: Json = {}
        self.knows_plan = False
        self.snapshots: dict[str, Files] = {}  # by step, oldest first
        self.completed: set[tuple[str, str]] = set()
        self.has_package = False
        self.undone = False
        self.outcome: str | None = None

    def serve(self, method: str, request: Json) -> Json:
        require(method in self.METHODS, f"the model lacks the Host method {method}")
        if method in (*CHANGING, "Snapshot", "Deliver") and not self.lock:
            raise Refusal(f"job {local.JOB} has not locked this host")
        if method in CHANGING and self.undone:
            raise Refusal(f"job {local.JOB} is being rolled back on this host")
        key = (request.get("step", ""), method + request.get("verb", ""))
        if method in REPLAYED and key in self.completed:
            return {}

        answer = self.METHODS[method](self, request) or {}
        if method in REPLAYED:
            self.completed.add(key)
        return answer

    def has_left(self) -> bool:
        return self.original.enabled and self.number not in self.etcd.members

    def lock_holder(self) -> Json:
        return {"job": "feedf00d", "coordinator": address_of(2)} if self.etcd.now < self.busy_until else self.lock

    def change(self, request: Json, **changes: object) -> None:
        """Before a step first changes the files, its snapshot has to contain them as they are.

        With a new CA, the work of "unpack" is done ahead of that step, and relies on the snapshot of "lock". The
        removal of a member is never undone, so its host needs no snapshot afterwards."""
        step = request["step"]
        if (step, "change") not in self.completed and not self.has_left():
            saved = self.snapshots.get("lock" if step == "unpack" else step)
            require(saved == self.files, f"the step {step} has changed dh{self.number} without a snapshot")
        self.completed.add((step, "change"))
        self.files = self.files._replace(**changes)

    def start_etcd(self) -> None:
        self.etcd_was_stopped = False
        self.etcd.start(self.number, self.files.issuer, self.files.trusted)
        self.etcd.now += SECOND

    def stop_etcd(self, by_person: bool) -> None:
        self.etcd_was_stopped, self.stopped_by_person = not by_person, by_person
        self.last_start = self.etcd.processes[self.number].started
        self.etcd.die(self.number)

    # ---- preparing ----

    def take_lock(self, request: Json) -> None:
        """The worker repeats this call whenever its plan has changed, so that any host could take the job over."""
        if request["job"] != self.job:
            self.job, self.outcome, self.knows_plan, self.snapshots = request["job"], None, False, {}
        if self.outcome and not self.lock and not request.get("reopen"):
            raise Refusal(f"job {local.JOB} has already ended on this host")
        self.lock = {"job": request["job"], "coordinator": request["coordinator"]}
        self.knows_plan = self.knows_plan or "plan" in request
        if self.number == local.HOST:
            local.store_lock(self.lock, request.get("plan"))

    def snapshot(self, request: Json) -> Json:
        saved = self.snapshots.setdefault(request["step"], self.files)
        return {"digest": hashlib.sha256(repr(saved).encode()).hexdigest()}

    def generate(self, request: Json) -> None:
        """The generator works on copies, so the package is its only result."""
        local.store_package(certificates.package(*map(number_of, request["servers"])))

    def deliver(self, request: Json) -> None:
        self.has_package = True

    # ---- changing ----

    def unpack(self, request: Json) -> None:
        require(not self.original.issuer, f"the package was unpacked on the member dh{self.number}")
        require(self.server.has_etcd, f"the package was unpacked on dh{self.number}, which has no etcd")
        require(self.has_package, f"dh{self.number} has no package to unpack")
        self.change(request, issuer="new", trusted=frozenset({"old", "new"}), endpoints=facts.endpoints_in(request))
        self.edit_config(request)

    def prepare_data_directory(self, request: Json) -> None:
        moves_aside = request.get("move_aside") and self.has_left()
        require(self.files.data != "in-use" or moves_aside,
                f"the data directory of dh{self.number} was prepared while in use")
        self.change(request, data="empty")

    def edit_config(self, request: Json) -> None:
        values = request["values"]
        self.change(request, initial_cluster=values["initial-cluster"],
                    initial_cluster_state=values["initial-cluster-state"])

    def configure(self, request: Json) -> Json:
        """Adds the new CA before the restarts, and the new members after the last promotion."""
        before = self.files
        if request.get("check"):
            return {"changed": False}
        if request.get("peer_trust"):
            self.change(request, trusted=before.trusted | certificates.names_in(request["peer_trust"]))
        if request.get("values"):
            self.edit_config(request)
        if request.get("members"):
            self.change(request, endpoints=facts.endpoints_in(request))
            require(set(self.files.endpoints) <= self.etcd.voters(), "clients got an endpoint that is not a voter")
        return {"changed": self.files != before}

    def manage_unit(self, request: Json) -> None:
        if request["verb"] in ("stop", "disable"):
            require(self.has_left(), f"etcd was retired on the member dh{self.number}")
            self.change(request, enabled=self.files.enabled and request["verb"] == "stop")
            return
        require(request["verb"] == "restart", f"the model lacks the verb {request['verb']}")
        self.etcd.stop(self.number)
        self.start_etcd()

    def enable(self, request: Json) -> None:
        """An etcd without data joins only if its config.yaml lists exactly the current members, including itself."""
        require(self.files.initial_cluster_state == "existing", f"dh{self.number} would found a cluster of its own")
        self.change(request, enabled=True, data="in-use")
        if self.files.initial_cluster != initial_cluster(list(self.etcd.members)):
            raise Refusal("member count is unequal")
        self.start_etcd()

    # ---- finishing or rolling back ----

    def undo(self, request: Json) -> Json:
        """Restores the first snapshot. A member keeps running, or is started again, and a new node is stopped."""
        if not self.lock:
            return {"changed": False}
        self.undone = True
        before, self.files = self.files, next(iter(self.snapshots.values()), self.files)
        if not self.files.enabled:
            require(self.number not in self.etcd.voters(), f"dh{self.number} was rolled back while it was a voter")
            self.etcd.stop(self.number)
        elif self.number not in self.etcd.processes and self.number != self.etcd.found_dead:
            self.start_etcd()
        return {"changed": self.files != before}

    def last_entry(self) -> str:
        return json.loads(self.history[-1])["id"] if self.history else "0"

    def read_history(self, request: Json) -> Json:
        lines = self.history[request["from"] - 1:] if request["from"] else []
        return {"last": self.last_entry(), "lines": "".join(lines) or None, "heeds_verdicts": True}

    def write_history(self, request: Json) -> None:
        if request["result"] == self.last_entry():
            return
        if request["expect"] != self.last_entry():
            raise Refusal("its history has changed in the meantime")
        self.history[request["keep"]:] = request["lines"].splitlines(keepends=True)
        if self.number == local.HOST:
            local.store_history(self.history)

    def unlock(self, request: Json) -> None:
        """The snapshots stay, for "dhetcd rollback"."""
        self.outcome = request.get("outcome")  # A host that took no part in the job is told none.
        self.lock, self.completed, self.has_package, self.undone = {}, set(), False, False
        if self.number == local.HOST:
            local.store_outcome(request["outcome"])

    def recall(self, request: Json) -> Json:
        """A recovery uses this to find out whether another host has taken the job over."""
        return {"known": self.knows_plan, "job": self.number == local.HOST, "lock": self.lock, "outcome": self.outcome,
                "by": address_of(local.HOST) if self.outcome else None}

    def compare(self, request: Json) -> Json:
        """"dhetcd rollback" requires that the host is still as the addition has left it."""
        return {"differences": [] if self.snapshots[request["step"]] == self.files else ["the files differ"]}

    def start_processes(self, request: Json) -> None:
        if request.get("member"):
            if self.number not in self.etcd.processes:
                require(self.etcd_was_stopped, f"etcd was started on dh{self.number}, which no installer had stopped")
                self.etcd_was_put_back = True
                self.start_etcd()
            return
        if request.get("all"):
            self.server.monit_runs = True
        names = list(self.server.services) if request.get("all") else request.get("names", [])
        self.deephaven.start(self.number, names, request.get("monitored", []))

    METHODS = {"Lock": take_lock, "Snapshot": snapshot, "Generate": generate, "Deliver": deliver,
               "Unpack": unpack, "PrepareDataDirectory": prepare_data_directory,
               "Configure": configure, "ManageUnit": manage_unit, "Enable": enable, "Undo": undo,
               "ReadHistory": read_history, "WriteHistory": write_history, "Unlock": unlock, "Recall": recall,
               "Compare": compare, "StartProcesses": start_processes,
               "ReadDatabase": lambda host, request: host.etcd.database(host.number),
               "RevokeKey": lambda host, request: None, **facts.METHODS}
