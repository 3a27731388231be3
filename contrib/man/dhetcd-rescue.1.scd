dhetcd-rescue(1)

# NAME

dhetcd-rescue - continue with one member after the quorum is permanently lost

# SYNOPSIS

*dhetcd* [OPTION...] *rescue* [*--yes-i-lose-quorum*] [*--compact*] [*--from-snapshot=*_BACKUP_] [_JOB_]

# DESCRIPTION

A cluster that has lost half of its voters takes no writes, and its members cannot be changed. If you can bring a lost member back with its
data, do that. Otherwise run *dhetcd rescue* on the survivor that is furthest ahead, which becomes a cluster of its own. Its data may lack the
last writes, even acknowledged ones.

Without *--yes-i-lose-quorum*, the command only prints what it would do and what would be lost, and exits with 1. _JOB_ is a stuck job that has
locked this host; the rescue ends it.

*--from-snapshot=* uses a backup instead of the member's data, with the requirements of *dhetcd-restore*(1). The result has a new cluster ID,
and the passwords of the backup's time. A file must not change until it is restored.

A rescue is refused while a majority of the voters answers, or while another job is running or queued here. This host must be a voter. Its
data must be inside the data directory, without _wal-dir_ or symbolic links that lead elsewhere.

# STEPS

The job locks this host, and makes a trial on a copy of the data in _/var/lib/dhetcd_ (*rescue-try*); see TRIALS in *dhetcd-steps*(7). Damaged data, an
expired certificate, a wrong password or a full database refuse the job there.

The job then stops and disables *dh-etcd*, and moves the data aside, to _DIRECTORY.dhetcd-JOB.rescue-data_. A copy, or the backup, takes its
place. _initial-cluster_ lists only this member, and the member's own data is started once with _force-new-cluster: true_. Finally *dh-etcd* is
enabled as before, restarted, and tested with a read and a write. Alarms are cleared, and the lost members are removed from this host's
endpoints and configuration package.

The point of no return is the moment when etcd is ready, because clients may then write. Until then the rescue is rolled back if it fails, or
if the other members regain a quorum. A crash while etcd is starting counts as after that point, unless they have regained it.

# MEMBERS THAT RETURN

A lost member that returns is stopped and disabled; see *dhetcd-history*(7). If no ssh login works between it and the cluster,
run *systemctl disable --now dh-etcd* there. If a stuck job had locked that host, also call *Unlock* of *org.dhetcd1*(5).

To add it again, run *dhetcd add --move-data-aside* _NODE_ on the rescued host.

# SEE ALSO

*dhetcd*(1), *dhetcd-restore*(1), *dhetcd-doctor*(1)
