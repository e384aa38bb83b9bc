#!/usr/bin/env bash
# Compares the library with other embedded databases. The arguments are those of the program; see bench/README.md.
set -euo pipefail
cd "$(dirname "$0")/../.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

dotnet build bench/Tsdb.Library -c Release -o "$work/program" -v quiet
dotnet pack src/Tsdb.Embedded -c Release -o "$work/packages" -v quiet

# An application gets the precompiled assemblies of the packages. A project reference has only their IL.
for package in "$work"/packages/*.nupkg; do
    unzip -qjo "$package" 'runtimes/*.dll' -d "$work/program"
done

dotnet "$work/program/Tsdb.Library.dll" "$@"
