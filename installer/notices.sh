#!/bin/sh
# notices.sh INPUT... -- prints the licences and notices of other projects' code in a program, from Debian's packages.
#
# An INPUT is a linker's map (NAME.map), which names the static libraries that code was taken from, or another file of a
# package, such as a source that is compiled in.  A library that win/cross/build-deps.sh has built has its version and
# its texts in LIBRARY.notice.  Fails if texts are missing.
# With SYSROOT the packages are those that archive/sysroot.sh has unpacked there.
set -eu
export LC_ALL=C
root=${SYSROOT:-}
unpacked=/usr/local/share/llhttp # by unix/setup-debian.sh, with its texts
[ -z "$root" ] || export DPKG_ADMINDIR="$root/var/lib/dpkg"

fail()
{
    echo "notices.sh: $1" >&2
    exit 1
}

# The files of the INPUTs.  The map names the libraries of this build by relative paths, and so those of a SYSROOT in
# the build folder.
files()
{
    for input in "$@"; do
        case $input in
        *.map)
            grep -F '.a(' "$input" | cut -d '(' -f 1 |
                sed -n "s,^${root##*/}/,$root/,; "'/\.a$/{ s,^[^/]*[[:space:]]/,/,; /^\//p; }'
            ;;
        *) echo "$input" ;;
        esac
    done | sort -u
}

# The package that has FILE, or else a file of that name, among the lines of $work/owners.
package_of() # FILE
{
    awk -F ': ' -v path="$1" -v name="${1##*/}" '
        $2 == path { own = $1 }
        { n = split($2, parts, "/") }
        parts[n] == name && other == "" { other = $1 }
        END { print own != "" ? own : other }' "$work/owners" | sed 's/[:,].*//'
}

heading()
{
    printf '\n%s\n%s\n%s\n\n' "$rule" "$1" "$rule"
}

command -v dpkg-query >/dev/null || fail "the texts come from Debian's packages, and this system has none"
rule=$(printf '%080d' 0 | tr 0 =)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
files "$@" | xargs -r -d '\n' realpath -m >"$work/all"
grep -v "^$unpacked/" "$work/all" | while read -r file; do
    if [ -f "$file.notice" ]; then
        echo "$(head -n 1 "$file.notice") $file.notice" >&3
    else
        echo "$file"
    fi
done >"$work/files" 3>"$work/built"
sed 's,.*/,*/,' "$work/files" | xargs -r -d '\n' dpkg-query -S >"$work/owners" 2>/dev/null || true # one slow search
while read -r file; do
    package=$(package_of "$file")
    [ -n "$package" ] || fail "no installed package has $(basename "$file"), so its licence is not known"
    echo "$package"
done <"$work/files" >"$work/names"
# shellcheck disable=SC2016 # dpkg-query expands them
sort -u "$work/names" | xargs -r dpkg-query -W -f '${source:Package} ${source:Version} ${Package}\n' >"$work/packages"
{
    sed 's,.*,/usr/share/doc/&/copyright,' "$work/names"
    xargs -r dpkg-query -L <"$work/names" | grep '^/usr/share/doc/[^/]*/NOTICE' || true
} | while read -r text; do
    [ -s "$root$text" ] || fail "$text is missing: install its package again, without dpkg's path-exclude"
done

echo "Paddock is under the Apache License 2.0. Its programs contain code of the projects below, under their own terms."
echo "A heading names the source package; \`apt-get source NAME\` fetches it."
sort -u -k1,1 "$work/packages" | while read -r name version package; do
    heading "$name $version"
    cat "$root/usr/share/doc/$package/copyright"
    for notice in "$root/usr/share/doc/$package"/NOTICE*; do
        [ ! -f "$notice" ] || { echo && gzip -dcf "$notice"; }
    done
done >"$work/texts"
sort -u -k1,2 "$work/built" | while read -r name version notice; do
    heading "$name $version"
    sed 1d "$notice"
done >>"$work/texts"
if grep -q "^$unpacked/" "$work/all"; then
    { heading "llhttp $(cat $unpacked/version)" && cat $unpacked/copyright; } >>"$work/texts"
fi
cat "$work/texts"
grep -o '/usr/share/common-licenses/[A-Za-z0-9.-]*[A-Za-z0-9]' "$work/texts" | sort -u | while read -r licence; do
    [ ! -f "$licence" ] || { heading "$licence" && cat "$licence"; }
done
