# SPDX-License-Identifier: LGPL-2.1-or-later
"""Compares the calls that change something with recorded lists. A lab test compares real jobs with the same lists."""

import difflib

from model import number_of
from model.etcd import MEMBERSHIP_CHANGES
from model.host import CHANGING

from . import TREE, cases

# Each file lists the changes of one case.
FILES = {"changes.txt": "3-back-to-1", "changes-grow.txt": "grow",
         "changes-failed-grow.txt": "grow,start-2/dh3/host.Enable/1:fail"}
RECORDED = {name: (TREE / "tests/simulation" / name).read_text().splitlines() for name in FILES}
HOST_METHODS = (*CHANGING, "Lock", "Snapshot", "Deliver", "Undo", "WriteHistory", "Unlock", "StartProcesses")
PROGRAMS = {"edit-cnf": "cluster-cnf", "jar": "installer-jar", "connect": "master-install"}  # as in their units' names


def simulate(binary: int, name: str) -> list[str]:
    job = cases.new_job(binary, FILES[name])
    job.run()

    lines = []
    for call in job.calls:
        if call.service == "host" and call.method in HOST_METHODS:
            lines.append(f"dh{call.host} {call.method} {call.request().get('step', '')}".rstrip())
        elif call.service == "installer" and call.method in PROGRAMS:
            lines.append(f"installer {PROGRAMS[call.method]}")
        elif call.method in MEMBERSHIP_CHANGES:
            request = call.request()
            number = number_of(request["peer_urls"][0]) if call.method == "MemberAdd" else request["id"] & 0xFF
            if (line := f"etcd {call.method} dh{number}") != lines[-1]:  # The worker repeats a refused request.
                lines.append(line)
    return lines


def check(binary: int) -> bool:
    for name, recorded in RECORDED.items():
        if difference := list(difflib.unified_diff(recorded, simulate(binary, name), name, "simulated", lineterm="")):
            print(*difference, sep="\n")
            print("FAILED: the calls differ. If that is intended, run: "
                  f"tests/simulation/run --changes {name} >tests/simulation/{name}")
            return False
    return True
