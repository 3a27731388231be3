dhetcd-worker(8)

# NAME

dhetcd-worker, dhetcd.slice - does a job

# SYNOPSIS

/usr/libexec/dhetcd/dhetcd-worker run|recover|revert|follow|watch _JOB_

/usr/libexec/dhetcd/dhetcd-worker retry _JOB_ [_SECONDS_ [_ADDRESS_]]

/usr/libexec/dhetcd/dhetcd-worker probe _REQUEST_

/usr/libexec/dhetcd/dhetcd-worker prove _REQUEST_

/usr/libexec/dhetcd/dhetcd-worker checks

/usr/libexec/dhetcd/dhetcd-worker elect _CLUSTER-ID_ _MEMBER-ID_

/usr/libexec/dhetcd/dhetcd-worker terminal _DEVICE_ _PROGRAM_ [_ARGUMENT_...]

# DESCRIPTION

*dhetcdd*(8) starts it, in transient units in _dhetcd.slice_; it is not for the command line. The log of _JOB_ is
_/var/lib/dhetcd/jobs/JOB/log.jsonl_.

A host whose connection is lost in the midst of a call is tried anew for 15 seconds, the last try to its end
(*ConnectTimeoutSec=* of *dhetcd.conf*(5)), before the call fails: a link that is down for a moment costs no addition. Not where ssh
is refused for good, nor while this host shuts down.

*run*
	The main process of *dhetcd-job-*_JOB_*.service*: does the steps of an addition (*dhetcd-steps*(7)), a rescue, a repair or a run of the
	vendor's installer (*dhetcd*(1)), one after the other, and undoes them when one fails before the point of no return. SIGTERM (*systemctl stop*) has
	everything rolled back, or, after that point, finished. The installer's programs are units of their own,
	*dhetcd-installer-*_JOB_*-*_PROGRAM_*.service*, which end with this one.

*recover*
	That unit's *ExecStopPost=*: brings to an end, forward or back, what *run* left, whatever it died of. What has ended already
	is left as it is.

*retry*
	Takes up what is stuck, for _SECONDS_, or (0) as long as *BudgetSec=* of *dhetcd.conf*(5) says; without the host of _ADDRESS_.

*follow*
	Brings hosts that were unreachable when the job ended to the same end.

*watch*
	The main process of *dhetcd-watch-*_JOB_*.service*: waits for the hosts that a rescue or restore went on without, and does the same.

*revert*
	Takes the nodes that were added out again: *dhetcd rollback*.

*probe*
	The main process of *dhetcd-probe-*_ID_*.service*, in a sandbox that can write nothing: *dhetcd cluster*, *dhetcd plan* and *dhetcd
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

The units of a job can be inspected like any others while they are there: *systemctl status dhetcd-job-\**, *systemctl list-units
\--slice=dhetcd.slice*. Afterwards *journalctl DHETCD_JOB=*_JOB_ has all of it.

# EXIT STATUS

*0* succeeded; *1* refused, failed, or not begun; *2* wrong usage; *10* rolled back; *11* stuck, or not at its end.

# SEE ALSO

*dhetcd*(1), *dhetcdd*(8), *dhetcd-steps*(7), *dhetcd-journal*(7)
