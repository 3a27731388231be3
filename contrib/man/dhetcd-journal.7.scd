dhetcd-journal(7)

# NAME

dhetcd-journal - what dhetcd writes to the journal

# DESCRIPTION

Every line that dhetcd logs has a *MESSAGE_ID* for its kind of event. *journalctl -x* explains each kind. The first command below shows a job's request, warnings and end; the
second adds a line for each step:

	journalctl -p notice DHETCD_JOB=60a00d4f++
journalctl DHETCD_JOB=60a00d4f

On any other host, the same filter shows what the job did on that host. A failure or wait that repeats is logged once a minute.
The start of a step is logged only in the journal of the job's worker, _dhetcd-job-60a00d4f.service_.

# FIELDS

A field is absent where it does not apply.

*MESSAGE_ID*
	The kind of event; see EVENTS.

*DHETCD_JOB*
	The job's ID, 8 hexadecimal digits.

*DHETCD_STEP*, *DHETCD_STEP_INDEX*, *DHETCD_STEP_COUNT*
	The step, its position in the plan (from 1), and the number of steps.

*DHETCD_NODE*
	The address of the node that is added. Absent if the event is about several.

*DHETCD_HOST*
	The address of the host that the event is about.

*DHETCD_PHASE*
	The phase of a step: intent, done, skipped, failed, progress, outage, restarting, restarted (with *DHETCD_HOST*), undo, undone,
	undo-failed or retry. "outage" is logged before the restart of a member that the quorum needs.

*DHETCD_UNIT*
	The unit that the event is about.

*OBJECT_SYSTEMD_UNIT*
	Once for each unit under which *journalctl -u* shows the event; see *dhetcd-add@.service*(8).

*DHETCD_MEMBER_ID*
	The member's ID in etcd, in hexadecimal.

*DHETCD_HASH_BEFORE*, *DHETCD_HASH_AFTER*
	The SHA-256 of the changed files, before and after the change.

*DHETCD_WHAT*, *DHETCD_DONE*, *DHETCD_TOTAL*, *DHETCD_RATE*
	The progress of a long step: the unit ("bytes" of a backup, "entries" of the raft log), the amount done, the total, and the
	rate per second if it is known.

*DHETCD_ACTION*, *DHETCD_CALLER_UID*, *DHETCD_CALLER_COMM*, *DHETCD_CALLER_UNIT*
	For *ACCESS_DENIED*: the action that polkit denied, and the caller's user ID, process name and unit.

*ERRNO*
	The error number.

The vendor's scripts run as the units *dhetcd-exec-\**. On the host where a script ran, its output has *DHETCD_JOB*,
*DHETCD_STEP*, *DHETCD_HOST* and *DHETCD_UNIT*, but no message ID. Its last 499 lines are also copied to the journal of the job's host,
as *SCRIPT_OUTPUT*.

# EVENTS

Each event has its message ID, and a description where its name is not enough. *journalctl --dump-catalog* _ID_ explains it in full.

*JOB_QUEUED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a01++
Job JOB was requested, or another node has joined it.

*JOB_WAITING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a02

*JOB_REFUSED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a03

*JOB_SUCCEEDED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a04

*JOB_ROLLED_BACK*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a05

*JOB_STUCK*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a06

*JOB_CANCELED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a07

*TXN_RECOVERING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0d++
Job JOB is being recovered.

*STEP_STARTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0e++
Step STEP has started. It has no *DHETCD_JOB*; see above.

*STEP_DONE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0f

*STEP_SKIPPED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a10

*STEP_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a11

*STEP_PROGRESS*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a12

*STEP_UNDOING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a13++
Job JOB is being rolled back from step STEP.

*STEP_UNDONE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a14++
The changes of job JOB were undone.

*UNDO_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a15

*WARNING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a16++
dhetcd has met a problem that does not stop the job. The following kinds explain most warnings.

*EVEN_MEMBERS*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa0

*CHECK_WARNING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa1

*JOB_NOTE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa2++
Job JOB has a consequence that you should know.

*CERTIFICATE_NOTE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa3++
A certificate on HOST needs manual care.

*HOST_LEFT_OUT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa4++
Job JOB could not update HOST.

*STEP_RETRIED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa5

*FILE_KEPT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa6++
A file on HOST was left unchanged.

*BACKUP_INCOMPLETE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa7++
A backup may not be enough for a restore.

*REPORT_INCOMPLETE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa8

*RECORD_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa9++
dhetcdd could not read, write or remove one of its records.

*SETTING_IGNORED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aaa

*CALL_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aab++
A request of job JOB failed on this host.

*ETCD_SLOW*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aac++
etcd on HOST is slow to start or stop.

*WORKER_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aad

*SNAPSHOT_TAKEN*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a17

*HOST_RESTORED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a18++
The files of HOST were put back, or HOST has returned after job JOB left it out.

*SCRIPT_OUTPUT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a19

*UNIT_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1b++
dh-etcd.service was started, stopped or changed.

*HOST_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1c

*ACCESS_DENIED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1d

*JOB_RESCUED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1e

*RESCUE_PLAN*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1f++
The plan of a rescue or restore.

*MEMBER_STOPPED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a71++
A former member has returned, and its etcd was stopped.

*CLUSTER_SPLIT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a72++
The cluster is split, and a person has to choose a side.

*RESCUE_NEXT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a20++
A member that was left out must not rejoin with its old data.

*REHEARSAL_PROBLEM*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a90

*REHEARSAL_UNTRIED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a91++
The rehearsal JOB could not test something.

*JOB_ACCOUNT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a61++
The account of job JOB, directly before its end, with the last lines of a failed script. *dhetcd-add@.service* logs it too.

*PROCESS_MISSING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad0++
A process of Deephaven does not run after job JOB.

*PROCESSES_STARTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad1

*INSTALLER_OVERDUE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad3++
The installer of job JOB is still running after its window.

*INSTALLATION_UNFINISHED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad2

*LEFT_TO_DO*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a60++
Job JOB leaves something for the operator to do. See *dhetcd-install*(1).

*JOB_TAKEN_OVER*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a21

*TXN_FOLLOWED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a22++
Job JOB was ended by another host.

*TXN_REVERT_REFUSED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a41++
The rollback of job JOB was refused.

*JOB_REVERTING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a42++
Job JOB is being rolled back.

*HOST_TRUSTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a30++
The ssh host key of HOST is trusted.

*HOST_DISTRUSTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a31++
The ssh host key of HOST is no longer trusted.

*HOST_KEY_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a32

*JOB_SCHEDULED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a33

*JOB_UNSCHEDULED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a34

*JOB_MISSED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a35++
The scheduled addition of etcd node NODE was not started.

*JOB_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a36

*INSTALLER_OUTPUT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a38++
Output of the Deephaven installer. After a failure its last lines are in *JOB_ACCOUNT*, which is a warning for a job that has failed.

# SEE ALSO

*dhetcd*(1), *journalctl*(1), *systemd.journal-fields*(7)
