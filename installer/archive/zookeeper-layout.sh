#!/bin/sh
# zookeeper-layout.sh [--zookeeper X.Y.Z] ARCHIVE [DIRECTORY] -- repackages the Linux archive with the top directory
# apache-zookeeper-X.Y.Z-bin, for deployment tools that expect that name, and prints the path of the result.
#
# The script needs GNU tar and sed, and no other file of the source tree.  The name of the result must not contain "-linux-",
# because scripts find the ordinary archive by that word.
set -eu
umask 022

zookeeper=3.9.5

usage() {
    echo "usage: $0 [--zookeeper X.Y.Z] paddock-VERSION-linux-ARCH.tar.gz [DIRECTORY]" >&2
    exit 2
}

fail() {
    echo "$0: $1" >&2
    exit 1
}

if [ "${1:-}" = --zookeeper ] && [ $# -ge 2 ]; then
    zookeeper=$2
    shift 2
fi
case $zookeeper in
*[!0-9.]* | *.*.*.*) usage ;;
[0-9]*.[0-9]*.[0-9]*) ;;
*) usage ;;
esac
case ${2:-} in -*) usage ;; esac
[ -f "${1:-}" ] && [ $# -le 2 ] || usage

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tar -C "$work" --no-same-owner -xzf - <"$1" || fail "cannot unpack $1"
name=$(cd "$work" && echo paddock-*-linux-*)
[ -f "$work/$name/bin/zkserver" ] || fail "$1 is not Paddock's archive for Linux"
version=${name#paddock-} version=${version%-linux-*}
arch=${name##*-linux-}
top=apache-zookeeper-$zookeeper-bin
file=paddock-$version-zookeeper-$zookeeper-layout-$arch.tar.gz

mv "$work/$name" "$work/$top"
# Scripts for ZooKeeper start the sample unchanged as an ordinary user, or replace ZooKeeper's path in it.
sample=$work/$top/conf/zoo_sample.cfg
sed -i 's|^dataDir=/var/lib/paddock$|# The system empties /tmp: choose another directory for data that matters.\ndataDir=/tmp/zookeeper|' "$sample"
cat >"$work/$top/README.md" <<END
# Paddock $version

This is Paddock, a replacement for Apache ZooKeeper. It is not a release of the Apache Software Foundation.

This directory has the files of \`$name.tar.gz\`. It is named \`$top\` for
deployment tools that expect that name. The name does not change how the server behaves, or the version that it reports.

As in ZooKeeper, \`conf/zoo_sample.cfg\` stores the data in \`/tmp/zookeeper\`. Change \`dataDir\` for production.

There are no jar files. Start the server with \`bin/zkServer.sh\`. If a tool runs \`java\` itself, point the tool at
\`java/bin/java\` in this directory.

Read [migration](manual/docs/migration.md) before you switch a server that has data. The manual is in [manual](manual/README.md).
END
touch -r "$work/$top/bin/zkserver" "$work/$top/README.md" "$sample" "$work/$top/conf" "$work/$top" # the same input gives the same bytes
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mode=go-w -czf - "$top" >"$work/$file"
mkdir -p "${2:-.}"
cp "$work/$file" "${2:-.}"
echo "${2:-.}/$file"
