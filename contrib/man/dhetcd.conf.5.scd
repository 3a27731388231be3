dhetcd.conf(5)

# NAME

dhetcd.conf, dhetcd.conf.d - the configuration of dhetcd

# SYNOPSIS

/etc/dhetcd/dhetcd.conf

/etc/dhetcd/dhetcd.conf.d/\*.conf

# DESCRIPTION

The main file is read first, then the drop-ins (at most 256) in the order of their names. A later setting replaces an earlier one, and an empty
value resets a name or path to its default. Names of sections and settings are not case-sensitive. *HostName=*, *HostPort=*, *Environment=*
and *Answer=* are lists: each line adds to the list, and an empty value clears it. A comment begins with _#_ or _;_, at the start of a line or
after a space or tab. A line has at most 198 characters; a backslash at its end continues it. Booleans and times are written as for systemd
(_yes_, _90_, _5min_). Times run from 1 to 31622400 seconds unless stated otherwise.

A job keeps the settings that its host had when it was requested; each host reads its own *DataDirectory=* and [SCRIPTS].
An invalid value refuses the job. *dhetcd config* shows the effective values, and reports unknown settings and repeated lines that drop a value.

# [SSH]

ssh never asks on a terminal, and refuses unknown host keys. Root's
own ssh configuration also applies (_ProxyJump_, _HostName_, keys), except for the user and the port. Output of the remote
login shell before the connection is established is ignored.

*User=*
	The user on the other hosts. It must be root, or in the group *dhetcd-ssh* there, as the account *dhetcd-ssh* is. Default: root.

*IdentityFile=*
	The private key; not Ed25519 if any host is in FIPS mode. Default: _/etc/dhetcd/ssh/id_ed25519_ if it exists, else _id_ecdsa_ or _id_rsa_ there,
	else ssh's own.

*KnownHostsFile=*
	The host keys, besides _/etc/ssh/ssh_known_hosts_. Default: _/etc/dhetcd/known_hosts_.

*HostName=*
	A node's etcd address, a space, and the name or address at which ssh reaches that host: "HostName=10.128.1.150 dh2-mgmt". One line for each host; all hosts can have the same lines. The host key is
	looked up under that name, and *dhetcd trust* stores it there. On the command line, a name of the ssh address stands for the
	etcd address. Default: none.

*Port=*, *HostPort=*
	The port of sshd, and that of one host: "HostPort=10.128.1.150 2222". *dhetcd setup* writes the latter. Default: 22.

*ConnectTimeoutSec=*
	1 to 3600. Default: 10.

# [ETCD]

*CAFile=*, *CertFile=*, *KeyFile=*
	The CAs of the members' client port, and the certificate and key to log in with. Without *CAFile=*, dhetcd trusts the
	certificates in the members' own files, and fetches them from their hosts. Set it if ssh does not reach those hosts, or to
	give the clients of new nodes a CA that no member has in its files; see TRUST in *dhetcd-steps*(7). By default, the
	certificate and key are found in the root client's folder by their content.

*DataDirectory=*
	A directory that may hold etcd's data, besides _/var/lib/etcd_. etcd's account can edit config.yaml, so dhetcd moves a
	*data-dir*, or changes its owner, only below these two. dhetcdd also needs the directory in _ReadWritePaths=_, in a drop-in.
	A symbolic link below _/var/lib/etcd_ that is owned by root works as well. Default: none.

# [JOB]

*Restart=*
	_needed_ or _always_: as *--restart=* of *dhetcd*(1). Default: needed.

*SyncMargin=*
	How many log entries a new node may be behind the leader to be promoted; 0 to 1000000000. Default: 1000.

*SyncTimeoutSec=*
	How long a new node may take to receive its data and catch up, and how long a backup may take. Default: 1800.

*StepTimeoutSec=*
	How long any other step may take on a host, and a starting node may receive no data. Default: 120.

*WaitTimeoutSec=*
	How long a job may wait in the queue. Default: 86400.

*MoveDataAside=*, *RequireOdd=*
	As *--move-data-aside* and *--require-odd* of *dhetcd*(1). Default: no.

*EarlyElection=*
	Shortens the outage of a single member's restart by 1 to 2 seconds, without etcd's public API; see *trust-new-ca* in *dhetcd-steps*(7).
	Default: no.

*KeepJobs=*, *KeepDays=*
	The record of a finished job is removed when *KeepJobs=* newer jobs (1 to 10000) have ended in the same state, or when it
	ended more than *KeepDays=* days (1 to 36500) before the two newest jobs. Refused or canceled jobs therefore never displace a
	successful one that could still be rolled back. Stuck jobs are kept. Defaults: 20 and 90.

	A notification needs the record, so *KeepJobs=1* may lose the first of two quick refusals.

	A host applies its own values to its records and snapshots of other hosts' jobs.

*KeepBackups=*
	How many manual backups and exports are kept, and for how many days nightly backups; 1 to 10000. See *dhetcd-backup*(1).
	Default: 7.

# [BACKUP]

*Directory=*
	An existing directory for the backups, which only root can write. The backups of expired jobs are removed at the next backup;
	another installation's stay. By default backups are in _/var/lib/dhetcd_.

*Copies=*
	How many other members get a copy of a nightly backup, at most; 0 to 16. Default: 2.

*KeepWeeks=*
	For how many weeks this host keeps the week's last nightly backup; 0 to 1000. Default: 4.

# [RECOVER]

*BudgetSec=*
	How long a rollback, or a step after the point of no return, is retried before the job is stuck; and how long a learner may
	fail to answer before its job is rolled back. 1 to 86400. Default: 300.

*RetryBudgetSec=*
	How long a stuck job is retried each time *dhetcd-recover.timer* elapses; 1 to 86400. At least one attempt is made.
	Default: 30.

# [SCRIPTS]

*WritePaths=*
	More files and directories that the vendor's scripts may change, separated by spaces. A rollback puts them back. For a file, or a path
	that does not exist yet, the parent directory is writable, but only the path itself is put back. Default: none.

	The generator and the packager write to copies of these directories, which are discarded if the script fails. The script that enables etcd writes
	in place, and so does any script to a single file or a new directory. These paths are compared just before and after the script's run. A rollback
	undoes every difference, even another program's, and keeps each file that it removes or replaces in _/var/lib/dhetcd/displaced/JOB_. Later
	changes stay.

	If the script was interrupted, the second comparison takes place at the retry or the rollback. A file that was written after the host's
	next boot stays.

	The logs of *sudo*(8) need no setting, and are never rolled back: _/var/log/sudo-io_, and the _logfile_ and _iolog_dir_ in _/etc/sudoers_
	and the files that it includes.

*CopyPaths=*
	More directories of which the scripts get copies to write to, separated by spaces. Each must exist. What a script writes there is
	discarded. Default: none.

*WritableByOthers=*
	Whether the vendor's scripts may be owned by, or writable by, users other than root. Whoever can write _install_, _bin_ or _lib_ below
	_/usr/illumon/latest_ can become root, so _no_ refuses such a host. Set _yes_ if, for example, DH_ADMIN_USER owns them and may run them with
	*sudo* anyway. Default: no.

*LoginEnvironment=*
	Whether the scripts get the variables of root's login on their host: those of _/etc/environment_, and those
	that root's login shell exports. That shell runs interactively in the script's sandbox; if it fails or takes 5
	seconds, it runs again non-interactively. _pam_env.conf_ is not read, *TMPDIR* is not passed on, and no variable is logged. The installer gets
	the login of its own account. Default: yes.

	Unless *WritableByOthers=* is set, the login is skipped if another account can change _/etc/environment_, _/etc/profile.d_ or the shell's startup
	files; the files that those read are not checked. A folder that the login adds to *PATH* is dropped if another account can write it. The
	script's output says so.

*Environment=*
	More variables for the scripts and the installer, as _NAME_=_VALUE_, separated by spaces, with quotes around a value that has
	spaces. $_NAME_ and ${_NAME_} stand for the value so far, and $$ for a dollar sign: "Environment=PATH=/opt/jdk/bin:$PATH".
	Every account can read this file. Default: none.

*Answer=*
	A part of a script's question, " => ", and the line that is typed in reply: "Answer=Overwrite the package? => y". An empty
	answer is the Enter key. For a secret, "file:_PATH_" stands for the first line of a file that only root can change; give it mode 0600. Answers are
	not logged. A question without an answer reads the end of the input, and is shown with the script's output. A script that
	keeps asking is stopped. The installer gets the same answers, but only files that its folder's owner can read. Default: none.

# [INSTALL]

*Directory=*
	The folder of the vendor's installer on this host. With it *dhetcd-add@.service*(8) runs the installer, and *grow* and *install* need no
	*--installer-dir=*. No other verb, bus call or stored schedule uses it. Default: none.

*TimeoutSec=*
	How long one run of the vendor's installer may take before it is stopped. Default: 10800 (3 hours).

# [METRICS]

*TextfileDirectory=*
	The directory of *node_exporter*'s textfile collector. If it exists, the metrics of *dhetcd-monitor*(8) are
	written there. It must not be below _/home_ or _/tmp_. An empty value disables the metrics. Default: _/var/lib/prometheus/node-exporter_.

# SEE ALSO

*dhetcd*(1), *dhetcdd*(8)
