#!/bin/bash
# volumes.sh -- chooses the data directories from the mounted volumes, and reports data that is outside them.
#
# A directory that has data is always preferred, and no file is ever moved.
# shellcheck disable=SC2034,SC2154 # shares its variables with the entry point

readonly CONTAINER=0 ANONYMOUS=1 MOUNTED=2 # kinds of storage, from the shortest lifetime to the longest
declare -A storage=()                      # the kind, by mount point
has_volumes=                               # the user has mounted a writable directory

has_data() { [[ -d $1/version-2 ]]; }
has_file() { compgen -G "$1/version-2/$2.*" >/dev/null; } # DIRECTORY KIND

# Docker, Podman and containerd name an anonymous volume with 64 hexadecimal digits.
read_mounts() {
    local source target options
    [[ -r /proc/self/mountinfo ]] || return 0
    while read -r _ _ _ source target options _; do
        printf -v target %b "${target//\\/\\0}"
        if [[ $source =~ /[0-9a-f]{64}/_data$|/volumes/[0-9a-f]{64}$ ]]; then
            storage[$target]=$ANONYMOUS
        elif [[ $target != / ]]; then
            storage[$target]=$MOUNTED
            [[ $target =~ ^(/var)?/((dev|etc|proc|run|sys)(/|$)|tmp$) || $options != rw* || ! -d $target ]] ||
                has_volumes=yes
        fi
    done </proc/self/mountinfo
}

# Prints the kind of storage of a data directory, which need not exist.
storage_of() ( # DIRECTORY
    path=$1/version-2
    [[ $path = /* ]] || path=$PWD/$path
    until cd -P "$path/" 2>/dev/null || [[ -z $path ]]; do path=${path%/*}; done
    path=$PWD
    while [[ $path && -z ${storage[$path]:-} ]]; do path=${path%/*}; done
    echo "${storage[${path:-/}]:-$CONTAINER}"
)

is_mounted() { [[ $(storage_of "$1") = "$MOUNTED" ]]; }

# Use the data directory of Bitnami's or Confluent's image if it has data, or is stored at least as safely as /data.
find_volumes() {
    local bitnami=/bitnami/zookeeper/data confluent=/var/lib/zookeeper data=/data log=''
    read_mounts
    export ZOO_DATA_DIR=${ZOO_DATA_DIR:-/data}
    [[ ${ZOO_CFG_EXTRA:-} != *dataDir* ]] || return 0
    if [[ $ZOO_DATA_DIR != /data ]]; then
        data=${ZOO_DATA_DIR%/}
    elif has_data $bitnami; then
        data=$bitnami
    elif has_data $confluent/data || { has_data $confluent/log && ! has_data /data; }; then
        data=$confluent/data
    elif ! has_data /data; then
        [[ ! -d $confluent || $(storage_of $confluent/data) -lt $(storage_of $data) ]] || data=$confluent/data
        [[ ! -d /bitnami || $(storage_of $bitnami) -lt $(storage_of $data) ]] || data=$bitnami
    fi
    if [[ $ZOO_DATA_DIR = /data && $data != /data ]] && has_data /data; then
        fail 3 "both /data and $data have data: mount only the one that is meant"
    fi
    if [[ $data = "$bitnami" && -d /bitnami ]]; then
        user=bitnami
    elif [[ $data = "$confluent/data" && -d $confluent ]]; then
        # Without a volume for Confluent's logs they are safer beside the snapshots than in the container.
        [[ ! -d $confluent/log && -d $data ]] || log=$confluent/log
    else
        # Key stores below /bitnami are often readable only by that image's user.
        if [[ $data = /data && -d /bitnami ]]; then
            has_data /data && [[ $(stat -c %U /data/version-2) != bitnami ]] || user=bitnami
        fi
        return 0
    fi
    ZOO_DATA_DIR=$data
    [[ ${ZOO_DATA_LOG_DIR:-} != /datalog ]] || ZOO_DATA_LOG_DIR=$log
}

# Store the transaction logs with the snapshots if they are there already, or if only the snapshots have a volume.
place_logs() {
    local data=${value[dataDir]:-$ZOO_DATA_DIR}
    [[ ${ZOO_DATA_LOG_DIR:-} = /datalog && -z ${value[dataLogDir]:-} ]] && ! has_file /datalog log || return 0
    if has_file "$data" log; then
        ZOO_DATA_LOG_DIR=
        ! is_mounted /datalog || warn "/datalog is not used: the transaction logs are in $data/version-2"
    elif is_mounted "$data" && ! is_mounted /datalog; then
        ZOO_DATA_LOG_DIR=
        ! lacks_logs "$data" || warn "$data has snapshots but no transaction logs, so later writes may be missing:\
 if the previous container had a volume at /datalog, stop this container and mount that volume"
    fi
}

# True for another server's snapshots without logs.  Paddock detects the loss of its own logs.
lacks_logs() { has_file "$1" snapshot && ! has_file "$1" log && ! has_file "$1" paddock; }

# Confluent's image has its logs in a second volume, which is often anonymous.  The server would start without them.
check_logs() {
    local data=/var/lib/zookeeper/data
    [[ ${value[dataDir]} = "$data" && -z ${value[dataLogDir]:-} ]] || return 0
    ! lacks_logs $data ||
        fail 3 "$data has snapshots, and the logs with the later writes are missing: mount /var/lib/zookeeper/log"
}

report_unmounted() { # SETTING DIRECTORY
    [[ -z $has_volumes || -z $2 ]] || is_mounted "$2" ||
        warn "$1 $2 is not in a named volume or bind mount: its data is lost when the container is removed"
}
