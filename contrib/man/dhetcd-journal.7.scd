dhetcd-journal(7)

# NAME

dhetcd-journal - journal fields and events logged by dhetcd

# DESCRIPTION

dhetcd logs each job to the systemd journal as a series of structured events. To read them, you must be root
or in the group *systemd-journal*. Membership in the group *dhetcd* is not enough.

On every host of a job, the journal shows who requested the job and why, and each configuration file that the job
changed or restored there. The host where the job was requested also has its steps, its summary and the diffs
that *dhetcd show* prints. On any host, you can select a job by its ID, with *DHETCD_JOB=*, or select all jobs
that add a node, with *-u dhetcd-add@*_ADDRESS_. Files that the Deephaven installer changes are not listed.

For a successful job, *journalctl -p notice* shows only who requested it, the nodes that joined, any downtime,
the result and the resulting fault tolerance. Any warnings and remaining tasks appear there too. The steps,
the snapshots and the changed files are logged at priority _info_. The start of each step appears only
in the journal of the worker unit, _dhetcd-job-JOB.service_.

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

*DHETCD_REQUESTER*
	The person who requested the job, the rollback or the schedule.

*DHETCD_REASON*
	The text of *--reason=*.

*DHETCD_FILE*
	The path of a changed file. In a *FILE_DIFF* event, it is repeated for each file with that diff.

*DHETCD_HASH_BEFORE*
	The SHA-256 hash of the affected files before a change. For a single file, it is the output of
	*sha256sum*, and is absent if the file did not exist or contains a password.

*DHETCD_HASH_AFTER*
	The same after the change.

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

; contrib/man/insert-events.awk replaces the next line with the entries of the catalog.
; EVENTS
# EXAMPLES

Show the full log, including script output:

```
journalctl DHETCD_JOB=60a00d4f
```

Show the warnings and errors from all attempts to add a node, with explanations:

```
journalctl -x -p warning -u dhetcd-add@10.128.1.150
```

Find the jobs of a change ticket, and list the files that one of them changed on this host:

```
journalctl DHETCD_REASON=CHG-1042
journalctl DHETCD_JOB=60a00d4f MESSAGE_ID=b1c40ed2fd7a4b0d9a2c6dbb3f3f0b01
```

List all jobs that were rolled back:

```
journalctl MESSAGE_ID=b1c40ed2fd7a4b0d9a2c6dbb3f3f0a05
```

# SEE ALSO

*dhetcd*(1), *dhetcd-steps*(7), *dhetcd-add@.service*(8), *journalctl*(1), *systemd.journal-fields*(7)
