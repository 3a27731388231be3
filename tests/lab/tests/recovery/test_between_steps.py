# SPDX-License-Identifier: LGPL-2.1-or-later
"""An addition whose hosts change, or whose worker dies, between two steps."""

import json

from support import ROLLED_BACK, At, LabCase, address, members, states


class AdditionCase(LabCase):
    lab_options = {"hosts": 3, "members": 1, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "new"}}

    def setUp(self):
        self.before = states(self.lab), members(self.lab)


class Gate(AdditionCase):
    seconds = 40

    def test_sees_what_changed_since_the_last_one(self):
        """The gate tries the future content of these two files, but their present mode."""
        def close():
            for name in ("root/cacert", "schema/endpoints"):
                self.lab.exec("dh2", ["chmod", "0", f"/etc/sysconfig/deephaven/etcd/client/{name}"])

        fault = At(self, "run.add-learner-2.before-intent", close)
        output = self.add(address(2), address(3), expect=ROLLED_BACK)
        fault.done()
        self.assertIn("promote-2: failed", output)
        self.assertIn("cannot read the file cacert", output)
        self.assertIn("cannot read the file endpoints", output)
        self.assert_unchanged(*self.before)


class Unpack(AdditionCase):
    seconds = 30

    def test_data_that_was_moved_aside_comes_back(self):
        cluster = self.lab.exec("dh1", ["readlink", "/etc/etcd/dh/latest"]).stdout.strip().rstrip("/").split("/")[-1]
        foreign = f"/var/lib/etcd/dh/{cluster}/member/foreign"
        self.lab.exec("dh2", ["mkdir", "-p", foreign])
        self.setUp()

        def kill_worker():
            self.assertFalse(self.lab.host("dh2").path(foreign).exists())
            self.lab.exec("dh1", ["pkill", "-KILL", "-x", "dhetcd-worker"])

        fault = At(self, "run.unpack.applied", kill_worker)
        self.add(address(2), expect=ROLLED_BACK, options=["--move-data-aside"])
        fault.done()
        self.assertTrue(self.lab.host("dh2").path(foreign).exists())
        self.assert_unchanged(*self.before)


class TrustIsProved(AdditionCase):
    seconds = 10

    def test_before_the_restart(self):
        trusted = "/etc/etcd/dh/latest/ssl/ca.crt"
        old = self.lab.read("dh1", trusted)

        def overwrite():
            """The first Configure is the trial of "unpack", and the second adds the CA."""
            self.wait_at("host.Configure.ended")
            self.wait("the CA is added", self.is_reached)
            self.lab.exec("dh1", ["tee", trusted], input=old)

        fault = At(self, "host.Configure.ended", overwrite)
        output = self.add(address(2), expect=ROLLED_BACK)
        fault.done()
        self.assertIn(f"{address(1)}: the trusted-ca-file of peer-transport-security lacks the new CA", output)
        self.assertNotIn("restarting dh-etcd.service", output)
        self.assert_nothing_left()


class HostCalls(LabCase):
    seconds = 10
    lab_options = {"hosts": 1, "members": 1}

    def call(self, name, **request):
        return self.lab.exec("dh1", ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Host", name, "s",
                                     json.dumps({"job": "0123abcd", **request})], check=False)

    def test_values_that_were_not_written(self):
        """A step writes its files once, so a second call with other values changes nothing."""
        self.assertEqual(self.call("Lock", coordinator=address(1)).stderr, "")
        for _ in range(2):
            self.assertEqual(self.call("Configure", step="finish", values={"max-txn-ops": "200"}).stderr, "")
        self.assertIn("lacks the values", self.call("Configure", step="finish", values={"max-txn-ops": "300"}).stderr)


class TwoInspections(LabCase):
    seconds = 10
    lab_options = {"hosts": 1, "members": 1, "keys": 10}

    def test_the_second_sees_a_change(self):
        """The first call has looked at the host, and has not answered yet."""
        program = "/usr/libexec/dhetcd/dhetcd-host"
        describe = "busctl --json=short call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host Describe s {}"
        self.lab.write("dh1", "/opt/slow", '#!/bin/sh\n/opt/real-host "$@"\n: >/run/dhetcd/looked\nsleep 5\n', 0o755)
        self.lab.exec("dh1", ["sh", "-ec", f"cp {program} /opt/real-host; mount --bind /opt/slow {program}; "
                              f"systemctl restart dhetcdd; systemd-run -q {describe}"])
        self.wait("the first call has looked", self.lab.host("dh1").path("/run/dhetcd/looked").exists)

        self.lab.exec("dh1", ["systemctl", "disable", "dh-etcd"])
        facts = json.loads(json.loads(self.lab.exec("dh1", describe.split()).stdout)["data"][0])
        self.assertEqual(facts["unit"]["unit_file_state"], "disabled")
