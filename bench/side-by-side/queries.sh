# Scenarios "queries", "influxql", "windows" and "histograms": runs the same queries over the same data on every server and compares the results.
# The first two are measured again after compaction.

ask_options=() # set per scenario

# Runs every query. Metrics get the prefix $1; responses are saved in a directory per server.
ask_queries() {
    local line
    while IFS= read -r line; do
        record "$1_${line%%=*}_ms" "${line#*=}"
    done < <(loadgen ask --queries "$here/$scenario.txt" --to "$url" --end "$data_end" --rounds "$rounds" --warm-up-seconds "$warm_up_seconds" \
        "${ask_options[@]}" --answers "$out/answers/$scenario/$server-$1")
}

# Counts each server's results that equal Prometheus' or InfluxDB's (TsdbServer's if neither ran), and saves the differences to a file.
compare_answers() {
    local server state with answers=$out/answers/$scenario
    for state in loaded compacted rolled_up one_day ten_days; do
        with=$answers/prometheus-$state
        [[ -d $with ]] || with=$answers/influxdb-$state
        [[ -d $with ]] || with=$answers/ours-${state/rolled_up/compacted}
        for server in $found; do
            [[ -d $answers/$server-$state ]] || continue
            loadgen compare --answers "$answers/$server-$state" --with "$with" >"$answers/$server-$state.txt"
            record "${state}_equal_answers" "$(sed -n 's/^equal=//p' "$answers/$server-$state.txt")"
        done
    done
}

measure_queries() {
    data=$work/run/$server
    mkdir -p "$work/run"
    rm -rf "$data" "$data".*
    start_server || return
    send "$1" "$body_file"
    log "$scenario $server run $run: loaded, $("${server}_count") samples"
    ask_queries loaded
    if [[ $scenario =~ ^(queries|influxql)$ ]]; then
        "${server}_settle"
        ask_queries compacted
    fi
    if [[ $scenario == histograms ]]; then
        record block_bytes_per_sample "$("${server}_block_bytes" | awk -v samples="$(field_of samples)" '{ printf "%.2f", $1 / samples }')"
    fi
    kill_server
    rm -rf "$data"
}

# Measures a count over all series; median of 3 runs.
measure_count() {
    local i start times=
    for i in 1 2 3; do
        start=$(now)
        promql_value 'count({__name__=~"cpu_.*"})' >/dev/null
        times+="$(minus "$(now)" "$start")"$'\n'
    done
    record count_seconds "$(sort -g <<<"$times" | sed -n 3p)"
}
