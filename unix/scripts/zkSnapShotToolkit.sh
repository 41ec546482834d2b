#!/bin/sh
# zkSnapShotToolkit.sh [-d|-json] SNAPSHOT -- prints a snapshot.
self=$0
while [ -h "$self" ]; do # the others of this installation are beside the file, not beside a link to it
    link=$(readlink "$self") || exit 1
    case $link in /*) self=$link ;; *) self=$(dirname "$self")/$link ;; esac
done
ZOOBINDIR=$(CDPATH='' cd "$(dirname "$self")" && pwd) || exit 1
# shellcheck disable=SC2034 # zkEnv.sh may run this script again, by bash
paddock_script=$0
. "$ZOOBINDIR/zkEnv.sh"
program=$(paddock_program zktool) || exit 1
exec "$program" snapshot "$@"
