dhetcdd(8)

# NAME

dhetcdd, dhetcdd.service, dhetcd-host, dhetcd-recover.service, dhetcd-recover.timer - the dhetcd daemon

# SYNOPSIS

_/usr/libexec/dhetcd/dhetcdd_

# DESCRIPTION

*dhetcdd* runs as root on every host. The system bus starts it on demand when a client calls *org.dhetcd1*(5).
It opens no network sockets. Other hosts reach it through ssh.

On the host where a job is requested, the daemon manages the queue and starts a *dhetcd-worker*(8) for the
job. It reads the result from the job log after the worker's unit has stopped. You can therefore kill, restart
or upgrade the daemon at any time.

On every host that takes part in a job, the daemon receives the worker's requests, and checks the caller's
permissions and the host lock. Read-only requests run in a child process, and changes run in transient units.

# TRANSIENT UNITS

These units are sandboxed, but need neither user namespaces nor an SELinux module. Their input and output are
passed through files in _/run/dhetcd_. If one fails, the error includes its systemd status, such as
_217/USER_, and its last journal line. After a restart of dbus, a job continues to wait for them. If systemd
has forgotten a unit in the meantime, its result is reported as unknown.

*dhetcd-host-*_JOB_*-*_STEP_*-*_METHOD_*.service*
	Makes one change to the host, and continues even if the connection is lost. If the worker repeats the
	request, it waits for this unit or receives the stored result.

*dhetcd-exec-*_JOB_*-*_STEP_*-*_SCRIPT_*.service*
	Runs a Deephaven script; see *dhetcd-site*(7). The script is not run if systemd cannot set up the
	mounts of the sandbox.

*dhetcd-trial-*_PID_*.service*
	Starts this member's etcd in isolation. It can write only to a copy of the data.

*dhetcd-survey-*_PID_*.service*
	Tests each client directory as its owner, and the peer ports as the etcd user. It cannot write any of
	the host's files.

*dhetcd-connect-*_PID_*.service*
	Opens TCP connections as an unprivileged user, without sending data. It tests whether other hosts are
	reachable. Unless *dh-etcd* has *Type=notify*, it also tests whether the local etcd is ready.

*dhetcd-users-*_PID_*.service*
	Reads DH_ADMIN_USER and the other users and groups from Deephaven's _dh_users_ script, as an
	unprivileged user.

*dhetcd-users-private-*_PID_*.service*
	Reads the same names if the previous unit could not read a file. It runs only if the Deephaven scripts
	can be modified by root alone; see *WritableByOthers=* in *dhetcd.conf*(5). It can read everything
	except the secrets listed in _dhetcd-users-private-.service.d/unreadable.conf_.

*dhetcd-etcd-defrag-*_JOB_*-*_STEP_*.service*
	Defragments a copy of the database, as the etcd user.

*dhetcd-etcd-election.service*
	Triggers an election for *EarlyElection=*, as the etcd user.

*dhetcd-close-connections.service*
	Closes the client connections of a stopping etcd; see STOPPING A MEMBER.

# STOPPING A MEMBER

## Blocking the unit

Before a job stops *dh-etcd.service*, it installs a drop-in that prevents anyone else, such as a watchdog,
from starting it. systemd reports such an attempt as a failed assertion. The job removes the block when it
starts etcd again or rolls back. A plain restart changes no data, and needs no block.

_/etc/systemd/system/dh-etcd.service.d/zz-dhetcd-restore.conf_
	Used during a restore, a rescue or a removal. This block survives a reboot. It also remains if the
	lock is removed manually or by *dhetcd doctor --fix*, because the member may have the wrong data or
	none. A later restore, rescue or addition of the host removes it.

_/run/systemd/system/dh-etcd.service.d/zz-dhetcd-stopped.conf_
	Used during a defragmentation or a rollback. It is safe to reboot at any point in these, so the block
	disappears with a reboot or when the host is unlocked.

## Dependent units

Stopping *dh-etcd* also stops the units that depend on it, directly or indirectly,
through *Requires=*, *Requisite=*, *BindsTo=*, *PartOf=* or *StopPropagatedFrom=*. *dhetcd plan* lists these
units, and the job starts them again after etcd. If one has not started within 3 seconds, the job logs a
warning and continues.

An interrupted *Type=oneshot* service is not run again. On a removed member, dependent units remain stopped,
with a warning.

## Open connections

When etcd stops, it closes its client listeners one after another. For each listener, it waits 5 seconds plus
two election timeouts for open watches before closing them, and accepts no new requests in the meantime.

Whenever a job stops or restarts etcd, *dhetcd-close-connections.service* shortens this wait. About a quarter
of a second after a listener has closed, it resets the connections of that listener through *sock_diag*(7).
etcd is not killed. The outcome of any request still in progress is unknown to its client. etcd 3.5.8 to
3.5.17 does not wait on a TLS port that also serves HTTP, so those connections are left alone.

The unit closes only sockets that belong to the etcd user and are bound to an address in _listen-client-urls_
or _listen-client-http-urls_. It requires *CAP_NET_ADMIN* and a kernel built with *CONFIG_INET_DIAG_DESTROY*.
If the unit is masked or cannot close the sockets, the host logs *ETCD_SLOW*, and the job waits for etcd to
stop by itself.

# AFTER A CRASH

If a worker dies, systemd immediately starts the recovery, which completes the job or rolls it back. Temporary
files are deleted when the host is unlocked.

*dhetcd-recover.service* runs *dhetcd recover --all* at boot, and *dhetcd-recover.timer* repeats this every 5
minutes. systemd skips the service if there is no unfinished job, but still pulls in *dhetcd-history.service*.
The package enables the service and the timer through _80-dhetcd.preset_. If you disable them, an upgrade
leaves them disabled.

## Stuck jobs

A job becomes stuck if it can be neither completed nor rolled back within *BudgetSec=*. Hosts that have
already been rolled back are unlocked. Each time the timer fires, the job is retried for *RetryBudgetSec=*. A
retry that fails in the same way is logged at priority _info_. To change the interval, override *OnCalendar=*
with *systemctl edit dhetcd-recover.timer*.

If the cluster has a quorum, a job does not stay stuck indefinitely. After twelve times *BudgetSec=*, which is
one hour by default, it continues without the hosts that are blocking it, or skips its verification. It is
then reported as failed, and those hosts catch up later. A restore, rescue, renewal or defragmentation does
this immediately instead of becoming stuck. However, a job never continues without its own host, or without a
host that is reachable but cannot be rolled back.

## Shutdown

A running job holds a *systemd-logind*(8) inhibitor lock on the job's host, which prevents unprivileged users
from shutting it down. The lock does not stop root, and root may see no warning, so check *dhetcd list* before
you reboot. A shutdown does not wait for the job, which is recovered at the next boot.

# OPERATORS AND HOSTS THAT ARE NOT ROOT

The rules in _/usr/share/polkit-1/rules.d/60-dhetcd.rules_ grant permissions to two groups. For polkit 0.105,
see _installing.md_.

*dhetcd*
	The group for operators, which is initially empty. It is granted the actions add-node, rollback,
	schedule, install, backup and inspect, and may start and stop *dhetcd-add@.service*(8). To authorize
	another group, copy the rules to _/etc/polkit-1/rules.d_ and change the group name in the copy.

	systemd does not pass the job mode to polkit, so an operator could cancel other pending systemd jobs
	with *--job-mode=flush*. To prevent this, deny _org.freedesktop.systemd1.manage-units_ to the group.
	Operators can then still use *dhetcd add*.

*dhetcd-ssh*
	The group for logins from other hosts. It is granted host-manage and inspect, which is equivalent to
	root access. Regardless of polkit, the bus allows only root and this group to call the host interface.
	With dbus-daemon 1.12, run *systemctl reload dbus* after you add a user to the group.

	Other hosts log in as the user *dhetcd-ssh*. This user needs a shell so that sshd can run the forced
	command in its _authorized_keys_.

# POLKIT ACTIONS

Root is allowed everything. Other users need a polkit rule, and denials are logged as *ACCESS_DENIED*. The
action that allows a job also allows its requester to cancel it.

A rule can read the details listed for each action with _action.lookup()_. The detail _nodes_ contains the
addresses of the job's nodes, in order and separated by spaces. For a job without nodes, it is the address of
this host.

*org.dhetcd1.add-node*
	Allows *add* and *rehearse*. Details: _nodes_, and _job_ when canceling.

*org.dhetcd1.rollback*
	Allows *rollback*, *recover*, and canceling the job of another user. Details: _nodes_, _job_. For
	*recover --all*, _nodes_ covers all stuck jobs, and there is no _job_.

*org.dhetcd1.remove-node*
	Allows *remove*. Details: _nodes_, _kind_.

*org.dhetcd1.replace-node*
	Allows *replace*. With *--installer-dir=*, the caller also needs *org.dhetcd1.install*, which is the only
	one of the two that a plan needs. Details: _old_, _nodes_, _kind_.

*org.dhetcd1.backup*
	Allows *backup*. Details: _nodes_, _kind_.

*org.dhetcd1.defrag*
	Allows *defrag*. Details: _nodes_, _kind_.

*org.dhetcd1.renew*
	Allows *renew*. Details: _nodes_, _kind_.

*org.dhetcd1.restore*
	Allows *restore* and *prune-data*. Details: _nodes_, _kind_.

*org.dhetcd1.rescue*
	Allows *rescue* and *abandon*. Details: _nodes_, _job_. The latter is the stuck job that a rescue
	supersedes, or an empty string.

*org.dhetcd1.repair*
	Allows *doctor --fix*, which can also change the other members. Details: _nodes_.

*org.dhetcd1.install*
	Allows *install*, *grow* and *rehearse --installer-dir=*, which need no other action. All three run
	programs as the owner of the installer directory. Details: _dir_, _kind_, _nodes_.

*org.dhetcd1.schedule*
	Allows *schedule* and *unschedule*. Details: _nodes_, _on_.

*org.dhetcd1.inspect*
	Allows *cluster*, *plan*, *doctor*, *history* and *backup --list*. It is also needed to resolve node
	names, to see the changed files and script output of a job, and for a worker to query a host.
	The plan of an addition or replacement starts a trial etcd in a private network on each member. This
	does not affect the running member. A plan with *--installer-dir=* also needs *org.dhetcd1.install*.

*org.dhetcd1.host-manage*
	Allows a worker to change this host. Preflight tests this permission on every host. Details: _method_.

# FILES

_/var/lib/dhetcd/jobs/JOB/job.json_
	The request and state of a job. The directory _jobs/JOB_ is on the job's host.

_/var/lib/dhetcd/jobs/JOB/log.jsonl_
	The job log. Each step is recorded here before it runs.

_/var/lib/dhetcd/jobs/JOB/changes.json_
	The files that the job changed, without secrets.

_/var/lib/dhetcd/jobs/JOB/open_
	Exists while the job is unfinished.

_/var/lib/dhetcd/host/JOB/snapshots/STEP/files_
	The configuration of this host before a step. The directory _host/JOB_ exists on every host of the
	job. It contains etcd keys, so only root can read it.

_/var/lib/dhetcd/host/JOB/plan.json_
	The information that this host needs to take over the job.

_/var/lib/dhetcd/host/JOB/outcome.json_
	The result of the job.

_/var/lib/dhetcd/host/stopped-units.json_
	The dependent units that were stopped with etcd, and have to be started again.

_/var/lib/dhetcd/timers/NODE_
	An empty file whose modification time is the last run of _dhetcd-add@NODE.timer_.

_/var/lib/dhetcd/displaced/JOB/STEP_
	Files that a rollback removed or replaced; see *WritePaths=* in *dhetcd.conf*(5). If a step ran a
	script twice, the second run uses _STEP.2_. Only *dhetcd prune-data* deletes these files.

_/run/dhetcd/etcd-ready_
	The last invocation of *dh-etcd* that was seen to be ready.

When it starts, and whenever the host is unlocked, the daemon deletes the records and snapshots that have
expired according to *KeepJobs=* and *KeepDays=*. It keeps those of the job that holds the lock, and any that
it cannot read. See _upgrading.md_.

# REMOVAL

Removing the package deletes the schedules and metrics of this host, and disables its timers.

The directories _/etc/dhetcd_, _/var/lib/dhetcd_ and _/var/lib/dhetcd-ssh_ remain until you purge the Debian
package. With RPM, you have to delete them manually, and a modified _dhetcd.conf_ is renamed to
_dhetcd.conf.rpmsave_. The user, the groups, and this host's key in _authorized_keys_ on other hosts always
remain.

Removal never deletes a backup. A purge moves each backup to _/var/backups/dhetcd_, as _JOB.snapshot_ and
_JOB.configuration.tar_. You can pass the first file to *dhetcd restore*.

# EXAMPLES

Allow operators to remove one particular member, with a rule in
_/etc/polkit-1/rules.d/50-dhetcd-remove.rules_:

```
polkit.addRule(function(action, subject) {
    if (action.id == "org.dhetcd1.remove-node" &&
        action.lookup("nodes") == "10.128.1.150" &&
        subject.isInGroup("dhetcd"))
        return polkit.Result.YES;
});
```

# SEE ALSO

*dhetcd*(1), *dhetcd.conf*(5), *org.dhetcd1*(5), *dhetcd-steps*(7), *dhetcd-monitor*(8), *dhetcd-worker*(8)

The guides are in _/usr/share/doc/dhetcd_.
