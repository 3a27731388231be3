# SPDX-License-Identifier: LGPL-2.1-or-later
"""The etcd cluster, with the behavior of etcd 3.5.16 when authentication is enabled.

Elections take no time. A Refusal is etcd's own answer. require() marks a request that etcd would carry out or reject,
but that a correct worker never sends.
"""

import dataclasses
import hashlib

from . import SECOND, Json, Refusal, client_url, number_of, peer_url, require

VERSION = "3.5.16"
CLUSTER_ID = 0xE7CD
DATABASE = bytes(4096)
INITIAL_KEYS = {b"/deephaven/schema": b"value"}

# etcd counts a voter as healthy only after it has been connected for this long.
HEALTH_INTERVAL = 5 * SECOND
BACKLOG = 5000  # the entries that a member lacks until it has caught up
MEMBERSHIP_CHANGES = ("MemberAdd", "MemberPromote", "MemberRemove")


@dataclasses.dataclass
class Member:
    id: int  # ends with one byte that is the number of its host
    learner: bool = False
    has_started: bool = True


@dataclasses.dataclass
class Process:
    """A running etcd. It reads its trusted CAs only at startup, which is why a new CA needs a rolling restart."""

    started: int
    issuer: str
    trusted: frozenset[str]
    behind_until: int = 0  # 0 once the member has caught up
    learner_until: int = 0  # The member applies its own promotion only at this time.

    def connects_to(self, peer: "Process") -> bool:
        return peer.issuer in self.trusted and self.issuer in peer.trusted


@dataclasses.dataclass
class Outage:
    """One host is cut off from all others, or etcd cannot elect a leader."""

    host: int = 0  # 0: there is no leader
    since: int = 0
    until: int = 0
    aftermath_until: int = 0  # Until then, etcd has a leader again but rejects the logins of clients.
    noticed: bool = False  # A call to the host has failed, so the worker can know about the outage.


class NoLeader(Exception):
    """The request needs a quorum."""


class Cluster:
    """Members and processes are indexed by the number of their host."""

    def __init__(self, numbers: list[int], now: int) -> None:
        self.now = now
        self.members = {number: Member(0x100 + number) for number in numbers}
        self.processes = {number: Process(now - 600 * SECOND, "old", frozenset({"old"})) for number in self.members}
        self.leader = 1  # 0 without a quorum
        self.leader_is_news = False  # The leader was elected after the worker's last status request.
        self.outage = Outage()
        self.gone = 0  # the host that was lost before the job, if any
        self.found_dead = 0  # the member to be replaced, if it was lost before the job had examined it
        self.removed_dead = False  # That member has been removed.
        self.defects: dict[int, str] = {}  # by host: the name of a defect in harness/faults.py
        self.keys = dict(INITIAL_KEYS)
        self.mod_revisions: dict[bytes, int] = {}
        self.index = 100_000
        self.revision = 500
        self.backed_up = False

    # ---- quorum ----

    def voters(self) -> set[int]:
        return {number for number, member in self.members.items() if not member.learner}

    def is_cut_off(self, number: int) -> bool:
        return self.is_gone(number) or (self.outage.host == number and self.now < self.outage.until)

    def is_gone(self, number: int) -> bool:
        return number > 0 and number == self.gone

    def connected(self) -> set[int]:
        return {number for number in self.processes if not self.is_cut_off(number)}

    def seem_alive(self) -> set[int]:
        """The worker is not to blame for an outage that starts after its last check."""
        return self.connected() if self.outage.noticed else set(self.processes)

    def is_majority(self, numbers: set[int]) -> bool:
        voters = self.voters()
        return len(voters & numbers) > len(voters) // 2

    def has_quorum(self) -> bool:
        return not self.is_cut_off(0) and self.is_majority(self.connected())

    def healthy_voters(self, seen_from: int) -> set[int]:
        """A connection is as old as the younger of its two processes."""
        settled = {number for number, p in self.processes.items() if self.now - p.started >= HEALTH_INTERVAL}
        if self.now < self.outage.until + HEALTH_INTERVAL:
            settled.discard(self.outage.host)
        return settled & self.voters() if seen_from in settled else {seen_from}

    def elect(self, anew: bool = False) -> None:
        """The newest voter wins, because a new node as the leader is the hardest case for a rollback."""
        candidates = self.voters() & self.connected() if self.has_quorum() else {0}
        if anew or self.leader not in candidates:
            self.leader, self.leader_is_news = max(candidates), True

    def require_handover(self, number: int, action: str) -> None:
        require(number != self.leader or self.leader_is_news, f"the leader dh{number} was {action} without a handover")

    def read_from_quorum(self) -> None:
        if not self.leader:
            raise NoLeader

    def commit(self) -> None:
        self.read_from_quorum()
        self.index += 1

    # ---- processes ----

    def start(self, number: int, issuer: str, trusted: frozenset[str]) -> None:
        require(number in self.members, f"etcd was started on dh{number}, which is not a member")
        process = Process(self.now, issuer, trusted, behind_until=0 if self.voters() == {number} else self.now)
        if not all(process.connects_to(peer) for peer in self.processes.values()):
            raise Refusal("tls: bad certificate")
        self.processes[number] = process
        self.members[number].has_started = True
        self.elect()

    def catch_up(self) -> None:
        """This is called when the worker has slept. A worker that does not wait for a member thus never gets lucky."""
        for process in self.processes.values():
            if process.behind_until <= self.now:
                process.behind_until = 0

    def behind(self) -> set[int]:
        return {number for number, p in self.processes.items() if p.behind_until and number != self.leader}

    def die(self, number: int) -> None:
        self.processes.pop(number, None)
        self.elect()

    def stop(self, number: int) -> None:
        """Stops etcd at the worker's request. An outage is unavoidable only if this is the only voter, or if the
        quorum depends on every member that was alive at the start of the job."""
        others = self.voters() - {number}
        if others and number in self.voters():
            self.require_handover(number, "stopped")
            unavoidable = self.found_dead in others and not self.is_majority(others - {self.found_dead})
            require(unavoidable or self.is_majority(self.seem_alive() - {number}),
                    f"stopping dh{number} has cost the quorum")
            require(not others & self.behind(), f"dh{number} was stopped while another voter was catching up")
        self.die(number)

    # ---- requests ----

    def serve(self, at: int, method: str, request: Json, token: str) -> Json:
        """Answers a request to the member on host `at`."""
        require(method in self.METHODS, f"the model lacks the etcd method {method}")
        if at not in self.processes:
            raise ConnectionRefusedError
        member = self.members[at]
        if self.acts_as_learner(at) and method != "Status" and not request.get("serializable"):
            raise Refusal("etcdserver: rpc not supported for learner")
        if token and int(token) < self.processes[at].started:
            raise Refusal("etcdserver: invalid auth token")

        answer = self.METHODS[method](self, at, request) or {}
        return {"header": {"cluster_id": CLUSTER_ID, "member_id": member.id, "revision": self.revision}, **answer}

    def acts_as_learner(self, number: int) -> bool:
        return self.members[number].learner or self.now < self.processes[number].learner_until

    def find(self, member_id: int) -> int:
        for number, member in self.members.items():
            if member.id == member_id:
                return number
        raise Refusal("etcdserver: member not found")

    def describe(self, number: int) -> Json:
        """A member publishes its name and its client URL when it first starts."""
        member = self.members[number]
        published = {"name": f"etcd-{number}", "client_urls": [client_url(number)]} if member.has_started else {}
        return {"id": member.id, "peer_urls": [peer_url(number)], "is_learner": member.learner, **published}

    def member_add(self, at: int, request: Json) -> Json:
        number = number_of(request["peer_urls"][0])
        require(request.get("is_learner"), f"dh{number} was added as a voter")
        require(self.backed_up, "the member list was changed without a backup")
        if number in self.members:
            raise Refusal("etcdserver: Peer URLs already exists")
        require(self.voters() == self.members.keys(), f"dh{number} was added as a second learner")
        if self.healthy_voters(at) != self.voters():
            raise Refusal("etcdserver: unhealthy cluster")

        self.commit()
        self.members[number] = Member(self.index << 8 | number, learner=True, has_started=False)
        return {"member": self.describe(number)}

    def member_promote(self, at: int, request: Json) -> None:
        """etcd compares only the raft indexes, so it would promote a dead learner and could lose its quorum."""
        self.read_from_quorum()
        if at != self.leader:
            raise TimeoutError  # A follower forwards the request without its token.
        number = self.find(request["id"])
        if not self.members[number].learner:
            raise Refusal("etcdserver: can only promote a learner member")
        require(number in self.seem_alive(), f"the dead learner dh{number} was promoted")
        require(number not in self.behind(), f"dh{number} was promoted before it had caught up")
        require(not self.defects, f"dh{number} was promoted despite a defect that the checks show: {self.defects}")

        self.commit()
        self.members[number].learner = False
        self.elect()

    def member_remove(self, at: int, request: Json) -> None:
        """A learner can always leave. A running voter can leave if the others have a healthy majority."""
        number = self.find(request["id"])
        require(self.backed_up, "the member list was changed without a backup")
        others = self.voters() - {number}
        votes = number in self.voters() and number in self.connected()
        if votes and len(others) > 1 and len(self.healthy_voters(at)) - 1 <= len(others) // 2:
            raise Refusal("etcdserver: unhealthy cluster")
        self.require_handover(number, "removed")

        self.commit()
        self.removed_dead |= number == self.found_dead
        del self.members[number]
        self.die(number)  # A removed member exits.
        require(self.is_majority(self.seem_alive()), f"removing dh{number} has cost the quorum")

    def member_list(self, at: int, request: Json) -> Json:
        if request.get("linearizable"):
            self.read_from_quorum()
        return {"members": [self.describe(number) for number in self.members]}

    def move_leader(self, at: int, request: Json) -> None:
        target = self.find(request["target_id"])
        if at != self.leader:
            raise Refusal("etcdserver: not leader")
        if target not in self.voters():
            raise Refusal("etcdserver: bad leader transferee")
        if target not in self.connected():
            raise TimeoutError
        self.leader = target

    def authenticate(self, at: int, request: Json) -> Json:
        """A member forgets its tokens when it restarts, so the token is simply the time of the login."""
        self.commit()
        return {"token": str(self.now)}

    def status(self, at: int, request: Json) -> Json:
        self.leader_is_news = False
        index = self.index - BACKLOG if at in self.behind() else self.index
        return {"version": VERSION, "db_size": len(DATABASE), "db_size_in_use": len(DATABASE), "raft_term": 2,
                "raft_index": index, "raft_applied_index": index, "is_learner": self.acts_as_learner(at),
                "leader": self.members[self.leader].id if self.leader else 0}

    def alarm(self, at: int, request: Json) -> None:
        """Listing the alarms goes through the raft log. The worker uses that to test the quorum without a write."""
        self.commit()

    def auth_status(self, at: int, request: Json) -> Json:
        self.commit()
        return {"auth_revision": self.auth_revision(at)}

    def hash_kv(self, at: int, request: Json) -> Json:
        return {"hash": 1, "compact_revision": 1, "hash_revision": request.get("revision", self.revision)}

    def snapshot(self, at: int, request: Json) -> Json:
        self.backed_up = True
        return {"blob": DATABASE + hashlib.sha256(DATABASE).digest()}

    def get(self, at: int, request: Json) -> Json:
        """The worker asks either for one key or for all of them."""
        if not request.get("serializable"):
            self.read_from_quorum()
        lost = self.defects.get(at) == "lost-write"  # Each member numbers the writes itself.
        found = [{"key": key, "value": value, "mod_revision": self.mod_revisions.get(key, 2) - lost}
                 for key, value in self.keys.items() if "range_end" in request or key == request["key"]]
        return {"kvs": found[:request.get("limit")], "count": len(found)}

    def put(self, at: int, request: Json) -> None:
        self.commit()
        self.keys[request["key"]] = request["value"]
        self.revision += 1
        self.mod_revisions[request["key"]] = self.revision

    def delete(self, at: int, request: Json) -> None:
        self.commit()
        if self.keys.pop(request["key"], None):
            self.revision += 1

    METHODS = {"MemberAdd": member_add, "MemberPromote": member_promote, "MemberRemove": member_remove,
               "MemberList": member_list, "MoveLeader": move_leader, "Authenticate": authenticate, "Status": status,
               "Alarm": alarm, "HashKV": hash_kv, "Snapshot": snapshot, "Range": get, "Put": put, "DeleteRange": delete,
               "AuthStatus": auth_status}

    def auth_revision(self, at: int) -> int:
        return 20 - (self.defects.get(at) == "lost-user")

    def database(self, at: int) -> Json:
        """The answer to ReadDatabase. Each write grants a lease, which only the leader has committed so far."""
        defect = self.defects.get(at)
        leases = {"lost-lease": [1], "lost-revocation": [1, 2, 3]}.get(defect, [1, 2])
        leases.append(self.index - (at != self.leader))
        return {"index": self.index, "auth_revision": self.auth_revision(at), "auth_enabled": defect != "lost-auth",
                "leases": [f"{lease:016x}" for lease in leases]}

    def metrics(self, at: int) -> str:
        if at not in self.processes:
            raise ConnectionRefusedError
        own = self.members[at].id
        peers = [f'etcd_network_active_peers{{Local="{own:x}",Remote="{self.members[number].id:x}"}} 1'
                 for number in self.connected() if number != at]
        return "\n".join([f"etcd_server_quota_backend_bytes {2 << 30}", f"etcd_server_has_leader {self.leader > 0:d}",
                          f"etcd_debugging_auth_revision {self.auth_revision(at)}",
                          f"etcd_mvcc_db_total_size_in_bytes {len(DATABASE)}", *peers, ""])
