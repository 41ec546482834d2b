#!/bin/bash
# Run every test of Paddock: the one command that decides whether a change is good.
#
#   unix/test.sh            everything (about 40 minutes on two cores)
#   unix/test.sh STEP...    only these steps: tidy unit address thread golden faults conformance
#                           differential crash handover feed admin console security client cli sanitized sim ensemble partition fuzz
#                           windows scripts packages
#
# Installs what tests need first (unix/setup-debian.sh).  Each step builds in a folder of its own
# below build-test/, prints its own report, and is counted once in the closing line.
set -u

here=$(cd "$(dirname "$0")/.." && pwd)
out=$here/build-test
jobs=$(nproc)
export ASAN_OPTIONS=detect_leaks=1:abort_on_error=1
export UBSAN_OPTIONS=print_stacktrace=1:halt_on_error=1
export TSAN_OPTIONS=halt_on_error=1:second_deadlock_stack=1
# Some tests use names beyond ASCII, which wine and Python take from the locale.
export LC_ALL=C.UTF-8
python=/usr/bin/python3

build() { # NAME cmake-options...
    local name=$1
    shift
    # Steps that run side by side share builds.
    (flock 9 && build_alone "$name" "$@") 9>"$out/$name.lock"
}
build_alone() {
    local name=$1
    shift
    cmake -S "$here" -B "$out/$name" -DZK_STRICT=ON "$@" >"$out/$name.configure.log" 2>&1 || {
        tail -n 20 "$out/$name.configure.log"
        return 1
    }
    cmake --build "$out/$name" -j "$jobs" >"$out/$name.build.log" 2>&1 || {
        grep -E 'error|warning|Error' "$out/$name.build.log" | head -n 20
        return 1
    }
}

unit_in() { # NAME
    ctest --test-dir "$out/$1" -R '^unit[.]' --output-on-failure --timeout 900
}

server() {
    build unit -DCMAKE_BUILD_TYPE=RelWithDebInfo
}

step_tidy() { "$python" "$here/tests/tidy/tidy.py" "$here" && "$here/tests/tidy/lint.sh"; }
step_unit() { build unit -DCMAKE_BUILD_TYPE=RelWithDebInfo && unit_in unit; }
# Built by clang, for its warnings and because only it has what the fuzz targets need: one build serves all three.
build_address() {
    build address -DCMAKE_C_COMPILER=clang -DCMAKE_BUILD_TYPE=RelWithDebInfo -DZK_SANITIZE=address,undefined \
        -DZK_FUZZ=ON
}
build_thread() { build thread -DCMAKE_BUILD_TYPE=Debug -DZK_SANITIZE=thread; }
step_clang() { build_address; }
step_address() { build_address && unit_in address; }
step_thread() { build_thread && unit_in thread; }
step_faults() {
    server && "$python" "$here/tests/faults/run.py" --server "$out/unit/bin/zkserver" &&
        "$python" "$here/tests/faults/disk_use.py" --server "$out/unit/bin/zkserver" &&
        in_own_network "$python" "$here/tests/archive/run.py" --server "$out/unit/bin/zkserver" &&
        in_own_network "$python" "$here/tests/archive/restoring.py" --server "$out/unit/bin/zkserver" &&
        in_own_network "$python" "$here/tests/archive/backup.py" --server "$out/unit/bin/zkserver"
}
step_conformance() {
    server && "$python" "$here/tests/conformance/run.py" --server "$out/unit/bin/zkserver" &&
        "$python" "$here/tests/conformance/robustness.py" --server "$out/unit/bin/zkserver" &&
        "$python" "$here/tests/conformance/limits.py" --server "$out/unit/bin/zkserver" &&
        "$python" "$here/tests/conformance/words.py" --server "$out/unit/bin/zkserver" &&
        "$python" "$here/tests/conformance/throttle.py" --server "$out/unit/bin/zkserver" &&
        in_own_network "$python" "$here/tests/audit/run.py" --server "$out/unit/bin/zkserver"
}
step_differential() {
    server && "$python" "$here/tests/conformance/differential.py" \
        --server "$out/unit/bin/zkserver" --seeds "${ZK_TEST_SEEDS:-10}" --ops 2000
}
step_golden() {
    server && "$python" "$here/tests/conformance/golden.py" --server "$out/unit/bin/zkserver" &&
        in_own_network "$python" "$here/tests/promises/stored.py" --bin "$out/unit/bin"
}
step_crash() {
    server && "$python" "$here/tests/conformance/crash.py" \
        --server "$out/unit/bin/zkserver" --cycles "${ZK_TEST_CRASHES:-40}"
}
step_handover() {
    server && "$python" "$here/tests/conformance/handover.py" --server "$out/unit/bin/zkserver"
}
# Followers of the changes, while servers and followers are killed; ZK_TEST_CHANGES=1000000 takes some minutes.
# Then trees of the past, from our logs and from Java's.
step_feed() {
    server && in_own_network "$python" "$here/tests/feed/run.py" --server "$out/unit/bin/zkserver" \
        --changes "${ZK_TEST_CHANGES:-20000}" &&
        in_own_network "$python" "$here/tests/feed/breaks.py" --server "$out/unit/bin/zkserver" &&
        in_own_network "$python" "$here/tests/history/run.py" --server "$out/unit/bin/zkserver" --seed 1
}
# Administration by HTTP, metrics, the console.
step_admin() {
    local test
    server || return 1
    for test in "$here"/tests/admin/*.py; do
        in_own_network "$python" "$test" --server "$out/unit/bin/zkserver" || return 1
    done
}
# The console in a browser.
step_console() { server && in_own_network "$python" "$here/tests/console/run.py" --server "$out/unit/bin/zkserver"; }
# Ports with TLS, for clients and between servers.
step_security() {
    server && in_own_network "$python" "$here/tests/security/tls.py" --server "$out/unit/bin/zkserver" &&
        in_own_network "$python" "$here/tests/security/storm.py" --server "$out/unit/bin/zkserver" &&
        in_own_network "$python" "$here/tests/security/sasl.py" --server "$out/unit/bin/zkserver" &&
        in_own_network "$python" "$here/tests/security/ways.py" --server "$out/unit/bin/zkserver" &&
        in_own_network "$python" "$here/tests/security/clients.py" --build "$out/unit" &&
        in_own_network "$python" "$here/tests/security/quorum_tls.py" --server "$out/unit/bin/zkserver" --only quick &&
        in_own_network "$python" "$here/tests/security/quorum_sasl.py" --server "$out/unit/bin/zkserver" --only quick
}
# The client library as other projects get it, in the place of upstream's, and under torture with the sanitizers.
step_client() {
    local kind
    server && "$python" "$here/tests/embedding/run.py" --build "$out/unit" &&
        "$python" "$here/tests/conformance/clib/run.py" --libs "$out/unit/lib" \
            --server "$out/unit/bin/zkserver" || return 1
    for kind in address thread; do
        "build_$kind" && "$python" "$here/tests/torture/client.py" \
            --client "$out/$kind/bin/torture_client" --server "$out/unit/bin/zkserver" \
            --rounds "${ZK_TEST_KILLS:-20}" || return 1
    done
    "$python" "$here/tests/torture/client.py" --ensemble --client "$out/thread/bin/torture_client" \
        --server "$out/unit/bin/zkserver" --rounds "${ZK_TEST_KILLS:-20}"
}
# The command line as people type it, and beside Java's.
step_cli() {
    server && "$python" "$here/tests/tutorials/run.py" --server "$out/unit/bin/zkserver" \
        --cli "$out/unit/bin/zkcli" &&
        "$python" "$here/tests/conformance/cli.py" --server "$out/unit/bin/zkserver" \
            --cli "$out/unit/bin/zkcli" &&
        "$python" "$here/tests/conformance/cli_extras.py" --server "$out/unit/bin/zkserver" \
            --cli "$out/unit/bin/zkcli" &&
        or_skipped "$python" "$here/tests/ensemble/reconfig_commands.py" --server "$out/unit/bin/zkserver" &&
        "$python" "$here/tests/terminal/editing.py" --bin "$out/unit/bin"
}
# Wine needs addresses that are not random, see win/cross/test.sh.
step_scripts() {
    local fixed=()
    ! setarch -R true 2>/dev/null || fixed=(setarch -R)
    server && in_own_network "${fixed[@]}" "$python" "$here/tests/scripts/run.py" --bin "$out/unit/bin" \
        --windows "$out/win64/bin"
}
# The server itself under the sanitizers, with real clients and hostile bytes.
step_sanitized() {
    local kind
    for kind in address thread; do
        "build_$kind" &&
            "$python" "$here/tests/conformance/robustness.py" --server "$out/$kind/bin/zkserver" &&
            "$python" "$here/tests/conformance/differential.py" --server "$out/$kind/bin/zkserver" \
                --seeds 3 --ops 2000 &&
            "$python" "$here/tests/conformance/crash.py" --server "$out/$kind/bin/zkserver" \
                --cycles 10 || return 1
    done
}
# A thousand simulated lives of ensembles, old faults played on purpose, and the proof that checkers notice.
step_sim() {
    local bin=$out/unit/bin
    server && flock "$out/unit.lock" cmake --build "$out/unit" -j "$jobs" --target sim sim_mutants \
        >"$out/sim.build.log" 2>&1 || {
        grep -E 'error|warning' "$out/sim.build.log" | head -n 20
        return 1
    }
    "$bin/sim" --twice 7 && "$bin/sim" --scenarios && "$bin/sim_mutants" --prove &&
        "$bin/sim" --seeds "${ZK_TEST_SIM_SEEDS:-1..1000}" --jobs "$jobs"
}
# A check that ends with exit code 77 lacks a requirement, and has not failed.
or_skipped() {
    "$@" || [ $? -eq 77 ]
}
# Ensembles of processes, Java servers among them; ZK_TEST_ENSEMBLE=all runs every scenario but the million.
step_ensemble() {
    local at=$here/tests/ensemble bin=$out/unit/bin
    local mixed=(--only ours-leads-two-java --only java-leads-two-ours --only takeover-and-back
        --only server-list)
    local features=(--only watches-and-ephemerals --only session-move --only local-sessions --only read-only
        --only quorum-loss)
    local migration=(--only literal-order --only split --only replace)
    local reconfig=(--only short --only grow-from-java --only sleeper --only mistakes)
    local observers=(--only ours-beside-java) growing=(--only commands --only reconfiguration --only together)
    [ "${ZK_TEST_ENSEMBLE:-}" != all ] || mixed=() features=() migration=() observers=() growing=() reconfig=()
    server && "$python" "$at/test_history.py" 2>&1 &&
        or_skipped "$python" "$at/mixed.py" --server "$bin/zkserver" "${mixed[@]}" &&
        or_skipped "$python" "$at/reconfig.py" --server "$bin/zkserver" "${reconfig[@]}" &&
        or_skipped "$python" "$at/list_clients.py" --server "$bin/zkserver" &&
        or_skipped "$python" "$at/features.py" --server "$bin/zkserver" "${features[@]}" &&
        "$python" "$at/growing.py" --server "$bin/zkserver" "${growing[@]}" &&
        or_skipped "$python" "$at/observers.py" --server "$bin/zkserver" "${observers[@]}" &&
        or_skipped "$python" "$at/oracle.py" --server "$bin/zkserver" &&
        or_skipped "$python" "$at/shadow.py" --server "$bin/zkserver" &&
        "$python" "$at/budget.py" --server "$bin/zkserver" &&
        or_skipped "$python" "$at/lost_disks.py" --server "$bin/zkserver" &&
        "$python" "$at/migration.py" --server "$bin/zkserver" "${migration[@]}" &&
        "$python" "$here/tests/tutorials/run.py" --ensemble --server "$bin/zkserver" --cli "$bin/zkcli"
}
# Partitions, pauses, kills and clock steps, and servers with two networks; needs root for namespaces.
step_partition() {
    local at=$here/tests/ensemble bin=$out/unit/bin
    server && or_skipped "$python" "$at/partition.py" --server "$bin/zkserver" --rounds "${ZK_TEST_ROUNDS:-12}" &&
        or_skipped "$python" "$at/networks.py" --server "$bin/zkserver" --seconds "${ZK_TEST_CUT_SECONDS:-12}"
}
step_fuzz() { build_address && ZK_FUZZ_BUILD=$out/address "$here/tests/fuzz/run.sh" "${ZK_TEST_FUZZ_SECONDS:-10}"; }
# The Debian packages and a server without libraries: looked at, installed, run under a systemd.
step_packages() {
    local log=$out/static.build.log
    "$here/installer/deb/build.sh" "$out/packages" || return 1
    cmake -S "$here" -B "$out/static" -DCMAKE_BUILD_TYPE=Release -DZK_STATIC=ON -DZK_STRICT=ON \
        -DZK_TESTS=OFF >"$log" 2>&1 &&
        cmake --build "$out/static" --target zkserver -j "$jobs" >>"$log" 2>&1 || {
        tail -n 20 "$log"
        return 1
    }
    "$python" "$here/tests/packages/run.py" --debs "$out/packages" --work "$out/packages" \
        --static "$out/static/bin/zkserver"
}
step_windows() {
    server && STRICT=ON "$here/win/cross/build.sh" "$out/win64" &&
        PADDOCK_NATIVE_BIN="$out/unit/bin" in_own_network "$here/win/cross/test.sh" "$out/win64"
}
# Run a command where no other step can take its ports, if this user may.
in_own_network() {
    if unshare -n true 2>/dev/null; then
        # shellcheck disable=SC2016 # the inner shell expands it
        unshare -n sh -c 'ip link set lo up && exec "$@"' sh "$@"
    else
        "$@"
    fi
}

# Run a step and print its report; the exit code is that of the step.
play() { # STEP
    local began code result=passed
    began=$(date +%s)
    printf '\n==== %s\n' "$1"
    time "step_$1"
    code=$?
    [ "$code" -eq 0 ] || result=FAILED
    printf '==== %s %s in %s s\n' "$1" "$result" "$(($(date +%s) - began))"
    return "$code"
}

# Run steps one after the other, and count them.
play_all() { # STEP...
    local step
    for step in "$@"; do
        if play "$step"; then
            passed=$((passed + 1))
        else
            failed+=("$step")
        fi
    done
}

# Print what another run of this script reported, and count its steps.
count_report() { # FILE
    local step
    head -n -1 "$1" | grep -v '^failed steps: ' # its own end is not that of this run
    passed=$((passed + $(grep -c -E '^==== [a-z]+ passed in ' "$1")))
    while read -r step; do
        failed+=("$step")
    done < <(sed -n 's/^==== \([a-z]*\) FAILED in .*/\1/p' "$1")
}

# Much of the time goes by in waiting, so a run of all steps is three runs side by side, once the programs are built.
play_everything() {
    local first=(windows scripts)
    local second=(address thread golden faults conformance differential crash handover feed admin console security client sanitized)
    local pids status=0
    trap 'trap - TERM; kill 0' INT TERM # ends all three
    play_all tidy unit
    "$here/unix/test.sh" "${first[@]}" >"$out/first.report" 2>&1 </dev/null &
    pids=$!
    in_own_network "$here/unix/test.sh" "${second[@]}" >"$out/second.report" 2>&1 </dev/null &
    pids="$pids $!"
    play_all cli ensemble partition sim fuzz packages
    # shellcheck disable=SC2086 # two numbers
    wait $pids
    count_report "$out/second.report"
    count_report "$out/first.report"
    # A run that ended before its last step has said nothing of it.
    [ "$((passed + ${#failed[@]}))" -eq "$((8 + ${#first[@]} + ${#second[@]}))" ] || status=1
    return "$status"
}

for step in "$@"; do
    if ! declare -F "step_$step" >/dev/null; then
        echo "no step '$step'; see the head of $0" >&2
        exit 2
    fi
done
"$here/unix/setup-debian.sh" test || exit 1
mkdir -p "$out"
passed=0
failed=()
TIMEFORMAT='(processor time %U s, in the kernel %S s)'
if [ $# -gt 0 ]; then
    play_all "$@"
else
    play_everything || failed+=("(a part that did not end)")
fi

[ "${#failed[@]}" -eq 0 ] || printf '\nfailed steps: %s\n' "${failed[*]}"
printf '\n%d passed, %d failed\n' "$passed" "${#failed[@]}"
[ "${#failed[@]}" -eq 0 ]
