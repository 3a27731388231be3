# SPDX-License-Identifier: LGPL-2.1-or-later
# The kinds of job. The folder NAME defines kind_NAME in traits.c, and plan_NAME.
kind_names = [
  'add',
  'rescue',
  'repair',
  'install',
  'grow',
  'remove',
  'replace',
  'replace-install',
  'rehearse',
  'defrag',
  'renew',
  'restore',
  'abandon',
  'prune-data',
  'verify-backup',
  'backup',
]

kind_traits = []
kind_sources = []
kind_list = []
foreach name : kind_names
  subdir(name)
  kind_list += 'X(@0@)'.format(name.underscorify())
endforeach
configure_file(output : 'kind-list.h',
  configuration : {'KIND_LIST' : ' '.join(kind_list), 'JOB_KINDS_COUNT' : kind_names.length()})

traits = declare_dependency(
  link_with : static_library('traits', 'kinds.c', kind_traits, dependencies : protocol),
  dependencies : protocol)

kinds_needs = [traits, hooks]
kinds = declare_dependency(
  link_with : static_library('kinds', 'plans.c', kind_sources, c_args : path_args, dependencies : kinds_needs),
  dependencies : kinds_needs)
