dhetcd-history(7)

# NAME

dhetcd-history, dhetcd-history.service - the cluster history, returning hosts, splits and clones

# DESCRIPTION

Every host keeps a copy of the cluster history, which *dhetcd history* lists. It has an entry for each job that changed
the cluster or continued without a host. If you change the members manually, the next job records an _adoption_. Entries
are never deleted.

The history tells a host what it missed while it was off, and keeps an interrupted job from undoing later changes. Hosts
exchange it over ssh at the start of a job, at boot, with *dhetcd recover --all*, and as soon as an awaited host is back.
Only one of two hosts needs an ssh key for this.

# ORDERS

If a job continues without an unreachable member, it records an _order_ for that host:

Leave the cluster
	The host stops and disables etcd, and moves its data aside. Its clients get the current endpoints and
	certificates. Later jobs do not update them; the installer does.

Catch up
	The host remains a member, and updates _config.yaml_ and its clients to the current member list.

A returning host carries out an order only if it still has that member's data, and a quorum of its own cluster confirms
the order. It then sends a notification with the commands that undo it. dhetcd does not touch a host that was added back
manually or now belongs to another installation, and only reports a former member that has no order.

A host that missed the end of a job stays locked until it has completed or rolled back its part. Meanwhile the doctor
reports _host-behind_, and you can still *restore*, or *remove* or *replace* that member. Before any other job, fix the
cause, or remove the lock as the doctor advises.

After a reboot, an interrupted restore waits for all its members. If one is permanently lost, use *recover --without=*.

# SPLITS

Members that a rescue or a restore has left out can return and form the old cluster again. So can a member that is
reverted to an image from before an addition. If both clusters may be in use, the cluster is _split_, and each _side_ may
have writes that the other lacks.

dhetcd stops the old members by itself only if their cluster has run no job, has not booted into a quorum, and has not
served clients for more than 30 seconds. It misses one case: the old cluster was cut off during the rescue, kept running,
and lost its quorum or restarted just before the sides reconnected. That cluster is stopped, but keeps its data.

In a split, dhetcd stops neither side, sends a notification, and refuses jobs that would involve both. *dhetcd doctor*
shows the members, revision and number of keys of each side. Decide which one to give up, and pass one of its members to
*dhetcd abandon*, on either side. Its members are disabled, their data is moved aside, and their clients get the endpoints
of the other side. *Writes are not merged.* An unreachable side stops when it returns, unless a job has changed it.
The job fails if the side that stays has no quorum at the end. The other side remains abandoned in that case.

After a rescue without a backup, old members exit with their data intact when they contact the rescued one. If you keep
the old side, *abandon* starts them again, and may have to restart the running ones. To continue with the old members
while the rescued one is off, first *remove* it on their side.

# CLONES

A copy of the members' machines at other addresses is a separate cluster. The clone and the original never change each
other. To create a clone:

. Take the images while no job is running.
. Boot them at their new addresses with *dh-etcd.service* disabled. Remove any schedules, and check _notify.conf_.
. Run _config_generator.sh_ with the new addresses, and unpack the server and client files on each machine.
. Move the old data directories aside, and start etcd.
. If you need the original data, restore an exported backup.

Jobs are refused while the clone's _config.yaml_, data or root client refers to the original.

# FILES

_/var/lib/dhetcd/history.jsonl_
	The history: a line with the format version, and then one line for each entry. dhetcd never acts on one that
	is damaged, has a newer format, or exceeds 24 MiB. To fetch a new copy, rename the file to
	_history.jsonl.damaged_, and run *dhetcd recover --all*. If no host has a copy, pending orders are lost.

_/var/lib/dhetcd/history.jsonl.ID_
	An earlier history, such as that of an abandoned side.

_/var/lib/dhetcd/history-state.json_
	Local state. If it is damaged, rename it and leave the history in place.

# SEE ALSO

*dhetcd*(1), *dhetcd-doctor*(1), *dhetcd-restore*(1), *dhetcd-rescue*(1), *dhetcdd*(8)
