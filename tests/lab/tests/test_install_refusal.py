# SPDX-License-Identifier: LGPL-2.1-or-later
"""The verb "install" is refused if its cluster.cnf certainly does not list the members, and only then."""

import itertools
import unittest

from support import REFUSED, WARNING, address
from test_install import CNF, INSTALLED, cnf
from test_vendor_night import NEW, SiteCase
from test_whole_night import AT, NightCase

CHECK_WARNING = "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa1"
INSTALLER_OUTPUT = "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a38"


class Refusals:
    def assert_refused(self) -> list[str]:
        """Runs "dhetcd install", and returns the commands that it suggests."""
        before = self.lab.installer_runs(), self.lab.processes()
        job = self.ends("install", AT, expect=REFUSED)
        self.assertEqual((job["state"], self.lab.installer_runs(), self.lab.processes()), ("refused", *before))
        return [step["command"] for step in job["next"]]

    def run_and_count_warnings(self, *options: str) -> int:
        """Runs "dhetcd install", which has to start the installer. Counts the warnings that precede its output."""
        runs = self.lab.installer_runs()
        self.dhetcd("install", AT, "--no-ssh-check", *options)
        self.assertEqual(self.lab.installer_runs(), runs + 1)
        entries = itertools.takewhile(lambda e: e.get("MESSAGE_ID") != INSTALLER_OUTPUT,
                                      self.journal(self.newest_job()["job"]))
        return sum((e.get("MESSAGE_ID"), int(e["PRIORITY"])) == (CHECK_WARNING, WARNING) for e in entries)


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


if __name__ == "__main__":
    unittest.main()
