# The test projects, and runs of them. A run is a line with tabs between a project, a mode (vector, scalar, or the name of a part), and NUnit's selection or "all".

# Slow projects come first, so that short ones keep all CPUs busy at the end.
slow_projects=$(printf 'Tsdb.%s.Tests\n' EndToEnd Cluster Browser Storage Server Tool Differential Metamorphic)
all_projects=$(echo "$slow_projects"; basename -a tests/Tsdb.*.Tests | grep -vxF -e "$slow_projects")
process_projects=$(grep -E '\.(EndToEnd|Cluster|Browser|Server|Tool|Differential|Metamorphic|Monitoring|LoadGenerator)\.' <<< "$all_projects")
unit_projects=$(grep -vxF -e "$process_projects" <<< "$all_projects")

is_listed() { grep -qxF -- "$1" <<< "$2"; }

# run_of PROJECT [PATTERN [MODE]]
run_of() {
    local selection=all
    [ -z "${2:-}" ] || selection="test =~ '$(sed "s/[\\']/\\\\&/g" <<< "$2")'" # NUnit's strings have escapes of their own
    printf '%s\t%s\t%s\n' "$1" "${3:-vector}" "$selection"
}

runs_of() {
    local project
    for project; do run_of "$project"; done
}

# A first run answers in minutes. The metamorphic test stands in for the tests of storage, servers and clusters, and recorded cases for those of SQL.
first_projects=$(printf 'Tsdb.%s.Tests\n' Metamorphic InfluxQL Conformance Query Ingest Rules Model Codecs Comparison)
sql_cases=RecordedCaseTests

usual_runs() {
    runs_of $first_projects
    run_of Tsdb.Sql.Tests "$sql_cases" cases
}

other_runs() {
    local project
    for project in $(grep -vxF -e "$first_projects" <<< "$all_projects"); do
        if [ "$project" = Tsdb.Sql.Tests ]; then printf "%s\tothers\ttest !~ '%s'\n" "$project" "$sql_cases"; else run_of "$project"; fi
    done
    scalar_runs
}

# Every SIMD path has a scalar fallback with the same results. In Storage and Ingest, these are chunk merging and prefetching.
scalar_runs() {
    run_of Tsdb.Query.Tests '^Tsdb[.]Query[.]Tests[.](?!Syntax|Analysis)' scalar
    run_of Tsdb.Codecs.Tests '' scalar
    run_of Tsdb.Storage.Tests 'Tests[.]Chunks|ShardMemtableTests|OpaqueLeavesTests|SeriesTableTests|SeriesCursorTests' scalar
    run_of Tsdb.Ingest.Tests 'Tests[.]SeriesKeys' scalar
}

# Prints a run of each project whose sources have the last name of any alternative of a pattern, such as Method of Class.Method.
runs_matching() {
    local project names
    names=$(tr '|' '\n' <<< "$1" | sed -E 's/[^A-Za-z0-9_]+$//; s/.*[^A-Za-z0-9_]//')
    for project in $(grep -rlF --include '*.cs' --exclude-dir obj -e "$names" tests/Tsdb.*.Tests | cut -d / -f 2 | sort -u); do
        run_of "$project" "$1"
    done
}
