dhetcd-install(1)

# NAME

dhetcd-install - run the Deephaven installer, and edit its cluster.cnf

# SYNOPSIS

*dhetcd grow* [_OPTION_...] _NODE_...

*dhetcd replace* *--installer-dir=*_DIR_ [_OPTION_...] _OLD_ _NEW_

*dhetcd install* [_OPTION_...]

*dhetcd cnf* *show*|*check*|*add*|*remove* [_OPTION_...] [_HOST_...]

# DESCRIPTION

To add etcd nodes, you add them to _cluster.cnf_, run the Deephaven installer, join them to etcd, and run the
installer again. *dhetcd grow* does all of this in one job, on a member that has the installer. *cnf* and
*install* perform the installer steps separately, and also work on a host outside the cluster.

*The installer may stop Deephaven on every node*, from the start of the first run to the end of the last.
_guarantees.md_ describes what a job does if the installer fails, or leaves services stopped.

# VERBS

*grow* _NODE_...
	Add the nodes to _cluster.cnf_ and to etcd. Nodes that are already members are skipped, so you can repeat
	the command after a failure. To give the nodes other roles, first run *cnf add --role=*.

*install*
	Run the installer jar if _cluster.cnf_ has no generated section, and then _master_install.sh_. Both run
	as the owner of the installer directory, with a terminal; see *Answer=* in *dhetcd.conf*(5). The job
	succeeds if the installer does, and if the installed _cluster.cnf_ then has the same etcd nodes.

*cnf show*, *cnf check*
	List the nodes in _cluster.cnf_, or its problems. *cnf check* exits with 1 if there is an error.

*cnf add* [_HOST_...]
	Make each _HOST_ an etcd node. _HOST_ is a name, an address, or _NAME_=_ADDRESS_, which also sets
	_INSTALLER_ROUTE_. Without _HOST_, only remove the generated section, so that the jar runs again.

*cnf remove* _HOST_...
	Remove the etcd role from each _HOST_. A node without other roles is deleted, and the following ones are
	renumbered. The last etcd node cannot be removed. An unlisted _HOST_ causes only a warning.

# OPTIONS

*--installer-dir=*_DIR_
	The directory with _cluster.cnf_ and the installer jar. For *grow* and *install*, the default is
	*Directory=* in the [install] section of *dhetcd.conf*(5). *plan*, *rehearse*, *schedule* and *replace*
	use the installer only with this option.

*--no-ssh-check*
	Do not test in advance the installer's logins and sudo access, or whether the other Deephaven servers can
	reach etcd.

*--expect=etcd-setup-check*
	With *install*, expect the failure of a first run, which occurs because the new nodes are not members
	yet. The job succeeds if the output contains "setup_check", and the new nodes then have Deephaven and etcd.

*--expect=success*
	With *install*, run the installer although the etcd nodes in _cluster.cnf_ do not appear to be the
	members, or in spite of a known obstacle. A failed run can leave Deephaven stopped.

*--file=*_FILE_
	The file for *cnf*. The default is in *--installer-dir=*, or else _/etc/sysconfig/deephaven/cluster.cnf_.

*--role=*_ROLE_[=_false_][,...]
	With *cnf add*, set further roles, such as QUERY, also for a host that is already listed.

*--host-key=*_KEY_
	With *cnf add*, write the host to _DH_NODE_n_KEY_, in a file whose nodes have no _NAME_.

*--all-roles*
	With *cnf remove*, delete the node even if it has other roles. With *replace*, do so if _OLD_ is
	unreachable.

*--dry-run*
	With *cnf add* and *cnf remove*, only print the diff.

# BEFORE THE INSTALLER RUNS

A job is refused unless:

- Only root and the owner of the installer directory can modify _cluster.cnf_, the jar, _master_install.sh_ and
  their parent directories. They may be on NFS.
- _cluster.cnf_ has no errors, and its etcd nodes are the members plus the nodes being added.
- _DH_VERSION_ is not older than the installed version. An older installer that you name with
  *--installer-dir=* runs with a warning, except from a schedule that was made while it was current.
- The owner has *java* in the login environment, and can run "sudo -n true" on each node over ssh. A login that
  takes more than a minute fails. Fix it instead of skipping the check, because the installer would wait at the
  same prompt.

dhetcd does not check the TLS certificates that Deephaven requires for every machine.

## Pending changes

The installer deploys every setting in which its _cluster.cnf_ differs from the installed one. *plan*, *rehearse*
and *schedule* show these changes, a job logs them, and its summary names those that are not about the etcd nodes.
Comments and order do not count. Below DH_NODE_COUNT=, a setting counts if the installed file lacks it, or if its value
has changed while the settings above that line have not. A job that edits the file deletes the appended settings, and
names those that the installed file lacks.

Any value could be a secret, so dhetcd shows only the names, addresses and roles of nodes, DH_VERSION, and numbers and
booleans whose name suggests no secret. Other values are left out, or appear as "[masked]".

A schedule approves the changes that are pending when you create it. If the run would deploy any other, apart from etcd
nodes, the doctor reports _schedule-refused_, and the run is refused unless Deephaven is down and waiting for it. To
accept the change, remove the schedule and create it again. The run is also refused if the approval cannot be checked,
because the schedule's record is damaged or the installed _cluster.cnf_ cannot be read. *schedule* fails if it cannot
read either file.

## Known obstacles

These conditions would make a job fail after Deephaven has been stopped. They refuse the job, unless you pass
*--expect=success* or Deephaven is already down and waiting for the installer:

- A node is scheduled to shut down within two hours, and before the end of the window. dhetcd sees what
  *shutdown*(8) has scheduled, but not a cron job or a timer.
- etcd has no quorum, or a member in _cluster.cnf_ is down.
- A member needs *WritableByOthers=yes*, and a new node has neither Deephaven nor that setting.

## The ssh agent

If you own the installer directory, the installer uses your ssh agent, so stay logged in. There is no agent with
*sudo dhetcd*, a unit or a schedule. The owner then needs a key without a passphrase, or a permanent agent whose
_SSH_AUTH_SOCK_ you set with *Environment=*.

# INSTALLER RUNS

A new node is _ready_ if it has the members' Deephaven version, etcd and the etcd user.

One run
	If all new nodes are ready and _DH_VERSION_ is the installed version, the installer runs only after they
	have joined. If the window has closed by then, the run is skipped, the job fails, and the nodes remain members.

Two runs
	Otherwise the installer also runs before the addition. Once the nodes have joined, the last run starts
	even if the window has closed, because Deephaven may be waiting for it.

For the effect of *systemctl stop* and *dhetcd cancel* on these runs, see STOPPING in *dhetcd-add@.service*(8).

If a job is rolled back before _master_install.sh_ has started, it also reverts its edit of _cluster.cnf_, except
after a crash or if someone else has changed the file.

After the last run, the job checks the members and clients again. A problem becomes a next step, and does not
change the job's state. Only the job's host knows the result of that run, so other hosts list the job as "added".

## If the first run fails for another reason

The first run may fail only in _etcd_configure.sh.setup_check_. If its output lacks "setup_check", the job quotes
that output, starts the services and fails. If the new nodes are ready, it continues with a warning in two cases:
there is evidence of an outage but the run may not be repeated, or the job could not start the services, as in an
upgrade.

If your installer words its expected failure differently, repeat the command. The new nodes are ready by then, so
the next job needs no first run.

## If the installer does not finish

If the installer is still running when the window closes, the job sends a notification that lists the services
that are down. After 15 minutes without output, it sends one with the installer's last lines.

The job terminates an installer that has been silent for that long if the window has closed or a node of
_cluster.cnf_ has not answered for 60 s, but only if it may then start the services. That rules out *install*, an
upgrade, and an etcd without quorum. With *--no-ssh-check*, only the window counts. Otherwise the installer runs
until you cancel the job, or *TimeoutSec=* expires.

After a failed or terminated run, the installation is _unfinished_. The summary and the doctor offer commands
that finish it, and others that drop the new nodes. Both run the installer, and so complete any upgrade.

# DEEPHAVEN'S PROCESSES

Every job except a backup or a rehearsal runs "dh_monit status" before and after its changes. It waits up to 20
minutes for services that monit is starting. A service that is no longer OK is reported first in the summary and
the mail subject, but affects neither the job's state nor the exit status. The subject says "Deephaven is down"
only if the configuration server is stopped.

The downtime is counted from the start of the installer. It ends when the configuration and authentication
servers run, and any remaining trouble is confined to one host, one service, or hosts that do not answer.

*dh_monit* runs as _DH_ADMIN_USER_, which must not be root. Only root and that user may be able to modify
*dh_monit*, _dh_users_ and the files that it reads. Otherwise the state of the services is unknown.

## Nodes without dhetcd

A job with the installer reaches the other nodes of _cluster.cnf_ through the installer's own ssh login. There,
sudo has to allow *dh_monit* as the admin user, with *status*, *summary*, *start* and *monitor*. On a host without
the root client, *install* also runs "sudo -n dhetcd cluster --no-pager --json=short" on an etcd node. If a
query fails, the job warns about what it could not check. After a failed or interrupted run, a job uses "sudo -n sh"
on every node to list the commands that the run has left working.

## Starting services

_guarantees.md_ says when a job starts services. It only prints the command if monit on that node did not respond
before the job, if the node's version is unknown, or if the service name could be taken for an argument of
*dh_monit*, such as "all". It starts monit itself only on hosts with dhetcd.

If the installer has stopped an etcd member, the job tries once to start it, provided that its configuration,
data and minor version are unchanged and the installer was not canceled. After a crash or a reboot, the member is
started only if the job may also start Deephaven's services; _guarantees.md_ lists the exceptions.

# REPLACING A MEMBER

*dhetcd replace --installer-dir=* runs a replacement between the installer steps of *grow*. It makes _NEW_ an etcd
node of _cluster.cnf_, and takes that role from _OLD_. No other role moves to _NEW_; use *cnf add --role=* for
that. The job's kind is "replace-install".

An unreachable _OLD_ has to leave the file entirely, because the installer logs in to every node. If it has other
roles, the job is refused unless you pass *--all-roles*. *The site then loses those roles*, unless _OLD_ is back
before the installer starts. The summary names them, with the command that gives them back.

The job is also refused if _OLD_ has the role INFRA, or has the address of a _NEW_ that is not ready. _runbook.md_
has the procedures for those cases.

# CLUSTER.CNF

The *cnf* commands run with your own permissions, and execute nothing in the file. An edit removes the generated
section, which starts at _DH_NODE_COUNT=_, and preserves all unrelated lines. It prints a diff, and saves the
previous file as _cluster.cnf.TIME.bak_.

A node matches a member if its _NAME_, _HOST_, _INSTALLER_ROUTE_ or _ADDRESS_ resolves to the member's address,
or if its host reports that address. _HOST_ is first looked up with _DH_DOMAIN_ROOT_ appended.

The installer reads the file both as Java properties and as a bash script. *cnf check* therefore rejects a byte
order mark, CRLF line endings, and node settings with _export_, single or typographic quotes, a lowercase key or
spaces around "=". It also rejects duplicate keys and gaps in the node numbers.

# SEE ALSO

*dhetcd*(1), *dhetcd.conf*(5), *dhetcd-next-steps*(7), *dhetcd-steps*(7), *dhetcd-add@.service*(8)
