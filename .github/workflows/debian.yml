# Runs unix/test.sh on Debian 12, for the other workflows.
name: debian
on:
  workflow_call:
    inputs:
      arguments:
        type: string
permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    container:
      image: python:3.15-bookworm  # has git, so the checkout is a clone
      options: --privileged --init  # tests create namespaces, and leave orphans to be reaped
    env:
      ZK_STRICT: "ON"  # with Debian's GCC
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0  # tests read earlier releases
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: git config --global --add safe.directory "$PWD"
      - run: unix/test.sh ${{ inputs.arguments }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs ${{ inputs.arguments || 'default' }}
          path: build-test/logs
