# SPDX-License-Identifier: LGPL-2.1-or-later
"""Both ports are tested between a new node and all future members, before anything is changed."""

import json

from dhlab import by_hand
from support import REFUSED, LabCase, address

CLIENTS = "/etc/sysconfig/deephaven/etcd/client"


class PortsCase(LabCase):
    def block(self, host, *rules):
        chain = "type filter hook input priority 0;\n" + "".join(f"{rule} reject with tcp reset\n" for rule in rules)
        self.lab.exec(host, ["nft", "-f", "-"], input=f"table inet blocked {{ chain incoming {{ {chain} }}\n}}\n")
        self.addCleanup(self.lab.exec, host, ["nft", "delete", "table", "inet", "blocked"])

    def causes(self):
        shown = json.loads(self.dhetcd("show", "--json=short", self.newest_job()["job"]).stdout)
        self.assertEqual(shown["state"], "refused")
        return [cause["text"] for cause in shown["problem"]["reasons"]]


class BeforeTheInstaller(PortsCase):
    seconds = 50
    lab_options = {"site": True, "hosts": 3, "keys": 10}

    def test_one_refusal_lists_every_path(self):
        self.block("dh1", f"ip saddr {address(2)} tcp dport 2379")
        self.block("dh2", f"ip saddr {address(3)} tcp dport 2379")
        self.block("dh3", "iif != lo tcp dport { 2379, 2380 }")
        done = self.dhetcd("grow", "--installer-dir=/opt/deephaven/installer", address(2), address(3))
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertEqual(self.lab.installer_runs(), 0)

        def mentioned(cause):
            return [cause.count(word) for word in (address(1), address(2), address(3), "2379", "2380")]

        self.assertEqual(sorted(map(mentioned, self.causes())), [[0, 1, 1, 1, 0], [1, 1, 0, 1, 0], [2, 2, 1, 1, 2]])


class MemberWithoutClients(PortsCase):
    seconds = 50
    lab_options = {"hosts": 3, "members": 2, "keys": 10, "switches": {"ca": "same"}}

    def test_it_does_not_need_the_client_port(self):
        self.block("dh3", f"ip saddr {address(2)} tcp dport 2379")
        self.add(address(3), expect=REFUSED)
        by_hand.sh(self.lab, "dh2", f"mkdir /root/clients; mv {CLIENTS}/* /root/clients")
        self.add(address(3))
        self.assert_voters(3)
