#!/bin/sh
# build.sh ARCHIVE [DIRECTORY] -- makes the rpm of an archive of installer/archive/build.sh, and prints its path.
#
# It is written to DIRECTORY, else beside the archive.  RELEASE is the package's release, 1 unless it is set.
set -eu

[ -f "${1:-}" ] && [ $# -le 2 ] || { echo "usage: $0 paddock-VERSION-linux-ARCH.tar.gz [DIRECTORY]" >&2; exit 2; }
command -v rpmbuild >/dev/null || { echo "$0: no rpmbuild; on Debian it is in the package rpm" >&2; exit 1; }
here=$(cd "$(dirname "$0")/../.." && pwd)
mkdir -p "${2:-$(dirname "$1")}"
out=$(cd "${2:-$(dirname "$1")}" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

tar -C "$work" -xzf "$1"
name=$(cd "$work" && echo paddock-*-linux-*)
[ -x "$work/$name/bin/zkserver" ] || { echo "$0: $1 is no archive of Paddock" >&2; exit 1; }
version=${name#paddock-}
version=${version%-linux-*}
arch=$(echo "${name##*-}" | sed 's/arm64/aarch64/')
rpmbuild -bb --target "$arch-linux" --define "_topdir $work/top" --define "_dbpath $work/db" \
    --define "_buildhost paddock" --define "paddock_version $version" --define "paddock_release ${RELEASE:-1}" \
    --define "paddock_date $(LC_ALL=C date -u -r "$work/$name/bin/zkserver" '+%a %b %d %Y')" \
    --define "paddock_maintainer $("$here/installer/maintainer.sh")" \
    --define "paddock_tree $work/$name" --define "paddock_source $here" "$here/installer/rpm/paddock.spec" \
    >"$work/log" 2>&1 || { tail -n 20 "$work/log" >&2; exit 1; }
cp "$work/top/RPMS/$arch"/*.rpm "$out"
echo "$out/paddock-$version-${RELEASE:-1}.$arch.rpm"
