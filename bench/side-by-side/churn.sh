# Scenario "churn": each round replaces all series. Compares the server's memory with its memory after the first round.

# Appends the server's resident memory in MiB to file $1 every 100 ms until the server exits.
watch_memory() {
    while awk -v now="$EPOCHREALTIME" '/^VmRSS/ { printf "%.1f %.0f\n", now, $2 / 1024 }' "/proc/$pid/status" 2>/dev/null; do sleep 0.1; done >"$1"
}

# Prints the median resident memory (with "max": the maximum) between two times, in seconds since the first byte.
memory_between() {
    awk -v start="$churn_start" -v from="$1" -v to="$2" '$1 >= start + from && $1 < start + to { print $2 }' "$data.memory" | sort -n |
        awk -v which="${3:-median}" '{ v[NR] = $1 } END { print which == "max" ? v[NR] : v[int((NR + 1) / 2)] }'
}

measure_churn() {
    local end watcher
    data=$work/run/$server
    mkdir -p "$work/run"
    rm -rf "$data" "$data".*
    start_server || return
    watch_memory "$data.memory" &
    watcher=$!
    churn_start=$EPOCHREALTIME
    sent=$(loadgen send --file "$body_file" --to "$("${server}_write_url" "$1")" --connections 2 --turn-bodies "$churn_points" --turn-seconds "$churn_seconds")
    sleep "$settle_seconds"
    end=$(minus "$EPOCHREALTIME" "$churn_start")
    record rss_of_one_turn_mib "$(memory_between $((churn_seconds - 1)) "$churn_seconds")"
    record rss_median_mib "$(memory_between "$churn_seconds" "$end")"
    record rss_max_mib "$(memory_between "$churn_seconds" "$end" max)"
    record rss_at_end_mib "$(memory_between "$(minus "$end" 1)" "$end")"
    record server_cpu_seconds "$(cpu_seconds)"
    log "churn $server run $run: statuses $(field_of statuses), memory over time in $out/churn-$server.txt"
    awk -v start="$churn_start" '{ printf "%.1f %d\n", $1 - start, $2 }' "$data.memory" >"$out/churn-$server.txt"
    kill_server
    wait "$watcher"
    rm -rf "$data" "$data".*
}
