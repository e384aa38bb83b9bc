# Scenarios "vehicles", "orders", "plant" and "vibration": one table each, with the same SQL on TsdbServer and DuckDB.

make_shape() {
    local lines_per_request=5000
    [[ $scenario != plant ]] || lines_per_request=200
    make_irregular "$scenario" --lines-per-request "$lines_per_request"
}

ask_shape() {
    local figures line
    figures=$("$duckdb_python" -B "$here/sql/shapes.py" "$@" --sql "$here/sql/shapes/$scenario.sql" --answers "$out/answers/$scenario" \
        --rounds "$rounds" --warm-up-seconds "$warm_up_seconds") || return
    for line in $figures; do record "${line%%=*}" "${line#*=}"; done
}

measure_shape() {
    local cpu_before cpu status connections=2 query_limits=() body_file=$work/data/$scenario-$scale
    data=$work/run/$server
    duckdb_find || { log "$scenario needs Python with pyarrow and DuckDB"; return 1; }
    make_shape || return
    rm -rf "$data" "$data".*
    start_server || return
    settle_cpu
    cpu_before=$(cpu_seconds)
    send line-protocol "$body_file" || { log "$scenario $server: the load failed, statuses $(field_of statuses)"; kill_server; return 1; }
    settle_cpu
    cpu=$(minus "$(cpu_seconds)" "$cpu_before")
    ask_shape --state loaded --url "$url" || { kill_server; return 1; }
    cpu_before=$(cpu_seconds)
    ours_settle
    record server_cpu_seconds "$(calculate "$cpu + $(cpu_seconds) - $cpu_before")"
    record disk_bytes "$(ours_block_bytes | cut -f1)"
    ask_shape --state compacted --url "$url"
    status=$?
    record peak_rss_mib "$(peak_rss_mib)"
    kill_server
    rm -rf "$data"
    return "$status"
}

measure_shape_in_duckdb() {
    local body_file=$work/data/$scenario-$scale
    data=$work/run/$server
    make_shape || return
    rm -rf "$data" "$data".*
    ask_shape --state compacted --bodies "$body_file" --database "$data" || return
    rm -f "$data" "$data".*
}
