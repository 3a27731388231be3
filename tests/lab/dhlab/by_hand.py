# SPDX-License-Identifier: LGPL-2.1-or-later
"""What a careful person does to a cluster without dhetcd. Hosts are given by name.

A change of members is complete: it mends initial-cluster, the clients' endpoints and the package on the members. The
functions expect the lab's default kind of TLS and of client folders."""

from __future__ import annotations

import concurrent.futures
import json
import os
import pathlib
import re
import shutil
import tempfile
import typing

from . import cgroup, paths, script_owner
from .clients import CLIENTS
from .cluster import CONFIG, ILLUMON, PACKAGE
from .errors import LabError
from .layout import unwrap
from .odd import CA, DATA, SSL, NotPossible
from .run import run, wait_until

if typing.TYPE_CHECKING:
    from .lab import Lab

Names = typing.Sequence[str]

SECONDS = 300  # for one script or one wait, on a busy machine
ENABLE = f"{ILLUMON}/install/etcd/enable_dh_etcd_systemd.sh"
SNAPSHOT = "/root/by-hand.snapshot"
MAILBOX = "/var/mail/admin"
VENDOR_FILES = "etc/etcd etc/sysconfig/deephaven"
# An ordinary stop is canceled by a call that arrives meanwhile.
STOP_DHETCD = "systemctl stop --job-mode=replace-irreversibly dhetcd-history dhetcdd || true"
# If a stop cancels the start that a call has caused, dbus-daemon fails all calls for 25 s. So that start ends first.
STOP_DHETCD_FOR_NOW = f"systemctl start dhetcdd || true; {STOP_DHETCD}"


# -- tools --------------------------------------------------------------------------------------
def sh(lab: Lab, host: str, script: str, text: str = "") -> str:
    return lab.exec(host, ["bash", "-ec", script], timeout=SECONDS, input=text).stdout


def each(hosts: Names, work: typing.Callable[[str], typing.Any]) -> list:
    """Calls work(host) for all hosts at once, and returns the results in order."""
    with concurrent.futures.ThreadPoolExecutor(max(len(hosts), 1)) as pool:
        return list(pool.map(work, hosts))


def copy(lab: Lab, source: str, target: str, tar_arguments: str) -> None:
    """Copies files with their owners. tar exits with 1 if a file changes while it is read."""
    argv = ["sh", "-c", f"tar -C / -cS {tar_arguments} || [ $? = 1 ]"]
    lab.exec(target, ["tar", "-C", "/", "-x"], input=lab.exec(source, argv, text=False).stdout, text=False)


def etcdctl(lab: Lab, host: str, *words: str, done_if: str | None = None) -> None:
    """Tries until etcd agrees: it refuses a change of members for 5 s after a member has connected. An error with the
    words `done_if` shows that an earlier try has worked, although it timed out."""
    def has_worked() -> bool:
        done = lab.etcdctl(host, *words, check=False)
        if done.returncode != 0 and not (done_if and done_if in done.stderr):
            raise LabError(done.stderr.strip()[-300:])
        return True

    wait_until(f"etcdctl {' '.join(words)}", has_worked, SECONDS, host, every=1)


def listed(lab: Lab, host: str) -> dict[str, dict]:
    """Returns etcd's member list on that host, by the name of each member's host."""
    said = wait_until("etcd lists its members", lambda: lab.etcdctl(host, "member", "list", "-w", "json").stdout,
                      SECONDS, host, every=1)
    return {lab.host(re.search(r"//([\d.]+)", row["peerURLs"][0])[1]).name: row for row in json.loads(said)["members"]}


def cluster_id(lab: Lab, host: str) -> str:
    """Returns the vendor's ID, which is also the token of the first cluster."""
    return os.path.basename(os.readlink(lab.host(host).path("/etc/etcd/dh/latest")))


def name_of(lab: Lab, host: str) -> str:
    return re.search(r"^name: *['\"]?([\w-]+)", lab.read(host, CONFIG), re.MULTILINE)[1]


def peer_url(lab: Lab, host: str) -> str:
    return f"https://{lab.host(host).address}:2380"


def initial_cluster(lab: Lab, names: dict[str, str]) -> str:
    return ",".join(f"{name}={peer_url(lab, host)}" for host, name in sorted(names.items(), key=lambda row: row[1]))


def wait_serving(lab: Lab, *hosts: str) -> None:
    """Waits until the member on each host takes a write."""
    each(hosts, lambda host: etcdctl(lab, host, "put", f"/by-hand/{host}", "x"))


def enable(lab: Lab, *hosts: str) -> None:
    """On a busy machine the first start may fail or time out, and systemd tries again."""
    each(hosts, lambda host: lab.exec(host, [ENABLE], check=False, timeout=SECONDS))
    each(hosts, lambda host: etcdctl(lab, host, "get", "/by-hand"))


# -- clients and configuration ------------------------------------------------------------------
def mend(lab: Lab, names: dict[str, str]) -> None:
    """Writes these members, {host: etcd's name}, into the files of those among them that are on."""
    endpoints = "".join(f"https://{lab.host(host).address}:2379\n" for host in sorted(names, key=names.get))
    each([host for host in names if lab.host(host).init_pid()], lambda host: sh(lab, host, f"""
        sed -i -e 's|^initial-cluster: .*|initial-cluster: {initial_cluster(lab, names)}|' \
            -e 's|^initial-cluster-state: .*|initial-cluster-state: new|' {CONFIG}
        work=$(mktemp -d)
        tar -C $work -xf {PACKAGE}
        tee {CLIENTS}/*/endpoints $work/dh-etcd/client/*/endpoints
        tar -C $work -czf {PACKAGE} dh-etcd
        rm -r $work""", endpoints))


def install_clients(lab: Lab, member: str, host: str) -> None:
    """Gives a host the client folders and the package of a member, as the vendor's installer would."""
    copy(lab, member, host, f"{CLIENTS[1:]} {PACKAGE[1:]}")


def retire(lab: Lab, host: str) -> None:
    """Stops and disables etcd, and moves its data to /root."""
    sh(lab, host, f"""
        systemctl -q disable --now dh-etcd || true
        systemctl reset-failed dh-etcd || true
        [ -e {CONFIG} ] || exit 0
        sed -i 's|^initial-cluster-state: .*|initial-cluster-state: existing|' {CONFIG}
        [ ! -e {DATA} ] || mv {DATA} $(mktemp -d /root/old-data.XXXXXX)""")


def wipe(lab: Lab, host: str) -> None:
    """Leaves the host as it comes from a template that has Deephaven's software."""
    sh(lab, host, f"""
        systemctl -q disable --now dh-etcd || true
        {STOP_DHETCD_FOR_NOW}
        cd /
        rm -rf {VENDOR_FILES} var/lib/etcd/dh var/lib/dhetcd/* etc/systemd/system/dh-etcd.service
        systemctl daemon-reload""")


# -- members ------------------------------------------------------------------------------------
def add_by_page(lab: Lab, member: str, *new: str) -> None:
    """Follows the vendor's page on `member`. Every member gets new certificates, and is restarted."""
    rows = listed(lab, member)
    members = [lab.host(host).address for host in sorted(rows, key=lambda host: rows[host]["name"])]
    for host in new:
        retire(lab, host)
    lab.write(member, "/root/.ssh/id_ed25519", (lab.dir / "keys/id_ed25519").read_text(), 0o600)
    lab.write(member, "/root/by-page", (paths.TREE / "tests/bench/by-page").read_text())
    nodes = [lab.host(host).address for host in new]
    lab.exec(member, ["bash", "/root/by-page", " ".join(members), " ".join(nodes)], timeout=SECONDS * len(new))


def trusted_ca(lab: Lab, members: Names) -> str:
    """Returns the certificate and the key of a CA that all members and their clients trust."""
    bundles = [lab.read(host, path) for host in members for path in (f"{SSL}/ca.crt", f"{CLIENTS}/root/cacert")]
    for host in lab.hosts:
        if host.path(f"{CA}.key").exists() and all(host.read(f"{CA}.crt").strip() in text for text in bundles):
            return host.read(f"{CA}.crt") + host.read(f"{CA}.key")
    raise NotPossible("no host has the key of a CA that all members trust")


def add_by_docs(lab: Lab, member: str, new: str) -> None:
    """Follows etcd's documentation: a copy of a member's configuration with certificates of its own, "member add", and
    a start. No member is restarted."""
    names = {host: row["name"] for host, row in listed(lab, member).items()}
    ca, address = trusted_ca(lab, list(names)), lab.host(new).address
    name = names[new] = next(f"etcd-{n}" for n in range(1, len(names) + 2) if f"etcd-{n}" not in names.values())

    retire(lab, new)
    copy(lab, member, new, f"--exclude={os.path.dirname(CA)[1:]} {VENDOR_FILES}")
    sh(lab, new, f"""
        sed -i -e 's|//{lab.host(member).address}:|//{address}:|g' -e "s|^name: .*|name: '{name}'|" \
            -e 's|^initial-cluster: .*|initial-cluster: {initial_cluster(lab, names)}|' \
            -e 's|^initial-cluster-state: .*|initial-cluster-state: existing|' {CONFIG}
        cd $(mktemp -d)
        cat >ca.pem
        echo "subjectAltName = IP:{address},IP:127.0.0.1,DNS:localhost,DNS:$(cat {CLIENTS}/root/authority)" >extensions
        printf '%s\\n' 'keyUsage = digitalSignature' 'extendedKeyUsage = serverAuth, clientAuth' >>extensions
        for use in server peer; do
            openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /O=Deephaven/CN={name} \
                -keyout key -out request
            cat key >{SSL}/$use.key
            openssl x509 -req -days 3650 -in request -CA ca.pem -set_serial $SRANDOM -extfile extensions >{SSL}/$use.crt
        done
        rm -r $PWD""", ca)

    etcdctl(lab, member, "member", "add", name, f"--peer-urls={peer_url(lab, new)}", done_if="URLs already exists")
    enable(lab, new)
    mend(lab, names)


def remove(lab: Lab, member: str, old: str) -> None:
    """Runs "member remove" on `member`, and retires `old` if it is on."""
    rows = listed(lab, member)
    etcdctl(lab, member, "member", "remove", f"{rows.pop(old)['ID']:x}", done_if="member not found")
    if lab.host(old).init_pid():
        retire(lab, old)
    mend(lab, {host: row["name"] for host, row in rows.items()})


# -- data ---------------------------------------------------------------------------------------
def save_snapshot(lab: Lab, member: str) -> bytes:
    etcdctl(lab, member, "snapshot", "save", SNAPSHOT)
    return lab.host(member).path(SNAPSHOT).read_bytes()


def restore(lab: Lab, members: Names, snapshot: bytes, vendor_token: bool = False) -> None:
    """Makes a new cluster of these hosts, which have a member's configuration. With the vendor's token, the first
    members get the cluster ID and the member IDs that they had at first."""
    names = {host: name_of(lab, host) for host in members}
    token = cluster_id(lab, members[0]) if vendor_token else f"by-hand-{os.urandom(4).hex()}"

    def fill(host: str) -> None:
        lab.write(host, SNAPSHOT, snapshot, 0o600)
        sh(lab, host, f"""
            $(command -v etcdutl || echo etcdctl) snapshot restore {SNAPSHOT} --data-dir {DATA} --name {names[host]} \
                --initial-cluster {initial_cluster(lab, names)} --initial-cluster-token {token} \
                --initial-advertise-peer-urls {peer_url(lab, host)}
            chown -R etcd:irisadmin {DATA}""")

    each(members, lambda host: retire(lab, host))
    each(members, fill)
    mend(lab, names)
    enable(lab, *members)


def clone(lab: Lab, member: str, target: str) -> None:
    """Gives `target` the files that an image of the member has, dhetcd's records too, and makes it a cluster of one
    with the member's data. A real clone is then booted: see reboot()."""
    snapshot = save_snapshot(lab, member)
    wipe(lab, target)
    copy(lab, member, target, f"--ignore-failed-read {VENDOR_FILES} var/lib/dhetcd")  # it may have no records yet
    sh(lab, target, f"""
        {ILLUMON}/install/etcd/config_generator.sh --self-signed --servers {lab.host(target).address} \
            --cluster-id {cluster_id(lab, member)} --root-user-dhadmin
        cd $(mktemp -d)
        tar -xf {PACKAGE}
        for client in {CLIENTS}/*/; do cp $client/password dh-etcd/client/$(basename $client)/; done
        tar -czf dh_etcd_config.tgz dh-etcd
        {ILLUMON}/install/config_packager.sh etcd unpackage-server 1
        {ILLUMON}/install/config_packager.sh etcd unpackage-client
        rm -r $PWD""")
    restore(lab, [target], snapshot, vendor_token=True)


# -- machines -----------------------------------------------------------------------------------
def take_image(lab: Lab, host: str) -> pathlib.Path:
    """Copies the host's disk, as a hypervisor does: a host that is on is frozen meanwhile."""
    at, image = lab.host(host), pathlib.Path(tempfile.mkdtemp(prefix=f"image-{host}.", dir=lab.dir)) / "upper"
    group, is_on = cgroup.mount() / at.cgroup, at.init_pid()
    try:
        if is_on:
            (group / "cgroup.freeze").write_text("1")
            wait_until("the host is frozen", lambda: "frozen 1" in (group / "cgroup.events").read_text(), SECONDS, host)
        run(["cp", "-a", "--sparse=always", str(at.upper), str(image)], SECONDS)
    finally:
        if is_on:
            (group / "cgroup.freeze").write_text("0")
    return image


def revert(lab: Lab, host: str, image: pathlib.Path, keep_data: bool = False) -> None:
    """Switches the host off, and gives it the disk of the image. The journal stays, for the test to read. With
    `keep_data`, etcd's data stays too, as on a volume of its own."""
    at = lab.host(host)
    at.cut_power()
    former = at.upper.rename(at.dir / "former")
    run(["cp", "-a", "--sparse=always", str(image), str(at.upper)], SECONDS)
    for kept in ["var/log/journal"] + ["var/lib/etcd"] * keep_data:
        shutil.rmtree(at.upper / kept, ignore_errors=True)
        (former / kept).rename(at.upper / kept)
    shutil.rmtree(former)


def settle(lab: Lab, *hosts: str, timeout: float = SECONDS) -> None:
    """Waits until the recovery and the exchange of histories have ended on these hosts, or only wait for others."""
    def has_ended(host: str) -> bool:
        shown = lab.exec(host, ["systemctl", "show", "--value", "-p", "ActiveState,Job", "dhetcd-recover.service"])
        if shown.stdout.split() not in (["inactive"], ["failed"]):
            return False
        shown = lab.exec(host, ["systemctl", "show", "--value", "-p", "ActiveState,Job,StatusText", "dhetcd-history"])
        return shown.stdout.split() in (["inactive"], ["failed"]) or "Waiting" in shown.stdout

    for host in hosts:
        wait_until("the recovery has ended", lambda: has_ended(host), timeout, host, every=1)


def boot(lab: Lab, *hosts: str) -> None:
    """A boot does not end while etcd waits for a quorum, so this waits only until dhetcd has had its turn."""
    for host in hosts:
        lab.boot(host, wait=False)
    for host in hosts:
        wait_until("sshd answers", lab.host(host).ssh_banner, SECONDS, host, every=0.5)
    settle(lab, *hosts)


def stop_etcd(lab: Lab, *hosts: str) -> None:
    each(hosts, lambda host: lab.exec(host, ["systemctl", "stop", "dh-etcd"], check=False, timeout=SECONDS))


def reboot(lab: Lab, *hosts: str) -> None:
    stop_etcd(lab, *hosts)
    for host in hosts:
        lab.cut_power(host)
    boot(lab, *hosts)


# -- dhetcd itself ------------------------------------------------------------------------------
def lose_records(lab: Lab, host: str) -> None:
    sh(lab, host, f"{STOP_DHETCD_FOR_NOW}; rm -rf /var/lib/dhetcd/*")


def is_installed(lab: Lab, host: str) -> bool:
    """The host must be on."""
    return lab.host(host).path("/usr/bin/dhetcd").exists()


def purge(lab: Lab, host: str) -> None:
    """Removes dhetcd's files between the Debian package's own scripts. Raises NotPossible if those refuse."""
    scripts, top = paths.TREE / "contrib/packaging/debian", lab.dir / "install"
    done = lab.exec(host, ["sh", "-s", "remove"], check=False, input=(scripts / "dhetcd.prerm").read_text())
    if done.returncode != 0:
        raise NotPossible(done.stderr.strip(), host)

    files = [f"/{path.relative_to(top)}" for path in top.rglob("*") if path.is_symlink() or not path.is_dir()]
    sh(lab, host, f"xargs -d '\\n' rm -f; {STOP_DHETCD}; systemctl daemon-reload", "\n".join(files))
    lab.exec(host, ["sh", "-s", "purge"], input=(scripts / "dhetcd.postrm").read_text())


def install(lab: Lab, host: str) -> None:
    """Installs dhetcd again after purge(), with the lab's ssh key and the default settings."""
    for top, names in ((lab.dir / "install", sorted(os.listdir(lab.dir / "install"))),
                       (lab.dir / "common", ["etc/dhetcd"])):
        archive = run(["tar", "-C", str(top), "-c", *names], text=False).stdout
        lab.exec(host, ["tar", "-C", "/", "-x", "--no-overwrite-dir", "--keep-directory-symlink"], input=archive,
                 text=False)
    sh(lab, host, "systemd-tmpfiles --create dhetcd.conf")
    lab.exec(host, ["sh", "-s", "configure"],
             input=(paths.TREE / "contrib/packaging/debian/dhetcd.postinst").read_text())
    sh(lab, host, "systemctl start dhetcd-recover.timer")
    if lab.switches["script_owner"] != "root":
        script_owner.apply(lab.host(host), lab.switches["script_owner"])


def fire_recover_timer(lab: Lab, *hosts: str) -> None:
    each(hosts, lambda host: sh(lab, host, "systemctl start dhetcd-recover.service"))
    settle(lab, *hosts)


def fire_nightly_timers(lab: Lab, host: str) -> dict[str, str]:
    """Runs the units of the backup and of the doctor. Returns the last lines of each one that has failed."""
    failed = {}
    for unit in ("dhetcd-backup.service", "dhetcd-doctor.service"):
        if lab.exec(host, ["systemctl", "start", unit], check=False, timeout=3 * SECONDS).returncode != 0:
            failed[unit] = lab.journal(host, "-q", "-o", "cat", "-n", "8", "-u", unit)
    return failed


def catch_mail(lab: Lab, *hosts: str) -> None:
    """From now on these hosts notify by mail, which mail() returns."""
    for host in hosts:
        lab.write(host, "/usr/sbin/sendmail", f"#!/bin/sh\ncat >>{MAILBOX}\n", 0o755)
        sh(lab, host, f"mkdir -p /var/mail; touch {MAILBOX}; echo MAIL_TO=admin@example.com >>/etc/dhetcd/notify.conf")


def mail(lab: Lab, host: str) -> str:
    return unwrap(lab.read(host, MAILBOX))
