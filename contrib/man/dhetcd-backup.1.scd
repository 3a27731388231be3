dhetcd-backup(1)

# NAME

dhetcd-backup, dhetcd-backup.timer - create, verify, export and list etcd backups

# SYNOPSIS

*dhetcd backup* [*--nightly*]

*dhetcd backup --list*

*dhetcd backup --verify* [_JOB_|_FILE_|-]

*dhetcd backup --export=*_FILE_ [_JOB_]

# DESCRIPTION

*dhetcd backup* saves the etcd data together with the configuration of this host. The data is read from a
member whose data matches the majority. The job is refused if there is not enough disk space.

A backup has the ID of the job that created it, but can be restored without the record of that job. It is a
directory with these files:

_etcd.snapshot_
	The etcd data.

_configuration.tar_
	The etcd configuration of the host, its client directories, the configuration package and
	_cluster.cnf_.

_description.json_
	When, where and why the backup was made, its checksum, and whether it has been verified.

# OPTIONS

*--list*
	List the backups on this host and on the members listed in its _config.yaml_. This works even if etcd
	is not running. Unreachable hosts are reported on standard error.

	For an unverified backup, the revision and the number of keys are those read just before it was saved.
	Users without the polkit action *org.dhetcd1.inspect* see only the backups recorded by jobs on this
	host.

*--verify* [_JOB_|_FILE_|-]
	Test that a backup can be restored; see VERIFICATION. The default is the newest good backup on this
	host. The backup of _JOB_ is fetched from another host if necessary. Root can also give a file, which
	may be compressed, or "-" for standard input.

*--export=*_FILE_ [_JOB_]
	Write a backup to _FILE_ as a tar archive, or to standard output if _FILE_ is "-". With _JOB_, this
	host's copy of that backup is exported. Otherwise a new backup is created.

	The archive contains private keys and passwords, and is not encrypted. Only root can export a backup.

*--nightly*
	Create, verify and distribute a backup, check the earlier ones, and delete expired ones; see THE
	NIGHTLY BACKUP.

For the general options and the exit status, see *dhetcd*(1).

# THE NIGHTLY BACKUP

*dhetcd-backup.timer* starts *dhetcd-backup.service* between 00:30 and 01:00. The service
runs *dhetcd backup --nightly*, which has the five steps below. Other backups consist of the first step only.

*save*
	Saves a backup. The timer can be enabled on every member, because a nightly job first waits for any
	other member that is making one. If another host has verified and copied a backup since this host's
	last run, and within the last 12 hours, the job finishes without creating another.

*prove*
	Verifies the backup. If verification fails, the job fails. The backup is then not copied, and no
	verified backup is deleted.

	If the number of keys has dropped by half or more since the previous nightly backup, that earlier
	backup is marked as _held_. It is kept until you delete its directory on each host. The job and the
	doctor warn until the number of keys recovers, for at most a week.

*copy*
	Copies the backup to as many other members as *Copies=* in *dhetcd.conf*(5) specifies. A host is
	skipped with a warning if it is off, has an older dhetcd, or is short of space. On the file system
	that holds the etcd data, a copy must leave 512 MiB plus the database size free.

	A copy passes through _/var/lib/dhetcd_ even if *Directory=* is set. It is listed only after it has
	been checked and synced to disk. A former member sends no copies, because its configuration may be out
	of date.

*check*
	Has each reachable member in turn read all its backups from disk and compare their checksums. A copy
	that fails is marked as damaged, and no longer counts as verified. A damaged copy of a nightly backup
	is replaced with a good one from another member. The job logs a warning in both cases.

*prune*
	Deletes expired nightly backups on every member whose backups were checked, according to that member's
	own settings.

# REASONS AND RETENTION

How long a backup is kept depends on the reason it was made. The settings are described in *dhetcd.conf*(5).

*nightly*
	Created by *--nightly*. Each host keeps the newest *KeepBackups=* verified backups, one backup per day
	for *KeepBackups=* days, and one per week for *KeepWeeks=* weeks. Days and weeks without a backup are
	not counted. Unverified and damaged backups are counted separately.

*manual*
	Created by *dhetcd backup*. Each host keeps the newest *KeepBackups=* of these, regardless of age.

*export*
	Created by *--export=*. These are kept like manual backups, but counted separately.

*job*
	Created by a job such as *add* before it changed the cluster. It is deleted with the job record.

*replaced*
	The data that a restore replaced. It is deleted with the job record, and never counts as the last good
	backup.

The newest verified backup on a host is never deleted, and neither is a backup with the configuration ID of
another installation. When dhetcd looks for the newest backup, it ignores those of other installations, and
those dated more than a day in the future.

# VERIFICATION

Verification checks the SHA-256 checksum of every file, and the structure of the archive. It then restores the
data into a temporary etcd without network access, logs in with the passwords from the backup, and reads every
key. The result lists anything that could not be checked. For example, a copied _snap/db_ file has no
checksum.

A backup is marked as damaged only if a checksum is wrong, the nightly check gets a read error, or etcd reports
damaged data. After any other failure, it keeps its previous state. If only the configuration in an archive is
damaged, you can extract _etcd.snapshot_ with *tar*(1) and restore that file.

Input that does not start like a backup is refused at once. Piped or compressed input is copied to a temporary
file next to the nightly backups, and is refused if that would leave less than 192 MiB free. The copy of piped
input is deleted when the command exits, so keep the command running while its job is queued. The temporary
etcd ignores any _ETCD\*_ variables in the environment of systemd.

# FILES

_/var/lib/dhetcd/backups/JOB_
	A nightly backup, or a copy received from another member.

_/var/lib/dhetcd/jobs/JOB_
	Any other backup.

If *Directory=* is set in the [backup] section of *dhetcd.conf*(5), all backups are stored there instead. Only
root can read a backup. dhetcd ignores a backup directory that another user could have created or modified.

# EXAMPLES

Create a backup and verify it:

```
dhetcd backup
dhetcd backup --verify
```

As root, export an existing backup so that you can store it outside the cluster:

```
dhetcd backup --export=/srv/etcd.tar 60a00d4f
```

Enable the nightly backup, and the hourly doctor, on all members:

```
dhetcd setup --nights
```

# SEE ALSO

*dhetcd*(1), *dhetcd-restore*(1), *dhetcd.conf*(5), *dhetcd-monitor*(8)
