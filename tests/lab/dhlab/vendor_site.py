# SPDX-License-Identifier: LGPL-2.1-or-later
"""Turns a lab's hosts into the vendor's site: the nodes' roles, their accounts, and the installer's service account."""

import os
import re
import typing

from . import provision, services
from .deephaven import INSTALLER_DIR
from .errors import LabError
from .host import Host

if typing.TYPE_CHECKING:
    from .lab import Lab

HOSTS = 4
SWITCHES = {"monit": "unit", "installer": "stops"}
# The command "lab up --site" also has these, because other imitations of Deephaven behave so.
COMMAND_SWITCHES = {"script_owner": "admin", "packager": "elaborate", "installer_clients": "rewrites"}
SERVICE_USER = "dh_service"
CNF = f"{INSTALLER_DIR}/cluster.cnf"
INSTALLED_CNF = "/etc/sysconfig/deephaven/cluster.cnf"
INSTALL_ETCD = "/usr/illumon/latest/install/etcd/install_etcd.sh"

SUDOERS = f"""\
{SERVICE_USER} ALL=(ALL) NOPASSWD: ALL
{services.ADMIN} ALL=({services.QUERY_USER}, {services.MERGE_USER}) NOPASSWD: ALL
"""

# The script reads the service account's public key. Without root's key the installer has only that account's.
ADD_ACCOUNTS = f"""
useradd --create-home --groups {services.ADMIN} {services.QUERY_USER}
useradd --create-home --groups {services.ADMIN} {services.MERGE_USER}
useradd --create-home --shell /bin/bash {SERVICE_USER}
install -d -m 0700 -o {SERVICE_USER} -g {SERVICE_USER} ~{SERVICE_USER}/.ssh
cat >~{SERVICE_USER}/.ssh/authorized_keys
chown {SERVICE_USER}: ~{SERVICE_USER}/.ssh/authorized_keys
rm /etc/dh-standin.key
"""

# etcdctl stays, because it stands in for the Java client of Deephaven's processes.
REMOVE_ETCD = """
userdel etcd
rm -rf /usr/bin/etcd /usr/bin/etcdutl /var/lib/etcd /etc/etcd /etc/default/etcd
"""

# The installation host keeps only the installer, java and dhetcd. It has no ssh key of dhetcd, and accepts none.
REMOVE_DEEPHAVEN = f"""
rm -rf /usr/illumon /etc/sysconfig/deephaven /usr/bin/etcdctl /usr/bin/monit /etc/systemd/system/monit.service
rm -rf /etc/dhetcd/ssh /root/.ssh /etc/dh-standin.key
userdel {services.ADMIN}
useradd --create-home --shell /bin/bash {SERVICE_USER}
install -d -m 0700 -o {SERVICE_USER} -g {SERVICE_USER} ~{SERVICE_USER}/.ssh
"""


def check(lab: "Lab") -> None:
    """Refuses the options that do not fit the site."""
    if lab.installation_host and (not lab.site or lab.count <= services.LAST_QUERY_NODE):
        raise LabError(f"an installation host needs a site with more than {services.LAST_QUERY_NODE} hosts",
                       hint="lab up --site --installation-host")
    if lab.switches["monit"] != "unit":
        raise LabError("the vendor's site always has monit", hint="lab up --site")
    if lab.members_at_start > services.LAST_QUERY_NODE:
        raise LabError(f"the vendor's site has at most {services.LAST_QUERY_NODE} members", hint="lab up --site")
    if lab.vm:
        raise LabError("the vendor's site has no virtual machines", hint="lab up --site")


def is_merge_node(host: Host) -> bool:
    return host.lab.site and host.number > services.LAST_QUERY_NODE and host.lab.has_deephaven(host)


def roles(host: Host) -> list[str]:
    if is_merge_node(host):
        return ["MERGE"]
    first = "INFRA" if host.number == 1 else "QUERY"
    return [first, "ETCD"] if host.number <= host.lab.members_at_start else [first]


def cluster_cnf(lab: "Lab") -> str:
    """cluster.cnf as the operator wrote it, without the jar's part."""
    lines = ['DH_CLUSTER_NAME="lab"', f'DH_SSH_USER="{SERVICE_USER}"', f'DH_LOCAL_DIR="{INSTALLER_DIR}"',
             'DH_REMOTE_DIR="/tmp/dh/install"', f'DH_VERSION="{provision.VERSION}"']
    for host in filter(lab.has_deephaven, lab.hosts):
        lines += ["", f'DH_NODE_{host.number}_NAME="{host.name}"']
        lines += [f"DH_NODE_{host.number}_ROLE_{role}=true" for role in roles(host)]
    return "\n".join(lines) + "\n\n"


def build(lab: "Lab") -> None:
    """Is called when the first cluster serves, and before monit starts."""
    key = lab.dir / "keys" / SERVICE_USER
    provision.keygen(key, SERVICE_USER)
    lab.all(lambda host: prepare_node(host, key.with_suffix(".pub").read_text()))

    installer, private = lab.installer_host(), f"/home/{SERVICE_USER}/.ssh/id_ed25519"
    installer.write(private, key.read_bytes(), 0o600)
    installer.write(CNF, cluster_cnf(lab))
    installer.exec(["chown", "-R", f"{SERVICE_USER}:", private, INSTALLER_DIR])
    run_jar(lab)
    for host in filter(lab.has_deephaven, lab.hosts):
        host.write(INSTALLED_CNF, installer.read(CNF))
    choose_version(lab, lab.switches["installer"])


def prepare_node(host: Host, public_key: str) -> None:
    if not host.lab.has_deephaven(host):
        host.exec(["bash", "-ec", REMOVE_ETCD + REMOVE_DEEPHAVEN])
        return

    script = ADD_ACCOUNTS
    if host is not host.lab.installer_host():
        script += "rm -r /opt/deephaven\n"
    if "ETCD" not in roles(host):
        script += REMOVE_ETCD
    if is_merge_node(host):
        script += "rm -r /etc/dhetcd /root/.ssh\n"
    host.exec(["bash", "-ec", script], input=public_key)
    host.write("/etc/sudoers.d/deephaven", SUDOERS, 0o440)


def as_owner(*argv: str) -> list[str]:
    """The command line that runs argv in the installer's folder, as its owner."""
    return ["runuser", "-u", SERVICE_USER, "--", "env", "-C", INSTALLER_DIR, *argv]


def jar(lab: "Lab") -> str:
    return next(lab.installer_host().path(INSTALLER_DIR).glob("Installer-*.jar")).name


def run_jar(lab: "Lab") -> None:
    lab.installer_host().exec(as_owner("java", "-jar", f"./{jar(lab)}"))


def edit_cnf(lab: "Lab", edit: typing.Callable[[str], str]) -> None:
    """Writes in place, so that the file keeps its owner."""
    path = lab.installer_host().path(CNF)
    path.write_text(edit(path.read_text()))


def choose_version(lab: "Lab", installer: str | None) -> None:
    """DH_VERSION and the jar's name say which version an installer of this kind leaves on the nodes."""
    infra = lab.hosts[0]
    version = provision.NEXT_VERSION if installer == "upgrades" else os.readlink(infra.path("/usr/illumon/latest"))
    edit_cnf(lab, lambda text: re.sub(r"(?m)^DH_VERSION=.*", f'DH_VERSION="{version}"', text))
    folder = lab.installer_host().path(INSTALLER_DIR)
    (folder / jar(lab)).rename(folder / f"Installer-{version}.jar")


def give_etcd_role(lab: "Lab", hosts: typing.Iterable[Host]) -> None:
    """Does step 1 of the vendor's page: edits cluster.cnf, and runs the jar."""
    added = "".join(f"DH_NODE_{host.number}_ROLE_ETCD=true\n" for host in hosts)
    edit_cnf(lab, lambda text: text.partition("DH_NODE_COUNT=")[0] + added)
    run_jar(lab)


def make_ready(lab: "Lab", host: Host) -> None:
    if "QUERY" not in roles(host):
        raise LabError("is not a query node of the vendor's site", host.name)
    programs = lab.hosts[0].exec(["env", "-C", "/usr/bin", "sh", "-c", "tar -c --exclude=etcdctl etcd*"], text=False)
    host.exec([INSTALL_ETCD], input=programs.stdout, text=False)
