# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd renew: every member gets new certificates, and no client is locked out."""

import json

from dhlab import switches
from dhlab.provision import cluster_cnf
from fixtures.certificates import CLIENTS, PACKAGE, SSL, SYSCONFIG, OwnLabCase, certificates
from support import REFUSED, ROLLED_BACK, SUCCEEDED, LabCase, address, members, states

PACKAGER = "/usr/illumon/latest/install/config_packager.sh"
CNF = "/etc/sysconfig/deephaven/cluster.cnf"


class Renewing:
    def renew(self, *options, expect=SUCCEEDED):
        """Returns what it printed, and the job."""
        done = self.dhetcd("renew", "--yes", *options)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        job = self.newest_job()["job"]
        self.assert_levels(job, "dh1")
        return done.stdout + done.stderr, json.loads(self.dhetcd("--json=short", "show", job).stdout)

    def nodes(self):
        return self.lab.hosts[:self.lab.members_at_start]

    def own_certificates(self):
        """{(host, path): text} of the members' and the clients' certificates and keys."""
        found = {}
        for host in self.nodes():
            paths = [*host.path("/etc/etcd/dh").glob("c*/ssl/*"), *host.path(CLIENTS).glob("*/*")]
            for path in paths:
                if path.name.split(".")[0] in ("server", "peer", "cert", "key"):
                    self.assertFalse(path.is_symlink(), path)
                    found[host.name, str(path.relative_to(host.path("/")))] = path.read_text()
        return found

    def assert_renewed(self, before):
        """Each file is new and holds one thing, the clients work, and so does a member that is restarted."""
        now = self.own_certificates()
        self.assertEqual(now.keys(), before.keys())
        self.assertEqual([name for name in now if now[name] == before[name]], [])
        self.assertEqual([name for name in now if "PRIVATE KEY" in now[name] and "CERTIFICATE" in now[name]], [])
        self.lab.exec(self.nodes()[-1].name, ["systemctl", "restart", "dh-etcd"])
        self.lab.wait_healthy(len(self.nodes()))
        self.lab.check_clients(complete=True)
        self.lab.check_packages(*(h.name for h in self.nodes()))
        self.assert_nothing_left()

    def findings(self):
        return [f for f in json.loads(self.dhetcd("--json=short", "doctor").stdout) if f["severity"] != "note"]

    def reissue(self, host, name, dates):
        """The same certificate from the cluster's CA, with other dates."""
        ca = f"{SYSCONFIG}/ca/ca"
        text = self.lab.exec("dh1", ["openssl", "x509", "-CA", f"{ca}.crt", "-CAkey", f"{ca}.key", *dates],
                             input=self.lab.read(host, f"{SSL}/{name}.crt")).stdout
        self.lab.exec(host, ["tee", f"{SSL}/{name}.crt"], input=text)


class RenewThree(Renewing, LabCase):
    """dh4 is a host with clients and without a member."""

    seconds = 50
    lab_options = {"hosts": 4, "members": 3, "keys": 30}

    def test_1_expires_soon(self):
        self.reissue("dh2", "server", ["-days", "50"])
        self.assertEqual([(f["id"], f["command"]) for f in self.findings()], [("certificate-ends", "dhetcd renew")])
        self.assertIn("No etcd outage is expected", self.dhetcd("plan", "renew").stdout)

        before, old_ca = self.own_certificates(), certificates(self.lab.read("dh1", f"{SSL}/ca.crt"))
        configs = [self.lab.read(h.name, "/etc/etcd/dh/latest/config.yaml") for h in self.nodes()]
        with self.lab.writer() as writer:
            said, job = self.renew()
        writer.check(expect_writes=20)

        self.assertIn("every member has new certificates", said)
        self.assertEqual([r["outage"] for r in job["restarts"]], [False] * 3)
        self.assertEqual([self.lab.read(h.name, "/etc/etcd/dh/latest/config.yaml") for h in self.nodes()], configs)
        for path in (f"{SSL}/ca.crt", f"{CLIENTS}/schema/cacert"):
            trusted = certificates(self.lab.read("dh3", path))
            self.assertEqual((len(trusted), trusted & old_ca), (1, set()), path)
        self.assert_renewed(before)
        self.assertEqual(self.findings(), [])

    def test_2_a_client_would_be_locked_out(self):
        """It knows dh2 by a name that the generator does not put into certificates."""
        folder = f"{CLIENTS}/acl-ro"
        names = f"subjectAltName=IP:{address(2)},DNS:etcd.deephaven.test,DNS:dh2\n"
        self.lab.write("dh1", "/root/names", names)
        kept = self.lab.read("dh2", f"{SSL}/server.crt")
        self.addCleanup(self.lab.exec, "dh2", ["tee", f"{SSL}/server.crt"], input=kept)
        self.reissue("dh2", "server", ["-days", "900", "-extfile", "/root/names"])
        self.lab.exec("dh3", ["sh", "-ec", f"cp -a {folder} /root/kept; rm {folder}/authority; "
                              f"sed -i 's/{address(2)}/dh2/' {folder}/endpoints"])
        self.addCleanup(self.lab.exec, "dh3", ["sh", "-ec", f"cp -a /root/kept/. {folder}"])

        before, list_before = states(self.lab), members(self.lab)
        self.assertRegex(self.renew(expect=REFUSED)[0], r"server.crt \(DNS:dh2\).*: dhetcd renew --drop-names")
        with self.lab.writer() as writer:
            said, _ = self.renew("--drop-names", expect=ROLLED_BACK)
        writer.check()
        self.assertRegex(said, "renew-members: .*client directory acl-ro")
        self.assert_unchanged(before, list_before)
        self.lab.check_clients()

    def test_3_another_issuer(self):
        kept = self.lab.read("dh2", f"{SSL}/server.crt")
        self.addCleanup(self.lab.exec, "dh2", ["tee", f"{SSL}/server.crt"], input=kept)
        self.lab.exec("dh2", ["openssl", "req", "-x509", "-key", f"{SSL}/server.key", "-subj", "/O=Company/CN=etcd",
                              "-addext", f"subjectAltName=IP:{address(2)},DNS:etcd.deephaven.test", "-days", "400",
                              "-out", f"{SSL}/server.crt"])
        before, list_before = states(self.lab), members(self.lab)
        said, job = self.renew(expect=REFUSED)
        self.assertEqual(job["state"], "refused")
        self.assertIn("the issuer of its client certificate is '/O=Company/CN=etcd'", said)
        self.assert_unchanged(before, list_before)

    def test_4_dead_member(self):
        self.lab.exec("dh3", ["systemctl", "stop", "dh-etcd"])
        self.addCleanup(self.lab.exec, "dh3", ["systemctl", "start", "dh-etcd"])
        self.wait("the others have a leader", lambda: "2 of 3 voters healthy" in self.dhetcd("cluster").stdout, 30)
        said, _ = self.renew(expect=REFUSED)
        self.assertRegex(said, f"member {address(3)} is not healthy.*dhetcd remove {address(3)}")

    def unpack_on_outside_host(self):
        self.lab.exec("dh4", ["mkdir", "-p", SYSCONFIG])
        self.lab.exec("dh4", ["tee", PACKAGE], input=self.lab.host("dh1").path(PACKAGE).read_bytes(), text=False)
        self.lab.exec("dh4", ["env", "-C", SYSCONFIG, PACKAGER, "etcd", "unpackage-client"])

    def files_on_outside_host(self):
        """Lists the owners and modes of all files, and the content of all but the clients' cacert."""
        script = (f"find -L {SYSCONFIG} -printf '%p %u %g %m\\n' | sort; "
                  f"find {SYSCONFIG} /etc/shared.crt -type f ! -name cacert | sort | xargs sha256sum")
        return self.lab.exec("dh4", ["sh", "-ec", script]).stdout

    def test_5_clients_outside(self):
        """dh4 gets the CA, but no credential. It keeps a CA of its own, and nothing is written through a link."""
        self.lab.wait_healthy(3)
        self.lab.write("dh1", CNF, cluster_cnf(self.lab.hosts, True).replace("4_ROLE_ETCD=true", "4_ROLE_ETCD=false"))
        self.unpack_on_outside_host()
        self.lab.exec("dh4", ["rm", "-rf", PACKAGE, f"{CLIENTS}/root"])
        self.lab.exec("dh4", ["sh", "-ec", f"cp -p {CLIENTS}/schema/cacert /etc/shared.crt; "
                              f"ln -sf /etc/shared.crt {CLIENTS}/schema/cacert"])
        site_ca = self.lab.exec("dh4", ["openssl", "req", "-x509", "-newkey", "ed25519", "-noenc", "-keyout",
                                        "/dev/null", "-subj", "/CN=site"]).stdout
        self.lab.exec("dh4", ["tee", "-a", f"{CLIENTS}/acl-ro/cacert"], input=site_ca.rstrip("\n"))
        others = self.files_on_outside_host()
        self.assertIn("no first phase of a renewal was done", self.renew("--continue", expect=REFUSED)[0])
        self.assertIn("the job ends after its first phase", self.dhetcd("plan", "renew").stdout)

        before = self.own_certificates()
        with self.lab.writer() as writer:
            job = self.renew()[1]
            self.assertEqual([t["id"] for t in job["next_steps"]], ["copy-ca", "clients", "restart", "renew"])
            self.assertEqual(self.own_certificates(), before)
            self.lab.check_clients()
            self.assertIn("dhetcd renew --continue", self.renew(expect=REFUSED)[0])

            copy, install = (step["command"] for step in job["next_steps"][:2])
            self.assertIn("FAILED", self.lab.exec("dh4", ["sh", "-c", install], check=False).stdout)
            self.lab.exec("dh1", ["sh", "-c", copy])
            self.lab.exec("dh4", ["sh", "-c", install])
            self.assertEqual(self.files_on_outside_host(), others)
            self.assertIn(site_ca, self.lab.exec("dh4", ["cat", f"{CLIENTS}/acl-ro/cacert"]).stdout)
            self.assertNotIn("PRIVATE KEY", self.lab.exec("dh4", ["cat", "/run/dh-etcd-cacert"]).stdout)
            self.lab.check_clients()
            _, job = self.renew("--continue")
        writer.check(expect_writes=20)
        self.assertIsNone(job["restarts"])
        self.assert_renewed(before)
        self.assertEqual(list(self.lab.host("dh1").path("/var/lib/dhetcd").glob("renewal.*")), [])

    def test_6_expired(self):
        """The members' open connections are all that holds the quorum."""
        with self.lab.writer() as writer:
            for host in self.nodes():
                for name in ("server", "peer"):
                    self.reissue(host.name, name, ["-not_before", "20200101000000Z", "-not_after", "20210101000000Z"])
            plan = self.dhetcd("plan", "renew")
            self.assertEqual(plan.returncode, SUCCEEDED, plan.stdout + plan.stderr)
            self.assertIn("Writes pause for up to", plan.stdout)
            self.assertIn("All members are restarted together", plan.stdout)

            before = self.own_certificates()
            said, job = self.renew()
        writer.check(expect_writes=20)
        self.assertRegex(said, "The clients on .* cannot connect until they have the new CA")
        self.assertEqual(len(job["restarts"]), 3)
        for host, step in zip(("dh1", "dh4"), job["next_steps"]):
            self.lab.exec(host, ["sh", "-ec", step["command"]])
        self.assert_renewed(before)


class RenewShapes(Renewing, OwnLabCase):
    """Each shape of TLS; a self-signed or shared certificate shows its faults from two members on."""

    def check(self, count, **chosen):
        self.up(count, count, **chosen)
        before = self.own_certificates()
        with self.lab.writer() as writer:
            _, job = self.renew()
        writer.check()
        self.assert_renewed(before)
        self.assertEqual(self.findings(), [])
        return job

    def test_one_member_with_client_certificates(self):
        self.assertEqual([r["outage"] for r in self.check(1, client_auth="cert")["restarts"]], [True])

    def up_with_outside_host(self, **chosen):
        self.up(2, 1, client_auth="cert", **chosen)
        self.lab.write("dh1", CNF, cluster_cnf(self.lab.hosts, True).replace("2_ROLE_ETCD=true", "2_ROLE_ETCD=false"))
        self.sh("dh2", f"mkdir -p {SYSCONFIG}")
        self.lab.exec("dh2", ["tee", PACKAGE], input=self.lab.host("dh1").path(PACKAGE).read_bytes(), text=False)
        self.sh("dh2", f"cd {SYSCONFIG} && {PACKAGER} etcd unpackage-client")

    def test_outside_host_with_old_client_certificates(self):
        """The client files have the names of older releases, and the package has links instead of cacert files."""
        self.up_with_outside_host(client_files="old", client_links="shared")
        steps = {step["id"]: step for step in self.renew()[1]["next_steps"]}
        self.assertIsNone(steps["client-certificates"]["command"])
        self.sh("dh1", steps["copy-ca"]["command"])
        self.sh("dh2", steps["clients"]["command"])
        self.renew("--continue")
        self.lab.check_clients("dh1", "dh2")

    def test_outside_host_with_expired_client_certificates(self):
        self.up_with_outside_host()
        ca = f"{SYSCONFIG}/ca/ca"
        self.sh("dh1", f"systemctl stop dh-etcd; openssl x509 -in {ca}.crt -key {ca}.key -not_before 20200101000000Z "
                       f"-not_after 20210101000000Z | tee {SSL}/ca.crt {CLIENTS}/*/cacert")

        steps = {step["id"]: step for step in self.renew()[1]["next_steps"]}
        self.assertRegex(steps["client-certificates"]["text"], "cannot connect .* may have happened already")
        self.sh("dh1", steps["copy-ca"]["command"])
        self.sh("dh2", steps["clients"]["command"])
        for name in ("cert", "key"):
            for path in self.lab.host("dh2").path(CLIENTS).glob(f"*/{name}"):
                entry = f"dh-etcd/client/{path.parent.name}/{name}"
                renewed = self.lab.exec("dh1", ["tar", "-xOf", PACKAGE, entry]).stdout
                self.lab.exec("dh2", ["tee", f"{CLIENTS}/{path.parent.name}/{name}"], input=renewed)
        self.lab.check_clients("dh1", "dh2")

    def test_old_client_files_with_links(self):
        self.check(2, client_auth="cert", client_files="old", client_links="shared", tls="two-cas")

    def test_five_members(self):
        self.assertEqual([r["outage"] for r in self.check(5)["restarts"]], [False] * 5)

    def test_same_ca(self):
        self.assertIsNone(self.check(2, ca="same")["restarts"])

    def test_expired_ca_with_client_certificates(self):
        """The only member is down, and the old CA stays in the file that verifies clients."""
        self.up(1, 1, client_auth="cert")
        ca = f"{SYSCONFIG}/ca/ca"
        self.sh("dh1", f"systemctl stop dh-etcd; openssl x509 -in {ca}.crt -key {ca}.key -not_before 20200101000000Z "
                       f"-not_after 20210101000000Z | tee {SSL}/ca.crt {CLIENTS}/*/cacert")
        before = self.own_certificates()
        self.assertIn("cannot be restarted one at a time", self.renew("--first-phase", expect=REFUSED)[0])
        self.assertIn("All members are restarted together", self.renew()[0])
        self.assert_renewed(before)
        self.assertEqual(self.findings(), [])

    def test_damage_that_no_start_has_shown(self):
        self.up(3, 3)
        self.sh("dh3", "systemctl stop dh-etcd; dd if=/dev/urandom bs=4096 count=2 conv=notrunc "
                       "of=$(echo /var/lib/etcd/dh/*/member/snap/db)")
        self.reissue("dh3", "peer", ["-not_before", "20200101000000Z", "-not_after", "20210101000000Z"])
        before, started = self.own_certificates(), self.etcd_started("dh1")
        self.assertRegex(self.renew(expect=ROLLED_BACK)[0], "Its data is damaged.*systemctl start --no-block dh-etcd")
        self.assertEqual((self.own_certificates(), self.etcd_started("dh1")), (before, started))

    def test_certificate_is_its_own_trust(self):
        self.up(2, 2, tls="one-cert")
        for host in ("dh1", "dh2"):
            self.sh(host, "sed -i 's|ssl/ca.crt|ssl/peer.crt|' /etc/etcd/dh/latest/config.yaml")
        before = self.own_certificates()
        self.renew()
        self.assert_renewed(before)
        self.assertEqual(len(certificates(self.lab.read("dh2", f"{SSL}/peer.crt"))), 1)

    def test_forced_in_two_phases(self):
        """The members have a company's certificates, and the generator makes its own."""
        self.up(1, 1, tls="intermediate")
        self.lab.set_switch("dh1", tls="one-ca")
        before = self.own_certificates()
        self.assertIn("dhetcd renew --force", self.renew(expect=REFUSED)[0])
        self.assertIn("dhetcd renew --continue", self.renew("--force", "--first-phase")[0])
        self.assertEqual(self.own_certificates(), before)
        self.renew("--continue")
        self.assert_renewed(before)
        self.assertEqual(len(certificates(self.lab.read("dh1", f"{CLIENTS}/schema/cacert"))), 2, "the old CA stays")

    def test_restore_between_the_phases(self):
        self.up(1, 1)
        self.renew("--first-phase")
        trusted = self.lab.read("dh1", f"{CLIENTS}/schema/cacert")
        self.assertEqual(self.dhetcd("backup").returncode, 0)
        self.assertEqual(self.dhetcd("restore", "--yes", self.newest_job()["job"]).returncode, 0)
        self.assertEqual(self.lab.read("dh1", f"{CLIENTS}/schema/cacert"), trusted)
        started = self.etcd_started("dh1")
        self.assertNotIn("restart", [step["id"] for step in self.renew("--continue")[1]["next_steps"]])
        self.assertEqual(self.etcd_started("dh1"), started)

    def test_a_host_has_lost_the_first_phase(self):
        self.up(1, 1)
        self.sh("dh1", f"cp {SSL}/ca.crt /root/")
        self.renew("--first-phase")
        self.sh("dh1", f"cat /root/ca.crt >{SSL}/ca.crt")
        self.assertIn("Restart the Deephaven processes", " ".join(self.renew("--continue")[0].split()))

    def test_same_certificates(self):
        self.up(1, 1, ca="same", tls="self-signed")
        self.assertIn("has reused its old client certificate or CA", self.renew(expect=REFUSED)[0])

    def test_new_authority(self):
        self.up(1, 1, authority="new")
        before, list_before = states(self.lab), members(self.lab)
        self.assertIn("authority", self.renew(expect=REFUSED)[0])
        self.assert_unchanged(before, list_before)


for _tls in switches.SWITCHES["tls"][0][1:]:
    setattr(RenewShapes, f"test_{_tls.replace('-', '_')}", lambda self, tls=_tls: self.check(2, tls=tls) and None)


class RenewOldest(Renewing, LabCase):
    """etcd 3.4.23, with client certificates."""

    seconds = 60
    lab_options = {"hosts": 3, "members": 3, "keys": 30, "suite": "bookworm", "switches": {"client_auth": "cert"}}

    def test_three_members(self):
        before = self.own_certificates()
        with self.lab.writer() as writer:
            _, job = self.renew()
        writer.check(expect_writes=20)
        self.assertEqual({r["outage"] for r in job["restarts"]}, {False})
        self.assert_renewed(before)


class RenewOn3530(RenewOldest):
    """etcd 3.5.30, with client certificates."""

    lab_options = {"hosts": 3, "members": 3, "keys": 30, "etcd_version": "3.5.30", "switches": {"client_auth": "cert"}}


class RenewTakeover(Renewing, LabCase):
    seconds = 120
    lab_options = {"hosts": 3, "members": 3, "keys": 30, "meson_options": ["-Dfailpoints=true"]}

    def test_expired_certificates_do_not_come_back(self):
        """The job's host is lost once the members were restarted."""
        for host in self.nodes():
            for name in ("server", "peer"):
                self.reissue(host.name, name, ["-not_before", "20200101000000Z", "-not_after", "20210101000000Z"])
        expired = self.lab.read("dh3", f"{SSL}/peer.crt")
        self.wait_at("forward.renew-finish.before-intent")
        job = self.dhetcd("renew", "--yes", "--no-block").stdout.split()[-1]
        self.wait("the members were restarted", self.is_reached, 200)
        self.lab.cut_power("dh1")

        done = self.dhetcd("recover", "--takeover", job, host="dh2")
        self.assertRegex(done.stdout + done.stderr, f"but a check now fails: member {address(1)}")
        self.assertNotEqual(self.lab.read("dh3", f"{SSL}/peer.crt"), expired)
        self.lab.check_clients("dh2", "dh3")
