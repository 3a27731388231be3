# SPDX-License-Identifier: LGPL-2.1-or-later
"""One lab for many cells: before each, the hosts get their saved disks back."""

import json

from dhlab import Lab
from dhlab.host import Host
from dhlab.provision import cluster_cnf
from matrix.bench import OPTIONS, copy

MEMBERS = 3
INSTALLER = "/opt/deephaven/installer"


class Stage(Lab):
    """Three members, a spare host, and a backup."""

    def __init__(self, name: str, client_auth: str, etcd: str | None) -> None:
        super().__init__(name=name, hosts=MEMBERS + 1, members=MEMBERS, keys=30, replace=True, meson_options=OPTIONS,
                         switches={"ca": "same", "client_auth": client_auth}, etcd_version=etcd, thrifty=True)
        self.backup = ""

    def prepare(self) -> None:
        self.up()
        self.all(lambda h: h.write("/etc/dhetcd/dhetcd.conf.d/quick.conf", "[recover]\nBudgetSec=45\n"))
        self.write("dh1", f"{INSTALLER}/cluster.cnf", cluster_cnf(self.hosts[:MEMBERS]))
        self.backup = json.loads(self.exec("dh1", ["dhetcd", "backup", "--json=short"], timeout=300).stdout)["job"]
        self.all(Host.cut_power)
        self.all(lambda h: copy(h.upper, h.dir / "saved"))

    def reset(self, with_spare: bool) -> None:
        def boot(host: Host) -> None:
            if host.number <= MEMBERS or with_spare:
                copy(host.dir / "saved", host.upper)
                host.start()
                host.wait_booted()
                # Each attempt to reach a host that is off would take three seconds.
                host.exec("ip ntable change name arp_cache dev host0 retrans 50".split())

        self.all(Host.cut_power)
        self.proven_logins.clear()
        self.all(boot)
