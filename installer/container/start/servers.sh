#!/bin/bash
# servers.sh -- keeps a container from electing a leader with an outdated server list, or without the existing data.
# shellcheck disable=SC2034,SC2154 # shares its variables with the entry point

readonly list_form='^((server|group|weight)\.|(dynamicConfigFile|peerType)=)' port_form='^(secureC|c)lientPort'

# Prints the id that the server will have.
own_id() { # DATA_DIRECTORY
    if [[ -s $1/myid ]]; then tr -dc 0-9 <"$1/myid"; else echo "$id"; fi
}

# The server removes this file when a leader has sent it the state.
withhold_vote() { # DATA_DIRECTORY REASON
    local file=$1/version-2/paddock.novote
    [[ -e $file ]] || { write "$file" 022 '' && sync "${file%/*}" "$1"; }
    warn "$2. This server has no vote until a leader has sent it the data"
}

outlives_container() { is_mounted "$1" && [[ -z ${is_temporary[$(realpath "$1")]:-} ]]; } # DIRECTORY

# The server saves a new list beside zoo.cfg, and refers to it there.  If that directory is lost with the container, put
# zoo.cfg beside the data, and set `link` to its usual path.
place_config() {
    local kept=${value[dataDir]}/paddock-conf/zoo.cfg
    [[ -z $spare && " ${keys[*]}" = *' server.'* && -w ${config%/*} ]] && ! outlives_container "${config%/*}" || return 0
    [[ ${value[reconfigEnabled]:-} = [TtYy1]* ]] || grep -qs ^dynamicConfigFile= "$kept" || return 0
    [[ $kept = /* ]] || kept=$PWD/$kept
    link=$config config=$kept spare=yes
}

is_unchanged() { [[ $(grep -E "$1" "$config.first" | sort) = "$(grep -E "$1" <<<"$2" | sort)" ]]; } # FORM TEXT

# Prints TEXT, the settings of the variables.  Where the variables have not changed since $config.first was written, the
# lines of $config count, because the server saves its list and its client ports there.
with_saved_list() { # TEXT
    local form=$list_form list data=${value[dataDir]}
    if [[ -r $config && -r $config.first ]] && is_unchanged "$list_form" "$1"; then
        list=$(sed -n 's/^dynamicConfigFile=//p' "$config")
        # The volume may be mounted at another path now.
        [[ $list != */paddock-conf/zoo.cfg.dynamic.* ]] || list=${config%/*}/${list##*/}
        if [[ ! -f $list || ${value[dynamicConfigFile]:-} ]] || grep -q "^server\.$(own_id "$data")=" "$list"; then
            ! is_unchanged "$port_form" "$1" || form+="|$port_form"
            ! is_unchanged . "$1" || form=.
            printf %s "$1" | grep -vE "$form"
            grep -E "$form" "$config" | grep -v ^dynamicConfigFile=
            [[ -z $list ]] || echo "dynamicConfigFile=$list"
            return
        fi
        withhold_vote "$data" "$list does not list this server"
    fi
    rm -f "$config.dynamic.next"
    printf %s "$1"
}

# True if the server of this line of the list runs standalone.  Without a client port it is assumed to have ours.
is_standalone() { # LINE
    local host port=${in_file[clientPort]:-} address='(\[([^]]*)\]|([^]:;[]*))' wildcard='^[0.:]*$'
    [[ $1 =~ ^$address ]] && host=${BASH_REMATCH[2]}${BASH_REMATCH[3]}
    if [[ ${1//[[:space:]]/} =~ ^[^\;]*\;($address:)?([0-9]*) ]]; then
        local client_host=${BASH_REMATCH[3]}${BASH_REMATCH[4]}
        port=${BASH_REMATCH[5]}
        [[ $client_host =~ $wildcard || $client_host =~ ^(localhost$|127\.|::1$) ]] || host=$client_host
    fi
    [[ $port && ! $host =~ $wildcard ]] && timeout 2 nc -z "$host" "$port" &&
        [[ $(timeout 10 nc "$host" "$port" <<<srvr) = *'Mode: standalone'* ]]
}

# A standalone server has no election port, so new servers would elect each other, and serve an empty tree beside it.
await_standalone() {
    local key found data=${in_file[dataDir]:-}
    [[ $data ]] && ! has_file "$data" snapshot && ! has_file "${in_file[dataLogDir]:-$data}" log || return 0
    found=$(for key in "${!in_file[@]}"; do
        [[ $key = server.* && $key != "server.$(own_id "$data")" ]] || continue
        { is_standalone "${in_file[$key]}" 2>/dev/null && echo "$key"; } &
    done)
    [[ -z $found ]] || withhold_vote "$data" "${found%%$'\n'*} runs standalone and must restart with this server list"
}
