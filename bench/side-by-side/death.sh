# Scenario "death": 8 clients repeat excessively expensive queries for 30 s (--death-seconds) during a write load. Records the ingestion rate, query memory
# and each response. TsdbServer only, because it reads the server's metrics.

death_budget_mib=512

metric() { curl -s "$url/metrics" | awk -v name="$1" '$1 ~ "^" name "([{]|$)" { n += $2 } END { printf "%.0f", n }'; }

# Prints the samples written per second, measured over $1 seconds.
written_rate() {
    local before start
    before=$(metric ingest_samples_written_total)
    start=$(now)
    sleep "$1"
    awk -v n="$(($(metric ingest_samples_written_total) - before))" -v s="$(minus "$(now)" "$start")" 'BEGIN { printf "%.0f", n / s }'
}

measure_death() {
    local before during after held clients=()
    local warm_up=$((death_seconds / 2)) window=$((death_seconds * 4 / 5)) pause=$((death_seconds / 6))
    local total=$((warm_up + 2 * window + death_seconds + pause + 4))
    data=$work/run/$server
    mkdir -p "$work/run"
    rm -rf "$data" "$data".* "$out/death-answers.txt"
    query_limits=(--query-max-total-bytes "${death_budget_mib}MiB" --query-max-bytes $((death_budget_mib / 2))MiB)
    start_server || return
    # Advance the timestamps: resent samples would be out of order, and the rate would depend on the position in the data.
    loadgen send --file "$body_file" --to "$(ours_write_url "$1")" --connections 2 --seconds "$total" --advance-seconds $((points * 10)) >/dev/null &
    clients+=($!)
    # All clients run in one process, started early: process startup uses more CPU than rejecting a query.
    loadgen repeat --queries "$here/death.txt" --to "$url" --end "$data_end" --delay $((warm_up + window)) --seconds "$death_seconds" --answers "$out/death-answers.txt" --watch query_memory_bytes >"$data.held" &
    clients+=($!)
    sleep "$warm_up" # until the series are created
    before=$(written_rate "$window")
    during=$(written_rate $((death_seconds * 9 / 10)))
    sleep "$pause"
    after=$(written_rate "$window") # same duration as before, because writes are slower during a memtable flush
    record peak_rss_mib "$(peak_rss_mib)"
    wait "${clients[@]}"
    held=$(sed -n 's/^most=//p' "$data.held")
    record ingest_before "$before"
    record ingest_during_percent $((during * 100 / before))
    record ingest_after_percent $((after * 100 / before))
    record query_memory_peak_mib $((held >> 20))
    log "death run $run: responses are in $out/death-answers.txt"
    query_limits=("${widest_limits[@]}")
    kill_server
    rm -rf "$data" "$data".*
}
