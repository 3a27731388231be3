# SPDX-License-Identifier: LGPL-2.1-or-later
"""Which tests of the lab a seed chooses."""

import importlib
import os
import pathlib
import subprocess
import unittest

from runner import catalog, draw
from runner.catalog import Needs, TestClass, UsageError

LAB = pathlib.Path(__file__).resolve().parents[1] / "lab"


def made(name, count, **declared):
    return TestClass(f"m.{name}", tuple(f"m.{name}.test_{n:02}" for n in range(count)), **declared)


class RealTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.classes = catalog.load(LAB / "tests")
        cls.core = draw.core(cls.classes)

    def test_every_test_can_be_drawn(self):
        draw.check_drawable(self.classes, self.core)

    def test_the_core_takes_every_kind_to_both_ends(self):
        folders = {path.name for path in (LAB.parents[1] / "src/kinds").iterdir() if path.is_dir()}
        tested = {test.split(".")[3].split("_", 2)[2].replace("_", "-")
                  for test in self.core if ".test_kinds." in test}
        self.assertEqual(tested, folders, "each kind belongs to a class of tests/lab/tests/recovery/test_kinds.py")
        self.assertEqual(set(importlib.import_module("fixtures.kinds").KINDS), folders,
                         "see tests/lab/tests/fixtures/kinds.py")

    def test_the_core_stops_a_unit_runs_a_timer_and_follows_the_next_steps(self):
        modules = {test.split(".")[1] for test in self.core - draw.quick(self.classes)}
        self.assertLessEqual({"test_unit_stop", "test_timers", "test_next_steps"}, modules)

    def test_every_draw_keeps_the_budget(self):
        for seed in range(1, 11):
            drawn = draw.rotation(self.classes, self.core, seed)
            self.assertGreaterEqual(len(drawn), draw.ROTATION)
            self.assertFalse(drawn & self.core)
            self.assertLessEqual(draw.estimate(self.classes, self.core | drawn), draw.BUDGET)

    def test_the_core_has_the_tests_that_its_tests_build_on(self):
        for cls in self.classes:
            own = tuple(test for test in cls.tests if test in self.core)
            if not cls.independent:
                self.assertEqual(own, cls.tests[:len(own)])

    def test_no_new_class_depends_on_its_order(self):
        lines = (LAB.parent / "selftest/ordered-classes").read_text().splitlines()
        allowed = {line for line in lines if not line.startswith("#")}
        ordered = {cls.name for cls in self.classes if len(cls.tests) > 1 and not cls.independent}
        self.assertFalse(ordered - allowed, "let each test run without the others, and declare independent = True")
        self.assertFalse(allowed - ordered, "remove these lines from tests/selftest/ordered-classes")

    def test_no_module_imports_a_test_module(self):
        for path in (LAB / "tests").rglob("*.py"):
            self.assertNotRegex(path.read_text(), r"(?m)^\s*(from|import) .*\btest_", f"{path}: use the fixtures")

    def test_module_names_are_unique(self):
        names = [path.name for path in (LAB / "tests").rglob("test_*.py")]
        self.assertCountEqual(names, set(names))

    def listed(self, *argv, **env):
        return subprocess.run([LAB / "run-tests", "--list", *argv], env={**os.environ, **env}, capture_output=True,
                              text=True, check=True, timeout=120).stdout.split()

    def test_two_runs_list_the_same(self):
        seed = subprocess.check_output([LAB.parent / "seed"], text=True).strip()
        first = self.listed(PYTHONHASHSEED="1")
        self.assertEqual(first, self.listed("--seed", seed, "--jobs", "1", PYTHONHASHSEED="2"))
        self.assertLess(self.core, set(first))

    def test_all_is_what_unittest_finds(self):
        found = unittest.TestLoader().discover(str(LAB / "tests"))
        tests = {test.id() for module in found for cls in module for test in cls}
        self.assertEqual(sorted(self.listed("--all")), sorted(tests))


class Rotation(unittest.TestCase):
    def test_is_counted_in_tests(self):
        classes = [made(f"C{n}", 1, seconds=1) for n in range(100)]
        draws = [draw.rotation(classes, set(), seed) for seed in range(3)]
        self.assertEqual([len(one) for one in draws], [draw.ROTATION] * 3)
        self.assertNotEqual(draws[0], draws[1])

    def test_never_draws_what_go_or_maven_must_build(self):
        classes = [made("Go", 1, needs=Needs(etcd="3.6")), made("Maven", 1, needs=Needs(jetcd=True)),
                   made("Debian", 1, needs=Needs(etcd="3.4.23"))]
        self.assertEqual(draw.rotation(classes, set(), 1), {"m.Debian.test_00"})

    def test_reaches_every_test(self):
        classes = [made("Many", 40, seconds=70, independent=True), made("Whole", 5, seconds=60),
                   made("Old", 3, needs=Needs("bullseye", (), "3.4.23")), made("Alone", 2, seconds=100, alone=True)]
        seen = set()
        for seed in range(60):
            drawn = draw.rotation(classes, set(), seed)
            self.assertLessEqual(draw.estimate(classes, drawn), draw.BUDGET)
            self.assertIn(len(drawn & set(classes[1].tests)), (0, 5))
            seen |= drawn
        self.assertEqual(len(seen), 50)

    def test_a_class_that_never_fits_is_an_error(self):
        with self.assertRaisesRegex(UsageError, "m.Long can never be drawn"):
            draw.check_drawable([made("Short", 1), made("Long", 20, seconds=60)], set())
        draw.check_drawable([made("Long", 20, seconds=60, independent=True)], set())

    def test_a_missing_test_of_the_core_is_an_error(self):
        with self.assertRaisesRegex(UsageError, "the core's test of 'grow'"):
            draw.core([made("Other", 1)])

    def test_builds_are_paid_once(self):
        plain, other = Needs(), Needs(options=("-Dfailpoints=true",))
        first = draw.ROOT_SECONDS + draw.COMPILE_SECONDS
        self.assertEqual(draw.preparation_seconds([plain]), first)
        self.assertEqual(draw.preparation_seconds([plain, other]), first + draw.RECOMPILE_SECONDS)
        self.assertEqual(draw.preparation_seconds([plain, Needs("bookworm")]), 2 * first + draw.ROOT_SECONDS)
        upgrades = [Needs(options=None, packages=(release, "present")) for release in ("0.1.0", "1.0.0")]
        self.assertEqual(draw.preparation_seconds(upgrades), 3 * draw.PACKAGE_SECONDS)


class Batches(unittest.TestCase):
    classes = [made("Split", 7, seconds=60, independent=True), made("Whole", 4, seconds=60)]
    tests = {test for cls in classes for test in cls.tests}

    def test_only_independent_classes_are_split(self):
        todo = draw.batches(self.classes, self.tests)
        self.assertEqual([(batch.cls.name, len(batch.tests)) for batch in todo],
                         [("m.Whole", 4), ("m.Split", 3), ("m.Split", 3), ("m.Split", 1)])
        self.assertEqual(sorted(test for batch in todo for test in batch.tests), sorted(self.tests))

    def test_resuming_repeats_what_a_failed_test_builds_on(self):
        passed = self.tests - {"m.Split.test_02", "m.Whole.test_01"}
        self.assertEqual(draw.remaining(self.classes, self.tests, passed),
                         {"m.Split.test_02", "m.Whole.test_00", "m.Whole.test_01"})
        self.assertEqual(draw.remaining(self.classes, self.tests, self.tests), set())


class Declarations(unittest.TestCase):
    def test_defaults(self):
        cls = catalog.describe(type("New", (unittest.TestCase,), {"test_a": lambda self: None}))
        self.assertEqual((cls.seconds, cls.independent, cls.alone, cls.needs), (30, False, False, Needs()))

    def test_invalid_seconds(self):
        for seconds in (0, "3", None):
            with self.assertRaisesRegex(UsageError, "Bad: seconds must be"):
                catalog.describe(type("Bad", (unittest.TestCase,), {"seconds": seconds}))

    def test_names(self):
        classes = [made("A", 2), made("AB", 1), TestClass("d.n.D", ("d.n.D.test_00",))]
        for name, count in (("m", 3), ("A", 2), ("m.A", 2), ("A.test_01", 1), ("m.AB.test_00", 1), ("d", 1),
                            ("d.n.D.test_00", 1), ("tests/lab/tests/d/", 1), ("tests/lab/tests/d/n.py", 1)):
            self.assertEqual(len(catalog.named(classes, name)), count, name)
        with self.assertRaisesRegex(UsageError, "'C' not found"):
            catalog.named(classes, "C")
