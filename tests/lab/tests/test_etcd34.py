# SPDX-License-Identifier: LGPL-2.1-or-later
"""Faults before the promotion where the hosts are Debian 12: etcd 3.4.23, systemd 252."""

import unittest

from support import LabCase
from test_rollback import Faults, only


@only("test_04_generate_hangs", "test_06_trust_new_ca_and_the_quorum_is_lost", "test_07_add_learner_refused",
      "test_08_start_etcd_does_not_start", "test_09_never_in_sync", "test_10_stop_in_start", "test_10_worker_killed")
class RollbackEtcd34(Faults, LabCase):
    seconds, independent = 25, True
    lab_options = {"hosts": 4, "members": 3, "suite": "bookworm", "meson_options": ["-Dfailpoints=true"],
                   "switches": {"ca": "new"}}

    def setUp(self):
        self.assertIn("3.4.", self.lab.etcdctl("dh1", "version").stdout)


if __name__ == "__main__":
    unittest.main()
