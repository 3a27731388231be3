# SPDX-License-Identifier: LGPL-2.1-or-later
"""No split is forgotten, and no side in use is stopped on an old decision."""

from dhlab import by_hand
from fixtures.history_case import BUILD, HISTORY, KEY, QUICK, SequenceCase
from support import CONF, REFUSED, STOP_DAEMON, At, address

OLD = ("dh2", "dh3")
CONFIG = "/etc/etcd/dh/latest/config.yaml"
DROP_IN = "/run/systemd/system/dh-etcd.service.d/test.conf"
MACHINE = "var/lib/dhetcd var/lib/etcd etc/etcd etc/sysconfig/deephaven etc/systemd/system"


class SplitCase(SequenceCase):
    def abandon_fails(self, node: str, host: str = "dh1") -> str:
        said = self.said("abandon", "--yes", node, expect=1, host=host)
        self.assertEqual(self.newest_job(host)["state"], "failed")
        return " ".join(said.split())


class Splits(SplitCase):
    def test_each_side_abandons_the_other(self):
        self.split()
        self.off(*OLD)
        self.do("abandon", "--yes", address(2))
        self.off("dh1")
        self.on(*OLD)
        self.put("dh2", "in use")
        self.do("abandon", "--yes", address(1), host="dh2")
        self.wait("the split has ended here", lambda: not self.state("dh2").get("rivals"))

        self.on("dh1")
        self.wait_split("dh1", "dh2")
        self.assertEqual([self.unit(host) for host in OLD], [["active", "enabled"]] * 2)
        self.off("dh1")
        self.said("recover", "--all", host="dh2")
        self.assertTrue(self.findings("cluster-split", "dh2"))
        self.do("abandon", "--yes", address(1), host="dh2")
        self.on("dh1")
        self.wait_retired("dh1")
        self.assertEqual(self.get("dh1"), "in use")

    def test_a_hanging_member_of_the_side_that_stays_is_restarted(self):
        self.split()
        self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])
        self.lab.exec("dh3", ["systemctl", "kill", "--signal=STOP", "dh-etcd"])
        self.assertNotIn("does not serve", self.said("abandon", "--yes", address(1), host="dh2"))
        self.assertEqual(self.get("dh3"), "precious")

    def test_the_job_fails_if_all_members_that_stay_hang(self):
        self.split()
        for host in OLD:
            self.lab.exec(host, ["systemctl", "kill", "--signal=STOP", "dh-etcd"])
        self.assertIn("no member of that cluster answers", self.abandon_fails(address(1)))
        for host in OLD:
            self.lab.exec(host, ["systemctl", "kill", "--signal=CONT", "dh-etcd"])

    def test_a_hanging_member_that_is_slow_to_stop_is_awaited(self):
        """The start of the other member times out before this one is back."""
        self.split()
        self.lab.write("dh2", CONF, QUICK.replace("StepTimeoutSec=40", "StepTimeoutSec=120"))
        for host, setting in (("dh2", "TimeoutStartSec=45"), ("dh3", "ExecStop=sleep 45")):
            self.lab.write(host, DROP_IN, f"[Service]\n{setting}\n")
            self.lab.exec(host, ["systemctl", "daemon-reload"])
        self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])
        self.lab.exec("dh3", ["systemctl", "kill", "--signal=STOP", "dh-etcd"])
        self.do("abandon", "--yes", address(1), host="dh2")
        self.assertEqual([self.unit(host) for host in OLD], [["active", "enabled"]] * 2)
        self.assertEqual(self.get("dh3"), "precious")
        self.lab.write("dh3", DROP_IN, "")
        self.lab.exec("dh3", ["systemctl", "daemon-reload"])

    def test_a_hanging_member_that_cannot_be_restarted_is_reported(self):
        self.split()
        self.lab.write("dh3", DROP_IN, "[Unit]\nRefuseManualStop=yes\n")
        self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])
        self.lab.exec("dh3", ["sh", "-ec", "systemctl daemon-reload; systemctl kill --signal=STOP dh-etcd"])
        said = self.abandon_fails(address(1), host="dh2")
        self.lab.exec("dh3", ["systemctl", "kill", "--signal=CONT", "dh-etcd"])
        self.assertIn(f"does not serve: {address(3)}: restart failed", said)

    def test_a_host_that_is_installed_anew_meanwhile_is_named(self):
        self.split()
        anew = At(self, "run.abandon-decide.after-intent", lambda: self.lab.exec(
            "dh3", ["sh", "-ec", "cd /etc/etcd/dh; cp -a latest/ c0ffee123; ln -sfn $PWD/c0ffee123 latest"]))
        said = " ".join(self.said("abandon", "--yes", address(2)).split())
        anew.done()
        self.assertIn(f"{address(3)} is left as it is", said)
        self.assertNotIn(f"{address(2)} is left as it is", said)
        self.wait_retired("dh2")
        self.assertEqual(self.unit("dh3"), ["active", "enabled"])

    def test_a_side_with_unreadable_configurations_stays(self):
        self.restore_alone()
        self.off("dh1")
        self.on(*OLD)
        self.put("dh2", "precious")
        self.wait("dh2 has noticed", lambda: self.state("dh2").get("served_without"))
        for host in OLD:
            by_hand.sh(self.lab, host, f"cp {CONFIG} /root; echo '[' >>{CONFIG}")

        by_hand.boot(self.lab, "dh1")
        by_hand.fire_recover_timer(self.lab, "dh1", *OLD)
        self.assertEqual([self.unit(host) for host in OLD], [["active", "enabled"]] * 2)

        for host in OLD:
            by_hand.sh(self.lab, host, f"cat /root/config.yaml >{CONFIG}")
        by_hand.fire_recover_timer(self.lab, "dh1", *OLD)
        self.wait_split("dh1", *OLD)
        # The client directory still lists both sides, so ask this member alone.
        self.assertEqual(self.lab.etcdctl("dh2", "get", "--print-value-only", "/k").stdout.strip(), "precious")

    def test_no_job_spans_both_sides(self):
        self.split()
        self.lab.exec("dh2", ["sh", "-c", "chown root /var/lib/etcd/dh/*/member/snap/db"])
        self.assertIn("both sides", self.said("doctor", "--fix", expect=REFUSED, host="dh2"))
        self.assertEqual(self.history("dh2"), [])
        self.do("abandon", "--yes", address(1), host="dh2")
        self.wait_retired("dh1")

    def test_a_side_serves_while_no_host_can_log_in(self):
        key = self.lab.read("dh1", KEY)
        backup = self.do("backup")
        for host in self.lab.hosts:
            host.exec(["sh", "-c", "rm -f /etc/dhetcd/ssh/id_* /root/.ssh/id_*; sync"])
        self.off(*OLD)
        self.do("restore", "--yes", "--others-are-off", backup)
        self.on(*OLD)

        def has_noticed():
            self.lab.exec("dh2", ["sh", "-c", "systemctl start dhetcd-recover.service; sleep 10"])  # as its timer does
            return address(1) in self.state("dh2").get("served_without", [])

        self.wait("dh2 has noticed", has_noticed)
        self.off(*OLD)
        self.lab.write("dh1", KEY, key, 0o600)
        self.on(*OLD)
        self.said("recover", "--all")
        self.wait_split("dh1", "dh2")
        self.assertEqual(self.unit("dh2")[1], "enabled")

    def test_retired_hosts_are_reverted_to_a_snapshot(self):
        self.dhetcd("doctor")  # dhetcdd makes its folder on every host
        for host in OLD:
            self.lab.exec(host, ["sh", "-ec", f"{STOP_DAEMON} dh-etcd; tar -C / -cSf /root/machine.tar {MACHINE}; "
                                              "sync; systemctl start dh-etcd"])
        self.restore_alone()
        self.on(*OLD)
        self.wait_retired(*OLD)
        self.wait("dh1 has heard of them", lambda: len(self.state("dh1").get("heard", [])) == 2)
        self.do("renew", "--yes", "--first-phase")
        self.assertEqual(self.history()[-1]["missed"], [])
        self.put("dh1", "current")

        for host in OLD:
            self.lab.exec(host, ["sh", "-ec", f"{STOP_DAEMON} dhetcd-recover.timer dhetcd-history; cd /; "
                                              f"rm -rf {MACHINE}; tar -xf /root/machine.tar; sync"])
        self.off(*OLD)
        self.on(*OLD)
        self.wait_split("dh1", *OLD)  # their order is spent
        self.assertEqual([self.unit(host)[1] for host in OLD], ["enabled"] * 2)
        self.do("abandon", "--yes", address(2))
        self.wait_retired(*OLD)
        self.assertEqual(self.get("dh2"), "current")


class SplitOfFive(SplitCase):
    seconds = 120
    lab_options = {"hosts": 5, "members": 5, **BUILD}

    def test_members_that_serve_behind_a_firewall_are_not_restarted(self):
        serving, old = ("dh1", "dh3", "dh4"), ("dh1", "dh2", "dh3", "dh4")
        self.split("dh5", old)

        def invocations():
            return [self.lab.exec(host, ["systemctl", "show", "-p", "InvocationID", "dh-etcd"]).stdout
                    for host in serving]

        self.lab.exec("dh2", ["sh", "-ec", "systemctl stop dh-etcd; chown root /var/lib/etcd/dh/*/member/snap/db"])
        before = invocations()
        with self.firewall("dh1"), self.firewall("dh3"), self.firewall("dh4"):
            self.assertIn("does not serve", self.abandon_fails(address(5)))
        self.assertEqual(invocations(), before)
        self.assertEqual(self.get("dh3"), "precious")


class RestoreWithoutEntry(SequenceCase):
    """As after a restore by hand."""

    def restore_and_forget(self, entries):
        self.restore_alone()
        self.put("dh1", "restored")
        self.lab.exec("dh1", ["sh", "-ec", f"systemctl stop dhetcd-history; sed -i {entries + 1}q {HISTORY}"])

    def test_the_doctor_shows_the_sides(self):
        self.restore_and_forget(0)
        self.on(*OLD)
        self.put("dh2", "old")
        sides = [f["host"] for f in self.findings("cluster-split", "dh2") if "dhetcd abandon" in f["command"]]
        self.assertCountEqual(sides, [address(1), address(2)])
        self.assertEqual(self.findings("cluster-id-mismatch", "dh2"), [])
        self.assertNotIn("still lists", self.said("abandon", "--yes", address(2)))
        self.wait_retired(*OLD)
        self.assertEqual(self.get("dh3"), "restored")

    def test_the_next_job_adopts_it(self):
        self.do("defrag", "--yes", "--force")
        self.restore_and_forget(1)
        self.do("renew", "--yes", "--first-phase")
        self.assertEqual([change["kind"] for change in self.history()], ["defrag", "adoption", "renew"])
        self.assertEqual(self.history()[-1]["missed"], [])
        self.on(*OLD)
        self.wait_split("dh1", *OLD)  # an adoption gives no order
        self.do("abandon", "--yes", address(2))
        self.wait_retired(*OLD)
        self.assertEqual(self.get("dh3"), "restored")

    def test_a_rescue_keeps_the_ids(self):
        """The members do not reach each other, as after a new CA, so etcd makes none of them exit."""
        self.off(*OLD)
        self.do("rescue", "--yes-i-lose-quorum")
        self.lab.exec("dh1", ["sh", "-ec", f"systemctl stop dhetcd-history; sed -i 1q {HISTORY}; "
                              "sed -i '/^listen-peer-urls/s/2380/2381/' /etc/etcd/dh/latest/config.yaml; "
                              "systemctl restart dh-etcd"])
        self.on(*OLD)
        self.put("dh2", "old")
        self.put("dh1", "rescued")
        sides = [f["host"] for f in self.findings("cluster-split", "dh2") if "dhetcd abandon" in f["command"]]
        self.assertCountEqual(sides, [address(1), address(2)])
        self.do("abandon", "--yes", address(2), host="dh2")
        self.wait_retired(*OLD)
        self.assertEqual(self.get("dh3"), "rescued")
