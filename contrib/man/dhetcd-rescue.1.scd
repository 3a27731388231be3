dhetcd-rescue(1)

# NAME

dhetcd-rescue - go on with one member where the quorum is lost for good

# SYNOPSIS

*dhetcd* [OPTION...] *rescue* [*--yes-i-lose-quorum*] [*--from-snapshot=*_JOB_|_FILE_] [_JOB_]

# DESCRIPTION

A cluster that has lost half of its members or more takes no writes any more, and nothing can be added to it or removed from
it. As long as a lost member can be brought back with its data, bring it back: then nothing is lost, and nothing else is
needed. Where it cannot (two voters, one dead for good), *dhetcd rescue*, run on a member that survived, makes this member a
cluster of its own.

Without *--yes-i-lose-quorum* it only checks, and reports: which members answer, this member's data directory, the newest
snapshot that a job of this host saved and whether its SHA-256 is right, what it would do, what would be lost, and the
command that does it. It changes nothing and ends with exit code 1. It refuses, with the option too, while a majority of the
voters answers (then see *dhetcd-restore*(1)), while another job runs or waits on this host, where this host is no voting member, where this member has
no data (without *--from-snapshot=*), and where a part of its data is outside of the data directory: by *wal-dir* in
_config.yaml_, or by a symbolic link. With *--from-snapshot=* it is also refused where neither _/usr/bin_ nor _/usr/local/bin_ has
an *etcdutl* or *etcdctl* of the same minor version as *etcd*, and where the backup fails in a throwaway etcd or would lock
the root client out.

With it, the rescue is a job like others: *list*, *watch*, *show*, *cancel* and the journal know it, and killed at any point it
is recovered. Its steps: lock this host; stop and disable *dh-etcd*; move the data directory aside to
_DIRECTORY.dhetcd-JOB.rescue-data_, where it stays; put a copy of it in its place, or restore the backup there, as
*dhetcd-restore*(1) does; leave this
member alone in _initial-cluster_, and, with the member's own data, add *force-new-cluster: true* for one start; start etcd, take
that line away again, every other byte of _config.yaml_ kept, enable *dh-etcd* where it was, and prove a read and a write. As
soon as etcd is ready, clients may write, so it only goes forward: etcd is restarted without it, and all of it verified. Before,
everything can be undone, and is, also where the other members turn out to have a quorum again right before that start. A power cut or a crash
of the worker while etcd is started counts as after, as nobody knows whether it was ready by then; unless the others have a quorum again.

The member's own data has all that it acknowledged; with more than two members, choose the survivor that is furthest ahead.
A snapshot has what was there when its job began (or, a file, when it was taken), the passwords of etcd's users with it. What
is restored is a new cluster, with IDs of its own: members of the old one are refused by it.

The lost members leave this host's endpoints and package. This host watches for them, and stops and disables the etcd of one that
returns: see MEMBERS THAT DO NOT ANSWER in *dhetcd-restore*(1). Where this host cannot reach it, run there:

	systemctl disable --now dh-etcd.service

and, where a stuck _JOB_ had locked that host,

	busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host Unlock s JOB

Then, here:

	dhetcd add --move-data-aside NODE

polkit asks for *org.dhetcd1.rescue*.

# SEE ALSO

*dhetcd*(1), *dhetcd-restore*(1), *dhetcd-doctor*(1)
