dhetcdd(8)

# NAME

dhetcdd, dhetcdd.service, dhetcd-worker, dhetcd-host, dhetcd-recover.service, dhetcd-recover.timer - the dhetcd daemon

# DESCRIPTION

*dhetcdd* runs as root on every host, and is started on demand through *org.dhetcd1*(5). It opens no network sockets;
other hosts reach it through ssh. You can kill, restart or upgrade it at any time.

The daemon starts *dhetcd-worker* for each job of its host, in _dhetcd-job-JOB.service_, and *dhetcd-host* for each change
that a worker requests. These and the other transient units are named _dhetcd-\*_, and are sandboxed.
*systemctl status dhetcd.slice* shows the running workers. Do not run these programs yourself.

# STOPPING A MEMBER

While a job keeps etcd stopped, a drop-in prevents anyone else from starting *dh-etcd.service*:

_/etc/systemd/system/dh-etcd.service.d/zz-dhetcd-restore.conf_
	During a restore, a rescue or a removal. It survives a reboot and a manual unlock, because the member may have
	the wrong data. A later restore, rescue or addition of the host removes it.

_/run/systemd/system/dh-etcd.service.d/zz-dhetcd-stopped.conf_
	During a defragmentation or a rollback.

A removed member keeps _/etc/systemd/system/dh-etcd.service.d/dhetcd-removed.conf_, so that a supervisor such as monit
cannot start etcd there on an empty data directory. That drop-in has no effect once the unit is enabled or the data is
back, and an addition of the host removes it.

Units that depend on *dh-etcd* stop with it. *dhetcd plan* lists them, and the job starts them again, except for
*Type=oneshot* services and on a removed member.

A stopping etcd waits 5 seconds plus two election timeouts for open watches, and accepts no requests meanwhile.
*dhetcd-close-connections.service* shortens this by resetting its client connections. If that unit is masked, or the
kernel lacks *CONFIG_INET_DIAG_DESTROY*, the job waits for etcd.

# AFTER A CRASH

If a worker dies, systemd immediately starts the recovery. *dhetcd-recover.service* does so at boot, and
*dhetcd-recover.timer* every 5 minutes. The package enables both.

A running job holds an inhibitor lock, which does not stop root, so check *dhetcd list* before you reboot.

## Stuck jobs

A job becomes stuck if it can be neither completed nor rolled back within *BudgetSec=*. If the cluster has a quorum, the
job gives up on the hosts that block it after twelve times *BudgetSec=*, which is one hour by default. It then fails, and
those hosts catch up later. A restore, rescue, renewal or defragmentation does so at once. A job never gives up on its own
host, or on one that is reachable but cannot be rolled back.

# POLKIT ACTIONS

Root is allowed everything. _/usr/share/polkit-1/rules.d/60-dhetcd.rules_ grants actions to two groups.

The group _dhetcd_ is for operators. It has add-node, rollback, schedule, install, backup and inspect, and may start and
stop *dhetcd-add@.service*(8). An operator could thereby cancel other pending systemd jobs with *--job-mode=flush*. To
prevent that, deny _org.freedesktop.systemd1.manage-units_ to the group, which can still use *dhetcd add*.

Scheduling a job runs the Deephaven scripts on copies, so it also needs the action of that job, unless you skip the checks.

The group _dhetcd-ssh_ is for logins from other hosts. It has host-manage and inspect, which is equivalent to root
access. With dbus-daemon 1.12, run *systemctl reload dbus* after you add a user to it.

The action that allows a job also allows its requester to cancel it. A rule can read the details in parentheses with
_action.lookup()_. _nodes_ contains addresses separated by spaces.

*org.dhetcd1.add-node*
	*add* and *rehearse* (_nodes_, and _job_ when canceling).

*org.dhetcd1.rollback*
	*rollback*, *recover*, and canceling another user's job (_nodes_, _job_).

*org.dhetcd1.remove-node*, *org.dhetcd1.backup*, *org.dhetcd1.defrag*, *org.dhetcd1.renew*
	*remove*, *backup*, *defrag* and *renew*, respectively (_nodes_, _kind_).

*org.dhetcd1.replace-node*
	*replace* (_old_, _nodes_, _kind_). With the installer, it also needs the action install.

*org.dhetcd1.restore*
	*restore* and *prune-data* (_nodes_, _kind_).

*org.dhetcd1.rescue*
	*rescue* and *abandon* (_nodes_, _job_).

*org.dhetcd1.repair*
	*doctor --fix* (_nodes_).

*org.dhetcd1.install*
	*install*, *grow*, and plans and rehearsals with the installer (_dir_, _kind_, _nodes_). These run programs as
	the owner of the installer directory.

*org.dhetcd1.schedule*
	*schedule* and *unschedule* (_nodes_, _on_).

*org.dhetcd1.inspect*
	*cluster*, *plan*, *doctor*, *history*, *backup --list*, resolving names, and seeing the changed files and script
	output of a job.

*org.dhetcd1.host-manage*
	Changes that a worker makes to this host (_method_).

# FILES

_/var/lib/dhetcd/jobs/JOB_
	On the job's host: the request and state in _job.json_, and the job log in _log.jsonl_.

_/var/lib/dhetcd/host/JOB/snapshots/STEP/files_
	The configuration of this host before a step. Only root can read it.

_/var/lib/dhetcd/displaced/JOB_
	Files that a rollback removed or replaced, until *dhetcd prune-data* deletes them.

_/var/lib/dhetcd/schedule.key_
	The only file here that a schedule needs: the key of its digests of _cluster.cnf_. It is never replaced while in use.

Records and snapshots expire according to *KeepJobs=* and *KeepDays=*.

# EXAMPLES

Allow operators to remove one particular member, in _/etc/polkit-1/rules.d/50-dhetcd-remove.rules_:

```
polkit.addRule(function(action, subject) {
    if (action.id == "org.dhetcd1.remove-node" &&
        action.lookup("nodes") == "10.128.1.150" &&
        subject.isInGroup("dhetcd"))
        return polkit.Result.YES;
});
```

# SEE ALSO

*dhetcd*(1), *dhetcd.conf*(5), *org.dhetcd1*(5), *dhetcd-monitor*(8)
