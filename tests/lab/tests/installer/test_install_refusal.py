# SPDX-License-Identifier: LGPL-2.1-or-later
"""The verb "install" is refused if its cluster.cnf certainly does not list the members, and only then."""

from fixtures.install_refusals import Refusals
from fixtures.installer import AT, NightCase
from fixtures.installer_files import CNF, INSTALLED, cnf
from fixtures.site import NEW, SiteCase
from support import address


class OnSite(Refusals, SiteCase):
    seconds = 150

    def test_new_nodes_and_outdated_copy(self):
        original = self.lab.read("dh1", CNF)
        self.said("cnf", "add", AT, *NEW)
        _, grow = self.assert_refused()
        self.typed(grow)
        self.assert_voters(3)
        self.lab.wait_processes()

        self.lab.exec("dh1", ["tee", CNF], input=original)
        self.typed(*self.assert_refused())
        self.assertEqual(self.judge(self.ends("install", AT)).down, set())


class Addresses(Refusals, NightCase):
    seconds = 60
    lab_options = {"hosts": 3, "members": 2, "keys": 30, "switches": {"monit": "unit"}}

    def name_second_node(self, name: str) -> None:
        for path in (CNF, INSTALLED):
            self.lab.write("dh1", path, cnf(2).replace("dh2", name))

    def test_other_host_in_place_of_a_member(self):
        self.name_second_node("dh3")
        self.assert_refused()
        self.assertEqual(self.run_and_count_warnings("--expect=success"), 1)

    def test_learner_that_the_file_lacks(self):
        self.name_second_node("dh2")
        self.add_foreign_learner()
        self.assertEqual(self.run_and_count_warnings(), 1)
        self.assertEqual(self.newest_job()["state"], "succeeded")

    def test_management_address_and_unknown_facts(self):
        """The lab's installer compares addresses, so only the start of its run is checked."""
        for number in (1, 2):
            self.typed(f"ip address add 10.128.2.{148 + number}/24 dev host0", f"dh{number}")
        self.typed("echo '10.128.2.150 dh2-management' >>/etc/hosts")
        self.name_second_node("dh2-management")
        self.assertEqual(self.run_and_count_warnings(), 0)

        self.typed("systemctl mask --now dhetcdd", "dh2")
        self.assertEqual(self.run_and_count_warnings(), 1)

        self.name_second_node("no-such-host")
        self.assertEqual(self.run_and_count_warnings(), 2)  # The installer also needs the name itself.

        self.name_second_node(address(3))
        self.typed("echo wrong >/etc/sysconfig/deephaven/etcd/client/root/password")
        self.clients_work = False
        self.assertEqual(self.run_and_count_warnings(), 1)
