# toolchain.sh -- selects a compiler for C23 and CMake 4.4, where the system's own are too old.  For any POSIX shell:
#
#   . unix/toolchain.sh
#
# It sets CC and PATH only if that is necessary, and never replaces a CC that is set.  unix/setup.sh installs what it selects.
# shellcheck shell=sh

zk_cmake_prefix=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/paddock/cmake
zk_clang_min=19

# CMakeLists.txt demands the same versions.
zk_compiles_c23() { # COMPILER
    # shellcheck disable=SC2086 # the compiler may have arguments
    printf '%s\n' "#if __apple_build_version__ ? __clang_major__ < 17 : __clang__ ? __clang_major__ < $zk_clang_min : __GNUC__ < 16" \
        '#error' '#endif' | $1 -E -x c - >/dev/null 2>&1
}

zk_has_compiler() { zk_compiles_c23 "${CC:-cc}"; }

zk_has_cmake() { cmake --version 2>/dev/null | grep -Eq '^cmake version (4\.([4-9]|[1-9][0-9])|[5-9]|[1-9][0-9])\.'; }

zk_select_toolchain() {
    zk_version=40
    while [ -z "${CC:-}" ] && ! zk_has_compiler && [ $zk_version -ge $zk_clang_min ]; do
        for zk_compiler in "gcc-$zk_version" "clang-$zk_version" "clang$zk_version" clang; do
            if command -v "$zk_compiler" >/dev/null && zk_compiles_c23 "$zk_compiler"; then
                export CC="$zk_compiler"
                break
            fi
        done
        zk_version=$((zk_version - 1))
    done
    zk_has_cmake || [ ! -x "$zk_cmake_prefix/cmake/data/bin/cmake" ] || export PATH="$zk_cmake_prefix/cmake/data/bin:$PATH"
}

# CMake keeps the compiler of the first configuration, so forget one that is too old.
zk_forget_old_compiler() { # BUILD_DIRECTORY
    zk_compiler=$(sed -n 's/^set(CMAKE_C_COMPILER "\(.*\)")$/\1/p' "$1"/CMakeFiles/*/CMakeCCompiler.cmake 2>/dev/null | tail -n 1)
    [ -z "$zk_compiler" ] || zk_compiles_c23 "$zk_compiler" || rm -rf "$1/CMakeCache.txt" "$1/CMakeFiles"
}

# Installs what the system lacks, beside its own tools, and selects it.  Each argument is a command that installs with the system's
# package manager.  CMake comes from PyPI, where its makers publish it.  Fails with a sentence that says what to install.
zk_install_toolchain() { # INSTALL_CLANG INSTALL_PIP
    zk_select_toolchain
    if ! zk_has_compiler && [ -z "${CC:-}" ]; then
        $1 || true
        zk_select_toolchain
    fi
    if ! zk_has_compiler; then
        echo "$0: ${CC:-cc} does not compile C23: install GCC 16 or Clang $zk_clang_min or later, and name it in the variable CC" >&2
        return 1
    fi
    if ! zk_has_cmake && { python3 -m pip --version >/dev/null 2>&1 || $2; }; then
        echo "installing: CMake from PyPI, into $zk_cmake_prefix"
        python3 -m pip install --quiet --upgrade --only-binary :all: --target "$zk_cmake_prefix" 'cmake>=4.4' || true
        zk_select_toolchain
    fi
    zk_has_cmake || { echo "$0: the build needs CMake 4.4 or later: install it, and put it first in the PATH" >&2 && return 1; }
}

zk_select_toolchain
