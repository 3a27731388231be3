dhetcd-json(5)

# NAME

dhetcd-json - what dhetcd prints with --json=

# DESCRIPTION

With *--json=*, a verb prints one JSON value to standard output, and error messages to standard error. A verb that fails without one of the
values below prints an object with *error* and *next*. Standard output stays empty after an invalid option. Capitalized names are methods of
*org.dhetcd1*(5).

A verb that runs a job, and *watch*
	The result of *GetJob* at the job's end. *watch* prints null if no job is running, *doctor --fix* the findings if there is nothing to fix,
	and *recover --all* an array of jobs.

*cancel*, and any verb with *--no-block*; *unschedule*
	An object with *job*; with *node*.

*show*
	The result of *GetJob*, with that of *GetChanges* as *changes* (null if the user may not see it).

*list*; *history*; *cluster*; *doctor*
	The result of *ListJobs*; of *GetHistory*; *cluster* of *Probe*; the array *findings* of *Examine*.

*plan*, *check*
	The result of *Plan*, even if the job would be refused.

*backup --list*
	An array of objects with *job*, *kind* (of that job), *usec*, *bytes*, *revision*, *sha256*, *path*, *host* (of the path), *reason*,
	*keys* (or null), *state* (or null), *verified*, *damaged*, *ready* (its verification found nothing to repair), *held*, *fell_from*,
	*made_by*, *cluster_id* (the configuration ID) and *copies*. Unknown values are omitted.

*schedule*
	The result of *ListSchedules*. With _NODE_: an object with *node*, *on*, *dates_usec*, *window_usec* (0 without *--until*) and *rehearsal*
	(the last one of these nodes, with *job*, *state*, *partial* and *ended_usec*; or null). The *state* of another host's rehearsal is "unknown". If the job
	would be refused, the result of *Plan*.

*report*
	An object with *job*, *lines*, *gaps*, *tolerance* and *changes*. *tolerance* is an array of periods with *from_usec*, *until_usec*,
	*voters* and *tolerance*, which is negative without a quorum. It counts only the members that the job restarted or found dead.

*config*
	An array of objects with *section*, *key*, *value* and *source* (null: the default).

*trust*
	An object with *host*, *changed* and the trusted *keys*, each with *type* and *fingerprint*; for several hosts, an array of them. With
	*--list*, an array of objects with *host*, *type*, *fingerprint*, *is* and *file*.

*cnf*
	*show* prints *path*, *nodes*, *host_key*, *generated* and *findings*. A node has *n*, *name*, *host*, *route*, *etcd*, *roles*, *addresses*,
	and perhaps *unresolved*, the reason why it has no address. *check* prints an array of findings. *add* and *remove* print *path*, *changed*,
	*diff* and *backup*.

# NEXT COMMANDS

A job, a plan, a finding and an error have *next*, an array of the commands that their message advises. After a refused rollback, a job has the
commands of that refusal.

*command*
	A line for root's shell, without *--yes*. A word in capitals, such as NEW, has to be replaced.

*host*
	The address of the host on which to type it; null for the host that answered.

*text*
	Its purpose or condition: "If it is permanently lost".

The commands are dhetcd's own, never taken from a quoted log. But they are often alternatives, and some discard data. Show them to a person; a
program should run only those that it knows.

# THE SUMMARY OF A JOB

*headline*
	How the job ended, in one short line: "Job 6c0afaab was rolled back in step start (add 2 nodes)".

*warning*, *cause*, *causes*
	The sentence about Deephaven with which the headline begins, if any. After a failure: *text* without its advice, as one line, which
	*list* has too; and with one element for each finding.

*consequence*, *failed_step*
	What the state means for the cluster; the step that failed. Either may be null.

*problem*
	An object with *text*, *host* (where it happened, or null), *next* and *evidence*. Each piece of evidence has *source* (a program), *host*,
	up to 8 *lines*, and *restricted*. The output of a vendor's script is restricted, because it may hold secrets. Only root, and callers who have
	*org.dhetcd1.inspect* without a password, get such evidence. *joined*, also in a refused plan, has the first words of each further finding in the text.

*remains*
	What stays behind, as tasks with *id*, *text* and *command*. The IDs are "data" (moved aside), "file" (changed by somebody else, and not rolled
	back), "displaced" (changed while a script ran, rolled back, and kept as a copy) and "host" (left out).

*deephaven*
	Absent if the job has not asked monit. *state* is "as-before", "stopped" or "unknown". *running* counts the processes that run as before, and
	*recovered* those that were down before the job and are running now.
	*missing*, *started* (by the job) and *outdated* (older than their client files) list processes, and *unchecked* lists hosts. An element has *host*,
	and perhaps *name*, *status*, *command* and *unknown*. *not_started* says why the job has started none, and *outdated_known* whether monit could
	tell of all processes. *configuration_server_down* is true if monit lists one, and none runs.

	*missing* has only processes that ran before the job. *down* has every wanted service that is not OK; see *dhetcd-install*(1). Its elements also have
	*condition*: "stopped", "unknown", "failing" (a test of monit), "starting" or "as-before" (no better before the job); and perhaps the *account* for
	*dh_monit*, and *other_type* if it is no process. *unasked* lists the hosts on which the installer may have stopped Deephaven unseen. *downtime* has *from_usec* and *until_usec*, an upper
	bound: the two are equal if the installer has stopped nothing, and the second is absent if a service was still down at the end.
	If the installer has changed the version, *upgrade* has *from*, *to* and *hosts*.

*etcd_trouble*
	Present if etcd was not in order after a rollback or a run of the installer. *state* is "down", "degraded" or "unknown". *members* lists those
	that are down, as *missing* lists processes.

*cnf_edited*, *cnf_restored*
	True if the job has edited the installer's _cluster.cnf_, and if its rollback has restored that file. Otherwise absent.

*installer_ran*
	True if the job has started _master_install.sh_, whose changes are not in *changes*. Otherwise absent.

*older_installer*
	True if the job's installer was older than the installed Deephaven. Otherwise absent.

*spare_installer*
	True if the job was canceled by *systemctl stop* and uses the installer, which such a request never terminates. Otherwise absent.

*installer_overdue*
	True while the installer of a running job has outlasted the window. *deephaven* then says what was down at the window's end.

*unfinished_installation*
	An object with *text* and the command *finish*; perhaps also with the command *give_up*, and with *host* if they are for another one.

*snapshots*, *units*
	While this host has snapshots of the job: their *directory*, the *hosts* that took some, this host's *first* one, and the original *package*
	in it. The units whose journals show the job.

*partial*, *already_members*, *first_backup*
	True for a rehearsal that has skipped steps, for one node or for all; the nodes that the job did not have to add; the ID of the backup from before the installer.

*account*
	The lines that people read, each with *label*, *text*, and perhaps the *command* within that text. A line without a label continues the one before. *detail* marks the lines that
	*dhetcd show --brief* omits.

# SEE ALSO

*dhetcd*(1), *org.dhetcd1*(5)
