# Builds an unsigned draft release from a tag.  Untried: see docs/developing/releasing.md.
# The tag is vVERSION.  The workflow runs the default tests, and all stages of installer/release.sh.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/debian.yml

  build:
    runs-on: ubuntu-latest
    container: buildpack-deps:bookworm-scm
    steps:
      - uses: actions/checkout@v6
      - run: git config --global --add safe.directory "$PWD"
      - run: apt-get update && apt-get upgrade -y
      - run: unix/setup-debian.sh release
      - run: installer/release.sh
        env:
          PADDOCK_TAG: ${{ github.ref_name }}
          PADDOCK_MAINTAINER: ${{ vars.PADDOCK_MAINTAINER }}
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: build-release/dist

  draft:
    needs: [test, build]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: dist
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." ./*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
