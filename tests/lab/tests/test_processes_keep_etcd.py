# SPDX-License-Identifier: LGPL-2.1-or-later
"""After every job that changes the cluster, each Deephaven process can still use etcd, or the summary names it."""

import json
import unittest

from kinds import CONFIG, KINDS
from support import REFUSED, ROLLED_BACK, SUCCEEDED, address
from dhlab import by_hand, night, terminal
from dhlab.night import Process
from test_renew import CLIENTS as CLIENT_FILES, PACKAGE
from test_whole_night import AT, NightCase

CLIENTS = {"configuration_server", "authentication_server", "db_acl_write_server", "iris_controller",
           "db_query_server", "db_merge_server"}
ALARM = "Deephaven needs a restart"
CHANGE_NOTHING = {"backup", "verify-backup", "rehearse", "prune-data"}
TESTED_ELSEWHERE = {"replace-install"}  # Every test of test_replace_with_installer ends with cut_off().


class ProcessesCase(NightCase):
    lab_options = {"site": True, "keys": 30, "switches": {"ca": "new"}}
    clients_work = False  # Only the installer updates the client files of the merge node.

    def setUp(self) -> None:
        super().setUp()
        by_hand.catch_mail(self.lab, "dh1", "dh2")
        self.off: set[str] = set()
        self.kinds: set[str] = set()

    def pids_of_clients(self) -> dict[Process, int]:
        return {Process(host, name): pid for host, running in self.lab.processes().items() if host not in self.off
                for name, pid in running.items() if name in CLIENTS}

    def cut_off(self) -> set[Process]:
        """Waits for a fresh reading of every running client, and returns those that etcd has not served."""
        files = {one: self.lab.host(one.host).path(f"/run/deephaven/{one.name}/etcd") for one in self.pids_of_clients()}
        self.assertTrue(files)
        for file in files.values():
            file.unlink(missing_ok=True)
        self.wait("all processes have tried etcd", lambda: all(f.exists() and f.read_text() for f in files.values()))
        return {one for one, file in files.items() if file.read_text().strip() != "served"}

    def urgent(self, job: dict) -> set[Process]:
        return {Process(self.lab.host(row["host"]).name, row["name"])
                for row in job["deephaven"].get("needs_restart", []) if row["name"] in CLIENTS}

    def is_reported(self, job: dict, process: Process) -> bool:
        """The merge node has no dhetcd, so it is enough to name that host."""
        texts = [task["text"] for task in job["next_steps"] if task["id"].startswith("restart")]
        return any(self.lab.host(process.host).address in text and (process.name in text or process.host == "dh4")
                   for text in texts)

    def change(self, *argv: str, alarm: bool = False, expect: int = SUCCEEDED, host: str = "dh1") -> dict:
        """Runs a job, and compares its summary and its mail with what the processes experience."""
        done = self.dhetcd(*argv, host=host, timeout=600)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        job = json.loads(self.dhetcd("show", "--json=short", self.newest_job(host)["job"], host=host).stdout)
        account = night.read_account(self.lab, host, job["job"])
        self.kinds.add(job["kind"])

        self.lost = self.cut_off()
        self.assertEqual([one for one in self.lost if not self.is_reported(job, one)], [], account.text)

        subject = night.subject_of(night.read_mail(self.lab, host, account))
        self.assertEqual((job["headline"].startswith(ALARM), subject.startswith(ALARM)), (alarm, alarm), subject)
        return job

    def named_by_doctor(self, severity: str) -> set[Process]:
        return {Process(self.lab.host(f["host"]).name, name) for f in self.findings() for name in CLIENTS
                if (f["id"], f["severity"]) == ("restart-needed", severity) and name in f["evidence"]}

    def restart_with(self, commands: dict[str, str]) -> None:
        """Runs a command on each of these hosts, and waits until it has restarted all clients there."""
        for host, command in commands.items():
            old = {one: pid for one, pid in self.pids_of_clients().items() if one.host == host}
            self.typed(command, host)
            self.wait(f"the processes on {host} have restarted",
                      lambda old=old: all(self.pids_of_clients().get(one, pid) != pid for one, pid in old.items()))
            self.lab.wait_monit_idle(host)

    def restart_as_advised(self, job: dict) -> None:
        """Restarts the processes on the hosts that dhetcd can check."""
        self.restart_with({self.lab.host(task["host"]).name: task["command"]
                           for task in job["next_steps"] if task["id"] == "restart" and task.get("host")
                           and self.lab.host(task["host"]).name not in {*self.off, "dh4"}})

    def update_client_files(self, job: dict, *hosts: str) -> None:
        command = next(task["command"] for task in job["next_steps"] if task["id"] == "clients")
        for host in hosts:
            self.lab.exec(host, ["tee", PACKAGE], input=self.lab.host("dh1").path(PACKAGE).read_bytes(), text=False)
            self.typed(command, host)

    def clients_on(self, *hosts: str) -> set[Process]:
        return {one for one in self.pids_of_clients() if one.host in hosts}


class Renewals(ProcessesCase):
    """dh1 is the only member. dhetcd can query dh2 and dh3, but does not update their client files."""

    seconds = 240
    covers = {"renew"}

    def setUp(self):
        super().setUp()
        self.lab.make_ready()
        self.typed("install -m 0600 /etc/dhetcd/ssh/id_ed25519 /root/.ssh/")
        self.said("setup", "--yes", address(2), address(3))

    def prompt(self, command):
        """Declines on a terminal, and returns what follows the plan."""
        done = terminal.converse(self.lab.host("dh1"), command, terminal.DECLINE, 200)
        self.assertEqual(done.returncode, REFUSED, done.stdout)
        return done.stdout.strip().rpartition("\n\n")[2]

    def test_second_phase_without_a_restart(self):
        reachable = self.clients_on("dh1", "dh2", "dh3")
        self.assertIn("configuration_server", self.prompt("dhetcd renew"))

        job = self.change("renew", "--yes")
        self.assertEqual(self.lost, set())
        self.assertEqual(list(dict.fromkeys(task["id"] for task in job["next_steps"])),
                         ["copy-package", "clients", "restart", "renew"])
        self.assertEqual(self.named_by_doctor("note"), reachable)
        self.assertNotIn("dhetcd renew --continue", [f.get("command") for f in self.findings()])
        prompt = self.prompt("dhetcd renew --continue --force")
        self.assertEqual([one for one in reachable if one.name not in prompt], [])

        job = self.change("renew", "--yes", "--continue", "--force", alarm=True)
        self.assertEqual(self.lost, set(self.pids_of_clients()))
        self.assertEqual(self.urgent(job), reachable)
        self.assertEqual(self.named_by_doctor("warning"), reachable)
        self.change("defrag", "--yes", "--force")

        self.update_client_files(job, "dh2", "dh3")
        self.restart_as_advised(job)
        self.assertEqual(self.named_by_doctor("warning"), set())
        self.assertEqual(self.cut_off(), self.clients_on("dh4"))

    def hosts_without_ca(self, severity: str) -> list[str]:
        return [f["host"] for f in self.findings() if (f["id"], f["severity"]) == ("client-ca-missing", severity)]

    def test_old_package_is_unpacked_again(self):
        """That gives the client files new times. dh3 runs no process, and has a directory that nothing uses."""
        etcd = PACKAGE.rpartition("/")[0]
        self.typed(f"install -m 0600 {PACKAGE} /root/old.tgz")
        self.lab.dh_monit("dh3", "down", "--block")
        self.typed(f"cp -a $(ls -d {etcd}/client/* | head -n1) {etcd}/client/unused", "dh3")
        job = self.ends("renew", "--yes")

        def unpack_old_package(host):
            self.lab.exec(host, ["tee", PACKAGE], input=self.lab.host("dh1").path("/root/old.tgz").read_bytes(),
                          text=False)
            self.typed(f"cd {etcd} && /usr/illumon/latest/install/config_packager.sh etcd unpackage-client", host)

        for host in "dh2", "dh3":
            unpack_old_package(host)
        self.restart_as_advised(job)
        self.assertEqual(self.hosts_without_ca("note"), [address(2), address(3)])
        refusal = self.said("renew", "--yes", "--continue", expect=REFUSED)
        for number in 2, 3:
            self.assertRegex(refusal, f"[Oo]n {address(number)}, the client files of .* lack the new CA")

        self.update_client_files(job, "dh2", "dh3", "dh4")
        self.restart_as_advised(job)
        self.assertIn("the client files of unused lack the new CA", self.said("renew", "--yes", "--continue"))
        self.assertEqual(self.cut_off(), self.clients_on("dh4"))
        self.assertNotIn("client-ca-missing", self.finding_ids())

        unpack_old_package("dh3")
        [finding] = [f for f in self.findings() if f["id"] == "client-ca-missing"]
        self.assertEqual((finding["host"], finding["severity"]), (address(3), "error"))
        for step in finding["next"]:
            self.typed(step["command"], self.lab.host(step["host"] or "dh1").name)
        self.assertNotIn("client-ca-missing", self.finding_ids())

    def test_correct_renewals_raise_no_alarm(self):
        job = self.ends("renew", "--yes", "--first-phase")
        self.update_client_files(job, "dh2", "dh3", "dh4")
        self.restart_as_advised(job)
        self.restart_with({"dh4": "sudo -u irisadmin /usr/illumon/latest/bin/dh_monit restart db_merge_server"})
        self.assertNotIn("restart-needed", self.finding_ids())
        self.assertIn("dhetcd renew --continue", [f.get("command") for f in self.findings()])
        self.assertNotIn("cuts_off", json.loads(self.dhetcd("plan", "renew", "--continue", "--json=short").stdout))

        job = self.change("renew", "--yes", "--continue")
        self.assertEqual((self.lost, {task["id"] for task in job["next_steps"]}), (set(), {"restart-check"}))

        self.lab.set_switch("dh1", ca="same")
        job = self.change("renew", "--yes")
        self.assertEqual((self.lost, job["next_steps"]), (set(), []))
        self.assertNotIn("restart-needed", self.finding_ids())


class RenewalOfMembersOnly(ProcessesCase):
    """Every Deephaven server is a member, so no other host makes the renewal pause."""

    lab_options = {"site": True, "hosts": 3, "keys": 30, "switches": {"ca": "new"}}
    seconds = 300

    def trusted_cas(self) -> int:
        return self.lab.read("dh1", f"{CLIENT_FILES}/root/cacert").count("BEGIN CERTIFICATE")

    def test_only_force_cuts_off_a_process(self):
        self.lab.make_ready()
        self.ends("grow", AT, address(2), address(3))

        first = self.change("renew", "--yes")
        self.assertEqual((self.lost, {task["id"] for task in first["next_steps"]}), (set(), {"restart", "renew"}))

        job = self.change("renew", "--yes", "--continue", expect=REFUSED)
        self.assertEqual(self.lost, set())
        self.assertEqual([hint["host"] for hint in job["next"][:-1]], [address(1), address(2), address(3)])
        self.assertEqual(job["next"][-1]["command"], "dhetcd renew --force --continue")

        self.restart_as_advised(first)
        self.change("renew", "--yes", "--continue")
        self.assertEqual((self.lost, self.trusted_cas()), (set(), 1))

        self.ends("renew", "--yes")
        self.change("renew", "--yes", "--continue", "--force", alarm=True)
        self.assertEqual((self.lost, self.trusted_cas()), (set(self.pids_of_clients()), 1))

        for host in ("dh3", "dh2", "dh1"):
            self.lab.dh_monit(host, "--block", "down")
        job = self.ends("renew", "--yes")
        self.assertEqual(([task["id"] for task in job["next_steps"]], self.trusted_cas()), (["check-services"], 1))


class Membership(ProcessesCase):
    seconds = 420
    covers = {"add", "grow", "defrag", "repair", "remove", "replace", "install"}

    def test_changes_of_members(self):
        self.lab.make_ready()
        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "fail")
        job = self.change("add", address(2), address(3), expect=ROLLED_BACK)
        self.assertEqual([task["id"] for task in job["next_steps"]], ["fix-cause", "repeat"])
        self.lab.fix("dh3")

        job = self.change("add", address(2), address(3))
        self.change("rollback", "--yes", job["job"])
        self.change("grow", AT, address(2), address(3))
        self.change("defrag", "--yes", "--force")

        self.typed(rf"sed -i 's/^\(initial-cluster-state:\).*/\1 existing/' {CONFIG}", "dh2")
        self.change("doctor", "--fix")

        self.change("remove", "--yes", address(3))
        self.change("replace", "--yes", address(2), address(3))
        self.said("cnf", "remove", AT, address(2))
        self.change("install", AT)
        self.assertEqual(self.lost, set())
        self.assertEqual(self.kinds, self.covers)

    def test_last_known_member_leaves(self):
        self.lab.make_ready()
        self.ends("add", address(2), address(3))
        job = self.change("remove", "--yes", "--force", address(1), alarm=True, host="dh2")
        self.assertEqual(self.lost, set(self.pids_of_clients()))
        self.assertEqual(self.urgent(job), self.clients_on("dh1", "dh2", "dh3"))
        self.restart_as_advised(job)
        self.assertEqual(self.cut_off(), self.clients_on("dh4"))


class Disasters(ProcessesCase):
    seconds = 360
    covers = {"restore", "rescue", "abandon"}

    def test_restore_rescue_and_abandon(self):
        self.ends("grow", AT, address(2), address(3))
        members = self.clients_on("dh1", "dh2", "dh3")

        job = self.change("restore", "--yes", self.ends("backup")["job"], alarm=True)
        self.assertLessEqual(members, self.urgent(job))
        self.assertEqual(self.named_by_doctor("warning"), members)
        self.restart_as_advised(job)
        self.assertNotIn("restart-needed", self.finding_ids())

        self.lab.etcdctl("dh1", "put", "/tick", "tock")  # A rescue may lose the very last write.
        self.off = {"dh2", "dh3"}
        for host in self.off:
            self.lab.cut_power(host)
        job = self.change("rescue", "--yes-i-lose-quorum", alarm=True)
        self.assertEqual(self.urgent(job), self.clients_on("dh1"))
        self.assertEqual(self.named_by_doctor("warning"), self.clients_on("dh1"))
        self.restart_as_advised(job)

        # dh2 returns while dh1 is out of reach, and is rescued too. Its query server then starts on that side.
        self.lab.cut_link("dh1")
        self.lab.boot("dh2", wait=False)
        self.wait("dh2 is up", self.lab.host("dh2").reachable)
        self.lab.exec("dh2", ["dhetcd", "rescue", "--yes-i-lose-quorum"], timeout=300)
        self.lab.fix_link("dh1")
        self.off = {"dh3"}
        self.lab.dh_monit("dh2", "start", "db_query_server")
        self.wait("the query server of dh2 runs",
                  lambda: self.clients_on("dh2") and "pending" not in self.lab.dh_monit("dh2", "summary").stdout)

        job = self.change("abandon", "--yes", address(2), alarm=True)
        self.assertLessEqual(self.clients_on("dh2"), self.urgent(job))
        self.restart_as_advised(job)
        self.assertLessEqual(self.cut_off(), self.clients_on("dh4"))
        self.assertEqual(self.kinds, self.covers)


# A new job type needs a place in one of the tests above.
assert set(KINDS) == CHANGE_NOTHING | TESTED_ELSEWHERE | Renewals.covers | Membership.covers | Disasters.covers

if __name__ == "__main__":
    unittest.main()
