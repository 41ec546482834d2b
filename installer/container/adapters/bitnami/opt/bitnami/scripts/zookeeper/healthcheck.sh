#!/bin/sh
# healthcheck.sh -- exits with 0 if the server responds within ZOO_HC_TIMEOUT seconds, and otherwise with 1.
#
# Bitnami's chart uses this command for liveness as well as readiness, so it must succeed without a quorum.
seconds=${ZOO_HC_TIMEOUT:-5}
timeout "$seconds" zkserver live
case $? in
0) exit 0 ;;
124) echo "healthcheck.sh: the server did not respond within $seconds s" >&2 ;;
esac
exit 1
