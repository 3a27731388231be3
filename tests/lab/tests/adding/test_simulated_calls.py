# SPDX-License-Identifier: LGPL-2.1-or-later
"""Real jobs make the same changes, in the same order, as they do in tests/simulation."""

import datetime
import json
import re

from dhlab import paths
from fixtures.site import SiteCase
from support import SUCCEEDED, LabCase, address

HOSTS = ("dh1", "dh2", "dh3")
CAPTURE = "/run/host-calls"
READ_ONLY = ("Describe", "Examine", "AdminUser", "Survey", "DescribeDeephaven", "Settings", "ScriptOutput", "Changes",
             "Compare", "ReadHistory", "Recall", "TryStart", "TryScripts")
ETCD_MESSAGES = {"added member": "MemberAdd", "promote member": "MemberPromote", "removed member": "MemberRemove"}


def json_lines(text: str) -> list[dict]:
    return [json.loads(line) for line in text.splitlines() if line.startswith("{")]


class ComparedCase(LabCase):
    def capture(self, host: str) -> None:
        self.lab.exec(host, ["systemd-run", "-p", f"StandardOutput=file:{CAPTURE}", "busctl", "monitor", "--json=short",
                             "--match=type=method_call,interface=org.dhetcd1.Host"])

        def sees_calls() -> str:
            self.lab.exec(host, ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Host", "ReadHistory",
                                 "s", "{}"])
            return self.lab.read(host, CAPTURE)
        self.wait(f"the calls to {host} are captured", sees_calls)

    def host_calls(self, host: str) -> list[tuple[int, str]]:
        """Calls without a job are those of dhetcd-history.service."""
        calls = []
        for message in json_lines(self.lab.read(host, CAPTURE)):
            request = json.loads(message["payload"]["data"][0])
            if "job" in request and message["member"] not in READ_ONLY:
                line = f"{host} {message['member']} {request.get('step', '')}"
                calls.append((message["timestamp-realtime"], line.rstrip()))
        return calls

    def membership_changes(self) -> list[tuple[int, str]]:
        """etcd does not log which member it has promoted, but there is only one learner."""
        names = {f"https://{address(number)}:2380": f"dh{number}" for number in (2, 3)}
        changes, node = [], None
        for logged in json_lines(self.lab.journal("dh1", "-u", "dh-etcd", "-o", "cat")):
            if logged.get("msg") not in ETCD_MESSAGES:
                continue
            if urls := logged.get("added-peer-peer-urls") or logged.get("removed-remote-peer-urls"):
                node = names.get(urls[0])
            if node:
                usec = int(datetime.datetime.fromisoformat(logged["ts"]).timestamp() * 1e6)
                changes.append((usec, f"etcd {ETCD_MESSAGES[logged['msg']]} {node}"))
        return changes

    def installer_programs(self) -> list[tuple[int, str]]:
        entries = json_lines(self.lab.journal("dh1", "-o", "json", "_PID=1", "JOB_TYPE=start"))
        return [(int(entry["__REALTIME_TIMESTAMP"]), f"installer {unit[1]}") for entry in entries
                if (unit := re.fullmatch(r"dhetcd-installer-[0-9a-f]{8}-(.*)\.service", entry["UNIT"]))
                and "JOB_RESULT" not in entry]

    def setUp(self) -> None:
        super().setUp()
        for host in HOSTS:
            self.capture(host)

    def assert_as_simulated(self, name: str) -> None:
        """The real worker calls the hosts in parallel, so each host is compared separately."""
        self.maxDiff = None
        simulated = (paths.TREE / "tests/simulation" / name).read_text().splitlines()
        shared = self.membership_changes() + self.installer_programs()
        for host in HOSTS:
            real = [line for _, line in sorted(self.host_calls(host) + shared)]
            self.assertEqual(real, [line for line in simulated if line.startswith((host, "etcd", "installer"))])


class SimulatedCalls(ComparedCase):
    seconds = 60
    lab_options = {"hosts": 3, "members": 1, "keys": 30, "switches": {"ca": "new"}}

    def test_addition_and_rollback(self):
        self.add(address(2), address(3))
        done = self.dhetcd("rollback", "--yes", self.newest_job()["job"])
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assert_as_simulated("changes.txt")


class SimulatedGrow(ComparedCase, SiteCase):
    seconds = 150
    lab_options = {"site": True, "keys": 30, "switches": {"ca": "new"}}

    def test_two_installer_runs(self):
        self.grow()
        self.assert_as_simulated("changes-grow.txt")

    def test_rollback_that_starts_services(self):
        self.failed_night()
        self.assert_as_simulated("changes-failed-grow.txt")
