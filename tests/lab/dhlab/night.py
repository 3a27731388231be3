# SPDX-License-Identifier: LGPL-2.1-or-later
"""The oracle for Deephaven's processes after a job that runs the installer. The crash matrix and the lives share it."""

import json
import re
import time
import typing

from . import by_hand, services
from .deephaven import Call
from .errors import LabError
from .run import wait_until

if typing.TYPE_CHECKING:
    from .lab import Lab

FIRST_LINES = 14  # of an account or a mail: what a reader sees without scrolling
START_SECONDS = 45  # monit may need several cycles, and waits 8 s for each start that fails
MAIL_SECONDS = 90
CAUSE_LINES, MAIL_LINES = 10, 40
LABELS = re.compile(r"^ *(Not running|May be down|Failing|Still starting): (?!etcd on )", re.MULTILINE)


class Process(typing.NamedTuple):
    host: str
    name: str

    def __str__(self) -> str:
        return f"{self.name} on {self.host}"


class Account(typing.NamedTuple):
    """What dhetcd tells of a job."""
    text: str
    state: str | None  # of the processes; None if the job has not asked
    missing: dict[Process, str]  # the wanted services that are newly not OK, each with its command
    started: set[Process]
    unknown: frozenset[Process] = frozenset()  # those of `missing` whose monit has not answered
    headline: str = ""
    lost: frozenset[Process] = frozenset()  # those of `missing` that ran before the job
    cause: str = ""  # the last line of the program that has failed


def running(lab: "Lab") -> set[Process]:
    return {Process(host, name) for host, names in lab.processes().items() for name in names}


def daemons(lab: "Lab") -> set[Process]:
    """Every service of every node that stands for a daemon, whatever its type."""
    return {Process(host.name, service.name) for host in lab.hosts for service in services.of(lab, host)
            if service.is_daemon}


def not_up(lab: "Lab", wanted: set[Process], patience: float) -> set[Process]:
    """Those of `wanted` that the kernel does not show with one pid at two looks. A look may begin until `patience`
    seconds have passed, so a daemon that is starting has that time."""
    deadline = time.monotonic() + patience
    before = lab.processes()
    while True:
        is_last = time.monotonic() >= deadline
        time.sleep(lab.steady_seconds)
        now = lab.processes()
        down = {one for one in wanted
                if one.name not in now[one.host] or now[one.host][one.name] != before[one.host].get(one.name)}
        if not down or is_last:
            return down
        before = now


def listed(processes: typing.Iterable[Process]) -> str:
    return ", ".join(map(str, sorted(processes))) or "none"


def own_calls(lab: "Lab") -> list[Call]:
    """The installer's runs and the calls of dh_monit, without those that the installer has made itself."""
    return [call for call in lab.calls() if (call.unit, call.arguments[1:]) != ("ssh.service", ("all",))]


def describe(call: Call) -> str:
    return f"{' '.join((call.program, *call.arguments))} on {call.host}, by {call.unit}"


def read_account(lab: "Lab", host: str, job: str) -> Account:
    shown = json.loads(lab.exec(host, ["dhetcd", "show", "--json=short", job]).stdout)
    told = shown.get("deephaven") or {}

    def process(row: dict) -> Process:
        return Process(lab.host(row["host"]).name, row["name"])

    down = [row for row in told.get("down", []) if row["condition"] != "as-before"]
    evidence = (shown.get("problem") or {}).get("evidence")
    return Account(lab.exec(host, ["dhetcd", "show", job]).stdout, told.get("state"),
                   {process(row): row["command"] for row in down},
                   {process(row) for row in told.get("started", [])},
                   frozenset(process(row) for row in down if row.get("unknown")),
                   shown.get("headline") or "", frozenset(process(row) for row in told.get("missing", [])),
                   evidence[0]["lines"][-1].strip() if evidence and evidence[0]["lines"] else "")


def read_mail(lab: "Lab", host: str, account: Account) -> str:
    """Waits for the mail whose body begins with the account's headline. by_hand.catch_mail() must precede the job."""
    def arrived() -> str | None:
        mails = re.split(r"(?m)^(?=To: )", by_hand.mail(lab, host))
        if lab.exec(host, ["pgrep", "-x", "sendmail"], check=False).returncode == 0:
            return None
        return next((mail for mail in mails[::-1] if mail.partition("\n\n")[2].startswith(account.headline)), None)

    if not account.headline:
        raise LabError(f"the job has no headline: {account.text}", host)
    return wait_until(f"the mail '{account.headline}' arrives", arrived, MAIL_SECONDS, host, every=0.3)


def subject_of(mail: str) -> str:
    """The subject as the reader gets it, perhaps cut, without the sender's host name."""
    found = re.search(r"^Subject: \S+: (.*)", mail.partition("\n\n")[0], re.MULTILINE)
    if not found:
        raise LabError(f"the mail has no subject: {mail}")
    return found[1]


def lines_about(lab: "Lab", text: str, host: str) -> list[str]:
    """Those of the first lines that name the host."""
    names = re.compile(rf"\b({host}|{re.escape(lab.host(host).address)})\b")
    return [line for line in text.splitlines()[:FIRST_LINES] if names.search(line)]


def check_first_lines(lab: "Lab", account: Account, text: str, what: str) -> None:
    """`text` is the account, or the body of its mail."""
    first = "\n".join(text.splitlines()[:FIRST_LINES])
    if not account.missing:
        if LABELS.search(text):
            raise LabError(f"{what} warns although no process is missing: {first}")
        return

    if not text.startswith("Deephaven") or not LABELS.search(first):
        raise LabError(f"{what} does not begin with the missing processes: {first}")
    for process, command in account.missing.items():
        if not any(process.name in line for line in lines_about(lab, text, process.host)):
            raise LabError(f"the first lines of {what} do not name {process}: {first}")
        steps = "\n".join(line for line in text.partition("\nNext steps:\n")[2].splitlines()
                          if lab.host(process.host).address in line)
        is_overdue = "\n     Installer: the job waits" in text  # Nothing is to be started while the installer runs.
        if not is_overdue and not any(words in steps for words in (command, "for name in ", "dh_monit summary")):
            raise LabError(f"the next steps of {what} lack the command '{command}': {text}")


def repeats_a_line(body: str) -> bool:
    """The steps to give up are an alternative to the next steps, so the same step may be in both lists."""
    give_up = re.search(r"(?m)^To give up .*:\n(?: +\d+\. .*\n?)+", body)
    parts = (body.replace(give_up[0], "", 1), give_up[0]) if give_up else (body,)
    for part in parts:
        lines = [line.strip() for line in part.splitlines() if line.strip()]
        if len(lines) != len(set(lines)):
            return True
    return False


def check_mail(lab: "Lab", account: Account, mail: str) -> None:
    subject, body = subject_of(mail), mail.partition("\n\n")[2]
    if account.state == "unknown" and lab.installer_runs() > 0 and not subject.startswith("Deephaven"):
        raise LabError(f"the mail's subject does not begin with the unknown state of Deephaven: {subject}")
    if account.missing and not subject.startswith("Deephaven"):
        raise LabError(f"the mail's subject does not begin with the missing processes: {subject}")
    if account.state == "as-before" and not account.missing and subject.startswith("Deephaven:"):
        raise LabError(f"the mail's subject warns although no process is missing: {subject}")

    lines = [line.strip() for line in body.strip().splitlines()]
    if len(lines) > MAIL_LINES or repeats_a_line(body):
        raise LabError(f"the mail has more than {MAIL_LINES} lines, or repeats one: {body}")
    if account.cause not in "\n".join(lines[:CAUSE_LINES]):
        raise LabError(f"the first {CAUSE_LINES} lines of the mail lack '{account.cause}': {body}")
    check_first_lines(lab, account, body, "the mail")


def check(lab: "Lab", account: Account, before: set[Process], away: typing.Collection[str] = ()) -> None:
    """Each process that ran before the job runs, or the account's first lines name it. The hosts in `away` may have
    been unreachable when the job asked; only their processes may be called unknown."""
    check_first_lines(lab, account, account.text, "the account")
    if (account.state == "stopped") != bool(account.lost - account.unknown):
        raise LabError(f"the processes are called '{account.state}', and missing are: {listed(account.missing)}")
    if re.search(r"^\W*(\d+\W+)?install\s.*\bundone\b|\bundone\W+install\s", account.text, re.MULTILINE):
        raise LabError(f"the installer's run is shown as undone: {account.text}")
    if any(process.host not in away for process in account.unknown):
        raise LabError(f"a process of a reachable host is called unknown: {account.text}")

    def is_told() -> bool:
        untold = {one for one in before - running(lab) - account.missing.keys() if lab.host(one.host).init_pid()}
        if untold:
            first = "\n".join(account.text.splitlines()[:FIRST_LINES])
            raise LabError(f"{listed(untold)}; the account has '{account.state}', and begins: {first}")
        return True

    wait_until("each process that ran before runs, or the account says so", is_told, START_SECONDS, every=0.3)


def check_good(account: Account) -> None:
    """The account of a night after which every process runs."""
    if account.state != "as-before" or account.text.startswith("Deephaven"):
        raise LabError(f"a good night has a warning, and '{account.state}' for the processes: {account.text}")


def check_subject(subject: str, down: set[Process], away: typing.Collection[str] = ()) -> None:
    """`down` is the kernel's word, and `away` are the nodes that nobody could ask."""
    if subject.startswith("Deephaven") and (down or away):
        return
    if down:
        raise LabError(f"the subject does not begin with Deephaven, though these are down: {listed(down)}: {subject}")
    if away:
        raise LabError(f"the subject does not begin with Deephaven, though nobody could ask {', '.join(away)}: "
                       f"{subject}")
    if "Deephaven" in subject:
        raise LabError(f"the subject warns although every service is up: {subject}")


class Verdict(typing.NamedTuple):
    account: Account
    mail: str
    down: set[Process]

    @property
    def subject(self) -> str:
        return subject_of(self.mail)


def judge(lab: "Lab", host: str, job: str, wanted: set[Process] | None = None, away: typing.Collection[str] = (),
          patience: float = START_SECONDS) -> Verdict:
    """Holds the mail and the account of a night that has ended against the kernel of every node.

    `wanted` are the daemons that should run now, by default all. `away` are the nodes that the job could not ask after
    its installer had run; their daemons are not looked at."""
    account = read_account(lab, host, job)
    mail = read_mail(lab, host, account)
    wanted = {one for one in (daemons(lab) if wanted is None else wanted) if one.host not in away}
    down = not_up(lab, wanted, patience)

    check_subject(subject_of(mail), down, away)
    if untold := down - account.missing.keys():
        raise LabError(f"the account does not list these as missing: {listed(untold)}: {account.text}")
    if wrongly := (wanted - down) & account.missing.keys():
        raise LabError(f"the account lists these as missing, and they are up: {listed(wrongly)}: {account.text}")
    check(lab, account, wanted, away)
    check_mail(lab, account, mail)
    return Verdict(account, mail, down)
