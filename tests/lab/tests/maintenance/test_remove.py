# SPDX-License-Identifier: LGPL-2.1-or-later
"""Members leave the cluster: alive, leading, dead; a client writes all the time. Then they are added again."""

import json

from dhlab import by_hand, odd
from fixtures.history_case import KEY, SequenceCase
from support import BUSY, REFUSED, ROLLED_BACK, SUCCEEDED, At, LabCase, address, members, states

PACKAGE = "/etc/sysconfig/deephaven/etcd/dh_etcd_config.tgz"


class Remove(LabCase):
    seconds = 25
    lab_options = {"hosts": 4, "members": 3, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def remove(self, node, expect=SUCCEEDED):
        done = self.dhetcd("remove", "--yes", address(node))
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def leader(self):
        return next(m["address"] for m in self.look()["members"] if m["role"] == "leader")

    def look(self):
        return json.loads(self.dhetcd("--json=short", "cluster").stdout)

    def config(self, host):
        return self.lab.read(host, "/etc/etcd/dh/latest/config.yaml")

    def assert_removed(self, node):
        """The others have forgotten it; its etcd is off, and its data kept."""
        host = f"dh{node}"
        self.assert_voters(2)
        for other in {"dh1", "dh2", "dh3"} - {host}:
            self.assertNotIn(address(node), self.config(other))
            endpoints = self.lab.read(other, "/etc/sysconfig/deephaven/etcd/client/root/endpoints")
            self.assertNotIn(address(node), endpoints)
        self.assertEqual(self.lab.exec(host, ["systemctl", "is-enabled", "dh-etcd"], check=False).stdout, "disabled\n")
        self.assertNotEqual(self.lab.exec(host, ["systemctl", "is-active", "dh-etcd"], check=False).stdout, "active\n")
        self.assertTrue(list(self.lab.host(host).path("/var/lib/etcd/dh").glob("*.dhetcd-*")), "its data is kept")
        self.assert_nothing_left()

    def add_again(self, node):
        self.add(address(node), options=["--move-data-aside"])
        self.assert_voters(3)

    def test_1_alive(self):
        with self.lab.writer() as writer:
            self.remove(3)
        writer.check(expect_writes=20)
        self.assert_removed(3)

        # A supervisor such as monit starts the unit although it is disabled.
        data = set(self.lab.host("dh3").path("/var/lib/etcd/dh").glob("*/*"))
        self.assertIn("ssertion failed", self.lab.exec("dh3", ["systemctl", "start", "dh-etcd"], check=False).stderr)
        self.assertEqual(set(self.lab.host("dh3").path("/var/lib/etcd/dh").glob("*/*")), data)

        before, list_before = states(self.lab), members(self.lab)
        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "half-fail")
        self.add(address(3), options=["--move-data-aside"], expect=ROLLED_BACK)
        self.lab.fix("dh3")
        self.assert_unchanged(before, list_before)

        self.add_again(3)
        self.assertFalse(self.lab.host("dh3").path("/etc/systemd/system/dh-etcd.service.d/dhetcd-removed.conf").exists())

    def test_2_leader(self):
        target = next(m for m in self.look()["members"] if m["address"] == address(2))
        if target["role"] != "leader":
            self.lab.etcdctl("dh1", "move-leader", target["id"])
        self.assertEqual(self.leader(), address(2))
        with self.lab.writer() as writer:
            self.assertIn("moving the leader", self.remove(2))
        writer.check(expect_writes=20)
        self.assert_removed(2)
        self.add_again(2)

    def test_3_dead(self):
        self.lab.cut_power("dh3")
        before, list_before = states(self.lab), members(self.lab)
        self.assertIn("of which 1 are healthy and 2 are needed", self.remove(2, expect=REFUSED))
        self.assertEqual((states(self.lab), members(self.lab)), (before, list_before))
        self.assertIn("does not answer", self.remove(3))
        self.assert_voters(2)
        self.lab.boot("dh3")  # its etcd is told that it is no member, and ends
        self.add_again(3)
        self.assert_nothing_left()

    def test_3_only_its_etcd_is_dead(self):
        """Its host answers, and has lost its configuration, too: what cannot be done there is told."""
        self.lab.exec("dh3", ["systemctl", "stop", "dh-etcd"])
        config = self.lab.exec("dh3", ["readlink", "-f", "/etc/etcd/dh/latest/config.yaml"]).stdout.strip()
        self.lab.exec("dh3", ["mv", config, "/root/config.yaml"])
        said = self.remove(3)
        self.assertIn("data was not moved aside", said)
        self.assert_voters(2)
        self.assert_nothing_left()
        self.lab.exec("dh3", ["mv", "/root/config.yaml", config])
        self.add_again(3)

    def test_3_off_after_it_has_left(self):
        """The host of the removed member holds up nothing."""
        off = At(self, "forward.finish.before-intent", lambda: self.lab.cut_power("dh3"))
        said = self.remove(3)
        off.done()
        self.assertIn("If the host returns, it is updated to the job's outcome", said)
        self.assert_voters(2)
        self.lab.boot("dh3")
        self.assertEqual(self.dhetcd("recover", "--all").returncode, SUCCEEDED)
        self.wait("its etcd is off", lambda: "disabled" in self.lab.exec(
            "dh3", ["systemctl", "is-enabled", "dh-etcd"], check=False).stdout, 60)
        self.add_again(3)

    def test_4_refused(self):
        before, list_before = states(self.lab), members(self.lab)
        for argv, says in (([address(2)], "Use --yes"), (["--yes", address(4)], "is not a member of the cluster"),
                           (["--yes", address(1)], "this host's own address"), (["--yes", "dh 2"], "is not an IP address")):
            with self.subTest(argv=argv):
                done = self.dhetcd("remove", *argv)
                self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
                self.assertIn(says, done.stdout + done.stderr)
        self.assert_unchanged(before, list_before)


class Replace(LabCase):
    """A new node in the place of a member, a client writing all the time. What etcd allows while a member is dead depends on
    its version."""

    lab_options = {"hosts": 5, "members": 3, "etcd_version": "3.5.30"}

    def replace(self, old, new, *options, expect=SUCCEEDED):
        with self.lab.writer() as writer:
            done = self.dhetcd("replace", "--yes", *options, address(old), address(new), timeout=240)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        writer.check(expect_writes=20)
        return done.stdout + done.stderr

    def addresses(self):
        return {m["address"] for m in json.loads(self.dhetcd("--json=short", "cluster").stdout)["members"]}

    def assert_replaced(self, old, *nodes):
        self.assertEqual(self.addresses(), {address(n) for n in nodes})
        self.assert_voters(len(nodes))
        for node in nodes:
            config = self.lab.read(f"dh{node}", "/etc/etcd/dh/latest/config.yaml")
            cluster = next(line for line in config.splitlines() if line.startswith("initial-cluster:"))
            self.assertEqual([address(n) in cluster for n in (*nodes, old)], [True] * len(nodes) + [False])
        self.assertEqual(self.lab.exec(f"dh{old}", ["systemctl", "is-enabled", "dh-etcd"], check=False).stdout, "disabled\n")
        self.assert_nothing_left()

    def test_1_alive(self):
        """What the plan shows is what comes; in the end the cluster is as large as before."""
        plan = json.loads(self.dhetcd("--json=short", "plan", "replace", address(3), address(4)).stdout)
        self.assertEqual(plan["members_after"], 3)
        steps = [s["step"] for s in plan["steps"]]
        self.assertLess(steps.index("promote"), steps.index("remove-member"))
        self.assertIn(f"dhetcd replace --move-data-aside {address(3)} {address(4)}",
                      self.dhetcd("plan", "--move-data-aside", "replace", address(3), address(4)).stdout)
        self.replace(3, 4)
        self.assert_replaced(3, 1, 2, 4)

    def test_2_dead(self):
        """Its host is off; when it comes back, its etcd is stopped."""
        self.lab.cut_power("dh2")
        self.assertIn("is dead", self.replace(2, 5))
        self.lab.boot("dh2")
        self.assertEqual(self.dhetcd("recover", "--all").returncode, SUCCEEDED)
        self.wait("its etcd is off", lambda: self.lab.exec(
            "dh2", ["systemctl", "is-enabled", "dh-etcd"], check=False).stdout == "disabled\n", 60)
        self.assert_replaced(2, 1, 4, 5)

    def test_3_same_address(self):
        """The host was installed anew."""
        self.lab.exec("dh4", ["systemctl", "disable", "--now", "dh-etcd"], check=False)
        self.lab.exec("dh4", ["sh", "-c", "rm -rf /etc/etcd/dh/* /var/lib/etcd/dh/* /etc/systemd/system/dh-etcd.service*"
                                          " && systemctl daemon-reload"])
        # dh2 and dh3 have left the cluster, and no job names them: their clients get the new CA from the installer.
        self.clients_work = False
        former = {host: state for host, state in states(self.lab).items() if host in ("dh2", "dh3")}
        self.assertIn("Run the installer", self.replace(4, 4))
        self.lab.check_clients("dh1", "dh4", "dh5")
        for host in ("dh2", "dh3"):
            self.lab.exec(host, ["systemctl", "start", "dhetcd-recover.service"])
            self.assertEqual(states(self.lab)[host], former[host])
        self.assertEqual(self.addresses(), {address(n) for n in (1, 4, 5)})
        self.assert_voters(3)
        self.assert_nothing_left()
        self.assertEqual(self.dhetcd("replace", "--yes", address(4), address(4)).returncode, SUCCEEDED)  # nothing to do

    def test_4_dead_and_no_new_one(self):
        """The one way in which not all is as before: what is dead is not added again, and that is said."""
        before = states(self.lab)
        self.lab.cut_power("dh5")
        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "fail")
        try:
            said = self.replace(5, 3, "--move-data-aside", expect=REFUSED)
        finally:
            self.lab.fix("dh3", "enable_dh_etcd_systemd")
        self.lab.check_clients("dh1", "dh4")
        self.assertIn("but no new one was added", said)
        self.assertEqual(self.addresses(), {address(1), address(4)})
        self.lab.boot("dh5")
        after = states(self.lab)
        self.assertEqual({h: after[h] for h in ("dh1", "dh3", "dh4")}, {h: before[h] for h in ("dh1", "dh3", "dh4")})

    def test_5_refused(self):
        list_before = members(self.lab)
        for old, new, says in (("10.128.1.98", "10.128.1.99", "is not a member of the cluster"),
                               (address(1), address(3), "this host's own address"), ("dh 2", address(3), "is not an IP address")):
            with self.subTest(old=old):
                done = self.dhetcd("replace", "--yes", old, new)
                self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
                self.assertIn(says, done.stdout + done.stderr)
        self.assertEqual(members(self.lab), list_before)


class ReplaceEtcd34(Replace):
    lab_options = {**Replace.lab_options, "etcd_version": "3.4.23"}


class RemoveTakenOver(LabCase):
    """The job's own host is gone for good: another one ends it, by what the member list says."""

    seconds = 40
    lab_options = {"hosts": 4, "members": 4, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def take_over(self, point, expect, state):
        self.wait_at(point)
        self.lab.exec("dh1", ["dhetcd", "remove", "--yes", "--no-block", address(4)])
        job = self.newest_job()["job"]
        self.wait("the job has come to that point", self.is_reached)
        self.lab.cut_power("dh1")
        self.disarm()
        done = self.dhetcd("recover", "--takeover", job, host="dh2")
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        self.lab.boot("dh1")
        self.wait("dh1 has ended the job", lambda: self.job(job)["state"] == state, 90)
        self.assert_nothing_left()

    def test_1_before_it_has_left(self):
        before, list_before = states(self.lab), members(self.lab)
        self.take_over("run.remove-member.before-intent", ROLLED_BACK, "rolled-back")
        self.assert_unchanged(before, list_before)

    def test_2_after_it_has_left(self):
        self.take_over("forward.remove-stop.before-intent", SUCCEEDED, "succeeded")
        self.assert_voters(3)
        for host in ("dh1", "dh2", "dh3"):
            self.assertNotIn(address(4), self.lab.read(host, "/etc/etcd/dh/latest/config.yaml"))
        self.assertEqual(self.lab.exec("dh4", ["systemctl", "is-enabled", "dh-etcd"], check=False).stdout, "disabled\n")


class TwoDead(LabCase):
    seconds = 90
    lab_options = {"hosts": 6, "members": 5, "keys": 100, "switches": {"ca": "same"}}

    def test_the_advice_leads_out(self):
        for host in ("dh4", "dh5"):
            self.lab.cut_power(host)
        done = self.dhetcd("replace", "--yes", address(5), address(6))
        said = done.stdout + done.stderr
        self.assertEqual(done.returncode, REFUSED, said)
        self.assertIn(f"remove it first: dhetcd remove {address(4)}", said)
        self.assertNotIn(f"dhetcd replace {address(4)}", said)
        for command in (("remove", "--yes", address(4)), ("replace", "--yes", address(5), address(6))):
            done = self.dhetcd(*command)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(len(members(self.lab)), 4)


class ReplaceDead(LabCase):
    """A dead member is not removed before its time, nor by a job that is taken over."""

    seconds = 50
    lab_options = {"hosts": 6, "members": 5, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def replace_until(self, point, old, new):
        self.addCleanup(self.disarm)
        self.wait_at(point)
        self.assertEqual(self.dhetcd("--no-block", "replace", "--yes", address(old), address(new)).returncode, 0)
        self.wait(f"{point} is reached", self.is_reached)
        return self.newest_job()["job"]

    def test_1_it_was_only_off_for_a_while(self):
        before, list_before = states(self.lab), members(self.lab)
        self.lab.exec("dh5", ["systemctl", "stop", "dh-etcd"])
        job = self.replace_until("run.unpack.after-intent", 5, 6)
        plan = self.dhetcd("plan", "replace", address(5), address(6))
        self.assertEqual(plan.returncode, BUSY, plan.stdout + plan.stderr)
        self.lab.exec("dh5", ["systemctl", "start", "dh-etcd"])
        self.lab.wait_healthy(5)
        self.disarm()
        done = self.dhetcd("watch", job)
        self.assertEqual(done.returncode, ROLLED_BACK, done.stdout + done.stderr)
        self.assertIn(f"{address(5)} was dead, but is running again", self.job(job)["text"])
        self.assert_unchanged(before, list_before)

    def test_2_alive_but_not_for_this_host(self):
        """A firewall keeps its clients' port from the job's host: it is a healthy voter all the same."""
        before = members(self.lab)
        with self.firewall("dh5"):
            done = self.dhetcd("replace", "--yes", address(5), address(6))
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertIn("is not healthy", done.stdout + done.stderr)
        self.assertEqual(members(self.lab), before)

    def test_3_taken_over_at_the_same_address(self):
        """The dead member has the new node's address, and is not taken for it."""
        self.lab.exec("dh5", ["systemctl", "disable", "--now", "dh-etcd"])
        self.lab.exec("dh5", ["sh", "-c", "rm -rf /etc/etcd/dh/* /var/lib/etcd/dh/* /etc/systemd/system/dh-etcd.service*"
                                          " && systemctl daemon-reload"])
        before, list_before = states(self.lab), members(self.lab)
        job = self.replace_until("run.unpack.after-intent", 5, 5)
        self.lab.cut_power("dh1")
        self.disarm()
        done = self.dhetcd("recover", "--takeover", job, host="dh2")
        self.assertEqual(done.returncode, ROLLED_BACK, done.stdout + done.stderr)
        self.lab.boot("dh1")
        self.wait("dh1 has ended the job", lambda: self.job(job)["state"] == "rolled-back", 120)
        self.assert_unchanged(before, list_before)


class RemoveOnOddHosts(SequenceCase):
    seconds = 30
    lab_options = {**SequenceCase.lab_options, "hosts": 4}

    def test_a_broken_package_stays(self):
        self.lab.exec("dh2", ["truncate", "--size=100", PACKAGE])
        broken = self.lab.host("dh2").path(PACKAGE).read_bytes()
        self.said("remove", "--yes", address(3))
        self.assert_voters(2)
        self.assertIn(f"{PACKAGE} still names the former members", self.lab.journal("dh2", "-p", "warning"))
        self.assertEqual(self.lab.host("dh2").path(PACKAGE).read_bytes(), broken)
        self.lab.check_packages("dh1")

    def test_a_leader_that_cannot_be_asked_to_hand_over(self):
        odd.leader_expired(odd.Scene(self.lab, self.lab.hosts[:3], self.lab.host("dh3")))
        self.assertRegex(self.said("remove", "--yes", address(3), expect=ROLLED_BACK),
                         f"{address(3)} stays the leader.*systemctl stop dh-etcd")
        self.assertEqual(len(members(self.lab)), 3)

        self.lab.exec("dh3", ["systemctl", "stop", "dh-etcd"])
        self.put("dh1", "under another leader")
        self.said("remove", "--yes", address(3))
        self.assert_voters(2)

    def test_only_a_host_outside_the_cluster_has_a_key(self):
        by_hand.install_clients(self.lab, "dh1", "dh4")
        warning = "After this job no member can log in"
        self.assertNotIn(warning, self.said("plan", "remove", address(3), host="dh4"))
        for host in ("dh1", "dh2"):
            self.lab.exec(host, ["rm", KEY])
        self.assertIn(warning, self.said("remove", "--yes", address(3), host="dh4"))
        self.assert_voters(2)
