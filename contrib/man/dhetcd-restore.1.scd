dhetcd-restore(1)

# NAME

dhetcd-restore - restore the whole cluster from a backup

# SYNOPSIS

*dhetcd* [OPTION...] *restore* [*--yes*] [*--others-are-off*] [*--leave-out=*_ADDRESSES_] _BACKUP_ [_JOB_]

*dhetcd* [OPTION...] *plan restore* [*--others-are-off*] [*--leave-out=*_ADDRESSES_] _BACKUP_ [_JOB_]

# DESCRIPTION

Gives every member the data of _BACKUP_, with or without a quorum. The members stay the same. Run it on a member's host. On
a terminal it shows the plan and asks for confirmation; *plan restore* only shows the plan. A plan may take 150 seconds. If
the backup is too large for that, use *--yes*: the job makes the same checks. Needs the polkit action *org.dhetcd1.restore*.

_BACKUP_ is the ID of a backup on any member's host (*dhetcd backup --list*) or, for root only, a file, which may be compressed or
_-_ for standard input: an archive of *dhetcd
backup --export*, a snapshot of etcd, or a member's _snap/db_. The last has no checksum, and may lack the latest writes.

_JOB_ is a stuck job that has locked the hosts. It ends with the restore.

The result is a new cluster with a new ID. Its revision is raised above any that a client has seen, and all earlier
revisions count as compacted, so that watches fail instead of missing changes. The plan says so if the installed *etcdutl*
cannot do that. *Restart Deephaven's processes afterwards* in either case.

Every member needs an *etcdutl* or *etcdctl* of etcd's minor version in _/usr/bin_ or _/usr/local/bin_, room for the backup and 192 MiB in
_/var/lib/dhetcd_, and room for the restored data beside the present data.

# STEPS

*restore-probe*
	Finds the members, restores the backup into a throwaway etcd without a network, and logs in to it with the client folders'
	passwords. If the backup has other passwords, the client folders will get those. Refuses the job if root could not log in
	afterwards.

	The data is mended there, before any member has it. Alarms are cleared. Authentication is switched on, unless it is known to
	be off in the cluster too, or *--without-authentication* is given. If the database has more than 95 % of a member's quota, its
	history is discarded.

	Of a backup on this host that has passed a verification, as nightly ones do, only the checksum is read, unless there is
	something to mend, or a password has changed since.

*restore-lock*, *restore-unpack*
	Locks every host. A member's host that has Deephaven's software but no configuration of etcd gets the backup's; it must have the
	address of one of the backup's members.

*restore-stage*, *restore-try*
	Sends the backup to all members at once, and restores it beside their data, while the cluster runs. Then each member's etcd is
	tried on a copy of that; see TRIALS in *dhetcd-steps*(7). A failure refuses the job. A plan makes no trial.

*restore-save*
	With a quorum, saves the present data as this job's
	backup; restoring that backup undoes the restore. Writes between then and the swap exist only in the old data.

*restore-block*, *restore-config*, *restore-swap*
	Keeps *dh-etcd* from starting, also at a boot, with the drop-in _zz-dhetcd-restore.conf_. Updates passwords and lists of members.
	Stops every member, which begins the outage, and swaps its data.

*restore-decide*
	The point of no return: records on every host that the restored data is final. A failure, a crash or *dhetcd cancel* before
	this step gives every member its old data back. After it, the job is completed, even if another host takes it over. If a
	minority of the members becomes unreachable, they are started when they return.

*restore-start*, *restore-verify*, *unlock*
	Starts the members, which ends the outage. Verifies data, members and clients, and prints what is left to do.

The old data stays beside each data directory as _DIRECTORY.dhetcd-JOB.restore-stage_, or inside it if it is a mount point.
*dhetcd prune-data* deletes it.

# MEMBERS THAT DO NOT ANSWER

Such members are left out of the new cluster, and of every list of endpoints. So are those of *--leave-out=*, whose etcd must not
run. If they are a majority, they may still serve
clients, so the restore is refused without *--others-are-off*.

When one returns, its etcd is stopped and disabled, its data is kept, its client folders get the new endpoints, and a notification is
sent. If it may have been in use as a second cluster, a person decides instead; see *dhetcd-history*(7). To make it a member again:

	dhetcd add --move-data-aside NODE

# SEE ALSO

*dhetcd*(1), *dhetcd-backup*(1), *dhetcd-rescue*(1), *dhetcd-doctor*(1), *dhetcd.conf*(5)
