#!/bin/bash
# zookeeperReady.sh -- the readiness probe for Pravega's operator; it also keeps the server list in step with the pods.
#
# A voter is ready without a quorum: until it is ready, the others cannot resolve its hostname, and the next pod does
# not start.  Any other server is ready once it has the data and this probe has made it a voter.  A server that
# refuses its leader, or that the others would reject for its certificate, is never ready, so a rolling update halts.
# shellcheck source-path=SCRIPTDIR source=../../../opt/paddock/start/pravega.sh
. /opt/paddock/start/pravega.sh
# shellcheck source=/dev/null
. /opt/paddock/start/certificate.sh

require_live
is_serving || check_certificate $config || fail 1 "server $id cannot join with this certificate"
[[ ! -e $leaving ]] || fail 1 "server $id is leaving the ensemble"
voters=$(sed -n '/:observer/d; s/^server\.\([0-9]*\)=.*/\1/p' "$(saved_list)" | sort -n)
last=${voters##*$'\n'}

if grep -qx $id <<<"$voters"; then
    # A pod that was down during a scale-down could not remove its server.
    if ((last > CLUSTER_SIZE && last > id)) && ! getent hosts "$(host_of "$last")" >/dev/null &&
        grep -qF "server.$last=$(host_of "$last"):" "$(saved_list)" && is_serving && is_surplus "$last"; then
        client reconfig -remove "$last"
    fi
    # No pod waits for the last one.  If it were ready without data, a rolling update could empty all other pods too.
    ((id < last)) || compgen -G '/data/version-2/snapshot.*' >/dev/null || is_serving ||
        fail 1 "server $id has not joined the ensemble yet"
    say "server $id is a voter"
elif is_serving; then
    # The operator's own image adds a pod as an observer, which does not count towards the quorum of the new list.
    ! client get /zookeeper/config | grep -q "^server\.$id=.*:observer" || client reconfig -remove $id
    client reconfig -add "$(line_of $id participant)" || exit 1
elif ((last < id)); then # otherwise the quorum may need a pod that starts only after this one
    fail 1 "server $id has not joined the ensemble yet"
fi
