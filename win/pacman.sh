#!/bin/bash
# pacman.sh ARGUMENT... -- runs pacman for build.cmd, with the mirror in MSYS2_MIRROR if that is set.
#
# The configuration of the MSYS2 installation stays unchanged, and pacman checks the same signatures.
set -eu
shopt -s nullglob
pacman=(pacman)
if [ -n "${MSYS2_MIRROR:-}" ]; then
    config=${TMPDIR:-/tmp}/paddock-pacman.conf
    while IFS= read -r line; do
        case $line in
        Include*mirrorlist.msys*) echo "Server = ${MSYS2_MIRROR%/}/msys/\$arch/" ;;
        Include*mirrorlist.*) echo "Server = ${MSYS2_MIRROR%/}/mingw/\$repo/" ;;
        *) printf '%s\n' "$line" ;;
        esac
    done <"${PACMAN_CONF:-/etc/pacman.conf}" >"$config"
    pacman+=(--config "$config")
fi
# An interrupted installation leaves files that belong to no package.
options=(--noconfirm --overwrite '*')

# A pacman that was killed leaves its lock, and an entry without a list of files for the package that it was unpacking.
database=${PACMAN_DB:-/var/lib/pacman}
if [ -e "$database/db.lck" ] && processes=$(tasklist.exe) && [[ $processes != *pacman.exe* ]]; then
    echo "Continuing after an interrupted run of pacman."
    rm -f "$database/db.lck"
    for entry in "$database"/local/*/; do
        [ ! -e "$entry/files" ] || continue
        rm -r "$entry"
        "${pacman[@]}" -S "$(basename "${entry%-*-*}")" "${options[@]}"
    done
fi

# The first download would otherwise wait for each of many mirrors.  After SIGINT, pacman removes its lock.
[ "$*" != -Sy ] || pacman=(timeout --foreground --signal=INT --kill-after=5 50 "${pacman[@]}")
# An upgrade of the core kills every shell.  Without exec, build.cmd would continue while pacman still runs.
exec "${pacman[@]}" "$@" "${options[@]}"
