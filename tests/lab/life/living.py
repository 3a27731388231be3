# SPDX-License-Identifier: LGPL-2.1-or-later
"""Lives one life in a lab of its own."""

import dataclasses
import os
import pathlib
import random
import shutil
import time
import traceback
import typing

from dhlab import Lab, LabError, cgroup, paths

from . import oracle
from .draw import Draw
from .events import HOSTS, Event, to_text
from .world import World

NIGHTS = 3  # One of so many seeds draws a life with the installer.
NIGHT_SWITCHES = {"monit": "unit", "installer": "stops"}
DRAWN_SWITCHES = {"script_owner": ("root", "admin"), "packager": ("plain", "elaborate"),
                  "installer_clients": ("keeps", "rewrites")}


@dataclasses.dataclass
class Life:
    """With a seed the events are drawn; without one they are replayed."""
    name: str
    events: list[Event] = dataclasses.field(default_factory=list)
    seed: int | None = None
    length: int = 0
    switches: dict[str, str] = dataclasses.field(default_factory=dict)
    fault: str = ""
    seconds: float = 0
    processor_seconds: float = 0

    @property
    def has_nights(self) -> bool:
        """Only these lives run the installer, and have monit."""
        return any(event.verb == "grow" for event in self.events) if self.seed is None else self.seed % NIGHTS == 0

    def replay_command(self, events: list[Event]) -> str:
        options = "".join(f" --switch {name}={value}" for name, value in self.switches.items())
        return f"tests/lab/lives{options} --replay '{to_text(events)}'"

    @property
    def symptom(self) -> str:
        """The fault without its details."""
        return "".join(c for c in self.fault.partition(":")[0] if not c.isdigit())


def draw_switches(seed: int) -> dict[str, str]:
    """The generator is separate from that of the events, so a new switch does not change the events of a seed."""
    return {name: random.Random(f"{name} {seed}").choice(values) for name, values in DRAWN_SWITCHES.items()}


def new_lab(name: str, has_nights: bool = False, switches: dict[str, str] | None = None) -> Lab:
    return Lab(name=name, hosts=len(HOSTS), members=3, keys=30, replace=True, thrifty=True,
               switches=(NIGHT_SWITCHES if has_nights else {}) | (switches or {}),
               meson_options=["-Dfailpoints=true"])


def live_in(lab: Lab, life: Life, log: typing.Callable[[str], None]) -> None:
    """Raises LabError if the life is wrong. `life.events` are then those that have happened."""
    world = World(lab, lambda line: log(f"    {line}"))
    is_over = False
    try:
        world.rest()
        events = life.events if life.seed is None else Draw(world, life.seed, life.has_nights).life(life.length)
        life.events = []
        for event in events:
            life.events.append(event)
            log(str(event))
            world.happen(event)
        log("the end")
        is_over = True
        world.end()
        oracle.check(world)
        if life.seed is not None and not (world.power_cuts and oracle.new_beginnings(world)):
            raise LabError("no restore has succeeded: the operator has tried several times")
    except LabError as e:
        where = f"after '{life.events[-1]}'" if life.events and not is_over else "at the end"
        lines = [e.what, f"seen {where}, on {e.host}" if e.host else f"seen {where}"]
        last = {(one.host.name, one.command): one for one in world.answers[-30:]}
        lines += [f"{one.host.name}# {one.command} -> {one.code} {one.text[:400]}"
                  for one in sorted(last.values(), key=world.answers.index)[-8:]]
        raise LabError("\n  ".join(lines + world.watch.evidence())) from e
    finally:
        world.writes.stop()


def processor_seconds(lab: Lab) -> float:
    """The time of the hosts, of this process and of its commands. It needs the lab to be up."""
    try:
        hosts = int((cgroup.mount() / cgroup.of(lab.name) / "cpu.stat").read_text().split()[1]) / 1e6
    except FileNotFoundError:
        hosts = 0
    return hosts + sum(os.times()[:4])


def live(life: Life, logs: pathlib.Path, verbose: bool, keep: bool) -> Life:
    began, used, lab = time.monotonic(), sum(os.times()[:4]), new_lab(life.name, life.has_nights, life.switches)
    with open(logs / f"{life.name}.log", "w", buffering=1, encoding="utf-8") as file:
        def log(line: str) -> None:
            print(time.strftime("%T"), line, file=file)
            if verbose:
                print(time.strftime("%T"), line[:300], flush=True)

        try:
            live_in(lab.up(), life, log)
        except LabError as e:
            life.fault = f"{e.what} (on {e.host})" if e.host else e.what
        except Exception:  # the other lives go on
            life.fault = f"the test itself has failed: {traceback.format_exc()}"
        print(f"{life.fault or 'right'}\n{to_text(life.events)}", file=file)

    life.processor_seconds = processor_seconds(lab) - used
    if life.fault:
        lab.save_logs()
        for host in lab.hosts:
            for path in host.upper.glob("var/lib/dhetcd/history*"):
                shutil.copy(path, paths.state() / f"{lab.name}.failed" / host.name)
    if not (life.fault and keep):
        lab.down()
    life.seconds = time.monotonic() - began
    return life
