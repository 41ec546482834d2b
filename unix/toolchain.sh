# toolchain.sh -- selects a compiler for C23 and CMake 4.4, where the system's own are too old.  For any POSIX shell:
#
#   . unix/toolchain.sh
#
# It sets CC and PATH only if that is necessary, and never replaces a CC that is set.  unix/setup.sh installs what it selects.
# shellcheck shell=sh

zk_cmake_prefix=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/paddock/cmake
zk_clang_min=19

# src/cmake/compiler.cmake demands the same versions.
zk_compiles_c23() { # COMPILER
    # shellcheck disable=SC2086 # the compiler may have arguments
    [ -f "$1" ] || set -- $1
    printf '%s\n' "#if __apple_build_version__ ? __clang_major__ < 17 : __clang__ ? __clang_major__ < $zk_clang_min : __GNUC__ < 16" \
        '#error' '#endif' | "$@" -E -x c - >/dev/null 2>&1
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
    if [ -z "${CC:-}" ] && ! zk_has_compiler && command -v brew >/dev/null; then # Homebrew keeps its LLVM out of the PATH
        zk_compiler=$(brew --prefix)/opt/llvm/bin/clang
        ! zk_compiles_c23 "$zk_compiler" || export CC="$zk_compiler"
    fi
    zk_has_cmake || [ ! -x "$zk_cmake_prefix/cmake/data/bin/cmake" ] || export PATH="$zk_cmake_prefix/cmake/data/bin:$PATH"
}

# Prints a variable of the compiler that CMake recorded last.
zk_recorded() { # BUILD_DIRECTORY SUFFIX
    # shellcheck disable=SC2012 # only ls sorts by time in POSIX
    zk_record=$(ls -t "$1"/CMakeFiles/*/CMakeCCompiler.cmake 2>/dev/null | sed -n 1p) || true
    [ -z "$zk_record" ] || sed -n "s/^set(CMAKE_C_COMPILER$2 \"\(.*\)\")\$/\1/p" "$zk_record"
}

zk_discard_cache() { # BUILD_DIRECTORY REASON
    echo "Discarding the CMake cache of $1, because $2." >&2
    rm -rf "$1/CMakeFiles"
    [ -f "$1/CMakeCache.txt" ] || return 0
    mv -f "$1/CMakeCache.txt" "$1/CMakeCache.txt.old"
    echo "Pass your earlier options again, such as -DCMAKE_INSTALL_PREFIX. Their values are in $1/CMakeCache.txt.old" >&2
}

# CMake keeps the path and the version of the first compiler, even after an upgrade, so neither may be too old.
zk_forget_old_compiler() { # BUILD_DIRECTORY
    zk_compiler=$(zk_recorded "$1" '')$(zk_recorded "$1" _ARG1 | sed 's/^[^ ]/ &/')
    [ -n "$zk_compiler" ] || return 0
    zk_version=$(zk_recorded "$1" _VERSION)
    case $(zk_recorded "$1" _ID) in GNU) zk_min=16 ;; Clang) zk_min=$zk_clang_min ;; AppleClang) zk_min=17 ;; *) zk_min='' ;; esac
    if [ -n "$zk_min" ] && [ "${zk_version%%.*}" -lt "$zk_min" ] || ! zk_compiles_c23 "$zk_compiler"; then
        zk_discard_cache "$1" "its compiler ($zk_compiler $zk_version) is too old or missing"
    fi
}

# Prints the packages that zk_install_toolchain would install, so that a user without root can ask for all packages at once.
zk_missing_toolchain() { # CLANG_PACKAGE PIP_PACKAGES
    [ -n "${CC:-}" ] || zk_has_compiler || printf %s "${1:+ $1}"
    zk_has_cmake || python3 -m pip --version >/dev/null 2>&1 || printf ' %s' "$2"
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
        zk_problem="does not compile C23" zk_compiler=${CC:-cc}
        [ -f "$zk_compiler" ] || command -v "${zk_compiler%% *}" >/dev/null || zk_problem="was not found"
        echo "$0: $zk_compiler $zk_problem: install GCC 16 or Clang $zk_clang_min or later, and name it in the variable" \
            "CC${CC:+; or name no compiler (unset CC), and this script selects one}" >&2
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
