dhetcd-add.service(8)

# NAME

dhetcd-add@.service, dhetcd-add@.timer, dhetcd-scheduled@.service - add etcd nodes through systemd

# SYNOPSIS

*systemctl start dhetcd-add@*_ADDRESS_...

# DESCRIPTION

Start *dhetcd-add@*_ADDRESS_*.service* on a member to add the node with that IP address or host name. The unit
requests a job and waits for it, so *systemctl start* fails if the node was not added. *systemctl status* shows the
current step. The job itself runs in *dhetcd-job-*_JOB_*.service*.

*journalctl -u dhetcd-add@*_ADDRESS_ shows every job that adds the node, however it was started. See
*dhetcd-journal*(7).

If *Directory=* is set in the [install] section of *dhetcd.conf*(5), the unit also runs the Deephaven installer,
like *dhetcd grow*. *The installer may stop Deephaven*, and anyone who may start the unit can run it. The job is
refused if it would install a different Deephaven version.

# SEVERAL NODES

Units that are started together share one job, so all of their nodes are added or none. If one of them fails to
start, for example because of a mistyped address, the job is refused. Correct the command and run it again.

Nodes can end up in separate jobs in these cases:

- systemd never started one of the units, because it is masked or polkit denied it.
- polkit asks for a password, once for each unit. Use *sudo*, or join the group *dhetcd*.
- You restart only one of the units, or one node already belongs to a running job.
- *dhetcdd* restarts during the up to 10 seconds in which it collects the requests.

# STOPPING

*systemctl stop* acts on the whole job, and never terminates the installer. Its effect depends on the job's
progress:

While _master_install.sh_ is running
	Only the unit stops, and is marked as failed. The job continues.

At other times before the last promotion
	The job is rolled back, and starts the services that the installer has stopped. *systemctl stop* waits for
	this, which can take many minutes.

After the last promotion
	The job completes the addition. If Deephaven is waiting for the last installer run, that run starts.
	Otherwise it is skipped, so that Deephaven keeps running, and the job fails with the command to run later.

During a shutdown
	A running installer is terminated. After the next boot, the job is completed or rolled back, starts the
	services, and may be repeated; see _guarantees.md_.

A scheduled run belongs to *dhetcd-scheduled@*_ADDRESS_*.service*, with the first node of the schedule. Use that
unit for *systemctl status*, *systemctl stop* and *OnFailure=*. Stopping *dhetcd-add@* stops it too, but does not
wait for the rollback. Do not restart *dhetcd-add@* during a scheduled run, because that requests a new job for
one node.

## Canceling

*dhetcd cancel* has the same effect as a stop, except that *it terminates a running installer, so Deephaven may
stay down.* A second cancel also prevents or terminates a last run that Deephaven is waiting for, and ends the wait
for its services. To keep a job from starting any more services, run *systemctl stop dhetcd-job-*_JOB_, which
also terminates the installer.

# AFTER A BOOT

If the host boots while a job is open, *dhetcdd* starts the units that had requested it. They request nothing, and
only follow the job and any job that repeats it. *systemctl stop*, *systemctl status*, *systemctl --failed* and
*OnFailure=* therefore work as they do without a boot. A stop or a masked unit prevents the repetition. The units
of a job that is stuck, or that was stopped before the boot, are not started.

The units start once the network is online. Before that, only *dhetcd cancel* stops the job; *dhetcd schedule*
and *dhetcd unschedule* print that command. *systemctl is-system-running* may report "starting" until the job has
ended.

# THE TIMER

To add a node later, set *OnCalendar=* in a drop-in for *dhetcd-add@*_ADDRESS_*.timer*; see EXAMPLES. The timer
requests the same job as *dhetcd-add@*, including a configured installer. Timers that fire together share one job.
A timer has no maintenance window, and its run is skipped if the host is off. *dhetcd unschedule* disables it.

With a recurring expression such as "Sat 02:00", a failed addition is retried every week, and each attempt may
restart etcd. Once the node has joined, further runs do nothing. A timer neither adds a removed node again, nor
runs the installer while an earlier installation is unfinished.

systemd fires a timer immediately if you edit or restart it after a matching time has passed, or if the clock
steps past such a time, which could stop Deephaven at noon. dhetcd therefore starts nothing unless the timer fired within one minute of its time, plus
*AccuracySec=* and *RandomizedDelaySec=*, and the service started within 5 minutes. Timers with *Persistent=true*
or a relative setting such as *OnBootSec=* are exempt, so a boot or an edit can start their job at once.

# SCHEDULES

*dhetcd schedule* stores nodes and options, and sets the timer of the first node. The schedule survives a reboot.
It is removed when its job starts, unless you pass *--retry*. It runs the installer only if it was created with
*--installer-dir=*, and only with the settings that it showed; see "Pending changes" in *dhetcd-install*(1).

Creating the same schedule again changes nothing, skips the checks and succeeds, so a playbook can do it every day.
It fails if the timer is no longer armed, or if there are pending changes that the first command did not show. To
accept those, or to change the nodes, time or options, run *dhetcd unschedule* first.

With *--until=*, a late job runs while the window is open. Without it, a job starts at most one minute late.
Shortly after a boot, the job waits up to 5 minutes for its checks to pass.

A host can boot with a wrong clock. If it has booted since the schedule was made, it therefore compares its clock
with those of the members and the new nodes before it starts the job. If one differs by more than a minute, the
unit fails, and the schedule is kept. *dhetcd-schedules.service* tries again every 5 minutes, and rearms the timer
once the clock has been set back. A job that has started early nevertheless, because no other host answered, is
refused before it changes anything. Schedule it again then.

A run that cannot start in time, or whose timer was stopped or changed, is _missed_. *dhetcd-schedules.service*
detects this within 5 minutes, and records a refused job. The doctor reports _schedule-missed_ until you remove or
recreate the schedule, or add its nodes.

# EXAMPLES

As root, add a node with a timer. Use the same commands to change the time later:

```
systemctl stop dhetcd-add@10.128.1.150.timer
systemctl edit dhetcd-add@10.128.1.150.timer
systemctl enable --now dhetcd-add@10.128.1.150.timer
dhetcd schedule
```

In the editor, enter the drop-in. For a single attempt, give a full date:

```
[Timer]
OnCalendar=Sat 02:00
```

# SEE ALSO

*dhetcd*(1), *dhetcd-install*(1), *dhetcd-journal*(7), *dhetcdd*(8), *systemd.timer*(5), *systemd.time*(7)
