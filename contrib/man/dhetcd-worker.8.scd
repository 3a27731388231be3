dhetcd-worker(8)

# NAME

dhetcd-worker, dhetcd.slice - run a dhetcd job

# SYNOPSIS

_/usr/libexec/dhetcd/dhetcd-worker_ _VERB_ [_ARGUMENT_...]

# DESCRIPTION

*dhetcd-worker* executes jobs on behalf of *dhetcdd*(8), in transient units in _dhetcd.slice_. It is an
internal program that you should not run yourself. This page helps you identify its processes and units.

# VERBS

*run* _JOB_
	Run the steps of a job, as the main process of _dhetcd-job-JOB.service_. Before the point of no
	return, a failure or SIGTERM rolls the job back. The Deephaven installer runs in
	_dhetcd-installer-JOB-PROGRAM.service_, which is stopped together with the job unit.

*recover* _JOB_
	Complete or roll back the job if it has not finished. This is the *ExecStopPost=* command of the job
	unit, so it also runs after a crash.

*retry* _JOB_ [_SECONDS_ [_ADDRESS_]]
	Retry a stuck job for _SECONDS_, or for *BudgetSec=* if _SECONDS_ is 0. If _ADDRESS_ is given,
	continue without that host.

*revert* _JOB_
	Roll back a completed addition.

*history*
	Exchange the cluster history with the other hosts, in _dhetcd-history.service_.

*checks*
	Print the ID and severity of each possible finding.

*probe* _REQUEST_
	Inspect the cluster for *dhetcd cluster*, *dhetcd plan* or *dhetcd doctor*. This runs in the read-only
	sandbox _dhetcd-probe-ID.service_. The request and the response are JSON.

*prove* _DIRECTORY_
	Verify a backup. This runs in _dhetcd-proof-ID.service_, without network access.

*elect* _CLUSTER-ID_ _MEMBER-ID_
	Repeatedly tell the local etcd to start an election, until _dhetcd-etcd-election.service_ is stopped.
	Both IDs are hexadecimal.

*folder* _DIRECTORY_ _PART_
	Check the installer directory, with the permissions of its owner. If _PART_ is "jar", the installer
	jar must be present too.

*undo-cnf* _DIRECTORY_ _EDITED_ _ORIGINAL_
	Revert the edit of _cluster.cnf_ in the installer directory. If the file has the SHA-256 hash
	_EDITED_, it is replaced with the saved copy that has the hash _ORIGINAL_, without the generated
	section.

*terminal* _DEVICE_ _PROGRAM_ [_ARGUMENT_...]
	Run an installer program in a login environment, and write its output to the FIFO in *$DHETCD_OUTPUT*.
	If _DEVICE_ is not empty, the program gets a new terminal, on which prompts are answered according to
	*Answer=*.

# EXIT STATUS

*0*
	The job succeeded.

*1*
	The job was refused, failed, or could not be started.

*2*
	The command line is invalid.

*10*
	The job was rolled back.

*11*
	The job is stuck or unfinished.

# EXAMPLES

Show the workers that are running on this host:

```
systemctl status dhetcd.slice
```

# SEE ALSO

*dhetcd*(1), *dhetcd.conf*(5), *dhetcd-steps*(7), *dhetcdd*(8)
