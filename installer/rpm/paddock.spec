# paddock.spec -- packs the archive's programs with the units and the layout of the Debian packages.
#
# build.sh defines the version and the release.  No macro of a distribution is used, so that any rpmbuild makes it.
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w6.gzdio
%global _binary_filedigest_algorithm 8
%global units /usr/lib/systemd/system
%global zoo_cfg /etc/paddock/default/zoo.cfg
%global saved_mode /etc/paddock/.mode-before-upgrade

Name:           paddock
Version:        %{paddock_version}
Release:        %{paddock_release}
Summary:        Coordination server compatible with ZooKeeper
# NOTICES.txt says which is whose.
License:        Apache-2.0 AND LGPL-2.1-or-later AND MIT AND BSD-3-Clause AND Zlib
Group:          System/Daemons
Packager:       %{paddock_maintainer}
AutoReq:        no
Requires:       /bin/sh
Requires:       systemd >= 239
Requires:       util-linux
Requires(pre):  systemd >= 239
Provides:       user(paddock)
Provides:       group(paddock)
Provides:       user(paddock-backup)
Provides:       group(paddock-backup)

%description
Paddock speaks the protocol of Apache ZooKeeper and reads and writes its
files, in a few megabytes and without a Java virtual machine. This package
holds the server, as a service with any number of instances, the command
line, and the tools for snapshots and logs.

%install
cd %{buildroot}
from='%{paddock_tree}'
source='%{paddock_source}'
install -D -m 755 "$from/bin/zkserver" usr/sbin/zkserver
install -D -m 755 -t usr/bin "$from"/bin/*.sh
install -d -m 755 usr/share/paddock/java/bin
ln -s ../../../../sbin/zkserver usr/share/paddock/java/bin/java
ln -s ../sbin/zkserver usr/bin/zkcli
ln -s ../sbin/zkserver usr/bin/zktool
install -D -m 644 -t .%{units} "$source/unix/paddock@.service" "$source/unix/paddock.target"
install -m 644 -t .%{units} "$source/unix/paddock-backup.service" "$source/unix/paddock-backup.timer"
"$source/installer/default-unit.sh" >.%{units}/paddock.service
install -D -m 644 "$source/unix/paddock.sysusers" usr/lib/sysusers.d/paddock.conf
install -D -m 640 -t etc/paddock/default "$source/installer/deb/server/zoo.cfg"
touch .%{zoo_cfg}.ports
install -D -m 644 -t usr/share/licenses/paddock "$from/LICENSE.txt" "$from/NOTICES.txt"
install -D -m 644 -t usr/share/doc/paddock/examples "$source"/conf/*.cfg
cp -R "$from/manual" usr/share/doc/paddock
cp -R "$from/share/man" "$from/share/bash-completion" usr/share
gzip -9n usr/share/man/man?/*

# rpm resets the mode of an unedited zoo.cfg, so an upgrade saves and restores it.
%pre
systemd-sysusers --replace=/usr/lib/sysusers.d/paddock.conf - <<'USERS'
%(grep -v '^#' '%{paddock_source}/unix/paddock.sysusers')
USERS
if [ "$1" -gt 1 ] && [ -f %{zoo_cfg} ]; then
    stat -L -c %%a %{zoo_cfg} >%{saved_mode} || :
fi

# As is usual with rpm, no server or timer is enabled or started.  The target starts the servers that the administrator enables.
# The link puts zkserver into an ordinary user's PATH.  It is not a file of the package, because it would collide with
# the binary where /usr/sbin is a link to /usr/bin.
%post
[ -e /usr/bin/zkserver ] || ln -s ../sbin/zkserver /usr/bin/zkserver || :
# The server lists its ports there, for accounts that cannot read zoo.cfg.  An existing file or link stays.
(umask 022 && set -C && true >%{zoo_cfg}.ports) 2>/dev/null || :
if [ -f %{saved_mode} ]; then
    # Not as root, because the server's account could replace the file with a link.
    runuser -u paddock -- chmod "$(cat %{saved_mode})" %{zoo_cfg} 2>/dev/null || :
    rm -f %{saved_mode}
fi
if [ "$1" -eq 1 ]; then
    systemctl --quiet --no-reload enable paddock.target || :
fi
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    if [ "$1" -gt 1 ] && ! /usr/sbin/zkserver restart-services </dev/null; then
        echo "Fix the cause, then complete the upgrade with: zkserver restart-services" >&2
        exit 1
    fi
fi

%preun
if [ "$1" -eq 0 ]; then
    if [ -d /run/systemd/system ]; then
        systemctl stop paddock-backup.timer paddock-backup.service paddock.target paddock.service 'paddock@*.service' || :
    fi
    systemctl --quiet --no-reload disable paddock-backup.timer paddock.target paddock.service paddock@.service || :
    [ "$(readlink /usr/bin/zkserver)" != ../sbin/zkserver ] || rm -f /usr/bin/zkserver || :
fi

%postun
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
fi

# systemd creates /var/lib/paddock, so a removal leaves the data.  A reconfiguration writes zoo.cfg and its dynamic file.
%files
/usr/sbin/zkserver
/usr/bin/zk*
/usr/share/paddock
%{units}/paddock*
/usr/lib/sysusers.d/paddock.conf
%dir /etc/paddock
%dir %attr(0755, paddock, paddock) /etc/paddock/default
%config(noreplace) %verify(not mode) %attr(0640, paddock, paddock) %{zoo_cfg}
%ghost %verify(not user group) %attr(0644, paddock, paddock) %{zoo_cfg}.ports
%license /usr/share/licenses/paddock
%doc /usr/share/doc/paddock
%doc /usr/share/man/man?/*
/usr/share/bash-completion/completions/*

%changelog
* %{paddock_date} %{paddock_maintainer} - %{version}-%{release}
- See CHANGELOG.md in the manual.
