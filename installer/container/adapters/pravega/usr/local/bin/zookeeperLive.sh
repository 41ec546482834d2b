#!/bin/bash
# zookeeperLive.sh -- the liveness probe for Pravega's operator: succeeds if the server responds, even without a quorum.
# shellcheck source-path=SCRIPTDIR source=../../../opt/paddock/start/pravega.sh
. /opt/paddock/start/pravega.sh
require_live
