#!/bin/sh
# certificate.sh -- defines the check of the quorum certificate for probes that must succeed without a quorum.

# Fails with the reason if servers with the settings in CONFIG would reject this server, which can then never join.
check_certificate() { # CONFIG
    grep -Eqis '^[[:space:]]*sslQuorum[[:space:]=:]+true' "$1" || return 0
    ! zkServer.sh --check "$1" 2>&1 | grep -E 'ssl\.quorum\..*location: .* refuse (it|the certificate)' >&2
}
