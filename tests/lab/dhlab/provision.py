# SPDX-License-Identifier: LGPL-2.1-or-later
"""What a lab's hosts find on their disks at the first boot, written before it."""

import hashlib
import shutil

from . import deephaven, net, paths, services
from .run import run

VERSION = "1.20250101.001"
NEXT_VERSION = "1.20250601.002"  # master_install.sh brings it with installer=upgrades


def common(lab):
    """The layer that all hosts of a lab share: vendor tree, ssh, names."""
    top = lab.dir / "common"
    brought = NEXT_VERSION if lab.switches["installer"] == "upgrades" else VERSION
    vendor_tree(top, brought)
    if lab.switches["monit"] == "unit":
        deephaven.provision_common(lab, top)
    paths.write(top / deephaven.RECORD.lstrip("/"), "", 0o666)
    keys = lab.dir / "keys"
    keys.mkdir(parents=True, exist_ok=True)
    keygen(keys / "id_ed25519", f"dhetcd lab {lab.name}")
    private = (keys / "id_ed25519").read_bytes()
    public = (keys / "id_ed25519.pub").read_text()
    paths.write(top / "etc/dhetcd/ssh/id_ed25519", private, 0o600)
    paths.write(top / "etc/dhetcd/ssh/id_ed25519.pub", public)
    (top / "etc/dhetcd/ssh").chmod(0o700)
    paths.write(top / "etc/dh-standin.key", private, 0o600)
    paths.write(top / "root/.ssh/authorized_keys", public, 0o600)
    # Root owns the installer's folder, and the installer logs in to the nodes by their names.
    paths.write(top / "root/.ssh/config",
                "Host dh*\n    IdentityFile ~/.ssh/id_ed25519\n    IdentityFile /etc/dh-standin.key\n", 0o600)
    (top / "root").chmod(0o700)
    (top / "root/.ssh").chmod(0o700)
    known = []
    for host in lab.hosts:
        keygen(keys / host.name, host.name)
        key = " ".join((keys / f"{host.name}.pub").read_text().split()[:2])
        known.append(f"{host.name},{host.address} {key}\n")
    paths.write(top / "etc/ssh/ssh_known_hosts", "".join(known))
    paths.write(lab.dir / "known_hosts", "".join(known))
    names = "".join(f"{h.address} {h.name}\n" for h in lab.hosts)
    paths.write(top / "etc/hosts",
                f"127.0.0.1 localhost\n::1 localhost\n{net.BRIDGE_ADDRESS} lab\n{names}")
    paths.write(top / "etc/ssh/sshd_config.d/10-lab.conf",
                "HostKey /etc/ssh/ssh_host_ed25519_key\nPasswordAuthentication no\n")
    paths.write(top / "etc/systemd/journald.conf.d/10-lab.conf", "[Journal]\nStorage=persistent\nSystemMaxUse=200M\n")
    paths.write(top / "etc/dh-standin.conf", standin_conf(lab))
    paths.write(top / "opt/deephaven/installer/cluster.cnf", cluster_cnf(lab.hosts, version=brought))
    if lab.thrifty:
        paths.write(top / "etc/systemd/system.conf.d/10-lab.conf", "[Manager]\nDefaultEnvironment=GOMAXPROCS=1 GOGC=400 "
                    f"{deephaven.SECOND_LOOK_VARIABLE}={deephaven.BRIEF_STEADY_SECONDS}\n")


def standin_conf(lab) -> str:
    settings = dict(sorted(lab.switches.items()))
    if lab.site:
        settings["site"] = "yes"
        settings |= {f"start_{one.name}": services.SLOW_SECONDS for one in services.OF_SITE if one.is_slow}
    return "".join(f"{key}={value}\n" for key, value in settings.items())


def vendor_tree(top, brought=VERSION):
    tree = top / "usr/illumon" / VERSION
    shutil.copytree(paths.VENDOR, tree, ignore=shutil.ignore_patterns("installer", "monit"))
    (top / "usr/illumon/latest").symlink_to(VERSION)
    installer = top / "opt/deephaven/installer"
    shutil.copytree(paths.VENDOR / "installer", installer, ignore=shutil.ignore_patterns("java"))
    shutil.copy(installer / "master_install.sh", installer / f"Installer-{brought}.jar")
    (top / "usr/local/bin").mkdir(parents=True)
    shutil.copy2(paths.VENDOR / "installer/java", top / "usr/local/bin/java")
    (top / "usr/local/lib").mkdir()  # The installer also runs on a host without /usr/illumon.
    shutil.copy2(paths.VENDOR / "lib/standin.sh", top / "usr/local/lib/dh-standin.sh")
    for each in [top, *top.rglob("*")]:  # whatever the checkout's owner and umask were
        if not each.is_symlink():
            shutil.chown(each, "root", "root")
            each.chmod(0o755 if each.is_dir() or each.stat().st_mode & 0o100 else 0o644)


def keygen(path, comment):
    if not path.exists():
        run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", str(path)])


def host(lab, at):
    """The layer of one host."""
    at.upper.mkdir(parents=True)
    machine_id = hashlib.sha256(f"{lab.name}/{at.name}/{lab.born}".encode()).hexdigest()[:32]
    paths.write(at.upper / "etc/machine-id", machine_id + "\n", 0o444)
    paths.write(at.upper / "etc/hostname", at.name + "\n")
    keys = lab.dir / "keys"
    paths.write(at.upper / "etc/ssh/ssh_host_ed25519_key", (keys / at.name).read_bytes(), 0o600)
    paths.write(at.upper / "etc/ssh/ssh_host_ed25519_key.pub",
                (keys / f"{at.name}.pub").read_bytes())
    paths.write(at.upper / "etc/systemd/network/10-host0.network",
                f"[Match]\nName=host0\n\n[Network]\nAddress={at.address}/24\n"
                "LinkLocalAddressing=no\nIPv6AcceptRA=no\nLLDP=no\nEmitLLDP=no\n")


def cluster_cnf(hosts, generated=False, version=VERSION):
    """cluster.cnf as an operator wrote it, and what the installer's jar adds to it. Without a version, dhetcd makes the
    installer's first run also for nodes that are ready."""
    text = ["# cluster.cnf of the lab", "DH_CLUSTER_NAME=lab", "DH_LOCAL_DIR=/opt/deephaven/installer",
            'DH_REMOTE_DIR="/opt/deephaven/installer"', *([f"DH_VERSION={version}"] if version else [])]
    for n, h in enumerate(hosts, 1):
        text += ["", f"#{'Infra' if n == 1 else f'Query{n - 1}'}",
                 f'DH_NODE_{n}_NAME="{h.name}"',
                 f"DH_NODE_{n}_ROLE_INFRA={'true' if n == 1 else 'false'}",
                 f"DH_NODE_{n}_ROLE_ETCD=true",
                 f"DH_NODE_{n}_ROLE_QUERY={'false' if n == 1 else 'true'}"]
    if generated:
        text += ["", f"DH_NODE_COUNT={len(hosts)}"]
        text += [f'DH_NODE_{n}_FQDN="{h.name}"' for n, h in enumerate(hosts, 1)]
    return "\n".join(text) + "\n"
