# Runs the long tests, in parts because a job is limited to six hours.  Untried: see docs/developing/releasing.md.
name: nightly
on:
  schedule:
    - cron: "23 1 * * *"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        steps:
          - tidy lint unit core
          - non-core
          - together
          - sim mutants
          - unit-address address fuzz
          - unit-thread thread
          - windows packages
          - unit-i386 i386 unit-s390x s390x
    uses: ./.github/workflows/debian.yml
    with:
      arguments: long ${{ matrix.steps }}
