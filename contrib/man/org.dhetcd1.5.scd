org.dhetcd1(5)

# NAME

org.dhetcd1 - the D-Bus interface of dhetcdd

# DESCRIPTION

*dhetcdd*(8) provides the service *org.dhetcd1* on the system bus, with a single object, */org/dhetcd1*. Use
the interface *org.dhetcd1.Manager* to request and inspect jobs on this host. The methods, signals and
properties below belong to that interface, except for those listed under THE HOST INTERFACE.

Results named _json_ are strings that contain JSON. The objects in them are described in *dhetcd-json*(5).
Nodes must be given as IP addresses, which you can look up with *Resolve*.

Each method requires the same polkit action as the corresponding verb. See POLKIT ACTIONS in *dhetcdd*(8). Any
local user can call *ListJobs*, *GetJob*, *ListSchedules* and *GetCommands*, and receive the *JobChanged*
signal. The texts in these may quote the last log lines of *dh-etcd.service*. To restrict access, deny those
methods and *receive_sender* in a policy in _/etc/dbus-1/system.d_.

# METHODS

## Starting jobs

*StartJob*(_s_ kind, _as_ nodes, _a{sv}_ options, _t_ flags) → (_s_ job)
	Requests a job and returns its ID, before anything has been changed.

	_kind_ is the name of a *dhetcd*(1) verb that runs a job, "repair" for *doctor --fix*,
	"replace-install" for *replace --installer-dir=*, or "verify-backup" for *backup --verify*. _nodes_
	contains 1 to 16 addresses for "add", "rehearse" and "grow", and one address for "remove", "replace",
	"replace-install" and "abandon". For other kinds it is empty. For _options_, see JOB OPTIONS. _flags_ must be 0.

	If another job is running or queued, the kinds "add", "rehearse", "backup" and "verify-backup" join
	the queue. So does "grow" with the option *gather*. All other requests fail with *Busy*.

*Plan*(_s_ kind, _as_ nodes, _a{sv}_ options, _t_ flags) → (_s_ json)
	Returns what *StartJob* would do with the same arguments. See PLANS in *dhetcd-json*(5).

## Controlling jobs

These methods return immediately, without waiting for the job.

*CancelJob*(_s_ job)
	Cancels a job, like *dhetcd cancel*. A running installer is terminated, so Deephaven may stay down.

*StopJob*(_s_ job) → (_b_ continues)
	Cancels a job as *systemctl stop* does, which never terminates the installer. Returns true if the job
	continues so that the installer can finish. The call requires the same authorization as *CancelJob*,
	and can be repeated. See STOPPING in *dhetcd-add@.service*(8).

*RollbackJob*(_s_ job, _b_ force)
	Rolls back a completed addition, like *dhetcd rollback*. The job runs again until it is "rolled-back"
	or "stuck". If the rollback is refused, the job returns to its previous state.

*RollbackJobWithReason*(_s_ job, _b_ force, _s_ reason)
	The same, with the text of *--reason=*.

*RecoverJob*(_s_ job, _s_ without)
	Retries a stuck job. If _without_ is not empty, the job continues without the host at that address.

*TakeOver*(_s_ job)
	Takes over the job of a permanently lost host, like *dhetcd recover --takeover*.

*RecoverAll*() → (_s_ json)
	Retries all stuck jobs for *RetryBudgetSec=*, unless another job is running or queued. Returns an
	array with the IDs of the jobs that are now running.

## Inspecting jobs

*ListJobs*() → (_s_ json)
	Returns an array of the jobs known to this host. See THE JOB LIST in *dhetcd-json*(5).

*GetJob*(_s_ job) → (_s_ json)
	Returns the request, state, steps and summary of a job. See JOBS in *dhetcd-json*(5).

*GetChanges*(_s_ job) → (_s_ json)
	Returns the files that a successful job changed, without secrets. See CHANGED FILES in
	*dhetcd-json*(5).

*GetHistory*() → (_s_ json)
	Returns an array of the changes to the cluster, oldest first. See HISTORY ENTRIES in *dhetcd-json*(5).

*GetCommands*(_s_ message) → (_s_ json)
	Takes the message of a D-Bus error that the daemon has just returned, and returns an error object that
	lists the suggested commands. See ERRORS in *dhetcd-json*(5).

## Inspecting the cluster

If one of these methods cannot produce its result, it returns an object with the field *error* instead.

*Probe*() → (_s_ json)
	Returns an object whose field *cluster* describes the members and their health. This host must have
	the root client. See CLUSTER STATUS in *dhetcd-json*(5).

*ProbeMembers*() → (_s_ json)
	Like *Probe*, but omits *clients_behind*, which requires a login to each host.

*Examine*() → (_s_ json)
	Runs the checks of *dhetcd-doctor*(1). Returns an object with the array *findings*, and the cluster
	status as *cluster*, which may be null.

*ListBackups*() → (_s_ json)
	Returns an object with the arrays *backups* and *hosts*. See BACKUPS in *dhetcd-json*(5). Each element
	of *hosts* has the *address* of a host that was queried, and an *error* that is null if it responded.

*Resolve*(_s_ name, _b_ member) → (_s_ json)
	Resolves a host name, and returns an object with the field *address*. If _member_ is true, _name_ can
	also be an etcd member name or ID.

## Schedules

*Schedule*(_as_ nodes, _a{sv}_ options, _t_ flags, _s_ on, _s_ until)
	Schedules an "add" job, and returns once the timer is running. _on_ is a calendar expression. _until_
	is the end of the maintenance window, or an empty string for no window. With the option
	*installer-dir*, the job is a "grow", and the caller also needs *org.dhetcd1.install*.

*Unschedule*(_s_ node)
	Removes the schedule that contains this node, or stops and disables the node's timer.

*ListSchedules*() → (_s_ json)
	Returns an array of the schedules and manually configured timers. See SCHEDULES in *dhetcd-json*(5).

*AddScheduled*(_s_ node) → (_s_ job)
	Starts the job of the schedule whose first node is _node_. This method is called by
	*dhetcd-scheduled@.service*, and requires the action for that kind of job.

# JOB OPTIONS

Each entry gives the name and D-Bus type of an option. It is an error to pass an option that does not apply to
the kind of job.

## Command-line options

These have the same meaning as the options of *dhetcd*(1), and apply to the same jobs. For a replacement,
*all-roles* and *no-ssh-check* require the kind "replace-install".

Booleans (b)
	*all-roles*, *compact*, *continue*, *drop-names*, *first-phase*, *force*, *move-data-aside*,
	*no-ssh-check*, *others-are-off*, *partial*, *require-odd*, *start-over*, *without-authentication*,
	*yes-i-lose-quorum*, and *retry* for the method *Schedule*.

Strings (s)
	*expect*, *leave-out*, *of-job*, *restart* and *until*.

## Additions

Unless noted otherwise, these options apply to "add", "rehearse", "grow", "replace" and "replace-install".

*wait* (b)
	If false, fail with *Busy* instead of joining the queue. The default is true.

*wait-timeout* (t)
	The maximum time to wait in the queue, in microseconds.

*window* (t)
	The length of the maintenance window in microseconds, as an alternative to *until*.

*gather* (b)
	For "add" and "grow". Queue the job, and let further requests add their nodes to it. See SEVERAL NODES
	in *dhetcd-add@.service*(8).

*instance* (s)
	With *gather*, the instance name of the calling unit, if it differs from the node address.

*timer* (b)
	For "add" and "grow". The request comes from a timer that may fire repeatedly. See THE TIMER in
	*dhetcd-add@.service*(8).

*old* (s)
	Required for "replace" and "replace-install", and valid only there. The address of the member to remove.

## The installer

Unless noted otherwise, these options apply to "install", "grow", "replace-install" and "rehearse".

*installer-dir* (s)
	The absolute path of the installer directory. It is required except for "rehearse", and is never
	taken from _dhetcd.conf_.

*ssh-agent* (s)
	The path of the caller's ssh agent socket. The *Schedule* method rejects this option.

*announced-version* (s)
	For "grow". Refuse the job if the installer contains neither this Deephaven version nor the installed
	one.

*downgrade* (b)
	Allow an installer that is older than the installed version. The default is true, except with
	*announced-version* and in a schedule.

## Other jobs

*from-snapshot* (s)
	For "restore", "rescue" and "verify-backup". The ID of the backup. Root can also give an absolute
	path.

*job* (s)
	For "restore" and "rescue". The ID of the stuck job to supersede.

*request-reason* (s)
	For every job type. The text of *--reason=*.

*reason* (s)
	For "backup". Either "nightly" or "export".

## Options set by the daemon

The daemon may add these to the options in a job record.

*deadline*
	The end of the maintenance window, in microseconds since the epoch. It is calculated from *until* or
	*window*, or from the schedule.

*overrides-restart*
	The request chose another value for *restart* than the configuration did.

*scheduled-for*
	The scheduled time for which the job was created.

*missed*
	The scheduled run was missed, so the job is refused.

*incomplete*
	The job is refused because another unit that was started with it failed or sent no request.

*idle*
	The job was requested by a timer, and had nothing to do.

# THE HOST INTERFACE

Workers use the interface *org.dhetcd1.Host* to inspect and change each host. It is internal and may change
without notice, except for the manual use of *Unlock* described below.

Each method takes a JSON object, or just a job ID, and returns a JSON object. An error may carry a second
string that contains a problem object; see PROBLEMS in *dhetcd-json*(5). The read-only methods
require *org.dhetcd1.inspect*, and all others require *org.dhetcd1.host-manage*.

## Read-only methods

*Describe*
	Reports the configuration and state of the host. With _after\_undo_, it describes the files as they
	would be after a rollback.

*Examine*
	Like *Describe*, with the additional information that the doctor needs.

*Recall*
	Reports what the host knows about a job, and which job holds the lock.

*ReadHistory*
	Reads the host's copy of the cluster history.

*CheckRestore*
	Reports which binary would be used to restore a backup.

*ListBackups*
	Lists the backups on the host.

*Compare*
	Compares the host with the snapshot of a step.

*Changes*
	Lists the files that a job has changed.

## Locking

*Lock*
	Locks the host for a job, so that no other job can change it.

*TakeLock*
	Transfers the lock to the host that is taking over the job.

*Unlock*(_s_ request)
	Unlocks the host if the given job has locked it.

	Root can call this method manually; see EXAMPLES. Do so only if the job will never continue, and its
	host can no longer unlock this one. The changes made by the job remain, and so does any drop-in under
	_/etc_ that blocks etcd from starting. See STOPPING A MEMBER in *dhetcdd*(8).

## Privileged queries

*AdminUser*
	Reports DH_ADMIN_USER, and the other users and groups that _dh_users_ sets.

*ReadDatabase*
	Reports the auth revision and the lease IDs in the database file of the host's member.

*TryConnect*
	Tests whether ports on other hosts are reachable.

*TryStart*
	Tests in isolation that the member's etcd starts with its current configuration and empty data. It
	takes no path, data or credentials, and needs no lock. Concurrent callers share one trial.

*TryLogins*
	Tests which members this host can log in to.

*ScriptOutput*
	Reads the output of a Deephaven script from the journal.

*Survey*
	Tests the client directories and peer connections. With _after\_undo_, it uses the files as they would
	be after a rollback.

*Settings*
	Reports the settings that a new node inherits from this member.

*DescribeDeephaven*
	Reports the installed Deephaven version and its services.

## Job steps

Only the job that holds the lock can call these methods.

*Snapshot*
	Saves the configuration of the host before a step.

*Generate*
	Runs _config_generator.sh_ on copies of the configuration.

*Deliver*
	Receives the configuration package.

*Unpack*
	Runs _config_packager.sh_ on a new node, and installs the result.

*TryUnpack*
	Runs _config_packager.sh_ in isolation, and discards the result.

*Configure*
	Edits the existing etcd and client configuration.

*Enable*
	Runs the Deephaven script that installs and starts _dh-etcd.service_.

*ManageUnit*
	Controls _dh-etcd.service_ through systemd.

*PrepareDataDirectory*
	Provides an empty data directory with the right owner.

*FillDataDirectory*
	Puts data into the prepared directory.

*OwnDataDirectory*
	Gives the data directory to the etcd user.

*Defragment*
	Stops etcd, defragments its database, and starts it again.

*Renew*
	Performs this host's part of a certificate renewal.

*DeliverBackup*
	Receives the backup to restore. Backups are transferred in parts of 2 MiB, as a byte array that
	follows the JSON argument.

*Restore*
	Performs this host's part of a restore.

*TryMember*
	Starts the member's etcd in isolation.

*PruneData*
	Deletes data that earlier jobs moved aside.

*Undo*
	Rolls back the job's changes to this host.

*Standby*
	Does nothing.

## Other methods

*StartProcesses*
	Starts Deephaven services that the installer stopped. On an unlocked host, it can also start etcd.

*StoreCopy*
	Receives one part of a copy of a backup.

*FetchCopy*
	Returns one part of a stored backup.

*ManageBackups*
	Accepts a received copy, or deletes expired backups.

*WriteHistory*
	Updates the host's copy of the cluster history.

*NoteHistory*
	Updates the local state of the history exchange.

*RevokeKey*
	Removes an ssh key that *dhetcd setup* authorized.

*SetTimer*
	Creates or removes a schedule and its timer. The user *dhetcd-ssh* cannot call this method.

# SIGNALS

*JobChanged*(_s_ job, _s_ state, _s_ text)
	Reports a change to a job. For _state_, see JOB STATES in *dhetcd*(1). All states except "queued" and
	"running" are final, although a stuck job can be recovered and a successful one can be rolled back.

# PROPERTIES

*Version* (_s_, constant)
	The dhetcd version of the daemon.

*RunningJob* (_s_, emits changes)
	The ID of the running job, or an empty string.

# ERRORS

*org.dhetcd1.Error.Refused*
	The arguments are invalid, or the request does not apply in the current state. Nothing was changed.

*org.dhetcd1.Error.Busy*
	Another job is running or queued.

*org.dhetcd1.Error.NoSuchJob*
	This host knows no job with that ID.

*org.dhetcd1.Error.TakenOver*
	Another host has taken over or finished the job. Only the host interface returns this error.

*org.dhetcd1.Error.Failed*
	Any other failure. The message gives the cause and what to do next.

# EXAMPLES

List the jobs:

```
busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Manager ListJobs
```

Rehearse the addition of two nodes, with one option:

```
busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Manager \\
    StartJob 'sasa{sv}t' rehearse 2 10.128.1.150 10.128.1.151 \\
    1 require-odd b true 0
```

As root, release the lock of a job that will never continue. Read the description of *Unlock* first:

```
busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host \\
    Unlock s 60a00d4f
```

# SEE ALSO

*dhetcd*(1), *dhetcd-json*(5), *dhetcdd*(8), *busctl*(1)

The guides are in _/usr/share/doc/dhetcd_.
