#!/usr/bin/env bash
# Runs the previous release's manual examples and public API tests, as that release compiled them, against this checkout's Release build.
#   tests/previous-release.sh [DIRECTORY [PROJECT... | --build]]
# DIRECTORY is a built checkout of that release. If it does not exist, it is built from the git history. A PROJECT is a name such as Embedded.
# Only the tests in previous-release-exceptions.tsv may fail, and they must.
set -euo pipefail
previous_release=756a0259 # 0.5.0

# A project, and prefixes of the names of its tests.
suites=(
    'Embedded .'
    'Rules .RuleRunnerTests'
    'Server .Application.MapTsdbTests .Application.TsdbMetricsTests .Dashboards.DashboardEndpointsTests .Endpoints.'
    'Tool .Verbs.'
    'EndToEnd .Clients.Api.ContractTests .Clients.Api.RecordContractTests .Clients.Api.RecordMappingTests .Clients.Api.RecordOperationTests
        .Clients.Api.SqlContractTests .Clients.Api.SqlFailureTests .Clients.Api.ClientTests .Clients.Manual .Examples. .SampleDataTests
        .PackageTests.InstallLines .TwoLineTests .ClusterManualTests'
)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
old=${1:-$work/old}
[[ $old == /* ]] || old=$PWD/$old
projects=("${@:2}")
[ $# -gt 1 ] && [ "$2" != --build ] || projects=("${suites[@]%% *}")
cd "$(dirname "$0")/.."
export TSDB_CONFORMANCE_DIR=${TSDB_CONFORMANCE_DIR:-$PWD/../shared/conformance}

if [ ! -e "$old" ] || [ -e "$old/unfinished" ]; then
    mkdir -p "$old"
    touch "$old/unfinished"
    git archive "$previous_release" | tar -x -C "$old"
    for project in "${projects[@]}"; do
        dotnet build "$old/tests/Tsdb.$project.Tests" --configuration Release --verbosity quiet -p:WebPage=plain -p:RunAnalyzers=false -p:NuGetAudit=false
    done
    rm "$old/unfinished"
fi
[ "${2:-}" != --build ] || exit 0

# Tests find programs and pages relative to the solution, so this tree has today's programs, and the old manual, samples and test data.
tree=$work/tree
mkdir "$tree"
tar -c --exclude node_modules src tools ./*.props ./*.sln global.json BannedSymbols.txt LICENSE | tar -x -C "$tree"
git archive "$previous_release" '*.md' docs data-samples tests tools/EmbeddedSample/Program.cs | tar -x -C "$tree"

status=0
fail() {
    echo "  Failed $*"
    status=1
}

# Writes the outcome and the full name of each test to $work/results. Today's build of the project supplies the libraries and their dependencies.
run_suite() {
    local name=$1 bin=tests/$1/bin/Release/net10.0 filter='' prefix long=''
    for prefix in "${@:2}"; do filter+="|FullyQualifiedName~$name$prefix"; done
    [ "$name" != Tsdb.EndToEnd.Tests ] || long=${TSDB_LONG:-} # elsewhere it only adds rounds
    tar -c "$bin" | tar -x -C "$tree"
    cp "$old/$bin"/{"$name",Tsdb.Testing}.{dll,pdb} "$tree/$bin"
    TSDB_LONG=$long dotnet test "$tree/$bin/$name.dll" --filter "${filter#|}" --results-directory "$work" --logger 'console;verbosity=normal' \
        --blame-hang-timeout 20min --blame-hang-dump-type none -- NUnit.DisplayName=FullName NUnit.ExplicitMode=None > "$work/log" 2>&1 || true
    sed -nE 's/ \[[^][]*\]$//; s/^  (Passed|Failed|Skipped) (Tsdb\.)/\1 \2/p' "$work/log" > "$work/results"
    grep -qE '^Test Run (Successful|Failed)' "$work/log" || fail "$name: the run did not finish. $(tail -20 "$work/log")"
    grep -q '^Passed' "$work/results" || fail "$name: no test passed."
    for prefix in "${@:2}"; do grep -qF " $name$prefix" "$work/results" || fail "$name$prefix matches no test."; done
}

# Compares the failures of a project with its exceptions. An exception without arguments covers all cases of a test.
judge() {
    local test reason
    sed -n 's/^Failed //p' "$work/results" > "$work/failed"
    : > "$work/excepted"
    while IFS=$'\t' read -r test reason; do
        [ -n "$reason" ] || fail "$test: its exception does not name the wrong result."
        TEST=$test awk 'index($0 "(", ENVIRON["TEST"] "(") == 1 { print; found = 1 } END { exit !found }' "$work/failed" >> "$work/excepted" \
            || fail "$test: its exception is stale, because it does not fail."
    done < <(grep "^$1\." "$exceptions")

    while read -r test; do
        grep -F -A 8 "  Failed $test [" "$work/log" | cut -c 1-500 || echo "  Failed $test"
        status=1
    done < <(grep -vxFf "$work/excepted" "$work/failed")
    sed -n 's/^Skipped/  &/p' "$work/results"
    echo "$1 of $previous_release: $(grep -c ^Passed "$work/results") passed, $(grep -c . "$work/failed") failed, $(grep -c . "$work/excepted") as listed"
}

exceptions=tests/previous-release-exceptions.tsv
known=$(IFS='|'; echo "${suites[*]%% *}")
! grep -vE "^(#|$|Tsdb\.($known)\.Tests\.)" "$exceptions" || fail "$exceptions: the lines above name no tested project."
for project in "${projects[@]}"; do
    [[ $project =~ ^($known)$ ]] || fail "$project is not one of $known."
    for suite in "${suites[@]}"; do
        read -ra words <<< "${suite//$'\n'/ }"
        if [ "${words[0]}" = "$project" ]; then
            run_suite "Tsdb.$project.Tests" "${words[@]:1}"
            judge "Tsdb.$project.Tests"
        fi
    done
done
exit "$status"
