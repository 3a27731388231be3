dhetcd-site(7)

# NAME

dhetcd-site - how jobs treat your scripts, etcd members and clients

# THE DEEPHAVEN SCRIPTS

The _generator_, _config_generator.sh_, creates the _configuration package_, _dh_etcd_config.tgz_. The _packager_,
_config_packager.sh_, unpacks it. Both run on copies of _/etc/etcd/dh_ and _/etc/sysconfig/deephaven/etcd_. The job
checks the result, and then replaces each changed file, so that a member can restart safely at any time.

The scripts run in a sandbox, in which all other files are read-only, except for these:

- _/etc/etcd_. A rollback restores it.
- _/etc/sysconfig/deephaven/backups_. A script finds it empty, and what it saves there is discarded, because the job has
  its own snapshots. To keep those files, list the directory in *WritePaths=*.
- _/var/log/deephaven_, the sudo logs, _/run/lock_ and a private _/tmp_.
- For _enable_dh_etcd_systemd.sh_, the real unit files and _/etc/etcd/dh_.

Any other write needs *WritePaths=*; see *dhetcd.conf*(5). Scripts get the variables DH\_\*\_USER and DH\_\*\_GROUP
from _dh_users_.

The output of the scripts and the installer goes to the journal. dhetcd masks these secrets in it:

- the passwords in the client directories and the package of that host
- private keys in PEM format
- the answers that *Answer=* takes from files
- other answers, the variables of *Environment=* and the settings and comments in _cluster.cnf_, if a name such as
  DH_LDAP_BINDPW or -Dx.password= suggests a secret; this includes a default, as in ${NAME:-secret}
- webhooks, the login or signature in a URL, and the password in *-u* _USER_:_PASSWORD_

Masking does not recognize an encoded password, or without its name a new one or one of up to three characters. It
does not cover a script's own log files.

## The trial of the scripts

A job tries the generator and the packager before a first installer run, so that a script that cannot work is found
before Deephaven stops. *dhetcd schedule* tries them too, unless it has *--no-check* or *--rehearse*. *dhetcd plan* and
*dhetcd doctor* run no script. The trial is skipped when an interrupted job is repeated, and when a stopped Deephaven is
waiting for the installer.

Both scripts run on one member, and everything that they write is discarded, except for the sudo logs. The generator runs
as it does in a job, so its failure refuses the job or the schedule. The packager is meant for a new node, so it runs
without systemd, monit or a network. Its failure refuses only if its last error is a forbidden write, an unanswered
question, or a missing command or variable. Any other failure is a warning, and so is every failure if the installer may
install another version of Deephaven.

The trial does not run _enable_dh_etcd_systemd.sh_, and cannot see the scripts and settings of the new nodes. To test
those, install etcd there and run *dhetcd rehearse*.

# THE DH-ETCD UNIT

The _etcd user_ is the *User=* of _dh-etcd.service_. If the unit does not exist yet or runs as root, it is the owner of
_config.yaml_, or the user "etcd" if that owner is root or DH_ADMIN_USER.

The unit may have any *Type=*. Except with *Type=notify*, dhetcd connects to the client port to see when etcd is ready,
which etcd may log as a rejected connection. A job that may restart a member is refused if the unit refuses manual
starts or stops, or if its *KillMode=* would leave etcd running.

## The installed etcd

Such a job is also refused if the restart would switch to another minor version of etcd, because that cannot be rolled
back. dhetcd takes the binary from *ExecStart=*, or else tries _/usr/local/bin/etcd_ and _/usr/bin/etcd_. If the version
remains unknown, the job warns, and no new node counts as ready. If monit may supervise etcd, a job with the installer
is then refused. To fix this, name the binary in *ExecStart=*, or link it as _/usr/local/bin/etcd_.

With _listen-client-http-urls_, the client port has no _/metrics_. All jobs still work, but they cannot warn of slow
WAL syncs on a learner, and may be unable to compare versions without a quorum.

# TRIALS

Before a job relies on a member's restart, it starts etcd in a private network, with the member's binary, user,
environment, configuration and certificates. A restore or a rescue also uses a copy of the data, and tests the
clients. *plan* and *schedule* run the same _trial_ as an addition. The log is in the journal of _dhetcd-trial-\*_.

If etcd does not start, the job is refused. It only warns if the real unit might start anyway, for example because it
has a wrapper, *ExecStartPre=* or an *EnvironmentFile=*, or because etcd may have failed through its isolation. A
trial does not cover the real network or the other settings of the unit.

# OUTAGES

Writes pause while a voter that the quorum needs restarts, which is always the case with one or two voters. If another
voter stops responding, the job waits for it, and then fails the step instead of losing the quorum.

The pause that *dhetcd plan* predicts is an upper bound on a host that is not overloaded. It is the sum of 2 seconds,
two election timeouts, one second per 10 MiB of database, and the time that etcd waits for open watches. That wait
depends on the etcd version, so a small default cluster gets 4 s with etcd 3.5.8 to 3.5.17, and otherwise 11 s. See
STOPPING A MEMBER in *dhetcdd*(8).

*A Deephaven dispatcher that loses its lease terminates all of its workers.* During a write pause, every client is at
risk. In other restarts, only those that know no other member are. From etcd 3.4.42, 3.5.28 and 3.6.9 on, a Java client
that does nothing but renew its lease can lose it in any restart or removal. It is not documented whether a dispatcher
makes other requests. A Java client that reconnects also loses any watch whose last event has been compacted.

# SETTINGS

A new node gets the settings in the members' _config.yaml_, or those of the majority. It keeps the generated values of
_name_, _data-dir_, _wal-dir_, _force-new-cluster_, the certificate paths, and the keys that start with
_initial-cluster_ or _discovery_, or end in _-urls_ or _-instance-id_. A _listen-\*-urls_ setting is copied if all
members agree on it, and it names only their own, the loopback or the wildcard address.

In _log-outputs_, the member's name and address become those of the node. The log directory must exist there.

The files of _auth-token: jwt_ and of settings that end in _-file_ are copied too, up to 8 files and 640 KiB. A file
outside _/etc/etcd/dh/latest_ becomes _/etc/etcd/dh/latest/shared.KEY_, unless the node has an identical one.

# TRUST

dhetcd supports one CA, separate CAs for peers and clients, an intermediate CA, self-signed certificates, _auto-tls_,
and one certificate for all members. It trusts only certificates from a member's own files and from *CAFile=*, never
those in a client directory. If it finds no CA for the clients on a new node, they get the member's certificate
itself, and the job warns that they need an update whenever that is renewed.

dhetcd marks the certificates that it adds to a file, and removes them once they verify no member.

# CLIENTS

A client's _endpoints_ file is edited, never regenerated. A client directory that lists no member, and whose _cacert_
verifies none, is left alone. Clients that a new node already has keep their files, and get the missing members.

Symbolic links are preserved, and their targets are edited. A link of root may point anywhere except into _/usr_, the
system certificates or the member's own files. A link of another user may point only to that user's files under
_/etc/sysconfig/deephaven/etcd_. Any other link refuses the job, except a _cacert_ that does not have to change.
In the configuration package, a _cacert_ that links to a member's _cert-file_ becomes a file of its own when it has to
change.

# SERVERS THAT ARE ONLY CLIENTS

More members protect a Deephaven server only if it can reach them. Before and after the addition, a job with the
installer therefore opens a TCP connection from every other node of _cluster.cnf_ to each member. This needs *bash*(1)
and *timeout*(1) there. Afterwards it also reads their _endpoints_ files, with "sudo -n -u _ADMIN_ sh". A problem causes
a warning and a next step, but never a refusal or a rollback. Other jobs list these servers as not checked.

After you have changed a firewall, repeat the test on that server. Status 0 means that the port is reachable:

```
timeout 5 bash -c '</dev/tcp/10.128.1.150/2379'
```

# SEE ALSO

*dhetcd*(1), *dhetcd.conf*(5), *dhetcd-steps*(7), *dhetcdd*(8)
