#!/bin/bash
# zookeeperTeardown.sh -- the preStop hook for Pravega's operator: prepares the server for the SIGTERM that follows.
#
# The server leaves the ensemble only if the operator has recorded a smaller size.  Otherwise the hook waits while the
# quorum needs the server, because the pod that restarted before this one was ready before it had joined.  The kubelet
# ends that wait after the grace period.  It discards the output of a hook, so the output goes to the container's log.
# shellcheck source-path=SCRIPTDIR source=../../../opt/paddock/start/pravega.sh
. /opt/paddock/start/pravega.sh
[[ ! -p /proc/1/fd/1 || ! -w /proc/1/fd/1 ]] || exec >/proc/1/fd/1 2>&1

server() { zkServer.sh "$@" "localhost:$CLIENT_PORT" $config; }
is_listed() { grep -q "^server\.$id=" "$(saved_list)"; }

# A restored backup, or a new cluster on old volumes, has an outdated size in the znode.  So the size counts only if
# env.sh agrees, which takes up to a minute, or if it was written after this container had started and written myid.
is_scaled_down() {
    is_surplus $id || return 1
    ((id > CLUSTER_SIZE)) || { [[ $(client stat --json "$znode") =~ \"mtime\":([0-9]+) ]] &&
        ((BASH_REMATCH[1] / 1000 >= $(stat -c %Y /data/myid))); }
}

leave() {
    local end=$((SECONDS + 20))
    touch $leaving
    while is_listed && ! client reconfig -remove $id; do
        ((SECONDS < end)) || fail 1 "server $id is still in the list: the readiness probe of another pod will remove it"
        sleep 1
    done
    say "server $id has left the ensemble"
}

# An ensemble of one or two voters always needs all of them.
await_others() {
    local end=$((SECONDS + 300))
    (($(grep ^server "$(saved_list)" | grep -vc :observer) > 2)) || return 0
    until server ok-to-stop --wait 5; do
        ((SECONDS < end)) && is_serving || return 0
        sleep 1
    done
}

until is_serving; do # an election may be in progress
    ((SECONDS < 5)) || fail 0 "server $id is not serving clients, and stays in the list"
    sleep 1
done
[[ $(ask srvr) != *'Mode: leader'* ]] || server handover
if is_scaled_down; then
    leave
else
    await_others
fi
server drain || say "the clients of server $id reconnect when it stops"
