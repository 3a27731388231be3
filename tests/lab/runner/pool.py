# SPDX-License-Identifier: LGPL-2.1-or-later
"""Runs batches side by side, each in a process of its own, and records each test as soon as it has ended."""

import collections
import concurrent.futures
import contextlib
import json
import os
import pathlib
import select
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence

from .draw import LABS, Batch
from .record import FAILED, Record, Result

CHILD = pathlib.Path(__file__).with_name("child.py")
PATIENCE = 900  # seconds that a test may take, and five times as long as it declares
STOP_SECONDS = 5
IDLE_SECONDS, IDLE_SHARE = 4, 0.1  # a further lab starts when the processors have been this idle for so long


class Pool:
    """The labs of each place in the pool have a prefix of their own; `clean_up` takes down those with a prefix."""

    def __init__(self, folder: pathlib.Path, record: Record, prefix: str, clean_up: Callable[[str], None],
                 on_result: Callable[[Result], None]) -> None:
        self.folder, self.record, self.prefix = folder, record, prefix
        self.clean_up, self.on_result = clean_up, on_result
        self.stopping = threading.Event()
        self.admission = threading.Lock()
        self.busy: set[str] = set()  # the prefixes of the places that run a batch

    def run(self, todo: list[Batch], jobs: int) -> None:
        queue = collections.deque(todo)
        with concurrent.futures.ThreadPoolExecutor(jobs) as threads:
            for place in [threads.submit(self.serve, queue, f"{self.prefix}{n}-") for n in range(jobs)]:
                place.result()

    def serve(self, queue: collections.deque[Batch], prefix: str) -> None:
        while not self.stopping.is_set():
            with self.admission:
                self.wait_for_room(queue)
                if not queue or self.stopping.is_set():
                    return
                batch = queue.popleft()
                self.busy.add(prefix)
            try:
                rest = self.run_batch(batch, prefix)
            finally:
                self.busy.remove(prefix)
                self.clean_up(prefix)
            if rest:
                queue.appendleft(Batch(batch.cls, rest))

    def wait_for_room(self, queue: collections.deque[Batch]) -> None:
        """Even a lab that waits uses the processors, so more labs than they can serve only slow a run down."""
        while queue and len(self.busy) >= LABS and not self.stopping.is_set():
            before = idle_seconds()
            self.stopping.wait(IDLE_SECONDS)
            if idle_seconds() - before > IDLE_SHARE * IDLE_SECONDS:
                return

    def run_batch(self, batch: Batch, prefix: str) -> tuple[str, ...]:
        """Returns the tests that never began, because the process ended in an earlier one."""
        for test in batch.tests:
            self.record.log(test).unlink(missing_ok=True)
        waiting = list(batch.tests)
        reading, writing = os.pipe()
        with open(self.record.log(waiting[0]), "ab") as log, open(reading, "rb", buffering=0) as pipe:
            child = subprocess.Popen(
                [sys.executable, "-B", "-u", str(CHILD), str(writing), str(self.record.folder / "logs"), *waiting],
                cwd=self.folder, env={**os.environ, "DHETCD_LAB_PREFIX": prefix}, stdin=subprocess.DEVNULL,
                stdout=log, stderr=log, pass_fds=[writing], start_new_session=True)
            os.close(writing)
            try:
                for result in self.results(pipe.fileno(), PATIENCE + 5 * (batch.cls.seconds + batch.cls.setup_seconds)):
                    waiting = [test for test in waiting if test != result.test]
                    self.note(result)
                problem = "the process of the test ended"
            except TimeoutError as e:
                problem = str(e)
            finally:
                status = end(child, hurry=self.stopping.is_set())
        if self.stopping.is_set() or (not waiting and status == 0):
            return ()
        self.note_death(batch, waiting, f"{problem} (status {status})")
        return tuple(waiting[1:])

    def results(self, fd: int, patience: float) -> Iterator[Result]:
        """Until the process has closed the pipe, or the pool is stopped."""
        data, deadline = b"", time.monotonic() + patience
        while not self.stopping.is_set():
            if time.monotonic() > deadline:
                raise TimeoutError(f"timed out after {patience:.0f} s")
            if not select.select([fd], [], [], 0.5)[0]:
                continue
            more = os.read(fd, 65536)
            if not more:
                return
            *lines, data = (data + more).split(b"\n")
            for line in lines:
                deadline = time.monotonic() + patience
                yield Result(**json.loads(line))

    def note_death(self, batch: Batch, waiting: list[str], problem: str) -> None:
        """Blames the test that was due. The cause is in the newest log, an earlier test's if this one never began."""
        logs = [self.record.log(test) for test in batch.tests if self.record.log(test).exists()]
        said = logs[-1].read_text(errors="replace").splitlines()[-15:]
        self.fail(waiting[:1] or batch.tests[-1:], "\n".join([*said, problem]))

    def fail(self, tests: Sequence[str], detail: str) -> None:
        for test in tests:
            with open(self.record.log(test), "a", encoding="utf-8") as log:
                print(f"\n==== failed: {detail}", file=log)
            self.note(Result(test, FAILED, detail=detail))

    def note(self, result: Result) -> None:
        self.record.add(result)
        self.on_result(result)


def idle_seconds() -> float:
    """The time that an average processor has been idle since the boot."""
    return float(pathlib.Path("/proc/uptime").read_text().split()[1]) / (os.cpu_count() or 1)


def end(child: subprocess.Popen[bytes], hurry: bool) -> int:
    """Ends the process and its children; returns its exit status."""
    for number in (signal.SIGTERM, signal.SIGKILL):
        with contextlib.suppress(subprocess.TimeoutExpired):
            child.wait(0 if hurry else STOP_SECONDS)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(child.pid, number)
    return child.wait(60)
