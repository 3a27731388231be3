# SPDX-License-Identifier: LGPL-2.1-or-later
"""Members read a large database into the page cache before they hash it. tests/bench/hash measures the effect."""

import json
import re

from dhlab import by_hand, grpc
from dhlab.client import Client
from support import LabCase, address


class LargeComparison(LabCase):
    seconds = 30
    lab_options = {"hosts": 3, "members": 3, "keys": 10}

    def reads(self, host):
        """Returns how often the member has read its database without blocking writes."""
        context = grpc.tls_context()
        context.set_alpn_protocols(["http/1.1"])
        with context.wrap_socket(self.lab.net.connect(host.address, 2379, 10)) as connection:
            connection.sendall(b"GET /metrics HTTP/1.0\r\n\r\n")
            metrics = connection.makefile("rb").read()
        return int(re.search(rb"\netcd_mvcc_hash_duration_seconds_count (\d+)", metrics)[1])

    def differing(self):
        findings = json.loads(self.dhetcd("doctor", "--json=short").stdout)
        return [finding["host"] for finding in findings if finding["id"] == "data-differs"]

    def test_the_database_is_read_first_and_a_different_value_is_found(self):
        self.assertEqual(self.differing(), [])
        self.assertEqual([self.reads(host) for host in self.lab.hosts], [0, 0, 0])

        client = Client(self.lab)
        self.addCleanup(client.close)
        for number in range(400):
            client.put(f"/large/{number}", "x" * 50_000, timeout=20)
        client.put("/large/last", "GOODVALUE")
        self.lab.etcdctl("dh1", "get", "/large/last", endpoints=f"https://{address(3)}:2379")  # dh3 has applied it.
        by_hand.sh(self.lab, "dh3", "systemctl stop dh-etcd; "
                   "LC_ALL=C sed -i s/GOODVALUE/ROTTEN_IT/g /var/lib/etcd/dh/*/member/snap/db; systemctl start dh-etcd")
        self.lab.wait_healthy(3)

        self.assertEqual(self.differing(), [address(3)])
        self.assertGreater(min(self.reads(host) for host in self.lab.hosts), 0)
