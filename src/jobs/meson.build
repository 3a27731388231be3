# SPDX-License-Identifier: LGPL-2.1-or-later
# Each kind of job: its steps, and the plan that lists them. May use everything but the programs.
jobs_needs = [remote, etcd, txn, disk, dependency('threads'), cc.find_library('rt')] # rt: timers, before glibc 2.34
jobs_lib = static_library('jobs',
  'alarm.c', 'away.c', 'cluster.c', 'cluster-status.c', 'returned-host.c', 'work-etcd.c', 'add/preflight-etcd.c', 'forecast.c', 'look.c', 'plan.c', 'quorum.c', 'revert.c', 'scripts.c',
  'takeover-follow.c', 'takeover.c', 'undo-job.c', 'unlock.c', 'window.c', 'work-ops.c', 'work-tell.c', 'work.c',
  'add/add-learner.c', 'add/backup.c', 'add/data-check.c', 'add/finish.c', 'add/generate-package.c', 'add/learner.c', 'add/lock.c',
  'add/plan-add.c', 'add/preflight-connect.c', 'add/preflight-host.c', 'add/preflight-proxy.c',
  'add/preflight-wait.c', 'add/preflight.c', 'add/promote.c', 'add/restart.c', 'add/start.c', 'add/sync.c',
  'add/trust-new-ca.c', 'add/unpack-package.c', 'add/verify.c',
  'backup/plan-backup.c', 'install/install-steps.c', 'install/plan-install.c', 'install/run-installer.c',
  'remove/plan-remove.c', 'remove/plan-replace.c', 'remove/remove-look.c', 'remove/remove-member.c',
  'repair/doctor-cluster.c', 'repair/doctor-gather.c', 'repair/doctor-host.c', 'repair/doctor.c',
  'repair/plan-repair.c', 'repair/repair-config.c', 'repair/repair-learner.c', 'repair/repair-lock.c',
  'repair/repair-look.c', 'repair/repair-owner.c', 'repair/repair-verify.c',
  'rescue/plan-rescue.c', 'rescue/rescue-alone.c', 'rescue/rescue-config.c', 'rescue/rescue-data.c',
  'rescue/rescue-lock.c', 'rescue/rescue-look.c', 'rescue/rescue-release.c', 'rescue/rescue-snapshot.c',
  'rescue/rescue-start.c', 'rescue/rescue-stop.c', 'rescue/rescue-tell.c', 'rescue/rescue-verify.c',
  include_directories : src_inc,
  c_args : ['-DDHETCD_BIN_DIR="@0@"'.format(get_option('prefix') / get_option('bindir'))],
  dependencies : jobs_needs)
jobs = declare_dependency(link_with : jobs_lib, dependencies : jobs_needs)
