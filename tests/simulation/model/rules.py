# SPDX-License-Identifier: LGPL-2.1-or-later
"""What has to be true when a job has ended. The rules for single requests are the require() calls of the model."""

import json

from . import initial_cluster, local, require
from .etcd import INITIAL_KEYS
from .host import Files, Host
from .site import Site


def check_all_or_nothing(site: Site, added: bool) -> None:
    """A host that is lost for good keeps its files and its lock."""
    etcd = site.etcd
    hosts = [host for host in site.hosts if not etcd.is_cut_off(host.number)]
    members = [host.number for host in site.hosts if added or host.original.enabled]

    require(set(etcd.members) == set(members), f"the members are {sorted(etcd.members)} instead of {members}")
    require(etcd.voters() == set(members), "a learner is left")
    running = set(members) - {host.number for host in site.hosts if host.etcd_was_stopped}  # See services.py.
    require(set(etcd.processes) == running, f"etcd runs on {sorted(etcd.processes)} instead of {sorted(running)}")
    require(etcd.keys == INITIAL_KEYS, f"etcd is left with the keys {list(etcd.keys)}")

    for host in hosts:
        check_host(host, grown(host, members) if added else host.original, added)
    check_history([host for host in hosts if host.number in members], added)
    require(not list(local.JOB_DIRECTORY.glob("package.tgz*")), "the package with its private keys is left")


def grown(host: Host, members: list[int]) -> Files:
    """The existing members keep their certificates. Every host trusts both CAs and lists all members."""
    return Files(host.original.issuer or "new", frozenset({"old", "new"}), initial_cluster(members), "new",
                 tuple(members), "in-use", enabled=True)


def check_host(host: Host, files: Files, added: bool) -> None:
    name = f"dh{host.number}"
    require(not host.lock, f"{name} is still locked")
    require(host.files == files, f"{name} has {host.files} instead of {files}")
    require((host.outcome == "succeeded") == added, f"{name} has recorded the outcome {host.outcome}")


def check_history(members: list[Host], added: bool) -> None:
    require(len({host.last_entry() for host in members}) == 1, "the members' histories differ")
    last = json.loads(members[0].history[-1]) if members[0].history else {}
    require(added == bool(last and not last.get("back")), "the history does not show the job's outcome")
