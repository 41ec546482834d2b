#!/bin/bash
# pacman.sh ARGUMENT... -- runs pacman for build.cmd, with the mirror in MSYS2_MIRROR if that is set.
#
# The files of the MSYS2 installation stay unchanged, and pacman checks the same signatures.
set -eu
pacman=(pacman)
# The first download would otherwise wait for each of many mirrors.  After SIGINT, pacman removes its lock.
[ "$*" != -Sy ] || pacman=(timeout --foreground --signal=INT --kill-after=5 50 pacman)
[ -n "${MSYS2_MIRROR:-}" ] || exec "${pacman[@]}" "$@"
config=$(mktemp)
trap 'rm -f "$config"' EXIT
while IFS= read -r line; do
    case $line in
    Include*mirrorlist.msys*) echo "Server = ${MSYS2_MIRROR%/}/msys/\$arch/" ;;
    Include*mirrorlist.*) echo "Server = ${MSYS2_MIRROR%/}/mingw/\$repo/" ;;
    *) printf '%s\n' "$line" ;;
    esac
done <"${PACMAN_CONF:-/etc/pacman.conf}" >"$config"
"${pacman[@]}" --config "$config" "$@"
