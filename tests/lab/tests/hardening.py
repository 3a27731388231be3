# SPDX-License-Identifier: LGPL-2.1-or-later
"""What STIG and CIS ask of a host, as far as dhetcd meets it."""

from dhlab import Lab

INSTALLER = "/opt/deephaven/installer"

HOST = f"""
sed -i -E '/^UMASK/d; /^USERGROUPS_ENAB/d' /etc/login.defs
printf 'UMASK 027\\nUSERGROUPS_ENAB no\\n' >>/etc/login.defs
echo 'session optional pam_umask.so' >>/etc/pam.d/common-session
umask 027
chgrp -R irisadmin /usr/illumon
chmod -R g-w,o= /usr/illumon

for account in $(awk -F: '$3 > 0 && $3 < 1000 && $7 !~ /nologin/ {{ print $1 }}' /etc/passwd); do
    usermod --shell /usr/sbin/nologin "$account"
done
useradd --create-home --shell /bin/bash --groups dhetcd-ssh deploy
useradd --create-home --shell /bin/bash --groups dhetcd,systemd-journal alice

printf 'Defaults use_pty, requiretty\\nirisadmin ALL=(ALL) NOPASSWD: ALL\\n' >/etc/sudoers.d/hardened
chown -R irisadmin: {INSTALLER}

rm /etc/dhetcd/ssh/id_ed25519* /root/.ssh/authorized_keys
ssh-keygen -q -t ecdsa -N '' -f /etc/dhetcd/ssh/id_ecdsa
ssh-keygen -q -t ecdsa -N '' -f /etc/ssh/ssh_host_ecdsa_key
printf '[ssh]\\nUser=deploy\\n' >/etc/dhetcd/dhetcd.conf.d/40-user.conf
echo 'For authorized use only.' >/etc/issue.net
chmod 644 /etc/issue.net
cat >/etc/ssh/sshd_config.d/00-hardened.conf <<END
PermitRootLogin no
Banner /etc/issue.net
MaxAuthTries 4
HostKey /etc/ssh/ssh_host_ecdsa_key
HostKeyAlgorithms ecdsa-sha2-nistp256,rsa-sha2-512
PubkeyAcceptedAlgorithms ecdsa-sha2-nistp256,rsa-sha2-512
KexAlgorithms ecdh-sha2-nistp256
Ciphers aes256-gcm@openssh.com
END
systemctl reload ssh
"""

KEYS = """
umask 027
runuser -u deploy -- mkdir -m 700 /home/deploy/.ssh
printf %s "$1" | runuser -u deploy -- tee /home/deploy/.ssh/authorized_keys >/dev/null
printf %s "$2" >/etc/ssh/ssh_known_hosts
"""

INSTALLER_LOGIN = """
echo 'Defaults:irisadmin !requiretty' >/etc/sudoers.d/installer
runuser -u irisadmin -- mkdir -p -m 700 /home/irisadmin/.ssh
printf %s "$1" | runuser -u irisadmin -- tee /home/irisadmin/.ssh/authorized_keys >/dev/null
chmod 600 /home/irisadmin/.ssh/authorized_keys
"""

# These are settings of the kernel, which a container shares with the machine that runs the lab.
KERNEL = """
systemd-detect-virt --quiet --vm && ! systemd-detect-virt --quiet --container || exit 1
echo 'user.max_user_namespaces = 0' >/etc/sysctl.d/90-hardened.conf
restorecon -R /etc /home
systemctl restart systemd-sysctl
"""


def harden(lab: Lab) -> None:
    """Hosts reach each other as the ordinary account "deploy", with FIPS algorithms only. "alice" is an operator."""
    lab.all(lambda host: host.exec(["sh", "-ec", HOST]))
    allowed = "".join('restrict,command="systemd-stdio-bridge" ' + host.read("/etc/dhetcd/ssh/id_ecdsa.pub")
                      for host in lab.hosts)
    known = "".join(f"{host.name},{host.address} " + host.read("/etc/ssh/ssh_host_ecdsa_key.pub") for host in lab.hosts)
    lab.all(lambda host: host.exec(["sh", "-ec", KEYS, "keys", allowed, known]))
    for name in lab.vm:
        lab.exec(name, ["sh", "-ec", KERNEL + "sync"])


def allow_installer_logins(lab: Lab, installer_host: str) -> None:
    """Lets irisadmin log in to every host from this one, and use sudo there without a terminal."""
    key = "/home/irisadmin/.ssh/id_ecdsa"
    lab.exec(installer_host, ["runuser", "-u", "irisadmin", "--", "sh", "-ec",
                              f"mkdir -p -m 700 /home/irisadmin/.ssh; ssh-keygen -q -t ecdsa -N '' -f {key}"])
    public = lab.read(installer_host, f"{key}.pub")
    lab.all(lambda host: host.exec(["sh", "-ec", INSTALLER_LOGIN, "login", public]))
