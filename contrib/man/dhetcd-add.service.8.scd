dhetcd-add.service(8)

# NAME

dhetcd-add@.service, dhetcd-add@.timer, dhetcd-scheduled@.service - add a node to the etcd cluster by systemctl

# SYNOPSIS

systemctl start dhetcd-add@_ADDRESS_...

dhetcd-add@_ADDRESS_.service

dhetcd-add@_ADDRESS_.timer

# DESCRIPTION

Starting *dhetcd-add@*_ADDRESS_ asks *dhetcdd*(8) for a job that adds the host with that address or host name, and waits for
its end. The result of the job is the result of the unit: *systemctl start* fails when the node was not added.

*systemctl start*
	blocks until the job has ended, its turn in the queue included. With *--no-block* it returns at once.

*systemctl status*
	shows the present step, or which job is waited for, and at the end the outcome.

*systemctl stop*
	cancels the job, and returns when everything is rolled back. A job whose last node has been promoted to a voting member
	goes forward to its end instead.

*systemctl reboot*
	in the middle of it: the unit ends at once, and the next boot goes on with the job.

The exit status is that of *dhetcd*(1). The work itself is done in *dhetcd-job-*_JOB_*.service*: killing the front door
(*systemctl kill -s KILL*) leaves the job running; *dhetcd watch* comes back to it.

The colons of an IPv6 address need no escaping in a unit's name:

	systemctl start dhetcd-add@2001:db8::150

# SEVERAL NODES

	systemctl start dhetcd-add@10.128.1.150 dhetcd-add@10.128.1.151

is one job, as *dhetcd add 10.128.1.150 10.128.1.151* is, with the nodes in this order: all hosts are prepared at once, and either
all nodes are added or none. To find out
what belongs together, *dhetcdd*(8) begins what a unit asked for when a second is over and all *dhetcd-add@* units that
systemd is starting have asked, after ten seconds at the latest. Who asks with the same options until then, also by another
command, becomes part of the job; who asks later has a job of its own, which waits for its turn.

The result of the job is the result of each of its units, and each shows its present step. *systemctl stop* of one of them
cancels the job, with all of its nodes.

# THE TIMER

*dhetcd schedule* gives *dhetcd-add@*_ADDRESS_*.timer* its date, in a drop-in, and enables it; *dhetcd unschedule* takes both away.
At the date it starts *dhetcd-scheduled@*_ADDRESS_*.service*, which is *dhetcd-add@*_ADDRESS_*.service* with all nodes and options
of the schedule. Without a drop-in the timer never elapses. A date at which the host was down is not caught up later.

# SEE ALSO

*dhetcd*(1), *dhetcdd*(8), *systemd.timer*(5), *systemd.time*(7)
