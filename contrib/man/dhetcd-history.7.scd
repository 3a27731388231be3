dhetcd-history(7)

# NAME

dhetcd-history, dhetcd-history.service - the cluster's history, hosts that return, and splits

# DESCRIPTION

Every host keeps the same list of entries, and a new node gets it. An entry is a job that changed the cluster, or that ended without
one of its hosts. It names its parent entry, who asked for the job and on which host, how it ended, the jobs that it ended, and the
state that it left: etcd's cluster ID, the members and their certificates, the hosts that must not serve, those that have missed it,
and an unfinished renewal. Entries are ordered by ancestry; their times are only shown. They are never pruned.

A job that has put everything back on every host leaves no entry. *dhetcd rollback* leaves one of its own. If the members were changed
by hand, the next job records etcd's member list as an _adoption_. If etcd's cluster ID has changed too, the hosts that are no longer
members count as left out by a restore.

For *restore*, *rescue* and *renew* the entry is also the decision: a host that takes the job over goes forward if any host has it.
For a change of members etcd's member list decides, and the entry follows.

# HOSTS THAT RETURN

Hosts exchange their histories over ssh at the start of a job, and in *dhetcd-history.service*. That unit runs at boot, with *dhetcd
recover --all*, and by *dhetcd-recover.timer* while a host has missed an entry and has not been heard of. While a member is away, or a
host that a rescue or restore has left out, the unit keeps running, and tries that host's ssh port every few seconds. Either side of a
connection learns from the other, so one host with an ssh key is enough.

A host that has missed entries brings itself in line with the last one. Nothing else happens after a job has ended.

- It completes or undoes the job that had locked it, and drops the lock.
- If it is no longer a member, its etcd is stopped and disabled, and its data is moved aside. If it was left out, it gets
  *initial-cluster-state: existing*, so that a later start founds no empty cluster.
- Its client folders get the present endpoints and certificates. Their passwords and _cluster_id_ stay until the installer runs.

A former member keeps asking at boot and by the timer, as long as the members accept its login. So its clients follow later changes of
members and certificates, up to five minutes late.

A host that was left out, and whose machine is later reverted to an earlier snapshot, is treated as on its first return. No other host
waits for it by then, so this needs its own ssh key. A machine that is reverted to the middle of a job only drops that job's lock, once
a later job has run. If the job had blocked the start of its etcd, the block stays.

A host that belongs to another installation by then is left alone, and so is one that was added again by hand. A host with dhetcd 1.0 or
1.1 keeps no history, so another host does all this for it. With 1.0 its client folders stay as they are until it is upgraded.

# JOBS THAT WERE INTERRUPTED

Every call that changes a host names the entry on which its job builds, and a host that is further refuses it. A job that is recovered
after a boot first asks its hosts. If the history has gone on without the job, the job ends without acting.

A restore that is recovered after a boot waits for all of its members, since a silent one may have ended it. For a member that is
permanently lost, run *dhetcd recover --without=*_ADDRESS_ _JOB_.

# SPLITS

The members that a rescue or restore has left out can form the old cluster again. They are stopped without a person only if nothing
shows that this cluster may be in use. Each of these shows it:

- It has an entry of its own.
- One of its members has had a quorum after a boot, while no member of the new cluster could pass its history on.
- One of its members has a quorum, and has served for more than 30 seconds.
- A majority of its members had run for as long, until etcd made one of them exit; see below.

Then nothing is stopped. Both sides log *CLUSTER_SPLIT* and notify, and jobs that would span both are refused. *dhetcd doctor* shows
the members, revision, keys and last entry of each side. Choose one, and name any member of the other:

	dhetcd abandon ADDRESS

The command works on either side. Writes are not merged; the side that goes keeps its data beside its data directories.

A side that is unreachable when it is abandoned stops on its return, even if it serves then. But the decision covers only the entries
that the side was seen to have. If a job has changed it since, its own *abandon* included, the split is reported again.

A rescue without a backup keeps etcd's cluster ID. So etcd itself tells old members that reach the rescued one that they were removed, and
they exit, with their data in place. If their side stays, *abandon* starts them again. To go on with the old members while the rescued
one is off, first run *dhetcd remove* for it there.

No history shows a restore by hand before the next job, or one whose entry was lost. Then nothing is stopped or logged, but the doctor
of an old member finds both sides by etcd's cluster IDs, and *abandon* works on either.

One case leaves no trace: a side that was only cut off during the rescue, served on without a boot or a job, and has lost its quorum or
was restarted just before the sides meet. It is stopped, and its data is kept.

# FILES

_/var/lib/dhetcd/history.jsonl_
	A line with the format, which is 2, and a line for each entry. An entry's ID is its number and a checksum of itself and its
	parent's ID. A history that is damaged, has a later format or exceeds 24 MiB (over 20,000 entries with three members) is reported,
	and never acted on. To fetch it again from the other hosts, rename it to _history.jsonl.damaged_ and run *dhetcd recover --all*.
	If this host has no ssh key, run that command on one that has. If no other host has the history, hosts that were left out are
	no longer stopped on their return; see *SPLITS*.

_/var/lib/dhetcd/history.jsonl.ID_
	An earlier history of this host whose last entries were replaced, as those of an abandoned side are.

_/var/lib/dhetcd/history-state.json_
	What only this host knows: whether it has to catch up, whom it has heard of, and who is on another side. If it is damaged,
	rename this file alone.

_/var/lib/dhetcd/renewal.tgz_
	The package of a renewal's first phase, on each of its hosts.

_/run/dhetcd/in-line_
	While it exists, systemd skips *dhetcd-history.service*.

# SEE ALSO

*dhetcd*(1), *dhetcd-doctor*(1), *dhetcd-restore*(1), *dhetcd-rescue*(1), *dhetcdd*(8)
