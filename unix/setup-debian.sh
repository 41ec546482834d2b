#!/bin/sh
# Install what Paddock needs on Debian 12 or Ubuntu 22.04 and newer.
#
#   unix/setup-debian.sh build    compiler and libraries to build and run the server
#   unix/setup-debian.sh quick    and CUnit, for unix/test.sh quick
#   unix/setup-debian.sh test     all that the tests need too: sanitizers, real clients, the Java
#                                 server to compare with, the cross compiler and wine
#   unix/setup-debian.sh bench    what tests/bench/run.sh measures and draws with
#
# Installs only what is missing, so it needs neither root nor a network when nothing is.  The one list
# of packages; README, unix/quickstart.sh, unix/test.sh and CI all come through here.
set -eu

build="gcc make cmake pkg-config libc6-dev libapr1-dev zlib1g-dev libdeflate-dev libssl-dev libsasl2-dev libkrb5-dev libedit-dev"
quick="$build libcunit1-dev"
test="$quick python3-pytest python3-pytest-xdist python3-pytest-timeout mold
    libsasl2-modules libsasl2-modules-gssapi-mit krb5-kdc krb5-admin-server krb5-user python3-gssapi python3-pure-sasl
    chromium chromium-driver python3-selenium
    clang libclang-rt-dev python3 python3-kazoo netcat-openbsd
    zookeeper zookeeper-bin python3-zookeeper libzookeeper-java libjetty9-java libjackson2-databind-java libzookeeper-mt-dev libcurator-recipes-java default-jdk-headless
    golang-go golang-github-samuel-go-zookeeper-dev
    mingw-w64 libz-mingw-w64-dev wine wine64 nsis wixl msitools xvfb xdotool llvm ninja-build dpkg-dev xz-utils ca-certificates git procps
    lintian debootstrap iproute2 nftables faketime rclone fuse3 man-db bash-completion curl jq prometheus python3-yaml
    umoci skopeo cppcheck shellcheck python3-flake8 mypy"

bench="$build python3 zookeeper libzookeeper-java default-jdk-headless etcd-server redis-server redis-tools
    nghttp2-client python3-matplotlib iproute2 nftables strace"

# For administration by HTTP, and for fast packing; where the system does not have them, programs are built without.
optional="node-llhttp libisal-dev"

case "${1:-}" in
build) wanted=$build ;;
quick) wanted=$quick ;;
test) wanted=$test ;;
bench) wanted=$bench ;;
*)
    echo "usage: $0 build|quick|test|bench" >&2
    exit 2
    ;;
esac

if ! command -v apt-get >/dev/null 2>&1; then
    # shellcheck disable=SC2086 # the list has one word for each package
    echo "$0: this is not Debian or Ubuntu (no apt-get); install the equivalents of:" $wanted >&2
    exit 1
fi

installed() {
    dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null | grep -q '^installed$'
}

# Whether the package lists have it; before the first "apt-get update" there are none to ask.
available() {
    ls /var/lib/apt/lists/*_Packages* >/dev/null 2>&1 || return 0
    apt-cache show "$1" >/dev/null 2>&1
}

missing=
for package in $wanted; do
    installed "$package" || missing="$missing $package"
done
for package in $optional; do
    installed "$package" || ! available "$package" || missing="$missing $package"
done
[ -n "$missing" ] || exit 0

as_root=
if [ "$(id -u)" -ne 0 ]; then
    if ! command -v sudo >/dev/null 2>&1; then
        echo "$0: run as root, or install by hand:$missing" >&2
        exit 1
    fi
    as_root=sudo
fi
echo "installing:$missing"
export DEBIAN_FRONTEND=noninteractive
# Services from packages must not start here and use the ports of tests or users.
$as_root apt-get update -q
for package in $optional; do
    available "$package" || missing=$(echo "$missing" | sed "s/ $package//")
done
# shellcheck disable=SC2086
$as_root apt-get install -q -y --no-install-recommends $missing
