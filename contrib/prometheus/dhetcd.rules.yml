# SPDX-License-Identifier: LGPL-2.1-or-later
# Alerts on the metrics of dhetcd-monitor(8). With several clusters, group each max() by the label that tells them apart.
groups:
  - name: dhetcd
    rules:
      - alert: DhetcdQuorumLost
        expr: dhetcd_working_voters < dhetcd_quorum
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "The etcd cluster has no quorum; see: dhetcd doctor"}
      - alert: DhetcdMemberDown
        expr: dhetcd_working_voters < dhetcd_voters
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "A member of the etcd cluster does not work; see: dhetcd doctor"}
      - alert: DhetcdNoFaultTolerance
        expr: dhetcd_fault_tolerance == 0 and dhetcd_voters > 1
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "One more failure stops the etcd cluster; see: dhetcd cluster"}
      - alert: DhetcdDatabaseNearQuota
        expr: dhetcd_database_size_bytes / dhetcd_database_quota_bytes > 0.8
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "A database has more than 80 % of its quota; see: dhetcd plan defrag"}
      - alert: DhetcdCertificateExpires
        expr: dhetcd_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "A certificate expires within 30 days; see: dhetcd plan renew"}
      - alert: DhetcdErrorFound
        expr: dhetcd_findings{severity="error"} > 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "The doctor has found an error; see: dhetcd doctor"}
      - alert: DhetcdWarningFound
        expr: dhetcd_findings{severity="warning"} > 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "The doctor has a warning; see: dhetcd doctor"}
      - alert: DhetcdDoctorFailed
        expr: dhetcd_last_doctor_success == 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "The doctor cannot examine the installation; see: dhetcd doctor"}
      - alert: DhetcdDoctorSilent
        expr: time() - max(dhetcd_last_doctor_timestamp_seconds) > 3 * 3600
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "The doctor has not run for 3 hours; see: systemctl status dhetcd-doctor.timer"}
      - alert: DhetcdMetricsAbsent
        expr: absent(dhetcd_last_doctor_timestamp_seconds)
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "No host has metrics of the doctor; see: systemctl status dhetcd-doctor.timer"}
      - alert: DhetcdBackupFailed
        expr: dhetcd_last_backup_success == 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "The last backup has failed; see: journalctl -e -u dhetcd-backup"}
      - alert: DhetcdBackupOld
        expr: time() - (max(dhetcd_last_verified_backup_timestamp_seconds) or vector(0)) > 26 * 3600
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "No backup of the last 26 hours is verified; see: dhetcd backup --list"}
      - alert: DhetcdJobStuck
        expr: dhetcd_jobs{state="stuck"} > 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "A job is stuck; see: dhetcd list"}
      - alert: DhetcdNotificationFailed
        expr: dhetcd_notifications_undelivered > 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "Notifications were not delivered; see: journalctl -e -t dhetcd-notify"}
