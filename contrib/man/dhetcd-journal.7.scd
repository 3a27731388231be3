dhetcd-journal(7)

# NAME

dhetcd-journal - journal fields and events logged by dhetcd

# DESCRIPTION

dhetcd logs each job to the systemd journal as a series of structured events. To read them, you must be root
or in the group *systemd-journal*. Membership in the group *dhetcd* is not enough.

The complete log of a job is on the host where it was requested. The journal of each other host shows what the
job did there. You can select a job by its ID, with *DHETCD_JOB=*, or select all jobs that add a node,
with *-u dhetcd-add@*_ADDRESS_.

For a successful job, *journalctl -p notice* shows only who requested it, the nodes that joined, any downtime,
the result and the resulting fault tolerance. Any warnings and remaining tasks appear there too. The steps, the snapshots and the
edit of _cluster.cnf_ are logged at priority _info_. The start of each step appears only in the journal of the
worker unit, _dhetcd-job-JOB.service_.

A recurring failure or wait is logged once a minute. If the retry of a stuck job fails in the same way again,
it is logged at priority _info_ instead of the priority listed below.

Message texts are meant for people and can change between releases. In scripts and alerts, match
on *MESSAGE_ID* and the other fields.

# FIELDS

An entry has only the fields that apply to it.

*MESSAGE_ID*
	The type of event; see EVENTS.

*DHETCD_JOB*
	The job ID, as eight hexadecimal digits.

*DHETCD_STEP*
	The name of the step; see *dhetcd-steps*(7).

*DHETCD_STEP_INDEX*
	The position of the step in the plan, starting at 1.

*DHETCD_STEP_COUNT*
	The number of steps in the plan.

*DHETCD_PHASE*
	What is happening in the step:

	- "intent": the step is starting
	- "progress": the step is running
	- "done", "skipped" or "failed": the result of the step
	- "retry": the step failed and will be tried again
	- "outage": a member that the quorum needs is about to restart
	- "restarting" or "restarted": the restart of the member in *DHETCD_HOST*
	- "undo", "undone" or "undo-failed": the start and the result of a rollback

*DHETCD_NODE*
	The address of the node being added. It is absent if the event concerns several nodes.

*DHETCD_HOST*
	The address of the host that the event is about.

*DHETCD_UNIT*
	The systemd unit that the event is about.

*OBJECT_SYSTEMD_UNIT*
	A unit under which *journalctl -u* shows the event. The field is repeated for each such unit.

*DHETCD_MEMBER_ID*
	The etcd member ID, in hexadecimal.

*DHETCD_HASH_BEFORE*
	The SHA-256 hash of the affected files before a change.

*DHETCD_HASH_AFTER*
	The SHA-256 hash of the affected files after a change.

*DHETCD_WHAT*
	The unit in which progress is measured: "bytes" for a backup, or "entries" for the raft log.

*DHETCD_DONE*
	The number of bytes or entries processed so far.

*DHETCD_TOTAL*
	The total number of bytes or entries.

*DHETCD_RATE*
	The number of bytes or entries per second, if known.

*DHETCD_ACTION*
	In an *ACCESS_DENIED* event, the polkit action that was denied.

*DHETCD_CALLER_UID*
	The user ID of the denied caller.

*DHETCD_CALLER_COMM*
	The process name of the denied caller.

*DHETCD_CALLER_UNIT*
	The systemd unit of the denied caller.

*DHETCD_COMMAND*
	A command that the message suggests. The field is repeated for each command.

*ERRNO*
	The error number, as listed in *errno*(3).

## Script output

On the host where a Deephaven script runs, its output is logged
with *DHETCD_JOB*, *DHETCD_STEP*, *DHETCD_HOST* and *DHETCD_UNIT*, but without a message ID. The last 499
lines are also copied to the journal of the job's host, as *SCRIPT_OUTPUT* events.

# EVENTS

Each entry gives the name of an event, its message ID, its meaning and its priority. The name itself is not
stored in the journal. For advice on what to do about an event, use *journalctl -x*.

## Job requests and results

*JOB_QUEUED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a01

	A job was requested, or another node was added to a job that has not started yet. The message
	identifies who made the request. Nothing has been changed so far. Priority: notice.

*JOB_WAITING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a02

	Only one job runs at a time, so this job is waiting in the queue. If it waits longer than
	*WaitTimeoutSec=*, it times out without changing anything. Priority: info.

*JOB_SUCCEEDED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a04

	The job did what was requested, and its final checks passed. Priority: notice.

*JOB_REFUSED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a03

	A check failed before the first change, or the job could not be started. The cluster and its hosts are
	unchanged. Priority: err.

*JOB_CANCELED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a07

	The job was canceled before it changed anything. Priority: notice.

*JOB_ROLLED_BACK*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a05

	The job was undone because a step failed, it was canceled, or an operator requested a rollback. The
	member list, the etcd configuration and the configuration package were restored and compared with
	their previous state. Any changes made by the Deephaven installer remain. Priority: warning.

*JOB_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a36

	The job made a change that dhetcd can neither undo nor complete. Typically, the Deephaven installer
	failed or was interrupted, a new node was lost after its promotion, a dead member was removed but not
	replaced, or a check failed after the point of no return. Priority: err.

*JOB_STUCK*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a06

	The job can be neither completed nor rolled back, for example because a host is unreachable or the
	quorum is lost. The hosts that it still needs remain locked. It is retried every 5 minutes. Priority:
	crit.

*JOB_RESCUED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1e

	The job was stuck, and a rescue or restore has since created a new cluster. There is nothing left to
	complete or roll back. Priority: notice.

*JOB_ACCOUNT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a61

	The summary of a job that has finished or is stuck, logged just before its result. It lists the causes
	of a failure, the last output of a failed script, any downtime and write pauses, the fault tolerance,
	what was left on the hosts, and the next commands. Its first line contains the job ID. Priority:
	notice, or warning if the job failed.

*JOB_CONTINUES*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad4

	The unit was stopped while the Deephaven installer was running, or after the last promotion while
	Deephaven was waiting for the installer. Canceling the job could have left Deephaven down, so the job
	continues. Priority: warning.

*JOB_NOTE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa2

	Describes an effect of the job that is not an error. Examples are the planned installer runs, settings copied
	to a new node, and clients that need new files. Priority: info, notice or warning.

*LEFT_TO_DO*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a60

	The members or their certificates have changed, and something that depends on them has to be updated
	manually. Each entry describes one task, with its command if there is one. Priority: notice.

## Steps

*STEP_STARTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0e

	A step was recorded on disk and is now running. This event has no *DHETCD_JOB* field, and appears only
	in the journal of the worker unit. Priority: debug.

*STEP_PROGRESS*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a12

	A step reports what it is doing or waiting for, which hosts have a snapshot for it, or how much
	data it has transferred. Priority: info.

*STEP_DONE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0f

	A step of the job finished successfully. Priority: info.

*STEP_SKIPPED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a10

	A step was not needed or not applicable, for the reason given in the message. Priority: info.

*STEP_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a11

	A step failed, or did not have the expected result. Before the point of no return, the job rolls back
	any changes. After that point, it retries the step. Priority: err.

*STEP_RETRIED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa5

	A step failed when the job had passed, or might have passed, its point of no return. It is retried
	instead of rolled back. If it keeps failing for *BudgetSec=*, the job becomes stuck. Priority:
	warning.

*SCRIPT_OUTPUT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a19

	One line of output from a Deephaven script, copied from the host on which the script ran. A host also
	logs the last lines of a *dh_monit* query that timed out or was killed. Priority: info.

## Rollback and recovery

*STEP_UNDOING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a13

	The job has started to undo its changes. Priority: notice.

*STEP_UNDONE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a14

	The rollback is complete. This event covers the whole job, not a single step. Changes made by the
	Deephaven installer are not part of a rollback. Priority: notice.

*UNDO_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a15

	A change to a host or to the cluster could not be undone. The rollback is retried for *BudgetSec=*,
	and then the job becomes stuck. Hosts that have already been restored are unlocked. Priority: err.

*JOB_REVERTING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a42

	An operator requested the rollback of a completed addition. If the checks pass, its nodes are removed
	from the cluster, newest first. Priority: warning.

*TXN_REVERT_REFUSED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a41

	A completed job cannot be rolled back safely, and nothing was changed. Typically, a file has changed
	since the job, a later job changed the cluster, a host is unreachable, or the cluster is unhealthy.
	Priority: err.

*TXN_RECOVERING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0d

	The job was interrupted by a crash, a power failure or a signal, or it is stuck. dhetcd compares the
	job log with the cluster. It completes the job if it has passed its point of no return, and otherwise
	rolls it back. Priority: warning, or info for a stuck job.

*JOB_TAKEN_OVER*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a21

	The job's host was lost, and an operator told another host to recover the job from the remaining
	records. From now on, requests for this job from the original host are rejected. Priority: notice.

*TXN_FOLLOWED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a22

	While this host was unreachable, another host took over its job and finished it. The files and the
	lock on this host now match that result. The job will not run again. Priority: warning.

*RESCUE_PLAN*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1f

	Before changing anything, a rescue or restore reports which members respond, what it will do, and what
	will be lost. Without *--yes-i-lose-quorum*, a rescue stops at this point. Priority: notice or
	warning.

*RESCUE_NEXT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a20

	A rescue or restore excluded a member that still has the data of the old cluster. dhetcd stops its
	etcd when the host comes back. Priority: warning.

*MEMBER_STOPPED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a71

	A member that was removed while it was unreachable has come back with its old data. Its etcd was
	stopped and disabled, and its data was moved aside. Anything that clients wrote to it in the meantime
	exists only in that data. The message lists the commands that undo this. Priority: warning.

*CLUSTER_SPLIT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a72

	Former members have been running as a separate cluster, for example after a rescue or restore. Each
	side may have writes that the other is missing, so dhetcd stops neither. An operator has to choose
	which side to keep. Priority: crit.

## Changes to a host

*SNAPSHOT_TAKEN*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a17

	The configuration files of a host and the state of its etcd unit were saved before a step, so that a
	rollback can restore them. Priority: info.

*SNAPSHOT_INCOMPLETE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad7

	A snapshot omits files that kept changing while they were read, or that exceed its limits of 20,000
	entries, 1 GiB and 32 directory levels. The job continues, but a rollback cannot restore those files.
	Priority: warning.

*HOST_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1c

	A job or *dhetcd setup* changed files on this host, or locked or unlocked it. For a job, the snapshot
	of the step contains the previous etcd configuration. Priority: info or notice.

*UNIT_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1b

	dhetcd started, stopped, restarted, enabled or disabled dh-etcd.service, or started a unit that had
	stopped with it. Priority: info.

*HOST_RESTORED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a18

	A rollback restored the files on a host, or a host that had missed a job came back and caught up.
	Files that someone else changed during the job keep their changes, and are reported separately.
	Priority: notice, or warning if a returning host was changed.

*HOST_LEFT_OUT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa4

	A host is unreachable, belongs to another cluster, or could not be changed as planned. dhetcd
	continues without it, so the host may keep an outdated configuration or old data. Priority: warning.

*FILE_KEPT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa6

	Someone else changed a file during the job, or dhetcd could not edit it safely. The file was not
	overwritten, so it may not match the current cluster. Priority: warning.

## Deephaven and its installer

*INSTALLER_OUTPUT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a38

	One line of output from the Deephaven installer. If the installer fails, its last lines are also
	included in the job summary. Priority: info.

*INSTALLER_OVERDUE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad3

	The installer was still running when the maintenance window closed, and Deephaven may be down. The job
	lets it continue, because its changes cannot be undone. Priority: warning.

*INSTALLATION_UNFINISHED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad2

	The Deephaven installer has not run to completion, and the changes that it has made so far remain.
	Priority: warning, or notice if the job succeeded.

*PROCESSES_STARTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad1

	The installer stopped Deephaven services or an etcd member. Everything that they depend on is
	unchanged, so the job is starting them again. Priority: notice.

*PROCESS_MISSING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad0

	monit does not report a service as OK, or a node could not be checked after the installer ran. This
	does not affect the state of the job. Priority: warning, or info if the service was already failing.

*SERVICES_DOWN*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad5

	Deephaven or etcd is down, or may be down. A service that should be running is stopped, failing or
	still starting, or could not be checked after the installer ran. Or running processes cannot rely on
	etcd until they are restarted. Priority: err.

## Rehearsals and schedules

*REHEARSAL_PROBLEM*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a90

	The rehearsal found a problem that would make the real addition fail. The cluster was not changed.
	Priority: err.

*REHEARSAL_UNTRIED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a91

	Part of the addition could not be tested, because a node is not ready, another problem prevented the
	test, or the test would have changed a member. The real addition could still fail at that point, and
	would then be rolled back. The summary of the rehearsal repeats the message. Priority: info.

*JOB_SCHEDULED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a33

	An addition was scheduled. The message gives the time, and who requested it. All checks run again at
	the scheduled time. Priority: notice.

*JOB_UNSCHEDULED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a34

	A schedule was removed, either by an operator or because its job has started or its nodes have been
	added. Priority: notice.

*JOB_MISSED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a35

	A scheduled run did not start in time, and nothing was changed. Typically, the host was off, its clock
	was changed, the timer was stopped or masked, or another job was running. The missed run is recorded
	as a refused job. Priority: warning.

*TIMER_NOT_DUE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad6

	A timer fired outside its scheduled time, so dhetcd started no job. systemd does this if a timer is
	edited or restarted after a matching time has passed, or if the clock jumps forward. Priority:
	warning.

*UNIT_ERROR*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ae8

	The unit in *DHETCD_UNIT* could not request its job, or lost contact with *dhetcdd*. The message has
	the cause and the hints. For a scheduled run, it also appears under *dhetcd-add@*_ADDRESS_. Priority:
	warning.

## Access and host keys

*ACCESS_DENIED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1d

	polkit did not authorize a request, so it was not carried out. Priority: warning.

*HOST_TRUSTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a30

	An ssh host key was stored by *dhetcd trust* or *dhetcd setup*. Jobs can connect to the host as long
	as it presents this key. Priority: notice.

*HOST_DISTRUSTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a31

	A stored ssh host key was removed. Jobs cannot connect to a host without a trusted key. Priority:
	notice.

*HOST_KEY_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a32

	A host presented a key that differs from the stored one, and the new key was rejected. Either the host
	was reinstalled, or a different machine is responding at its address. Priority: err.

## Other problems

*CHECK_WARNING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa1

	A check found a problem that existed before the job, or that does not put the job at risk. The job
	continues, and does not fix the problem. Priority: warning.

*EVEN_MEMBERS*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa0

	The cluster will have an even number of voters. Because etcd needs a majority, the extra member adds
	no fault tolerance. Four members tolerate one failure, just as three do, and two members tolerate
	none. Priority: warning.

*CERTIFICATE_NOTE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa3

	Clients have to trust a member certificate directly because its CA was not found, or a client
	certificate was not renewed. These clients work now, but will fail when the certificate is replaced or
	expires. This event also reports names or key usages that a renewal drops. Priority: notice or
	warning.

*BACKUP_INCOMPLETE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa7

	A backup is missing configuration or passwords, contains an alarm, or has authentication disabled.
	This event also reports a backup that could not be made, copied or pruned. Priority: warning.

*ETCD_SLOW*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aac

	etcd is still receiving its data, is waiting for an election timeout, or is waiting for client
	connections that dhetcd could not close. The job waits as long as etcd makes progress, up to its
	timeout. Priority: notice or warning.

*CALL_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aab

	An operation that the job requested on a host failed. The job's host decides whether to retry,
	continue or roll back. Priority: warning.

*WORKER_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aad

	A worker could not run or recover a job, or could not exchange the cluster history. If a job has made
	changes, its recovery starts automatically. Priority: err.

*RECORD_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa9

	dhetcd could not access a record in /var/lib/dhetcd, or could not write its metrics. The usual causes
	are a full or failing disk, or a record written by a newer release. Unreadable records are kept.
	Priority: warning or err.

*REPORT_INCOMPLETE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa8

	Information for the job report, such as the changed files or the script output of a host, could not be
	collected. The cluster is not affected. Priority: warning.

*SETTING_IGNORED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aaa

	A line in the configuration has no effect. The setting is misspelled, is in the wrong section, belongs
	to another release, or is overridden by a later line. Priority: warning.

*WARNING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a16

	A problem occurred that does not stop the job, and that has no event type of its own. The message
	includes the fix if one is known. Priority: warning.

# EXAMPLES

Show the main events of an addition:

```
journalctl -p notice -u dhetcd-add@10.128.1.150
```

Show the full log, including script output:

```
journalctl DHETCD_JOB=60a00d4f
```

Show the warnings and errors from all attempts to add a node, with explanations:

```
journalctl -x -p warning -u dhetcd-add@10.128.1.150
```

List all jobs that were rolled back:

```
journalctl MESSAGE_ID=b1c40ed2fd7a4b0d9a2c6dbb3f3f0a05
```

Look up the explanation for a message ID:

```
journalctl --dump-catalog b1c40ed2fd7a4b0d9a2c6dbb3f3f0a05
```

# SEE ALSO

*dhetcd*(1), *dhetcd-steps*(7), *dhetcd-add@.service*(8), *journalctl*(1), *systemd.journal-fields*(7)
