# SPDX-License-Identifier: LGPL-2.1-or-later
"""The obedient operator: when a command fails, he types what it printed, and knows nothing else about dhetcd."""

from __future__ import annotations

import dataclasses
import json
import re
import shlex
import time
import typing

from . import terminal
from .errors import LabError
from .host import Host

if typing.TYPE_CHECKING:
    from .lab import Lab

USAGE, FOUND, ROLLED_BACK, STUCK, TIMED_OUT = 2, 3, 10, 11, 124
COMMANDS_MAX = 16  # for one task
ASKS = "no terminal to ask"
ONLY_LOOKS = re.compile(r"journalctl |df |tar -t|ls |ss |ssh |etcd --|systemctl (status|show|cat)"
                        r"|\S*etcdctl.sh \w+ list|dhetcd (list|cluster|history|plan|--|backup --list|cnf (show|check))")
PLACEHOLDER = re.compile(r"[ =@'][A-Z]{2,}(?![\w=])|…")
IF_LOST = re.compile(r"\b(if|once|sure)\b.*\b(lost|gone|are off)\b", re.IGNORECASE)
ADDRESS = re.compile(r"\d+\.\d+\.\d+\.\d+")


class BadAdvice(LabError):
    """A command hangs, has no JSON, or leaves the operator with a command that is invalid, or with none."""


class Advice(typing.NamedTuple):
    host: Host
    command: str
    text: str = ""


@dataclasses.dataclass
class Answer:
    host: Host
    command: str
    code: int
    json: typing.Any
    text: str
    next: list[Advice]

    @property
    def state(self) -> str | None:
        return self.json.get("state") if isinstance(self.json, dict) else None


def verb_of(command: str) -> str | None:
    words = command.split()
    return words[1] if words[0] == "dhetcd" else None


def words_of(record: dict) -> str:
    if "evidence" in record:
        return f"{record['id']} {record['host'] or ''}: {record['evidence']}"
    last = record.get("rollbacks", [record])[-1]
    return last.get("text") or record.get("error") or record.get("cause") or ""


class Operator:
    """With `boots` he switches hosts on when a command fails; otherwise a host that is off is permanently lost.

    He follows the findings of `severities`, except the IDs in `ignores`. `answers` has all that he has typed."""

    def __init__(self, lab: Lab, boots: bool = False, log: typing.Callable[[str], None] = print, timeout: int = 600,
                 severities: tuple[str, ...] = ("error", "warning"), ignores: tuple[str, ...] = ()) -> None:
        self.lab, self.boots, self.log, self.timeout = lab, boots, log, timeout
        self.severities, self.ignores = severities, ignores
        self.answers: list[Answer] = []
        self.tried: set[tuple[Host, str]] = set()
        self.limit = 0

    def type(self, host: str, command: str) -> Answer:
        """Runs one command as root, and says yes if it asks."""
        at, began = self.lab.host(host), time.monotonic()
        if verb_of(command):
            argv = [*shlex.split(command), "--json=short"]
        else:
            argv = ["bash", "-c", f"PATH=$PATH:/usr/illumon/latest/bin; {command}"]
        done = at.exec(argv, check=False, timeout=self.timeout)
        if ASKS in done.stderr and "--yes" in done.stderr:
            done = at.exec([*argv, "--yes"], check=False, timeout=self.timeout)

        answer = Answer(at, command, done.returncode, None, done.stderr.strip(), [])
        if verb_of(command) and done.stdout:
            self.read(answer, json.loads(done.stdout))
        self.answers.append(answer)
        self.log(f"{at.name}# {command} -> {answer.code} ({time.monotonic() - began:.0f} s) {answer.text}")

        if answer.code == TIMED_OUT:
            raise BadAdvice(f"'{command}' has not ended after {self.timeout} s", at.name)
        if verb_of(command) and answer.code != 0 and answer.json is None:
            raise BadAdvice(f"'{command}' failed without JSON: {answer.text}", at.name)
        if verb_of(command) and answer.code == USAGE:
            raise BadAdvice(f"'{command}' is invalid: {answer.text}", at.name)
        if answer.state in ("stuck", "failed") and all(one.text == "the full log" for one in answer.next):
            raise BadAdvice(f"a job is {answer.state} without a next command: {answer.text}", at.name)
        return answer

    def paste(self, host: Host, command: str) -> str:
        """Pastes a command unchanged into a root shell on a terminal, confirms if it asks, and returns its output.
        The command has to succeed, but a repair may leave findings for later steps."""
        done = terminal.converse(host, command, terminal.CONFIRM, self.timeout)
        self.log(f"{host.name}# {command} -> {done.returncode}")
        if done.returncode != 0 and (command, done.returncode) != ("dhetcd doctor --fix", FOUND):
            raise BadAdvice(f"'{command}' has failed with status {done.returncode}: {done.stdout}", host.name)
        return done.stdout

    def follow_steps(self, host: str, steps: list[dict], repair: typing.Callable[[], None]) -> None:
        """Works through a list of next steps from the top. `host` ran the job, and `repair` fixes its cause."""
        for step in steps:
            at = self.lab.host(step.get("host") or host)
            if step["id"] == "fix-cause":
                for hint in step["hints"]:
                    if hint.get("command", "").startswith("journalctl "):
                        self.paste(self.lab.host(hint.get("host") or host), hint["command"])
                repair()
            elif step["command"]:
                if step["id"] == "renew":
                    self.await_restarts(host, steps)
                self.paste(at, step["command"])

    def await_restarts(self, host: str, steps: list[dict]) -> None:
        """monit only queues a restart, and the second phase of a renewal is refused while an old process runs."""
        names = {self.lab.host(step.get("host") or host).name for step in steps
                 if "dh_monit restart" in (step["command"] or "")}
        self.lab.wait_monit_idle(*sorted(names))

    def read(self, answer: Answer, value: typing.Any) -> None:
        records = [r for r in (value if isinstance(value, list) else [value]) if isinstance(r, dict)]
        records = [r for r in records
                   if "severity" not in r or r["severity"] in self.severities and r["id"] not in self.ignores]
        answer.json = value
        answer.text = " | ".join(words_of(record) for record in records)
        answer.next = [Advice(self.lab.host(one["host"]) if one["host"] else answer.host, one["command"], one["text"])
                       for record in records for one in record.get("next", [])]

    def obey(self, host: str, command: str) -> bool:
        """Types the command, and after a failure its next commands and the command again. Returns whether it, or the
        one that was advised in its place, has succeeded. "dhetcd doctor" succeeds when no finding is left to follow."""
        return self.follow(self.type(host, command))

    def follow(self, answer: Answer) -> bool:
        """As obey(), for a command that was typed already."""
        self.tried = {(answer.host, answer.command)}
        self.limit = len(self.answers) + COMMANDS_MAX
        return self.pursue(answer)

    def pursue(self, answer: Answer) -> bool:
        while not self.is_done(answer):
            if len(self.answers) >= self.limit:
                return False
            if not self.boot_hosts():
                taken = self.take_advice(answer)
                if not taken:
                    return False
                if self.replaces(taken, answer):
                    return True
            answer = self.type(answer.host.name, self.repetition(answer))
        return True

    @staticmethod
    def repetition(answer: Answer) -> str:
        if answer.state == "stuck" and verb_of(answer.command) != "recover":
            return f"dhetcd watch {answer.json['job']}"
        return answer.command

    @staticmethod
    def is_done(answer: Answer) -> bool:
        verb = verb_of(answer.command)
        if verb == "doctor" and isinstance(answer.json, list):
            return not answer.text
        if verb in ("recover", "watch", "show") and answer.state in ("rolled-back", "rescued", "canceled"):
            return True
        if verb == "show":
            return answer.state not in ("stuck", "locked")
        return answer.code == 0

    @staticmethod
    def replaces(advice: Advice, answer: Answer) -> bool:
        """Whether the advice is the failed command in another form."""
        verb = verb_of(answer.command)
        if verb in (None, "doctor") or verb != verb_of(advice.command):
            return False
        return set(ADDRESS.findall(answer.command)) <= set(ADDRESS.findall(advice.command))

    def off(self) -> list[Host]:
        return [host for host in self.lab.hosts if not host.init_pid()]

    def boot(self, host: Host) -> None:
        self.log(f"{host.name} is switched on")
        self.lab.boot(host.name, wait=False)

    def boot_hosts(self) -> bool:
        hosts = self.off() if self.boots else []
        for host in hosts:
            self.boot(host)
        self.wait_booted(hosts)
        return bool(hosts)

    def wait_booted(self, hosts: list[Host]) -> None:
        for host in hosts:
            host.wait_booted(self.timeout)

    def applies(self, advice: Advice) -> bool:
        if not advice.host.init_pid() or (advice.host, advice.command) in self.tried:
            return False
        if ONLY_LOOKS.match(advice.command) or PLACEHOLDER.search(advice.command):
            return False
        if IF_LOST.search(advice.text):
            off = {host.address for host in self.off()}
            return bool(off) and set(ADDRESS.findall(advice.command)[:1]) <= off
        return True

    def take_advice(self, answer: Answer) -> Advice | None:
        """Returns the first advice that has changed something."""
        for advice in answer.next:
            if not self.applies(advice) or len(self.answers) >= self.limit:
                continue
            self.tried.add((advice.host, advice.command))
            first = len(self.answers)
            commands = re.split(r" *(?:&&|;) +", advice.command) if "dhetcd " in advice.command else [advice.command]
            done = all(self.pursue(self.type(advice.host.name, command)) for command in commands)
            if advice.command == "dhetcd doctor" or verb_of(advice.command) == "show":
                done = any(self.is_done(one) for one in self.answers[first + 1:])
            if done:
                return advice
        return None
