# SPDX-License-Identifier: LGPL-2.1-or-later
"""Outside a job a host changes only under an order, once, and says so. Copies and strangers are left alone."""

import re

from dhlab import by_hand
from fixtures.history_case import BUILD, ENDPOINTS, HISTORY, HistoryCase, SequenceCase
from support import REFUSED, STUCK, At, address

ALL = ("dh1", "dh2", "dh3")
SERVING = ["active", "enabled"]
INSTALL = "/usr/illumon/latest/install"
CONFIG = "/etc/etcd/dh/latest/config.yaml"


class Told(HistoryCase):
    def warnings(self, host):
        return self.lab.journal(host, "-q", "-o", "cat", "-p", "warning", "-u", "dhetcd-history")

    def wait_told(self, host, words):
        """Returns the warnings, once the journal and a mail have the words."""
        self.wait(f"{host} tells", lambda: words in self.warnings(host) and words in self.mailed(host))
        by_hand.settle(self.lab, host)
        return self.warnings(host)

    def wait_until_heard(self, host="dh1"):
        by_hand.fire_recover_timer(self.lab, host)
        self.wait(f"{host} waits for nobody", self.lab.host(host).path("/run/dhetcd/in-line").exists)


class Orders(Told, SequenceCase):
    lab_options = {"hosts": 3, "members": 3, "switches": {"ca": "same"}, **BUILD}

    def test_an_order_is_told_and_carried_out_once(self):
        self.catch_mail("dh3")
        member = by_hand.listed(self.lab, "dh1")["dh3"]["ID"]
        self.off("dh3")
        plan = " ".join(self.said("plan", "remove", address(3)).split())
        self.assertIn(f"returns with the data of member {member:x} of cluster", plan)
        job = self.do("remove", "--yes", address(3))
        self.on("dh3")
        self.wait_retired("dh3")
        told = self.wait_told("dh3", f"ordered by job {job} (remove, requested by root on {address(1)})")
        self.wait_until_heard()

        for command in re.findall(r"run on [0-9.]+: (.*)", told):
            self.lab.exec("dh3", ["sh", "-ec", command])
        self.assertIn(address(3), self.lab.read("dh3", ENDPOINTS))
        by_hand.lose_records(self.lab, "dh3")
        by_hand.reboot(self.lab, "dh3")
        self.assertEqual(self.unit("dh3")[1], "enabled")
        self.assertFalse(list(self.lab.host("dh3").path("/var/lib/etcd/dh").glob("*.remove-stop*")))
        commands = [finding["command"] for finding in self.findings("former-member", "dh3")]
        self.assertIn("systemctl disable --now dh-etcd.service", commands)

    def test_silence_is_no_confirmation(self):
        """The survivor has rebooted without a quorum, so its rescue learns no member's ID."""
        self.off(*ALL)
        by_hand.boot(self.lab, "dh1")
        self.do("rescue", "--yes-i-lose-quorum")
        by_hand.stop_etcd(self.lab, "dh1")
        by_hand.boot(self.lab, "dh2")
        self.assertEqual(self.unit("dh2")[1], "enabled")
        self.assertEqual(self.history("dh2"), [])

        self.lab.exec("dh1", ["sh", "-ec", "systemctl start dh-etcd; dhetcd recover --all"])
        self.wait_retired("dh2")

    def test_a_restore_by_hand_brings_the_first_ids_back(self):
        snapshot = by_hand.save_snapshot(self.lab, "dh1")
        self.lab.exec("dh3", ["systemctl", "mask", "dhetcd-history", "dhetcdd"])
        self.off("dh3")
        self.do("remove", "--yes", address(3))
        self.lab.exec("dh1", ["systemctl", "mask", "--now", "dhetcd-history"])
        self.on("dh3")
        by_hand.restore(self.lab, ALL, snapshot, vendor_token=True)
        by_hand.stop_etcd(self.lab, *ALL)
        for host in ("dh1", "dh3"):
            self.lab.exec(host, ["systemctl", "unmask", "dhetcd-history", "dhetcdd"])
        by_hand.reboot(self.lab, "dh3")
        by_hand.reboot(self.lab, "dh1", "dh2")
        self.wait_until_heard()
        by_hand.wait_serving(self.lab, *ALL)
        self.assertEqual(self.findings("cluster-split"), [])

    def test_a_hung_member_is_no_second_cluster(self):
        self.lab.exec("dh3", ["systemctl", "kill", "--signal=STOP", "dh-etcd"])
        self.lab.exec("dh3", ["systemctl", "stop", "ssh"])
        self.put("dh1", "precious")
        self.do("remove", "--yes", address(3))
        self.lab.exec("dh3", ["sh", "-ec", "systemctl start ssh; dhetcd recover --all"])
        self.wait_retired("dh3")
        self.assertNotIn("is split", self.lab.journal("dh1", "-t", "dhetcdd"))

    def test_the_waiting_for_a_lost_host_is_ended(self):
        self.off("dh3")
        self.assertIn("is not known", self.said("abandon", "--yes", address(3), expect=REFUSED))
        self.do("restore", "--yes", self.do("backup"))
        self.assertIn(f"no longer waits for {address(3)}", self.said("abandon", "--yes", address(3)))
        for host in ("dh1", "dh2"):
            self.wait_until_heard(host)

        self.on("dh3")
        self.wait_split("dh1", "dh3")
        self.assertEqual(self.unit("dh3")[1], "enabled")


class Handover(SequenceCase):
    """dh2 is left out, and when it returns, the cluster has no member that dh2 knows."""

    seconds = 120
    lab_options = {"hosts": 3, "members": 2, "switches": {"ca": "same"}, **BUILD}

    def test_a_node_is_rescued_while_it_is_added(self):
        backup = self.do("backup")
        self.off("dh2")
        self.do("restore", "--yes", "--others-are-off", backup)

        cut = At(self, "run.promote.before-commit", lambda: self.off("dh1"))
        job = self.do("add", "--no-block", address(3))
        cut.join(300)
        cut.done()
        self.hold_recovery_timer("dh3")
        self.said("recover", "--takeover", job, expect=STUCK, host="dh3")
        self.do("rescue", "--yes-i-lose-quorum", job, host="dh3")
        self.on("dh2")
        self.wait_retired("dh2")


class StayingMember(Told, SequenceCase):
    lab_options = {"hosts": 5, "members": 5, **BUILD}

    def test_it_gets_the_members_and_says_so(self):
        self.catch_mail("dh4")
        self.off("dh4")
        job = self.do("remove", "--yes", address(5))
        self.on("dh4")
        undo = re.search("previous files back, run on [0-9.]+: (.*)", self.wait_told("dh4", f"ordered by job {job}"))[1]
        for path in (CONFIG, ENDPOINTS):
            self.assertNotIn(address(5), self.lab.read("dh4", path))

        self.lab.exec("dh4", ["sh", "-ec", f"echo '# later' >>{CONFIG}"])
        self.assertIn("config.yaml was changed since", self.lab.exec("dh4", undo.split()).stdout)
        self.assertIn(address(5), self.lab.read("dh4", ENDPOINTS))
        self.assertIn("# later", self.lab.read("dh4", CONFIG))
        self.assertIn("has no changes", self.lab.exec("dh4", undo.split(), check=False).stderr)

        # The clients of a former member are the installer's business.
        before = self.lab.read("dh5", ENDPOINTS)
        self.do("remove", "--yes", address(4))
        by_hand.reboot(self.lab, "dh5")
        self.assertEqual(self.lab.read("dh5", ENDPOINTS), before)


class Copies(Told, SequenceCase):
    lab_options = {"hosts": 4, "members": 3, **BUILD}

    def assert_apart(self, copy, members):
        """Each cluster runs a job, and all hosts boot. Neither cluster notices the other."""
        endpoints = {host: self.lab.read(host, ENDPOINTS) for host in (copy, *members)}
        self.put(copy, "copy")
        self.put("dh1", "original")
        self.assertIn("begins its own", self.said("defrag", "--yes", "--force", host=copy))
        self.do("defrag", "--yes", "--force")
        by_hand.reboot(self.lab, copy, *members)
        by_hand.wait_serving(self.lab, copy, *members)

        self.assertEqual((self.get(copy), self.get("dh1")), ("copy", "original"))
        self.assertEqual([change["members"] for change in self.history(copy)], [[self.lab.host(copy).address]])
        for host, before in endpoints.items():
            self.assertEqual(self.lab.read(host, ENDPOINTS), before)
            self.assertEqual((self.warnings(host), self.findings("cluster-split", host)), ("", []))

    def test_a_copy_at_another_address(self):
        self.do("defrag", "--yes", "--force")
        by_hand.copy(self.lab, "dh1", "dh4", f"{by_hand.VENDOR_FILES} var/lib/dhetcd")
        for job in (["defrag", "--yes", "--force"], ["backup", "--nightly"]):
            self.assertIn("copy of that machine", self.said(*job, expect=REFUSED, host="dh4"))

        by_hand.clone(self.lab, "dh1", "dh4")
        self.assertIn("either side", self.said("abandon", "--yes", address(1), expect=REFUSED, host="dh4"))
        self.assert_apart("dh4", ALL)

    def test_a_copy_at_the_address_of_a_lost_member(self):
        backup = self.do("backup")
        by_hand.wipe(self.lab, "dh3")
        self.off("dh3")
        self.do("restore", "--yes", backup)
        self.on("dh3")
        by_hand.clone(self.lab, "dh1", "dh3")
        self.assert_apart("dh3", ("dh1", "dh2"))

    def test_a_copy_is_added_by_hand(self):
        """It brings the history of the cluster that it was on its own, which is longer than the members'."""
        by_hand.clone(self.lab, "dh1", "dh4")
        for _ in range(2):
            self.do("defrag", "--yes", "--force", host="dh4")
        jobs = [self.do("defrag", "--yes", "--force")]
        by_hand.add_by_docs(self.lab, "dh1", "dh4")
        self.put("dh1", "original")

        jobs.append(self.do("defrag", "--yes", "--force"))
        for host in ("dh1", "dh4"):
            self.assertEqual([change["job"] for change in self.history(host) if change["kind"] == "defrag"], jobs)
        self.assert_voters(4)
        self.assertEqual((self.get("dh4"), self.findings("cluster-split")), ("original", []))

    def test_a_copy_gets_the_data_by_a_restore(self):
        """As dhetcd-history(7) describes it."""
        self.put("dh1", "exported")
        self.do("defrag", "--yes", "--force")
        by_hand.copy(self.lab, "dh1", "dh4", f"{by_hand.VENDOR_FILES} var/lib/dhetcd")
        by_hand.sh(self.lab, "dh4", f"""
            {INSTALL}/etcd/config_generator.sh --self-signed --servers {address(4)} --root-user-dhadmin
            cd /etc/sysconfig/deephaven/etcd
            {INSTALL}/config_packager.sh etcd unpackage-server 1
            {INSTALL}/config_packager.sh etcd unpackage-client
            {by_hand.ENABLE}""")
        self.said("backup", "--export=/root/export.tar")
        by_hand.copy(self.lab, "dh1", "dh4", "root/export.tar")
        history = self.lab.read("dh1", HISTORY)
        self.do("restore", "--yes", "/root/export.tar", host="dh4")
        self.assertEqual(self.get("dh4"), "exported")
        self.assertEqual((self.history("dh4")[-1]["left"], self.lab.read("dh1", HISTORY)), ([], history))
        self.assertEqual([self.unit(host) for host in ALL], [SERVING] * 3)
