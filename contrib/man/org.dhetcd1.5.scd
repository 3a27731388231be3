org.dhetcd1(5)

# NAME

org.dhetcd1 - the D-Bus interface of dhetcdd

# DESCRIPTION

The service *org.dhetcd1* on the system bus has one object, */org/dhetcd1*. Its interface *org.dhetcd1.Manager* is the queue of
jobs of this host and is described here. *org.dhetcd1.Host* is what workers use among themselves; it is no interface for others
and changes without notice, but for *Unlock*, see THE HOST INTERFACE.

# METHODS

*StartJob*(_s_ kind, _as_ nodes, _a{sv}_ options, _t_ flags) → (_s_ job)
	Asks for a job. _kind_: "add", "grow", "remove", "backup", "install", "rescue" or "repair", which do what *dhetcd add*, *grow*, *remove*, *backup*, *install*, *rescue* and *doctor
	\--fix* do. _nodes_: for the first two 1 to 16 addresses of other hosts, no two alike; for "remove" one; for the others none. _flags_: 0. Nothing is changed
	before the method returns. All but "add" and "backup" are refused with *Busy* while another job runs or waits. Options that the kind does not have are
	refused.

	"rehearse" takes nodes and options as "add" does, and waits for its turn too.

	Of "add" and "grow":

	*wait* (b, true): false refuses with *Busy* when another job runs or waits++
*restart* (s, as configured): "needed" or "always"++
*move-data-aside* (b, as configured)++
*require-odd* (b, as configured)++
*until* (s, none), *window* (t, none): the end of the window, "HH:MM", or how long it is, in microseconds; see *--until=* in
*dhetcd*(1)++
*wait-timeout* (t, as configured): microseconds to wait for its turn, at most++
*gather* (b, false; not of "grow"): the job is not begun for a second or more; calls of the same user that come meanwhile, with this and with
the same options, add their nodes to it and return it. See *dhetcd-add@.service*(8)++
*instance* (s, none; with *gather*): the name in the caller's unit, if that is not the node's address

	Of "grow" and "install":

	*installer-dir* (s, required): the absolute path of the installer's folder++
*expect* (s, "success"; of "install"): or "etcd-setup-check"

	Of "replace", beside those of "add":

	*old* (s, required): the address of the member that leaves

	Of "defrag" and "renew", which take no nodes, and do what the verbs and options of these names do:

	*compact* (b, false; of "defrag")++
*first-phase*, *continue* (b, false; of "renew")++
*force* (b, false)

	Of "restore", which does what *dhetcd restore* does (polkit: *org.dhetcd1.restore*):

	*from-snapshot* (s): a job of this host or, for root, the absolute path of a backup++
*job* (s): the stuck job that ends with the restore++
*others-are-off* (b, false)

	Of "verify-backup", which does what *dhetcd backup --verify* does (polkit: *org.dhetcd1.backup*):

	*from-snapshot* (s): as above; by default the newest backup

	Of "rescue":

	*yes-i-lose-quorum* (b, false): without it the job ends as "refused", and its lines in the journal are the plan++
*job* (s): the stuck job that has locked this host and ends with the rescue++
*from-snapshot* (s): a job of this host, or the absolute path of a snapshot of etcd

	polkit: *org.dhetcd1.add-node*, *org.dhetcd1.install* ("grow", too), *org.dhetcd1.remove-node*, *org.dhetcd1.backup*, *org.dhetcd1.defrag*, *org.dhetcd1.renew*, *org.dhetcd1.replace-node*, *org.dhetcd1.rescue* or *org.dhetcd1.repair*

*Probe*() → (_s_ json)
	The members of the cluster and their status, as *dhetcd --json=short cluster* prints them, below *cluster*; or *error*, where
	this host has no etcd root client. It also has etcd's *cluster_id*, the *fault_tolerance* of the voters that are connected to each other,
	and the *foreign_endpoints* of the root client, at which another cluster answers. Nothing is changed: a worker in a sandbox that can write nothing asks.
	polkit: *org.dhetcd1.inspect*

*Plan*(_s_ kind, _as_ nodes, _a{sv}_ options, _t_ flags) → (_s_ json)
	What *StartJob* with the same arguments would do, for "add", "remove", "replace", "defrag" and "renew": *cluster* as above, *nodes*, *refused*, *cause* (or null), *hazards*, and, where
	it would not be refused, *steps* and *seconds*, *outage_seconds*, *members_after*. Nothing is changed on any host.
	polkit: *org.dhetcd1.inspect*

*Resolve*(_s_ name, _b_ member) → (_s_ json)
	The *address* of a host name or, with _member_, also of a member's name or ID; or *error*. See NAMING NODES in *dhetcd*(1).
	All other methods take addresses. polkit: *org.dhetcd1.inspect*

*Examine*() → (_s_ json)
	What is wrong, as *dhetcd doctor* shows it: *findings*, see *dhetcd-doctor*(1), and *cluster* as above (or null); or
	*error*. Nothing is changed on any host. polkit: *org.dhetcd1.inspect*

*Schedule*(_as_ nodes, _a{sv}_ options, _t_ flags, _s_ on, _s_ until)
	Has *StartJob* called with "add" and these at a date, a calendar event of *systemd.time*(7), with a window that ends at _until_ ("": none).
	*dhetcd-scheduled@.service* removes the schedule as soon as that job has begun; with the option *retry* (_b_) once it has succeeded.
	Answers when the timer is armed and enabled; a date that systemd does not find is an error, and nothing is left of it.
	polkit: *org.dhetcd1.schedule*

*Unschedule*(_s_ node)
	Removes the schedule that names this node. polkit: *org.dhetcd1.schedule*

*AddScheduled*(_s_ node) → (_s_ job)
	*StartJob* with what was scheduled under its first node: what *dhetcd-scheduled@.service* calls. polkit: *org.dhetcd1.add-node*

*ListSchedules*() → (_s_ json)
	An array of objects: *nodes*, *options*, *on*, *until*, *uid*, *next_usec* (0: not known); and *unreadable*, the cause, where
	the schedule cannot be run.

*CancelJob*(_s_ job)
	Drops a job that waits; rolls one back that runs, or, past its point of no return, go on to its end. Returns before that is
	done. polkit: for the user who requested the job the same as then, *org.dhetcd1.rollback* for others.

*RollbackJob*(_s_ job, _b_ force)
	Takes the nodes of a job that has ended out again. Returns at once; the job runs until it is "rolled-back", "stuck", or,
	where that was refused, what it was before. polkit: *org.dhetcd1.rollback*

*RecoverJob*(_s_ job, _s_ without)
	Recovers a stuck job, without the host of that address where it is not "". Returns at once. polkit: *org.dhetcd1.rollback*

*TakeOver*(_s_ job)
	Makes a job of another host, which never comes back, one of this host, and ends it. Returns at once; the job is
	"refused" where the other host answers. polkit: *org.dhetcd1.rollback*

*RecoverAll*() → (_s_ json)
	Tries all stuck jobs again for a short while (*RetryBudgetSec=* of *dhetcd.conf*(5)), unless another job runs or waits.
	Returns at once, with an array of the jobs that run now. polkit: *org.dhetcd1.rollback*

*ListJobs*() → (_s_ json)
	An array of objects: *job*, *kind*, *nodes*, *state*, *queued_usec*, *ended_usec* (0: not yet), *text*, *position* among those that wait (0: it
	does not), and *host*, the address of the job's host, null for this one. A job of another host that took part of this one is
	"succeeded" or "rolled-back", or "locked" as long as it has locked this host. A job whose record is damaged, or of a newer format, is
	"unreadable".

*GetJob*(_s_ job) → (_s_ json)
	One job as a JSON object: *job*, *kind* ("add", "rescue", "repair", "install", "grow", "remove", "replace" or "backup"), *nodes*, *options*, *uid*, *user* (its name, where it has one), *queued_usec*, *ended_usec*, *state*, *text*, *cancel*, *revert*, *why_revert*, *recover*, *without*, *position*,
	*unit*, *reason* (or null), *steps*, *backup* (or null), *cluster_id* (or null) and *hosts*. A step has *step*, *state* ("running", "done", "skipped", "failed", "undoing", "undone"), *started_usec*, *ended_usec*, *undo_usec*, *undone_usec*, *why*, and *hosts*, an object of the hosts whose files it changes with the SHA-256 of what they had before; the backup has *path*, *bytes*, *revision* (of etcd's data; what was written later may be in it, too), *sha256* and *usec*; a host has *address*, *hostname* (or null), *name* (as a member, or null), *before* and *after*: whether it was a member before the job, and is one after it (null: not known yet) (when it was saved).
	*left* is null, or an array of what is left for the operator, each with *id*, *text* and *command* (or null); see *dhetcd-install*(1).
	*voters* is null, or an array with an entry for each change that the job saw in the member list: *usec*, *voters*, and how many of them
	it had found *dead*.
	*restarts* is null, or an array of the job's restarts of voters, each with *host*, *step*, *from_usec*, *until_usec* (null: it was not seen to
	rejoin), *voters* (in the member list) and *outage* (whether the quorum needed it).
	A job of another host has *host*, its address, and of the rest what this host knows. Where a record of the job cannot be read, *unreadable* has the file
	and the cause. A job of dhetcd 0.1.0 has *release*, and *backups*, one for each node.

*GetChanges*(_s_ job) → (_s_ json)
	What a job that has succeeded has changed of files: an object with an array for each host's address, whose objects have *what*
	("new", "removed", "content", "owner", "mode" or the like), *paths* and *diff* (or null). Without secrets. polkit: *org.dhetcd1.inspect*

The deprecated methods are those of dhetcd 0.1.0; see _/usr/share/doc/dhetcd/upgrading.md_.

Where no action of polkit is named every local user may call it, and receives the signal. Texts and reasons may have last
lines of *dh-etcd.service* in them, but none of the vendor's scripts. Where that is too much, a file in _/etc/dbus-1/system.d_ can deny
the three methods, and *receive_sender*, to all but the users of *dhetcd*.

# THE HOST INTERFACE

*org.dhetcd1.Host* has the methods of a worker. Each takes a JSON object as a string and answers with another; where it needs
no more than a job, its ID alone will do. The bus itself refuses them to all but root and the group *dhetcd-ssh*, as whom
other hosts log in. *Describe*, *Examine*, *Recall*, *CheckRestore*, *Compare* and *Changes* read only (polkit: *org.dhetcd1.inspect*); all
others need *org.dhetcd1.host-manage*. *Lock*, *Unlock* and *TakeLock* say which job may change this host. *AdminUser*, *TryConnect* and
*ScriptOutput* report the owner of the vendor's files, which hosts can be reached, and what a script printed. *Survey* tries this
host's client folders and peers, and reads which nodes its package and _cluster.cnf_ name. *Settings* gives this
member's shared settings of _config.yaml_, with the files that they name. *Deliver*, *Snapshot*,
*Generate*, *Unpack*, *Configure*, *Enable*, *PrepareDataDirectory*, *FillDataDirectory*, *OwnDataDirectory*, *Defragment*, *Renew*, *Restore*, *ManageUnit* and *Undo* do
the steps of the job that has locked this host. *SetTimer* makes a schedule, and is refused to *dhetcd-ssh*.

One of them is for root at a terminal, too:

*Unlock*(_s_ request)
	Unlocks this host where this job has locked it. Only for a job that has ended for good and whose own host cannot do it any
	more: after a rescue, on a member that was lost (RESCUE of *dhetcd*(1)). What the job did here stays.

	busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host Unlock s JOB

# SIGNALS

*JobChanged*(_s_ job, _s_ state, _s_ text)
	The state of a job is "queued", "running", "succeeded", "refused" (nothing was changed), "rolled-back", "failed" (neither completed nor rolled back), "stuck",
	"canceled" (nothing was changed), or "rescued" (it was stuck, and a rescue took its place). All but the first two are ends, but a stuck or a
	succeeded job may run again.

# PROPERTIES

*Version* (_s_, constant)

*RunningJob* (_s_, emits changes)
	The id of the job that is worked on; empty where there is none.

# ERRORS

*org.dhetcd1.Error.Refused*
	Wrong input, or it does not apply; nothing was changed. The text is for people.

*org.dhetcd1.Error.Busy*
	Another job runs or waits; the text names it.

*org.dhetcd1.Error.NoSuchJob*

*org.dhetcd1.Error.TakenOver*
	Of *org.dhetcd1.Host* alone: another host works on the job now, or has ended it.

*org.dhetcd1.Error.Failed*
	The text says the cause and the next command.

# SEE ALSO

*dhetcd*(1), *dhetcdd*(8)
