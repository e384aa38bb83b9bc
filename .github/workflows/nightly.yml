name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: echo "names=$(tests/run.sh long status | cut -d ' ' -f 1 | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"

  long:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 360
    container:
      image: debian:12 # the tests take third-party programs from Debian
      options: --privileged --init --volume /dev:/dev # they mount disks and create namespaces
    steps:
      - run: apt-get -qq update && apt-get -qq install git
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests read the history
      - uses: ./.github/actions/debian
      - name: Allow for the converted suites, which cannot be fetched
        run: echo 'The third-party suites are missing' >> tests/expected-skips.txt
      - run: .ci/run long ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.part }}
          path: artifacts/long/*.log

  packages:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:12 # the tests take third-party programs from Debian
      options: --privileged --init --volume /dev:/dev # they mount disks and create namespaces
    steps:
      - run: apt-get -qq update && apt-get -qq install git
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests read the history
      - uses: ./.github/actions/debian
      - run: apt-get -qq install --no-install-recommends buildah
      - run: PATH=$PATH:$HOME/.cache/tsdb-peers/usr/bin tools/packaging/build.sh linux-x64
      - run: tests/install/unpacked.sh artifacts
      - run: tests/install/container.sh artifacts
