# SPDX-License-Identifier: LGPL-2.1-or-later
"""Draws the next events from the seed and from the state of the lab, so that most of them are possible."""

import dataclasses
import random
import typing

from dhlab.deephaven import INSTALLER_POINTS
from dhlab.odd import STATES, NotPossible

from .events import HOSTS, Event
from .oracle import new_beginnings
from .world import World

WEIGHTS = {"add": 6, "remove": 2, "replace": 2, "rollback": 4, "rehearse": 1, "backup": 2, "verify-backup": 1,
           "restore": 3, "rescue": 2, "defrag": 1, "renew": 1, "renew-first": 1, "doctor": 2, "off": 4, "on": 9,
           "timer": 2, "night": 2, "prune": 1, "state": 2, "clone-job": 6, "wipe": 3}
# These need a healthy cluster. "rebuild" is a dead member that is removed by a job, and comes back by hand.
WEIGHTS_BY_HAND = {"hand-add": 5, "hand-remove": 3, "hand-backup": 1, "hand-restore": 2, "token-restore": 2,
                   "clone": 4, "image": 3, "revert": 8, "patch": 3, "forget": 2, "purge": 1, "rebuild": 3}
WEIGHTS_OF_NIGHTS = {"add": 1, "grow": 10}
INTERRUPTED = 0.3  # of the jobs
UPGRADES = 0.25  # of the lives with nights
DRAWS_PER_EVENT = 100  # most draws may be impossible, or all
EXTRA_TRIES = 3  # for the restore that a life still lacks at its end


class Draw:
    def __init__(self, world: World, seed: int, has_nights: bool = False) -> None:
        self.world, self.random = world, random.Random(seed)
        self.has_nights = has_nights
        self.members: list[str] = []  # of the cluster that the next event is for
        self.points = world.lab.exec("dh1", ["/usr/libexec/dhetcd/dhetcd-worker", "failpoints"]).stdout.split()

    def life(self, length: int) -> typing.Iterator[Event]:
        """Each event must have happened before the next one is taken."""
        due = dict(zip(self.random.sample(range(length), 2), ("off", self.random.choice(("restore", "rescue")))))
        if self.random.random() < 0.6:
            yield Event("same-ca")
        if self.has_nights:
            due.setdefault(self.random.randrange(2), "grow")
            if self.random.random() < UPGRADES:
                yield Event("upgrade")

        count = 0
        for _ in range(DRAWS_PER_EVENT * length):
            if count >= length:
                break
            weights = WEIGHTS | WEIGHTS_BY_HAND | (WEIGHTS_OF_NIGHTS if self.has_nights else {})
            verb = self.random.choices(list(weights), list(weights.values()))[0]
            if due and min(due) <= count:
                verb = due.pop(min(due))
            for event in self.events(verb):
                count += 1
                yield event

        if self.world.power_cuts == 0:
            yield from self.events("off")
        for _ in range(EXTRA_TRIES):
            if not new_beginnings(self.world):
                yield from self.events("restore", helped=True)

    def find_members(self) -> None:
        """In a split, a side that serves is preferred."""
        expected = self.world.expected
        sides = expected.sides()
        serving = [cluster for cluster in sides if expected.holders(cluster) & self.world.watch.serving]
        self.members = sorted(self.random.choice(serving or sides[-1:]).members)

    def events(self, verb: str, helped: bool = False) -> typing.Iterator[Event]:
        """Yields nothing if the verb is impossible now."""
        self.find_members()
        choice, world, copies = self.random.choice, self.world, self.world.expected.copies()
        on, off = [host.name for host in world.on()], [host.name for host in world.off()]
        present = [name for name in self.members if name in on and name not in copies]

        if verb in ("clone-job", "wipe"):
            for name in sorted(copies.intersection(on)):
                yield from [Event("wipe", (name,))] if verb == "wipe" else self.job_on_clone(name)
        elif verb == "on" or not present:
            if off:
                yield Event("on", tuple(sorted(self.random.sample(off, self.random.randint(1, len(off))))))
        elif verb == "off":
            yield Event("off", (choice(present + on),))
        elif verb in WEIGHTS_BY_HAND:
            yield from self.by_hand(verb, choice(present), on)
        elif verb == "night":
            yield Event("night", (choice(present),))
        elif verb == "prune":
            yield Event("prune", tuple(on))
        elif verb == "state":
            names = [name for name, state in STATES.items() if state.in_lives and state.client_auth == "password"]
            if world.is_healthy(present[0]) and not copies:
                yield Event("state", (choice(present),), name=choice(names))
        elif verb == "timer":
            yield Event("timer")
        elif verb in ("restore", "rescue"):
            yield from self.bad_day(verb, choice(present), present, helped)
        elif verb == "grow":
            new = [name for name in on if name not in (*self.members, *copies)]
            if new:
                yield from self.night(choice(present), choice(new))
        elif verb in ("rollback", "verify-backup"):
            kinds = ("add", "grow") if verb == "rollback" else ("backup",)
            able = [name for name in on if name not in copies and world.newest(world.lab.host(name), *kinds)]
            if able:
                yield from self.job(verb, choice(able))
        else:
            host = choice(present * 3 + [host.name for host in world.with_clients() if host.name not in copies])
            old = [name for name in self.members if name != host]
            new = [name for name in on if name not in (*self.members, *copies, host)]
            arguments = {"add": [new], "rehearse": [new], "remove": [old], "replace": [old, new]}.get(verb, [])
            if all(arguments):
                yield from self.job(verb, host, *map(choice, arguments))

    def job_on_clone(self, name: str) -> typing.Iterator[Event]:
        verb = self.random.choice(("defrag", "defrag", "backup", "restore", "renew", "night", "doctor"))
        yield Event(verb, (name,))

    def by_hand(self, verb: str, member: str, on: list[str]) -> typing.Iterator[Event]:
        choice, hands, copies = self.random.choice, self.world.hands, self.world.expected.copies()
        try:
            hands.steady(member, may_be_off=HOSTS if verb in ("hand-remove", "hand-restore", "patch") else ())
        except NotPossible:
            return

        others = [name for name in self.members if name != member]
        dead = [name for name in others if name not in on]
        spare = [name for name in on if name not in (*self.members, *copies)]
        if verb == "hand-add" and spare:
            yield from self.add_by_hand(member, choice(spare))
        elif verb == "hand-remove" and others:
            yield Event(verb, (member, choice(dead or others)))
        elif verb == "rebuild" and len(others) >= 2:
            yield from self.rebuild(member, choice(others))
        elif verb == "clone" and spare and not copies and self.world.is_healthy(member):
            yield Event(verb, (member, target := choice(spare)))
            if target in self.world.expected.copies():
                yield from self.job_on_clone(target)
        elif verb == "revert" and hands.images:
            yield Event(verb, (choice(sorted(hands.images)),))
        elif verb == "image" and not copies:
            yield Event(verb, (choice(self.members),))
        elif verb == "forget":
            yield Event(verb, tuple(choice([on, [choice(on)]])))
        elif verb == "purge":
            yield Event(verb, (name := choice(on),))
            yield Event("install", (name,))
        elif verb in ("hand-backup", "hand-restore", "token-restore", "patch"):
            yield Event(verb, (member,))

    def add_by_hand(self, member: str, new: str) -> typing.Iterator[Event]:
        """What dhetcd knows of the host is then out of date, which shows when no etcd answers."""
        yield Event(self.random.choice(("page-add", "docs-add")), (member, new))
        if new in self.world.hands.purged:
            yield Event("install", (new,))
        if self.random.random() < 0.6:
            yield Event("patch", (new,))

    def rebuild(self, member: str, old: str) -> typing.Iterator[Event]:
        yield Event("purge", (old,))
        yield Event("off", (old,))
        yield Event("remove", (member, old))
        yield Event("on", (old,))
        yield from self.add_by_hand(member, old)

    def bad_day(self, verb: str, host: str, present: list[str], helped: bool) -> typing.Iterator[Event]:
        others = tuple(name for name in present if name != host)
        if verb == "restore" and not self.world.newest(self.world.lab.host(host), "backup"):
            yield Event("backup", (host,), boots=True)
        if helped:
            yield Event(verb, (host,), boots=True)
            return
        if verb == "rescue" and len(self.members) == 1:
            return
        if others and (verb == "rescue" or self.random.random() < 0.3):
            yield Event("off", others)
        yield from self.job(verb, host)

    def job(self, verb: str, *hosts: str) -> typing.Iterator[Event]:
        boots = verb not in ("restore", "rescue") and self.random.random() < 0.5
        starts = ("add:revert:undo.", "add:revert.") if verb == "rollback" else (f"{verb}:run.", f"{verb}:forward.")
        points = [point.rpartition(":")[2] for point in self.points if point.startswith(starts)]
        if not points or self.random.random() >= INTERRUPTED:
            yield Event(verb, hosts, boots=boots)
            return

        near_decision = [point for point in points if "commit" in point]
        on = [host.name for host in self.world.on()]
        cut = self.random.choice(["", hosts[0], hosts[0], self.random.choice(on)])
        yield Event(verb, hosts, self.random.choice(points + near_decision * 4), cut, boots=boots)
        yield from self.look_elsewhere(hosts[0])

    def night(self, host: str, new: str) -> typing.Iterator[Event]:
        """Most nights go wrong, and half of the interrupted ones while the installer runs."""
        event = Event("grow", (host, new), boots=self.random.random() < 0.5)
        way = self.random.choice(("well", "fails", "interrupted", "interrupted"))
        if way != "interrupted":
            yield dataclasses.replace(event, fails=way == "fails")
            return

        points = [point.removeprefix("grow:") for point in self.points
                  if point.startswith(("grow:run.", "grow:forward."))]
        cut = self.random.choice(["", "", host, host, self.random.choice([one.name for one in self.world.on()])])
        yield dataclasses.replace(event, at=self.random.choice(self.random.choice((points, INSTALLER_POINTS))), cut=cut,
                                  cancels=not cut and self.random.random() < 0.5)
        yield from self.look_elsewhere(host)

    def look_elsewhere(self, job_host: str) -> typing.Iterator[Event]:
        """If the job's host is off, the doctor of another host may advise a takeover."""
        left = [host.name for host in self.world.with_clients() if host.name not in self.world.expected.copies()]
        if job_host not in left and left and self.random.random() < 0.6:
            yield Event("doctor", (self.random.choice(left),))
