#!/bin/bash
# Builds the release of the current commit into build-release/dist, on Debian 12 for x86-64.
#
#   installer/release.sh            all stages
#   installer/release.sh STAGE...   check source archive layout deb rpm image chart windows site symbols sbom checksums
#
# docs/developing/releasing.md describes the stages and the environment variables.
# shellcheck disable=SC2317 # stages are called by their names
set -euo pipefail
umask 022
cd "$(dirname "$0")/.."

stages=(check source archive layout deb rpm image chart windows site symbols sbom checksums)
declare -A inputs=([layout]=archive [rpm]=archive [image]=archive [symbols]="archive deb windows"
    [sbom]="archive deb image windows" [checksums]=${stages[*]/checksums/})
read -r -a architectures <<<"${PADDOCK_ARCHITECTURES:-x86_64 arm64}"
out=$PWD/build-release
dist=$out/dist
version=$(sed -n 's/^project(paddock VERSION \([0-9.]*\).*/\1/p' CMakeLists.txt)
name=paddock-$version

fail() {
    echo "$0: $1" >&2
    exit 1
}

pack() { # FILE DIRECTORY MEMBER
    tar -C "$2" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" -czf "$dist/$1" "$3"
}

# The directories for x86-64 have the names that `pytest --builds` expects.
directory_for() { # NAME ARCHITECTURE
    local directory=$out/$1-$2
    echo "${directory%-x86_64}"
}

# ---- bundled libraries

# Uses private package lists: those of the system may be old, and updating them requires root.
fetch_available_versions() {
    local options=(-o Dir::State::Lists="$work/lists" -o Dir::Cache="$work" -o Dir::State::status=/dev/null
        -o Acquire::Languages=none -o Acquire::Retries=3 -o APT::Sandbox::User="$(id -un)")
    mkdir -p "$work/lists/partial"
    apt-get "${options[@]}" -qq --error-on=any update || fail "cannot fetch the package lists"
    [ -n "$(apt-get "${options[@]}" indextargets 'Label: Debian-Security')" ] ||
        fail "the sources of apt do not include Debian's security updates"
    apt-cache "${options[@]}" dumpavail >"$work/available"
}

# Reads "SOURCE VERSION" lines.
require_latest() { # [REMEDY]
    [ -f "$work/available" ] || fetch_available_versions </dev/null
    ! installer/libraries.py check "$work/available" 2>"$work/outdated" || return 0
    cat "$work/outdated" >&2
    [ "${PADDOCK_TRIAL:-}" = 1 ] && [ -z "${PADDOCK_TAG:-}" ] ||
        fail "a bundled library is out of date; ${1:-upgrade its packages}, and repeat the stage"
    cat "$work/outdated" >>"$dist/DO-NOT-PUBLISH.txt"
    sort -u -o "$dist/DO-NOT-PUBLISH.txt" "$dist/DO-NOT-PUBLISH.txt" # several stages check the same library
}

libraries_in() { # NOTICES
    awk '{ is_rule = /^=+$/ && length == 80 }
        is_rule && NR == opened + 2 && heading ~ /^[^ ]+ [0-9][^ ]*$/ { print heading }
        is_rule { opened = NR }
        { heading = $0 }' "$1"
}

# The notices come from the linker's maps, so they list what is really linked.
publish_notices() { # PRODUCT NOTICES...
    cat "${@:2}" | tr -d '\r' >"$work/notices"
    libraries_in "$work/notices" | require_latest
    cp "$work/notices" "$dist/$name-$1.notices.txt"
}

# ---- stages
# Builds start in an empty directory: an upgraded library keeps the timestamp of its package, and would not be relinked.

stage_check() {
    local tag=${PADDOCK_TAG:-}
    if [ -n "$tag" ]; then
        [ "$tag" = "v$version" ] || fail "the tag is $tag, but CMakeLists.txt has version $version"
        grep -q "^## $version, [0-9]" CHANGELOG.md || fail "CHANGELOG.md has no release date for $version"
        [ -n "${PADDOCK_MAINTAINER:-}" ] || fail "a tagged release requires PADDOCK_MAINTAINER"
    fi
    echo "Maintainer: $(installer/maintainer.sh)"
    # Fails before the builds do, for the libraries that are updated most often.
    dpkg-query -W -f '${source:Package} ${source:Version}\n' libssl-dev libc6-dev libapr1-dev zlib1g-dev node-llhttp |
        require_latest
}

stage_source() { git archive --prefix="$name/" -o "$dist/$name-source.tar.gz" HEAD; }

stage_archive() {
    local arch build
    for arch in "${architectures[@]}"; do
        build=$(directory_for static "$arch")
        rm -rf "$build"
        CFLAGS="${CFLAGS:--O2} -g" installer/archive/build.sh --arch "$arch" "$build"
        publish_notices "linux-$arch" "$build/$name-linux-$arch/NOTICES.txt"
        cp "$build/$name-linux-$arch.tar.gz" "$dist"
    done
}

stage_layout() {
    local arch
    for arch in "${architectures[@]}"; do
        installer/archive/zookeeper-layout.sh "$dist/$name-linux-$arch.tar.gz" "$dist"
    done
}

stage_deb() {
    rm -rf "$out/packages"
    DEB_CFLAGS_APPEND="${CFLAGS:-} -g" installer/deb/build.sh "$out/packages"
    dpkg-deb -x "$out"/packages/paddock_*.deb "$work/deb"
    publish_notices deb "$work/deb/usr/share/doc/paddock/NOTICES.txt"
    cp "$out"/packages/*.deb "$dist"
}

stage_rpm() {
    local arch
    for arch in "${architectures[@]}"; do
        installer/rpm/build.sh "$dist/$name-linux-$arch.tar.gz" "$dist"
    done
}

stage_image() {
    local arch build
    for arch in "${architectures[@]}"; do
        build=$(directory_for image "$arch")
        rm -rf "$build"
        installer/container/build.sh "$dist/$name-linux-$arch.tar.gz" "$build"
        publish_notices "image-$arch" "$build"/root/{opt/paddock,usr/share/doc}/NOTICES.txt
        cp "$build/$name-image-$arch.tar" "$dist"
    done
}

stage_chart() { pack "$name.tgz" installer/helm paddock; }

stage_windows() {
    local deps=${PADDOCK_WIN64_DEPS:-${XDG_CACHE_HOME:-$HOME/.cache}/paddock/win64-deps}
    win/cross/build-deps.sh
    head -qn 1 "$deps"/lib/*.notice | require_latest "remove $deps"
    rm -rf "$out/windows"
    win/cross/build.sh "$out/windows" zkserver zkcli zktool zksetup paddock paddock_st paddock_static
    installer/win/build.sh "$out/windows"
    python3 -m zipfile -e "$out/windows/$name-win64.zip" "$work"
    installer/notices.sh "$(command -v makensis)" >"$work/setup-notices"
    publish_notices win64 "$work/$name-win64/NOTICES.txt" "$work/setup-notices"
    cp "$out/windows/$name-win64"{-setup.exe,.msi,.zip} "$dist"
}

stage_site() {
    installer/site/build.sh "$out/site"
    cp -RT "$out/site/html" "$work/$name-site"
    pack "$name-site.tar.gz" "$work" "$name-site"
}

stage_symbols() {
    local symbols=$work/$name-symbols arch file id
    local files=("$out"/packages/{bin/{zkserver,zkcli,zktool},lib/libpaddock{,_st}.so})
    for arch in "${architectures[@]}"; do
        files+=("$(directory_for static "$arch")/archive/zkserver")
    done
    for file in "${files[@]}"; do
        id=$(LC_ALL=C readelf -n "$file" | sed -n 's/.*Build ID: //p')
        [ -n "$id" ] || fail "$file has no build ID"
        mkdir -p "$symbols/.build-id/${id:0:2}"
        llvm-objcopy --only-keep-debug "$file" "$symbols/.build-id/${id:0:2}/${id:2}.debug"
    done
    mkdir -p "$symbols/win64"
    for file in "$out"/windows/bin/*.{exe,dll}; do
        x86_64-w64-mingw32-objcopy --only-keep-debug "$file" "$symbols/win64/${file##*/}.debug"
    done
    pack "$name-symbols.tar.gz" "$work" "$name-symbols"
}

stage_sbom() {
    local notices product
    python3 -m pip install --quiet --no-compile --target "$work/tools" 'cyclonedx-python-lib[json-validation]==11.*'
    for notices in "$dist"/*.notices.txt; do
        product=$(basename "$notices" .notices.txt)
        libraries_in "$notices" |
            installer/libraries.py sbom "paddock${product#"$name"}" "$version-g${commit:0:8}" >"$dist/$product.cdx.json"
        PYTHONPATH=$work/tools installer/libraries.py validate <"$dist/$product.cdx.json"
    done
}

stage_checksums() {
    (cd "$dist" && sha256sum -- *) >"$work/SHA256SUMS"
    if [ -n "${PADDOCK_GPG_KEY:-}" ]; then
        gpg --batch --local-user "$PADDOCK_GPG_KEY" --armor --detach-sign -o "$dist/SHA256SUMS.asc" "$work/SHA256SUMS"
    else
        echo "SHA256SUMS is not signed, because PADDOCK_GPG_KEY is not set."
    fi
    cp "$work/SHA256SUMS" "$dist"
}

# ---- running

run_stage() { # STAGE
    local other TIMEFORMAT="$1: %0R s; CPU time: %0U s user, %0S s system"
    for other in ${inputs[$1]:-}; do
        [ -f "$out/done/$other" ] || fail "run the stage $other before $1"
    done
    for other in "${!inputs[@]}"; do
        [[ " ${inputs[$other]} " != *" $1 "* ]] || rm -f "$out/done/$other"
    done
    rm -f "$out/done/$1" "$dist"/SHA256SUMS*
    echo "==== $1"
    time "stage_$1"
    touch "$out/done/$1"
}

[ $# -gt 0 ] || set -- "${stages[@]}"
for stage in "$@"; do
    declare -F -- "stage_$stage" >/dev/null || { echo "usage: $0 [STAGE...]; stages: ${stages[*]}" >&2 && exit 2; }
done
[ -e .git ] || fail "a release is built from a git checkout"
commit=$(git rev-parse HEAD)
[ -z "$(git status --porcelain)" ] || fail "the checkout has uncommitted changes"
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH CMAKE_GENERATOR=Ninja

[ "$(cat "$out/commit" 2>/dev/null)" = "$commit" ] || rm -rf "$dist" "$out/done"
mkdir -p "$dist" "$out/done"
echo "$commit" >"$out/commit"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
for stage in "$@"; do
    run_stage "$stage"
done
echo "The files are in $dist"
