# SPDX-License-Identifier: LGPL-2.1-or-later
# The arguments of a call, for both of its ends. May use basic.
host_requests = declare_dependency(
  link_with : static_library('host-requests', 'host-requests.c',
    include_directories : src_inc,
    dependencies : basic),
  dependencies : basic)

# Other hosts, by ssh and D-Bus. May use basic and bus.
remote = declare_dependency(
  link_with : static_library('remote',
    'host-call.c', 'host-client.c', 'host-connection.c', 'known-hosts.c', 'ssh-command.c',
    c_args : bus_args,
    include_directories : src_inc,
    dependencies : [bus, host_requests]),
  dependencies : [bus, host_requests])
