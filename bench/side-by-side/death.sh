# The scenario "death": eight clients ask queries that nobody can answer, over and over for half a minute, while another writes. Does ingest keep its rate,
# does memory stay within the budget of queries, and what is each client told? Ours only, as it reads our metrics.

death_seconds=30 death_budget_mib=512

metric() { curl -s "$url/metrics" | awk -v name="$1" '$1 ~ "^" name "([{]|$)" { n += $2 } END { printf "%.0f", n }'; }

# Samples written a second, over so many seconds.
written_rate() {
    local before start
    before=$(metric ingest_samples_written_total)
    start=$(now)
    sleep "$1"
    awk -v n="$(($(metric ingest_samples_written_total) - before))" -v s="$(minus "$(now)" "$start")" 'BEGIN { printf "%.0f", n / s }'
}

measure_death() {
    local before during after held clients=()
    data=$work/run/$server
    mkdir -p "$work/run"
    rm -rf "$data" "$data".* "$out/death-answers.txt"
    query_limits=(--query-max-total-bytes "${death_budget_mib}MiB" --query-max-bytes $((death_budget_mib / 2))MiB)
    start_server || return
    # Ever new samples: the same ones again would be late, and the rate would depend on where in the data the load is.
    loadgen send --file "$body_file" --to "$(ours_write_url "$1")" --connections 2 --seconds $((death_seconds + 72)) --advance-seconds $((points * 10)) >/dev/null &
    clients+=($!)
    # All clients are one process, begun early: starting programs takes more of the processors than refusing a query does.
    loadgen repeat --queries "$here/death.txt" --to "$url" --end "$data_end" --delay 39 --seconds $death_seconds --answers "$out/death-answers.txt" --watch query_memory_bytes >"$data.held" &
    clients+=($!)
    sleep 15 # until every series is known and code is compiled
    before=$(written_rate 24)
    during=$(written_rate $((death_seconds - 3)))
    sleep 5
    after=$(written_rate 24) # as long as before: while a memtable is flushed, writing is slower
    record peak_rss_mib "$(peak_rss_mib)"
    wait "${clients[@]}"
    held=$(sed -n 's/^most=//p' "$data.held")
    record ingest_before "$before"
    record ingest_during_percent $((during * 100 / before))
    record ingest_after_percent $((after * 100 / before))
    record query_memory_peak_mib $((held >> 20))
    say "death run $run: what the clients were told is in $out/death-answers.txt"
    query_limits=("${widest_limits[@]}")
    kill_server
    rm -rf "$data" "$data".*
}
