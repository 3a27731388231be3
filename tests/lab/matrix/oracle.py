# SPDX-License-Identifier: LGPL-2.1-or-later
"""The one oracle: what must hold after every case, whatever the fault and wherever it was injected."""

import hashlib
import json
import typing

from dhlab import LabError, fingerprint
from dhlab.client import Client
from dhlab.run import wait_until

from . import contents, faults, leftovers, records

ENDED = {"succeeded": 0, "refused": 1, "canceled": 1, "rolled-back": 10}  # the only ends, and their exit codes
FAILED = 1  # an end only where the installer has run
STUCK = 11  # no end; only where the quorum is lost
EVENT = "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a"
JOB_EVENTS = {"succeeded": EVENT + "04", "rolled-back": EVENT + "05", "refused": EVENT + "03", "stuck": EVENT + "06",
              "canceled": EVENT + "07", "failed": EVENT + "36"}
KEYS = "/schema/"
OUR_KEYS = "dhetcd/"
ETCD_PORTS = {2379, 2380}


class Broken(Exception):
    """An invariant does not hold."""


class Picture(typing.NamedTuple):
    """What a rollback brings back."""
    hosts: dict
    members: set
    listeners: dict
    keys: dict


def need(condition, text):
    if not condition:
        raise Broken(text)


def states(lab):
    """Every host's fingerprint."""
    found = dict(zip((h.name for h in lab.hosts), lab.all(lambda h: lab.fingerprint(h.name))))
    for one in found.values():
        one.pop("sha256")
    return found


def members(lab):
    return {(m["ID"], m.get("name", ""), tuple(m["peerURLs"]), m.get("isLearner", False))
            for m in lab.members(status=False)["members"]}


def keys(lab, prefix=KEYS):
    """What was in the cluster before any writer."""
    client = Client(lab)
    wait_until("a member takes calls", client.connect, 20)
    try:
        return client.read_prefix(prefix)
    finally:
        client.close()


def listeners(lab):
    return {h.name: leftovers.listeners(h) for h in lab.hosts}


def picture(lab):
    return Picture(states(lab), members(lab), listeners(lab), keys(lab))


def job_dir(lab, job, host=None):
    return lab.host(host or lab.roles.job).path(f"/var/lib/dhetcd/jobs/{job}")


def log_path(lab, job, host=None):
    return job_dir(lab, job, host) / "log.jsonl"


def log(lab, job, host=None):
    return records.read(log_path(lab, job, host))


def job_of(lab, job, host=None):
    return json.loads((job_dir(lab, job, host) / "job.json").read_text())


# -- how it ended -------------------------------------------------------------------------------
def check_end(lab, job, revert, may_be_retold=False, may_fail=False):
    """A closed set of ends, the same in the log, the job, the journal, the bus and the exit code, and each only once.
    A job that is rolled back has ended before, as succeeded, but for one that another host took over before that."""
    state = job_of(lab, job)["state"]
    need(state in ENDED or may_fail and state == "failed", f"the job is {state}: {job_of(lab, job).get('text')}")
    of_job = log(lab, job)
    ends = [r["state"] for r in of_job if r["type"] == "end"]
    types = {r["type"] for r in of_job}
    reverted = "revert" in types and ("commit" in types or not lab.roles.gone)
    of_log = "refused" if state == "canceled" else state  # by somebody, and so refused before its first change
    expected = ["succeeded", of_log] if reverted else [of_log]
    need(ends == expected or not ends and of_log == "refused", f"the job is {state}, its log ended as {ends}")
    need(revert or not reverted, "it was rolled back, and nobody asked for that")
    told = leftovers.told(lab, lab.host(lab.roles.job), f"DHETCD_JOB={job}")

    # What could not be rolled back is as it was, and the job tells so. A daemon that dies before the job's end is on disk has
    # told it already.
    by_daemon = [name for m in told for name, event in JOB_EVENTS.items() if m == event]
    wanted = ["succeeded", state] if revert else [state]
    need(by_daemon == wanted or by_daemon == [*wanted, state] and may_be_retold, f"the journal tells of the job's end: {by_daemon}")
    if lab.roles.gone:
        old = job_of(lab, job, lab.roles.gone)["state"]
        need(old == state, f"the host that lost the job says {old}, the one that took it over {state}")
    return state


def check_told(lab, job, state):
    """What the operator is told now agrees with the disk."""
    done = lab.exec(lab.roles.job, ["dhetcd", "watch", "--quiet", job], check=False)
    need(done.returncode == ENDED.get(state, FAILED), f"it is {state}, and \"dhetcd watch\" exits with {done.returncode}")
    shown = json.loads(lab.exec(lab.roles.job, ["dhetcd", "show", "--json=short", job]).stdout)["state"]
    need(shown == state, f"it is {state}, and \"dhetcd show\" says {shown}")


# -- all hosts on the same side -----------------------------------------------------------------
def check_members(lab, before):
    """The old members, and the new hosts as the only other voters."""
    listed = members(lab)
    need(not any(m[3] for m in listed), f"a learner is left: {listed}")
    need(before.members <= listed, f"the members were {before.members} and are {listed}")
    added = {m[1:3] for m in listed - before.members}
    wanted = {(f"etcd-{h.number}", (f"https://{h.address}:2380",)) for h in lab.added}
    need(added == wanted, f"members were added: {added}")


def check_configs(lab):
    expected = ",".join(f"etcd-{h.number}=https://{h.address}:2380" for h in lab.hosts)
    for host in lab.hosts:
        text = host.read("/etc/etcd/dh/latest/config.yaml")
        need(f"initial-cluster: {expected}\n" in text and "initial-cluster-state: new\n" in text,
             f"{host.name}: config.yaml does not list the members")
    for host in lab.added:
        others = contents.of_package(host)
        need(not others, f"{host.name}: not what its package has: {', '.join(others)}")
    count = len(contents.packages(lab))
    need(count == 1, f"the hosts have {count} different packages")


def check_listeners(lab, before, added):
    """The same as before, and two ports of each new member; etcd and sshd are not yet back for a moment after a boot."""
    now = {}

    def as_wanted():
        now.update(listeners(lab))
        for name, was in before.listeners.items():
            more = {port for _, port in now[name] - was}
            if was - now[name] or more != (ETCD_PORTS if added and lab.host(name) in lab.added else set()):
                return False
        return True
    try:
        wait_until("the listeners are as they must be", as_wanted, 15, every=0.5)
    except LabError as e:
        raise Broken(f"{e}; they were {before.listeners} and are {now}") from e


def check_succeeded(bench, lab, before):
    lab.wait_healthy(len(lab.hosts), timeout=30)
    check_members(lab, before)
    check_configs(lab)
    lab.check_clients(complete=True)
    now = states(lab)
    for name, state in now.items():
        need(state["unit"] == {**state["unit"], "ActiveState": "active", "UnitFileState": "enabled",
                               "NeedDaemonReload": "no"}, f"{name}: dh-etcd is {state['unit']}")
    for name, files in contents.layout(lab, now).items():
        changes = fingerprint.diff(bench.undisturbed.files[name], files)
        need(not changes, f"{name} is not what an undisturbed commit makes of it: " + "; ".join(changes))


def check_unchanged(lab, before):
    lab.wait_healthy(len(before.members), timeout=30)
    now = members(lab)
    need(now == before.members, f"the member list was {before.members} and is {now}")
    for name, state in states(lab).items():
        changes = fingerprint.undone(before.hosts[name], state)
        need(not changes, f"{name} is not what it was: " + "; ".join(changes))
    lab.check_clients()


# -- data -----------------------------------------------------------------------------------------
def hashes(lab, hosts):
    """(hash, revision) of each."""
    urls = ",".join(f"https://{host.address}:2379" for host in hosts)
    answers = json.loads(lab.etcdctl(hosts[0].name, "endpoint", "hashkv", "-w", "json", endpoints=urls).stdout)
    return {(one["HashKV"]["hash"], one["HashKV"]["header"]["revision"]) for one in answers}


def check_data(lab, before, writer, count, fault=None):
    """No acknowledged write is lost, nor what was there before, and all voters have the same data."""
    writer.stop()
    gap, allowed = writer.check()["longest_gap"], faults.longest_gap(fault)
    need(gap <= allowed, f"for {gap} s no write was acknowledged, {allowed} s are allowed")
    need(keys(lab) == before.keys, "keys from before the job are lost or changed")
    ours = keys(lab, OUR_KEYS)
    need(not ours, f"keys of the job are left: {ours}")
    wait_until("all members have the same HashKV at the same revision",
               lambda: len(hashes(lab, lab.hosts[:count])) == 1, 20, every=0.3)


def check_backup(lab, job, state):
    """What the job saved is still what it says it is: etcd's own digest are the last 32 bytes."""
    host = lab.roles.gone or lab.roles.job  # who took the job over did not save it again
    found = log(lab, job, host)
    notes = [r["value"] for r in found if r["type"] == "note" and r["key"] == "backup"]
    done = any(r["type"] == "done" and r.get("step") == "backup" for r in found)
    need(notes or not done and state != "succeeded", f"it is {state}, and there is no note of what was saved")
    for note in notes:
        saved = lab.host(host).path(note["path"])
        need(saved.exists(), f"{saved.name} of the job is gone")
        data = saved.read_bytes()
        need(hashlib.sha256(data[:-32]).hexdigest() == data[-32:].hex() == note["sha256"], f"{saved.name} is damaged")
        need(note["revision"] > 0, f"the revision of {saved.name} is not known")


def check_host_records(lab, job, state, hosts=None):
    """What each host keeps of the job: how it ended, what a later rollback needs, and nothing that only its calls needed."""
    for host in hosts or lab.hosts:
        at = host.path(f"/var/lib/dhetcd/host/{job}")
        outcome = json.loads((at / "outcome.json").read_text())["outcome"] if (at / "outcome.json").exists() else None
        need(outcome == ("succeeded" if state == "succeeded" else "rolled-back") or outcome is None and state != "succeeded",
             f"the job is {state}, and {host.name} says {outcome}")
        kept = list(at.glob("snapshots/*/info"))
        need(kept or state != "succeeded", f"{host.name} has no snapshot of the job")
        wanted = {"outcome.json", "plan.json", "former-lock.json", "snapshots"} | ({"notes"} if state == "succeeded" else set())
        left = [p.name for p in at.glob("*") if p.name not in wanted]
        need(not left, f"{host.name}: of the job's calls is left: {', '.join(left)}")


# -- nothing left, nothing more to do ---------------------------------------------------------------
def check_nothing_left(lab, hosts=None, but=()):
    if not all(h.init_pid() for h in lab.hosts):  # the others wait for that host, as they should
        lab.all(lambda h: h.init_pid() and h.skip_exchange())
    left = []

    def nothing():
        left[:] = [text for h in hosts or lab.hosts for text in leftovers.of(lab, h)]
        return left == list(but)
    try:
        wait_until("nothing is left", nothing, 15, every=0.5)
    except LabError as e:
        raise Broken("left behind: " + "; ".join(left) if left else str(e)) from e


def check_ended(lab, job, state):
    """Who recovers what has ended is told so."""
    log_before = log_path(lab, job).read_bytes()
    done = lab.exec(lab.roles.job, ["dhetcd", "recover", job], check=False, timeout=90)
    need(done.returncode == 1 and f"is {state}: there is nothing to recover" in done.stderr,
         f"a second recovery exits with {done.returncode}: {done.stdout}{done.stderr}")
    need(log_path(lab, job).read_bytes() == log_before, "a second recovery wrote to the log")


def check_recovered(lab, job, state):
    """Recovering what has ended changes nothing."""
    log_before, hosts, listed = log_path(lab, job).read_bytes(), states(lab), members(lab)
    check_ended(lab, job, state)
    done = lab.exec(lab.roles.job, ["dhetcd", "recover", "--all"], check=False, timeout=90)
    need(done.returncode == 0, f"recovering all exits with {done.returncode}: {done.stderr}")
    need(log_path(lab, job).read_bytes() == log_before, "recovering all wrote to the log")
    need(states(lab) == hosts and members(lab) == listed, "a second recovery changed something")


def check_never_was(bench, writer):
    """An order that was not taken has changed nothing."""
    lab, before = bench.lab, bench.before
    check_unchanged(lab, before)
    check_data(lab, before, writer, len(before.members))
    check_nothing_left(lab)


def check(bench, job, writer, revert=False, may_be_retold=False, fault=None):
    """Returns the state; raises Broken, or LabError, where an invariant does not hold."""
    lab, before = bench.lab, bench.before
    state = check_end(lab, job, revert, may_be_retold)
    if state == "succeeded":
        check_succeeded(bench, lab, before)
    else:
        check_unchanged(lab, before)
    check_data(lab, before, writer, len(lab.hosts if state == "succeeded" else before.members), fault)
    check_backup(lab, job, state)
    check_host_records(lab, job, state)
    check_told(lab, job, state)
    check_recovered(lab, job, state)
    check_nothing_left(lab)
    check_listeners(lab, before, state == "succeeded")
    return state
