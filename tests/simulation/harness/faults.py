# SPDX-License-Identifier: LGPL-2.1-or-later
"""The faults: what each one does, and at which calls a sweep tries it."""

import errno
import json
from collections.abc import Callable
from signal import SIGINT, SIGKILL, SIGTERM
from typing import Literal, NamedTuple

from model import FOREVER, SECOND, Json, address_of
from model.deephaven import NEXT_VERSION, Service
from model.etcd import MEMBERSHIP_CHANGES, Outage
from model.facts import script_failure
from model.site import SCENARIOS, WINDOW, Site

from .calls import Call
from .network import Network, error_reply, failed_login

DELAY = 5 * SECOND  # of a late request, and until a stopped member runs again
DURATIONS = {"10": 10 * SECOND, "30": 30 * SECOND, "forever": FOREVER}
HOUR = 3600 * SECOND
STARTS_ETCD = ("Enable", "ManageUnit")

# outcomes.py derives the promised outcome from the kind of a fault.
Kind = Literal["short", "lasting", "error", "defect", "signal"]


class Fault(NamedTuple):
    kind: Kind
    applies: Callable[[Site, Call], object]
    inject: Callable[[Network, Call], Json] = Network.deliver  # returns the reply to the call
    signal: int = 0  # arrives before the worker has read the reply


# ---- faults of one call ----

def reject(network: Network, call: Call) -> Json:
    if call.is_installer_phase():
        return network.site.installer.run_phase([])
    return error_reply(call, "injected failure")


def lose_reply(network: Network, call: Call) -> Json:
    network.deliver(call)
    return {"errno": errno.ECONNRESET if call.service == "host" else errno.ETIMEDOUT}


def delay_request(network: Network, call: Call) -> Json:
    network.delayed.append((network.etcd.now + DELAY, call))
    return {"errno": errno.ECONNRESET}


def drop_login(network: Network, call: Call) -> Json:
    return failed_login(call, f"Connection closed by {address_of(call.host)} port 22")


def fail_midway(network: Network, call: Call) -> Json:
    return network.site.installer.run_phase([1, 2])


def upgrade_midway(network: Network, call: Call) -> Json:
    """The installer copies a version that cluster.cnf has not announced."""
    network.site.installer.version = NEXT_VERSION
    return fail_midway(network, call)


def end_window(network: Network, call: Call) -> Json:
    """The timer of the maintenance window expires during this call."""
    network.pass_time(WINDOW)
    return {**network.deliver(call), "timer": True}


def awaits_last_run(site: Site, call: Call) -> bool:
    """Deephaven is down and the nodes vote, so the last run has to start and to finish even after the window.
    A recovery has no timer for the window."""
    relevant = (call.service == "disk" and call.stage not in ("conclude", "recover")) or call.is_installer_phase()
    return relevant and site.scenario.scheduled and bool(site.installer.runs) and site.nodes_vote()


def fail_ssh_silently(network: Network, call: Call) -> Json:
    """A connection breaks for a moment, and the script passes on nothing but the exit status of ssh."""
    return network.site.installer.end_in_outage(255, "")


def break_connection(network: Network, call: Call) -> Json:
    """A connection breaks for a moment, and only the script's output shows that."""
    return network.site.installer.end_in_outage(1, "client_loop: send disconnect: Broken pipe")


def break_connection_late(network: Network, call: Call) -> Json:
    """The run has taken so long that the rest of the window is too short for another one."""
    network.pass_time(WINDOW // 2)
    network.site.installer.busy += WINDOW // 2
    return break_connection(network, call)


def warn_of_connection(network: Network, call: Call) -> Json:
    """The script prints a message of ssh, which does not affect its check of etcd."""
    reply = network.deliver(call)
    if reply.get("status"):
        network.site.installer.met_outage = True
        reply["text"] = f"lost connection\n{reply['text']}"
    return reply


def leave_command(duration: int) -> Callable[[Network, Call], Json]:
    """A connection breaks, and its command goes on working on the last server."""
    def inject(network: Network, call: Call) -> Json:
        servers = network.site.deephaven.servers
        servers[len(servers)].command = (network.etcd.now, network.etcd.now + duration)
        return break_connection(network, call)

    return inject


def hang(network: Network, call: Call) -> Json:
    return {"silent_until": network.etcd.now + FOREVER}


def hang_at_lost_server(network: Network, call: Call) -> Json:
    """The last server is lost, and the installer's connection to it has no timeout."""
    network.etcd.outage = Outage(len(network.site.deephaven.servers), network.etcd.now, network.etcd.now + FOREVER)
    return hang(network, call)


def work_silently(network: Network, call: Call) -> Json:
    network.site.installer.busy += HOUR
    return {"silent_until": network.etcd.now + HOUR}


def forget_start(network: Network, call: Call) -> Json:
    """monit on dh1 is reloaded just as the installer tells it to start everything."""
    network.site.installer.forgets_start = 1
    return network.deliver(call)


def stay_off(network: Network, call: Call) -> Json:
    reply = network.deliver(call)
    network.pass_time(4 * HOUR)
    return reply


def may_stay_off(site: Site, call: Call) -> bool:
    is_first_run = site.scenario.stops_etcd and call.stage == "install"
    if site.scenario == SCENARIOS["grow-all-day"]:
        return call.service != "disk"
    return call.is_installer_phase() and (site.scenario.bare or is_first_run)


def may_precede_obstacle(site: Site, call: Call) -> bool:
    """repetition.py decides what happens between the two jobs."""
    is_chosen = site.scenario in (SCENARIOS["grow"], SCENARIOS["grow-all-day"])
    return is_chosen and call.method == "copy" and not site.etcd.outage.since


def lose_last_server(network: Network, call: Call) -> Json:
    reply = network.deliver(call)
    network.etcd.outage = Outage(len(network.site.deephaven.servers), network.etcd.now, network.etcd.now + FOREVER)
    return reply


def stop_service(network: Network, call: Call) -> Json:
    reply = network.deliver(call)
    network.site.deephaven.stop_controller()
    return reply


def stop_member(network: Network, call: Call) -> Json:
    reply = network.deliver(call)
    network.site.hosts[call.host - 1].stop_etcd(by_person=True)
    return reply


def stop_configuration_server(network: Network, call: Call) -> Json:
    network.site.deephaven.stop_configuration_server()
    return network.deliver(call)


def stop_service_early(network: Network, call: Call) -> Json:
    """A person stops two services after the job has first queried monit, but before the installer starts."""
    servers = network.site.deephaven.servers
    for service in (servers[1].services["iris_controller"], servers[len(servers)].services["db_query_server"]):
        service.started, service.ran_before = 0, False
    return network.deliver(call)


def boot_old_host(network: Network, call: Call) -> Json:
    """The host of the dead member is back with its query server, but its etcd stays down."""
    site = network.site
    site.deephaven.servers[site.etcd.gone].services["db_query_server"] = Service(site.etcd.now, not site.installer.runs)
    site.etcd.gone = 0
    return network.deliver(call)


def may_boot_old_host(site: Site, call: Call) -> bool:
    methods = ("jar", "copy", "Generate", "MemberPromote")
    return bool(site.etcd.gone) and site.scenario.installs and call.method in methods


def ask_question(network: Network, call: Call) -> Json:
    """The script has lost a connection, and asks how to go on."""
    return network.site.installer.end("failed", 1, "client_loop: send disconnect: Broken pipe\n"
                                      "dhetcd: Unanswered question: Try again?")


# ---- faults of a member ----

def running_learner(site: Site, call: Call) -> int | None:
    """No check can notice a death just before the promotion, so a learner dies only while the worker writes its log."""
    if call.service != "disk":
        return None
    return min(site.etcd.processes.keys() - site.etcd.voters(), default=None)


def kill_learner(network: Network, call: Call) -> Json:
    network.etcd.die(running_learner(network.site, call))
    return network.deliver(call)


def other_voter(site: Site, call: Call) -> int | None:
    """A voter fails during the rolling restart, when restarting the next one would cost the quorum."""
    if call.method not in ("Configure", "ManageUnit") or call.stage != "trust-new-ca":
        return None
    return max(site.etcd.voters() - {site.etcd.leader, site.etcd.found_dead, call.host}, default=None)


def stop_voter(network: Network, call: Call) -> Json:
    reply = network.deliver(call)
    if voter := other_voter(network.site, call):
        network.etcd.die(voter)
        network.delayed.append((network.etcd.now + DELAY, voter))
    return reply


def catch_up_slowly(network: Network, call: Call) -> Json:
    reply = network.deliver(call)
    network.etcd.processes[call.host].behind_until = network.etcd.now + DURATIONS["30"]
    return reply


def apply_promotion_late(network: Network, call: Call) -> Json:
    etcd = network.etcd
    for learner in etcd.processes.keys() - etcd.voters():
        etcd.processes[learner].learner_until = etcd.now + DURATIONS["30"]
    return network.deliver(call)


def fail_in_trial(script: str, certain: bool) -> Callable[[Network, Call], Json]:
    """The script fails in the trial, and works in the job."""
    return lambda network, call: network.deliver(call) | {"answer": json.dumps(script_failure(script, certain))}


def defect(name: str, method: str) -> Fault:
    """The host has the defect from a call of this method on. Only the job's checks can find it."""
    def inject(network: Network, call: Call) -> Json:
        network.etcd.defects[call.host] = name
        return network.deliver(call)

    return Fault("defect", lambda site, call: call.method == method, inject)


# ---- outages ----

def outage(host: int, duration: int) -> Fault:
    """Host 0 stands for the leader. A sweep skips the calls that the outage does not affect, because starting it there
    has the same effect as starting a shorter one at the next call."""
    def applies(site: Site, call: Call) -> bool:
        if host > len(site.deephaven.servers) or site.etcd.outage.since or site.etcd.is_gone(host):
            return False
        if call.host == host or call.is_installer_phase():
            return True
        if call.method == "log-intent" and call.stage in ("install", "install-again"):
            return True  # The worker has to notice this outage before it starts the installer.
        if host == 0:
            return call.service == "etcd" or call.method in (*STARTS_ETCD, "Survey")
        return host in site.etcd.members and call.method in (*STARTS_ETCD, *MEMBERSHIP_CHANGES, "MoveLeader")

    def inject(network: Network, call: Call) -> Json:
        network.etcd.outage = Outage(host, network.etcd.now, network.etcd.now + duration)
        if host == network.site.scenario.leaves and duration == FOREVER and call.stage in ("examine", "preflight"):
            network.etcd.found_dead = host
        network.etcd.elect()
        return network.deliver(call)

    return Fault("lasting" if duration == FOREVER else "short", applies, inject)


def recover_slowly(network: Network, call: Call) -> Json:
    """After an outage, a check keeps failing for a few seconds with an error that does not indicate one."""
    until = network.etcd.now + DURATIONS["30"]
    network.etcd.outage = Outage(0, network.etcd.now, until, aftermath_until=until + DELAY)
    network.etcd.elect()
    return network.deliver(call)


def is_query_of_gate(site: Site, call: Call) -> bool:
    return call.stage.startswith("promote") and call.method == "MemberList" and not site.etcd.outage.since


SERVERS = max(scenario.hosts for scenario in SCENARIOS.values()) + 1
VICTIMS = {"no-leader": 0, **{f"dh{number}": number for number in range(2, SERVERS + 1)}}
NO_FAULT = Fault("short", lambda site, call: False)
FAULTS = {
    "fail": Fault("error", lambda site, call: call.service != "etcd" or call.host != site.etcd.found_dead, reject),
    "lost": Fault("short", lambda site, call: call.service in ("host", "etcd"), lose_reply),
    "late": Fault("short", lambda site, call: call.method in MEMBERSHIP_CHANGES, delay_request),
    "login-dropped": Fault("short", lambda site, call: call.logs_in(), drop_login),

    "crash": Fault("signal", lambda site, call: True, signal=SIGKILL),
    "late-crash": Fault("signal", lambda site, call: call.method in MEMBERSHIP_CHANGES, delay_request, SIGKILL),
    "cancel": Fault("signal", lambda site, call: True, signal=SIGTERM),
    "stop": Fault("signal", lambda site, call: site.scenario.installs, signal=SIGINT),

    "voter-stops": Fault("short", other_voter, stop_voter),
    "slow": Fault("short", lambda site, call: call.method in STARTS_ETCD and call.host in site.etcd.members,
                  catch_up_slowly),
    "slow-promotion": Fault("short", lambda site, call: call.method == "MemberPromote", apply_promotion_late),
    "slow-recovery": Fault("short", is_query_of_gate, recover_slowly),
    "learner-dies": Fault("defect", running_learner, kill_learner),
    "cannot-restart": defect("cannot-restart", "TryStart"),
    "bad-generator": defect("bad-generator", "TryScripts")._replace(
        applies=lambda site, call: call.method == "TryScripts" and not site.scenario.upgrade),
    "old-generator-fails": Fault("short", lambda site, call: call.method == "TryScripts" and site.scenario.upgrade,
                                 fail_in_trial("config_generator.sh", certain=True)),
    "isolated-packager-fails": Fault("short", lambda site, call: call.method == "TryScripts",
                                     fail_in_trial("config_packager.sh", certain=False)),
    "firewall": defect("firewall", "Enable"),
    "bad-clients": defect("bad-clients", "Enable"),
    **{name: defect(name, "Enable")
       for name in ("lost-write", "lost-user", "lost-auth", "lost-lease", "lost-revocation")},

    "fail-midway": Fault("error", lambda site, call: call.is_installer_phase(), fail_midway),
    "upgrade-midway": Fault("error", lambda site, call: call.method == "copy", upgrade_midway),
    "killed": Fault("error", lambda site, call: call.is_installer_phase(),
                    lambda network, call: network.site.installer.terminate()),
    "not-found": Fault("error", lambda site, call: call.is_installer_phase(),
                       lambda network, call: network.site.installer.end("failed", 127, "rsync: command not found")),
    "ssh-fails": Fault("short", lambda site, call: call.is_installer_phase(), fail_ssh_silently),
    "ssh-breaks": Fault("short", lambda site, call: call.is_installer_phase(), break_connection),
    "ssh-breaks-late": Fault("error", lambda site, call: site.scenario.scheduled and call.method == "copy"
                             and site.scenario.window == WINDOW, break_connection_late),
    "ssh-warns": Fault("short", lambda site, call: call.method == "check", warn_of_connection),
    "command-lingers": Fault("short", lambda site, call: call.is_installer_phase(), leave_command(280 * SECOND)),
    "command-hangs": Fault("error", lambda site, call: call.is_installer_phase(), leave_command(FOREVER)),
    "question": Fault("error", lambda site, call: call.is_installer_phase(), ask_question),
    "monit-forgets": Fault("short", lambda site, call: call.method == "start", forget_start),
    "crash-for-hours": Fault("signal", may_stay_off, stay_off, SIGKILL),
    "crash-host-late": Fault("signal", may_precede_obstacle, lose_last_server, SIGKILL),
    **{f"crash-{when}-{obstacle}": Fault("signal", may_precede_obstacle, signal=SIGKILL)
       for when in ("then", "later") for obstacle in ("edit", "install", "run", "stop", "wait", "hours")},
    "person-stops": Fault("short", lambda site, call: site.deephaven.controller(), stop_service),
    "crash-person-stops": Fault("signal", lambda site, call: site.deephaven.controller(), stop_service, SIGKILL),
    "crash-member-stops": Fault("signal", lambda site, call: call.starts_member(), stop_member, SIGKILL),
    "person-stops-all": Fault("short", lambda site, call: site.deephaven.is_half_started(), stop_configuration_server),
    "person-stops-early": Fault("short", lambda site, call: call.method == "jar", stop_service_early),
    "old-returns": Fault("short", may_boot_old_host, boot_old_host),
    "window-ends": Fault("short", awaits_last_run, end_window),
    "hang": Fault("error", lambda site, call: call.service in ("installer", "ssh"), hang),
    "hang-at-lost-server": Fault("error", lambda site, call: call.is_installer_phase() and not site.etcd.outage.since,
                                 hang_at_lost_server),
    "silent-hour": Fault("short", lambda site, call: call.is_installer_phase(), work_silently),

    **{f"{victim}@{length}": outage(host, duration)
       for victim, host in VICTIMS.items() for length, duration in DURATIONS.items()},
}
