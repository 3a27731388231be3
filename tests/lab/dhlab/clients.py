# SPDX-License-Identifier: LGPL-2.1-or-later
"""The oracle: whether Deephaven's clients work. Each host's client folders are tried there with the real etcdctl."""

from __future__ import annotations

import dataclasses
import json
import re
import time
import typing
import urllib.parse

from .client import Client
from .cluster import PACKAGE
from .errors import LabError
from .host import Host

if typing.TYPE_CHECKING:
    from .lab import Lab

CLIENTS = "/etc/sysconfig/deephaven/etcd/client"
PATIENCE_SECONDS = 20  # for an election, and for a member that has just been started


@dataclasses.dataclass(frozen=True)
class Folder:
    """A client folder; `files` and `content` have cacert, cert and key by these names, also where they end in .pem."""
    path: str
    files: dict[str, str]
    content: dict[str, str]

    @property
    def endpoints(self) -> list[str]:
        return [word for word in re.split(r"[,\s]+", self.content["endpoints"]) if word]

    @property
    def login(self) -> str:
        return f"{self.content.get('user', '').strip()}:{self.content.get('password', '').strip()}"

    @property
    def connection(self) -> tuple[str, ...]:
        return tuple(self.content.get(name, "") for name in ("endpoints", "cacert", "authority", "cert", "key"))


def read_folder(host: Host, path: str) -> Folder:
    files, content = {}, {}
    for name in ("endpoints", "user", "password", "authority", "cacert", "cert", "key"):
        for candidate in (f"{path}/{name}", f"{path}/{name}.pem"):
            if name not in files and host.path(candidate, follow=True).is_file():
                files[name], content[name] = candidate, host.read(candidate)
    return Folder(path, files, content)


def folders(host: Host, top: str = CLIENTS) -> list[Folder]:
    """The client folders of a host, root's first."""
    found = host.path(top, follow=True)
    names = sorted((p.name for p in found.iterdir()), key=lambda n: (n != "root", n)) if found.is_dir() else []
    return [folder for folder in (read_folder(host, f"{top}/{name}") for name in names) if "endpoints" in folder.files]


def etcdctl(host: Host, folder: Folder, endpoints: list[str], *args: str) -> typing.Any:
    """The real etcdctl with nothing but the files of that folder."""
    env = {"ETCDCTL_API": "3", "ETCDCTL_ENDPOINTS": ",".join(endpoints)}
    env |= {f"ETCDCTL_{name.upper()}": folder.files[name] for name in ("cacert", "cert", "key") if name in folder.files}
    if "cert" not in folder.files:
        env["ETCDCTL_USER"] = folder.login
    return host.exec(["/usr/bin/etcdctl", *args], env=env, check=False, timeout=60)


def server_of(lab: Lab, endpoint: str) -> Host | None:
    name = urllib.parse.urlsplit(endpoint if "//" in endpoint else f"//{endpoint}").hostname
    return next((host for host in lab.hosts if name in (host.name, host.address)), None)


def certificate_of(lab: Lab, server: Host) -> bytes | None:
    """The certificate of a member's client port, as DER; None unless it serves a client that trusts everybody."""
    client = Client(lab)
    try:
        client.connect(timeout=2, first=server)
        client.has("health", 2)
        return client.channel.sock.getpeercert(binary_form=True)
    except (OSError, ValueError):
        return None
    finally:
        client.close()


def has_name(certificate: bytes, name: str) -> bool:
    """etcdctl cannot be given an authority, so the name is looked up here: a dNSName has the tag 0x82."""
    return any(bytes([0x82, len(one)]) + one.encode() in certificate for one in (name, "*." + name.partition(".")[2]))


def reaches(host: Host, server: Host) -> bool:
    return host.exec(["timeout", "2", "bash", "-c", f"</dev/tcp/{server.address}/2379"], check=False).returncode == 0


def failures(host: Host, folder: Folder, endpoints: list[str]) -> dict[str, str]:
    """{endpoint: error}. "endpoint health" logs in and reads at each endpoint; an alarm is no fault of a client."""
    done = etcdctl(host, folder, endpoints, "endpoint", "health", "-w", "json")
    try:
        rows = {row["endpoint"]: row for row in json.loads(done.stdout)}
    except ValueError:
        rows = {}
    found = {}
    for endpoint in endpoints:
        row = rows.get(endpoint, {})
        if not row.get("health") and "alarm" not in row.get("error", "").lower():
            cause = re.search(r"(x509|tls): [^\\\"]*", done.stderr)
            found[endpoint] = cause.group(0) if cause else row.get("error") or done.stderr.strip()[-300:]
    return found


def problems_of(lab: Lab, host: Host, folder: Folder, serving: dict[Host, bytes], complete: bool) -> list[str]:
    servers = {endpoint: server_of(lab, endpoint) for endpoint in folder.endpoints}
    problems = []
    if complete:
        problems += [f"lists {endpoint}, where no member serves"
                     for endpoint, at in servers.items() if at not in serving]
        problems += [f"does not list {at.name}" for at in serving if at not in servers.values()]
    endpoints = [endpoint for endpoint, at in servers.items() if at in serving]
    authority = folder.content.get("authority", "").strip()
    if authority:
        problems += [f"the certificate of {endpoint} is not valid for its authority {authority}"
                     for endpoint in endpoints if not has_name(serving[servers[endpoint]], authority)]
    for endpoint, error in (failures(host, folder, endpoints) if endpoints else {}).items():
        if complete or reaches(host, servers[endpoint]):
            problems.append(f"cannot use {endpoint}: {error}")
    if endpoints and not problems:
        lab.proven_logins.add(folder.login)
    return [f"{host.name}: {folder.path}: {text}" for text in problems]


def problems(lab: Lab, hosts: list[Host], complete: bool, top: str) -> list[str]:
    plugged = [host for host in lab.hosts if host.init_pid() and host.name not in lab.cuts()["links"]]
    serving = {host: certificate for host in plugged if (certificate := certificate_of(lab, host))}
    found = []
    for host in hosts:
        if host not in plugged:
            continue
        tried = set()
        for folder in folders(host, top):
            if folder.connection not in tried or folder.login not in lab.proven_logins:
                tried.add(folder.connection)
                found += problems_of(lab, host, folder, serving, complete)
        if complete and not tried and (host in serving or top != CLIENTS):
            found.append(f"{host.name}: {top} has no client folder")
    return found


def check(lab: Lab, hosts: list[Host], complete: bool = False, top: str = CLIENTS,
          patience: float = PATIENCE_SECONDS) -> None:
    """Raises LabError unless every client folder of the running hosts works at each endpoint that it lists.

    An endpoint is left out where nobody serves, or where the network is cut. With `complete` none is left out, and each
    folder must list every member that serves. Folders with the same connection settings are tried once a host, and each
    password once a lab."""
    deadline = time.monotonic() + patience
    while found := problems(lab, hosts, complete, top):
        if time.monotonic() >= deadline:
            raise LabError("clients do not work:\n  " + "\n  ".join(found), hint=f"lab clients --name {lab.name}")
        time.sleep(0.5)


def check_packages(lab: Lab, hosts: list[Host]) -> None:
    """Unpacks the package that each host keeps; its clients must work with every member. Equal ones are tried once."""
    at = "/run/dhlab-package"
    for host in {host.path(PACKAGE).read_bytes(): host for host in hosts if host.path(PACKAGE).exists()}.values():
        host.exec(["sh", "-ec", f"rm -rf {at}; mkdir {at}; tar -xzf {PACKAGE} -C {at}"])
        check(lab, [host], complete=True, top=f"{at}/dh-etcd/client")
