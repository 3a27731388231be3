# SPDX-License-Identifier: LGPL-2.1-or-later
"""A self-signed certificate for each server works as well as one CA."""

import json

from fixtures.certificates import CLIENTS, GENERATOR, SSL, OwnLabCase, certificates
from support import REFUSED, address

PACKAGER = "/usr/illumon/latest/install/config_packager.sh"
NEW = (address(2), address(3))


class OwnCertificates(OwnLabCase):
    def own(self, name):
        return {certificate for host in self.lab.hosts for certificate in self.trusted(host.name, f"{SSL}/{name}.crt")}

    def insert(self, script, before, line):
        for host in self.lab.hosts:
            text = self.lab.read(host.name, script)
            self.assertEqual(text.count(before), 1)
            self.lab.exec(host.name, ["tee", script], input=text.replace(before, f"{line}\n{before}"))

    def test_own_certificate_is_no_trust_list(self):
        """The package has no file with the name of the trusted-ca-file, so only the content tells which one it is."""
        self.up(3, 1, tls="self-signed")
        self.insert(GENERATOR, "# The keys stay on this host",
                    'for ssl in "$top"/server/*/ssl; do mv "$ssl/ca.crt" "$ssl/peers.pem"; done')
        self.insert(PACKAGER, "    link=$id\n", 'mv "$to/ssl/peers.pem" "$to/ssl/ca.crt"')

        self.job_succeeds("add", *NEW)
        self.lab.check_clients(complete=True)
        for host in self.lab.hosts:
            for name in ("server", "peer"):
                self.assertEqual(len(self.trusted(host.name, f"{SSL}/{name}.crt")), 1, (host.name, name))

    def test_renewal_drops_what_the_addition_never_used(self):
        self.up(3, 1, tls="self-signed")
        self.job_succeeds("add", *NEW)
        self.assertGreater(self.trusted("dh2", f"{SSL}/ca.crt"), self.own("peer"))

        of_site = self.sh("dh2", "openssl req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=site | "
                                 f"tee -a {SSL}/ca.crt {CLIENTS}/schema/cacert")
        self.job_succeeds("renew", "--yes")
        for host in self.lab.hosts:
            kept = certificates(of_site) if host.name == "dh2" else set()
            self.assertEqual(self.trusted(host.name, f"{SSL}/ca.crt"), self.own("peer") | kept, host.name)
            self.assertEqual(self.trusted(host.name, f"{CLIENTS}/schema/cacert"), self.own("server") | kept, host.name)
        self.assert_all_work("dh1", "dh2", "dh3")

    def test_renewal_drops_the_certificate_of_a_removed_member(self):
        self.up(3, 3, tls="self-signed")
        self.job_succeeds("remove", "--yes", address(3))
        self.job_succeeds("renew", "--yes", "--first-phase")
        self.job_succeeds("renew", "--yes", "--continue")
        peers = self.trusted("dh1", f"{SSL}/peer.crt") | self.trusted("dh2", f"{SSL}/peer.crt")
        self.assertEqual([self.trusted(host, f"{SSL}/ca.crt") for host in ("dh1", "dh2")], [peers] * 2)

    def member_findings(self):
        found = json.loads(self.dhetcd("doctor", "--json=short").stdout)
        return {f["id"] for f in found if f["host"] == address(3)}, json.dumps(found)

    def test_member_whose_sshd_is_away(self):
        self.up(4, 3, tls="self-signed")
        self.sh("dh3", "systemctl stop ssh.service ssh.socket || systemctl stop ssh")

        ids, text = self.member_findings()
        self.assertEqual(ids, {"host-silent", "not-checked"})
        self.assertNotRegex(text, "dhetcd (remove|replace)")

        cluster = json.loads(self.dhetcd("cluster", "--json=short").stdout)
        self.assertEqual({m["address"]: m["health"] for m in cluster["members"]}[address(3)], "not checked")

        done = self.dhetcd("plan", address(4))
        self.assertEqual(done.returncode, REFUSED)
        self.assertNotRegex(done.stdout + done.stderr, "dhetcd (remove|replace)")

        self.sh("dh3", "systemctl stop dh-etcd")
        self.assertIn("voter-silent", self.member_findings()[0])
