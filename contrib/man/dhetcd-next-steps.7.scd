dhetcd-next-steps(7)

# NAME

dhetcd-next-steps - the steps that a job leaves for the operator

# DESCRIPTION

The summary of a job ends with a numbered list of what remains to do. Follow it from the top, in a root shell, on
the hosts that it names. If an addition can still be given up, a second list shows how. The steps describe the moment
when the job ended, so after a later job, follow the summary of that one.

If a step depends on an unknown fact, a decision or a maintenance window, only its text mentions the command, so that
nobody pastes it unchecked. After a scheduled job, a step runs the installer at once only if Deephaven is down.

# IDS

In JSON, each step has one of these IDs:

*stop-member*, *remove-member*
	A member of an abandoned cluster is still running, or is still in the member list.

*start-etcd*, *check-etcd*
	A member does not serve. With the second, it may not be safe to start it.

*start-services*, *check-services*
	Deephaven services are stopped, or are failing, starting or unchecked.

*fix-cause*, *decide*
	The hints of an error, or of the preview of a rescue. They are often alternatives, and some discard data.

*repair*
	This host's files still list a member that a job has removed.

*repeat*, *grow*, *add*, *replace*, *renew*
	The job has to be run or scheduled again, or completed with that verb.

*show*
	The job is stuck, and gets new steps when it has ended.

*unschedule*, *reschedule*
	A pending schedule would add the nodes that you are giving up, or would now be refused.

*nodes-lack*, *members-lack*
	The new nodes and the members differ in settings of _config.yaml_, or in drop-ins of _dh-etcd.service_. Client
	directories are not compared, because the installer decides which credentials a host gets.

*cnf-add*, *cnf-remove*, *cnf-check*, *former-member*
	_cluster.cnf_ lacks a member, lists an etcd node that is none, could not be compared, or lists only former
	members as new nodes.

*installer*
	The installer has not yet run with the current members.

*setup*, *revoke*, *timers*
	A new member has no key from *dhetcd setup*, or a former member still has its key, or had the only backup or
	doctor timer.

*copy-ca*, *clients*
	Another host lacks the new CA. The first step copies the CA certificates there. The second installs them, and
	fails if they have not been copied. If dhetcd finds no package to copy them from, there is only *clients*, without
	a command.

*client-certificates*
	The members verify client certificates, and those of other hosts have to be replaced by hand.

*check-clients*, *client-incomplete*, *client-unreachable*
	The final check of the clients failed, or a server does not list or cannot reach every member.

*restart*, *restart-check*
	Processes need a restart, or may need one. See RUNNING PROCESSES in *dhetcd*(1).

# SEE ALSO

*dhetcd*(1), *dhetcd-install*(1), *dhetcd-json*(5)
