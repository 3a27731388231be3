# SPDX-License-Identifier: LGPL-2.1-or-later
"""The tests that exist, and what their classes declare."""

import dataclasses
import importlib
import os
import pathlib
import sys
import unittest

from dhlab.etcd import COMPILED

DEFAULT_SECONDS = 30
DEFAULT_SUITE = "trixie"
ETCD_VARIABLE = "DHETCD_LAB_ETCD"  # the version for the classes that name none
SWITCHES_VARIABLE = "DHETCD_LAB_SWITCHES"  # NAME=VALUE words, for the classes that do not set those switches


class UsageError(Exception):
    """The command line or a declaration is invalid. No test has run."""


@dataclasses.dataclass(frozen=True)
class Needs:
    """What is built before a class's lab can start. `options` are meson's; None: the lab has no dhetcd."""

    suite: str = DEFAULT_SUITE
    options: tuple[str, ...] | None = ()
    etcd: str | None = None
    packages: tuple[str, ...] = ()
    jetcd: bool = False

    @property
    def beyond_debian(self) -> bool:
        """Whether Go or Maven must fetch and build something, which takes minutes on a fresh machine."""
        return self.jetcd or self.etcd in COMPILED


@dataclasses.dataclass(frozen=True)
class TestClass:
    """`name` is DIRECTORY.MODULE.CLASS, and `tests` are the full names of its tests, in their order.
    tests/lab/README.md explains the rest."""

    name: str
    tests: tuple[str, ...]
    seconds: float = DEFAULT_SECONDS
    setup_seconds: float = 0
    independent: bool = False
    alone: bool = False
    needs: Needs = Needs()


def load(folder: pathlib.Path) -> list[TestClass]:
    sys.path.insert(0, str(folder))
    classes = []
    for path in sorted(folder.rglob("test_*.py")):
        if path.parent.parent != folder:
            raise UsageError(f"{path} must be in one of the directories of {folder}")
        module = f"{path.parent.name}.{path.stem}"
        values = vars(importlib.import_module(module)).values()
        cases = [v for v in values if isinstance(v, type) and issubclass(v, unittest.TestCase)]
        found = [describe(case) for case in cases if case.__module__ == module]
        found = [cls for cls in found if cls.tests]
        if not found:
            raise UsageError(f"{path} has no test")
        classes += found
    return classes


def describe(case: type[unittest.TestCase]) -> TestClass:
    name = f"{case.__module__}.{case.__name__}"
    seconds, setup_seconds = getattr(case, "seconds", DEFAULT_SECONDS), getattr(case, "setup_seconds", 0)
    if not isinstance(seconds, (int, float)) or seconds <= 0:
        raise UsageError(f"{name}: seconds must be a positive number, not {seconds!r}")
    if not isinstance(setup_seconds, (int, float)) or setup_seconds < 0:
        raise UsageError(f"{name}: setup_seconds must be 0 or more, not {setup_seconds!r}")
    lab = getattr(case, "lab_options", {})
    options = tuple(lab.get("meson_options", ())) if lab.get("dhetcd", True) else None
    etcd = lab.get("etcd_version", os.environ.get(ETCD_VARIABLE))
    return TestClass(name, tuple(f"{name}.{test}" for test in unittest.TestLoader().getTestCaseNames(case)),
                     seconds, setup_seconds, independent=bool(getattr(case, "independent", False)),
                     alone=bool(getattr(case, "alone", False)),
                     needs=Needs(lab.get("suite", DEFAULT_SUITE), options, etcd,
                                 tuple(getattr(case, "packages", ())), bool(getattr(case, "jetcd", False))))


def named(classes: list[TestClass], name: str) -> set[str]:
    """The tests that `name` selects. It consists of consecutive parts of DIRECTORY.MODULE.CLASS.TEST, or is the path of
    a directory or module."""
    parts = pathlib.PurePath(name).name.removesuffix(".py")
    found = {test for cls in classes for test in cls.tests if f".{parts}." in f".{test}."}
    if not found:
        raise UsageError(f"directory, module, class or test '{name}' not found; see: tests/lab/run-tests --all --list")
    return found
