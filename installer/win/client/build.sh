#!/bin/sh
# build.sh BUILD_DIR DEST -- collects the client library: headers, DLLs, import libraries and a sample.
#
# lib/libpaddock.dll.a is for mingw-w64, lib/paddock.lib for Microsoft's linker.  The latter is made from the names that
# the DLL exports, by llvm-dlltool, or by mingw-w64's dlltool if LLVM is not installed.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
build=$1
dest=$2
host=x86_64-w64-mingw32
all=$dest.all

rm -rf "$all" "$dest"
cmake --install "$build" --component client --strip --prefix "$all" >/dev/null
mkdir -p "$dest/bin" "$dest/lib" "$dest/include"
cp -R "$all/include/zookeeper" "$all/include/paddock" "$dest/include/"
for name in paddock paddock_st; do
    dll=lib$name.dll
    cp "$all/bin/$dll" "$dest/bin/"
    cp "$all/lib/lib$name.dll.a" "$dest/lib/"
    {
        echo "LIBRARY $dll"
        echo EXPORTS
        $host-objdump -p "$dest/bin/$dll" |
            awk '/Name Pointer] Table/ { on = 1; next } on && /^\t\[/ { print "    " $NF } on && /^$/ { exit }'
    } >"$dest/lib/$name.def"
    if command -v llvm-dlltool >/dev/null 2>&1; then
        llvm-dlltool -m i386:x86-64 -d "$dest/lib/$name.def" -l "$dest/lib/$name.lib"
    else
        $host-dlltool -d "$dest/lib/$name.def" -l "$dest/lib/$name.lib"
    fi
done
sed 's/\r*$/\r/' "$here/sample.c" >"$dest/sample.c"
rm -rf "$all"
