# SPDX-License-Identifier: LGPL-2.1-or-later
"""The Host methods that only report. Their answers are the input of preflight, the gate and the verification."""

from __future__ import annotations

import errno
import pathlib
import re
from typing import TYPE_CHECKING

from . import CONFIGURATION_ID, Json, Refusal, address_of, certificates, client_url, etcd, number_of, peer_url, require

if TYPE_CHECKING:
    from .host import Files, Host

FREE_BYTES = 100 << 30
VENDOR_SCRIPTS = ("config_generator.sh", "config_packager.sh", "enable_dh_etcd_systemd.sh", "dh_users")
DHETCD_VERSION = re.findall(r"\bversion : '(.*?)'", (pathlib.Path(__file__).parents[3] / "meson.build").read_text())[0]


def endpoints_in(request: Json) -> tuple[int, ...]:
    return tuple(sorted(number_of(member["address"]) for member in request["members"]))


def files_for(host: Host, request: Json) -> Files:
    """The worker can ask how things would be after a rollback, or after the step "finish"."""
    if request.get("after_undo"):
        return host.original
    if request.get("configure"):
        return host.files._replace(endpoints=endpoints_in(request["configure"]))
    return host.files


def describe_unit(host: Host) -> Json:
    unit = {"load_state": "not-found", "active_state": "inactive", "sub_state": "dead", "unit_file_state": ""}
    if host.files.enabled:
        unit |= {"load_state": "loaded", "unit_file_state": "enabled", "program": "/usr/bin/etcd",
                 "etcd": "/usr/bin/etcd", "user": "etcd"}
    if process := host.etcd.processes.get(host.number):
        unit |= {"active_state": "active", "sub_state": "running", "invocation_id": f"{process.started:032x}",
                 "started_usec": process.started, "ready_usec": process.started}
    elif host.last_start:
        unit["invocation_id"] = f"{host.last_start:032x}"
    return unit


def describe_configuration(number: int, files: Files) -> Json:
    port = {"chain": certificates.SERVERS[files.issuer, number], "anchor": certificates.bundle([files.issuer])}
    return {
        "has_config": True, "cluster_id": CONFIGURATION_ID, "authorities": certificates.bundle(files.trusted),
        "tls": {"client": port, "peer": {**port, "trust": certificates.bundle(files.trusted)}},
        "config": {"name": f"etcd-{number}", "initial_cluster": files.initial_cluster,
                   "initial_cluster_state": files.initial_cluster_state, "initial_cluster_token": CONFIGURATION_ID,
                   "initial_advertise_peer_urls": peer_url(number), "advertise_client_urls": client_url(number),
                   "strict_reconfig_check": True, "settings": {}, "all_settings": {}},
        "data_directory": {"path": f"/var/lib/etcd/dh/{CONFIGURATION_ID}", "state": files.data,
                           "used_bytes": len(etcd.DATABASE), "free_bytes": FREE_BYTES},
    }


def describe_identity(host: Host) -> Json:
    return {"identity": {"cluster_id": etcd.CLUSTER_ID, "member_id": host.etcd.members[host.number].id}}


def describe(host: Host, request: Json) -> Json:
    files = files_for(host, request)
    return {
        "version": DHETCD_VERSION, "hostname": f"dh{host.number}", "boot_id": f"{host.number:032x}",
        "addresses": [address_of(host.number)], "time_usec": host.etcd.now,
        "listening": [2379, 2380] if host.number in host.etcd.processes else [], "unit": describe_unit(host),
        "lock": host.lock_holder(), "history": {"last": host.last_entry()},
        "deephaven_version": host.server.version or None,
        "vendor_scripts": dict.fromkeys(VENDOR_SCRIPTS, bool(host.server.version)),
        "state_free_bytes": FREE_BYTES, "data_parent_free_bytes": FREE_BYTES, "data_directory": {"state": "absent"},
        **(describe_configuration(host.number, files) if files.issuer else {}),
        **(describe_identity(host) if files.data == "in-use" and host.number in host.etcd.members else {}),
    }


def try_peer(host: Host, peer: Json) -> Json:
    """A new node without etcd runs a temporary listener, so that firewalls are found before anything is changed."""
    number = number_of(peer["url"])
    process = host.etcd.processes.get(number)
    if host.etcd.is_cut_off(number) or host.etcd.defects.get(host.number) == "firewall":
        return {"url": peer["url"], "error": "Connection timed out"}
    if not process and not peer.get("listener"):
        return {"url": peer["url"], "error": "Connection refused", "refused": True}
    if process and peer.get("tls") and host.files.issuer not in process.trusted:
        return {"url": peer["url"], "error": "tls: bad certificate"}
    return {"url": peer["url"]}


def try_endpoint(cluster: etcd.Cluster, number: int, skip: list[str]) -> Json:
    url = client_url(number)
    if address_of(number) in skip:
        return {"url": url, "skipped": True}
    if cluster.is_cut_off(number):
        return {"url": url, "error": "Connection timed out", "silent": True}
    if number not in cluster.processes:
        return {"url": url, "error": "Connection refused", "silent": True}
    return {"url": url, "cluster_id": f"{etcd.CLUSTER_ID:x}", "member_id": f"{cluster.members[number].id:x}"}


def survey(host: Host, request: Json) -> Json:
    answer = {"peers": [try_peer(host, peer) for peer in request.get("peers", [])], "listen": "listen" in request,
              "etcd": {"version": etcd.VERSION} if host.server.has_etcd else {"no_program": True}}
    if request.get("clients") and (numbers := files_for(host, request).endpoints):
        endpoints = [try_endpoint(host.etcd, number, request["clients"].get("skip", [])) for number in numbers]
        client = {"folder": "root", "logged_in": True, "endpoints": endpoints}
        if host.etcd.defects.get(host.number) == "bad-clients":
            client |= {"logged_in": False, "login_error": "authentication failed, invalid user ID or password"}
        elif not host.etcd.has_quorum():
            client |= {"logged_in": False, "login_error": "the cluster has no leader", "login_unknown": True}
        elif host.etcd.now < host.etcd.outage.aftermath_until:
            client |= {"logged_in": False, "login_error": "invalid auth token"}
        answer["clients"] = [client]
    return answer


def try_start(host: Host, request: Json) -> Json:
    """Tests that the member could restart, without touching its running etcd."""
    if host.etcd.defects.get(host.number) == "cannot-restart":
        return {"started": False, "error": -errno.EREMOTEIO, "why": "cannot read its key", "represents_unit": True}
    return {"started": True}


def script_failure(script: str, certain: bool) -> Json:
    """The answer of TryScripts if this script has failed."""
    why = f"the script {script} failed"
    return {"problem": {"text": why, "reasons": [{"text": why}]},
            "of_packager": "packager" in script, "certain": certain}


def try_scripts(host: Host, request: Json) -> Json:
    """Runs the generator and the packager on copies."""
    require(host.number in host.etcd.members, f"the scripts were tried on dh{host.number}, which is not a member")
    if host.etcd.defects.get(host.number) == "bad-generator":
        return script_failure("config_generator.sh", certain=True)
    return {}


def admin_user(host: Host, request: Json) -> Json:
    if not host.server.version:
        raise Refusal("/usr/illumon/latest/bin/dh_users does not exist")
    return {"user": "irisadmin", "uid": 9000, "gid": 9000, "etcd_uid": 9001}


METHODS = {
    "Describe": describe,
    "Examine": describe,
    "Survey": survey,
    "TryStart": try_start,
    "TryScripts": try_scripts,
    "DescribeDeephaven": lambda host, request: host.server.describe(host.etcd.now),
    "AdminUser": admin_user,
    # The simulated site has default settings and silent scripts.
    "Settings": lambda host, request: {"values": {}, "files": {}},
    "ScriptOutput": lambda host, request: {"lines": []},
    "Changes": lambda host, request: {"changes": {}},
}
