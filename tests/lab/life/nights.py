# SPDX-License-Identifier: LGPL-2.1-or-later
"""The jobs of a life that run the installer: what ran before each one, and when anything may be started."""

import dataclasses
import math
import time
import typing

from dhlab import Lab, LabError, deephaven, night, provision
from dhlab.operator import verb_of

UNFINISHED = ("queued", "running", "stuck")


@dataclasses.dataclass
class Permit:
    """A typed command that may run the installer or dh_monit, until it has ended or was interrupted."""
    before: set[night.Process]
    began: float
    ended: float = math.inf
    recovered: float = 0  # Until then, the recovery of an interrupted "grow" may still start services.


class Nights:
    def __init__(self, lab: Lab, log: typing.Callable[[str], None]) -> None:
        self.lab, self.log = lab, log
        self.permits: list[Permit] = []
        self.judged: set[str] = set()

    def write_cnf(self, host: str, members: set[str], point: str) -> None:
        """The installer's folder is kept up to date by a person. Every other night gets no DH_VERSION, and so has the
        installer's first run; so does one that is to be interrupted in that run."""
        hosts = [self.lab.host(name) for name in sorted(members)]
        has_first_run = len(self.permits) % 2 == 0 or ".first." in point or point.startswith("run.install.")
        version = None if has_first_run and "prepare-installer" not in point else provision.VERSION
        self.lab.write(host, f"{deephaven.INSTALLER_DIR}/cluster.cnf",
                       provision.cluster_cnf(hosts, generated=True, version=version))

    def permit(self, command: str) -> bool:
        """Is called before a command is typed. Returns whether end_permit() must follow."""
        if verb_of(command) not in ("grow", "install") and "dh_monit" not in command:
            return False
        recovered = math.inf if verb_of(command) == "grow" else 0
        self.permits.append(Permit(night.running(self.lab), time.time(), recovered=recovered))
        return True

    def end_permit(self) -> None:
        for permit in self.permits:
            permit.ended = min(permit.ended, time.time())

    def check_calls(self) -> None:
        for call in night.own_calls(self.lab):
            is_start = call.program == "dh_monit"
            if not any(permit.began <= call.time <= max(permit.ended, permit.recovered if is_start else 0)
                       for permit in self.permits):
                raise LabError(f"something was started that no job may start: {night.describe(call)}", call.host)

    def check_job(self, host: str, job: dict) -> None:
        """Judges a night once, on the first host that has its end."""
        if job["kind"] != "grow" or job["state"] in UNFINISHED or job["job"] in self.judged:
            return
        self.judged.add(job["job"])
        permit = [one for one in self.permits if one.began <= job["queued_usec"] / 1e6][-1]
        permit.recovered = time.time()
        away = [one.name for one in self.lab.hosts if not one.init_pid() or one.booted() > permit.began]
        account = night.read_account(self.lab, host, job["job"])
        night.check(self.lab, account, permit.before, away)
        if job["state"] == "succeeded" and not away and not account.missing.keys() - night.running(self.lab):
            night.check_good(account)
        self.log(f"the night is {job['state']}; not running: {night.listed(permit.before - night.running(self.lab))}; "
                 f"started by the job: {night.listed(account.started)}")

    def is_quiet(self) -> bool:
        """Whether the doctor has nothing to find about the processes or the installation."""
        if self.permits or self.lab.missing_processes():
            return False
        return all(deephaven.all_ok(self.lab, host) for host in self.lab.hosts if host.init_pid())
