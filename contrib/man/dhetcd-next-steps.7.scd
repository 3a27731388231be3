dhetcd-next-steps(7)

# NAME

dhetcd-next-steps - the steps that a job leaves for the operator

# DESCRIPTION

The summary of a job ends with a numbered list of the steps that remain for the operator. Follow it from the
top, in a root shell, on the hosts that the steps name. The order is: restore etcd, start Deephaven, fix the
cause, complete the change, restart processes, and clean up. If a member has failed to restart, the cause comes
before the steps that need this member. If an addition can still be given up, a second
list shows how. It replaces the steps that would complete the addition. The doctor and the refusals use the same
steps for _cluster.cnf_ and for an unfinished installation.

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

# IDS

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
	After a renewal, hosts that were not part of the job lack the new CA.

*check-clients*
	The checks of the members and their clients failed after the last installer run, or could not be made.

*client-incomplete*
	The client files on a server do not list every member, although the installer has run.

*client-unreachable*
	A Deephaven server cannot connect to a member. See *dhetcd-site*(7).

*restart*
	Processes need a restart, or may need one. If the restart is urgent, each host has a task with its
	command. See RUNNING PROCESSES in *dhetcd*(1).

*restart-check*
	After the second phase of a renewal, dhetcd could not confirm that these processes or hosts were
	restarted.

# EXAMPLES

Print the remaining steps of a job with their IDs:

```
dhetcd show --json=short 60a00d4f |
    jq -r '.next_steps[] | .id + ": " + .text'
```

# SEE ALSO

*dhetcd*(1), *dhetcd-install*(1), *dhetcd-json*(5)
