# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd grow and its schedule, with monit and an installer that may stop Deephaven. Beside what holds for an addition:
each process that ran before runs, or the mail begins with it; and only the job's first worker runs the installer."""

import json
import math
import time
import zlib

from dhlab import by_hand, night, provision
from dhlab.deephaven import INSTALLER_DIR as DIR, INSTALLER_POINTS, Call
from dhlab.run import wait_until
from dhlab.writer import Writer

from . import contents, faults, jobs, oracle, points
from .bench import Bench, Site
from .oracle import need

INSTALLED = "/etc/sysconfig/deephaven/cluster.cnf"
# The name of a case chooses one of each, so a case is repeated exactly.
# "stop" is the request that a unit sends for "systemctl stop".
CANCEL_COMMANDS = {"cancel": ["dhetcd", "cancel"],
                   "stop": ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Manager", "StopJob", "s"]}
INSTALLERS = ("stops", "stops", "stops", "upgrades", "keeps")
SCHEDULED = 4  # One of so many cases is started by a timer.
SCHEDULE_SECONDS = 5
MAIL_SECONDS = 60

BEFORE_INSTALLER = ("examine", "first-backup")
# The addition's other points are tried without an installer.
OF_ADDITION = ("run.preflight.before-intent", "run.preflight.applied", "run.start.applied", "run.promote.applied",
               "forward.unlock.applied", "forward.end.before", "forward.end.after", "recover.begin",
               "undo.before-intent", "undo.applied", "undo.end.before", "undo.end.after",
               "recover-undo.applied", "recover-undo.end.before", "recover-forward.finish.applied")
FIRST_POINT = "run.examine.before-intent"  # A job that has not passed it has not begun, and begins after a boot.
OF_ROLLBACK = ("revert:undo.after-intent", "revert:undo.end.before")


class Growing(Site):
    """Two members, and a third host that cluster.cnf does not name yet."""

    runs = 2  # of the installer in a good night; the file has no DH_VERSION, so the first one is made

    def __init__(self, name: str) -> None:
        super().__init__(name, faults.ADDING, 3, monit="unit", installer="stops")
        self.cnf = provision.cluster_cnf(self.hosts[:self.members_at_start], generated=True,
                                         version=provision.VERSION if self.runs == 1 else None)

    def save(self) -> None:
        self.write(self.roles.job, f"{DIR}/cluster.cnf", self.cnf)
        by_hand.catch_mail(self, self.roles.job)
        super().save()

    def boot_all(self) -> None:
        super().boot_all()
        self.wait_processes()

    def start_grow(self) -> str:
        command = ["dhetcd", "grow", "--no-block", f"--installer-dir={DIR}", self.added[0].address]
        return self.exec(self.roles.job, command).stdout.split()[-1]

    def schedule_grow(self) -> str:
        date = time.strftime("%F %T UTC", time.gmtime(time.time() + SCHEDULE_SECONDS))
        self.exec(self.roles.job, ["dhetcd", "schedule", "--no-check", f"--on={date}", f"--installer-dir={DIR}",
                                   self.added[0].address])
        folder = self.host(self.roles.job).path("/var/lib/dhetcd/jobs")
        found = wait_until("the schedule starts its job", lambda: list(folder.glob("*/job.json")), jobs.REACH_SECONDS)
        return found[0].parent.name

    def commit(self) -> contents.Succeeded:
        """A good night has no warning."""
        began, before = time.monotonic(), night.running(self)
        job = self.start_grow()
        jobs.wait_end(self, job)
        seconds, ended = time.monotonic() - began, oracle.job_of(self, job)
        need(ended["state"] == "succeeded", f"a night that nothing disturbs is {ended['state']}: {ended['text']}")
        need(night.running(self) == before, f"after a good night only these run: {night.listed(night.running(self))}")
        need(self.installer_runs() == self.runs, f"a good night has {self.installer_runs()} runs of the installer")
        account = night.read_account(self, self.roles.job, job)
        night.check_good(account)
        night.check_mail(self, account, self.first_mail())
        return contents.Succeeded(contents.layout(self, oracle.states(self)), seconds)

    def first_mail(self) -> str:
        """The job's mail, once it is whole. Its last part is the table of the cluster."""
        def arrived() -> str | None:
            mails = ("\n" + by_hand.mail(self, self.roles.job)).split("\nTo: ")
            return next((mail for mail in mails if "Current state of the cluster" in mail), None)
        return wait_until("the job's mail arrives", arrived, MAIL_SECONDS, self.roles.job, every=0.3)


class GrowingReady(Growing):
    runs = 1


class Grow:
    steps = (*BEFORE_INSTALLER, "install", "install-again")
    faults, uses_up = (*faults.FAULTS, "cancel", "stop"), True
    shapes = {"growing": Growing}
    bring_back = staticmethod(jobs.bring_back)

    # Of the present case.
    installer: str
    before: set[night.Process]
    by_person: list[Call]
    worker_ended: float  # From then on, no installer may run, and only a reinstallation may start services.

    @staticmethod
    def shape(point: str, new_ca: bool = False) -> str:
        return "growing"

    def declared(self, lab: Site) -> list[str]:
        """A recovery never begins the installer's last run."""
        return [p for p in points.declared(lab, "grow") if p in OF_ADDITION
                or points.step_of(p) in self.steps and points.phase_of(p) in ("run", "forward")] + list(OF_ROLLBACK)

    @staticmethod
    def roles(point: str) -> tuple[str]:
        return ("",)

    @staticmethod
    def writer(lab: Site) -> Writer:
        return lab.writer(rate=5)

    @staticmethod
    def unpave(lab: Site, point: str) -> None:
        lab.fix(lab.roles.new, points.SCRIPT)

    @staticmethod
    def ends(point: str, fault: str) -> set[str]:
        """A fault that leaves the worker alive may hit the job at any later step, or none."""
        phase, step, is_fatal = points.phase_of(point), points.step_of(point), fault in ("kill-worker", "power-job")
        if points.is_revert(point) or phase in ("undo", "recover-undo", "recover"):
            return {"rolled-back"}
        if phase == "recover-forward":
            return {"failed"}
        if step == "end":
            return {"succeeded"}
        if phase == "forward" or step == "promote":
            return {"failed"} if is_fatal and point != "forward.install-again.applied" else {"failed", "succeeded"}
        if not is_fatal or point == FIRST_POINT:
            return {"refused", "canceled", "rolled-back", "failed", "succeeded"}
        if step in BEFORE_INSTALLER or point in ("run.install.before-intent", "run.prepare-installer.before-intent"):
            return {"refused", "rolled-back"}
        return {"failed"} if step in ("install", "prepare-installer") else {"rolled-back"}

    # -- the fault --------------------------------------------------------------------------
    def begin(self, lab: Growing, point: str, fault: str) -> str:
        choice = zlib.crc32(f"{point}/{fault}".encode())
        self.installer, self.worker_ended = INSTALLERS[choice % len(INSTALLERS)], math.inf
        self.before, self.by_person = night.running(lab), []
        lab.set_switch(lab.roles.job, installer=self.installer)
        action = "wait" if fault == "kill-worker" else faults.action(fault)
        line = f"{points.name(point)} {action}"
        if points.is_revert(point):
            return self.begin_revert(lab, line)

        leads = [lead.split()[0] for lead in points.lead(point)]
        jobs.arm(lab, [*(f"{lead} wait" for lead in leads), line])
        points.pave(lab, point)
        job = lab.schedule_grow() if choice % SCHEDULED == 0 else lab.start_grow()
        for lead in leads:
            jobs.wait_reached(lab, lead, job)
            self.kill_worker(lab)
        return job

    def begin_revert(self, lab: Growing, line: str) -> str:
        """A person has stopped a process since the night, so there is one that the rollback could start."""
        jobs.arm(lab, [])
        job = lab.start_grow()
        jobs.wait_end(lab, job)
        lab.first_mail()
        lab.dh_monit(lab.roles.other, "stop", "db_query_server", "--block")
        self.by_person = night.own_calls(lab)[-1:]
        self.before, self.worker_ended = night.running(lab), time.time()
        jobs.arm(lab, [line])
        lab.exec(lab.roles.job, ["dhetcd", "rollback", "--yes", "--no-block", job])
        return job

    def note_end(self, when: float) -> None:
        self.worker_ended = min(self.worker_ended, when)

    def kill_worker(self, lab: Growing) -> None:
        """The worker is frozen first: it must not pass its point, and its successor must not find the point's file."""
        self.note_end(time.time())
        lab.exec(lab.roles.job, ["sh", "-c", f"pkill -STOP -x dhetcd-worker; rm -f {faults.BASE}.reached; "
                                             "pkill -KILL -x dhetcd-worker"], check=False)

    def inject(self, lab: Growing, job: str, point: str, fault: str) -> None:
        if fault == "kill-worker":
            self.kill_worker(lab)
        elif fault in CANCEL_COMMANDS:
            if lab.exec(lab.roles.job, [*CANCEL_COMMANDS[fault], job], check=False).returncode == 0:
                time.sleep(1)  # systemd delivers the signal after the command has returned.
            faults.disarm(lab)
        else:
            faults.do(lab, fault)

        if fault in ("power-job", "reboot-job") and point != FIRST_POINT:
            self.note_end(lab.host(lab.roles.job).booted())

    def reach(self, lab: Growing, job: str, point: str, fault: str) -> bool:
        if fault not in ("enospc", "eio"):
            jobs.wait_reached(lab, points.name(point), job)
            if faults.file(lab, ".reached").exists():
                self.inject(lab, job, point, fault)
        jobs.wait_end(lab, job)
        return points.name(point) in jobs.hits(lab)

    # -- the oracle -------------------------------------------------------------------------
    def check(self, bench: Bench, job: str, writer: Writer, point: str, fault: str) -> str:
        lab, before, is_revert = bench.lab, bench.before, points.is_revert(point)
        state = oracle.check_end(lab, job, is_revert, may_be_retold=fault in ("kill-daemon", "power-job"),
                                 may_fail=fault != "stop" or lab.installer_runs() == 0)
        has_committed = any(record["type"] == "commit" for record in oracle.log(lab, job))
        has_grown = has_committed and not is_revert
        need(has_grown or state != "succeeded", "it has succeeded without a commit")

        account = night.read_account(lab, lab.roles.job, job)
        night.check(lab, account, self.before, away=self.away(lab, fault))
        if not is_revert:
            night.check_mail(lab, account, lab.first_mail())
            self.check_no_false_alarm(lab, account, state, point, fault)
        outages = [record["value"] for record in oracle.log(lab, job) if record.get("key") == "installer-outages"]
        need(not outages or fault.startswith(faults.AWAY_FAULTS), f"the fault {fault} was taken for an outage")
        self.check_calls(lab, account, state, has_committed, outages[-1] if outages else [])
        self.check_doctor(lab, state)

        calls = lab.calls()
        oracle.check_told(lab, job, state)
        oracle.check_recovered(lab, job, state)
        need(lab.calls() == calls, "a second recovery has run the installer or dh_monit")
        self.start_missing(lab, account)

        if has_grown:
            oracle.check_succeeded(bench, lab, before)
        else:
            oracle.check_unchanged(lab, before)
        oracle.check_data(lab, before, writer, len(lab.hosts if has_grown else before.members), fault)
        oracle.check_backup(lab, job, state)
        oracle.check_host_records(lab, job, "succeeded" if has_grown else "rolled-back")
        oracle.check_nothing_left(lab)
        oracle.check_listeners(lab, before, has_grown)
        return state

    @staticmethod
    def away(lab: Growing, fault: str) -> list[str]:
        """The hosts that the job may have been unable to ask."""
        if fault in ("cut-job", "kill-daemon", "reboot-job"):
            return [host.name for host in lab.hosts]
        return {"power-member": [lab.roles.other], "power-job": [lab.roles.job]}.get(fault, [])

    def check_no_false_alarm(self, lab: Growing, account: night.Account, state: str, point: str, fault: str) -> None:
        if fault.startswith(faults.AWAY_FAULTS) or fault == "kill-daemon":
            return
        if fault in CANCEL_COMMANDS and state == "rolled-back" and self.installer == "stops":
            need(not account.missing, f"the canceled job has not started {night.listed(account.missing)}")
        if fault in CANCEL_COMMANDS and points.phase_of(point) == "forward":
            need(not account.missing, f"the {fault} after the promotion has left {night.listed(account.missing)} down")
        if fault == "kill-worker" and lab.runs == 1 and self.installer == "stops":
            need(not account.missing, f"the recovery has not started {night.listed(account.missing)}")
        if state == "succeeded":
            night.check_good(account)
        if self.installer == "keeps" or lab.installer_runs() == 0:
            need(not account.missing, f"nothing was stopped, and the account misses {night.listed(account.missing)}")

    def check_calls(self, lab: Growing, account: night.Account, state: str, has_committed: bool,
                    outages: list[dict]) -> None:
        """What the job has started, by the stand-ins' own record."""
        calls = [call for call in night.own_calls(lab) if call not in self.by_person]
        reinstalls = lab.runs == 1 and self.installer == "stops"  # The site with two runs has no DH_VERSION.
        may_recover = reinstalls and not self.by_person
        late = [night.describe(call) for call in calls
                if call.time > self.worker_ended and not (may_recover and call.program == "dh_monit")]
        need(not late, f"after the first worker has ended: {'; '.join(late)}")

        runs = lab.installer_runs()
        repeated = [one for one in outages if "not_repeated" not in one]
        need(len(repeated) == len({one["step"] for one in repeated}), f"a step has repeated its run twice: {repeated}")
        need(runs - len(repeated) <= (lab.runs if has_committed else lab.runs - 1),
             f"it is {state}, and the installer has run {runs} times")
        need(runs - len(repeated) == lab.runs or state != "succeeded",
             f"it has succeeded with {runs} runs of the installer")
        if state in ("refused", "canceled"):
            need(runs == 0 and lab.read(lab.roles.job, f"{DIR}/cluster.cnf") == lab.cnf,
                 f"it is {state}, but has run the installer or changed cluster.cnf")

        of_monit = [call for call in calls if call.program == "dh_monit"]
        need(all(call.arguments[0] in ("start", "monitor") for call in of_monit), f"the job has run {of_monit}")
        need(not of_monit or reinstalls or (self.installer == "stops" and state == "rolled-back"),
             f"it is {state}, the installer {self.installer}, and the job has run {of_monit}")
        started = [night.Process(call.host, call.arguments[1]) for call in of_monit if call.arguments[0] == "start"]
        need(len(started) == len(set(started)) and set(started) <= self.before, f"the job has started {started}")
        need("configuration_server" not in [process.name for process in started[1:]],
             f"the configuration server was not started first: {started}")
        need(account.started <= set(started), f"the account has {night.listed(account.started)} as started by the "
                                              f"job, which has started {night.listed(started)}")

    @staticmethod
    def check_doctor(lab: Growing, state: str) -> None:
        was_down = lab.missing_processes()
        if not was_down:
            lab.wait_processes()
        done = lab.exec(lab.roles.job, ["dhetcd", "doctor", "--json=short"], check=False, timeout=120)
        found = {finding["id"] for finding in json.loads(done.stdout)}
        if was_down == lab.missing_processes():
            need(("deephaven-down" in found) == bool(was_down), f"down are {was_down}, and the doctor finds {found}")

        has_finished = lab.added[0].name in lab.read(lab.roles.job, INSTALLED)
        if lab.installer_runs() > 0 and not has_finished:
            need("installation-unfinished" in found, f"the installation is unfinished, and the doctor finds {found}")
        if state in ("succeeded", "refused", "canceled") or state == "rolled-back" and lab.runs == 1:
            need("installation-unfinished" not in found, f"it is {state}, and the doctor finds {found}")
        if lab.added[0].name in lab.read(lab.roles.job, f"{DIR}/cluster.cnf") and state == "rolled-back":
            need(bool(found & {"installer-cnf", "installation-unfinished", "cnf-stale"}),
                 f"the installer's cluster.cnf has kept the new node, and the doctor finds {found}")

    @staticmethod
    def start_missing(lab: Growing, account: night.Account) -> None:
        """The printed commands must work. The lab starts what the account could not know of."""
        for process, command in account.missing.items():
            lab.exec(process.host, ["bash", "-c", command], timeout=120)
        for host, name in lab.missing_processes():
            if (host, name) not in account.missing.keys() - account.unknown:
                lab.dh_monit(host, "start", name)
        lab.wait_processes()


class GrowReady(Grow):
    """The new node is ready, so the installer runs only after the addition."""

    steps = ("prepare-installer", "install-again")
    shapes = {"growing-ready": GrowingReady}

    @staticmethod
    def shape(point: str, new_ca: bool = False) -> str:
        return "growing-ready"


class DuringInstaller(Grow):
    """The fault comes while master_install.sh waits at a point of its own."""

    faults = (*(fault for fault in Grow.faults if fault not in ("enospc", "eio")), "kill-installer")
    shapes = {}

    def declared(self, lab: Site) -> list[str]:
        return list(INSTALLER_POINTS)

    @staticmethod
    def ends(point: str, fault: str) -> set[str]:
        if fault in ("kill-worker", "power-job", "cancel", "kill-installer"):
            return {"failed"}
        return {"succeeded", "failed"} | ({"rolled-back"} if points.step_of(point) == "first" else set())

    def inject(self, lab: Growing, job: str, point: str, fault: str) -> None:
        if fault == "kill-installer":
            lab.exec(lab.roles.job, ["pkill", "-KILL", "-x", "master_install."])
        elif fault == "kill-worker":  # The script goes on waiting, and the recovery has to end it.
            self.note_end(time.time())
            lab.exec(lab.roles.job, ["pkill", "-KILL", "-x", "dhetcd-worker"])
        else:
            super().inject(lab, job, point, fault)
