# SPDX-License-Identifier: LGPL-2.1-or-later
"""Runs a command on a terminal, and answers its questions as a person would: only after they have been asked.

Do not type ahead or close the input instead. If input arrives just as its command ends, sudo with `use_pty` can wait
for another key forever (seen with 1.9.16), and script(1) turns the end of its input into such a key."""

from __future__ import annotations

import os
import re
import select
import subprocess
import time
import typing

from .host import ENVIRONMENT, Host

# The confirmations of dhetcd, ssh and apt.
QUESTION = r'Type "yes": $|\(yes/no\S*\)\? $|\[Y/n\] $'
CONFIRM = {QUESTION: "yes"}
DECLINE = {QUESTION: "no"}
CONTROL_KEYS = ("\x03", "\x1a")  # these are typed without a newline
EXIT_SECONDS = 30


def converse(host: Host, command: str, answers: typing.Mapping[str, str | None], seconds: int,
             prefix: typing.Sequence[str] = (),
             before_answer: typing.Callable[[str], None] | None = None) -> subprocess.CompletedProcess[str]:
    """`answers` maps a regular expression to what is typed when it appears in the output.

    `prefix` runs the terminal, for example as another user. `before_answer` gets the output since the last answer."""
    argv = host.enter([*prefix, "script", "-qec", command, "/dev/null"], seconds)
    output, answered, deadline = b"", 0, time.monotonic() + seconds

    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0,
                          env={**ENVIRONMENT, "TERM": "dumb", "SYSTEMD_PAGER": "cat", "PAGER": "cat"}) as terminal:
        assert terminal.stdin and terminal.stdout
        while select.select([terminal.stdout], [], [], max(0, deadline - time.monotonic()))[0]:
            more = os.read(terminal.stdout.fileno(), 65536)
            if not more:
                break
            output += more.replace(b"\r", b"")

            unanswered = output[answered:].decode(errors="replace")
            answer = next((answer for question, answer in answers.items()
                           if answer is not None and re.search(question, unanswered)), None)
            if answer is not None:
                if before_answer:
                    before_answer(unanswered)
                terminal.stdin.write(answer.encode() + (b"" if answer in CONTROL_KEYS else b"\n"))
                answered = len(output)
        terminal.wait(EXIT_SECONDS)

    return subprocess.CompletedProcess(argv, terminal.returncode, output.decode(errors="replace"))
