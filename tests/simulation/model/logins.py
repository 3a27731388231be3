# SPDX-License-Identifier: LGPL-2.1-or-later
"""The commands that the worker runs on a server through the installer's ssh login."""

import re
import shlex

from . import SECOND, Json, Violation, address_of, client_url, number_of
from .deephaven import Deephaven


def monit_status(deephaven: Deephaven, number: int, command: str) -> list[str]:
    server = deephaven.servers[number]
    lines, pids = [f"latest=/usr/illumon/{server.version}", "Monit 5.33.0 uptime: 1d"], ["/proc/1"]
    if not server.monit_runs:
        return [lines[0], "monit: Status not available -- the monit daemon is not running", *pids]
    for name, service in server.services.items():
        lines += [f"Process '{name}'", f"  status  {service.status(deephaven.etcd.now)}",
                  f"  monitoring mode  {'passive' if service.passive else 'active'}"]
        if service.started:
            lines.append(f"  pid  {service.pid()}")
            pids.append(f"/proc/{service.pid()}")
    return lines + pids


def monit_start(deephaven: Deephaven, number: int, command: str) -> list[str]:
    script = shlex.split(command)[-1]
    deephaven.start(number, re.findall(r"m start '?(\w+)", script), re.findall(r"m monitor '?(\w+)", script))
    return []


def try_ports(deephaven: Deephaven, number: int, command: str) -> list[str]:
    def result(target: int) -> str:
        if deephaven.etcd.is_cut_off(target):
            return "124"
        return "0" if target in deephaven.etcd.processes else "1 bash: connect: Connection refused"

    return [f"port-test {index} {result(number_of(address))}"
            for index, address in re.findall(r"t (\d+) (\S+) \d+ &", command)]


def list_endpoints(deephaven: Deephaven, number: int, command: str) -> list[str]:
    return [" ".join(["client-directory=reader/", *map(client_url, deephaven.servers[number].endpoints)]), "client-end"]


def list_commands(deephaven: Deephaven, number: int, command: str) -> list[str]:
    began, until = deephaven.servers[number].command
    now = deephaven.etcd.now
    return [f"dhetcd-reply=4711:{(now - began) // SECOND} end" if now < until else "dhetcd-reply=end"]


# Each method has a pattern that identifies its command, and a function that returns the lines of its output.
METHODS = {
    "commands": ("SSH_CONNECTION", list_commands),
    "monit-status": ("m status", monit_status),
    "monit-start": ("m start |m monitor ", monit_start),
    "ports": ("port-test", try_ports),
    "endpoints": ("client-directory=", list_endpoints),
    "addresses": ("hostname -I", lambda deephaven, number, command: [f"dhetcd-reply={address_of(number)}"]),
    "test": ("^(sudo -n )?(true|-l)$|^test -e |^sh -c 'true'$", lambda deephaven, number, command: []),
}


def identify(command: str) -> str:
    return next((method for method, (pattern, _) in METHODS.items() if re.search(pattern, command)), "unknown")


def serve(deephaven: Deephaven, number: int, method: str, command: str) -> Json:
    if method not in METHODS:
        raise Violation(f"the model lacks the command {command}")

    server = deephaven.servers[number]
    if command.startswith("test -e "):
        return {"status": 0 if (server.has_etcd if command.endswith("/etcd") else server.version) else 1}
    if "test -e /usr/illumon || exit 3" in command and not server.version:
        return {"status": 3}
    return {"status": 0, "output": "\n".join(["", *METHODS[method][1](deephaven, number, command), ""])}
