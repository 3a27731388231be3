# SPDX-License-Identifier: LGPL-2.1-or-later
"""Runs every kind of job in every odd state, and prints the table.

ok: the job succeeds. led: it ends with everything as before, and its printed commands lead to success. hand: the same,
but it names a cause that no command can mend. WRONG: anything else. A dot: not run."""

import argparse
import concurrent.futures
import fnmatch
import json
import os
import pathlib
import random
import signal
import threading
import time

from dhlab import Lab, LabError, etcd, resume
from dhlab.odd import STATES

from .cell import KINDS, Cell
from .stage import Stage

WRONG = "WRONG"
CELLS = [f"{kind}/{name}" for kind in KINDS for name in STATES]


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("patterns", nargs="*", default=["*"], metavar="KIND/STATE", help="such as 'restore/*'")
    parser.add_argument("--cells", type=int, help="only so many, drawn by the seed")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--jobs", type=int, default=3, help="labs at a time")
    parser.add_argument("--minutes", type=float, default=float("inf"), help="begin no cell after that time")
    parser.add_argument("--etcd", choices=etcd.VERSIONS)
    parser.add_argument("--record", type=pathlib.Path, help="add each result to this file")
    parser.add_argument("--resume", action="store_true", help="leave out the cells that the file has as right")
    parser.add_argument("--table", action="store_true", help="only print what the file has")
    args = parser.parse_args()
    for pattern in args.patterns:
        if not fnmatch.filter(CELLS, pattern):
            parser.error(f"no cell matches '{pattern}'; --table shows all kinds and states")
    return args


def recorded(args: argparse.Namespace) -> list[tuple[str, str]]:
    if not (args.record and args.record.exists() and (args.resume or args.table)):
        return []
    rows = [json.loads(line) for line in args.record.read_text().splitlines()]
    return [(row["cell"], row["result"]) for row in rows
            if row["etcd"] == args.etcd and (args.table or resume.counts(row.get("product")))]


def print_table(results: dict[str, str]) -> None:
    rows = [["", *KINDS], *([name, *(results.get(f"{kind}/{name}", ".") for kind in KINDS)] for name in STATES)]
    widths = [max(map(len, column)) for column in zip(*rows)]
    for row in rows:
        print(" ".join(word.ljust(width) for word, width in zip(row, widths)).rstrip())
    wrong = list(results.values()).count(WRONG)
    print(f"\nstates: {len(results)} of {len(CELLS)} cells ran: {len(results) - wrong} right, {wrong} wrong")


class Run:
    def __init__(self, args: argparse.Namespace) -> None:
        self.args, self.results, self.lock = args, dict(recorded(args)), threading.Lock()
        self.product = resume.product()
        self.preparing = threading.Lock()  # Lab.up() is not for several threads at once
        self.deadline = time.monotonic() + 60 * args.minutes
        cells = list(dict.fromkeys(cell for pattern in args.patterns for cell in fnmatch.filter(CELLS, pattern)))
        if args.cells:
            cells = random.Random(args.seed).sample(cells, min(args.cells, len(cells)))
        self.waiting = [cell for cell in cells if self.results.get(cell, WRONG) == WRONG]

    def take(self) -> str | None:
        with self.lock:
            return self.waiting.pop(0) if self.waiting and time.monotonic() < self.deadline else None

    def stop(self, *_: object) -> None:
        print("stopping after the cells that have begun", flush=True)
        self.deadline = 0

    def run_cell(self, lab: Stage, cell: str) -> None:
        began, log = time.monotonic(), []
        try:
            result = Cell(lab, *cell.split("/"), log.append).run()
        except (LabError, OSError) as e:
            result = WRONG
            log.append(str(e))
            lab.save_logs(cell)
        lab.all(lambda host: host.cut_power())

        with self.lock:
            self.results[cell] = result
            print(f"{result:5} {time.monotonic() - began:4.0f} s  {cell}", *(log if result == WRONG else ()),
                  sep="\n    ", flush=True)
            if self.args.record:
                with self.args.record.open("a") as file:
                    print(json.dumps({"cell": cell, "etcd": self.args.etcd, "result": result, "log": log,
                                      "product": self.product}), file=file)

    def work(self, number: int) -> None:
        labs: dict[str, Stage] = {}
        try:
            while cell := self.take():
                shape = STATES[cell.split("/")[1]].client_auth
                if shape not in labs:
                    name = f"{os.environ.get('DHETCD_LAB_PREFIX', '')}states{number}{shape[0]}"
                    labs[shape] = Stage(name, shape, self.args.etcd)
                    with self.preparing:
                        labs[shape].prepare()
                self.run_cell(labs[shape], cell)
        except Exception:
            self.stop()
            raise
        finally:
            for lab in labs.values():
                Lab(name=lab.name).down()


def main() -> int:
    args = parse()
    run = Run(args)
    if not args.table:
        signal.signal(signal.SIGINT, run.stop)
        signal.signal(signal.SIGTERM, run.stop)
        with concurrent.futures.ThreadPoolExecutor(args.jobs) as pool:
            list(pool.map(run.work, range(args.jobs)))
    print_table(run.results)
    for line in resume.second_tries("states", [(cell, result != WRONG) for cell, result in recorded(args)]):
        print(line)
    return int(WRONG in run.results.values())
