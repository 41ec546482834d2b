#!/bin/sh
# fetch-source.sh RELEASE PACKAGE DIR -- downloads the upstream archive of a source package of another Debian release.
#
# The archive comes from this system's Debian mirror, and gets its upstream name, such as DIR/apr-1.7.6.tar.bz2.
# Exits with 3 if apt knows no Debian mirror.
set -eu

[ $# -eq 3 ] || { echo "usage: $0 RELEASE PACKAGE DIR" >&2; exit 2; }
# shellcheck disable=SC2016 # apt expands it
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian' | head -n 1)
[ -n "$mirror" ] || { echo "$0: apt has no package lists of Debian" >&2; exit 3; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial"
echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main" >"$work/sources.list"

apt_get() (
    cd "$work"
    apt-get -q -o Dir::Etc::sourcelist="$work/sources.list" -o Dir::Etc::sourceparts=- -o Dir::State::Lists="$work/lists" \
        -o Dir::Cache="$work" -o APT::Sandbox::User="$(id -un)" "$@"
)

apt_get update
apt_get source --download-only "$2"
archive=$(basename "$work/$2"_*.orig.tar.*[z2]) # not its signature
mkdir -p "$3"
mv "$work/$archive" "$3/$(echo "$archive" | sed 's/_/-/; s/\.orig//')"
