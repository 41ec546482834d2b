#!/bin/bash
# healthcheck.sh -- exits with 0 if the server responds within ZOO_HC_TIMEOUT seconds and can join, and otherwise with 1.
#
# Bitnami's chart uses this command for liveness as well as readiness, so it must succeed without a quorum.  It fails
# for a server that will never join, so that a rolling update halts at the first pod.  For a server that refuses its
# leader, `ruok` decides: it fails only where a restart loses no data.
# shellcheck source=/dev/null
. /opt/paddock/start/locate.sh
. /opt/paddock/start/certificate.sh
seconds=${ZOO_HC_TIMEOUT:-5}

fail() {
    echo "healthcheck.sh: $1" >&2
    exit 1
}

state=$(timeout "$seconds" zkserver live)
case $? in
0) echo "$state" ;;
124) fail "the server did not respond within $seconds s" ;;
*) fail "$state" ;;
esac
if [[ $state =~ refusing.*\ on\ \[?([^]]*)\]?:([0-9]+)$ ]]; then
    response=$(timeout "$seconds" nc "${BASH_REMATCH[@]:1}" <<<ruok)
    [[ $response != *refuses* ]] || fail "$response"
elif [[ $state =~ 'no quorum'|read-only ]]; then
    config=${ZOOCFG:-zoo.cfg}
    [[ $config = */* ]] || config=$ZOOCFGDIR/$config
    check_certificate "$config" || fail 'the server cannot join with this certificate'
fi
