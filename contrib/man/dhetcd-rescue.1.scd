dhetcd-rescue(1)

# NAME

dhetcd-rescue - continue with one member after the quorum is permanently lost

# SYNOPSIS

*dhetcd rescue* [_OPTION_...] [_JOB_]

# DESCRIPTION

*dhetcd rescue* turns this voter into a cluster of one member. It is refused while a majority responds, if the
member's database has never had a key, or if the member has a separate _wal-dir_ or links in its data directory. _JOB_
is a stuck job that the rescue supersedes.

*A rescue can lose acknowledged writes.* If you can bring a lost member back with its data, do that instead.
Otherwise use the survivor with the most recent data, and restart the Deephaven processes afterwards.

The job first starts etcd on a copy of the data. It then moves the data directory aside, starts a copy with
_force-new-cluster_, clears alarms, and removes the lost members from this host's files. The point of no return is
the moment when etcd becomes ready. Until then, a failure or the return of the quorum rolls the rescue back.

A lost member that returns is stopped, as *dhetcd-history*(7) describes. If there is no ssh login between it and the
cluster, run *systemctl disable --now dh-etcd* there yourself. If a stuck job had locked it, also call *Unlock*; see
*org.dhetcd1*(5).

After a power cut, the database can contain writes that the raft log lacks. With etcd before 3.5.22, or 3.6.0, the
rescue is then refused, and prints the commands that rescue from a copy of the database. In any other case, copy
_member/snap/db_ only after etcd has run once since the power cut, or the newest writes may be missing.

# OPTIONS

*--yes-i-lose-quorum*
	Perform the rescue. Without it, the job only shows what would be lost, and ends as "refused".

*--from-snapshot=*_BACKUP_
	Use a backup ID, or a path with a slash, instead of the member's data. The cluster gets a new ID and the
	passwords of the backup. The requirements of *dhetcd-restore*(1) apply.

*--compact*
	Discard the old revisions of all keys, and defragment the database.

*--without-authentication*
	If authentication is disabled in the backup, leave it disabled.

# SEE ALSO

*dhetcd*(1), *dhetcd-restore*(1), *dhetcd-doctor*(1), *dhetcd-history*(7)
