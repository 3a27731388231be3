dhetcd-monitor(8)

# NAME

dhetcd-monitor, dhetcd-doctor.timer, notify.conf - dhetcd notifications and metrics

# SYNOPSIS

_/etc/dhetcd/notify.conf_

# DESCRIPTION

dhetcd can notify you by mail or through a webhook when a job finishes, when one of its units fails, and when
the hourly doctor finds a new problem. It also writes metrics for the Prometheus node exporter. Each host
sends its own notifications.

Notifications include the last output lines of a failed Deephaven script, which may contain secrets. Choose
the recipients accordingly.

# RECIPIENTS

Recipients are set in _/etc/dhetcd/notify.conf_, which has the format of a systemd *EnvironmentFile=*. If a
setting is repeated, only the last line takes effect. Make the file readable only by root if the webhook URL
contains a secret.

*MAIL_TO=*
	The mail addresses to pass to *sendmail*(8), separated by commas or spaces. A display name before an
	address in angle brackets is ignored.

	The mail for a job contains the output of *dhetcd show --brief* and *dhetcd cluster*, and the warnings
	of a successful job. The subject gives the host and the result. If Deephaven or etcd has a problem,
	the most serious one comes before the result, and is never truncated.

*WEBHOOK=*
	One URL to which *curl*(1) posts a JSON object. The field *text* always contains a human-readable
	message that starts with the host name, and makes sense without the other fields.

	For a job, the object is that of *dhetcd show*; see *dhetcd-json*(5). Only *text* differs: it also
	contains the job's headline and its nodes.

	Other notifications have the fields *host* and *event*. Events include "test", "unit-failed",
	"member-stopped", "host-returned" and "findings". A "findings" event also has the arrays *appeared*
	and *gone*.

*NOTIFY_ON=*
	Either "all", which is the default, or "problems". With "problems", resolved findings are not
	reported. Neither are successful jobs, unless they were scheduled, logged a warning, or left a task to
	do. Any other value is treated as "all", and makes the test notification fail.

# UNITS

*dhetcd-notify@.service*
	Sends the notification when a job on this host finishes or becomes stuck. Failed retries of a stuck
	job are not reported again. The instance name is the job ID. To use your own notifier, install a unit
	with this name in _/etc/systemd/system_. There is a template in _/usr/share/dhetcd/notify_.

*dhetcd-failed@.service*
	Sends a notification if the unit for a backup, an addition or the doctor fails without creating a job.
	Typical causes are an invalid _dhetcd.conf_ or a full disk. The notification contains the cause and any
	hints. It is also sent if you stop a unit whose job continues, and then starts with "Job _ID_ continues".

*dhetcd-schedules.service*
	Detects scheduled runs that did not start. You do not need to enable it. See SCHEDULES in
	*dhetcd-add@.service*(8).

*dhetcd-doctor.timer*
	Starts *dhetcd-doctor.service* every hour. *dhetcd setup --nights* enables it on all hosts.

*dhetcd-doctor.service*
	Runs *dhetcd-doctor*(1), and sends one notification with the errors and warnings that have appeared or
	been resolved since the previous one. The findings of an unreachable host do not count as resolved.
	While a job is running, all findings except a split are postponed to the next run. If the doctor
	cannot run, this is reported as _doctor-failed_.

*dhetcd-outbox.service*
	Delivers queued notifications. A notification stays in _/var/lib/dhetcd/outbox_ until sendmail accepts
	it or the webhook returns a 2xx status. If the disk is full, _/run/dhetcd/outbox_ is used instead.
	Mail and webhook are delivered independently. The doctor reports a failed delivery as
	_notification-failed_, but cannot detect a bounced mail.

*dhetcd-outbox.timer*
	Retries failed deliveries every 5 minutes for 7 days, ignoring any Retry-After header. You do not need
	to enable it.

The two units that run sendmail are not sandboxed, and leave its child processes running.

# METRICS

dhetcd writes three files to the directory set by *TextfileDirectory=* in *dhetcd.conf*(5). All metrics are
gauges, and a metric is omitted if its value is unknown. Alerting rules are provided in
_/usr/share/dhetcd/prometheus/dhetcd.rules.yml_.

## dhetcd-doctor.prom

This file is written by each run of *dhetcd-doctor.service*.

*dhetcd_last_doctor_timestamp_seconds*
	When the doctor last ran.

*dhetcd_last_doctor_success*
	1 if the doctor was able to examine the installation, otherwise 0.

*dhetcd_findings{severity}*
	The number of errors, warnings and notes.

*dhetcd_notifications_undelivered*
	The number of undelivered notifications on this host.

*dhetcd_members*
	The number of members, including learners.

*dhetcd_voters*
	The number of voting members.

*dhetcd_working_voters*
	The number of voters that respond and have a leader.

*dhetcd_quorum*
	The number of voters needed for a quorum.

*dhetcd_fault_tolerance*
	How many more voters can fail without losing the quorum.

*dhetcd_database_size_bytes{member}*
	The database size of a member.

*dhetcd_database_quota_bytes{member}*
	The database size at which the member starts rejecting writes.

*dhetcd_certificate_expiry_timestamp_seconds{host,certificate}*
	The expiry time of each certificate that the doctor checks.

## dhetcd-backup.prom

This file is written after each backup attempt on this host, even if no job was created.

*dhetcd_last_backup_success*
	1 if the last attempt succeeded, otherwise 0.

*dhetcd_last_backup_attempt_timestamp_seconds*
	When the last attempt finished.

## dhetcd.prom

This file is written whenever the state of a job changes.

*dhetcd_jobs{state}*
	The number of jobs on this host in each state.

*dhetcd_last_backup_timestamp_seconds*
	When the last successful *dhetcd backup* on this host finished, or 0 if there has been none.

*dhetcd_last_good_backup_timestamp_seconds*
	The time of the newest backup on this host that has not failed verification, whichever job made it.
	Data replaced by a restore does not count, and neither does a nightly backup that has lost half of the
	keys.

*dhetcd_last_verified_backup_timestamp_seconds*
	The time of the newest backup on this host that has passed verification. Data replaced by a restore
	does not count.

*dhetcd_last_job_id_info{job_id,kind,state}*
	The labels identify the job that finished last.

*dhetcd_last_job_success*
	1 if the last job succeeded, otherwise 0.

*dhetcd_last_job_end_timestamp_seconds*
	When the last job finished.

*dhetcd_last_job_duration_seconds*
	The time from the request of the last job until it finished.

*dhetcd_last_job_steps{result}*
	How many steps of the last job were completed (_done_), were rolled back (_undone_), or could not be
	rolled back (_undo-failed_).

# EXAMPLES

This _notify.conf_ reports problems by mail and to a webhook:

```
MAIL_TO=ops@example.com
WEBHOOK=https://alerts.example.com/dhetcd
NOTIFY_ON=problems
```

As root, send a test notification. This also reports any lines in the file that have no effect:

```
dhetcd doctor --test-notification
```

Run the doctor every hour on this host:

```
systemctl enable --now dhetcd-doctor.timer
```

# SEE ALSO

*dhetcd-backup*(1), *dhetcd-doctor*(1), *dhetcd-setup*(1), *dhetcdd*(8)
