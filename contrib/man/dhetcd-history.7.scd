dhetcd-history(7)

# NAME

dhetcd-history, dhetcd-history.service - the cluster history, returning hosts, splits and clones

# DESCRIPTION

Every host keeps a copy of the cluster history, which you can list with *dhetcd history*. Besides serving as
an audit trail, the history tells a host what it missed while it was offline, and prevents an interrupted job
from undoing later changes.

The history has an entry for each job that changed the cluster or continued without a host. An entry records:

- its parent entry
- who requested the job and on which host, its result, and any other jobs that it superseded
- the resulting cluster ID, members and certificates
- the hosts that still have to stop etcd or catch up
- any unfinished certificate renewal, and whether a renewal introduced a new CA

Entries are ordered by their parent links, not by timestamps, and are never deleted. A job that was rolled
back on every host leaves no entry, but *dhetcd rollback* does. If you change the members manually, the next
job records the new member list in an entry of the kind _adoption_. An adoption requires no action from any
host.

For *restore*, *rescue* and *renew*, writing the entry is the point of no return, so a takeover completes the
job if any host has the entry. For membership changes, the etcd member list determines the outcome instead.

# HOSTS THAT RETURN

Hosts exchange their histories over ssh at the start of a job, and whenever *dhetcd-history.service* runs.
That service runs at boot, and with *dhetcd recover --all* unless an addition is running on the host. While the
cluster is waiting for a host that missed an entry, *dhetcd-recover.timer* starts it too. As long as a member
or an excluded host is offline, the service probes its ssh port every few seconds. The exchange updates both
hosts, so only one of them needs an ssh key.

Outside a job, dhetcd changes a host for only two reasons: to recover the job that has locked it, or to carry
out an order (see ORDERS).

A returning node rolls back an interrupted addition only when it knows that it is not a member, because an
administrator may have added it in the meantime. It stays locked until it has obtained the member list from a
quorum.

A host also stays locked if it fails to complete or roll back a job. It keeps retrying, and *dhetcd doctor*
reports the cause as _host-behind_. You can still run *restore*, or *remove* or *replace* that member. Before
any other job, either fix the cause, or remove the lock with the command that the doctor prints. Removing the
lock does not change the host's files.

# ORDERS

If a job continues without an unreachable member, it records an _order_, which is an instruction for that host
to carry out when it comes back. The plan of the job mentions this. There are two kinds:

Leave the cluster
	This order is issued by *remove*, *replace*, *restore*, *rescue* and *abandon*. The host stops and
	disables etcd, and moves its data aside. Its client directories receive the current endpoints and
	certificates, but keep their passwords and _cluster_id_ until the installer runs. A member that was
	left out of the job also gets _initial-cluster-state: existing_, so that starting it cannot create an
	empty cluster.

Catch up
	The host remains a member, and updates _config.yaml_ and its client directories to the current member
	list.

A host carries out an order only if it can confirm all of the following at that time:

. The order comes from the host's own cluster, not from a clone. The history must contain an entry or a member
  that the host knows, and each later entry must retain a member or a node that was being added.
. The host still has the data of that member, as shown by the cluster ID and member ID in its write-ahead log.
  A job that ran without a quorum may have recorded only the cluster ID. In that case, _initial-cluster_ must
  list one of the remaining members. If _config.yaml_ or the data cannot be read, the order stays pending.
  This check is skipped while the host is locked by the issuing job, or by a stuck job that it superseded.
. The issuing cluster has a quorum, and its member list is consistent with the order. The order stays pending
  until that cluster responds.
. Neither the host nor the cluster has recorded the order as done or obsolete.

The host then logs *MEMBER_STOPPED* or *HOST_RESTORED*, and sends a notification. Both identify the job and
who requested it, and list the commands that undo the order. One of these, *dhetcd-host put-back* _JOB_
_STEP_, restores the files that have not been modified since.

A former member without a valid order is only reported. This happens, for example, when a machine is reverted
to an earlier image. If the member could form a cluster, it is treated as one side of a split. If etcd has
removed it, the report includes the command that disables it. dhetcd does not touch a host that was added back
manually, or that now belongs to another installation.

Later jobs do not update the clients on a former member. Run the Deephaven installer to update them.

# JOBS THAT WERE INTERRUPTED

Every request that changes a host includes the history entry that its job is based on. A host that has a later
entry rejects the request. If other jobs have changed the cluster since a crash, the interrupted job therefore
finishes without doing anything. A machine that is reverted to an image taken during such a job only releases
its lock. If the job had blocked etcd from starting, the block remains.

After a reboot, an interrupted restore waits for all of its members, because an unreachable one may have
finished the job. If a member is permanently lost, run *dhetcd recover --without=*_ADDRESS_ _JOB_.

# SPLITS

Members that were excluded by a rescue or a restore can come back and form the old cluster again. If both
clusters may be in use, the cluster is _split_, and each _side_ may contain writes that the other is missing.

dhetcd stops the old members automatically only if nothing indicates that the old cluster is in use. Any of
the following counts as use:

- The old cluster has a history entry of its own.
- One of its members booted and had a quorum before the new cluster could notify it.
- One of its members has a quorum, and has been serving clients for more than 30 seconds.
- A majority of its members had been running for 30 seconds when etcd made one of them exit, as described
  below.

If an old member is running but does not respond, dhetcd postpones the decision and queries it again.

One case goes undetected. The old cluster was cut off during the rescue, kept running without a reboot or a
job, and then lost its quorum or restarted just before the two sides reconnected. dhetcd stops that cluster,
but keeps its data.

## Resolving a split

In a split, dhetcd stops neither side. Both sides log *CLUSTER_SPLIT* and send a notification, and jobs that
would involve both are refused. *dhetcd doctor* shows the members, revision, number of keys and last history
entry of each side.

Decide which side to give up, and pass any of its members to *dhetcd abandon*. You can run the command on
either side. The members of the abandoned side are stopped and disabled, their data is moved aside, and their
clients receive the endpoints of the other side. *Writes are not merged.* A host that may by now hold a
different member is left unchanged, with a warning.

If the abandoned side is unreachable, it stops once it is back and the other side has a quorum. However, if
any job has changed it in the meantime, including an *abandon* of its own, the split is reported again.

## Splits after a rescue

A rescue that does not use a backup keeps the cluster ID. When old members contact the rescued one, etcd tells
them that they were removed, and they exit with their data intact.

If you keep the old side, *abandon* starts those members again. If that fails, and the side neither has enough
running members for a quorum nor responds, *abandon* also restarts its running members. This can affect
healthy members if you have changed the member list manually and a firewall hides their client ports from the
job's host. The job waits up to *StepTimeoutSec=* for these restarts, and warns about any that fail.

To continue with the old members while the rescued one is off, first remove it with *dhetcd remove* on their
side. The rescued member may then exit in the same way when it starts.

## Other causes

A member that is reverted to an image from before an addition may run without the added members. This counts
as a split even while their etcd is stopped. The reverted member keeps its older history, and the other nodes
cannot be added again until you abandon one side.

There are no orders after a manual restore or rescue, or if the history entry was lost. On an old member, the
doctor still detects both sides from their cluster IDs and member lists, and *abandon* works as usual.

# CLONES

A copy of the members' machines at different addresses is a separate cluster, even though it has the same keys
and records. The clone and the original never change each other, and do not count as a split. To create a
clone:

. Take the images while no job is running.
. Boot them at their new addresses with *dh-etcd.service* disabled. Remove any inherited schedules, and check
  the recipients in _notify.conf_.
. Run _config_generator.sh_ with the new addresses, and unpack the server and client files on each machine.
  Make sure that no client directory still lists the original members.
. Move the old data directories aside, and start etcd.
. If you need the original data, restore an exported backup.

Jobs on the clone are refused as long as its _config.yaml_, its data or its root client refers to the original
cluster. After that, the first job starts a new history.

# FILES

_/var/lib/dhetcd/history.jsonl_
	The history. The first line gives the format version, which is 2, and each following line is an entry.
	An entry ID consists of a sequence number and a checksum over the entry and its parent ID.

	dhetcd reports, and never acts on, a history that is damaged, has a newer format, or exceeds 24 MiB
	(more than 20,000 entries). To fetch a new copy, rename the file to _history.jsonl.damaged_, and run
	*dhetcd recover --all* on a host that has an ssh key. If no host has a copy, pending orders are lost.

_/var/lib/dhetcd/history.jsonl.ID_
	An earlier history, such as that of an abandoned side, or one inherited by a clone.

_/var/lib/dhetcd/history-state.json_
	Local state: whether this host has to catch up, which hosts have responded, and which are on the other
	side of a split. If this file is damaged, rename it and leave the history in place.

_/var/lib/dhetcd/renewal.tgz_
	The configuration package from the first phase of a certificate renewal.

_/run/dhetcd/in-line_
	Indicates that there is nothing to exchange. While it exists, systemd skips *dhetcd-history.service*.

# EXAMPLES

Compare the two sides of a split, and preview giving up the side of 10.128.1.151:

```
dhetcd doctor
dhetcd plan abandon 10.128.1.151
```

Give up that side. If there is no split, the same command stops the wait for a former member that will never
come back:

```
dhetcd abandon 10.128.1.151
```

# SEE ALSO

*dhetcd*(1), *dhetcd-doctor*(1), *dhetcd-restore*(1), *dhetcd-rescue*(1), *dhetcdd*(8)
