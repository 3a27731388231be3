dhetcd-restore(1)

# NAME

dhetcd-restore - restore the whole etcd cluster from a backup

# SYNOPSIS

*dhetcd* [*plan*] *restore* [_OPTION_...] _BACKUP_ [_JOB_]

# DESCRIPTION

*dhetcd restore* replaces the data of every member with a backup, with or without a quorum. Writes made after the
backup are no longer served. *Restart all Deephaven processes afterwards.*

_BACKUP_ is an ID from *dhetcd backup --list*. Root can also give a file, which may be compressed, or "-": an
export, the output of *etcdctl snapshot save*, or a member's _snap/db_. The last has no checksum, and may be missing
the latest writes. _JOB_ is a stuck job that the restore supersedes.

Every member needs *etcdutl* or *etcdctl* of etcd's minor version in _/usr/bin_ or _/usr/local/bin_, room for the
backup plus 192 MiB in _/var/lib/dhetcd_, and room for the restored data next to the current data.

The restored cluster has a new cluster ID and a higher revision than any client has seen, so existing watches fail
instead of missing changes. The client directories get the passwords of the backup. The job clears alarms, enables
authentication, and discards old revisions if the database exceeds 95% of the quota. A reinstalled host with the
address of a member gets its configuration from the backup.

The job prepares and tests the data on every member while the cluster keeps running, and backs up the current data
if there is a quorum. etcd is unavailable only from *restore-swap* to *restore-start*. Until *restore-decide*, which
lies between them, a failure, a crash or a cancellation returns every member to its old data. After that, the job
is always completed. The old data is moved aside.

Unreachable members are left out of the restored cluster and the client endpoints. For what happens when they
return, see *dhetcd-history*(7).

# OPTIONS

*--leave-out=*_ADDRESS_[,...]
	Also leave out these members. etcd must not be running on them.

*--others-are-off*
	Proceed although a majority is unreachable. Make sure that those hosts are powered off, because they could
	otherwise still be serving clients.

*--without-authentication*
	If authentication is disabled in the backup, leave it disabled.

*--force*
	Proceed although a client directory or a peer fails in the trial start of etcd.

*--yes*
	Skip the plan and the confirmation. You need this if planning takes more than 150 seconds.

# SEE ALSO

*dhetcd*(1), *dhetcd-backup*(1), *dhetcd-rescue*(1), *dhetcd-history*(7)
