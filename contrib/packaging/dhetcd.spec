# SPDX-License-Identifier: LGPL-2.1-or-later
Name:           dhetcd
Version:        %{dhetcd_version}
Release:        1%{?dist}
Summary:        Adds nodes to the etcd cluster of a Deephaven installation
License:        LGPL-2.1-or-later
URL:            https://dhetcd.invalid/
Source0:        dhetcd-%{version}.tar.gz

# contrib/install-deps reads these lines, and takes the first word of each.
BuildRequires:  gcc
BuildRequires:  meson
BuildRequires:  ninja-build
BuildRequires:  pkgconfig(libsystemd) >= 239
BuildRequires:  pkgconfig(libcurl)
BuildRequires:  pkgconfig(jansson)
BuildRequires:  pkgconfig(libarchive)
BuildRequires:  pkgconfig(zlib)
BuildRequires:  pkgconfig(yaml-0.1)
BuildRequires:  pkgconfig(libprotobuf-c)
BuildRequires:  protobuf-c-compiler
BuildRequires:  pkgconfig(libcrypto)
BuildRequires:  pkgconfig(libssl)
BuildRequires:  pkgconfig(inih)
BuildRequires:  libacl-devel
BuildRequires:  scdoc
Requires:       systemd
Requires:       dbus
Requires:       diffutils
Requires:       openssh-clients
Recommends:     polkit
%global boot_units dhetcd-recover.service dhetcd-recover.timer

%description
dhetcd does unattended what the vendor's page "Add etcd nodes" asks of an
operator, as a transaction: it either succeeds or rolls everything back, after
any crash of any process or host. It is installed on every node, in the same
version. Nothing has to be enabled by hand: the daemon is started by the bus,
and at boot what a crash left open is recovered.

%prep
%setup -q

# RHEL's rpm has its compiler's flags in a macro; its macros for meson differ between 8 and 9.
%build
%{?set_build_flags}
meson setup obj --prefix=/usr --sysconfdir=/etc --localstatedir=/var --libexecdir=libexec --buildtype=plain \
    -Dunitdir=/usr/lib/systemd/system -Dtests=disabled
ninja -C obj

%install
DESTDIR=%{buildroot} meson install -C obj --no-rebuild

# Only 0.1.0 can end the jobs that it has begun.
%pre
if [ "$1" -gt 1 ] && dhetcd --version 2>/dev/null | grep -q '^dhetcd 0\.'; then
    for open in /var/lib/dhetcd/jobs/*/open /var/lib/dhetcd/host/lock.json; do
        [ -e "$open" ] || continue
        echo "dhetcd is not upgraded: a job of 0.1.0 is unfinished, or has locked this host ($open)." >&2
        echo "End it first: dhetcd list; dhetcd settle JOB" >&2
        exit 1
    done
fi

# What %%systemd_post and %%sysusers_create_package come to, in words that every rpm knows: the preset says what is enabled when
# it is new here; later that is the administrator's.
%post
systemd-sysusers dhetcd.conf || :
systemd-tmpfiles --create dhetcd.conf || :
if [ "$1" = 1 ]; then
    systemctl --quiet --no-reload preset %{boot_units} || :
fi
# A running daemon leaves as soon as it is asked: what it did goes on in the transaction's own unit, and the bus starts the
# new one with the next call.
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    systemctl stop dhetcdd.service 'dhetcd-watch-*' || :
    # It takes over the hosts that an earlier release was waiting for.
    systemctl --no-block try-restart dhetcd-history.service || :
    ! ls /var/lib/dhetcd/jobs/*/lost-hosts.json >/dev/null 2>&1 || systemctl --no-block start dhetcd-history.service || :
    ! systemctl --quiet is-enabled dhetcd-recover.timer || systemctl start dhetcd-recover.timer || :
    journalctl --update-catalog || :
    busctl call org.freedesktop.DBus / org.freedesktop.DBus ReloadConfig >/dev/null || :
fi

%preun
if [ "$1" = 0 ]; then
    /usr/libexec/dhetcd/prepare-removal || exit 1
    systemctl --quiet --no-reload disable %{boot_units} || :
fi

# Settings and keys (/etc/dhetcd, /var/lib/dhetcd-ssh) and records (/var/lib/dhetcd) stay: rpm has no purge. So do the user and
# the group.
%postun
if [ "$1" = 0 ]; then
    for backup in /var/lib/dhetcd/backups/*/etcd.snapshot /var/lib/dhetcd/jobs/*/etcd.snapshot /var/lib/dhetcd/jobs/*/*/etcd.snapshot; do
        [ -f "$backup" ] || continue
        echo "dhetcd: The backups of etcd's data stay in /var/lib/dhetcd/jobs and /var/lib/dhetcd/backups." >&2
        break
    done
fi
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    journalctl --update-catalog || :
fi

%files
%license LICENSE
%config(noreplace) /etc/dhetcd/dhetcd.conf
%dir /etc/needrestart
%dir /etc/needrestart/conf.d
%config(noreplace) /etc/needrestart/conf.d/dhetcd.conf
/usr/bin/dhetcd
/usr/libexec/dhetcd
/usr/lib/systemd/system/dhetcd*
/usr/lib/systemd/system-preset/80-dhetcd.preset
/usr/lib/systemd/catalog/dhetcd.catalog
/usr/lib/sysusers.d/dhetcd.conf
/usr/lib/tmpfiles.d/dhetcd.conf
/usr/share/bash-completion/completions/dhetcd
%dir /usr/share/fish
%dir /usr/share/fish/vendor_completions.d
/usr/share/fish/vendor_completions.d/dhetcd.fish
%dir /usr/share/zsh
%dir /usr/share/zsh/site-functions
/usr/share/zsh/site-functions/_dhetcd
/usr/share/dbus-1/system-services/org.dhetcd1.service
/usr/share/dhetcd
/usr/share/doc/dhetcd
/usr/share/dbus-1/system.d/org.dhetcd1.conf
/usr/share/polkit-1/actions/org.dhetcd1.policy
/usr/share/polkit-1/rules.d/60-dhetcd.rules
/usr/share/man/man*/*dhetcd*
