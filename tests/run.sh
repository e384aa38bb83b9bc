#!/usr/bin/env bash
# Builds everything and runs every test; needs the .NET SDK and nothing else. Ends with one line that counts them all.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
export DOTNET_TieredPGO=0 # tests are over before profiles of their code pay off; without them they take a sixth less processor time
export DOTNET_EnableWriteXorExecute=0 # hundreds of short processes spend most of their time compiling, which is quicker so

log=$(mktemp) scalar_log=$(mktemp)
trap 'rm -f "$log" "$scalar_log"' EXIT
status=0

run() {
    echo "== $*"
    "$@" 2>&1 | tee -a "$log"
    [ "${PIPESTATUS[0]}" -eq 0 ] || status=1
}

# Programs of other projects are tested with where they are found. Nobody's own machine gets them unasked.
[ -z "${CI:-}" ] || tests/get-clients.sh || echo "Some programs of other projects are missing: tests that need one are skipped."

page=src/Tsdb.Server/Ui
if [ -n "${CI:-}" ]; then
    tests/get-tools.sh || echo "Chromium or ShellCheck is missing: what needs it is skipped." &
    run npm ci --prefix "$page" --include=dev --no-audit --no-fund
fi
if [ -x "$page/node_modules/.bin/tsc" ]; then
    export WebPage=required # a page that does not build must not pass as the plain one
    run npm run check --prefix "$page"
    run "$page/node_modules/.bin/biome" lint --error-on-warnings src/Tsdb.Server/wwwroot/app.js src/Tsdb.Server/wwwroot/style.css \
        tests/Tsdb.Browser.Tests/watch.js tests/Tsdb.EndToEnd.Tests/Clients/Node/program.mjs
    run env NO_COLOR=1 npm test --prefix "$page"
else
    echo "The web page's types, style and units are not checked: that needs 'npm ci' in $page."
fi

# The solution names the tests of whole servers first: they take longest, and mostly wait, so the others run beside them.
run dotnet build TsdbServer.sln --configuration Release
wait # for Chromium and ShellCheck

# Excluded: the scripts share variables with the files they source, and those have no shebang.
if command -v shellcheck > /dev/null; then
    run shellcheck --severity warning --exclude SC2034,SC2148,SC2154 .ci/run bench/side-by-side/{,servers/}*.sh tests/{,install/}*.sh \
        tools/packaging/*.sh tools/packaging/debian/p*
else
    echo "The shell scripts are not linted: that needs shellcheck."
fi

# Every vectorised path has a scalar one with the same results. The filter leaves out the tests of code that has no such paths.
# These tests use the time in which the others wait.
scalar='(FullyQualifiedName~Tsdb.Query&FullyQualifiedName!~Tests.Syntax&FullyQualifiedName!~Tests.Analysis)|FullyQualifiedName~Tsdb.Encoding'
for area in SeriesKeys LineProtocol RemoteWrite Chunks Head Selecting; do scalar+="|FullyQualifiedName~Tests.$area"; done
dotnet test tests/Scalar.slnf --configuration Release --no-build -m:1 --filter "$scalar" -e DOTNET_EnableHWIntrinsic=0 > "$scalar_log" 2>&1 &
scalar_run=$!
run dotnet test TsdbServer.sln --configuration Release --no-build -m:3
wait "$scalar_run" || status=1
echo "== without vector instructions"
tee -a "$log" < "$scalar_log"

grep '^  Skipped ' "$log" | sed 's/ \[[^][]*\]$//' | sort -u | cut -c 1-200

# What failed once more, each with the beginning of its message, so that nobody has to look for it.
grep -A 2 '^  Failed ' "$log" | cut -c 1-500
sed -n '/^The test running when the crash occurred/,/^$/{/^Tsdb/s/^/  Hung or crashed: /p}' "$log" # see the hang timeout in tests/Directory.Build.props

awk -v status="$status" '
    match($0, /Failed: +[0-9]+, Passed: +[0-9]+, Skipped: +[0-9]+/) {
        split(substr($0, RSTART, RLENGTH), n, /[^0-9]+/); failed += n[2]; passed += n[3]; skipped += n[4]
    }
    /^ +Tests +[0-9]/ { for (i = 3; i <= NF; i++) if ($i == "passed") passed += $(i - 1); else if ($i == "failed") failed += $(i - 1) } # of the web page
    END {
        if (status != 0 && failed == 0) failed = 1 # the build or a test host failed without counting a test
        printf "%d passed, %d failed", passed, failed
        if (skipped > 0) printf ", %d skipped", skipped
        printf "\n"
    }' "$log"
exit "$status"
