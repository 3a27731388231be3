# SPDX-License-Identifier: LGPL-2.1-or-later
"""The advice for a data directory that cannot be written depends on what has made it read-only."""

import json

from support import REFUSED, STOP_DAEMON, SUCCEEDED, LabCase, address

EDIT_SANDBOX = "systemctl edit dhetcdd"


class ReadOnlyData(LabCase):
    lab_options = {"hosts": 2, "members": 1, "keys": 10, "switches": {"ca": "same"}}

    def advice_after(self, script, expect=REFUSED):
        self.lab.exec("dh2", ["sh", "-ec", f"{STOP_DAEMON}; {script}"])
        done = self.dhetcd("plan", "--json=short", address(2))
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        problem = json.loads(done.stdout).get("problem") or {}
        return [hint.get("command") for hint in problem.get("hints", [])]

    def test_disk_or_sandbox(self):
        disk = self.advice_after("mkdir -p /var/lib/etcd; mount --bind -o ro /var/lib/etcd /var/lib/etcd")
        self.assertEqual(len(disk), 1)
        self.assertNotIn(EDIT_SANDBOX, disk)

        move = "umount /var/lib/etcd; rm -rf /var/lib/etcd/dh; mkdir /srv/etcd; ln -s /srv/etcd /var/lib/etcd/dh"
        self.assertEqual(self.advice_after(move), [EDIT_SANDBOX])

        drop_in = "/etc/systemd/system/dhetcdd.service.d/data.conf"
        self.lab.write("dh2", drop_in, "[Service]\nReadWritePaths=/srv/etcd\n")
        self.advice_after("systemctl daemon-reload", expect=SUCCEEDED)
        self.assertEqual(self.advice_after("mount --bind -o ro /srv/etcd /srv/etcd"), disk)
