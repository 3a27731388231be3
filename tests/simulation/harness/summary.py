# SPDX-License-Identifier: LGPL-2.1-or-later
"""Compares the notes in the job log, from which the summary is printed, with the model."""

from model import Json, installer, local, number_of, require

from .job import Job


def services_in(entries: list[Json] | None) -> set[tuple[int, str]]:
    return {(number_of(entry["host"]), entry["name"]) for entry in entries or []}


def check_services(job: Job, outcome: str, note: Json) -> None:
    deephaven = job.site.deephaven
    troubled = {job.site.etcd.outage.host, *(hit.call.host for hit in job.hits if hit.kind == "error"),
                *(number for number, server in deephaven.servers.items() if not server.monit_runs)}
    down = note.get("down") or []
    stopped = services_in([entry for entry in down if not entry.get("unknown") and entry["condition"] == "stopped"])
    unknown = {number_of(entry["host"]) for entry in down + (note.get("unasked") or []) if entry.get("unknown")}

    hidden = {key for key in deephaven.missing() - stopped if key[0] not in unknown}
    require(not hidden, f"the summary omits the stopped services {sorted(hidden)}")
    wrong = {key for key in stopped if deephaven.services()[key].started}
    require(not wrong, f"the summary reports the running services {sorted(wrong)} as stopped")
    require(unknown <= troubled, f"the summary lacks the state of the reachable hosts {sorted(unknown - troubled)}")
    stopped_again = {key for key, service in deephaven.services().items() if service.stopped_again}
    unwanted = {key for key in stopped - deephaven.missing() - stopped_again if key[0] not in troubled}
    require(not unwanted, f"the summary asks for {sorted(unwanted)}, which a person has stopped")

    if any(number not in troubled for number, _ in deephaven.missing()):
        require(note["state"] == "stopped", f"the summary reports a stopped Deephaven as {note['state']}")
        require(note.get("not_started"), "the summary does not say why nothing was started")
    elif not deephaven.missing() and not unknown and not stopped_again:
        require(note["state"] == "as-before", f"the summary reports a running Deephaven as {note['state']}")

    claimed, started = services_in(note.get("started")), deephaven.started_by_job()
    require(claimed <= started, f"the summary claims to have started {sorted(claimed - started)}")
    require(all(number in troubled for number, _ in started - claimed - stopped_again),
            f"the summary omits the started services {sorted(started - claimed)}")

    upgraded = set(map(number_of, (note.get("upgrade") or {}).get("hosts") or []))
    require(deephaven.upgraded() - troubled <= upgraded <= deephaven.upgraded(),
            f"the summary reports an upgrade of {sorted(upgraded)} instead of {sorted(deephaven.upgraded())}")


def check_extent(job: Job, note: Json) -> None:
    """The summary has to tell a Deephaven that is down from one that lacks a single host."""
    deephaven = job.site.deephaven
    lacking = {number for (number, _), service in deephaven.services().items()
               if service.ran_before and not service.started}
    if (1, "configuration_server") in deephaven.missing():
        require(note.get("extent") == "all", "the summary does not say that Deephaven is down")
        require(not {"until_usec", "resumed_usec"} & note.get("downtime", {}).keys(),
                "the summary reports the end of a downtime that is not over")
    elif len(lacking) == 1 and 1 not in lacking and deephaven.first_start:
        require(note.get("extent") == "part", "the summary does not say that only one host is in question")
        require(note["downtime"].get("resumed_usec"), "the summary omits the end of the downtime")


def check_installation(job: Job, outcome: str) -> None:
    runs = job.site.installer.runs
    require(not runs or local.logged_note("installer-began"), "the summary omits that the installer has run")
    repeated = [outage for outage in local.logged_note("installer-outages") or [] if not outage.get("not_repeated")]
    steps = job.site.installer.runs_of_step
    if len(job.hits) == 1:  # A second fault may come between the note and the run.
        require(len(repeated) == len(steps) - len(set(steps)), "the summary is wrong about repeated installer runs")
    if runs and outcome in ("succeeded", "rolled-back"):
        require(bool(local.logged_note("unfinished-installation")) == (runs[-1] != "complete"),
                "the summary is wrong about whether the installation is finished")

    cnf = installer.CNF.read_text()
    edited = not job.site.scenario.earlier_failure and any(node in installer.etcd_nodes(cnf) for node in job.site.nodes)
    require(not edited or not local.logged_note("undone-step"), "the summary claims that cluster.cnf was restored")
    require(not edited or outcome != "refused", "the job was refused after it had edited cluster.cnf")
    if outcome == "rolled-back" and not runs and not job.recoveries and len(job.hits) == 1:
        require(not edited, "cluster.cnf was not restored although the installer has not run")
    has_ended_early = outcome != "stuck" and not runs and not job.recoveries and len(job.hits) == 1
    if has_ended_early and job.site.scenario.leaves in job.site.etcd.members:
        require(job.site.scenario.leaves in installer.etcd_nodes(cnf), "the old member was not restored in cluster.cnf")


def check_etcd(job: Job, outcome: str) -> None:
    etcd = job.site.etcd
    if outcome == "succeeded" and (members := local.logged_note("members")):
        require(set(map(number_of, members)) == set(etcd.members), f"the summary lists the members {members}")
    if trouble := local.logged_note("etcd-trouble"):
        has_cause = etcd.outage.since or any(host.etcd_was_stopped or host.stopped_by_person for host in job.site.hosts)
        require(has_cause or trouble["state"] == "unknown", f"the summary reports etcd as {trouble['state']}")
    elif not etcd.has_quorum() and job.site.installer.runs:
        require(job.hits[-1].call.stage == "conclude", "the summary omits that etcd has no quorum")


def check_replacement_steps(job: Job, outcome: str) -> None:
    """Before the removal, the next step is the same command. Afterwards it is to add the new node."""
    site = job.site
    steps = (local.logged_note("next-steps") or {}).get("next") or []
    verbs = {step["command"].split()[1] for step in steps if (step.get("command") or "").startswith("dhetcd ")}
    if outcome not in ("failed", "rolled-back") or site.nodes_vote() or not steps or len(job.hits) > 1:
        return
    if site.scenario.leaves in site.etcd.members:
        require(verbs & {"replace", "grow", "add"} == {"replace"}, f"the next steps are {verbs} instead of replace")
    elif site.etcd.has_quorum():
        require(verbs & {"replace", "grow", "add"} == {"grow"}, f"the next steps are {verbs} instead of grow")


def check_lost_roles(job: Job) -> None:
    is_deleted = job.site.scenario.leaves not in installer.all_nodes(installer.CNF.read_text())
    require(bool(local.logged_note("lost-roles-hint")) == is_deleted, "the summary is wrong about lost roles")


def check(job: Job, outcome: str) -> None:
    if any(hit.fault == "fail" and hit.call.method.startswith("log-note") and hit.call.stage == "conclude"
           for hit in job.hits):
        return  # A part of the summary could not be written.

    if outcome != "stuck":
        check_etcd(job, outcome)
    if job.site.scenario.installs:
        check_installation(job, outcome)
    if job.site.scenario.kind == "replace-install":
        check_replacement_steps(job, outcome)
    if job.site.scenario.kind == "replace-install" and outcome != "stuck":
        check_lost_roles(job)
    if job.site.installer.runs:
        note = local.logged_note("deephaven")
        require(note, "the summary says nothing about Deephaven")
        check_services(job, outcome, note)
        check_extent(job, note)
