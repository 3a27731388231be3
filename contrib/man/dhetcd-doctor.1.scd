dhetcd-doctor(1)

# NAME

dhetcd-doctor - what dhetcd doctor finds, and what it fixes

# SYNOPSIS

*dhetcd* [OPTION...] *doctor* [*--fix*]

# DESCRIPTION

Find what is wrong with the cluster and its hosts: why a learner does not start, members that are nowhere, a config.yaml
that is not like the member list, certificates about to end, and what jobs have left. Nothing is changed. Each finding is
a row, and below it what was seen and the command that fixes it, with the host to run it on. Hosts are this one and all members;
where the cluster gives no member list, those that this host's config.yaml names. The exit code is 0 where
nothing is wrong (notes do not count), 3 where something is, 1 where it could not be asked. polkit asks for
*org.dhetcd1.inspect*.

With *--fix*, a job, which *list*, *show* and the journal know, repairs what is *fixable*: lock the hosts, write
config.yaml (*config-list*, *config-state*; nothing is restarted), give data directories to etcd (*data-owner*), examine all of it
once more, and last remove a *dead-learner* that has never started, has no data and is no job's. A *lock-left* is
released. Where any of it fails, all of it is rolled back, and the exit code is the job's; else what is left is shown, and decides the
exit code. Refused while another job runs or waits. All else is only reported with its command. polkit asks for *org.dhetcd1.repair*.

# FINDINGS

With *--json=* an array of objects with *id*, *severity* ("error": it does not work, "warning": it will not,
"note": good to know), *host* (or null), *cause*, *evidence*, *command*, *where* (the host to run it on; null: here) and *fixable*.

*host-silent*
	A host cannot be examined; ssh's own words are in the evidence.

*root-client-missing*
	_/etc/sysconfig/deephaven/etcd/client/root_ is not there, or lacks a file, on this host or on a member. Unpack it as the
	page does only from a package with the passwords that are in use; every job of dhetcd leaves such a one.

*cluster-silent*, *alarm*
	No quorum, or no member answers; etcd has raised an alarm, such as NOSPACE: a cluster that refuses writes for one is not
	lost, and needs no rescue.

*dead-learner*, *learner-left*
	A learner that does not answer blocks every further addition; one that answers was not promoted, and no job is at work.

*phantom-voter*
	A member that votes but has never started, is answered for by another member, or whose host has neither its data nor etcd
	running. It counts for the quorum.

*voter-silent*
	A member with its data does not answer. Where its host is silent, too, and never comes back, it is removed or replaced.

*version-mixed*, *version-hazard*, *dhetcd-version*
	Versions of etcd that differ, or in which something is known to go wrong (a note); versions of dhetcd that differ.

*admin-user-unset*, *admin-user-differs*
	_dh_users_ sets no DH_ADMIN_USER, or none that is known; it, or its ids, are not the same everywhere.

*learner-state-new*, *learner-data-left*, *data-owner*
	The page's troubleshooting: a learner with _initial-cluster-state: new_; one that has never started, but has data; a data
	directory, or an entry of it, that does not belong to etcd, or not to the group of DH_ADMIN_USER.

*member-count-unequal*, *cluster-id-mismatch*
	What the journal of dh-etcd says, of a day at most, where the member is not healthy.

*config-unusable*, *config-list*, *config-state*, *config-own*, *config-strict*, *config-force*
	A member's config.yaml: not there or not readable; _initial-cluster_ lacks a voter or names who is no member;
	_initial-cluster-state_ is still _existing_; name, peer URL or token are not the member's; _strict-reconfig-check_ is off;
	_force-new-cluster_ is on.

*certificate-ends*, *certificate-ended*
	A certificate, or a CA, of a member's config.yaml ends within 30 days; it has ended, or is not valid yet.

*lock-left*
	A host is locked by a job that is not open on its own host. Where that host does not answer, that is not known.

*job-stuck*, *job-open*
	A job is stuck; one is at work (a note), so that other findings may be its doing.

# SEE ALSO

*dhetcd*(1), *dhetcd-rescue*(1)
