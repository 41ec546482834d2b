#!/bin/sh
# ucrt.sh BUILD_DIR [OPTION...] -- builds on Debian what build.cmd builds on Windows: for UCRT, with the newest GCC.
#
# The compiler and the sources of APR and OpenSSL come from Debian unstable, which follows the same releases as MSYS2.
# They are kept in ~/.cache/paddock/gcc-ucrt; remove that directory to get newer ones.  llhttp is that of node-llhttp, or
# of LLHTTP_SOURCE_DIR.  The other libraries are those of build-deps.sh.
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
"$here/build-deps.sh" "$deps"
deps=$(cd "$deps" && pwd)

# The options are those of MSYS2's mingw-w64-openssl/PKGBUILD.  They make the provider "legacy" a DLL, so the static
# library lacks it.  MSYS2's patch, which makes OpenSSL's directories relative to the program, is not applied.
# Omitting <x86intrin.h>, which <windows.h> includes, halves the compile time.  An interrupted build is resumed.
if [ ! -d "$tools/openssl" ]; then
    if [ ! -d "$tools/openssl-source" ]; then
        rm -rf "$tools/fetched"
        if ! "$here/fetch-source.sh" sid openssl "$tools/fetched"; then
            echo "$0: cannot download the OpenSSL of Debian unstable; using that of Debian 13" >&2
            "$here/fetch-source.sh" trixie openssl "$tools/fetched"
        fi
        tar -C "$tools/fetched" -xf "$tools"/fetched/openssl-*.tar.gz
        mv "$tools"/fetched/openssl-*/ "$tools/openssl-source"
    fi
    (
        cd "$tools/openssl-source"
        perl Configure mingw64 --cross-compile-prefix=$host- --prefix=/ucrt64 --libdir=lib --openssldir=etc/ssl shared \
            zlib-dynamic enable-camellia enable-capieng enable-idea enable-mdc2 enable-rc5 enable-rfc3779 \
            --with-zlib-include=zlib no-tests no-makedepend CFLAGS='-O1 -D_X86INTRIN_H_INCLUDED'
        mkdir -p zlib built/lib built/include/openssl
        cp "$deps/include/zlib.h" "$deps/include/zconf.h" zlib/
        make -s -j "${JOBS:-2}" build_generated
        make -s -j "${JOBS:-2}" libcrypto.a libssl.a
        cp libcrypto.a libssl.a built/lib/
        cp include/openssl/*.h built/include/openssl/
        cp VERSION.dat built/
        mv built "$tools/openssl"
    )
    rm -rf "$tools/openssl-source" "$tools/fetched"
fi

# If Debian has another version than libraries.cmake wants, that script downloads its own.
[ -d "$tools/downloads" ] || "$here/fetch-source.sh" sid apr "$tools/downloads"
mkdir -p "$build/llhttp"
cp /usr/share/llhttp/*.c /usr/share/include/llhttp/llhttp.h "$build/llhttp/"
PADDOCK_DOWNLOADS=$tools/downloads LLHTTP_SOURCE_DIR=${LLHTTP_SOURCE_DIR:-$build/llhttp} cmake -DDEST="$build/libraries" \
    -DTOOLCHAIN="$here/ucrt.cmake" -DHOST_CC=gcc -P "$here/../libraries.cmake"

# The libraries of build-deps.sh were compiled for msvcrt, but import only functions that UCRT has too.
versions=$(cat "$deps/complete" "$tools/openssl/VERSION.dat")
if [ "$(cat "$build/ucrt64/complete" 2>/dev/null)" != "$versions" ]; then
    rm -rf "$build/ucrt64"
    mkdir "$build/ucrt64"
    cp -R "$deps/include" "$deps/lib" "$build/ucrt64/"
    (cd "$build/ucrt64" && rm -r include/apr-1 include/openssl lib/libapr-1.* lib/libcrypto.* lib/libssl.* lib/pkgconfig)
    cp -R "$tools/openssl/include" "$tools/openssl/lib" "$build/ucrt64/"
    echo "$versions" >"$build/ucrt64/complete"
fi

cmake -S "$here/../.." -B "$build" -G Ninja --toolchain "$here/ucrt.cmake" \
    -DZK_MESSAGE_COMPILER="$tools/usr/bin/$host-windmc" "$@"
exec cmake --build "$build" -j "${JOBS:-2}"
