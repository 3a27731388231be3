dhetcd-restore(1)

# NAME

dhetcd-restore - restore the whole etcd cluster from a backup

# SYNOPSIS

*dhetcd* [*plan*] *restore* [_OPTION_...] _BACKUP_ [_JOB_]

# DESCRIPTION

*dhetcd restore* replaces the data of every member with the contents of a backup. Run it on a member. It works
with or without a quorum. The command first shows a plan that compares the keys in the backup with the current
ones, and asks for confirmation.

etcd is unavailable while the data is swapped, and writes made after the backup are no longer
served. *Restart all Deephaven processes afterwards.*

The restored cluster has the same members and a new cluster ID. Its revision is higher than any that a client
has seen, and all earlier revisions are marked as compacted. Existing watches therefore fail instead of
silently missing changes. The plan warns you if *etcdutl* is too old to do this.

Every member needs:

- *etcdutl* or *etcdctl* in _/usr/bin_ or _/usr/local/bin_, with the same minor version as etcd
- free space in _/var/lib/dhetcd_ for the backup plus 192 MiB
- free space for the restored data next to the current data

# ARGUMENTS

_BACKUP_
	A backup ID from *dhetcd backup --list*. If this host does not have the backup, or its copy of a
	nightly backup is damaged, a copy is fetched from another host.

	Root can also give a file name, or "-" for standard input. The file can be an exported backup, the
	output of *etcdctl snapshot save*, or the _snap/db_ file of a member, and it may be compressed. A
	_snap/db_ file has no checksum, and may be missing the latest writes.

_JOB_
	The ID of a stuck job that has locked the hosts. The restore supersedes that job.

# OPTIONS

*--leave-out=*_ADDRESSES_
	Exclude the members in this comma-separated list from the restored cluster. etcd must not be running
	on them.

*--others-are-off*
	Proceed even though a majority of the members is unreachable. Make sure that those hosts are really
	powered off, because they could otherwise still be serving clients.

*--without-authentication*
	If authentication is disabled in the backup, leave it disabled.

*--force*
	Proceed even if a client directory or a peer fails in the trial start of etcd.

*--yes*
	Skip the plan and the confirmation. The job still runs the same checks. You need this option if the
	backup is so large that planning takes more than 150 seconds.

For the general options and the exit status, see *dhetcd*(1).

# STEPS

*restore-probe*
	Restores the backup into a temporary etcd, and logs in with the passwords from the client directories.
	If the backup has different passwords, the client directories will be updated to match. The job is
	refused if the etcd user root would be unable to log in.

	This step also repairs the data. It clears alarms, and discards old revisions if the database exceeds
	95% of a member's quota. It enables authentication, unless you pass *--without-authentication* or
	authentication is known to be disabled in the current cluster too.

	For a verified backup on this host, only the checksum is tested, unless a repair is needed or a
	password has changed.

*restore-lock*
	Locks every host.

*restore-unpack*
	Installs the configuration from the backup on hosts that have Deephaven but no etcd configuration.
	Such a host must have the address of one of the members in the backup.

*restore-stage*
	Restores the backup next to the data of each member, while the cluster keeps running. A member that
	already has a copy of the backup checks its SHA-256, and uses that copy. The backup is sent to members
	whose copy is missing or damaged.

*restore-try*
	Starts each member's etcd in isolation, on a copy of the restored data. If that fails, the job is
	refused. A plan does not run this test. See TRIALS in *dhetcd-site*(7).

*restore-save*
	If the cluster has a quorum, saves the current data as the backup of this job. Any later writes exist
	only in the old data directories.

*restore-block*
	Prevents *dh-etcd* from being started, even after a reboot.

*restore-config*
	Updates the passwords and member lists in the configuration files.

*restore-swap*
	Stops every member and swaps in the restored data. The outage starts here. The old data is moved to
	_DIRECTORY.dhetcd-JOB.restore-stage_, or to a subdirectory if the data directory is a mount point.

*restore-decide*
	Records on every host that the restored data is final. This is the point of no return. Before it, a
	failure, a crash or *dhetcd cancel* returns every member to its old data. After it, the job is always
	completed, even if another host takes it over. If a minority of the members becomes unreachable, they
	are started when they come back.

*restore-start*
	Starts the members, which ends the outage.

*restore-verify*
	Checks the data, the members and the clients.

*unlock*
	Unlocks every host.

# UNREACHABLE MEMBERS

Members that are unreachable when the job starts, and those listed in *--leave-out=*, are excluded from the
restored cluster and from all client endpoints. If a majority is unreachable, the restore is refused unless
you pass *--others-are-off*. For what happens when an excluded member comes back, see *dhetcd-history*(7).

# EXAMPLES

List the backups, and see what restoring one would change:

```
dhetcd backup --list
dhetcd plan restore 60a00d4f
```

Restore that backup:

```
dhetcd restore 60a00d4f
```

As root, restore an exported backup:

```
dhetcd restore /srv/etcd.tar
```

# SEE ALSO

*dhetcd*(1), *dhetcd-backup*(1), *dhetcd-rescue*(1), *dhetcd-history*(7)
