# SPDX-License-Identifier: LGPL-2.1-or-later
"""The copies of nightly backups: how a restore uses them, how they are repaired, and when they are deleted."""

import json
import os

from dhlab.client import Client
from fixtures.restore import KEY, RestoreCase
from support import CONF, address


class CopiesCase(RestoreCase):
    seconds = 50
    lab_options = {"hosts": 3, "members": 3, "keys": 10}

    def nightly(self) -> str:
        self.lab.exec("dh3", ["mkdir", "-p", "-m", "700", "/srv/backups"])
        self.lab.write("dh3", CONF, "[backup]\nDirectory=/srv/backups\n")
        return json.loads(self.dhetcd("--json=short", "backup", "--nightly").stdout)["job"]

    def file(self, host: str, backup: str, name: str = "etcd.snapshot"):
        return self.lab.host(host).path("/srv/backups" if host == "dh3" else "/var/lib/dhetcd/backups") / backup / name

    def damage(self, host: str, backup: str, name: str = "etcd.snapshot") -> None:
        with self.file(host, backup, name).open("r+b") as file:
            file.seek(600)
            file.write(b"damaged")


class RestoreFromCopies(CopiesCase):
    def received_bytes(self, host: str) -> int:
        return int(self.lab.exec(host, ["awk", "/host0:/ { print $2 }", "/proc/net/dev"]).stdout)

    def restore_and_list_receivers(self, backup: str) -> list[str]:
        size = self.lab.host("dh1").path(f"/var/lib/dhetcd/backups/{backup}/etcd.snapshot").stat().st_size
        self.lab.etcdctl("dh1", "put", KEY, "changed")
        before = {host: self.received_bytes(host) for host in ("dh2", "dh3")}
        self.restore(backup)
        self.assert_restored(3)
        return [host for host, count in before.items() if self.received_bytes(host) - count >= size]

    def test_intact_damaged_and_missing_copies(self):
        client = Client(self.lab)
        for number in range(160):
            client.put(f"/large/{number}", os.urandom(25_000).hex(), timeout=30)
        client.close()
        backup = self.nightly()
        self.assertEqual(self.restore_and_list_receivers(backup), [])

        self.lab.exec("dh2", ["dd", "if=/dev/urandom", f"of=/var/lib/dhetcd/backups/{backup}/etcd.snapshot",
                              "seek=4000", "count=1", "conv=notrunc"])
        self.lab.exec("dh3", ["rm", "-r", f"/srv/backups/{backup}"])
        self.assertEqual(self.restore_and_list_receivers(backup), ["dh2", "dh3"])


class DamagedCopies(CopiesCase):
    def test_repair_and_former_member(self):
        repaired, lost = self.nightly(), self.nightly()
        files = {name: self.file("dh1", repaired, name).read_bytes() for name in ("etcd.snapshot", "configuration.tar")}
        self.damage("dh1", repaired)
        self.damage("dh3", repaired, "configuration.tar")
        for host in ("dh1", "dh2", "dh3"):
            self.damage(host, lost)
        last = self.nightly()

        listed = {b["job"]: (b["state"], len(b.get("copies") or []))
                  for b in json.loads(self.dhetcd("--json=short", "backup", "--list").stdout)}
        self.assertEqual((listed[repaired], listed[lost]), (("verified", 3), ("damaged", 0)))
        for host in ("dh1", "dh3"):
            self.assertEqual({name: self.file(host, repaired, name).read_bytes() for name in files}, files)
            self.assertLess(self.file(host, repaired).stat().st_mtime, self.file(host, last).stat().st_mtime)

        self.assertIn("root client", self.run_dhetcd("remove", "--yes", address(3)))
        removal = self.newest_job()["job"]
        self.damage("dh1", last)
        self.damage("dh2", last)
        self.assertIn(f"/srv/backups/{last}", self.run_dhetcd("prune-data", "--yes", f"--of-job={removal}"))
        self.assertEqual([self.file("dh3", backup).exists() for backup in (repaired, last)], [False, True])


class DamagedDescriptions(CopiesCase):
    def states(self) -> dict[str, tuple[str, int]]:
        return {b["job"]: (b["state"], len(b.get("copies") or []))
                for b in json.loads(self.dhetcd("--json=short", "backup", "--list").stdout)}

    def test_repair_and_passing_error(self):
        first, second = self.nightly(), self.nightly()
        good = json.loads(self.file("dh1", first, "description.json").read_text())
        self.file("dh2", first, "description.json").write_text(json.dumps({**good, "sha256": "0" * 64}))
        self.file("dh3", first, "description.json").write_text("{")
        intact = self.file("dh1", second).read_bytes()
        for host in ("dh1", "dh2", "dh3"):
            self.damage(host, second)
        self.nightly()
        for host in ("dh2", "dh3"):
            self.assertEqual(json.loads(self.file(host, first, "description.json").read_text()), good)
        self.assertEqual([self.states()[job] for job in (first, second)], [("verified", 3), ("damaged", 0)])

        self.file("dh2", second).write_bytes(intact)
        self.nightly()
        self.assertEqual(self.states()[second], ("verified", 3))


class LeavingMember(CopiesCase):
    def mails(self, host: str) -> list[str]:
        self.lab.exec(host, ["sh", "-c", "while systemctl list-jobs | grep -q dhetcd; do sleep 1; done"], timeout=60)
        return [" ".join(mail.split()) for mail in self.lab.read(host, "/var/mail/admin").split("Subject:")[1:]]

    def test_timers_and_backups(self):
        metrics = "/srv/metrics"
        self.lab.write("dh3", "/usr/sbin/sendmail", "#!/bin/sh\ncat >>/var/mail/admin\n", 0o755)
        self.lab.write("dh3", "/etc/dhetcd/notify.conf", "MAIL_TO=admin@example.com\nNOTIFY_ON=problems\n")
        self.lab.exec("dh3", ["mkdir", "-p", "/var/mail", metrics])
        self.lab.exec("dh3", ["systemctl", "enable", "dhetcd-backup.timer", "dhetcd-doctor.timer"])
        first, second = self.nightly(), self.nightly()
        self.lab.write("dh3", CONF, self.lab.read("dh3", CONF) + f"[metrics]\nTextfileDirectory={metrics}\n")

        self.assertIn("dhetcd-backup.timer dhetcd-doctor.timer", self.run_dhetcd("plan", "remove", address(3)))
        self.assertIn("systemctl enable --now dhetcd-backup.timer dhetcd-doctor.timer",
                      self.run_dhetcd("remove", "--yes", address(3)))
        removal = self.newest_job()["job"]

        for _ in range(2):
            self.lab.exec("dh3", ["systemctl", "start", "dhetcd-backup.service"])
            self.lab.exec("dh3", ["systemctl", "start", "dhetcd-doctor.service"])
        mails = self.mails("dh3")
        for words in ("makes no nightly backup", "timer-idle"):
            self.assertEqual(sum(words in mail for mail in mails), 1, mails)
        self.assertEqual(self.lab.read("dh3", f"{metrics}/dhetcd-backup.prom"), "")

        # The former member deletes its own backups if it can check the copies of the members.
        self.lab.exec("dh1", ["mv", f"/var/lib/dhetcd/backups/{second}", "/root"])
        self.lab.exec("dh2", ["mv", f"/var/lib/dhetcd/backups/{second}", "/root"])
        self.dhetcd("prune-data", "--yes", host="dh3")
        self.assertEqual([self.file("dh3", backup).exists() for backup in (first, second)], [False, True])

        # Without an ssh key, it names a command for a member. That member has no record of the removal.
        self.lab.exec("dh2", ["mv", f"/root/{second}", "/var/lib/dhetcd/backups"])
        self.lab.exec("dh3", ["mv", "/etc/dhetcd/ssh", "/root/keys"])
        done = self.dhetcd("prune-data", "--yes", host="dh3")
        self.assertIn(f"dhetcd prune-data --of-job={removal}", done.stdout + done.stderr)
        self.dhetcd("prune-data", "--yes", f"--of-job={removal}", host="dh2")
        self.assertFalse(self.file("dh3", second).exists())
