# SPDX-License-Identifier: LGPL-2.1-or-later
"""What has to be true when a job has ended. The rules for single requests are the require() calls of the model."""

import json

from . import initial_cluster, local, require
from .etcd import INITIAL_KEYS
from .host import Files, Host
from .site import Site


def check_all_or_nothing(site: Site, added: bool, failed: bool, left_out: set[int], data_kept: bool) -> None:
    """A host that is lost for good keeps its files and its lock, and so does one that a removal has left out.

    `added` tells whether the job has made its change. Only a replacement that has failed may have made half of it, by
    removing the dead member. `data_kept` means that the host of a former member has failed to move its data aside."""
    etcd, scenario = site.etcd, site.scenario
    hosts = [host for host in site.hosts if not etcd.is_cut_off(host.number) and host.number not in left_out]
    only_removed = failed and etcd.removed_dead
    members = [host.number for host in site.hosts if added or host.original.enabled]
    if added or only_removed:
        members = [number for number in members if number != scenario.leaves]

    require(set(etcd.members) == set(members), f"the members are {sorted(etcd.members)} instead of {members}")
    require(etcd.voters() == set(members), "a learner is left")
    stopped = {host.number for host in site.hosts if host.etcd_was_stopped or host.stopped_by_person}
    running = set(members) - stopped  # services.py checks whether these may stay stopped.
    running -= {etcd.gone, scenario.leaves if scenario.etcd_dead else 0}
    require(set(etcd.processes) == running, f"etcd runs on {sorted(etcd.processes)} instead of {sorted(running)}")
    require(etcd.keys == INITIAL_KEYS, f"etcd is left with the keys {list(etcd.keys)}")

    for host in hosts:
        files = changed(site, host, members) if added else host.original
        check_host(host, files._replace(data="in-use") if data_kept and host.has_left() else files, added)

    # The old member is locked after the new node. A job that fails in between leaves it to catch up on the history.
    untouched = {host.number for host in hosts if host.number == scenario.leaves and not host.knows_plan}
    check_history([host for host in hosts if host.number in set(members) - untouched], added)
    require(not list(local.JOB_DIRECTORY.glob("package.tgz*")), "the package with its private keys is left")


def changed(site: Site, host: Host, members: list[int]) -> Files:
    """The existing members keep their certificates, and list all members. With new nodes, they trust both CAs. On the
    host of a former member, etcd is disabled and its data moved aside, and the clients use the remaining members."""
    if host.number not in members:
        return host.files._replace(endpoints=tuple(members), data="empty", enabled=False)
    trusted = frozenset({"old", "new"}) if site.nodes else host.original.trusted
    return Files(host.original.issuer or "new", trusted, initial_cluster(members), "new", tuple(members), "in-use",
                 enabled=True)


def check_host(host: Host, files: Files, added: bool) -> None:
    name = f"dh{host.number}"
    require(not host.lock, f"{name} is still locked")
    require(host.files == files, f"{name} has {host.files} instead of {files}")
    if host.has_left() and not host.knows_plan:
        return  # The job has locked this host only to stop its dead member.
    require((host.outcome == "succeeded") == added, f"{name} has recorded the outcome {host.outcome}")


def check_history(members: list[Host], added: bool) -> None:
    require(len({host.last_entry() for host in members}) == 1, "the members' histories differ")
    last = json.loads(members[0].history[-1]) if members[0].history else {}
    require(added == bool(last and not last.get("back")), "the history does not show the job's outcome")
