dhetcd-doctor(1)

# NAME

dhetcd-doctor - what dhetcd doctor finds, and what it fixes

# SYNOPSIS

*dhetcd* [OPTION...] *doctor* [*--fix*]

# DESCRIPTION

The doctor examines this host and all members, and changes nothing. If etcd returns no member list, the members are those of this host's
config.yaml. Each finding has its evidence, the command that fixes it, and the host on which to run that command. The exit code is 0 if there
are at most notes, 3 if something is wrong or could not be checked, and 1 if the examination could not run.

With *--fix*, a job repairs *config-list*, *config-state*, *data-owner* and *lock-left*, without a restart. It makes a trial of etcd on each
host that it has changed, and checks everything again. Last, it removes a *dead-learner* that has never started, has no data and belongs to no
job. If a step fails, the whole job is rolled back, and the exit code is the job's. Otherwise the remaining findings decide the exit code.

# FINDINGS

With *--json=*, each finding has *id*, *severity* ("error": something does not work; "warning": it will stop working; or "note"), *host* (or
null), *cause*, *evidence*, *command*, *where* (the command's host; null for this one), *fixable* and *next*. *subject* distinguishes a
host's findings with the same ID.

## The cluster

*cluster-silent*, *alarm*
	The cluster has no quorum, or no member answers; etcd has raised an alarm, such as NOSPACE. An alarm needs no rescue.

*cluster-split*
	An endpoint of the root client, or a member's URL, answers for another cluster. dhetcd uses the cluster of this host's own member; if that member
	is not running, jobs are refused. In a split each side is a finding; see *dhetcd-history*(7). To detect a machine reverted to before an addition,
	the doctor also asks the hosts that are set up or scheduled as new nodes here, and those whose etcd connects to this host's peer port.

*voter-silent*, *voter-behind*
	A member has its data but does not answer; a member has no leader, or lags by more than 1000 entries. An election is waited for, up to
	15 seconds.

*phantom-voter*
	A voter has never started, another member answers at its address, or its host has neither its data nor a running etcd. It still counts
	towards the quorum.

*dead-learner*, *learner-left*
	A learner does not answer, which blocks every addition; a learner was not promoted, and no job is running.

*peer-unreachable*
	A member cannot send 16 kB to another member's peer port with its own certificate and CAs. The cluster may then not survive the failure of a
	third member. If the connection was rejected, the evidence has the other member's log and the source address, as with *client-broken*.

*peer-url-wrong*
	The only voter's peer URL in the member list differs from its config.yaml, as _http://localhost:2380_ does after a restore by hand. The
	member works, but no new member could reach it.

*auth-off*
	etcd asks nobody for a password.

*version-mixed*, *version-hazard*, *version-untested*
	The members' versions of etcd differ; the version has known defects; it is newer than any that dhetcd is tested with.

*version-inconsistent*
	By etcd's changelogs the version lacks fixes of consistency, which 3.4.42, 3.5.28 and 3.6.9 have. Before 3.4.22 and 3.5.6 this is a warning,
	because a crash or a new member can lose writes. Later it is a note, also in a plan, for rare defects such as stale reads, a partly applied transaction, or
	an online defragmentation during a raft snapshot. One defect is fixed only in 3.7, and is not reported: members can disagree on a
	transaction that reads at a compacted revision (etcd#18667).

## Data

*data-differs*
	The voters' hashes differ at one revision. Either side may lack writes. Its command saves a backup of each side.

*data-damaged*
	A member does not start, and its journal reports a damaged database or WAL.

*data-set-aside*
	A note: a job has moved data aside, or has displaced at least 1 MiB of files, which *dhetcd prune-data* deletes.

*room-low*
	A member's disk lacks the space for its WAL files (seven of 64 MiB, and at least two more than it has) and for the database to grow by a
	quarter or 64 MiB.

*database-full*, *database-fragmented*
	A database has reached nine tenths of its quota; at least half of it, and 32 MiB, is unused.

## Configuration

*config-unusable*, *config-own*
	A member's config.yaml is missing or unreadable; its name, peer URL or token is not the member's.

*config-list*
	_initial-cluster_ does not match the voters. It is not judged while a voter's peer URL is in doubt.

*config-state*, *config-strict*, *config-force*
	_initial-cluster-state_ is still _existing_; _strict-reconfig-check_ is off; _force-new-cluster_ is on.

*settings-differ*, *setting-ignored*
	A shared key of config.yaml, or a file that it names, differs from most members'; a repeated or misspelled line of a configuration file has no effect.

*learner-state-new*, *learner-data-left*
	A learner has _initial-cluster-state: new_; a learner has never started, but has data.

*data-owner*
	A data directory, or an entry in it, does not belong to the *User=* of _dh-etcd.service_ and the group of DH_ADMIN_USER. While etcd runs,
	the group and the parent directory are not judged. A unit that runs as root is not judged, and nothing is fixed while etcd runs as a former
	*User=*.

*member-count-unequal*, *cluster-id-mismatch*
	A member does not run, and dh-etcd has logged this error within the last day.

*other-etcd*
	The distribution's or the snap's etcd is enabled, and may take the member's ports at the next boot. An addition refuses such a node.

*admin-user-unset*, *admin-user-differs*
	_dh_users_ does not set DH_ADMIN_USER to an existing user; the name differs between hosts.

*package-stale*, *cnf-stale*
	A host's configuration package, or the installed _cluster.cnf_, does not name exactly the members. *cnf-stale* stays until the installer has
	run with the corrected file.

*installer-dir*, *installer-cnf*
	*Directory=* in [install] names no usable folder, or an installer that is older than the installed Deephaven.
	The installer's next run by hand would fail: the etcd nodes of its _cluster.cnf_ are not the
	members, or its jar has not run since a job's edit.

*installation-unfinished*
	The vendor's installer has not run to its end: in a job, or by hand with other etcd nodes than the installed ones. Or it is still running after
	the end of its job's window. See *dhetcd-install*(1).

*clients-behind*
	A note: running processes began before a job added some of the members, and use only the others until they are restarted.

*deephaven-down*
	monit does not report a service as OK. It is only a note if the service is starting; or if it was stopped, others on its host run, and the
	installation is complete. The doctor asks the members, and the other nodes of _cluster.cnf_ that *dhetcd setup* has prepared. Each further node
	is *not-checked*, which is a note while the installation is complete. The processes of a host without *dh_monit* are not checked.

## Clients and certificates

*root-client-missing*
	This host has no root client, or the root client of this host or a member lacks a file. Copy it from a member, or unpack it from a
	configuration package that has the passwords in use, as every job leaves it.

*client-broken*, *client-incomplete*, *client-left-over*
	A client folder has an unusable file, cannot log in, or has an endpoint that fails or belongs to another cluster; it has no endpoint for
	one of the members; it has an endpoint that is no member's and does not answer. Each folder is tried on its host, as its owner: at most 64
	folders a host, with 16 endpoints each.

*trust-missing*
	A member's _trusted-ca-file_ does not verify another member or a working client. etcd reads that file only at its start, so the failure
	comes with the next restart. A locked host is not checked.

*certificate-ends*, *certificate-ended*
	A certificate or CA of a member or a client folder expires within 60 days; it has expired, or is not valid yet.

## Hosts and jobs

*host-silent*, *dhetcd-version*
	A host is unreachable; it has another version of dhetcd.

*not-checked*
	A check could not be made, and the evidence says why. No other finding is derived from such a gap.

*history-damaged*, *host-behind*
	A host's history is unreadable; a host has missed a job, and has not caught up.

*host-awaited*
	An etcd answers at the address of a member that was left out. dhetcd has neither stopped it nor found it to belong to another cluster.

*former-member*
	A note: this host has left the cluster. It is a warning while etcd is still enabled with the old data.

*job-stuck*, *job-open*, *job-unfinished*
	A job is stuck; a job is running, which may explain other findings; a renewal has done only its first phase.

*lock-left*
	A host is locked by a job that has ended, or whose host does not answer.

*start-blocked*
	A job has blocked a member's start, and the host was unlocked before the job ended. The data directory may be half exchanged, so the block
	stays until you remove it. Jobs that restart members are refused meanwhile.

*key-of-former-member*, *key-of-new-node*
	The account *dhetcd-ssh* of a member accepts the key of a host that has left, or of one that is not added yet. A key that was added by hand is
	recognized by the host name in its comment.

*schedule-missed*, *schedule-stopped*
	A scheduled addition did not start at its date; its timer is stopped or masked.

*timer-settings*
	A _dhetcd-add@ADDRESS.timer_ has no valid time, has a time in the past, or must be restarted to use its new time. The finding also reports a
	random delay that splits several timers into separate jobs, and a drop-in that overrides the time of *dhetcd schedule*.

*schedule-refused*
	A pending schedule or an armed timer of this host fails the checks of *dhetcd schedule*; the evidence is the refusal. The checks are not made while a job is
	running, or in the last three minutes before the date.

*journal-volatile*
	A host's journal is kept in memory only, so a reboot loses the audit. *dhetcd rehearse* and *dhetcd schedule* warn about this too, on the
	host where they are typed.

## Backups and notifications

*backup-old*
	*dhetcd-backup.timer* is enabled, but the last good backup is more than 50 hours old.

*backup-keys-fell*, *backup-incomplete*
	The last nightly backup has at most half the keys of the one before; it lacks the configuration and the passwords.

*notification-failed*
	A host has messages that sendmail or the webhook did not accept.

The remaining checks run only if the backup's or the doctor's timer is enabled.

*backup-unverified*, *backup-not-copied*
	No backup of the last two nights is verified; the last one is on one host only, or has fewer copies than *Copies=* asks for. After an addition of
	a node with _dhetcd-backup.timer_, both wait up to 26 hours for a first nightly backup, and for the new node's copy. The first also waits after
	that timer is enabled.

*single-job-host*
	No other member can log in to all hosts, so none could take a job over.

*notification-unset*
	A host has no recipient; see *dhetcd-monitor*(8).

# SEE ALSO

*dhetcd*(1), *dhetcd-history*(7), *dhetcd-monitor*(8)
