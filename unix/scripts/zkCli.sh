#!/bin/sh
# zkCli.sh [-server HOST:PORT] [COMMAND] -- the command line; all words are passed on.
self=$0
while [ -h "$self" ]; do # the others of this installation are beside the file, not beside a link to it
    link=$(readlink "$self") || exit 1
    case $link in /*) self=$link ;; *) self=$(dirname "$self")/$link ;; esac
done
ZOOBINDIR=$(CDPATH='' cd "$(dirname "$self")" && pwd) || exit 1
# shellcheck disable=SC2034 # zkEnv.sh may run this script again, by bash
paddock_script=$0
. "$ZOOBINDIR/zkEnv.sh"
case ${KAFKA_OPTS:-} in *-Djava.security.auth.login.config=* | *-Dzookeeper.*)
    echo 'warning: KAFKA_OPTS applies to this client; unset it if it is meant for Kafka' >&2 ;;
esac
program=$(paddock_program zkcli) || exit 1
exec "$program" "$@"
