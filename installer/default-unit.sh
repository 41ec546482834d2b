#!/bin/sh
# default-unit.sh -- prints paddock.service, which is unix/paddock@.service for the instance `default`.
set -eu
echo "# The instance \`default\` of paddock@.service."
sed '1,2d; s/^SyslogIdentifier=.*/SyslogIdentifier=paddock/; s/%i/default/g' "$(dirname "$0")/../unix/paddock@.service"
