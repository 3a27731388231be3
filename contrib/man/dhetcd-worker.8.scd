dhetcd-worker(8)

# NAME

dhetcd-worker, dhetcd.slice - does a job

# SYNOPSIS

/usr/libexec/dhetcd/dhetcd-worker run|recover|revert _JOB_

/usr/libexec/dhetcd/dhetcd-worker history

/usr/libexec/dhetcd/dhetcd-worker retry _JOB_ [_SECONDS_ [_ADDRESS_]]

/usr/libexec/dhetcd/dhetcd-worker probe _REQUEST_

/usr/libexec/dhetcd/dhetcd-worker prove _DIRECTORY_

/usr/libexec/dhetcd/dhetcd-worker checks

/usr/libexec/dhetcd/dhetcd-worker elect _CLUSTER-ID_ _MEMBER-ID_

/usr/libexec/dhetcd/dhetcd-worker terminal _DEVICE_ _PROGRAM_ [_ARGUMENT_...]

# DESCRIPTION

*dhetcdd*(8) starts this program in transient units in _dhetcd.slice_. It is not meant for the command line. The log of
_JOB_ is _/var/lib/dhetcd/jobs/JOB/log.jsonl_.

If the connection to a host is lost during a call, the worker reconnects for 15 seconds before the call fails, and lets the
last attempt run to its *ConnectTimeoutSec=* (*dhetcd.conf*(5)). A short network outage therefore does not roll a job back.
The worker does not reconnect if ssh refuses the login, or while this host is shutting down.

*run*
	The main process of *dhetcd-job-*_JOB_*.service*. Runs the job's steps (*dhetcd-steps*(7)) in order, and rolls the job back
	if one fails before the point of no return. SIGTERM (*systemctl stop*) rolls the job back; after that point, the job is
	completed. The installer's programs run in their own units, *dhetcd-installer-*_JOB_*-*_PROGRAM_*.service*, which end with
	this one.

*recover*
	That unit's *ExecStopPost=*. Completes or rolls back the job if *run* did not end it, whatever the reason. A finished job is
	left alone.

*retry*
	Retries a stuck job for _SECONDS_, or with 0 for *BudgetSec=* of *dhetcd.conf*(5). The host with _ADDRESS_ is left out.

*history*
	The main process of *dhetcd-history.service*; see *dhetcd-history*(7). The verbs _follow_ and _watch_ of 1.1.0 do nothing.

*revert*
	Undoes a finished addition, for *dhetcd rollback*.

*probe*
	The main process of *dhetcd-probe-*_ID_*.service*, in a sandbox that can change nothing of the installation: *dhetcd cluster*, *dhetcd plan* and *dhetcd
	doctor*. _REQUEST_ is JSON; the answer is a line of JSON on standard output.

*prove*
	The main process of *dhetcd-proof-*_ID_*.service*, in a sandbox without a network: restores a backup into a throwaway etcd.

*checks*
	Prints the ID and the severity of each finding of *dhetcd-doctor*(1).

*elect*
	The main process of *dhetcd-etcd-election.service*: tells this host's etcd to start an election, again and again until the unit is
	stopped. The IDs are etcd's, in hexadecimal.

*terminal* _DEVICE_ _PROGRAM_ [_ARGUMENT_...]
	Begins each unit of the vendor's installer: executes the program with _DEVICE_ as its controlling terminal, and with its output
	going to the FIFO that *$DHETCD_OUTPUT* names.

While the units of a job exist, they can be inspected like any others: *systemctl status dhetcd-job-\**.
Afterwards, *journalctl DHETCD_JOB=*_JOB_ has the job's log.

# EXIT STATUS

*0* succeeded; *1* refused, failed, or not started; *2* invalid usage; *10* rolled back; *11* stuck or unfinished.

# SEE ALSO

*dhetcd*(1), *dhetcdd*(8), *dhetcd-steps*(7), *dhetcd-journal*(7)
