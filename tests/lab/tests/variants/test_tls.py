# SPDX-License-Identifier: LGPL-2.1-or-later
"""Two kinds of trust, and the site's own client files: every shape of TLS works without a setting."""

import json
import os
import random

from dhlab import clients, run, switches
from fixtures.certificates import CLIENTS, GENERATOR, SSL, SYSCONFIG, OwnLabCase
from support import CONF, LAB, REFUSED, ROLLED_BACK, address, members, states


class Shapes(OwnLabCase):
    """A node is added by a generator that keeps its keys, another by one that makes new ones, and that one leaves."""

    def check(self, tls, restarts=(False, True), **more):
        self.up(3, 1, tls=tls, ca="same", **more)
        cacert = f"{CLIENTS}/schema/cacert"
        files = [cacert] if tls == "auto-tls" else [cacert, f"{SSL}/ca.crt"]
        for node, keys, restarted in zip((2, 3), ("same", "new"), restarts):
            self.lab.set_switch("dh1", ca=keys)
            started, before = self.etcd_started("dh1"), [self.lab.read("dh1", path) for path in files]
            self.add(address(node))
            self.assertEqual(self.etcd_started("dh1") != started, restarted, f"with ca={keys}")
            self.assert_all_work()
        self.assertEqual(self.lab.read("dh1", f"{CLIENTS}/schema/endpoints"),
                         "".join(f"https://{address(n)}:2379\n" for n in (1, 2, 3)))
        if tls in ("two-cas", "intermediate", "self-signed", "self-signed-leaf"):
            for host in ("dh1", "dh2", "dh3"):
                self.assertEqual(self.trusted(host, cacert) & self.trusted(host, f"{SSL}/ca.crt"), set(), host)

        self.assertNotIn("trust-missing", self.dhetcd("--json=short", "doctor").stdout)
        found = json.loads(self.job_succeeds("--json=short", "cluster", host="dh3"))
        self.assertEqual(sorted(m["role"] for m in found["members"]), ["follower", "follower", "leader"])
        self.job_succeeds("remove", "--yes", address(3), host="dh2")
        self.assert_all_work()
        self.assertEqual([self.lab.read("dh1", path) for path in files], before, "what only dh3 needed is dropped")
        self.assert_nothing_left()

    def test_one_ca(self):
        self.check("one-ca", client_links="shared")

    def test_two_cas(self):
        self.check("two-cas", client_auth="cert")

    def test_intermediate(self):
        self.check("intermediate")

    def test_self_signed(self):
        self.check("self-signed", restarts=(True, True))

    def test_self_signed_leaf(self):
        self.check("self-signed-leaf", restarts=(True, True))

    def test_one_cert(self):
        self.check("one-cert", restarts=(True, True))

    def test_auto_tls(self):
        self.check("auto-tls", restarts=(False, False))

    def test_no_key_ids(self):
        self.check("no-key-ids")


class SiteFiles(OwnLabCase):

    def test_endpoints_and_links(self):
        """Separator, order, names and links stay, on a member and on a new node that had clients before."""
        self.up(3, 2, root_client="all")
        one, two, three = (f"{address(n)}:2379" for n in (1, 2, 3))
        for host in ("dh1", "dh3"):
            self.sh(host, f"""cd {CLIENTS}
                printf 'https://{two}, https://{one}' >acl-ro/endpoints
                printf '{two}\\r\\n{one}\\r\\n' >acl-rw/endpoints
                install -d -o irisadmin ../shared /etc/site
                for f in endpoints cacert; do
                    install -o irisadmin -m 0644 schema/$f ../shared/$f
                    ln -sf ../../shared/$f schema/$f; chown -h irisadmin schema/$f
                    install -m 0644 schema-ro/$f /etc/site/$f; ln -sf /etc/site/$f schema-ro/$f
                done""")
        links = f"cd {CLIENTS}; stat -c '%U %N' schema*/endpoints schema*/cacert"
        were = self.sh("dh1", links)

        self.sh("dh1", f"""cd {CLIENTS}; cp -p datarouting-ro/endpoints /var/tmp
            ln -sf /var/tmp/endpoints datarouting-ro/endpoints; chown -h irisadmin datarouting-ro/endpoints""")
        self.assertIn(f"{CLIENTS}/datarouting-ro/endpoints points outside", self.add(address(3), expect=REFUSED))
        self.sh("dh1", f"mv /var/tmp/endpoints {CLIENTS}/datarouting-ro/endpoints")

        self.add(address(3))
        self.assert_all_work()
        for host in ("dh1", "dh3"):
            self.assertEqual(self.sh(host, links), were)
            self.assertEqual(self.lab.host(host).path(f"{CLIENTS}/acl-ro/endpoints").read_bytes().decode(),
                             f"https://{two}, https://{one}, https://{three}")
            self.assertEqual(self.lab.host(host).path(f"{CLIENTS}/acl-rw/endpoints").read_bytes().decode(),
                             f"{two}\r\n{one}\r\n{three}\r\n")

        self.sh("dh3", f"sed -i s/{address(2)}/dh2/ {CLIENTS}/acl-ro/endpoints")
        self.job_succeeds("remove", "--yes", address(2))
        self.assert_all_work()
        for host in ("dh1", "dh3"):
            self.assertEqual(self.sh(host, links), were)
            self.assertEqual(self.lab.read(host, f"{CLIENTS}/acl-ro/endpoints"), f"https://{one}, https://{three}")
            self.assertNotIn(address(2), self.sh(host, f"tar -xzOf {SYSCONFIG}/dh_etcd_config.tgz"))

    def test_what_cannot_work(self):
        """Each is rolled back with its cause before any member is restarted."""
        self.up(2, 1, tls="two-cas")
        before, listed, started = states(self.lab), members(self.lab), self.etcd_started("dh1")
        self.lab.set_switch("dh1", authority="new")
        self.assertIn(f"for {address(2)} is not valid for the name in {CLIENTS}/",
                      self.add(address(2), expect=ROLLED_BACK))
        self.lab.set_switch("dh1", authority="fixed", tls="auto-tls")
        self.assertIn("would refuse the new node", self.add(address(2), expect=ROLLED_BACK))
        self.assert_unchanged(before, listed)

        self.lab.set_switch("dh1", tls="two-cas", ca="same")
        self.sh("dh1", f"""cd {SYSCONFIG}; mv ca ca.away; cp -r ca.away ca; rm ca/client-ca.*
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=planted -keyout ca/client-ca.key -out ca/client-ca.crt
            chown -R irisadmin ca""")
        self.assertIn("that no member trusts", self.add(address(2), expect=ROLLED_BACK))
        self.assertEqual(self.etcd_started("dh1"), started)

    def test_generator_keeps_its_keys_elsewhere(self):
        """Only the client folders show the CA of the client port. It counts if it has signed a member's certificate."""
        self.up(2, 1, tls="two-cas", ca="same")
        cacert = f"{CLIENTS}/schema/cacert"
        self.sh("dh1", f"""mv {SYSCONFIG}/ca /etc/keys; cp -a /etc/keys /root/keys; cp {cacert} /root/cacert
            sed -i -e '/^install .* "$DH_CONFIG.ca/d' -e 's|$DH_CONFIG/ca|/etc/keys|' {GENERATOR}
            cd /etc/keys
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=other -keyout client-ca.key -out client-ca.crt
            cat client-ca.crt >>{cacert}""")
        self.assertIn("that no member trusts", self.add(address(2), expect=ROLLED_BACK))

        self.sh("dh1", f"cp /root/keys/* /etc/keys; cat /root/cacert >{cacert}")
        self.add(address(2))
        self.assert_all_work()

    def test_cacert_that_needs_no_edit(self):
        """A link to root's file refuses no job that keeps the CA. One to a file that its owner can change does."""
        self.up(2, 1, ca="same")
        cacert = f"{CLIENTS}/schema/cacert"
        self.sh("dh1", f"""install -D -o irisadmin -m 0644 {cacert} /etc/site/cacert
            ln -sf /etc/site/cacert {cacert}; chown -h irisadmin {cacert}""")
        self.assertIn(f"{cacert} points outside", self.add(address(2), expect=REFUSED))

        self.sh("dh1", "chown root /etc/site/cacert")
        before = self.lab.read("dh1", cacert)
        self.add(address(2))
        self.assert_all_work()
        self.assertEqual(self.sh("dh1", f"readlink {cacert}"), "/etc/site/cacert\n")
        self.assertEqual(self.lab.read("dh1", cacert), before)

    def test_company_ca(self):
        """The member's CA is only in the clients' folders, beside a certificate of their owner. Neither is passed on,
        until root names the CA. The job runs on a host without a member."""
        self.up(4, 1, tls="two-cas", root_client="all")
        cacert = f"{CLIENTS}/root/cacert"
        company = self.trusted("dh1", cacert)
        self.sh("dh4", f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=own -keyout /dev/null >>{cacert}")
        own = self.trusted("dh4", cacert) - company
        self.assertEqual(len(own), 1)
        self.lab.set_switch(None, tls="one-ca")
        for host in ("dh2", "dh3"):
            self.sh(host, f"rm -r {CLIENTS}")

        self.add(address(2), host="dh4")
        job = self.newest_job("dh4")["job"]
        self.assertIn("trust its certificate directly", str([line["MESSAGE"] for line in self.journal(job, "dh4")]))
        self.assert_all_work("dh1", "dh2", "dh4")
        self.assertLessEqual(self.trusted("dh1", f"{SSL}/server.crt"), self.trusted("dh2", cacert))
        for host, path in (("dh2", cacert), ("dh2", f"{SSL}/ca.crt"), ("dh1", f"{SSL}/ca.crt"),
                           ("dh4", f"/var/lib/dhetcd/jobs/{job}/trust.pem")):
            self.assertEqual(self.trusted(host, path) & (own | company), set(), f"{host}: {path}")

        self.lab.write("dh4", "/etc/dhetcd/company.pem", "\n".join(company) + "\n")
        self.lab.write("dh4", CONF, "[etcd]\nCAFile=/etc/dhetcd/company.pem\n")
        self.add(address(3), host="dh4")
        self.assert_all_work()
        self.assertEqual(self.trusted("dh3", cacert) & (own | company), company)

    def test_rescue(self):
        """The survivor's clients and package forget the lost member, and work with the next one."""
        self.up(3, 2, tls="self-signed-leaf")
        self.job_succeeds("backup")
        self.lab.cut_power("dh2")
        self.job_succeeds("rescue", "--yes-i-lose-quorum")
        self.assert_all_work("dh1")
        self.add(address(3))
        self.assert_all_work("dh1", "dh3")


class RunningTrust(OwnLabCase):
    def test_ca_in_the_file_only(self):
        """The generator's CA was added to the member's file by hand. Only a handshake tells if etcd has read it."""
        self.up(3, 1, ca="new")
        self.sh("dh1", f"""cp -p {SYSCONFIG}/dh_etcd_config.tgz /root
            {GENERATOR} --self-signed --servers {address(1)}
            cp -p /root/dh_etcd_config.tgz {SYSCONFIG}; cat {SYSCONFIG}/ca/ca.crt >>{SSL}/ca.crt""")
        self.lab.set_switch("dh1", ca="same")
        self.assertIn("a running member refuses", self.add(address(2)))
        self.job_succeeds("rollback", "--yes", self.newest_job()["job"])

        started = self.etcd_started("dh1")
        self.add(address(3))
        self.assertEqual(self.etcd_started("dh1"), started)


CONFIG = "/etc/etcd/dh/latest/config.yaml"
# What sites do by hand to their first member; none of it keeps a client from working.
ODDITIES = {
    "jwt": f"""openssl genrsa -out {SSL}/jwt.key 2048; openssl rsa -in {SSL}/jwt.key -pubout -out {SSL}/jwt.pub
        chown etcd {SSL}/jwt.*
        echo auth-token: jwt,pub-key={SSL}/jwt.pub,priv-key={SSL}/jwt.key,sign-method=RS256 >>{CONFIG}""",
    "tls-min-version": f"echo tls-min-version: TLS1.3 >>{CONFIG}",
    "not-strict": f"sed -i 's/^strict-reconfig-check:.*/strict-reconfig-check: false/' {CONFIG}",
    "no-last-newline": f"""for f in {CLIENTS}/*/endpoints; do t=$(cat $f); printf %s "$t" >$f; done""",
    "own-folder": f"cp -a {CLIENTS}/schema-ro {CLIENTS}/reports",
    "stray-files": f"mkdir {CLIENTS}/empty; echo note >{CLIENTS}/README",
    "second-ca": f"""openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=other -keyout /dev/null -out /root/other.crt
        for f in {CLIENTS}/schema/cacert*; do cat /root/other.crt >>$f; done""",
}


class Drawn(OwnLabCase):
    """A combination of all switches and oddities, drawn by $DHETCD_SEED, or else by the commit's seed."""

    seconds = 150
    FIXED = ("authority", "writes", "root_client")  # other values are refused, or need a setting
    NOT_FOR_THE_FIRST = ("data_dir", "generator_state")  # with some of their values the first member would not start

    def test_add_replace_remove(self):
        seed = int(os.environ.get("DHETCD_SEED") or run.run([str(LAB.parent / "seed")]).stdout)
        draw = random.Random(seed)
        chosen = {name: draw.choice(one[0]) for name, one in switches.SWITCHES.items() if name not in self.FIXED}
        chosen["script_owner"] = chosen["script_owner"].removesuffix("-untrusted")  # That owner is rightly refused.
        oddities = [name for name in ODDITIES if draw.random() < 0.5]
        print(f"seed {seed}: {chosen} {oddities}", flush=True)
        for_new_nodes = {name: chosen.pop(name) for name in self.NOT_FOR_THE_FIRST}
        self.up(5, 1, **chosen)
        self.lab.set_switch(None, **for_new_nodes)
        self.sh("dh1", "\n".join([*(ODDITIES[name] for name in oddities), "systemctl restart dh-etcd"]))
        self.lab.wait_healthy(1)
        old, gone = draw.sample((2, 3, 4), 2)
        left = [f"dh{n}" for n in (1, 2, 3, 4, 5) if n not in (old, gone)]

        for job in (["add", address(2), address(3), address(4)], ["replace", "--yes", address(old), address(5)],
                    ["remove", "--yes", address(gone)]):
            self.lab.set_switch(None, ca=draw.choice(("new", "same")))
            self.job_succeeds(*job)
        self.assert_all_work(*left)

        for off in left:
            self.lab.exec(off, ["systemctl", "stop", "dh-etcd"])
            for host in map(self.lab.host, left):
                folder = clients.read_folder(host, f"{CLIENTS}/schema")
                self.wait(f"the client of {host.name} writes without {off}", lambda: clients.etcdctl(
                    host, folder, folder.endpoints, "put", "/schema/drawn", off).returncode == 0, 60)
            self.lab.exec(off, ["systemctl", "start", "dh-etcd"])
            self.lab.wait_healthy(3)
