#!/bin/bash
# zookeeperStart.sh -- writes the configuration of a pod of Pravega's operator, and becomes its server.
#
#   the volume has                     the server starts with
#   a list with this server            that list
#   a list that this server has left   that list, and itself as an observer
#   no list, or an unused first one    all pods as voters, until another server sends the ensemble's list
#
# Pod 0 starts first, and cannot tell a new cluster from one whose other pods have yet to start.  So it never starts as
# the only voter of a larger cluster, and no other server votes without data.  Servers with empty volumes then elect a
# leader only when all pods take part, and only if none of them has data.
#
# The operator's own image starts from the volume if it has myid and zoo.cfg.dynamic, and if the last line of
# conf/zoo.cfg names the list.  Exits with 2 for a wrong setting, and with 3 for a volume that cannot be used.
# shellcheck source-path=SCRIPTDIR source=../../../opt/paddock/start/pravega.sh
. /opt/paddock/start/pravega.sh
trap 'exit 143' TERM # the first process gets no signal for which it has no handler
first_list=/data/zoo.cfg.dynamic

write() { # PATH TEXT
    { mkdir -p "${1%/*}" && printf '%s\n' "$2" >"$1.new" && sync "$1.new" && mv -f "$1.new" "$1" && sync "${1%/*}"; } ||
        fail 3 "user $EUID cannot write $1: set spec.pod.securityContext.fsGroup"
}

has_file() { compgen -G "/data/version-2/$1.*" >/dev/null; } # PREFIX

check_id() {
    if [[ -s /data/myid ]]; then
        [[ $(tr -dc 0-9 </data/myid) = "$id" ]] ||
            fail 3 "/data/myid is not $id, so this is the volume of another pod: give $pod its own volume, or a new one"
    elif has_file snapshot || has_file log; then
        fail 3 "/data has data but no myid, so the data may be that of another ensemble: move /data/version-2 away, or\
 write $id to /data/myid to use the data"
    fi
}

# During a scale-down, more pods run than CLUSTER_SIZE says.
list_all_pods() {
    local other
    for ((other = 1; ; other++)); do
        ((other <= CLUSTER_SIZE || other <= id)) || timeout 5 getent hosts "$(host_of $other)" >/dev/null || break
        line_of $other participant
    done
}

# The version is just below that of the saved list.  The server then accepts that list and any later one, but no
# earlier list, in which it has a vote.
list_as_observer() {
    local saved=$list version=0
    [[ ! $saved =~ \.dynamic\.([0-9a-f]+)$ ]] || version=$((0x${BASH_REMATCH[1]}))
    printf -v list %s.dynamic.%x $config $((version > 0 ? version - 1 : 0))
    write "$list" "$(grep -v ^version= "$saved" && line_of $id observer)"
}

check_id
list=$(saved_list)
if [[ ! -s $list ]] || { [[ $list = "$first_list" ]] && ! has_file log; }; then
    say "this volume has no server list: server $id joins the other pods, or forms an ensemble if all volumes are new"
    list=$first_list
    write $list "$(list_all_pods)"
elif ! grep -q "^server\.$id=" "$list"; then
    say "server $id is not in the list that it saved last: it joins again"
    list_as_observer
fi
[[ -e $first_list ]] || write $first_list "$(<"$list")"
write /data/myid $id
settings=$(grep -v ^dynamicConfigFile= /conf/zoo.cfg) || fail 2 'the operator has mounted no /conf/zoo.cfg'
write $config "$settings"$'\n'"dynamicConfigFile=$list"
rm -f $leaving

# Every other source overrides these properties.  The operator has a Service for the AdminServer, with many names.
defaults='-Dzookeeper.admin.serverAddress=0.0.0.0'
[[ $settings = *admin.console.enabled=true* ]] || defaults+=' -Dzookeeper.admin.allowedHosts=*'
((id == 1)) || defaults+=' -Dzookeeper.db.autocreate=false'
export JAVA_TOOL_OPTIONS="$defaults ${JAVA_TOOL_OPTIONS:-}"
exec zkServer.sh --config ${config%/*} start-foreground
