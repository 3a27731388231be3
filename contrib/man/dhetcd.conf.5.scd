dhetcd.conf(5)

# NAME

dhetcd.conf, dhetcd.conf.d - dhetcd configuration files

# SYNOPSIS

_/etc/dhetcd/dhetcd.conf_

_/etc/dhetcd/dhetcd.conf.d/\*.conf_

# DESCRIPTION

These files configure dhetcd on one host. All settings are optional. The main file is read first, followed by
up to 256 drop-in files in order of their names. If a setting appears more than once, the last value is used.
Note that *dhetcd-setup*(1) writes drop-ins, which override the main file.

A job uses the settings that were in effect on the job's host when it was requested. The exceptions
are *DataDirectory=* and the [scripts] section, which each host reads from its own files. A job is refused if
a value is invalid.

Run *dhetcd config* to see the effective values. It also reports unknown settings, and values that are lost
because a line is repeated. Notifications are configured in a separate file; see *dhetcd-monitor*(8).

# SYNTAX

- A file consists of section headers in square brackets and lines of the form _Name_=_value_. Section and
  setting names are not case-sensitive.
- A comment starts with "#" or ";", at the start of a line or after a space or tab.
- A file can have up to 64 KiB, and a line up to 198 characters. A trailing backslash continues a line.
- Booleans and time spans are written as for systemd, for example _yes_, _90_ or _5min_. Unless stated
  otherwise, a time span must be between 1 and 31622400 seconds.
- An empty value resets a name or a path to its default.
- *HostName=*, *HostPort=*, *Environment=* and *Answer=* are lists. Each line adds to the list, and an empty
  value clears it.

# [SSH]

This section controls how jobs log in to other hosts. ssh never prompts, and rejects unknown host keys.
Anything that the remote login shell prints before the connection is established is ignored.

Jobs read root's ssh configuration instead of your own, and ignore its user and port. If you need _ProxyJump_,
_HostName_ or other keys, configure them for root on each host.

*User=*
	The user to log in as. It must be root, or be in the group *dhetcd-ssh* on the remote host, like the
	user *dhetcd-ssh* that the package creates. Default: root.

*IdentityFile=*
	The private key to log in with. Do not use an Ed25519 key if any host is in FIPS mode.
	Default: _/etc/dhetcd/ssh/id_ed25519_ if it exists, then _id_ecdsa_ or _id_rsa_ in the same directory,
	and otherwise the default keys of ssh.

*KnownHostsFile=*
	The file of trusted host keys. It is used in addition to _/etc/ssh/ssh_known_hosts_.
	Default: _/etc/dhetcd/known_hosts_.

*HostName=*
	Use a different name or address for ssh than for etcd. The value is the etcd address of a node, a
	space, and the ssh name or address. Use one line per host. All hosts can share the same lines.
	Default: none.

	The host key is looked up under the ssh name, and *dhetcd trust* stores it under that name. On the
	command line, a name for the ssh address can be used in place of the etcd address.

*Port=*
	The sshd port on the other hosts. Default: 22.

*HostPort=*
	The sshd port of one host, which overrides *Port=*. The value is the etcd address, a space, and the
	port. *dhetcd setup* writes this setting. Default: none.

*ConnectTimeoutSec=*
	How long to wait for an ssh connection, from 1 to 3600 seconds. Default: 10.

# [ETCD]

*CAFile=*
	The CA certificates used to verify the client port of the members. By default, dhetcd fetches the
	certificates from each member's own files. Set this if those hosts cannot be reached over ssh, or if
	the clients on new nodes need a CA that is not in any member's files. See TRUST in *dhetcd-site*(7).

*CertFile=*
	The client certificate that dhetcd presents to etcd. By default, dhetcd looks for a file that contains
	one in the root client directory.

*KeyFile=*
	The private key for the client certificate. By default, dhetcd looks for a file that contains one in
	the root client directory.

*DataDirectory=*
	An additional directory that may contain etcd data. Because the etcd user can edit _config.yaml_,
	dhetcd moves a _data-dir_ or changes its owner only if it is under _/var/lib/etcd_ or under this
	directory. Default: none.

	You must also add the directory to *ReadWritePaths=* in a drop-in for _dhetcdd.service_. A symbolic
	link under _/var/lib/etcd_ that is owned by root can be used instead of this setting.

# [JOB]

*Restart=*
	Whether an addition restarts the members only when necessary (_needed_) or in every case (_always_).
	The option *--restart=* overrides this. Default: needed.

*SyncMargin=*
	How many log entries a learner may be behind the leader and still be promoted, from 0 to 1000000000.
	Default: 1000.

*SyncTimeoutSec=*
	How long a new node may take to receive its data and catch up. This also limits the duration of a
	backup. Set it on the job's host, not on the new node. Default: 1800.

*StepTimeoutSec=*
	How long any other step may take on one host. This also limits how long a starting node may go without
	receiving data. Set it on the job's host, not on the node that is slow. Default: 120.

*WaitTimeoutSec=*
	How long a job may wait in the queue. Default: 86400.

*MoveDataAside=*
	If enabled, existing etcd data on a new node is moved aside instead of causing a refusal, as with
	*--move-data-aside*. Default: no.

*RequireOdd=*
	If enabled, an addition that would leave an even number of members is refused, as with
	*--require-odd*. Default: no.

*EarlyElection=*
	If enabled, the only member of a cluster is told to elect itself as soon as it has restarted. This
	shortens the write pause by 1 to 2 seconds, but relies on an internal etcd protocol. See
	*trust-new-ca* in *dhetcd-steps*(7). Default: no.

*KeepJobs=*
	How many finished jobs to keep in each state, from 1 to 10000. Because states are counted separately,
	refused or canceled jobs never displace a successful job that you might still want to roll back. Stuck
	jobs are always kept. Default: 20.

	A notification needs the job record. With a value of 1, the first of two refusals in quick succession
	may therefore go unreported.

*KeepDays=*
	A job record is also deleted if the job finished more than this many days before the two newest jobs.
	The range is 1 to 36500. Default: 90.

	Each host applies its own *KeepJobs=* and *KeepDays=* to the records and snapshots that it holds for
	jobs of other hosts.

*KeepBackups=*
	How many manual backups and exports to keep, and for how many days to keep nightly backups. The range
	is 1 to 10000. See REASONS AND RETENTION in *dhetcd-backup*(1). Default: 7.

# [BACKUP]

*Directory=*
	Where to store backups, instead of _/var/lib/dhetcd_. The directory must exist, and must be writable
	only by root. Backups of expired jobs are deleted from it during the next backup. Backups of other
	installations are left alone. Default: none.

*Copies=*
	The maximum number of other members that receive a copy of each nightly backup, from 0 to 16.
	Default: 2.

*KeepWeeks=*
	For how many weeks this host keeps the last nightly backup of each week, from 0 to 1000. Default: 4.

# [RECOVER]

*BudgetSec=*
	How long to retry a rollback, or a step after the point of no return, before the job becomes stuck.
	This also limits how long a learner may be unresponsive before its job is rolled back. The range is 1
	to 86400 seconds. Default: 300.

*RetryBudgetSec=*
	How long to retry a stuck job each time *dhetcd-recover.timer* fires, from 1 to 86400 seconds. At
	least one attempt is always made. Default: 30.

# [SCRIPTS]

The Deephaven scripts run in a sandbox, as described in *dhetcd-site*(7). Use this section if the scripts at
your site need more than the sandbox provides.

*WritePaths=*
	A space-separated list of additional files and directories that the scripts may change. A rollback
	restores them. For a file, or a path that does not exist yet, the whole parent directory becomes
	writable, but only the listed path is restored. Default: none.

	The generator and the packager write to copies of the listed directories, and the copies are discarded
	if the script fails. Single files and new directories are written in place, and so is everything that
	_enable_dh_etcd_systemd.sh_ writes.

	Paths written in place are compared just before and just after the script runs. A rollback undoes
	every difference, even one caused by another program, but not changes made later. The files that it
	removes or replaces are saved in _/var/lib/dhetcd/displaced/JOB_. If the script was interrupted, the
	second comparison happens during the retry or rollback, and files written after the next boot are
	kept.

	You do not need to list the *sudo*(8) logs. They are always writable, and are never rolled back. This
	covers _/var/log/sudo-io_, and any _logfile_ or _iolog_dir_ set in _/etc/sudoers_ or the files that it
	includes.

*CopyPaths=*
	A space-separated list of additional directories of which the scripts get writable copies. Each
	directory must exist. Anything written to the copies is discarded. Default: none.

*WritableByOthers=*
	Whether to accept scripts that are owned or writable by a user other than root. Such a host is
	normally refused, because anyone who can write to _install_, _bin_ or _lib_ under
	_/usr/illumon/latest_ could become root. Enable this if, for example, DH_ADMIN_USER owns the scripts
	and can already run them with sudo. Default: no.

*LoginEnvironment=*
	Whether the scripts get root's login environment on their host. It consists of _/etc/environment_ and
	the variables that root's login shell exports. The installer gets the login environment of its own
	user. Default: yes.

	To collect the variables, dhetcd runs the shell interactively inside the sandbox. If that fails or
	takes 5 seconds, it tries again non-interactively. _pam_env.conf_ is not read, *TMPDIR* is not passed
	on, and variables are never logged.

	Unless *WritableByOthers=* is enabled, the login is skipped if another user can modify
	_/etc/environment_, _/etc/profile.d_ or the shell's startup files. Files that these read in turn are
	not checked. A directory that the login adds to *PATH* is dropped if another user can write to it.
	Both cases are noted in the script output.

*Environment=*
	Additional variables for the scripts and the installer, as a space-separated list of _NAME_=_VALUE_.
	Quote values that contain spaces. $_NAME_ and ${_NAME_} expand to the current value of a variable, and
	$$ is a literal dollar sign. Do not put secrets here, because every user can read this file.
	Default: none.

*Answer=*
	An answer to a prompt from a script or the installer, in the form "_PROMPT_ => _ANSWER_". _PROMPT_ is
	any part of the prompt text. An empty _ANSWER_ just presses Enter. Answers are not logged.
	Default: none.

	For a secret, use "file:_PATH_" as the answer, which sends the first line of that file. Only root may
	be able to modify the file, and it should have mode 0600. The installer can use such an answer only if
	the owner of the installer directory can read the file.

	A prompt that has no answer receives end-of-file, and is shown in the script output. A script that
	keeps prompting is terminated.

# [INSTALL]

*Directory=*
	The directory of the Deephaven installer on this host. Default: none.

	If this is set, *dhetcd-add@.service*(8) and a _dhetcd-add@.timer_ that you configure yourself run the
	installer, which may stop Deephaven. For the effect on each command, see "Which commands run the
	installer" in _adding-nodes.md_.

	The doctor checks the directory. Setup and job summaries also use it to work out which commands to
	suggest.

*TimeoutSec=*
	How long one installer run may take before it is terminated. Default: 10800.

*RepeatAfterOutage=*
	Whether a job that adds or replaces nodes repeats an installer run that an outage has ended.
	_guarantees.md_ lists the conditions. Default: yes.

# [METRICS]

*TextfileDirectory=*
	The directory of the *node_exporter* textfile collector. If it exists, dhetcd writes the metrics
	described in *dhetcd-monitor*(8) there. It must not be under _/home_ or _/tmp_. An empty value
	disables the metrics. Default: _/var/lib/prometheus/node-exporter_.

# EXAMPLES

Put your settings in a drop-in such as _/etc/dhetcd/dhetcd.conf.d/95-local.conf_, and check them
with *dhetcd config*.

Reach one node through a management network, on a different port:

```
[ssh]
HostName=10.128.1.150 dh2-mgmt
HostPort=10.128.1.150 2222
```

Allow more time for a large database, and store backups on another disk:

```
[job]
SyncTimeoutSec=2h

[backup]
Directory=/srv/dhetcd-backups
```

Add Java to the search path of the scripts, and answer a prompt:

```
[scripts]
Environment=PATH=/opt/jdk/bin:$PATH
Answer=Overwrite the package? => y
```

# SEE ALSO

*dhetcd*(1), *dhetcd-setup*(1), *dhetcd-site*(7), *dhetcdd*(8), *dhetcd-monitor*(8)
