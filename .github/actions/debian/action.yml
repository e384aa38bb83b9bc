name: Prepare Debian
description: Installs the SDKs and system programs, and fetches the third-party programs and suites. A missing one fails the job.

runs:
  using: composite
  steps:
    - run: apt-get -qq install --no-install-recommends btrfs-progs bzip2 curl e2fsprogs g++ iproute2 jq libicu72 procps strace xz-utils zip zlib1g-dev
      shell: bash
    - uses: actions/setup-dotnet@v5
      with:
        global-json-file: global.json
    - uses: actions/setup-node@v5
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v2
    - run: |
        git config --global --add safe.directory "$PWD"
        tests/get-tools.sh
        tests/get-clients.sh
        tests/get-suites.sh "$RUNNER_TEMP/suites"
        echo "TSDB_CONFORMANCE_DIR=$RUNNER_TEMP/suites" >> "$GITHUB_ENV"
      shell: bash
