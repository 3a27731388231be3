dhetcd-worker(8)

# NAME

dhetcd-worker, dhetcd.slice - run a job

# SYNOPSIS

/usr/libexec/dhetcd/dhetcd-worker _VERB_ [_ARGUMENT_...]

# DESCRIPTION

*dhetcdd*(8) starts this program in transient units in _dhetcd.slice_. It is internal.

If a connection is lost during a call, the worker reconnects for 15 seconds, and lets the last attempt run to its *ConnectTimeoutSec=*. It does
not reconnect if ssh refuses the login, or during a shutdown.

*run* _JOB_
	The main process of _dhetcd-job-JOB.service_. Runs the job's steps. Before the point of no return, a failure or SIGTERM rolls the job back.
	The installer runs in _dhetcd-installer-JOB-PROGRAM.service_, which ends with this unit.

*recover* _JOB_
	That unit's *ExecStopPost=*. Completes or rolls back the job if it has not ended.

*retry* _JOB_ [_SECONDS_ [_ADDRESS_]]
	Retries a stuck job for _SECONDS_, or with 0 for *BudgetSec=*. The host at _ADDRESS_ is left out.

*revert* _JOB_
	Rolls back a finished addition.

*history*, *checks*
	The main process of _dhetcd-history.service_; prints the ID and severity of each finding.

*probe* _REQUEST_
	The main process of _dhetcd-probe-ID.service_, which answers *dhetcd cluster*, *plan* and *doctor* in a read-only sandbox. The request and the
	answer are JSON.

*prove* _DIRECTORY_
	The main process of _dhetcd-proof-ID.service_, which verifies a backup in a sandbox without a network.

*elect* _CLUSTER-ID_ _MEMBER-ID_
	The main process of _dhetcd-etcd-election.service_, which tells this host's etcd to start an election until the unit is stopped. The IDs are
	hexadecimal.

*folder* _DIRECTORY_ _PART_
	Checks the installer's folder with the rights of its owner. If _PART_ is "jar", the jar has to be there too.

*undo-cnf* _DIRECTORY_ _EDITED_ _ORIGINAL_
	Replaces that folder's _cluster.cnf_, if its SHA-256 is _EDITED_, with the copy whose SHA-256 is _ORIGINAL_, without the generated part.

*terminal* _DEVICE_ _PROGRAM_ [_ARGUMENT_...]
	Runs a program of the installer as in a login, with its output in the FIFO *$DHETCD_OUTPUT*. Unless _DEVICE_ is empty, the program gets a new
	terminal, on which *Answer=* replies.

# EXIT STATUS

*0* succeeded; *1* refused, failed, or not started; *2* invalid usage; *10* rolled back; *11* stuck or unfinished.

# SEE ALSO

*dhetcd*(1), *dhetcdd*(8), *dhetcd-steps*(7), *dhetcd.conf*(5)
