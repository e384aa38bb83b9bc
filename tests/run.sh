#!/usr/bin/env bash
# Builds everything and runs every test; needs the .NET SDK and nothing else. Ends with one line that counts them all.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
export DOTNET_TieredPGO=0 # tests are over before profiles of their code pay off; without them they take a sixth less processor time
export DOTNET_EnableWriteXorExecute=0 # hundreds of short processes spend most of their time compiling, which is quicker so

logs=$(mktemp -d)
log=$logs/all
trap 'rm -rf "$logs"' EXIT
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

run dotnet build TsdbServer.sln --configuration Release
wait # for Chromium and ShellCheck

# Excluded: the scripts share variables with the files they source, and those have no shebang.
if command -v shellcheck > /dev/null; then
    run shellcheck --severity warning --exclude SC2034,SC2148,SC2154 .ci/run bench/side-by-side/{,servers/}*.sh tests/{,install/}*.sh \
        tools/packaging/*.sh tools/packaging/debian/p*
else
    echo "The shell scripts are not linted: that needs shellcheck."
fi

# Tests one project, and prints its output in one piece. With a filter, those tests run without vector instructions.
test_project() {
    local name=$1 filter=${2:-} output failed=0
    local title=$name${filter:+" without vector instructions"} options=()
    [ -z "$filter" ] || options=(--filter "$filter" -e DOTNET_EnableHWIntrinsic=0)
    output=$(dotnet test "tests/$name" --configuration Release --no-build ${options[@]+"${options[@]}"} 2>&1) || failed=1
    printf '== %s\n%s\n' "$title" "$output" | tee "$logs/$title.log"
    return "$failed"
}

# One project a line. Those that take longest, or wait much, come first, so that the short ones fill the processors to the end.
test_runs() {
    local slow=(EndToEnd Cluster Browser Storage Server Tool) project
    printf 'Tsdb.%s.Tests\n' "${slow[@]}"
    for project in tests/Tsdb.*.Tests/*.csproj; do
        project=$(basename "$project" .Tests.csproj)
        [[ " ${slow[*]} " == *" ${project#Tsdb.} "* ]] || echo "$project.Tests"
    done

    # Every vectorised path has a scalar one with the same results. In Storage and Ingest, those are the merging of chunks and prefetches.
    echo 'Tsdb.Query.Tests FullyQualifiedName!~Tests.Syntax&FullyQualifiedName!~Tests.Analysis'
    echo 'Tsdb.Encoding.Tests FullyQualifiedName~Tsdb.Encoding'
    echo 'Tsdb.Storage.Tests Tests.Chunks|ShardMemtableTests|HistogramLeavesTests|SeriesTableTests|SeriesCursorTests'
    echo 'Tsdb.Ingest.Tests Tests.SeriesKeys'
}

export -f test_project
export logs
test_runs | xargs -L 1 -P 4 bash -c 'test_project "$@"' bash || status=1
cat "$logs"/*.log >> "$log"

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
