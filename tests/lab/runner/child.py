# SPDX-License-Identifier: LGPL-2.1-or-later
"""child.py FD LOGS TEST...: the process of one batch, started in the folder of the tests. Each test's output goes to
LOGS/TEST.log, and its result to FD as a line of JSON."""

import faulthandler
import json
import os
import pathlib
import signal
import sys
import time
import unittest


class Reporter(unittest.TestResult):
    def __init__(self, fd: int, logs: str, tests: list[str]) -> None:
        super().__init__()
        self.pipe, self.logs, self.tests, self.waiting = os.fdopen(fd, "w", buffering=1), logs, tests, list(tests)
        self.began, self.seen = time.monotonic(), (0, 0, 0, 0)
        self.log_to(tests[0])  # with what setUpClass() prints

    def log_to(self, test: str) -> None:
        sys.stdout.flush()
        sys.stderr.flush()
        fd = os.open(f"{self.logs}/{test}.log", os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
        os.dup2(fd, 1)
        os.dup2(fd, 2)
        os.close(fd)

    def startTest(self, test: unittest.TestCase) -> None:
        super().startTest(test)
        self.log_to(test.id())
        self.began = time.monotonic()

    def stopTest(self, test: unittest.TestCase) -> None:
        super().stopTest(test)
        self.waiting.remove(test.id())
        self.report([test.id()], *self.news())

    def news(self) -> tuple[str, str]:
        """The outcome and its detail, from everything that unittest has noted since the last call."""
        errors, failures, skipped, unexpected = self.seen
        self.seen = len(self.errors), len(self.failures), len(self.skipped), len(self.unexpectedSuccesses)
        problems = [f"{where}\n{text}" for where, text in self.errors[errors:] + self.failures[failures:]]
        problems += [f"{where}\nunexpected success\n" for where in self.unexpectedSuccesses[unexpected:]]
        if problems:
            return "failed", "\n".join(problems)
        if self.skipped[skipped:]:
            return "skipped", self.skipped[-1][1]
        return "passed", ""

    def report(self, tests: list[str], outcome: str, detail: str) -> None:
        seconds = round(time.monotonic() - self.began, 1)
        for test in tests:
            self.log_to(test)
            print(f"\n==== {outcome}: {detail or test}", flush=True)
            print(json.dumps({"test": test, "outcome": outcome, "seconds": seconds, "detail": detail}), file=self.pipe)

    def finish(self) -> None:
        """A fixture of the class or module failed or skipped: that counts for the tests that never began. If all
        began, it was the teardown, and counts for the last one."""
        outcome, detail = self.news()
        if outcome != "passed":
            self.report(self.waiting or self.tests[-1:], outcome, detail)


def main() -> None:
    fd, logs, *tests = sys.argv[1:]
    os.set_inheritable(int(fd), False)
    sys.path[:1] = [os.getcwd(), str(pathlib.Path(__file__).resolve().parents[1])]  # the tests, and dhlab
    reporter = Reporter(int(fd), logs, tests)
    faulthandler.register(signal.SIGTERM, chain=True)  # the log of a test that hangs then says where
    unittest.TestLoader().loadTestsFromNames(tests).run(reporter)
    reporter.finish()


if __name__ == "__main__":
    main()
