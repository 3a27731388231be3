# SPDX-License-Identifier: LGPL-2.1-or-later
"""Compares the calls that change something with changes.txt. A lab test compares a real job with the same file."""

import difflib

from model import number_of
from model.etcd import MEMBERSHIP_CHANGES
from model.host import CHANGING

from . import TREE, cases

RECORDED = (TREE / "tests/simulation/changes.txt").read_text().splitlines()
HOST_METHODS = (*CHANGING, "Lock", "Snapshot", "Deliver", "Undo", "WriteHistory", "Unlock")


def simulate(binary: int) -> list[str]:
    """Grows one member to three, and then rolls that back."""
    job = cases.new_job(binary, "3-back-to-1")
    job.run()

    lines = []
    for call in job.calls:
        if call.service == "host" and call.method in HOST_METHODS:
            lines.append(f"dh{call.host} {call.method} {call.request().get('step', '')}".rstrip())
        elif call.method in MEMBERSHIP_CHANGES:
            request = call.request()
            number = number_of(request["peer_urls"][0]) if call.method == "MemberAdd" else request["id"] & 0xFF
            if (line := f"etcd {call.method} dh{number}") != lines[-1]:  # The worker repeats a refused request.
                lines.append(line)
    return lines


def check(binary: int) -> bool:
    difference = list(difflib.unified_diff(RECORDED, simulate(binary), "changes.txt", "simulated", lineterm=""))
    if difference:
        print(*difference, sep="\n")
        print("FAILED: the calls differ. If that is intended, run: "
              "tests/simulation/run --changes >tests/simulation/changes.txt")
    return not difference
