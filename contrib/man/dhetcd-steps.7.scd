dhetcd-steps(7)

# NAME

dhetcd-steps - the steps of a node addition, and what the vendor's page "Add etcd nodes" asks for

# DESCRIPTION

*dhetcd add* does the steps that are named in bold, in this order, on the hosts that are named. The quotations are what the vendor's
page asks of an operator.

## Where dhetcd departs from the page

The page unpacks the new package on every host. dhetcd unpacks it on the new nodes only: *an existing member keeps its config.yaml,
its certificates and its keys*, with all that was edited there. Before the promotion a member learns at most to trust a new CA, and
after it three settings are changed; see *trust-new-ca* and *finish*. Clients that know only the old CA can use the old members all
the time.

## Copy, check, replace

The generator and the unpacking scripts work on copies of _/etc/etcd/dh_ and _/etc/sysconfig/deephaven/etcd_, and can write nothing
else of the host but _/var/log/deephaven_. What they have made is checked; then each file that differs replaces the host's by one rename. Old and new
files work together in any mixture, so that a member that restarts at any moment starts with the right data. A script that has to write
elsewhere fails with "Read-only file system" before any file of its host has changed: the message names the path, and the
*WritePaths=* of *dhetcd.conf*(5) that allows it. Each script has a _/tmp_ of its own, may take a lock in _/run/lock_, and sees the folders of
_/var/lib/etcd_ without their content. What the generator installs on its own host is discarded.

## Undo

What fails before the last promotion is undone, and no member is restarted for it. First the new nodes leave the member list, the
newest first and while they are alive. Then every host, all at the same time, makes itself what it was when its first snapshot was taken: each
file, the data directory, and whether *dh-etcd* runs and is enabled. A file that somebody else has changed meanwhile stays as it is, and the
journal names it.

# THE STEPS

*preflight*: nothing on the page
	Runs the checks of *dhetcd-doctor*(1), and refuses the job for: a member that is not healthy, has other data or another minor version,
	or has not one peer URL with an address; an alarm, a learner, a database near its quota, a second cluster; a new host that is unreachable,
	lacks dhetcd or the vendor's scripts, has data of etcd or another minor version; a masked *dh-etcd*, a wrong clock, too little room,
	files that cannot be replaced, HTTPS_PROXY between members. Full-sized packets must pass port 2380 between new hosts and all other
	nodes in both directions, and port 2379 from the job's host; a temporary listener stands in for etcd on a new host. Clients and peers that
	do not work now are a warning, and become the job's baseline. Undo: nothing was changed.

*lock*: nothing on the page
	Locks every host for this job, and takes its first snapshot. Undo: each host is unlocked as soon as it is as it was before.

*backup*: "an etcd backup is strongly recommended"
	Saves a snapshot of etcd's data in the job's directory and verifies its SHA-256. It never comes from a member whose data differs from the
	majority's, and it is refused if it would take the room that this host's etcd needs. Where no member answers, or the connection is
	lost, it is tried again for 15 seconds. The snapshot is kept, also after an undo.

*generate*: "config_generator.sh --self-signed --servers …", "replace the newly generated passwords in the archive with the previously existing ones"
	On the job's host, once for all nodes of the job, with the cluster ID that _/etc/etcd/dh/latest_ names. Members keep their node
	numbers; new nodes get free ones. The package gets the present passwords, and its clients and members trust the present members; see
	TRUST. The job is rolled back here if a certificate is not valid for the clients' _authority_. Undo: nothing was changed.

*add-early*: nothing on the page
	*add-learner* for the job's first node, done before *trust-new-ca* restarts the members, because etcd adds no member for 5 seconds after a
	restart. Only with a new CA and at least three members, and not in *dhetcd replace*. Undo: the learner is removed; if there is no
	quorum for that, the members are restored first.

*trust-new-ca*: nothing on the page
	Only where a member would not accept the new node as a peer, or the certificates of its clients: each member trusts the new CA, or
	self-signed certificate, beside the present ones, and is restarted for that, one at a time, the
	leader last and only after it has handed over. Where the package does not show a node's certificate, it is unpacked there first.
	Undo: the members' old files, without a restart.

	After a restart etcd waits up to two election timeouts for a leader, and serves nobody meanwhile. The only member of a cluster has no
	leader to wait for. With *EarlyElection=yes* in *dhetcd.conf*(5), from etcd 3.5 on, it is told to elect itself at once: _dhetcd-etcd-election.service_ sends it _MsgTimeoutNow_,
	the message with which a leader hands over, on its own peer port and with its own peer certificate. That is etcd's protocol between
	members, not its public API. If it fails, the member is merely back later, after its timeout.

*unpack*: "scp", "config_packager.sh etcd unpackage-server N", "unpackage-client"
	Sends the package to every host, and unpacks it on the new nodes. There _initial-cluster_ lists the members and the new nodes up to this one, with
	_initial-cluster-state: existing_, and the settings are those of the members: see SETTINGS. The data directory must be empty; with *--move-data-aside* one that is not is renamed. On the members *finish* is tried on
	copies. Undo: the new node's old files.

*add-learner*: "etcdctl.sh member add etcd-N --peer-urls=… --learner"
	Skipped after *add-early*. Where the answer is lost, the member list shows what happened. Undo: the learner is removed.

*start*: "enable_dh_etcd_systemd.sh" on the new node
	The script works on the host itself, and can write only unit files and _/etc/etcd/dh_; of unit files, those with "etcd" in their name are restored. etcd is ready only
	once it has its data: as long as that arrives, the job waits up to *SyncTimeoutSec=*, also where the script has given up, and suspends the unit's
	*TimeoutStartSec=*. Undo: etcd is stopped and disabled there, the
	old files are back, and the data that it wrote is moved aside, never deleted. For that _/var/lib/etcd/dh_ stays, also where it is new.

*sync*: "Once the new node's RAFT INDEX is within one step"
	Waits until the learner has what the leader had, and proves it with a request that goes through the leader's log. Undo: nothing was
	changed.

*promote*: "etcdctl.sh member promote ID"
	First comes *the gate*: the same checks, with the running learner. Every host tries its client folders as *finish* will leave them, and
	every pair of future voters its peer ports and certificates. The new node must have the members' settings and minor version. A finding
	that the baseline does not have, and that lasts 10 seconds, rolls the job back; so does one that cannot be checked.

	etcd adds no member until every voter has been connected for 5 seconds. Where another node follows, and this promotion makes the
	number of voters even, the job spends those seconds here, while the node has no vote yet. A client folder logs in once during a job, and
	again if its _user_ or _password_ changes.

	The promotion of the last node is *the point of no return*: what fails from here on is tried again, not undone. Undo, where the promotion was
	asked for and did not take effect: the learner is removed at once, so that it cannot take effect later. Undo of an earlier node's: it
	hands over what it leads, and leaves the member list while it is alive.

*finish*: "change initial-cluster-state back to new"
	On every member _initial-cluster_ lists all members, with the state _new_. On every host the clients know the new node's endpoint and
	its CA, and the package is the new one; see CLIENTS. CAs that no member needs are dropped. A running etcd reads none of it.

*restart*: "systemctl restart dh-etcd"
	Only with *--restart=always*, since it changes nothing: one member at a time, the leader last.

*verify*: "Checking the status of the cluster"
	Members, health, no alarm, a key that was there before the job; then the checks once more, with the hosts' real files. If the job has
	broken clients or peers, or the voters' data differs, and that lasts 15 seconds, the hosts are unlocked and the job has *failed*.

*unlock*: nothing on the page
	A host that was left out and has returned meanwhile gets the *finish* that it missed.
	Notes for the report who is a member now, and what was changed of each host's files. Then it unlocks every host.

# REHEARSING

*dhetcd rehearse* runs *preflight*, *lock*, *generate* and *unpack* as an addition does, but goes on after a problem wherever that is
safe. The client folders of the new nodes are not replaced: what the packager has made of them is kept aside for the checks. Then:

*scratch*
	The new nodes get a config.yaml that lists only them, with a random token and an empty folder inside the data directory. This scratch cluster
	has no data and no passwords, so no real client may reach it. It serves on port 12379 instead of 2379 if a client folder has an endpoint that is not
	a member's, if a node has been a member before, or if _cluster.cnf_ has hosts outside the job. Port 2379 is then tried without TLS. A firewall before
	12379 is no problem; what it hides is listed as not tried.

*start*
	The vendor's script starts etcd on all new nodes at once.

*gate*
	The checks before a promotion. Every host tries its client folders as the addition would leave them, and the members try the new nodes' peer
	ports with the CAs that they would trust. Passwords are tried at the members.

*roll-back*
	The ordinary undo, which also deletes the scratch data. After a crash a rehearsal always goes back.

A rehearsal does not show that a member comes back after its restart, nor the transfer of the data. It estimates the transfer from the speed at which
the leader's host sends to each new node, for at most a second and 16 MiB.

# THE INSTALLER

*install*: "java -jar ./Installer-VERSION.jar", "./master_install.sh"
	Steps 1 and 2 of the page, before all of the above: with *dhetcd grow* the new nodes are named in _cluster.cnf_ first, and the installer is
	run up to the failure that the page expects. *dhetcd install* has this step alone.

*install-again*: "re-run the installer to complete the install"
	Step 8 of the page, with *dhetcd grow*, after *unlock*. Skipped where *install* had run to its end.

What the installer changes can neither be undone nor be tried again unattended. Where it fails, the job has *failed*: nodes that
are members by then stay members. Where a later step fails, the nodes are taken out again, and what the installer has copied to the hosts stays.

# REMOVING A MEMBER

*dhetcd remove* checks that the others are a healthy quorum (*remove-probe*), locks every host that answers (*remove-lock*), and saves a
snapshot of etcd's data (*backup*). *remove-member*: "etcdctl.sh member remove ID" is the point of no return. *remove-stop* stops and disables etcd on its host
and moves its data aside; *finish* and *unlock* are those of an addition, and *remove-verify* asks for the same quorum as before, and for clients that still work. That host holds up
nothing when it becomes unreachable meanwhile.

# REPLACING A MEMBER

*dhetcd replace* has the steps of an addition, with *unpack* before *trust-new-ca*. A member that is alive is removed after *promote*, by
*remove-member* and *remove-stop*, as above. A member that is dead is removed before *add-learner*, by *remove-dead*: beside it etcd refuses
additions. Should it run again by then, it stays, and the job is rolled back.

With four members and a new CA, *remove-dead-early* removes the dead one before *trust-new-ca*: while it counts, the quorum is three, and
each restart of a living member would stop all writes. A dead member is never added again, so a job that goes back after either step has *failed*.

# DEFRAGMENTING

*dhetcd defrag* chooses the members (*defrag-probe*), locks their hosts (*lock*), checks that each has *etcdutl* (*defrag-check*), and saves a
*backup*. With *--compact*, *compact* discards the history. Then *defrag* takes one member at a time: its host stops etcd, copies the database,
has *etcdutl* defragment the copy, compares the hashes of the copy's data before and after, renames the copy into place, and starts etcd. All work on the
files is done as etcd's user. Online defragmentation is not used: it can corrupt data before etcd 3.4.38 and 3.5.23. *disarm* clears
the alarm NOSPACE if every database is below 95 % of its quota, and *verify* checks members, data and clients.

A job that fails or is interrupted before the last member is done goes back: every member runs again, with its old database or with the
defragmented one. If it has compacted the history by then, it has *failed*.

# RENEWING CERTIFICATES

*dhetcd renew* checks the members (*renew-probe*), locks their hosts (*lock*), and has the generator make a package (*generate*). In
*renew-prepare* each host unpacks it on copies. Up to here the job can be refused: for a certificate with another issuer's name than the
generator's, one that is not valid for the clients' _authority_, or a generator that uses a CA again which expires within 60 days.

After a *backup* comes the first phase, *renew-trust*: members and clients trust the new certificates beside the old ones, each host gets the
new package, and for a new CA the members are restarted one at a time. In the second phase *renew-members* replaces the content of the
certificates and keys of one member after the other, without a restart, and every host tries its clients and peers after each. _config.yaml_
does not change. For a moment the certificate's file is a link to the key's, so that one rename changes both. *renew-clients* does the same for
client certificates. *renew-gate* checks once more, and is the point of no return. *renew-finish* and *renew-retire* drop the old CA, except from
a file that verifies client certificates; a running etcd trusts it until its next restart.

If a member's certificate or CA has expired, or will within 15 minutes, a member that restarts alone could not rejoin. Then the files are
changed on all hosts, *renew-restart* restarts all members together after the point of no return, and only *verify* can try the clients. Where etcd gives no
member list, the members are those of _initial-cluster_, on which all hosts must agree. There is no backup then. Every host gets the
decision before the restart, and a takeover that finds it goes forward; any other takeover of a renewal or a defragmentation goes back.

# OUTAGES

The cluster takes no writes while a voter restarts that the quorum needs: one of one or two voters, or one of the two living voters of three.
*dhetcd plan* computes that from the voters that will be alive at each restart. The job counts them again right before the restart, logs an
outage with _DHETCD_PHASE=outage_, and keeps each restart in its record, from which the report has it.

If a restart would cost the quorum only because another voter has stopped answering, the job waits 15 seconds for that voter, and then fails
the step without restarting.

# SETTINGS

A new node gets every key of the members' _config.yaml_, also within the two TLS sections, and loses the generated keys that the members lack.
*dhetcd plan* lists those that are not etcd's default. Where members differ, the settings that most of them have count. These keys are a member's
own, and stay as they were generated: _name_, _data-dir_, _wal-dir_, _force-new-cluster_, all that end in _-urls_ or _-instance-id_ or begin with
_initial-cluster_ or _discovery_, and the paths of its certificates, keys and trusted CAs. In the paths of _log-outputs_, a member's name,
address and host name become the new node's; the directory must exist there.

The files that settings name go with them: the keys of _auth-token: jwt_, and each key that ends in _-file_; 8 files and 640 KiB at most. A
file gets the same path if that lies below _/etc/etcd/dh/latest_ and is free, and is used in its place if the node has the same file outside
of _/etc/etcd/dh_. Otherwise it becomes _/etc/etcd/dh/latest/shared.KEY_. It belongs to etcd, with mode 0600, and an undo removes it. Only
the first 12 digits of its SHA-256 are ever shown. A file that the user etcd cannot read by owner, group and mode is refused.

# TRUST

Peers trust the _trusted-ca-file_ of _peer-transport-security_, or everybody with _auto-tls_. Clients trust their _cacert_. dhetcd keeps the
two apart, and needs no setting for one CA, two CAs, an intermediate CA, self-signed certificates, or one certificate for all.

Trust comes only from a member's own files and from *CAFile=*, never from a client folder, which belongs to another account. dhetcd
itself trusts the certificate that a member has in its files, and fetches it over ssh where this host does not know it. The clients of a new
node get a CA that verifies the member from those sources. If there is none, they get the member's certificate itself, and the job says
so: their _cacert_ then has to follow when that certificate is renewed. A package with a key that lay in a file of another account before,
and that no member trusts, is rejected.

Each certificate that dhetcd adds to a file has a comment line before it. *finish* drops such a certificate once it verifies no
member; a running etcd trusts it until its next restart. Nothing is dropped while a member's host is unreachable, nor from a file that
verifies client certificates, since hosts outside the job may have some. Certificates that dhetcd 1.0 added have no comment, and stay.

# CLIENTS

A client's _endpoints_ is edited, never replaced: new nodes are appended with the file's own separator, and the entries of a member that
leaves are removed, by address or by name. All other entries stay as they are written. A folder that lists no member, and whose _cacert_
verifies none, is left alone. A new node that had clients of the cluster keeps their _endpoints_ and _cacert_ as well; there,
_https://ADDRESS:2379_ of a host that is no member is removed, and missing members are added.

A link stays a link, and its target is edited. Root's links may lead anywhere but into _/usr_, the system's certificates and the member's
files; another account's only to its own files below _/etc/sysconfig/deephaven/etcd_. Any other link is refused before the job, except
a _cacert_ that leads to root's or the member's file: then the job is rolled back if that file would have to change.

After *add*, *remove*, *replace* and *rescue* the package on each host of the job has the members' endpoints and trust, and no
configuration of a member that has left.

# SEVERAL NODES

All hosts are prepared at the same time, once. Then *add-learner*, *start*, *sync* and *promote* are done for one node after the other; of
the second node they are called *add-learner-2* and so on. Either all nodes are added, or none: when a later one fails, those
before it are removed too.

# AFTERWARDS

*dhetcd rollback* _JOB_ undoes a finished addition in the same way, *finish* and *promote* included: the new node hands over what it
leads before it leaves the member list.

# SEE ALSO

*dhetcd*(1), *dhetcd-journal*(7), *dhetcd-add@.service*(8)
