#!/usr/bin/env bash
# Builds with assertions, runs tests and prints a one-line summary. Requires only the .NET SDK.
#   tests/run.sh          the linters and all tests in their short form, which includes quick
#   tests/run.sh quick    the unit tests of the libraries (quick.slnf)
#   tests/run.sh long     every test in its long form, on the native executable; takes hours, and resumes (long.sh)
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
export DOTNET_TieredPGO=0 # tests are too short to benefit from PGO; disabling it saves about 17% of CPU time
export DOTNET_EnableWriteXorExecute=0 # speeds up JIT compilation, which dominates the hundreds of short-lived processes
export DOTNET_TC_CallCountThreshold=0x800 # by default, methods are optimized after 30 calls, which for most of them costs more than it saves

form=${1:-default} solution=TsdbServer.sln analyze=true
case $form in
    default) ;;
    quick) solution=tests/quick.slnf analyze=false ;;
    long) exec tests/long.sh "${@:2}" ;;
    *) echo "Usage: $0 [quick | long [PART...]]" >&2; exit 2 ;;
esac

logs=$(mktemp -d)
log=$logs/all
trap 'rm -rf "$logs"' EXIT
status=0

run() {
    echo "== $*"
    "$@" 2>&1 | tee -a "$log"
    [ "${PIPESTATUS[0]}" -eq 0 ] || status=1
}

# Runs a function while the build proceeds. Its output is printed by finish_background.
jobs=()
in_background() {
    { "$1"; exit "$status"; } > "$logs/$1.out" 2>&1 &
    jobs+=("$!")
}

finish_background() {
    local job
    [ ${#jobs[@]} -gt 0 ] || return 0
    for job in "${jobs[@]}"; do wait "$job" || status=1; done
    cat "$logs"/*.out
}

# Tests use third-party programs if they are present. They are downloaded only in CI.
get_clients() {
    [ -z "${CI:-}" ] || tests/get-clients.sh || echo "Some third-party programs are missing; tests that need them are skipped."
    check_workflows
    check_chart
}

check_chart() {
    local PATH=$PATH:$HOME/.cache/tsdb-peers/usr/bin values
    command -v helm > /dev/null || { echo "Skipping the Helm chart lint: helm is not installed."; return; }
    for values in cluster.groups=0 cluster.groups=2,cluster.spread=zone,tls.secretName=a,tier.url=s3://a,tier.secretName=a,serviceMonitor.enabled=true; do
        run helm lint --strict --quiet tools/packaging/helm --set "image.repository=tsdb,$values"
    done
}

check_workflows() {
    local PATH=$PATH:$HOME/.cache/tsdb-peers/usr/bin
    if command -v actionlint > /dev/null; then
        run actionlint .github/workflows/*.yml
    else
        echo "Skipping the workflow lint: actionlint is not installed."
    fi
}

check_scripts() {
    [ -z "${CI:-}" ] || tests/get-tools.sh || echo "Chromium or ShellCheck is missing; checks that need it are skipped."
    if ! command -v shellcheck > /dev/null; then
        echo "Skipping the shell script lint: shellcheck is not installed."
        return
    fi

    # Excluded: the scripts share variables with the files they source, and those have no shebang.
    run shellcheck --severity warning --exclude SC2034,SC2148,SC2154 .ci/run bench/side-by-side/{,servers/}*.sh tests/{,install/}*.sh \
        tools/packaging/{,helm/}*.sh tools/packaging/debian/p*
}

page=src/Tsdb.AspNetCore/Ui
check_page() {
    run npm run check --prefix "$page"
    run "$page/node_modules/.bin/biome" lint --error-on-warnings src/Tsdb.AspNetCore/wwwroot/app.js src/Tsdb.AspNetCore/wwwroot/style.css \
        tests/Tsdb.Browser.Tests/watch.js tests/Tsdb.EndToEnd.Tests/Clients/{,Influx3}Node/program.mjs
    run env NO_COLOR=1 npm test --prefix "$page"
}

# The first restore checks the lock files, which lack the AOT analyzers.
{ dotnet restore "$solution" --verbosity quiet && dotnet restore "$solution" --verbosity quiet -p:Analyze="$analyze"; } &
restore=$!
if [ "$form" != quick ]; then
    in_background get_clients
    in_background check_scripts
    [ -z "${CI:-}" ] || run npm ci --prefix "$page" --include=dev --no-audit --no-fund
    if [ -x "$page/node_modules/.bin/tsc" ]; then
        export WebPage=required # fail if the web UI does not build, instead of falling back to the plain page
        in_background check_page
    else
        echo "Skipping the web UI's type check, lint and unit tests: run 'npm ci' in $page."
    fi
fi

wait "$restore" || status=1
# The compiler allocates heavily, and its default background collector competes with the build for CPUs.
run env DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x10000000 dotnet build "$solution" --configuration Release --no-restore \
    -p:Assertions=true -p:Analyze="$analyze"
finish_background

# Tests one project and prints its output without interleaving. With a filter, runs the matching tests with SIMD disabled.
test_project() {
    local name=$1 filter=${2:-} output failed=0
    local title=$name${filter:+" without vector instructions"} options=()
    [ -z "$filter" ] || options=(--filter "$filter" -e DOTNET_EnableHWIntrinsic=0)

    # Naming the assembly saves an MSBuild process. The hang detector is another process, so only tests that use sockets get it.
    [[ $name != Tsdb.@(EndToEnd|Cluster|Browser|Server|Tool|Differential|Monitoring).Tests ]] \
        || options+=(--blame-hang-timeout 8min --blame-hang-dump-type none)
    output=$(dotnet test "tests/$name/bin/Release/net10.0/$name.dll" --results-directory "$logs" ${options[@]+"${options[@]}"} 2>&1) || failed=1
    printf '== %s\n%s\n' "$title" "$output" | tee "$logs/$title.log"
    return "$failed"
}

# One project per line. Slow projects come first, so that short ones keep all CPUs busy at the end.
test_runs() {
    if [ "$form" = quick ]; then
        sed -n 's|.*/\(.*\)\.csproj.*|\1|p' "$solution"
        return
    fi

    local slow=(EndToEnd Cluster Browser Storage Server Tool) project
    printf 'Tsdb.%s.Tests\n' "${slow[@]}"
    for project in tests/Tsdb.*.Tests/*.csproj; do
        project=$(basename "$project" .Tests.csproj)
        [[ " ${slow[*]} " == *" ${project#Tsdb.} "* ]] || echo "$project.Tests"
    done

    # Every SIMD path has a scalar fallback with the same results. In Storage and Ingest, these are chunk merging and prefetching.
    echo 'Tsdb.Query.Tests FullyQualifiedName!~Tests.Syntax&FullyQualifiedName!~Tests.Analysis'
    echo 'Tsdb.Encoding.Tests FullyQualifiedName~Tsdb.Encoding'
    echo 'Tsdb.Storage.Tests Tests.Chunks|ShardMemtableTests|OpaqueLeavesTests|SeriesTableTests|SeriesCursorTests'
    echo 'Tsdb.Ingest.Tests Tests.SeriesKeys'
}

export -f test_project
export logs
test_runs | xargs -L 1 -P 4 bash -c 'test_project "$@"' bash || status=1
cat "$logs"/*.log >> "$log"

grep '^  Skipped ' "$log" | sed 's/ \[[^][]*\]$//' | sort -u | cut -c 1-200
while IFS=$'\t' read -r suite source; do
    [ -d "${TSDB_CONFORMANCE_DIR:-../shared/conformance}/$suite" ] || echo "  Missing suite $suite, from $source"
done < tests/data/third-party.tsv

# Repeat each failure with the start of its message.
grep -A 2 '^  Failed ' "$log" | cut -c 1-500
sed -n '/^The test running when the crash occurred/,/^$/{/^Tsdb/s/^/  Hung or crashed: /p}' "$log"

awk -v status="$status" '
    match($0, /Failed: +[0-9]+, Passed: +[0-9]+, Skipped: +[0-9]+/) {
        split(substr($0, RSTART, RLENGTH), n, /[^0-9]+/); failed += n[2]; passed += n[3]; skipped += n[4]
    }
    /^ +Tests +[0-9]/ { for (i = 3; i <= NF; i++) if ($i == "passed") passed += $(i - 1); else if ($i == "failed") failed += $(i - 1) } # web UI tests
    END {
        if (status != 0 && failed == 0) failed = 1 # the build or a test host failed without counting a test
        printf "%d passed, %d failed", passed, failed
        if (skipped > 0) printf ", %d skipped", skipped
        printf "\n"
    }' "$log"
exit "$status"
