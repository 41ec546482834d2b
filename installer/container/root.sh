#!/bin/bash
# root.sh ARCHIVE DIR -- makes the files of the image in the new folder DIR: the archive, entry point and tools.
#
# The tools are those that health checks and commands for the official image use.  They come from Debian's packages for
# the archive's processor, which stay in DIR.packages for the next run.  Needs no root; all files are the caller's.
set -euo pipefail
umask 022

here=$(cd "$(dirname "$0")" && pwd)
case $#:${1:-} in
2:*-linux-x86_64.tar.gz) debian=amd64 triple=x86_64-linux-gnu loader=lib64/ld-linux-x86-64.so.2 ;;
2:*-linux-arm64.tar.gz) debian=arm64 triple=aarch64-linux-gnu loader=lib/ld-linux-aarch64.so.1 ;;
*) echo "usage: $0 paddock-VERSION-linux-{x86_64|arm64}.tar.gz DIR" >&2 && exit 2 ;;
esac
archive=$1
mkdir "$2"
root=$(cd "$2" && pwd)
packages=$root.packages
taken=()

applets=(awk base64 basename cat chgrp chmod chown clear cmp cp cut date dd df diff dirname du echo egrep env expr false
    find free grep gunzip gzip head hostname id ip kill less ln ls md5sum mkdir mktemp more mv netstat nproc nslookup od
    pidof ping printf ps pwd readlink realpath rm rmdir sed seq sha256sum sleep sort stat sync tail tar tee telnet test
    top touch tr true uname uniq vi wc wget which whoami xargs zcat)

# Copy the file that the packages have at PATH, or at usr/PATH, to TARGET in the image.
take() { # PATH TARGET
    local file=$packages/$1
    [ -e "$file" ] || file=$packages/usr/$1
    taken+=("$(realpath "$file")")
    install -D -m "$(stat -L -c %a "$file")" "$file" "$root/$2"
}

# BusyBox's nc lacks -z and -q, and its timeout leaves a zombie to the first process at each call.
add_tools() {
    local name
    "$here/../archive/sysroot.sh" "$debian" "$packages" bash busybox coreutils dash libbsd0 libc-bin libc6 libmd0 \
        libtinfo6 ncurses-base netcat-openbsd tzdata >&2
    mkdir -p "$root"/usr/{bin,lib}
    ln -s usr/bin usr/lib "$root"
    for name in bash busybox dash getent timeout; do take "bin/$name" "usr/bin/$name"; done
    take bin/nc.openbsd usr/bin/nc
    take "lib/$triple/${loader#*/}" "$loader"
    for name in libbsd.so.0 libc.so.6 libmd.so.0 libresolv.so.2 libtinfo.so.6; do
        take "lib/$triple/$name" "usr/lib/$triple/$name"
    done
    for name in d/dumb s/screen v/vt100 x/xterm x/xterm-256color; do
        take "lib/terminfo/$name" "etc/terminfo/$name"
    done
    for name in "${applets[@]}"; do ln -s busybox "$root/usr/bin/$name"; done
    ln -s dash "$root/usr/bin/sh"
    ln -s nc "$root/usr/bin/netcat"
    mkdir -p "$root/usr/share/doc"
    take share/zoneinfo/Etc/UTC usr/share/zoneinfo/Etc/UTC # for the notices
    tar -C "$packages" -c --exclude={right,posix,localtime,'leap*','*.tab','*.zi'} usr/share/zoneinfo |
        tar -C "$root" -x
    SYSROOT=$packages "$here/../notices.sh" "${taken[@]}" >"$root/usr/share/doc/NOTICES.txt"
}

add_programs() {
    local name
    mkdir -p "$root/opt/paddock" "$root/usr/local/bin"
    tar -C "$root/opt/paddock" --strip-components=1 --no-same-owner -xzf "$archive"
    rm -r "$root"/opt/paddock/{manual,share}
    install -D -m 644 -t "$root/opt/paddock/start" \
        "$here"/start/{{locate,variables,logins,volumes,servers,unread,certificate}.sh,variables.txt}
    install "$here/start/docker-entrypoint.sh" "$root"
    install "$here"/start/{curl,gosu,zkserver} "$root/usr/local/bin"
    ln -s zkserver "$root/usr/local/bin/zkcli"
    sed -i '1a . /opt/paddock/start/locate.sh' "$root/opt/paddock/bin/zkEnv.sh"
    for name in 3.8.{0..6} 3.9.{0..7} 3.10.0; do ln -s opt/paddock "$root/apache-zookeeper-$name-bin"; done
}

# Each directory in adapters has the files that one deployment tool calls, at their paths in the image.
add_adapters() {
    local adapter file
    for adapter in "$here"/adapters/*/; do
        while IFS= read -r file; do
            install -D "$adapter$file" "$root/$file"
        done < <(find "$adapter" -type f -printf '%P\n')
    done
}

# A new volume gets the mode of its folder in the image, and must suit any user.
add_system() {
    mkdir -p "$root"/{dev,etc,proc,root,sys}
    mkdir -m 1777 "$root"/{conf,data,datalog,logs,tmp}
    sed 's|^dataDir=.*|dataDir=/data|' "$root/opt/paddock/conf/zoo_sample.cfg" >"$root/conf/zoo_sample.cfg"
    printf '%s\n' root:x:0:0::/root:/bin/bash zookeeper:x:1000:1000::/:/bin/bash bitnami:x:1001:0::/:/bin/bash \
        nobody:x:65534:65534::/:/bin/false >"$root/etc/passwd"
    printf '%s\n' root:x:0: zookeeper:x:1000: nogroup:x:65534: >"$root/etc/group"
    echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
}

add_tools
add_programs
add_adapters
add_system
