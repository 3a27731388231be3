dhetcd-install(1)

# NAME

dhetcd-install - run the vendor's installer, and edit its cluster.cnf

# SYNOPSIS

*dhetcd* [OPTION...] *cnf* *show*|*check*|*add*|*remove* [_HOST_...]++
*dhetcd* [OPTION...] *install* *--installer-dir=*_DIR_ [*--expect=etcd-setup-check*]++
*dhetcd* [OPTION...] *grow* *--installer-dir=*_DIR_ _NODE_...

# VERBS

*cnf show*, *cnf check*
	Show the nodes of the installer's _cluster.cnf_ with their roles and addresses, or only what is wrong with it: a _DH_NODE_n__ key that is
	there twice, gaps in _n_, roles that are neither true nor false, values that do not end in their line, and what is listed under CLUSTER.CNF. The exit code of
	*check* is 1 where something is an error. The file is _/etc/sysconfig/deephaven/cluster.cnf_; see *--file=* and
	*--installer-dir=*. Done as the user who runs it; nothing in the file is ever run.

*cnf add* [_HOST_...]
	Step 1 of the vendor's page: drop what the installer generated, from _DH_NODE_COUNT=_ on, and add each _HOST_ as an etcd
	node with the next _n_, with the roles of *--role=*. One that is there in other roles gets _ROLE_ETCD=true_ in its own
	place. Everything else, comments and unknown keys too, is kept byte for byte. What is changed is shown as a diff; the
	file is replaced atomically, and the old one kept beside it as _cluster.cnf.TIME.bak_. Refused, with nothing changed, where
	*check* finds an error, or a _HOST_ is an etcd node in it already. Without _HOST_ only the generated part is dropped, so
	that the installer's jar can be run again.

	_HOST_ is a host name, an address, or _NAME_=_ADDRESS_. A new node gets a _NAME_: for an address, the name that resolves to it
	on this host. An address without a name is its own _NAME_; it is refused if the file has a _DH_DOMAIN_ROOT_, or a node
	that does not resolve and may be this one. _INSTALLER_ROUTE_ is written where the name does not lead to the address, or where the first
	node has one. _NAME_=_ADDRESS_ also gives that route to a node of the file whose name does not resolve.

*cnf remove* [*--all-roles*] _HOST_...
	After *dhetcd remove*, *replace* or *rescue*: drop the generated part, and make each _HOST_ cease to be an etcd node. A node with other roles gets
	_ROLE_ETCD=false_. Any other node, and with *--all-roles* every one, loses its lines, and the nodes after it move up by one number;
	comments stay. The diff and the old file are as with *cnf add*. Refused where _HOST_ is not an etcd node of the file, or is the last.

*install* *--installer-dir=*_DIR_ [*--expect=etcd-setup-check*]
	Steps 2 and 8 of the vendor's page: run the installer's jar, where _cluster.cnf_ lacks what it generates, and
	_master_install.sh_, as the user who owns _DIR_; nobody else, but root, may be able to change what is in it. Both are
	transient units of their own. _DIR_ may lie in _/tmp_, as in the vendor's examples. They have a terminal, for *sudo*(8) with _requiretty_; a question
	that is asked there gets the end of the file as its answer. Every line is in the journal, those that report an error as warnings. It is a job like any other, and
	succeeds where the installer does, or, with *--expect=etcd-setup-check*, where that
	failed in _etcd_configure.sh.setup_check_ and nowhere else, as the page says it does as long as the new nodes are no
	members. Otherwise it has *failed*: what the installer has done stays. It is refused where another job runs or waits.
	polkit asks for *org.dhetcd1.install*.

*grow* *--installer-dir=*_DIR_ _NODE_...
	The vendor's page from its first step to its last, as one job: *cnf add*, *install* up to the expected failure, *add*, and *install* to its
	end. What is so already is skipped: after a failure, once its cause is fixed, the same command does the rest. When the nodes cannot be
	added, they are taken out again as with *add*; _cluster.cnf_ keeps them (the old one is beside it), and what the installer copied to them
	stays. It is refused, with nothing changed, where *cnf add* would refuse a node. Where the installer fails, the job has *failed*; nodes that are members by then stay members. The options of *add* hold. For roles of the new nodes run *cnf add* with *--role=* first. polkit asks for *org.dhetcd1.install* alone, which
	names the nodes: who may have the installer change every host may have them added.

# WHAT A JOB LEAVES TO DO

A job that changes the members, or runs the installer up to its expected failure, ends with what is left for the operator. The lines begin with
"Left to do:"; they are in the terminal, the journal, *dhetcd show* and the report, and in JSON as *left*. They follow from etcd's member list,
the installed _cluster.cnf_ of the job's host, and the one in the installer's folder. That folder is the job's own, the one from which this host
ran the installer last, or _DH_LOCAL_DIR_. Each has one of these IDs:

_cnf-add_, _cnf-remove_
	_cluster.cnf_ lacks a member, or has an etcd node that is no member.

_cnf-check_
	_cluster.cnf_ has errors, was not found, or has names that do not resolve.

_add_
	After *install --expect=etcd-setup-check*: the new nodes are no members yet.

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
