# SPDX-License-Identifier: LGPL-2.1-or-later
"""A member's machine is reverted to an image from before an addition."""

import json

from dhlab import by_hand
from fixtures.history_case import BUILD, CTL, SequenceCase
from support import REFUSED, ROLLED_BACK, At, address

ADDED = ("dh2", "dh3")
NODES = (address(2), address(3))


class RevertCase(SequenceCase):
    lab_options = {"hosts": 3, "members": 1, **BUILD}

    def begin_history(self):
        """A host is only offered a history that has an entry or a member that it knows."""
        self.do("defrag", "--yes", "--force")

    def grow_and_revert(self, keep_data=False):
        image = by_hand.take_image(self.lab, "dh1")
        self.do("add", *NODES)
        self.put("dh1", "precious")
        by_hand.revert(self.lab, "dh1", image, keep_data)
        self.on("dh1")


class Reverted(RevertCase):
    def refused_as_split(self, *argv):
        said = " ".join(self.said(*argv, expect=REFUSED).split())
        self.assertIn("gone back to a state from before", said)
        self.assertNotIn("systemctl stop", said)
        self.assertNotIn("--move-data-aside", said)

    def test_the_doctor_gives_up_the_reverted_side_first(self):
        self.grow_and_revert()
        self.put("dh1", "old")
        for host in ("dh1", "dh2"):
            first, second = [f for f in self.findings("cluster-split", host) if f.get("subject") == "side"]
            self.assertEqual((first["host"], second["host"]), (address(1), address(2)))
            self.assertIn("gone back", first["evidence"])
            self.assertEqual(first["where"], address(2) if host == "dh1" else None)

        self.do("abandon", "--yes", address(1), host="dh2")
        self.wait_retired("dh1")
        self.do("remove", "--yes", address(1), host="dh2")
        self.do("add", address(1), host="dh2")
        self.assertEqual(self.get("dh1"), "precious")

    def test_only_abandon_gives_up_the_later_writes(self):
        self.begin_history()
        self.grow_and_revert()
        self.put("dh1", "old")
        self.said("recover", "--all", host="dh2")
        self.wait_split("dh1", "dh2")
        self.assertEqual(len(self.history()), 1)
        self.refused_as_split("plan", "add", *NODES)
        self.refused_as_split("add", *NODES)
        for host in ADDED:
            self.lab.exec(host, ["systemctl", "disable", "--now", "dh-etcd"])
        self.refused_as_split("add", "--move-data-aside", *NODES)
        self.refused_as_split("add", "--move-data-aside", address(3))

        self.do("abandon", "--yes", address(2))
        self.do("add", "--move-data-aside", *NODES)
        self.assertEqual(self.get("dh3"), "old")


class SameAuthority(RevertCase):
    lab_options = {**RevertCase.lab_options, "switches": {"ca": "same"}}

    def test_a_member_that_has_kept_its_data_is_no_side(self):
        self.begin_history()
        self.grow_and_revert(keep_data=True)
        self.put("dh1", "later")
        self.assertEqual(self.findings("cluster-split", "dh2"), [])
        self.said("recover", "--all", host="dh2")
        self.wait("dh1 has the history", lambda: self.history() == self.history("dh2"))

    def test_members_that_the_cluster_has_forgotten_keep_their_data(self):
        """They were added by hand, so no history shows the split."""
        image = by_hand.take_image(self.lab, "dh1")
        by_hand.add_by_page(self.lab, "dh1", *ADDED)
        self.put("dh1", "precious")
        by_hand.stop_etcd(self.lab, *ADDED)
        by_hand.revert(self.lab, "dh1", image)
        self.on("dh1")
        self.lab.exec("dh3", ["rm", "-r", "/etc/etcd/dh"])

        self.assertNotIn("--move-data-aside", self.said("add", *NODES, expect=REFUSED))
        self.said("add", "--move-data-aside", address(3), expect=REFUSED)
        advised = json.loads(self.dhetcd("show", "--json=short", self.newest_job()["job"]).stdout)["next"][0]
        self.assertIn("REVISION", by_hand.sh(self.lab, "dh3", advised["command"]))

        by_hand.sh(self.lab, "dh3", "mv /var/lib/etcd/dh/* /root")
        self.said("plan", address(3))

    def remove_third_by_hand(self):
        self.do("add", *NODES)
        member = next(m for m in self.lab.members()["members"] if m["name"] == "etcd-3")
        self.lab.exec("dh3", ["systemctl", "disable", "--now", "dh-etcd"])
        self.wait("it is removed", lambda: not self.lab.exec(
            "dh1", [CTL, "member", "remove", f"{int(member['ID']):x}"], check=False).returncode)

    def test_a_member_that_was_removed_by_hand_is_added_again(self):
        self.remove_third_by_hand()
        self.assertIn("--move-data-aside", self.said("add", address(3), expect=REFUSED))
        self.do("add", "--move-data-aside", address(3))
        self.assert_voters(3)

    def test_the_node_itself_refuses(self):
        """It learns of a split after the preflight."""
        self.remove_third_by_hand()
        state = self.lab.host("dh3").path("/var/lib/dhetcd/history-state.json")
        split = At(self, "run.unpack.after-intent",
                   lambda: state.write_text(json.dumps({**self.state("dh3"), "rivals": ["10.128.1.90"]})))
        said = self.said("add", "--move-data-aside", address(3), expect=ROLLED_BACK)
        split.done()
        self.assertIn("one side of a split", " ".join(said.split()))
        self.assertEqual(len(list(self.lab.host("dh3").path("/var/lib/etcd/dh").iterdir())), 1)
