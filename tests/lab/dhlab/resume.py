# SPDX-License-Identifier: LGPL-2.1-or-later
"""Decides which recorded results a run with --resume may keep."""

import functools
import os

from . import paths
from .run import run


@functools.cache
def product() -> str:
    """Returns the digest of the product's files when this process first asked for it."""
    return run([str(paths.TREE / "tests/product-digest")]).stdout.strip()


def counts(recorded_product: str | None) -> bool:
    return os.environ.get("DHETCD_RESUME") == "any" or recorded_product == product()


def second_tries(suite: str, attempts: list[tuple[str, bool]]) -> list[str]:
    """Takes the name and the success of each attempt, in order. Returns a line for the totals, if one is needed."""
    newest = dict(attempts)
    names = sorted({name for name, passed in attempts if not passed and newest[name]})
    return [f"{suite}: {len(names)} passed only on a second try: {', '.join(names)}"] if names else []
