# SPDX-License-Identifier: LGPL-2.1-or-later
# What jobs change on a host, where it is, and whose. May use basic, protocol and deephaven.
wal_pb = custom_target('wal-pb', input : 'wal.proto', output : ['wal.pb-c.c', 'wal.pb-c.h'], command : protoc)
wal_pb_lib = static_library('wal-pb', wal_pb, c_args : '-w', dependencies : protobuf_c)

disk = declare_dependency(
  link_with : static_library('disk',
    'add-timer.c', 'data-directory.c', 'data-fill.c', 'data-owner.c', 'data-path.c', 'data-place.c', 'lock-file.c',
    'login-keys.c', 'own-address.c', 'restore-program.c', 'roots.c', 'set-aside.c', 'wal-head.c',
    'calendar.c', 'data-syncs.c', 'installer-run.c', 'notify-conf.c', 'schedule-dates.c',
    'database-index.c', 'fstab.c', 'revocation.c', 'sshd.c', 'timer-stamp.c',
    'backup/backup-file.c', 'backup/backup-store.c', 'backup/data-swap.c',
    'backup/backup-import.c', 'backup/night-turn.c', 'backup/retention.c', 'backup/scratch-file.c', 'outbox.c',
    'history/compare.c', 'history/history.c', 'history/next-entry.c', wal_pb[1],
    include_directories : src_inc,
    link_with : wal_pb_lib,
    dependencies : [deephaven, protocol, protobuf_c, zlib]),
  dependencies : [deephaven, protocol, zlib])
