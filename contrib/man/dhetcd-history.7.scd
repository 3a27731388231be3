dhetcd-history(7)

# NAME

dhetcd-history, dhetcd-history.service - the cluster's history, hosts that return, splits, and clones

# DESCRIPTION

Every host keeps the same list of entries. An entry is a job that changed the cluster, or that left out a host. It names its parent entry,
who requested the job and where, how the job ended, and which other jobs it ended. It also has the resulting state: the cluster ID, the
members and their certificates, the hosts that must stop or catch up, and an unfinished renewal. Entries follow their ancestry, not their
times, and are never pruned.

A job that was rolled back on every host leaves no entry, but *dhetcd rollback* does. If the members were changed by hand, the next job
records the member list as an _adoption_, which gives no order and waits for no host.

For *restore*, *rescue* and *renew* the entry is also the decision: a takeover completes the job if any host has the entry. For a change of
members, etcd's member list decides.

# HOSTS THAT RETURN

Hosts exchange their histories over ssh at the start of a job, and in *dhetcd-history.service*. That unit runs at boot, with *dhetcd
recover --all*, and by *dhetcd-recover.timer* while the cluster waits for a host that has missed an entry. While a member or a left-out host is
away, the unit tries its ssh port every few seconds. Both ends of a connection learn, so one host with an ssh key is enough.

Outside a job, a host changes for only two reasons: it recovers the job whose lock it holds, or it carries out an order.

A node undoes an addition only if it is known not to be a member, since a person may have added it meanwhile. The node keeps the job's lock until
a quorum has given it the member list. A host that fails to finish or undo a job keeps the lock too. It tries again, and *dhetcd doctor* reports
the cause as _host-behind_. That lock does not keep out a *restore*, or a *remove* or *replace* of the host's member. Before any other job, fix
the cause, or drop the lock with the doctor's command, which leaves the host's files as they are.

# ORDERS

A job that leaves out a member gives it an order, and the plan says so:

- A member that *remove*, *replace*, *restore*, *rescue* or *abandon* takes out of the cluster stops and disables its etcd, and moves its
  data aside. Its client folders get the present endpoints and certificates; their passwords and _cluster_id_ stay until the installer
  runs. It gets _initial-cluster-state: existing_ if it was left out, so that a later start founds no empty cluster.
- A member that stays gets the present members in _config.yaml_ and its client folders.

The host carries out the order only if all of this is known to be true at that moment:

. The order comes from this host's cluster, not from a clone: the history has an entry or a member that the host knows, and each later entry keeps
  a member, or a node that was being added.
. The host still has that member's data: its WAL has the recorded cluster ID and member ID. A job without a quorum may have recorded only the
  cluster ID; then _initial-cluster_ must name a remaining member. If _config.yaml_ or the data is unreadable, the order waits. This check is
  skipped while the host is locked by that job, or by a stuck job that it ended.
. The cluster that gave the order has a quorum, and its member list agrees. Until that cluster answers, the order waits.
. The order is still open: neither the host nor the cluster has recorded it as done or as obsolete.

The host then logs *MEMBER_STOPPED* or *HOST_RESTORED*, and sends a notification. Both name the job, who requested it, and the commands that
undo the order. One of these, *dhetcd-host put-back* _JOB_ _STEP_, puts back the files that nobody has changed since.

A former member without a valid order, such as a machine reverted to an earlier image, is only reported. If it could form a cluster, it is one
side of a split; if etcd has removed it, the report has the command that disables it. A host that was added again by hand, or that now belongs to
another installation, is left alone.

A former member's clients get no later changes; run the installer for them. *dhetcd abandon* _ADDRESS_ stops the wait for one that will never
return.

# JOBS THAT WERE INTERRUPTED

Every call that changes a host names the entry on which its job builds. A host that has a later entry refuses the call. So if other jobs
have changed the cluster since a crash, the interrupted job ends without acting. A machine that is reverted to the middle of such a job only
drops the job's lock; a block of etcd's start stays.

After a boot, a restore waits for all of its members, since an unreachable one may have ended it. If one is permanently lost, run *dhetcd
recover --without=*_ADDRESS_ _JOB_.

# SPLITS

The members that a rescue or restore has left out can form the old cluster again. dhetcd stops them only if there is no sign that the old
cluster is in use. These are the signs:

- It has an entry of its own.
- One of its members has booted and had a quorum before the new cluster could tell it of the change.
- One of its members has a quorum, and has answered clients for more than 30 seconds.
- A majority of its members had run for 30 seconds before etcd made one of them exit; see below.

While one of those members runs but does not answer, dhetcd decides nothing, and asks again.

After any sign, nothing is stopped. Both sides log *CLUSTER_SPLIT* and notify, and jobs that would span both are refused. *dhetcd doctor* shows
each side's members, revision, keys and last entry. On either side, give one side up by naming any of its members:

	dhetcd abandon ADDRESS

That side's members are stopped and disabled, their data is moved aside, and their clients get the other side's endpoints. Writes are not
merged. A host that may hold another member by now is left as it is, with a warning. An unreachable side stops when it returns and the other
side has a quorum. But if a job has changed the abandoned side meanwhile, even its own *abandon*, the split is reported again.

A member whose machine is reverted to a state from before an addition may serve without the added members. That is a split too, even while
their etcd is stopped. The reverted member keeps its older history, and they cannot be added again until one side is given up.

A rescue without a backup keeps the cluster ID. So etcd tells old members that reach the rescued one that they were removed, and they exit,
keeping their data. If you keep their side, *abandon* starts them again. If that fails, and the side neither has a quorum running nor responds, it
restarts the running members too. This can hit healthy members if you have changed the member list by hand, and a firewall hides their client
ports from the job's host.

To continue with the old members while the rescued one is off, first run *dhetcd remove* for it on their side. After that, the rescued
member may exit in the same way when it starts.

A restore or rescue gives no order if it was done by hand, or if its entry was lost. The doctor on an old member still finds both sides, by cluster
IDs and member lists, and *abandon* works.

dhetcd misses a cluster in use if it was cut off during the rescue, ran on without a boot or a job, and lost its quorum or restarted just before
the sides met. It is stopped, and its data is kept.

# CLONES

A clone of the members' machines at other addresses is another cluster, even with the same keys and records. Neither changes the other, and
the two are no split. To make one:

. Take the images while no job runs. Boot them at their new addresses, with *dh-etcd.service* disabled. Remove inherited schedules, and check
  the recipients in _notify.conf_.
. Run the vendor's generator with the new addresses, and unpack the server and client files on each machine. No client folder may still name
  the original's members.
. Move the old data directories aside, and start etcd. For the original's data, restore one of its exports.

A clone's jobs are refused while its _config.yaml_, data or root client leads to the original. Afterwards its first job begins a new history.

# FILES

_/var/lib/dhetcd/history.jsonl_
	A line with the format, which is 2, and a line for each entry. An entry's ID is its number and a checksum of the entry and its parent's ID.
	A history that is damaged, has a later format or exceeds 24 MiB (over 20,000 entries) is reported, and never acted on. To fetch it again,
	rename it to _history.jsonl.damaged_, and run *dhetcd recover --all* on a host with an ssh key. If no host has the history, its orders are lost.

_/var/lib/dhetcd/history.jsonl.ID_
	An earlier history, such as that of an abandoned side or a clone.

_/var/lib/dhetcd/history-state.json_
	What only this host knows: whether it has to catch up, which hosts have answered, and which belong to the other side of a split. If this file is damaged,
	rename only this file.

_/var/lib/dhetcd/renewal.tgz_
	The configuration package of a renewal's first phase.

_/run/dhetcd/in-line_
	While it exists, systemd skips *dhetcd-history.service*.

# SEE ALSO

*dhetcd*(1), *dhetcd-doctor*(1), *dhetcd-restore*(1), *dhetcd-rescue*(1), *dhetcdd*(8)
