#!/bin/sh
# sysroot.sh ARCHITECTURE DIR PACKAGE... -- unpacks Debian's packages for another processor into DIR.
#
# They come from this system's own sources, with lists of their own, so neither root nor `dpkg --add-architecture` is
# needed.  `dpkg-query --admindir DIR/var/lib/dpkg` knows their files and versions.  Does nothing if DIR has them.
set -eu

[ $# -ge 3 ] || { echo "usage: $0 ARCHITECTURE DIR PACKAGE..." >&2; exit 2; }
architecture=$1
mkdir -p "$2"
root=$(cd "$2" && pwd)
shift 2
[ "$(cat "$root/complete" 2>/dev/null)" != "$architecture $*" ] || exit 0

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial" "$root/var/lib/dpkg/info" "$root/var/lib/dpkg/updates"
cd "$work"

apt_get() {
    apt-get -q -o Dir::State::Lists="$work/lists" -o Dir::Cache="$work" -o Dir::State::status=/dev/null \
        -o APT::Architecture="$architecture" -o APT::Architectures="$architecture" -o Acquire::Languages=none \
        -o Acquire::Retries=3 -o APT::Sandbox::User="$(id -un)" "$@"
}

apt_get update || true # a source may lack this processor; the next command fails if that matters
apt_get download "$@"
for deb in *.deb; do
    dpkg-deb -X "$deb" "$root" | sed 's,^\./$,/.,; s,^\./,/,; s,/$,,' >"$root/var/lib/dpkg/info/${deb%%_*}.list"
    dpkg-deb -f "$deb" Package Source Version Architecture Maintainer Description
    printf 'Status: install ok installed\n\n'
done >"$root/var/lib/dpkg/status"
find "$root" -type l -lname '/*' ! -lname "$root/*" | while read -r link; do
    ln -sfn "$root$(readlink "$link")" "$link"
done
echo "$architecture $*" >"$root/complete"
