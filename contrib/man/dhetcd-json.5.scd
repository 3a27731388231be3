dhetcd-json(5)

# NAME

dhetcd-json - the JSON output of dhetcd

# SYNOPSIS

*dhetcd* *--json=*_pretty_|_short_ _VERB_ [_ARGUMENT_...]

# DESCRIPTION

With *--json=*, *dhetcd*(1) prints one JSON value to standard output. Error messages still go to standard
error. If a verb fails without producing its normal result, it prints an error object instead; see ERRORS.
After an invalid option, standard output is empty. The methods of *org.dhetcd1*(5) return the same objects.

Fields whose names end in "usec" are times in microseconds since the Unix epoch, unless stated otherwise.
Hosts and nodes are IP addresses. A field marked _optional_ is absent if it does not apply, and an optional
boolean is absent instead of false. Message texts are meant for people, so programs should test IDs and states
instead.

# OUTPUT OF EACH VERB

Any verb that runs a job
	The job after it has finished; see JOBS. With *--no-block*, an object with only the job ID, as *job*.

*watch*
	The job after it has finished, or null if no job is running.

*show*
	The job, with the additional field *changes*; see CHANGED FILES.

*list*
	An array of jobs in short form; see THE JOB LIST.

*cancel*
	An object with the job ID, as *job*.

*recover --all*
	An array of jobs.

*plan*, *check*
	The plan, even if the job would be refused; see PLANS.

*cluster*
	The members and their health; see CLUSTER STATUS.

*doctor*
	An array of findings; see FINDINGS. With *--fix*, the repair job is printed instead, if there was
	anything to fix.

*history*
	An array of changes, oldest first; see HISTORY ENTRIES.

*backup --list*
	An array of backups; see BACKUPS.

*schedule*
	Without nodes, an array of schedules. With nodes, a description of the new schedule, or the plan if
	the job would be refused. See SCHEDULES.

*unschedule*
	An object with the address of the node, as *node*.

*report*
	The data behind the HTML report; see REPORTS.

*config*
	An array of settings; see SETTINGS.

*trust*
	The trusted keys; see HOST KEYS.

*cnf*
	The contents of the file, or the result of the edit; see CLUSTER.CNF.

# ERRORS

*error* (string)
	The complete error message.

*next* (array)
	The suggested commands; see NEXT COMMANDS.

*problem* (object)
	The same error, divided into its parts; see PROBLEMS.

# PROBLEMS

A problem object keeps the causes of an error, the evidence and the advice separate. It is the field *problem*
of a job, a refused plan or an error object. The fields *text* and *next* are derived from *reasons*
and *hints*.

*reasons* (array)
	One object for each cause:

	*text* (string)
		What went wrong, without advice.

	*host* (string or null)
		The host on which it happened, if the cause concerns one host.

*hints* (array)
	One object for each piece of advice:

	*text* (string)
		What to do.

	*command* (string, optional)
		The command to run.

	*host* (string, optional)
		The host on which to run the command. Without a command, the host that gave the hint.

	*comment* (string, optional)
		A shell comment that is printed after the command.

*evidence* (array)
	Output quoted from other programs:

	*source* (string)
		The program that produced the output.

	*host* (string)
		The host on which it ran.

	*lines* (array of strings)
		Up to 8 lines of output.

	*restricted* (boolean)
		True for the output of a Deephaven script, which may contain secrets. Such evidence is
		returned only to root, and to callers who have *org.dhetcd1.inspect* without entering a
		password.

*host* (string or null)
	The host on which the problem occurred.

*text* (string)
	The causes and hints, combined into one message.

*next* (array)
	The hints that have a command; see NEXT COMMANDS. Hints without a command are not included.

# NEXT COMMANDS

Jobs, plans, findings, errors and problems have an array *next* with the commands that dhetcd suggests. After
a refused rollback, the commands of a job refer to that refusal.

The commands always come from dhetcd itself, never from quoted output. However, they are often alternatives,
and some of them discard data. Show them to a person, and let a program run only commands that it recognizes.

*command* (string)
	A command line for a root shell. It never includes *--yes*. A word in capitals, such as NEW, is a
	placeholder.

*host* (string or null)
	The host on which to run the command. Null means the host that returned the JSON.

*text* (string)
	What the command is for, or when to use it.

# JOBS

A job object has the fields in this section and those under THE SUMMARY OF A JOB. For a job of another host,
it has only the fields that this host knows.

## The request

*job* (string)
	The job ID.

*kind* (string)
	The type of job. This is the name of a verb, "repair" for *doctor --fix*, or "verify-backup". An
	addition that includes the installer has the kind "grow", and such a replacement "replace-install".

*nodes* (array of strings)
	The nodes that the job applies to.

*options* (object)
	The options of the job. See JOB OPTIONS in *org.dhetcd1*(5).

*host* (string, optional)
	The job's host, if it is not this one.

*uid* (number)
	The user ID of the calling process. For a unit, this is root.

*user* (string)
	The name of that user.

*requested_by* (object)
	Who requested the job; see REQUESTERS.

*taken_over_by* (object, optional)
	Who requested the takeover, if there was one; see REQUESTERS.

*taken_over_from* (string, optional)
	The original host of a job that this host has taken over.

*queued_usec* (number)
	When the job was requested.

*unit* (string)
	The transient unit in which the job runs.

*units* (array of strings, optional)
	The units whose journals show the job.

## State

*state* (string)
	The current state. See JOB STATES in *dhetcd*(1). A job of another host is "locked" while it holds the
	lock on this host, and "unknown" if this host does not know its result. A job whose record is damaged
	or was written by a newer release is "unreadable".

*text* (string)
	What the job is doing, or its result.

*ended_usec* (number)
	When the job finished, or 0 if it has not.

*position* (number)
	The position in the queue, starting at 1. It is 0 if the job is not waiting.

*reason* (string or null)
	The cause of a failure or refusal, as recorded in the job log.

*unreadable* (string, optional)
	Why one of the job's records cannot be read.

*text_prefix* (string, optional)
	The warning about Deephaven or etcd that was put before the result in *text*, with its separator.

*cancel* (boolean)
	Whether cancellation was requested.

*spare_installer* (boolean, optional)
	The job uses the installer, and the cancel request neither terminates it nor skips a run that
	Deephaven is waiting for. The request came from *systemctl stop*, or from a first *dhetcd cancel* while
	no installer was running.

*recover* (boolean)
	Whether a retry of the stuck job is pending.

*without* (string, optional)
	The host that the recovery was told to leave out.

## Rollback requests

After *dhetcd rollback*, the fields *state*, *text* and *ended_usec* describe the rollback. If the rollback
was refused, they are unchanged, *reason* gives the cause, and no notification is sent.

*revert* (boolean)
	Whether a rollback of the completed job was requested.

*why_revert* (string, optional)
	A description of that request.

*own_end* (object, optional)
	The *state*, *text* and *ended_usec* that the job had before a rollback was requested.

*rollbacks* (array, optional)
	The last 20 rollback requests, oldest first:

	*requested_by* (object)
		Who requested the rollback; see REQUESTERS.

	*force* (boolean)
		Whether *--force* was given.

	*queued_usec* (number)
		When it was requested.

	*ended_usec* (number)
		When it finished.

	*state* (string)
		Its final state.

	*text* (string)
		Its result as a message.

## Steps and hosts

In these objects, a value is null if it is unknown or the event has not happened.

*steps* (array)
	The steps that have started:

	*step* (string)
		The step name; see *dhetcd-steps*(7).

	*state* (string)
		"running", "done", "skipped", "failed", "undoing" or "undone". Backups and installer runs are
		never undone.

	*started_usec* (number)
		When the step had passed its checks and began its work. The journal entry for the start of the
		step is written before the checks, which can take a while if they wait for the cluster.

	*ended_usec* (number)
		When the step finished.

	*undo_usec* (number)
		When its rollback started.

	*undone_usec* (number)
		When its rollback finished.

	*why* (string)
		Why the step failed or was skipped.

	*hosts* (object)
		Maps each host that the step changes to the SHA-256 hash of its files before the step.

*hosts* (array)
	The hosts that take part in the job:

	*address* (string)
		The address of the host.

	*hostname* (string)
		Its host name.

	*name* (string)
		Its etcd member name.

	*before* (boolean)
		Whether it was a member before the job.

	*after* (boolean)
		Whether it is a member after the job.

*cluster_id* (string or null)
	The Deephaven configuration ID, which is the directory that _/etc/etcd/dh/latest_ points to. This is
	not the etcd cluster ID.

*voters* (array or null)
	The number of voters after each change to the member list:

	*usec* (number)
		The time of the change.

	*voters* (number)
		The number of voters.

	*dead* (number)
		How many of them the job considered lost.

*restarts* (array or null)
	Each restart of a voter:

	*host* (string)
		The restarted member.

	*step* (string)
		The step that restarted it.

	*from_usec* (number)
		When the restart began.

	*until_usec* (number)
		When the member had rejoined, or null if that was not observed.

	*voters* (number)
		The number of voters at the time.

	*outage* (boolean)
		Whether the quorum needed this member, so that writes paused.

## Backups and snapshots

*backup* (object or null)
	The backup that the job made. It has the fields *path*, *bytes*, *revision*, *sha256* and *usec*; see
	BACKUPS.

*first_backup* (string, optional)
	The ID of the backup taken before the installer ran.

*snapshots* (object, optional)
	Present as long as this host has configuration snapshots of the job:

	*directory* (string)
		The snapshot directory, which is the same on each host.

	*hosts* (array of strings, optional)
		The hosts that took snapshots.

	*first* (string)
		The path of the first snapshot on this host.

	*package* (string, optional)
		The path of the original configuration package in that snapshot.

# THE SUMMARY OF A JOB

## The result

*headline* (string)
	The result in one short line, as used in the mail subject.

*warning* (string, optional)
	The warning about Deephaven or etcd that the headline starts with.

*cause* (string, optional)
	Why the job did not succeed, in one line and without advice.

*causes* (array of strings, optional)
	The same information, with one element per cause.

*consequence* (string or null)
	What the job state means for the cluster.

*failed_step* (string or null)
	The step that failed.

*problem* (object, optional)
	The most recent result, divided into its parts; see PROBLEMS. Use *state*, not the presence of this
	field, to detect a failure.

*next* (array)
	The suggested commands; see NEXT COMMANDS.

*partial* (boolean, optional)
	The job is a rehearsal that skipped steps for some or all nodes.

*preview* (object, optional)
	The plan of a rescue that was started without *--yes-i-lose-quorum*, and found nothing to prevent it.
	Such a job has the state "refused", but no *failed_step* or *causes*. The arrays *found*, *actions*
	and *losses* contain sentences.

*untested* (array of strings, optional)
	What a rehearsal could not test, with the reason.

*estimate* (object, optional)
	What a successful rehearsal expects of the addition.

*estimate.usec* (integer)
	The duration, without the installer.

*estimate.pause_usec* (integer)
	The longest expected pause of writes.

*estimate.restarts* (integer)
	The number of etcd restarts.

*estimate.installer_runs* (integer)
	How often the installer would run: 0, 1 or 2.

*estimate.started* (array of strings)
	The new nodes on which the rehearsal started etcd.

*tolerance* (object, optional)
	What the step *verify* measured after a successful change of members. *grow* measures it again after
	the last installer run. It is absent after a rollback, and if etcd was not healthy after the installer.

*tolerance.voters* (integer)
	The number of voting members.

*tolerance.failures* (integer)
	How many members can fail without a loss of quorum.

*tolerance.problems* (array of strings, optional)
	The checks of the members and their clients that failed after the last installer run.

*tolerance.not_checked* (string, optional)
	Why those checks could not be made. The numbers are then from before that run.

*client_servers* (array, optional)
	The latest result for each server that is only an etcd client. An entry that has only *host* passed
	the test. See SERVERS THAT ARE ONLY CLIENTS in *dhetcd-site*(7).

	*host* (string)
		The address of the server, or its name if that does not resolve.

	*unreachable* (array of strings, optional)
		The etcd endpoints to which the server cannot connect, as "ADDRESS:PORT".

	*unlisted* (array of strings, optional)
		The members that a client directory on the server does not list after the installer.

	*directories* (array of strings, optional)
		The names of those client directories, up to ten.

	*not_checked* (string, optional)
		Why the server was not tested, or why the test has no result. It is also set if the connections were
		tested, but the endpoints in the client directories could not be checked.

*already_members* (array of strings, optional)
	The requested nodes that were already members.

*account* (array)
	The lines of the human-readable summary, without the next steps:

	*label* (string or null)
		The label of the line. Null means that it continues the previous line.

	*text* (string)
		The text of the line.

	*command* (string, optional)
		The part of the text that is a command.

	*detail* (boolean, optional)
		The line is omitted by *dhetcd show --brief*.

*next_steps* (array)
	What the operator should do, in order; see *dhetcd-next-steps*(7). It is empty while the job
	is running.

	*id* (string)
		The ID of the step.

	*text* (string)
		A description of the step, including any condition.

	*command* (string or null)
		The command that performs it. It never includes *--yes*.

	*host* (string, optional)
		The host on which to run the command, if the step applies to one particular host.

	*hints* (array, optional)
		For the steps "fix-cause" and "decide", the hints that *text* lists; see PROBLEMS.

*give_up_steps* (array)
	The steps that give the addition up instead of completing it, in the same format. It is empty if
	there is nothing to give up, or if that is not possible.

*remains* (array)
	What the job left behind, in the same format as *next_steps*. The IDs are:

	- "data": a data directory that was moved aside
	- "file": a file that someone else changed, and that was therefore not rolled back
	- "displaced": a saved copy of a file that changed while a script ran, and was rolled back
	- "host": a host that the job continued without
	- "secrets": the keys, passwords and backups on a member that was removed

## The installer

*cnf_edited* (boolean, optional)
	The job edited the installer's _cluster.cnf_.

*cnf_restored* (boolean, optional)
	The rollback reverted that edit.

*installer_ran* (boolean, optional)
	The job started _master_install.sh_. Changes made by the installer are not listed in *changes*.

*older_installer* (boolean, optional)
	The installer was older than the installed Deephaven version.

*installer_overdue* (boolean, optional)
	The installer is still running after the maintenance window. The field *deephaven* then shows what was
	down when the window closed.

*installer_outages* (array, optional)
	The installer runs that an outage has ended. A repetition that fails too is not listed.

	*step* (string)
		"install" for the first run, and "install-again" for the last.

	*evidence* (string)
		What showed the outage.

	*not_repeated* (string, optional)
		Why the run was not repeated. It is absent if the run was repeated.

*unfinished_installation* (object, optional)
	Present if the installer has not run to completion. The commands are taken from *next_steps* and
	*give_up_steps*; if those continue on another host, the commands end before that.

	*text* (string)
		A description of the situation.

	*finish* (string)
		The command that finishes the installation. It starts with any necessary correction of
		_cluster.cnf_, may run *add* and *install* instead of *grow*, and does not add a host that a rescue
		or restore has left out.

	*give_up* (string, optional)
		The command that drops the new nodes instead. It is absent after a rescue or restore has left a host
		out, and if it would have to run on a different host than *finish*.

	*host* (string, optional)
		The host on which to run these commands, if it is not this one.

## The state of Deephaven and etcd

*deephaven* (object, optional)
	The state of the Deephaven services, if the job queried monit; see *dhetcd-install*(1). The arrays
	contain service objects, which are described below.

	*state* (string)
		"as-before", "stopped" or "unknown".

	*extent* (string, optional)
		"all" if the configuration server is stopped, so that Deephaven is down. "part" if Deephaven is
		running, and only one host, one service, or hosts that do not answer are in question. It is absent
		if nothing is in question, or if neither value fits.

	*running* (number)
		How many of the processes that ran before the job are running now.

	*recovered* (number, optional)
		How many processes were down before the job and are running now.

	*missing* (array)
		The processes that ran before the job and are not running now.

	*down* (array, optional)
		All services that are expected to run but are not OK, whether or not they ran before.

	*started* (array)
		The processes that the job started.

	*not_started* (string, optional)
		Why the job left a process stopped.

	*outdated* (array)
		The processes that started before their client files were last changed.

	*outdated_known* (boolean)
		Whether that could be determined for all processes.

	*needs_restart* (array, optional)
		The Deephaven processes that cannot rely on etcd after this job until they are restarted. See
		RUNNING PROCESSES in *dhetcd*(1).

	*unchecked* (array)
		The hosts whose services could not be checked.

	*unasked* (array, optional)
		The hosts on which the installer may have stopped Deephaven without the job being able to see
		it.

	*configuration_server_down* (boolean, optional)
		True if monit lists a configuration server, and reports none as running. A server that monit does
		not monitor may still be running.

	*downtime.from_usec* (number, optional)
		The start of the period in which Deephaven may have been down.

	*downtime.until_usec* (number, optional)
		The end of that period. It equals the start if the installer stopped nothing, and is absent if
		a service was still down when the job finished.

	*downtime.resumed_usec* (number, optional)
		When Deephaven was running again, apart from one host, one service, or hosts that did not
		answer. It is present if *extent* is "part", or was while the job was waiting for a host.

	*upgrade.from* (string, optional)
		The previous Deephaven version. The object *upgrade* is present only if the installer changed
		the version.

	*upgrade.to* (string, optional)
		The new version.

	*upgrade.hosts* (array of strings, optional)
		The hosts on which the version changed.

*etcd_trouble* (object, optional)
	Present if etcd was not healthy after a rollback or an installer run:

	*state* (string)
		"down", "degraded" or "unknown".

	*members* (array)
		The members that are down, as service objects.

## Service objects

*host* (string)
	The host of the service.

*name* (string, optional)
	The service name. It is absent if the object describes the whole host.

*status* (string, optional)
	The status that monit reports, or why it is unknown.

*condition* (string, optional)
	In *down*, one of "stopped", "starting", "unknown", "failing" (a monit test fails) and "as-before"
	(the service was no better before the job). In *needs_restart*, the reason: "new-ca", "restore",
	"rescue", "abandon" or "no-member".

*command* (string, optional)
	The command that starts or inspects the service on its host.

*account* (string, optional)
	The user who runs *dh_monit* on that host.

*unknown* (boolean, optional)
	monit did not respond, so the service may be running.

*other_type* (boolean, optional)
	The monit service is not a process, but for example a port or file check.

# REQUESTERS

The fields *requested_by* and *taken_over_by* record who made a request, for auditing. If several units share
a job, the record identifies the first, and the journal lists all of them.

*unit* (string or null)
	The systemd unit that made the request.

*reason* (string)
	The text of *--reason=*, if it was given.

*user* (string or null)
	The person behind the request. $SUDO_USER is never used, because it can be forged.

	For a command, this is the owner of the login session, even under *sudo*. If there is no session, it
	is the audit login ID of a root caller, and otherwise the caller. For a schedule, it is the person who
	created the schedule.

	For a unit, it is the operator whom _60-dhetcd.rules_ allowed to start the unit within the last 30
	seconds, or the login user of a root *systemctl* that is waiting for the unit. It is null if a timer
	started the unit, or if root used *systemctl --no-block*.

# THE JOB LIST

Each element has a subset of the fields described under
JOBS: *job*, *kind*, *nodes*, *state*, *text*, *queued_usec*, *ended_usec*, *position* and *host*.
Here, *host* is null for jobs of this host. The summary fields *cause* and *partial* are included where they
apply.

# CHANGED FILES

The field *changes* is null if you are not allowed to see it. Otherwise it maps each host address to an array
of the changes that a successful job made there:

*what* (string)
	The type of change, such as "new", "removed", "content", "owner" or "mode".

*paths* (array of strings)
	The affected files.

*diff* (string or null)
	The changed lines, without secrets.

# PLANS

*nodes* (array of strings)
	The nodes that the job would apply to.

*cluster* (object or null)
	The current cluster; see CLUSTER STATUS.

*refused* (boolean)
	Whether the job would be refused.

*cause* (string or null)
	The message of the refusal.

*problem* (object, optional)
	The refusal, divided into its parts; see PROBLEMS.

*next* (array)
	The suggested commands; see NEXT COMMANDS.

*hazards* (array of strings)
	The warnings and notes about the job.

*hazard_commands* (array of strings, optional)
	The commands that appear in *hazards*.

*remarks* (array of strings)
	The subset of *hazards* that requires no action.

*installs* (string, optional)
	The Deephaven version of the installer.

*cuts_off* (string, optional)
	The item of *hazards* that names the running processes which a renewal may cut off from etcd.

*lost_roles* (array of strings, optional)
	The roles in _cluster.cnf_ that the site loses because a replacement deletes the old host from that file.

*without_etcd* (array of strings, optional)
	The nodes that are missing etcd or the etcd user, if there is no other reason to refuse the job.

## Estimates and steps

These fields are present only if the job would not be refused.

*seconds* (number)
	The estimated duration, not counting the installer.

*outage_seconds* (number)
	An upper bound for the time during which etcd accepts no writes.

*members_after* (number)
	The number of members after the job.

*steps* (array)
	The planned steps:

	*index* (number)
		The position of the step, starting at 1.

	*step* (string)
		The step name.

	*title* (string)
		A short description.

	*node* (string or null)
		The node that the step is for. Null means the whole job.

	*hosts* (array of strings)
		The hosts involved.

	*changes* (boolean)
		Whether the step changes anything.

	*skipped* (boolean)
		Whether the step will be skipped.

	*restarts* (array of strings)
		The members that it restarts.

	*perhaps* (boolean)
		True if the restarts happen only under the condition given in *why*.

	*why* (string or null)
		An explanatory note.

	*seconds* (number)
		The estimated duration of the step.

	*outage_seconds* (number)
		An upper bound for its write pause.

	*rollback* (string or null)
		How the step is rolled back. Null means that it is not undone.

	*point_of_no_return* (boolean)
		Whether this step is the point of no return.

# CLUSTER STATUS

*cluster_id* (string or null)
	The etcd cluster ID, in hexadecimal.

*leader* (string or null)
	The member ID of the leader.

*voters* (number)
	The number of voting members.

*healthy_voters* (number)
	How many voters are healthy.

*working_voters* (number)
	How many voters respond and have a leader, even if they are lagging or have an alarm.

*quorum* (number)
	How many voters are needed for a quorum.

*fault_tolerance* (number)
	How many more voters can fail without losing the quorum. Only voters that are connected to each other
	count.

*lost* (boolean)
	Whether the quorum is lost.

*login_refused* (boolean)
	Whether etcd rejected the login of the root client.

*config_error* (string)
	Why the _config.yaml_ of this host cannot be read. It is absent if the file is usable or does not exist.

*alarms* (string or null)
	The active etcd alarms.

*alarms_explained* (string or null)
	An explanation of those alarms.

*list* (string)
	Where the member list came from: "quorum", "one member", or "none" if etcd provided no list.

*list_error* (string or null)
	The error from reading the member list.

*foreign_endpoints* (array of strings)
	The endpoints at which a different cluster responds.

*members* (array)
	One member object for each member, as described below.

*clients_behind* (array, optional)
	The hosts with processes that started before some members were added:

	*host* (string)
		The address of the host.

	*processes* (array of strings)
		The affected processes.

	*unknown_members* (array of strings)
		The members that they do not know.

	*text* (string)
		The same information as a message.

	*command* (string)
		The command that restarts the processes.

## Member objects

*id* (string or null)
	The member ID, in hexadecimal.

*name* (string or null)
	The member name.

*address* (string or null)
	The address of its host.

*peer_url* (string or null)
	Its peer URL.

*endpoint* (string or null)
	Its client URL.

*role* (string)
	"leader", "follower" or "learner". A voter that does not respond is shown as "voter", and an unknown
	role as "?".

*health* (string)
	One of these values:

	- "healthy"
	- "lagging": the member is more than 1000 log entries behind
	- "alarm": the member has an alarm
	- "no leader": the member is running, but has no leader
	- "no answer": the member does not respond
	- "not started": the member was added, but has never run
	- "other member": a different member responds at its address

*answers* (boolean)
	Whether the member responds.

*error* (string or null)
	Why it does not respond, or the errors that it reports.

The remaining fields are present only if the member responds.

*version* (string)
	The etcd version.

*db_size* (number)
	The database size in bytes.

*db_size_in_use* (number)
	How many of those bytes are in use.

*raft_term* (number)
	The current raft term.

*raft_index* (number)
	The current raft index.

*raft_applied_index* (number)
	The index of the last log entry that the member has applied.

*raft_lag* (number)
	How many log entries the member is behind.

*leader* (string or null)
	The ID of the leader, according to this member.

*certificate_expires_usec* (number or null)
	When its server certificate expires.

# FINDINGS

*id* (string)
	The finding ID, as listed in *dhetcd-doctor*(1).

*severity* (string)
	"error", "warning" or "note".

*host* (string or null)
	The affected host. Null means the whole cluster.

*subject* (string, optional)
	Distinguishes findings with the same ID on one host, for example by client directory.

*cause* (string)
	A general description of the problem.

*evidence* (string)
	What the check observed.

*command* (string or null)
	The command that fixes the problem. It can end with a shell comment; *next* contains it without the comment.

*where* (string or null)
	The host on which to run that command. Null means this host.

*fixable* (boolean)
	Whether *dhetcd doctor --fix* can repair the problem.

*next* (array)
	The suggested commands; see NEXT COMMANDS.

*next_steps*, *give_up_steps* (arrays, optional)
	The steps for a finding about _cluster.cnf_ or an unfinished installation, in the same format as those
	of a job. *command* joins the first steps, up to one that needs a decision or runs on another host.

# HISTORY ENTRIES

*entry* (string)
	The entry ID; see *dhetcd-history*(7).

*job* (string)
	The job ID.

*kind* (string)
	The kind of job, "rollback", or "adoption" for a change made without dhetcd.

*nodes* (array of strings)
	The nodes that the job applied to.

*usec* (number)
	The time of the entry.

*host* (string)
	The job's host. After a takeover, this is the host that took over.

*requested_by* (object)
	Who requested the job; see REQUESTERS.

*outcome* (string)
	"succeeded", "failed" or "rolled-back". It is "decided" if the job passed its point of no return but
	never finished.

*installer_unknown* (boolean, optional)
	A "grow" or "replace-install" job added its nodes, but this host has no record of how the last installer
	run finished.

*taken_over* (boolean)
	Whether another host took over the job.

*taken_over_by* (object, optional)
	Who requested the takeover.

*ended_job* (string or null)
	The stuck job that this job superseded.

*etcd_cluster_id* (string or null)
	The etcd cluster ID after the job.

*members* (array of strings)
	The members after the job.

*left* (array of strings)
	The hosts that left the cluster.

*missed* (array of strings)
	The hosts that had missed a job.

*unfinished* (string or null)
	The work that remains for a later job, such as the second phase of a renewal.

# BACKUPS

Unknown values are omitted, except where null is mentioned.

*job* (string)
	The backup ID.

*kind* (string)
	The kind of job that made the backup.

*reason* (string)
	Why it was made. See REASONS AND RETENTION in *dhetcd-backup*(1).

*made_by* (string)
	The host that made it.

*usec* (number)
	When the data was read, by the clock of that host.

*cluster_id* (string)
	The Deephaven configuration ID.

*revision* (number)
	The etcd revision. The backup may also contain later writes.

*keys* (number or null)
	The number of keys.

*bytes* (number)
	The size of the data.

*sha256* (string)
	The SHA-256 hash of the data.

*path* (string)
	The path of _etcd.snapshot_.

*host* (string)
	The host that *path* refers to.

*copies* (array of strings)
	The hosts that have the backup, not counting copies known to be damaged.

*state* (string or null)
	"unverified", "verified", "verified,held", "verified,keys-fell" or "damaged". This field is added by
	the command, and is not returned over D-Bus.

*verified* (boolean)
	Whether the backup has passed verification.

*damaged* (boolean)
	Whether a verification or the nightly check found it to be damaged.

*ready* (boolean)
	Whether verification found nothing that a restore would have to repair.

*held* (boolean)
	Whether the backup is kept indefinitely, because the number of keys dropped after it.

*fell_from* (string)
	The ID of a nightly backup from the preceding week that has at least twice as many keys.

# SCHEDULES

## The list of schedules

*nodes* (array of strings)
	The nodes to add. The timer is named after the first.

*options* (object)
	The options of the job.

*on* (string)
	The calendar expression.

*until* (string)
	The end of the maintenance window, or an empty string.

*uid* (number)
	The user ID of the process that created the schedule.

*requested_by* (object)
	Who created the schedule; see REQUESTERS.

*made_usec* (number, optional)
	When the schedule was created, if that was recorded.

*since_usec* (number)
	The same as *made_usec* if that is known, and otherwise when the schedule file was written.

*next_usec* (number)
	The time of the next run. It is 0 if there is none, or it is unknown.

*last* (object, optional)
	The most recent scheduled time for which a job exists:

	*date_usec* (number)
		The scheduled time.

	*job* (string)
		The job ID.

	*missed* (boolean)
		Whether the run was missed.

*timer* (string, optional)
	The unit name, if this entry is a manually configured timer.

*unreadable* (string, optional)
	Why the stored schedule cannot be run.

*calendar* (string, optional)
	With *unreadable*, the *OnCalendar=* value of the timer.

*fault* (string, optional)
	Why the timer will not fire as expected:

	- "no-time": it has no valid *OnCalendar=*
	- "stopped": it is stopped or masked
	- "not-armed": it has elapsed, and must be restarted to use its new time
	- "expired": its time is in the past
	- "random-delay": *RandomizedDelaySec=* separates it from other timers
	- "overridden": a drop-in changes the scheduled time
	- "blocked": it starts no job, because its node is part of a schedule
	- "waiting": systemd delays its start until other units have started

*waits_for* (array of strings, optional)
	With the fault "waiting", up to five of those units, such as "time-sync.target".

*persistent* (boolean, optional)
	The timer was configured with *systemctl*, and has *Persistent=true*.

## A new schedule

*node* (string)
	The first node.

*on* (string)
	The calendar expression.

*dates_usec* (array of numbers)
	The upcoming scheduled times.

*window_usec* (number)
	The length of the maintenance window in microseconds, or 0 without *--until=*.

*rehearsal* (object or null)
	The last rehearsal of these nodes, with the job fields *job*, *state*, *partial* and *ended_usec*. The
	state is "unknown" if another host ran the rehearsal.

# REPORTS

*job* (object)
	The job; see JOBS.

*changes* (object)
	The files that it changed; see CHANGED FILES.

*system* (string)
	The current versions of the distribution, the kernel, systemd and Deephaven on this host.

*lines* (array)
	The journal entries of the job.

*gaps* (array)
	The periods in which etcd may have accepted no writes:

	*host* (string or null)
		The member that was restarted.

	*from_usec* (number)
		The start of the period.

	*until_usec* (number)
		The end of the period.

*tolerance* (array)
	The fault tolerance over time. Only members that the job restarted or found dead count as down.

	*from_usec* (number)
		The start of the period.

	*until_usec* (number)
		The end of the period.

	*voters* (number)
		The number of voters.

	*tolerance* (number)
		How many more voters could have failed. It is negative if there was no quorum.

# SETTINGS

*section* (string)
	The section in *dhetcd.conf*(5).

*key* (string)
	The name of the setting.

*value* (string)
	The effective value.

*source* (string or null)
	The file and line that set the value. Null means that it is the default.

# HOST KEYS

For one host, *dhetcd trust* prints this object. For several hosts, it prints an array of them.

*host* (string)
	The host.

*changed* (boolean)
	Whether the stored keys were changed.

*keys* (array)
	The trusted keys, each with *type* and *fingerprint* as described below.

With *--list*, it prints an array with one object for each key:

*host* (string)
	The host field of the _known_hosts_ line.

*type* (string)
	The ssh key type.

*fingerprint* (string)
	The SHA-256 fingerprint of the key.

*is* (string)
	"key" for a host key, "authority" for a certificate authority, or "revoked".

*file* (string)
	The file that contains the key.

# CLUSTER.CNF

## cnf show

*path* (string)
	The file that was read.

*generated* (boolean)
	Whether it has a generated section.

*host_key* (string or null)
	The node key that identifies the host.

*findings* (array)
	The problems in the file, as printed by *cnf check*.

*nodes* (array)
	The nodes in the file:

	*n* (number)
		The node number.

	*name* (string or null)
		The node name.

	*host* (string or null)
		Its host name.

	*route* (string or null)
		Its _INSTALLER_ROUTE_.

	*etcd* (boolean)
		Whether it is an etcd node.

	*roles* (object)
		Maps each role that the file sets to true or false.

	*addresses* (array of strings)
		The addresses that the node resolves to.

	*unresolved* (string or null)
		Why the node has no address.

## cnf check

The output is an array with one object for each problem.

*is* (string)
	"error" or "warning".

*line* (number)
	The line number.

*text* (string)
	A description of the problem.

## cnf add and cnf remove

*path* (string)
	The file that was edited.

*changed* (boolean)
	Whether the file was written.

*diff* (string, optional)
	The changes. It is absent if they are not valid UTF-8.

*backup* (string or null)
	The path of the saved copy of the previous file.

# EXAMPLES

## A successful job

The examples use *jq*(1) to select some of the fields.

```
$ dhetcd show 2a022d74 --json=short |
    jq '{job, state, nodes, text, tolerance}'
{
  "job": "2a022d74",
  "state": "succeeded",
  "nodes": [
    "10.128.1.150",
    "10.128.1.151"
  ],
  "text": "added 10.128.1.150 and 10.128.1.151 to the etcd cluster",
  "tolerance": {
    "voters": 3,
    "failures": 1
  }
}
```

## A job that was rolled back

The cause, the output of the failed script and the hint are separate.

```
$ dhetcd show 8743a66e --json=short |
    jq '.problem | {reasons, evidence, hints}'
{
  "reasons": [
    {
      "text": "start-2: 10.128.1.151: the script enable_dh_etcd_systemd.sh failed (exit-code, status 3)",
      "host": "10.128.1.151"
    }
  ],
  "evidence": [
    {
      "source": "enable_dh_etcd_systemd.sh",
      "host": "10.128.1.151",
      "lines": [
        "ERROR: enable_dh_etcd_systemd.sh: enable_dh_etcd_systemd is broken for a test"
      ],
      "restricted": true
    }
  ],
  "hints": [
    {
      "text": "To read the script's output, run",
      "command": "journalctl DHETCD_JOB=8743a66e",
      "host": "10.128.1.151"
    }
  ]
}
```

## Extracting fields

Print the fault tolerance of the cluster:

```
dhetcd cluster --json=short | jq .fault_tolerance
```

Print each reason why an addition would be refused:

```
dhetcd plan --json=short 10.128.1.150 10.128.1.151 |
    jq -r '.problem.reasons[]?.text'
```

# SEE ALSO

*dhetcd*(1), *org.dhetcd1*(5), *jq*(1)
