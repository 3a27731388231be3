dhetcd-backup(1)

# NAME

dhetcd-backup, dhetcd-backup.timer - create, verify, export and list etcd backups

# SYNOPSIS

*dhetcd backup* [*--nightly*|*--list*]

*dhetcd backup --verify* [_JOB_|_FILE_|-]

*dhetcd backup --export=*_FILE_ [_JOB_]

# DESCRIPTION

*dhetcd backup* saves the etcd data together with the configuration of this host. It needs a leader, and changes
and locks nothing. A backup has the ID of its job, but can be restored without the job's record.

# OPTIONS

*--list*
	List the backups on this host and on the members, even if etcd is down.

*--verify* [_JOB_|_FILE_|-]
	Check the checksums of a backup, restore it into a temporary etcd without network access, log in with its
	passwords, and read every key. The default is the newest good backup on this host. Only root can give a
	file, which may be compressed, or "-" for standard input.

	Piped or compressed input is copied next to the nightly backups, and must leave 192 MiB free. Keep the
	command running while its job is queued, because it deletes the copy of piped input when it exits.

*--export=*_FILE_ [_JOB_]
	As root, write a new backup, or that of _JOB_, as a tar archive. "-" is standard output. *The archive
	contains private keys and passwords, and is not encrypted.*

*--nightly*
	Run the nightly backup now.

# THE NIGHTLY BACKUP

*dhetcd-backup.timer* starts *dhetcd-backup.service* between 00:30 and 01:00. It can be enabled on every member,
because a host makes no backup, and sends no notification, if another has just made one. A former member makes none, and reports that once.
A member without the etcd root client leaves the backup to the others, and fails only if no reachable member has that client.

. *save* and *prove* create and verify the backup. If that fails, no verified backup is deleted.
. *copy* sends it to as many other members as *Copies=* specifies. A host that is off or short of space is skipped
  with a warning.
. *check* has each member compare all its backups with their checksums. A copy that differs, or lacks one of its
  files, is damaged. It does not count as verified until it passes again, and that of a nightly backup is replaced from
  another member. To get rid of a backup, delete its whole directory.
. *prune* deletes the expired nightly backups on the members that were checked.

If the number of keys has dropped by half since the previous night, the earlier backup is _held_ until you delete
its directory on each host. The job and the doctor warn for up to a week.

# REASONS AND RETENTION

*nightly*
	Each host keeps the newest *KeepBackups=* verified backups, one per day for *KeepBackups=* days, and one
	per week for *KeepWeeks=* weeks. Days and weeks without a backup are not counted.
	A damaged backup is kept in addition, for as long as it would have been otherwise.

*manual*, *export*
	Each host keeps the newest *KeepBackups=* of each.

*job*, *replaced*
	The data from before a job, and the data that a restore replaced. These expire with the job record.

The newest verified backup on a host is never deleted, and neither is a backup of another installation.

# FILES

A backup is the directory _/var/lib/dhetcd/backups/JOB_ if it is a nightly one or a copy, and otherwise
_/var/lib/dhetcd/jobs/JOB_. *Directory=* in the [backup] section of *dhetcd.conf*(5) replaces both. Only root can
read it. It contains:

_etcd.snapshot_
	The etcd data. If only another file is damaged, copy or extract this one, and restore it.

_configuration.tar_
	The host's etcd configuration, its client directories, the configuration package and _cluster.cnf_.

_description.json_
	When, where and why the backup was made, its checksum, and whether it has been verified.
	An empty file _damaged_ beside it marks a failed check.

# SEE ALSO

*dhetcd*(1), *dhetcd-restore*(1), *dhetcd.conf*(5), *dhetcd-monitor*(8)
