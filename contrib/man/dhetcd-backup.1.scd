dhetcd-backup(1)

# NAME

dhetcd-backup, dhetcd-backup.timer - make, verify, copy and list backups of etcd's data

# SYNOPSIS

*dhetcd backup* [*--nightly*]++
*dhetcd backup --list*++
*dhetcd backup --verify* [_JOB_|_FILE_|-]++
*dhetcd backup --export=*_FILE_ [_JOB_]

# DESCRIPTION

A backup is a folder with etcd's data (_etcd.snapshot_); the host's configuration, client folders, configuration package and _cluster.cnf_
(_configuration.tar_); and _description.json_. It has the ID of the job that made it, and is usable without that job's record. The data
comes from a member that agrees with the majority. The job is refused if the disk has too little space.

*--export=* makes a backup, or takes this host's copy of _JOB_, and writes it as one tar archive; _-_ is standard output. The archive has keys
and passwords and is not encrypted, so only root may export.

# THE NIGHTLY BACKUP

*dhetcd-backup.timer* starts *dhetcd-backup.service* between 00:30 and 01:00. The service runs *dhetcd backup --nightly*, which has four
steps; other backups have only the first.

*save*
	Waits while another member makes the nightly backup. If another host has verified and copied a backup since this host's last
	run, and within 12 hours, the job ends here. Otherwise it saves a backup.

*prove*
	Verifies the backup. If that fails, the job fails, and neither copies the backup nor prunes a verified one. If the backup has at most half of
	the last night's keys, the earlier backup is _held_: it stays until you remove its folder on each host. The job and the doctor then warn
	until the keys are back, for at most a week.

*copy*
	Sends the backup to other members until *Copies=* of them have it. A host that is off, has an older dhetcd or lacks the room is skipped with
	a warning. On etcd's file system, 512 MiB plus the database's size stay free. A copy passes through _/var/lib/dhetcd_, even with
	*Directory=*, and is listed only once it is checked and synced. A former member sends no copy, because its configuration may be outdated.

*prune*
	Every member that answers removes its expired nightly backups, by its own settings.

# REASONS AND RETENTION

*nightly*
	A host keeps the newest *KeepBackups=* verified backups, one backup a day for *KeepBackups=* days, and one a week for *KeepWeeks=*
	weeks. Days and weeks without a backup do not count. Unverified backups are counted separately.

*manual*, *export*
	Made by *dhetcd backup*, and for *--export*. A host keeps *KeepBackups=* of each, however old.

*job*
	Made by a job such as *add*, and removed with the job's record.

*replaced*
	The data that a restore has replaced. It is removed with the job's record, and never counts as the last good backup.

A host's newest verified backup is never pruned, nor is a backup with another configuration ID. The latter never counts as the newest, nor does
one dated more than a day ahead.

# THE LIST

*--list* asks this host and the members in its _config.yaml_; etcd need not run. Hosts that do not answer are named on standard error. For
an unverified backup, the revision and the number of keys were read just before it was saved. A user without *org.dhetcd1.inspect* sees only
what this host's jobs have recorded.

# VERIFICATION

*--verify* checks every file's SHA-256 and the archive's structure. It then restores the data into a throwaway etcd without a network, logs
in with the backup's passwords, and reads every key. The default is this host's newest good backup. The result says what could not be
checked; a copied _snap/db_, for example, has no checksum.

A _JOB_ is fetched from another host if necessary. A _FILE_ may be compressed, and _-_ is standard input; both are for root only.
Temporary copies lie beside the nightly backups. If only an archive's configuration is damaged, extract _etcd.snapshot_ with *tar*(1), and
restore that.

A backup counts as damaged only if a checksum is wrong, or if etcd reports damaged data. After any other failure the backup "could not be
verified", and keeps its state. The throwaway etcd ignores _ETCD\*_ variables in systemd's environment.

# FILES

_/var/lib/dhetcd/backups/JOB_
	A nightly backup, or a copy of one.

_/var/lib/dhetcd/jobs/JOB_
	Any other backup. With *Directory=* in [backup], all backups are there instead.

Only root can read a backup. A folder that another account could have made or changed is ignored.

# SEE ALSO

*dhetcd*(1), *dhetcd-restore*(1), *dhetcd.conf*(5), *dhetcd-monitor*(8)
