# SPDX-License-Identifier: LGPL-2.1-or-later
"""The events in which a person works without dhetcd. Each raises NotPossible where a careful person would not act."""

import pathlib
import time
import typing

from dhlab import Lab, by_hand
from dhlab.odd import NotPossible

from .disk import Disk
from .expectation import Cluster, Seat
from .watch import Watch

END_OF_PEM = "-----END CERTIFICATE-----"


class Image(typing.NamedTuple):
    path: pathlib.Path
    disk: Disk
    seat: Seat | None
    is_alone: bool  # the only member of its cluster


class Restore(typing.NamedTuple):
    saved: float
    began: float
    ended: float


class Hands:
    """`switch_on` boots hosts, and checks the lab when they are up."""

    def __init__(self, lab: Lab, watch: Watch, switch_on: typing.Callable[..., None]) -> None:
        self.lab, self.watch, self.expected, self.switch_on = lab, watch, watch.expected, switch_on
        self.images: dict[str, Image] = {}
        self.snapshot: tuple[bytes, float] | None = None
        self.restores: list[Restore] = []
        self.purged: set[str] = set()
        self.has_lost_records = False
        self.is_renewing = False  # only the first phase of a renewal is done

    # -- when a person acts -----------------------------------------------------------------
    def need_quiet(self, *hosts: str) -> None:
        if self.expected.works:
            raise NotPossible("a job is unfinished")
        if not set(hosts) <= self.expected.now.on:
            raise NotPossible("a host is off")

    def steady(self, member: str, may_be_off: typing.Container[str] = ()) -> Cluster:
        """Returns the member's cluster, if it is production, serves, and has no rival that is on."""
        expected, seat = self.expected, self.expected.seat(member)
        self.need_quiet(member)
        if member not in expected.must_serve() or seat.cluster.is_copy or not seat.cluster.is_certain:
            raise NotPossible(f"{member} is not a member of a healthy cluster")
        if any(host not in may_be_off for host in seat.cluster.members - expected.running(seat.cluster)):
            raise NotPossible("a member is missing")
        if any(expected.holders(other) & expected.now.on for other in expected.sides() if other is not seat.cluster):
            raise NotPossible("the cluster is split")
        if self.is_renewing:
            raise NotPossible("a renewal is unfinished")
        return seat.cluster

    def need_spare(self, cluster: Cluster, host: str) -> None:
        self.need_quiet(host)
        if host in cluster.members | self.expected.copies():
            raise NotPossible(f"{host} is in use")

    def need_no_old_data(self, cluster: Cluster) -> None:
        if self.expected.sides() != [cluster] or self.expected.strays():
            raise NotPossible("a former member still has its data")

    # -- members ----------------------------------------------------------------------------
    def add(self, how: typing.Callable[[Lab, str, str], None], member: str, new: str) -> None:
        cluster = self.steady(member)
        self.need_spare(cluster, new)
        how(self.lab, member, new)
        cluster.members.add(new)
        self.watch.changed_by_hand(*cluster.members)
        self.expected.give_seat(new, cluster)
        self.expected.behind -= cluster.members

    def page_add(self, member: str, new: str) -> None:
        self.add(by_hand.add_by_page, member, new)

    def docs_add(self, member: str, new: str) -> None:
        self.add(by_hand.add_by_docs, member, new)

    def hand_remove(self, member: str, old: str) -> None:
        cluster = self.steady(member, may_be_off=[old])
        if old == member or old not in cluster.members:
            raise NotPossible(f"{old} is not another member")
        by_hand.remove(self.lab, member, old)
        self.watch.changed_by_hand(*cluster.members & self.expected.now.on)
        cluster.members.remove(old)

    def mend_members(self, cluster: Cluster) -> None:
        """Completes a "member remove" that dhetcd has advised."""
        for member in sorted(cluster.members & self.watch.serving)[:1]:
            rows = by_hand.listed(self.lab, member)
            by_hand.mend(self.lab, {host: rows[host]["name"] for host in cluster.members})
            self.watch.changed_by_hand(*cluster.members & self.expected.now.on)

    def retire(self, host: str) -> None:
        by_hand.retire(self.lab, host)
        self.watch.changed_by_hand(host)

    def retire_returned(self) -> None:
        """Whoever has removed a dead member by hand also stops it when it returns."""
        for host in sorted(self.expected.strays() & self.expected.now.on - self.expected.now.busy):
            seat = self.expected.seat(host)
            if not seat.ordered and not seat.stopped and seat.cluster.is_certain:
                self.retire(host)

    def retire_left_out(self) -> list[Seat]:
        """The person stops the former members for which no order exists: a restore by hand gives none, and one may
        have been lost with the records. A side that serves is left to the doctor. Returns their seats."""
        expected, seats = self.expected, []
        for host, seat in expected.last_seats.items():
            is_left_out = expected.is_superseded(seat.cluster)
            is_idle = is_left_out and not expected.holders(seat.cluster) & self.watch.serving
            may_be_forgotten = self.has_lost_records and expected.seat(host) and (is_idle or not seat.is_listed)
            if is_left_out and not seat.cluster.givers or may_be_forgotten:
                seats.append(seat)
        for seat in seats:
            self.retire(seat.host)
        return seats

    def mend_clients(self, host: str) -> None:
        """The installer keeps the clients of a former member up to date."""
        expected, seat = self.expected, self.expected.seat(host)
        current = [cluster for cluster in expected.sides() if not expected.is_superseded(cluster)]
        if seat and not seat.stopped or len(current) != 1 or host in current[0].members | expected.now.busy:
            return
        for member in sorted(expected.running(current[0]) - expected.now.busy)[:1]:
            have, want = (expected.now.disks[name].clients for name in (host, member))
            if have and (set(have["root/endpoints"].split()) != set(want["root/endpoints"].split()) or
                         any(pem.strip() not in have["root/cacert"] for pem in want["root/cacert"].split(END_OF_PEM))):
                by_hand.install_clients(self.lab, member, host)
                self.watch.changed_by_hand(host)

    # -- data -------------------------------------------------------------------------------
    def hand_backup(self, member: str) -> None:
        self.steady(member, may_be_off=self.expected.now.disks.keys() - self.expected.now.on)
        began = time.time()
        self.snapshot = by_hand.save_snapshot(self.lab, member), began

    def hand_restore(self, member: str, vendor_token: bool = False) -> None:
        """Members that are off are left out."""
        cluster = self.steady(member, may_be_off=self.expected.now.disks.keys() - self.expected.now.on)
        if vendor_token:  # old data with the same IDs would join the new cluster
            self.need_no_old_data(self.steady(member))
            self.images.clear()
        if not self.snapshot:
            self.hand_backup(member)

        members, began = sorted(self.expected.running(cluster)), time.time()
        by_hand.restore(self.lab, members, self.snapshot[0], vendor_token)
        self.restores.append(Restore(self.snapshot[1], began, time.time()))
        self.snapshot = None
        self.watch.changed_by_hand(*members)
        self.expected.found(f"the restore by hand on {member}", set(members), cluster)
        self.expected.behind -= set(members)

    def token_restore(self, member: str) -> None:
        self.hand_restore(member, vendor_token=True)

    # -- machines ---------------------------------------------------------------------------
    def clone(self, member: str, target: str) -> None:
        cluster = self.steady(member)
        self.need_spare(cluster, target)
        self.need_no_old_data(cluster)
        if {member, target} & self.purged or self.expected.copies():
            raise NotPossible("dhetcd is not installed, or there is a clone already")

        by_hand.clone(self.lab, member, target)
        self.images.clear()  # they may have the clone's address as a member's
        self.watch.changed_by_hand(target)
        self.expected.found(f"the clone on {target}", {target}, is_copy=True)
        self.expected.behind.discard(target)
        self.reboot(target)

    def wipe(self, host: str) -> None:
        """Ends a clone, or rebuilds a former member from a template."""
        if host not in self.expected.copies():
            self.need_quiet()
        if host not in self.expected.now.on or any(host in cluster.members for cluster in self.expected.sides()):
            raise NotPossible(f"{host} is off, or is a member")
        by_hand.wipe(self.lab, host)
        self.watch.changed_by_hand(host)
        if host in self.expected.copies():
            for cluster in self.expected.clusters:
                if cluster.is_copy:
                    cluster.members.clear()
            del self.expected.last_seats[host]

    def image(self, host: str) -> None:
        self.need_quiet(host)
        if self.expected.is_odd or self.is_renewing or host in self.purged or self.expected.copies():
            raise NotPossible("the host is not in a state to keep")
        seat = self.expected.seat(host)
        self.images[host] = Image(by_hand.take_image(self.lab, host), self.expected.now.disks[host], seat,
                                  is_alone=bool(seat) and seat.cluster.members == {host})

    def revert(self, host: str) -> None:
        """A member must not forget what it has acknowledged. So it keeps its data if the image fits that data, and else
        is removed first. Old data that no order stops is retired."""
        expected, image = self.expected, self.images.get(host)
        if not image or not expected.must_serve() - expected.copies():
            raise NotPossible("there is no image, or no healthy cluster")
        member = min(expected.must_serve() - expected.copies(), key=lambda name: (name == host, name))
        cluster = self.steady(member, may_be_off=[host])
        fits = image.seat is expected.seat(host) and image.disk == expected.now.disks[host]
        keep_data = fits and host in cluster.members
        if image.is_alone and not keep_data:
            raise NotPossible("the image would start a second cluster")
        if host in cluster.members and not keep_data:
            self.hand_remove(member, host)
            self.watch.check()

        by_hand.revert(self.lab, host, image.path, keep_data)
        self.purged.discard(host)
        self.has_lost_records = True
        self.watch.changed_by_hand(host)
        if image.seat:
            expected.seats[host, image.seat.identity] = image.seat
        self.switch_on(host)
        if not keep_data and expected.seat(host):
            self.retire(host)

    def reboot(self, *hosts: str) -> None:
        by_hand.stop_etcd(self.lab, *hosts)
        for host in hosts:
            self.lab.cut_power(host)
        self.switch_on(*hosts)

    def patch(self, first: str) -> None:
        """etcd is stopped on all hosts. `first` is rebooted while the others wait, and then they are."""
        self.need_quiet(first)
        others = sorted(self.expected.now.on - {first})
        by_hand.stop_etcd(self.lab, first, *others)
        by_hand.reboot(self.lab, first)
        self.reboot(*others)

    # -- dhetcd itself ----------------------------------------------------------------------
    def forget(self, *hosts: str) -> None:
        self.need_quiet(*hosts)
        if self.is_renewing:
            raise NotPossible("a renewal is unfinished")
        by_hand.each(hosts, lambda host: by_hand.lose_records(self.lab, host))
        self.has_lost_records = True

    def purge(self, host: str) -> None:
        self.need_quiet(host)
        if host in self.purged or self.is_renewing:
            raise NotPossible("dhetcd is not installed, or a renewal is unfinished")
        by_hand.purge(self.lab, host)
        self.purged.add(host)
        self.has_lost_records = True
