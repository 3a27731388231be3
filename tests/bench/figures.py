# SPDX-License-Identifier: LGPL-2.1-or-later
"""Formats the measurements of several rounds."""

import statistics
from collections.abc import Sequence


def spread(values: Sequence[float], unit: str = " s") -> str:
    """The median, with the range in parentheses."""
    return f"{statistics.median(values):.2f}{unit} ({min(values):.2f} to {max(values):.2f})"


def ratios(above: Sequence[float], below: Sequence[float]) -> str:
    """The spread of the ratios of the single rounds."""
    found = [a / b for a, b in zip(above, below) if b]
    return spread(found, "") if found else "-"
