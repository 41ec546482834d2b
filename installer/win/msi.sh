#!/bin/sh
# msi.sh SETUP VERSION OUTPUT -- makes an MSI package for group policy and other deployment tools.
#
# The package contains the setup and runs it unattended, so both install in the same way and upgrade each
# other.  It accepts the setup's properties: msiexec /i paddock.msi /qn PORT=2181 DATA=E:\zk SERVICE=none
# wixl cannot describe actions that run a program of the package, so the two actions are added afterwards.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
setup=$1
version=$2
output=$3

# wixl finds files only beside its source.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$here/paddock.wxs" "$here/../../win/paddock.ico" "$work/"
cp "$setup" "$work/setup.exe"
# A version always has the same product code.
code=$(python3 -c 'import sys, uuid; print(str(uuid.uuid5(uuid.NAMESPACE_DNS, "paddock-" + sys.argv[1])).upper())' "$version")
(cd "$work" && wixl -a x64 -D VERSION="$version" -D CODE="$code" -o package.msi paddock.wxs)
mv "$work/package.msi" "$output"
# Type 3074: run a program of the table Binary (2) with the system's rights (2048), as one of the
# changes (1024).
msibuild "$output" \
    -q "UPDATE Property SET Value='WIX_DOWNGRADE_DETECTED;WIX_UPGRADE_DETECTED;INSTALLDIR;PACKAGEDIR;PORT;DATA;SERVICE;ACCOUNT;START;PATH;FIREWALL;PURGE' WHERE Property='SecureCustomProperties'" \
    -q "INSERT INTO CustomAction (Action, Type, Source, Target) VALUES ('Install', 3074, 'setup', '[ARGUMENTS] /D=[INSTALLDIR]')" \
    -q "INSERT INTO CustomAction (Action, Type, Source, Target) VALUES ('Remove', 3074, 'setup', '[ARGUMENTS] /REMOVE=1 /D=[INSTALLDIR]')" \
    -q "INSERT INTO InstallExecuteSequence (Action, Condition, Sequence) VALUES ('Install', 'NOT REMOVE', 5900)" \
    -q "INSERT INTO InstallExecuteSequence (Action, Condition, Sequence) VALUES ('Remove', 'REMOVE=\"ALL\" AND NOT UPGRADINGPRODUCTCODE', 1650)"
