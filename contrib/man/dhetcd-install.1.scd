dhetcd-install(1)

# NAME

dhetcd-install - run the vendor's installer, and edit its cluster.cnf

# SYNOPSIS

*dhetcd* [OPTION...] *cnf* *show*|*check*|*add*|*remove* [_HOST_...]++
*dhetcd* [OPTION...] *install* *--installer-dir=*_DIR_ [*--expect=etcd-setup-check*]++
*dhetcd* [OPTION...] *grow*|*plan*|*rehearse* *--installer-dir=*_DIR_ _NODE_...

# VERBS

*cnf* works on *--file=*_FILE_, on _cluster.cnf_ in *--installer-dir=*_DIR_, or else on _/etc/sysconfig/deephaven/cluster.cnf_. It has the
caller's rights, and executes nothing in the file. An edit drops the generated part, from _DH_NODE_COUNT=_ on, and keeps all unrelated lines byte
for byte. It prints a diff, and keeps the old file as _cluster.cnf.TIME.bak_. *--dry-run* only prints the diff.

*cnf show*, *cnf check*
	Show the nodes with their roles and addresses, or only the problems; see CLUSTER.CNF. *check* exits with 1 if it finds an error.

*cnf add* [*--role=*_ROLE_[=_false_],...] [_HOST_...]
	The vendor's step 1: make each _HOST_ an etcd node, with these further roles: *--role=QUERY* writes _DH_NODE_n_ROLE_QUERY=true_.
	A file with an error is refused. Without _HOST_, only the
	generated part is dropped, so that the installer's jar can run again.

	_HOST_ is a host name, an address, or _NAME_=_ADDRESS_. An address gets the _NAME_ that resolves to it, or else is its own _NAME_. The latter
	is refused if the file has a _DH_DOMAIN_ROOT_, or an unresolved node that may be the same host. _INSTALLER_ROUTE_ is written if the name does
	not resolve to the address, or if the first node has one. _NAME_=_ADDRESS_ also gives that route to an unresolved node of the file.

*cnf remove* [*--all-roles*] _HOST_...
	Remove each _HOST_ from the etcd nodes, unless it is the last one. A node with other roles gets _ROLE_ETCD=false_. Otherwise, and with
	*--all-roles*, the node's keys are deleted, and later nodes are renumbered.

*install* *--installer-dir=*_DIR_ [*--expect=etcd-setup-check*]
	The vendor's steps 2 and 8: run the installer's jar if _cluster.cnf_ lacks its generated part, and then _master_install.sh_. Both run as
	the owner of _DIR_, with a terminal on which *Answer=* of *dhetcd.conf*(5) replies. Their output goes to the journal.

	The job succeeds if the installer exits with 0, unless this host is a node and its installed _cluster.cnf_ still has other etcd nodes. With
	*--expect* a failure counts as a success too, if the etcd nodes of _cluster.cnf_ differ from the members, the new nodes have Deephaven by then,
	and the installer did not fail after an unanswered question. In any other case the job has failed, and the installer's changes stay. Processes
	that the installer has started outlive it, in a unit _deephaven-\*.scope_, unless it is canceled or times out.

*grow* *--installer-dir=*_DIR_ _NODE_...
	In one job: the checks below, a backup, *cnf add*, a first run of the installer if needed, *add*, and the last run. Nodes that are members
	already are skipped, and survive a rollback. If all are members, and the installation is complete, the installer is not run. So after a failure
	the same command does the rest. For other roles, run *cnf add --role=* first.

	The first run is skipped if every new node is ready: it has the members' version of Deephaven, etcd and etcd's account, and _DH_VERSION_ in
	_cluster.cnf_ is the installed version. A failed addition then stops no process, and no installer begins after the window: the job fails instead,
	and the nodes stay members.

	After a first run, the job waits up to 60 seconds for etcd. It is rolled back if a node is still not ready, or the window has ended. Once the
	nodes vote, the last run then ignores the window.

	If the addition is rolled back before _master_install.sh_ has begun, the job undoes its edit of _cluster.cnf_, keeps a copy, and runs the jar again. It does
	not after a crash, or if somebody has changed the file; the summary and the doctor then have the commands. The changes of
	_master_install.sh_ always stay. If it fails, the job has failed, and added nodes stay members.

	Only the job's host records the result of the last run. On other hosts, *list*, *show* and *history* therefore print "added" instead of
	"succeeded". In JSON the state remains "succeeded", and *history* also sets *installer_unknown*.

*plan*, *rehearse* *--installer-dir=*_DIR_ _NODE_...
	Make the checks below, say how often the installer will run, and show or rehearse the addition. See REHEARSING in *dhetcd-steps*(7).

*grow* needs the installer and the root client on one host; *cnf* and *install* also work outside the cluster.

# BEFORE THE INSTALLER RUNS

The vendor requires a web certificate that is valid for every machine, including the new ones. dhetcd does not check it. A job is refused
unless these checks pass:

The folder
	Only its owner and root can change _cluster.cnf_, the jar, _master_install.sh_, and the folders that lead to them. Each may be a symbolic
	link; the owner's link must lead to the owner's _cluster.cnf_. _DIR_ may be in _/tmp_, but *setup* warns that systemd may clean it.
	The owner can read them; root need not, as on NFS.

cluster.cnf
	It has no errors, and *cnf add* accepts the new nodes. If its generated part is for other nodes, or _master_install.sh_ is missing,
	the job drops that part and runs the jar. A node that only the installed file has is a warning.

The version
	_DH_VERSION_ is not older than the installed Deephaven. An older installer is never taken from *Directory=*, and a scheduled run is refused if
	its installer became outdated after it was scheduled. If you name an older installer with *--installer-dir=*, it runs with a warning. The check needs
	a literal _DH_VERSION_ in _cluster.cnf_.

The jar, if it will run
	The owner's login finds *java*. Of several jars, _Installer-VERSION.jar_ matches _DH_VERSION_.

ssh and sudo, except with *--no-ssh-check*
	The owner logs in to each node as _DH_SSH_USER_, or else under its own name, at the node's _INSTALLER_ROUTE_ or host name, and runs
	"sudo -n true". So that account needs NOPASSWD. A failure is only a warning if the node is this host, or if sudo allows only some commands.

The cluster and the hosts, except for *install*
	Every check of the addition's preflight passes; only the vendor's scripts, the accounts and etcd may be missing on a new node. No other
	job has locked a host. The etcd nodes of _cluster.cnf_ are the members and the job's nodes.

*grow* repeats the installer's checks just before it may stop Deephaven, and runs no installer whose version has changed since the first step.
A last run for which Deephaven already waits is made without them.

If the caller owns _DIR_, the installer gets the caller's ssh agent, so that login has to last until the job ends. *sudo dhetcd* and a schedule
have no agent. They need a key without a pass phrase, or a permanent agent whose _SSH_AUTH_SOCK_ is in *Environment=* of *dhetcd.conf*(5). That
setting overrides the caller's agent.

# DEEPHAVEN'S PROCESSES

Before and after its changes, every job runs "dh_monit status" on each of its hosts; a backup and a rehearsal do not. A service is _wanted_ if
monit monitors it, before the job or after it, whatever its type. While an installation is unfinished, so is each service that was wanted before it.

A wanted service that is not OK comes first in the summary and the mail's subject, unless it had already failed before the job. It changes neither
the job's state nor its exit status. The job waits up to 20 minutes while monit is starting services: for 5 minutes without progress, and 150
seconds for a service that fails. After the installer it checks again 20 seconds later; a changed process ID counts as a failure. A daemon that
monit calls "Waiting" has not been checked since its start. After 150 seconds it is reported as unknown. The reported downtime counts from the
installer's start.

*dh_monit* runs as _DH_ADMIN_USER_. That account must not be root, and no third account may be able to change *dh_monit*, _dh_users_, or a file
that _dh_users_ sources, names as an argument, or redirects from by a literal path. Otherwise, or without *dh_monit*, the processes are unknown.
After the installer, the summary then begins with "Deephaven may not be running".

## Nodes without dhetcd

*grow* and *install* check every node of _cluster.cnf_. They reach one that is not a host of the job through the installer's own login, as the
owner of _DIR_. There they read _/usr/illumon/latest_ and the process IDs, and run "sudo -n -u _ADMIN_ dh_monit" with *status*, *summary*, *start*
or *monitor*. _ADMIN_ is the account that was checked on the job's host. *plan* and *rehearse* ask in the same way; a takeover, a later *rollback*
and the doctor do not.

## What a job starts

The installer may stop Deephaven until its last run has ended. If *grow* is rolled back after a first run, it brings back the services that monit
monitored before: _configuration_server_, then _authentication_server_, then the others. It does so only if

- the addition failed or was canceled, as opposed to a crash, a shutdown, a terminated installer or a later *dhetcd rollback*;
- etcd has the members from before the job, and each one responds; and
- _/usr/illumon/latest_ has changed on no node, and is known on each host of the job that ran a process.

A service that ran or was starting gets *start*, unless it is passive. Any other gets *monitor*, and monit decides. A node whose monit has not
answered before, or whose version is unknown, gets only a printed command. So does a service with the word "all", "up" or "down" in its name, or a
word that begins with a dash. Where monit itself is stopped on a host with dhetcd, the job runs "dh_monit up", if that starts only what it may start.

If the installer has stopped a member, as where monit supervises etcd, the job starts it once. The installer must not have been canceled, the host must not be
locked, and the member's configuration, its data and etcd's minor version must be as before. Otherwise the summary says why it stays stopped.
An addition is refused beforehand if monit supervises a member whose etcd binary is unknown; see *dhetcd-steps*(7).

In every other case dhetcd starts and stops none of Deephaven's processes.

## An installer that does not end

The window's end does not stop the installer. If it is still running then, the job sends a notification at once, with what is down, and the doctor
reports both. *TimeoutSec=* in the section [install] of *dhetcd.conf*(5), or *dhetcd cancel*, ends it.

dhetcd never runs the installer again by itself, so the installation stays unfinished. The summary and the finding *installation-unfinished* have
the command that finishes it, and the commands that give the new nodes up and remove their schedule. Both run the installer, and so complete an
upgrade. The backup from before the installer is kept as long as the job.

# WHAT A JOB LEAVES TO DO

A job ends with tasks for the operator: the lines "Left to do:", or *left* in JSON. They follow from the member list, the installed
_cluster.cnf_, and the installer's _cluster.cnf_. The installer's folder is the job's, *Directory=*, the last one used on this host, or _DH_LOCAL_DIR_. The
tasks have these IDs:

_nodes-lack_, _members-lack_
	A new node lacks files or keys of _config.yaml_ that all old members share, or has some that no old member has.

_cnf-add_, _cnf-remove_, _cnf-check_
	_cluster.cnf_ lacks a member; it has an etcd node that is not a member; it is missing, or has errors or unresolved names.

_grow_
	An addition without the installer's first run was rolled back, and can be repeated.

_add_, _replace_
	After *--expect*: the new nodes are not members yet; one new node takes the place of a member that does not answer.

_revoke_, _timers_, _setup_
	A host has left, and its ssh key may still be accepted, or its timers still run. A new member has no key from *dhetcd setup*.

_installer_, _clients_
	The installer has not run with the present members; until it has, hosts outside the job have the old endpoints.

_restart_
	Names the processes that began before a client folder of their host changed. Where monit cannot tell, any process may need a restart. After a
	restore all do, and the task has the command.

# CLUSTER.CNF

A node is the etcd member to whose address one of these keys resolves:

_DH_NODE_n_NAME_
	Required. Free text if there is a _HOST_.

_DH_NODE_n_HOST_
	The host name; by default the _NAME_. It is looked up first with _DH_DOMAIN_ROOT_ appended.

_DH_NODE_n_INSTALLER_ROUTE_
	The name or address for the installer's ssh.

_DH_NODE_n_ADDRESS_ is read too. If no node has a _NAME_, a new node's host goes into the one key whose value differs for each node, or into
_DH_NODE_n_KEY_ of *--host-key=*_KEY_.

*cnf check* reports duplicate keys, gaps in _n_, roles that are neither true nor false, and values that do not end in their line. The installer
reads the file both as Java properties and with bash, so these are errors too: a byte order mark; CRLF outside comments; and, in a node's key,
_export_, single or typographic quotes, lower case, and spaces around "=". A comment behind a node's value, _export_ before another key, and a
missing _NAME_ are warnings.

# SEE ALSO

*dhetcd*(1), *dhetcd-steps*(7)
