# DuckDB, in a Python process. It is no server, and takes part only in the irregular workloads and the table shapes.

duckdb_find() { duckdb_python=$(find_peer pyarrow-python python3) && "$duckdb_python" -c 'import duckdb, pyarrow' 2>/dev/null; }
duckdb_version() { "$duckdb_python" -c 'import duckdb; print(duckdb.__version__)'; }
duckdb_policy() { echo "one bulk load"; }
duckdb_formats() { :; }

ask_sql() {
    local figures line
    figures=$("$duckdb_python" "$here/sql/measure.py" "$@" --rounds "$rounds" --warm-up-seconds "$warm_up_seconds" \
        --answers "$out/answers/$scenario/ours-compacted") || return
    for line in $figures; do record "${line%%=*}" "${line#*=}"; done
}

measure_duckdb() {
    local body_file=$work/data/$scenario-$scale
    data=$work/run/$server
    make_irregular "$scenario" || return
    rm -f "$data" "$data".*
    ask_sql --sql "$here/sql/$scenario.sql" --bodies "$body_file" --database "$data" || return
    rm -f "$data"
}
