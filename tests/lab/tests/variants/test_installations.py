# SPDX-License-Identifier: LGPL-2.1-or-later
"""Installations on which the vendor's page works: an addition succeeds there, at once or after the command that its
message prints, and its rollback leaves nothing."""

import sites
from dhlab import run
from fixtures.installations import CONFIG, OTHER_FILES, InstallationCase, shaped
from support import REFUSED, ROLLED_BACK, SUCCEEDED, address, members, states

ETCDCTL = "/usr/illumon/latest/bin/etcdctl.sh"


class PackageLayouts(InstallationCase):
    def test_flat_server_half(self):
        self.works(sites.FLAT_SERVER_HALF)

    def test_archive_for_each_server(self):
        self.works(sites.ARCHIVE_FOR_EACH_SERVER, rehearse=True)

    def test_links(self):
        self.works(sites.LINKS_IN_THE_PACKAGE)

    def test_file_beside_the_top(self):
        self.works(sites.FILE_BESIDE_THE_TOP)


class Scripts(InstallationCase):
    def test_packager_reads_as_admin(self):
        self.works(sites.PACKAGER_READS_AS_ADMIN)

    def test_enable_gives_files_to_etcd(self):
        self.works(sites.ENABLE_GIVES_FILES_TO_ETCD)

    def test_unit_in_usr_lib(self):
        self.works(sites.UNIT_IN_USR_LIB, rehearse=True)

    def test_unit_with_an_alias(self):
        self.works("before $ENABLE '^WantedBy=' Alias=deephaven-etcd.service",
                   added=lambda: self.sh("dh2", "test -L /etc/systemd/system/deephaven-etcd.service"))
        self.assertEqual(self.displaced(self.newest_job()["job"]), {})

    def test_unit_linked_from_the_tree(self):
        self.works(sites.UNIT_LINKED_FROM_THE_TREE)

    def test_simple_unit_with_environment(self):
        self.works(sites.SIMPLE_UNIT_WITH_ENVIRONMENT, advice=True)

    def test_unit_starts_a_wrapper(self):
        self.works(sites.UNIT_STARTS_A_WRAPPER)

    def test_generator_installs_its_node(self):
        certificate = "cat /etc/etcd/dh/latest/ssl/server.crt"
        own = self.sh("dh1", certificate)
        self.works(sites.GENERATOR_INSTALLS_ITS_NODE, added=lambda: self.assertEqual(self.sh("dh1", certificate), own))

    def test_scripts_look_for_the_data(self):
        self.works(sites.SCRIPTS_LOOK_FOR_THE_DATA, rehearse=True)

    def test_packager_keeps_old_folders(self):
        self.works(sites.PACKAGER_KEEPS_OLD_FOLDERS)

    def test_config_is_a_link(self):
        self.works(sites.CONFIG_IS_A_LINK)

    def test_scripts_take_a_lock(self):
        self.works(sites.SCRIPTS_TAKE_A_LOCK)

    def test_scripts_write_to_home(self):
        self.works(sites.SCRIPTS_WRITE_TO_HOME, advice=True)

    def test_enable_tunes_the_host(self):
        self.everywhere(sites.ENABLE_TUNES_THE_HOST)
        self.follow_advice()
        self.follow_advice()
        self.add(address(2))
        self.assertIn("monitoring", self.sh("dh2", "id etcd"))
        self.assertEqual(self.dhetcd("rollback", "--yes", self.newest_job()["job"]).returncode, SUCCEEDED)
        self.assertNotIn("monitoring", self.sh("dh2", "id etcd"))
        self.check_writes()

    def test_all_scripts_write_elsewhere(self):
        self.lab.set_switch(None, writes="elsewhere")
        self.works("mkdir -p /var/opt/deephaven; echo old >/var/opt/deephaven/history", advice=True, rehearse=True)
        self.assertEqual(self.everywhere("cat /var/opt/deephaven/history"), ["old\n", "old\n"])

        self.sh("dh1", "sed -i 's|=.*|=/var/lib|' /etc/dhetcd/dhetcd.conf.d/write-paths.conf")
        self.assertIn("which overlaps /var/lib/etcd", self.add(address(2), expect=ROLLED_BACK))


class OthersWriteMeanwhile(InstallationCase):
    def hang_in(self, script):
        """Returns the job once the script hangs on dh2."""
        self.lab.break_script("dh2", script, "half-hang")
        job = self.dhetcd("--no-block", "add", address(2)).stdout.strip()
        self.wait("the script hangs", lambda: self.script_hangs("dh2"))
        return job

    def cancel(self, job):
        self.dhetcd("cancel", job)
        self.assertEqual(self.dhetcd("watch", job).returncode, ROLLED_BACK)

    def share_a_folder(self):
        self.lab.set_switch(None, writes="elsewhere")
        self.everywhere("mkdir -p /var/opt/deephaven; echo old >/var/opt/deephaven/log")
        self.allow_writes("/var/opt/deephaven")

    def test_beside_a_script_on_copies(self):
        self.share_a_folder()
        job = self.hang_in("config_packager.unpackage-client")
        self.sh("dh2", "cd /var/opt/deephaven; echo new >>log; echo theirs >report")
        self.cancel(job)
        self.assertEqual(self.everywhere("cat /var/opt/deephaven/*"), ["old\n", "old\nnew\ntheirs\n"])
        self.assertEqual(self.displaced(job), {})

    def test_beside_the_script_that_enables(self):
        files = ["/var/opt/deephaven/2026/report", "/etc/etcd/dh/notes", "/etc/systemd/system/etcd-backup.service",
                 "/etc/systemd/system/dh-etcd.service.d/nice.conf", "/var/opt/deephaven/log"]
        self.share_a_folder()
        before, list_before, others = states(self.lab), members(self.lab), self.everywhere(OTHER_FILES)
        job = self.hang_in("enable_dh_etcd_systemd")
        self.sh("dh2", f"for file in {' '.join(files)}; do mkdir -p ${{file%/*}}; echo \"# $file\" >$file; done")
        self.cancel(job)

        self.assert_unchanged(before, list_before)
        self.assertEqual(self.everywhere(OTHER_FILES), others)
        self.assertEqual(self.lab.read("dh2", "/var/opt/deephaven/log"), "old\n")
        displaced = self.displaced(job)
        self.assertIn("enable_dh_etcd_systemd.sh", displaced.pop("/var/opt/deephaven/history"))
        self.assertEqual(displaced, {path: f"# {path}\n" for path in files})
        journal = self.sh("dh2", f"journalctl -o cat DHETCD_JOB={job}")
        for path in [*files, "/etc/systemd/system/dh-etcd.service"]:
            self.assertIn(f"is kept as /var/lib/dhetcd/displaced/{job}/start{path}\n", journal)

        self.lab.fix("dh2")
        self.add(address(2))  # "prune-data" asks only the members
        self.assertIn(f"/var/lib/dhetcd/displaced/{job}: ", self.dhetcd("plan", "prune-data").stdout)
        self.assertEqual(self.dhetcd("prune-data", "--yes", f"--of-job={job}").returncode, SUCCEEDED)
        self.assertEqual(self.sh("dh2", "ls /var/lib/dhetcd/displaced"), "")

    def test_in_a_folder_that_the_script_makes(self):
        self.sh("dh2", sites.ENABLE_WRITES_IN_MANY_WAYS)
        self.allow_writes("/var/opt/site /etc/motd")
        motd = self.lab.read("dh2", "/etc/motd")
        job = self.hang_in("enable_dh_etcd_systemd")
        self.sh("dh2", "cd /var/opt/site; echo theirs | tee -a report both removed /etc/motd; sed -i s/ours/x/ edited")
        self.cancel(job)

        self.assertEqual(self.lab.read("dh2", "/etc/motd"), motd)
        self.assertEqual(self.sh("dh2", "find /var/opt /etc/systemd/system -name site -o -name 'dh-etcd*' "
                                        "-o -name 'etcd-helper*'"), "")
        self.assertEqual(self.sh("dh2", f"cd /var/lib/dhetcd/displaced/{job}/start; tail -1 etc/motd; cd var/opt/site; "
                                        "grep . both edited removed report").split(),
                         ["theirs", "both:ours", "both:theirs", "edited:x", "removed:theirs", "report:theirs"])

    def test_after_the_script(self):
        self.sh("dh2", sites.ENABLE_LEAVES_A_CHILD)
        self.allow_writes("/var/opt/site")
        self.add(address(2))
        job = self.newest_job()["job"]
        self.sh("dh2", "echo theirs >/var/opt/site/report")
        self.assertEqual(self.dhetcd("rollback", "--yes", job).returncode, SUCCEEDED)
        self.assertEqual(self.sh("dh2", "cd /var/opt/site; ls; stat -c %U:%a file").split(),
                         ["file", "link", "report", "root:644"])
        self.assertEqual(self.displaced(job), {"/var/opt/site/late": "late\n"})

    def test_after_a_power_cut_in_the_script(self):
        """Nothing has recorded the script's end. A file that was written after the boot cannot be the script's."""
        self.share_a_folder()
        self.sh("dh2", "echo 'f+ /var/opt/deephaven/log - - - - booted' >/etc/tmpfiles.d/site.conf")
        job = self.hang_in("enable_dh_etcd_systemd")
        self.sh("dh2", "echo theirs >/var/opt/deephaven/report")
        self.lab.cut_power("dh2")
        self.lab.boot("dh2")
        self.wait("the script hangs again", lambda: self.script_hangs("dh2"))
        self.cancel(job)

        self.assertEqual(self.sh("dh2", "cd /var/opt/deephaven; grep -H . *; find /etc/systemd -name 'dh-etcd*'"),
                         "log:booted\n")
        self.assertEqual(self.displaced(job)["/var/opt/deephaven/report"], "theirs\n")


class Sandbox(InstallationCase):
    def test_no_line_of_a_log_is_lost(self):
        self.works(sites.SCRIPTS_LOG_THROUGH_A_LOOP)
        for log in self.everywhere("cat /var/log/deephaven/install.log"):
            self.assertGreater(log.count("first line"), 0)
            self.assertEqual(log.count("last line"), log.count("first line"), log)

    def test_sudo_logs_its_sessions(self):
        def sessions():
            return self.sh("dh2", "find /var/log/audit-trail -name timing; grep chmod /var/log/sudo.log").splitlines()

        during = []
        self.allow_writes("/var/log/sudo.log")
        self.works(sites.SUDO_LOGS_ITS_SESSIONS, rehearse=True, added=lambda: during.extend(sessions()))
        self.assertGreaterEqual(len(during), 4)
        self.assertLessEqual(set(during), set(sessions()))

    def test_a_script_fails_without_a_word(self):
        self.everywhere(sites.PACKAGER_FAILS_WITHOUT_A_WORD)
        self.assertRegex(self.add(address(2), expect=ROLLED_BACK), r"(?s)in\s+a\s+sandbox.*WritePaths=")
        self.allow_writes("/var/opt/site")
        self.works("true")


class EtcdAccount(InstallationCase):
    def doctor_leaves_it_alone(self):
        self.assertNotRegex(self.dhetcd("doctor").stdout, "data-owner|peer-unreachable|not-checked")

    def test_own_account(self):
        self.works(sites.ETCD_HAS_ITS_OWN_ACCOUNT, rehearse=True, added=self.doctor_leaves_it_alone)
        self.sh("dh1", "chown root /var/lib/etcd/dh/*/member/snap/db")
        self.dhetcd("doctor", "--fix")
        self.assertEqual(self.sh("dh1", "stat -c %U /var/lib/etcd/dh/*/member/snap/db"), "svc\n")

    def test_drop_in(self):
        self.works(sites.DROP_IN_NAMES_THE_ACCOUNT, rehearse=True, added=self.doctor_leaves_it_alone)

    def test_drop_in_and_a_secret(self):
        self.sh("dh1", f"""key=/etc/etcd/dh/latest/jwt.key; openssl genrsa -out $key 2048; chmod 640 $key
                chgrp irisadmin $key; echo "auth-token: jwt,priv-key=$key,sign-method=RS256" >>{CONFIG}""")
        self.works(sites.DROP_IN_NAMES_THE_ACCOUNT,
                   added=lambda: self.assertEqual(self.sh("dh2", "stat -c %U /etc/etcd/dh/latest/jwt.key"), "svc\n"))

    def test_root(self):
        self.works(sites.ETCD_RUNS_AS_ROOT, added=self.doctor_leaves_it_alone)

    def test_wrapper_changes_the_account(self):
        def data_is_etcds():
            self.assertEqual(self.sh("dh2", "find /var/lib/etcd/dh ! -user etcd"), "")

        self.works(sites.WRAPPER_CHANGES_THE_ACCOUNT, added=data_is_etcds)

    def test_changed_while_it_runs(self):
        self.sh("dh1", "sed -i s/^User=etcd/User=daemon/ /etc/systemd/system/dh-etcd.service; systemctl daemon-reload")
        self.assertIn("still runs as the former User=", " ".join(self.dhetcd("doctor", "--fix").stdout.split()))
        self.assertEqual(self.sh("dh1", "find /var/lib/etcd/dh ! -user etcd"), "")


class OwnersAndSettings(InstallationCase):
    def test_admin_has_other_ids(self):
        self.works(sites.ADMIN_HAS_OTHER_IDS)

    def test_packager_gives_away_a_folder_of_root(self):
        self.works("mkdir -p /etc/sysconfig/deephaven/etcd /etc/etcd/dh")

    def test_admin_owns_the_link(self):
        self.works(sites.ADMIN_OWNS_THE_LINK)

    def test_strict_reconfig_check_is_off(self):
        """No reason to refuse. Once the member's file is corrected, a new node does not get the generator's line."""
        self.everywhere("sed -i 's/^strict-reconfig-check:.*/strict-reconfig-check: false/' $TEMPLATES")
        self.works(f"[ ! -e {CONFIG} ] || sed -i 's/^strict-reconfig-check:.*/strict-reconfig-check: false/' {CONFIG}")
        self.sh("dh1", f"sed -i '/^strict-reconfig-check:/d' {CONFIG}")
        self.add(address(2))
        self.assertNotIn("strict-reconfig-check: false", self.lab.read("dh2", CONFIG))


class DataOnItsOwnDisk(InstallationCase):
    def mount_disk(self, host):
        self.sh(host, f"""mkdir -p {self.data} /root/old; cp -a {self.data}/. /root/old
            systemd-mount -q -t tmpfs -o size=900M,mode=700 tmpfs {self.data}
            cp -a /root/old/. {self.data}; mkdir -m 700 {self.data}/lost+found""")

    def setUp(self):
        super().setUp()
        self.data = "/var/lib/etcd/dh/" + self.sh("dh1", "readlink /etc/etcd/dh/latest").strip()
        self.mount_disk("dh2")

    def test_add_roll_back_and_add_again(self):
        self.assertEqual(self.dhetcd("rehearse", address(2)).returncode, SUCCEEDED)
        self.assertEqual(self.sh("dh2", f"ls -A {self.data}"), "lost+found\n")
        self.add(address(2))
        self.assertNotIn("data-owner", self.dhetcd("doctor").stdout)
        self.assertEqual(self.dhetcd("rollback", "--yes", self.newest_job()["job"]).returncode, SUCCEEDED)

        self.sh("dh2", f"install -D /etc/hostname {self.data}/member/old")
        self.assertIn("--move-data-aside", self.add(address(2), expect=REFUSED))
        self.add(address(2), options=["--move-data-aside"])
        self.assertEqual(self.sh("dh2", f"cat {self.data}/member.dhetcd-*/old"), "dh2\n")
        self.check_writes()

    def test_rescue(self):
        self.add(address(2))
        self.writer.stop()
        self.lab.cut_power("dh1")
        done = self.dhetcd("rescue", "--yes-i-lose-quorum", host="dh2")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assert_voters(1)
        self.assertIn("key-000000", self.lab.etcdctl("dh2", "get", "/schema/key-000000").stdout)


class SlowLink(InstallationCase):
    """etcd needs about 45 s for its data, and the step, the vendor's script and systemd would each give up earlier."""

    seconds = 70
    lab_options = {"hosts": 2, "members": 1, "keys": 100, "switches": {"ca": "same"}}

    def setUp(self):
        super().setUp()
        self.sh("dh1", f"""for i in $(seq 36); do head -c 750000 /dev/urandom | base64 -w0 | {ETCDCTL} put big$i; done
            printf '[job]\\nStepTimeoutSec=30\\n' >/etc/dhetcd/dhetcd.conf.d/short.conf""")
        self.sh("dh2", r"sed -i 's/^timeout 60/timeout 20/; s/^Type=notify/&\nTimeoutStartSec=22/' $ENABLE")
        run.run(["tc", "-n", f"dhlab-{self.lab.name}", "qdisc", "add", "dev", "vb-dh2", "root", "tbf", "rate", "8mbit",
                 "burst", "32k", "latency", "200ms"])

    def test_a_rehearsal_foresees_a_timeout(self):
        self.sh("dh1", "printf '[job]\\nSyncTimeoutSec=1\\nStepTimeoutSec=20\\n' >/etc/dhetcd/dhetcd.conf.d/short.conf")
        done = self.dhetcd("rehearse", address(2))
        self.assertNotEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assertRegex(done.stdout + done.stderr, r"a new node would time out.* Set SyncTimeoutSec=\d+")

    def test_data_that_arrives_is_waited_for(self):
        self.assertRegex(self.dhetcd("rehearse", address(2)).stdout, r"measured (0\.\d|1\.0) MiB/s")
        self.add(address(2))
        self.assert_voters(2)
        self.assertEqual(self.sh("dh2", "systemctl show --value -p NRestarts,DropInPaths dh-etcd").split(), ["0"])


class SimpleSlowLink(SlowLink):
    lab_options = shaped(SlowLink.lab_options, unit_type="simple")
    test_a_rehearsal_foresees_a_timeout = None
