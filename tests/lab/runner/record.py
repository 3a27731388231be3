# SPDX-License-Identifier: LGPL-2.1-or-later
"""The folder of a run's results: results.jsonl with a line for each test, logs/TEST.log, and failed/TEST.log."""

import dataclasses
import fcntl
import json
import os
import pathlib
import shutil
import threading

from dhlab.resume import counts, product, second_tries

from .catalog import UsageError

PASSED, FAILED, SKIPPED = "passed", "failed", "skipped"


@dataclasses.dataclass(frozen=True)
class Result:
    """`detail` is the traceback of a failure or the reason of a skip."""

    test: str
    outcome: str
    seconds: float = 0
    detail: str = ""
    commit: str = ""
    product: str = ""


class Record:
    """Unless it is resumed, the folder starts empty, and the results that it had are moved to previous/."""

    def __init__(self, folder: pathlib.Path, commit: str, resume: bool) -> None:
        self.folder, self.commit, self.path = folder, commit, folder / "results.jsonl"
        self.product = product()
        self.attempts: list[Result] = []
        self.mutex = threading.Lock()
        folder.mkdir(parents=True, exist_ok=True)
        self.lock = os.open(folder, os.O_RDONLY)
        try:
            fcntl.flock(self.lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError as e:
            os.close(self.lock)
            raise UsageError(f"another run writes to {folder}; wait for it, or use --results FOLDER") from e
        if not resume and self.path.exists():
            self.move_aside()
        for name in ("logs", "failed"):
            (folder / name).mkdir(exist_ok=True)
        self.results = self.read()

    def close(self) -> None:
        os.close(self.lock)

    def move_aside(self) -> None:
        previous = self.folder / "previous"
        shutil.rmtree(previous, ignore_errors=True)
        previous.mkdir()
        for name in (self.path.name, "logs", "failed"):
            if (self.folder / name).exists():
                (self.folder / name).rename(previous / name)

    def read(self) -> dict[str, Result]:
        """The newest result of each test, if it still counts. A last line that a crash cut short is removed."""
        if not self.path.exists():
            return {}
        whole = self.path.read_bytes().rpartition(b"\n")
        os.truncate(self.path, len(whole[0]) + len(whole[1]))
        results = {}
        for number, line in enumerate(whole[0].splitlines(), 1):
            if not line.strip():
                continue
            try:
                result = Result(**json.loads(line))
                results[result.test] = result
                self.attempts.append(result)
            except (ValueError, TypeError) as e:
                raise UsageError(f"{self.path}:{number} is invalid ({e}); remove the line, or run without "
                                 "--resume") from e
        return {test: result for test, result in results.items() if counts(result.product)}

    def log(self, test: str) -> pathlib.Path:
        return self.folder / "logs" / f"{test}.log"

    def failure_log(self, test: str) -> pathlib.Path:
        return self.folder / "failed" / f"{test}.log"

    def add(self, result: Result) -> None:
        result = dataclasses.replace(result, commit=self.commit, product=self.product)
        with self.mutex:
            self.results[result.test] = result
            self.attempts.append(result)
            self.failure_log(result.test).unlink(missing_ok=True)
            if result.outcome == FAILED:  # a link, because the hosts' journals follow the failure into the log
                self.log(result.test).touch()
                os.link(self.log(result.test), self.failure_log(result.test))
            with open(self.path, "a", encoding="utf-8") as f:
                f.write(json.dumps(dataclasses.asdict(result)) + "\n")
                f.flush()
                os.fsync(f.fileno())

    def second_tries(self) -> list[str]:
        return second_tries("lab", [(result.test, result.outcome == PASSED) for result in self.attempts
                                    if result.outcome != SKIPPED and counts(result.product)])

    def passed(self) -> set[str]:
        return {test for test, result in self.results.items() if result.outcome == PASSED}
