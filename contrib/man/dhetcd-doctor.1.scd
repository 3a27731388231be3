dhetcd-doctor(1)

# NAME

dhetcd-doctor - what dhetcd doctor finds, and what it fixes

# SYNOPSIS

*dhetcd* [OPTION...] *doctor* [*--fix*]

# DESCRIPTION

Find what is wrong with the cluster and its hosts: clients that do not work, members that cannot reach each other or have different data,
why a learner does not start, a config.yaml that is not like the member list, certificates that expire soon, and what jobs have left.
Nothing is changed. Each finding is a row, and below it what was seen and the command that fixes it, with the host to run it on. Hosts are
this one and all members; where the cluster gives no member list, those that this host's config.yaml names. The exit code is 0 where
nothing is wrong (notes do not count), 3 where something is wrong or could not be checked, 1 where it could not be asked. polkit asks for
*org.dhetcd1.inspect*.

Jobs run the same checks before their first change, before each promotion, and at their end; see *dhetcd-steps*(7).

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

*cluster-split*
	An endpoint of the root client, or a member's URL, answers for another cluster, as members do that return after a restore. This host's
	own member decides which cluster dhetcd uses; without a running one, jobs are refused. After a rescue or restore by dhetcd the finding
	names the current cluster, and the members that were left out and still run.

*data-differs*
	The voters have different hashes of their data at one revision. The member that differs from the majority is named.

*peer-unreachable*
	A member cannot send a request of 16 kB to another member's peer port with its own peer certificate and _trusted-ca-file_. The cluster
	may work, and yet not survive the failure of a third member.

*client-broken*, *client-incomplete*, *client-left-over*
	Each folder below _/etc/sysconfig/deephaven/etcd/client_ is tried on its host, as its owner, with its own _endpoints_, _cacert_,
	_authority_, _cert_, _key_, _user_ and _password_. A file is unusable, the login fails, or an endpoint cannot be used or is another
	cluster's; no endpoint leads to one of the members; an endpoint is no member's and does not answer. At most 64 folders a host with 16
	endpoints each are tried.

*settings-differ*
	A key of config.yaml that is not a member's own, or a file that it names, differs from that of most members.

*package-stale*, *cnf-stale*
	The client folders in a host's _dh_etcd_config.tgz_, or the etcd nodes of this host's _/etc/sysconfig/deephaven/cluster.cnf_ (else a
	member's), are not the members.
	After a change of members *cnf-stale* stays until the installer has run with the corrected _cluster.cnf_.

*room-low*, *database-full*
	The file system of a member's data lacks room for seven WAL files of 64 MiB, two more than it has at least, and for the database to grow
	by a quarter or 64 MiB; the database has reached nine tenths of _quota-backend-bytes_.

*database-fragmented*
	At least half of a member's database, and 32 MiB, is unused. *dhetcd defrag* gives it back.

*not-checked*
	A check could not be made, for example on a host with an older dhetcd. The evidence says which, and why.

*dead-learner*, *learner-left*
	A learner that does not answer blocks every further addition; one that answers was not promoted, and no job is at work.

*phantom-voter*
	A member that votes but has never started, is answered for by another member, or whose host has neither its data nor etcd
	running. It counts for the quorum.

*voter-silent*, *voter-behind*
	A member with its data does not answer. Where its host is silent, too, and never comes back, it is removed or replaced.
	A member answers, but follows no leader or lags by more than 1000 entries.

*version-mixed*, *version-hazard*, *dhetcd-version*
	Versions of etcd that differ, or in which something is known to go wrong (a note); versions of dhetcd that differ.

*version-untested*
	etcd is newer than the newest that dhetcd is tested with: a warning for a minor version, a note for a patch level. An addition warns
	of both, and goes on.

*admin-user-unset*, *admin-user-differs*
	_dh_users_ sets no DH_ADMIN_USER, or none that is known; its name is not the same everywhere.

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
	A certificate, or a CA, of a member's config.yaml expires within 60 days; it has expired, or is not valid yet. *dhetcd renew* makes new ones.

*backup-old*
	*dhetcd-backup.timer* is enabled on a host, but the last good backup on any host is more than 50 hours old.

*lock-left*
	A host is locked by a job that is not open on its own host. Where that host does not answer, that is not known.

*job-stuck*, *job-open*
	A job is stuck; one is at work (a note), so that other findings may be its doing.

# SEE ALSO

*dhetcd*(1), *dhetcd-rescue*(1)
