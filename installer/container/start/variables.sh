#!/bin/bash
# variables.sh -- turns the variables of the official, Bitnami's and Confluent's image into keys of zoo.cfg.
#
# No variable is dropped in silence, and no message has a value, which may be a secret.
#
# Facts: docker-entrypoint.sh of 31z4/zookeeper-docker; libzookeeper.sh and zookeeper-env.sh of bitnami/containers;
# zookeeper.properties.template and configure of confluentinc/kafka-images.
# shellcheck disable=SC2034,SC2154 # the entry point reads `refused`, and sets `in_file`

declare -a keys=()     # in the order of the file
declare -A value=()    # by key
declare -A origin=()   # by key: the variable; empty for a default
declare -A used=()     # by variable
declare -A imitated=() # by image: one of its own variables is set
java_options=          # all that the server reads, in its order
refused=

warn() { echo "docker-entrypoint.sh: warning: $1" >&2; }

# The start ends after all such messages.
refuse() {
    echo "docker-entrypoint.sh: error: $1" >&2
    refused=yes
}

# Does this variable or key ask for a protection?
protects() { # NAME VALUE
    [[ ${1^^} =~ SSL|TLS|AUTH|SASL|(^|_)ACL|KERBEROS|KRB5|JAAS|SECUR|PASSWORD|KEYSTORE|TRUSTSTORE|HTTPS|PORT_?ADDRESS &&
        ! ${1^^} =~ (SKIP_ACL|JAAS_?LOGIN_?RENEW|SASL[._]CLIENT(_?CONFIG)?)$ && ! ${2,,} =~ ^(false|no|off|0|none)$ ]]
}

not_applied() { # WHAT NAME VALUE WHY
    if protects "$2" "$3"; then
        refuse "$1 asks for security and cannot be applied: $4"
    else
        warn "$1 is not applied: $4"
    fi
}

# Kubernetes and `docker run --link` make such variables for a neighbour with a name like zookeeper or zookeeper-client.
is_link() {
    [[ ${!1:-} =~ ^(tcp|udp):// || $1 =~ _SERVICE_(HOST|PORT)|_PORT_[0-9]+_(TCP|UDP)|^ZOO(KEEPER)?_(ENV_|NAME$) ]]
}

# A shell cannot read a variable with a dot or a dash in its name.  Security settings get a name with underscores.
import_dotted_names() {
    local entry name
    [[ -r /proc/$$/environ ]] || return 0
    while IFS= read -r -d '' entry; do
        [[ $entry =~ ^(ZOO(KEEPER)?_[[:alnum:]_]*[.-][[:alnum:]_.-]*)=. ]] || continue
        name=${BASH_REMATCH[1]}
        if protects "$name" "${entry#*=}" && [[ ! -v ${name//[.-]/_} ]]; then
            export "${name//[.-]/_}=${entry#*=}"
        else
            warn "$name is not applied: use only letters, digits and underscores in its name"
        fi
    done </proc/$$/environ
}

# Sets REPLY to the value of KEY in zoo.cfg, the variables or the -D options.  Fails if there is none.
setting() { # KEY
    local word property=
    for word in $java_options; do
        [[ $word != "-Dzookeeper.$1="* && ($1 != java* || $word != "-D$1="*) ]] || property=${word#*=}
    done
    REPLY=${in_file[$1]:-${value[$1]:-$property}}
    [[ $REPLY ]]
}

# Sets REPLY to the variable NAME, or to the file that NAME_FILE names.  Fails if that is empty.
take() { # NAME
    local file=$1_FILE
    used[$1]=1 used[$file]=1 REPLY=${!1:-}
    ! is_link "$1" || return 1
    if [[ ${!file:-} && -f ${!file} && -r ${!file} ]]; then
        REPLY=$(<"${!file}")
        REPLY=${REPLY#$'\xef\xbb\xbf'}
    elif [[ ${!file:-} ]]; then
        refuse "$file names no file that user $EUID can read"
    fi
    REPLY=${REPLY%$'\r'}
    [[ $REPLY ]]
}

# The same for a switch; REPLY is true or false.
take_switch() { # NAME
    take "$1" || return 1
    REPLY=${REPLY//[[:space:]]/}
    case ${REPLY,,} in
    yes | true | 1) REPLY=true ;;
    no | false | 0) REPLY=false ;;
    *) refuse "$1 must be yes or no, without quotes" && REPLY=false ;;
    esac
}

is_on() { take_switch "$1" && [[ $REPLY = true ]]; }

# Like take, for a variable that needs a switch.  A user who has set that to no has decided against the protection.
take_if() { # NAME SWITCH
    take "$1" || return 1
    local text=$REPLY
    if ! take_switch "$2"; then
        not_applied "$1" "$1" "$text" "set $2 to yes, or to no"
    elif [[ $REPLY = false ]]; then
        warn "$1 is not applied: $2 is off"
    else
        REPLY=$text && return 0
    fi
    return 1
}

put() { # KEY VALUE VARIABLE
    local before=${origin[$1]:-}
    [[ $2 =~ ^[[:space:]]*(.*[^[:space:]])? ]] && set -- "$1" "${BASH_REMATCH[1]}" "$3"
    if [[ $2 = *[$'\r\n']* ]]; then
        refuse "$3 has more than one line"
    elif [[ $2 =~ (^|[^\\])(\\\\)*\\$ ]]; then
        refuse "$3 ends in a backslash, which would join two lines of zoo.cfg: write it twice"
    elif [[ $before && ${value[$1]} != "$2" ]]; then
        not_applied "$1 of $before" "$1" "${value[$1]}" "$3 sets it to something else"
    fi
    [[ ${value[$1]+set} ]] || keys+=("$1")
    value[$1]=$2 origin[$1]=$3
}

put_default() { [[ ${value[$1]+set} ]] || put "$1" "$2" "${3:-}"; } # KEY VALUE [VARIABLE]

read_table() {
    local image name key kind switch
    while read -r image name key kind switch; do
        [[ $image != '#'* ]] || continue
        case $kind in
        switch) take_switch "$name" ;;
        if) take_if "$name" "$switch" ;;
        *) take "$name" ;;
        esac || continue
        put "$key" "$REPLY" "$name"
        imitated[$image]=1
    done <"${BASH_SOURCE[0]%/*}/variables.txt"
    if is_on ZOO_TLS_CLIENT_ENABLE; then
        put_default secureClientPort 3181 ZOO_TLS_CLIENT_ENABLE
    fi
    if is_on ZOO_ENABLE_PROMETHEUS_METRICS; then
        put metricsProvider.className org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider \
            ZOO_ENABLE_PROMETHEUS_METRICS
    fi
}

# The official image makes a line of each word of a variable.
put_words() { # VARIABLE TEXT
    local word number=0
    for word in ${2//$'\r'/ }; do
        number=$((number + 1))
        if [[ $word =~ ^([A-Za-z0-9._-]+)[=:](.*) ]]; then
            put "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}" "$1"
        elif [[ $1 = ZOO_SERVERS ]]; then
            refuse "word $number of $1 is not server.ID=HOST:PORT:PORT;PORT, without quotes"
        elif [[ $word != '#'* ]]; then
            not_applied "word $number of $1" "$word" '' 'it is not KEY=VALUE, without blanks and quotes'
        fi
    done
}

# Bitnami's list has HOST:PORT:PORT[:ROLE][::ID], and numbers the servers itself where they have no ID.  The lines get
# no client port: Curator would switch to it, even if it uses TLS or cannot resolve the hostnames.
put_bitnami_servers() { # TEXT
    local word number=0
    imitated[bitnami]=1 has_bitnami_list=1
    for word in ${1//[,;]/ }; do
        number=$((number + 1))
        if [[ $word =~ ^([^\"\']+:[0-9]+:[0-9]+(:observer|:participant)?)(::([0-9]+))?$ ]]; then
            put "server.${BASH_REMATCH[4]:-$number}" "${BASH_REMATCH[1]}" ZOO_SERVERS
        else
            refuse "entry $number of ZOO_SERVERS is neither server.ID=HOST:PORT:PORT;PORT nor HOST:PORT:PORT[::ID]"
        fi
    done
}

# In Bitnami's list, a single entry means a standalone server.  The server would log an error for that line.
drop_sole_server() {
    local key servers=() others=()
    for key in "${keys[@]}"; do
        if [[ $key = server.* ]]; then servers+=("$key"); else others+=("$key"); fi
    done
    [[ ${has_bitnami_list:-} && ${#servers[@]} = 1 && ${value[${servers[0]}]} != *:observer ]] || return 0
    setting standaloneEnabled && [[ $REPLY = [Ff]* ]] || keys=("${others[@]}")
}

read_lists() {
    local kind name entry number IFS=';'
    for kind in server group weight; do
        name=ZOOKEEPER_${kind^^}S number=0
        take "$name" || continue
        imitated[confluent]=1
        for entry in $REPLY; do
            put "$kind.$((++number))" "${entry//[[:space:]]/}" "$name"
        done
    done
    IFS=$' \t\n'
    take ZOO_SERVERS || return 0
    if [[ $REPLY = *=* ]]; then put_words ZOO_SERVERS "$REPLY"; else put_bitnami_servers "$REPLY"; fi
}

# Bitnami's ZOO_CFG_a_b is the key a.b, and no key is all capitals.
read_free_keys() {
    local name key
    for name in "${!ZOO_CFG_@}"; do
        key=${name#ZOO_CFG_}
        # The server rejects an empty name for these files.  Without the setting it would not be protected.
        if [[ $key = *[a-z]* ]] && { take "${name%_FILE}" || [[ $key =~ _(digestUsers|subtreeRules) ]]; }; then
            key=${key%_FILE}
            put "${key//_/.}" "$REPLY" "$name"
        fi
    done
    ! take ZOO_CFG_EXTRA || put_words ZOO_CFG_EXTRA "$REPLY"
}

# What the programs read themselves.
pass_on() { # COMMAND...
    local name
    for name in JVMFLAGS SERVER_JVMFLAGS KAFKA_OPTS ZOO_LOG_LEVEL; do
        ! take "$name" || export "$name=$REPLY"
    done
    java_options="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_OPTS:-} ${KAFKA_OPTS:-} ${EXTRA_ARGS:-}"
    java_options+=" ${SERVER_JVMFLAGS:-} ${JVMFLAGS:-} $* ${_JAVA_OPTIONS:-}"
    if take ZOOKEEPER_LOG4J_ROOT_LOGLEVEL; then
        export ZOO_LOG_LEVEL=${ZOO_LOG_LEVEL:-$REPLY}
        [[ $ZOO_LOG_LEVEL = "$REPLY" ]] || warn 'ZOOKEEPER_LOG4J_ROOT_LOGLEVEL is not applied: ZOO_LOG_LEVEL is set'
    fi
    for name in ZOO_{CONF_DIR,DATA_DIR,DATA_LOG_DIR,DATADIR_AUTOCREATE_DISABLE,LOG_DIR,LOG_FILE,LOG4J_PROP} \
        ZOO_SSL_VERIFY_HOSTNAME ZOO_HC_TIMEOUT KAFKA_JMX_OPTS; do
        used[$name]=1
    done
}

name_the_rest() {
    local name
    for name in "${!ZOO_@}" "${!ZOOKEEPER_@}" "${!BITNAMI_@}" "${!ALLOW_EMPTY_PASSWORD@}" \
        "${!JMX@}" "${!KAFKA_JMX_@}"; do
        if [[ ${used[$name]:-} || -z ${!name} ]] || is_link "$name"; then
            continue
        elif [[ $name = *JMX* || $name = ZOO_HEAP_SIZE ]]; then
            warn "$name is not applied: there is no JVM"
        elif [[ $name = ALLOW_EMPTY_PASSWORD ]]; then
            warn "$name is not applied: no user may have an empty password"
        else
            not_applied "$name" "$name" "${!name}" 'this image has no such setting; remove it, or use ZOO_CFG_EXTRA'
            require_properties "$name" "${!name}"
        fi
    done
}

# Give a server the port 2181 unless the variables say where its clients connect, or that they need TLS.
put_client_port() { # ID
    local key list='' secure=${origin[secureClientPort]:-}
    for key in "${keys[@]}"; do
        [[ $key != server.* ]] || list+=" ${value[$key]}"
    done
    if [[ ${value[dynamicConfigFile]:-} || $list = *';'* ]]; then
        return 0
    elif [[ -z $secure || ${has_bitnami_list:-} || $secure = ZOO_TLS_* || (-z $list && $secure = ZOO_CFG_*) ]]; then
        put_default clientPort 2181
    fi
    if [[ -z $list && ${value[standaloneEnabled]:-} = [Ff]* ]]; then
        put "server.$1" localhost:2888:3888 ''
    fi
}

# Those of the official image, except that purging stays on; the other two allow more time.
put_defaults() { # ID
    local init=5 sync=2 tick=2000
    # A longer tick also raises minSessionTimeout, which must not exceed a configured maximum.
    [[ -z ${imitated[confluent]:-} || ${imitated[bitnami]:-}${value[maxSessionTimeout]:-} ]] || tick=3000
    [[ -z ${imitated[bitnami]:-}${imitated[confluent]:-} ]] || init=10 sync=5
    put_default dataDir "$ZOO_DATA_DIR"
    [[ -z ${ZOO_DATA_LOG_DIR:-} ]] || put_default dataLogDir "$ZOO_DATA_LOG_DIR"
    put_default tickTime $tick
    put_default initLimit $init
    put_default syncLimit $sync
    put_client_port "$1"
}
