dhetcd-install(1)

# NAME

dhetcd-install - run the vendor's installer, and edit its cluster.cnf

# SYNOPSIS

*dhetcd* [OPTION...] *cnf* *show*|*check*|*add*|*remove* [_HOST_...]++
*dhetcd* [OPTION...] *install* *--installer-dir=*_DIR_ [*--expect=etcd-setup-check*]++
*dhetcd* [OPTION...] *grow* *--installer-dir=*_DIR_ _NODE_...

# VERBS

*cnf show*, *cnf check*
	Show the nodes of the installer's _cluster.cnf_ with their roles and addresses, or show only its problems: a duplicate
	_DH_NODE_n__ key, gaps in _n_, roles that are neither true nor false, values that do not end in their line, and those listed
	under CLUSTER.CNF. *check* exits with 1 if it finds an error. The default file is _/etc/sysconfig/deephaven/cluster.cnf_;
	see *--file=* and *--installer-dir=*. The file is read with the caller's rights, and nothing in it is executed.

*cnf add* [_HOST_...]
	Step 1 of the vendor's page: drop the generated part, from _DH_NODE_COUNT=_ on, and add each _HOST_ as an etcd node with the
	next _n_ and the roles of *--role=*. An existing node with other roles gets _ROLE_ETCD=true_. Everything else is kept byte
	for byte, including comments and unknown keys. The change is shown as a diff. The file is replaced atomically, and the old
	one is kept beside it as _cluster.cnf.TIME.bak_. The command is refused if *check* finds an error. A _HOST_ that is already an
	etcd node stays as it is. Without _HOST_, only the generated part is dropped, so that the installer's jar can be run again.

	_HOST_ is a host name, an address, or _NAME_=_ADDRESS_. A new node gets a _NAME_: for an address, the name that resolves to it
	on this host. An address without a name is its own _NAME_; it is refused if the file has a _DH_DOMAIN_ROOT_, or a node
	that does not resolve and may be this one. _INSTALLER_ROUTE_ is written where the name does not lead to the address, or where the first
	node has one. _NAME_=_ADDRESS_ also gives that route to a node of the file whose name does not resolve.

*cnf remove* [*--all-roles*] _HOST_...
	After *dhetcd remove*, *replace* or *rescue*: drop the generated part, and remove each _HOST_ from the etcd nodes. A node
	with other roles gets _ROLE_ETCD=false_. Any other node, and with *--all-roles* every one, loses its lines, and later nodes
	are renumbered; comments stay. The diff and the old file are as with *cnf add*. A _HOST_ that is not an etcd node of the
	file is passed over; the last one is refused.

*install* *--installer-dir=*_DIR_ [*--expect=etcd-setup-check*]
	Steps 2 and 8 of the vendor's page: run the installer's jar if _cluster.cnf_ lacks its generated part, and then
	_master_install.sh_. Both run in transient units as the user who owns _DIR_, and only that user and root may be able to
	change its contents. _DIR_ may be in _/tmp_, as in the vendor's examples. The programs have a terminal, for *sudo*(8) with
	_requiretty_; a prompt on it reads end-of-file. Every line of output is logged, and errors as warnings.

	The job succeeds if the installer does. With *--expect=etcd-setup-check*, it also succeeds if the installer fails only in
	_etcd_configure.sh.setup_check_, as the page says it does until the new nodes are members. Otherwise the job has *failed*,
	and the installer's changes stay. It is refused while another job is running or queued. Needs the polkit action
	*org.dhetcd1.install*.

*grow* *--installer-dir=*_DIR_ _NODE_...
	The whole vendor's page in one job: *cnf add*, *install* up to the expected failure, *add*, and *install* to completion.
	Finished parts are skipped, so after a failure the same command does the rest. If the nodes cannot be added, the addition is
	rolled back as with *add*; they stay in _cluster.cnf_ (the old file is beside it), and so do the files that the installer
	copied to them. The job is refused if *cnf add* would refuse a node. If the installer fails, the job has *failed*, and nodes
	that are already members stay members. The options of *add* apply. To give the new nodes other roles, run *cnf add* with
	*--role=* first. Needs only *org.dhetcd1.install*, whose details name the nodes: a user who may run the installer on every
	host may also add them.

# WHAT A JOB LEAVES TO DO

A job that changes the members, or runs the installer up to its expected failure, ends with a list of tasks for the
operator. The lines begin with "Left to do:". They appear on the terminal, in the journal, in *dhetcd show* and the report,
and in JSON as *left*. They are derived from etcd's member list, the installed _cluster.cnf_ of the job's host, and the one
in the installer's folder. That folder is the one given to the job, the one from which this host last ran the installer, or
_DH_LOCAL_DIR_. Each task has one of these IDs:

_nodes-lack_, _members-lack_
	After an addition: files and keys of _config.yaml_ that all old members share and a new node does not; and those that a new
	node has, usually from a newer package, and no old member.

_cnf-add_, _cnf-remove_
	_cluster.cnf_ lacks a member, or has an etcd node that is not a member.

_replace_
	After *--expect*, instead of _cnf-add_ and _add_: _cluster.cnf_ has one new node, and lacks one member, which does not answer.

_cnf-check_
	_cluster.cnf_ has errors, was not found, or has names that do not resolve.

_add_
	After *install --expect=etcd-setup-check*: the new nodes are not yet members.

_installer_
	The installer has not run with the present members.

_clients_
	Hosts of _cluster.cnf_ that were not part of the job have the old endpoints until the installer has run.

_restart_
	The clients' files have changed, and Deephaven processes that are running may not read them again. dhetcd does not look for such processes.

# CLUSTER.CNF

A node is identified by these keys, as the vendor documents them:

_DH_NODE_n_NAME_
	Required. Free text where there is a _HOST_.

_DH_NODE_n_HOST_
	The host name; by default the _NAME_. It is looked up with _DH_DOMAIN_ROOT_ appended, and otherwise as it is.

_DH_NODE_n_INSTALLER_ROUTE_
	The name or address for the installer's ssh.

A node is the etcd member that has one of the addresses which these resolve to. _DH_NODE_n_ADDRESS_ is read too. In a file without any
_NAME_, new nodes get the one key besides roles that each node has with a value of its own, or that of *--host-key=*.

The installer reads the file both as Java properties and with bash. These are errors, each reported with its line: a byte order mark,
CRLF outside comments, and, in a node's key, _export_, single or typographic quotes, lower case and spaces around "=". For the first three the message has
the *sed*(1) command that corrects the file. A comment behind a node's value, _export_ before another key and a missing _NAME_ are
warnings. The file may have 1 MiB, 5000 lines and 999 nodes.

# SEE ALSO

*dhetcd*(1), *dhetcd-steps*(7)
