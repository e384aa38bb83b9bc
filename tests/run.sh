#!/usr/bin/env bash
# Builds with assertions, runs tests and prints a line for each project. Requires only the .NET SDK. Logs and reports stay in artifacts/tests.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
export DOTNET_TieredPGO=0 # tests are too short to benefit from PGO; disabling it saves about 17% of CPU time
export DOTNET_EnableWriteXorExecute=0 # speeds up JIT compilation, which dominates the hundreds of short-lived processes
export DOTNET_TC_CallCountThreshold=0x800 # by default, methods are optimized after 30 calls, which for most of them costs more than it saves

usage="Usage: tests/run.sh        the quick unit tests, and one random history in each kind of deployment
  all                      also the linters, the analyzers, and the short form of all other tests
  rest                     only what \"all\" adds
  PROJECT [PATTERN]        one project, such as Sql; only the tests whose full names match a regular expression
  changed [REV]            what the changes since a revision affect; by default those that are not committed
  failed                   the tests that failed in the last run
  stress PATTERN           the matching tests, repeatedly, beside busy processes
  lint | unit | process    a part of \"all\": the linters and analyzers, the unit tests, or the tests that use sockets and processes
  long [PART...]           every test in its long form, on the native executable; takes hours, and resumes"

logs=$PWD/artifacts/tests
status=0
for file in projects changes build lint execute report; do
    # shellcheck source=/dev/null
    source "tests/runner/$file.sh"
done

fail() { echo "$*" >&2; exit 2; }

# Each form sets these. A run is a line of a test project, a mode and a selection (projects.sh).
runs=''
analyzed=none # all, none, or the names of projects
linters=()
form=${1:-usual}
all_linters=(check_scripts check_workflows check_chart check_page)
case $form in
    usual) runs=$(usual_runs) analyzed=${TSDB_ANALYZE:-none} ;;
    rest) runs=$(other_runs) analyzed=all linters=("${all_linters[@]}") ;;
    all) runs=$(runs_of $all_projects; scalar_runs) analyzed=all linters=("${all_linters[@]}") ;;
    lint) analyzed=all linters=("${all_linters[@]}") ;;
    unit) runs=$(runs_of $unit_projects; scalar_runs) ;;
    process) runs=$(runs_of $process_projects) ;;
    changed) select_changed "${2:-HEAD}" ;;
    failed) runs=$(cat "$logs/failures" 2> /dev/null); [ -n "$runs" ] || fail "No test failed in the last run." ;;
    stress) [ $# = 2 ] || fail "$usage"; runs=$(runs_matching "$2"); [ -n "$runs" ] || fail "No test has the name $2." ;;
    long) exec tests/long.sh "${@:2}" ;;
    *) [ -d "tests/Tsdb.$form.Tests" ] || fail "$usage"; runs=$(run_of "Tsdb.$form.Tests" "${2:-}") ;;
esac

# The rest continues the logs and the totals of the usual run before it.
[ "$form $(cat "$logs/form" 2> /dev/null)" = "rest usual" ] || rm -rf "$logs"
mkdir -p "$logs"
echo "$form" > "$logs/form"
trap 'echo "$runs" > "$logs/failures"; exit 130' INT # an interrupted run has no result, so "failed" repeats it
[ -z "${CI:-}" ] || [ -e "$logs/installed" ] || start_installing
find_page_tools
start_linters
earlier_status=$status status=0 # a failed installation does not keep the tests from running
phase restore restore
phase build build
is_built=$((status == 0)) status=$((status || earlier_status))
phase "waiting for linters" finish_background
if ((!is_built)); then
    echo "$runs" > "$logs/failures" # none has a result, so that "failed" must repeat them all
elif [ "$form" = stress ]; then
    phase tests stress
elif [ -n "$runs" ]; then
    phase tests execute_runs
fi

report
[ "$form" != usual ] || echo "tests/run.sh all adds the linters, the analyzers, and the tests of storage, SQL, servers, clusters, the tool and the web UI."
exit "$status"
