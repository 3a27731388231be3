dhetcd-add.service(8)

# NAME

dhetcd-add@.service, dhetcd-add@.timer, dhetcd-scheduled@.service - add nodes through systemd

# SYNOPSIS

systemctl start dhetcd-add@_ADDRESS_...

# DESCRIPTION

The unit asks *dhetcdd*(8) for a job that adds the host with that address or host name, and waits for the job's end. An IPv6 address needs no
escaping. The exit status is *dhetcd*(1)'s.

*journalctl -u dhetcd-add@*_ADDRESS_ is the audit of every job that adds that node, however it was started: who asked, each step, the summary
and the outcome, with the fields of *dhetcd-journal*(7). The output of scripts is only in *journalctl DHETCD_JOB=*_JOB_.

*systemctl start* fails if the node was not added. *systemctl status* shows the present step or the job ahead in the queue, and finally the
outcome.

The job runs in *dhetcd-job-*_JOB_*.service*, so it survives this unit.

# THE INSTALLER

With *Directory=* in the section [install] of *dhetcd.conf*(5), the job is a *grow* of *dhetcd-install*(1), without an ssh agent. Whoever may
start the unit can then run the installer. The job is refused if the installer would bring another version of Deephaven.

# STOPPING

*systemctl stop* of *dhetcd-add@* or *dhetcd-scheduled@* never terminates the Deephaven installer. Its effect depends on how far the job has come:

The job does not use the installer
	The job is canceled as by *dhetcd cancel*, and *systemctl stop* waits until it has finished.

Before the last promotion, while _master_install.sh_ is not running
	The job is canceled and rolled back. If a first installer run has stopped Deephaven, the job starts those services again, under the
	conditions in *dhetcd-install*(1). *systemctl stop* waits for all of this, which can take many minutes.

While _master_install.sh_ is running, or after the last promotion
	Only the unit stops, and it then counts as failed. The job continues, and the journal says so. *dhetcd cancel* _JOB_ cancels the job even
	then, but may leave Deephaven stopped.

During a shutdown
	The unit does not wait. The next boot completes the job or rolls it back. A shutdown does terminate a running installer; the job then
	fails, and Deephaven may stay down.

Whenever a job leaves Deephaven or etcd down, *journalctl -p err -u dhetcd-add@*_ADDRESS_ reports it.

A scheduled run is requested by *dhetcd-scheduled@*_ADDRESS_*.service*, so use that unit for *systemctl status* and for an *OnFailure=* of
your own. *systemctl stop dhetcd-add@*_ADDRESS_ stops it too, with two limits: the command does not wait for the rollback, and for
*dhetcd schedule* it works only with the first node of the schedule. A unit that is started or restarted while the job of its node is still being
canceled is refused. If the job uses the installer and is still running, the unit follows that job instead of requesting another.

# SEVERAL NODES

Units that are started together are one job: either all nodes are added or none, and stopping one unit acts on the whole job. *dhetcdd* waits
1 to 10 seconds, until every *dhetcd-add@* unit that systemd is starting has sent its request.

The job is refused, and names the other unit, if a unit that was started within a second of it has failed, for example because of a mistyped
address. It is also refused if a unit has sent no request after 10 seconds; that unit is then stopped. Correct the command and run it again;
*systemctl reset-failed* is not needed.

In three cases the remaining nodes are added without the others:

- systemd never started one of the units, because it is masked or polkit denied it. dhetcd cannot see such a unit.
- You restart only one unit of a pair. If that cancels the job, the unit then requests this node alone.
- *dhetcdd* restarts while it waits. Units that have not yet sent their request become a second job.

# THE TIMER

To add a node at a set time, give its timer an *OnCalendar=*. Use the same commands to change the time later, because a timer that has
elapsed ignores a new time until it is restarted:

```
systemctl stop dhetcd-add@10.128.1.150.timer
systemctl edit dhetcd-add@10.128.1.150.timer
systemctl enable --now dhetcd-add@10.128.1.150.timer
dhetcd schedule
```

In the editor, enter for example:

```
[Timer]
OnCalendar=Sat 02:00
```

The timer starts *dhetcd-scheduled@*_ADDRESS_*.service*, which requests the same job as *dhetcd-add@*. Timers that fire at the same time share one
job. There is no maintenance window, and a run is not made up if the host was off. *dhetcd unschedule* stops and disables the timer.

systemd also fires a timer that is edited or restarted after a matching time has passed. dhetcd starts the job only if the timer fired within a
minute of the scheduled time, plus *AccuracySec=* and *RandomizedDelaySec=*. Otherwise it logs a warning and does nothing. The service fails, and
a notification is sent, if it starts more than 5 minutes after the timer fired, or if dhetcd cannot tell which time fired. The latter happens
before systemd 244 if *systemctl daemon-reload* runs at that moment.

*Persistent=true* and relative settings such as *OnBootSec=* are not checked in this way. With them, a boot or an edit can start the job
immediately.

*dhetcd schedule* and *dhetcd doctor* warn about a timer that will not fire. They also warn if *RandomizedDelaySec=* would split several timers
into separate jobs. dhetcd never changes your drop-ins.

The date may repeat. Each date retries a failed addition, with its restarts. For a member the job changes nothing. It refuses a node that was
removed, and runs no installer while an installation is unfinished.

# SCHEDULES

*dhetcd schedule* writes the date into a drop-in of the first node's *dhetcd-add@*_ADDRESS_*.timer*, and enables the timer. Its job has
all nodes and options of the schedule. While a schedule names a node, no other date of that node's timer starts a job.
If another drop-in changes when the timer fires, *dhetcd schedule* fails and names that file.

Every date gets exactly one job. At boot and every 5 minutes, *dhetcd-schedules.service* starts the service for a date that has passed
without a job. A late job runs only before the time of *--until*. Without *--until* it may be one minute late, unless the host was off. In
the first 5 minutes after a boot, the job waits until the checks pass, for at most half of the time that is left.

Otherwise the date is missed. It is also missed if the timer is stopped or masked, or has been given another date. A missed date becomes a
refused job that names the cause; several missed dates share one. The doctor reports _schedule-missed_ until the schedule is removed or made
again, or its nodes are added. With *--retry* the schedule runs at its next date.

If no job can be made, as when *dhetcdd* does not start, *dhetcd-failed@.service* reports that, and the service is started again
every 5 minutes.

# SEE ALSO

*dhetcd*(1), *dhetcdd*(8), *systemd.timer*(5), *systemd.time*(7)
