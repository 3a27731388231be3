# SPDX-License-Identifier: LGPL-2.1-or-later
"""After every job that changes the cluster, each Deephaven process can still use etcd, or the summary names it."""

import json

from dhlab import terminal
from fixtures.certificates import CLIENTS as CLIENT_FILES, PACKAGE
from fixtures.installer import AT
from fixtures.kinds import CONFIG, KINDS
from fixtures.processes import ProcessesCase
from support import REFUSED, ROLLED_BACK, address

CHANGE_NOTHING = {"backup", "verify-backup", "rehearse", "prune-data"}
TESTED_ELSEWHERE = {"replace-install"}  # Every test of test_replace_with_installer ends with cut_off().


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
                         ["copy-ca", "clients", "restart", "renew"])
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

        unused = self.lab.read("dh3", f"{etcd}/client/unused/cacert")
        self.update_client_files(job, "dh2", "dh3", "dh4")
        self.lab.write("dh3", f"{etcd}/client/unused/cacert", unused)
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
