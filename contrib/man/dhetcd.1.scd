dhetcd(1)

# NAME

dhetcd - add nodes to the etcd cluster of a Deephaven installation

# SYNOPSIS

*dhetcd* [_OPTION_...] [_VERB_] [_ARGUMENT_...]

# DESCRIPTION

*dhetcd* adds, removes and replaces etcd members, backs up and restores the cluster, renews its certificates,
and diagnoses problems. Run it on a member. For a tutorial, see _/usr/share/doc/dhetcd/getting-started.md_.

Every change runs as a _job_ in a systemd unit, so it continues if you close the terminal. Only one job runs at
a time. The host on which it was requested, the _job's host_, controls the other hosts over ssh.

A _NODE_ is an IP address, or a host name with one address. *remove*, *replace* and *--without=* also accept the
name or ID of a member. A _JOB_ is an ID of eight hexadecimal digits, or a unique prefix of at least four.

# VERBS

## Setting up

*setup* [_NODE_...]
	Install dhetcd and its ssh keys on the members and each _NODE_. See *dhetcd-setup*(1).

*trust* _HOST_...
	As root, fetch the ssh host keys of each _HOST_, and store them after a confirmation. A key that differs
	from a stored one is rejected until you run *trust --remove*.

*config*
	Show the effective settings of *dhetcd.conf*(5), and where each is set. Exits with 1 if one is invalid.

*cnf* show|check|add|remove
	List, check or edit the nodes in Deephaven's _cluster.cnf_. See *dhetcd-install*(1).

*install*
	Run the Deephaven installer, which may stop Deephaven. See *dhetcd-install*(1).

## Changing the members

*plan*, *check* [_VERB_] _ARGUMENT_...
	Show the steps, restarts, duration and longest write pause of a job, without changing anything. _VERB_
	is *grow*, *remove*, *replace*, *defrag*, *renew*, *restore*, *prune-data* or *abandon*. The default is
	an addition. Exits with 1 if the job would be refused, or with 75 if the reason is another job.

*rehearse* _NODE_...
	Test an addition with your site's scripts, without changing or restarting a member. The exit status is
	the one expected of the real addition. See REHEARSING in *dhetcd-steps*(7).

*add* _NODE_...
	Add nodes that already have Deephaven and etcd, in the order given. Never runs the installer.

*grow* _NODE_...
	Edit _cluster.cnf_, run the installer, and add the nodes. This may stop Deephaven. See
	*dhetcd-install*(1).

*schedule* [_NODE_... *--on=*_DATE_]
	Check and schedule *add*, or *grow* if *--installer-dir=* is given. Without arguments, list the
	schedules. See SCHEDULES in *dhetcd-add@.service*(8). Run *plan* first, which also explains the general risks and
	any optional preparation.

*schedule replace* _OLD_ _NEW_ *--on=*_DATE_
	Check, confirm and schedule *replace*, under the timer of _NEW_. Creating or removing this schedule, or starting it
	early, requires the right to replace a member. The job is refused if _OLD_ has become another member by then.

*unschedule* _NODE_
	Remove the whole schedule that contains _NODE_, or disable the timer of _NODE_.

*remove* _NODE_
	Remove a running or dead member from the cluster and from the client endpoints. If its host is
	reachable, etcd is disabled there, and its data directory is _moved aside_, which means renamed. A
	removal cannot be rolled back.

	The job is refused if the other members would not form a healthy quorum, or if a running process knows
	none of them; see RUNNING PROCESSES. If the dead host has an unfinished job, first run
	*recover --takeover*.

*replace* _OLD_ _NEW_
	Replace the member _OLD_ with the node _NEW_, which may have the same address. A completed replacement
	cannot be rolled back. A running member is removed after the new node has become a voter. A dead one is
	removed first, and stays removed if the new node fails to join. For *--installer-dir=*, see REPLACING A
	MEMBER in *dhetcd-install*(1).

	To replace the only member, run *add*, restart the Deephaven processes, and then run *remove*.

## Observing

*list*
	List the jobs, oldest first. This is the default verb.

*show* _JOB_
	Show the summary of a job, who requested it, its steps, and the locations of its backup and snapshots.
	Root and operators also see the output of a failed script, and the changed files without their secrets.

*watch* [_JOB_]
	Follow a job, by default the running one, and exit with its exit status.

*report* _JOB_
	Write the summary, a timeline, the changed files and the journal of a job as one HTML page.

*cluster*
	Show the members, their health and the fault tolerance. Exits with 1 unless all members are healthy and
	connected, there is no alarm, and no endpoint belongs to another cluster.

*doctor*
	Check the cluster and its hosts, and show how to fix each problem. See *dhetcd-doctor*(1).

*history*
	List every change to the cluster, and who requested it. See *dhetcd-history*(7).

## Maintenance

*backup*
	Back up the etcd data and this host's configuration. See *dhetcd-backup*(1).

*defrag*
	Free the unused space in the databases, stopping one member at a time. See _maintenance.md_.

*renew*
	Generate and install new certificates. This cannot be rolled back. See _maintenance.md_.

*prune-data*
	Delete the data directories that jobs have moved aside, and the files that rollbacks have displaced. A
	directory that _config.yaml_ or a running etcd uses is kept.

## Undoing and recovering

*cancel* _JOB_
	Remove a queued job, or roll back a running one. A job past its point of no return is completed.
	*If the job runs the installer, first read STOPPING in dhetcd-add@.service(8), because Deephaven may stay down.*

*rollback* _JOB_
	Undo a completed addition: remove its nodes, move their data aside, and restore the etcd configuration of
	every host. _cluster.cnf_ and the Deephaven installation stay as they are. All hosts must be reachable
	and the cluster healthy. If a later job has changed the members, the data or the certificates, use
	*remove* instead.

	The rollback is refused if a file has changed since the job. A file that the installer has written again with
	the same content, owner and mode has not changed. The rollback is also refused, even with *--force*, if it would
	delete client directories that a running Deephaven needs, as on a server that had none before the job. *remove*
	works in both cases.

*recover* _JOB_
	Try now to complete or roll back a stuck job.

*restore* _BACKUP_ [_JOB_]
	Restore a backup on every member. See *dhetcd-restore*(1).

*rescue* [_JOB_]
	Continue with this member alone after the quorum is permanently lost. See *dhetcd-rescue*(1).

*abandon* _NODE_
	Stop the side of a split cluster that contains _NODE_. Without a split, stop waiting for the former
	member _NODE_. See *dhetcd-history*(7).

## Help

*help* [_VERB_]
	Describe all verbs, or show the options and examples of one.

*complete --* _WORD_...
	Print the completions of the last word, for the shell.

# OPTIONS

It is an error to pass an option that the verb does not use. *plan* accepts those of the verb being planned.

## Adding nodes

These options apply to *add*, *rehearse*, *schedule*, *grow* and *replace*.

*--no-wait*
	Exit with 75 instead of waiting for another job on this host, or with 1 if a job of another host holds a
	lock. The commands *grow*, *replace* and *remove* never wait.

*--restart=*_needed_|_always_
	Restart the existing members only if they have to trust a new CA, or always.

*--move-data-aside*
	If a new node has etcd data, move it aside instead of refusing the job.

*--require-odd*
	Refuse a job that would leave an even number of members, instead of warning.

*--until=*_HH:MM_[_:SS_]
	The end of the maintenance window, in this host's time zone. A step starts only if the steps up to the
	last promotion are expected to fit. If the window closes before that, the job is rolled back. A time that has
	passed means the next day, and a window of more than 12 hours gets a warning.

## Scheduling

These options apply to *schedule*.

*--on=*_DATE_
	A calendar expression of *systemd.time*(7), such as "Sat 02:00" or "2027-01-09 02:00".

*--retry*
	If the job does not succeed, run it again when the expression next matches. Requires systemd 244.

*--rehearse*
	Rehearse now, and create the schedule only if that passes. A replacement cannot be rehearsed.

*--no-check*
	Skip the checks now, including the trial of the Deephaven scripts. The job still makes its own checks at the
	scheduled time.

## Renewing certificates

These options apply to *renew*.

*--first-phase*, *--continue*, *--start-over*
	Run only the first phase, run the second, or discard the first. Removing a member also discards it.

*--drop-names*
	Accept new certificates that are missing a name or a key usage of the old ones.

*--partial*
	If a certificate has expired, proceed without members that are off or have no usable data. Remove or
	replace those afterwards. If the others form no quorum, the cluster still needs a rescue or a restore.

## Recovering

These options apply to *recover*.

*--without=*_ADDRESS_
	Continue without a host that is permanently lost. Refused if that host responds, or while the timer is
	retrying the job.

*--takeover*
	Recover a job whose own host is permanently lost, on another member that took part in it. An addition is
	completed if all new nodes are voters, and rolled back otherwise. Refused while the original host or its
	etcd responds.

## Options described on other pages

*--package=*, *--mail=*, *--nights*, *--trust-script-owner*
	For *setup*; see *dhetcd-setup*(1).

*--installer-dir=*, *--no-ssh-check*, *--expect=*, *--all-roles*, *--file=*, *--role=*, *--host-key=*, *--dry-run*
	For *setup*, *cnf*, *install*, *grow*, *replace*, *rehearse* and *schedule*; see *dhetcd-install*(1).

*--nightly*, *--export=*, *--verify*
	For *backup*; see *dhetcd-backup*(1).

*--leave-out=*, *--others-are-off*, *--without-authentication*, *--yes-i-lose-quorum*, *--from-snapshot=*
	For *restore* and *rescue*; see *dhetcd-restore*(1) and *dhetcd-rescue*(1).

*--fix*, *--test-notification*
	For *doctor*; see *dhetcd-doctor*(1).

## Other options

*--reason=*_TEXT_
	With any verb that requests a job, record why, such as the number of a change ticket. _TEXT_ is
	one line of at most 200 bytes. It appears in the journal, in *show*, *report* and *history*, and in the
	notification.

*--no-block*
	With any verb that requests a job, print its ID and exit without waiting.

*--yes*
	With *setup*, *remove*, *replace*, *schedule replace*, *defrag*, *prune-data*, *renew*, *restore*,
	*abandon* and *rollback*, do not ask for confirmation. With *trust*, accept whichever keys the host
	offers, which is safe only if nobody can intercept the connection.

*--force*
	Override a safety check:

	- *rollback* proceeds although files have changed since the job. They keep their content, and the job's other
	  files are restored or deleted.
	- *defrag* includes members that would gain little space.
	- *renew* also replaces certificates from another issuer, whose CA remains trusted.
	- *renew* and *restore* proceed although a client directory or a peer fails in the trial.
	- *remove*, *replace*, *schedule replace* and *renew --continue* proceed although running processes would lose access to etcd.

*--all*
	With *recover*, exchange the history with the other hosts, and retry all unfinished jobs. With
	*setup --remove*, revoke all keys.

*--list*
	With *backup*, list the backups. With *trust*, list the known host keys.

*--remove*
	With *setup*, revoke the access of a host. With *trust*, forget its host keys.

*--fingerprint=*_SHA256:..._
	With *trust*, accept only this key, without asking.

*--compact*
	With *defrag* and *rescue*, first discard the old revisions of all keys. This cannot be undone.

*--of-job=*_JOB_
	With *prune-data*, delete only the data that this job moved aside. On the job's host, this includes the
	job's nodes that are not members. After *remove* or *replace*, on any member, it also deletes each backup on the former
	member of which a member has a good copy. The ID cannot be abbreviated.

*--brief*
	With *show*, print only the summary.

*--json=*_pretty_|_short_|_off_
	Print the result as one JSON value. See *dhetcd-json*(5).

*-q*, *--quiet*
	Do not print the progress or the result of a job.

*-H*, *--host=*[_USER_@]_HOST_
	Connect to *dhetcdd* on another host with your own ssh login, like *systemctl -H*. Commands that need
	local files, the journal or the installer have to be run on the host itself.

*--no-pager*, *--no-legend*, *--no-ask-password*, *-h*, *--help*, *--version*
	As for *systemctl*(1).

*--unit*, *--scheduled*
	Internal options for dhetcd's own units.

# JOB STATES

The state describes etcd and its configuration. Only the summary tells you whether Deephaven is running.

*queued*, *running*
	The job is waiting, or it, its rollback or its recovery is in progress.

*succeeded*
	The job did what was requested and passed its final checks, or there was nothing to do.

*refused*, *canceled*
	A check failed, or the job was canceled, before anything was changed.

*rolled-back*
	The member list, units and files are as they were before, including owners, modes and timestamps.
	_guarantees.md_ describes what remains.

*failed*
	The job made a change that dhetcd can neither undo nor complete, for example because the installer
	failed. The hosts are unlocked, and the summary lists what remains. A job also fails if its worker crashes
	before the first change.

*stuck*
	The job can be neither completed nor rolled back at the moment, for example without a quorum. The hosts
	that it needs stay locked, and it is retried every 5 minutes.

*rescued*
	The job was stuck, and a rescue or a restore has superseded it.

# RUNNING PROCESSES

A Deephaven process reads the CAs and the list of members only when it starts. dhetcd never restarts a
process, but reports which ones need it:

[[ *The process started before*
:[ *Restart it*
|  a member was added
:  at the next maintenance
|  its host had the new CA of a renewal
:  before the second phase, or else at once
|  any of the current members was added
:  at once
|  a restore or a rescue
:  at once
|  the member on its host was abandoned
:  at once

If a restart is needed at once, the summary and the mail subject start with "Deephaven needs a restart". The
exit status is not affected. The doctor reports *restart-needed* until the processes have been restarted. Only
the summary mentions the hosts and processes that dhetcd could not check.

# SIGNALS

SIGTERM or SIGINT acts like *systemctl stop* on the job that the command has started; see STOPPING in
*dhetcd-add@.service*(8). If the job continues, only the command ends. On a terminal, the first Ctrl-C prints a hint,
the second cancels the job, and the third exits. With *watch*, *rollback* and *recover*, and during a shutdown, a
signal ends only the command.

# EXIT STATUS

*0*
	Success, or there was nothing to do, as when you add an existing member.

*1*
	The command or its job failed, or the job was refused or canceled.

*2*
	The command line is invalid.

*3*
	*doctor* found a problem.

*10*
	The job was rolled back. A successful *rollback* exits with 0.

*11*
	The job is stuck or rescued.

*75*
	Another job is running or queued, or the queue is full.

*130*, *143*
	SIGINT or SIGTERM ended the command before the job had finished.

# LIMITS

- Nodes in one job: 16
- Jobs in the queue of one host: 64
- Client directories on one host: 64, of which 16 endpoints each are tested
- _dhetcd.conf_ and each of its drop-ins: 64 KiB
- _config.yaml_: 1 MiB and 4096 values
- _cluster.cnf_: 1 MiB, 5000 lines and 999 nodes
- The configuration package: 16 MiB, or 64 MiB and 4096 entries when unpacked
- A certificate file or _known_hosts_: 1 MiB
- A password: 4 KiB
- The log of a job: 16 MiB, and any other record: 8 MiB

A configuration snapshot omits, with a warning, anything beyond 20,000 entries, 1 GiB or 32 directory levels. A
rollback cannot restore the omitted files.

# ENVIRONMENT

*SYSTEMD_PAGER*, *PAGER*, *SYSTEMD_LESS*, *SYSTEMD_LESSCHARSET*, *SYSTEMD_PAGERSECURE*, *NO_COLOR*
	As for *systemctl*(1). The pager command is not interpreted by a shell.

*COLUMNS*
	The width at which text is wrapped, even in a pipe. Commands are never wrapped.

*SYSTEMD_SSH*
	The ssh binary for *--host=*.

# EXAMPLES

Add nodes from a script, and print the details only if the job does not succeed:

```
job=$(dhetcd add --no-block 10.128.1.150 10.128.1.151)
dhetcd watch --quiet "$job" || dhetcd show "$job"
```

For more examples, run *dhetcd help* _VERB_.

# SEE ALSO

*dhetcd.conf*(5), *org.dhetcd1*(5), *dhetcd-steps*(7), *dhetcd-site*(7), *dhetcd-next-steps*(7),
*dhetcd-journal*(7), *dhetcd-add@.service*(8), *dhetcdd*(8), *dhetcd-monitor*(8)
