#!/bin/bash
# logins.sh -- turns Bitnami's and Confluent's SASL variables into JAAS files and authentication settings.
#
# Bitnami's image keeps others out by an ACL that it sets on the root at the first start.  Here they get no session.
# shellcheck disable=SC2034,SC2154 # the entry point writes the texts, and has `imitated`

server_jaas='' client_jaas=''
bitnami_jaas=/opt/bitnami/zookeeper/conf/zoo_jaas.conf
sasl_provider=org.apache.zookeeper.server.auth.SASLAuthenticationProvider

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
    if [[ $1 = Server && $client_jaas && ${#users[@]}${#passwords[@]} = 00 ]]; then
        take ZOO_CLIENT_USER && users=("$REPLY")
        take ZOO_CLIENT_PASSWORD && passwords=("$REPLY")
    fi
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
    if [[ $1 = Client && -z $user ]]; then # Bitnami's chart sets only the password if it has an existing secret
        warn "$2_PASSWORD is not applied: $2_USER is not set"
        return 1
    fi
    [[ $user && $password ]] || refuse "$2_USER and $2_PASSWORD need each other"
    jaas_section "$1" "$user$password"
}

# Sets REPLY to the JAAS file that the user has provided.  Fails if there is none.
find_mounted_jaas() { # PATH_OF_THE_GENERATED_FILE
    setting java.security.auth.login.config && [[ $REPLY != "$1" ]] && return 0
    REPLY=$bitnami_jaas
    [[ -f $REPLY ]]
}

read_client_logins() {
    local file=$1
    ! login_section Client ZOO_CLIENT ZOO_ENABLE_AUTH || client_jaas=$REPLY
    if is_on ZOO_ENABLE_AUTH && ! take ZOO_SERVER_USERS && ! take ZOO_SERVER_PASSWORDS && find_mounted_jaas "$1"; then
        file=$REPLY
    elif users_section Server ZOO_SERVER ZOO_ENABLE_AUTH; then
        server_jaas+=$REPLY
        ! find_mounted_jaas "$1" || warn "$REPLY is not applied: ZOO_SERVER_USERS lists the users"
    else
        return 0
    fi
    imitated[bitnami]=1
    put authProvider.1 $sasl_provider ZOO_ENABLE_AUTH
    put sessionRequireClientSASLAuth true ZOO_ENABLE_AUTH
    put java.security.auth.login.config "$file" ZOO_ENABLE_AUTH
    ! is_on ALLOW_ANONYMOUS_LOGIN || warn 'ALLOW_ANONYMOUS_LOGIN is not applied: ZOO_ENABLE_AUTH requires a login'
}

# Common in compose files, with either prefix.
read_sasl_variables() {
    local name
    for name in "${!ZOO_AUTH@}" "${!ZOOKEEPER_AUTH@}"; do
        if [[ $name =~ _AUTH_?PROVIDER_[[:alnum:]]+$ && -z ${used[$name]:-} ]] && take "$name"; then
            local suffix=${name##*_}
            put "authProvider.${suffix,,}" "$REPLY" "$name"
        fi
    done
    for name in ZOO{,KEEPER}_{REQUIRE_CLIENT_AUTH_SCHEME,REQUIRECLIENTAUTHSCHEME}; do
        take "$name" || continue
        if [[ ${REPLY,,} =~ ^sasl[[:space:]]*$ ]]; then
            put sessionRequireClientSASLAuth true "$name"
        else
            not_applied "$name" "$name" "$REPLY" 'the only supported value is sasl'
        fi
    done
}

requires_login() {
    setting sessionRequireClientSASLAuth && [[ ${REPLY,,} = true ]] && return 0
    setting enforce.auth.enabled && [[ ${REPLY,,} = true ]] && setting enforce.auth.schemes && [[ $REPLY = sasl ]]
}

# Check the variables that request authentication without configuring it.
check_logins() {
    local name
    for name in {,ZOO_,ZOOKEEPER_}ALLOW_ANONYMOUS_LOGIN; do
        [[ $name = ALLOW* || ${!name:-} = [NnFf0]* ]] || continue
        if take_switch "$name" && [[ $REPLY = false ]] && ! requires_login; then
            refuse "$name asks for security and cannot be applied: set ZOO_ENABLE_AUTH to yes"
        fi
    done
    for name in ZOO{,KEEPER}_{,SERVER_}SASL_ENABLED; do
        if [[ ${!name:-} != [YyTt1]* ]] || ! is_on "$name" || requires_login; then
            continue
        elif setting java.security.auth.login.config; then
            warn "$name makes SASL optional for clients: to require it, set ZOOKEEPER_REQUIRE_CLIENT_AUTH_SCHEME=sasl"
        else
            not_applied "$name" "$name" true 'add -Djava.security.auth.login.config=FILE to KAFKA_OPTS'
        fi
    done
    [[ ! -f $bitnami_jaas ]] || setting java.security.auth.login.config ||
        not_applied $bitnami_jaas JAAS "${ZOO_ENABLE_AUTH:-}" 'it needs ZOO_ENABLE_AUTH=yes'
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
    read_sasl_variables
    read_client_logins "$1"
    read_server_logins "$1"
    # Often these are the only variables of that image.
    if take ALLOW_ANONYMOUS_LOGIN || [[ $server_jaas ]]; then imitated[bitnami]=1; fi
}
