dhetcd-install(1)

# NAME

dhetcd-install - run the Deephaven installer, and edit its cluster.cnf

# SYNOPSIS

*dhetcd grow* [_OPTION_...] _NODE_...

*dhetcd plan*|*rehearse* *--installer-dir=*_DIR_ [_OPTION_...] _NODE_...

*dhetcd* [*plan*] *replace* *--installer-dir=*_DIR_ [_OPTION_...] _OLD_ _NEW_

*dhetcd install* [_OPTION_...]

*dhetcd cnf* *show*|*check*|*add*|*remove* [_OPTION_...] [_HOST_...]

# DESCRIPTION

To add etcd nodes, you add them to _cluster.cnf_, run the Deephaven installer, join them to etcd, and run the
installer again. *dhetcd grow* does all of this in one job, on a host that has both the installer and the etcd
root client. The verbs *cnf* and *install* perform the installer steps separately, and also work on a host
outside the cluster.

*The installer may stop Deephaven on every node.* If it has to run twice, Deephaven may be down from the start
of the first run to the end of the second. _/usr/share/doc/dhetcd/guarantees.md_ describes what a job does if
the installer fails, or leaves services stopped.

# VERBS

*grow* _NODE_...
	Add the nodes to _cluster.cnf_ and to etcd, and run the installer. See INSTALLER RUNS.

	Nodes that are already members are skipped, and remain members after a rollback. If all nodes are
	members and the installation is complete, the installer does not run. After a failure, you can
	therefore repeat the command to do the remaining work. To give the nodes other roles as well, run
	*cnf add --role=* first.

*plan*|*rehearse* *--installer-dir=*_DIR_ _NODE_...
	Plan or rehearse the job of *grow*, and report how many times the installer will run. The installer
	itself is checked, but not run.

*replace --installer-dir=*_DIR_ _OLD_ _NEW_
	Like *grow*, but replace the member _OLD_ with the node _NEW_. See REPLACING A MEMBER.

*install*
	Run the installer once. The job runs the installer jar if _cluster.cnf_ has no generated section, and
	then _master_install.sh_. Both run as the owner of the installer directory, and their output goes to
	the journal. They have a terminal, on which prompts are answered according to *Answer=* in
	*dhetcd.conf*(5).

	The job succeeds if the installer exits with status 0. If this host is a Deephaven node, its installed
	_cluster.cnf_ must then also list the same etcd nodes as the installer's. Otherwise the job fails, and
	the changes made by the installer remain. See also *--expect=*.

	Processes that the installer starts keep running in a unit named _deephaven-\*.scope_, unless the
	installer is canceled or times out.

*cnf show*
	List the nodes in _cluster.cnf_ with their roles and addresses.

*cnf check*
	Report the problems in _cluster.cnf_; see CLUSTER.CNF. The exit status is 1 if there is an error.

*cnf add* [_HOST_...]
	Make each _HOST_ an etcd node. A file that contains errors is not edited. Without _HOST_, only remove
	the generated section, so that the installer jar can run again.

	_HOST_ is a host name, an address, or _NAME_=_ADDRESS_. For an address, dhetcd looks for a name that
	resolves to it, and otherwise uses the address as the node name. That fallback is refused if the file
	sets _DH_DOMAIN_ROOT_, or contains an unresolvable node that might be the same host.

	_INSTALLER_ROUTE_ is written if the name does not resolve to the address, or if the first node has a
	route. _NAME_=_ADDRESS_ also sets the route of an existing node whose name does not resolve. The route
	is used only for ssh, so add such a name to DNS or _/etc/hosts_ before you run the installer.

*cnf remove* _HOST_...
	Remove the etcd role from each _HOST_. A node that has other roles gets _ROLE_ETCD=false_. A node
	without other roles is deleted, and the following nodes are renumbered. The last etcd node cannot be
	removed. A _HOST_ that is not listed causes a warning, and the exit status is still 0. If there is
	nothing to remove, the file is not written.

# OPTIONS

*--installer-dir=*_DIR_
	The installer directory, which contains _cluster.cnf_ and the installer jar. For *grow*, *plan grow*
	and *install*, the default is *Directory=* in the [install] section of *dhetcd.conf*(5). *replace* has no
	default, and runs no installer without this option.

*--no-ssh-check*
	Do not test the installer's ssh logins and sudo access in advance.

*--expect=etcd-setup-check*
	Use this with *install* for the first installer run, which is expected to fail because the new nodes
	are not members yet. The failure counts as a success if the etcd nodes in _cluster.cnf_ differ from
	the members, Deephaven is now installed on the new nodes, and the failure did not follow an unanswered
	prompt. If a new node is found to lack the etcd binary, the job fails, and its summary quotes the
	installer. The job does not compare _cluster.cnf_ with the members beforehand, but a known obstacle still
	refuses it.

*--expect=success*
	With *install*, run the installer even though the etcd nodes in _cluster.cnf_ do not appear to be the
	members, or in spite of a known obstacle. Use this only if the check is mistaken, because a failed run
	can leave Deephaven stopped.

*--file=*_FILE_
	The file that *cnf* reads or edits. The default is _cluster.cnf_ in the directory given with
	*--installer-dir=*, or otherwise _/etc/sysconfig/deephaven/cluster.cnf_.

*--role=*_ROLE_[=_false_][,...]
	With *cnf add*, set additional roles. For example, *--role=QUERY* writes _DH_NODE_n_ROLE_QUERY=true_.
	This also applies to a host that is already listed. Its other roles are preserved.

*--host-key=*_KEY_
	With *cnf add*, write the new host to _DH_NODE_n_KEY_. This is for files in which no node has a
	_NAME_. By default, dhetcd then uses the one key that has a different value for each node.

*--all-roles*
	With *cnf remove*, delete the node even if it has other roles. With *replace*, delete _OLD_ in that
	way if its host is unreachable.

*--dry-run*
	With *cnf add* and *cnf remove*, print the diff without changing the file.

For the options of an addition, the general options and the exit status, see *dhetcd*(1).

# BEFORE THE INSTALLER RUNS

dhetcd checks the following, and refuses the job if a check fails. It does not check the TLS certificates that
Deephaven requires for every machine.

Permissions
	Only root and the owner of the installer directory may be able to modify _cluster.cnf_, the jar,
	_master_install.sh_ and their parent directories. Each may be a symbolic link, but a link that belongs
	to the owner must lead to a _cluster.cnf_ that also belongs to the owner. The owner must be able to
	read the files. Root does not have to, so they can be on NFS.

	The directory may be under _/tmp_, but *dhetcd setup* warns that systemd may clean it up.

cluster.cnf
	The file must have no errors, and *cnf add* must accept the new nodes. If the generated section is for
	other nodes, or _master_install.sh_ is missing, the job removes the section and runs the jar. A node
	that appears only in the installed _cluster.cnf_ causes a warning.

Version
	_DH_VERSION_ must not be older than the installed Deephaven version. This applies to an installer
	taken from *Directory=*, and to a scheduled run whose installer has become outdated since it was
	scheduled. If you explicitly pass an older installer with *--installer-dir=*, it runs with a warning.
	The check works only if _DH_VERSION_ is a literal value in _cluster.cnf_.

Java
	If the jar has to run, *java* must be available in the owner's login environment. If there are several
	jars, one must be _Installer-VERSION.jar_ for the version in _DH_VERSION_.

ssh and sudo
	The owner must be able to log in to each node and run "sudo -n true", which requires NOPASSWD. The
	login uses _DH_SSH_USER_ if it is set, and connects to the node's _INSTALLER_ROUTE_ or host name. A
	failure is only a warning if the node is this host, or if sudo allows only certain commands. To skip
	this check, pass *--no-ssh-check*. A login that takes more than a minute fails the check, and root and
	operators see its last output, such as a prompt. Fix the login instead of skipping the check, because
	the installer would wait at the same prompt, possibly with Deephaven stopped.

Cluster and hosts
	All preflight checks of an addition must pass, except that the Deephaven scripts, the service users
	and etcd may be missing on new nodes. No host may be locked by another job. These checks do not apply
	to *install*.

etcd nodes
	The etcd nodes in _cluster.cnf_ must be the current members plus any nodes being added. Otherwise the
	installer fails its own check of etcd, possibly after it has stopped Deephaven.

	*install* is refused only if the difference is certain, and never with *--expect=*. It warns instead
	if it cannot read the member list, or if the unmatched nodes might be the unmatched members under names
	that do not resolve or under other addresses; see CLUSTER.CNF. It also only warns if the file lacks a
	member while the cluster has a learner.

*grow* repeats the installer checks just before a run that may stop Deephaven. It does not run an installer
whose version has changed since the job started. The checks are not repeated for the last run if Deephaven is
already waiting for that run.

## Known obstacles

The following conditions would make a job fail after the installer has stopped Deephaven. A job checks them
once, at its start. They cause only a warning with *--expect=success*, or if Deephaven is stopped and
waiting for the installer.

A scheduled shutdown
	*grow* and *install* are refused if this host or a node of _cluster.cnf_ is scheduled to shut down or
	reboot within two hours, and before the end of the job's window if it has one. Automatic
	updates often schedule such a reboot. A later shutdown causes a warning, as does any shutdown
	in *plan*, *rehearse* and *schedule*. dhetcd sees what *shutdown*(8) has scheduled, but not a cron job
	or a timer that will reboot the host.

An unhealthy cluster
	While Deephaven is running, *install* is refused if etcd has lost its quorum, or if a member that
	_cluster.cnf_ lists is down. If the member list cannot be read, the job only warns.

Scripts that root does not own
	If a member needs *WritableByOthers=yes*, the installer will probably give the scripts on the new nodes
	the same owners. *grow* and *install --expect=etcd-setup-check* are therefore refused if a new node has
	neither Deephaven nor that setting. If the node already has Deephaven, and the installer runs before the
	addition, the job warns. *install* checks only the hosts that it can reach with dhetcd's own ssh key.

Deephaven also requires that the name of every etcd node resolves on the installer's host, even if the node has
an _INSTALLER_ROUTE_. A name that does not resolve causes a warning.

## The ssh agent

If you own the installer directory, the installer uses your ssh agent, so stay logged in until the job has
finished. No agent is available with *sudo dhetcd*, a unit or a schedule. In those cases, the owner needs a
key without a passphrase, or a permanently running agent. To use such an agent, set _SSH_AUTH_SOCK_
with *Environment=* in *dhetcd.conf*(5). That setting overrides the caller's agent.

# INSTALLER RUNS

A new node is _ready_ if it has the same Deephaven version as the members, and has etcd and the etcd user.
If installing etcd on the new nodes would save the first run, *plan* and *rehearse* explain how.

One run
	If all new nodes are ready, and _DH_VERSION_ is the installed version, the installer runs only after
	the nodes have joined. A failed addition then leaves Deephaven running. If the job was canceled or the
	maintenance window has closed by the time the installer would start, it is not started, unless
	Deephaven is already down and waiting for it. The job then fails, and the nodes remain members.

Two runs
	In all other cases, the installer also runs before the addition, provided that the window is still
	open. After that run, the job waits up to 60 seconds for etcd. It is rolled back if the window has
	closed, or if a node is still not ready. The summary then quotes the installer. Once the nodes have
	joined, the last run starts even if the window has closed, or the job was canceled once.

If an addition is rolled back or a replacement fails before _master_install.sh_ has started, the job reverts
its edit of _cluster.cnf_, keeps a copy, and runs the jar again. It does not do this after a crash, or if
someone else has changed the file. The summary and the doctor then show the commands to run.

Deephaven does not document what the last run does to the client files. After that run, *grow* therefore
repeats the checks of the step *verify* on its hosts, and reads the endpoints on the other servers; see
*dhetcd-site*(7). A problem is reported with the fault tolerance, and becomes a next
step. It does not change the state of the job.

Only the job's host records the result of the last run. On other hosts, *list*, *show* and *history* therefore
show the state as "added" instead of "succeeded". In JSON, the state remains "succeeded".

## If the installer does not finish

The installer is not terminated when the maintenance window closes. If it is still running then, the job
immediately sends a notification that lists the services that are down, and the doctor reports the same. The
installer is terminated by *dhetcd cancel*, or after *TimeoutSec=* in the [install] section
of *dhetcd.conf*(5).

After a run that was terminated, or has failed and was not repeated, the installation remains unfinished. The
job summary and the finding *installation-unfinished* offer two sets of commands: one finishes the
installation, and the other drops the new nodes and their schedule. Both run the installer, so both complete
any upgrade that it had started. The backup taken before the installer is kept as long as the job record.

# DEEPHAVEN'S PROCESSES

Every job except a backup or a rehearsal runs "dh_monit status" on its hosts, before and after its changes. A
service of any type is expected to run if monit monitors it at either time. While an installation is
unfinished, the services that were expected to run before it are included too.

If such a service is not OK after the job, this is reported first in the summary and in the mail subject,
unless the service was already failing. None of this affects the job state or the exit status. The subject
first names any urgent restart or stopped etcd member, and then describes the services with one of these:

"Deephaven is down"
	The configuration server is stopped, and Deephaven cannot work without it.

"Deephaven is running, but"
	The configuration server runs, and the job could not check some host or service.

"Deephaven:"
	The services that follow are stopped, failing or still starting.

"Deephaven may not be running", "Deephaven may be down"
	The job could not confirm that the configuration and authentication servers run. The second form means
	that none was OK even before the job, perhaps because an installer on another host has stopped it.

Downtime is counted from the start of the installer. It ends when the configuration and authentication servers
run, and any remaining trouble is confined to one host, one service, or hosts that do not answer.

While monit is starting services, the job waits for up to 20 minutes. It stops waiting after 5 minutes without
progress, or after 150 seconds for a service that is failing. After an installer run, it checks again 20
seconds later, and treats a changed process ID as a failure. The monit status "Waiting" means that a daemon
has not been checked since it started. After 150 seconds, its state is reported as unknown.

*dh_monit* runs as _DH_ADMIN_USER_, which must not be root. Only root and that user may be able to
modify *dh_monit* and _dh_users_. The same applies to any file that _dh_users_ sources, passes as an argument,
or redirects from using a literal path. If this is not the case, or *dh_monit* is missing, the state of the
services is unknown. After an installer run, the summary then starts with a warning that Deephaven may be
down.

## Nodes without dhetcd

*grow* and *install* check every node in _cluster.cnf_. To reach a node that is not part of the job, they use
the installer's own ssh login, as the owner of the installer directory. On that node, they read
_/usr/illumon/latest_, the process IDs and the time of a scheduled shutdown, and run "sudo -n -u _ADMIN_ dh_monit"
with *status*, *summary*, *start* or *monitor*. _ADMIN_ is the user that was checked on the job's host.
On an installation host, it is a literal _DH_ADMIN_USER_ in _cluster.cnf_, or else irisadmin.

*plan* and *rehearse* query these nodes in the same way. A takeover, a later *rollback* and the doctor do not.

While an installation is unfinished, a plain *add* or *replace* cannot query such nodes. Its summary lists them as
not checked, with the services that were stopped there when the installer's job ended.

## Starting services

A job that starts services after its installer uses "dh_monit start" for a service that was running or
starting. A passive service must have had a process ID. For other services it uses "dh_monit monitor", which
leaves the decision to monit. If monit itself is stopped on a host that has dhetcd, the job runs "dh_monit
up", provided that this starts only services that the job is allowed to start. On other hosts, you have to
start monit.

The job only prints the command if monit on that node did not respond before the job, or if the node's version
is unknown. It does the same if the service name contains the word "all", "up" or "down", or a word that
starts with a dash. Nodes without dhetcd are not reached if the installer directory fails its checks during the
job.

## Starting etcd after the installer

The installer can stop an etcd member, for example if monit supervises etcd. The job then makes one attempt to
start the member. It does so only if the installer was not canceled, the host is not locked, and the member's
configuration, data and etcd minor version are unchanged. Otherwise the summary explains why the member
remains stopped. See also THE INSTALLED ETCD in *dhetcd-site*(7).

# REPLACING A MEMBER

*dhetcd replace --installer-dir=*_DIR_ _OLD_ _NEW_ runs the steps of a replacement between the installer steps of
*grow*. What this page says about the checks, the installer runs and the services of *grow* also applies to this
job. Its kind is "replace-install". It cannot be scheduled.

The job makes _NEW_ an etcd node of _cluster.cnf_, and removes the etcd role from _OLD_. If _OLD_ has no other
role, it is deleted. No role moves to _NEW_; use *cnf add --role=* beforehand for that.

A live member
	It stays an etcd node of the file until just before the last installer run, and keeps its other roles. If
	it dies before _NEW_ has become a voter, the job is rolled back.

A dead member whose host answers
	It loses its etcd role before the first run, and keeps its other roles.

An unreachable host
	It has to leave the file before the first run, because the installer logs in to every node. If it has
	other roles, the job is refused unless you pass *--all-roles*. *The site then loses those roles.*

The job is also refused if _OLD_ has the role INFRA, or if _OLD_ and _NEW_ are the same address and the installer
would have to run first. The refusal says what to do instead.

Once the job has removed the member, it no longer restores _cluster.cnf_ after a failure.

# A SEPARATE INSTALLATION HOST

An installation host has the installer, but no *dh_monit*, etcd client or etcd configuration. It can run only
*cnf* and *install*. _installation-host.md_ describes how to add nodes with such a host.

*install* learns the following through the installer's login:

Services
	Every node in _cluster.cnf_ is queried as described in "Nodes without dhetcd" above.

Members
	The job runs "sudo -n dhetcd cluster --no-pager --json=short" on one etcd node of _cluster.cnf_ after
	another, until one returns a member list that a quorum has confirmed. It tries no further node after
	two minutes. The same applies on any other host without the root client.

Addresses
	If an etcd node might be a member under another address, the job runs "hostname -I" on it.

If a query fails, the job warns about what it could not check, and still runs the installer. It reports an etcd
member that is down after the run, but does not start it.

# CLUSTER.CNF

The *cnf* commands run with your own permissions, and never execute anything in the file. An edit removes the
generated section, which starts at _DH_NODE_COUNT=_, and preserves all unrelated lines byte for byte. It
prints a diff, and saves the previous file as _cluster.cnf.TIME.bak_.

The generated section may contain any shell syntax, such as arrays and values that span several lines.

A node matches an etcd member if one of these keys resolves to the address of the member:

_DH_NODE_n_NAME_
	The node name, which the installer requires. It can be any text if _HOST_ is set.

_DH_NODE_n_HOST_
	The host name, which defaults to _NAME_. It is first looked up with _DH_DOMAIN_ROOT_ appended.

_DH_NODE_n_INSTALLER_ROUTE_
	The name or address that the installer uses for ssh.

_DH_NODE_n_ADDRESS_
	The address of the node, if the file has this key.

The file may know a host by a second or a translated address. If a member matches no node, a job therefore asks
the hosts in question for their addresses, through dhetcd or the installer's login. A node that does not
resolve or answer remains undecided, unless the history lists it as a former member. No suggested command then
edits the file, and the step is *cnf-check*. The doctor asks only the members, so it reports nodes with
translated addresses as *not-checked*.

*cnf check* reports duplicate keys, gaps in the node numbers, roles that are neither true nor false, and
values that continue past the end of their line. Because the installer reads the file both as Java properties
and as a bash script, these are errors too:

- a byte order mark
- CRLF line endings outside comments
- in a node setting: _export_, single or typographic quotes, a lowercase key, or spaces around "="

A comment after a node value, _export_ before any other key, and a missing _NAME_ cause warnings.

# EXAMPLES

Check the installer, and see how many times it would run:

```
dhetcd plan --installer-dir=/opt/deephaven/installer dh2 dh3
```

Install and add two nodes. This may stop Deephaven:

```
dhetcd grow --installer-dir=/opt/deephaven/installer dh2 dh3
```

For a recipe with *cnf* and *install*, see "Running the installer separately" in _adding-nodes.md_.

# SEE ALSO

*dhetcd*(1), *dhetcd.conf*(5), *dhetcd-next-steps*(7), *dhetcd-steps*(7), *dhetcd-add@.service*(8)
