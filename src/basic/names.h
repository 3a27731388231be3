/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Every name on the bus, and every path both ends agree on. */

#define DHETCD_SERVICE "org.dhetcd1"
#define DHETCD_PATH "/org/dhetcd1"
#define DHETCD_MANAGER "org.dhetcd1.Manager"
#define DHETCD_HOST "org.dhetcd1.Host"

#define SYSTEMD_SERVICE "org.freedesktop.systemd1"
#define SYSTEMD_PATH "/org/freedesktop/systemd1"
#define SYSTEMD_MANAGER "org.freedesktop.systemd1.Manager"

#define DBUS_ERROR_TIMED_OUT "org.freedesktop.DBus.Error.TimedOut" /* a service did not start */
#define DHETCD_ERROR_BUSY "org.dhetcd1.Error.Busy" /* a host is locked or the queue is busy; names the coordinator */
#define DHETCD_ERROR_NO_SUCH_JOB "org.dhetcd1.Error.NoSuchJob"
/* Another host works on the job now, or has ended it. */
#define DHETCD_ERROR_TAKEN_OVER "org.dhetcd1.Error.TakenOver"
#define DHETCD_ERROR_REFUSED "org.dhetcd1.Error.Refused" /* bad input or precondition; nothing was changed */
#define DHETCD_ERROR_FAILED "org.dhetcd1.Error.Failed"   /* the text says cause and next command */

#define DHETCD_STATE_DIR "/var/lib/dhetcd"
#define DHETCD_JOBS_DIR DHETCD_STATE_DIR "/jobs" /* on the job's host: jobs/JOB/… */
#define JOB_LOST_HOSTS_FILE "lost-hosts.json"    /* jobs/JOB/…, of 1.1.0: hosts that it went on without */
#define DHETCD_CHANGES_FILE "changes.json"       /* in it: what the job has changed of hosts' files */
#define DHETCD_HOST_DIR DHETCD_STATE_DIR "/host" /* on every host: host/lock.json, host/JOB/… */

/* A job's worker; and a vendor script's, on the host concerned: the job, the step, the script. */
#define DHETCD_JOB_UNIT "dhetcd-job-%s.service"
#define DHETCD_EXEC_UNIT "dhetcd-exec-%s-%s-%s.service"

#define DH_ETCD_UNIT "dh-etcd.service"
#define DH_ETCD_PARENT "/etc/etcd"
#define DH_ETCD_DIR "/etc/etcd/dh"
#define DH_ETCD_LATEST DH_ETCD_DIR "/latest"
#define DH_ETCD_CONFIG DH_ETCD_LATEST "/config.yaml"
#define DH_ETCD_DATA_ROOT "/var/lib/etcd"
#define DH_ETCD_DATA_PARENT "/var/lib/etcd/dh"
#define DH_CONFIG_DIR "/etc/sysconfig/deephaven"
#define DH_CONFIG_BACKUPS DH_CONFIG_DIR "/backups"
#define DH_SYSCONFIG_DIR "/etc/sysconfig/deephaven/etcd"
#define DH_CLIENT_DIR DH_SYSCONFIG_DIR "/client"
#define DH_ROOT_CLIENT_DIR DH_CLIENT_DIR "/root"
#define DH_PACKAGE DH_SYSCONFIG_DIR "/dh_etcd_config.tgz"
#define DH_LATEST "/usr/illumon/latest"
#define DH_BIN_DIR "/usr/illumon/latest/bin"
#define DH_LIB_DIR "/usr/illumon/latest/lib"
#define DH_INSTALL_DIR "/usr/illumon/latest/install"
#define DH_USERS_FILE DH_BIN_DIR "/dh_users"
#define DH_MONIT DH_BIN_DIR "/dh_monit"
#define DH_ETCDCTL "/usr/illumon/latest/bin/etcdctl.sh"
#define DH_CONFIG_GENERATOR DH_INSTALL_DIR "/etcd/config_generator.sh"
#define DH_CONFIG_PACKAGER DH_INSTALL_DIR "/config_packager.sh"
#define DH_ENABLE_SYSTEMD DH_INSTALL_DIR "/etcd/enable_dh_etcd_systemd.sh"

#define DH_ETCD_CLIENT_PORT 2379
#define DH_ETCD_PEER_PORT 2380
#define SCRATCH_CLIENT_PORTS 12379, 22379, 32379 /* for a rehearsal, where no client looks for etcd */
