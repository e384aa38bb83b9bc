# Scenario "watch": live queries from many connections, and a tenth as many that never read. TsdbServer only.

measure_watch() {
    local server=ours cpu_before
    data=$work/run/$server
    mkdir -p "$work/run"
    start_empty_server || return
    cpu_before=$(cpu_seconds)
    if sent=$(loadgen watch --to "$url" --watchers "$watchers" --stalled $((watchers / 10)) --seconds "$watch_seconds" \
        --warm-up-seconds "$settle_seconds" | tail -1 | tr ' ' '\n'); then
        record server_cpu_seconds "$(minus "$(cpu_seconds)" "$cpu_before")"
        record peak_rss_mib "$(peak_rss_mib)"
        record p50_ms "$(field_of p50_ms)"
        record p99_ms "$(field_of p99_ms)"
        record messages_missing $(($(field_of due) - $(field_of messages)))
    fi
    kill_server
    rm -rf "$data" "$data".*
}
