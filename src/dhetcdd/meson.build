# SPDX-License-Identifier: LGPL-2.1-or-later
# May use basic, bus, host, and of txn the snapshots and the log.
executable('dhetcdd',
  'dhetcdd.c', 'job-queue.c', 'job-steps.c', 'job-view.c', 'job.c', 'metrics.c', 'other-jobs.c',
  'host/host-deliver.c', 'host/host-history.c', 'host/host-interface.c', 'host/host-lock.c', 'host/host-operation.c',
  'host/host-process.c', 'host/host-prune.c',
  'manager/manager-bus.c', 'manager/manager-gather.c', 'manager/manager-job.c', 'manager/manager-probe.c',
  'manager/manager-request.c', 'manager/manager-rescue.c', 'manager/manager-run.c', 'manager/manager-save.c',
  'manager/manager-schedule.c', 'manager/manager-takeover.c', 'manager/manager-unit.c', 'manager/manager.c',
  'v0/v0-bus.c', 'v0/v0-records.c',
  c_args : bus_args + ['-DDHETCD_LIBEXEC_DIR="@0@"'.format(libexec)],
  include_directories : src_inc,
  dependencies : [basic, remote, disk, host_request, txn],
  install : true,
  install_dir : libexec)
