# SPDX-License-Identifier: LGPL-2.1-or-later
"""The files on the job's host that the worker reads directly. Call these functions only inside the sandbox."""

import contextlib
import json
import os
import pathlib
import shutil
from collections.abc import Iterable, Iterator
from typing import Any

from . import Json, address_of, client_url

HOST = 1
STATE = pathlib.Path("/var/lib/dhetcd")
JOB = "0123abcd"  # job_selected() changes this ID, and the next three paths
JOB_DIRECTORY = STATE / "jobs" / JOB
LOG = JOB_DIRECTORY / "log.jsonl"
RECORDS = STATE / "host" / JOB
LOCK = STATE / "host/lock.json"
ROOT_CLIENT = pathlib.Path("/etc/sysconfig/deephaven/etcd/client/root")

# The files that the installer changes are below STATE, so that they are restored after a branch.
INSTALLER = STATE / "installer"
INSTALLED_CNF = STATE / "installed.cnf"
VERSIONS = STATE / "illumon"
LINKS = {"/etc/sysconfig/deephaven/cluster.cnf": INSTALLED_CNF, "/usr/illumon": VERSIONS}


@contextlib.contextmanager
def job_selected(job: str) -> Iterator[None]:
    """Makes the other functions, and new workers, deal with another job."""
    global JOB, JOB_DIRECTORY, LOG, RECORDS
    before = JOB, JOB_DIRECTORY, LOG, RECORDS
    JOB, JOB_DIRECTORY, RECORDS = job, JOB_DIRECTORY.with_name(job), RECORDS.with_name(job)
    LOG = JOB_DIRECTORY / LOG.name
    try:
        yield
    finally:
        JOB, JOB_DIRECTORY, LOG, RECORDS = before


def write(path: pathlib.Path, data: bytes) -> None:
    """Creates a new file, so that the saved state of a branch keeps its modification times."""
    os.makedirs(path.parent, exist_ok=True)
    path.unlink(missing_ok=True)
    path.write_bytes(data)


def write_record(path: pathlib.Path, record: Json) -> None:
    write(path, json.dumps({"format": 1, **record}).encode())


def store_endpoints(members: Iterable[int]) -> None:
    write(ROOT_CLIENT / "endpoints", "\n".join(map(client_url, members)).encode())


def install(members: list[int]) -> None:
    shutil.rmtree(STATE, ignore_errors=True)
    write(pathlib.Path("/etc/dhetcd/dhetcd.conf"), b"")
    write(pathlib.Path("/etc/passwd"), b"root:x:0:0::/:/bin/sh\n")
    write(ROOT_CLIENT / "user", b"root\n")
    write(ROOT_CLIENT / "password", b"secret\n")
    store_endpoints(members)
    for link, target in LINKS.items():
        if not os.path.islink(link):
            os.symlink(target, link)


def switch_version(version: str) -> None:
    os.makedirs(VERSIONS / version, exist_ok=True)
    (VERSIONS / "latest").unlink(missing_ok=True)
    (VERSIONS / "latest").symlink_to(version)


def store_job(kind: str, nodes: list[int], options: Json, revert: bool) -> None:
    write_record(JOB_DIRECTORY / "job.json", {
        "job": JOB, "kind": kind, "nodes": list(map(address_of, nodes)), "options": options, "uid": 0, "user": "root",
        "state": "running", "revert": revert})


def rename_job(job: str) -> None:
    JOB_DIRECTORY.rename(JOB_DIRECTORY.with_name(job))
    for path in (JOB_DIRECTORY.with_name(job) / "job.json", STATE / "installer-run.json"):
        write_record(path, {**json.loads(path.read_text()), "job": job})


def store_lock(lock: Json, plan: Json | None) -> None:
    write_record(LOCK, lock)
    if plan:
        write_record(RECORDS / "plan.json", plan)


def store_package(package: bytes) -> None:
    write(RECORDS / "package/dh_etcd_config.tgz", package)


def store_history(lines: list[str]) -> None:
    write(STATE / "history.jsonl", "".join(['{"format":2}\n', *lines]).encode())


def store_outcome(outcome: str) -> None:
    write_record(RECORDS / "outcome.json", {"outcome": outcome, "by": address_of(HOST)})
    LOCK.unlink(missing_ok=True)
    shutil.rmtree(RECORDS / "package", ignore_errors=True)


def newest_records() -> Iterator[Json]:
    return map(json.loads, reversed(LOG.read_bytes().splitlines()))


def logged_outcome() -> str | None:
    """Returns the outcome according to the job log, or None if the job has not ended."""
    for record in newest_records():
        if record["type"] == "revert-refused":
            return "succeeded"
        if record["type"] != "note":
            return record.get("state")
    return None


def logged_note(key: str) -> Any:
    """Returns the newest value of a note in the job log, or None."""
    lines = (line for line in reversed(LOG.read_text().splitlines()) if f'"{key}"' in line)
    return next((record.get("value") for record in map(json.loads, lines) if record.get("key") == key), None)


def cancel_job(spare_installer: bool) -> None:
    path = JOB_DIRECTORY / "job.json"
    write_record(path, {**json.loads(path.read_text()), "cancel": True, "spare_installer": spare_installer})
