# SPDX-License-Identifier: LGPL-2.1-or-later
"""Reads what dhetcd has wrapped for a mail or a terminal."""

import re


def unwrap(text: str) -> str:
    """Returns a job's summary with one line for each label, and one for each line of a program's output."""
    return re.sub(r"\r?\n {16}(?:\| {3}| *(?=[^| ]))", " ", text)
