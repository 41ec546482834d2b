# Tests each change on Linux, Windows and macOS.  Untried: see docs/developing/releasing.md.
name: test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        arguments: ["", extended]
    uses: ./.github/workflows/debian.yml
    with:
      arguments: ${{ matrix.arguments }}

  # The self-test installs, starts and removes services.
  windows:
    runs-on: windows-2022
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        compiler: [mingw, msvc]
    steps:
      - uses: actions/checkout@v5
      - run: win\test.cmd
        shell: cmd
        env:
          PADDOCK_COMPILER: ${{ matrix.compiler }}

  macos:
    runs-on: macos-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - run: unix/setup.sh
      - run: brew install bash coreutils cunit flock
      - run: bash unix/test.sh quick unit sim
