# SPDX-License-Identifier: LGPL-2.1-or-later
"""Who is a member of which cluster, and which host may change. It follows from what people have asked for and done,
never from dhetcd's history. Where an interrupted job may end either way, etcd's data and member list show which."""

from __future__ import annotations

import dataclasses
import typing

from .disk import Disk, Identity, changes


@dataclasses.dataclass(eq=False)
class Cluster:
    origin: str
    members: set[str]  # the voters
    is_copy: bool = False
    seats: dict[str, Seat] = dataclasses.field(default_factory=dict)  # the newest one of each host
    heirs: list[Cluster] = dataclasses.field(default_factory=list)  # made from it by a restore or a rescue
    givers: list[Cluster] = dataclasses.field(default_factory=list)  # these have ordered its members to stop
    # Jobs may have made these changes since etcd last showed its members.
    may_join: set[str] = dataclasses.field(default_factory=set)
    may_leave: set[str] = dataclasses.field(default_factory=set)

    @property
    def is_certain(self) -> bool:
        return not self.may_join and not self.may_leave

    def lineage(self) -> set[Cluster]:
        return {self}.union(*(heir.lineage() for heir in self.heirs))


@dataclasses.dataclass(eq=False)
class Seat:
    """The data of one member. A host that is added again gets another seat."""
    host: str
    identity: Identity
    cluster: Cluster
    ordered: bool = False  # a job has removed the member
    stopped: bool = False  # a person has stopped it, after a restore or a rescue had left it out
    may_be_rescued: bool = False

    @property
    def is_listed(self) -> bool:
        return self.host in self.cluster.members and self.cluster.seats[self.host] is self


@dataclasses.dataclass(eq=False)
class Work:
    """What a command may do, until none of its hosts is locked or has an open job."""
    command: str
    hosts: set[str]
    changes: bool = True
    joins: set[str] = dataclasses.field(default_factory=set)
    leaves: set[str] = dataclasses.field(default_factory=set)
    founds: bool = False  # a cluster with a new ID
    has_succeeded: bool = False  # then all of `joins` and `leaves` must have happened


class Sight(typing.NamedTuple):
    """The hosts at one moment."""
    disks: dict[str, Disk]
    on: set[str]
    busy: set[str]


class Problem(typing.NamedTuple):
    host: str
    text: str


class Expectation:
    def __init__(self, sight: Sight) -> None:
        self.before = self.now = sight  # the last sight that was right, and the one that is being judged
        self.clusters: list[Cluster] = []
        self.seats: dict[tuple[str, Identity], Seat] = {}
        self.last_seats: dict[str, Seat] = {}  # also of a host whose data is gone
        self.works: list[Work] = []  # those that were unfinished at the last sight
        self.new_works: list[Work] = []
        self.behind: set[str] = set()  # these were off during a job that changed their cluster
        self.catching_up: set[str] = set()  # these changed under an order at the last sight, and may not have finished
        self.is_odd = False  # an odd state may keep members from serving
        self.found("the first cluster", {host for host, disk in sight.disks.items() if disk.identity})
        self.had_quorum: set[Cluster] = set(self.clusters)

    # -- what is so -------------------------------------------------------------------------
    def seat(self, host: str) -> Seat | None:
        return self.seats.get((host, self.now.disks[host].identity))

    def holders(self, cluster: Cluster) -> set[str]:
        """The hosts that have data of the cluster, unless a person has stopped their etcd."""
        return {host for host in self.now.disks
                if (seat := self.seat(host)) and seat.cluster is cluster and not seat.stopped}

    def running(self, cluster: Cluster) -> set[str]:
        return {host for host in self.holders(cluster) & self.now.on if self.seat(host).is_listed}

    def sides(self) -> list[Cluster]:
        """Production's clusters of which a host still has data. More than one is a split that a life has made."""
        return [cluster for cluster in self.clusters if not cluster.is_copy and self.holders(cluster)]

    def copies(self) -> set[str]:
        return {host for host, seat in self.last_seats.items() if seat.cluster.is_copy}

    def strays(self) -> set[str]:
        """The hosts that have the data of a member that their cluster no longer lists, or that a person has stopped."""
        return {host for host in self.now.disks if (seat := self.seat(host)) and (seat.stopped or not seat.is_listed)}

    def is_superseded(self, cluster: Cluster) -> bool:
        """Then its members may serve, or may have been stopped by an order or by etcd itself."""
        others = set().union(*(other.lineage() for other in cluster.heirs + cluster.givers)) - {cluster}
        return any(map(self.holders, others))

    def may_have_quorum(self, cluster: Cluster) -> bool:
        if cluster.is_certain:
            return len(self.running(cluster)) > len(cluster.members) // 2
        return bool(self.holders(cluster) & self.now.on)

    def is_at_work(self, cluster: Cluster) -> bool:
        return any(work.hosts & cluster.members and work.hosts & self.now.busy & self.now.on
                   for work in self.works + self.new_works)

    def is_settled(self, cluster: Cluster) -> bool:
        return not (self.is_odd and not cluster.is_copy or self.is_at_work(cluster) or self.is_superseded(cluster))

    def must_serve(self) -> set[str]:
        """The members that have a quorum, whichever way an unseen change of members has gone."""
        found = set()
        for cluster in filter(self.is_settled, self.clusters):
            sure = self.running(cluster) - cluster.may_leave
            if len(sure) > len(cluster.members | cluster.may_join) // 2:
                found |= sure
        return found

    def worth_asking(self) -> set[str]:
        return {host for host in self.now.on
                if (seat := self.seat(host)) and (seat.may_be_rescued or self.may_have_quorum(seat.cluster))}

    def active_works(self) -> list[Work]:
        """A job whose only trace is on hosts that have stayed off does nothing."""
        awake = self.before.busy & (self.before.on | self.now.on)
        return self.new_works + [work for work in self.works if work.hosts & awake]

    # -- what people do ---------------------------------------------------------------------
    def give_seat(self, host: str, cluster: Cluster) -> None:
        seat = Seat(host, self.now.disks[host].identity, cluster)
        self.seats[host, seat.identity] = self.last_seats[host] = cluster.seats[host] = seat

    def found(self, origin: str, members: set[str], parent: Cluster | None = None, is_copy: bool = False) -> Cluster:
        cluster = Cluster(origin, set(members), is_copy)
        self.clusters.append(cluster)
        if parent:
            parent.heirs.append(cluster)
        for host in members:
            self.give_seat(host, cluster)
        return cluster

    def changed_by_hand(self, disks: dict[str, Disk]) -> None:
        self.before = self.before._replace(disks=self.before.disks | disks)
        self.now = self.now._replace(disks=self.now.disks | disks)

    def clusters_of(self, host: str) -> list[Cluster]:
        """The clusters that a job of this host may be about. A host may carry out an order as its job begins."""
        seat = self.last_seats.get(host)
        if seat and seat.cluster.is_copy:
            return [seat.cluster]
        if seat and seat.is_listed and self.seat(host) and not seat.stopped and not self.is_superseded(seat.cluster):
            return [seat.cluster]
        return self.sides()

    def begin(self, host: str, work: Work) -> None:
        """Adds the cluster's members to the hosts of a job. No job has both a copy and a host of production."""
        for cluster in self.clusters_of(host):
            work.hosts |= cluster.members
            cluster.may_join |= work.joins - (cluster.members - work.leaves)
            cluster.may_leave |= work.leaves & cluster.members
        work.hosts = {host} if host in self.copies() else (work.hosts | {host}) - self.copies()
        self.new_works.append(work)

    def abandon(self, host: str) -> list[Seat]:
        """Returns the seats whose writes are given up. There are none unless the life has made a split."""
        seat = self.last_seats.get(host)
        if seat and not seat.is_listed:
            seat.ordered = True
        if not seat or not seat.is_listed or seat.cluster not in self.sides() or len(self.sides()) < 2:
            return []
        stayers = [cluster for cluster in self.sides() if cluster is not seat.cluster]
        seat.cluster.givers += stayers
        return [one for one in self.seats.values() if one.cluster not in stayers]

    # -- what jobs have done ----------------------------------------------------------------
    def see(self, sight: Sight) -> None:
        """Gives a seat to the data that a job has made."""
        self.now = sight
        for host, disk in sight.disks.items():
            if disk.identity and not self.seat(host):
                self.place(host, disk.identity)
            if self.seat(host):
                self.last_seats[host] = self.seat(host)

    def place(self, host: str, identity: Identity) -> None:
        works = [work for work in self.active_works() if host in work.hosts]
        known = [cluster for cluster in reversed(self.clusters)
                 if any(seat.identity.cluster == identity.cluster for seat in cluster.seats.values())]
        if known and any(host in work.joins for work in works):
            cluster = min(known, key=lambda one: (host not in one.may_join, not self.may_have_quorum(one)))
            if host in cluster.members & cluster.seats.keys():  # it replaces itself
                cluster.seats[host].ordered = True
            self.give_seat(host, cluster)
            return

        founding = [work for work in works if work.founds]
        if not founding:
            return
        if known:
            cluster = known[0]
        else:
            hosts = founding[-1].hosts
            cluster = Cluster(founding[-1].command, set(hosts), host in self.copies(), may_leave=set(hosts))
            self.clusters.append(cluster)

        former = self.last_seats.get(host)
        if former and former.cluster is not cluster and cluster not in former.cluster.heirs:
            former.cluster.heirs.append(cluster)
            former.cluster.givers.append(cluster)
        self.give_seat(host, cluster)

    def hear(self, lists: dict[str, set[str]]) -> list[Problem]:
        """Takes the voters as each member that has a quorum lists them."""
        for host, voters in lists.items():
            seat = self.seat(host)
            if seat.may_be_rescued and host not in self.now.busy:
                seat.may_be_rescued = False
                if voters == {host} != seat.cluster.members:
                    seat.cluster.givers.append(self.found(f"the rescue of {host}", voters, seat.cluster))

        problems = []
        for host, voters in lists.items():
            cluster = self.seat(host).cluster
            if self.seat(host).may_be_rescued:
                continue
            if not (voters - cluster.members <= cluster.may_join and cluster.members - voters <= cluster.may_leave):
                problems.append(Problem(host, f"the members have changed without a job: etcd lists {sorted(voters)}, "
                                              f"and not {sorted(cluster.members)}"))
                continue
            self.take_members(cluster, voters)
        return problems

    def take_members(self, cluster: Cluster, voters: set[str]) -> None:
        for host in (cluster.members - voters) & cluster.seats.keys():
            cluster.seats[host].ordered = True
        if any(work.hosts & cluster.members and work.hosts & self.now.busy for work in self.works + self.new_works):
            cluster.may_join = cluster.may_leave = cluster.may_join | cluster.may_leave  # the job may yet go back
        else:
            cluster.may_join = cluster.may_leave = set()
        cluster.may_join, cluster.may_leave = cluster.may_join - voters, cluster.may_leave & voters
        cluster.members = set(voters)

    # -- the judgment -----------------------------------------------------------------------
    def confirms(self, giver: Cluster, but: Cluster | None = None) -> bool:
        return any(cluster in self.had_quorum or self.may_have_quorum(cluster) for cluster in giver.lineage() - {but})

    def is_under_order(self, host: str) -> bool:
        seat = self.seats.get((host, self.before.disks[host].identity))
        if not seat:
            return False
        if any(self.confirms(giver, but=seat.cluster) for giver in seat.cluster.givers):
            return True
        if seat.ordered or host in seat.cluster.may_leave:
            return self.confirms(seat.cluster)
        return host in self.behind and self.confirms(seat.cluster) and \
            self.before.disks[host].same_member(self.now.disks[host])

    def may_change_freely(self) -> set[str]:
        return self.catching_up.union(*(work.hosts for work in self.active_works() if work.changes))

    def changed_outside_jobs(self) -> list[str]:
        """A host that is off is judged on its return."""
        return sorted(host for host in self.now.on - self.may_change_freely()
                      if self.before.disks[host] != self.now.disks[host])

    def judge_changes(self, has_warned: typing.Callable[[str], bool]) -> list[Problem]:
        problems = []
        for host in self.changed_outside_jobs():
            what = "; ".join(changes(self.before.disks[host], self.now.disks[host]))
            if not self.is_under_order(host):
                problems.append(Problem(host, f"a host has changed outside a job or an order: {what}"))
            elif not has_warned(host):
                problems.append(Problem(host, f"a host has carried out an order without a warning: {what}"))
        return problems

    def judge_members(self, serving: set[str]) -> list[Problem]:
        problems = []
        for cluster in filter(self.is_settled, self.clusters):
            intact = set() if cluster.heirs or cluster.givers else cluster.members & cluster.seats.keys()
            for host in sorted((intact & self.now.on | self.running(cluster)) - cluster.may_leave):
                if self.seat(host) is not cluster.seats[host] or not self.now.disks[host].enabled:
                    problems.append(Problem(host, f"a member is disabled, or has lost its data: of {cluster.origin}"))
        problems += [Problem(host, f"a member does not serve: a quorum of {self.seat(host).cluster.origin} is on")
                     for host in sorted(self.must_serve() - serving)]

        for work in self.new_works:
            if work.has_succeeded and not self.is_odd and not self.is_done(work):
                problems.append(Problem("", f"a job has succeeded, and the members are not as asked: {work.command}"))
        return problems

    def is_done(self, work: Work) -> bool:
        if work.founds and any(self.seat(host) and self.seat(host).may_be_rescued for host in work.hosts & self.now.on):
            return False
        return any(work.joins <= cluster.members and not (work.leaves - work.joins) & cluster.members
                   for cluster in self.clusters if self.holders(cluster) & work.hosts)

    def accept(self) -> None:
        """The present sight is right, and the next one is compared with it."""
        free, ordered = self.may_change_freely(), set(self.changed_outside_jobs())
        for work in self.active_works():
            if work.changes:
                self.behind |= work.hosts - self.now.on
        self.behind -= ordered
        self.catching_up = ordered | (self.catching_up - self.now.on)
        self.works = [work for work in self.works + self.new_works if work.hosts & self.now.busy]
        self.new_works = []
        self.had_quorum = set(filter(self.may_have_quorum, self.clusters))
        waiting = {host: disk for host, disk in self.before.disks.items() if host not in self.now.on | free}
        self.before = self.now._replace(disks=self.now.disks | waiting)

    def describe(self) -> list[str]:
        lines = []
        for cluster in filter(self.holders, self.clusters):
            notes = {"its data is on": self.holders(cluster), "may have joined": cluster.may_join,
                     "may have left": cluster.may_leave, "ordered to stop by": [one.origin for one in cluster.givers],
                     "removed by a job": [host for host in self.holders(cluster) if self.seat(host).ordered]}
            lines.append(f"{cluster.origin}: members {sorted(cluster.members)}"
                         + "".join(f"; {words} {sorted(names)}" for words, names in notes.items() if names))
        lines += [f"at work on {sorted(work.hosts)}: {work.command}" for work in self.active_works()]
        return lines + [f"on {sorted(self.now.on)}; locked or with an open job {sorted(self.now.busy)}; "
                        f"have missed a job {sorted(self.behind)}{'; an odd state' * self.is_odd}"]
