# SPDX-License-Identifier: LGPL-2.1-or-later
"""A client on jetcd, the library of Deephaven's processes. It runs on this machine's Java, in the lab's network."""

from __future__ import annotations

import pathlib
import shutil
import subprocess
import sys
import time
import typing

from . import built, clients, paths
from .errors import CannotRun, LabError
from .run import run, tail, wait_until

if typing.TYPE_CHECKING:
    from .lab import Lab

SOURCES = paths.LAB / "jetcd"
JAVA = ["java", "-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]  # it starts with little processor time
START_SECONDS = 120


class Event(typing.NamedTuple):
    """A line of LabClient.java. The time is that of time.monotonic()."""

    time: float
    name: str
    detail: str


def program() -> pathlib.Path:
    """Maven's folder `target`. Raises CannotRun where this machine cannot build or run it."""
    if not shutil.which("java"):
        raise CannotRun("the jetcd client needs Java 25 or later, which is not installed")
    return built.folder("jetcd", [SOURCES / "pom.xml", *SOURCES.glob("src/*.java")], build) / "target"


def build(fresh: pathlib.Path) -> None:
    if not shutil.which("mvn") or not shutil.which("javac"):
        raise CannotRun("the jetcd client is built with Maven and a JDK, which are not both installed")
    print("building the jetcd client", file=sys.stderr, flush=True)
    shutil.copytree(SOURCES, fresh, ignore=shutil.ignore_patterns("target"))
    done = run(["mvn", "--batch-mode", "--quiet", "--strict-checksums", "compile"], cwd=fresh, timeout=built.SECONDS,
               check=False)
    if done.returncode != 0:
        error = LabError if "COMPILATION ERROR" in done.stdout else CannotRun
        raise error(f"Maven cannot build the jetcd client: {done.stdout.strip()[:1000]}")


class JavaClient:
    """It starts with a host's client folder as that is at the moment, and holds a lease of so many seconds. Unless it
    is `idle`, it also writes five times a second, and watches its writes. It ends with this process at the latest."""

    def __init__(self, lab: Lab, name: str, host: str = "dh1", lease: int = 60, idle: bool = False) -> None:
        self.lab, self.name, self.prefix = lab, name, f"/jetcd/{name}"
        self.dir = lab.dir / "jetcd" / name
        target = program()
        for file, text in clients.read_folder(lab.host(host), f"{clients.CLIENTS}/root").content.items():
            paths.write(self.dir / "folder" / file, text, 0o600)
        with open(self.dir / "events", "wb") as events, open(self.dir / "log", "wb") as log:
            self.child = subprocess.Popen(
                ["nsenter", f"--net={lab.net.path}", "--", *JAVA, "-cp", f"{target}/classes:{target}/dependency/*",
                 "LabClient", self.dir / "folder", self.prefix, str(lease), "idle" if idle else "busy"],
                stdin=subprocess.PIPE, stdout=events, stderr=log)

    def stop(self) -> None:
        self.child.kill()
        self.child.communicate(timeout=30)

    def events(self, name: str | None = None, since: float = 0) -> list[Event]:
        lines = [line.split(" ", 2) for line in (self.dir / "events").read_text().split("\n")[:-1]]
        found = [Event(float(when), event, detail) for when, event, detail in lines]
        return [event for event in found if name in (None, event.name) and event.time >= since]

    def wait_for(self, name: str, since: float = 0, timeout: float = START_SECONDS) -> Event:
        """The first such event from that time on."""
        try:
            wait_until(f"the Java client '{self.name}' reports '{name}'",
                       lambda: self.events(name, since) or self.child.poll() is not None, timeout, every=0.2)
            return self.events(name, since)[0]
        except (LabError, IndexError) as e:
            said = tail((self.dir / "log").read_text() + (self.dir / "events").read_text())
            raise LabError(f"the Java client '{self.name}' has not reported '{name}'; its last lines:\n  {said}") from e

    def wait_working(self) -> None:
        """Until it has written, has seen a write through its watch, and has renewed its lease, all from now on."""
        now = time.monotonic()
        for name in ("wrote", "saw", "renewed"):
            self.wait_for(name, now)

    def has_lease(self, host: str = "dh1") -> bool:
        """By the etcd of that host, not by the client's own belief."""
        return bool(self.lab.etcdctl(host, "get", f"{self.prefix}/lease").stdout)
