dhetcd-add.service(8)

# NAME

dhetcd-add@.service, dhetcd-add@.timer, dhetcd-scheduled@.service - add nodes through systemd

# SYNOPSIS

systemctl start dhetcd-add@_ADDRESS_...

# DESCRIPTION

The unit asks *dhetcdd*(8) for a job that adds the host with that address or host name, and waits for the job's end. An IPv6 address needs
no escaping. The exit status is that of *dhetcd*(1). The unit's journal has who asked, the job's steps, its account and its outcome.

*systemctl start* fails if the node was not added. *systemctl status* shows the present step or the job ahead in the queue, and finally the
outcome. *systemctl stop* acts as *dhetcd cancel*, and waits for the job's end.

The job itself runs in *dhetcd-job-*_JOB_*.service*, so it continues if this unit is killed. After a reboot it is recovered.

# SEVERAL NODES

Units that are started together are one job: either all nodes are added or none, and stopping one unit cancels the job. *dhetcdd* waits 1 to 10 seconds, until all
*dhetcd-add@* units that systemd is starting have sent their requests. Any request with the same options joins the job during that time. If
*dhetcdd* restarts meanwhile, the remaining units become a second job.

# THE TIMER

*dhetcd schedule* writes the date into a drop-in of the first node's *dhetcd-add@*_ADDRESS_*.timer*, and enables the timer. The timer starts
*dhetcd-scheduled@*_ADDRESS_*.service*, which has all nodes and options of the schedule.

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
