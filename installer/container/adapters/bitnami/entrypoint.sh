#!/bin/sh
# entrypoint.sh [COMMAND...] -- runs COMMAND for Bitnami's chart, which calls `/entrypoint.sh /run.sh`.
#
# As in Bitnami's image, only /run.sh writes the configuration.
[ $# -gt 0 ] || set -- /run.sh
exec "$@"
