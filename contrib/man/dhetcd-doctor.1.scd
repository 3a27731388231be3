dhetcd-doctor(1)

# NAME

dhetcd-doctor - find and fix problems in the etcd cluster

# SYNOPSIS

*dhetcd doctor* [_OPTION_...]

# DESCRIPTION

*dhetcd doctor* checks this host and all members, even while etcd is down. Each _finding_ has its evidence and, if a
command can fix it, that command and the host on which to run it. An _error_ means that something does not work. A _warning_
means that something is likely to stop working, or could not be checked. A _note_ is for information.

On a former member, the doctor does not check the cluster. It reports only a split, and what that host has left unfinished.

On a member without the etcd root client, it checks only the hosts, and names a member that can check etcd. If that member
has the doctor timer, the timer on this host reports nothing.

To run the doctor every hour, see *dhetcd-monitor*(8).

# OPTIONS

*--fix*
	Start a job that repairs *config-list*, *config-state*, *data-mount*, *data-owner* and *lock-left*, and
	*client-left-over* for a member that a job has removed. It also removes a *dead-learner* that has never started.
	No member is restarted, and a failure rolls the job back.

*--test-notification*
	As root, send a test notification instead of running the checks.

# THRESHOLDS

- *voter-behind*: no leader for 15 seconds, or more than 1000 log entries behind.
- *certificate-ends*: within 60 days.
- *database-full*: 90% of the quota.
- *database-fragmented*: half of the database, and at least 32 MiB, is unused.
- *room-low*: no room for seven WAL files of 64 MiB, and two more than now, and for the database to grow by a
  quarter or by 64 MiB.
- *room-in-run*: less than 16 MiB free in _/run_.
- *disk-slow*: a new node's median sync takes over 30 ms and three times that of the members. It is an error above
  _heartbeat-interval_.
- *backup-old*: 50 hours. *backup-unverified*: two nights.
- *version-inconsistent*: before etcd 3.4.42, 3.5.28 and 3.6.9. It is a warning before 3.4.22 and 3.5.6, where a crash
  or a new member can lose writes. A rare bug that only etcd 3.7 fixes (etcd#18667) is not reported.

*backup-unverified*, *backup-not-copied*, *single-job-host* and *notification-unset* are reported only if the backup
timer or the doctor timer is enabled.

# FINDINGS

Jobs use these IDs too, and have some checks that the doctor lacks.

; contrib/man/insert-findings.awk replaces the next line with the rows of src/inspect/checks/table.c.
; FINDINGS
# EXIT STATUS

The doctor exits with 0 if there are no findings or only notes, with 3 if there is an error or a warning, and with 1
if it could not run. If the job of *--fix* does not succeed, the status is that of the job.

# SEE ALSO

*dhetcd*(1), *dhetcd-json*(5), *dhetcd-history*(7), *dhetcd-monitor*(8)
