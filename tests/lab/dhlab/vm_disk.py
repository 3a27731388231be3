# SPDX-License-Identifier: LGPL-2.1-or-later
"""The disk of a virtual machine: a cached Debian with its own kernel and SELinux, below the layers of its lab."""

from __future__ import annotations

import os
import pathlib
import shutil
import sys

from . import packages, paths, rootfs
from .errors import CannotRun, LabError
from .host import ENVIRONMENT, Host
from .run import run

SUITE = "trixie"
RECIPE = "1"  # raise it when finish_root() changes
PACKAGES = """
linux-image-cloud-amd64 tiny-initramfs udev kmod dbus-broker libpam-systemd
selinux-policy-default policycoreutils selinux-utils auditd
""".split()
TOOLS = ("qemu-system-x86_64", "mke2fs")
UNUSED = ("usr/share/doc", "usr/share/man", "usr/share/locale", "var/lib/apt/lists", "var/cache/apt")

# Each takes several seconds of an emulated processor, at boot or at every login.
MASKED = """
system/user@.service system/serial-getty@.service system/getty-static.service system/ldconfig.service
system/systemd-journal-catalog-update.service system/systemd-tmpfiles-clean.timer
system-generators/systemd-ssh-generator system-generators/systemd-getty-generator
system-generators/systemd-gpt-auto-generator system-generators/systemd-sysv-generator
""".split()

# Labels are attributes of files: nothing is loaded into the kernel of this machine.
LABEL = "cd /etc/selinux/default && setfiles -F -m -c policy/policy.* contexts/files/file_contexts /"

# What the vendor's installer has left on a host.
INSTALLED = "etc/etcd etc/sysconfig var/lib/etcd etc/systemd/system/dh-etcd.* etc/systemd/system/*.wants/dh-etcd.*"

# It runs in a mount namespace of its own. The arguments are the host's folder, its lower layers, and LABEL.
MAKE = """
mount -t overlay -o "$2,upperdir=$1/own,workdir=$1/work" disk "$1/root"
chroot "$1/root" sh -ec "systemd-sysusers; tar -C / -xp --acls; $3" <"$1/installed.tar"
mke2fs -q -t ext4 -d "$1/root" "$1/disk" 6G
"""


def check(suite: str) -> None:
    if suite != SUITE:
        raise LabError(f"a virtual machine runs {SUITE}, not {suite}", hint=f"lab up --suite {SUITE} --vm HOST")
    if os.uname().machine != "x86_64":
        raise CannotRun("a virtual machine runs the programs of this machine, which must be an x86_64")
    missing = [tool for tool in TOOLS if not shutil.which(tool)]
    if missing:
        raise CannotRun(f"not installed: {', '.join(missing)}", hint="contrib/install-deps vm")


def root() -> pathlib.Path:
    """The path of the cached root file system, which is built now if need be."""
    names = sorted(packages.lists(SUITE)["base"] + PACKAGES)
    where = paths.cache() / f"vm-{SUITE}-{packages.key(SUITE, names, RECIPE)}"
    with paths.lock(paths.cache() / f"vm-{SUITE}.lock", 1800, where):
        if not where.is_dir():
            print(f"building the {SUITE} root file system 'vm' ({len(names)} packages) …", file=sys.stderr)
            fresh = where.with_name(where.name + ".new")
            rootfs.unpack("minbase", SUITE, names, fresh)
            finish_root(fresh)
            os.rename(fresh, where)
    return where


def finish_root(at: pathlib.Path) -> None:
    """Unlike a container, the machine keeps Debian's units with their sandboxes, and PAM's sessions."""
    rootfs.finish_host(at)
    for folder in UNUSED:
        shutil.rmtree(at / folder, ignore_errors=True)
    paths.write(at / "etc/resolv.conf", "")
    paths.write(at / "etc/fstab", "/dev/vda / ext4 defaults 0 0\n")
    version = next((at / "usr/lib/modules").iterdir()).name
    shutil.copy2(at / f"boot/vmlinuz-{version}", at / "boot/kernel")
    run(["chroot", str(at), "mktirfs", "-o", "/boot/initrd", "-m", "no", "-M", "no", "--include-modules=virtio_blk",
         version], timeout=300, env=ENVIRONMENT)
    run(["chroot", str(at), "sh", "-c", LABEL], timeout=900, env=ENVIRONMENT)


def make(container: Host) -> None:
    """Ends a container, and makes a disk with its name, address, keys and installation in its folder."""
    folder, base = container.dir, root()
    container.exec(["systemctl", "stop", "dh-etcd"], check=False)
    with open(folder / "installed.tar", "wb") as archive:
        container.exec(["bash", "-O", "nullglob", "-c", f"cd / && tar -c --acls --ignore-failed-read {INSTALLED}"],
                       stdout=archive)
    container.cut_power()

    own = folder / "own"
    for name in ("machine-id", "hostname", "ssh/ssh_host_ed25519_key", "ssh/ssh_host_ed25519_key.pub",
                 "systemd/network/10-host0.network"):
        source = container.upper / "etc" / name
        paths.write(own / "etc" / name, source.read_bytes(), source.stat().st_mode & 0o777)
    paths.write(own / "etc/systemd/network/10-host0.link", "[Match]\nDriver=virtio_net\n\n[Link]\nName=host0\n")
    for name in MASKED:
        link = own / "etc/systemd" / name
        link.parent.mkdir(exist_ok=True)
        link.symlink_to("/dev/null")
    # Debian's SELinux policy does not let dbus-broker start polkit.
    wants = own / "etc/systemd/system/multi-user.target.wants"
    wants.mkdir()
    (wants / "polkit.service").symlink_to("/usr/lib/systemd/system/polkit.service")

    # The lab logs in with a key of its own, which a test of sshd's or dhetcd's settings leaves alone.
    run(["ssh-keygen", "-q", "-t", "ecdsa", "-N", "", "-C", "lab", "-f", str(folder / "key")])
    paths.write(own / "etc/ssh/lab_keys", (folder / "key.pub").read_text())
    paths.write(own / "etc/ssh/sshd_config.d/99-lab.conf",
                f"Match Address {container.lab.net.address}\n"
                "PermitRootLogin prohibit-password\nAuthorizedKeysFile /etc/ssh/lab_keys\nBanner none\n")
    for each in (own, *own.rglob("*")):
        if each.is_dir():
            each.chmod(0o755)

    for name in ("upper", "work"):
        shutil.rmtree(folder / name)
    (folder / "work").mkdir()
    layers = container.lab.overlay.partition(",")[0].rpartition(":")[0] + f":{base}"
    run(["unshare", "--mount", "--propagation=private", "sh", "-ec", MAKE, "make-disk", str(folder), layers, LABEL],
        timeout=900, host=container.name, env=ENVIRONMENT)
    for name in ("kernel", "initrd"):
        shutil.copy(base / "boot" / name, folder)
