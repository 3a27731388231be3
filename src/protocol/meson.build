# SPDX-License-Identifier: LGPL-2.1-or-later
# What programs tell each other, and what they store.
protocol_sources = files(
  'backup-catalog.c',
  'cluster-status.c',
  'deephaven-facts.c',
  'disk-speed.c',
  'finding.c',
  'forecast.c',
  'history-change.c',
  'history-entry.c',
  'host-answers.c',
  'host-facts.c',
  'host-requests.c',
  'job-kind.c',
  'job-notes.c',
  'job-options.c',
  'job-record.c',
  'job-view.c',
  'membership-record.c',
  'method-files.c',
  'probe.c',
  'proof.c',
  'roster.c',
  'schedule.c',
  'setup.c',
  'survey.c',
  'tls-facts.c',
  'trial.c',
)
protocol_needs = [basic]
protocol = declare_dependency(
  link_with : static_library('protocol', protocol_sources, dependencies : protocol_needs),
  dependencies : protocol_needs)
