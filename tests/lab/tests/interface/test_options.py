# SPDX-License-Identifier: LGPL-2.1-or-later
"""Every verb runs with every option that it accepts. Other tests check the effects of the options."""

import json
import sys
import time

from dhlab.provision import cluster_cnf
from fixtures import option_tour
from support import CONF, STUCK, SUCCEEDED, LabCase, address, members

CNF = "/opt/deephaven/installer/cluster.cnf"


class EveryOption(LabCase):
    seconds = 420
    lab_options = {"hosts": 4, "members": 1, "keys": 20, "switches": {"ca": "same"}}
    clients_work = False

    def sh(self, script, host="dh1"):
        return self.lab.exec(host, ["sh", "-ec", script]).stdout.strip()

    def test_every_option_runs_with_every_verb(self):
        self.write_cnf()
        self.catch_mail("dh1")
        self.sh(f"cp {CNF} /root/cluster.cnf; cp /etc/dhetcd/ssh/id_ed25519 /root/.ssh/")
        words = {"later": self.sh("date -d +2hours +%R"),
                 "fingerprint": self.sh("ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub", "dh2").split()[1]}
        for command in option_tour.commands():
            if command.before:
                getattr(self, command.before)()
            argv = command.line.format(**words, **self.job_ids()).split()
            began = time.monotonic()
            done = self.dhetcd(*argv)
            if "--json=short" in argv and argv[0] not in ("help", "report") and done.stdout:
                json.loads(done.stdout)
            if "--no-block" in argv and done.returncode == SUCCEEDED:
                done = self.dhetcd("watch", self.newest_job()["job"])
            print(f"{time.monotonic() - began:5.1f} s, exit {done.returncode}: {' '.join(argv)}", file=sys.stderr)
            with self.subTest(command.line):
                self.assertEqual(done.returncode, command.expect, (done.stdout + done.stderr)[-2000:])

    def job_ids(self):
        jobs = sorted(map(json.loads, self.job_files("dh1")), key=lambda job: job["queued_usec"])
        return {name: job["job"] for job in jobs for name in ("job", job["kind"])}

    def write_cnf(self):
        urls = {url for _, _, peer_urls, _ in members(self.lab) for url in peer_urls}
        self.lab.write("dh1", CNF, cluster_cnf([h for h in self.lab.hosts if f"https://{h.address}:2380" in urls]))

    def forget_host_key(self):
        self.sh("sed -i /^dh2,/d /etc/ssh/ssh_known_hosts")

    def spoil_config(self):
        self.sh(r"sed -i 's/^\(initial-cluster-state:\).*/\1 existing/' /etc/etcd/dh/latest/config.yaml")

    def use_new_ca(self):
        self.lab.set_switch(None, ca="new")

    def lose_host_during_job(self):
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=2\n[ssh]\nConnectTimeoutSec=3\n")
        self.hold_recovery_timer("dh1")
        self.lab.break_script("dh4", "enable_dh_etcd_systemd", "hang")
        self.sh(f"dhetcd add --move-data-aside --no-block {address(4)}")
        self.wait("the script hangs", lambda: self.script_hangs("dh4"))
        self.lab.cut_power("dh3")
        self.dhetcd("cancel", self.newest_job()["job"])
        self.assertEqual(self.dhetcd("watch", self.newest_job()["job"]).returncode, STUCK)

    def lose_quorum(self):
        self.lab.etcdctl("dh1", "member", "add", "lost", f"--peer-urls=https://{address(3)}:2380")
