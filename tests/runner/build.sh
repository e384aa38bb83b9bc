# Restores and builds what the runs and the analyzers need.

# Every form builds with the same settings, so that none recompiles the output of another. Only the set of analyzed projects differs.
build_options=(-p:Assertions=true -p:Analyze=true)
page=src/Tsdb.AspNetCore/Ui

# Runs a command, and keeps its output in the log. The output is printed only if the command fails.
run() {
    local output failed=0
    output=$("$@" 2>&1) || failed=1
    printf '== %s\n%s\n' "$*" "$output" >> "$logs/build.log"
    ((!failed)) || { printf '== %s\n%s\n' "$*" "$output"; status=1; }
}

# Runs a function while the build proceeds. If it fails, finish_background prints its output.
jobs=()
in_background() {
    { "$1"; exit "$status"; } > "$logs/$1.out" 2>&1 &
    jobs+=("$!")
}

finish_background() {
    local job
    [ ${#jobs[@]} -gt 0 ] || return 0
    for job in "${jobs[@]}"; do wait "$job" || { status=1; cat "$logs"/*.out; }; done
}

# Tests and linters use third-party programs if they are present. They are downloaded only in CI.
start_installing() {
    [ "$(uname)" = Linux ] || return 0
    is_installing=1
    in_background get_programs
    run npm ci --prefix "$page" --include=dev --no-audit --no-fund
}

get_programs() {
    local tools
    { tests/get-tools.sh || echo "Chromium or ShellCheck is missing; checks that need it are skipped."; } &
    tools=$!
    tests/get-clients.sh || echo "Some third-party programs are missing; tests that need them are skipped."
    wait "$tools"
    touch "$logs/installed"
}

# With its tools present, a web UI that does not build is an error, and is not replaced by the plain page.
find_page_tools() { [ ! -x "$page/node_modules/.bin/tsc" ] || export WebPage=required; }

# Prints the solution, or a filter of it with the projects of the runs and those to analyze.
solution() {
    [ "$analyzed" != all ] || { echo TsdbServer.sln; return; }
    local name paths
    paths=$(for name in $(cut -f 1 <<< "$runs") $analyzed; do grep -o "[^\"]*\\\\$name\\.csproj" TsdbServer.sln; done | tr '\\' / | sort -u)
    printf '{"solution": {"path": "../../TsdbServer.sln", "projects": [%s]}}\n' "$(sed 's/.*/"&"/' <<< "$paths" | paste -sd , -)" > "$logs/selected.slnf"
    echo artifacts/tests/selected.slnf
}

restore() {
    # Only a restore without the AOT analyzers checks the lock files, which lack them. Its output is kept apart, or every project would be recompiled.
    [ "$analyzed" != all ] || run dotnet restore TsdbServer.sln --verbosity quiet -p:RestoreOutputPath=obj/locked
    run dotnet restore "$(solution)" --verbosity quiet "${build_options[@]}"
}

build() {
    local only=()
    [ "$analyzed" = all ] || only=(-p:AnalyzeOnly="$(printf '[%s]' $analyzed)")

    # The compiler allocates heavily, and its default background collector competes with the build for CPUs.
    DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x10000000 \
        run dotnet build "$(solution)" --configuration Release --no-restore --verbosity quiet "${build_options[@]}" ${only[@]+"${only[@]}"}
}
