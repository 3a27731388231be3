# SPDX-License-Identifier: LGPL-2.1-or-later
"""The part of the public surface that needs a cluster: JSON fields with their types, and the exit codes of jobs. The
rest is for tests/check/surface.

With DHETCD_SURFACE_UPDATE=1, each class adds the new fields that it sees to its file in tests/surface."""

import json
import os
import re

from fixtures.client_servers import CLIENTS, END_OF_RUN
from fixtures.interruptions import InterruptionCase, Repetition
from fixtures.site import TAKE_SUDO, SiteCase
from fixtures.upgrade import failing
from support import LAB, LabCase, address

LISTS = LAB.parent / "surface"
INSTALLER = "--installer-dir=/opt/deephaven/installer"
TYPES = {dict: "object", list: "array", str: "string", bool: "boolean", int: "number", float: "number"}


def fields(value, path):
    """Each member with its type; one that is null has none. A member whose name is an address is '*'."""
    yield path
    if value is not None:
        yield f"{path} {TYPES[type(value)]}"
    if isinstance(value, dict):
        for name, member in value.items():
            yield from fields(member, f"{path}.{'*' if re.fullmatch('[0-9.]+', name) else name}")
    elif isinstance(value, list):
        for item in value:
            yield from fields(item, f"{path}[]")


class SurfaceCase(LabCase):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.seen, self.texts = set(), {}

    def see(self, what, shape, *argv):
        """Notes the exit code of a command as that of `what`, and its JSON as the fields of `shape`."""
        done = self.dhetcd(*argv, "--json=short")
        self.seen.add(f"exit {done.returncode} {what}")
        self.texts[what] = done.stderr
        answer = json.loads(done.stdout) if shape and done.stdout else None
        self.seen.update(f"json {line}" for line in fields(answer, shape) if shape)
        return answer

    def assert_is_kept(self, name: str) -> None:
        """Compares what was seen with tests/surface/`name`.txt."""
        path = LISTS / f"{name}.txt"
        heading, *promised = path.read_text().splitlines()
        if os.environ.get("DHETCD_SURFACE_UPDATE"):
            typed = {line.rsplit(" ", 1)[0] for line in self.seen if line.startswith("json ") and line.count(" ") == 2}
            path.write_text("".join(f"{line}\n" for line in (heading, *sorted({*promised, *self.seen - typed}))))
        self.assertTrue(promised)
        self.assertEqual([line for line in promised if line not in self.seen], [], self.texts)


class PublicSurface(SurfaceCase):
    seconds = 120
    lab_options = {"hosts": 2, "members": 1, "switches": {"ca": "same"}}

    def test_is_kept(self):
        self.see_files()
        self.see_jobs()
        self.see_maintenance()
        self.assert_is_kept("json")

    def see_files(self):
        self.see("unknown verb", None, "frobnicate")
        self.see("option of another verb", None, "list", "--force")
        self.see("config", "config", "config")
        self.see("trust --list", "trust-list", "trust", "--list")
        self.lab.exec("dh1", ["sed", "-i", "/^dh2,/d", "/etc/ssh/ssh_known_hosts"])
        self.see("trust", "trust", "trust", "--yes", address(2))
        self.see("cnf show", "cnf-show", "cnf", "show", INSTALLER)
        self.lab.write("dh1", "/root/cluster.cnf", self.lab.read("dh1", "/opt/deephaven/installer/cluster.cnf"))
        self.see("cnf add", "cnf-add", "cnf", "add", "--file=/root/cluster.cnf", address(9))
        self.lab.exec("dh1", ["tee", "-a", "/root/cluster.cnf"], input="DH_NODE_1_ROLE_ETCD=so\n")
        self.see("cnf check with an error", "cnf-check", "cnf", "check", "--file=/root/cluster.cnf")
        self.see("schedule NODE", "schedule-node", "schedule", "--no-check", address(2), "--on=2098-01-01")
        self.see("schedule", "schedule", "schedule")
        self.see("unschedule", "unschedule", "unschedule", address(2))

    def see_jobs(self):
        self.see("cluster", "cluster", "cluster")
        self.see("doctor", None, "doctor")
        self.see("plan", "plan", "plan", address(2))
        self.see("plan that is refused", "plan-refused", "plan", address(2), "--require-odd")
        self.see("add that is refused", "job", "add", address(2), "--require-odd")
        self.see("show of no job", None, "show", "0123abcd")
        self.see("backup", "job", "backup")

        self.lab.break_script("dh1", "config_generator", "hang")
        job = self.see("add --no-block", "job-id", "add", "--no-block", address(2))["job"]
        self.wait("the generator runs", lambda: self.script_hangs("dh1"))
        self.see("add --no-wait behind a job", None, "add", "--no-wait", address(2))
        self.see("cancel", "job-id", "cancel", job)
        self.see("watch of a job that is rolled back", "job", "watch", job)
        self.lab.fix("dh1")

        with failing(self.lab, "dh2", "*-finish-*"):
            job = self.see("add that is stuck", "job", "add", address(2))["job"]
            self.see("doctor with a stuck job", "doctor", "doctor")
        self.see("recover", "job", "recover", job)
        self.see("recover --all", "recover-all", "recover", "--all")
        self.see("show", "show", "show", job)
        self.see("report", "report", "report", job)
        self.see("list", "list", "list")
        self.see("backup --list", "backup-list", "backup", "--list")
        self.see("rescue with a quorum", "job", "rescue")
        self.see("plan remove", "plan-remove", "plan", "remove", address(2))
        self.see("rollback", "job", "rollback", "--yes", job)
        self.see("add", "job", "add", address(2))
        self.see("remove", "job", "remove", "--yes", address(2))

    def see_maintenance(self):
        def see_job(what, *argv):
            job = self.see(what, f"job-{what}", *argv)["job"]
            self.see(f"show of {what}", f"show-{what}", "show", job)
            return job

        see_job("rehearse", "rehearse", address(2))
        self.see("rehearse that is refused", "job", "rehearse", address(2), "--require-odd")
        backup = see_job("backup", "backup")
        self.see("backup --export", "backup-export", "backup", "--export=/root/backup.tar", backup)
        see_job("verify-backup", "backup", "--verify", backup)
        self.see("backup --list", "backup-list", "backup", "--list")
        self.lab.set_switch(None, ca="new")
        for verb, *arguments in (("defrag", "--force"), ("renew",), ("restore", backup)):
            self.see(f"plan {verb}", f"plan-{verb}", "plan", verb, *arguments)
            self.see(f"{verb} without --yes", None, verb, *arguments)
            see_job(verb, verb, "--yes", *arguments)


class OptionalFields(SurfaceCase):
    """The fields that appear only with Deephaven's processes, with the installer, or after a failure."""

    seconds = 240
    lab_options = {"hosts": 3, "members": 1, "keys": 30,
                   "switches": {"ca": "same", "monit": "unit", "installer": "stops"}}
    OPTIONAL = ("client_servers", "cnf_edited", "cnf_restored", "deephaven", "etcd_trouble", "first_backup",
                "give_up_steps", "installer_ran", "next_steps", "preview", "tolerance",
                "unfinished_installation", "warning")

    def run_job(self, *argv: str) -> dict:
        done = self.dhetcd(*argv, "--json=short")
        job = json.loads(self.dhetcd("show", "--json=short", json.loads(done.stdout)["job"]).stdout)
        self.texts[job["job"]] = job["text"]
        for name in job.keys() & self.OPTIONAL:
            self.seen.update(f"json {line}" for line in fields(job[name], f"show.{name}"))
        return job

    def assert_suggests(self, job: dict, command: str) -> None:
        """A field that is present but has lost its commands breaks a program too."""
        self.assertIn(command, [item["command"].replace("'", "") for item in job["next"]])

    def edit_cnf(self, *argv: str) -> None:
        self.lab.exec("dh1", ["dhetcd", "cnf", *argv, INSTALLER])

    def test_are_kept(self):
        self.edit_cnf("add", "--role=QUERY", address(3))
        self.edit_cnf("remove", address(3))
        self.see_failed_installation()
        self.see_addition()
        self.see_lost_quorum()
        self.lab.set_switch("dh1", ca="new")
        self.assert_suggests(self.run_job("renew", "--yes", "--first-phase"), "dhetcd renew --continue")
        plan = json.loads(self.dhetcd("plan", "renew", "--continue", "--force", "--json=short").stdout)
        self.seen.update(f"json {line}" for line in fields(plan["hazard_commands"], "plan-renew.hazard_commands"))
        self.assert_is_kept("json-optional")

    def see_failed_installation(self) -> None:
        job = self.run_job("install", INSTALLER, "--expect=success")
        self.assert_suggests(job, f"dhetcd cnf remove {INSTALLER} {address(2)}")
        self.assert_suggests(job, f"dhetcd add {address(2)}")

        findings = json.loads(self.dhetcd("doctor", "--json=short").stdout)
        finding = next(finding for finding in findings if finding["id"] == "installation-unfinished")
        self.seen.update(f"json {line}" for line in fields(finding, "doctor[]"))

    def see_addition(self) -> None:
        self.edit_cnf("remove", address(2))
        self.lab.break_script("dh1", "config_generator", "late-fail")
        self.run_job("grow", INSTALLER, address(2))
        self.lab.fix("dh1")
        self.run_job("add", address(2))

        self.clients_work = False
        self.lab.exec("dh2", ["nft", "-f", "-"], input=f"""table inet clients {{
            chain incoming {{
                type filter hook input priority 0; ip saddr {address(3)} tcp dport 2379 reject
            }}
        }}
        """)
        self.run_job("grow", INSTALLER, address(2))

    def see_lost_quorum(self) -> None:
        self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])
        self.lab.set_switch("dh1", installer="keeps")
        job = self.run_job("install", INSTALLER, "--expect=success")
        self.assertEqual([member["host"] for member in job["etcd_trouble"]["members"]], [address(2)])
        self.lab.cut_power("dh2")
        self.run_job("rescue")
        left = self.run_job("rescue", "--yes-i-lose-quorum")["next_steps"]
        self.assertLessEqual({"cnf-remove", "installer", "restart"}, {task["id"] for task in left})


class DamageFields(SurfaceCase, SiteCase):
    """The fields that appear only if files are damaged, or cannot be checked."""

    seconds = 240

    def grow_with_damage(self, node: str, script: str) -> None:
        self.lab.write("dh1", "/etc/damage", script)
        self.dhetcd("grow", INSTALLER, node, timeout=600)
        job = self.shown()
        self.texts[job["job"]] = job["text"]
        for name in ("tolerance", "client_servers"):
            self.seen.update(f"json {line}" for line in fields(job.get(name), f"show.{name}"))

    def test_are_kept(self):
        self.clients_work = False
        self.lab.make_ready()
        self.insert(END_OF_RUN, ". /etc/damage")

        outdate = f"sed -i /{address(2)}/d {CLIENTS}/schema/endpoints"
        self.grow_with_damage(address(2), f"on_node {address(2)} '{outdate}'; on_node {address(4)} '{outdate}'")
        self.grow_with_damage(address(3), f"on_node {address(3)} 'systemctl mask --now dhetcdd'; "
                                          f"on_node {address(4)} '{TAKE_SUDO}'")

        self.lab.exec("dh1", ["tee", "/etc/etcd/dh/latest/config.yaml"], input="name: [\n")
        status = json.loads(self.dhetcd("cluster", "--json=short").stdout)
        self.seen.update(f"json {line}" for line in fields(status.get("config_error"), "cluster.config_error"))
        self.assert_is_kept("json-damage")


class OutageFields(SurfaceCase, SiteCase):
    """The fields that appear only if a server is lost while the installer is running."""

    seconds = 200

    def test_are_kept(self):
        self.lab.make_ready()
        self.insert("half_done", f"on_node {address(4)} 'systemctl stop ssh'; on_node {address(4)} true")
        self.dhetcd("grow", INSTALLER, address(2), address(3), timeout=600)
        job = self.shown()
        self.texts[job["job"]] = job["text"]
        self.seen.update(f"json {line}" for line in fields(job.get("installer_outages"), "show.installer_outages"))
        for name in ("extent", "downtime"):
            self.seen.update(f"json {line}" for line in fields(job["deephaven"].get(name), f"show.deephaven.{name}"))
        self.assert_is_kept("json-outage")


class RepetitionFields(SurfaceCase, Repetition, InterruptionCase):
    """The fields that appear only if a job was interrupted and repeated."""

    NAMES = ("downtime_usec", "downtimes", "interrupted_job", "repeated_by", "repetition_state", "requesting_units")

    start = InterruptionCase.start_by_schedule

    def test_are_kept(self):
        interrupted = self.start_and_hold_installer()
        self.lab.fix("dh1")
        self.kill_worker(interrupted)
        for job in self.assert_repeated():
            self.texts[job["job"]] = job["text"]
            for name in job.keys() & self.NAMES:
                self.seen.update(f"json {line}" for line in fields(job[name], f"show.{name}"))
        self.assert_is_kept("json-repetition")
