#!/bin/bash
# run.sh -- measures Paddock beside ZooKeeper, etcd and Redis in one run, and writes a table and plots.
#
#   tests/bench/run.sh [--quick] [--headline | --published | (--only WORD)...] [--resume | --repeat] [--docs] [OPTION...]
#
#   --headline       only the README's table; all measurements together take hours
#   --published      only the tables that --docs writes
#   --only WORD      only measurements in whose name a word begins so, or the one with this name; --list names all.
#                    `shapes` are the loads of applications; `cost`, which no other run has, is for --before;
#                    `interfaces` has the C library, zkcli, locks, syncs and large requests, each at two sizes;
#                    `recovery` has restarts, joins, backup and restore with large trees, in one round unless --rounds is given
#   --znodes A[,B]   the sizes of the trees of `recovery` (default 1000000,10000000; with --quick 20000)
#   --java-znodes N  the largest tree that an ensemble of ZooKeeper gets there (default 3000000)
#   --quick          tries every kind of measurement in a few minutes, with a cold JVM; the ratios are not valid
#   --systems A,B    only these of paddock, java, etcd, redis, before, ceiling; java runs with NIO and with Netty
#   --seconds N      measured time of a load (default 3; with --quick, --headline or --published 1)
#   --rounds N       how often all but the long ones is measured (default 3; with --quick 1); the median counts.
#                    Systems that take turns have at least five, nine with --headline or --published, one with --quick
#   --resume         continue the run that --out holds, with its options; Ctrl+C ends a run and writes what it has.
#                    With --only, and optionally --systems, it adds these measurements to the run
#   --repeat         repeat the turns of that run on new servers, compare the ratios, and add them to its results
#   --docs           also rewrite each table of the manual and the README for which this run has all results
#   --server PATH    the server to measure (default: that of unix/quickstart.sh in build/, which is built first);
#                    `recovery` needs zkcli and zktool in the same directory, and `interfaces` also ../lib
#   --before PATH    BUILD/bin/zkserver of another build with the same compiler flags; the last table compares CPU times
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
    # shellcheck source=unix/toolchain.sh
    . "$top/unix/toolchain.sh"
    cmake -S "$top" -B "$top/build" -DCMAKE_BUILD_TYPE=RelWithDebInfo -DZK_LTO=AUTO >&2
    cmake --build "$top/build" -j "$(nproc)" --target zkserver zkcli zktool paddock >&2
    set -- --server "$top/build/bin/zkserver" "$@"
fi
export OPENSSL_CONF=/dev/null # a system policy may select a key exchange that costs ten times as much
exec "$top/unix/python.sh" -m bench.run "$@"
