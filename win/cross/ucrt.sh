#!/bin/sh
# ucrt.sh BUILD_DIR [OPTION...] -- builds on Debian what build.cmd builds on Windows: for UCRT, with the newest GCC.
#
# The compiler and the archive of APR come from Debian unstable, which follows the same releases as MSYS2.  They are kept
# in ~/.cache/paddock/gcc-ucrt; remove that directory to get newer ones.  llhttp is that of node-llhttp, or of
# LLHTTP_SOURCE_DIR.  The other libraries are those of build-deps.sh.
#
# Each OPTION goes to CMake, and JOBS (default 2) limits the compilers that run at once.
set -eu

[ $# -ge 1 ] || { echo "usage: $0 BUILD_DIR [OPTION...]" >&2; exit 2; }
here=$(cd "$(dirname "$0")" && pwd)
cache=${XDG_CACHE_HOME:-$HOME/.cache}/paddock
deps=${PADDOCK_WIN64_DEPS:-$cache/win64-deps}
tools=$cache/gcc-ucrt
host=x86_64-w64-mingw32ucrt
mkdir -p "$1"
build=$(cd "$1" && pwd)
shift

"$here/unpack.sh" sid "$tools" gcc-mingw-w64-ucrt64 gcc-mingw-w64-ucrt64-runtime binutils-mingw-w64-x86-64-ucrt \
    mingw-w64-ucrt64-dev mingw-w64-common libgmp10 libisl23 libmpc3 libmpfr6 libzstd1
PATH=$tools/usr/bin:$PATH

# If Debian has another version than libraries.cmake wants, that script downloads its own.
if [ ! -d "$tools/downloads" ]; then
    rm -rf "$tools/apt"
    mkdir -p "$tools/apt/lists/partial" "$tools/apt/downloads"
    (
        cd "$tools/apt/downloads"
        for command in update 'source --download-only apr'; do
            # shellcheck disable=SC2086 # several words
            APT_CONFIG=$tools/apt.conf apt-get -q -o Dir::State::Lists="$tools/apt/lists" -o Dir::Cache="$tools/apt" \
                -o APT::Sandbox::User="$(id -un)" $command
        done
        archive=$(echo apr_*.orig.tar.bz2)
        mv "$archive" "$(echo "$archive" | sed 's/_/-/; s/\.orig//')"
    )
    mv "$tools/apt/downloads" "$tools/"
    rm -rf "$tools/apt"
fi
mkdir -p "$build/llhttp"
cp /usr/share/llhttp/*.c /usr/share/include/llhttp/llhttp.h "$build/llhttp/"
PADDOCK_DOWNLOADS=$tools/downloads LLHTTP_SOURCE_DIR=${LLHTTP_SOURCE_DIR:-$build/llhttp} cmake -DDEST="$build/libraries" \
    -DTOOLCHAIN="$here/ucrt.cmake" -DHOST_CC=gcc -P "$here/../libraries.cmake"

# These libraries were compiled for msvcrt.  Only OpenSSL imports a function that UCRT does not export.
"$here/build-deps.sh" "$deps"
if ! cmp -s "$deps/complete" "$build/ucrt64/complete"; then
    rm -rf "$build/ucrt64"
    mkdir "$build/ucrt64"
    cp -R "$deps/include" "$deps/lib" "$build/ucrt64/"
    rm -r "$build/ucrt64/include/apr-1" "$build"/ucrt64/lib/libapr-1.* "$build/ucrt64/lib/pkgconfig"
    printf '#include <stdio.h>\nvoid *__imp__vsnprintf = _vsnprintf;\n' | $host-gcc -x c -c -o "$build/import.o" -
    $host-ar rs "$build/ucrt64/lib/libcrypto.a" "$build/import.o"
    cp "$deps/complete" "$build/ucrt64/"
fi

cmake -S "$here/../.." -B "$build" -G Ninja --toolchain "$here/ucrt.cmake" \
    -DZK_MESSAGE_COMPILER="$tools/usr/bin/$host-windmc" "$@"
exec cmake --build "$build" -j "${JOBS:-2}"
