dhetcd-steps(7)

# NAME

dhetcd-steps - what each step of a dhetcd job does

# DESCRIPTION

A job is a sequence of named steps. The names appear in *dhetcd plan*, in *dhetcd show* and in the journal.
Until a job reaches its _point of no return_, a failure rolls it back. After that point, a failed step is
retried instead. _/usr/share/doc/dhetcd/guarantees.md_ lists the exceptions for an addition.

For the steps of restores, rescues and backups, see *dhetcd-restore*(1), *dhetcd-rescue*(1)
and *dhetcd-backup*(1). *dhetcd-site*(7) has the rules for scripts, outages, settings, certificates and clients.

During an addition, existing members keep their own _config.yaml_, certificates and keys. The only change they
may need before the promotion is to trust an additional CA. Clients that know only the old CA can therefore
use them throughout.

## Rollback

If an addition fails before the last promotion, it is rolled back without restarting any member:

. The new nodes are removed from the member list, newest first, while they are still running. If one of them
  is the leader, it first transfers the leadership.
. Every host is restored to its first snapshot. This covers the configuration files, the data directory, and
  whether *dh-etcd* is running and enabled. The data of a new node is moved aside under _/var/lib/etcd/dh_.

*dhetcd rollback* undoes a completed addition in the same way. It first runs the checks against the files as
they would be after the rollback. It runs them again before it unlocks the hosts, and a new finding at that
point fails the job.

# THE STEPS

*dhetcd add* runs these steps in order. The steps from *add-learner* to *promote* are repeated for each node,
as *add-learner-2* and so on. If one node fails, all new nodes are removed. Where a step corresponds to a
command in the Deephaven procedure "Add etcd nodes", that command is mentioned.

*preflight*
	Runs the checks described in *dhetcd-doctor*(1). Clients and peer connections that are already broken
	cause a warning, and later checks use this result as their baseline. The job is refused if:

	- a member is unhealthy, has different data, or does not have exactly one peer URL with an address
	- the cluster has an alarm, a learner, a database close to its quota, or mixed minor versions
	- a member could not start again; see TRIALS in *dhetcd-site*(7)
	- a second cluster responds
	- a new node is unreachable, is missing dhetcd or the Deephaven scripts, has etcd data, or has one of
	  the findings _other-etcd_, _data-covered_ and _room-in-run_
	- a new node is missing etcd or the etcd user (_etcd-missing_). This is only a warning if the node has
	  *WritePaths=* set, because a script might then install them.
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
	trust the current members; see TRUST in *dhetcd-site*(7).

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
	settings; see SETTINGS in *dhetcd-site*(7). On the members, the changes of *finish* are tested on copies.

*add-learner*
	Adds the node as a learner, which is a member without a vote. This corresponds to "etcdctl.sh member
	add --learner". If the response is lost, the job reads the member list to find out whether the request
	took effect.

*start*
	Runs _enable_dh_etcd_systemd.sh_ on the new node. This script works on the real files, but can write
	only unit files and _/etc/etcd/dh_. A rollback restores the units that have "etcd" in their name, and
	removes new ones. If etcd exits because it cannot reach a peer, the job starts it again, without
	repeating the script.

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

	The job then writes a test key, and is rolled back if the leader and the learner give it different
	revisions, because one of them has missed a write. It is also rolled back if their database files differ
	in the auth revision, which counts the changes of users and roles, in whether authentication is enabled,
	or in one of the first 100,000 leases. Other clients, compaction and expiring leases do not affect these
	comparisons. The job warns if it can compare only the auth revisions in the metrics because a file is
	unreadable, or if users change so often that their comparison is not exact.

*promote*
	Makes the learner a voter, like "etcdctl.sh member promote". The last promotion is
	*the point of no return*. A rollback removes the learner immediately, so that a pending promotion
	cannot take effect later.

	The promotion is preceded by a set of checks called the _gate_. Every host tests its client
	directories as they will be after *finish*, and every pair of future voters tests its peer connection.
	The new node must have the same settings and minor version as the members. The job is rolled back if a
	new finding persists for 10 seconds, or if a check cannot be run. Slow WAL syncs in the learner's
	metrics cause only a warning, with the thresholds of _disk-slow_.

	etcd requires a wait of 5 seconds before the next node can be added. If this promotion makes the
	number of voters even, and another node follows, the job waits before promoting. This shortens the
	time with an even number of voters.

*finish*
	On every member, sets _initial-cluster_ to the full member list, and _initial-cluster-state_ back to
	_new_. Every host receives the new configuration package, and its clients receive the new endpoints
	and CA; see CLIENTS in *dhetcd-site*(7). A running etcd does not read any of these files.

*restart*
	Restarts *dh-etcd* on each member, as the Deephaven procedure does. etcd does not need this, so the
	step runs only with *--restart=always*.

*verify*
	Checks the member list, health and alarms, and reads a key that existed before the job. It then runs
	all checks against the real files. The job fails if a client or peer that used to work is broken for
	15 seconds, or if the data on the voters differs for that long.

*unlock*
	Records the changed files and unlocks every host. If a host was skipped and is reachable again, it
	first receives the changes of *finish*.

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

*dhetcd grow* and *dhetcd replace --installer-dir=* run the first four of these steps before they change etcd,
and the last one afterwards. See INSTALLER RUNS in *dhetcd-install*(1).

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
. *renew-try* tests that each member can start; see TRIALS in *dhetcd-site*(7).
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

# EXAMPLES

Show the log of one step of a job:

```
journalctl DHETCD_JOB=60a00d4f DHETCD_STEP=generate
```

# SEE ALSO

*dhetcd*(1), *dhetcd-install*(1), *dhetcd-backup*(1), *dhetcd-restore*(1), *dhetcd-rescue*(1),
*dhetcd-history*(7), *dhetcd-site*(7), *dhetcdd*(8)
