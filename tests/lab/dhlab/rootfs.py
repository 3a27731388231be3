# SPDX-License-Identifier: LGPL-2.1-or-later
"""The two cached root file systems of a suite: `base` (a host) and `build` (a compiler)."""

import os
import shutil
import sys

from . import packages, paths
from .errors import LabError
from .run import run

IRISADMIN_ID = 2001
RECIPE = "5"  # raise it when finish_base() changes
UNPACK_SECONDS = 900

# Of testing, a mirror may have a copy that is some weeks old; signatures are checked all the same. The security updates
# of Debian 11 are no longer whole: what the release itself has comes first.
APT = {"forky": 'Acquire::Check-Valid-Until "false"', "bullseye": 'APT::Default-Release "bullseye"'}

MASKED = """
etcd.service getty@tty1.service console-getty.service apt-daily.timer apt-daily-upgrade.timer
dpkg-db-backup.timer fstrim.timer e2scrub_all.timer systemd-firstboot.service
systemd-networkd-wait-online.service sshd-keygen.service systemd-pstore.service
systemd-networkd-persistent-storage.service modprobe@.service
""".split()

# All that a boot starts of what the packages want started. The rest is for hardware and terminals, and makes each boot and
# each reload of systemd take twice as long. logind starts when it is called.
STARTED = """
dbus.service dbus.socket systemd-journald.service systemd-journald.socket systemd-journald-dev-log.socket
systemd-journal-flush.service systemd-journal-catalog-update.service systemd-sysusers.service
systemd-tmpfiles-setup.service systemd-update-done.service systemd-user-sessions.service
""".split()

# Setting up a sandbox takes 0.1 s. Those of dhetcd's units are tested here; those of systemd's own are not.
UNCONFINED = ("systemd-journald.service", "systemd-logind.service", "systemd-networkd.service")
SANDBOX = ("Protect", "Private", "Restrict", "SystemCall", "ReadWritePaths", "ImportCredential")


def root(kind, suite, rebuild=False, say=print):
    """The path of a root file system, built now if it is not in the cache."""
    names = packages.lists(suite)[kind]
    where = paths.cache() / f"{kind}-{suite}-{packages.key(suite, names, RECIPE if kind == 'base' else '')}"
    if where.is_dir() and not rebuild:
        return where
    with paths.lock(paths.cache() / f"{kind}-{suite}.lock", 900, where):
        if where.is_dir() and rebuild:
            remove(where)
        if not where.is_dir():
            say(f"building the {suite} root file system '{kind}' ({len(names)} packages) …")
            build(kind, suite, names, where)
    return where


def build(kind, suite, names, where):
    fresh = where.with_name(where.name + ".new")
    unpack("minbase", suite, names, fresh)
    if kind == "base":
        finish_base(fresh)
    paths.write(fresh / "etc/resolv.conf", "")
    os.rename(fresh, where)


def unpack(variant, suite, names, fresh):
    """What mmdebstrap makes of a suite's packages."""
    log = fresh.with_suffix(".log")
    if fresh.exists():
        shutil.rmtree(fresh)
    options = [f"--aptopt={APT[suite]}"] if suite in APT else []
    with open(log, "wb") as out:
        # What it mounts, and all its processes, end with it.
        done = run(["timeout", "-k", "5", str(UNPACK_SECONDS), "unshare", "--mount", "--propagation=private",
                    "mmdebstrap", f"--variant={variant}", "--dpkgopt=force-unsafe-io", *options,
                    "--include=" + ",".join(names), suite, str(fresh)], timeout=UNPACK_SECONDS + 10, check=False, stdout=out, stderr=out)
    if done.returncode != 0:
        end = log.read_text(errors="replace").strip().splitlines()[-3:]
        raise LabError(f"mmdebstrap could not unpack {suite}: {' / '.join(end)}", hint=f"cat {log}")


def finish_base(at):
    """The root file system of the containers, trimmed to boot fast."""
    finish_host(at)
    for wants in (at / "usr/lib/systemd/system").glob("*.wants/*"):
        if wants.name not in STARTED:
            wants.unlink()
    for unit in UNCONFINED:
        drop_lines(at / "usr/lib/systemd/system" / unit, *SANDBOX)
    for generator in (at / "usr/lib/systemd/system-generators").iterdir():  # a container has nothing for them
        link = at / "etc/systemd/system-generators" / generator.name
        link.parent.mkdir(exist_ok=True)
        link.symlink_to("/dev/null")
    drop_lines(at / "etc/pam.d/common-session", "pam_systemd")  # stopping user@0.service may hang for 120 s


def finish_host(at):
    """What every host of every lab has in common, and no package brings."""
    for unit in MASKED:
        link = at / "etc/systemd/system" / unit
        link.unlink(missing_ok=True)
        link.symlink_to("/dev/null")
    for wants in (at / "etc/systemd/system").glob("*.wants/*"):
        if wants.name in MASKED:
            wants.unlink()
    enable = at / "etc/systemd/system/multi-user.target.wants/systemd-networkd.service"
    enable.symlink_to("/usr/lib/systemd/system/systemd-networkd.service")
    drop_lines(at / "etc/pam.d/sshd", "pam_motd")  # it runs scripts for each connection
    for old in (at / "etc/ssh").glob("ssh_host_*"):
        old.unlink()
    (at / "var/log/journal").mkdir(exist_ok=True)
    admin = str(IRISADMIN_ID)
    run(["chroot", str(at), "groupadd", "--gid", admin, "irisadmin"])
    run(["chroot", str(at), "useradd", "--uid", admin, "--gid", admin, "--create-home",
         "--shell", "/bin/bash", "irisadmin"])
    (at / "etc/machine-id").unlink(missing_ok=True)
    (at / "etc/hostname").unlink(missing_ok=True)


def drop_lines(path, *words):
    path.write_text("".join(x for x in path.read_text().splitlines(True) if not any(word in x for word in words)))


def remove(where):
    """Removes a cached root, unless a lab stands on it."""
    for facts in paths.state().glob("*/lab.json"):
        if str(where) in facts.read_text(encoding="utf-8"):
            raise LabError(f"the lab '{facts.parent.name}' runs on {where}",
                           hint=f"lab down --name {facts.parent.name}")
    shutil.rmtree(where)


def base(suite="trixie", rebuild=False, say=lambda text: print(text, file=sys.stderr)):
    return root("base", suite, rebuild, say)
