# SPDX-License-Identifier: LGPL-2.1-or-later
# Connections to hosts, by ssh and D-Bus.
remote_sources = files(
  'history-calls.c',
  'host-call.c',
  'host-client.c',
  'host-connection.c',
  'host-transfer.c',
  'known-hosts.c',
  'manager-call.c',
  'reconnect.c',
  'ssh-command.c',
  'ssh-failure.c',
)
remote_needs = [systemd, protocol]
remote = declare_dependency(
  link_with : static_library('remote', remote_sources, c_args : bus_args, dependencies : remote_needs),
  dependencies : remote_needs)
