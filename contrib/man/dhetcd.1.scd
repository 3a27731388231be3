dhetcd(1)

# NAME

dhetcd - add nodes to the etcd cluster of a Deephaven installation

# SYNOPSIS

*dhetcd* [OPTION...] [VERB] [ARGUMENT...]

# DESCRIPTION

*dhetcd* asks this host's *dhetcdd*(8) to run a job, such as the addition of etcd nodes, and shows the result. The job survives a closed terminal.
Run it on a member. Only one job runs at a time.

An addition makes every new node a healthy voter, or rolls etcd's members and configuration back, even after a crash. If neither is possible, the
job is stuck or has failed. No rollback undoes the vendor's installer.

The manual is in _/usr/share/doc/dhetcd_. Begin with _getting-started.md_; _glossary.md_ has the terms. *dhetcdd*(8) lists the right
that each verb needs.

# EXAMPLES

*dhetcd help* _VERB_ has examples of each verb. To add two nodes from a script:

```
job=$(dhetcd add --no-block 10.128.1.150 10.128.1.151)
dhetcd watch --quiet "$job" || dhetcd show "$job"
```

# WHEN SOMETHING FAILS

*dhetcd show* _JOB_ prints each cause, the evidence, the state of the cluster and the next commands. On a terminal and in a mail the text wraps,
and a command is never broken; in a pipe each item is one line. See _/usr/share/doc/dhetcd/when-something-fails.md_.

# NAMING NODES AND JOBS

A _NODE_ is an IPv4 or IPv6 address, or a host name. *remove*, *replace* and *--without=* also take a member's name in etcd, such as
"etcd-2", or its ID in hexadecimal or decimal.

*dhetcdd* resolves a name once; jobs and schedules store only the address. A name that has several addresses or matches two members is
refused, and so is an IPv4 address with leading zeros.

A _JOB_ is a job's ID, or at least its first four digits if they are unambiguous. Where a backup may be a file, an existing file takes
precedence over an abbreviation.

# VERBS

## Setting up

*setup* [_NODE_...]; *setup --remove* _NODE_...|*--all*
	Prepare the members and each _NODE_, or revoke access. See *dhetcd-setup*(1).

*trust* _HOST_...
	Fetch each host's ssh host keys, show their fingerprints, ask, and store them in *KnownHostsFile=* of *dhetcd.conf*(5). Without a
	terminal, *--fingerprint=* or *--yes* is required. A key that differs from the one there or in _/etc/ssh/ssh_known_hosts_ is always
	refused. Needs root.

*trust --list*; *trust --remove* _HOST_...
	List the keys of both files; remove a host's stored keys.

*config*
	Show every setting of *dhetcd.conf*(5) with its value, file and line. An invalid value gives exit code 1.

*cnf show*, *cnf check*, *cnf add* [_HOST_...], *cnf remove* _HOST_...; *install* *--installer-dir=*_DIR_
	Show, check and edit _cluster.cnf_; run the vendor's installer. See *dhetcd-install*(1).

## Changing the members

*plan* [_VERB_] _ARGUMENT_..., *check* [_VERB_] _ARGUMENT_...
	Show what _VERB_ would do with the same options: every step with its hosts, the restarts, the expected time, an upper bound of the outage, and
	the known defects of this etcd. _VERB_ is *grow*, *remove*, *replace*, *defrag*, *renew*, *restore*, *prune-data* or *abandon*; without it, the
	plan is that of *add*. "perhaps" marks what depends on the vendor's generator. *--json* adds each step's rollback. Nothing is changed. The exit
	code is 1 if the job would be refused, and 75 if another job is the cause.

*rehearse* _NODE_...
	Try *add* without changing or restarting a member; see REHEARSING in *dhetcd-steps*(7). The exit code is the one expected of the
	addition.

*add* _NODE_...
	Add the nodes in one job, in the given order, and follow the job as *watch* does. On a terminal, the first ^C prints a hint, the
	second cancels the job, and the third exits at once. SIGTERM cancels the job, except during a shutdown: then the job continues after
	the next boot.

*grow* *--installer-dir=*_DIR_ _NODE_...
	Run the vendor's whole procedure, with the installer, as one job. See *dhetcd-install*(1).

*schedule* [_NODE_... *--on=*_DATE_]
	Run *add* at a date, or with *--installer-dir=* run *grow*. The checks run now, without your ssh agent, and again at the date. The
	schedule survives a reboot, and is removed when its job has started; see *dhetcd-add@.service*(8). Without _NODE_, list the schedules.

	It prints when these nodes were last rehearsed, and the result if this host knows it. It also prints the installer's version of Deephaven. If the
	installer later brings neither that nor the installed one, the job is refused; an unknown version is a warning.

*unschedule* _NODE_
	Remove the schedule that names this node, for all of its nodes, and stop and disable their timers.

*remove* _NODE_
	Remove a voter or a learner, alive or dead, from the member list, from _initial-cluster_ and from the clients' endpoints. If its host
	answers, its etcd is stopped and disabled, and its data is moved aside. Run the command on another member. It is refused if the
	remaining members would not be a healthy quorum. If the dead host has an unfinished job, take that job over first. A removal cannot be
	rolled back, but the host can be added again.

	A Java client reads its endpoints once. So while the member is up, the job is refused if a process of Deephaven began before all the remaining
	members were added: restart it first, or add *--force*. Where that is unknown, or a service of monit has none of the vendor's names, the job
	warns. The same holds for *replace*; for the only member, use *add*, the restart and *remove* instead.

*replace* _OLD_ _NEW_
	Replace a member with a new node. A living member is removed once the new node votes. A dead member is removed first, because etcd
	refuses additions while it is listed; if the new node then fails, the job has failed, and only the dead member is gone. _NEW_ may be
	the address of a reinstalled _OLD_. A finished replacement cannot be rolled back.

## Observing

*list*
	The default verb. List the jobs, oldest first, with the activity of a running one, or the cause of a failure. PLACE is the position in the queue.
	Other hosts' jobs come first, and are "locked" while they hold this host's lock.

*show* _JOB_
	Show a job: its state and summary, who requested it, its options, the members before and after, the steps, the backup, and where the snapshots
	and the original tarball are. Root and operators also see the last lines of a failed script, and the files that a successful job has changed,
	with a diff of _config.yaml_, _endpoints_ and _dh-etcd.service_. Passwords, keys and certificates are left out of the diff.

*watch* [_JOB_]
	Follow a job from its start to its end; by default the running job. ^C stops watching, but not the job, as with *rollback* and
	*recover*. The output comes from the journal, which the group _systemd-journal_ may read; only lines of root and of dhetcd's units are
	shown. A pipe gets the whole log instead of a summary. The exit code is the job's.

*report* _JOB_
	Print a self-contained HTML page without scripts: the summary, a timeline with outages and fault tolerance, every step with its hashes, the
	changed files, and the job's journal if you may read it.

*cluster*
	Show each member's role, version, database size, raft index and health, the fault tolerance, and when the first server certificate expires.
	Health is "healthy", "no answer", "not started", "no leader", "lagging" (by more than 1000 entries), "alarm", or "other member" (a different
	member answers at that address).

	The quorum counts as lost only if most voters answer at none of their URLs. Then the list comes from a single member or, if none answers, from
	this host's files. The exit code is 1 unless all members are healthy and connected, without an alarm or an endpoint of another cluster.

*doctor*
	Find problems of the cluster and its hosts, each with its fix. See *dhetcd-doctor*(1).

*history*
	List every change of the cluster, and who requested it. See *dhetcd-history*(7).

## Maintenance

*backup* [*--list*]
	List the backups, or save etcd's data with this host's configuration. The cluster needs a leader, though this host need not reach it. No host is changed or
	locked. See *dhetcd-backup*(1).

*defrag*
	Free the unused space in the databases, stopping one member at a time.

*renew*
	Give all members, and the clients on their hosts, new certificates from the vendor's generator. A finished renewal cannot be rolled
	back.

*prune-data*
	Delete the data that jobs have moved aside on this host and the members, and the files that rollbacks have displaced; nothing else
	deletes them. A folder that _config.yaml_ names or an etcd uses is kept.

_/usr/share/doc/dhetcd/maintenance.md_ describes the last three.

## Undoing and recovering

*cancel* _JOB_
	Drop a queued job, or roll back a running one. A job that has passed its point of no return is completed instead. The vendor's
	installer is stopped, and its changes stay. Canceling while the installer runs, or just before its last run, can leave Deephaven
	stopped; *systemctl stop* of the unit lets the job continue in both cases.

*rollback* _JOB_
	Undo a finished addition. Its nodes leave the cluster, their data is moved aside, and every host gets its earlier etcd configuration back.
	The edit of _cluster.cnf_ and the changes made by the Deephaven installer are not undone.

	The rollback is refused if the job is stuck, a host is unreachable, the cluster is not healthy, or files have changed since (see
	*--force*). It is also refused if a later job has changed the members or restored the cluster, or if the old files would break a peer or
	a client, as after *renew*; use *remove* then. If a host becomes unreachable during these checks, the job is stuck until it returns.

*recover* _JOB_
	Complete or roll back a stuck job now. First fix the cause that *show* names.

*recover --without=*_ADDRESS_ _JOB_
	End a stuck job without a host that is permanently lost. This is refused if the host answers.

*recover --takeover* _JOB_
	End a job whose own host is permanently lost. Run this on another member that took part in the job and has the root client. An
	addition is completed if all new nodes vote, and otherwise rolled back; *doctor --fix* is rolled back. The takeover is refused while the
	job's host or its etcd answers. Without a quorum the job is stuck: bring a member back, and run *recover* here.

*recover --all*
	Exchange the history with the other hosts, retry all stuck jobs briefly, and wait until every interrupted job is recovered. The exit
	code is 11 if a job is still stuck.

*restore* _BACKUP_ [_JOB_]
	Give every member the data of a backup. See *dhetcd-restore*(1).

*rescue* [_JOB_]
	Continue with this member alone after the quorum is permanently lost. See *dhetcd-rescue*(1).

*abandon* _NODE_
	End a split by stopping the side of _NODE_. Without a split, stop waiting for the former member _NODE_. See *dhetcd-history*(7).

## Help

*help* [_VERB_]
	Describe all verbs, or one with its options and examples.

*complete --* _WORD_...
	For shells: print the completions of the last word, within two seconds.

# OPTIONS

A verb refuses an option that it does not take. *plan* and *check* take the options of the verb that they show.

## Adding nodes

These options apply to *add*, *rehearse*, *schedule*, *grow* and *replace*.

*--no-wait*
	If another job is running or queued, refuse with exit code 75 instead of waiting. If another host's job holds a lock, the exit code is 1.
	*grow*, *replace* and *remove* never wait for a job of this host.

*--restart=*_needed_|_always_
	Restart members only if they have to trust a new CA; or restart all, as the vendor's procedure does.

*--move-data-aside*
	If a new node has etcd data, move it aside instead of refusing. The data of a side of a split is still refused.

*--require-odd*
	Refuse an even number of members, which is otherwise a warning.

*--until=*_HH:MM_[_:SS_]
	End the maintenance window the next time that this host's clock shows this time. A step starts only if it and all steps up to the last promotion
	are expected to fit. If not all nodes vote at the end of the window, the job is rolled back, or stops waiting for another job. Later steps have
	no deadline; for the installer, see *dhetcd-install*(1).

*--policy=*_all_|_keep_
	Deprecated; see _/usr/share/doc/dhetcd/upgrading.md_.

## Scheduling

These options apply to *schedule*.

*--on=*_DATE_
	A calendar event of *systemd.time*(7), such as "Sat 02:00", "14:30" or "2027-01-09 02:00". Even if it names a time zone, *--until=* is
	in this host's.

*--retry*
	If the job does not succeed, try again at the next date, such as the following Saturday. Needs systemd 244.

*--rehearse*
	Rehearse now, and set the timer only if that succeeds.

*--no-check*
	Skip the checks now. They still run at the date.

## Renewing

These options apply to *renew*.

*--first-phase*
	Stop once members and clients trust the new certificates. This is refused if a certificate has expired.

*--continue*
	Do the second phase, on any host of the first. All clients must have the new files by then.

*--start-over*
	Discard an unfinished first phase. A job that removes a member does so too.

*--drop-names*
	Accept new certificates that lack a name or a use of the old ones.

*--partial*
	Once a certificate has expired, proceed although members are off or have no usable data. If the others are a quorum, remove or replace
	those members afterwards. Otherwise nothing is restarted, and the cluster still needs a rescue or restore.

## Other verbs

*--force*
	With *rollback*: proceed although files have changed since the job; they keep their changes. With *defrag*: include members that would
	gain little. With *renew*: also replace certificates of another issuer, whose CA stays trusted. With *renew* and *restore*: proceed
	although a client folder or a peer fails in the trial. With *remove* and *replace*: proceed although running processes lose etcd.

*--compact*
	With *defrag* and *rescue*: first discard the old revisions of all keys, and defragment every member. That cannot be undone: a client
	that watches or reads an old revision gets an error.

*--without-authentication*
	With *restore* and *rescue*: if authentication is off in the backup, leave it off.

*--leave-out=*_ADDRESSES_, *--others-are-off*; *--yes-i-lose-quorum*, *--from-snapshot=*_BACKUP_
	With *restore*: see *dhetcd-restore*(1); with *rescue*: see *dhetcd-rescue*(1).

*--of-job=*_JOB_
	With *prune-data*: only this job's data; on the job's host also that on its nodes which are not members. Give the whole ID.

*--without=*_ADDRESS_, *--all*, *--takeover*, *--list*, *--remove*
	With *recover*, *setup*, *trust* and *backup*: see VERBS.

*--nightly*, *--export=*_FILE_, *--verify*; *--package=*_FILE_, *--mail=*_ADDRESS_, *--nights*
	With *backup*: see *dhetcd-backup*(1); with *setup*: see *dhetcd-setup*(1).

*--fingerprint=*_SHA256:…_
	With *trust*: accept only the key with this fingerprint of *ssh-keygen -l*, without asking.

*--installer-dir=*_DIR_
	With *setup*, *cnf*, *install*, *grow*, *plan*, *rehearse* and *schedule*: the folder of the vendor's installer.

*--no-ssh-check*
	With *install*, *grow*, *plan*, *rehearse* and *schedule*: do not try the installer's ssh and sudo beforehand.

*--expect=*_etcd-setup-check_; *--file=*_FILE_, *--role=*_ROLE_, *--host-key=*_KEY_, *--all-roles*, *--dry-run*
	With *install*; with *cnf*: see *dhetcd-install*(1).

*--brief*
	With *show*: omit the changed files, the steps, the details, and all but the last three lines of a script's output.

*--fix*, *--test-notification*
	With *doctor*: repair what is safe to repair; as root, only send a test message.

*--yes*
	With *setup*, *remove*, *replace*, *defrag*, *prune-data*, *renew*, *restore*, *abandon* and *rollback*: do not ask for confirmation.
	With *trust*: accept the keys that the host offers; use this only if nobody can intercept the connection.

*--no-block*
	With *add*, *rehearse*, *remove*, *backup*, *replace*, *rescue*, *restore*, *prune-data*, *abandon*, *doctor --fix*, *defrag*, *renew*,
	*install* and *grow*: print the job's ID, and do not wait. With *rollback* and *recover*: do not wait.

## General

*--json=*_pretty_|_short_|_off_
	Print one JSON value, and no progress; see *dhetcd-json*(5).

*-q*, *--quiet*
	Print neither a job's progress nor its end.

*-H*, *--host=*[_USER_@]_HOST_
	Connect to another host's *dhetcdd* with your ssh login, as *systemctl -H* does. Host keys of *trust* are accepted too. Only a job's state is
	followed, because its journal is remote. *setup*, *report*, *rescue*, *config*, *trust*, *cnf*, *schedule --on=*, *--export=*,
	*--test-notification* and anything with the installer must be run on that host.

*--no-pager*, *--no-legend*, *--no-ask-password*
	Use no pager; print no headings and hints; fail instead of asking for a password.

*-h*, *--help*; *--version*
	Show the verbs, or one verb's options; show the version.

*--unit* and *--scheduled* are for dhetcd's own services.

# EXIT STATUS

*0*
	Success, or nothing was left to do, as with *add* of a member or a repeated *remove*, *cancel*, *rollback*, *unschedule*, *trust* or *cnf*.

*1*
	The job was refused, was canceled before any change, or has failed.

*2*
	Invalid usage.

*3*
	*doctor* has found a problem.

*10*
	The job was rolled back. A successful *rollback* exits with 0.

*11*
	The job is stuck, or a rescue or restore has ended it.

*75*
	Busy: another job is running or queued, or the queue is full.

*130*, *143*
	^C or SIGTERM has interrupted the command. The job continues.

# LIMITS

A file or request beyond one of these limits is refused.

- A job: 16 nodes. A host's queue: 64 jobs.
- _config.yaml_: 1 MiB, 4096 values.
- _cluster.cnf_: 1 MiB, 5000 lines, 999 nodes.
- The configuration package: 16 MiB; unpacked, 64 MiB and 4096 entries.
- A file of certificates, and _known_hosts_: 1 MiB.
- A password: 4 KiB.
- A job's log: 16 MiB. Each of its other records: 8 MiB.

A snapshot holds at most 20000 entries, 1 GiB and 32 levels of directories, and omits anything beyond that.

# ENVIRONMENT

*LANG*, *LC_ALL*, *LC_CTYPE*
	Only the character set is used. Words, numbers and dates are the same in every locale.

*COLUMNS*
	Wraps failures, jobs and findings at this width, also in a pipe.

*NO_COLOR*
	If not empty, disables colors.

*SYSTEMD_PAGER*, *PAGER*
	The pager and its arguments, which no shell interprets. The default is "less", or else "more". An empty value or "cat" disables it.

*SYSTEMD_LESS*, *SYSTEMD_LESSCHARSET*
	The pager's *LESS* ("FRSXMK") and *LESSCHARSET* ("utf-8").

*SYSTEMD_PAGERSECURE*
	If true, only *less* is used, in its restricted mode. That is the default under *sudo*(8).

*SYSTEMD_SSH*
	The program that is run as ssh.

# SEE ALSO

*dhetcd-setup*(1), *dhetcd-backup*(1), *dhetcd-doctor*(1), *dhetcd-restore*(1), *dhetcd-rescue*(1), *dhetcd-install*(1), *dhetcd-json*(5), *dhetcd.conf*(5), *org.dhetcd1*(5),
*dhetcd-steps*(7), *dhetcd-history*(7), *dhetcd-journal*(7), *dhetcdd*(8), *dhetcd-monitor*(8), *dhetcd-add@.service*(8), *dhetcd-worker*(8)
