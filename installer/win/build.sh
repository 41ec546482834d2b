#!/bin/sh
# build.sh [BUILD_DIR [OUT_DIR]] -- makes the setup, the MSI package and the archive from a Windows build.
#
# BUILD_DIR is the output of win/cross/build.sh (default: build-win64 beside the sources).  OUT_DIR (default: BUILD_DIR)
# receives paddock-VERSION-win64-setup.exe, paddock-VERSION-win64.msi and paddock-VERSION-win64.zip.
#
# PADDOCK_SIGN, if set, is a command that signs a file in place; the file is its last argument.  It signs programs,
# setup, uninstaller and package.  An example with Debian's osslsigncode is a script that runs
#     osslsigncode sign -pkcs12 key.p12 -ts URL -in "$1" -out "$1.signed" && mv "$1.signed" "$1"
#
# PADDOCK_UNCOMPRESSED=1 makes a larger setup in less time.
#
# Needs: nsis cmake python3-markdown-it, and the strip of mingw-w64; for the MSI package wixl and msitools.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
source=$(cd "$here/../.." && pwd)
build=$(cd "${1:-$source/build-win64}" && pwd)
out=${2:-$build}
version=$(sed -n 's/^project(paddock VERSION \([0-9.]*\).*/\1/p' "$source/CMakeLists.txt")
name=paddock-$version-win64
# shellcheck source=unix/toolchain.sh
. "$source/unix/toolchain.sh"

if ! command -v makensis >/dev/null 2>&1; then
    echo "build.sh: makensis is missing; on Debian: apt-get install nsis" >&2
    exit 1
fi
mkdir -p "$out"
out=$(cd "$out" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
stage=$work/$name

sign()
{
    if [ -n "${PADDOCK_SIGN:-}" ]; then
        for file in "$@"; do
            $PADDOCK_SIGN "$file"
        done
    fi
}

# --- the installed files
cmake --install "$build" --component programs --strip --prefix "$stage" >/dev/null
cmake --install "$build" --component documents --prefix "$stage" >/dev/null
if [ ! -s "$stage/NOTICES.txt" ]; then
    echo "build.sh: no packages without the notices of the libraries; unix/setup-debian.sh test installs them" >&2
    exit 1
fi
"$source/installer/notices.sh" "$(command -v makensis)" >"$stage/NOTICES-setup.txt"
/usr/bin/python3 "$here/manual.py" "$stage/manual"
sed -i 's/\r*$/\r/' "$stage"/*.txt "$stage"/conf/*.cfg # the line ends of Windows
sign "$stage"/bin/*.exe

# --- the setup
"$here/setup.sh" "$stage" "$build/bin/zksetup.exe" "$version" "$out/$name-setup.exe" \
    ${PADDOCK_SIGN:+-DSIGN="$PADDOCK_SIGN"} ${PADDOCK_UNCOMPRESSED:+-DUNCOMPRESSED}
rm "$stage/NOTICES-setup.txt"
echo "$out/$name-setup.exe"

# --- the MSI package
if command -v wixl >/dev/null 2>&1 && command -v msibuild >/dev/null 2>&1; then
    "$here/msi.sh" "$out/$name-setup.exe" "$version" "$out/$name.msi"
    sign "$out/$name.msi"
    echo "$out/$name.msi"
else
    echo "build.sh: no MSI package without wixl and msitools" >&2
fi

# --- the archive, which also has the client library
"$here/client/build.sh" "$build" "$stage/client"
rm -f "$out/$name.zip"
(cd "$work" && python3 -m zipfile -c "$out/$name.zip" "$name")
echo "$out/$name.zip"
