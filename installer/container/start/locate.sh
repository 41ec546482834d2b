#!/bin/sh
# locate.sh -- finds the configuration of the container; the entry point, zkEnv.sh and the commands in PATH read it.
#
# Where /conf cannot be written, the entry point writes into a folder beside the data; for `reconfig` it also links to
# that file.  A process of `docker exec` has none of the variables that the entry point sets, and looks there itself.

# Prints the directory for the passwords of a zoo.cfg beside the data.  Several containers may share /dev/shm.
paddock_secrets_of() { echo "/dev/shm/paddock-$(stat -L -c %d-%i "$1")"; } # DATA_DIRECTORY

[ "${ZOOCFGDIR:-/conf}" != /conf ] || export ZOOCFGDIR="${ZOO_CONF_DIR:-/conf}"
if [ "$ZOOCFGDIR" = /conf ] && [ ! -e /conf/zoo.cfg ] && [ -e /opt/bitnami/zookeeper/conf/zoo.cfg ]; then
    export ZOOCFGDIR=/opt/bitnami/zookeeper/conf # chosen by /run.sh
fi
paddock_written=$ZOOCFGDIR
if [ -z "${ZOOCFG:-}" ] && [ -L "$ZOOCFGDIR/zoo.cfg" ]; then
    paddock_target=$(readlink "$ZOOCFGDIR/zoo.cfg")
    case $paddock_target in */paddock-conf/zoo.cfg) export ZOOCFG="$paddock_target" ;; esac
elif [ -z "${ZOOCFG:-}" ] && [ ! -e "$ZOOCFGDIR/zoo.cfg" ]; then
    for paddock_data in /var/lib/zookeeper/data /bitnami/zookeeper/data "${ZOO_DATA_DIR:-/data}"; do
        if [ -e "$paddock_data/paddock-conf/zoo.cfg" ]; then
            paddock_written=$(paddock_secrets_of "$paddock_data")
            export ZOOCFG="$paddock_data/paddock-conf/zoo.cfg"
        fi
    done
fi
paddock_login=$paddock_written/client-of-variables.jaas
[ ! -r "$paddock_login" ] ||
    export CLIENT_JVMFLAGS="-Djava.security.auth.login.config=$paddock_login ${CLIENT_JVMFLAGS:-}"
