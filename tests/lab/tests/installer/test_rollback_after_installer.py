# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd rollback of a job whose own installer run has written the client files again."""

from fixtures.site import NEW, SiteCase
from support import REFUSED, members

CLIENTS = "/etc/sysconfig/deephaven/etcd/client"
REMOVALS = f"dhetcd remove {NEW[0]} && dhetcd remove {NEW[1]}"


class RollbackAfterInstaller(SiteCase):
    seconds = 120
    lab_options = {"site": True, "keys": 30, "switches": {"ca": "same", "installer_clients": "rewrites"}}

    def test_rewritten_files_have_not_changed(self):
        job = self.grow()["job"]

        self.typed(f"for f in {CLIENTS}/*/endpoints; do chmod u+x $f; done", "dh2")
        said = self.said("rollback", "--yes", job, expect=REFUSED)
        self.assertRegex(said, r"nodes were added: (\S+ differs in its mode; ){3}and more")
        self.assertLess(said.index(REMOVALS), said.index("--force"))
        self.typed(f"chmod u-x {CLIENTS}/*/endpoints", "dh2")

        self.said("rollback", "--yes", job)
        self.assertEqual(len(members(self.lab)), 1)
        self.assertEqual(self.lab.missing_processes(), [])

    def test_running_deephaven_keeps_its_client_directories(self):
        self.lab.dh_monit("dh3", "down", "--block")
        self.typed(f"rm -r {CLIENTS}/*", "dh3")
        job = self.grow()["job"]
        self.lab.wait_processes()

        for options in ((), ("--force",)):
            said = self.said("rollback", "--yes", *options, job, expect=REFUSED)
            self.assertIn(f"Deephaven is running on {NEW[1]}", said)
            self.assertNotIn(f"running on {NEW[0]}", said)
            self.assertIn(REMOVALS, said)
            self.assertNotIn("--force", said)

        self.lab.dh_monit("dh3", "down", "--block")
        self.clients_work = False
        self.said("rollback", "--yes", job)
        self.assertEqual(len(members(self.lab)), 1)
