# The scenarios in $shapes: one table each, with the same SQL on TsdbServer and DuckDB.

make_shape() {
    local lines_per_request=5000
    [[ $scenario != plant ]] || lines_per_request=200
    make_irregular "$scenario" --lines-per-request "$lines_per_request"
}

ask_shape() {
    local figures line
    figures=$("$duckdb_python" -B "$here/sql/shapes.py" "$@" --bodies "$body_file" --sql "$here/sql/shapes/$scenario.sql" \
        --answers "$out/answers/$scenario" --rounds "$rounds" --warm-up-seconds "$warm_up_seconds") || return
    for line in $figures; do record "${line%%=*}" "${line#*=}"; done
}

# Loads the table into a new server, and queries it in state $1.
measure_shape_state() {
    local state=$1 cpu_before
    rm -rf "$data" "$data".*
    start_server || return
    settle_cpu
    cpu_before=$(cpu_seconds)
    send line-protocol "$body_file" || { log "$scenario $server: the load failed, statuses $(field_of statuses)"; return 1; }
    settle_cpu
    if [[ $state == compacted ]]; then
        ours_settle
        record server_cpu_seconds "$(minus "$(cpu_seconds)" "$cpu_before")"
        record disk_bytes "$(ours_block_bytes | cut -f1)"
    fi
    ask_shape --state "$state" --url "$url" --pid "$pid" || return
    record "${state}_peak_rss_mib" "$(peak_rss_mib)"
}

# Each state has its own load, since the number of the writer's rows varies and would change the other figures.
measure_shape() {
    local state status=0 connections=2 query_limits=() body_file=$work/data/$scenario-$scale
    data=$work/run/$server
    duckdb_find || { log "$scenario needs Python with pyarrow and DuckDB"; return 1; }
    make_shape || return
    for state in compacted writing; do
        measure_shape_state "$state" || status=1
        kill_server
    done
    rm -rf "$data"
    return "$status"
}

measure_shape_in_duckdb() {
    local body_file=$work/data/$scenario-$scale
    data=$work/run/$server
    make_shape || return
    rm -rf "$data" "$data".*
    ask_shape --database "$data" || return
    rm -f "$data" "$data".*
}

print_shapes() { print_table | awk -v shapes="$shapes" -f "$here/shapes.awk"; }
