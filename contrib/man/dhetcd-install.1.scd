dhetcd-install(1)

# NAME

dhetcd-install - run the vendor's installer, and edit its cluster.cnf

# SYNOPSIS

*dhetcd* [OPTION...] *cnf* *show*|*check*|*add* [_HOST_...]++
*dhetcd* [OPTION...] *install* *--installer-dir=*_DIR_ [*--expect=etcd-setup-check*]++
*dhetcd* [OPTION...] *grow* *--installer-dir=*_DIR_ _NODE_...

# VERBS

*cnf show*, *cnf check*
	Show the nodes of the installer's _cluster.cnf_ and their roles, or only what is wrong with it: a _DH_NODE_n__ key that is
	there twice, gaps in _n_, roles that are neither true nor false, values that do not end in their line. The exit code of
	*check* is 1 where something is an error. The file is _/etc/sysconfig/deephaven/cluster.cnf_; see *--file=* and
	*--installer-dir=*. Done as the user who runs it; nothing in the file is ever run.

*cnf add* [_HOST_...]
	Step 1 of the vendor's page: drop what the installer generated, from _DH_NODE_COUNT=_ on, and add each _HOST_ as an etcd
	node with the next _n_, with the roles of *--role=*. One that is there in other roles gets _ROLE_ETCD=true_ in its own
	place. Everything else, comments and unknown keys too, is kept byte for byte. What is changed is shown as a diff; the
	file is replaced atomically, and the old one kept beside it as _cluster.cnf.TIME.bak_. Refused, with nothing changed, where
	*check* finds an error, or a _HOST_ is an etcd node in it already. Without _HOST_ only the generated part is dropped, so
	that the installer's jar can be run again.

	How a node names its host is not documented: it is taken from the nodes that are there, the one key besides roles that
	each of them has with a value of its own. Where that is not clear, give it with *--host-key=*.

*install* *--installer-dir=*_DIR_ [*--expect=etcd-setup-check*]
	Steps 2 and 8 of the vendor's page: run the installer's jar, where _cluster.cnf_ lacks what it generates, and
	_master_install.sh_, as the user who owns _DIR_; nobody else, but root, may be able to change what is in it. Both are
	transient units of their own. Every line is in the journal, those that report an error as warnings. It is a job like any other, and
	succeeds where the installer does, or, with *--expect=etcd-setup-check*, where that
	failed in _etcd_configure.sh.setup_check_ and nowhere else, as the page says it does as long as the new nodes are no
	members. Otherwise it has *failed*: what the installer has done stays. It is refused where another job runs or waits.
	polkit asks for *org.dhetcd1.install*.

*grow* *--installer-dir=*_DIR_ _NODE_...
	The vendor's page from its first step to its last, as one job: *cnf add*, *install* up to the expected failure, *add*, and *install* to its
	end. What is so already is skipped: after a failure, once its cause is fixed, the same command does the rest. When the nodes cannot be
	added, they are taken out again as with *add*; _cluster.cnf_ keeps them (the old one is beside it), and what the installer copied to them
	stays. Where _cluster.cnf_ names its hosts by name, or *cnf add* could not find out how, enter the new nodes first: it is left as it is, with
	a warning. Where the installer fails, the job has *failed*; nodes that are members by then stay members. The options of *add* hold. For roles of the new nodes run *cnf add* with *--role=* first. polkit asks for *org.dhetcd1.install* alone, which
	names the nodes: who may have the installer change every host may have them added.

# SEE ALSO

*dhetcd*(1), *dhetcd-steps*(7)
