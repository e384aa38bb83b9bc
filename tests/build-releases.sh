#!/usr/bin/env bash
# Builds the server and the libraries of each release in releases.txt from the git history, in DIRECTORY/VERSION, unless that exists.
#   tests/build-releases.sh DIRECTORY
# DIRECTORY must be outside the checkout, whose build settings the releases must not inherit. Tests find it in TSDB_RELEASES_DIR.
set -euo pipefail
mkdir -p "${1:?Usage: $0 DIRECTORY}"
root=$(cd "$1" && pwd)
cd "$(dirname "$0")/.."

while read -r version commit; do
    old=$root/$version
    [ ! -e "$old" ] || [ -e "$old/unfinished" ] || continue
    mkdir -p "$old"
    touch "$old/unfinished"
    git archive "$commit" | tar -x -C "$old"
    for project in Server Client; do
        dotnet build "$old/src/Tsdb.$project" --configuration Release --verbosity quiet -p:WebPage=plain -p:RunAnalyzers=false -p:NuGetAudit=false < /dev/null
    done
    rm "$old/unfinished"
done < <(grep -v '^#' tests/releases.txt)
