dhetcd-json(5)

# NAME

dhetcd-json - the JSON output of dhetcd

# DESCRIPTION

With *--json=*, *dhetcd*(1) prints one JSON value. A verb that runs a job prints the finished job, or with *--no-block* only
its ID as *job*. A verb that fails without a result prints an error object. After an invalid option, nothing is printed.
*org.dhetcd1*(5) returns the same objects.

In the lists below, [] marks an array, and ? a field that is absent if it does not apply or is false. Other fields may be
null if their value is unknown. Names that end in "usec" are microseconds since the epoch, hosts and nodes are IP addresses,
and etcd's IDs are hexadecimal strings. Texts are meant for people, so test IDs and states instead.

# ERRORS

An error object has the message as *error*, and *next*[] and *problem*.

*next*[]
	Suggested commands, each with a *command* for a root shell, the *host* on which to run it or null for this one, and
	its purpose as *text*. They never come from quoted output or include *--yes*, but they are often alternatives, and
	some discard data. A word in capitals is a placeholder. Let a program run only commands that it recognizes.

*problem*
	The same error in parts: *text*, *host*, *next*[], and these:

	- *reasons*[]: *text* and *host* of each cause
	- *hints*[]: *text*, *command*?, *host*? and a shell *comment*?
	- *evidence*[]: up to 8 *lines*[] of the program *source* on *host*. Script output is *restricted*, and is returned only
	  to root and to callers who have *org.dhetcd1.inspect* without a password.

# JOBS

For a job of another host, only the fields that this host knows are present.

## The request

*job*, *kind*, *nodes*[], *options*, *queued_usec*
	*kind* is a verb, "repair", "verify-backup" or "replace-install". An addition with the installer is "grow". For the
	options, see JOB OPTIONS in *org.dhetcd1*(5).

*host*?, *taken_over_from*?
	The job's host if it is not this one, and its original host after a takeover.

*uid*, *user*, *requested_by*, *taken_over_by*?
	The calling process, which is root for a unit, and the person behind it; see REQUESTERS.

*unit*, *units*[]?
	The transient unit of the job, and the units whose journals show it.

## State

*state*, *text*, *ended_usec*, *position*
	See JOB STATES in *dhetcd*(1). A job of another host may also be "locked" or "unknown", and a damaged one "unreadable",
	with the cause in *unreadable*?. *ended_usec* is 0 while the job is open, and *position* is 0 unless it is queued.

*reason*, *text_prefix*?
	The cause of a failure as the job log has it, and the warning with which *text* starts.

*cancel*, *spare_installer*?, *stopped*?, *recover*, *without*?
	Whether a cancellation was requested, and one that spares the installer; whether the unit or command was stopped;
	whether a retry is pending, and without which host.

*requesting_units*[]?
	The units that wait for the job, and are started again after a boot.

*repeated_by*?, *repetition_state*?, *not_repeated*?
	The job that repeats this interrupted one and its state, or why none does. The second job names the first in
	*options.repeats*.

*interrupted_job*?
	What the *job* that this one repeats has done: the nodes that it *added*[], its first *backup*?, whether its
	*installer_ran*, and its *restarts*[]. *hosts*, *already_members*, *first_backup*, *installer_ran* and
	*deephaven.downtime* of the second job cover both jobs.

*downtimes*[]?, *downtime_usec*?
	If the interrupted job had Deephaven down: each outage of both jobs, with *job*, *from_usec*, *until_usec*? once it
	has ended, and *partial*? if some services stayed down longer. The total is missing while one has not ended.

*revert*, *why_revert*?, *own_end*?, *rollbacks*[]?
	After *dhetcd rollback*, *state*, *text* and *ended_usec* describe the rollback unless it was refused, and *own_end* has
	those of the job. Each of the last 20 requests has them too, with *requested_by*, *force* and *queued_usec*.

## Steps, hosts and files

*steps*[]
	*step*, *state*, *why*, *started_usec*, *ended_usec*, *undo_usec* and *undone_usec*. The state is "running", "done",
	"skipped", "failed", "undoing" or "undone". *hosts* maps each changed host to the hash of its files before the step.

*hosts*[]
	*address*, *hostname*, the member *name*, and whether the host was a member *before* and *after* the job.

*cluster_id*
	The Deephaven configuration ID, which is not etcd's cluster ID.

*voters*[]
	After each change of the member list: *usec*, the number of *voters*, and how many were *dead*.

*restarts*[]
	*host*, *step*, *from_usec*, *until_usec*, the number of *voters*, and *outage* if writes paused.

*backup*, *first_backup*?
	The job's backup with *path*, *bytes*, *revision*, *sha256* and *usec*, and the ID of the one before the installer.

*snapshots*?
	Their *directory* on each of the *hosts*[]?, the *first* one on this host, and the original *package*? in it.

*changes*
	Only from *show*, and null without permission. It maps each host to an array with the type of change as *what*, such as
	"new", "removed", "content", "owner" or "mode", the *paths*[], and the *diff* without secrets.

## The summary

*headline*, *warning*?, *cause*?, *causes*[]?, *consequence*, *failed_step*
	The mail subject, the warning with which it starts, why the job did not succeed, and what that means for the cluster.

*problem*?, *next*[]
	See ERRORS. Use *state*, not these fields, to detect a failure.

*account*[]
	The lines of the summary: *label*, *text*, the *command*? within it, and *detail*? if *--brief* omits the line.

*next_steps*[], *give_up_steps*[]
	*id*, *text*, *command*, *host*? and *hints*[]?; see *dhetcd-next-steps*(7).

*remains*[]
	What the job left behind, in the same format. The IDs are "data" (moved aside), "file" (someone else's change),
	"displaced", "host" (left out) and "secrets" (on a removed member).

*tolerance*?
	The *voters* and the tolerated *failures* that the job measured. *problems*[]? and *not_checked*? concern the checks after
	the last installer run.

*client_servers*[]?
	For each *host* that is only a client: the *unreachable*[]? endpoints, the members that are *unlisted*[]? in its client
	*directories*[]?, and why something was *not_checked*?.

*already_members*[]?
	The requested nodes that were members before.

*partial*?, *untested*[]?, *estimate*?
	For a rehearsal. The estimate has the durations *usec* and *pause_usec*, the numbers of *restarts* and *installer_runs*,
	and the nodes on which etcd was *started*[].

*preview*?
	For an unconfirmed rescue, the sentences *found*[], *actions*[] and *losses*[].

## The installer and Deephaven

*cnf_changes*[]?
	The names of the pending changes in _cluster.cnf_ that are not about the etcd nodes.

*cnf_edited*?, *cnf_restored*?, *installer_ran*?, *older_installer*?, *installer_overdue*?
	Booleans. The last means that the installer is running after the end of the window.

*installer_outages*[]?
	The failed runs with evidence of an outage: *step*, *evidence*, why the run was *not_repeated*?, and the
	installer's line of *output*? about ssh, which only root and operators get.

*unfinished_installation*?
	*text*, and the commands *finish* and *give_up*? to run on *host*?. They end before a step on another host.

*deephaven*?
	*state* is "as-before", "stopped" or "unknown". *extent*? is "all" if the configuration server is stopped, and "part" if
	only one host or service, or hosts that do not answer, are in question. The other fields are:

	- *running*, *recovered*?: how many processes still run, and how many run again
	- *missing*[], *down*[]?: the services that ran before and do not now, and all that should run but are not OK
	- *started*[], *not_started*?: what the job has started, and why it left something stopped
	- *needs_restart*[]?, *outdated*[], *outdated_known*: the processes that cannot rely on etcd, and those that are older
	  than their client files
	- *unchecked*[], *unasked*[]?: the hosts that could not be checked, and those where the installer may have stopped
	  Deephaven unseen
	- *configuration_server_down*?
	- *downtime*?: *from_usec*, *until_usec*? once all services ran, and *resumed_usec*? once the extent was "part"
	- *upgrade*?: *from*, *to* and *hosts*[]

*etcd_trouble*?
	*state* is "down", "degraded" or "unknown", and *members*[] are the services that are down.

A service has *host*, *name*?, monit's *status*?, the *command*? that starts or inspects it, the *account*? that runs
*dh_monit*, *unknown*? if monit did not respond, and *other_type*? if it is not a process. In *down*, its *condition*? is
"stopped", "starting", "unknown", "failing" or "as-before". In *needs_restart*, it is "new-ca", "restore", "rescue", "abandon"
or "no-member".

# REQUESTERS

*user*, *unit*, *reason*?
	The person, the unit that made the request, and the text of *--reason=*. The person is the owner of the login session,
	even under *sudo*; $SUDO_USER is never used. For a schedule, it is its creator. It is null if a timer started the unit,
	or if root used *systemctl --no-block*. If several units share a job, the journal lists all of them.

# THE JOB LIST

*list* prints an array with *job*, *kind*, *nodes*[], *state*, *text*, *queued_usec*, *ended_usec*, *position*, *host*, *cause*?
and *partial*?. *recover --all* prints an array of jobs, *cancel* the ID as *job*, and *watch* null if no job is running.

# PLANS

*nodes*[], *cluster*, *refused*, *cause*, *problem*?, *next*[]
	The request, the CLUSTER STATUS, and any refusal.

*hazards*[], *remarks*[], *hazard_commands*[]?, *cuts_off*?
	The warnings and notes, those that need no action, the commands in them, and the one about processes that a renewal may
	cut off.

*pending_changes*[]?
	Each has *setting*, and *node*, *from* and *to*, which may be null. *membership* is true if the change only
	adds or removes an etcd node.

*installs*?, *lost_roles*[]?, *without_etcd*[]?
	The installer's Deephaven version, the roles that a replacement deletes, and the nodes that lack only etcd.

*seconds*, *outage_seconds*, *members_after*, *steps*[]
	Unless the job would be refused: the duration without the installer, an upper bound for the write pause, and the steps.
	Each has *index*, *step*, *title*, *node*, *hosts*[], *seconds*, *outage_seconds*, *restarts*[], *why*, its *rollback*, and
	the booleans *changes*, *skipped*, *point_of_no_return* and *perhaps*, which means that *why* is a condition of the restarts.
	With *runs_installer*?, the duration is unknown and Deephaven may be down.

# CLUSTER STATUS

*cluster_id*, *leader*, *voters*, *healthy_voters*, *working_voters*, *quorum*, *fault_tolerance*, *lost*
	A working voter responds and has a leader. *lost* says whether the quorum is lost.

*list*, *list_error*, *login_refused*, *config_error*?
	The source of the member list, which is "quorum", "one member" or "none", and why there is no better one.

*alarms*, *alarms_explained*, *foreign_endpoints*[]
	The active alarms, and the endpoints at which another cluster responds.

*members*[]
	*id*, *name*, *address*, *peer_url*, *endpoint*, *role*, *health*, *answers* and *error*. The role is "leader", "follower",
	"learner", "voter" or "?". The health is "healthy", "lagging", "alarm", "no leader", "no answer", "not started", "other
	member", or "not checked" if its certificate cannot be verified while its host is unreachable. A member that answers also has *version*, *db_size*, *db_size_in_use*, *raft_term*, *raft_index*,
	*raft_applied_index*, *raft_lag*, *leader* and *certificate_expires_usec*.

*clients_behind*[]?
	For each *host*, the *processes*[] that have *unknown_members*[], with a *text* and the *command* that restarts them.

# FINDINGS

*doctor* prints an array of findings, or with *--fix* the job if there was anything to fix.

*id*, *severity*, *host*, *subject*?, *cause*, *evidence*, *fixable*
	See *dhetcd-doctor*(1). *subject* distinguishes findings with the same ID on one host.

*command*, *where*, *only_checks*?, *next*[], *next_steps*[]?, *give_up_steps*[]?
	The fix, which may end with a shell comment, its host, and whether it only checks again. It joins the first steps that need no decision.

# HISTORY ENTRIES

*entry*, *job*, *kind*, *nodes*[], *usec*, *host*, *requested_by*, *taken_over*, *taken_over_by*?, *ended_job*
	*kind* may also be "rollback" or "adoption". *ended_job* is the stuck job that this one superseded.

*outcome*, *installer_unknown*?, *unfinished*
	"succeeded", "failed", "rolled-back", or "decided" for a job that passed its point of no return but never finished;
	whether the result of the last installer run is unknown here; and the work that remains for a later job.

*repeats*?, *repeated_by*?
	The other job of a request that was interrupted. Only the job's host has *repeated_by*, and *outcome* then includes
	the result of that second job.

*etcd_cluster_id*, *members*[], *left*[], *missed*[]
	The cluster after the job, the hosts that left it, and those that had missed a job.

# BACKUPS

Unknown values are omitted.

*job*, *kind*, *reason*, *made_by*, *usec*, *cluster_id*, *revision*, *keys*, *bytes*, *sha256*
	See *dhetcd-backup*(1). *cluster_id* is the configuration ID.

*path*, *host*, *copies*[]
	The path of the data on that host, and all hosts that have an undamaged copy.

*verified*, *damaged*, *ready*, *held*, *fell_from*, *state*
	*ready* means that a restore has nothing to repair. *fell_from* is a recent backup with twice as many keys. *state*, which
	only the command adds, is "unverified", "verified", "verified,held", "verified,keys-fell" or "damaged".

# SCHEDULES

Without nodes, *schedule* prints an array with these fields:

*nodes*[], *options*, *on*, *until*, *uid*, *requested_by*, *made_usec*?, *since_usec*, *next_usec*
	*since_usec* is *made_usec*, or else the time of the file. *next_usec* is 0 if there is no next run.

*last*?
	The most recent run: *date_usec*, *job* and *missed*.

*timer*?, *persistent*?
	The unit of a manually configured timer, and whether it has *Persistent=true*.

*unreadable*?, *calendar*?
	Why the schedule cannot be run, and the time of its timer.

*fault*?, *waits_for*[]?
	Why the timer will not fire as expected: "no-time", "stopped", "not-armed", "expired", "random-delay", "overridden",
	"blocked" by a schedule, or "waiting" for the listed units.

For a new schedule, it prints the first *node*, *on*, the upcoming *dates_usec*[], the length of the window as *window_usec*, and
the last *rehearsal* with *job*, *state*, *partial* and *ended_usec*. *changed* is false if the same schedule existed
already. If the job would be refused, it prints the plan.
*unschedule* prints the *node*.

# OTHER VERBS

*report*
	*job*, *changes*, the versions on this host as *system*, and the journal as *lines*[]. *gaps*[] are the write pauses, with
	*host*, *from_usec* and *until_usec*. *tolerance*[] has these times with *voters* and *tolerance*.

*config*
	An array with *section*, *key*, *value* and *source*, which is null for a default.

*trust*
	*host*, *changed*, and *keys*[] with *type* and *fingerprint*; an array of these for several hosts. With *--list*, an array
	with *host*, *type*, *fingerprint*, *file*, and *is*, which is "key", "authority" or "revoked".

*cnf check*
	An array with *line*, *text*, and *is*, which is "error" or "warning".

*cnf show*
	*path*, *generated*, *host_key*, *findings*[], and *nodes*[] with *n*, *name*, *host*, *route*, *etcd*, *roles*, *addresses*[]
	and *unresolved*.

*cnf add*, *cnf remove*
	*path*, *changed*, *diff*?, and the path of the *backup*.

# EXAMPLES

```
dhetcd cluster --json=short | jq .fault_tolerance
dhetcd plan --json=short 10.128.1.150 10.128.1.151 |
    jq -r '.problem.reasons[]?.text'
```

# SEE ALSO

*dhetcd*(1), *org.dhetcd1*(5), *jq*(1)
