#!/bin/sh
# zkEnv.sh -- finds the configuration and the logs of this installation.
#
# Sourced by the other scripts, and by scripts of users; a first argument `--config DIR` is read and
# shifted away.  Sets and exports
#
#   ZOOCFGDIR     DIR, else as set, else ../conf if it exists, else ../etc/zookeeper, else, in packages,
#                 ../../etc/paddock/default
#   ZOOCFG        the configuration file: the name in ZOOCFG (zoo.cfg without one) in ZOOCFGDIR
#   ZOO_LOG_DIR   as set, else ../logs
#
# and what zookeeper-env.sh and java.env in ZOOCFGDIR set.  Paths start at ZOOBINDIR.
#
# Those two files are written for bash, as ZooKeeper's scripts are.  A script that has put its name into
# paddock_script is run again by bash if one of them is there.  A file that the shell cannot read ends the
# script: the line that is lost may be the one that requires logins.
ZOOBINDIR="${ZOOBINDIR:-/usr/bin}"
ZOOKEEPER_PREFIX="$ZOOBINDIR/.."

paddock_shift=0
if [ $# -gt 1 ] && [ "$1" = --config ]; then
    ZOOCFGDIR=$2
    case ${ZOOCFG:-} in */*) ZOOCFG= ;; esac
    paddock_shift=2
elif [ -z "${ZOOCFGDIR:-}" ]; then
    if [ -e "$ZOOKEEPER_PREFIX/conf" ]; then
        ZOOCFGDIR=$ZOOBINDIR/../conf
    elif [ ! -e "$ZOOKEEPER_PREFIX/etc/zookeeper" ] && [ -e "$ZOOKEEPER_PREFIX/../etc/paddock/default" ]; then
        ZOOCFGDIR=$(CDPATH='' cd "$ZOOKEEPER_PREFIX/../etc/paddock/default" && pwd)
        ZOO_LOG_DIR=${ZOO_LOG_DIR:-/var/log/paddock} # a package, below /usr
    else
        ZOOCFGDIR=$ZOOBINDIR/../etc/zookeeper
    fi
fi

paddock_is_bash() {
    [ -n "${BASH_VERSION:-}" ] && command -v shopt >/dev/null 2>&1
}

if [ -n "${paddock_script:-}" ] && { [ -f "$ZOOCFGDIR/zookeeper-env.sh" ] || [ -f "$ZOOCFGDIR/java.env" ]; }; then
    if paddock_is_bash; then
        eval 'set +o posix' # as /bin/sh it lacks some of its syntax
    else
        for paddock_bash in bash /bin/bash; do
            if "$paddock_bash" -c 'shopt -q interactive_comments' 2>/dev/null; then
                exec "$paddock_bash" -- "$paddock_script" "$@"
            fi
        done
    fi
fi
[ "$paddock_shift" = 0 ] || shift 2

# Is there a file $1?  Ends the script if this shell would lose some of it.  Only a trial shows that of
# another shell than bash, which takes much of bash's syntax for commands that it does not find.
paddock_has() {
    [ -f "$1" ] || return 1
    ! grep -q "$(printf '\r')." "$1" || ZOO_ENV_FAILED=true # the shell does not end a line at CR
    if paddock_is_bash; then
        paddock_errors=$("${BASH:-bash}" +o posix -O extglob -n -- "$1" 2>&1) && return 0
        paddock_advice='correct it'
    else
        # shellcheck source=/dev/null
        paddock_errors=$( (. "$1") 2>&1 >/dev/null </dev/null) || :
        [ -n "$paddock_errors" ] || return 0
        paddock_advice='correct it, or if it is written for bash, install bash and run this script with it'
    fi
    printf '%s\n%s: a file of settings in %s cannot be read without errors, so nothing is run: %s\n' \
        "$paddock_errors" "$0" "$ZOOCFGDIR" "$paddock_advice" >&2
    exit 1
}

# These files are written for scripts that pass variables on; ours pass them on by the environment.
# After an unknown command or a rejected `export`, the server checks that no protection is lost.  It cannot do so
# always: a file that works may set a protection only under a condition.
ZOO_ENV_FAILED=
paddock_note_error() {
    case $1 in 126\ * | 127\ * | 1\ export\ * | 1\ declare\ *) ZOO_ENV_FAILED=true ;; esac
}
! paddock_is_bash || eval 'paddock_trap=$(trap -p ERR); trap "paddock_note_error \"\$? \$BASH_COMMAND\"" ERR'
set -a
if paddock_has "$ZOOCFGDIR/zookeeper-env.sh"; then
    . "$ZOOCFGDIR/zookeeper-env.sh"
    set -a
fi
ZOOCFG=${ZOOCFG:-zoo.cfg}
case $ZOOCFG in */*) ;; *) ZOOCFG=$ZOOCFGDIR/$ZOOCFG ;; esac
if paddock_has "$ZOOCFGDIR/java.env"; then
    . "$ZOOCFGDIR/java.env"
fi
set +a
! paddock_is_bash || eval "${paddock_trap:-trap - ERR}"
ZOO_LOG_DIR=${ZOO_LOG_DIR:-$ZOOKEEPER_PREFIX/logs}
ZOO_ENV_READ=$ZOOCFGDIR # the server warns of such files elsewhere
export ZOOBINDIR ZOOCFGDIR ZOOCFG ZOO_LOG_DIR ZOO_ENV_READ ZOO_ENV_FAILED

# The environment has no arrays, and a file may have turned exports off.  Unset variables are exported too, so that
# flags take effect when they are added to the end of this file, or to a script that sources it.
for paddock_name in SERVER_JVMFLAGS CLIENT_JVMFLAGS JVMFLAGS ZOOMAIN; do
    paddock_value=$paddock_name
    ! paddock_is_bash || paddock_value="${paddock_name}[@]"
    eval "paddock_value=\${$paddock_value:-}"
    if [ -n "$paddock_value" ]; then
        unset "$paddock_name" 2>/dev/null && eval "$paddock_name=\$paddock_value"
    fi
    export "${paddock_name?}"
done

# The path of program $1 of this installation: beside the scripts, in a tree of bin and sbin, in the
# checkout's build, or wherever PATH leads.
paddock_program() {
    for paddock_dir in "$ZOOBINDIR" "$ZOOBINDIR/../bin" "$ZOOBINDIR/../sbin" \
        "$ZOOBINDIR/../build/bin" "$ZOOBINDIR/../../build/bin"; do
        if [ -f "$paddock_dir/$1" ] && [ -x "$paddock_dir/$1" ]; then
            printf '%s\n' "$paddock_dir/$1"
            return 0
        fi
    done
    command -v "$1" && return 0
    printf '%s: cannot find the program %s beside this script, in ../bin, ../sbin, ../build/bin or in PATH\n' \
        "$0" "$1" >&2
    return 1
}
