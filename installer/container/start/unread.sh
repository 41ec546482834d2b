#!/bin/bash
# unread.sh -- reports configuration that is meant for another image, and rejects it if a protection would be lost.
# shellcheck disable=SC2154 # the entry point sets the variables

# Refuse to start if SOURCE has a security setting that the server does not get in another way.
require_setting() { # SOURCE KEY VALUE
    local key=$2 wanted=$3
    [[ $key=$wanted != requireClientAuthScheme=sasl ]] || key=sessionRequireClientSASLAuth wanted=true
    protects "$key" "$wanted" || [[ $key=$wanted = admin.enableServer=false ]] ||
        [[ $key = admin.serverAddress && $wanted != 0.0.0.0 ]] || return 0
    [[ $wanted != "$sasl_provider" ]] || ! setting java.security.auth.login.config || return 0
    setting "$key"
    [[ $REPLY = "$wanted" ]] ||
        refuse "$2 of $1 asks for security and cannot be applied: set $key in ZOO_CFG_EXTRA or /conf/zoo.cfg"
}

require_properties() { # SOURCE TEXT
    local word
    for word in ${2//[\"\'$'\r']/ }; do
        [[ ! $word =~ (^|=)-D(zookeeper\.)?([^=]+)=(.*) || $word = *jmxremote* ]] ||
            require_setting "$1" "${BASH_REMATCH[3]}" "${BASH_REMATCH[4]}"
    done
}

# shellcheck disable=SC2094 # the messages only name the file
check_unread_file() { # PATH
    local line placeholder='=[[:space:]]*\{\{ *env\[.ZOO[A-Z0-9_]*.\] *\}\}' # the variable itself is checked
    if [[ ! -r $1 ]]; then
        refuse "$1 may have security settings, and user $EUID cannot read it: remove the mount"
        return
    fi
    warn "$1 is not applied: this image reads its configuration from /conf and from variables"
    while read -r line || [[ $line ]]; do
        line=${line#$'\xef\xbb\xbf'}
        if [[ $line != [A-Za-z0-9-]* || $line =~ $placeholder ]]; then
            continue
        elif [[ $1 = *.env || $1 = *.sh ]]; then
            require_properties "$1" "$line"
        elif [[ $line =~ $setting_form ]]; then
            require_setting "$1" "${BASH_REMATCH[1]#zookeeper.}" "${BASH_REMATCH[3]}"
        fi
    done <"$1"
}

# A file that the COMMAND names is assumed to be in use.
check_unread_files() { # COMMAND...
    local file
    local -a files
    set +f
    files=(/etc/confluent/docker/zookeeper.properties.template {/conf,/etc/kafka,/opt/kafka/config}/zookeeper.properties
        {/etc,/bitnami,/opt/bitnami,/opt,}/zookeeper*/conf/{zoo.cfg,java.env,zookeeper-env.sh}
        {/etc/zookeeper,/opt/paddock/conf}/{zoo.cfg,java.env,zookeeper-env.sh})
    set -f
    for file in "${files[@]}"; do
        if [[ $file = *.env || $file = *.sh ]]; then
            [[ ! $file -ef $config_dir/${file##*/} ]] || continue
        fi
        [[ ! -f $file || $file -ef $config || $* = *"$file"* ]] || check_unread_file "$file"
    done
}
