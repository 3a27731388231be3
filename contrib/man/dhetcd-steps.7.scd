dhetcd-steps(7)

# NAME

dhetcd-steps - what each step of a dhetcd job does

# DESCRIPTION

A job is a sequence of named steps. The names appear in *dhetcd plan*, in *dhetcd show* and in the journal.
Until a job reaches its _point of no return_, a failure rolls it back. After that point, a failed step is
retried instead. An addition first waits for a fault to pass; see SHORT FAULTS.

This page describes the steps of an addition, then those of the other jobs, and finally the rules for outages,
settings, certificates and clients. For restores, rescues and backups,
see *dhetcd-restore*(1), *dhetcd-rescue*(1) and *dhetcd-backup*(1).

During an addition, existing members keep their own _config.yaml_, certificates and keys. The only change they
may need before the promotion is to trust an additional CA. Clients that know only the old CA can therefore
use them throughout.

## The Deephaven scripts

dhetcd runs the scripts that come with Deephaven. The _generator_, _config_generator.sh_, creates the
_configuration package_, _dh_etcd_config.tgz_. The _packager_, _config_packager.sh_, unpacks it.

Both run on copies of _/etc/etcd/dh_ and _/etc/sysconfig/deephaven/etcd_. The job checks the result, and then
replaces each changed file with an atomic rename. Any combination of old and new files works, so it is safe
for a member to restart at any time. Files that the generator installs on its own host are discarded.

A script can also write to _/var/log/deephaven_, the *sudo*(8) logs, _/run/lock_ and a private _/tmp_. It sees
the directories in _/var/lib/etcd_, but not their contents. Any other write fails, and the job reports
the *WritePaths=* setting that would allow it; see *dhetcd.conf*(5).

A script gets the variables DH\_\*\_USER and DH\_\*\_GROUP from _dh_users_, if their values consist of letters,
digits, ".", "\_" and "-". That file is read in a sandbox. Set any other variable with *Environment=*.

The link _/etc/etcd/dh/latest_ may belong to any user, provided that it points to a directory directly in
_/etc/etcd/dh_, and not to another link.

Script output goes to the journal. If a script fails, its last lines are included in the job summary.

In the output of the scripts and the installer, dhetcd replaces these secrets with "[masked]":

- The passwords in the client directories and the configuration package of the host that runs the script. A
  password with fewer than eight characters is masked only where it appears as a whole word.
- Private keys in PEM format, if they are printed with their BEGIN line.
- Answers that *Answer=* has read from a file, except in the output of the installer.

Masking is best effort. It does not recognize encoded or newly generated passwords, and a separate
installation host usually has no passwords to compare with. Log files that a script writes itself are not
masked.

## Rollback

If an addition fails before the last promotion, it is rolled back without restarting any member:

. The new nodes are removed from the member list, newest first, while they are still running. If one of them
  is the leader, it first transfers the leadership.
. Every host is restored to its first snapshot. This covers the configuration files, the data directory, and
  whether *dh-etcd* is running and enabled. The data of a new node is moved aside under _/var/lib/etcd/dh_.

If someone else has changed a file during the job, the file keeps that change, and the job reports it.

*dhetcd rollback* undoes a completed addition in the same way. It first runs the checks against the files as
they would be after the rollback. It runs them again before it unlocks the hosts, and a new finding at that
point fails the job.

## The etcd user

The _etcd user_ is the *User=* of _dh-etcd.service_, with the groups of that unit. If the unit does not exist
yet, or starts a wrapper as root, it is the owner of _config.yaml_. If that owner is root or DH_ADMIN_USER, it
is the user named "etcd".

If the Deephaven script installs a unit with a different user, dhetcd gives the data directory to that user.
If the script has failed, it is then run once more.

# THE STEPS

*dhetcd add* runs these steps in order. The steps from *add-learner* to *promote* are repeated for each node,
as *add-learner-2* and so on. If one node fails, all new nodes are removed. Where a step corresponds to a
command in the Deephaven procedure "Add etcd nodes", that command is mentioned.

*preflight*
	Runs the checks described in *dhetcd-doctor*(1). Clients and peer connections that are already broken
	cause a warning, and later checks use this result as their baseline. The job is refused if:

	- a member is unhealthy, has different data, or does not have exactly one peer URL with an address
	- the cluster has an alarm, a learner, a database close to its quota, or mixed minor versions
	- a member could not start again; see TRIALS
	- a second cluster responds
	- a new node is unreachable, is missing dhetcd or the Deephaven scripts, has etcd data, or has
	  _etcd.service_ enabled
	- the next boot of a new node would mount a file system over its etcd data (_data-covered_; see
	  *dhetcd-doctor*(1))
	- a new node is missing etcd or the etcd user (_etcd-missing_). This is only a warning if the node has
	  *WritePaths=* set, because a script might then install them.
	- a new node has less than 16 MiB free in _/run_, so that systemd would refuse to reload
	- a host has a masked *dh-etcd*, a wrong clock, too little disk space, or files that cannot be
	  replaced
	- traffic between members would go through HTTPS_PROXY

	The network is tested with full-sized packets. Ports 2379 and 2380 must be open in both directions
	between each new node and every other future member. Port 2379 must also be reachable from the job's
	host. It need not be reachable from another member that has no client directories, and is not tested on
	a member that advertises it only at another address. For this test, a temporary listener runs on each
	new node for up to 7 seconds. The error lists every blocked connection, and the firewalld or ufw command
	that opens the ports. If a host replies so late that it may have missed the listener, the test is
	repeated once, and then only produces a warning (_not-checked_).

	Each host measures its disk by syncing an unnamed file 5 to 15 times, in the etcd data directory or
	its nearest existing parent. A new node gets the warning _disk-slow_ if its median exceeds both 30 ms
	and three times the median of the members. The job is refused if that median also exceeds
	_heartbeat-interval_, unless the members' median does too.

	The warning _next-boot_ reports problems that would appear after a reboot: a disabled *dh-etcd* on a
	member, a disabled _dhetcd-recover.service_, or data on a tmpfs or on a file system that is not
	mounted at boot. Temporary firewall rules and addresses are not detected.

*lock*
	Locks every host against other jobs, and takes the first snapshot of its configuration.

*backup*
	Backs up the etcd data, as the Deephaven procedure recommends. The backup is kept even after a
	rollback. The step leaves enough free disk space for the local etcd, and retries a failed connection
	for at least 15 seconds.

*generate*
	Runs "config_generator.sh --self-signed --servers ..." on the job's host, once for all nodes, with the
	current configuration ID. Members keep their node numbers, and new nodes get unused ones. The
	generated passwords in the package are replaced with the current ones, and the package is made to
	trust the current members; see TRUST.

	The step fails if a new certificate is not valid for the _authority_ that the clients use, or if a
	member's _allowed-cn_ would reject it.

*add-early*
	Adds the first learner before the members are restarted. This saves time, because etcd rejects new
	members for 5 seconds after a restart. The step runs only if there is a new CA and the cluster has at
	least three members, and never in *dhetcd replace*. If a rollback has no quorum to remove this
	learner, it restores the members first.

*trust-new-ca*
	Adds the new CA, or self-signed certificate, to those that each member trusts, and restarts the
	member. The step is skipped if the members would already accept the new nodes and their clients.
	Members restart one at a time. The leader goes last, after transferring its leadership. The work of
	*unpack* is done first, so that a packager failure is detected before any restart.

	After a restart, etcd waits up to two election timeouts for a leader, even if it is the only member.
	With *EarlyElection=yes* and etcd 3.5 or later, _dhetcd-etcd-election.service_ shortens this wait for
	a single member. It sends _MsgTimeoutNow_ to the peer port, using the member's own certificate. This
	message is part of etcd's internal peer protocol, not its public API. If it fails, the normal timeout
	applies.

*unpack*
	Copies the configuration package to every host. On the new nodes, it runs "config_packager.sh etcd
	unpackage-server N" and "unpackage-client". Each new node gets the cluster state _existing_, and an
	_initial-cluster_ that lists the members and the new nodes up to itself. It also inherits the members'
	settings; see SETTINGS. On the members, the changes of *finish* are tested on copies.

*add-learner*
	Adds the node as a learner, which is a member without a vote. This corresponds to "etcdctl.sh member
	add --learner". If the response is lost, the job reads the member list to find out whether the request
	took effect.

*start*
	Runs _enable_dh_etcd_systemd.sh_ on the new node. This script works on the real files, but can write
	only unit files and _/etc/etcd/dh_. A rollback restores the units that have "etcd" in their name, and
	removes new ones. It keeps a copy of each file that it displaces; see *WritePaths=* in
	*dhetcd.conf*(5).

	As long as the node is receiving data, the job waits for up to *SyncTimeoutSec=*, even if the script
	has stopped waiting. The unit's *TimeoutStartSec=* is suspended during that time.

	After receiving a raft snapshot, a learner often pauses for another 7 seconds. The job avoids this
	delay by restarting it once. It does not do so if the transfer took more than 3.5 seconds, or if
	stopping *dh-etcd* would stop another running unit.

*sync*
	Waits until the raft index of the learner has caught up with the leader, and confirms this with a
	request that passes through the leader's log.

	In etcd 3.4.21 and 3.5.5, a new member can drop writes by users other than root until it is restarted,
	so the job restarts it. etcd 3.4.20 is refused, because a restart does not help there.

	With every etcd version, the job then writes a test key, and compares its revision on the leader and on
	the learner. If they differ, one of the two has missed a write, and the job is rolled back. Other
	clients, compaction and expiring leases do not affect the comparison. It does not detect missing changes
	of users, roles or leases, which have no revision.

*promote*
	Makes the learner a voter, like "etcdctl.sh member promote". The last promotion is
	*the point of no return*. A rollback removes the learner immediately, so that a pending promotion
	cannot take effect later.

	The promotion is preceded by a set of checks called the _gate_. Every host tests its client
	directories as they will be after *finish*, and every pair of future voters tests its peer connection.
	The new node must have the same settings and minor version as the members. The job is rolled back if a
	new finding persists for 10 seconds, or if a check cannot be run. A host or member that does not
	answer gets 60 seconds. Slow WAL syncs in the learner's
	metrics cause only a warning, with the thresholds of _disk-slow_.

	etcd requires a wait of 5 seconds before the next node can be added. If this promotion makes the
	number of voters even, and another node follows, the job waits before promoting. This shortens the
	time with an even number of voters.

*finish*
	On every member, sets _initial-cluster_ to the full member list, and _initial-cluster-state_ back to
	_new_. Every host receives the new configuration package, and its clients receive the new endpoints
	and CA; see CLIENTS. A running etcd does not read any of these files.

*restart*
	Restarts *dh-etcd* on each member, as the Deephaven procedure does. etcd does not need this, so the
	step runs only with *--restart=always*.

*verify*
	Checks the member list, health and alarms, and reads a key that existed before the job. It then runs
	all checks against the real files. The job fails if a client or peer that used to work is broken for
	15 seconds, or if the data on the voters differs for that long. A host or member that does not answer
	gets 60 seconds.

*unlock*
	Records the changed files and unlocks every host. If a host was skipped and is reachable again, it
	first receives the changes of *finish*.

# SHORT FAULTS

An addition or replacement succeeds despite one fault of up to 30 seconds: a lost leader, a stalled or
restarted member, an unreachable host, rejected logins, or a restart of sshd, polkit or dbus. The job retries
for 60 seconds from the moment at which it notices the fault. It logs what it is waiting for, and when the
wait has ended. The guarantee assumes that *StepTimeoutSec=* and *BudgetSec=* are at least 60 seconds.

If the fault lasts, the step fails with its cause and the time waited. The job then waits out no further
fault, so that the waits do not add up while Deephaven is down.

Rejected logins
	If sshd rejects or closes a login, the job tries again after 5, 20 and 45 seconds. This stays below
	the five failures at which fail2ban blocks an address by default. A rollback that needs the host
	then tries once a minute, so a rejection that lasts for minutes can still lead to a ban. dhetcd's
	own login and the installer's login are counted separately. The limit covers only the job's logins.
	Those of the backup and doctor timers come on top, as do those of *dhetcd-history.service* while it
	waits for an offline host.

Membership changes
	The job reads the member list before it repeats a request to add or promote a node.

The first start of a learner
	etcd exits if it cannot reach a peer at its first start. The job keeps the data directory, and starts
	*dh-etcd* again unless systemd has already done so. It does not run the Deephaven script again. The
	wait is logged on the new node.

The installer
	Before each run, *grow* waits until the nodes accept the installer's login and the members are
	serving. If the fault lasts, the installer runs only if Deephaven is already waiting for that run.
	A run that fails during a fault is repeated once; see "Repeating a run after an outage" in
	*dhetcd-install*(1).

The system bus
	After a restart of dbus, jobs of all types continue to wait for the installer, a script or any other
	unit. If systemd has forgotten the unit in the meantime, its result is reported as unknown.

The job does not wait in the following cases:

- The opening checks of a job that no schedule or timer has started report a fault at once, and so do
  *dhetcd plan*, *dhetcd rehearse*, *dhetcd schedule* and *dhetcd doctor*.
- A wrong password, certificate or host key, and a denial by sudo, are not expected to pass. Neither is
  "Permission denied" for a login that has not worked in this job.
- A dead member that is being replaced is not waited for.
- A cancellation, a shutdown and the end of the maintenance window end the wait.
- Rollbacks and recoveries retry for *BudgetSec=* instead.

# EXCEPTIONS TO THE GUARANTEES

An addition succeeds despite a short fault. After any other fault, it either succeeds or leaves etcd as it was.
These are the cases in which it ends differently. *dhetcd-install*(1) lists those in which Deephaven's services
stay stopped.

_opening-checks_
	A short fault during the opening checks refuses a job that no schedule or timer has started. The same
	applies to *dhetcd rollback*. Nothing has been changed, so run the command again.

_installer-failed_
	An installer run was terminated, or has failed and was not repeated. A single short fault has this
	result only if it leaves no evidence of an outage, if the rest of the maintenance window is too short
	for another run, or with *RepeatAfterOutage=no*. The job fails or is rolled back, and nodes that have
	all become voters remain members.

_installer-step_
	An error, a lasting fault, a crash or a cancellation has ended a step that prepares or runs the
	installer, or has prevented the last run. The job fails, and the changes to _cluster.cnf_ remain.

_no-quorum_
	etcd has lost its quorum, so the member list can be neither changed nor trusted. The job becomes
	stuck, and is completed or rolled back when the quorum returns.

_member-lost_
	An existing member stays unreachable, so its files cannot be updated or restored. The job becomes
	stuck, and is completed or rolled back when the member returns. This can also happen to *dhetcd rollback*
	if an added node is lost, because the quorum may then need the node that is to be removed first.

_past-no-return_
	A host or the quorum is lost for good after the point of no return, or after *dhetcd rollback* has
	removed the nodes. The member list is as requested, but the job fails and reports what is broken.

# REHEARSING

*dhetcd rehearse* runs *preflight*, *lock*, *generate* and *unpack*, but does not replace the client
directories on the new nodes. Where it is safe, the rehearsal continues after a problem, so that it can report
several at once. It then runs these steps:

*scratch*
	Configures the new nodes as a temporary cluster of their own, with a random token and empty data
	directories.

	This scratch cluster has no passwords, so real clients must not reach it. That could happen if a
	client directory has an endpoint that is not a member, if a node used to be a member, or if
	_cluster.cnf_ lists hosts outside the job. In those cases, the scratch cluster uses client port 12379,
	with 22379 and 32379 as fallbacks, and port 2379 is tested without TLS. If a firewall blocks the
	alternative port, the affected checks are reported as not tested.

*start*
	Runs the Deephaven script that starts etcd, on all new nodes at once.

*gate*
	Runs the checks that precede a promotion, against the files that the addition would produce. Passwords
	are tested against the real members.

*roll-back*
	Performs a normal rollback, and deletes the scratch data. This also happens after a crash.

To estimate how long the data transfer will take, the rehearsal sends data from the leader's host to each new
node, for at most one second and 16 MiB.

## Partial rehearsals

No script runs on a new node that is missing Deephaven, etcd or the etcd user. The rehearsal is then
_partial_. Without *--installer-dir=*, it is also reported as refused, because the real addition would be.

If none of the new nodes is ready, *scratch* and *start* are skipped. The packager then runs on copies on the
job's host, or on another member, with that member's node number. It has no access to systemd, monit, the
network, other processes or the etcd data, so a packager that needs any of these fails. Everything that it
writes is discarded, even under *WritePaths=*, except for the sudo logs. This isolation protects against
accidents, not against a malicious script.

# THE INSTALLER

*dhetcd grow* runs the first four of these steps before the addition, and the last one after it. See INSTALLER
RUNS in *dhetcd-install*(1).

*examine*
	Runs all checks that are possible before the installer has run.

*first-backup*
	Backs up the etcd data before the installer runs. This backup has its own ID.

*prepare-installer*
	Adds the nodes to _cluster.cnf_, and runs "java -jar ./Installer-VERSION.jar". If the first installer
	run is needed, *install* does this instead.

*install*
	Runs _master_install.sh_ for the first time, if necessary. This is also the only step of
	*dhetcd install*.

*install-again*
	Runs the installer to complete the installation. The step is skipped if the first run already
	completed it.

# REMOVING A MEMBER

*dhetcd remove* runs these steps:

. *remove-probe* checks that the other members form a healthy quorum.
. *remove-lock* locks every reachable host.
. *backup* saves the etcd data.
. *remove-member* removes the member from etcd. A leader first transfers its leadership. This is the point of
  no return.
. *remove-stop* stops and disables etcd on the removed member and moves its data aside, if the host is
  reachable. If the data cannot be moved, the job only warns.
. *finish* updates the member lists and client endpoints.
. *remove-verify* checks the remaining cluster.
. *unlock* unlocks the hosts.

A removal or replacement warns about each schedule stored on the departing host (_schedule-leaves_), and each
timer for the departing member (_timer-left_).

# REPLACING A MEMBER

*dhetcd replace* runs the steps of an addition, with *unpack* before *trust-new-ca*. When the old member is
removed depends on its state:

- A running member is removed after *promote*, by *remove-member* and *remove-stop*.
- A dead member is removed before *add-learner*, by *remove-dead*. If it is running again by then, the job is
  rolled back instead.
- With four members and a new CA, a dead member is removed before *trust-new-ca*, by *remove-dead-early*.
  Otherwise each restart would pause all writes.

A member with an expired certificate counts as dead, because a new node could not connect to it. If that
member is the leader, stop it first.

If a job is interrupted while it removes a dead member, its rollback waits until the request can no longer take
effect. The job has then failed if the member is gone, and is stuck for as long as no quorum can tell.

With *--installer-dir=*, the steps from *examine* to *install* come first, and *install-again* comes last, as in
*dhetcd grow*. See REPLACING A MEMBER in *dhetcd-install*(1).

# DEFRAGMENTING

*dhetcd defrag* proceeds as follows:

. *defrag-probe* selects the members to defragment, and the job locks their hosts.
. *defrag-check* checks that each host has *etcdutl* and can start etcd.
. *backup* saves the etcd data.
. *compact* discards old revisions, if you passed *--compact*.
. *defrag* stops one member at a time, with the leader last. Running as the etcd user, it defragments a copy
  of the database, compares the hashes, and renames the copy into place. If there is not enough space for two
  copies, the first is a hard link.
. *disarm* clears the NOSPACE alarm.
. *verify* checks the cluster.

dhetcd does not use online defragmentation, because it can corrupt data before etcd 3.4.38 and 3.5.23.

After a failure or a crash, every member is started again, with either its old database or the defragmented
one. The job is reported as rolled back, or as failed if it has already compacted the data. A takeover always
rolls back.

# RENEWING CERTIFICATES

The first phase of *dhetcd renew* establishes trust in the new certificates:

. *renew-probe* checks the members, and the job locks their hosts.
. *generate* creates the new certificates.
. *renew-prepare* unpacks the configuration package on copies on each host. The job is refused if the
  certificates are unsuitable.
. *backup* saves the etcd data.
. *renew-trust* makes the members and clients trust the new certificates.

The second phase puts them into use:

. *renew-members* replaces the certificates and keys of one member at a time, and every host then tests its
  clients and peers. The certificate file is briefly a link to the key file, so that one rename replaces both.
. *renew-clients* does the same for client certificates.
. *renew-try* tests that each member can start; see TRIALS.
. *renew-gate* runs the checks again. This is the point of no return.
. *renew-finish* and *renew-retire* remove the old CA.

A member cannot rejoin on its own if its certificate or CA has expired, or expires within 15 minutes.
Likewise, the job cannot monitor the members if the certificate of the root client has expired. In these
cases, the clients are tested only in the trial, and *renew-restart* restarts all members together after the
point of no return. If etcd cannot provide a member list, _initial-cluster_ must be the same on all hosts.

A takeover completes a renewal if the history shows that it passed *renew-gate*, and otherwise rolls it back.

# OTHER JOBS

*dhetcd prune-data* proceeds as follows:

. *prune-probe* lists the directories to delete, and the job locks the hosts.
. *prune-decide* is the point of no return.
. *prune* deletes the directories.

*dhetcd abandon* proceeds as follows:

. *abandon-probe* identifies the two sides of the split.
. *abandon-decide* records the decision in the history.
. *abandon-stop* waits until the abandoned side has stopped.

# TRIALS

Before a restore, a rescue or a renewal relies on a member, it tests that the member's etcd can start. This
_trial_ runs etcd as a single-member cluster, in a private network that has the addresses of the host. It uses
the binary, user and *Environment=* of *dh-etcd.service*, the member's _config.yaml_ and certificates, and a
copy of the data that the member will have. In a renewal, a working member is tested with empty data instead.

The root client logs in and reads a key. Except in a renewal, it also writes one. Unless you pass *--force*,
the client directories must work as they did before, and the peer port must accept the member's own
certificate. A failed trial stops the job before its point of no return. The full log is in the journal of
_dhetcd-trial-\*_.

Defragmentations and renewals also run a shorter trial, which tests only the start, before they stop a member.

Additions, replacements and rehearsals run the shorter trial in their opening checks, and so do *dhetcd plan*
and *dhetcd schedule*. It uses empty data, and covers every serving member, including one that is being
replaced. The members keep serving meanwhile. *grow* runs it before the installer, and again in *preflight*.
There is no trial if the nodes are already members, or when the doctor checks a schedule. A trial may take
30 seconds in a plan and two minutes in a job, of which etcd gets half for its start.

If etcd does not start, the job is refused, even if it might not have had to restart that member. The message
names the host and quotes etcd. It is only a warning if the unit might start anyway:

- *ExecStart=* does not name the etcd binary and _config.yaml_, or runs a script or further commands. A prefix
  that only tunes etcd, such as "ionice -c2" or *GOMAXPROCS=*, makes no difference.
- The unit has a setting that prepares the start, such as *ExecStartPre=*, *StateDirectory=*, a credential or
  a bind mount.
- The unit has an *EnvironmentFile=*, which the trial does not read, and the arguments of etcd depend on
  variables. The same applies if a variable such as *GODEBUG* or *LD_LIBRARY_PATH* could prevent the error.
- _config.yaml_ names a file by a relative path, or in _/tmp_, _/var/tmp_ or _/dev_.
- etcd could not listen on an address that the host itself may be able to use, such as a floating address
  with _ip_nonlocal_bind_ or a local route.
- The trial could not be run, timed out, or may have failed because of its isolation, as in a name lookup.

A trial does not cover the real network, _listen-client-http-urls_, a wrapper around etcd, or the other
settings of the unit. If a member fails after the point of no return, the job retries for *BudgetSec=*. If the
cluster has a quorum, the job then continues without that member, and is reported as failed. A rollback treats
an unreachable host in the same way.

# OUTAGES

Writes pause while a voter that is needed for the quorum restarts. This is always the case in a cluster with
one or two voters. *dhetcd plan* predicts such pauses. The job counts the responding voters again before each
restart, and records any pause. If a restart would lose the quorum only because another voter has stopped
responding, the job waits for that voter, and then fails the step without restarting. An addition waits 60
seconds, and other jobs wait 15. An addition also waits until another voter can take over from the leader.

The predicted pause is an upper bound, provided that the host is not overloaded. For each restart, it is the
sum of:

- 2 seconds
- two election timeouts
- one second per 10 MiB of database
- the time that etcd waits for open watches; see STOPPING A MEMBER in *dhetcdd*(8)

A Java client may need a few more seconds to reconnect.

## Leases and watches

A client can lose its lease during a restart. A Deephaven dispatcher that loses its lease terminates all of
its workers. During a write pause, every client is at risk. Otherwise, only clients that know no other member
are. *dhetcd plan* reports which case applies.

Starting with 3.4.42, 3.5.28 and 3.6.9, etcd also refuses to renew a lease with an authentication token that
the member no longer knows. jetcd logs in again only after a different kind of request. With these versions, a
client that does nothing but renew its lease can lose it in any restart or removal. It is not documented
whether a dispatcher makes other requests.

A Java client that reconnects also loses any watch whose last event has been compacted.

# THE INSTALLED ETCD

A package update can replace the etcd binary while the old version is still running. A job that may restart a
member is refused if the restart would switch to a different minor version, because an upgrade of the data
cannot be rolled back. For a stopped member, the binary is compared with a running member. If no member is
running, the installed version is started.

To find the binary, dhetcd takes the first absolute path in *ExecStart=* that is an executable file named
_etcd_. It also looks inside the argument of *bash -c*. If there is no such path, for example because the unit
runs a start script, it tries _/usr/local/bin/etcd_, or _/usr/bin/etcd_ if the former does not exist. It
accepts this guess only if the binary has the same minor version as the running member. Otherwise the job
warns that the version is unknown, and no new node counts as ready.

If the Deephaven installer stops an etcd of unknown version, the job will not start it again. An addition with
the installer is therefore refused if the version is unknown and monit might supervise etcd. dhetcd assumes
that it might if a monit service has "etcd" in its name, or if monit cannot be queried. To fix this, put the
path of the binary in *ExecStart=*, or link it as _/usr/local/bin/etcd_.

# THE DH-ETCD UNIT

After starting etcd, a job waits until etcd is ready, which means that it has its data and has reached a
quorum. With *Type=notify*, systemd reports this. With any other type, dhetcd waits until etcd accepts a
connection at one of its _listen-client-urls_. etcd may log these probes as rejected connections with the
error "EOF". Until etcd is ready, dhetcd reports the unit as _activating_, even if systemd shows
a *Type=simple* unit as _active_.

If etcd exits before it is ready, the start has failed, regardless of *Restart=*. The job then quotes the
errors that etcd wrote to the journal. Errors that go only to a log file are not quoted.

A job that may restart a member is refused if the member's unit has one of these settings:

- *RefuseManualStart=yes* or *RefuseManualStop=yes*
- *KillMode=none* without *ExecStop=*
- *KillMode=process* without *ExecStop=*, if the main process is a wrapper that does not handle SIGTERM

# A SEPARATE HTTP PORT

If _listen-client-http-urls_ is set, the client port serves only gRPC, and _/metrics_ is not available there.
All jobs support this setting, with these differences:

- The quota is read from _config.yaml_ instead of from the running member.
- There is no warning about slow WAL syncs on a learner. Preflight still measures the disk of the node.
- Connections between members are checked only by dhetcd's own peer port tests, which *dhetcd cluster* does
  not run.
- Without a quorum, recent etcd releases report their version only in the metrics. A job reads them from the
  HTTP URL if it is reachable and uses TLS. Otherwise the job warns that it could not compare the installed
  version with the running one.

# SETTINGS

A new node inherits the settings in the members' _config.yaml_. Generated settings that the members do not
have are removed. If the members disagree, the value of the majority is used.

These settings are specific to each member, and keep their generated values:

- _name_, _data-dir_, _wal-dir_ and _force-new-cluster_
- keys that end in _-urls_ or _-instance-id_
- keys that start with _initial-cluster_ or _discovery_
- the paths of certificates, keys and trusted CAs

As an exception, a _listen-\*-urls_ setting is copied if all members agree on it, and it contains only their
own address, the loopback address or the wildcard address. If another process on a new node is already
listening on such an address and port, preflight refuses the job (_port-in-use_).

In _log-outputs_, the member's name, address and host name are replaced with those of the new node. The log
directory must exist on the node before etcd starts. Preflight warns about this, and a rehearsal on ready
nodes tests it.

## Files that settings refer to

The keys of _auth-token: jwt_ are copied to the new node, and so is the file of each setting that ends in
_-file_. The limit is 8 files and 640 KiB. The job is refused if the etcd user cannot read one of them.

A file keeps its path if that path is under _/etc/etcd/dh/latest_ and not in use. It also keeps a path outside
_/etc/etcd/dh_ if the node already has an identical file there. Otherwise it is stored as
_/etc/etcd/dh/latest/shared.KEY_. Copies belong to the etcd user and have mode 0600. Messages show only 12
digits of a file's SHA-256 hash.

# TRUST

Peer trust and client trust are handled separately. Peers trust the _trusted-ca-file_ in
_peer-transport-security_, or anyone if _auto-tls_ is set. Clients trust their own _cacert_ file. Without
further configuration, dhetcd supports a single CA, two CAs, an intermediate CA, self-signed certificates, and
one certificate shared by all members.

dhetcd trusts only certificates from a member's own files and from *CAFile=*. It never trusts one from a
client directory, because those directories belong to other users. If _config.yaml_ is unreadable, it uses the
certificates under _/etc/etcd/dh/latest_ that belong to root or the etcd user. A configuration package is
rejected if it contains a CA that no member trusts and that was in another user's file before the job.

The clients on a new node receive a CA from the same sources. If none is found, they receive the member's
certificate itself. The job then warns that their _cacert_ must be updated whenever that certificate is
renewed.

When dhetcd adds a certificate to a file, it marks it with a comment. The *finish* step removes marked
certificates that no longer verify any member, although a running etcd keeps trusting them until it restarts.
Nothing is removed while the host of a member is unreachable, or from a file that is used to verify client
certificates.

# CLIENTS

The _endpoints_ file of a client is edited, never regenerated. New nodes are appended using the separator that
the file already uses. A departing member is removed whether it is listed by address or by name. A client
directory is left alone if it lists no member and its _cacert_ verifies none.

If a new node already has clients, they keep their _endpoints_ and _cacert_ files. Missing members are added,
and entries of the form _https://ADDRESS:2379_ for other hosts are removed.

Symbolic links are preserved, and their targets are edited. The allowed targets depend on who owns the link:

- A link owned by root may point anywhere except into _/usr_, the system certificates or the member's own
  files.
- A link owned by another user may point only to that user's files under _/etc/sysconfig/deephaven/etcd_.

Any other link causes the job to be refused, with one exception. A _cacert_ may point to a file that belongs
to root or to the member, but the job is rolled back if that file would have to change.

After a membership change, the configuration package on every host of the job matches the new member list.

# SERVERS THAT ARE ONLY CLIENTS

More members protect a Deephaven server only if it can reach them. dhetcd therefore tests the nodes of
_cluster.cnf_ that are neither etcd nodes nor part of the addition, such as the merge servers. It logs in to
all of them at the same time with the installer's ssh login, and opens a TCP connection from each to the
client port of every member and new node. The test needs *bash*(1) and *timeout*(1) on the server, but not
sudo. A connection may take 5 seconds, and the whole login 60 seconds. etcd may log each test as a rejected
connection.

Before the addition
	*dhetcd plan*, *dhetcd rehearse* and *dhetcd schedule* run the test if you pass *--installer-dir=*,
	and *dhetcd grow* runs it in the step *examine*. A new node does not run etcd yet, so a refused
	connection is normal there. Only a timeout, or an error such as "No route to host", is reported.
	*--no-ssh-check* skips this test. *dhetcd grow* also skips it while an installation is unfinished,
	because Deephaven may be down.

After the last installer run
	A successful *dhetcd grow* runs the test again, even with *--no-ssh-check*. So does a *dhetcd install*
	that completes the installation. Every failure to connect is now reported. The test starts when the
	job has stopped waiting for Deephaven's services, so it does not add to the downtime.

A server that cannot reach an etcd node causes a warning below the fault tolerance in the summary, and the
task _client-unreachable_. It never causes a refusal or a rollback, and does not affect the exit status. After
you have changed the firewall, you can repeat the test on that server. This command exits with status 0 if the
port is reachable:

```
timeout 5 bash -c '</dev/tcp/10.128.1.150/2379'
```

After the installer, the same login reads the file _endpoints_ of each client directory, with
"sudo -n -u _ADMIN_ sh". A directory that lists some members, but not all, causes a warning and the task
_client-incomplete_. A directory that lists no member is ignored. The server counts as not checked if the files
cannot be read, if none lists a member, or if they use host names that _cluster.cnf_ does not have. The
certificates and passwords on these servers are not tested.

A server is also listed as not checked if the login or the test fails. The same applies if it reaches no existing
member, because it may not use etcd directly. *dhetcd add*, *dhetcd replace*, and a plan or rehearsal
without *--installer-dir=* do not have the installer's login. They list these servers from the installed
_cluster.cnf_ as not checked, and the next *dhetcd install* tests them.

# EXAMPLES

List the steps that an addition would run on this cluster:

```
dhetcd plan 10.128.1.150 10.128.1.151
```

Show the log of one step of a job:

```
journalctl DHETCD_JOB=60a00d4f DHETCD_STEP=generate
```

# SEE ALSO

*dhetcd*(1), *dhetcd-install*(1), *dhetcd-backup*(1), *dhetcd-restore*(1), *dhetcd-rescue*(1),
*dhetcd-history*(7), *dhetcdd*(8)
