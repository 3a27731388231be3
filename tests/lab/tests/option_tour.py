# SPDX-License-Identifier: LGPL-2.1-or-later
"""A sequence of commands that gives every verb every option that it accepts.

test_options runs the commands. tests/selftest/test_option_tour.py fails if a verb or an option is missing here."""

import dataclasses
from collections.abc import Iterator

from support import LAB, REFUSED, ROLLED_BACK, SUCCEEDED, USAGE, address

A, B, C, D = (address(number) for number in (1, 2, 3, 4))
DIR = "--installer-dir=/opt/deephaven/installer"
INSTALLER = f"{DIR} --no-ssh-check"
ADDING = "--move-data-aside --no-wait --require-odd --restart=always --until={later}"
LOCAL = "--json=short --no-ask-password --no-legend --no-pager --quiet"
REMOTE = f"{LOCAL} --host={A}"
JOB = "--no-block --reason=tour"
COPY = "--file=/root/cluster.cnf"


@dataclasses.dataclass(frozen=True)
class Command:
    """{job} is the newest job, {KIND} the newest one of that kind, and {later} a time of day."""

    line: str
    expect: int = SUCCEEDED  # With --no-block, this is the exit status of the job.
    planned: bool = False  # The same request first goes to "plan" and to "check".
    before: str = ""  # a method of the test


TOUR = [
    Command(f"help {REMOTE}"),
    Command(f"config {LOCAL}"),
    Command(f"trust --list {LOCAL}"),
    Command(f"trust --yes {B}", before="forget_host_key"),
    Command(f"trust --remove {B}"),
    Command(f"trust --fingerprint={{fingerprint}} {B}"),
    Command(f"cnf show {DIR} {LOCAL}"),
    Command(f"cnf add {COPY} --role=QUERY --host-key=NAME --dry-run {address(9)}"),
    Command(f"cnf add {COPY} {address(9)}"),
    Command(f"cnf remove {COPY} --all-roles {address(9)}"),
    Command(f"cnf check {COPY}"),

    Command(f"schedule --on=Sat --retry --no-check --reason=tour {INSTALLER} {ADDING} {LOCAL} {B} {C}"),
    Command(f"schedule {REMOTE}"),
    Command(f"unschedule {REMOTE} {B}"),
    Command(f"schedule --on=2098-01-01 --rehearse {B}"),
    Command(f"unschedule {B}"),
    Command(f"rehearse {JOB} {ADDING} {REMOTE} {B} {C}"),
    Command(f"rehearse {INSTALLER} {ADDING} {B} {C}"),

    Command(f"add {JOB} {ADDING} {REMOTE} {B} {C}", planned=True),
    Command(f"show --brief {REMOTE} {{job}}"),
    Command(f"report {LOCAL} {{job}}"),
    Command(f"watch {REMOTE} {{job}}"),
    Command(f"watch --host=nobody@{A} {{job}}", REFUSED),
    Command(f"cancel {REMOTE} {{job}}", REFUSED),
    Command(f"rollback --force --yes {JOB} {REMOTE} {{job}}", ROLLED_BACK),
    Command(f"grow {JOB} {INSTALLER} {ADDING} {LOCAL} {B} {C}", planned=True),
    Command(f"schedule replace --on=2098-01-01 --yes --force --all-roles --retry {INSTALLER} {ADDING} {C} {D}"),
    Command(f"unschedule {D}"),
    Command(f"replace --yes --force {JOB} {ADDING} {REMOTE} {C} {D}", planned=True),
    Command(f"replace --yes --force --all-roles {INSTALLER} {ADDING} {D} {C}", planned=True, before="write_cnf"),
    Command(f"install --expect=success {JOB} {INSTALLER} {LOCAL}"),

    Command(f"list {REMOTE}"),
    Command(f"cluster {REMOTE}"),
    Command(f"history {REMOTE}"),
    Command(f"doctor --fix {JOB} {REMOTE}", before="spoil_config"),
    Command("doctor --test-notification"),
    Command("backup --nightly"),
    Command("backup --verify"),
    Command("backup --export=/root/backup.tar"),
    Command("backup --list"),
    Command(f"prune-data --yes --of-job={{replace}} {JOB} {REMOTE}", planned=True),
    Command(f"defrag --yes --compact --force {JOB} {REMOTE}", planned=True),
    Command("renew --yes --first-phase --drop-names --force --partial", planned=True, before="use_new_ca"),
    Command("renew --yes --first-phase --start-over", planned=True),
    Command(f"renew --yes --continue {JOB} {REMOTE}", planned=True),
    Command(f"backup {JOB} {REMOTE}"),

    Command(f"recover --without={C} --no-block {REMOTE} {{job}}", ROLLED_BACK, before="lose_host_during_job"),
    Command("recover --all"),
    Command("recover --takeover {job}", REFUSED),
    Command(f"restore --yes --force --leave-out={C} --without-authentication {JOB} {REMOTE} {{backup}}",
            planned=True),
    Command(f"abandon --yes {JOB} {REMOTE} {C}", planned=True),
    Command(f"remove --yes --force {JOB} {REMOTE} {B}", planned=True),
    Command("restore --yes --others-are-off {backup}", planned=True),
    Command(f"rescue --yes-i-lose-quorum --compact --from-snapshot={{backup}} --without-authentication {JOB} {LOCAL}",
            before="lose_quorum"),

    Command(f"setup --yes --trust-script-owner --mail=root --nights {DIR} {LOCAL}"),
    Command("setup --yes --package=/root/backup.tar", REFUSED),
    Command(f"abandon --yes {C}"),
    Command("setup --yes --remove --all"),

    *(Command(f"{line} --host={A}", USAGE) for line in (
        "cnf show", "config", f"grow {DIR} {B}", f"install {DIR}", "report {job}", "rescue", "setup", "trust --list")),
]


def accepted() -> dict[str, set[str]]:
    """Returns the options of each verb. tests/check/surface keeps this list equal to the tables of the program."""
    options: dict[str, set[str]] = {}
    for line in (LAB.parent / "surface/names.txt").read_text().splitlines():
        if line.startswith("option "):
            options.setdefault(line.split()[1], set()).add(line.split()[2].rstrip("="))
    return options


def commands() -> Iterator[Command]:
    """Returns the tour with the commands that are derived from it."""
    options = accepted()
    for verb in options:
        yield Command(f"{verb} --help")
        yield Command(f"{verb} --version")
    for command in TOUR:
        if not command.planned:
            yield command
            continue
        request = " ".join(word for word in command.line.split()
                           if not word.startswith("--") or word.partition("=")[0] in options["plan"])
        yield dataclasses.replace(command, line=f"plan {request.removeprefix('add ')}")
        yield dataclasses.replace(command, line=f"check {request.removeprefix('add ')}", before="")
        yield dataclasses.replace(command, before="")
