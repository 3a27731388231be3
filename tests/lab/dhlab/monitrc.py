# SPDX-License-Identifier: LGPL-2.1-or-later
"""The text of monit's control file and of its unit, for the services of one host."""

import shlex
import typing

from . import services
from .services import Service

PROGRAM = "/usr/illumon/latest/bin/dh_process"
RUN = "/run/deephaven"
ENVOY_PORT = 8000  # dh_process listens there under that name.

# monit 5.34.3 hangs if its new HTTP thread receives the SIGCHLD of the first start program before the main thread has
# recorded that child. With the signal blocked from the start, only the main thread ever unblocks it.
UNIT = """\
[Unit]
Description=monit, which supervises Deephaven's processes
After=network.target

[Service]
User=irisadmin
ExecStart=/usr/bin/env --block-signal=CHLD /usr/bin/monit -I
SyslogIdentifier=monit
RuntimeDirectory=deephaven
RuntimeDirectoryPreserve=yes

[Install]
WantedBy=multi-user.target
"""

# The state file is in /run because monit recognizes a reboot by the kernel's boot time, which a container does not
# change. After a reboot monit starts every process, also a stopped one.
SETTINGS = f"""\
set daemon {{cycle}}
set pidfile {RUN}/monit.pid
set idfile {RUN}/monit.id
set statefile {RUN}/monit.state
set httpd unixsocket {RUN}/monit.socket
    allow lab:lab

check system $HOST
"""


def quoted(word: str) -> str:
    return f'"{word}"' if " " in word else word


def pid_file(service: Service) -> str:
    return f"{RUN}/{service.name}.pid"


def command(service: Service, *argv: str) -> str:
    """A command line that runs under the service's account. monit and systemd both understand its single quotes."""
    sudo = () if service.account == services.ADMIN else ("/usr/bin/sudo", "-n", "-u", service.account)
    return shlex.join((*sudo, *argv))


def start_command(service: Service) -> str:
    return command(service, "/usr/bin/setsid", "--fork", PROGRAM, service.name)


def check(service: Service, timeout: int) -> str:
    name = quoted(service.name)
    if service.type == services.FILESYSTEM:
        return f"\ncheck filesystem {name} with path /run\n    if space usage > 99% then alert\n"

    if service.type == services.PROGRAM:
        status = shlex.join(("/usr/bin/pgrep", "--pidfile", pid_file(service)))
        lines = [f'check program {name} with path "{status}"', "if status != 0 then start"]
    elif service.type == services.REMOTE_HOST:
        lines = [f"check host {name} with address 127.0.0.1", f"if failed port {ENVOY_PORT} then start"]
    else:
        lines = [f"check process {name} with pidfile {quoted(pid_file(service))}"]
    stop = command(service, "/usr/bin/pkill", "--pidfile", pid_file(service))
    lines += [f'start program = "{start_command(service)}" with timeout {timeout} seconds',
              f'stop program = "{stop}" with timeout {timeout} seconds']
    if service.is_passive:
        lines.append("mode passive")
    return "\n" + "\n    ".join(lines) + "\n"


def control(supervised: typing.Iterable[Service], cycle: int, timeout: int) -> str:
    return SETTINGS.format(cycle=cycle) + "".join(check(service, timeout) for service in supervised)


def site_drop_in(supervised: typing.Iterable[Service]) -> str:
    """The other accounts write their pid files as members of the admin's group. A boot starts passive daemons too."""
    starts = [f"ExecStartPost={start_command(service)}\n" for service in supervised if service.is_passive]
    return "[Service]\nRuntimeDirectoryMode=1775\n" + "".join(starts)
