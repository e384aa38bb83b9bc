#!/usr/bin/env bash
# Fetches, at pinned commits, the third-party suites that tests read as published: Prometheus' PromQL scripts and its file discovery fixtures.
#   tests/get-suites.sh DIRECTORY    then set TSDB_CONFORMANCE_DIR to it
set -euo pipefail
target=${1:?Usage: $0 DIRECTORY}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git init --quiet "$work"

# fetch SUITE COMMIT DIRECTORY
fetch() {
    git -C "$work" fetch --quiet --depth 1 https://github.com/prometheus/prometheus "$2"
    mkdir -p "$target/$1"
    git -C "$work" archive "$2:$3" | tar -x -C "$target/$1"
}

fetch promql d15adb9ad7e5d9fbde3a9a8f30200593a5a14d86 promql/promqltest/testdata # 3.14.0
fetch scrape/file-sd dcd3d551ced8b8dc14e0217f8cb14e547109cd5f discovery/file/fixtures # 3.5.3
