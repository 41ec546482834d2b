#!/bin/sh
# coverage.sh [STEP...] -- measures the branch coverage of zab, replica, store and tree by unit tests and the simulator.
#
# The steps are build, unit, sim and report; the default is all of them.  Counts accumulate until the next build.
# docs/developing/testing.md describes the method.
set -eu
cd "$(dirname "$0")/.."
build="build-test/coverage"
modules="zab replica store tree"
suites="$modules admin archive history" # the last three test watch listings and compressed logs
cores=$(nproc)

build() {
    instrumented=$(for module in $modules; do printf 'src/%s/;' "$module"; done)
    # The simulator's child processes end with _exit, which would discard their counts.
    cmake -S . -B $build -DCMAKE_C_COMPILER=gcc -DCMAKE_BUILD_TYPE=Debug \
        -DCMAKE_C_FLAGS_DEBUG="-O0 --coverage '-fprofile-filter-files=${instrumented%;}' -D_exit=exit"
    # shellcheck disable=SC2046,SC2086 # one word for each module
    cmake --build $build -j "$((cores + 1))" --target $(printf 'test_%s ' $suites) sim
    find $build -name '*.gcda' -delete
}

unit() {
    for suite in $suites; do
        "$build/bin/test_$suite"
    done
}

sim() {
    $build/bin/sim --scenarios --brief
    $build/bin/sim --surveys --seeds 1..3 --jobs "$cores"
    $build/bin/sim --seeds 1..20 --jobs "$cores"
}

report() {
    for module in $modules; do
        echo "$module: $build/$module.txt"
        gcovr --root . --filter "src/$module/" --exclude-lines-by-pattern '\s*ZK_ASSERT\(.*' --branches \
            --print-summary --output "$build/$module.txt" "$build/src/CMakeFiles/zk_$module.dir"
    done
}

if [ $# -eq 0 ]; then
    unix/setup-debian.sh coverage
    set -- build unit sim report
fi
for step in "$@"; do
    case $step in
    build | unit | sim | report) $step ;;
    *)
        echo "usage: $0 [build] [unit] [sim] [report]" >&2
        exit 2
        ;;
    esac
done
