# SPDX-License-Identifier: LGPL-2.1-or-later
"""Additions without the lab's own settings. README.md lists those settings."""

import json

from support import SUCCEEDED, RealHostCase, address

CLIENTS = "/etc/sysconfig/deephaven/etcd/client"
DIRECTORIES_MAX = 64
RESTORE_DEFAULTS = """
rm /etc/systemd/journald.conf.d/10-lab.conf /etc/ssh/sshd_config.d/10-lab.conf
echo 'session optional pam_motd.so motd=/run/motd.dynamic' >>/etc/pam.d/sshd
ssh-keygen -A
systemctl restart systemd-journald ssh
for timer in apt-daily apt-daily-upgrade dpkg-db-backup; do
    systemctl unmask $timer.timer
    systemctl start $timer.timer
done
sed -i 's/^CURVE=.*/CURVE=(-newkey rsa:2048)/' /usr/illumon/latest/install/etcd/certificates.sh
rm -f /run/dhetcd/in-line
"""


class DefaultSettings(RealHostCase):
    seconds = 240
    lab_options = {"site": True, "hosts": 3, "thrifty": False}

    def test_grow(self):
        self.lab.all(lambda host: host.exec(["sh", "-ec", RESTORE_DEFAULTS]))
        self.lab.pace_monit(cycle=30, timeout=30)

        done = self.dhetcd("grow", "--installer-dir=/opt/deephaven/installer", address(2), address(3), timeout=900)
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assert_voters(3)
        self.assertFalse(self.lab.missing_processes())
        self.check_writes()


class ManyLogins(RealHostCase):
    seconds = 200
    lab_options = {"hosts": 3, "keys": 100, "thrifty": False, "switches": {"root_client": "all"}}

    def add_client_directories(self) -> None:
        """Fills every host up to the limit. Half of the new directories have an owner of their own."""
        count = DIRECTORIES_MAX - len(list(self.lab.host("dh1").path(CLIENTS).glob("*/endpoints")))
        for n in range(1, count + 1):
            self.lab.etcdctl("dh1", "user", "add", f"user{n}:password{n}")
        self.lab.all(lambda host: host.exec(["bash", "-ec", f"""cd {CLIENTS}
            for n in $(seq {count}); do
                cp -a schema user$n; echo user$n >user$n/user; echo password$n >user$n/password
                ((n % 2)) || chown -R $((20000 + n)) user$n
            done"""], timeout=120))

    def test_most_client_directories_and_one_core(self):
        self.add_client_directories()
        self.lab.write("dh1", "/etc/systemd/system/dh-etcd.service.d/core.conf", "[Service]\nCPUAffinity=0\n")
        self.lab.exec("dh1", ["sh", "-ec", "systemctl daemon-reload; systemctl restart dh-etcd"], timeout=90)

        self.clients_work = False  # The lab's own check would log in for all directories at once.
        self.add(address(2), address(3), timeout=900)
        self.assert_voters(3)
        self.check_writes()

        self.lab.exec("dh3", ["sh", "-c", f"echo wrong >{CLIENTS}/user9/password"])
        findings = json.loads(self.dhetcd("doctor", "--json=short").stdout)
        self.assertEqual([(f["id"], f["host"]) for f in findings if f["id"] in ("client-broken", "not-checked")],
                         [("client-broken", address(3))], findings)
