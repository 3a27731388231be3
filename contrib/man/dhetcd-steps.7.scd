dhetcd-steps(7)

# NAME

dhetcd-steps - the steps of dhetcd's jobs

# DESCRIPTION

*dhetcd add* runs THE STEPS in order. The quotations are from the vendor's procedure "Add etcd nodes".

*An existing member keeps its config.yaml, its certificates and its keys*. Before the promotion it at most learns to trust a new CA, so clients
that know only the old CA can use it throughout.

## The vendor's scripts

The generator and the packager work on copies of _/etc/etcd/dh_ and _/etc/sysconfig/deephaven/etcd_. The job checks their output, and then
replaces each changed file with one rename. Any mixture of old and new files works, so a member may restart at any moment. Whatever the generator
installs on its own host is discarded.

A script can also write _/var/log/deephaven_, the logs of *sudo*(8), _/run/lock_ and a private _/tmp_. It sees the folders of _/var/lib/etcd_
without their content. Any other write fails, and the job names the *WritePaths=* of *dhetcd.conf*(5) that allows it. Its output goes to the
journal, and after a failure its last lines go into the job's summary.

## Rollback

A failure before the last promotion rolls the job back, without restarting any member. First the new nodes leave the member list, newest first and
while they are alive; a leader among them transfers its leadership. Then all hosts return to their first snapshot: each file, the data directory,
and whether *dh-etcd* is running and enabled. A new node's data is moved aside, below _/var/lib/etcd/dh_. A file that somebody else has changed
keeps that change, and is reported.

*dhetcd rollback* undoes a finished addition in the same way. It first runs the checks on the files as it would leave them, and again before it
unlocks the hosts. A new finding then fails the job.

## etcd's account

etcd's account is the *User=* of _dh-etcd.service_, with the unit's groups. If there is no unit yet, or the unit starts a wrapper as root, the account
is the owner of config.yaml; if that owner is root or DH_ADMIN_USER, it is the user _etcd_. If the vendor's script installs a unit with another user,
that user gets the data directory, and a failed script is run once more.

# THE STEPS

*preflight*
	Runs the checks of *dhetcd-doctor*(1). Clients and peers that already fail are a warning, and become the baseline. These refuse the job:

	- a member that is unhealthy, has different data, or lacks a single peer URL with an address
	- an alarm, a learner, a database near its quota, a second cluster, or mixed minor versions
	- a new node that is unreachable, lacks dhetcd or the vendor's scripts, or has etcd data
	- a new node without etcd or its account (_etcd-missing_); with *WritePaths=* there it is a warning, since a script may install them
	- a masked *dh-etcd*, a wrong clock, too little disk space, files that cannot be replaced, or HTTPS_PROXY between members

	Full-sized packets must pass port 2380 in both directions between new nodes and all others, and port 2379 from the job's host. On a new node
	a temporary listener answers for up to 7 seconds. For a closed port, the refusal has the command of that host's firewalld or ufw.

	New nodes and members time 5 to 15 syncs of a nameless file in etcd's data directory, or in its nearest parent that exists. The warning
	_disk-slow_ reports a node whose median is above 30 ms, and above three times that of the members. Such a node refuses the job if its median
	is also above _heartbeat-interval_, and that of the members is not.

	A new node with an enabled _etcd.service_ refuses the job. The warning _next-boot_ reports a member whose *dh-etcd* is not enabled, data on a
	tmpfs or on a file system that nothing mounts at boot, and a disabled _dhetcd-recover.service_. Temporary firewall rules and addresses are not
	detected.

*lock*
	Locks every host for this job, and takes its first snapshot.

*backup*: "an etcd backup is strongly recommended"
	Saves a backup, which is kept even after a rollback. It leaves this host's etcd enough disk space. A failed connection is retried for 15 seconds.

*generate*: "config_generator.sh --self-signed --servers …", "replace the newly generated passwords in the archive with the previously existing ones"
	Runs on the job's host, once for all nodes, with the present configuration ID. Members keep their node numbers, and new nodes get free ones.
	The configuration package gets the present passwords, and trusts the present members; see TRUST. The step fails if a new certificate is
	invalid for the clients' _authority_, or if a member's _allowed-cn_ would refuse it.

*add-early*
	Adds the first learner before the members restart, because etcd adds no member for 5 seconds after a restart. This happens only with a new CA
	and at least three members, and not in *dhetcd replace*. If a rollback has no quorum to remove the learner, it puts the members back first.

*trust-new-ca*
	Needed only if a member would refuse the new node or its clients. Each member then also trusts the new CA, or self-signed certificate, and
	restarts. The members restart one at a time; the leader comes last, after transferring its leadership. This step does the work of
	*unpack* first, so that a packager that fails costs no restart.

	A restarted etcd waits up to two election timeouts for a leader, even if it is the only member. With *EarlyElection=yes* and etcd 3.5 or later,
	_dhetcd-etcd-election.service_ ends that member's wait: it sends _MsgTimeoutNow_ to the peer port, with the member's own certificate. That is
	etcd's protocol between members, not its public API. If it fails, the usual timeout applies.

*unpack*: "scp", "config_packager.sh etcd unpackage-server N", "unpackage-client"
	Sends the configuration package to every host, and unpacks it on the new nodes. There _initial-cluster_ lists the members and the new nodes up
	to this one, with the state _existing_; see also SETTINGS. On the members, *finish* is tried on copies.

*add-learner*: "etcdctl.sh member add etcd-N --peer-urls=… --learner"
	If etcd's answer is lost, the member list shows what happened.

*start*: "enable_dh_etcd_systemd.sh" on the new node
	This script runs on the host itself, and can write only unit files and _/etc/etcd/dh_. A rollback puts back the units with "etcd" in their name,
	and removes the new ones. It keeps a copy of each file that it displaces; see *WritePaths=* in *dhetcd.conf*(5).

	As long as data arrives, the job waits up to *SyncTimeoutSec=*, even if the script has given up, and suspends the unit's *TimeoutStartSec=*. A
	learner that receives a raft snapshot often waits 7 seconds more, so the job restarts it once, unless the transfer took more than 3.5 seconds or
	a running unit would stop with *dh-etcd*.

*sync*: "Once the new node's RAFT INDEX is within one step"
	Waits until the learner has caught up, and confirms that with a request through the leader's log.

	A new member of etcd 3.4.21 or 3.5.5 can drop the writes of every user but root until its restart, so the job restarts it. If its revision then
	differs from the leader's, it has dropped a write already, and the job is rolled back. etcd 3.4.20 is refused, because a restart does not help.

*promote*: "etcdctl.sh member promote ID"
	First comes the gate. Every host tries its client folders as *finish* will leave them, and every pair of future voters tries its peer ports.
	The new node must have the members' settings and minor version. A new finding that lasts 10 seconds rolls the job back, and so does a check that
	cannot be made.

	Slow WAL syncs in the learner's own metrics are only a warning, by the limits of _disk-slow_.

	If another node follows, and this promotion makes the number of voters even, the job spends etcd's 5 seconds here, before the node votes.

	The last promotion is *the point of no return*. A rollback removes the learner at once, so that a pending promotion cannot take effect later.

*finish*: "change initial-cluster-state back to new"
	Every member's _initial-cluster_ lists all members, with the state _new_. Every host gets the new configuration package, and its clients get
	the new endpoints and CA; see CLIENTS. A running etcd reads none of this.

*restart*: "systemctl restart dh-etcd"
	Only with *--restart=always*, because etcd does not need it.

*verify*: "Checking the status of the cluster"
	Checks the member list, health, alarms, and a key from before the job, and then runs all checks with the real files. If clients or peers are
	newly broken, or the voters' data differs, for 15 seconds, the job has failed.

*unlock*
	A host that was left out and has returned gets the *finish* that it missed. The job records the changed files, and unlocks every host.

The steps from *add-learner* to *promote* repeat for each node, as *add-learner-2* and so on. If one node fails, all are removed.

# REHEARSING

*dhetcd rehearse* runs *preflight*, *lock*, *generate* and *unpack*, and continues after a problem where that is safe. It does not replace the new
nodes' client folders. Then come:

*scratch*
	The new nodes get a config.yaml that lists only them, with a random token and an empty data folder. This scratch cluster has no passwords, so
	no real client may reach it. It therefore uses port 12379, or else 22379 or 32379, if a client folder has an endpoint that is no member's, a node has
	been a member before, or _cluster.cnf_ has hosts outside the job. Port 2379 is then tried without TLS. If a firewall blocks the other port, the
	affected checks are listed as not tried.

*start*
	The vendor's script starts etcd on all new nodes at once.

*gate*
	The checks before a promotion, with the files that the addition would leave. Passwords are tried at the members.

*roll-back*
	The ordinary rollback, which also deletes the scratch data. It also follows a crash.

The time for the data is estimated by sending from the leader's host to each new node, for at most a second and 16 MiB.

No script runs on a new node that lacks Deephaven, etcd or its account; the rehearsal is then _partial_. Without *--installer-dir=* it also ends
as refused, as the addition would. If no new node is ready, *scratch* and *start* are skipped, and the packager runs on copies on the job's host,
or else on another member's, with that member's number. There it reaches neither systemd, monit, the network, another process nor etcd's data, so
a packager that needs one of them fails. All that it writes is discarded, also in *WritePaths=*; only sudo keeps its logs. This guards against
accidents, not against malice.

# THE INSTALLER

*examine*
	The first step of *dhetcd grow*: all checks that need no installer.

*first-backup*
	Saves etcd's data from before the installer, under an ID of its own.

*prepare-installer*: "java -jar ./Installer-VERSION.jar"
	Edits _cluster.cnf_ and runs the jar, if the next step is skipped.

*install*: "./master_install.sh"
	The first run, and the only step of *dhetcd install*.

*install-again*: "re-run the installer to complete the install"
	The last step of *dhetcd grow*. It is skipped if the first run was complete.

See *dhetcd-install*(1) for when the first run is skipped.

# REMOVING A MEMBER

*dhetcd remove* checks that the other members are a healthy quorum (*remove-probe*), locks every host that answers (*remove-lock*), and saves a
*backup*. *remove-member* is the point of no return; a leader first transfers its leadership. *remove-stop* stops and disables the member's etcd, and
moves its data aside, if its host answers. *finish*, *remove-verify* and *unlock* follow.

# REPLACING A MEMBER

*dhetcd replace* has the steps of an addition, with *unpack* before *trust-new-ca*. *remove-member* and *remove-stop* remove a living member after
*promote*. *remove-dead* removes a dead member before *add-learner*; if that member is running again, the job is rolled back instead.

With four members and a new CA, *remove-dead-early* removes the dead member before *trust-new-ca*, since each restart would otherwise stop all
writes.

In a removal and a replacement, the warning _schedule-leaves_ names each schedule on the host that leaves, and _timer-left_ each timer for that member.

A member whose certificate has expired counts as dead, since no new node could connect to it. If it is the leader, stop it first.

# TRIALS

Before a restore, rescue or renewal depends on a member's etcd, it starts that etcd as a cluster of its own, in a private network with the host's
addresses. The trial has the program, account and _Environment=_ of *dh-etcd.service*, the member's _config.yaml_ and certificates, and a copy of
the future data. In a renewal, a working member gets empty data instead.

The root client logs in, reads a key and, except in a renewal, writes one. Unless *--force* is given, the client folders must work as before, and
the peer port must accept the member's own certificate. A failure ends the job before its point of no return; the whole log is in the journal of
_dhetcd-trial-\*_. Defragmentations and renewals also try the start alone, before they stop a member.

A trial does not cover the network, _listen-client-http-urls_, a wrapper around etcd, or the unit's other settings. If a member still fails after the point of no return,
it is retried for _BudgetSec=_. With a quorum the job then leaves that member out, and ends as failed. A rollback does the same with an
unreachable host.

# DEFRAGMENTING

*dhetcd defrag* chooses the members (*defrag-probe*), locks their hosts, checks that each has *etcdutl* and can start etcd (*defrag-check*), and
saves a *backup*. With *--compact*, *compact* discards old revisions.

Then *defrag* takes one member at a time, the leader last. As etcd's user, the host defragments a copy of the stopped member's database, compares
the hashes, and renames the copy into place. If there is no room for two copies, the first is a hard link. Online defragmentation is not used,
because it can corrupt data before etcd 3.4.38 and 3.5.23. *disarm* clears the alarm NOSPACE, and *verify* follows.

After a failure or crash, every member is started again, with its old database or the defragmented one. The job is rolled back, or has failed if it
has already compacted.

# RENEWING CERTIFICATES

*dhetcd renew* checks the members (*renew-probe*), locks their hosts, and runs *generate*. In *renew-prepare* each host unpacks the configuration
package on copies, and unsuitable certificates refuse the job. After a *backup* comes the first phase, *renew-trust*.

In the second phase, *renew-members* replaces one member's certificates and keys at a time, and every host then tries its clients and peers. For a
moment the certificate's file is a link to the key's, so that one rename changes both. *renew-clients* does the same for client certificates.
*renew-try* is the trial. *renew-gate* checks once more, and is the point of no return. *renew-finish* and *renew-retire* drop the old CA.

A member cannot rejoin alone if its certificate or CA has expired, or expires within 15 minutes. Nor can the job watch it if the root client's
certificate has expired. In those cases only the trial tests the clients, and *renew-restart* restarts all members together after the point of no return.
If etcd returns no member list, all hosts must agree on _initial-cluster_.

A takeover completes a renewal if the history has the decision of *renew-gate*. It rolls back any other renewal, and any defragmentation.

# OTHER JOBS

*dhetcd prune-data* lists the folders (*prune-probe*), and locks the hosts. *prune-decide* is the point of no return, and *prune* deletes them.

*dhetcd abandon* finds the two sides (*abandon-probe*). *abandon-decide* records the decision in the history, and *abandon-stop* waits until the
abandoned side has stopped.

# OUTAGES

The cluster takes no writes while a voter restarts that the quorum needs. *dhetcd plan* predicts that, and the job counts the living voters again
before each restart, and records any outage. If a restart would cost the quorum only because another voter has stopped answering, the job waits 15
seconds for that voter, and then fails the step without restarting.

The predicted pause is an upper bound for a host that is not overloaded. For each restart it counts 2 seconds, two election timeouts, and a second
for each 10 MiB of the database. It also counts etcd's wait for open watches; see *dhetcdd*(8). A Java client may take some
seconds longer to reconnect.

A restart can cost a client its lease, and a dispatcher of Deephaven then ends all its workers. The plan and the job say which client is at risk:
in a pause every one, and otherwise one that knows no other member. From 3.4.42, 3.5.28 and 3.6.9 on, etcd also refuses to renew a lease with a
token that the member has forgotten, and jetcd logs in again only after another kind of call. So a client that only renews its lease can lose it
in any restart or removal; whether a dispatcher makes other calls is not documented. A Java client that reconnects also loses a watch whose last
event etcd has compacted.

# THE INSTALLED ETCD

A package update replaces etcd's program while the old one runs. A job that may restart a member is refused if that would start another minor
version, because no rollback undoes an upgrade of the data. A stopped member is compared with one that runs; if none runs, the installed version
is started.

The binary is the first absolute word of *ExecStart=* that is an executable file named _etcd_, also inside the argument of *bash -c*. If there is
none, as with a start script, dhetcd tries _/usr/local/bin/etcd_, or _/usr/bin/etcd_ if that does not exist. It accepts this guess only if the
binary has the minor version of the running member. Otherwise the job warns that the version is unknown, and no new node counts as ready.

A job does not start an etcd of unknown version after the Deephaven installer has stopped it. An addition with the installer is therefore refused
if the version is unknown, and monit either has a service with "etcd" in its name or cannot be queried. To fix that, name the binary in
*ExecStart=*, or link it as _/usr/local/bin/etcd_.

# THE DH-ETCD UNIT

After starting etcd, a job waits until etcd is ready, which means that it has its data and has reached a quorum. With *Type=notify*, systemd reports
that. With any other type, the host waits until etcd accepts a connection at one of its _listen-client-urls_. etcd may log these probes as rejected
connections with the error "EOF". If etcd exits before it is ready, the start has failed, whatever *Restart=* says, and the job quotes etcd's errors
from the journal. Errors that etcd writes only to a log file are not quoted.

dhetcd calls the unit _activating_ while etcd waits for its first quorum, even if systemd shows a *Type=simple* unit as _active_.

A job that may restart a member is refused if the member's unit has one of these settings:

- *RefuseManualStart=yes* or *RefuseManualStop=yes*
- *KillMode=none* without *ExecStop=*
- *KillMode=process* without *ExecStop=*, if the main process is a wrapper that does not handle SIGTERM

# A SEPARATE HTTP PORT

With _listen-client-http-urls_, the client port serves only gRPC and has no _/metrics_. All jobs work with this setting, with these differences:

- The quota is read from _config.yaml_ instead of from the running member.
- There is no warning about a learner's slow WAL syncs. Preflight still measures the node's disk.
- Connections between members are judged only by dhetcd's own tests of the peer ports, which *dhetcd cluster* does not run.
- Without a quorum, recent etcd releases report their version only in the metrics. A job reads them at the HTTP URL if that uses TLS and is
  reachable. Otherwise it warns that the installed version was not compared with the running one.

# SETTINGS

A new node gets every key of the members' _config.yaml_, and loses the generated keys that the members lack. If the members differ, the majority
decides. These keys are a member's own, and stay as generated: _name_, _data-dir_, _wal-dir_, _force-new-cluster_, all that end in _-urls_ or
_-instance-id_ or begin with _initial-cluster_ or _discovery_, and the paths of its certificates, keys and trusted CAs.

A _listen-\*-urls_ key is copied too if all members agree on it, and it names only their own address, loopback or all interfaces. If another
process on a new node listens at such an address and port, preflight refuses the job (_port-in-use_).

In _log-outputs_, a member's name, address and host name become the new node's. The directory must exist there when etcd starts: preflight warns
about that, and a rehearsal on ready nodes tests it.

Files that the settings name are copied: the keys of _auth-token: jwt_, and the value of each key that ends in _-file_, up to 8 files and 640 KiB.
A file keeps its path if that is unused and below _/etc/etcd/dh/latest_, or if the node has the same file there, outside _/etc/etcd/dh_. Otherwise the
copy is _/etc/etcd/dh/latest/shared.KEY_. A copy belongs to etcd's account and has mode 0600; messages show only 12 digits of its SHA-256. A file that
etcd's account cannot read is refused.

# TRUST

Peers trust the _trusted-ca-file_ of _peer-transport-security_, or everybody with _auto-tls_. Clients trust their _cacert_. dhetcd keeps the
two apart, and needs no setting for one CA, two CAs, an intermediate CA, self-signed certificates, or one certificate for all.

dhetcd takes trust only from a member's own files and from *CAFile=*, never from a client folder, which belongs to another account. If
_config.yaml_ is unreadable, those files are the certificates of root or of etcd's account below _/etc/etcd/dh/latest_. A new node's
clients get a CA from those sources. If there is none, they get the member's certificate itself, and the job warns that their _cacert_ has to follow
its renewal. A configuration package is refused if it has a CA that no member trusts and that was in another account's file before the job.

dhetcd marks each certificate that it adds to a file with a comment. *finish* drops such a certificate once it verifies no member; a running etcd
trusts it until its next restart. Nothing is dropped while a member's host is unreachable, nor from a file that verifies client certificates.

# CLIENTS

A client's _endpoints_ is edited, never replaced: new nodes are appended with the file's own separator, and a leaving member is removed, by address
or name. A folder that lists no member, and whose _cacert_ verifies none, is left alone. A new node that already had clients keeps their _endpoints_
and _cacert_; missing members are added, and _https://ADDRESS:2379_ of other hosts is removed.

A link stays a link, and its target is edited. Root's links may point anywhere except into _/usr_, the system's certificates and the member's files.
Another account's links may point only to its own files below _/etc/sysconfig/deephaven/etcd_. Any other link refuses the job, except a _cacert_ that
points to a file of root or of the member: then the job is rolled back if that file would have to change.

After a change of members, the configuration package on each host of the job matches the members.

# SEE ALSO

*dhetcd*(1), *dhetcd-backup*(1), *dhetcd-restore*(1), *dhetcd-rescue*(1), *dhetcd-history*(7), *dhetcdd*(8)
