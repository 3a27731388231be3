# SPDX-License-Identifier: LGPL-2.1-or-later
"""Deephaven's processes in a lab: Debian's monit, the stand-ins that it supervises, and who has started what."""

import dataclasses
import os
import pathlib
import shutil
import typing

from . import extras, paths
from .host import Host
from .rootfs import IRISADMIN_ID
from .run import run
from .switches import PROCESSES

if typing.TYPE_CHECKING:
    from .lab import Lab

DH_MONIT = "/usr/illumon/latest/bin/dh_monit"
INSTALLER_DIR = "/opt/deephaven/installer"
# master_install.sh can be held at these failpoints.
INSTALLER_POINTS = ("master_install.first.begun", "master_install.first.stopped", "master_install.last.stopped",
                    "master_install.last.started")
PROGRAM = "/usr/illumon/latest/bin/dh_process"
RECORD = "/var/log/dh-standin.log"
RUN = "/run/deephaven"

UNIT = """\
[Unit]
Description=monit, which supervises Deephaven's processes
After=network.target

[Service]
User=irisadmin
ExecStart=/usr/bin/monit -I
RuntimeDirectory=deephaven
RuntimeDirectoryPreserve=yes

[Install]
WantedBy=multi-user.target
"""

# The state file is in /run because monit recognizes a reboot by the kernel's boot time, which a container does not
# change. After a reboot monit starts every process, also a stopped one.
CONTROL = f"""\
set daemon 2
set pidfile {RUN}/monit.pid
set idfile {RUN}/monit.id
set statefile {RUN}/monit.state
set httpd unixsocket {RUN}/monit.socket
    allow lab:lab

check system $HOST
"""

CHECK = f"""
check process {{name}} with pidfile {RUN}/{{name}}.pid
    start program = "/usr/bin/setsid --fork {PROGRAM} {{name}}" with timeout 8 seconds
    stop program = "/usr/bin/pkill --pidfile {RUN}/{{name}}.pid" with timeout 8 seconds
"""


@dataclasses.dataclass(frozen=True)
class Call:
    """One run of master_install.sh, or one call of dh_monit that starts or stops something."""
    host: str
    time: float  # All containers share this machine's clock.
    unit: str  # The caller's systemd unit, or "-".
    program: str
    arguments: tuple[str, ...]


def configured(lab: "Lab", host: Host) -> tuple[str, ...]:
    """The processes that monit supervises on a host."""
    if lab.switches.get("monit") != "unit" or host.number > lab.members_at_start:
        return ()
    return PROCESSES[:-1] if host.number == 1 else PROCESSES[-1:]


def provision_common(lab: "Lab", top: pathlib.Path) -> None:
    """Puts monit and the stand-ins into the layer that all hosts share. The hosts have monit's libraries already."""
    unpacked = lab.dir / "monit"
    run(["dpkg-deb", "--extract", str(next(extras.download(lab.suite, ["monit"]).glob("monit_*.deb"))), str(unpacked)])
    paths.write(top / "usr/bin/monit", (unpacked / "usr/bin/monit").read_bytes(), 0o755)
    shutil.rmtree(unpacked)
    paths.write(top / "etc/systemd/system/monit.service", UNIT)
    for program in (DH_MONIT, PROGRAM):
        paths.write(top / program.lstrip("/"), (paths.VENDOR / "monit" / os.path.basename(program)).read_bytes(), 0o755)


def start(lab: "Lab", host: Host) -> None:
    """Enables and starts monit on a host whose client folders are in place."""
    control = "/etc/monit/monitrc"
    host.write(control, CONTROL + "".join(CHECK.format(name=name) for name in configured(lab, host)), 0o600)
    os.chown(host.path(control), IRISADMIN_ID, IRISADMIN_ID)
    host.exec(["systemctl", "enable", "--now", "monit"])


def running(host: Host) -> dict[str, int]:
    """The processes that have come up on a host and still run, with the pids that they have there."""
    found = {}
    for name in PROCESSES if host.init_pid() else ():
        try:
            pid = int(host.read(f"{RUN}/{name}.pid"))
            if host.read(f"/proc/{pid}/cmdline").endswith(f"{PROGRAM}\0{name}\0"):
                found[name] = pid
        except (OSError, ValueError):
            continue
    return found


def all_ok(lab: "Lab", host: Host) -> bool:
    """Whether monit has noticed that the host's processes run. It lags behind them by up to one cycle."""
    if lab.switches.get("monit") != "unit":
        return True
    rows = [line.split() for line in host.exec([DH_MONIT, "-B", "summary"]).stdout.splitlines()]
    return all([name, "OK", "Process"] in rows for name in configured(lab, host))


def calls(host: Host) -> list[Call]:
    """What the stand-ins have recorded on a host, which may be off."""
    try:
        rows = [line.split() for line in host.read(RECORD).splitlines()]
    except FileNotFoundError:
        return []
    return [Call(host.name, float(time), unit, program, tuple(arguments)) for time, unit, program, *arguments in rows]
