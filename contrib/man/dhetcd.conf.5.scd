dhetcd.conf(5)

# NAME

dhetcd.conf, dhetcd.conf.d - dhetcd configuration files

# SYNOPSIS

_/etc/dhetcd/dhetcd.conf_

_/etc/dhetcd/dhetcd.conf.d/\*.conf_

# DESCRIPTION

All settings are optional. The main file is read first, and then up to 256 drop-ins in order of their names, including those
of *dhetcd-setup*(1). The last value wins. *dhetcd config* shows the result, and reports lines that have no effect.

A job reads the settings of its own host when it starts, and again when it is recovered. Only these are fixed when it is
requested: *Restart=*, *MoveDataAside=*, *RequireOdd=* and *WaitTimeoutSec=*. Each host uses its own *DataDirectory=* and
its own [scripts] section. An invalid value refuses the job.

# SYNTAX

- Section and setting names are not case-sensitive.
- A comment starts with "#" or ";", at the start of a line or after a space or tab.
- A file can have up to 64 KiB, and a line up to 198 characters. A trailing backslash continues a line.
- Booleans and time spans are written as for systemd. A time span is between 1 second and 366 days.
- An empty value resets a name, a path or a list.
- *HostName=*, *HostPort=*, *Environment=* and *Answer=* are lists, to which each line adds.

# [SSH]

Jobs never prompt, and reject unknown host keys. They read root's ssh configuration, except for its user and port, so put
_ProxyJump_ there.

*User=*
	The user to log in as: root, or a member of the group *dhetcd-ssh* on the remote host. Default: root.

*IdentityFile=*
	The private key. Do not use Ed25519 if a host is in FIPS mode. Default: _/etc/dhetcd/ssh/id_ed25519_ or else
	_id_ecdsa_ or _id_rsa_ there, and otherwise the default keys of ssh.

*KnownHostsFile=*
	Trusted host keys, besides _/etc/ssh/ssh_known_hosts_. Default: _/etc/dhetcd/known_hosts_.

*HostName=*
	The etcd address of a node, a space, and another name or address to use for ssh. Default: none.

*Port=*
	The sshd port of the other hosts. Default: 22.

*HostPort=*
	The etcd address of a node, a space, and its sshd port. Default: none.

*ConnectTimeoutSec=*
	How long to wait for a connection, up to 3600 seconds. Default: 10.

# [ETCD]

*CAFile=*
	The CAs that verify the members' client port. Set this if the members' hosts cannot be reached over ssh, or if
	clients need a CA that is in no member's files. See TRUST in *dhetcd-site*(7).

*CertFile=*, *KeyFile=*
	The client certificate and key that dhetcd presents. By default, it looks in the root client directory.

*DataDirectory=*
	A directory besides _/var/lib/etcd_ in which dhetcd may move etcd data and change its owner. Add it to
	*ReadWritePaths=* of _dhetcdd.service_ too. A link of root under _/var/lib/etcd_ needs neither. Default: none.

# [JOB]

*Restart=*
	The default of *--restart=*. Default: needed.

*MoveDataAside=*, *RequireOdd=*
	Always act as with *--move-data-aside* or *--require-odd*. Default: no.

*SyncMargin=*
	How many log entries a learner may be behind at its promotion. Default: 1000.

*SyncTimeoutSec=*
	How long a new node may take to receive its data, and a backup to be saved. Default: 1800.

*StepTimeoutSec=*
	How long any other step may take on one host, and a starting node may receive no data. Default: 120.

*WaitTimeoutSec=*
	How long a job may wait in the queue. Default: 86400.

*EarlyElection=*
	Tell the only member of a cluster to elect itself after a restart. With etcd 3.5 or later, this shortens the write
	pause by 1 to 2 seconds, but uses etcd's internal peer protocol. Default: no.

*KeepJobs=*
	How many finished jobs to keep in each state, from 1 to 10000. Stuck jobs are always kept. With 1, a job may expire
	before its notification is sent. Default: 20.

*KeepDays=*
	Also delete a job that finished this many days before the two newest ones, from 1 to 36500. Default: 90.

*KeepBackups=*
	From 1 to 10000; see REASONS AND RETENTION in *dhetcd-backup*(1). Default: 7.

# [BACKUP]

*Directory=*
	Where to store backups instead of _/var/lib/dhetcd_. It must exist, and be writable only by root. Default: none.

*Copies=*
	How many other members get a copy of each nightly backup, from 0 to 16. Default: 2.

*KeepWeeks=*
	For how many weeks to keep one nightly backup per week, from 0 to 1000. Default: 4.

# [RECOVER]

*BudgetSec=*
	How long to retry a rollback, or a step after the point of no return, before the job becomes stuck. It also limits
	how long a learner may be unresponsive. At most one day. Default: 300.

*RetryBudgetSec=*
	How long to retry a stuck job each time the timer fires. At most one day. Default: 30.

# [SCRIPTS]

These settings widen the sandbox that *dhetcd-site*(7) describes.

*WritePaths=*
	Further files and directories that the scripts may change, separated by spaces. A rollback restores them. For a
	file or a missing path, the parent directory becomes writable, but only the listed path is restored. Default: none.

	Do not list files that other programs write. A rollback may undo every change made there while the script ran. It
	saves what it replaces in _/var/lib/dhetcd/displaced/JOB_.

*CopyPaths=*
	Existing directories of which the scripts get writable copies, which are discarded. Default: none.

*WritableByOthers=*
	Accept scripts that a user other than root can modify. That user could become root, so enable this only if, for
	example, DH_ADMIN_USER owns the scripts and can already run them with sudo. Default: no.

*LoginEnvironment=*
	Give the scripts root's login environment, except for *TMPDIR*. Unless *WritableByOthers=* is set, startup files and
	*PATH* directories that another user can modify are left out. The installer gets that of its own user. Default: yes.

*Environment=*
	Further variables for the scripts and the installer, as _NAME_=_VALUE_ separated by spaces. Values may be quoted.
	$_NAME_ and ${_NAME_} are expanded, and $$ is a dollar sign. Every user can read this file. Default: none.

*Answer=*
	"_PROMPT_ => _ANSWER_" answers a prompt that contains _PROMPT_. Any other prompt receives end-of-file. For a secret,
	use "file:_PATH_", which sends the first line of a file that only root can modify. For the installer, the owner of
	its directory must be able to read that file. Default: none.

# [INSTALL]

*Directory=*
	The directory of the Deephaven installer on this host. *dhetcd-add@.service*(8) and its timer then run the installer,
	which may stop Deephaven. Default: none.

*TimeoutSec=*
	How long one installer run may take before it is terminated. Default: 10800.

*RepeatAfterOutage=*
	Repeat an installer run that an outage has ended, and an interrupted job that runs the installer; see _guarantees.md_. Default: yes.

# [METRICS]

*TextfileDirectory=*
	Where to write the metrics of *dhetcd-monitor*(8), if the directory exists. It must not be under _/home_ or _/tmp_.
	An empty value disables them. Default: _/var/lib/prometheus/node-exporter_.

# EXAMPLES

In _/etc/dhetcd/dhetcd.conf.d/95-local.conf_:

```
[ssh]
HostName=10.128.1.150 dh2-mgmt
HostPort=10.128.1.150 2222

[job]
SyncTimeoutSec=2h
```

# SEE ALSO

*dhetcd*(1), *dhetcd-setup*(1), *dhetcd-site*(7), *dhetcdd*(8), *dhetcd-monitor*(8)
