#!/bin/bash
# run.sh -- measures Paddock beside ZooKeeper, etcd and Redis in one run, and writes a table and plots.
#
#   tests/bench/run.sh [--quick] [--headline] [--only WORD]... [--resume] [--docs] [OPTION...]
#
#   --quick          all kinds of figures in a few minutes, with fewer points and smaller trees
#   --headline       only the README's table, the shapes and the threads, in about ten minutes
#   --only WORD      only measurements in whose name a word begins so, or the one with this name; --list names all.
#                    `shapes` are the loads of applications; `cost`, which no other run has, is for --before
#   --systems A,B    only these of paddock, java, etcd, redis, before, ceiling
#   --seconds N      measured time of a load (default 3; with --quick and --headline 1)
#   --rounds N       how often all but the long ones is measured (default 3; with --quick 1); the median counts.
#                    Systems that take turns have at least five, except with --quick
#   --resume         continue the run that --out holds, with its options; Ctrl+C ends a run and writes what it has
#   --docs           also write the tables and plots into the manual and the README
#   --server PATH    the server to measure (default: that of the Debian package, which is built first)
#   --before PATH    another build of it, measured beside; the last table compares their processor times
#   --out FOLDER     results (default: build-bench): results.json, results.md, *.svg
#
# Every server is started here, on 127.0.0.1 and a free port, with its data below ZK_BENCH_DIR (default: /tmp), which
# must be on a disk; for `--only pause` in a network namespace of its own, which needs root.
# `unix/setup-debian.sh bench` installs the programs; what is missing is left out and named.  The machine should do
# nothing else meanwhile.
set -eu
top=$(cd "$(dirname "$0")/../.." && pwd)

server=
previous=
for argument in "$@"; do
    case "$previous" in --server) server=$argument ;; esac
    case "$argument" in --server=*) server=${argument#--server=} ;; esac
    previous=$argument
done
if [ -z "$server" ]; then
    "$top/installer/deb/build.sh" "$top/build-deb" >&2
    set -- --server "$top/build-deb/bin/zkserver" "$@"
fi
export OPENSSL_CONF=/dev/null # a system policy may select a key exchange that costs ten times as much
PYTHONPATH=$top/tests exec /usr/bin/python3 -m bench.run "$@"
