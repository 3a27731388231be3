dhetcd-journal(7)

# NAME

dhetcd-journal - what dhetcd writes to the journal

# DESCRIPTION

Every line of dhetcd belongs to one kind of event, with a *MESSAGE_ID* that has an entry in the catalog (*journalctl -x*): what
happened, whether it is a problem, and the next command. What was requested, what was odd, and how it ended; then the whole
story, with a line for each step:

	journalctl -p notice DHETCD_JOB=60a00d4f++
journalctl DHETCD_JOB=60a00d4f

The same filter shows, on every other host, what the job did there. What fails or waits in the same way again has a line a minute.
Only programs need to know when a step has begun: that is in the journal of the job's worker alone, _dhetcd-job-60a00d4f.service_.

# FIELDS

A field that means nothing for an event is absent.

*DHETCD_JOB*
	The job, 8 hexadecimal digits.

*DHETCD_STEP*, *DHETCD_STEP_INDEX*, *DHETCD_STEP_COUNT*
	The step, its place in the plan from 1, and how many there are.

*DHETCD_NODE*
	The address of the node that is added. Absent where the event is about several.

*DHETCD_HOST*
	The address of the host that the event is about.

*DHETCD_PHASE*
	Of a step: intent, done, skipped, failed, progress, outage, restarting, restarted (with *DHETCD_HOST*), undo, undone, undo-failed,
	retry. "outage" comes before the restart of a member that the quorum needs.

*DHETCD_UNIT*
	The unit that the event is about.

*DHETCD_MEMBER_ID*
	The member's id in etcd, in hexadecimal.

*DHETCD_HASH_BEFORE*, *DHETCD_HASH_AFTER*
	SHA-256 of what was changed.

*DHETCD_WHAT*, *DHETCD_DONE*, *DHETCD_TOTAL*, *DHETCD_RATE*
	How far something that takes long has come: what is counted ("bytes" of the snapshot, "entries" of the raft log), how many
	there are, how many there will be, and, where it is known, how many a second.

*DHETCD_ACTION*, *DHETCD_CALLER_UID*, *DHETCD_CALLER_COMM*, *DHETCD_CALLER_UNIT*
	Of *ACCESS_DENIED*: what polkit did not allow, and to whom: the user's id, and the name and unit of its process.

*ERRNO*
	The number of the error.

The lines of the vendor's scripts, which are units *dhetcd-exec-\**, have *DHETCD_JOB*, too: in the journal of the host where a script
ran with *DHETCD_STEP*, *DHETCD_HOST* and *DHETCD_UNIT*, and without a *MESSAGE_ID*. The journal of the job's host gets the newest of them, some hundred, as *SCRIPT_OUTPUT*: when the step is done or undone.

# EVENTS

*JOB_QUEUED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a01++
Job JOB was requested; or a further node that became part of it.

*JOB_WAITING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a02++
Job JOB waits for another job.

*JOB_REFUSED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a03++
Job JOB was refused; nothing was changed by it.

*JOB_SUCCEEDED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a04++
Job JOB is done.

*JOB_ROLLED_BACK*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a05++
Job JOB was rolled back.

*JOB_STUCK*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a06++
Job JOB is stuck and needs you.

*JOB_CANCELED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a07++
Job JOB was canceled before anything was changed for it.

*TXN_RECOVERING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0d++
Job JOB is being recovered.

*TXN_REVERT_REFUSED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a41++
The nodes of job JOB were not taken out: not all is as dhetcd left it.

*JOB_REVERTING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a42++
Job JOB is being rolled back.

*STEP_STARTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0e++
Step STEP has begun. Without *DHETCD_JOB*, see above.

*STEP_DONE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0f++
Step STEP is done.

*STEP_SKIPPED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a10++
Step STEP was not needed.

*STEP_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a11++
Step STEP failed.

*STEP_PROGRESS*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a12++
Step STEP goes on.

*STEP_UNDOING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a13++
The job is being undone, since step STEP failed.

*STEP_UNDONE*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a14++
All that the job had changed is undone.

*UNDO_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a15++
The undo failed, and is tried again.

*WARNING*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a16++
dhetcd noticed something.

*SNAPSHOT_TAKEN*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a17++
The state of HOST was saved.

*HOST_RESTORED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a18++
What a step had changed of HOST's files is as before.

*SCRIPT_OUTPUT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a19++
A vendor script wrote a line.

*UNIT_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1b++
UNIT was started, stopped or changed.

*HOST_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1c++
HOST was changed.

*ACCESS_DENIED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1d++
Somebody was not allowed to do this; nothing was done.

*HOST_TRUSTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a30++
The ssh key of HOST is trusted from now on.

*HOST_DISTRUSTED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a31++
The ssh key of HOST is no longer trusted.

*HOST_KEY_CHANGED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a32++
The ssh key of HOST is not the one that is known; it was not trusted.

*JOB_SCHEDULED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a33++
A job whose first node is NODE is requested at a date, by the timer UNIT.

*JOB_UNSCHEDULED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a34++
It no longer is: unscheduled, or done.

*JOB_MISSED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a35++
The timer elapsed too late: a minute after its date, or after the end of its window; or the job was refused at its date. Nothing was begun.

*JOB_FAILED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a36++
Job JOB did what can neither be undone nor be finished by itself: the vendor's installer failed, a new node was lost
after it had become a voting member, or a dead member was removed and no new one was added.

*REHEARSAL_PROBLEM*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a90++
One thing for which the rehearsed addition would fail, with its fix.

*REHEARSAL_UNTRIED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a91++
One thing that a rehearsal could not try.

*LEFT_TO_DO*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a60++
One thing that a job leaves for the operator, with its command; see *dhetcd-install*(1).

*INSTALLER_OUTPUT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a38++
A line of the vendor's installer; a warning where it reports an error.

*JOB_RESCUED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1e++
Job JOB was stuck, and was ended by a rescue.

*RESCUE_PLAN*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1f++
What a rescue found, would do, and would lose.

*RESCUE_NEXT*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a20++
What to do with a member that was lost.

*MEMBER_STOPPED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a71++
A member that a rescue or restore had left out has returned, and was stopped.

*JOB_TAKEN_OVER*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a21++
Another host works on job JOB now.

*TXN_FOLLOWED*
	b1c40ed2fd7a4b0d9a2c6dbb3f3f0a22++
Another host ended job JOB of this one.

# SEE ALSO

*dhetcd*(1), *journalctl*(1), *systemd.journal-fields*(7)
