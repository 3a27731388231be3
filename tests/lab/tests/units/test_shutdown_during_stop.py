# SPDX-License-Identifier: LGPL-2.1-or-later
"""A unit whose stop is waiting for a slow rollback does not delay a shutdown, whichever bus daemon the host has."""

from dhlab import extras
from fixtures.installer import NightCase
from fixtures.site import NEW
from fixtures.units import Units
from support import members, states

UNIT = f"dhetcd-add@{NEW[0]}"
SHUTDOWN_SECONDS = 150  # The worker's current call to the unreachable node has to time out.


class WithDbusDaemon(Units, NightCase):
    seconds = 110
    lab_options = {"hosts": 2, "members": 1, "keys": 20, "switches": {"ca": "same"}}
    bus = "dbus.service"

    def test_host_shuts_down(self):
        self.assertEqual(self.systemctl("show", "--value", "-p", "Id", "dbus").stdout.strip(), self.bus)
        before = states(self.lab), members(self.lab)
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "hang")
        self.start(NEW[0], options=["--no-block"])
        self.wait("the new node's script hangs", lambda: self.script_hangs("dh2"), 240)
        self.lab.cut_link("dh2")
        self.systemctl("stop", "--no-block", UNIT)
        self.wait("the stop is recorded", lambda: self.newest_job()["cancel"], 30)
        self.assertEqual(self.systemctl("is-active", UNIT).stdout.strip(), "deactivating")

        self.systemctl("--no-block", "poweroff")
        self.wait("the host has shut down", lambda: not self.lab.host("dh1").init_pid(), SHUTDOWN_SECONDS)

        self.lab.fix_link("dh2")
        self.lab.boot("dh1")
        self.assertEqual(self.ended()["state"], "rolled-back")
        self.lab.fix("dh2")
        self.assert_unchanged(*before)


class WithDbusBroker(WithDbusDaemon):
    bus = "dbus-broker.service"

    def setUp(self) -> None:
        super().setUp()
        extras.install(self.lab.host("dh1"), "dbus-broker")
        self.lab.cut_power("dh1")
        self.lab.boot("dh1")
        self.wait("etcd serves again", lambda: self.dhetcd("cluster").returncode == 0)
