# SPDX-License-Identifier: LGPL-2.1-or-later
# What the vendor's files say, and edits of them. May use basic.
deephaven = declare_dependency(
  link_with : static_library('deephaven',
    'authorities.c', 'downgrade.c', 'installation-host.c', 'installer-answer.c', 'installer-output.c', 'installer.c',
    'login-environment.c', 'monit-output.c', 'package-archive.c',
    'package-check.c', 'package-config.c', 'package-listing.c', 'package-nodes.c', 'package-passwords.c',
    'package.c', 'port-test.c',
    'secrets.c', 'unpacked.c', 'vendor-scripts.c',
    'clients/endpoints.c', 'clients/membership.c', 'clients/package-update.c',
    'tls/client-dates.c', 'tls/client-trust.c', 'tls/losses.c',
    'tls/member-tls.c', 'tls/package-ca.c', 'tls/package-tls.c', 'tls/planted.c', 'tls/trust.c',
    'cnf/cluster-cnf-edit.c', 'cnf/cluster-cnf.c', 'cnf/cnf-approval.c', 'cnf/cnf-changes.c',
    'cnf/cnf-nodes.c', 'cnf/cnf-undo.c',
    'yaml/config-settings.c',
    'yaml/config-yaml-document.c', 'yaml/config-yaml-edit.c', 'yaml/config-yaml-scalar.c', 'yaml/config-yaml.c',
    include_directories : src_inc,
    c_args : path_args,
    dependencies : [protocol, libyaml, libarchive, libcrypto, zlib]),
  dependencies : [protocol, libarchive])
install_data('print-environment', install_dir : libexec, install_mode : 'rwxr-xr-x')
