dhetcd(1)

# NAME

dhetcd - add nodes to the etcd cluster of a Deephaven installation

# SYNOPSIS

*dhetcd* [OPTION...] [VERB] [ARGUMENT...]

# EXAMPLES

See what adding two nodes would do, and what would be refused; nothing is changed:

	dhetcd plan 10.128.1.150 10.128.1.151

Try the addition with the site's own scripts, and leave the cluster alone:

	dhetcd rehearse 10.128.1.150 10.128.1.151

Add them, and watch:

	dhetcd add 10.128.1.150 10.128.1.151

The same through systemd; returns when the job has ended, and fails when the job has failed:

	systemctl start dhetcd-add@10.128.1.150 dhetcd-add@10.128.1.151

Next Saturday night, with everything checked now:

	dhetcd schedule 10.128.1.150 --on 'Sat 02:00' --until 05:00

From a script:

	job=$(dhetcd add --no-block 10.128.1.150 10.128.1.151)++
dhetcd watch --quiet "$job" || dhetcd show "$job"

A job in a few lines; then everything about it, each line explained:

	journalctl -p notice DHETCD_JOB=60a00d4f++
journalctl -x DHETCD_JOB=60a00d4f

# WHEN SOMETHING FAILS

The last lines of a job name the cause, the host, the state of the cluster, and the next command. *dhetcd list* has the job's
state:

*refused*
	A check failed before anything was changed. Fix what it names, and run the same command again.

*rolled-back*
	A step failed, or somebody canceled the job. Everything is as it was before. Fix the cause, and run the same command again.

*failed*
	It could be neither completed nor rolled back, and the last line says what is missing: a new node that died once it had a vote; a dead member that
	was removed, though no new one came in its place; or what the vendor's installer has done so far.

*stuck*
	The job could be neither completed nor rolled back, because a host is unreachable or the quorum is lost. *dhetcd show* _JOB_
	names what is missing. Bring it back: the job is tried again every 5 minutes, and now with *dhetcd recover* _JOB_.

Where no job reports what is wrong:

*dhetcd doctor*
	names each problem of the cluster and its hosts, and the command that fixes it; see *dhetcd-doctor*(1).

Where a host never comes back:

*dhetcd remove* _NODE_
	takes a dead member out of the cluster, as long as the others have a quorum.

*dhetcd replace* _OLD_ _NEW_
	puts a new node in its place, also at the same address.

*dhetcd recover --without=*_ADDRESS_ _JOB_
	ends a stuck job without the host it waits for.

*dhetcd recover --takeover* _JOB_
	ends, on another host, a job whose own host is lost.

*dhetcd restore* _BACKUP_
	brings the whole cluster back to a backup; see *dhetcd-restore*(1).

*dhetcd rescue*
	is the last resort where the quorum is lost for good; see *dhetcd-rescue*(1).

# DESCRIPTION

*dhetcd* asks the *dhetcdd*(8) of this host to add etcd nodes, and shows what comes of it. It does nothing itself: a job that
was requested goes on when *dhetcd* ends, when the terminal is closed, and when *dhetcdd* is restarted.

Either every new node is a healthy voting member and every host has the new configuration, or the member list, every host's
configuration and the configuration package are, byte for byte, what they were before. This holds after any crash of any
process or host, at any moment. Where it cannot be (the quorum is lost), the job ends as *stuck*: nothing more is touched,
and the next commands are printed.

Run it on a host that is in the cluster already. Only one job works at a time; others wait for their turn.

# NAMING NODES

A _NODE_ is an IPv4 or IPv6 address in any valid spelling, or a host name. The member that *remove*, *replace* or *--without=* is about may
also be named by its name in etcd, such as "etcd-2", or by its ID, in hexadecimal or decimal.

A name is resolved once, on the host of *dhetcdd*, and shown with its address; jobs and schedules have only the address. A name that
stands for several addresses, or for two members, is refused. So is an IPv4 address with leading zeros. For a name polkit asks for
*org.dhetcd1.inspect*.

# VERBS

*list*
	List the jobs of this host, oldest first. This is done without a verb, too. Jobs of other hosts that took part of this one are
	listed first, with that host and the command to see them there; such a job is "locked" as long as it has locked this host.
	Of a job that runs the text is what it does right now, as in *show*, *watch* and *systemctl status*: its step, or that it is being
	rolled back, and what it waits for, since when and until when.

*add* _NODE_...
	Add 1 to 16 hosts (see NAMING NODES) as one job and in this order. Shows the job as *watch* does, and
	returns when it has ended. The first ^C on a terminal only shows how to go on, the second cancels the
	job; SIGTERM cancels it at once. Both wait for the job's end, which a third ^C no longer does. In a shutdown
	of this host SIGTERM cancels nothing: the next boot goes on with the job.

*rehearse* _NODE_...
	Try what *add* with the same options would do, as a job that changes and restarts no member; see REHEARSING in *dhetcd-steps*(7).
	The exit code is the one that the addition is expected to have. With 0 the last line has its expected time and outage. Otherwise each
	problem is listed with its fix, and so is what could not be tried because of the problems. polkit asks for *org.dhetcd1.add-node*.

*cluster*
	Show the members of the cluster and their status: ID, name, address, role ("voter" where it does not say whether it leads),
	version, size of the database and how much of it is in use, applied raft index and how far it is behind the highest, and health: "healthy", "no answer",
	"not started", "no leader", "lagging" (more than 1000 entries), "alarm", or "other member" (another one answers there). A
	member that does not answer is a row that says so, and the cause is below the table. Of the client URLs that a member
	advertises, the first one is used where that member answers. An alarm is explained, with the commands that clear it: it takes
	no vote away. The quorum is called lost only where most voters answer at none of their URLs. Where there is no quorum, the list is
	what one member alone knows; where nobody answers, the endpoints of the root client. On a terminal that is too narrow the
	columns IN USE, VERSION and ADDRESS are left out. The exit code is 0 when all are healthy, else 1. polkit asks for
	*org.dhetcd1.inspect*.

*plan* _NODE_..., *check* _NODE_..., *plan remove* _NODE_, *plan replace* _OLD_ _NEW_, *plan defrag*, *plan renew*
	Show what *add*, *remove*, *replace*, *defrag* or *renew* with the same options would do: the members, every step with its hosts, what is restarted and why or why
	not, the outage and the time to expect, what its rollback comes to, and what is known to go wrong with this version of etcd.
	On a narrow terminal the hosts are cut off first.
	"perhaps" is what only shows when the vendor's script has run. Nothing is changed on any host. The exit code is 1 where
	the job would be refused, with the first cause of each host, and 75 where it would be because another one runs. Times
	are estimates. polkit asks for
	*org.dhetcd1.inspect*.

*doctor*
	Find what is wrong with the cluster and its hosts, each with the command that fixes it; with *--fix*, a job fixes what is safe to
	fix. See *dhetcd-doctor*(1).

*schedule* _NODE_... *--on=*_DATE_ [*--until=*_HH:MM_]
	Add them at a date, as *systemd.time*(7) has it: "Sat 02:00" is next Saturday. Everything is checked now, as *plan* does, unless
	*--no-check* is given, and again at the date. The timer, *dhetcd-add@*_NODE_*.timer* of the
	first node, is enabled and survives a reboot. A date that is missed, because the host was down or slept, is not caught up.
	It stays listed without a next date until *unschedule* removes it. Else the schedule is removed as soon as its job has begun; see
	*--retry*. Without _NODE_: what is scheduled,
	which *list* and *systemctl list-timers* show, too.

	It says when these nodes were last rehearsed on this host, or that they were not; see *--rehearse*.

	*--until* is in this host's time zone, even if _DATE_ names another one. The length and the end of the first window are printed,
	with a warning if it lasts more than 12 hours.

*unschedule* _NODE_
	Remove the schedule that names this node, for all of its nodes.

*show* _JOB_
	Show one job: its state, the cause of its end, who requested it, its options, the cluster's ID, the members before and after it, its
	steps, how long each took, also to undo, the hosts whose files it changed, and the snapshot of etcd's data.
	Of a job that has succeeded also the files that it has changed on each host, with the difference of _config.yaml_, of the clients'
	_endpoints_ and of _dh-etcd.service_. Of passwords, keys and certificates it is only said that they were changed. All of this about
	files needs *org.dhetcd1.inspect*; others see the rest.

*remove* _NODE_
	Remove a member, named by its address, from the cluster: a voter or a learner, alive or dead. It hands over what it leads, leaves the
	member list, and on the others _initial-cluster_ and the clients' endpoints no longer name it. On its own host, where that answers, etcd is
	stopped and disabled, and its data moved aside. Refused, with nothing changed, where the others would not be a healthy quorum without it.
	What is removed does not come back: there is no rollback, but it can be added again as a new member. Run it on another member; asks on a
	terminal, see *--yes*. polkit asks for *org.dhetcd1.remove-node*.

*replace* _OLD_ _NEW_
	Put a new node in the place of a member, alive or dead, as one job with the options of *add*. A member that is alive leaves once the new node
	votes, so that the cluster never has fewer members than before. One that is dead leaves first, as etcd refuses additions beside it: should the new node then fail,
	the job ends as *failed*, and the cluster lacks the dead member alone. _NEW_ may be the address of _OLD_, where that host was installed
	anew. There is no rollback. Asks on a terminal, see *--yes*. polkit asks for *org.dhetcd1.replace-node*.

*defrag*
	Give the unused space of the members' databases back, after a backup: one member at a time and while it is stopped, the leader last and
	after it has handed over. A member that would gain less than a tenth of its database or 16 MiB is left alone, and so is a dead one.
	Refused where the quorum cannot spare a member because another is dead, or a disk has no room for two copies of the database. With one or two
	members the cluster takes no writes meanwhile, and the plan says so. The alarm NOSPACE is cleared once no database is at its quota; if one
	still is, the job has *failed*. Asks on a terminal, see *--yes*. polkit asks for *org.dhetcd1.defrag*. See *dhetcd-steps*(7).

*renew*
	Give all members, and the clients on their hosts, new certificates from the vendor's generator. First everybody trusts the old and the
	new ones; then one member after the other changes, and every client is tried. If _cluster.cnf_ has hosts outside the job whose clients must
	learn a new CA, the job ends after the first phase, with exit code 0, and says what to run; see *--continue*. If a certificate has
	expired, all members are restarted together, and the plan announces that outage. Refused where a member is dead, or its certificate has
	another issuer than the generator's. There is no rollback afterwards. Asks on a terminal, see *--yes*. polkit asks for
	*org.dhetcd1.renew*. See *dhetcd-steps*(7).

*backup*
	Save a snapshot of etcd's data on this host, with its configuration, client folders, package and _cluster.cnf_, as a job: any host with a member will do, and the cluster needs a leader, no more, which need
	not answer this host. No host is
	changed or locked. The snapshot's SHA-256 is verified. The newest 7 are kept (*KeepBackups=* in *dhetcd.conf*(5)), however old they are,
	and however many other jobs there were. Refused where _/var/lib/dhetcd_, or *Directory=*, has too little room. polkit asks for *org.dhetcd1.backup*.

	For one every night: *systemctl enable --now dhetcd-backup.timer*, on one member's host. It runs *dhetcd-backup.service*; the time is set with
	*systemctl edit dhetcd-backup.timer*.

*backup --list*
	List the snapshots of etcd's data that jobs of this host have saved, those of *add* and *remove*, too, oldest first: when, by which job, size,
	path, and the revision that it has at least. *dhetcd restore* _JOB_ restores one.

*backup --export=*_FILE_ [_JOB_]
	Make a backup, or take that of _JOB_, and write it as one tar archive, which is all that *dhetcd restore* needs; _-_ is standard output. It has
	keys and passwords and is not encrypted, so only root may export.

*backup --verify* [_BACKUP_]
	Restore the newest backup, a job's or a file into a throwaway etcd without a network, and log in to it with the passwords that belong to it.
	The cluster is not touched. A backup that fails no longer counts as a good one for *doctor* and the metrics.

*restore* _BACKUP_ [_JOB_]
	Give every member the data of a backup: see *dhetcd-restore*(1). *plan restore* shows what it would do.

*watch* [_JOB_]
	Follow a job from its beginning until it has ended. Without: the job that runs. ^C stops watching, not the job, as with
	*rollback* and *recover*.
	On a terminal it is a picture: each step with its time, the hosts it works on, and what it does right now; a bar for the
	snapshot and for the learner's raft index, with rate and time left; warnings and errors as lines above it. Elsewhere, and
	where TERM is "dumb", plain lines. What is shown is the journal, and of it only what root or units of dhetcd wrote, so it takes no other right than to read it, as members of the
	group _systemd-journal_ may. The exit code is the job's.

*report* _JOB_
	Write all that is known of a job to standard output, as one HTML page that needs no other file and runs no script: the
	result, a timeline of its steps, of what was done on each host, of restarts, of when the cluster took no writes (a voter restarted that the
	quorum needed), of the fault tolerance and of how far the learner was behind, every
	step with its hosts and hashes, what *show* has of files, and the lines of the journal. *--json=* gives the same as data. Who may not read the
	journal gets the job's record alone. Redirect it: *dhetcd report* _JOB_ > _FILE_.html

*cancel* _JOB_
	Cancel a job. One that waits is dropped; one that runs is rolled back, with all of its nodes, unless the last of them has been promoted to a
	voting member already: from then on it only goes forward.
	The vendor's installer is ended, and what it has done so far stays.

*rollback* _JOB_
	Take the nodes of a job that has ended out of the cluster again, newest first: each leaves the member list while it is
	alive, its etcd is stopped and its data moved aside, and every host gets the files back that it had before the job.
	Refused, with nothing changed, when the job is stuck (*recover* it first), when a host was changed since (roll back later jobs first, or see
	*--force*), is unreachable, or when the cluster is not healthy. A host that becomes unreachable while this is checked stays locked by the job: it
	is waited for, and the job is stuck until it is back and released. Asks on a terminal, see *--yes*.

*recover* _JOB_
	Bring a job that is stuck to an end, forward or back, from its log, now instead of within 5 minutes. First fix what
	*dhetcd show* names.

*recover --without=*_ADDRESS_ _JOB_
	End a stuck job without a host that never comes back. A new node needs no such order: after *BudgetSec=* of *dhetcd.conf*(5) its job goes on without it.
	Refused where the host answers. Should it return after all, *dhetcd-recover.timer* brings it to the end that the job had: what the job changed there is undone
	or finished, and a member that was removed meanwhile is stopped. A host that was installed anew is left as it is.

*recover --takeover* _JOB_
	End a job whose own host never comes back. Run it on another host of the job that has etcd's root client, a member. It is ended
	as the member list says: forward where all new nodes vote already, else back, with all of them; a *doctor --fix* is undone.
	Refused while the job's host, or its etcd, answers: recover the job there. When that host comes back
	after all, it follows: its own files go to the same side. Where the members that are left have no quorum, the job is stuck;
	bring one of them back and run *dhetcd recover* _JOB_ here.

*recover --all*
	Try all stuck jobs again for a short while, and wait until every job that a crash left open has ended; *dhetcdd* recovers
	these by itself. Run at boot, and every 5 minutes while a job is open, by *dhetcd-recover.service*. The exit
	code is 11 when a job is stuck still.

*rescue* [_JOB_]
	The last resort where the quorum is lost for good: see *dhetcd-rescue*(1). _JOB_: the stuck job that has locked this host and ends with the
	rescue.

*config*
	Show every setting of *dhetcd.conf*(5) with its value on this host, and the file and line it is from. Unknown settings
	are named; where a value means nothing, it is said and the exit code is 1.

*trust* _HOST_
	Fetch the ssh host keys of _HOST_ (an address), show their fingerprints, ask, and pin them in _/etc/dhetcd/known_hosts_
	(*KnownHostsFile=* in *dhetcd.conf*(5)). Where nobody can be asked, *--fingerprint=* or *--yes* must say so. A host that
	is known already, there or in _/etc/ssh/ssh_known_hosts_, is only compared: another key than the known one is refused,
	whatever the options. Must be run as root.

*trust --list*; *trust --remove* _HOST_
	List the keys of both files; forget the pinned keys of _HOST_.

*cnf show*, *cnf check*, *cnf add* [_HOST_...], *cnf remove* _HOST_...
	Show, check and edit the installer's _cluster.cnf_. See *dhetcd-install*(1).

*install* *--installer-dir=*_DIR_
	Run the vendor's installer. See *dhetcd-install*(1).

*grow* *--installer-dir=*_DIR_ _NODE_...
	The vendor's page from its first step to its last, as one job: _cluster.cnf_, installer, addition, installer. See *dhetcd-install*(1).

*complete --* _WORD_...
	For the completion of shells: print what the last of these words can become. Starts nothing, and takes two seconds at most.

# OPTIONS

An option is refused (exit code 2) by a verb that does not take it.

*--no-wait*
	With *add*, *plan*, *check*, *rehearse*, *schedule*, *grow* and *replace*: refuse when another job runs or waits (exit code 75) instead of waiting for it.
	What is scheduled is refused at its date. *grow*, *replace* and *remove* are always refused then.
	A job that was begun on another host and has locked this one, or one that is to be changed, is waited for as well; with this option the new
	one is refused (exit code 1). Where the cluster has changed meanwhile, it is examined again before anything is done.

*--no-block*
	With *add*, *rehearse*, *remove*, *backup*, *replace*, *rescue*, *restore*, *doctor --fix*, *defrag*, *renew*, *install* and *grow*: print the job's id and do not wait for its end. With *rollback* and *recover*: do not wait.

*--restart=*_needed_|_always_
	With *add*, *plan*, *check*, *rehearse*, *schedule*, *grow* and *replace*: restart running members only where they have to trust a new CA, or all of them, as the vendor's page does.

*--move-data-aside*
	With *add*, *plan*, *check*, *rehearse*, *schedule*, *grow* and *replace*: when the new node has a data directory that is in use, move it aside instead of refusing. It is never
	deleted.

*--require-odd*
	With *add*, *plan*, *check*, *rehearse*, *schedule*, *grow* and *replace*: refuse when the cluster would end with an even number of members. Otherwise that is a warning.

*--on=*_DATE_
	With *schedule*: when, a calendar event of *systemd.time*(7). *systemd-analyze calendar* shows what one means.

*--until=*_HH:MM_[_:SS_]
	With *add*, *plan*, *check*, *rehearse*, *schedule*, *grow* and *replace*: the end of the window, the first time this host's clocks show it. No step is begun that,
	with all that follow it up to the promotion, would not end in it: *plan* shows what each is thought to take, and once
	the backup has shown how fast the data can be read, that counts. What is not promoted at its end is rolled back.
	Waiting for another job ends with it, too. After the promotion there is no end. With *grow* the installer, before and after it, takes its own
	time, and where it leaves nothing of the window no node is added.
	Of several nodes all have to fit.

*--retry*
	With *schedule*: where the job did not succeed, try again at the next date, like the Saturday after. The next three dates are shown.
	It needs systemd 244 or newer.

*--rehearse*
	With *schedule*: rehearse the addition now, and set the timer only if that succeeds. Otherwise the exit code is the rehearsal's.

*--no-check*
	With *schedule*: do not check everything now.

*--force*
	With *rollback*: also when files were changed since. These files stay as they are.
	With *defrag*: also members that would gain little. With *renew*: also certificates of another issuer than the generator's; their CA
	stays trusted. With *plan* and *check*: as with these two.

*--compact*
	With *defrag*, *plan* and *check*: discard the history of all keys first, and defragment every member. That cannot be undone: a client that
	watches or reads from an older revision gets an error.

*--first-phase*
	With *renew*, *plan* and *check*: end once members and clients trust the new certificates, also where no host is outside the job. That
	leaves time to restart processes that have read the old files. Refused once a certificate has expired.

*--continue*
	With *renew*, *plan* and *check*: do the second phase, with the certificates of the first and on the same host. All clients must
	have the new files by then.

*--without=*_ADDRESS_, *--all*, *--takeover*
	With *recover*: see above.

*--yes-i-lose-quorum*
	With *rescue*: do it. Without, only the plan is shown.

*--from-snapshot=*_JOB_|_FILE_
	With *rescue*: do not go on with this member's own data, but restore the *etcd.snapshot* that a job of this host saved, or
	a file that *restore* would take. It is tried in a throwaway etcd first; a file must stay the same until it is restored. It must be where
	*dhetcdd* can see it: not in _/tmp_.

*--others-are-off*
	With *restore*, and its *plan* or *check*: go on though most members do not answer. Their hosts must be off.

*--export=*_FILE_, *--verify*
	With *backup*: see above.

*--fingerprint=*_SHA256:…_
	With *trust*: accept the key with this fingerprint, as *ssh-keygen -l* prints it, and no other, without asking.

*--yes*
	With *trust*: accept what the host offers without asking. Only where nobody can be between you and the host. With *remove*, *replace*, *defrag*, *renew*, *restore* and *rollback*: do not ask.

*--list*
	With *trust* and *backup*: see above.

*--remove*
	With *trust*: see above.

*--file=*_FILE_, *--installer-dir=*_DIR_
	With *cnf*: this file, or _cluster.cnf_ in the folder of the installer. With *install* and *grow*: that folder.

*--expect=*_etcd-setup-check_
	With *install*: see above.

*--role=*_ROLE_[=_false_]
	With *cnf add*: a role of the nodes that are added, besides ETCD: _--role=QUERY_ writes _DH_NODE_n_ROLE_QUERY=true_. Several
	are separated by commas, or the option is repeated.

*--host-key=*_KEY_
	With *cnf add*: also write a new node's host to _DH_NODE_n_KEY_. Needed only for a file whose nodes have no _NAME_.

*--all-roles*
	With *cnf remove*: remove the node, also if it has other roles than ETCD.

*--dry-run*
	With *cnf add* and *cnf remove*: only show what would be changed.

*--fix*
	With *doctor*: fix what is safe to fix.

*--json=*_pretty_|_short_|_off_
	Print JSON, one value, and no lines while a job runs; see *dhetcd-json*(5).

*-q*, *--quiet*
	Print no lines while a job runs, nor its end; the exit code reports the result.

*-H*, *--host=*[_USER_@]_HOST_
	Ask the *dhetcdd* of another host, as *systemctl -H* does: with *ssh*(1), this user's keys and settings, and its
	*systemd-stdio-bridge*(1). Keys that were pinned by *dhetcd trust* count, too; without a terminal nothing is asked. There
	_USER_'s rights hold. Of a job only its state is followed, since the journal is over there; *report*, *rescue*, *config*, *trust*,
	*cnf*, *install*, *grow* and *schedule --on=* must be run there.

*--no-pager*
	Do not pipe output into a pager. Otherwise *list*, *show*, *plan*, *cluster*, *doctor*, *config* and the lists of *schedule* and *backup*
	do, on a terminal; see ENVIRONMENT.

*--no-legend*
	No headings and hints; what was found is always shown.

*--no-ask-password*
	Do not ask for passwords; fail where one is needed.

*-h*, *--help*; *--version*
	Show a short help, or the version.

*--unit* and *--scheduled* are for *dhetcd-add@.service*(8), *dhetcd-scheduled@.service*, *dhetcd-backup.service* and *dhetcd-recover.service*: the present step goes to *systemctl status*, only the
outcome is printed.

*--policy=*_all_|_keep_
	With *add*, *plan*, *check*, *rehearse*, *schedule*, *grow* and *replace*: deprecated, as is the verb "settle" for *recover*; both are of dhetcd
	0.1.0. With _keep_, *add* runs one job for each node. See _/usr/share/doc/dhetcd/upgrading.md_.

# EXIT STATUS

*0*
	Done: every node is a voting member; with *rollback* and *remove*: none of the job's nodes is one any more.

*1*
	Refused by a check, or canceled before anything was changed: nothing was changed. Or failed: what was done stays, see WHEN SOMETHING FAILS.

*2*
	Wrong usage.

*3*
	*doctor* has found something that is wrong.

*10*
	Rolled back: everything is as it was before. (Not with *rollback*, where this is what was asked for.)

*11*
	Stuck, or stuck and then ended by a rescue or restore: see *dhetcd show*, then *dhetcd recover*.

*75*
	Busy: another job runs or waits and *--no-wait* was given, or the queue (64 jobs) is full.

*130*, *143*
	Left before the end of the job, for ^C or SIGTERM: it goes on.

# LIMITS

A file or request beyond one of these limits is refused.

- A job has at most 16 nodes. At most 64 jobs wait or run on one host.
- _config.yaml_: 1 MiB, 4096 values.
- _cluster.cnf_: 1 MiB, 5000 lines, 999 nodes.
- The configuration package: 16 MiB; unpacked, 64 MiB and 4096 entries.
- A file of certificates, and _known_hosts_: 1 MiB.
- A password: 4 KiB.
- A job's log: 16 MiB. Each of its other records: 8 MiB.

A snapshot of a host's configuration holds at most 20000 entries, 1 GiB and 32 levels of directories. What lies beyond is left
out of it.

# ENVIRONMENT

*NO_COLOR*
	No colours when it is set and not empty. There are none where standard output is no terminal, either.

*SYSTEMD_PAGER*, *PAGER*
	The pager and its arguments, the first before the second; "less" without both, "more" where that is missing. Empty or
	"cat": none, as with *--no-pager*. Nothing in them is run by a shell.

*SYSTEMD_LESS*, *SYSTEMD_LESSCHARSET*
	What *LESS* ("FRSXMK") and *LESSCHARSET* ("utf-8") are set to for the pager.

*SYSTEMD_PAGERSECURE*
	True: only *less* is used, in its restricted mode. So it is without the variable, too, where *dhetcd* runs with more rights than
	its caller, as under *sudo*(8).

*SYSTEMD_SSH*
	The program that is run as ssh.

# SEE ALSO

*dhetcd-doctor*(1), *dhetcd-restore*(1), *dhetcd-rescue*(1), *dhetcd-install*(1), *dhetcd-json*(5), *dhetcd.conf*(5), *org.dhetcd1*(5),
*dhetcd-steps*(7), *dhetcd-journal*(7), *dhetcdd*(8), *dhetcd-add@.service*(8), *dhetcd-worker*(8)
