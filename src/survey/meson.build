# SPDX-License-Identifier: LGPL-2.1-or-later
# dhetcd-survey: tries what a host can reach, each part as the account whose files it needs. May use basic, deephaven and
# etcd; no bus.
survey_needs = [etcd, deephaven, dependency('threads')]
survey = declare_dependency(
  link_with : static_library('survey',
    'client-folder.c', 'survey-clients.c', 'survey-files.c', 'survey-peers.c', 'survey-proxy.c', 'task.c',
    'login-turn.c', 'private-network.c', 'trial-etcd.c', 'trial-root.c',
    include_directories : src_inc,
    dependencies : survey_needs),
  dependencies : survey_needs)
executable('dhetcd-survey', 'dhetcd-survey.c',
  include_directories : src_inc,
  dependencies : [survey, protocol],
  install : true,
  install_dir : libexec)
