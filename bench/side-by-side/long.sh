# Scenario "long": 1-day windows over a month of samples at 10 s intervals, after compaction. TsdbServer is measured again with rollups.

long_rollups='{__name__="cpu_usage_user"} 1h forever'

measure_long() {
    local rounds=$long_rounds loaded
    data=$work/run/$server
    mkdir -p "$work/run"
    rm -rf "$data" "$data".*
    start_server || return
    send "$1" "$body_file"
    loaded=$(field_of samples)
    log "$scenario $server run $run: $loaded samples, $(field_of samples_per_second) samples/s"
    record samples_per_second "$(field_of samples_per_second)"
    "${server}_settle"
    record disk_bytes "$(disk_bytes)"
    ask_queries compacted
    if [[ $server == ours ]]; then
        kill_server
        extra_settings=(--storage-rollup-rules "$long_rollups")
        start_server || return
        ours_settle
        record disk_bytes_with_rollups "$(disk_bytes)"
        ask_queries rolled_up
        extra_settings=()
    fi
    record peak_rss_mib "$(peak_rss_mib)"
    kill_server
    rm -rf "$data"
}
