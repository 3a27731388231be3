# SPDX-License-Identifier: LGPL-2.1-or-later
# The real worker, connected to a model of the hosts and etcd. See README.md.
simulation_args = []
foreach name : ['clock_gettime', 'time', 'poll', '__poll_chk', 'sleep', 'fsync', 'flock', 'sd_bus_open_system',
    'sd_bus_message_new_method_call', 'sd_journal_sendv', 'sd_journal_sendv_with_location', 'PEM_read_bio_X509_AUX',
    'main']
  simulation_args += '-Wl,--wrap=' + name
endforeach

# The time functions have other names on 32-bit systems.
python = find_program('python3', required : false)
if not get_option('tests').disabled() and python.found() and cc.sizeof('long') == 8
  # The linker takes a file from a static library only if it defines a missing symbol. The files in worker/ therefore
  # replace the files of the same name in src.
  simulated_worker = executable('simulated-worker',
    'worker/grpc-transport.c', 'worker/host-connection.c', 'worker/program.c', 'worker/threads.c',
    'worker/certificate-cache.c', 'worker/daemon.c', 'worker/model.c', 'worker/system.c',
    objects : dhetcd_worker.extract_all_objects(recursive : false),
    link_with : static_library('simulated-daemon', '../../src/dhetcdd/job.c', '../../src/dhetcdd/job-repetition.c',
      dependencies : [traits, may_act, txn]),
    link_args : simulation_args,
    dependencies : kinds)

  test('simulation', python, args : [files('run'), '--worker', simulated_worker, '--quick', '--jobs=1'],
    suite : 'simulation', timeout : 300)
endif
