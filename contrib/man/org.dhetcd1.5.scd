org.dhetcd1(5)

# NAME

org.dhetcd1 - the D-Bus interface of dhetcdd

# DESCRIPTION

*dhetcdd*(8) provides the interface *org.dhetcd1.Manager* on the object */org/dhetcd1* of the service *org.dhetcd1*.
Results named _json_ are described in *dhetcd-json*(5). Nodes are IP addresses.

Each method requires the polkit action of the corresponding verb. Any local user can call *ListJobs*, *GetJob*,
*ListSchedules*, *GetCommands* and *ClaimJob*, and receive *JobChanged*. Their texts may quote the log of
*dh-etcd.service*. To restrict them, use a policy in _/etc/dbus-1/system.d_.

# METHODS

No method waits for a job.

*StartJob*(_s_ kind, _as_ nodes, _a{sv}_ options, _t_ flags) → (_s_ job)
	_kind_ is a verb that runs a job, "repair", "replace-install" or "verify-backup". _nodes_ are the verb's, without
	the old member of a replacement. _flags_ must be 0. The kinds "add", "rehearse", "backup" and "verify-backup" wait
	for other jobs, and so does "grow" with *gather*. Others fail with *Busy*.

*Plan*(_s_ kind, _as_ nodes, _a{sv}_ options, _t_ flags) → (_s_ json)
	Returns what *StartJob* would do. With the flag 1, it also tries the Deephaven scripts as *dhetcd schedule* does, which
	needs the polkit action of that job. With the flag 2, general risks and optional preparation count as *remarks*.

*CancelJob*(_s_ job)
	Like *dhetcd cancel*, which terminates a running installer.

*StopJob*(_s_ job) → (_b_ continues)
	Like *systemctl stop*. Returns true if the job continues so that the installer can finish.

*RollbackJob*(_s_ job, _b_ force)
	Like *dhetcd rollback*. If the rollback is refused, the job returns to its previous state.

*RollbackJobWithReason*(_s_ job, _b_ force, _s_ reason)
	The same, with the text of *--reason=*.

*RecoverJob*(_s_ job, _s_ without)
	Like *dhetcd recover*. _without_ may be empty.

*TakeOver*(_s_ job)
	Like *dhetcd recover --takeover*.

*RecoverAll*() → (_s_ json)
	Retries all stuck jobs, and returns an array of the IDs of those that are now running.

*ListJobs*() → (_s_ json)
	See THE JOB LIST in *dhetcd-json*(5).

*GetJob*(_s_ job) → (_s_ json)
	See JOBS in *dhetcd-json*(5).

*GetChanges*(_s_ job) → (_s_ json)
	Returns the field *changes* of a job.

*GetHistory*() → (_s_ json)
	Like *dhetcd history*.

*GetCommands*(_s_ message) → (_s_ json)
	Returns the error object for the message of a D-Bus error that the daemon has just returned.

*Probe*() → (_s_ json)
	Returns an object with the status as *cluster*. This and the next four methods may return *error* instead.

*ProbeMembers*() → (_s_ json)
	The same without *clients_behind*, which needs a login to each host.

*Examine*() → (_s_ json)
	Runs the doctor, and returns *findings* and *cluster*.

*ListBackups*() → (_s_ json)
	Returns *backups*, and *hosts* with the *address* and *error* of each queried host.

*Resolve*(_s_ name, _b_ member) → (_s_ json)
	Returns the *address* of a host name or, with _member_, also of a member name or ID.

*Schedule*(_as_ nodes, _a{sv}_ options, _t_ flags, _s_ on, _s_ until)
	Schedules an "add" job, or "grow" with the option *installer-dir*. With *old* and *old-id*, it schedules a
	replacement. _until_ may be empty.

*Unschedule*(_s_ node)
	Like *dhetcd unschedule*.

*ListSchedules*() → (_s_ json)
	See SCHEDULES in *dhetcd-json*(5).

*AddScheduled*(_s_ node) → (_s_ job)
	Starts the job of the schedule whose first node is _node_.

*ClaimJob*() → (_s_ job)
	For *dhetcd-add@.service*(8). Returns the job that the calling unit was started to follow after a boot, only once.
	Otherwise the result is empty.

# JOB OPTIONS

An option that does not apply to the kind of job is an error. These have the same meaning as in *dhetcd*(1):

Booleans (b)
	*all-roles*, *compact*, *continue*, *drop-names*, *first-phase*, *force*, *move-data-aside*, *no-ssh-check*,
	*others-are-off*, *partial*, *require-odd*, *retry*, *start-over*, *without-authentication*, *yes-i-lose-quorum*

Strings (s)
	*expect*, *leave-out*, *of-job*, *restart*, *until*, and *request-reason* for *--reason=*

The others are:

*wait* (b), *wait-timeout* (t)
	Whether an addition joins the queue, which is the default, and for how many microseconds.

*window* (t)
	The length of the maintenance window in microseconds, instead of *until*.

*gather* (b), *instance* (s), *timer* (b)
	For dhetcd's units: let further requests join the job, the unit's instance name, and whether a timer has started it.

*old* (s), *old-id* (s)
	The address of the member that is replaced, and the hexadecimal ID that this member must have.

*installer-dir* (s), *ssh-agent* (s)
	The absolute paths of the installer directory, which is never taken from _dhetcd.conf_, and of the caller's agent.

*announced-version* (s)
	Refuse a "grow" whose installer has neither this Deephaven version nor the installed one.

*downgrade* (b)
	Allow an older installer. The default is true, except with *announced-version* and in a schedule.

*from-snapshot* (s), *job* (s)
	The ID or absolute path of the backup to restore or verify, and the stuck job to supersede.

*reason* (s)
	For "backup": "nightly" or "export".

In a job's record, the daemon may add *deadline* (the end of the window), *scheduled-for*, *repeats*, *after-boot*,
*missed*, *idle* (a timer had
nothing to do), *incomplete* (another unit of the job failed) and *overrides-restart*.

# THE HOST INTERFACE

*org.dhetcd1.Host* is internal, except for *Unlock*(_s_ job), with which root can release the lock of a job that will never
continue. The changes of the job remain, and so does a drop-in under _/etc_ that blocks etcd:

```
busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host \\
    Unlock s 60a00d4f
```

# SIGNALS

*JobChanged*(_s_ job, _s_ state, _s_ text)
	See JOB STATES in *dhetcd*(1).

# PROPERTIES

*Version* (_s_, constant)
	The version of the daemon.

*RunningJob* (_s_, emits changes)
	The ID of the running job, or an empty string.

# ERRORS

The names start with *org.dhetcd1.Error.* and end with *Refused* (nothing was changed), *Busy*, *NoSuchJob*, *TakenOver* or
*Failed*.

# EXAMPLES

```
busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Manager \\
    StartJob 'sasa{sv}t' rehearse 2 10.128.1.150 10.128.1.151 \\
    1 require-odd b true 0
```

# SEE ALSO

*dhetcd*(1), *dhetcd-json*(5), *dhetcdd*(8), *busctl*(1)
