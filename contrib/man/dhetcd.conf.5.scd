dhetcd.conf(5)

# NAME

dhetcd.conf, dhetcd.conf.d - the configuration of dhetcd

# SYNOPSIS

/etc/dhetcd/dhetcd.conf

/etc/dhetcd/dhetcd.conf.d/\*.conf

# DESCRIPTION

The file is read first, then the drop-ins (at most 256) in the order of their names; a later setting replaces an earlier one,
and an empty value of a name or path resets it to its default. Sections and settings may be written in capitals or not. Lines
that begin with _#_ or _;_ are comments, and so is the rest of a line where a space or tab precedes one of the two.
A line has at most 198 characters and does not begin with a space.

It is read when a job is requested, on the host where it is requested; what it was requested with stays with it. A value that
means nothing refuses the job, with file and line. Unknown settings do nothing, and are named by *dhetcd config*, which
shows what the files come to, and in the journal of the job.

# [SSH]

How the other hosts are reached. Nothing is ever asked on a terminal, and unknown host keys are refused. Root's own ssh
configuration counts too, for what it takes to reach a host (_ProxyJump_, _HostName_, keys); user and port are those below. What
the login shell there prints before the connection is made does no harm.

*User=*
	The user on the other hosts. Default: root. *dhetcd-ssh* is made for this; see *dhetcdd*(8). Any other must be in the group
	*dhetcd-ssh* there.

*IdentityFile=*
	The private key. Default: _/etc/dhetcd/ssh/id_ed25519_ when it is there, else _id_ecdsa_ or _id_rsa_ in that folder, else
	ssh's own. Where any host is in FIPS mode, Ed25519 does not work: keep one of the other two alone there.

*KnownHostsFile=*
	The host keys, besides _/etc/ssh/ssh_known_hosts_. Default: _/etc/dhetcd/known_hosts_.

*Port=*
	1 to 65535. Default: 22.

*ConnectTimeoutSec=*
	1 to 3600. Default: 10.

# [ETCD]

*CAFile=*, *CertFile=*, *KeyFile=*
	CAs of the members' client port, and the certificate and key to log in with. Without *CAFile=*, dhetcd trusts what the members have
	in their own files, and asks their hosts for it. Set it where ssh does not reach them, or to give new nodes' clients a CA that no member
	has in its files; see TRUST in *dhetcd-steps*(7). By default the other two are found in the root client's folder by their content.

*DataDirectory=*
	Where etcd's data may be besides _/var/lib/etcd_: what *data-dir* in config.yaml names is moved and owned below these
	two only, since that file belongs to the user etcd. dhetcdd needs _ReadWritePaths=_ of the same in a drop-in, too. A
	symbolic link of root below _/var/lib/etcd_ is as good. Read on the host concerned. Default: nowhere else.

# [JOB]

*Restart=*
	_needed_: running members are restarted only where they have to trust a new CA. _always_: as the vendor's page does.
	Default: needed.

*SyncMargin=*
	How many log entries a new node may be behind the leader to be promoted; 0 to 1000000000. Default: 1000.

*SyncTimeoutSec=*
	How long a new node may take to receive its data and to catch up, and the snapshot of etcd's data to be read. Default: 1800.

*StepTimeoutSec=*
	How long any other step may take on a host, and a starting node may receive no data. Default: 120.

*WaitTimeoutSec=*
	How long a job may wait for its turn. Default: 86400.

*MoveDataAside=*
	_yes_ or _no_: as *--move-data-aside* of *dhetcd*(1). Default: no.

*RequireOdd=*
	_yes_ or _no_: as *--require-odd* of *dhetcd*(1). Default: no.

*EarlyElection=*
	_yes_ or _no_: whether the only member of a cluster is told to elect itself at once when a job restarts it. That shortens the gap in
	writes by 1 to 2 seconds, and uses etcd's protocol between members, not its public API; see *trust-new-ca* in *dhetcd-steps*(7).
	*dhetcd plan* says where it applies. Default: no.

*KeepJobs=*, *KeepDays=*
	The records of jobs that have ended are removed when there are *KeepJobs=* newer ones that ended in the same way (1 to
	10000), or when they ended more than *KeepDays=* days (1 to 36500) before the newest two: however many jobs are refused or canceled, one that
	succeeded can still be rolled back. Stuck ones are kept. Defaults: 20 and 90.

	On every host they also apply, with the settings there, to what the host keeps of jobs: its records and snapshots.

*KeepBackups=*
	How many snapshots of *dhetcd backup* are kept, with the records of their jobs, to which the two above do not apply; 1 to 10000. When one
	more has succeeded, the oldest is removed. Each takes as much of _/var/lib/dhetcd_ as etcd's database. Default: 7.

# [BACKUP]

*Directory=*
	An existing directory, usually on another file system, in which backups are kept as _JOB/etcd.snapshot_ and _JOB/configuration.tar_. They
	hold keys and passwords. Those of expired jobs are removed at the next backup; what another installation has left there stays. Empty, the
	default: in the job's folder in _/var/lib/dhetcd_.

# [RECOVER]

*BudgetSec=*
	How long going back, or going forward after the promotion, is tried before a job is called stuck, and how long a learner may
	be silent before its job is rolled back; 1 to 86400. Default: 300.

*RetryBudgetSec=*
	How long a stuck job is tried each time *dhetcd-recover.timer* comes; 1 to 86400. At least one try is made. Default: 30.

# [SCRIPTS]

*WritePaths=*
	More files and directories that the vendor's scripts may change on the host itself, separated by spaces (*dhetcd-steps*(7)). They are
	snapshotted before each script, and restored by a rollback. For a file, or a path that does not exist yet, the directory above is writable, and
	only the path itself is restored. A job that fails with "Read-only file system" prints the line to set. Read on the host concerned. Default: none.

*CopyPaths=*
	More directories of which the scripts get copies to write to, separated by spaces. Each must exist. What a script writes there is
	discarded. Read on the host concerned. Default: none.

*WritableByOthers=*
	_yes_ or _no_: whether the vendor's scripts may belong to, or be writable by, others than root. They run as root, so whoever can
	write to _install_, _bin_ or _lib_ below _/usr/illumon/latest_ can become root; with _no_ such a host is refused before anything
	is changed. Say _yes_ where that is known, as where DH_ADMIN_USER owns the installation and may run these scripts with *sudo*
	anyway. Read on the host concerned. Default: no.

# [INSTALL]

*TimeoutSec=*
	How long one run of the vendor's installer may take before it is ended; 1 to 31622400. Default: 10800 (3 hours).

# [METRICS]

*TextfileDirectory=*
	The directory of *node_exporter*'s textfile collector. Where it exists, _dhetcd.prom_ there is replaced whenever the state of
	a job changes; see METRICS in *dhetcdd*(8). Empty: none. *dhetcdd.service* must be allowed to write there: another
	directory than the default needs a _ReadWritePaths=_ in a drop-in. Default: _/var/lib/prometheus/node-exporter_.

Times are whole seconds, where nothing else is said 1 to 31622400.

# SEE ALSO

*dhetcd*(1), *dhetcdd*(8)
