# SPDX-License-Identifier: LGPL-2.1-or-later
"""A rehearsal for nodes that still lack etcd or Deephaven runs the generator and the packager, and harms no member."""

from fixtures.checks import RehearseCase
from fixtures.installer import AT, BARE
from support import REFUSED, ROLLED_BACK, SUCCEEDED, address

NEW = (address(2), address(3))
PACKAGER = "/usr/illumon/latest/install/config_packager.sh"
GENERATOR, SERVER, CLIENT = "config_generator", "config_packager.unpackage-server", "config_packager.unpackage-client"
SETTINGS = "/etc/dhetcd/dhetcd.conf.d/test.conf"
ISOLATED = "on copies and without systemd, monit or a network"


class UnreadyCase(RehearseCase):
    lab_options = {"site": True, "members": 1, "keys": 30}

    def said(self, expect=SUCCEEDED, options=(AT,)):
        return " ".join(self.rehearse(*NEW, expect=expect, options=options).split())

    def configure(self, text):
        self.sh("dh1", "mkdir -p /etc/dhetcd/dhetcd.conf.d")
        self.lab.write("dh1", SETTINGS, text)
        self.addCleanup(self.sh, "dh1", f"rm -f {SETTINGS}")

    def packager_also(self, lines):
        before = self.lab.read("dh1", PACKAGER)
        self.addCleanup(self.lab.write, "dh1", PACKAGER, before, 0o755)
        self.lab.write("dh1", PACKAGER, f"{before}{lines}\n", 0o755)

    def assert_break_is_found(self, script, mode):
        self.lab.break_script("dh1", script, mode)
        try:
            with self.subTest(script=script, mode=mode):
                self.assertIn("the addition would fail", self.said(ROLLED_BACK))
        finally:
            self.lab.fix("dh1")


class UnreadyNodes(UnreadyCase):
    seconds = 90

    def test_ca_is_known(self):
        said = self.said()
        for words in ("creates a new CA", "etcd: 1 restart", "partial rehearsal passed",
                      *(f"Not tested: the scripts, etcd and TLS on {node}" for node in NEW)):
            self.assertIn(words, said)

    def test_without_installer(self):
        self.assertRegex(self.said(REFUSED, options=()), "creates a new CA.*scripts passed.*has no etcd yet")
        self.packager_also("exit 3")
        said = self.said(REFUSED, options=())
        self.assertRegex(said, "Problem 2: .*config_packager.sh failed")
        self.assertNotIn("scripts passed", said)

    def test_one_node_is_ready(self):
        self.addCleanup(self.new_lab)
        self.lab.make_ready("dh3")
        self.packager_also("exit 3")
        said = self.said()
        self.assertIn(f"Not tested: the scripts, etcd and TLS on {NEW[0]}", said)
        self.assertNotIn(f"Not tested: the scripts, etcd and TLS on {NEW[1]}", said)
        self.assertIn('"partial":true', self.dhetcd("show", "--json=short", self.newest_job()["job"]).stdout)

        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "fail")
        self.assertIn("enable_dh_etcd_systemd.sh failed", self.said(ROLLED_BACK))


class BareNodes(UnreadyCase):
    seconds = 30
    lab_options = {"hosts": 3, "members": 1, "keys": 30, "switches": {"ca": "same", "client_auth": "cert"}}

    def test_scripts_run(self):
        self.clients_work = False
        for host in ("dh2", "dh3"):
            self.lab.exec(host, ["sh", "-c", BARE])
        self.assertRegex(self.said(), "has no Deephaven yet.*already trust.*no restart")
        self.assertRegex(self.said(REFUSED, options=()), "already trust.*scripts passed")
        self.assert_break_is_found(CLIENT, "stderr")


class BrokenScripts(UnreadyCase):
    seconds = 200

    def test_failures(self):
        for script in (GENERATOR, SERVER, CLIENT):
            for mode in ("fail", "stderr", "half", "half-fail"):
                if (script, mode) != (CLIENT, "stderr"):  # a query node has its clients, so the addition works too
                    self.assert_break_is_found(script, mode)

    def test_hangs(self):
        self.configure("[job]\nStepTimeoutSec=20\n")
        self.assert_break_is_found(SERVER, "hang")
        self.assert_break_is_found(CLIENT, "half-hang")


class PackagerOnMember(UnreadyCase):
    seconds = 90

    def test_member_is_out_of_reach(self):
        self.packager_also(f"""set +e
rm -rf /var/lib/etcd/dh/*
systemctl restart dh-etcd
pkill -x etcd
/usr/illumon/latest/bin/dh_monit stop all && exit 8
(: </dev/tcp/{address(1)}/2379) && exit 9
exit 0""")
        processes = self.lab.processes()
        with self.lab.writer() as writer:
            self.said()
            writer.check()
        self.assertEqual(self.lab.processes(), processes)
        self.sh("dh1", "test -s /var/lib/etcd/dh/*/member/snap/db")

    def test_failure_names_the_isolation(self):
        self.packager_also("systemctl restart dh-etcd")
        self.assertIn(ISOLATED, self.said(ROLLED_BACK))

    def test_question(self):
        self.packager_also('read -r -p "Overwrite the clients? " answer; [ "$answer" = yes ]')
        self.assertIn("Answer=", self.said(ROLLED_BACK))
        self.configure("[scripts]\nAnswer=Overwrite the clients? => yes\n")
        self.said()

    def test_writes_are_discarded(self):
        self.sh("dh1", "mkdir -p /srv/folder /srv/cache /var/log/deephaven/install; ln -sfn cache /srv/link; "
                       "echo old >/etc/site.conf")
        written = "/srv/folder/x /srv/link/x /var/lib/missing/x /var/log/deephaven/install/x /run/lock/x /dev/shm/x"
        self.packager_also(f"mkdir -p /var/lib/missing; sudo -n touch {written}; sed -i s/old/new/ /etc/site.conf")
        self.assertIn("WritePaths=/var/lib/missing", self.said(ROLLED_BACK))

        self.configure("[scripts]\nWritePaths=/srv/folder /var/lib/missing /etc/site.conf\nCopyPaths=/srv/link\n")
        self.said()
        self.assertEqual(self.sh("dh1", f"ls {written} 2>/dev/null || :; cat /etc/site.conf"), "old\n")
