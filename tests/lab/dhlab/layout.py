# SPDX-License-Identifier: LGPL-2.1-or-later
"""Reads what dhetcd has wrapped for a mail or a terminal."""

import re


def unwrap(text: str) -> str:
    """Returns a job's summary with one line for each label, each line of a program's output, and each next step."""
    text = re.sub(r"\r?\n {16}(?:\| {3}| *(?=[^| ]))", " ", text)
    return re.sub(r"(?m)^ +\d+\. .*(?:\n {5,7}\S.*)+", lambda step: re.sub(r"\r?\n +", " ", step[0]), text)
