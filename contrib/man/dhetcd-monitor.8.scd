dhetcd-monitor(8)

# NAME

dhetcd-monitor, dhetcd-doctor.timer, notify.conf - notifications and metrics of dhetcd

# RECIPIENTS

_/etc/dhetcd/notify.conf_ has the format of systemd's *EnvironmentFile=*. If a URL has a secret, let only root read the file.
*dhetcd doctor --test-notification* sends a test message, and names lines without effect: of a repeated setting only the last counts.

*MAIL_TO=*
	Addresses for *sendmail*(8), separated by commas or spaces. A name before an address in angle brackets is ignored. A job's mail has
	*dhetcd show --brief*, the warnings of a success, and *dhetcd cluster*; its subject is the host and the job's headline. That begins with the
	worst fact about Deephaven or etcd, which is never cut.

*WEBHOOK=*
	One URL to which *curl*(1) posts JSON. Its *text* is for people. A job is sent as *dhetcd show* prints it. Any other
	message has *host* and *event*, such as "test", "unit-failed", "member-stopped", "host-returned", or "findings" with the arrays *appeared* and *gone*.

*NOTIFY_ON=*
	"all", the default, or "problems". The latter omits findings that have gone, and unscheduled jobs that have succeeded without a
	warning or a task left to do. Any other value counts as "all", and fails the test message.

Mail and webhook include the last lines of a failed vendor's script, which may hold secrets.

# UNITS

*dhetcd-notify@.service*
	Reports a job of this host that has ended or is stuck, but not each failed retry. A unit of that name in
	_/etc/systemd/system_ replaces it; _/usr/share/dhetcd/notify_ has one to start from. The instance is the job's ID.

*dhetcd-failed@.service*
	Reports that the unit of a backup, an addition or the doctor has failed without a job, as with an invalid _dhetcd.conf_ or a full disk.

*dhetcd-schedules.service*
	Finds missed dates; see *dhetcd-add@.service*(8). It need not be enabled.

*dhetcd-doctor.timer*, *dhetcd-doctor.service*
	Run *dhetcd-doctor*(1) every hour. One message names the errors and warnings that have appeared or gone since the last
	message. An unreachable host's findings do not count as gone. While a job runs, all findings except a split wait for the next
	run. A doctor that cannot run is reported as _doctor-failed_. Each host with the timer sends its own messages.

*dhetcd-outbox.timer*, *dhetcd-outbox.service*
	A message waits in _/var/lib/dhetcd/outbox_, or on a full disk in _/run/dhetcd/outbox_, until sendmail has accepted it or the
	webhook has answered with a status of 2xx. A failed delivery is the finding _notification-failed_, and is tried again every
	5 minutes for 7 days, whatever Retry-After says. Mail and webhook do not wait for each other. The timer need not be enabled.
	dhetcd does not see a bounce.

The two units that run sendmail have no sandbox, and leave its children running.

# METRICS

dhetcd writes these gauges into *TextfileDirectory=* of *dhetcd.conf*(5), and omits those that are unknown.
Alert rules are in _/usr/share/dhetcd/prometheus/dhetcd.rules.yml_.

## dhetcd-doctor.prom, by each run of dhetcd-doctor.service

*dhetcd_last_doctor_timestamp_seconds*, *dhetcd_last_doctor_success*
	When the doctor ran, and whether it could examine the installation.

*dhetcd_findings{severity}*, *dhetcd_notifications_undelivered*
	The number of errors, warnings and notes; of this host's undelivered messages.

*dhetcd_members*, *dhetcd_voters*, *dhetcd_working_voters*, *dhetcd_quorum*, *dhetcd_fault_tolerance*
	As *dhetcd cluster* shows them.

*dhetcd_database_size_bytes{member}*, *dhetcd_database_quota_bytes{member}*
	The size of a member's database, and the size at which it refuses writes.

*dhetcd_certificate_expiry_timestamp_seconds{host,certificate}*
	When each certificate that the doctor checks expires.

## dhetcd-backup.prom, after each backup

*dhetcd_last_backup_success*, *dhetcd_last_backup_attempt_timestamp_seconds*
	The result of this host's last attempt, even one that had no job, and when it ended.

## dhetcd.prom, whenever the state of a job changes

*dhetcd_jobs{state}*
	This host's jobs, by state.

*dhetcd_last_backup_timestamp_seconds*
	When the last successful *dhetcd backup* on this host ended; 0 if there is none.

*dhetcd_last_good_backup_timestamp_seconds*, *dhetcd_last_verified_backup_timestamp_seconds*
	The time of the newest backup on this host, by any job, that has not failed a verification; and of the newest that has
	passed one. Data that a restore has replaced counts as neither, and a nightly backup that has lost half of the keys is not good.

*dhetcd_last_job_id_info{job_id,kind,state}*, *dhetcd_last_job_info{job,kind,state}*, *dhetcd_last_job_success*
	The job that ended last, and whether it succeeded (1) or not (0). Prefer the first metric, because Prometheus renames the label _job_
	to _exported\_job_.

*dhetcd_last_job_end_timestamp_seconds*, *dhetcd_last_job_duration_seconds*
	When that job ended, and how long after its request.

*dhetcd_last_job_steps{result}*
	The number of the last job's steps that were done, undone, or whose undo failed (_undo-failed_).

# SEE ALSO

*dhetcd-backup*(1), *dhetcd-doctor*(1), *dhetcdd*(8)
