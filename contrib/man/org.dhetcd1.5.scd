org.dhetcd1(5)

# NAME

org.dhetcd1 - the D-Bus interface of dhetcdd

# DESCRIPTION

The service *org.dhetcd1* on the system bus has one object, */org/dhetcd1*. Its interface *org.dhetcd1.Manager* is this host's queue of jobs.
Methods need the polkit action of the verb that they serve; see *dhetcdd*(8). For deprecated methods, see _/usr/share/doc/dhetcd/upgrading.md_.

Every local user may call *ListJobs*, *GetJob*, *ListSchedules* and *GetCommands*, and receives the signal. Their texts may quote the last lines of
*dh-etcd.service*. To restrict this, deny those methods and *receive_sender* in _/etc/dbus-1/system.d_.

# METHODS

*StartJob*(_s_ kind, _as_ nodes, _a{sv}_ options, _t_ flags) → (_s_ job)
	Requests a job, and returns before anything is changed. _kind_ is a verb of *dhetcd*(1) that runs a job, or "repair" for *doctor --fix*, or
	"verify-backup". _nodes_ has 1 to 16 addresses for "add", "rehearse" and "grow", one for "remove", "replace" and "abandon", and otherwise
	none. _flags_ must be 0. While another job is running or queued, "add", "rehearse", "backup" and "verify-backup" wait, and the other kinds are refused with *Busy*.

	The options mean what those of the command line mean. A kind refuses the options of others.

	"add", "rehearse", "grow" and "replace":++
*wait* (b, default true), *restart* (s), *move-data-aside* (b), *require-odd* (b), *until* (s); or *window* (t), its length in microseconds++
*wait-timeout* (t): the longest wait in the queue, in microseconds++
*gather* (b; only "add" and "grow"): queue, and let further nodes join the job, as in *dhetcd-add@.service*(8); a job that is refused because of another unit gets the option *incomplete*++
*timer* (b; the same kinds): the date may repeat, as described there; a job that had nothing to do gets the option *idle*++
*instance* (s; with *gather*): the name in the caller's unit, if that is not the node's address

	"remove": *force* (b)++
"replace": *force* (b), and *old* (s, required): the address of the member that leaves

	"install", "grow" and "rehearse":++
*installer-dir* (s, an absolute path), *no-ssh-check* (b), *ssh-agent* (s, the caller's socket)++
*announced-version* (s; only "grow"): refuse if the installer brings neither this version nor the installed one++
*downgrade* (b): allow an installer that is older than the installed version; true by default, except with *announced-version* and in a schedule++
*expect* (s; only "install"): "success", the default, or "etcd-setup-check"

	"restore", "rescue" and "verify-backup":++
*from-snapshot* (s): a backup's ID or, for root, its absolute path

	"restore":++
*job* (s, the stuck job), *leave-out* (s), *others-are-off*, *without-authentication*, *force* (b)

	"rescue":++
*job* (s), *compact*, *without-authentication* (b)++
*yes-i-lose-quorum* (b): without it the job is refused, and logs its plan

	"defrag": *compact*, *force* (b)++
"renew": *first-phase*, *continue*, *start-over*, *drop-names*, *partial*, *force* (b)++
"prune-data": *of-job* (s)++
"backup": *reason* (s), "nightly" or "export"

*Plan*(_s_ kind, _as_ nodes, _a{sv}_ options, _t_ flags) → (_s_ json)
	Returns what *StartJob* would do: *cluster*, *nodes*, *refused*, *cause* (or null), *hazards*, and as *remarks* the hazards that need
	no action. Unless the job would be refused, it also returns *steps*, *seconds*, *outage_seconds* and *members_after*. *installs* is the
	installer's version of Deephaven. *without_etcd* has the nodes that lack etcd or its account, if nothing else refuses the job.

*Probe*() → (_s_ json)++
*ProbeMembers*() → (_s_ json)
	Returns the members and their status as *cluster*, or *error* if this host has no root client. The result also has *cluster_id*,
	*fault_tolerance* (of the voters that are connected to each other), *foreign_endpoints* (at which another cluster answers) and *login_refused*.
	*clients_behind*, if present, has for each *host* the running *processes* that began before the *unknown_members* were added, a
	*text* that says so, and the *command* that restarts them. That takes a login to each host, so *ProbeMembers* omits it.
	A member that answers has *certificate_expires_usec*, or null.

*Resolve*(_s_ name, _b_ member) → (_s_ json)
	Returns the *address* of a host name or, with _member_, also of a member's name or ID; or *error*. All other methods take addresses.

*ListBackups*() → (_s_ json)
	Returns *backups*, as in *dhetcd-json*(5), and the *hosts* that were asked, each with *address* and *error* (or null); or *error*.

*Examine*() → (_s_ json)
	Returns the *findings* of *dhetcd-doctor*(1) and *cluster* (or null); or *error*.

*Schedule*(_as_ nodes, _a{sv}_ options, _t_ flags, _s_ on, _s_ until)
	Schedules an "add" for the calendar event _on_, with a window that ends at _until_ ("" for none), and returns once the timer runs. It also takes
	the option *retry* (b). With *installer-dir* the job is a "grow", which also needs *org.dhetcd1.install*; *ssh-agent* is refused.

*Unschedule*(_s_ node)
	Removes the schedule that names this node, or stops and disables the node's timer.

*AddScheduled*(_s_ node) → (_s_ job)
	Starts the job that was scheduled with this first node, for *dhetcd-scheduled@.service*. It needs the action of the job's kind. The job of a due
	date has the option *scheduled-for*. If the date was missed, the job also has *missed*, and is refused.

*ListSchedules*() → (_s_ json)
	Returns an array of objects with *nodes*, *options*, *on*, *until*, *uid*, *requested_by* and *next_usec* (0: unknown, or no date is left). *since_usec*
	is when the schedule was made (*made_usec*) or its file was written. *last* is the newest date that has a job, with *date_usec*, *job* and
	*missed*. A schedule that cannot run has the cause in *unreadable*, and its *calendar*. A timer with the admin's own date has its name in *timer*.
	*fault* is present if the timer will not fire as expected: "no-time", "stopped", "not-armed", "expired", "random-delay", "overridden" or "blocked".

*StopJob*(_s_ job) → (_b_ continues)
	What *systemctl stop* requests; see *dhetcd-add@.service*(8). It needs the same authorization as *CancelJob*, returns at once,
	and may be repeated. The result is true if the job continues for the sake of the installer.

*CancelJob*(_s_ job)
	As *dhetcd cancel*. This method and the next four return at once.

*RollbackJob*(_s_ job, _b_ force)
	As *dhetcd rollback*. The job runs until it is "rolled-back" or "stuck"; after a refusal it has its former state.

*RecoverJob*(_s_ job, _s_ without)
	Recovers a stuck job. Unless _without_ is "", the host at that address is left out.

*TakeOver*(_s_ job)
	As *dhetcd recover --takeover*.

*RecoverAll*() → (_s_ json)
	Retries all stuck jobs for *RetryBudgetSec=*, unless another job is running or queued. Returns an array of the jobs that are now running.

*GetHistory*() → (_s_ json)
	Returns an array of entries, oldest first. Each has *entry*, *job*, *kind* (a job's, "rollback" or "adoption"), *nodes*, *usec*, *host*,
	*requested_by*, *outcome* ("succeeded", "failed", "rolled-back", or "decided" if the job never reached its end), *taken_over*, *ended_job*,
	*etcd_cluster_id* and *unfinished*. It has the addresses of the resulting *members*, of those that *left*, and of those that had *missed* a job.
	After a takeover it has *taken_over_by*, and *host* is the host that took over. *installer_unknown* is true if a "grow" has added its nodes, but
	this host has no record of how its last installer run finished.

*ListJobs*() → (_s_ json)
	Returns an array of objects with *job*, *kind*, *nodes*, *state*, *queued_usec*, *ended_usec* (0 until the end), *text*, *position* in the queue
	(or 0), *host* (the job's host; null for this one), and for a rehearsal perhaps *partial*. Another host's job is "locked" while it holds this host's lock. A job with a damaged or
	newer record is "unreadable".

*GetJob*(_s_ job) → (_s_ json)
	Returns *job*, *kind*, *nodes*, *options*, *uid*, *user*, *queued_usec*, *ended_usec*, *state*, *text*, *cancel*, *revert*, *why_revert*,
	*recover*, *without*, *position*, *unit*, *reason*, *steps*, *backup*, *cluster_id* (the configuration ID) and *hosts*. *dhetcd-json*(5)
	describes *next* and the fields of the summary. Another host's job has *host*, and only the fields that this host knows. *unreadable* names a
	record that cannot be read.

	*uid* and *user* are the caller, which is root for a unit. *requested_by* and *taken_over_by* are for the audit: each has the calling *unit* and
	the person as *user*, and either may be null. The person is the owner of the caller's login session, even after *sudo*; or else root's audit login ID;
	or else the caller. For a schedule the person is its maker. For a unit it is the operator whom _60-dhetcd.rules_ allowed to start it within the last
	30 seconds, or the login of a waiting *systemctl* of root. No person is known after a timer, or root's *--no-block*. $SUDO_USER is never believed. If
	units start together, the record names the first, and the journal names each.

	Once a rollback was requested, *own_end* keeps the job's *state*, *text* and *ended_usec*. *rollbacks* has the last 20 requests, each with
	*requested_by*, *force*, *queued_usec*, *ended_usec*, *state* and *text*. The job's own three fields are then the rollback's, unless the rollback was
	refused: then *reason* has the cause, and nobody is notified.

	A step has *step*, *state* ("running", "done", "skipped", "failed", "undoing" or "undone"), *started_usec*, *ended_usec*, *undo_usec*,
	*undone_usec*, *why*, and *hosts*, which maps each changed host to the SHA-256 of its files before the step. A backup and a run of the installer
	are never undone. The backup has *path*, *bytes*,
	*revision* (it may contain later writes), *sha256* and *usec*. A host has *address*, *hostname*, *name* (as a member), and *before* and *after*:
	whether it is a member. Unknown values are null.

	These are arrays, or null. *left* has the tasks of *dhetcd-install*(1), each with *id*, *text* and *command*, and with *host* if the
	command is for one other host. *voters* has each change of the
	member list, with *usec*, *voters* and *dead*. *restarts* has each restart of a voter, with *host*, *step*, *from_usec*, *until_usec* (null if it was
	not seen to rejoin), *voters*, and *outage* (whether the quorum needed it).

*GetChanges*(_s_ job) → (_s_ json)
	Returns the files that a successful job has changed, without secrets, as an array for each host's address. An element has *what* ("new", "removed",
	"content", "owner", "mode" or similar), *paths* and *diff* (or null).

*GetCommands*(_s_ message) → (_s_ json)
	Given the text of an error that this daemon has just returned, returns it as *error*, with its commands as *next*.

# THE HOST INTERFACE

*org.dhetcd1.Host* is internal, and may change without notice, except for the last method below. A method takes a JSON object, or a job's ID alone, and returns a JSON
object. An error may have a second string, the JSON of its _problem_; see *dhetcd-json*(5).

*Describe*, *Examine*, *Recall*, *ReadHistory*, *CheckRestore*, *ListBackups*, *Compare* and *Changes* read only. All others need
*org.dhetcd1.host-manage*:

- *Lock*, *Unlock* and *TakeLock* decide which job may change this host.
- *AdminUser*, *TryConnect*, *TryLogins*, *ScriptOutput*, *Survey* and *Settings* report the owner of the vendor's files, reachable ports and hosts, a
  script's output, the state of clients and peers, and the shared settings. With _after\_undo_, *Describe* and *Survey* see the files as a rollback would
  leave them.
- *DescribeDeephaven* reports Deephaven's version and processes, and *StartProcesses* starts some, or the member of an unlocked host.
- *Deliver*, *Snapshot*, *Generate*, *Unpack*, *Configure*, *Enable*, *PrepareDataDirectory*, *FillDataDirectory*, *OwnDataDirectory*, *Defragment*,
  *Renew*, *Restore*, *TryMember*, *TryUnpack*, *PruneData*, *ManageUnit* and *Undo* do the steps of the job that holds the lock. *Standby* does nothing.
- *DeliverBackup*, *StoreCopy* and *FetchCopy* carry backups in parts of 2 MiB, as an array of bytes after the JSON. *ManageBackups* accepts a copy, or prunes.
- *WriteHistory* and *NoteHistory* pass on the history. *RevokeKey* removes a key of *dhetcd setup*. *SetTimer* makes a schedule, and is refused to
  *dhetcd-ssh*.

Root may call one method by hand:

*Unlock*(_s_ request)
	Unlocks this host if the given job has locked it. Use it only if that job has permanently ended, and its host can no longer unlock this one. The job's
	changes stay, and so does a block of etcd's start in _/etc_; see *dhetcdd*(8).

	busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host Unlock s JOB

# SIGNALS

*JobChanged*(_s_ job, _s_ state, _s_ text)
	The state is "queued", "running", "succeeded", "refused", "canceled", "rolled-back", "failed", "stuck" or "rescued". All but the first two are
	final, except that a stuck job may be recovered and a successful one rolled back.

# PROPERTIES

*Version* (_s_, constant)

*RunningJob* (_s_, emits changes)
	The ID of the running job, or an empty string.

# ERRORS

*org.dhetcd1.Error.Refused*
	The input is invalid, or the request does not apply; nothing was changed.

*org.dhetcd1.Error.Busy*
	Another job is running or queued.

*org.dhetcd1.Error.NoSuchJob*

*org.dhetcd1.Error.TakenOver*
	Only from *org.dhetcd1.Host*: another host has taken the job over, or has ended it.

*org.dhetcd1.Error.Failed*
	The text has the cause and the next command.

# SEE ALSO

*dhetcd*(1), *dhetcdd*(8)
