dhetcdd(8)

# NAME

dhetcdd, dhetcdd.service, dhetcd-host, dhetcd-recover.service, dhetcd-recover.timer - the daemon of dhetcd on every host

# SYNOPSIS

/usr/libexec/dhetcd/dhetcdd

# DESCRIPTION

*dhetcdd* runs as root on every host. The system bus starts it when somebody calls *org.dhetcd1*. It opens no internet socket.

On the job's host it keeps the queue, and starts a *dhetcd-worker*(8) for each job. It reads the outcome from the job's log once the worker's unit
has ended, so it may be killed, restarted or upgraded at any time.

On each host it checks a call's rights and the host's lock, and runs a call that only reads as a child process. Changes and the following tasks
get sandboxed transient units:

*dhetcd-host-*_JOB_*-*_STEP_*-*_METHOD_*.service*
	One change, which continues if the connection is lost. A repeated call waits for the unit, or gets its stored answer.

*dhetcd-exec-*_JOB_*-*_STEP_*-*_SCRIPT_*.service*
	One of the vendor's scripts; see *dhetcd-steps*(7). If systemd cannot set up the unit's mounts, the script is not run.

*dhetcd-trial-*_PID_*.service*
	A trial of this member's etcd, which can write only a copy of the data.

*dhetcd-survey-*_PID_*.service*
	Tries each client folder as its owner, and the peer ports as etcd's account. It can write none of the host's files.

*dhetcd-connect-*_PID_*.service*
	Opens TCP connections, as a user who owns nothing, and sends no data. It tests whether other hosts are reachable and, unless *dh-etcd* has
	*Type=notify*, whether this host's etcd is ready. _/run/dhetcd/etcd-ready_ records the last invocation of *dh-etcd* that was ready.

*dhetcd-users-*_PID_*.service*, *dhetcd-users-private-*_PID_*.service*
	Read DH_ADMIN_USER from the vendor's _dh_users_, as a user who owns nothing. The second unit runs only if the first could not read a file, and
	if only root can change the vendor's scripts (see *WritableByOthers=*). It may read everything except the secrets that
	_dhetcd-users-private-.service.d/unreadable.conf_ lists.

*dhetcd-etcd-defrag-*_JOB_*-*_STEP_*.service*, *dhetcd-etcd-election.service*
	Defragment a copy of the database, and carry out *EarlyElection=*, as etcd's account.

If one of these units fails, the message has its status, such as _217/USER_, and its last line in the journal. Their input and output are files in
_/run/dhetcd_. No unit needs a user namespace or an SELinux module.

# STOPPING A MEMBER

Before a job stops *dh-etcd.service*, it blocks the unit with a drop-in. A start by anybody else, such as a watchdog, then fails with "Assertion
failed". The job's own start, or its rollback, lifts the block. A plain restart changes no data, and is not blocked.

_/etc/systemd/system/dh-etcd.service.d/zz-dhetcd-restore.conf_
	Blocks a member during a restore, rescue or removal, also across a reboot. If the job's lock is removed by hand or by *dhetcd doctor --fix*, the
	file stays, because the member may have the wrong data or none. A later restore, rescue or addition of the host removes it.

_/run/systemd/system/dh-etcd.service.d/zz-dhetcd-stopped.conf_
	Blocks a member during a defragmentation or a rollback. A boot is safe at any moment of those, so this block ends with a reboot or an unlock.

systemd also stops the units that have *Requires=*, *Requisite=*, *BindsTo=*, *PartOf=* or *StopPropagatedFrom=* on *dh-etcd*, directly or
indirectly. *dhetcd plan* names them. The host notes them in _/var/lib/dhetcd/host/stopped-units.json_, and starts them again after etcd. A unit
that has not started after 3 seconds causes only a warning. An interrupted *Type=oneshot* service is not run again. On a removed member these units
stay stopped, with a warning.

A stopping etcd closes its client listeners one after another. At each it waits 5 seconds and two election timeouts for open watches, taking no
new call, and then closes them. *dhetcd-close-connections.service* ends that wait in every stop and restart by a job: about a quarter of a second
after a listener has closed, it resets that listener's connections through *sock_diag*(7). etcd is not killed. A call that is still under way ends
with an unknown outcome. etcd 3.5.8 to 3.5.17 does not wait at a TLS port that also serves HTTP, and is left alone there.

The unit closes only sockets of etcd's account at the addresses of _listen-client-urls_ and _listen-client-http-urls_. It needs *CAP_NET_ADMIN*,
and a kernel with *CONFIG_INET_DIAG_DESTROY*. If it is refused or masked, the host logs *ETCD_SLOW*, and the job waits for etcd.

# AFTER A CRASH

If the worker dies, systemd starts the recovery, which completes the job or rolls it back. Temporary files are removed when the host is unlocked.

*dhetcd-recover.service* runs *dhetcd recover --all* at boot, and every 5 minutes by *dhetcd-recover.timer*. systemd skips it if no job is
unfinished. Either way it pulls in *dhetcd-history.service*. The package enables both units by _80-dhetcd.preset_; an upgrade leaves a disabled unit
disabled.

A job that can be neither completed nor rolled back within *BudgetSec=* is stuck. Hosts that are rolled back already are unlocked. Each run of the
timer retries the job for *RetryBudgetSec=*; a retry that fails in the same way is logged at priority _info_. *systemctl edit
dhetcd-recover.timer* changes its _OnCalendar=_.

If there is a quorum, a job that has been stuck for twelve times *BudgetSec=* leaves out the hosts that block it, or skips its verification. It ends as
failed, and those hosts catch up later. A restore, rescue, renewal or defragmentation does so at once instead of getting stuck. The job never leaves
out its own host, or a host that answers but cannot be rolled back.

A running job holds a shutdown inhibitor of *systemd-logind*(8), which refuses other users and warns root. A shutdown that goes ahead does not wait
for the job, which is recovered at the next boot.

# FILES

_/var/lib/dhetcd/jobs/JOB_
	On the job's host: the request and its state (_job.json_); the log, to which each step is written before it runs (_log.jsonl_); the changed
	files, without secrets (_changes.json_); and _open_, which exists while the job is unfinished.

_/var/lib/dhetcd/host/JOB_
	On every host of the job: its snapshots (_snapshots/STEP/files_), its plan for a takeover (_plan.json_), and how it ended (_outcome.json_). The
	folder has etcd's keys, so only root can read it.

_/var/lib/dhetcd/displaced/JOB/STEP_
	The files that a rollback has displaced; see *WritePaths=* in *dhetcd.conf*(5). A step's second run of a script has _STEP.2_. Only
	*dhetcd prune-data* deletes them.

At an unlock and at its start, *dhetcdd* removes the records and snapshots beyond *KeepJobs=* or *KeepDays=*. It keeps those of the job that holds the
lock, and any that it cannot read; see _/usr/share/doc/dhetcd/upgrading.md_.

# REMOVAL

Removing the package removes this host's schedules and metrics, and disables its timers. _/etc/dhetcd_, _/var/lib/dhetcd_ and _/var/lib/dhetcd-ssh_
stay until the Debian package is purged; with RPM, delete them by hand. RPM renames an edited _dhetcd.conf_ to _dhetcd.conf.rpmsave_.
The user, the groups, and this host's key in other hosts' _authorized_keys_
always stay.

No removal deletes a backup. A purge moves each to _/var/backups/dhetcd/JOB.snapshot_, which *dhetcd restore* accepts, and _JOB.configuration.tar_.

# POLKIT ACTIONS

Root may do everything. Others need a rule, and a denial is logged as *ACCESS_DENIED*. A job's action also allows its requester to cancel it. A rule
can test the details in parentheses, as in _action.lookup("nodes") == "10.128.1.150"_. The detail *nodes*
has the job's addresses in their order, separated by spaces, or else this host's address.

*org.dhetcd1.add-node* (nodes; job when canceling)
	*add* and *rehearse*.

*org.dhetcd1.rollback* (nodes, job)
	*rollback*, *recover*, and *cancel* of another user's job. *recover --all* has the nodes of all stuck jobs, and no job.

*org.dhetcd1.remove-node* (nodes, kind), *org.dhetcd1.replace-node* (old, nodes, kind)
	*remove*; *replace*.

*org.dhetcd1.backup*, *org.dhetcd1.defrag*, *org.dhetcd1.renew* (nodes, kind)
	The verbs of these names.

*org.dhetcd1.restore* (nodes, kind)
	*restore* and *prune-data*.

*org.dhetcd1.rescue* (nodes, job)
	*rescue* and *abandon*. The job is the stuck one that a rescue ends, or "".

*org.dhetcd1.repair* (nodes)
	*doctor --fix*, which changes the other members too.

*org.dhetcd1.install* (dir, kind, nodes)
	*install*, *grow*, and *rehearse --installer-dir=*, which all run programs as the owner of the installer's folder. They need no other action.

*org.dhetcd1.schedule* (nodes, on)
	*schedule* and *unschedule*.

*org.dhetcd1.inspect*
	*cluster*, *plan*, *doctor*, *history*, *backup --list*, resolving a name, a job's changed files and restricted evidence, and a worker's reading
	of a host.

*org.dhetcd1.host-manage* (method)
	A worker's changes of a host. The preflight tests this right on every host.

# OPERATORS AND HOSTS THAT ARE NOT ROOT

_/usr/share/polkit-1/rules.d/60-dhetcd.rules_ grants rights to two groups. For polkit 0.105, see _/usr/share/doc/dhetcd/installing.md_.

The group *dhetcd* has the operators, and is empty at first. They have add-node, rollback, schedule, install, backup and inspect, and may start and
stop *dhetcd-add@.service*(8). For another group, copy the rules to _/etc/polkit-1/rules.d_, and change the name in the copy.

systemd does not tell polkit the mode of a request, so an operator can cancel other pending systemd jobs with *--job-mode=flush*. To prevent that, deny
_org.freedesktop.systemd1.manage-units_ to the group; *dhetcd add* does not need it.

The group *dhetcd-ssh* has host-manage and inspect, which equals root. Whatever polkit says, the bus refuses a worker's methods to all but root and this
group. The user *dhetcd-ssh* is the account to which other hosts log in. It needs a shell for the forced command in its _authorized_keys_. dbus-daemon
1.12 sees a new member of the group only after *systemctl reload dbus*.

# SEE ALSO

*dhetcd*(1), *dhetcd-worker*(8), *dhetcd.conf*(5), *dhetcd-steps*(7), *dhetcd-monitor*(8), *org.dhetcd1*(5)
