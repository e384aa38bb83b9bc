name: Test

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
        part: [lint, unit, process]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: debian:12 # the tests take third-party programs from Debian
      options: --privileged --init --volume /dev:/dev # they mount disks and create namespaces
    steps:
      - run: apt-get -qq update && apt-get -qq install git
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests read the history
      - uses: ./.github/actions/debian
      - run: .ci/run ${{ matrix.part }}
        shell: bash
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.part }}
          path: artifacts/tests

  windows:
    runs-on: windows-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests read the history
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: .ci/run unit
        shell: bash
