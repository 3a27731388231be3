# SPDX-License-Identifier: LGPL-2.1-or-later
"""Records which code runs while $DHETCD_COVERAGE is set; tests/coverage reports it.

A program built with -Dmarks=FOLDER sets a byte in FOLDER/BUILD-ID for each basic block that it runs
(tests/mark-blocks.c). register() creates that file, and a table that says which lines each byte stands for.
gcov does not suit the lab: it writes at exit, which a killed process never reaches."""

import concurrent.futures
import dataclasses
import hashlib
import json
import os
import pathlib
import re
from collections.abc import Iterable, Iterator

from . import paths
from .errors import LabError
from .run import run

# Where a host sees the marks. systemd leaves this mount writable under ProtectSystem=strict and PrivateDevices=, so no
# unit has to be changed; and no fingerprint includes it.
HOST_FOLDER = "/dev/hugepages"
BYTES_PER_MARK = 4  # as in tests/mark-blocks.c
CALL_SIZE = 5

# The lines of "objdump -dl" that matter. A line whose code is only a jump, such as "break", has no block of its own.
DISASSEMBLY = re.compile(
    r"^(?:[0-9a-f]+ <(?P<function>.*)>:"
    r"|(?P<file>[/.].*):(?P<line>\d+).*(?!\n.*\t(?:nop|jmp))(?P<begins_block>(?=\n.*<__sanitizer_cov_trace_pc>))?"
    r"| +(?P<call>[0-9a-f]+):\tcall .*<__sanitizer_cov_trace_pc>"
    r"| +[0-9a-f]+:\t(?:notrack )?(?:jmp|ret).*)$", re.MULTILINE)


@dataclasses.dataclass
class Function:
    """`blocks` has the mark and the lines of each basic block, the entry first."""

    file: str
    name: str
    blocks: list[tuple[int, list[int]]]
    text_digest: str = ""

    def lines(self) -> set[int]:
        return {line for _, lines in self.blocks for line in lines}


@dataclasses.dataclass
class Table:
    """The functions of one program, and the digest that each of their files had when the program was built."""

    functions: list[Function]
    file_digests: dict[str, str]


def enabled() -> bool:
    """The lab also builds trees that are not dhetcd, in its own tests."""
    return bool(os.environ.get("DHETCD_COVERAGE")) and (paths.TREE / "tests/mark-blocks.c").exists()


def folder() -> pathlib.Path:
    return paths.TREE / (os.environ.get("DHETCD_BUILD") or "build-tests") / "coverage"


def marks_folder() -> pathlib.Path:
    marks = folder() / "marks"
    marks.mkdir(parents=True, exist_ok=True)
    marks.chmod(0o755)
    return marks


def meson_options(marks: str) -> list[str]:
    """An optimizer would merge and move the blocks."""
    return ["-Doptimization=0", "-Ddebug=true", f"-Dmarks={marks}"]


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:16]


def programs_in(root: pathlib.Path) -> Iterator[pathlib.Path]:
    for path in root.rglob("*"):
        if path.is_file() and not path.is_symlink():
            with open(path, "rb") as f:
                if f.read(4) == b"\x7fELF":
                    yield path


def source_of(compiled_as: str) -> str | None:
    """The name in this tree of a file of src, wherever the tree was when it was compiled."""
    parts = os.path.normpath(compiled_as).split("/")
    names = ("/".join(parts[at:]) for at, part in enumerate(parts) if part == "src")
    return next((name for name in names if (paths.TREE / name).is_file()), None)


def read_functions(disassembly: str) -> list[Function]:
    """The instrumented functions, with their files as the compiler named them. Without optimization, a block's code
    lies between its call and the next call or jump."""
    functions = [Function("", "", [])]
    next_lines: list[int] = []  # of the block whose call comes next
    lines: list[int] = []
    for found in DISASSEMBLY.finditer(disassembly):
        function = functions[-1]
        if found["function"]:
            functions.append(Function("", found["function"], []))
            lines = next_lines = []
        elif found["call"]:
            lines, next_lines = next_lines, []
            function.blocks.append(((int(found["call"], 16) + CALL_SIZE) // BYTES_PER_MARK, lines))
        elif found["file"]:
            function.file = function.file or found["file"]
            if found["file"] == function.file:
                (lines if found["begins_block"] is None else next_lines).append(int(found["line"]))
        else:
            lines = []
    return [function for function in functions if function.lines()]


def make_table(program: pathlib.Path) -> Table:
    disassembly = run(["objdump", "--disassemble", "--line-numbers", "--no-show-raw-insn", program], timeout=900).stdout
    table, texts = Table([], {}), {}
    for function in read_functions(disassembly):
        file = source_of(function.file)
        if not file:
            continue
        if file not in texts:
            text = (paths.TREE / file).read_bytes()
            table.file_digests[file], texts[file] = digest(text), text.split(b"\n")
        lines = function.lines()
        function.file, function.text_digest = file, digest(b"\n".join(texts[file][min(lines) - 1:max(lines)]))
        table.functions.append(function)
    return table


def register_program(program: pathlib.Path) -> None:
    found = re.search(r"Build ID: ([0-9a-f]{40})$", run(["readelf", "--notes", program]).stdout, re.MULTILINE)
    if not found:
        raise LabError(f"{program} has no build ID, so its coverage cannot be recorded")
    marks, stored = marks_folder() / found[1], folder() / f"{found[1]}.json"
    with paths.lock(stored.with_suffix(".lock"), 900, stored, remove=True):
        # A changed comment changes the digests but not the build ID, so the table is made anew and the marks are kept.
        if stored.exists() and stored.stat().st_mtime > program.stat().st_ctime:
            return
        table = make_table(program)
        if not marks.exists():
            paths.write(marks, bytes(program.stat().st_size // BYTES_PER_MARK), 0o666)
        functions = [vars(function) for function in table.functions]
        stored.with_suffix(".new").write_text(json.dumps({"functions": functions, "file_digests": table.file_digests}))
        stored.with_suffix(".new").replace(stored)


def register(programs: Iterable[pathlib.Path]) -> None:
    """From now on these programs leave marks. They must have been built from the tree as it is now."""
    if os.uname().machine != "x86_64":
        raise LabError("coverage can be recorded only on x86_64")
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as threads:
        list(threads.map(register_program, programs))


def recorded() -> Iterator[tuple[Table, bytes]]:
    """The table and the marks of each registered program, the oldest first. The programs may still be running."""
    for stored in sorted(folder().glob("[0-9a-f]" * 40 + ".json"), key=lambda path: path.stat().st_mtime):
        table = json.loads(stored.read_text())
        yield (Table([Function(**function) for function in table["functions"]], table["file_digests"]),
               (folder() / "marks" / stored.stem).read_bytes())
