# SPDX-License-Identifier: LGPL-2.1-or-later
# May use basic.
bus_args = []
if cc.has_function('sd_bus_message_sensitive', dependencies : libsystemd)
  bus_args += '-DHAVE_SD_BUS_MESSAGE_SENSITIVE=1'
else
  bus_args += '-DHAVE_SD_BUS_MESSAGE_SENSITIVE=0'
endif
bus_lib = static_library('bus',
  'host-facts.c', 'host-state.c', 'journal.c', 'polkit.c', 'unit-properties.c', 'unit-run.c', 'unit-state.c',
  'units/unit-failure.c', 'units/unit-io.c',
  c_args : bus_args,
  include_directories : src_inc,
  dependencies : basic)
bus = declare_dependency(link_with : bus_lib, dependencies : basic)
