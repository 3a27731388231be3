dhetcd-steps(7)

# NAME

dhetcd-steps - the steps of an addition

# DESCRIPTION

A job is a sequence of steps, whose names appear in *dhetcd show* and in the journal. *dhetcd plan* lists those of
any job. Until the _point of no return_, a failure rolls the job back. After it, a failed step is retried.

A rollback removes the new nodes from the member list, moves their data aside, and restores every host to its first
snapshot. It restarts no member.

# THE STEPS

The steps from *add-learner* to *promote* are repeated for each node, as *add-learner-2* and so on.

*preflight*
	Checks the cluster, the hosts, the network, and that every member could start again. *dhetcd-doctor*(1)
	lists the findings that can refuse the job. Clients and peer connections that are already broken cause only
	a warning.

*lock*
	Locks every host against other jobs, and takes the first snapshot of its configuration.

*backup*
	Backs up the etcd data. The backup is kept after a rollback.

*generate*
	Runs _config_generator.sh_ once for all nodes, and puts the current passwords into the package.

*add-early*
	With a new CA and at least three members, adds the first learner before the restarts, which saves time.

*trust-new-ca*
	If the generator has created a new CA, makes each member trust it as well. The members restart one at a
	time, the leader last. They keep their own certificates, so running clients keep working.

*unpack*
	Runs _config_packager.sh_ on the new nodes, and gives them the members' settings.

*add-learner*
	Adds the node as a member without a vote.

*start*
	Runs _enable_dh_etcd_systemd.sh_ on the node, and waits while it receives its data. If the data or WAL
	directory is on a mount of its own, the drop-in _dh-etcd.service.d/dhetcd-mounts.conf_ first makes etcd wait for
	that mount at every start. The mount has to be in _/etc/fstab_ or have a unit file.

*sync*
	Waits until the learner has caught up. The job is rolled back unless the learner has the leader's revision,
	auth revision and first 100,000 leases. It warns if it cannot compare the last two exactly.

*promote*
	Tests every client directory and peer connection, and makes the learner a voter. The last promotion is
	*the point of no return*.

*finish*
	Gives every member the full _initial-cluster_, and every client the new endpoints and CA.

*restart*
	Restarts each member, but only with *--restart=always*.

*verify*
	Checks the members, their data and the clients. The job fails if something that worked stays broken for 15
	seconds.

*unlock*
	Records the changed files, and unlocks the hosts.

# THE INSTALLER

A job with the installer runs the first four of these steps before the others. See INSTALLER RUNS in
*dhetcd-install*(1).

*examine*
	Runs the checks that are possible before the installer. If the installer has to run first, this step also tries the
	Deephaven scripts on copies; see *dhetcd-site*(7).

*first-backup*
	Backs up the etcd data, under an ID of its own.

*prepare-installer*
	Edits _cluster.cnf_ and runs the jar, if no first run is needed.

*install*
	Does the same, and runs _master_install.sh_ for the first time.

*install-again*
	Completes the installation.

# REHEARSING

A rehearsal runs *preflight*, *lock*, *generate* and *unpack*, and then:

*scratch*
	Configures the new nodes as a temporary cluster without passwords, on which *start* runs. If a real client
	might reach it on port 2379, it uses port 12379, 22379 or 32379 instead.

*gate*
	Runs the checks that precede a promotion.

*roll-back*
	Undoes everything, also after a crash.

No script runs on a node that is missing Deephaven, etcd or the etcd user. The rehearsal is then _partial_, and
without *--installer-dir=* it is reported as refused, as the addition would be. If no node is ready, the packager
runs on copies on a member, without access to systemd, monit or the network.

# OTHER JOBS

The point of no return of a removal is *remove-member*, and that of a renewal is *renew-gate*. A replacement removes a
dead member in *remove-dead* or *remove-dead-early*, and is rolled back if that member is running again by then. A
member with an expired certificate counts as dead; if it is the leader, stop it first.

A defragmentation stops each member, and defragments a copy of its database, because online defragmentation can
corrupt data before etcd 3.4.38 and 3.5.23. After a failure or a crash, every member is started again.

# SEE ALSO

*dhetcd*(1), *dhetcd-install*(1), *dhetcd-site*(7), *dhetcd-journal*(7)
