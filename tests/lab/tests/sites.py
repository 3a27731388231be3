# SPDX-License-Identifier: LGPL-2.1-or-later
"""Installations that differ from the stand-ins. Each is a shell script that changes a host, and on each the vendor's
page (tests/bench/by-page) works."""

PRELUDE = r"""
GENERATOR=/usr/illumon/latest/install/etcd/config_generator.sh
TEMPLATES=/usr/illumon/latest/install/etcd/templates.sh
PACKAGER=/usr/illumon/latest/install/config_packager.sh
ENABLE=/usr/illumon/latest/install/etcd/enable_dh_etcd_systemd.sh
# before FILE PATTERN TEXT, instead FILE PATTERN TEXT: of the one line that matches.
edit() {
    [ "$(grep -c -- "$3" "$2")" = 1 ] || { echo "no single line of $2 matches $3" >&2; exit 1; }
    HOW=$1 AT=$(grep -n -- "$3" "$2" | cut -d: -f1) TEXT=$4 awk '
        NR == ENVIRON["AT"] { print ENVIRON["TEXT"]; if (ENVIRON["HOW"] == "instead") next } 1' "$2" >/tmp/edited
    cat /tmp/edited >"$2"
}
before() { edit before "$@"; }
instead() { edit instead "$@"; }
"""

# ---- the layout of the package

FLAT_SERVER_HALF = r"""
before $GENERATOR '^find "$top" -type d' 'for d in "$top"/server/*/; do n=$(basename "$d")
    mv "$d/config.yaml" "$top/server/config-$n.yaml"; mv "$d/ssl" "$top/server/ssl-$n"; rmdir "$d"; done'
before $PACKAGER 'holds no server' 'mkdir "$from"; mv "$top/server/config-$1.yaml" "$from/config.yaml"
    mv "$top/server/ssl-$1" "$from/ssl"'
"""

ARCHIVE_FOR_EACH_SERVER = r"""
before $GENERATOR '^find "$top" -type d' 'rm -r "$top/ca"; for d in "$top"/server/*/; do n=$(basename "$d")
    tar -C "$top/server" -czf "$top/server/$n.tgz" "$n"; rm -r "$d"; done'
before $PACKAGER 'holds no server' 'tar -C "$top/server" -xzf "$from.tgz"'
"""

LINKS_IN_THE_PACKAGE = r"""
before $GENERATOR '^find "$top" -type d' 'ln -s "$ETC_DH/$cluster_id" "$top/server/latest"
ln -f "$top/client/schema/endpoints" "$top/client/schema-ro/endpoints"'
"""

FILE_BESIDE_THE_TOP = r"""
instead $GENERATOR '^tar -czf' 'date >"$work/README"; tar -czf "$DH_CONFIG/$PACKAGE" -C "$work" README dh-etcd'
"""

# ---- how the scripts share the work

PACKAGER_READS_AS_ADMIN = r"""
instead $PACKAGER '^tar -xzf' 'chown "$DH_ADMIN_USER" "$work"
sudo -n -u "$DH_ADMIN_USER" tar -xzf "$PWD/$PACKAGE" -C "$work"'
"""

ENABLE_GIVES_FILES_TO_ETCD = r"""
sed -i '/$ETC_DH\|$to\//s/-o etcd -g "$DH_ADMIN_GROUP"/-o root -g root/' $PACKAGER
before $ENABLE '^cat >' 'chown -R "etcd:$DH_ADMIN_GROUP" "$ETC_DH"'
"""

UNIT_IN_USR_LIB = r"""
sed -i 's|>/etc/systemd/system/|>/usr/lib/systemd/system/|' $ENABLE
before $ENABLE '^systemctl daemon-reload' 'ln -sf /dev/null /etc/systemd/system/etcd2.service
printf "[Timer]\nOnCalendar=weekly\n" >/etc/systemd/system/dh-etcd-defrag.timer'
"""

UNIT_LINKED_FROM_THE_TREE = r"""
sed -n '/^\[Unit\]/,/^WantedBy/p' $ENABLE >/usr/illumon/latest/install/etcd/dh-etcd.service
sed -i '/^cat >/,/^UNIT/d; s|enable dh-etcd|enable /usr/illumon/latest/install/etcd/dh-etcd.service|' $ENABLE
"""

SIMPLE_UNIT_WITH_ENVIRONMENT = r"""
before $ENABLE '^cat >' 'echo ETCD_OPTIONS= >/etc/default/dh-etcd'
instead $ENABLE '^Type=notify' 'EnvironmentFile=/etc/default/dh-etcd'
"""

UNIT_STARTS_A_WRAPPER = r"""
printf '#!/bin/sh\nexec /usr/bin/etcd --config-file /etc/etcd/dh/latest/config.yaml\n' \
    >/usr/illumon/latest/bin/start_etcd
chmod 755 /usr/illumon/latest/bin/start_etcd
for file in $ENABLE /etc/systemd/system/dh-etcd.service; do
    [ ! -e $file ] || sed -i 's|^ExecStart=.*|ExecStart=/usr/illumon/latest/bin/start_etcd|' $file
done
systemctl daemon-reload
"""

GENERATOR_INSTALLS_ITS_NODE = r"""
before $GENERATOR '^echo "Created' '(cd "$DH_CONFIG" &&
    /usr/illumon/latest/install/config_packager.sh etcd unpackage-server 1)'
"""

SCRIPTS_LOOK_FOR_THE_DATA = r"""
before $GENERATOR '^work=' '[ -d "$VAR_DH/$cluster_id" ] || fail "there is no cluster $cluster_id on this host"'
before $PACKAGER 'echo "Unpacked the etcd server' 'install -d -o etcd -g "$DH_ADMIN_GROUP" "$VAR_DH" "$VAR_DH/$id"'
before $ENABLE '^install -d -m 0750' '[ "$(stat -c %U "$VAR_DH/$id")" = etcd ] || fail "unpack the server first"'
"""

PACKAGER_KEEPS_OLD_FOLDERS = r"""
before $PACKAGER '^    install -d -m 0755 /etc/sysconfig/deephaven' '[ ! -d "$DH_CONFIG/client" ] ||
    mv "$DH_CONFIG/client" "$DH_CONFIG/client.$(date +%s%N)"'
before $PACKAGER 'echo "Unpacked $done_count' '[ "$PWD" = "$DH_CONFIG" ] || rm "$PACKAGE"'
"""

CONFIG_IS_A_LINK = r"""
sed -i 's|^listen-peer-urls:.*|listen-peer-urls: https://0.0.0.0:2380|
        s|^listen-client-urls:.*|listen-client-urls: https://0.0.0.0:2379|' $TEMPLATES
before $PACKAGER '^    link=$id' 'mv "$to/config.yaml" "$to/config-$1.yaml"; ln -s "config-$1.yaml" "$to/config.yaml"'
"""

# ---- what else the scripts write

SCRIPTS_TAKE_A_LOCK = r"""
for script in $GENERATOR $PACKAGER $ENABLE; do
    before $script '^write_elsewhere' 'exec 9>/run/lock/deephaven.lock; flock 9'
done
"""

SCRIPTS_WRITE_TO_HOME = r"""
before $GENERATOR '^write_elsewhere' 'mkdir -p ~/.cache/deephaven; date >>~/.cache/deephaven/generator.log'
"""

# ---- accounts and modes

# The scripts and the unit use the account svc. The account etcd exists too, and nothing uses it.
ETCD_HAS_ITS_OWN_ACCOUNT = r"""
member=; ! systemctl -q is-active dh-etcd || { member=1; systemctl stop dh-etcd; }
usermod -l svc etcd; groupmod -n svc etcd; useradd -r -U -s /usr/sbin/nologin etcd
sed -i 's/-o etcd /-o svc /; s/^User=etcd/User=svc/' $PACKAGER $ENABLE
[ -z "$member" ] || { sed -i 's/^User=etcd/User=svc/' /etc/systemd/system/dh-etcd.service
    systemctl daemon-reload; systemctl start dh-etcd; }
"""

# Only a drop-in names the account, by its number. etcd reads its configuration through Group=.
DROP_IN_NAMES_THE_ACCOUNT = r"""
member=; ! systemctl -q is-active dh-etcd || { member=1; systemctl stop dh-etcd; }
useradd -r -U -s /usr/sbin/nologin svc; chmod 755 /var/lib/etcd
mkdir -p /etc/systemd/system/dh-etcd.service.d
printf '[Service]\nUser=%s\n' "$(id -u svc)" >/etc/systemd/system/dh-etcd.service.d/user.conf
systemctl daemon-reload
[ -z "$member" ] || { chown -R svc /var/lib/etcd/dh; systemctl start dh-etcd; }
"""

ETCD_RUNS_AS_ROOT = r"""
sed -i '/^User=/d; /^Group=/d' $ENABLE
! systemctl -q is-active dh-etcd || { sed -i '/^User=/d; /^Group=/d' /etc/systemd/system/dh-etcd.service
    systemctl daemon-reload; systemctl restart dh-etcd; }
"""

# The unit runs as root, and its program changes to the account etcd.
WRAPPER_CHANGES_THE_ACCOUNT = r"""
for file in $ENABLE /etc/systemd/system/dh-etcd.service; do
    [ ! -e $file ] || sed -i '/^User=/d; /^Group=/d
        s|^ExecStart=|&/usr/bin/setpriv --reuid=etcd --regid=irisadmin --clear-groups |' $file
done
! systemctl -q is-active dh-etcd || { systemctl daemon-reload; systemctl restart dh-etcd; }
"""

ADMIN_HAS_OTHER_IDS = r"""
[ -e /etc/etcd/dh/latest ] || { usermod -u 4242 irisadmin; groupmod -g 4243 irisadmin; }
"""

ADMIN_OWNS_THE_LINK = r"""
mkdir -p /etc/sysconfig/deephaven /opt/config
mv /etc/sysconfig/deephaven /opt/config/
ln -s /opt/config/deephaven /etc/sysconfig/deephaven
chown -h irisadmin: /etc/sysconfig/deephaven
"""

ENABLE_WRITES_IN_MANY_WAYS = r"""
before $ENABLE '^cat >' '(mkdir -p /var/opt/site/a/b; cd /var/opt/site; echo ours | tee both edited removed own
    rm removed; sed -i s/ours/again/ own; chmod 600 own; ln -s own link; ln own hard; cp -p own a/b/; touch stamp
    mv a moved; install -d -o irisadmin admin; runuser -u irisadmin -- touch admin/file
    cd /etc/systemd/system; mkdir dh-etcd.service.d; echo "[Service]" >dh-etcd.service.d/limits.conf
    printf "[Service]\nExecStart=true\n[Install]\nWantedBy=timers.target\n" >etcd-helper.service
    systemctl enable etcd-helper.service)'
"""

# The loop still has lines to write when its script has ended.
SCRIPTS_LOG_THROUGH_A_LOOP = r"""
mkdir -p /var/log/deephaven
for script in $GENERATOR $PACKAGER $ENABLE; do
    mv $script $script.real
    cat >$script <<'END'
#!/bin/bash
echo first line >>/var/log/deephaven/install.log
exec > >(while read -r line; do
    [ "$line" != 'last line' ] || sleep 0.2
    echo "$(date +%T) $line" >>/var/log/deephaven/install.log
done)
"$0.real" "$@" || exit
echo last line
END
    chmod 755 $script
done
"""

# The script changes a file through a link, and leaves a child that prints and writes only when it is told to stop.
ENABLE_LEAVES_A_CHILD = r"""
mkdir /var/opt/site; cd /var/opt/site; echo old >file; ln -s file link
before $ENABLE '^cat >' 'chown irisadmin /var/opt/site/link; chmod 600 /var/opt/site/link
    (trap "sleep 1 || :; echo stopping; echo late >/var/opt/site/late; exit" TERM; trap "" HUP
     while :; do sleep 1 || :; done) &'
"""

SUDO_LOGS_ITS_SESSIONS = r"""
cat >/etc/sudoers.d/audit <<'END'
Defaults use_pty, logfile = /var/log/sudo.log
Defaults log_output, iolog_dir="/var/log/audit-trail/%{user}"
END
before $PACKAGER '# Every host keeps' 'sudo -u "$DH_ADMIN_USER" chmod 0750 "$DH_CONFIG/client/schema"'
"""

PACKAGER_FAILS_WITHOUT_A_WORD = r"""
mkdir /var/opt/site
before $PACKAGER '# Every host keeps' '{ date >/var/opt/site/stamp; } 2>/dev/null'
"""

ENABLE_TUNES_THE_HOST = r"""
groupadd monitoring
before $ENABLE '^cat >' 'sysctl -qw net.core.somaxconn=8192; usermod -aG monitoring etcd'
"""
