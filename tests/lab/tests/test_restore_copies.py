# SPDX-License-Identifier: LGPL-2.1-or-later
"""A restore sends a nightly backup only to the members that have no intact copy."""

import os
import unittest

from support import CONF
from test_restore import KEY, RestoreCase

from dhlab.client import Client


class RestoreFromCopies(RestoreCase):
    seconds = 70
    lab_options = {"hosts": 3, "members": 3, "keys": 10}

    def received_bytes(self, host: str) -> int:
        return int(self.lab.exec(host, ["awk", "/host0:/ { print $2 }", "/proc/net/dev"]).stdout)

    def restore_and_list_receivers(self, backup: str) -> list[str]:
        size = self.lab.host("dh1").path(f"/var/lib/dhetcd/backups/{backup}/etcd.snapshot").stat().st_size
        self.lab.etcdctl("dh1", "put", KEY, "changed")
        before = {host: self.received_bytes(host) for host in ("dh2", "dh3")}
        self.restore(backup)
        self.assert_restored(3)
        return [host for host, count in before.items() if self.received_bytes(host) - count >= size]

    def test_intact_damaged_and_missing_copies(self):
        client = Client(self.lab)
        for number in range(160):
            client.put(f"/large/{number}", os.urandom(25_000).hex(), timeout=30)
        client.close()
        self.lab.exec("dh3", ["mkdir", "-m", "700", "/srv/backups"])
        self.lab.write("dh3", CONF, "[backup]\nDirectory=/srv/backups\n")
        self.run_dhetcd("backup", "--nightly")
        backup = self.newest_job()["job"]
        self.assertEqual(self.restore_and_list_receivers(backup), [])

        self.lab.exec("dh2", ["dd", "if=/dev/urandom", f"of=/var/lib/dhetcd/backups/{backup}/etcd.snapshot",
                              "seek=4000", "count=1", "conv=notrunc"])
        self.lab.exec("dh3", ["rm", "-r", f"/srv/backups/{backup}"])
        self.assertEqual(self.restore_and_list_receivers(backup), ["dh2", "dh3"])


if __name__ == "__main__":
    unittest.main()
