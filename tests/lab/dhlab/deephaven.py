# SPDX-License-Identifier: LGPL-2.1-or-later
"""Deephaven's processes in a lab: Debian's monit, the stand-ins that it supervises, and who has started what."""

import dataclasses
import os
import pathlib
import re
import shlex
import shutil
import typing

from . import extras, monitrc, paths, services
from .host import Host
from .monitrc import PROGRAM, RUN
from .rootfs import IRISADMIN_ID
from .run import run

if typing.TYPE_CHECKING:
    from .lab import Lab

DH_MONIT = "/usr/illumon/latest/bin/dh_monit"
INSTALLER_DIR = "/opt/deephaven/installer"
# master_install.sh can be held at these failpoints.
INSTALLER_POINTS = ("master_install.first.begun", "master_install.first.stopped", "master_install.last.stopped",
                    "master_install.last.started")
RECORD = "/var/log/dh-standin.log"
CYCLE_SECONDS = 2
# A process counts as up if it keeps its pid for this long. Thrifty labs use the brief time, in dhetcd's own check too.
STEADY_SECONDS, BRIEF_STEADY_SECONDS = 10, CYCLE_SECONDS + 1
SECOND_LOOK_VARIABLE = "DHETCD_SECOND_LOOK_SEC"
TIMEOUT_SECONDS, SITE_TIMEOUT_SECONDS = 8, 12  # monit waits so long for a process to start or to stop.


@dataclasses.dataclass(frozen=True)
class Call:
    """One run of master_install.sh, or one call of dh_monit that starts, stops, monitors or unmonitors something."""
    host: str
    time: float  # All containers share this machine's clock.
    unit: str  # The caller's systemd unit, or "-".
    account: str  # The caller's, before any change to the admin account.
    program: str
    arguments: tuple[str, ...]


def configured(lab: "Lab", host: Host) -> tuple[str, ...]:
    """The daemons that monit supervises on a host, whatever their type of service."""
    return tuple(service.name for service in services.of(lab, host) if service.is_daemon)


def provision_common(lab: "Lab", top: pathlib.Path) -> None:
    """Puts monit and the stand-ins into the layer that all hosts share. The hosts have monit's libraries already."""
    unpacked = lab.dir / "monit"
    run(["dpkg-deb", "--extract", str(next(extras.download(lab.suite, ["monit"]).glob("monit_*.deb"))), str(unpacked)])
    paths.write(top / "usr/bin/monit", (unpacked / "usr/bin/monit").read_bytes(), 0o755)
    shutil.rmtree(unpacked)
    paths.write(top / "etc/systemd/system/monit.service", monitrc.UNIT)
    for program in (DH_MONIT, PROGRAM):
        paths.write(top / program.lstrip("/"), (paths.VENDOR / "monit" / os.path.basename(program)).read_bytes(), 0o755)


def write_control(lab: "Lab", host: Host, cycle: int, timeout: int) -> None:
    control = "/etc/monit/monitrc"
    host.write(control, monitrc.control(services.of(lab, host), cycle, timeout), 0o600)
    os.chown(host.path(control), IRISADMIN_ID, IRISADMIN_ID)


def start(lab: "Lab", host: Host) -> None:
    """Enables and starts monit on a host whose client folders are in place."""
    write_control(lab, host, CYCLE_SECONDS, SITE_TIMEOUT_SECONDS if lab.site else TIMEOUT_SECONDS)
    if lab.site:
        host.write("/etc/systemd/system/monit.service.d/site.conf", monitrc.site_drop_in(services.of(lab, host)))
    host.exec(["systemctl", "enable", "--now", "monit"])


def running(host: Host) -> dict[str, int]:
    """The processes that have come up on a host and still run, with the pids that they have there."""
    found = {}
    for name in services.DAEMONS if host.init_pid() else ():
        try:
            pid = int(host.read(f"{RUN}/{name}.pid"))
            if host.read(f"/proc/{pid}/cmdline").endswith(f"{PROGRAM}\0{name}\0"):
                found[name] = pid
        except (OSError, ValueError):
            continue
    return found


def all_ok(lab: "Lab", host: Host) -> bool:
    """Whether monit has noticed that the host's services are well. It lags behind them by up to one cycle."""
    if lab.switches.get("monit") != "unit":
        return True
    summary = host.exec([DH_MONIT, "-B", "summary"]).stdout
    return all(re.search(rf"^ *{service.name} +OK +{service.type} *$", summary, re.MULTILINE)
               for service in services.of(lab, host))


def calls(host: Host) -> list[Call]:
    """What the stand-ins have recorded on a host, which may be off."""
    try:
        rows = [shlex.split(line) for line in host.read(RECORD).splitlines()]
    except FileNotFoundError:
        return []
    return [Call(host.name, float(time), unit, account, program, tuple(arguments))
            for time, unit, account, program, *arguments in rows]
