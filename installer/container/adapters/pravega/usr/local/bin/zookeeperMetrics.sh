#!/bin/bash
# zookeeperMetrics.sh -- prints the response to mntr, like the command of this name in the image of Pravega's operator.
# shellcheck source-path=SCRIPTDIR source=../../../opt/paddock/start/pravega.sh
. /opt/paddock/start/pravega.sh
ask mntr
