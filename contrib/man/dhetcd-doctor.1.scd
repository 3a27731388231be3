dhetcd-doctor(1)

# NAME

dhetcd-doctor - find and fix problems in the etcd cluster

# SYNOPSIS

*dhetcd doctor* [_OPTION_...]

# DESCRIPTION

*dhetcd doctor* checks this host and all etcd members, and reports each problem as a _finding_. A finding
includes the evidence, the command that fixes the problem, and the host on which to run it. Nothing is changed
unless you pass *--fix*.

The doctor also works while etcd is down. It then takes the member list from _config.yaml_ on this host. To
run it every hour and receive notifications, see *dhetcd-monitor*(8).

# OPTIONS

*--fix*
	Start a job that repairs *config-list*, *config-state*, *data-owner* and *lock-left*. No member is
	restarted. The job tests in isolation that etcd can start on each host that it changed, and repeats
	all checks. Finally, it removes a *dead-learner* that has never started, has no data and belongs to no
	job. If any step fails, the whole job is rolled back.

	The job also repairs *client-left-over* if the endpoint belongs to a member that a job has removed.

*--test-notification*
	Send a test notification instead of running the checks. Requires root.

*--json=*_pretty_|_short_
	Print the findings as a JSON array. See FINDINGS in *dhetcd-json*(5).

For the general options, see *dhetcd*(1).

# FINDINGS

Each entry gives the finding ID and its severity. An _error_ means that something does not work. A _warning_
means that something is likely to stop working, or could not be checked. A _note_ is for information.

## The cluster

*cluster-silent* (error)
	The cluster has no quorum, no member responds, or etcd rejects the login. The cause says which.

*alarm* (error)
	etcd has raised an alarm, such as NOSPACE. An alarm does not call for a rescue.

*cluster-split* (error)
	A different cluster responds at an endpoint of the root client, or at the URL of a member. dhetcd
	works with the cluster that this host's member belongs to, and refuses jobs if that member is not
	running. Each side of a split is reported separately. See SPLITS in *dhetcd-history*(7).

	To detect a machine that was reverted to an image from before an addition, the doctor also queries
	some hosts that are not members. These are the hosts set up or scheduled as new nodes here, and those
	whose etcd connects to this host's peer port.

*voter-silent* (error)
	A voting member has its data, but does not respond.

*voter-behind* (error)
	A voting member has no leader, or is more than 1000 log entries behind. If an election is in progress,
	the doctor first waits up to 15 seconds.

*phantom-voter* (error)
	A voter counts towards the quorum but does not exist. Either it has never started, a different member
	responds at its address, or its host has neither its data nor a running etcd.

*dead-learner* (error)
	A learner does not respond. No node can be added until it is removed.

*learner-left* (warning)
	A learner has not been promoted, and no job is running that would promote it. Remove the learner and add
	the node with dhetcd, because a promotion by hand does not compare its data with the leader's.

*peer-unreachable* (error)
	A member cannot send 16 kB to the peer port of another member, using its own certificate and CAs. The
	cluster may not survive the failure of a third member. If the connection was rejected, the evidence
	includes the source address and the log of the other member.

*peer-url-wrong* (error)
	In a cluster with one voter, the peer URL in the member list differs from the one in _config.yaml_. A
	manual restore typically leaves _http://localhost:2380_ there. The member works, but a new member
	could not reach it.

*auth-off* (error)
	Authentication is disabled, so anyone who can connect to etcd can read and change all data.

*version-mixed* (warning)
	The members run different etcd versions.

*version-hazard* (note)
	This etcd version has known bugs, which the evidence lists.

*version-untested* (warning or note)
	This etcd version is newer than those that dhetcd is tested with.

*version-inconsistent* (warning or note)
	According to the etcd changelogs, this version has data consistency bugs that are fixed in 3.4.42,
	3.5.28 and 3.6.9.

	Before 3.4.22 and 3.5.6, a crash or a new member can lose writes, and the finding is a warning. For
	later versions it is a note, which plans also show. Their bugs are rare, and involve stale reads,
	partly applied transactions, or online defragmentation during a raft snapshot.

	One bug is fixed only in etcd 3.7 and is not reported: members can disagree about a transaction that
	reads at a compacted revision (etcd#18667).

## Data

*data-differs* (error)
	The voters report different hashes for the same revision, or different auth revisions, which count the
	changes of users and roles. Either side may be missing writes, so the suggested command saves a backup
	of each.

*data-damaged* (error)
	A member does not start, and its journal reports a damaged database or write-ahead log (WAL).

*data-covered* (error)
	A file system is not mounted now, but the next boot will mount it over the member's data directory or
	_wal-dir_. *Do not reboot the host*, because etcd would then start without its data. Remove the mount, or
	stop etcd, move the data to that file system, and mount it. Such a host is refused as a new node, even if
	the device is missing.

	The check reads _/etc/fstab_ and the enabled mount and automount units. It accepts an entry with
	_noauto_ unless that has _x-systemd.automount_, an active automount, and a unit that is masked or whose
	condition has failed. It cannot see mounts that a script makes.

*data-set-aside* (note)
	A job has moved etcd data aside, or has displaced at least 1 MiB of files. You can delete both with
	*dhetcd prune-data*.

*room-low* (warning)
	A member is short of disk space. It needs space for seven WAL files of 64 MiB, and for at least two
	more than it has now. The database must also be able to grow by a quarter or by 64 MiB.

*room-in-run* (warning)
	A member has less than 16 MiB free in _/run_, so systemd refuses to reload. Jobs that stop etcd and the
	Deephaven installer may need a reload. Such a host is refused as a new node.

*database-full* (warning)
	A database has reached 90% of its quota.

*database-fragmented* (note)
	At least half of a database, and at least 32 MiB, is unused. You can free the space with
	*dhetcd defrag*.

## Configuration

*config-unusable* (error)
	The _config.yaml_ of a member is missing or unreadable.

*config-own* (error)
	The name, peer URL or token in _config.yaml_ does not belong to this member.

*config-list* (warning)
	_initial-cluster_ does not match the voting members. This check is skipped while the peer URL of a
	voter is in doubt.

*config-state* (warning)
	_initial-cluster-state_ is still set to _existing_ after an addition.

*config-strict* (warning)
	_strict-reconfig-check_ is disabled, so etcd would accept a membership change that loses the quorum.

*config-force* (error)
	_force-new-cluster_ is enabled, so etcd would drop all other members the next time it starts.

*settings-differ* (warning)
	A _config.yaml_ setting that should be the same on all members, or a file that it refers to, differs
	from the majority.

*setting-ignored* (warning)
	A line in a configuration file has no effect, because the setting is misspelled or repeated.

*learner-state-new* (error)
	A learner has _initial-cluster-state: new_, so it would start its own cluster instead of joining.

*learner-data-left* (error)
	A learner has never started, but has old data that prevents it from joining.

*data-owner* (error)
	The data directory, or something in it, has the wrong owner. It should belong to the *User=* of
	_dh-etcd.service_ and to the group of DH_ADMIN_USER.

	While etcd is running, the group and the parent directory are not checked. The check is skipped if the
	unit runs as root. *--fix* changes nothing while etcd is still running as a previous *User=*.

	An addition or replacement is refused only if the owner and mode deny etcd its database, its WAL or
	their directories. It merely warns if the unit might repair that, for example in *ExecStartPre=*.

*member-count-unequal* (error)
	A member is not running, and etcd has logged this error within the last day. It means that
	_initial-cluster_ does not match the member list.

*cluster-id-mismatch* (error)
	A member is not running, and etcd has logged this error within the last day. It means that the member
	created, or used to belong to, a different cluster.

*other-etcd* (warning)
	An etcd service from the distribution or from a snap is enabled, and may take the member's ports at
	the next boot. Such a host is refused as a new node.

*admin-user-unset* (error)
	_dh_users_ does not set DH_ADMIN_USER to an existing user.

*admin-user-differs* (error)
	DH_ADMIN_USER is not the same on all hosts.

*package-stale* (warning)
	The configuration package on a host does not match the current members.

## Deephaven and its installer

*cnf-stale* (warning)
	The etcd nodes in the installed _cluster.cnf_ do not match the current members. The finding remains
	until the installer has run with a corrected file.

*installer-dir* (error)
	*Directory=* in the [install] section is not a usable installer directory, or the installer is older
	than the installed Deephaven version.

*installer-cnf* (warning)
	Running the installer manually would fail. Either the etcd nodes in its _cluster.cnf_ do not match the
	members, or its jar has not run since a job edited the file.

*installation-unfinished* (warning)
	The Deephaven installer did not run to completion. This covers runs by a job, and manual runs that
	changed the etcd nodes. It is also reported if the installer is still running after its maintenance
	window. See *dhetcd-install*(1).

*restart-needed* (warning or note)
	Deephaven processes started before a restore, a rescue or a renewal with a new CA, or they know none of
	the current members. The finding names them until each has been restarted. Between the two phases of a
	renewal it is a note, and names the processes that the second phase would cut off. See RUNNING
	PROCESSES in *dhetcd*(1).

*clients-behind* (note)
	Some processes started before a job added members. They do not use the new members until they are
	restarted.

*deephaven-down* (warning or note)
	monit does not report a service as OK. This is only a note if the service is starting. It is also a
	note if the service was stopped while others on its host are running and the installation is complete.

	The doctor queries the members, and the other nodes in _cluster.cnf_ that *dhetcd setup* has prepared.
	Any remaining node is reported as *not-checked*, which is a note if the installation is complete.
	Hosts without *dh_monit* are skipped.

## Clients and certificates

A client directory, _/etc/sysconfig/deephaven/etcd/client/USER_, contains the endpoints, certificates and
password of one etcd user. The doctor tests each directory on its own host, as its owner. It tests up to 64
directories per host, and up to 16 endpoints per directory.

Checking a password takes etcd about 0.1 s, so each host tests one login at a time. A host has 40 s for its
tests, plus one second for each directory.

*root-client-missing* (error)
	This host has no root client directory, or a file is missing from the root client here or on a member.
	If this host is not a member, run the doctor on a member instead. On a member, copy the directory from
	another member, or unpack it from a configuration package that contains the current passwords. A
	package written by a dhetcd job always does.

*client-broken* (error)
	A client directory contains an unusable file, its login is rejected, or one of its endpoints fails or
	belongs to another cluster. If a member rejected the connection, the evidence includes the source
	address and the log of that member.

*client-incomplete* (warning)
	A client directory has no endpoint for one of the members.

*client-left-over* (warning)
	A client directory lists an endpoint that is not a member and does not respond.

	If a job has removed that member, as a failed replacement does, *--fix* removes the endpoint from the
	client directories and the package of that host. It leaves any other endpoint alone.

*trust-missing* (error)
	The _trusted-ca-file_ of a member does not verify another member or a working client. etcd reads this
	file only at startup, so connections will fail after the next restart. Hosts that are locked by a job
	are not checked.

*certificate-ends* (warning)
	A certificate or CA used by a member or a client expires within 60 days.

*certificate-ended* (error)
	A certificate or CA used by a member or a client has expired, or is not valid yet.

## Hosts and jobs

*host-silent* (error)
	A host is unreachable.

*dhetcd-version* (warning)
	A host has a different dhetcd version.

*not-checked* (warning or note)
	A check could not be run, for the reason given in the evidence. The doctor draws no other conclusions
	from the missing information.

*history-damaged* (error)
	A host's copy of the cluster history cannot be read. See FILES in *dhetcd-history*(7).

*host-behind* (warning)
	A host missed a job, and has not caught up yet.

*host-awaited* (warning)
	etcd responds at the address of a member that a job excluded from the cluster. dhetcd has not stopped
	it, and has not established that it belongs to another cluster.

*former-member* (warning or note)
	This host has left the cluster. This is a warning if etcd is still enabled with its old data, and
	otherwise a note.

*job-stuck* (error)
	A job can be neither completed nor rolled back.

*job-open* (note)
	A job is running, which may explain other findings.

*job-unfinished* (note)
	A certificate renewal has completed only its first phase. The doctor suggests *renew --continue* only
	if no process on the hosts that it can query still lacks the new CA.

*lock-left* (error)
	A host is locked by a job that has finished, or by a job whose host is unreachable.

*start-blocked* (error)
	A job blocked a member from starting, and the host was unlocked before the job finished. The data
	directory may be only partly swapped, so the block remains until you remove it. Until then, jobs that
	restart members are refused.

*key-of-former-member* (warning)
	The user *dhetcd-ssh* on a member still accepts the key of a host that has left the cluster. A
	manually added key is recognized by the host name in its comment.

*key-of-new-node* (note)
	The user *dhetcd-ssh* on a member accepts the key of a host that has not been added yet.

*journal-volatile* (warning)
	The journal of a host is kept only in memory, so a reboot erases the audit trail. *dhetcd rehearse*
	and *dhetcd schedule* also warn about this, for the host on which you run them. The fix makes the
	journal persistent, and sets the permissions that let the group *systemd-journal* read it.

## Schedules

*schedule-missed* (warning)
	A scheduled addition did not start at its scheduled time.

*schedule-stopped* (warning)
	The timer of a scheduled addition is stopped or masked.

*schedule-refused* (warning)
	The job of a pending schedule or an active timer on this host would be refused if it ran now. The
	evidence gives the reason. This check is skipped while a job is running, and during the last three
	minutes before the scheduled time.

*timer-settings* (warning)
	A _dhetcd-add@ADDRESS.timer_ will not fire as intended. It has no valid time, its time is in the past,
	or it must be restarted to use a new time. This finding also reports a random delay that splits
	several timers into separate jobs, a drop-in that overrides the time set by *dhetcd schedule*, and
	*Persistent=true*, with which a boot or an edit can start the job immediately. If systemd delays the
	start of the timer, for example until _time-sync.target_ is reached, the finding names the units that it
	is waiting for.

## Backups and notifications

*backup-old* (warning)
	*dhetcd-backup.timer* is enabled, but the last good backup is more than 50 hours old.

*backup-keys-fell* (warning)
	The last nightly backup contains at most half as many keys as the previous one.

*backup-incomplete* (warning)
	The last nightly backup does not include the configuration and the passwords.

*notification-failed* (warning)
	A host has notifications that sendmail or the webhook did not accept.

## Unattended operation

These checks run only if the backup timer or the doctor timer is enabled.

*backup-unverified* (warning)
	No backup from the last two nights has been verified. After you enable _dhetcd-backup.timer_, or add a
	node that has it enabled, the doctor allows 26 hours for the first nightly backup.

*backup-not-copied* (warning)
	The last backup exists on only one host, or has fewer copies than *Copies=* specifies. After you add a
	node that has _dhetcd-backup.timer_ enabled, the doctor allows 26 hours for the node to receive a
	copy.

*single-job-host* (warning)
	No other member can log in to all hosts, so none could take over a job.

*notification-unset* (warning)
	A host has no notification recipient. See *dhetcd-monitor*(8).

# EXIT STATUS

*0*
	There are no findings, or only notes.

*1*
	The doctor could not run.

*3*
	There is an error or a warning, including a check that could not be run.

If the job started by *--fix* does not succeed, the exit status is that of the job; see *dhetcd*(1). Otherwise
it reflects the remaining findings.

# EXAMPLES

As root, repair what can be repaired automatically:

```
dhetcd doctor --fix
```

Print the IDs of all errors:

```
dhetcd doctor --json=short |
    jq -r '.[] | select(.severity == "error") | .id'
```

# SEE ALSO

*dhetcd*(1), *dhetcd-json*(5), *dhetcd-history*(7), *dhetcd-monitor*(8)
