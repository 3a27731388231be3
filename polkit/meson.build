# SPDX-License-Identifier: LGPL-2.1-or-later
# Who may own the name, who may call what (D-Bus), and who may really do it (polkit).
datadir = prefix / get_option('datadir')

# A wrapped declaration is joined first, so that all its flags are seen.
allowed = []
foreach name : run_command('sed', '-nE', '-e', ':join', '-e', '/, +[\\]$/ { N; b join', '-e', '}',
    '-e', '/METHOD_LOCAL/d; s/^ +X[(]([A-Za-z]+),.*[)].*/\\1/p',
    files('../src/protocol/host-methods.h'), check : true).stdout().split()
  allowed += '    <allow send_destination="org.dhetcd1" send_interface="org.dhetcd1.Host" send_member="@0@"/>'.format(name)
endforeach
configure_file(input : 'org.dhetcd1.conf.in', output : 'org.dhetcd1.conf',
  configuration : { 'HOST_METHODS' : '\n'.join(allowed) }, install_dir : datadir / 'dbus-1/system.d')

install_data('org.dhetcd1.service', install_dir : datadir / 'dbus-1/system-services')
install_data('org.dhetcd1.policy', install_dir : datadir / 'polkit-1/actions')
install_data('60-dhetcd.rules', install_dir : datadir / 'polkit-1/rules.d')
install_data('60-dhetcd.pkla', install_dir : datadir / 'dhetcd')
