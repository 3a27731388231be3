# SPDX-License-Identifier: LGPL-2.1-or-later
"""However a test ends, the runner records it, keeps its log, and goes on. The tests that it runs here need no lab."""

import pathlib
import tempfile
import textwrap
import unittest
from unittest import mock

from runner import pool, report
from runner.catalog import TestClass, UsageError
from runner.draw import Batch
from runner.record import Record, Result


class PoolCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.record = self.open(resume=False)
        self.cleaned = []

    def open(self, resume, commit="first"):
        return Record(self.folder / "results", commit, resume)

    def tearDown(self):
        self.record.close()

    def outcomes(self, body, *names, on_result=lambda result: None):
        (self.folder / "toy.py").write_text("import os, time, unittest\nclass Toy(unittest.TestCase):\n"
                                            + textwrap.indent(textwrap.dedent(body), "    "))
        tests = tuple(f"toy.Toy.test_{name}" for name in names)
        self.todo = [Batch(TestClass("toy.Toy", tests, seconds=0.1), tests)]
        self.pool = pool.Pool(self.folder, self.record, "p-", self.cleaned.append, on_result)
        self.pool.run(self.todo, 1)
        return [self.record.results[test].outcome for test in tests if test in self.record.results]

    def failure(self, name):
        return self.record.failure_log(f"toy.Toy.test_{name}").read_text()


class Outcomes(PoolCase):
    def test_each_kind(self):
        body = """
            def test_a(self): print("said by a", os.environ["DHETCD_LAB_PREFIX"])
            def test_b(self): print("said by b"); self.assertEqual(1, 2, "noise\\n" * 500)
            def test_c(self): self.skipTest("no reason")
            def test_d(self):
                with self.subTest(n=1): self.fail("in a subtest")
            def test_e(self): self.addCleanup(lambda: 1 / 0)
        """
        self.assertEqual(self.outcomes(body, *"abcde"), ["passed", "failed", "skipped", "failed", "failed"])
        self.assertIn("said by a p-0-", self.record.log("toy.Toy.test_a").read_text())
        self.assertIn("said by b", self.failure("b"))
        self.assertNotIn("said by a", self.failure("b"))
        self.assertEqual(len(list((self.record.folder / "failed").iterdir())), 3)
        self.assertEqual(self.cleaned, ["p-0-"])

        results = list(self.record.results.values())
        lines = report.failures([r for r in results if r.outcome == "failed"], self.todo, self.record, 7)
        end = (lines + report.totals(results, [], 6, 9))[-25:]
        self.assertIn("AssertionError: 1 != 2 : noise", end)
        self.assertEqual(end[-3:], ["repeat: tests/lab/run-tests toy.Toy --seed 7",
                                    "lab: 1 of the 6 chosen tests did not run; continue with --resume",
                                    "lab: 4 of 9 tests ran: 1 passed, 3 failed; 1 skipped"])

    def test_setup_of_the_class_fails(self):
        body = """
            @classmethod
            def setUpClass(cls): raise OSError("no lab")
            def test_a(self): pass
            def test_b(self): pass
        """
        self.assertEqual(self.outcomes(body, "a", "b"), ["failed", "failed"])
        self.assertIn("OSError: no lab", self.failure("b"))

    def test_teardown_of_the_class_fails(self):
        body = """
            @classmethod
            def tearDownClass(cls): raise OSError("still up")
            def test_a(self): pass
        """
        self.assertEqual(self.outcomes(body, "a"), ["failed"])

    def test_process_dies(self):
        body = """
            def test_a(self): os._exit(0)
            def test_b(self): pass
        """
        self.assertEqual(self.outcomes(body, "a", "b"), ["failed", "passed"])
        self.assertIn("the process of the test ended", self.failure("a"))

    def test_hangs(self):
        with mock.patch.multiple(pool, PATIENCE=0, STOP_SECONDS=0.1):
            self.assertEqual(self.outcomes("def test_a(self): time.sleep(600)", "a"), ["failed"])
        self.assertIn("timed out", self.failure("a"))

    def test_interrupted_test_is_not_recorded(self):
        body = """
            def test_a(self): pass
            def test_b(self): time.sleep(600)
        """
        self.assertEqual(self.outcomes(body, "a", "b", on_result=lambda _: self.pool.stopping.set()), ["passed"])
        self.assertEqual(self.cleaned, ["p-0-"])


class Resuming(PoolCase):
    def reopen(self, resume):
        self.record.close()
        self.record = self.open(resume, "second")

    def test_keeps_results_and_names_their_commit(self):
        self.record.add(Result("a", "passed"))
        self.record.add(Result("b", "failed"))
        with open(self.record.path, "a", encoding="utf-8") as f:
            f.write('\n{"test": "c", "outc')
        self.reopen(resume=True)
        self.assertEqual(self.record.passed(), {"a"})
        self.record.add(Result("b", "passed"))
        self.assertFalse(self.record.failure_log("b").exists())
        self.reopen(resume=True)
        self.assertEqual(report.totals([], list(self.record.results.values()), 2, 2)[0],
                         "lab: 2 passed earlier and were not run again: 1 at first, 1 at second")
        self.assertEqual(self.record.second_tries(), ["lab: 1 passed only on a second try: b"])

    def test_results_from_other_product_files_do_not_count(self):
        self.record.product = "another digest"
        self.record.add(Result("a", "passed"))
        for setting, passed in (("", set()), ("any", {"a"})):
            with mock.patch.dict("os.environ", DHETCD_RESUME=setting):
                self.reopen(resume=True)
            self.assertEqual(self.record.passed(), passed)

    def test_a_new_run_keeps_the_previous_one_aside(self):
        self.record.add(Result("a", "passed"))
        self.reopen(resume=False)
        self.assertEqual(self.record.passed(), set())
        self.assertIn('"a"', (self.record.folder / "previous/results.jsonl").read_text())

    def test_two_runs_do_not_share_a_folder(self):
        with self.assertRaisesRegex(UsageError, "another run"):
            self.open(resume=True)

    def test_a_damaged_record_is_named(self):
        for line in (b"[]\n", b"\xff\n", b'{"test": "a"}\n', b'{"test": [], "outcome": "passed"}\n'):
            folder = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
            (folder / "results.jsonl").write_bytes(line)
            with self.assertRaisesRegex(UsageError, "results.jsonl:1 is invalid"):
                Record(folder, "first", resume=True)
