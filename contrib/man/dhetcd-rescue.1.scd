dhetcd-rescue(1)

# NAME

dhetcd-rescue - continue with one member after the quorum is permanently lost

# SYNOPSIS

*dhetcd rescue* [_OPTION_...] [_JOB_]

# DESCRIPTION

An etcd cluster that has lost half or more of its voters accepts no writes and no membership
changes. *dhetcd rescue* turns one surviving member into a working single-member cluster.

*A rescue can lose data.* The survivor may be missing the most recent writes, even ones that were acknowledged
to clients. If you can bring a lost member back with its data, do that instead. Otherwise, run the rescue on
the survivor with the most recent data.

Restart the Deephaven processes afterwards. The summary of the job lists the commands.

If a stuck job has locked this host, pass its ID as _JOB_. The rescue supersedes that job.

A rescue is refused unless all of the following are true:

- This host is a voting member.
- No majority of the voters responds.
- No other job is running or queued on this host.
- All of the member's data is inside its data directory. A separate _wal-dir_ and symbolic links to other
  locations are not supported.

# OPTIONS

*--yes-i-lose-quorum*
	Perform the rescue. Without this option, the job is only a preview: its summary shows what was found,
	what a rescue would do, and what would be lost. A preview changes nothing, ends in the state "refused",
	and exits with status 1.

*--from-snapshot=*_BACKUP_
	Use a backup instead of the member's own data. _BACKUP_ is a backup ID, or a path that contains a
	slash. The requirements of *dhetcd-restore*(1) apply. The rescued cluster gets a new cluster ID, and
	has the passwords that were valid when the backup was made. A backup file must not change until it has
	been restored.

*--compact*
	Discard the old revisions of all keys, and defragment the database. This cannot be undone.

*--without-authentication*
	If authentication is disabled in the backup, leave it disabled.

For the general options and the exit status, see *dhetcd*(1).

# STEPS

. The job locks this host and starts etcd on a copy of the data in _/var/lib/dhetcd_ (step *rescue-try*). If
  this reveals damaged data, an expired certificate, a wrong password or a full database, the job is refused.
  See TRIALS in *dhetcd-site*(7).
. It stops and disables *dh-etcd*, and renames the data directory to _DIRECTORY.dhetcd-JOB.rescue-data_. A
  copy of the data, or the backup, takes its place.
. It reduces _initial-cluster_ to this member and starts etcd. If the member's own data is used, this one
  start has _force-new-cluster: true_.
. It enables *dh-etcd* again if it was enabled before.
. With etcd before 3.5.22, or 3.6.0, it makes the member write a raft snapshot if it has none (step
  *rescue-raft*). The log of these versions may now lack a write that the database contains, and with a
  snapshot, later members receive the database instead of the log. For this, the job restarts etcd once with
  a lower _snapshot-count_, and then restores that setting. If no snapshot is written, the job only warns.
. It restarts etcd with its final configuration, and tests a read and a write. It also
  clears alarms, and removes the lost members from the client endpoints and the configuration package on this
  host.

The point of no return is the moment when etcd becomes ready, because clients can write from then on. Until
then, the rescue is rolled back if it fails or if the other members regain a quorum. After a crash while etcd
was starting, the rescue is completed, unless the other members have regained a quorum.

# A DATABASE THAT IS AHEAD OF THE LOG

After a power cut, the database can contain several writes that the raft log does not record as committed.
With etcd before 3.5.22, or 3.6.0, the rescued member would then ignore as many new requests. If the trial
shows this, the job is refused and prints two commands. The first copies the member's own database,
_member/snap/db_ in the data directory, and the second passes that copy to *--from-snapshot=*. This keeps all
writes that the database contains. Delete the copy afterwards.

In any other case, copy a database only after etcd has been started once since the power cut. Until then, the
newest acknowledged writes may exist only in the log.

# MEMBERS THAT RETURN

If a lost member comes back, dhetcd stops and disables its etcd, as described in *dhetcd-history*(7). This
requires an ssh login between that host and the cluster, in either direction. If there is none,
run *systemctl disable --now dh-etcd* on the host yourself. If a stuck job had locked the host, also call
the *Unlock* method described in *org.dhetcd1*(5).

# EXAMPLES

Preview a rescue on this host, and then perform it:

```
dhetcd rescue
dhetcd rescue --yes-i-lose-quorum
```

Later, on the rescued host, add two former members that still have their old data:

```
dhetcd add --move-data-aside 10.128.1.150 10.128.1.151
```

# SEE ALSO

*dhetcd*(1), *dhetcd-restore*(1), *dhetcd-doctor*(1), *dhetcd-history*(7)
