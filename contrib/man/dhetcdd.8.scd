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

On each host it does the host's own part of a node addition: it reads facts, takes snapshots, keeps the host's lock, and starts and
stops *dh-etcd.service* through systemd. What changes configuration files is done by *dhetcd-host*, a process of its own for
each call, in a sandboxed transient unit:

*dhetcd-host-*_JOB_*-*_STEP_*-*_METHOD_*.service*
	One call, from beginning to end. It goes on when the connection is lost or *dhetcdd* is restarted, and the same call again waits
	for it or gets its answer.

*dhetcd-exec-*_JOB_*-*_STEP_*-*_SCRIPT_*.service*
	One of the vendor's scripts, started by it. What these can write, and how files are replaced, is in *dhetcd-steps*(7).
	Where systemd cannot set up its mounts, the script is not run.

*dhetcd-survey-*_PID_*.service*
	Tries the client folders and the peer ports for the checks of *dhetcd-doctor*(1), in a sandbox that can write nothing. Each client
	folder is read and tried as its owner, and the peer ports as the user _etcd_. On a new node it listens on both ports of etcd for up to
	7 seconds during the preflight.

*dhetcd-users-*_PID_*.service*, *dhetcd-users-private-*_PID_*.service*
	Read DH_ADMIN_USER from the vendor's _dh_users_, as a user who owns nothing. The second runs only if the first has met a file that is
	closed to other accounts, and only root can change the vendor's scripts (or *WritableByOthers=* accepts that others can). It may read
	all but the secrets of dhetcd, etcd and the system, which _dhetcd-users-private-.service.d/unreadable.conf_ lists.

*dhetcd-connect-*_PID_*.service*
	Of the *preflight* of a host with dhetcd 1.0. It tries a TCP connection to the etcd ports of other nodes, and sends nothing.

*dhetcd-etcd-defrag-*_JOB_*-*_STEP_*.service*
	Runs as the user of *dh-etcd* while that is stopped, and defragments a copy of its database. A start of *dh-etcd* ends it first.

*dhetcd-etcd-election.service*
	With *EarlyElection=yes*: runs as the user _etcd_ while the only member of a cluster is restarted, and shortens its wait for an election; see *trust-new-ca* in
	*dhetcd-steps*(7).

When one of these units fails, the message has its status, such as _217/USER_, and its last line in that host's journal; of a vendor's
program only systemd's own lines are quoted. Their input and output are files in _/run/dhetcd_. No unit needs a user namespace or an
SELinux module.

On the host where a job was requested it also keeps the queue. A job is done by a
worker in a transient unit of its own, *dhetcd-job-*_JOB_*.service* (and *dhetcd-probe-*_ID_*.service*, which changes nothing). When the worker dies of anything, systemd itself
starts the recovery of what it left (*ExecStopPost=*). Only once the unit is gone does *dhetcdd* read the outcome from the
job's log. So *dhetcdd* may be killed, restarted and updated at any time: it finds the running unit again, and goes
on with the queue. One thing it forgets then: units of *dhetcd-add@.service*(8) that are started by one command become one job within
about a second; those that ask after a restart in that second become a job of their own, which waits for the first.

# SHUTDOWN

While a job runs, *systemd-logind*(8), where it runs, is asked not to shut down (*systemd-inhibit --list*): who is
not root is refused, and root is warned on a terminal. A shutdown that goes ahead does not wait for the job, which is
recovered at the next boot.

# AFTER A CRASH

The packages enable what starts this, _/usr/lib/systemd/system-preset/80-dhetcd.preset_ names it, and an update keeps what
*systemctl disable* took away. From the source: *systemctl preset dhetcd-recover.service dhetcd-recover.timer*.

Nothing has to be repaired before etcd starts, since no file of its configuration is ever half written. The worker, wherever
it is, finds out what was done and goes on, or undoes the whole addition.

Files that were just being written when a process was killed (_\*.dhetcd-??????_ below _/var/lib/dhetcd_) go when the host is
released, on the job's own host when the job has ended; and with them what no snapshot needs any more.

When this host shuts down, a job that cannot be rolled back at once because its services are being stopped does not hold up
the shutdown: the next boot goes on with it.

*dhetcd-recover.service* is run at boot, once the network is there, and every 5 minutes by *dhetcd-recover.timer*; where no job
is open (no _/var/lib/dhetcd/jobs/\*/open_), systemd skips it and starts nothing. It starts *dhetcdd*, which recovers the
jobs that a power cut left open and goes on with those that wait.

A job that could be brought neither forward nor back within *BudgetSec=* ends as stuck, for instance since a host stays away. When
it goes back, each host that is as it was before is free for other jobs at once.
Each run of the timer tries it again for *RetryBudgetSec=* (both in *dhetcd.conf*(5)). A try that fails like the one before
writes no record and is logged at priority _info_ only. *dhetcd recover* _JOB_ tries now. For another interval:

	systemctl edit dhetcd-recover.timer

	\[Timer\]++
OnCalendar=++
OnCalendar=\*:0/15

# OLD RECORDS

When a host is released, and when it is started, *dhetcdd* removes the records and snapshots of jobs beyond *KeepJobs=* or
*KeepDays=* of that host's own *dhetcd.conf*(5), and what no snapshot needs any more. Those of the job that has locked the host are
kept, however old.

Each record carries the version of its format. One that is damaged, or of a newer format, is never removed: *dhetcd list* and
*dhetcd show* report it. Nor are the jobs of dhetcd 0.1.0 removed. See _/usr/share/doc/dhetcd/upgrading.md_.

# REMOVAL

The package is not removed while a job is open or has locked this host. With it go the schedules of this host
and _dhetcd.prom_. Settings, keys and records stay (_/etc/dhetcd_, _/var/lib/dhetcd_, _/var/lib/dhetcd-ssh_) until they are purged,
as Debian's packages do with what is theirs, or, after an RPM, which knows no purge, until somebody removes them (an edited _dhetcd.conf_ is _dhetcd.conf.rpmsave_ then). With a purge the
private key in _/etc/dhetcd/ssh_ is gone as well (to keep it, do not purge); what other hosts have in _authorized_keys_ of it is for
nobody any more. The user and the group stay in any case.

No removal deletes a backup of etcd's data. A purge moves them to _/var/backups/dhetcd/JOB.snapshot_, and says so; *dhetcd restore*
takes such a file. The configuration and passwords of that time are beside it, in _JOB.configuration.tar_.

# NOTIFICATION

For every job of this host that ends, however it was started, and for one that gets stuck, *dhetcdd* starts
*dhetcd-notify@*_JOB_*.service*, if there is one: once, not each time that a stuck job is tried again in vain. An example, which sends a
mail or calls a webhook, is in _/usr/share/dhetcd/notify_. To use it:

```
cp /usr/share/dhetcd/notify/dhetcd-notify@.service /etc/systemd/system/
echo MAIL_TO=admin@example.com >>/etc/dhetcd/notify.conf
systemctl daemon-reload
```

_WEBHOOK=URL_ in that file gets the job as JSON. With neither setting, the unit only logs a warning.

# METRICS

On a host with the textfile collector of *node_exporter* (*TextfileDirectory=* of *dhetcd.conf*(5)):

*dhetcd_jobs{state}*
	Jobs that this host has records of, by state. An alert on _stuck_ is the one to have.

*dhetcd_last_backup_timestamp_seconds*
	When the last successful *dhetcd backup* on this host ended; 0 if there is none. To be alerted when a nightly backup is
	missing: _time() - max(dhetcd\_last\_backup\_timestamp\_seconds) > 93600_.

*dhetcd_last_good_backup_timestamp_seconds*, *dhetcd_last_verified_backup_timestamp_seconds*
	When the newest backup on this host was made, by any job, that has not failed a verification; and the newest that has passed one.

*dhetcd_last_job_info{job,kind,state}*, *dhetcd_last_job_success*
	The job that ended last, and whether it succeeded (1) or not (0).

*dhetcd_last_job_end_timestamp_seconds*, *dhetcd_last_job_duration_seconds*
	When it ended, and how long that was after its request.

*dhetcd_last_job_steps{result}*
	Its steps that were done, undone, and not undone at first (_undo-failed_).

# FILES

_/var/lib/dhetcd/jobs/JOB/job.json_
	A job: what was requested, and its state.

_/var/lib/dhetcd/jobs/JOB/open_
	There as long as the job waits, runs or is stuck.

_/var/lib/dhetcd/jobs/JOB/lost-hosts.json_
	The hosts that it has ended without, until they are back.

_/var/lib/dhetcd/jobs/JOB/log.jsonl_
	Its log: what it is about to do is on disk there before it is done.

_/var/lib/dhetcd/jobs/JOB/changes.json_
	What it has changed of each host's files, without secrets: *dhetcd show* has it.

_/var/lib/dhetcd/host/JOB_
	What this host did for which job. They hold keys of etcd: root only.

_/var/lib/dhetcd/host/JOB/snapshots/STEP/files_
	The configuration of this host before a step, as plain copies.

_/var/lib/dhetcd/host/JOB/plan.json_, _outcome.json_
	The plan of a job, kept on every host it changes, so that another one can take the job over; and how it ended.

_/etc/dhetcd/dhetcd.conf_
	See *dhetcd.conf*(5).

# POLKIT ACTIONS

*org.dhetcd1.add-node*
	Ask for a job that adds nodes, and cancel it again. Details: *nodes*, for canceling also *job*.

*org.dhetcd1.rollback*
	Cancel a job of somebody else, of whatever kind; roll a job back, recover a stuck one, take one over. Details: *nodes*, *job*;
	to recover all at once, *nodes* are those of all stuck jobs, and there is no *job*.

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
	Give every member the data of a backup, and cancel that again. Details: *nodes* (this host), *kind*. The group _dhetcd_ does not have it.

*org.dhetcd1.rescue*
	Make this member a cluster of its own where the quorum is lost, and cancel that again. Details: *nodes* (this host), *job* (the stuck one that it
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
	Inspect, and change nothing: *dhetcd cluster*, *plan*, *doctor*, and which files a job has changed; and, on each host, the facts that a worker reads.

*org.dhetcd1.host-manage*
	What a worker does to a host. Detail: *method*. A preflight needs it on
	every host, so that a job that may not change one of them is refused before anything is changed.

Root is allowed without being asked. Everybody else is denied where no rule says otherwise, and the denial is in the journal
(ACCESS_DENIED of *dhetcd-journal*(7)). Not so what *dhetcdd* is never asked: who may not *systemctl start dhetcd-add@*_ADDRESS_ is
refused by systemd, by *org.freedesktop.systemd1.manage-units*, and only told so. All methods by which a worker
probes a host and changes it are refused by the bus itself to all but root and the group *dhetcd-ssh*, whatever polkit's rules say.

The detail *nodes* has addresses separated by spaces, in the order in which they are added: a rule can allow some of them, as
_action.lookup("nodes") == "10.128.1.150"_.

# OPERATORS AND HOSTS THAT ARE NOT ROOT

_/usr/share/polkit-1/rules.d/60-dhetcd.rules_ is in force (not on Debian 11, whose polkit takes no such rules: there root alone may do
all of this), and allows two what else root alone may. Both are made by
_/usr/lib/sysusers.d/dhetcd.conf_:

The group *dhetcd*, which nobody is in at first. On the host where jobs are started its members may add, cancel, roll back,
schedule, back up and install, with *dhetcd* and with *systemctl start dhetcd-add@*_ADDRESS_; not restore, rescue or repair. To follow the lines of a
job they also need to read the journal:

	usermod -aG dhetcd,systemd-journal USER

systemd does not tell polkit the mode of a job: who may *systemctl start* one unit can, with *--job-mode=flush*, also cancel jobs of
systemd that wait at that moment. Where that is too much, refuse _org.freedesktop.systemd1.manage-units_ to the group by a rule in
_/etc/polkit-1/rules.d_; *dhetcd add* needs it not.

The user *dhetcd-ssh*, as whom *dhetcdd* of the host where the job runs logs in where its *dhetcd.conf*(5) has _User=dhetcd-ssh_. It,
and any other member of the group of that name, may do a job's work on a host, which is as good as being root there. Nothing opens
it until a key is in
_/var/lib/dhetcd-ssh/.ssh/authorized_keys_. Let that open the bus, and nothing else:

	restrict,command="systemd-stdio-bridge" ssh-ed25519 AAAA... dhetcd@dh1

That line needs the account's shell. Where system accounts must have _nologin_, or sshd admits only certain users, log in as an
ordinary account instead: name it in _User=_, give it that line, and on every host run the command below. sudo is not used.

	usermod -aG dhetcd-ssh USER

For another group of operators, copy the rules to _/etc/polkit-1/rules.d_ and change its name there. The copy holds besides the
original, which without members and keys allows nothing.

# SEE ALSO

*dhetcd*(1), *dhetcd-worker*(8), *dhetcd-add@.service*(8), *dhetcd.conf*(5), *dhetcd-steps*(7), *dhetcd-journal*(7),
*org.dhetcd1*(5)
