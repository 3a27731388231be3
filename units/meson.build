# SPDX-License-Identifier: LGPL-2.1-or-later
unit_conf = configuration_data({
  'BINDIR' : prefix / get_option('bindir'),
  'LIBEXECDIR' : libexec,
  'SHARE' : prefix / get_option('datadir'),
})

# The front doors of an operator.
configure_file(input : 'dhetcd-recover.service.in', output : 'dhetcd-recover.service', configuration : unit_conf,
  install_dir : units_dir)

# Each asks for a job and stays with it. The job of the second one has the options, and all nodes, of the schedule.
adding = 'man:dhetcd-add@.service(8) man:dhetcd(1)'
foreach unit, what : {
  'dhetcd-add@.service' : ['Add %I to the etcd cluster', 'add -- %I', adding],
  'dhetcd-scheduled@.service' : ['Add %I to the etcd cluster, as scheduled', 'add --scheduled -- %I', adding],
  'dhetcd-backup.service' : ['Save, verify and copy a backup of etcd\'s data', 'backup --nightly', 'man:dhetcd-backup(1)'],
}
  configure_file(input : 'dhetcd-add@.service.in', output : unit, install_dir : units_dir,
    configuration : configuration_data({
      'BINDIR' : prefix / get_option('bindir'),
      'DESCRIPTION' : what[0],
      'COMMAND' : what[1],
      'DOCUMENTATION' : what[2],
    }))
endforeach
install_data('scheduled.conf', install_dir : units_dir / 'dhetcd-scheduled@.service.d')
install_data('dhetcd-add@.timer', 'dhetcd-backup.timer', install_dir : units_dir)

# Findings and failures become notifications and metrics.
foreach unit, what : {
  'dhetcd-doctor.service' : ['Run dhetcd\'s doctor, and report what has changed', 'doctor', 'dhetcd-failed@%n.service'],
  'dhetcd-schedules.service' : ['Catch up on or report missed dhetcd schedules', 'schedules', ''],
  'dhetcd-failed@.service' : ['Report the failure of %i', 'failed %i', ''],
}
  configure_file(input : 'dhetcd-doctor.service.in', output : unit, install_dir : units_dir,
    configuration : { 'LIBEXECDIR' : libexec, 'DESCRIPTION' : what[0], 'COMMAND' : what[1], 'ON_FAILURE' : what[2] })
endforeach
install_data('schedules.conf', install_dir : units_dir / 'dhetcd-schedules.service.d')
foreach unit : ['dhetcd-notify@.service', 'dhetcd-outbox.service']
  configure_file(input : unit + '.in', output : unit, configuration : unit_conf, install_dir : units_dir)
  install_data('sendmail.conf', install_dir : units_dir / unit + '.d')
endforeach
install_data('dhetcd-doctor.timer', 'dhetcd-outbox.timer', install_dir : units_dir)
foreach unit : ['dhetcd-backup.service', 'dhetcd-doctor.service']
  install_data('waiting.conf', install_dir : units_dir / unit + '.d')
endforeach

# The daemon on every host, started by the bus, and the slice of all of it.
configure_file(input : 'dhetcdd.service.in', output : 'dhetcdd.service', configuration : unit_conf, install_dir : units_dir)
install_data('dhetcd.slice', install_dir : units_dir)

# What a crash left is put right at boot, and tried again by a timer. The packages enable them, as the preset says.
install_data('dhetcd-recover.timer', install_dir : units_dir)
install_data('80-dhetcd.preset', install_dir : prefix / 'lib/systemd/system-preset')

# The exchange of the cluster's history.
configure_file(input : 'dhetcd-history.service.in', output : 'dhetcd-history.service', configuration : unit_conf,
  install_dir : units_dir)
install_data('10-sandbox.conf', 'worker.conf', install_dir : units_dir / 'dhetcd-history.service.d')

foreach unit : ['dhetcd-.service', 'dhetcdd.service']
  install_data('journal.conf', install_dir : units_dir / unit + '.d')
endforeach

# Of the transient units, by the beginning of their names.
foreach prefix_of_name, files : {
  'job' : ['10-sandbox.conf', 'worker.conf'],
  'probe' : ['10-sandbox.conf', 'worker.conf'],
  'proof' : ['10-sandbox.conf', 'proof.conf'],
  'host' : ['10-sandbox.conf', 'host.conf'],
  'metrics' : ['10-sandbox.conf', 'host.conf'],
  'users' : ['10-sandbox.conf', 'stranger.conf'],
  'users-private' : ['unreadable.conf'], # its name sorts after those of 'users', which count too
  'connect' : ['10-sandbox.conf', 'stranger.conf'],
  'survey' : ['10-sandbox.conf', 'survey.conf'],
  'trial' : ['10-sandbox.conf', 'trial.conf'],
  'etcd' : ['10-sandbox.conf', 'etcd-user.conf'],
  'close' : ['10-sandbox.conf', 'close.conf'],
  'exec' : ['vendor.conf'],
}
  install_data(files, install_dir : units_dir / 'dhetcd-@0@-.service.d'.format(prefix_of_name))
endforeach

# A package is for the systemd that it is built with.
meson.add_install_script('fit-to-systemd', libsystemd.version(), prefix / units_dir)
