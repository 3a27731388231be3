dhetcd-journal(7)

# NAME

dhetcd-journal - what dhetcd writes to the journal

# DESCRIPTION

The first command shows a job's request, warnings and end, and the second also each step. *-x* explains each line.

	journalctl -p notice DHETCD_JOB=60a00d4f++
journalctl DHETCD_JOB=60a00d4f

On any other host, the same filter shows what the job did on that host. A failure or wait that repeats is logged once a minute.
The start of a step is logged only in the journal of the job's worker, _dhetcd-job-60a00d4f.service_.

# FIELDS

*MESSAGE_ID*
	The kind of event; see EVENTS.

*DHETCD_JOB*
	The job's ID, 8 hexadecimal digits.

*DHETCD_STEP*, *DHETCD_STEP_INDEX*, *DHETCD_STEP_COUNT*
	The step, its position in the plan (from 1), and the number of steps.

*DHETCD_NODE*, *DHETCD_HOST*, *DHETCD_UNIT*
	The node that is added (absent for several); the host and the unit that the event is about. Nodes and hosts are addresses.

*DHETCD_PHASE*
	The phase of a step: intent, done, skipped, failed, progress, outage, restarting, restarted (with *DHETCD_HOST*), undo, undone,
	undo-failed or retry. "outage" is logged before the restart of a member that the quorum needs.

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

On the host where a vendor's script ran, its output has *DHETCD_JOB*, *DHETCD_STEP*, *DHETCD_HOST* and *DHETCD_UNIT*, but no message ID. Its last
499 lines are also copied to the journal of the job's host, as *SCRIPT_OUTPUT*.

# EVENTS

To explain an ID, run *journalctl --dump-catalog* _ID_.

*JOB_QUEUED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a01 (also when another node joins the job)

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
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0d

*STEP_STARTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0e (has no *DHETCD_JOB*)

*STEP_DONE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0f

*STEP_SKIPPED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a10

*STEP_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a11

*STEP_PROGRESS*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a12

*STEP_UNDOING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a13

*STEP_UNDONE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a14 (the whole job is undone)

*UNDO_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a15

*WARNING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a16 (one without a kind of its own)

*EVEN_MEMBERS*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa0

*CHECK_WARNING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa1

*JOB_NOTE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa2

*CERTIFICATE_NOTE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa3

*HOST_LEFT_OUT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa4

*STEP_RETRIED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa5

*FILE_KEPT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa6 (a file was left unchanged)

*BACKUP_INCOMPLETE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa7

*REPORT_INCOMPLETE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa8

*RECORD_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa9 (dhetcdd could not read, write or remove a record)

*SETTING_IGNORED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aaa

*CALL_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aab

*ETCD_SLOW*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aac (to start or stop)

*WORKER_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0aad

*SNAPSHOT_TAKEN*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a17

*HOST_RESTORED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a18 (its files were put back, or it has returned)

*SCRIPT_OUTPUT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a19

*UNIT_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1b (the unit is dh-etcd.service)

*HOST_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1c

*ACCESS_DENIED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1d

*JOB_RESCUED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1e

*RESCUE_PLAN*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1f (also of a restore)

*MEMBER_STOPPED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a71 (a former member has returned)

*CLUSTER_SPLIT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a72

*RESCUE_NEXT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a20 (a left-out member must not rejoin with its old data)

*REHEARSAL_PROBLEM*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a90

*REHEARSAL_UNTRIED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a91

*JOB_ACCOUNT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a61 (the job's summary, with the last lines of a failed script; a warning if the job has failed)

*PROCESS_MISSING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad0

*PROCESSES_STARTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad1

*JOB_CONTINUES*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad4 (the unit was stopped, but its job continues)

*SERVICES_DOWN*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad5 (an error: Deephaven or etcd is down, or may be down, when the job finishes)

*TIMER_NOT_DUE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad6 (a timer fired outside its scheduled time, and no job was started)

*SNAPSHOT_INCOMPLETE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad7 (a snapshot omits files that keep changing or exceed its limits)

*INSTALLER_OVERDUE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad3

*INSTALLATION_UNFINISHED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad2

*LEFT_TO_DO*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a60

*JOB_TAKEN_OVER*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a21

*TXN_FOLLOWED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a22 (another host has ended the job)

*TXN_REVERT_REFUSED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a41 (a rollback was refused)

*JOB_REVERTING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a42 (a rollback was requested)

*HOST_TRUSTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a30 (its ssh host key)

*HOST_DISTRUSTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a31

*HOST_KEY_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a32

*JOB_SCHEDULED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a33

*JOB_UNSCHEDULED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a34

*JOB_MISSED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a35 (a scheduled run did not start)

*JOB_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a36

*INSTALLER_OUTPUT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a38

# SEE ALSO

*dhetcd*(1), *journalctl*(1), *systemd.journal-fields*(7)
