# SPDX-License-Identifier: LGPL-2.1-or-later
"""Finds the programs of dhetcd that have died of a signal which nobody has sent."""

import re
from collections.abc import Collection

from .host import Host
from .run import run

# crash-witness.c reports every process. systemd also reports the units of packaged builds, and kills by seccomp.
PROCESS_EXITED = "98e322203f7a4ed290d09fe03c09fe15"
QUERY = ["--quiet", "--no-pager", "--output=cat", "LAB_CRASH=1", "+", f"MESSAGE_ID={PROCESS_EXITED}"]
CRASH = re.compile(r"\S+ crashed with signal \d+|dhetcd\S*: .*status=\d+/(ABRT|BUS|FPE|ILL|SEGV|SYS|TRAP)")


def find(host: Host, sent: Collection[str] = ()) -> list[str]:
    """Returns a line for each crash. `sent` names the signals, such as "SEGV", that the caller has sent to a unit."""
    if host.init_pid():
        said = host.exec(["journalctl", *QUERY], check=False).stdout
    else:
        said = run(["journalctl", "-D", host.upper / "var/log/journal", *QUERY], check=False).stdout
    return [f"{host.name}: {crash[0]}" for crash in map(CRASH.fullmatch, said.splitlines())
            if crash and crash[1] not in sent]
