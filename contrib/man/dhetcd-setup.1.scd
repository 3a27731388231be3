dhetcd-setup(1)

# NAME

dhetcd-setup - prepare hosts for dhetcd, or revoke their access

# SYNOPSIS

*dhetcd setup* [_OPTION_...] [[_USER_@]_NODE_...]

*dhetcd setup --remove* [*--yes*] _NODE_...|*--all*

# DESCRIPTION

*dhetcd setup* installs dhetcd on all members and on each _NODE_, lets these hosts log in to each other, and copies
the settings of this host. Run it on one member. It lists the changes and asks for confirmation. If it fails or is
interrupted, run it again.

Setup uses your own ssh agent and _~/.ssh/config_, and you must be allowed to run a shell with *sudo*(8) on every
host. Otherwise, or if the hosts reach each other only through a jump host, follow "Manual setup" in
_installing.md_. An unreachable member is skipped.

## Keys

*A key created by setup is equivalent to root access on the other hosts.* It is authorized for the user
*dhetcd-ssh*, or for *User=*, with the options *restrict*, *command="systemd-stdio-bridge"* and *from=*. Run setup
again if a host's addresses or sshd port change, and before you add a former member back.

A host keeps a login that you have set up manually if the command names no _NODE_, or if that login also reaches a
dhetcd host that the command does not name. To switch to the keys of setup, name all hosts.

*dhetcd remove* and *dhetcd replace* revoke the key of the former member, and list the hosts that may still accept
it. The members keep their own access to that host, so that they can stop its etcd if it returns. A rollback, a
rescue or a restore revokes no key.

## Scripts that root does not own

Jobs run the Deephaven scripts as root, so anyone who can change those scripts gains root access. If a user other than
root can do so on any host, setup names that user and asks whether you accept this. If you do, it sets
*WritableByOthers=yes* on all its hosts, including those that have no Deephaven yet. *--yes* does not answer this
question.

If you decline, or if there is no terminal, setup makes its other changes and prints the command that you can run later.
Until then, jobs that need the scripts are refused. To withdraw your trust, delete _90-script-owner.conf_ on every host,
and run setup again. On hosts that you have set up manually, set *WritableByOthers=* in *dhetcd.conf*(5) instead.

## Copied settings

A host keeps the settings in its own files. *IdentityFile=* and *KnownHostsFile=* are never copied, and other paths
only to hosts on which they exist. A host without a _notify.conf_ receives this host's. New nodes get the backup
and doctor timers if this host has them.

# OPTIONS

*--package=*_FILE_
	The .deb or .rpm file to install where dhetcd is missing or older.

*--mail=*_ADDRESS_[,...]
	Send the notifications of every host to these addresses. See *dhetcd-monitor*(8).

*--installer-dir=*_DIR_
	Make *dhetcd-add@.service*(8) on this host run the installer in _DIR_. Anyone who may start that unit can
	then run it. Without nodes and other options, no other host is contacted.

*--nights*
	Enable *dhetcd-backup.timer* and *dhetcd-doctor.timer* on every host.

*--trust-script-owner*
	Set *WritableByOthers=yes* on every host without asking. See "Scripts that root does not own".

*--remove*
	Remove the key of each _NODE_ from all hosts, and close its connections. Refused for a member.

*--all*
	With *--remove*, revoke and delete every key that setup has created, and disable both timers. Refused
	while a member is unreachable, or a job, a schedule or an order is pending.

# EXIT STATUS

Setup exits with 0 if it is complete, even if the new nodes still lack Deephaven or etcd. It exits with 1 if a
running member or a _NODE_ was not set up, or if the addition would be refused for another reason. It does not check the
addition while a new node lacks Deephaven. If only the addition would be refused, the changes that setup has made remain
in place. Fix the cause and run setup again.

# FILES

_/etc/dhetcd/ssh/id_setup_
	The private key, which never leaves its host.

_/var/lib/dhetcd-ssh/.ssh/authorized_keys_
	One line for each other host, with the comment *dhetcd-setup:*_ADDRESS_.

_/etc/dhetcd/dhetcd.conf.d/90-setup.conf_, _90-installer.conf_, _90-script-owner.conf_
	The login and the copied settings, the installer directory, and *WritableByOthers=*. These files override
	_dhetcd.conf_.

# SEE ALSO

*dhetcd*(1), *dhetcd-doctor*(1), *dhetcd.conf*(5), *sshd*(8)
