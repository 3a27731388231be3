# SPDX-License-Identifier: LGPL-2.1-or-later
"""Draws the next events from the seed and from the state of the lab, so that most of them are possible."""

import random
import time
import typing

from dhlab.odd import STATES

from .events import HOSTS, Event
from .oracle import new_beginnings
from .world import World

WEIGHTS = {"add": 6, "remove": 2, "replace": 2, "rollback": 4, "rehearse": 1, "backup": 2, "verify-backup": 1,
           "restore": 3, "rescue": 2, "defrag": 1, "renew": 1, "renew-first": 1, "doctor": 2, "off": 4, "on": 9,
           "timer": 2, "prune": 2, "state": 3}
INTERRUPTED = 0.3  # of the jobs
EXTRA_TRIES = 3  # for the restore that a life still lacks at its end


class Draw:
    def __init__(self, world: World, seed: int) -> None:
        self.world, self.random = world, random.Random(seed)
        self.members = list(HOSTS[:world.lab.members_at_start])
        self.points = world.lab.exec("dh1", ["/usr/libexec/dhetcd/dhetcd-worker", "failpoints"]).stdout.split()

    def life(self, length: int) -> typing.Iterator[Event]:
        """Each event must have happened before the next one is taken."""
        due = dict(zip(self.random.sample(range(length), 2), ("off", self.random.choice(("restore", "rescue")))))
        if self.random.random() < 0.6:
            yield Event("same-ca")

        count = 0
        while count < length:
            verb = self.random.choices(list(WEIGHTS), list(WEIGHTS.values()))[0]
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
        for name in sorted(self.world.writes.hosts_since(time.time() - 3))[:1]:
            self.members = sorted(self.world.member_list(self.world.lab.host(name))) or self.members

    def events(self, verb: str, helped: bool = False) -> typing.Iterator[Event]:
        """Yields nothing if the verb is impossible now."""
        self.find_members()
        choice, world = self.random.choice, self.world
        on, off = [host.name for host in world.on()], [host.name for host in world.off()]
        present = [name for name in self.members if name in on]

        if verb == "on" or not present:
            if off:
                yield Event("on", tuple(sorted(self.random.sample(off, self.random.randint(1, len(off))))))
        elif verb == "off":
            yield Event("off", (choice(present + on),))
        elif verb == "prune":
            yield Event("prune", tuple(on))
        elif verb == "state":
            names = [name for name, state in STATES.items() if state.in_lives and state.client_auth == "password"]
            if present == self.members:
                yield Event("state", (choice(present),), name=choice(names))
        elif verb == "timer":
            yield Event("timer")
        elif verb in ("restore", "rescue"):
            yield from self.bad_day(verb, choice(present), present, helped)
        elif verb in ("rollback", "verify-backup"):
            able = [host.name for host in world.on() if world.newest(host, "add" if verb == "rollback" else "backup")]
            if able:
                yield from self.job(verb, choice(able))
        else:
            host = choice(present * 3 + [host.name for host in world.with_clients()])
            old = [name for name in self.members if name != host]
            new = [name for name in on if name not in self.members and name != host]
            arguments = {"add": [new], "rehearse": [new], "remove": [old], "replace": [old, new]}.get(verb, [])
            if all(arguments):
                yield from self.job(verb, host, *map(choice, arguments))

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

        left = [host.name for host in self.world.with_clients()]
        if hosts[0] not in left and left and self.random.random() < 0.6:
            yield Event("doctor", (self.random.choice(left),))
