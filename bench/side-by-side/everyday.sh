# Scenarios "month" and "trickle": servers with their default settings, and no manual compaction. "trickle-flash" has the settings for flash cards.

# By thread, because threads end. wake_ups_since takes an earlier output of wake_ups.
wake_ups() { grep -H ^voluntary "/proc/$pid"/task/*/status; }
wake_ups_since() { awk 'NR == FNR { old[$1] = $2; next } { n += $2 - old[$1] } END { print n }' <(echo "$1") <(wake_ups); }

# The bytes that all processes have written to the data directory's block device; fails if it has none.
device_bytes() { sync -f "$data" && awk '{ printf "%.0f", $7 * 512 }' "/sys/dev/block/$(findmnt -nro MAJ:MIN -T "$data")/stat" 2>/dev/null; }

# Records phase $1: the panel beside $2 heavy queries and $3 busy processes.
measure_crowd() {
    local busy=() i
    for ((i = 0; i < $3; i++)); do
        timeout $((seconds + 180)) sh -c 'while :; do :; done' &
        busy+=($!)
    done
    if sent=$(loadgen crowd --queries "$here/month.txt" --to "$url" --end "$data_end" --seconds "$seconds" --heavy-clients "$2"); then
        record "$1_panel_p99_ms" "$(field_of panel_p99_ms)"
        record "$1_heavy_ms" "$(field_of heavy_ms)"
    fi
    for i in "${busy[@]}"; do kill "$i"; done
}

measure_month() {
    local cpu_before connections=1 data_end=1767225600 body_file=$work/data/month-$scale query_limits=() vm_settings=(-retentionPeriod=100y)
    data=$work/run/$server
    make_irregular month || return
    rm -rf "$data" "$data".*
    start_server || return
    settle_cpu
    cpu_before=$(cpu_seconds)
    send line-protocol "$body_file" || log "month $server: statuses $(field_of statuses)"
    sleep "$idle_seconds"
    record samples_per_cpu_second "$(calculate "10 * $(field_of samples) / $(minus "$(cpu_seconds)" "$cpu_before")")"
    record disk_bytes "$(disk_bytes)"
    record loaded_peak_rss_mib "$(peak_rss_mib)"
    measure_dashboard uncached "$here/month.txt" --end "$data_end" --no-cache
    record queried_peak_rss_mib "$(peak_rss_mib)"
    measure_crowd alone 1 0
    measure_crowd queries 2 0
    measure_crowd neighbors 1 "$(nproc)"
    kill_server
    rm -rf "$data"
}

send_trickle() { loadgen send --file "$body_file" --to "$(influxdb_write_url)" --connections 20 --turn-bodies 1 --turn-seconds 0.05 --seconds "$1" >/dev/null; }

measure_trickle() {
    local before cpu_before body_file=$work/data/trickle query_limits=() vm_settings=() influxdb_settings=() extra_settings=()
    [[ $scenario != trickle-flash ]] || extra_settings=(--write-durability interval --storage-wal-sync-interval 30s --storage-shard-count 1)
    data=$work/run/$server
    make_irregular trickle --lines-per-request 1 || return
    rm -rf "$data" "$data".*
    start_server || return
    send_trickle "$settle_seconds"
    before=$(device_bytes) cpu_before=$(cpu_seconds)
    send_trickle "$watch_seconds" || { log "trickle $server: a write failed"; kill_server; return 1; }
    record server_cpu_seconds "$(minus "$(cpu_seconds)" "$cpu_before")"
    [[ -z $before ]] || record device_mb_per_day "$(calculate "($(device_bytes) - $before) * 86400 / $watch_seconds / 1e6")"
    sleep "$settle_seconds"
    before=$(wake_ups)
    sleep "$watch_seconds"
    record idle_wake_ups_per_second "$(calculate "$(wake_ups_since "$before") / $watch_seconds")"
    record idle_rss_mib "$(awk '/^VmRSS/ { printf "%.0f", $2 / 1024 }' "/proc/$pid/status")"
    kill_server
    rm -rf "$data"
}
