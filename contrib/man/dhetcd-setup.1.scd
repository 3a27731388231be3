dhetcd-setup(1)

# NAME

dhetcd-setup - prepare hosts for dhetcd, or revoke their access

# SYNOPSIS

*dhetcd setup* [_OPTION_...] [[_USER_@]_NODE_...]

*dhetcd setup --remove* [*--yes*] _NODE_...|*--all*

# DESCRIPTION

dhetcd must be installed on every member and every new node, and these hosts must be able to log in to each
other. *dhetcd setup* arranges both, using your own ssh login and sudo access.

Run it on one member. It prepares all members, each _NODE_, and any nodes from an earlier setup that have not
been added yet. It lists the changes and asks for confirmation. It then completes each of these steps on all
hosts before starting the next:

. Install the package where dhetcd is missing or older, using *apt-get*, *dnf* or *rpm*.
. Create an ssh key on each host. The private key never leaves its host.
. Authorize the keys of the other hosts for the user *dhetcd-ssh*, and store their host keys, replacing
  outdated ones.
. Test the login from each host to every other, at the address and port that its sshd reports.
. Store the login settings on each host, and copy the dhetcd settings of this host.

Finally, setup checks whether the nodes can be added, and prints the next command. Running it a second time
changes nothing.

## Keys

*A key created by setup is equivalent to root access on the other hosts.* It is authorized with the
options *restrict*, *command="systemd-stdio-bridge"* and *from=*, which lists the addresses of its host. Run
setup again if a host's addresses or sshd port change.

If *User=* in *dhetcd.conf*(5) is set to a user other than root, the keys are authorized for that user, who is
added to the group *dhetcd-ssh*. The doctor cannot read that user's authorized keys.

## Earlier logins

A host uses one login for all other hosts. If you have set up that login manually and it reaches all hosts of the
setup, the host keeps it in these cases:

- The command names no _NODE_. To switch to the keys of setup without adding a node, name a member.
- dhetcd answers through that login on a host that is not part of the setup. Name that host too. Setup tries the
  nodes of the installed _cluster.cnf_, scheduled nodes, hosts accepted with *dhetcd trust*, and those with a
  *HostName=*. It cannot find any others, or those that are switched off.

If only the manual login reaches such a host, and only the new key reaches a _NODE_, setup fails and keeps the
manual login.

## Copied settings

Settings that a host has in its own files are preserved. *IdentityFile=* and *KnownHostsFile=* are never
copied. *CAFile=*, *CertFile=*, *KeyFile=* and the backup *Directory=* are copied only to hosts on which the
path exists. The files that settings refer to are not copied.

A host that has no _notify.conf_ receives the one from this host. If the backup timer or the doctor timer is
enabled on this host, it is also enabled on each _NODE_ that is not a member yet.

# YOUR LOGIN

Setup logs in to each host once, using your ssh agent and _~/.ssh/config_. Under sudo, it also tries root's
keys. Each _NODE_ is passed to ssh as you typed it. To use a particular host name or user for an existing
member, list that member too. A host is rejected if its host key has changed, or if it does not have the
address of the node.

You must be allowed to run a shell with *sudo*(8) on every host, including this one. If your sudo rules forbid
that, follow "Manual setup" in _/usr/share/doc/dhetcd/installing.md_ instead.

Setup asks for your password once. It asks again for a host that rejects the password, or whose host key ssh
accepted without checking. Any other sudo prompt is passed on to you. With the sudo option
_passprompt\_override_, every prompt is passed on, because setup cannot tell which one asks for the
password.

Setup does not prompt if there is no terminal, if you pass *--no-ask-password*, or if it runs under a sudo
that logs input. If you suspend it with Ctrl-Z and resume it, the prompt is repeated.

# OPTIONS

*--package=*_FILE_
	The .deb or .rpm file to install. Without this option, every host must already have the same dhetcd
	version as this one.

*--mail=*_ADDRESS_[,...]
	Send notifications to these addresses, by setting *MAIL_TO=* on every host. Each host needs
	*sendmail*. See *dhetcd-monitor*(8).

*--installer-dir=*_DIR_
	Check the Deephaven installer in _DIR_, and store the path as *Directory=* in the [install] section,
	on this host only. From then on, *dhetcd-add@.service*(8) runs the installer, so anyone who may start
	that unit can run it.

	If you give no nodes and no other options, setup only stores the path, and contacts no other host.

*--nights*
	Enable *dhetcd-backup.timer* and *dhetcd-doctor.timer* on every host. They do nothing on a host until
	it has an etcd configuration or the root client.

*--remove*
	Remove the key of each _NODE_ from all hosts, close its open connections, and check every source of
	authorized keys that sshd is configured to use. This is refused for a current member.

*--all*
	With *--remove*, revoke and delete every key that setup has created. The backup and doctor timers need
	these keys, so they are disabled. This is refused while a member is unreachable, or while a job, a
	schedule or an order is pending. See ORDERS in *dhetcd-history*(7).

*--yes*
	Do not ask for confirmation.

# FAILURES

If setup fails or is interrupted, run the same command again to continue. Setup edits only its own lines in
_authorized_keys_, and a host switches to a new key only after the key has worked everywhere. A package
installation that has started always runs to completion.

Setup changes nothing if it cannot log in to a _NODE_, or if sshd does not read the user's
_.ssh/authorized_keys_. The same applies if a host is reachable only through the jump host in your own ssh
configuration, because jobs do not use your login.

Any other unreachable host is skipped. If its etcd is down too, setup prepares _NODE_ as its replacement.

An unreachable package repository matters only if a host is missing a dependency. Setup then reports the
package and its repository.

If one host cannot connect to another, setup prints the firewalld or ufw command that opens the ssh port. If
the login fails in any other way, setup quotes ssh's error and the reason from the log of the other host's
sshd, such as *AllowUsers* or a PAM module.

# HOSTS THAT LEAVE

*dhetcd remove* and *dhetcd replace* revoke the key of the former member on all hosts of the job. The
remaining members keep their access to it, so that they can stop its etcd if it comes back;
see *dhetcd-history*(7). Run setup again before you add a former member back. A rollback, a rescue or a
restore does not revoke any key.

The job summary lists the hosts that may still accept the revoked key. A host is listed if it:

- is unreachable, or has not been added yet
- has another copy of the key, or an open connection from the former member
- uses an *AuthorizedKeysCommand*, or a different *User=*

This check queries the sshd configuration. A socket-activated sshd older than OpenSSH 9.3 can be queried only
if _/run/sshd_ exists.

# EXIT STATUS

*0*
	Setup is complete. Deephaven or etcd may still be missing on the new nodes.

*1*
	A running member or a _NODE_ was not set up, or the addition would be refused.

*2*
	The command line is invalid.

# FILES

_/etc/dhetcd/ssh/id_setup_
	The private key of this host. On a clone with a different address, setup creates a new one.

_/var/lib/dhetcd-ssh/.ssh/authorized_keys_
	One line for each of the other hosts, with the comment *dhetcd-setup:*_ADDRESS_.

_/etc/dhetcd/dhetcd.conf.d/90-setup.conf_
	*User=*, *IdentityFile=*, *HostName=*, *HostPort=* and the copied settings. If you later change one of
	these in _dhetcd.conf_, this file overrides your change until you run setup again.

_/etc/dhetcd/dhetcd.conf.d/90-installer.conf_
	The path given with *--installer-dir=*.

# EXAMPLES

Prepare the members and two new nodes, with mail notifications and nightly backups:

```
dhetcd setup --package=dhetcd.deb --mail=ops@example.com --nights \\
    10.128.1.150 10.128.1.151
```

Configure *dhetcd-add@.service* on this host to run the Deephaven installer:

```
dhetcd setup --installer-dir=/opt/deephaven/installer
```

Revoke the access of a host that has left the cluster:

```
dhetcd setup --remove 10.128.1.151
```

# SEE ALSO

*dhetcd*(1), *dhetcd-doctor*(1), *dhetcd.conf*(5), *sshd*(8)
