#!/bin/sh
# Build Paddock and start a server one can connect to, with one command on a fresh Linux, macOS or FreeBSD.
#
#   unix/quickstart.sh [PORT] [-DNAME=VALUE...]    port of the clients, 2181 unless given; options for CMake
#
# Installs what is missing, builds into build/, starts a standalone server in the background, and says how to
# connect and how to stop it.  The configuration is build/conf/zoo.cfg, where zkserver looks by default, and the data is
# below the user's state directory.  Run again, it rebuilds and says that the server is running.
set -eu

here=$(cd "$(dirname "$0")/.." && pwd)
refuse() {
    echo "usage: $0 [PORT] [-DNAME=VALUE...]: $1" >&2
    exit 2
}

port=2181
case ${1:--D} in
-D*) ;;
*[!0-9]*) refuse "'$1' is not a port number" ;;
*) port=$1 && shift ;;
esac
for option in "$@"; do
    case $option in -D?*) ;; *) refuse "'$option' is not an option for CMake" ;; esac
done

"$here/unix/setup.sh"
cmake -S "$here" -B "$here/build" -DCMAKE_BUILD_TYPE=RelWithDebInfo -DZK_TESTS=OFF -DZK_LTO=AUTO "$@"
cmake --build "$here/build" -j "$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN 2>/dev/null || echo 2)"

state=${XDG_STATE_HOME:-${HOME:-/tmp}/.local/state}/paddock
data=$state/data-$port
log=$state/zkserver-$port.log
zkserver=$here/build/bin/zkserver

# An existing configuration is neither overwritten nor hidden: it may be edited, or belong to another server.
conf=$here/build/conf
[ -d "$conf" ] || [ ! -d "$here/build/etc/zookeeper" ] || conf=$here/build/etc/zookeeper
config=$conf/zoo.cfg
header="# Written by unix/quickstart.sh for port $port."
[ ! -e "$config" ] || grep -qxF "$header" "$config" || config=$conf/zoo-$port.cfg
is_new=false
if [ ! -e "$config" ]; then
    is_new=true
    mkdir -p "$conf"
    printf '%s\n' "$header" "dataDir=$data" "clientPort=$port" maxClientCnxns=0 initLimit=10 syncLimit=5 >"$config"
fi

if "$zkserver" live "$config" >/dev/null 2>&1; then
    echo "A server already answers on port $port."
    if [ ! -e "$data/zookeeper_server.pid" ]; then
        ! "$is_new" || rm "$config"
        echo "This script did not start it. To start another server, run: $0 PORT"
        exit 0
    fi
elif ! ZOO_LOG_FILE=$log "$zkserver" start "$config"; then
    ! "$is_new" || rm "$config"
    exit 1
fi

cat <<EOF

Paddock is serving on 127.0.0.1:$port
  config $config
  data   $data
  log    $log

Connect with any ZooKeeper client, or:
  $here/build/bin/zkcli -server 127.0.0.1:$port create /hello world
  $here/build/bin/zkcli -server 127.0.0.1:$port get /hello
Check it, and stop it:
  $zkserver status $config
  $zkserver health $config
  $zkserver stop $config
EOF
