#!/bin/bash
# pravega.sh -- defines what the commands for Pravega's zookeeper-operator share.  The pod with ordinal N is server N + 1.
#
# The operator mounts zoo.cfg and env.sh at /conf, and the volume at /data.  Its StatefulSet starts a pod only when all
# lower pods are ready, and DNS has only the pods that are ready.  `zkserver pod` does not fit: it needs the Kubernetes
# API, and hostnames for all pods.
# shellcheck disable=SC2034,SC2153 # the commands use these variables, and env.sh sets those in capitals
set -u
# shellcheck source=/dev/null
. /conf/env.sh || exit 2

config=/data/conf/zoo.cfg
znode=/zookeeper-operator/$CLUSTER_NAME
leaving=/data/conf/paddock.leaving # keeps the readiness probe from adding a server that the preStop hook removes

say() { printf '%s: %s\n' "${0##*/}" "$1"; }

fail() { # CODE MESSAGE
    say "$2" >&2
    exit "$1"
}

pod=${HOSTNAME%%.*}
[[ $pod =~ -(0|[1-9][0-9]*)$ ]] || fail 2 "the hostname $pod does not end with the ordinal of a pod"
id=$((BASH_REMATCH[1] + 1))

host_of() { echo "${pod%-*}-$(($1 - 1)).$DOMAIN"; }                                     # ID
line_of() { echo "server.$1=$(host_of "$1"):$QUORUM_PORT:$LEADER_PORT:$2;$CLIENT_PORT"; } # ID ROLE

# Prints the path of the server list that the server saved last.
saved_list() { [[ ! -e $config ]] || sed -n 's/^dynamicConfigFile=//p' $config | tail -n 1; }

# zoo.cfg has no client port while the server is not in the list, so each command names the port.
ask() { nc -w 8 localhost "$CLIENT_PORT" <<<"$1"; } # FOUR_LETTER_WORD
is_serving() { [[ $(ask srvr) =~ Mode:\ (leader|follower|observer) ]]; }
client() { timeout 8 zkcli -q -server "localhost:$CLIENT_PORT" "$@"; }

# Exits unless the server responds with imok.  It does not while it refuses its leader.
require_live() {
    local response
    response=$(ask ruok)
    [[ $response = imok ]] || fail 1 "server $id does not respond with imok${response:+: $response}"
}

# True if the operator has recorded a size that excludes the server ID.  It does so before it scales the StatefulSet.
is_surplus() { # ID
    client sync "$znode" >/dev/null && [[ $(client get "$znode") =~ ^CLUSTER_SIZE=([1-9][0-9]*)$ ]] &&
        ((BASH_REMATCH[1] < $1))
}
