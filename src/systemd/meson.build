# SPDX-License-Identifier: LGPL-2.1-or-later
bus_args = ['-DHAVE_SD_BUS_MESSAGE_SENSITIVE=@0@'.format(
  cc.has_function('sd_bus_message_sensitive', dependencies : libsystemd).to_int())]

# systemd's units, the journal and polkit.
systemd_sources = files(
  'admin-timers.c',
  'host-state.c',
  'journal.c',
  'polkit.c',
  'scheduled-shutdown.c',
  'stopped-member.c',
  'system-bus.c',
  'system-versions.c',
  'textfile.c',
  'timer-state.c',
  'timer-trigger.c',
  'transient-unit.c',
  'unit-dependents.c',
  'unit-failure.c',
  'unit-io.c',
  'unit-leftovers.c',
  'unit-queue.c',
  'unit-run.c',
  'unit-state.c',
)
systemd_needs = [disk, protocol]
systemd = declare_dependency(
  link_with : static_library('systemd', systemd_sources, c_args : bus_args + path_args, dependencies : systemd_needs),
  dependencies : systemd_needs)
