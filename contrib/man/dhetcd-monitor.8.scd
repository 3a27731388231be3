dhetcd-monitor(8)

# NAME

dhetcd-monitor, dhetcd-doctor.timer, notify.conf - dhetcd notifications and metrics

# DESCRIPTION

Each host reports its own jobs, failed units and new findings by mail or through a webhook, and writes metrics for the
Prometheus node exporter. Notifications quote the output of a failed script, which may contain secrets.

# RECIPIENTS

_/etc/dhetcd/notify.conf_ has the format of a systemd *EnvironmentFile=*. Make it readable only by root if the URL
contains a secret. *dhetcd doctor --test-notification* reports lines that have no effect.

*MAIL_TO=*
	Addresses for *sendmail*(8), separated by commas or spaces. The subject gives the host, any problem of
	Deephaven or etcd, and the result.

*WEBHOOK=*
	One URL to which *curl*(1) posts a JSON object, whose field *text* is a complete message. For a job, the other
	fields are those of *dhetcd show*; see *dhetcd-json*(5). Otherwise they are *host* and *event*, such as "test",
	"unit-failed", "member-stopped", "host-returned" or "findings". The last also has *appeared* and *gone*.

*NOTIFY_ON=*
	"all", the default, or "problems". The latter omits resolved findings, and successful jobs that were not
	scheduled, logged no warning and left nothing to do.

# UNITS

*dhetcd-notify@.service*
	Reports a job that has finished or become stuck. The instance is the job ID. To use your own notifier, install
	a unit with this name; there is a template in _/usr/share/dhetcd/notify_.

*dhetcd-failed@.service*
	Reports a backup, an addition or a doctor run that failed without creating a job.

*dhetcd-doctor.timer*, *dhetcd-doctor.service*
	Run the doctor every hour, and report the errors and warnings that have appeared or been resolved. While a job
	is running, all findings except a split are postponed. If the doctor cannot run, it reports _doctor-failed_.

*dhetcd-outbox.service*, *dhetcd-outbox.timer*
	Deliver the notifications in _/var/lib/dhetcd/outbox_, and retry every 5 minutes for 7 days. You do not need to
	enable them.

# METRICS

dhetcd writes three files to *TextfileDirectory=*. All metrics are gauges, and are omitted if their value is unknown.
Alerting rules are in _/usr/share/dhetcd/prometheus/dhetcd.rules.yml_.

_dhetcd-doctor.prom_, after each hourly check:

- *dhetcd_last_doctor_timestamp_seconds*, *dhetcd_last_doctor_success*
- *dhetcd_findings{severity}*, *dhetcd_notifications_undelivered*
- *dhetcd_members*, *dhetcd_voters*, *dhetcd_quorum*, *dhetcd_fault_tolerance*
- *dhetcd_working_voters*: those that respond and have a leader
- *dhetcd_database_size_bytes{member}*, *dhetcd_database_quota_bytes{member}*
- *dhetcd_certificate_expiry_timestamp_seconds{host,certificate}*

_dhetcd-backup.prom_, after each attempt at a backup:

- *dhetcd_last_backup_success*, *dhetcd_last_backup_attempt_timestamp_seconds*

_dhetcd.prom_, whenever the state of a job changes:

- *dhetcd_jobs{state}*
- *dhetcd_last_backup_timestamp_seconds*: the last successful *dhetcd backup* on this host, or 0
- *dhetcd_last_good_backup_timestamp_seconds*: the newest backup here that has neither failed verification nor lost half
  of the keys
- *dhetcd_last_verified_backup_timestamp_seconds*
- *dhetcd_last_job_id_info{job_id,kind,state}*, *dhetcd_last_job_success*
- *dhetcd_last_job_end_timestamp_seconds*, *dhetcd_last_job_duration_seconds*
- *dhetcd_last_job_steps{result}*, for the results _done_, _undone_ and _undo-failed_

# SEE ALSO

*dhetcd-backup*(1), *dhetcd-doctor*(1), *dhetcd-setup*(1), *dhetcd.conf*(5)
