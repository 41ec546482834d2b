#!/bin/sh
# unpack.sh RELEASE DIR PACKAGE... -- unpacks programs of a newer Debian release into DIR, where they run without root.
#
# The packages come from this system's Debian mirror, and nothing is installed.  The programs use the C library of
# RELEASE, which is unpacked too.  They look for other libraries in DIR first, and then on this system.
# DIR/apt.conf is an APT_CONFIG for RELEASE.  Exits with 3 on a system that is not Debian for x86-64.
set -eu

[ $# -ge 3 ] || { echo "usage: $0 RELEASE DIR PACKAGE..." >&2; exit 2; }
if ! grep -qx ID=debian /etc/os-release || [ "$(uname -m)" != x86_64 ]; then
    echo "$0: the packages of $1 require Debian for x86-64" >&2
    exit 3
fi
# shellcheck disable=SC2016 # apt expands it
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian' | head -n 1)
[ -n "$mirror" ] || { echo "$0: no package lists on this system; run 'apt-get update' first" >&2; exit 1; }

mkdir -p "$2"
root=$(cd "$2" && pwd)
for type in deb deb-src; do
    echo "$type [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main"
done >"$root/sources.list"
cat >"$root/apt.conf" <<CONF
Dir::Etc::sourcelist "$root/sources.list";
Dir::Etc::sourceparts "-";
CONF
shift 2
APT_CONFIG=$root/apt.conf "$(dirname "$0")/../../installer/archive/sysroot.sh" amd64 "$root" libc6 "$@"

# RPATH, unlike RUNPATH, also applies to the libraries that a program loads.
libraries=$root/usr/lib/x86_64-linux-gnu
find "$root/usr" -type f -perm -u+x ! -path "$libraries/*" | while read -r program; do
    [ "$(patchelf --print-interpreter "$program" 2>/dev/null)" = /lib64/ld-linux-x86-64.so.2 ] || continue
    patchelf --force-rpath --set-rpath "$libraries" "$program"
    patchelf --set-interpreter "$libraries/ld-linux-x86-64.so.2" "$program"
done
