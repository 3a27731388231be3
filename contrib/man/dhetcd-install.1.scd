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

The Deephaven procedure for adding etcd nodes starts and finishes with the Deephaven installer. You add the
nodes to _cluster.cnf_ (step 1), run the installer (step 2), join the nodes to etcd, and run the installer
again (step 8).

*dhetcd grow* does all of this in one job. It needs the installer and the etcd root client on the same host.
The verbs *cnf* and *install* perform the installer steps separately, and also work on a host outside the
cluster; see A SEPARATE INSTALLATION HOST.

*The installer may stop Deephaven on every node, and its changes cannot be rolled back.* If it has to run
twice, Deephaven may be down from the start of the first run to the end of the second.

# VERBS

*grow* _NODE_...
	Run the checks, back up etcd, add the nodes to _cluster.cnf_, run the installer if needed, add the
	nodes to etcd, and run the installer to complete the installation. See INSTALLER RUNS.

	Nodes that are already members are skipped, and remain members after a rollback. If all nodes are
	members and the installation is complete, the installer does not run. After a failure, you can
	therefore repeat the command to do the remaining work. To give the nodes other roles as well, run
	*cnf add --role=* first.

*plan --installer-dir=*_DIR_ _NODE_...
	Run the checks, and show the plan for *grow*, including how many times the installer will run.

*rehearse --installer-dir=*_DIR_ _NODE_...
	Run the checks, report how many times the installer will run, and rehearse the addition. The installer
	itself is not run. See REHEARSING in *dhetcd-steps*(7).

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

Deephaven requires a valid TLS certificate for every machine, including the new ones. dhetcd does not
check these certificates. It does check the following, and refuses the job if a check fails:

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
	that do not resolve or under other addresses; see CLUSTER.CNF. It also only warns if the file lacks a member while the cluster has a learner.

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
	open. After that run, the job waits up to 60 seconds for etcd. It is rolled back if a node is still
	not ready, or if the window has closed. Once the nodes have joined, the last run starts even if the
	window has closed, or the job was canceled once.

If the addition is rolled back before _master_install.sh_ has started, the job reverts its edit of
_cluster.cnf_, keeps a copy, and runs the jar again. It does not do this after a crash, or if someone else has
changed the file. The summary and the doctor then show the commands to run.

After a failed first run of *grow*, the preflight checks that the new nodes have Deephaven and etcd. If one does
not, the job is rolled back, and the summary quotes the end of the installer's output to root and to operators.

If _master_install.sh_ fails unexpectedly, and the run is not repeated, the job fails. Any nodes that have joined
remain members.

Deephaven does not document what the last run does to the client files. After that run, *grow* therefore
repeats the checks of the step *verify* on its hosts, and reads the endpoints on the other servers; see SERVERS
THAT ARE ONLY CLIENTS in *dhetcd-steps*(7). A problem is reported with the fault tolerance, and becomes a next
step. It does not change the state of the job.

Only the job's host records the result of the last run. On other hosts, *list*, *show* and *history* therefore
show the state as "added" instead of "succeeded". In JSON, the state remains "succeeded", and *history*
sets *installer_unknown*.

## Repeating a run after an outage

*grow* repeats a run of _master_install.sh_ that an outage has ended, once for the first run and once for the
last. Any other failure would only recur. A run is repeated if all of these conditions hold:

- The script has exited by itself with an error, and has shown no unanswered prompt.
- There is evidence of an outage: the exit status is 255, the output of the run contains one of OpenSSH's
  messages for a failed or lost connection, or a node or an etcd member does not answer directly afterwards.
- Every node accepts the installer's login and every member serves within 60 seconds.
- The job was not canceled, and the maintenance window has as much time left as the failed run took.
- After a first run, a new node still lacks Deephaven, etcd or the etcd user.

The journal and the summary report the outage, and whether the run was repeated. To turn the repetition off,
set *RepeatAfterOutage=no* in *dhetcd.conf*(5). *install* and the recovery of a job never repeat a run.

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
	The job could not confirm that the configuration and authentication servers run. The second form means that none was OK even
	before the job, perhaps because an installer on another host has stopped it.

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

## Starting services after the installer

Once its installer has run, *grow* starts the services that ran before the job and are still stopped, however
the job ends. It starts _configuration_server_ first, then _authentication_server_, and then the rest. *install*
and a later *dhetcd rollback* start no service.

If the installer has only reinstalled the current version, the job starts them at these times:

After a failure or a rollback
	When the job's steps have ended.

After a successful last run
	When the job has stopped waiting for monit. monit forgets the installer's order if it is reloaded at
	that moment.

After a crash or a reboot of the job's host
	When the job has been recovered on that host.

After a timeout or a crash of the installer, or a crash or reboot of the job during its run
	One minute later, because its commands on other hosts may still be running.

While a rollback waits for a host
	On the other hosts, once the job has waited 60 seconds for that host. The rollback keeps waiting. A host
	that is lost before the point of no return thus delays the start by at most three minutes, plus any time
	that the installer takes. After that point, the job first retries for *BudgetSec=*.

When the job becomes stuck
	Before it reports that.

A node that does not answer is asked again for up to 60 seconds after the others, unless the job has already
given up on it.

Nothing is started in the following cases, and the summary describes the one that applied:

_canceled_
	A cancellation terminated the installer or prevented its last run.

_installer-killed_
	The installer's unit was stopped, or the installer or a program that it ran was killed with SIGHUP,
	SIGINT, SIGTERM or SIGKILL. The kernel's OOM killer does not count. A terminated *ssh* exits with
	status 255, which looks like an outage, so use *dhetcd cancel* to end a run.

_worker-stopped_
	Somebody stopped the unit of the job's worker.

_takeover_
	Another host has taken the job over. The job's own host starts nothing either when it returns.

_late-recovery_
	The job was recovered more than three hours after the last record of its interrupted worker.

_stuck_
	The job was reported as stuck earlier, or is stuck while it is unknown whether the last promotion took
	effect.

_no-quorum_
	The etcd cluster has no quorum, or is not the cluster with which the job started.

_version-changed_
	The installer has changed _/usr/illumon/latest_ on a node that answers. If a reinstallation has only
	brought an outdated node to the version of the job's host, just that node is skipped.

_upgrade_
	The job may have been an upgrade, because _DH_VERSION_ is not known to be the installed version. Such a
	job starts services only after a complete rollback by its first worker. The installer must have exited
	by itself, etcd must have the same members as before, all of them must serve, and every host of the job
	that was running a service must answer.

In two more cases, only some services stay stopped:

_node-unavailable_
	The node or its monit still does not answer, or fails to start the service.

_started-once_
	monit does not tell who has stopped a service. The job therefore records each service before it starts
	it, or as soon as it sees it running, and never starts a recorded service. A service that you stop
	afterwards stays stopped. So does one that was recorded just before the worker died. If you stop the
	configuration server, for example with "dh_monit down", the job starts no further service.

Starting the services does not change the result of the job. After a failure, the installation remains
unfinished and Deephaven's files may be incomplete, so fix the cause and run the installer again soon.

The job uses "dh_monit start" for a service that was running or starting. A passive service must have had a
process ID. For other services it uses "dh_monit monitor", which leaves the decision to monit. If monit itself
is stopped on a host that has dhetcd, the job runs "dh_monit up", provided that this starts only services
that the job is allowed to start.

The job only prints the command if monit on that node did not respond before the job, or if the node's version
is unknown. It does the same if the service name contains the word "all", "up" or "down", or a word that
starts with a dash.

dhetcd does not start or stop Deephaven services in any other situation.

## Starting etcd after the installer

The installer can stop an etcd member, for example if monit supervises etcd. The job then makes one attempt to
start the member. It does so only if the installer was not canceled, the host is not locked, and the member's
configuration, data and etcd minor version are unchanged. Otherwise the summary explains why the member
remains stopped.

An addition is refused in advance if monit supervises a member whose etcd binary cannot be identified. See THE
INSTALLED ETCD in *dhetcd-steps*(7).

# REPLACING A MEMBER

*dhetcd replace --installer-dir=*_DIR_ _OLD_ _NEW_ runs the steps of a replacement between the installer steps of
*grow*. What this page says about the checks, the installer runs and the services of *grow* also applies to this
job. Its kind is "replace-install". It needs the polkit actions _org.dhetcd1.install_ and
_org.dhetcd1.replace-node_, but its plan needs only the first. It cannot be scheduled.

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

If the job fails before _master_install.sh_ has started, it restores _cluster.cnf_, unless it was interrupted or
has already removed the member. While _OLD_ is still a member, the next step after a failure is the same command.
Once a dead member has been removed, the next steps are *dhetcd doctor --fix* and *dhetcd grow* _NEW_.

# A SEPARATE INSTALLATION HOST

An installation host has the installer, but no *dh_monit*, etcd client or etcd configuration. It needs neither
the root client nor an ssh key from *dhetcd setup*, and should not be given them. It can run *cnf*
and *install*. Other jobs, plans and schedules are refused. _installation-host.md_ describes how to add nodes
with such a host, also unattended.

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

# NEXT STEPS

The summary of a job ends with a numbered list of the steps that remain for the operator. Follow it from the
top, in a root shell, on the hosts that the steps name. The order is: restore etcd, start Deephaven, fix the
cause, complete the change, restart processes, and clean up. If a member has failed to restart, the cause comes
before the steps that need this member. If an addition can still be given up, a second
list shows how. It replaces the steps that would complete the addition. In JSON, the lists are *next_steps* and
*give_up_steps*. The doctor and the refusals take their commands for _cluster.cnf_ and for an unfinished
installation from the same facts and rules.

A change is always completed in this order: repair the files, edit _cluster.cnf_, prepare the new nodes, join
them, and run the installer. If _cluster.cnf_ lists an etcd node that is not a member, the steps add it to the
cluster while an installation is unfinished, and otherwise remove it from the file. A former member is added
only if an addition has named it after it had left. *install --expect=etcd-setup-check* names no nodes, so after
that command the steps remove a former member from the file, or ask you if the file has no other new node.

After a successful *install --expect=etcd-setup-check*, the steps that start Deephaven come after the last
installer run, which would stop it again. Use them earlier if you have to postpone that run.

dhetcd derives the steps from the member list, the state of the services, the installed _cluster.cnf_ and the
installer's _cluster.cnf_. It looks for the installer in the directory given to the job, in *Directory=*, in
the directory last used on this host, or in _DH_LOCAL_DIR_. If one of these facts is unknown, a step asks you
to find it out. After such a question or a decision, the steps that add nodes or run the installer only mention
their commands in the text, so that nobody pastes them unchecked.

Processes that cannot use etcd until they are restarted, as after a rescue, come before the installer.

The steps describe the moment when the job ended. After a later job, follow the summary of that job.

Each step has one of these IDs:

*stop-member*
	A member of an abandoned cluster is still running, and has to be stopped.

*start-etcd*, *check-etcd*
	A member does not serve. The second ID means that dhetcd does not know whether it is safe to start it.

*start-services*
	Services that should be running on one host are stopped.

*check-services*
	Services are failing, are still starting or could not be checked, or Deephaven may have been down before
	the job.

*fix-cause*
	The job has failed or was refused. The step contains all hints of the error. They are often
	alternatives, and some discard data, so read their conditions. The step has no command of its own.

*decide*
	The job was the preview of a rescue. Like *fix-cause*, the step lists alternatives.

*repair*
	_config.yaml_ or the root client on this host still lists a member that a job has removed, as after a
	failed replacement. The command exits with status 3 while other findings remain.

*repeat*
	The job has to be run again, or a schedule has to be created again.

*show*
	The job is stuck. It gets new steps when it has ended.

*unschedule*
	A pending schedule would add the nodes that you are giving up.

*remove-member*
	etcd still lists a host of an abandoned cluster as a member.

*renew*
	The second phase of a renewal remains.

*nodes-lack*
	A new node is missing files or _config.yaml_ keys that all existing members have.

*members-lack*
	A new node has files or _config.yaml_ keys that no existing member has.

*cnf-add*
	A member is missing from _cluster.cnf_.

*cnf-remove*
	_cluster.cnf_ lists an etcd node that is not a member. The installer cannot run while any node is
	unreachable. If the host was unreachable when it left the cluster, a summary therefore
	suggests *--all-roles*, and names the other roles that the site loses. For an infrastructure node, and
	in the doctor, the step describes both choices instead, and neither it nor the step *installer* has a
	command.

*cnf-check*
	_cluster.cnf_ could not be compared with the members, contains errors, or needs to be regenerated.

*former-member*
	After *install --expect=*, the only etcd nodes of _cluster.cnf_ that are not members are former members.
	You have to decide whether to add them again.

*grow*
	An addition that needed no first installer run was rolled back, and can be repeated.

*add*
	After *install --expect=*, the new nodes still have to be added to etcd.

*replace*
	After *install --expect=*, the new node still has to replace an unreachable member. This cannot be
	given up, because the installer fails while _cluster.cnf_ lists an unreachable host.

*revoke*
	A host has left the cluster, but its ssh key may still be accepted.

*timers*
	A host has left the cluster, but its timers are still running.

*setup*
	A new member has no ssh key from *dhetcd setup*.

*installer*
	The installer has not yet run with the current members.

*clients*
	After a renewal, hosts that were not part of the job lack the new CA. In the JSON field *left*, this ID
	also lists the hosts that keep their old endpoints until the installer runs.

*check-clients*
	The checks of the members and their clients failed after the last installer run, or could not be made.

*client-incomplete*
	The client files on a server do not list every member, although the installer has run.

*client-unreachable*
	A Deephaven server cannot connect to a member. See SERVERS THAT ARE ONLY CLIENTS in *dhetcd-steps*(7).

*restart*
	Processes need a restart, or may need one. If the restart is urgent, each host has a task with its
	command. See RUNNING PROCESSES in *dhetcd*(1).

*restart-check*
	After the second phase of a renewal, dhetcd could not confirm that these processes or hosts were
	restarted.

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

If the installer is on a host outside the cluster, run the steps separately. First, on that host,
edit _cluster.cnf_ and install the nodes. This may stop Deephaven until the last command below has finished:

```
dhetcd cnf add --installer-dir=/opt/deephaven/installer dh2 dh3 &&
dhetcd install --installer-dir=/opt/deephaven/installer \\
    --expect=etcd-setup-check
```

Then, on a member:

```
dhetcd add dh2 dh3
```

Finally, on the installation host:

```
dhetcd install --installer-dir=/opt/deephaven/installer
```

# SEE ALSO

*dhetcd*(1), *dhetcd.conf*(5), *dhetcd-steps*(7), *dhetcd-add@.service*(8)
