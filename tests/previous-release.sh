#!/usr/bin/env bash
# Builds the server of the previous release from the git history, unless that has been done, and prints its directory.
# The tests of rolling upgrades take that directory from TSDB_OLD_SERVER_DIR.
set -euo pipefail
previous_release=dc4544f8 # 0.7.0

cd "$(dirname "$0")/.."
old=$HOME/.cache/tsdb-release-$previous_release # outside the checkout, whose build settings it must not inherit
if [ ! -e "$old/built" ]; then
    mkdir -p "$old"
    git archive "$previous_release" | tar -x -C "$old"
    dotnet build "$old/src/Tsdb.Server" --configuration Release --verbosity quiet -p:WebPage=plain -p:NuGetAudit=false >&2
    touch "$old/built"
fi
echo "$old/src/Tsdb.Server/bin/Release/net11.0"
