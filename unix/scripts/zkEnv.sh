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
# paddock_script is run again by bash if one of them is there.  Their errors are passed on, because a lost
# line may be the one that requires authentication.  They affect only commands that start a server:
#
#   ZOO_ENV_BROKEN   why a file is unreadable or invalid; a server refuses to start
#   ZOO_ENV_FAILED   the first line that failed; a server refuses to start if a security setting is missing
ZOOBINDIR="${ZOOBINDIR:-/usr/bin}"
ZOOKEEPER_PREFIX="$ZOOBINDIR/.."

paddock_shift=0
ZOO_CONFIG_OPTION= # tells zkserver of the --config that is shifted away
if [ $# -gt 1 ] && [ "$1" = --config ]; then
    ZOOCFGDIR=$2
    case ${ZOOCFG:-} in */*) ZOOCFG= ;; esac
    paddock_shift=2
    ZOO_CONFIG_OPTION=true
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

# Prints a remark if file $1 has carriage returns, which the shell does not treat as line ends.
paddock_line_ends() {
    ! grep -qs "$(printf '\r')" "$1" || printf ' (the file has CR or CRLF line ends: convert them to LF)'
}

# Should file $1 be sourced?  Notes its errors.  As in ZooKeeper, bash runs the lines before a syntax error.  Other shells
# may exit instead, and take much of bash's syntax for missing commands, so they need a trial run.
paddock_has() {
    [ -f "$1" ] || return 1
    paddock_is_usable=true
    if [ ! -r "$1" ]; then
        paddock_errors="$1: Permission denied"
        paddock_is_usable=false
    elif paddock_is_bash; then
        paddock_errors=$("${BASH:-bash}" +o posix -O extglob -n -- "$1" 2>&1) && paddock_errors=
    else
        # shellcheck source=/dev/null
        paddock_errors=$( (. "$1"; :) 2>&1 >/dev/null </dev/null) || [ -z "$paddock_errors" ] || paddock_is_usable=false
    fi
    if [ -n "$paddock_errors" ]; then
        # The second line of bash's message quotes the file, which may contain passwords.
        paddock_errors=$(printf '%s\n' "$paddock_errors" | head -n 1 | tr -d '\r')$(paddock_line_ends "$1")
        paddock_is_bash || [ ! -r "$1" ] || paddock_errors="$paddock_errors (if it is written for bash, install bash)"
        ZOO_ENV_BROKEN=${ZOO_ENV_BROKEN:-$paddock_errors}
        printf 'warning: settings are not applied: %s\n' "$paddock_errors" >&2
    elif grep -q "$(printf '\r')." "$1"; then
        ZOO_ENV_FAILED=${ZOO_ENV_FAILED:-"$1: several lines are read as one$(paddock_line_ends "$1")"}
    fi
    "$paddock_is_usable"
}

# These files are written for scripts that pass variables on; ours pass them on by the environment.
# After an unknown command or a rejected `export`, the server checks that no protection is lost.  It cannot do so
# always: a file that works may set a protection only under a condition.
ZOO_ENV_BROKEN=
ZOO_ENV_FAILED=
paddock_note_error() { # "STATUS COMMAND" FILE LINE
    case $1 in
    127\ *) paddock_errors='command not found' ;;
    126\ *) paddock_errors='command cannot be executed' ;;
    1\ export\ * | 1\ declare\ *) paddock_errors='invalid assignment' ;;
    *) return 0 ;;
    esac
    ZOO_ENV_FAILED=${ZOO_ENV_FAILED:-"$2: line $3: $paddock_errors$(paddock_line_ends "$2")"}
}
! paddock_is_bash ||
    eval 'paddock_trap=$(trap -p ERR); trap "paddock_note_error \"\$? \$BASH_COMMAND\" \"\$BASH_SOURCE\" \$LINENO" ERR'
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
export ZOOBINDIR ZOOCFGDIR ZOOCFG ZOO_LOG_DIR ZOO_ENV_READ ZOO_ENV_BROKEN ZOO_ENV_FAILED ZOO_CONFIG_OPTION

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
