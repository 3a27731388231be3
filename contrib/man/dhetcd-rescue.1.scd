dhetcd-rescue(1)

# NAME

dhetcd-rescue - continue with one member after the quorum is permanently lost

# SYNOPSIS

*dhetcd* [OPTION...] *rescue* [*--yes-i-lose-quorum*] [*--compact*] [*--from-snapshot=*_JOB_|_FILE_] [_JOB_]

# DESCRIPTION

A cluster that has lost half of its members or more takes no writes, and its members cannot be changed. If a lost member can
be brought back with its data, do that: then nothing is lost. Otherwise, as with two voters of which one is permanently
lost, run *dhetcd rescue* on a surviving member. It makes that member a cluster of its own.

Without *--yes-i-lose-quorum*, the command only checks and reports: which members answer, this member's data directory, this
host's newest backup and whether its SHA-256 matches, what the rescue would do, what would be lost, and the command that
carries it out. It changes nothing, and exits with 1.

A rescue is refused while a majority of the voters answers (see *dhetcd-restore*(1) instead), while another job is running
or queued on this host, if this host is not a voting member, if this member has no data and *--from-snapshot=* is not given,
and if part of its data is outside the data directory, by _wal-dir_ in _config.yaml_ or by a symbolic link. With
*--from-snapshot=*, it is also refused if neither _/usr/bin_ nor _/usr/local/bin_ has an *etcdutl* or *etcdctl* of the same
minor version as *etcd*, or if the backup fails in a throwaway etcd or would lock the root client out.

With the option, the rescue is an ordinary job: it appears in *list*, *watch*, *show* and the journal, can be canceled, and
is recovered after a crash. It locks this host, and tries etcd on a copy in _/var/lib/dhetcd_ (*rescue-try*; see TRIALS in
*dhetcd-steps*(7)). Damaged data, an expired certificate, a wrong password or a full database refuse the job there. Then it
stops and disables *dh-etcd*, and moves the data directory to
_DIRECTORY.dhetcd-JOB.rescue-data_, where it stays until *dhetcd prune-data*. A copy takes its place, or the backup is restored there as in
*dhetcd-restore*(1). Only this member is left in _initial-cluster_. With the member's own data, _force-new-cluster: true_ is
set for one start and then removed again; the rest of _config.yaml_ is unchanged. Finally *dh-etcd* is enabled if it was
before, restarted, and tested with a read and a write. Alarms are cleared.

The point of no return is the moment when etcd is ready, because clients may write from then on. Before it, a failure rolls
the rescue back, and so does a quorum of the other members that has returned. A power cut or a crash while etcd is starting
counts as after that point, unless the other members have a quorum again.

The member's own data may lack the last writes before the quorum was lost, even acknowledged ones. With more than two
members, choose the survivor that is furthest ahead. A backup has the data of the time at which it was made, including the
passwords of etcd's users. A restored backup is a new cluster with new IDs, and refuses the members of the old one.

The lost members are removed from this host's endpoints and package. The etcd of one that returns is stopped and
disabled; see *dhetcd-history*(7). If no ssh login works between that member and the cluster, run
on its host:

	systemctl disable --now dh-etcd.service

and, if a stuck _JOB_ had locked that host:

	busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host Unlock s JOB

Then, on the rescued host:

	dhetcd add --move-data-aside NODE

A rescue needs the polkit action *org.dhetcd1.rescue*.

# SEE ALSO

*dhetcd*(1), *dhetcd-restore*(1), *dhetcd-doctor*(1)
