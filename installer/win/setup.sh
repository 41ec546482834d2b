#!/bin/sh
# setup.sh STAGE HELPER VERSION OUTPUT [OPTION...] -- makes the setup, which installs the files of the folder STAGE.
#
# HELPER is zksetup.exe.  The options are for makensis: -DSIGN=COMMAND signs setup and uninstaller, and -DUNCOMPRESSED
# makes a larger setup in less time.  All paths are absolute.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
stage=$1
helper=$2
version=$3
output=$4
shift 4

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -R "$stage" "$work/stage"
(cd "$stage" && find . -type f | sed 's,^\./,,' | LC_ALL=C sort | xargs -d '\n' sha256sum) \
    >"$work/stage/installed-files.txt"
x86_64-w64-mingw32-strip -o "$work/zksetup.exe" "$helper"
makensis -V2 -DVERSION="$version" -DSIZE="$(du -sk "$stage" | cut -f1)" -DSTAGE="$work/stage" \
    -DHELPER="$work/zksetup.exe" -DICON="$here/../../win/paddock.ico" -DOUTPUT="$output" "$@" "$here/paddock.nsi"
