dhetcd-add.service(8)

# NAME

dhetcd-add@.service, dhetcd-add@.timer, dhetcd-scheduled@.service - add etcd nodes through systemd

# SYNOPSIS

*systemctl start dhetcd-add@*_ADDRESS_...

# DESCRIPTION

Starting *dhetcd-add@*_ADDRESS_*.service* adds a node to the etcd cluster. _ADDRESS_ is the IP address or host
name of the new node. IPv6 addresses do not need to be escaped. Start the unit on an existing member.

The unit requests a job from *dhetcdd*(8) and waits for it to finish, so *systemctl start* fails if the node
was not added. The exit status is that of *dhetcd*(1). The job itself runs in a separate
unit, *dhetcd-job-*_JOB_*.service*, and can outlive this one.

*systemctl status* shows the current step, or the job that is ahead in the queue. Afterwards it shows the
result.

The journal of the unit is the audit trail for the node. It covers every job that adds the node, however the
job was started, and shows who requested it, each step, the summary and the result. Script output appears only
under *journalctl DHETCD_JOB=*_JOB_. See *dhetcd-journal*(7).

# THE INSTALLER

If *Directory=* is set in the [install] section of *dhetcd.conf*(5), the unit also runs the Deephaven
installer, like *dhetcd grow*. *The installer may stop Deephaven.* Without that setting, the unit only adds
the node, like *dhetcd add*. For the other ways to start a job, see "Which commands run the installer" in
_adding-nodes.md_.

Anyone who may start the unit can therefore run the configured installer. The installer has no access to that
user's ssh agent. The job is refused if it would install a different Deephaven version.
See *dhetcd-install*(1).

# SEVERAL NODES

Units that are started together share one job, so either all of their nodes are added or none. Stopping one of
the units acts on the whole job. To collect the nodes, *dhetcdd* waits between 1 and 10 seconds, until
every *dhetcd-add@* unit that systemd is starting has sent its request.

The job is refused if another unit that was started within a second has failed, for example because of a
mistyped address. It is also refused if a unit has sent no request after 10 seconds, and that unit is then
stopped. The error identifies the unit. Correct the command and run it again. You do not
need *systemctl reset-failed*.

There are five cases in which some nodes are added without the others:

- systemd never started one of the units, because it is masked or polkit denied the request. dhetcd cannot see
  such a unit.
- You run *systemctl start* without *sudo*, and polkit asks for a password. It asks once for each unit, so the
  units start too far apart to share a job. Use *sudo*, or join the group *dhetcd*.
- You restart only one unit of a pair. If that cancels the job, the restarted unit requests a new job for its
  own node only.
- One of the nodes already belongs to a running job. It stays in that job, and the other nodes form a second
  job, which runs even if the first is rolled back.
- *dhetcdd* restarts while it is collecting requests. The units that have not yet sent theirs form a second
  job.

# STOPPING

Stopping *dhetcd-add@* or *dhetcd-scheduled@* with *systemctl stop* never terminates the Deephaven installer.
What happens depends on the job and its progress:

The job does not use the installer
	The job is canceled, as with *dhetcd cancel*. *systemctl stop* waits until it has finished.

Before the last promotion, while _master_install.sh_ is not running
	The job is canceled and rolled back. If the first installer run stopped Deephaven services, the job
	starts them again, as _guarantees.md_ describes. *systemctl stop* waits for all
	of this, which can take many minutes.

While _master_install.sh_ is running
	Only the unit stops, and systemd marks it as failed. The job continues and logs a warning.

After the last promotion, if Deephaven is waiting for the last installer run
	That run starts, and the job continues as in the previous case. Deephaven is assumed to be waiting
	after the job's first installer run. It is also waiting if an earlier installation is unfinished, and
	no host was running Deephaven when the job started.

After the last promotion, in all other cases
	The last installer run is skipped, so Deephaven keeps running. The nodes remain members, and the job
	fails. Its summary shows the command that runs the installer. *systemctl stop* waits for the job.

During a system shutdown
	The unit does not wait for the job, which is completed or rolled back after the next boot. A shutdown
	does terminate a running installer. The job then fails, and starts the services after the boot.

Stopping a unit again changes nothing.

If a job leaves Deephaven or etcd down, it logs an error that you can see
with *journalctl -p err -u dhetcd-add@*_ADDRESS_.

A unit that is started or restarted while the job for its node is being canceled is refused. If that job uses
the installer and is continuing, the unit follows it instead of requesting a new one.

If you restart *dhetcd-add@* during a scheduled run, systemd stops that run and starts the unit at the same
time. If the stop cancels the job, the unit's request can still arrive first. The unit then gets a new job for
its own node, which starts after the rollback. To avoid this, use *systemctl stop*.

## Canceling

*dhetcd cancel* _JOB_ works for any job, however it was started. The first cancel has the same effect on the
job as a stop, except that *it terminates a running installer, so Deephaven may stay down.*

A second cancel also prevents or terminates a last run that Deephaven is waiting for.
*This too may leave Deephaven down.* It ends the wait for Deephaven's services, unless the job itself is
starting them. To keep the job from starting any more services, run *systemctl stop dhetcd-job-*_JOB_. *That
also terminates a running installer.*

## Scheduled runs

A scheduled run belongs to *dhetcd-scheduled@*_ADDRESS_*.service*. Use that unit for *systemctl status*, and
for any *OnFailure=* setting of your own. If it starts no job, *journalctl -p notice -u dhetcd-add@*_ADDRESS_
shows the reason.

Stopping *dhetcd-add@*_ADDRESS_ also stops a scheduled run, with two limitations. The command does not wait
for the rollback. And if the run was created by *dhetcd schedule*, you must use the first node of the
schedule.

# THE TIMER

To add a node at a later time, set *OnCalendar=* in a drop-in for *dhetcd-add@*_ADDRESS_*.timer*; see
EXAMPLES. The timer starts *dhetcd-scheduled@*_ADDRESS_*.service*, which requests the same job
as *dhetcd-add@*, including the installer if one is configured. Timers that fire at the same time share one
job. To stop and disable a timer, run *dhetcd unschedule* _ADDRESS_.

A timer has no maintenance window, and the run is skipped if the host is off at the scheduled time. If you
need a window, use *dhetcd schedule* instead; see SCHEDULES.

*dhetcd schedule* and *dhetcd doctor* warn about mistakes in a timer (_timer-settings_), but never change your
drop-ins. A timer that has had its last run is no longer listed, even after a reboot.

## Recurring timers

With a recurring expression such as "Sat 02:00", a failed addition is retried every week, and each attempt may
restart etcd. Once the node has joined, further runs do nothing. A timer does not add a node again after it
has been removed, and does not run the installer while an earlier installation is unfinished.

## Timers that fire at the wrong time

systemd fires a timer immediately if you edit or restart it after a matching time has passed, or if the
clock steps past such a time. To prevent an unplanned job, dhetcd checks that the timer fired within one
minute of the scheduled time, plus *AccuracySec=* and *RandomizedDelaySec=*. If it did not, dhetcd logs a
warning and starts nothing.

The service fails without starting a job, and a notification is sent, if it starts more than 5 minutes after
the timer fired. The same happens if dhetcd cannot determine which scheduled time triggered it. Before systemd
244, that is the case if *systemctl daemon-reload* runs at the same moment.

Timers with *Persistent=true* or a relative setting such as *OnBootSec=* are exempt from this check. With
those settings, a boot or an edit can start the job immediately.

# SCHEDULES

*dhetcd schedule* stores a list of nodes and options, writes the time to a drop-in for the timer of the first
node, and enables that timer. The command fails if another drop-in would change when the timer fires, and
reports that file. While a node is part of a schedule, no other time in its timer starts a job.

A schedule runs the installer only if it was created with *--installer-dir=*.

## Late and missed runs

Each scheduled time results in exactly one job. At boot and every 5 minutes, *dhetcd-schedules.service* looks
for times that have passed without a job, and starts the service for them.

With *--until=*, a late job runs if the window is still open. Without it, the job may start at most one minute
late, and does not start at all if the host was off at the scheduled time. During the first 5 minutes after a
boot, the job waits for its checks to pass, for at most half of the remaining time.

A run that cannot start within these limits is _missed_. A run is also missed if its timer is stopped, masked,
or set to a different time. dhetcd records this as a refused job that states the cause, and several missed
runs share one record. The doctor reports _schedule-missed_ until you remove or recreate the schedule, or add
its nodes. A schedule created with *--retry* runs again at the next matching time.

If no job can be created at all, for example because *dhetcdd* does not start, *dhetcd-failed@.service* sends
a notification. The service is then retried every 5 minutes.

# EXAMPLES

## Adding two nodes now

If an installer is configured, the first command may stop Deephaven. The second shows the main events of the job:

```
systemctl start dhetcd-add@10.128.1.150 dhetcd-add@10.128.1.151
journalctl -p notice -u dhetcd-add@10.128.1.150
```

## Adding a node with a timer

Run these commands as root. The last one shows when the timer will fire:

```
systemctl stop dhetcd-add@10.128.1.150.timer
systemctl edit dhetcd-add@10.128.1.150.timer
systemctl enable --now dhetcd-add@10.128.1.150.timer
dhetcd schedule
```

When the editor opens, enter the drop-in:

```
[Timer]
OnCalendar=Sat 02:00
```

For a single attempt, give a full date instead, such as "2027-01-09 02:00". To add two nodes in one job, give
both timers the same time.

Use the same four commands to change the time later. A timer that has already elapsed ignores a new time until
it is restarted.

# SEE ALSO

*dhetcd*(1), *dhetcd-install*(1), *dhetcd-journal*(7), *dhetcdd*(8), *systemd.timer*(5), *systemd.time*(7)
