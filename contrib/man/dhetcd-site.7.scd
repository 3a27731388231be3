dhetcd-site(7)

# NAME

dhetcd-site - how jobs treat your scripts, etcd members and clients

# DESCRIPTION

This page has the rules that several types of job share. *dhetcd-steps*(7) describes the individual steps.

# THE DEEPHAVEN SCRIPTS

dhetcd runs the scripts that come with Deephaven. The _generator_, _config_generator.sh_, creates the
_configuration package_, _dh_etcd_config.tgz_. The _packager_, _config_packager.sh_, unpacks it.

Both run on copies of _/etc/etcd/dh_ and _/etc/sysconfig/deephaven/etcd_. The job checks the result, and then
replaces each changed file with an atomic rename. Any combination of old and new files works, so it is safe
for a member to restart at any time. Files that the generator installs on its own host are discarded.

A script can also write to _/var/log/deephaven_, the *sudo*(8) logs, _/run/lock_ and a private _/tmp_. It sees
the directories in _/var/lib/etcd_, but not their contents. Any other write fails, and the job reports
the *WritePaths=* setting that would allow it; see *dhetcd.conf*(5).

A script gets the variables DH\_\*\_USER and DH\_\*\_GROUP from _dh_users_, if their values consist of letters,
digits, ".", "\_" and "-". That file is read in a sandbox. Set any other variable with *Environment=*.

The link _/etc/etcd/dh/latest_ may belong to any user, provided that it points to a directory directly in
_/etc/etcd/dh_, and not to another link.

The output of the scripts and the installer goes to the journal, and its last lines to the summary of a failed
job. dhetcd replaces these secrets with "[masked]":

- The passwords in the client directories and the configuration package of the host that runs the script. A
  password with fewer than eight characters is masked only where it appears as a whole word.
- Private keys in PEM format, if they are printed with their BEGIN line.
- The answers that *Answer=* takes from files.
- Other answers, the variables of *Environment=* and, for the installer, the settings in _cluster.cnf_, if the prompt
  or name contains "pass", "secret" or "credential". Paths and values shorter than six characters are not masked.

Masking is best effort. It does not recognize encoded or newly generated passwords, and a separate
installation host usually has no passwords to compare with. Log files that a script writes itself are not
masked.

# THE ETCD USER

The _etcd user_ is the *User=* of _dh-etcd.service_, with the groups of that unit. If the unit does not exist
yet, or starts a wrapper as root, it is the owner of _config.yaml_. If that owner is root or DH_ADMIN_USER, it
is the user named "etcd".

If the Deephaven script installs a unit with a different user, dhetcd gives the data directory to that user.
If the script has failed, it is then run once more.

# TRIALS

Before a restore, a rescue or a renewal relies on a member, it tests that the member's etcd can start. This
_trial_ runs etcd as a single-member cluster, in a private network that has the addresses of the host. It uses
the binary, user and *Environment=* of *dh-etcd.service*, the member's _config.yaml_ and certificates, and a
copy of the data that the member will have. In a renewal, a working member is tested with empty data instead.

The root client logs in and reads a key. Except in a renewal, it also writes one. Unless you pass *--force*,
the client directories must work as they did before, and the peer port must accept the member's own
certificate. A failed trial stops the job before its point of no return. The full log is in the journal of
_dhetcd-trial-\*_.

A shorter trial tests only the start, with empty data. Defragmentations and renewals run it before they stop a
member. Additions, replacements and rehearsals run it on every serving member in their opening checks, and so
do *dhetcd plan* and *dhetcd schedule*, unless the nodes are already members. *grow* repeats it in *preflight*.
The doctor and *dhetcd install* run no trial. A trial may take 30 seconds in a plan and two minutes in a job, of
which etcd gets half for its start.

If etcd does not start, the job is refused, even if it might not have had to restart that member. The message
names the host and quotes etcd. It is only a warning if the unit might start anyway:

- *ExecStart=* does not name the etcd binary and _config.yaml_, or runs a script or further commands. A prefix
  that only tunes etcd, such as "ionice -c2" or *GOMAXPROCS=*, makes no difference.
- The unit has a setting that prepares the start, such as *ExecStartPre=*, *StateDirectory=*, a credential or
  a bind mount.
- The unit has an *EnvironmentFile=*, which the trial does not read, and the arguments of etcd depend on
  variables. The same applies if a variable such as *GODEBUG* or *LD_LIBRARY_PATH* could prevent the error.
- _config.yaml_ names a file by a relative path, or in _/tmp_, _/var/tmp_ or _/dev_.
- etcd could not listen on an address that the host itself may be able to use, such as a floating address
  with _ip_nonlocal_bind_ or a local route.
- The trial could not be run, timed out, or may have failed because of its isolation, as in a name lookup.

A trial does not cover the real network, _listen-client-http-urls_, a wrapper around etcd, or the other
settings of the unit.

# OUTAGES

Writes pause while a voter that is needed for the quorum restarts. This is always the case in a cluster with
one or two voters. *dhetcd plan* predicts such pauses. The job counts the responding voters again before each
restart, and records any pause. If a restart would lose the quorum only because another voter has stopped
responding, the job waits for that voter, and then fails the step without restarting. An addition waits 60
seconds, and other jobs wait 15. An addition also waits until another voter can take over from the leader.

The predicted pause is an upper bound, provided that the host is not overloaded. For each restart, it is the
sum of:

- 2 seconds
- two election timeouts
- one second per 10 MiB of database
- the time that etcd waits for open watches; see STOPPING A MEMBER in *dhetcdd*(8)

A Java client may need a few more seconds to reconnect.

## Leases and watches

A client can lose its lease during a restart. A Deephaven dispatcher that loses its lease terminates all of
its workers. During a write pause, every client is at risk. Otherwise, only clients that know no other member
are. *dhetcd plan* reports which case applies.

Starting with 3.4.42, 3.5.28 and 3.6.9, etcd also refuses to renew a lease with an authentication token that
the member no longer knows. jetcd logs in again only after a different kind of request. With these versions, a
client that does nothing but renew its lease can lose it in any restart or removal. It is not documented
whether a dispatcher makes other requests.

A Java client that reconnects also loses any watch whose last event has been compacted.

# THE INSTALLED ETCD

A package update can replace the etcd binary while the old version is still running. A job that may restart a
member is refused if the restart would switch to a different minor version, because an upgrade of the data
cannot be rolled back. For a stopped member, the binary is compared with a running member. If no member is
running, the installed version is started.

To find the binary, dhetcd takes the first absolute path in *ExecStart=* that is an executable file named
_etcd_. It also looks inside the argument of *bash -c*. If there is no such path, for example because the unit
runs a start script, it tries _/usr/local/bin/etcd_, or _/usr/bin/etcd_ if the former does not exist. It
accepts this guess only if the binary has the same minor version as the running member. Otherwise the job
warns that the version is unknown, and no new node counts as ready.

If the Deephaven installer stops an etcd of unknown version, the job will not start it again. An addition with
the installer is therefore refused if the version is unknown, and a monit service has "etcd" in its name or
monit cannot be queried. To fix this, put the path of the binary in *ExecStart=*, or link it as
_/usr/local/bin/etcd_.

# THE DH-ETCD UNIT

After starting etcd, a job waits until etcd is ready, which means that it has its data and has reached a
quorum. With *Type=notify*, systemd reports this. With any other type, dhetcd waits until etcd accepts a
connection at one of its _listen-client-urls_. etcd may log these probes as rejected connections with the
error "EOF". Until etcd is ready, dhetcd reports the unit as _activating_, even if systemd shows
a *Type=simple* unit as _active_.

If etcd exits before it is ready, the start has failed, regardless of *Restart=*. The job then quotes the
errors that etcd wrote to the journal. Errors that go only to a log file are not quoted.

A job that may restart a member is refused if the member's unit has one of these settings:

- *RefuseManualStart=yes* or *RefuseManualStop=yes*
- *KillMode=none* without *ExecStop=*
- *KillMode=process* without *ExecStop=*, if the main process is a wrapper that does not handle SIGTERM

# A SEPARATE HTTP PORT

If _listen-client-http-urls_ is set, the client port serves only gRPC, and _/metrics_ is not available there.
All jobs support this setting, with these differences:

- The quota is read from _config.yaml_ instead of from the running member.
- There is no warning about slow WAL syncs on a learner. Preflight still measures the disk of the node.
- Connections between members are checked only by dhetcd's own peer port tests, which *dhetcd cluster* does
  not run.
- Without a quorum, recent etcd releases report their version only in the metrics. A job reads them from the
  HTTP URL if it is reachable and uses TLS. Otherwise the job warns that it could not compare the installed
  version with the running one.

# SETTINGS

A new node inherits the settings in the members' _config.yaml_. Generated settings that the members do not
have are removed. If the members disagree, the value of the majority is used.

These settings are specific to each member, and keep their generated values:

- _name_, _data-dir_, _wal-dir_ and _force-new-cluster_
- keys that end in _-urls_ or _-instance-id_
- keys that start with _initial-cluster_ or _discovery_
- the paths of certificates, keys and trusted CAs

As an exception, a _listen-\*-urls_ setting is copied if all members agree on it, and it contains only their
own address, the loopback address or the wildcard address. If another process on a new node is already
listening on such an address and port, preflight refuses the job (_port-in-use_).

In _log-outputs_, the member's name, address and host name are replaced with those of the new node. The log
directory must exist on the node before etcd starts. Preflight warns about this, and a rehearsal on ready
nodes tests it.

## Files that settings refer to

The keys of _auth-token: jwt_ are copied to the new node, and so is the file of each setting that ends in
_-file_. The limit is 8 files and 640 KiB. The job is refused if the etcd user cannot read one of them.

A file keeps its path if that path is under _/etc/etcd/dh/latest_ and not in use. It also keeps a path outside
_/etc/etcd/dh_ if the node already has an identical file there. Otherwise it is stored as
_/etc/etcd/dh/latest/shared.KEY_. Copies belong to the etcd user and have mode 0600. Messages show only 12
digits of a file's SHA-256 hash.

# TRUST

Peer trust and client trust are handled separately. Peers trust the _trusted-ca-file_ in
_peer-transport-security_, or anyone if _auto-tls_ is set. Clients trust their own _cacert_ file. Without
further configuration, dhetcd supports a single CA, two CAs, an intermediate CA, self-signed certificates, and
one certificate shared by all members.

dhetcd trusts only certificates from a member's own files and from *CAFile=*. It never trusts one from a
client directory, because those directories belong to other users. If _config.yaml_ is unreadable, it uses the
certificates under _/etc/etcd/dh/latest_ that belong to root or the etcd user. A configuration package is
rejected if it contains a CA that no member trusts and that was in another user's file before the job.

The clients on a new node receive a CA from the same sources. If none is found, they receive the member's
certificate itself. The job then warns that their _cacert_ must be updated whenever that certificate is
renewed.

When dhetcd adds a certificate to a file, it marks it with a comment. The *finish* step removes marked
certificates that no longer verify any member, although a running etcd keeps trusting them until it restarts.
Nothing is removed while the host of a member is unreachable, or from a file that is used to verify client
certificates.

# CLIENTS

The _endpoints_ file of a client is edited, never regenerated. New nodes are appended using the separator that
the file already uses. A departing member is removed whether it is listed by address or by name. A client
directory is left alone if it lists no member and its _cacert_ verifies none.

If a new node already has clients, they keep their _endpoints_ and _cacert_ files. Missing members are added,
and entries of the form _https://ADDRESS:2379_ for other hosts are removed.

Symbolic links are preserved, and their targets are edited. The allowed targets depend on who owns the link:

- A link owned by root may point anywhere except into _/usr_, the system certificates or the member's own
  files.
- A link owned by another user may point only to that user's files under _/etc/sysconfig/deephaven/etcd_.

Any other link causes the job to be refused, with one exception. A _cacert_ may point to a file that belongs
to root or to the member, but the job is rolled back if that file would have to change.

After a membership change, the configuration package on every host of the job matches the new member list.

# SERVERS THAT ARE ONLY CLIENTS

More members protect a Deephaven server only if it can reach them. dhetcd therefore tests the nodes of
_cluster.cnf_ that are neither etcd nodes nor part of the addition, such as the merge servers. It logs in to
all of them at the same time with the installer's ssh login, and opens a TCP connection from each to the
client port of every member and new node. The test needs *bash*(1) and *timeout*(1) on the server, but not
sudo. A connection may take 5 seconds, and the whole login 60 seconds. etcd may log each test as a rejected
connection.

Before the addition
	*dhetcd plan*, *dhetcd rehearse* and *dhetcd schedule* run the test if you pass *--installer-dir=*,
	and *dhetcd grow* runs it in the step *examine*. A new node does not run etcd yet, so a refused
	connection is normal there. Only a timeout, or an error such as "No route to host", is reported.
	*--no-ssh-check* skips this test. *dhetcd grow* also skips it while an installation is unfinished,
	because Deephaven may be down.

After the last installer run
	A successful *dhetcd grow* runs the test again, even with *--no-ssh-check*. So does a *dhetcd install*
	that completes the installation. Every failure to connect is now reported. The test starts when the
	job has stopped waiting for Deephaven's services, so it does not add to the downtime.

A server that cannot reach an etcd node causes a warning below the fault tolerance in the summary, and the
task _client-unreachable_. It never causes a refusal or a rollback, and does not affect the exit status. After
you have changed the firewall, you can repeat the test on that server. This command exits with status 0 if the
port is reachable:

```
timeout 5 bash -c '</dev/tcp/10.128.1.150/2379'
```

After the installer, the same login reads the file _endpoints_ of each client directory, with
"sudo -n -u _ADMIN_ sh". A directory that lists some members, but not all, causes a warning and the task
_client-incomplete_. A directory that lists no member is ignored. The server counts as not checked if the files
cannot be read, if none lists a member, or if they use host names that _cluster.cnf_ does not have. The
certificates and passwords on these servers are not tested.

A server is also listed as not checked if the login or the test fails. The same applies if it reaches no existing
member, because it may not use etcd directly. *dhetcd add*, *dhetcd replace*, and a plan or rehearsal
without *--installer-dir=* do not have the installer's login. They list these servers from the installed
_cluster.cnf_ as not checked, and the next *dhetcd install* tests them.

# EXAMPLES

Show the logs of the trials on this host:

```
journalctl -u 'dhetcd-trial-*'
```

# SEE ALSO

*dhetcd*(1), *dhetcd.conf*(5), *dhetcd-steps*(7), *dhetcdd*(8)
