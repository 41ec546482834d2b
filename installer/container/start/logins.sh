#!/bin/bash
# logins.sh -- turns Bitnami's variables for users and passwords into JAAS files and the keys that require logins.
#
# Bitnami's image keeps others out by an ACL that it sets on the root at the first start.  Here they get no session.
# shellcheck disable=SC2034,SC2154 # the entry point writes the texts, and has `imitated`

server_jaas='' client_jaas=''

# Sets REPLY to an option of a JAAS section.
jaas_option() { # NAME VALUE
    REPLY=${2//\\/\\\\}
    REPLY=$'\n'"    $1=\"${REPLY//\"/\\\"}\""
}

jaas_section() { # NAME OPTIONS
    REPLY="$1 {"$'\n'"    org.apache.zookeeper.server.auth.DigestLoginModule required$2;"$'\n};\n'
}

# Sets REPLY to a section with the users of PREFIX_USERS and PREFIX_PASSWORDS; fails if SWITCH is not on.
users_section() { # NAME PREFIX SWITCH
    local -a users=() passwords=()
    local i options=
    ! take_if "$2_USERS" "$3" || read -r -d '' -a users <<<"${REPLY//[,;$'\r']/ }"
    ! take_if "$2_PASSWORDS" "$3" || read -r -d '' -a passwords <<<"${REPLY//[,;$'\r']/ }"
    is_on "$3" || return 1
    if [[ ${#users[@]} = 0 || ${#users[@]} != "${#passwords[@]}" || ${users[*]} = *[!A-Za-z0-9._\ -]* ]]; then
        refuse "$3 needs users in $2_USERS, of letters, digits and ._-, and as many passwords in $2_PASSWORDS"
    fi
    for i in "${!users[@]}"; do
        jaas_option "user_${users[i]}" "${passwords[i]:-}"
        options+=$REPLY
    done
    jaas_section "$1" "$options"
}

# The same for the login of PREFIX_USER with PREFIX_PASSWORD; also fails if there is none.
login_section() { # NAME PREFIX SWITCH
    local user='' password=''
    ! take_if "$2_USER" "$3" || { jaas_option username "$REPLY" && user=$REPLY; }
    ! take_if "$2_PASSWORD" "$3" || { jaas_option password "$REPLY" && password=$REPLY; }
    [[ $user$password ]] || return 1
    [[ $user && $password ]] || refuse "$2_USER and $2_PASSWORD need each other"
    jaas_section "$1" "$user$password"
}

read_client_logins() {
    ! login_section Client ZOO_CLIENT ZOO_ENABLE_AUTH || client_jaas=$REPLY
    if users_section Server ZOO_SERVER ZOO_ENABLE_AUTH; then
        server_jaas+=$REPLY
        put authProvider.1 org.apache.zookeeper.server.auth.SASLAuthenticationProvider ZOO_ENABLE_AUTH
        put sessionRequireClientSASLAuth true ZOO_ENABLE_AUTH
        put java.security.auth.login.config "$1" ZOO_ENABLE_AUTH
        ! is_on ALLOW_ANONYMOUS_LOGIN || warn 'ALLOW_ANONYMOUS_LOGIN is not applied: ZOO_ENABLE_AUTH requires a login'
    elif take_switch ALLOW_ANONYMOUS_LOGIN && [[ $REPLY = false ]]; then
        refuse 'ALLOW_ANONYMOUS_LOGIN asks for security and cannot be applied: set ZOO_ENABLE_AUTH to yes'
    fi
}

read_server_logins() {
    local learner='' key
    ! login_section QuorumLearner ZOO_QUORUM_LEARNER ZOO_ENABLE_QUORUM_AUTH || learner=$REPLY
    users_section QuorumServer ZOO_QUORUM_SERVER ZOO_ENABLE_QUORUM_AUTH || return 0
    server_jaas+=$REPLY$learner
    [[ $learner ]] || refuse 'ZOO_ENABLE_QUORUM_AUTH needs ZOO_QUORUM_LEARNER_USER and ZOO_QUORUM_LEARNER_PASSWORD'
    for key in enableSasl learnerRequireSasl serverRequireSasl; do
        put quorum.auth.$key true ZOO_ENABLE_QUORUM_AUTH
    done
    put java.security.auth.login.config "$1" ZOO_ENABLE_QUORUM_AUTH
}

read_logins() { # PATH_OF_THE_SERVER'S_FILE
    read_client_logins "$1"
    read_server_logins "$1"
    # Often these are the only variables of that image.
    if take ALLOW_ANONYMOUS_LOGIN || [[ $server_jaas ]]; then imitated[bitnami]=1; fi
}
