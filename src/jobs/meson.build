# SPDX-License-Identifier: LGPL-2.1-or-later
# Each kind of job: its steps, and the plan that lists them. May use everything but the programs.
jobs_needs = [remote, etcd, txn, disk, dependency('threads'), cc.find_library('rt')] # rt: timers, before glibc 2.34
jobs_lib = static_library('jobs',
  'forecast.c', 'hosts.c', 'lock.c', 'plan.c', 'probe.c', 'unlock.c', 'window.c', 'work-etcd.c', 'work-journal.c',
  'work-ops.c', 'work.c',
  'add/add-learner.c', 'add/backup.c', 'add/finish.c', 'add/generate-package.c', 'add/learner.c', 'add/plan-add.c',
  'add/promote.c', 'add/restart.c', 'add/start.c', 'add/sync.c', 'add/trust-new-ca.c', 'add/unpack-package.c',
  'add/verify.c',
  'backup/plan-backup.c',
  'cluster/alarm.c', 'cluster/cluster-status.c', 'cluster/cluster.c', 'cluster/data-check.c', 'cluster/quorum.c',
  'cluster/rolling-restart.c',
  'doctor/doctor-cluster.c', 'doctor/doctor-gather.c', 'doctor/doctor-host.c', 'doctor/doctor.c',
  'install/install-steps.c', 'install/plan-install.c', 'install/run-installer.c',
  'preflight/preflight-connect.c', 'preflight/preflight-etcd.c', 'preflight/preflight-host.c',
  'preflight/preflight-proxy.c', 'preflight/preflight-wait.c', 'preflight/preflight.c',
  'recover/lost-host.c', 'recover/returned-host.c', 'recover/revert.c', 'recover/takeover-follow.c',
  'recover/takeover.c', 'recover/undo-job.c',
  'remove/plan-remove.c', 'remove/plan-replace.c', 'remove/remove-member.c', 'remove/remove-probe.c',
  'repair/plan-repair.c', 'repair/repair-config.c', 'repair/repair-learner.c', 'repair/repair-lock.c',
  'repair/repair-owner.c', 'repair/repair-probe.c', 'repair/repair-verify.c',
  'rescue/plan-rescue.c', 'rescue/rescue-alone.c', 'rescue/rescue-config.c', 'rescue/rescue-data.c',
  'rescue/rescue-lock.c', 'rescue/rescue-probe.c', 'rescue/rescue-release.c', 'rescue/rescue-report.c',
  'rescue/rescue-snapshot.c', 'rescue/rescue-start.c', 'rescue/rescue-stop.c', 'rescue/rescue-verify.c',
  include_directories : src_inc,
  c_args : ['-DDHETCD_BIN_DIR="@0@"'.format(get_option('prefix') / get_option('bindir'))],
  dependencies : jobs_needs)
jobs = declare_dependency(link_with : jobs_lib, dependencies : jobs_needs)
