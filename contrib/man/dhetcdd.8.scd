dhetcdd(8)

# NAME

dhetcdd, dhetcdd.service, dhetcd-host, dhetcd-recover.service, dhetcd-recover.timer - the daemon of dhetcd on every host

# SYNOPSIS

dhetcdd.service

dhetcd-recover.service, dhetcd-recover.timer

/usr/libexec/dhetcd/dhetcdd

# DESCRIPTION

*dhetcdd* runs as root on every host of the cluster. The system bus starts it when somebody calls *org.dhetcd1*.
It opens no port and no internet socket.

On each host, it does that host's part of a job: it reads facts, takes snapshots, holds the host's lock, and starts and
stops *dh-etcd.service* through systemd. Configuration files are changed by *dhetcd-host*, which is a separate process for
each call, in a sandboxed transient unit:

*dhetcd-host-*_JOB_*-*_STEP_*-*_METHOD_*.service*
	One call. It continues if the connection is lost or *dhetcdd* is restarted. A repeated call waits for the unit, or gets its
	stored answer.

*dhetcd-exec-*_JOB_*-*_STEP_*-*_SCRIPT_*.service*
	One of the vendor's scripts, started by a call. *dhetcd-steps*(7) says what the scripts can write, and how files are
	replaced. If systemd cannot set up the unit's mounts, the script is not run.

*dhetcd-trial-*_PID_*.service*
	Runs this member's etcd in a private network; see TRIALS in *dhetcd-steps*(7). It can write only a copy of the data.

*dhetcd-survey-*_PID_*.service*
	Tries the client folders and the peer ports for the checks of *dhetcd-doctor*(1), in a sandbox that can write none of the
	host's files. Each client folder is read and tried as its owner, and the peer ports as etcd's account. On a new node it
	listens on both ports of etcd for up to 7 seconds during the preflight.

*dhetcd-users-*_PID_*.service*, *dhetcd-users-private-*_PID_*.service*
	Read DH_ADMIN_USER from the vendor's _dh_users_, as a user who owns nothing. The second unit runs only if the first could
	not read a file, and only root can change the vendor's scripts (or *WritableByOthers=* accepts that others can). It may read
	everything except the secrets of dhetcd, etcd and the system, which _dhetcd-users-private-.service.d/unreadable.conf_ lists.

*dhetcd-connect-*_PID_*.service*
	Used by the *preflight* of a host with dhetcd 1.0. It opens TCP connections to the etcd ports of other nodes, and sends
	nothing.

*dhetcd-etcd-defrag-*_JOB_*-*_STEP_*.service*
	Runs as the user of *dh-etcd* while that is stopped, and defragments a copy of its database.

*dhetcd-etcd-election.service*
	With *EarlyElection=yes*: runs as etcd's account while the only member of a cluster is restarted, and shortens its wait for an election; see *trust-new-ca* in
	*dhetcd-steps*(7).

When one of these units fails, the message has its status, such as _217/USER_, and its last line in that host's journal; of a vendor's
program only systemd's own lines are quoted. Their input and output are files in _/run/dhetcd_. No unit needs a user namespace or an
SELinux module.

On the host where a job was requested, *dhetcdd* also keeps the queue. Each job is run by a worker in its own transient
unit, *dhetcd-job-*_JOB_*.service*; queries that change nothing run in *dhetcd-probe-*_ID_*.service*. If the worker dies,
systemd starts the recovery (*ExecStopPost=*). *dhetcdd* reads the outcome from the job's log only after the unit has ended.
It may therefore be killed, restarted or updated at any time: it finds the running unit again, and continues with the queue.
The one exception: if it restarts during the second in which it gathers several *dhetcd-add@.service*(8) units into one job,
the remaining units become a second job.

# STOPPING A MEMBER

Before a job stops *dh-etcd.service*, it blocks the unit's start with a drop-in. A start by anybody else, such as a watchdog or a
unit that wants etcd, then fails with "Assertion failed". The job's own start lifts the block, and so does its rollback. A plain
restart changes no data, and is not blocked.

_/etc/systemd/system/dh-etcd.service.d/zz-dhetcd-restore.conf_
	Blocks a member that is restored, rescued or removed, also across a reboot. A removed member is unblocked when the job
	ends. If the job's lock is removed by hand or by *dhetcd doctor --fix*, the file stays and a warning names it, because the
	member may have the wrong data or none. A later restore, rescue or addition of the host removes it.

_/run/systemd/system/dh-etcd.service.d/zz-dhetcd-stopped.conf_
	Blocks a member during a defragmentation or a rollback. A boot is safe at any moment of those, so this block ends with a
	reboot, or when the host is unlocked.

systemd stops other units together with *dh-etcd*: those that have *Requires=*, *Requisite=*, *BindsTo=*, *PartOf=* or
*StopPropagatedFrom=* on it, directly or through other units. *dhetcd plan* names the running ones. The host notes them in
_/var/lib/dhetcd/host/stopped-units.json_, and starts them again after etcd, also in a rollback. One that fails, or has not
started after 3 seconds, causes a warning in that host's journal, and the job goes on. A *Type=oneshot* service that was
interrupted is not run again. On the host of a removed member these units stay stopped, and a warning names each.

# SHUTDOWN

While a job runs, it holds a shutdown inhibitor of *systemd-logind*(8), if that is running (*systemd-inhibit --list*). Other
users' shutdown requests are refused, and root is warned on a terminal. A shutdown that goes ahead does not wait for the
job, which is recovered at the next boot.

# AFTER A CRASH

The packages enable the recovery units through _/usr/lib/systemd/system-preset/80-dhetcd.preset_. An update does not enable
a unit that was disabled. After an installation from source, run *systemctl preset dhetcd-recover.service
dhetcd-recover.timer*.

Nothing has to be repaired before etcd starts, because no configuration file is ever half written. The worker finds out from
its log and the member list what was done, and completes the job or rolls it back.

Temporary files of a killed process (_\*.dhetcd-??????_ below _/var/lib/dhetcd_) are removed when the host is unlocked, and
on the job's own host when the job has ended. So are stored files that no snapshot needs any more.

During a shutdown of this host, a job that cannot be rolled back because services are stopping does not delay the shutdown.
It continues after the next boot.

*dhetcd-recover.service* runs at boot once the network is up, and every 5 minutes by *dhetcd-recover.timer*. If no job is
unfinished (no _/var/lib/dhetcd/jobs/\*/open_), systemd skips it. Otherwise it starts *dhetcdd*, which recovers the
interrupted jobs and continues with the queued ones. Either way it pulls in *dhetcd-history.service*.

While a quorum serves, a job that has been stuck for twelve times *BudgetSec=* gives up the other hosts that hold it up, or its
verification. It unlocks and ends as failed, and those hosts catch up later. A restore, rescue, renewal or defragmentation does so
instead of getting stuck. Not given up are the job's own host, and a host that answers but cannot be rolled back.

A job that can be neither completed nor rolled back within *BudgetSec=* is stuck, for example because a host stays
unreachable. During a rollback, each restored host is unlocked at once. Each run of the timer retries the job for
*RetryBudgetSec=* (both in *dhetcd.conf*(5)). A retry that fails in the same way writes no record, and is logged at priority
_info_. *dhetcd recover* _JOB_ retries at once. To change the interval:

	systemctl edit dhetcd-recover.timer

	\[Timer\]++
OnCalendar=++
OnCalendar=\*:0/15

# OLD RECORDS

When a host is unlocked, and when *dhetcdd* starts, it removes the records and snapshots of jobs beyond *KeepJobs=* or
*KeepDays=* of that host's own *dhetcd.conf*(5). Those of the job that has locked the host are kept, however old.

Each record carries the version of its format. One that is damaged, or of a newer format, is never removed: *dhetcd list* and
*dhetcd show* report it. Nor are the jobs of dhetcd 0.1.0 removed. See _/usr/share/doc/dhetcd/upgrading.md_.

# REMOVAL

The package cannot be removed while a job is unfinished or has locked this host, or while a host that has missed a job is awaited.
Removing it also removes this host's schedules and metrics, and disables its timers. Settings, keys and records (_/etc/dhetcd_, _/var/lib/dhetcd_, _/var/lib/dhetcd-ssh_) stay until
the Debian package is purged. RPM has no purge, so they stay until they are removed by hand; an edited _dhetcd.conf_ becomes
_dhetcd.conf.rpmsave_. A purge also deletes the private key in _/etc/dhetcd/ssh_, but not its entries in other hosts'
_authorized_keys_. The user and the group always stay.

No removal deletes a backup of etcd's data. A purge moves them to _/var/backups/dhetcd/JOB.snapshot_, and says so; *dhetcd restore*
takes such a file. The configuration and passwords of that time are beside it, in _JOB.configuration.tar_.

# NOTIFICATION AND METRICS

When a job of this host ends or gets stuck, *dhetcdd* starts *dhetcd-notify@*_JOB_*.service*, and writes metrics: see
*dhetcd-monitor*(8).

# FILES

_/var/lib/dhetcd/jobs/JOB/job.json_
	A job: what was requested, and its state.

_/var/lib/dhetcd/jobs/JOB/open_
	Exists while the job is queued, running or stuck.

_/var/lib/dhetcd/backups_
	Nightly backups and their copies; see *dhetcd-backup*(1).

_/var/lib/dhetcd/history.jsonl_
	The cluster's history; see *dhetcd-history*(7).

_/var/lib/dhetcd/jobs/JOB/log.jsonl_
	The job's log. Each step is recorded here before it is run.

_/var/lib/dhetcd/jobs/JOB/changes.json_
	The changes to each host's files, without secrets, for *dhetcd show*.

_/var/lib/dhetcd/host/JOB_
	The records of this host's part in a job. They contain etcd's keys, so only root can read them.

_/var/lib/dhetcd/host/JOB/snapshots/STEP/files_
	The configuration of this host before a step, as plain copies.

_/var/lib/dhetcd/host/JOB/plan.json_, _outcome.json_
	The plan of a job, kept on every host it changes, so that another one can take the job over; and how it ended.

_/etc/dhetcd/dhetcd.conf_
	See *dhetcd.conf*(5).

# POLKIT ACTIONS

*org.dhetcd1.add-node*
	Request a job that adds nodes, and cancel it. Details: *nodes*; for canceling also *job*.

*org.dhetcd1.rollback*
	Cancel another user's job of any kind; roll a job back, recover a stuck one, or take one over. Details: *nodes*, *job*. When
	all jobs are recovered at once, *nodes* has the nodes of all stuck jobs, and *job* is absent.

*org.dhetcd1.remove-node*
	Remove a member from the cluster, and cancel that before it is removed. Details: *nodes*, *kind*.

*org.dhetcd1.replace-node*
	Replace a member by a new node. Details: *old*, *nodes*, *kind*.

*org.dhetcd1.backup*
	Make or verify a backup on this host, and cancel that again. Details: *nodes* (this host), *kind*.

*org.dhetcd1.defrag*, *org.dhetcd1.renew*
	Defragment the members; renew their certificates; and cancel that again. Details: *nodes* (this host), *kind*. The group _dhetcd_ has
	neither.

*org.dhetcd1.restore*
	Give every member the data of a backup or delete data that was set aside, and cancel that again. Details: *nodes* (this host), *kind*. The group _dhetcd_ does not have it.

*org.dhetcd1.rescue*
	Make this member a cluster of its own where the quorum is lost, or abandon a side of a split, and cancel that again. Details:
	*nodes* (this host, or the abandoned member), *job* (the stuck one that it
	ends, or "").

*org.dhetcd1.repair*
	Repair what *dhetcd doctor* shows as *fixable*, and cancel that again. Details: *nodes* (this host; members of its cluster are
	changed, too).

*org.dhetcd1.install*
	Run the vendor's installer, as the owner of its folder, and end it. Details: *dir*; *kind*, "install" or "grow"; *nodes*, this host or those that
	are added.

*org.dhetcd1.schedule*
	Schedule a job, and unschedule it. Details: *nodes*, *on*.

*org.dhetcd1.inspect*
	Read without changing anything: *dhetcd cluster*, *plan*, *doctor*, *history*, *backup --list*, the files that a job has changed, and the facts that a
	worker reads on each host.

*org.dhetcd1.host-manage*
	The changes that a worker makes on a host. Detail: *method*. The preflight needs it on every host, so a job that may not
	change one of them is refused before anything is changed.

Root is always allowed. Everybody else is denied unless a rule allows the action, and the denial is logged (ACCESS_DENIED
in *dhetcd-journal*(7)). A user who may not run *systemctl start dhetcd-add@*_ADDRESS_ is refused by systemd
(*org.freedesktop.systemd1.manage-units*), so *dhetcdd* logs nothing. Regardless of polkit's rules, the bus refuses the
methods by which a worker examines and changes a host to everybody except root and the group *dhetcd-ssh*.

The detail *nodes* has addresses separated by spaces, in the order in which they are added: a rule can allow some of them, as
_action.lookup("nodes") == "10.128.1.150"_.

# OPERATORS AND HOSTS THAT ARE NOT ROOT

_/usr/share/polkit-1/rules.d/60-dhetcd.rules_ grants rights to one group and one user, both created by
_/usr/lib/sysusers.d/dhetcd.conf_. polkit 0.105, as in Debian 11, does not read such rules; see
_/usr/share/doc/dhetcd/installing.md_.

The group *dhetcd* is empty at first. On the host where jobs are started, its members may add, rehearse, cancel, roll back,
schedule, back up and install, with *dhetcd* and with *systemctl start dhetcd-add@*_ADDRESS_. They may not remove, replace,
restore, rescue, abandon, delete old data, repair, defragment or renew. To follow a job, they also need to read the journal:

	usermod -aG dhetcd,systemd-journal USER

systemd does not tell polkit the mode of a request. A user who may start one unit can therefore also cancel other pending
systemd jobs, with *--job-mode=flush*. To prevent that, deny _org.freedesktop.systemd1.manage-units_ to the group by a rule
in _/etc/polkit-1/rules.d_; *dhetcd add* does not need it.

The user *dhetcd-ssh* is the account that a job's host logs in to if its *dhetcd.conf*(5) has _User=dhetcd-ssh_. This user,
and any other member of the group of that name, may do a job's work on a host, which is equivalent to being root there.
Nobody can log in until a key is added to _/var/lib/dhetcd-ssh/.ssh/authorized_keys_. Restrict that key to the bus:

	restrict,command="systemd-stdio-bridge" ssh-ed25519 AAAA... dhetcd@dh1

That line needs the account to have a shell. If system accounts must have _nologin_, or sshd admits only certain users, use
an ordinary account instead: name it in _User=_, give it that line, and run the command below on every host. sudo is not
used.

	usermod -aG dhetcd-ssh USER && systemctl reload dbus

dbus-daemon 1.12 sees a new member of a group only after that reload. polkit 0.105 reads no rules: there, copy
_/usr/share/dhetcd/60-dhetcd.pkla_ to _/etc/polkit-1/localauthority/50-local.d_.

For another group of operators, copy the rules to _/etc/polkit-1/rules.d_, and change the group's name in the copy. The
original still applies, but allows nothing while its group has no members and its user has no keys.

# SEE ALSO

*dhetcd*(1), *dhetcd-worker*(8), *dhetcd-add@.service*(8), *dhetcd.conf*(5), *dhetcd-steps*(7), *dhetcd-journal*(7),
*org.dhetcd1*(5)
