# SPDX-License-Identifier: LGPL-2.1-or-later
"""What the Deephaven scripts may expect of a host, and what they may leave there."""

import json

from fixtures.installations import InstallationCase
from support import REFUSED, ROLLED_BACK, SUCCEEDED, address

NEEDS_ACCOUNTS = r"""
cat >>/usr/illumon/latest/bin/dh_users <<'END'
export DH_QUERY_USER=dbquery DH_MERGE_GROUP=dbmergegrp DH_ODD_USER='a b' DH_FLAG_USER=-rf DH_OTHER=value
END
echo 'export DH_QUERY_USER=outdated' >/etc/profile.d/deephaven.sh
instead $ENABLE '^\. .*dh_users' '[ "$DH_QUERY_USER $DH_MERGE_GROUP" = "dbquery dbmergegrp" ] || exit 9
    [ -z "${DH_ODD_USER-}${DH_FLAG_USER-}${DH_OTHER-}" ] || exit 8'
"""

ADMIN_OWNS_LATEST = r"""
before $PACKAGER '^    case $(switch data_dir' 'chown -h irisadmin: "$ETC_DH/latest"'
[ ! -L /etc/etcd/dh/latest ] || chown -h irisadmin: /etc/etcd/dh/latest
"""

# dh1 has the directory for backups and dh2 lacks it. All three scripts write to it, and to /etc/etcd.
USUAL_WRITES = r"""
[ ! -e /etc/etcd/dh/latest ] || install -D /dev/null /etc/sysconfig/deephaven/backups/earlier
mkdir -p /etc/sysconfig/deephaven/etcd /etc/etcd/dh
chmod 711 /etc/etcd
for script in $GENERATOR $PACKAGER $ENABLE; do
    before $script '^write_elsewhere' 'mkdir -p /etc/sysconfig/deephaven/backups
[ -z "$(ls /etc/sysconfig/deephaven/backups)" ]; date >/etc/sysconfig/deephaven/backups/saved
chmod 755 /etc/etcd; echo "${0##*/}" >>/etc/etcd/history'
done
"""
WRITTEN = "stat -c %a /etc/etcd; cat /etc/etcd/history || :; ls /etc/sysconfig/deephaven/backups || echo none"


class UsualWrites(InstallationCase):
    def test_they_need_no_setting(self):
        def added():
            self.assertEqual([text.split() for text in self.everywhere(WRITTEN)], [
                ["755", "config_generator.sh", "earlier"],
                ["755", "config_packager.sh", "config_packager.sh", "enable_dh_etcd_systemd.sh", "none"]])

        self.works(USUAL_WRITES, rehearse=True, added=added)
        self.assertEqual(self.everywhere(WRITTEN), ["711\nearlier\n", "711\nnone\n"])

    def test_elaborate_packager(self):
        self.lab.set_switch(None, packager="elaborate", script_owner="admin")
        self.works("", added=lambda: self.assertEqual(self.sh("dh2", "readlink /etc/etcd/dh/latest/config.yaml"),
                                                      "config-2.yaml\n"))
        done = self.dhetcd("renew", "--yes")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)

    def test_write_beside_the_backups_is_not_discarded(self):
        self.everywhere("before $GENERATOR '^write_elsewhere' 'install -d /etc/sysconfig/deephaven/reports'")
        self.assertIn("could not write /etc/sysconfig/deephaven/reports", self.add(address(2), expect=ROLLED_BACK))

    def test_link_in_place_of_the_backups_is_not_followed(self):
        self.everywhere("""before $GENERATOR '^write_elsewhere' 'date >/etc/sysconfig/deephaven/backups/saved'""")
        self.sh("dh1", "ln -s /usr/bin /etc/sysconfig/deephaven/backups")
        self.add(address(2))
        self.sh("dh1", "test ! -e /usr/bin/saved; test -L /etc/sysconfig/deephaven/backups")


class ScriptSurroundings(InstallationCase):
    def test_users_and_groups(self):
        self.works(NEEDS_ACCOUNTS)

    def test_users_and_groups_of_a_private_file(self):
        self.works(NEEDS_ACCOUNTS + "chmod 600 /usr/illumon/latest/bin/dh_users")

    def test_linked_temporary_directories(self):
        self.sh("dh1", "systemctl stop dhetcdd; rm -r /var/tmp; ln -s /tmp /var/tmp")
        self.sh("dh2", "systemctl stop dhetcdd; ! mountpoint -q /tmp || umount -l /tmp; rm -r /tmp; ln -s var/tmp /tmp")
        self.works("", rehearse=True)


class LatestLink(InstallationCase):
    def point_to(self, target: str) -> None:
        self.sh("dh1", f"cd /etc/etcd/dh; ln -sfn {target} latest; chown -h irisadmin: latest")

    def status(self) -> dict:
        return json.loads(self.dhetcd("--json=short", "cluster").stdout)

    def test_addition_and_renewal(self):
        self.works(ADMIN_OWNS_LATEST)
        done = self.dhetcd("renew", "--yes")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)

    def test_only_a_directory_beside_the_link_is_followed(self):
        name = self.sh("dh1", "readlink /etc/etcd/dh/latest").strip()
        for target in (name, f"./{name}/", f"/etc/etcd/dh/{name}"):
            self.point_to(target)
            status = self.status()
            self.assertEqual((status.get("config_error"), status["healthy_voters"]), (None, 1), target)

        self.sh("dh1", f"cd /etc/etcd/dh; mkdir below; cp -a {name} below; cp -a {name} ..; ln -s ../{name} link")
        for target in ("link", f"below/{name}", f"../{name}", f"/etc/etcd/{name}"):
            self.point_to(target)
            self.assertIn("config.yaml", self.status()["config_error"], target)

        self.assertIn("config.yaml", self.add(address(2), expect=REFUSED))
        plan = self.dhetcd("plan", address(2))
        self.assertNotIn("systemctl start dh-etcd", plan.stdout + plan.stderr)
