# SPDX-License-Identifier: LGPL-2.1-or-later
"""Jobs behave the same with every reasonable dh-etcd.service and config.yaml, or refuse before the first change."""

from fixtures.installations import AWKWARD, CONFIG, ShapeCase, shaped
from fixtures.site import NEW
from support import REFUSED, ROLLED_BACK, address, members, states


class ShapeBash(ShapeCase):
    seconds = 70
    lab_options = shaped(ShapeCase.lab_options, unit_exec="bash", unit_restart="always")

    def test_rollback_and_addition(self):
        """The second node's etcd exits at its start, when the first node is already a voter."""
        self.assertNotIn("unknown", self.said("plan", *NEW))
        before, list_before = states(self.lab), members(self.lab)
        self.sh("dh3", f"before $ENABLE '^cat >' 'echo tls-min-version: TLS9 >>{CONFIG}'")
        self.assertRegex(self.said("add", *NEW, expect=ROLLED_BACK), "unexpected TLS version.*TLS9")
        self.assert_unchanged(before, list_before)

        self.sh("dh3", "sed -i /TLS9/d $ENABLE")
        self.add(*NEW)
        self.assert_voters(3)
        self.lab.check_clients(complete=True)
        self.assert_nothing_left()
        self.check_writes()


class ShapeScriptExec(ShapeBash):
    lab_options = shaped(ShapeCase.lab_options, unit_exec="script-exec", unit_type="simple")


class ShapeAwkward(ShapeBash):
    lab_options = {**shaped(ShapeCase.lab_options, **AWKWARD), "etcd_version": "3.5.30"}


class AwkwardPair(ShapeCase):
    """etcd 3.5.30 reports its status only after a login."""

    seconds = 45
    lab_options = {"hosts": 2, "members": 2, "keys": 20, "switches": AWKWARD, "etcd_version": "3.5.30"}

    def doctor(self):
        return " ".join(self.dhetcd("doctor").stdout.split())

    def test_member_without_quorum_is_not_active(self):
        self.writer.stop()
        self.sh("dh2", "systemctl stop dh-etcd")
        self.sh("dh1", "systemctl restart dh-etcd")
        self.assertIn("dh-etcd.service is activating", self.doctor())

        # A member that hangs may have served clients.
        self.sh("dh1", "systemctl kill --signal=STOP dh-etcd")
        self.assertIn("dh-etcd.service is active", self.doctor())

    def test_rescue_refuses_an_upgrade(self):
        self.writer.stop()
        self.lab.cut_power("dh2")
        self.sh("dh1", f"""sed -i 's|^ExecStart=.*|& /opt/etcd|' /etc/systemd/system/dh-etcd.service
            printf '#!/bin/sh\\necho etcd Version: 3.6.5\\n' >/opt/etcd; chmod 755 /opt/etcd; systemctl daemon-reload
            grep -q listen-client-http-urls {CONFIG}; sleep 5""")
        self.assertIn("etcd 3.6.5 is installed, but the cluster runs 3.5.30",
                      self.said("rescue", "--yes-i-lose-quorum", expect=REFUSED))

    def test_another_member_answers_first(self):
        self.sh("dh2", f"sed -i 's|^advertise-client-urls: |&https://{address(1)}:2379,|' {CONFIG}")
        self.sh("dh2", "systemctl restart dh-etcd")
        self.wait("both URLs are advertised",
                  lambda: f"{address(1)}:2379,https" in self.lab.etcdctl("dh1", "member", "list", check=False).stdout)
        self.assertIn("2 of 2 voters healthy", self.said("cluster"))


class EarlyRefusals(ShapeCase):
    lab_options = shaped(ShapeCase.lab_options, **AWKWARD)

    def test_copied_listener_is_taken(self):
        listen = "systemd-run -q --unit=holder --socket-property=ListenStream={} true"
        self.sh("dh3", listen.format(f"{address(3)}:2382"))
        self.said("plan", *NEW)
        self.sh("dh3", "systemctl stop holder.socket; " + listen.format(2382))
        self.assert_refused("port 2382 is already in use, and etcd needs it for the members' setting "
                            "listen-client-http-urls")

    def test_wrong_guess_is_only_a_warning(self):
        self.lab.write("dh1", "/usr/local/bin/etcd", "#!/bin/sh\necho etcd Version: 3.3.11\n", 0o755)
        said = self.said("plan", *NEW)
        self.assertIn("does not name the etcd binary, and the default one is missing or differs", said)
        self.assertIn("the members' etcd binary was not found", said)

    def test_log_directory_is_missing(self):
        self.sh("dh1", f"sed -i 's|^log-outputs:.*|log-outputs: [/var/log/etcd/etcd.log]|' {CONFIG}")
        self.assertIn("only if it can write to that directory", self.said("plan", *NEW))
        self.assertIn("etcd.log: no such file or directory", self.said("rehearse", *NEW, expect=ROLLED_BACK))

    def test_unit_cannot_be_restarted(self):
        for section, setting in (("Service", "KillMode=process"), ("Unit", "RefuseManualStop=yes")):
            self.lab.write("dh1", "/etc/systemd/system/dh-etcd.service.d/site.conf", f"[{section}]\n{setting}\n")
            self.sh("dh1", "systemctl daemon-reload")
            self.assert_refused(f"dh-etcd.service has {setting}")

    def test_kill_mode_without_a_wrapper_is_accepted(self):
        self.sh("dh1", r"""systemctl stop dh-etcd
            sed -i 's/^ExecStart=.*/& exec\nKillMode=process/' /etc/systemd/system/dh-etcd.service
            systemctl daemon-reload; systemctl start dh-etcd""")
        self.lab.wait_healthy(1)
        self.said("plan", *NEW)
