#!/usr/bin/env bash
# Publishes the server of this working tree: publish-native.sh DIRECTORY [OPTION...]. It builds a copy, so that the checkout's own build stays valid.
set -euo pipefail
cd "$(dirname "$0")/.."
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
rm -f "$1/Tsdb.Server" "$1/Tsdb.Server.dll" # callers tell a native build from a portable one by these
git ls-files -z --cached --others --exclude-standard | tar -c --ignore-failed-read --null -T - | tar -x -C "$copy"
dotnet publish "$copy/src/Tsdb.Server" --runtime "$(dotnet msbuild src/Tsdb.Model -getProperty:NETCoreSdkPortableRuntimeIdentifier)" --output "$1" "${@:2}"
