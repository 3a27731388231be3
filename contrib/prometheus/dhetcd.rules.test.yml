# SPDX-License-Identifier: LGPL-2.1-or-later
# promtool test rules dhetcd.rules.test.yml: all is well for ten minutes, and then the alert fires.
rule_files: [dhetcd.rules.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'dhetcd_working_voters', values: 2x9 1x90}
      - {series: 'dhetcd_quorum', values: 2x100}
    alert_rule_test:
      - {alertname: DhetcdQuorumLost, eval_time: 9m}
      - alertname: DhetcdQuorumLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "The etcd cluster has no quorum; see: dhetcd doctor"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_working_voters', values: 3x9 2x90}
      - {series: 'dhetcd_voters', values: 3x100}
    alert_rule_test:
      - {alertname: DhetcdMemberDown, eval_time: 9m}
      - alertname: DhetcdMemberDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "A member of the etcd cluster does not work; see: dhetcd doctor"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_fault_tolerance', values: 0x100}
      - {series: 'dhetcd_voters', values: 1x9 3x90}
    alert_rule_test:
      - {alertname: DhetcdNoFaultTolerance, eval_time: 9m}
      - alertname: DhetcdNoFaultTolerance
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "One more failure stops the etcd cluster; see: dhetcd cluster"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_database_size_bytes', values: 79x9 81x90}
      - {series: 'dhetcd_database_quota_bytes', values: 100x100}
    alert_rule_test:
      - {alertname: DhetcdDatabaseNearQuota, eval_time: 9m}
      - alertname: DhetcdDatabaseNearQuota
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "A database has more than 80 % of its quota; see: dhetcd plan defrag"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_certificate_expiry_timestamp_seconds', values: 2592600x100}
    alert_rule_test:
      - {alertname: DhetcdCertificateExpires, eval_time: 9m}
      - alertname: DhetcdCertificateExpires
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "A certificate expires within 30 days; see: dhetcd plan renew"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_findings{severity="error"}', values: 0x9 1x90}
    alert_rule_test:
      - {alertname: DhetcdErrorFound, eval_time: 9m}
      - alertname: DhetcdErrorFound
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "The doctor has found an error; see: dhetcd doctor"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_findings{severity="warning"}', values: 0x9 1x90}
    alert_rule_test:
      - {alertname: DhetcdWarningFound, eval_time: 9m}
      - alertname: DhetcdWarningFound
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The doctor has a warning; see: dhetcd doctor"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_last_doctor_success', values: 1x9 0x90}
    alert_rule_test:
      - {alertname: DhetcdDoctorFailed, eval_time: 9m}
      - alertname: DhetcdDoctorFailed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The doctor cannot examine the installation; see: dhetcd doctor"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_last_doctor_timestamp_seconds', values: -10200x100}
    alert_rule_test:
      - {alertname: DhetcdDoctorSilent, eval_time: 9m}
      - alertname: DhetcdDoctorSilent
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The doctor has not run for 3 hours; see: systemctl status dhetcd-doctor.timer"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_last_doctor_timestamp_seconds', values: 1x9 stale}
    alert_rule_test:
      - {alertname: DhetcdMetricsAbsent, eval_time: 9m}
      - alertname: DhetcdMetricsAbsent
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "No host has metrics of the doctor; see: systemctl status dhetcd-doctor.timer"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_last_backup_success', values: 1x9 0x90}
    alert_rule_test:
      - {alertname: DhetcdBackupFailed, eval_time: 9m}
      - alertname: DhetcdBackupFailed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The last backup has failed; see: journalctl -e -u dhetcd-backup"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_last_verified_backup_timestamp_seconds', values: -93000x100}
    alert_rule_test:
      - {alertname: DhetcdBackupOld, eval_time: 9m}
      - alertname: DhetcdBackupOld
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "No backup of the last 26 hours is verified; see: dhetcd backup --list"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_jobs{state="stuck"}', values: 0x9 1x90}
    alert_rule_test:
      - {alertname: DhetcdJobStuck, eval_time: 9m}
      - alertname: DhetcdJobStuck
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, state: stuck}
            exp_annotations: {summary: "A job is stuck; see: dhetcd list"}
  - interval: 1m
    input_series:
      - {series: 'dhetcd_notifications_undelivered', values: 0x9 2x90}
    alert_rule_test:
      - {alertname: DhetcdNotificationFailed, eval_time: 9m}
      - alertname: DhetcdNotificationFailed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "Notifications were not delivered; see: journalctl -e -t dhetcd-notify"}
