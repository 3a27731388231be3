dhetcd(1)

# NAME

dhetcd - add nodes to the etcd cluster of a Deephaven installation

# SYNOPSIS

*dhetcd* [_OPTION_...] [_VERB_] [_ARGUMENT_...]

# DESCRIPTION

*dhetcd* adds nodes to the etcd cluster of a Deephaven installation. It can also remove and replace members,
back up and restore the cluster, renew its certificates, and diagnose problems. Run it on a host that is an
etcd member.

Every change to the cluster runs as a _job_. The command requests the job from the local daemon, *dhetcdd*(8),
and displays its progress. The job itself runs in a systemd unit, so it continues if you close the terminal.
Only one job runs at a time. The host on which a job was requested is called the _job's host_, and it controls
the other hosts over ssh.

An addition is all or nothing, even after a crash. _guarantees.md_ states what that means, and lists the
exceptions.

To use dhetcd without being root, you must be in two groups: *dhetcd*, to request jobs, and *systemd-journal*,
to see their progress and logs. By default, some verbs are reserved for root. See POLKIT ACTIONS
in *dhetcdd*(8).

The guides are installed in _/usr/share/doc/dhetcd_. Start with _getting-started.md_. Terms are defined in
_glossary.md_.

# NAMING NODES AND JOBS

_NODE_
	An IPv4 address, an IPv6 address or a host name. *remove*, *replace* and *--without=* also accept an
	etcd member name, such as "etcd-2", or a member ID in hexadecimal or decimal.

	A name is resolved once, and jobs and schedules store only the address. dhetcd rejects a name that has
	several addresses or matches two members. It also rejects IPv4 addresses with leading zeros.

_JOB_
	A job ID, which consists of eight hexadecimal digits. You can abbreviate it to a unique prefix of at
	least four digits. If an argument can be either a backup ID or a file name, an existing file takes
	precedence over an abbreviated ID.

# VERBS

## Setting up

*setup* [_NODE_...]
	Prepare the members and each _NODE_ for dhetcd, by installing the package and setting up ssh keys. With
	*--remove*, revoke the access of hosts. See *dhetcd-setup*(1).

*trust* _HOST_...
	Fetch the ssh host keys of each _HOST_, show their fingerprints, and ask for confirmation. Accepted
	keys are stored in the file set by *KnownHostsFile=* in *dhetcd.conf*(5). This command requires root.
	Without a terminal, it also requires *--fingerprint=* or *--yes*.

	A key is always rejected if it differs from the one already stored in that file or in
	_/etc/ssh/ssh_known_hosts_.

*trust --list*
	List the host keys in *KnownHostsFile=* and in _/etc/ssh/ssh_known_hosts_.

*trust --remove* _HOST_...
	Remove the stored host keys of each _HOST_.

*config*
	Show the effective value of every setting in *dhetcd.conf*(5), and the file and line that set it. The
	exit status is 1 if a value is invalid.

*cnf* show|check|add|remove
	List, check or edit the nodes in Deephaven's _cluster.cnf_. See *dhetcd-install*(1).

*install*
	Run the Deephaven installer as a job. This may stop Deephaven. See *dhetcd-install*(1).

## Changing the members

*plan* [_VERB_] _ARGUMENT_...
	Show what _VERB_ would do with the same arguments and options, without changing anything. _VERB_ can
	be *grow*, *remove*, *replace*, *defrag*, *renew*, *restore*, *prune-data* or *abandon*. If you omit
	it, an addition is planned.

	The plan lists the steps and their hosts, the restarts, the estimated duration, the longest expected
	write pause, and known bugs in the running etcd version. Restarts that depend on the output of
	Deephaven's _config_generator.sh_ are marked as uncertain. The JSON output also describes how each
	step is rolled back.

	The exit status is 1 if the job would be refused, or 75 if the reason is another job.

*check* [_VERB_] _ARGUMENT_...
	An alias for *plan*.

*rehearse* _NODE_...
	Test an addition with your site's Deephaven scripts, without changing or restarting any member. The
	exit status is the one that the real addition is expected to have. See REHEARSING in
	*dhetcd-steps*(7).

*add* _NODE_...
	Add the nodes in one job, in the order given, and follow the job as *watch* does. Deephaven and etcd
	must already be installed on the nodes. To interrupt the command, see SIGNALS.

	*add* never runs the Deephaven installer, although *dhetcd-add@.service*(8) may.

*grow* _NODE_...
	Run the whole Deephaven procedure as one job: edit _cluster.cnf_, run the installer, and add the
	nodes. The installer may stop Deephaven. See *dhetcd-install*(1).

*schedule* _NODE_... *--on=*_DATE_
	Schedule *add* for a later time, or *grow* if *--installer-dir=* is given. The checks run immediately,
	without your ssh agent, and again at the scheduled time. The schedule survives a reboot. It is removed
	when its job starts, unless you pass *--retry*. See SCHEDULES in *dhetcd-add@.service*(8).

	The command prints when these nodes were last rehearsed, and the result if this host knows it. It also
	prints the Deephaven version of the installer. At the scheduled time, the job is refused if the
	installer contains neither that version nor the installed one. An unknown version causes only a
	warning.

*schedule*
	Without arguments, list the schedules.

*unschedule* _NODE_
	Remove the schedule that contains _NODE_. This applies to all nodes of the schedule, and stops and
	disables their timers.

*remove* _NODE_
	Remove a voter or a learner from the member list, from _initial-cluster_, and from the client
	endpoints. The member may be running or dead. If its host is reachable, etcd is stopped and disabled
	there, and its data directory is moved aside (renamed, not deleted). A removal cannot be rolled back,
	but you can add the host again.

	Run the command on a different member. The job is refused if the remaining members would not form a
	healthy quorum. If the dead host has an unfinished job, run *recover --takeover* first.

	Deephaven's Java clients read their endpoints only at startup. A process that started before any of
	the remaining members was added would therefore lose access to etcd. If there is such a process,
	dhetcd refuses to remove a running member. Restart the process first, or pass *--force*. The job only
	warns if it cannot tell, or if the monit service is not one of Deephaven's standard services.

*replace* _OLD_ _NEW_
	Replace the member _OLD_ with the node _NEW_. The two addresses may be the same if the host was
	reinstalled. A completed replacement cannot be rolled back.

	A running member is removed after the new node has become a voter. A dead member is removed first,
	because etcd rejects additions while it is listed. If the new node then fails to join, the job fails,
	and the only lasting change is that the dead member is gone.

	With *--installer-dir=*, the same job also edits _cluster.cnf_ and runs the Deephaven installer, which may
	stop Deephaven. See REPLACING A MEMBER in *dhetcd-install*(1).

	Running clients are checked as for *remove*. To replace the only member of a cluster, run *add*,
	restart the Deephaven processes, and then run *remove*.

## Observing

*list*
	List the jobs, oldest first. This is the default verb. The list shows what a running job is doing, why
	a job failed, and the position of a queued job. Jobs of other hosts are listed first, in the state
	"locked" while they hold the lock on this host.

*show* _JOB_
	Show the state and summary of a job, who requested it, its options and steps, and the members before
	and after. The output also gives the locations of the backup, the snapshots and the original
	configuration package. The start and duration of a step exclude the checks that precede its work,
	whereas the duration in the journal includes them.

	Root and operators also see the last output lines of a failed script, and the files that a successful
	job changed. Changes to _config.yaml_, _endpoints_ and _dh-etcd.service_ are shown as a diff, without
	passwords, keys or certificates.

*watch* [_JOB_]
	Show the progress of a job from its start, wait for it to finish, and exit with its exit status. The
	default is the running job. If standard output is a pipe, the full log is printed instead of a
	summary.

	Progress is read from the journal, so you must be root or in the group *systemd-journal*. Only entries
	written by root or by dhetcd's units are shown.

*report* _JOB_
	Write a report to standard output, as a self-contained HTML page without scripts. It contains the
	summary, a timeline of outages and fault tolerance, each step with its hashes, and the changed files.
	The job's journal is included if you are allowed to read it. It lists the versions of the system, etcd
	and Deephaven on the hosts that the job examined. If a step failed after the generator had run, it
	also lists the files in the configuration package. For the masking of secrets, see
	*dhetcd-site*(7).

*cluster*
	Show the role, version, database size, raft index and health of each member. The output also gives the
	fault tolerance and the earliest expiry date of a server certificate. For the possible health values,
	see CLUSTER STATUS in *dhetcd-json*(5).

	The quorum is reported as lost only if most voters respond at none of their URLs. The member list is
	then taken from a single member or, if none responds, from the files on this host.

	The exit status is 0 if all members are healthy and connected, there is no alarm, and no endpoint
	belongs to another cluster. Otherwise it is 1.

*doctor*
	Check the cluster and its hosts, and show how to fix each problem. See *dhetcd-doctor*(1).

*history*
	List every change to the cluster, and who requested it. See *dhetcd-history*(7).

## Maintenance

The guide _maintenance.md_ explains when and how to defragment, renew certificates and delete old data.

*backup*
	Back up the etcd data together with this host's configuration. No host is changed or locked. The
	cluster must have a leader, but this host does not need to reach it. To list, verify or export
	backups, see *dhetcd-backup*(1).

*defrag*
	Free the unused space in the etcd databases. The members are stopped one at a time. Deephaven
	recommends doing this only while Deephaven is down.

*renew*
	Generate new certificates with Deephaven's _config_generator.sh_, and install them for all members and
	for the clients on their hosts. A completed renewal cannot be rolled back.

	With a new CA, processes need a restart between the two phases; see RUNNING PROCESSES.

*prune-data*
	Delete the data directories that jobs have moved aside on this host and on the members, and the files
	that rollbacks have displaced. These are never deleted automatically. A directory is kept if
	_config.yaml_ refers to it or an etcd process is using it.

## Undoing and recovering

*cancel* _JOB_
	Remove a queued job from the queue, or roll back a running job. A job that has passed its point of no
	return is completed instead.

	*A running Deephaven installer is terminated, so Deephaven may stay down.* For the effect at each
	stage of a job with the installer, see STOPPING in *dhetcd-add@.service*(8).

*rollback* _JOB_
	Undo a completed addition. Its nodes are removed from the cluster, their data is moved aside, and the
	previous etcd configuration is restored on every host. _cluster.cnf_ and the Deephaven installation stay
	as they are.

	The rollback is refused in these cases:

	- The job is stuck, a host is unreachable, or the cluster is unhealthy.
	- Files have changed since the job. You can override this with *--force*.
	- A later job has changed the members or restored the cluster. Use *remove* instead.
	- The old files would break a peer or a client, for example after *renew*. Use *remove* instead.

	If a host becomes unreachable during these checks, the job is stuck until the host is back.

*recover* _JOB_
	Try now to complete or roll back a stuck job. Before you run this, fix the cause that *show* reports.

*recover --without=*_ADDRESS_ _JOB_
	Recover a stuck job without a host that is permanently lost. The request is refused if that host
	responds. It is also refused while *dhetcd-recover.timer* is retrying the job; wait for that attempt
	with *watch*, and then repeat the command.

*recover --takeover* _JOB_
	Recover a job whose own host is permanently lost. Run this on another member that took part in the job
	and has the root client, which is the client directory of the etcd user root. An addition is completed
	if all new nodes are voters, and rolled back otherwise. A job started by *doctor --fix* is always
	rolled back.

	The takeover is refused while the original host or its etcd responds. If the cluster has no quorum,
	the job becomes stuck. In that case, bring a member back and run *recover* on the host that took over.

*recover --all*
	Exchange the cluster history with the other hosts, briefly retry all stuck jobs, and wait until every
	interrupted job is recovered. The exit status is 11 if a job is still stuck. The exchange is skipped
	while an addition is running on this host, because that job has made its own.

*restore* _BACKUP_ [_JOB_]
	Restore a backup on every member. See *dhetcd-restore*(1).

*rescue* [_JOB_]
	Turn this member into a single-member cluster after the quorum is permanently lost. See
	*dhetcd-rescue*(1).

*abandon* _NODE_
	Resolve a split cluster by stopping the side that contains _NODE_. If the cluster is not split, stop
	waiting for the former member _NODE_ to come back. See *dhetcd-history*(7).

## Help

*help* [_VERB_]
	Describe all verbs, or show the options and examples of one verb.

*complete --* _WORD_...
	Print the possible completions of the last word, within two seconds. This verb is used by the shell
	completion scripts.

# OPTIONS

It is an error to pass an option that the verb does not use. The verbs *plan* and *check* accept the options
of the verb being planned.

## Adding nodes

These options apply to *add*, *rehearse*, *schedule*, *grow* and *replace*.

*--no-wait*
	If another job is running or queued on this host, exit with status 75 instead of joining the queue. If
	a job of another host holds a lock, the exit status is 1.

	The commands *grow*, *replace* and *remove* never join the queue. Jobs requested by
	*dhetcd-add@.service*(8) do, even if they run the installer.

*--restart=*_needed_|_always_
	With _needed_, restart the existing members only if they have to trust a new CA. With _always_,
	restart all members, as the Deephaven procedure does. The default is _needed_, unless *Restart=* is
	set in *dhetcd.conf*(5).

*--move-data-aside*
	If a new node already has etcd data, move the data aside instead of refusing the job. The job is still
	refused if the data belongs to one side of a split cluster.

*--require-odd*
	Refuse the job if it would leave an even number of members. By default, this is only a warning.

*--until=*_HH:MM_[_:SS_]
	Set the end of the maintenance window to the next occurrence of this time on this host's clock. A step
	starts only if all remaining steps up to the last promotion are expected to fit. If the window closes
	before all new nodes are voters, the job is rolled back. A job that is still queued stops waiting.

	Steps after the last promotion have no deadline. For the effect on the installer, see
	*dhetcd-install*(1).

## Scheduling

These options apply to *schedule*.

*--on=*_DATE_
	When to start the job, as a calendar expression in the format of *systemd.time*(7). Examples are "Sat
	02:00", "14:30" and "2027-01-09 02:00". The expression may include a time zone, but *--until=* always
	uses the time zone of this host.

*--retry*
	If the job does not succeed, run it again the next time that the expression matches. With "Sat 02:00",
	that is one week later. Requires systemd 244 or later.

*--rehearse*
	Run a rehearsal now, and create the schedule only if it passes.

*--no-check*
	Create the schedule without running the checks. They still run at the scheduled time. A host
	without Deephaven refuses the schedule even with this option.

## Renewing certificates

These options apply to *renew*.

A renewal has two phases. The first makes members and clients trust the new certificates, and the second puts
the certificates into use.

*--first-phase*
	Stop after the first phase. This is refused if a certificate has already expired.

*--continue*
	Run the second phase. You can do this on any host that took part in the first. All clients must have
	the new files by then.

*--start-over*
	Discard the first phase of an unfinished renewal. A job that removes a member also discards it.

*--drop-names*
	Accept new certificates even if they are missing a name or a key usage that the old ones have.

*--partial*
	If a certificate has expired, proceed even though some members are powered off or have no usable data.
	If the other members form a quorum, remove or replace the skipped ones afterwards. If they do not,
	nothing is restarted, and the cluster still needs a rescue or a restore.

## Setup and host keys

*--package=*_FILE_, *--mail=*_ADDRESS_, *--nights*
	Options of *setup*; see *dhetcd-setup*(1).

*--remove*
	With *setup*, revoke the access of a host. With *trust*, remove its stored host keys.

*--fingerprint=*_SHA256:..._
	With *trust*, accept only the key with this fingerprint, and do not ask for confirmation. Use the
	format printed by *ssh-keygen -l*.

## The installer and cluster.cnf

For details of these options, see *dhetcd-install*(1).

*--installer-dir=*_DIR_
	With *setup*, *cnf*, *install*, *grow*, *replace*, *plan*, *rehearse* and *schedule*, use the Deephaven
	installer in _DIR_.

*--no-ssh-check*
	With *install*, *grow*, *replace*, *plan*, *rehearse* and *schedule*, do not test the installer's ssh
	logins and sudo access in advance, or the connections to etcd from the other Deephaven servers.

*--expect=*_RESULT_
	With *install*, the result to expect of the installer.

*--file=*_FILE_, *--role=*_ROLE_, *--host-key=*_KEY_, *--dry-run*
	Options of *cnf*.

*--all-roles*
	With *cnf remove* and *replace*, remove a whole node instead of only its etcd role.

## Backup and recovery

*--nightly*, *--export=*_FILE_, *--verify*
	Options of *backup*; see *dhetcd-backup*(1).

*--leave-out=*_ADDRESSES_, *--others-are-off*
	Options of *restore*; see *dhetcd-restore*(1).

*--yes-i-lose-quorum*, *--from-snapshot=*_BACKUP_
	Options of *rescue*; see *dhetcd-rescue*(1).

*--without-authentication*
	With *restore* and *rescue*, leave authentication disabled if it is disabled in the backup.

*--without=*_ADDRESS_, *--takeover*
	Options of *recover*; see VERBS.

## Other verb options

*--all*
	With *recover*, recover all unfinished jobs. With *setup --remove*, revoke all keys.

*--list*
	With *backup*, list the backups. With *trust*, list the known host keys.

*--force*
	Override a safety check. The effect depends on the verb:

	- *rollback* proceeds even if files have changed since the job. Those files keep their changes.
	- *defrag* includes members that would gain little space.
	- *renew* also replaces certificates from another issuer. That issuer's CA remains trusted.
	- *renew* and *restore* proceed even if a client directory or a peer fails in the trial start of etcd.
	- *remove* and *replace* proceed even if running processes would lose access to etcd.

*--compact*
	With *defrag* and *rescue*, first discard the old revisions of all keys, and defragment every member.
	This cannot be undone. A client that watches or reads an old revision gets an error.

*--of-job=*_JOB_
	With *prune-data*, delete only the data that this job moved aside. If you run it on the job's host,
	this includes data on those of the job's nodes that are not members. The ID cannot be abbreviated.

	After *remove* or *replace*, this also deletes each backup on the former member of which a member has a
	good copy. That copy is checked first. The other backups are listed and kept, as are all of them if the
	cluster has no quorum.

*--brief*
	With *show*, omit the changed files, the steps and other details, and print only the last three lines
	of script output.

*--fix*, *--test-notification*
	Options of *doctor*; see *dhetcd-doctor*(1).

*--yes*
	With *setup*, *remove*, *replace*, *defrag*, *prune-data*, *renew*, *restore*, *abandon* and
	*rollback*, do not ask for confirmation.

	With *trust*, accept whichever keys the host offers. Do this only if nobody can intercept the
	connection.

*--reason=*_TEXT_
	With any verb that requests a job, record why, such as the number of a change ticket. _TEXT_ is one
	line of at most 200 bytes. It appears in the journal, in *show*, *report* and *history*, and in the
	notification.

*--no-block*
	With *add*, *rehearse*, *remove*, *backup*, *replace*, *rescue*, *restore*, *prune-data*, *abandon*,
	*doctor --fix*, *defrag*, *renew*, *install* and *grow*, print the job ID and exit without waiting for
	the job. With *rollback* and *recover*, exit without waiting.

## General options

*--json=*_pretty_|_short_|_off_
	Print the result as one JSON value, either indented or on a single line, and print no progress. See
	*dhetcd-json*(5).

*-q*, *--quiet*
	Do not print the progress or the result of a job.

*-H*, *--host=*[_USER_@]_HOST_
	Connect to *dhetcdd* on another host with your own ssh login, like *systemctl -H*. Host keys stored by
	*trust* are accepted too. Because the journal is on the remote host, only the state of a job is
	displayed while it runs.

	This option cannot be combined with *setup*, *report*, *rescue*, *config*, *trust*, *cnf*,
	*schedule --on=*, *--export=*, *--test-notification*, or any command that uses the installer. Run
	those on the host itself.

*--no-pager*
	Write directly to the terminal instead of using a pager.

*--no-legend*
	Omit headings and hints.

*--no-ask-password*
	Fail instead of prompting for a password.

*-h*, *--help*
	List the verbs, or the options of the given verb.

*--version*
	Print the dhetcd version.

## Internal options

*--unit*
	Tells *add*, *backup* or *recover* that it is running in one of dhetcd's own services.

*--scheduled*
	Tells *add* that it is running in _dhetcd-scheduled@.service_.

# JOB STATES

The state describes etcd and its configuration, and holds after a crash too. It does not tell you whether
Deephaven is running; the summary of the job does.

*queued*
	The job is waiting for an earlier job, or for other units that were started together with it.

*running*
	The job, its rollback or its recovery is in progress.

*succeeded*
	The job did what was requested, and its final checks passed, or there was nothing to do.

*refused*
	A check failed, or the job could not be started. Nothing was changed.

*canceled*
	The job was canceled before it changed anything. A later cancellation leads to a rollback.

*rolled-back*
	The changes to etcd and its configuration were undone, after a failure or a cancellation before the
	point of no return, or by *dhetcd rollback*. The member list, units and files are as they were before,
	including owners, modes and timestamps. _guarantees.md_ describes what remains.

*failed*
	The job made a change that dhetcd can neither undo nor complete. For example, the installer failed, or
	a new member died after the last promotion. The hosts are unlocked, and the summary lists what remains.

*stuck*
	The job cannot be completed or rolled back at the moment, for example because the quorum is lost. The
	hosts that it still needs remain locked, and *dhetcd-recover.timer* retries it every 5 minutes.

*rescued*
	The job was stuck, and a rescue or a restore has superseded it.

# RUNNING PROCESSES

A Deephaven process reads the CAs and the list of members only when it starts, and keeps logins, watches and
cached data. dhetcd never restarts a process, but reports which ones need a restart:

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

If a job leaves a process that needs a restart at once, its summary and the mail subject start with "Deephaven
needs a restart". The exit status is not affected. The summary has a *restart* task with the command for each
host. Later jobs repeat these tasks, and the doctor reports *restart-needed*, until the processes have been
restarted.

Only the summary mentions what dhetcd could not determine: hosts that it cannot query, processes whose start
time is unknown, and monit services that are not among Deephaven's standard ones. After the second phase of a
renewal, such tasks have the ID *restart-check*. A former member that has been unreachable since it left is
mentioned only if the restart is urgent, and either _cluster.cnf_ still lists the host or it left in this job.

dhetcd compares the start of each process with the time of the job in the cluster's history, and corrects for
the measured difference between the clocks of the two hosts. If the job's host is unreachable,
it cannot tell for a process that started within a minute of the job. On a host
that the renewal did not update, it assumes that client files which changed after the first phase contain the
new CA.

# WHEN SOMETHING FAILS

*dhetcd show* _JOB_ prints the causes, the output of the program that failed, and the commands to run next. See
*dhetcd-next-steps*(7) and _runbook.md_. Commands are never wrapped, so that you can copy them. In a pipe, each
item is a single line.

# SIGNALS

If the command has started the job, as *add* and *grow* do, a signal cancels the job like a first
*dhetcd cancel*. *That terminates a running installer, so Deephaven may stay down.* Further signals do not
count as a second cancel, and closing the terminal does not affect the job. In a script that may be
terminated, start the job with *--no-block*, and follow it with *watch*.

SIGINT (Ctrl-C)
	On a terminal, the first Ctrl-C only prints a hint. The second cancels the job and waits for it to
	finish. The third exits with status 130, while the cancellation continues in the background. If
	standard input is not a terminal, the first SIGINT cancels the job.

SIGTERM
	The command cancels the job, waits for it to finish, and exits with the job's exit status. During a
	system shutdown it exits immediately with status 143, and the job is completed or rolled back after
	the next boot.

With *watch*, *rollback* and *recover*, either signal terminates only the command. The exit status is 130 or
143, and the job continues.

# EXIT STATUS

*0*
	The command succeeded, or there was nothing to do. For example, it is not an error to add an existing
	member, or to repeat *remove*, *cancel*, *rollback*, *unschedule*, *trust* or *cnf*.

*1*
	The command or its job failed, or the job was refused or canceled before it changed anything.

*2*
	The command line is invalid.

*3*
	*doctor* found a problem.

*10*
	The job was rolled back. A successful *rollback* command exits with 0 instead.

*11*
	The job is stuck, or was superseded by a rescue or a restore.

*75*
	Another job is running or queued, or the queue is full.

*130*
	SIGINT terminated the command before the job had finished; see SIGNALS.

*143*
	SIGTERM terminated the command before the job had finished; see SIGNALS.

# LIMITS

dhetcd rejects requests and files that exceed these limits:

- Nodes in one job: 16
- Jobs in the queue of one host: 64
- Client directories on one host: 64
- _dhetcd.conf_ and each of its drop-ins: 64 KiB
- _config.yaml_: 1 MiB and 4096 values
- _cluster.cnf_: 1 MiB, 5000 lines and 999 nodes
- The configuration package: 16 MiB, or 64 MiB and 4096 entries when unpacked
- A certificate file or _known_hosts_: 1 MiB
- A password: 4 KiB
- The log of a job: 16 MiB
- Any other record of a job: 8 MiB

Configuration snapshots have limits too, but exceeding them does not stop the job. A snapshot omits anything
beyond 20,000 entries, 1 GiB or 32 directory levels, and the job logs a warning. A rollback cannot restore the
omitted files.

# ENVIRONMENT

*LANG*, *LC_ALL*, *LC_CTYPE*
	Select the character set. Messages, numbers and dates are the same in every locale.

*COLUMNS*
	The width at which errors, job summaries and findings are wrapped. If set, it also applies to a pipe.

*NO_COLOR*
	Disables colors if it is not empty.

*SYSTEMD_PAGER*, *PAGER*
	The pager and its arguments. The value is not interpreted by a shell. The default is *less*, or *more*
	if that is not available. An empty value or "cat" disables the pager.

*SYSTEMD_LESS*
	Passed to the pager as *LESS*. The default is "FRSXMK".

*SYSTEMD_LESSCHARSET*
	Passed to the pager as *LESSCHARSET*. The default is "utf-8".

*SYSTEMD_PAGERSECURE*
	If true, only *less* is used, in its restricted mode. This is the default under *sudo*(8).

*SYSTEMD_SSH*
	The ssh binary for *--host=*. The verb *setup* ignores this variable, and always runs *ssh*. Jobs do not
	inherit it from your shell.

# EXAMPLES

Preview, test and perform the addition of two nodes that already have Deephaven and etcd. The last command may
restart the existing members:

```
dhetcd plan 10.128.1.150 10.128.1.151
dhetcd rehearse 10.128.1.150 10.128.1.151
dhetcd add 10.128.1.150 10.128.1.151
```

Install and add two nodes next Saturday at 02:00. The installer may stop Deephaven at that time:

```
dhetcd schedule --installer-dir=/opt/deephaven/installer \\
    --on='Sat 02:00' --until=05:00 10.128.1.150 10.128.1.151
```

Add nodes from a script, and print the details only if the job does not succeed:

```
job=$(dhetcd add --no-block 10.128.1.150 10.128.1.151)
dhetcd watch --quiet "$job" || dhetcd show "$job"
```

Find out what a job changed, and save a report:

```
dhetcd show 60a00d4f
dhetcd report 60a00d4f >report.html
```

For more examples, run *dhetcd help* _VERB_.

# SEE ALSO

*dhetcd-setup*(1), *dhetcd-install*(1), *dhetcd-doctor*(1), *dhetcd-backup*(1), *dhetcd-restore*(1),
*dhetcd-rescue*(1), *dhetcd.conf*(5), *dhetcd-json*(5), *org.dhetcd1*(5), *dhetcd-steps*(7),
*dhetcd-site*(7), *dhetcd-next-steps*(7), *dhetcd-history*(7), *dhetcd-journal*(7), *dhetcd-add@.service*(8),
*dhetcdd*(8), *dhetcd-monitor*(8), *dhetcd-worker*(8)
