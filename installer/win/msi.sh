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
upgrade_code=$(sed -n 's/^!define UPGRADE_CODE "\(.*\)".*/\1/p' "$here/setup-package.nsh")
(cd "$work" && wixl -a x64 -D VERSION="$version" -D UPGRADE_CODE="$upgrade_code" -o package.msi paddock.wxs)
mv "$work/package.msi" "$output"

secure='WIX_DOWNGRADE_DETECTED;WIX_UPGRADE_DETECTED;INSTALLDIR;PORT;DATA;SERVICE;ACCOUNT;START;PATH;FIREWALL;PURGE'
earlier='INSERT INTO Upgrade (UpgradeCode, VersionMin, VersionMax, Attributes, Remove, ActionProperty) VALUES'
action='INSERT INTO CustomAction (Action, Type, Source, Target) VALUES'
step='INSERT INTO InstallExecuteSequence (Action, Condition, Sequence) VALUES'
removal='Installed AND REMOVE AND NOT UPGRADINGPRODUCTCODE'
# Windows lets any user maintain a product that is installed or advertised, with the system's rights.
by_user='(Installed OR ProductState=1) AND NOT AdminUser AND NOT (UPGRADINGPRODUCTCODE AND REMOVE)'
refusal='Only an administrator can change Paddock: run msiexec from an elevated prompt.'
# Attributes 768: both versions are included, which wixl cannot say.
# Type 3074: run a program of the table Binary (2) with the system's rights (2048), as one of the changes (1024).
# Type 19: fail with a message.
# REMOVE is cleared after AppSearch (50) and before CostInitialize (800).  The earlier product goes after
# InstallFinalize (6600), so it stays if the setup refuses.
msibuild "$output" \
    -q "DELETE FROM Property WHERE Property='SecureCustomProperties'" \
    -q "INSERT INTO Property (Property, Value) VALUES ('SecureCustomProperties', '$secure')" \
    -q "$earlier ('{$upgrade_code}', '0.0.0', '$version', 768, '[EarlierFeatures]', 'WIX_UPGRADE_DETECTED')" \
    -q "$action ('Install', 3074, 'setup', '[ARGUMENTS]')" \
    -q "$action ('Remove', 3074, 'setup', '[ARGUMENTS] /REMOVE=1')" \
    -q "INSERT INTO CustomAction (Action, Type, Target) VALUES ('RefuseUser', 19, '$refusal')" \
    -q "$step ('RefuseUser', '$by_user', 749)" \
    -q "$step ('RemoveOneFolder', '$removal AND PACKAGES AND INSTALLDIR', 750)" \
    -q "$step ('KeepProduct', 'RemovesOneFolder', 751)" \
    -q "$step ('Remove', '($removal) OR RemovesOneFolder', 1650)" \
    -q "$step ('Install', 'NOT REMOVE AND NOT RemovesOneFolder', 5900)" \
    -q "$step ('RemoveExistingProducts', 'WIX_UPGRADE_DETECTED', 6601)"
