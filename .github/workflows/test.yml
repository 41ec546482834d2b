# Tests each change on Linux, Windows and macOS.  Untried: see docs/developing/releasing.md.
# Debian runs the default and the extended tests, and the steps for threads, Windows and packages.
# Other distributions run the README's commands, as a user with sudo.
# Windows runs the unit tests and the self-test with MinGW-w64 and Visual Studio, and the README's commands with a new MSYS2.
# macOS runs the unit tests and the simulator.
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
        arguments: ["", extended, together unit-thread thread windows packages]
    uses: ./.github/workflows/debian.yml
    with:
      arguments: ${{ matrix.arguments }}

  # The README's two commands.  Without apt, unix/test.sh does not install its own dependencies.
  readme:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        image: ["ubuntu:24.04", "fedora:latest", "rockylinux:9"]
    container:
      image: ${{ matrix.image }}
      options: --init  # tests leave orphans to be reaped
    steps:
      - if: startsWith(matrix.image, 'ubuntu')
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git sudo
      - if: ${{ !startsWith(matrix.image, 'ubuntu') }}
        run: dnf install -y gawk git-core sudo util-linux
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0  # tests read earlier releases
          path: My Projects/paddock
      - name: Create a user with sudo
        run: |
          useradd --create-home newcomer
          echo 'newcomer ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/newcomer
          cp -a 'My Projects' /home/newcomer
          chown -R newcomer: /home/newcomer
      - run: runuser --login newcomer -c 'cd "My Projects/paddock" && unix/quickstart.sh && build/bin/zkcli -q create /hello world'
      - if: startsWith(matrix.image, 'fedora')
        run: |
          dnf install -y CUnit-devel iproute openssl procps-ng python3.15
          runuser --login newcomer -c 'python3.15 -m ensurepip --user && python3.15 -m pip install kazoo pytest-timeout pytest-xdist'
      - if: startsWith(matrix.image, 'rockylinux')  # its Python is too old for the process tests
        run: dnf install -y --enablerepo=crb CUnit-devel
      - run: runuser --login newcomer -c 'cd "My Projects/paddock" && unix/test.sh'

  # The self-test installs, starts and removes services.
  windows:
    runs-on: windows-2022
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        compiler: [mingw, msvc]
    steps:
      - uses: actions/checkout@v7
      - run: win\test.cmd
        shell: cmd
        env:
          PADDOCK_COMPILER: ${{ matrix.compiler }}

  # The README's three commands.  The runner has an MSYS2 in C:\msys64, and no drive E:.
  readme-windows:
    runs-on: windows-2022
    timeout-minutes: 90
    env:
      MSYS2_ROOT: C:\new\msys64
    defaults:
      run:
        shell: cmd
    steps:
      - uses: actions/checkout@v7
      - run: 'if not exist E:\ subst E: "%RUNNER_TEMP%"'
      - run: win\quickstart.cmd
      - run: win\install.cmd E:\zk1
      - run: win\test.cmd

  macos:
    runs-on: macos-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: unix/setup.sh
      - run: brew install bash coreutils cunit flock
      - run: bash unix/test.sh quick unit sim
