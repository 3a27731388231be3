# SPDX-License-Identifier: LGPL-2.1-or-later
"""Nodes as people name them: host names, any spelling of an address, and a member's name or ID."""

from support import REFUSED, SUCCEEDED, LabCase, address, prepare_operators


class Names(LabCase):
    seconds = 20
    lab_options = {"hosts": 3, "members": 1, "switches": {"ca": "same"}}

    def plan(self, *words, expect=SUCCEEDED):
        done = self.dhetcd("plan", *words)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_1_new_nodes(self):
        self.lab.exec("dh1", ["tee", "-a", "/etc/hosts"],
                      input=f"{address(3)} query-2.example.test\n{address(2)} both\n{address(3)} both\n")
        self.assertIn(f"DH2 is {address(2)}.", self.plan("DH2"))
        self.assertIn(f"dhetcd add {address(2)}", self.plan(f"::FFFF:{address(2)}"))
        for word, why in (("both", f"is ambiguous: it resolves to {address(2)}, {address(3)}"),
                          ("nowhere.test", "cannot be resolved"), ("localhost", "only to a loopback"),
                          ("176161174", "not a valid IP address or host name"), ("10.128.1.0150", "not an IP address"),
                          ("dh1", "this host's own address")):
            self.assertIn(why, self.plan(word, expect=REFUSED))
        self.assertIn("named twice", self.plan("dh2", address(2), expect=REFUSED))

    def test_2_schedule(self):
        self.assertEqual(self.dhetcd("schedule", "dh2", "--on", "2099-01-01 02:00").returncode, SUCCEEDED)
        self.assertIn(address(2), self.dhetcd("schedule").stdout)
        self.assertEqual(self.dhetcd("unschedule", "dh2").returncode, SUCCEEDED)

    def test_3_units_of_an_operator(self):
        """Both units make one job, in the order in which they were named."""
        prepare_operators(self.lab)
        done = self.as_user("alice", "systemctl", "start", "dhetcd-add@query-2.example.test", "dhetcd-add@dh2")
        self.assertEqual(done.returncode, SUCCEEDED, done.stderr)
        self.assertEqual(self.newest_job()["nodes"], [address(3), address(2)])
        self.assert_voters(3)

    def test_4_members(self):
        member = next(m for m in self.lab.members()["members"] if m["name"] == "etcd-2")
        for word in ("etcd-2", "dh3", member["id_hex"].upper(), str(member["ID"])):
            self.assertIn(f"dhetcd remove {address(3)}", self.plan("remove", word))
        self.assertIn("not the name or ID of a member", self.plan("remove", "etcd-7", expect=REFUSED))

        self.lab.exec("dh1", ["tee", "-a", "/etc/hosts"], input=f"{address(2)} etcd-2\n")
        self.assertIn("'etcd-2' is ambiguous", self.plan("remove", "etcd-2", expect=REFUSED))
        self.assertEqual(self.dhetcd("remove", "--yes", "etcd-3").returncode, SUCCEEDED)
        self.assertEqual({m["name"] for m in self.lab.members()["members"]}, {"etcd-1", "etcd-2"})
