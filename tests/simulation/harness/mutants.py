# SPDX-License-Identifier: LGPL-2.1-or-later
"""Plants the bugs of mutants.toml in copies of the worker, and checks that the simulation catches each one."""

import json
import os
import pathlib
import shlex
import subprocess
import tempfile
import tomllib
from typing import NamedTuple

from . import TREE, cases

TARGET = "tests/simulation/simulated-worker"


class Mutant(NamedTuple):
    name: str
    file: str
    old: str
    new: str
    case: str
    violation: str


def run(argv: list[str], build_directory: pathlib.Path) -> str:
    return subprocess.run(argv, cwd=build_directory, check=True, stdout=subprocess.PIPE, text=True, timeout=600).stdout


def compile_mutant(mutant: Mutant, build_directory: pathlib.Path, scratch: str) -> None:
    source = TREE / mutant.file
    text = source.read_text()
    if text.count(mutant.old) != 1:
        raise SystemExit(f"FAILED: {mutant.file} has changed. Update '{mutant.name}' in tests/simulation/mutants.toml")
    pathlib.Path(scratch, "mutant.c").write_text(text.replace(mutant.old, mutant.new))

    commands = json.loads((build_directory / "compile_commands.json").read_text())
    argv = next(shlex.split(c["command"]) for c in commands if (build_directory / c["file"]).resolve() == source)
    run([*argv[:argv.index("-MD")], "-w", "-O0", "-iquote", str(source.parent), "-c", f"{scratch}/mutant.c",
         "-o", f"{scratch}/mutant.o"], build_directory)


def build(worker: pathlib.Path) -> list[tuple[Mutant, int]]:
    """Returns each mutant with a descriptor of its binary. Its object file takes precedence over the libraries."""
    build_directory = worker.parents[2]
    link = shlex.split(run(["ninja", "-t", "commands", TARGET], build_directory).splitlines()[-1])
    output = link.index("-o") + 1
    built = []
    for entry in tomllib.loads((TREE / "tests/simulation/mutants.toml").read_text())["mutant"]:
        mutant = Mutant(**entry)
        with tempfile.TemporaryDirectory(dir=worker.parent) as scratch:
            compile_mutant(mutant, build_directory, scratch)
            run([*link[:output], f"{scratch}/worker", f"{scratch}/mutant.o", *link[output + 1:]], build_directory)
            built.append((mutant, os.open(f"{scratch}/worker", os.O_RDONLY)))
    return built


def check(planted: list[tuple[Mutant, int]]) -> bool:
    caught = 0
    for mutant, binary in planted:
        violation = cases.finish(cases.new_job(binary, mutant.case), mutant.case).violation or "the case passes"
        if mutant.violation in violation:
            caught += 1
        else:
            print(f"FAILED: the planted bug '{mutant.name}' should cause '{mutant.violation}', but {violation}")
    print(f"simulation: {caught} of {len(planted)} planted bugs were caught")
    return caught == len(planted)
