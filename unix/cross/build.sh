#!/bin/sh
# build.sh i386|s390x FOLDER [CMAKE_OPTION...] -- builds programs and unit tests for that processor, on Debian.
#
# i386 has 32 bits, and runs on x86-64 as it is; s390x is big-endian, and runs under emulate.sh.  Debian's libraries for
# it are unpacked once, into the user's cache folder.  `unix/setup-debian.sh long` installs the compilers.
set -eu

case ${1:-}:${2:+folder} in
i386:folder) target=i686-linux-gnu ;;
s390x:folder) target=s390x-linux-gnu ;;
*) echo "usage: $0 i386|s390x FOLDER [CMAKE_OPTION...]" >&2 && exit 2 ;;
esac
source=$(cd "$(dirname "$0")/../.." && pwd)
root=${XDG_CACHE_HOME:-$HOME/.cache}/paddock/libraries-$1
folder=$2
# shellcheck source=unix/toolchain.sh
. "$source/unix/toolchain.sh"
zk_forget_old_compiler "$folder"

"$source/installer/archive/sysroot.sh" "$1" "$root" libapr1 libapr1-dev libuuid1 uuid-dev zlib1g zlib1g-dev \
    libdeflate0 libdeflate-dev libssl3 libssl-dev libcunit1 libcunit1-dev \
    libjansson4 libjansson-dev libpcre2-8-0 libpcre2-dev \
    libsasl2-2 libsasl2-dev libsasl2-modules libsasl2-modules-db libdb5.3 \
    libkrb5-3 libkrb5-dev krb5-multidev libgssapi-krb5-2 libk5crypto3 libkrb5support0 libkeyutils1 libcom-err2 comerr-dev \
    libedit2 libedit-dev libbsd0 libbsd-dev libmd0 libmd-dev libtinfo6 libncurses-dev
shift 2
cmake -S "$source" -B "$folder" -DCMAKE_TOOLCHAIN_FILE="$source/unix/cross/debian.cmake" -DZK_CROSS_TARGET="$target" \
    -DZK_CROSS_ROOT="$root" "$@"
cmake --build "$folder" -j "${JOBS:-2}"
