# The scenarios whose figures a test prints, for releases.sh. Each release runs its own tests, since some of them contain the library.

# Prints the test project of scenario $1, and a pattern for the tests of its short form.
tests_of() {
    case $1 in
        tier) echo EndToEnd 'TierFigureTests.*short-lived' ;;
        client) echo EndToEnd 'RecordScaleTests.WriteRecord' ;;
        fair-share) echo Server 'FairShareTests.*requests.,True' ;;
        web-ui) echo Browser '[.]SpeedTests' ;;
        *) return 1 ;;
    esac
}

# Builds the tests of $scenarios in the checkout $1, without assertions.
build_tests() {
    local scenario project
    for project in $(for scenario in $scenarios; do tests_of "$scenario"; done | cut -d ' ' -f 1 | sort -u); do
        dotnet build "$1/tests/Tsdb.$project.Tests" -c Release -p:RunAnalyzers=false >"$work/publish.log" || { log "see $work/publish.log"; exit 1; }
    done
}

# Turns the output of the tests into lines of a figure and its value.
parse_figures() {
    tr -d , | sed -nE '
        s/.*of which ([0-9.]+) stays local/local_share \1/p
        s/.*cpu_f3\{.*: cold ([0-9]+) ms.* warm ([0-9.]+) ms.*/series_cold_ms \1\nseries_warm_ms \2/p
        s/.*cpu_f3: cold ([0-9]+) ms.* warm ([0-9.]+) ms.*/metric_cold_ms \1\nmetric_warm_ms \2/p
        s/.*per client CPU second: Tsdb.Client ([0-9]+).*/records_per_cpu_second \1/p
        s/.*beside requests .*: ([0-9.]+) times/slowdown \1/p
        s/.*page size bytes: median ([0-9]+).*/page_bytes \1/p
        s/.*first render ms: median ([0-9]+).*/first_chart_ms \1/p
        s/.*Run click to render ms: median ([0-9]+).*/large_chart_ms \1/p
        s/.*zoom with new data ms: median ([0-9]+).*/zoom_ms \1/p'
}

# Runs the tests of $scenario in the checkout $1.
measure_printed() {
    local server=ours project pattern figure value
    read -r project pattern < <(tests_of "$scenario")
    project=Tsdb.$project.Tests
    TSDB_LONG=1 TSDB_SERVER_DIR=$server_dir TSDB_PEERS_DIR=$TSDB_PEERS_DIR TSDB_PAGE_ROUNDS=$rounds \
        dotnet test "$1/tests/$project/bin/Release"/net*/"$project.dll" --logger 'console;verbosity=detailed' \
        -- "NUnit.Where=test =~ '$pattern'" NUnit.ExplicitMode=None | tee "$out/printed.log"
    parse_figures <"$out/printed.log" | sort -u | while read -r figure value; do record "$figure" "$value"; done
}
