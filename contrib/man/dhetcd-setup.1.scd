dhetcd-setup(1)

# NAME

dhetcd-setup - prepare the members and new nodes for dhetcd, and revoke a host's access

# SYNOPSIS

*dhetcd setup* [*--package=*_FILE_] [*--mail=*_ADDRESS_] [*--nights*] [*--installer-dir=*_DIR_] [*--yes*] [[_USER_@]_NODE_...]

*dhetcd setup --remove* [*--yes*] _NODE_...|*--all*

# DESCRIPTION

Run on one member, setup prepares all members, each _NODE_, and the nodes of an earlier setup that are not added yet. It shows its changes,
and asks. Then it takes each step on all hosts before the next:

. It installs the package where dhetcd is missing or older, with *apt-get*, *dnf* or *rpm*.
. Each host makes its own ssh key, whose private part never leaves it.
. Each host accepts the others' keys for the account *dhetcd-ssh*, and pins their host keys, replacing outdated ones.
. Each host logs in to every other, at the address and port that its sshd names.
. Each host stores its login and this host's settings. A host without _notify.conf_ gets this host's. A _NODE_ that is not a
  member yet gets those timers of *--nights* that are enabled on this host.

It ends with the plan's verdict and the next command. A second run changes nothing.

A key has the options *restrict*, *command="systemd-stdio-bridge"* and *from=*, with its host's addresses. Run setup again if those or sshd's port
change. *Such a key equals root.*

If *User=* in *dhetcd.conf*(5) is not root, that account accepts the keys, and joins the group *dhetcd-ssh*. The doctor cannot read its keys.

A host keeps the settings in its own files. *IdentityFile=* and *KnownHostsFile=* are not copied. *CAFile=*, *CertFile=*, *KeyFile=* and the
backups' *Directory=* are copied only to hosts that have the path. No file that a setting names is copied.

# YOUR LOGIN

Setup logs in to each host once, with your agent and _~/.ssh/config_; under sudo it also tries root's keys. ssh gets a _NODE_ as you typed it.
To choose a member's name or user, list that member too. A host is refused if its host key has changed, or if it lacks the node's address.

On each host, this one included, *sudo*(8) has to allow you a shell. Setup asks for the password once, and again where it is wrong or ssh has
accepted a host key unchecked. You answer any other question, and with _passprompt\_override_ every question, since sudo then hides
which one is for the password. Setup asks nothing without a terminal, with *--no-ask-password*, or under a sudo that logs your input.
After Ctrl-Z and *fg* it repeats its question.

# OPTIONS

*--package=*_FILE_
	The .deb or .rpm to install. Without it, every host must already have this host's version.

*--mail=*_ADDRESS_,...
	Set *MAIL_TO=* on every host; see *dhetcd-monitor*(8). Each host needs *sendmail*.

*--installer-dir=*_DIR_
	Check that folder, and store it as *Directory=* of [install] in _dhetcd.conf.d/90-installer.conf_, on this host alone. Whoever may start
	*dhetcd-add@.service*(8) can then run the installer. Given alone, it contacts no other host. Without nodes and other options, nothing else is set
	up.

*--nights*
	Enable *dhetcd-backup.timer* and *dhetcd-doctor.timer* on every host. They do nothing until it has etcd's configuration
	or the root client.

*--remove*
	Remove the key of each _NODE_ from all hosts, end its connections, and check each source of keys that sshd names. A member is refused.

*--remove --all*
	Revoke and delete every key of setup, and disable the timers of *--nights*, which need it. It is refused while a job, schedule or order is open, or a member is unreachable.

# FAILURES

After a failure or an interruption, the same command continues. Setup edits only its own lines in _authorized_keys_, and a host switches to its
new key only after that has worked everywhere. A package's installation runs to its end.

A repository that does not answer matters only if the host lacks a package. Setup then names that package and its repository. For a closed port it
prints firewalld's or ufw's command.

Nothing is changed if the login to a _NODE_ fails, a bastion is in the way, or sshd does not read the account's _.ssh/authorized_keys_. Any
other unreachable host is left out. If its etcd is down too, setup prepares _NODE_ as its replacement.

# HOSTS THAT LEAVE

*dhetcd remove* and *dhetcd replace* revoke the former member's key on all hosts of the job. The members keep their access to it, so that it
gets its order; see *dhetcd-history*(7). "Left to do" names the hosts that may still accept the key: those that are unreachable or not added
yet, or have a copy of it, an open connection, an *AuthorizedKeysCommand*, or another *User=*.

The check needs sshd's settings. A socket-activated sshd older than OpenSSH 9.3 tells them only once _/run/sshd_ exists.

A rollback, rescue or restore revokes no key. To add a former member again, set it up again.

# EXIT STATUS

0 on success; 2 for invalid usage; 1 if a living member or a _NODE_ was not set up, or the addition would be refused. A new node may still lack
Deephaven or etcd.

# FILES

_/etc/dhetcd/ssh/id_setup_
	This host's key. A clone at another address gets a new one.

_/var/lib/dhetcd-ssh/.ssh/authorized_keys_
	A line for each other host, with the comment *dhetcd-setup:*_ADDRESS_.

_/etc/dhetcd/dhetcd.conf.d/90-setup.conf_
	*User=*, *IdentityFile=*, *HostName=*, *HostPort=*, and the copied settings. It overrides a later edit of _dhetcd.conf_ until setup runs again.

# SEE ALSO

*dhetcd*(1), *dhetcd-doctor*(1), *dhetcd.conf*(5), *sshd*(8)
