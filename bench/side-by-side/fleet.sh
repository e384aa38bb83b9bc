# Scenarios "fleet", "fleet-*" and "refresh": what Prometheus sends and Grafana asks.

scrape_seconds=15 refresh_step=600 # fixed by loadgen fleet and by refresh.txt

# Writes $3 scrapes, starting with scrape $2, to the body file for part $1.
generate_scrapes() {
    local counts
    counts=$(loadgen fleet --capture "$here/fleet-host.txt.gz" --out "$work/data/fleet.$1" --start "$fleet_start" --first-scrape "$2" --scrapes "$3" \
        --hosts "$host_count" "${fleet_options[@]}") || exit 1
    active_series=${counts##*=}
    sync "$work/data/fleet.$1" # otherwise its writeback would compete with the server's
}

# Generates the scenario's data, with the first scrape in a file of its own. It is recent, because default retention may reject old samples.
make_fleet() {
    local age=600 alignment=3600 # VictoriaMetrics does not cache results for the last 5 min
    [[ ${generated_scenario:-} != "$scenario" || $scenario == fleet-live ]] || return 0
    generated_scenario=$scenario host_count=$fleet_hosts scrape_count=$fleet_scrapes fleet_options=()
    case $scenario in
        fleet-large) host_count=$large_hosts scrape_count=$large_scrapes ;;
        fleet-churn) fleet_options=(--pod-scrapes "$pod_scrapes") ;;
        fleet-ha) fleet_options=(--replicas 1) ;;
        fleet-pair) fleet_options=(--replicas 2) ;;
        fleet-live) age=0 alignment=$scrape_seconds ;;
        refresh)
            host_count=$refresh_hosts scrape_count=$(((refresh_days * 86400 + rounds * refresh_step) / scrape_seconds))
            fleet_options=(--metrics "$(grep -o 'node_[A-Za-z0-9_]\+' "$here/refresh.txt" | paste -sd '|')") ;;
    esac
    data_range=$((scrape_count * scrape_seconds))
    fleet_start=$(((EPOCHSECONDS - age - data_range) / alignment * alignment))
    data_end=$((fleet_start + data_range))
    log "generating $scenario: $host_count hosts, $scrape_count scrapes"
    mkdir -p "$work/data"
    generate_scrapes first 0 1
    generate_scrapes later 1 $((scrape_count - 1))
}

# Sends the body file for part $1; further arguments go to loadgen.
send_scrapes() {
    local part=$1 parallel=$connections
    shift
    [[ $scenario != refresh ]] || parallel=1 # a request spans several scrapes, so concurrent requests would reorder samples
    sent=$(loadgen send --file "$work/data/fleet.$part" --to "$("${server}_write_url" remote-write)" --connections "$parallel" \
        "${remote_write_headers[@]}" "$@")
    [[ $(field_of samples) -gt 0 ]] || { log "$scenario $server run $run: no samples were accepted"; return 1; }
    [[ $(field_of statuses) =~ ^2..:[0-9]+$ ]] || log "$scenario $server run $run: statuses $(field_of statuses)"
}

start_empty_server() {
    kill_server
    rm -rf "$data" "$data".*
    start_server && settle_cpu
}

# Restarts the server, which empties its result cache.
restart_server() {
    kill_server
    start_server && settle_cpu
}

# Records as $1 how many scrapes the server lacks, judging by one series per host.
count_missing_scrapes() {
    "${server}_make_visible"
    record "$1" $((host_count * scrape_count - $(printf '%.0f' "$(promql_value "sum(count_over_time(node_load1[$((data_range + 60))s]))")")))
}

measure_fleet_ingest() {
    local cpu_start cpu_first cpu_end first_samples samples peak
    cpu_start=$(cpu_seconds)
    send_scrapes first || return
    cpu_first=$(cpu_seconds) first_samples=$(field_of samples)
    send_scrapes later || return
    sleep "$settle_seconds"
    cpu_end=$(cpu_seconds) samples=$(field_of samples) peak=$(peak_rss_mib)
    record server_cpu_seconds "$(minus "$cpu_end" "$cpu_start")"
    record samples_per_cpu_second "$(calculate "($first_samples + $samples) / ($cpu_end - $cpu_start)")"
    record later_cpu_ns_per_sample "$(calculate "($cpu_end - $cpu_first) * 1e9 / $samples")"
    record later_samples_per_second "$(field_of samples_per_second)"
    record later_p99_ms "$(field_of p99_ms)"
    record peak_rss_mib "$peak"
    record peak_bytes_per_active_series "$(calculate "$peak * 1048576 / $active_series")"
    count_missing_scrapes scrapes_uncounted
}

# Prints the latencies of the dashboard in file $1; further arguments go to loadgen.
refresh_dashboard() { loadgen dashboard --queries "$1" --to "$url" --ready "$("${server}_ready_path")" "${@:2}"; }

# Records each kind's figures with the prefix $1, and saves those of each query. Further arguments are those of refresh_dashboard.
measure_dashboard() {
    local line file=$out/dashboards/$scenario-$server-$1-$run.txt
    mkdir -p "$out/dashboards"
    refresh_dashboard "${@:2}" --rounds "$rounds" >"$file" || { log "$scenario $server run $run: dashboard $1 failed"; return 1; }
    while IFS= read -r line; do record "$1_${line%%=*}_ms" "${line#*=}"; done < <(grep -v -e ' ' -e ^first_requests= "$file")
}

measure_cached_and_uncached() {
    measure_dashboard "$1_cached" "$2" --end "$data_end"
    measure_dashboard "$1_uncached" "$2" --end "$data_end" --no-cache
}

# The total time of the first 100 requests for one host's panels, from a client that is already waiting.
measure_first_requests() {
    local client
    kill_server
    refresh_dashboard "$work/run/host.txt" --end "$data_end" --rounds $((100 / $(wc -l <"$work/run/host.txt") + 1)) >"$data.first" &
    client=$!
    sleep 0.5 # let the client start first, so that it does not compete for CPU
    begin_server
    wait "$client" && record first_100_requests_ms "$(sed -n 's/^first_requests=//p' "$data.first")"
}

# Loads the data again, and sends SIGKILL right after the last response.
measure_fleet_restart() {
    local start
    start_empty_server && send_scrapes first && send_scrapes later || return
    kill_server
    start=$(now)
    start_server || return
    record ready_seconds "$(minus "$(now)" "$start")"
    count_missing_scrapes scrapes_lost
}

measure_stored_fleet() {
    local queries=$here/fleet.txt
    grep '^host\.' "$queries" >"$work/run/host.txt"
    [[ $scenario != fleet-large ]] || queries=$work/run/host.txt
    measure_fleet_ingest || return
    measure_cached_and_uncached memory "$queries"
    "${server}_settle"
    record disk_bytes "$(disk_bytes)"
    restart_server || return
    measure_cached_and_uncached blocks "$queries"
    [[ $scenario != fleet ]] || measure_first_requests
    [[ $scenario == fleet-churn ]] || measure_fleet_restart
}

# After the history, scrapes arrive and dashboards refresh in real time. The scrapes that were due while the history loaded are skipped.
measure_live_fleet() {
    local next cpu_start client is_sent=1
    send_scrapes first && send_scrapes later || return
    sleep "$settle_seconds"
    next=$(((EPOCHSECONDS - fleet_start) / scrape_seconds))
    generate_scrapes live "$next" "$rounds"
    # A scrape is sent during the interval that follows it, so that no sample is from the future.
    until ((EPOCHSECONDS >= fleet_start + (next + 1) * scrape_seconds)); do sleep 0.1; done
    cpu_start=$(cpu_seconds)
    measure_dashboard live "$here/fleet.txt" --end $((fleet_start + (next + 1 + rounds) * scrape_seconds)) &
    client=$!
    send_scrapes live --turn-bodies 1 --turn-seconds "$(calculate "$scrape_seconds * 2000 / $active_series")" || is_sent=0
    wait "$client" && ((is_sent)) || return
    record live_cpu_seconds "$(minus "$(cpu_seconds)" "$cpu_start")"
    record live_write_p99_ms "$(field_of p99_ms)"
    record peak_rss_mib "$(peak_rss_mib)"
}

# The first evaluation reads the data for the first time. The uncached pass repeats it with decoded chunks in the cache.
measure_refresh() {
    local options=("$here/refresh.txt" --end "$data_end" --advance-seconds "$refresh_step") times=$out/dashboards/refresh-$server
    send_scrapes first && send_scrapes later || return
    "${server}_settle"
    count_missing_scrapes scrapes_uncounted
    sleep "$settle_seconds" # VictoriaMetrics resets its result cache for a few seconds after it receives old samples
    measure_dashboard cached "${options[@]}" && measure_dashboard uncached "${options[@]}" --no-cache || return
    record refresh_percent_of_first "$(calculate "100 * $(figure_in "$times-cached-$run.txt" week) / $(figure_in "$times-cached-$run.txt" week_first)")"
    record refresh_percent_of_uncached "$(calculate "100 * $(figure_in "$times-cached-$run.txt" week) / $(figure_in "$times-uncached-$run.txt" week)")"
}

# The server sizes itself for $1 CPUs, but runs on the cores of this machine. The client gets neither variable.
measure_with_cpus() {
    local cpu_start
    DOTNET_PROCESSOR_COUNT=$1 GOMAXPROCS=$1 start_empty_server || return
    cpu_start=$(cpu_seconds)
    send_scrapes first && send_scrapes later || return
    sleep "$settle_seconds"
    cpu[$1]=$(minus "$(cpu_seconds)" "$cpu_start")
    record "cpus_$1_server_cpu_seconds" "${cpu[$1]}"
    record "cpus_$1_peak_rss_mib" "$(peak_rss_mib)"
    count_missing_scrapes "cpus_$1_scrapes_uncounted"
}

measure_cpu_counts() {
    local -A cpu
    measure_with_cpus 2 && measure_with_cpus 16 || return
    record cpu_ratio "$(calculate "${cpu[16]} / ${cpu[2]}")"
}

figure_in() { sed -n "s/^$2=//p" "$1"; }

measure_fleet() {
    local query_limits=() vm_settings=() # the servers' defaults
    make_fleet
    data=$work/run/$server
    mkdir -p "$work/run"
    [[ $scenario == fleet-cpus ]] || start_empty_server || return
    case $scenario in
        fleet-cpus) measure_cpu_counts ;;
        fleet-live) measure_live_fleet ;;
        refresh) measure_refresh ;;
        *) measure_stored_fleet ;;
    esac
    log "$scenario $server run $run: done"
    kill_server
    rm -rf "$data" "$data".*
}

# The same bodies without and with HA deduplication and ten relabeling steps.
measure_ha() {
    local query_limits=() extra_settings variant cpu_start cpu_first first_samples
    local -A all later
    make_fleet
    data=$work/run/$server
    mkdir -p "$work/run"
    for variant in off on; do
        extra_settings=()
        [[ $variant == off ]] || extra_settings=(--write-ha-replica-label replica --write-relabel-config "$here/relabel.yml")
        start_empty_server || return
        cpu_start=$(cpu_seconds)
        send_scrapes first || return
        cpu_first=$(cpu_seconds) first_samples=$(field_of samples)
        send_scrapes later || return
        sleep "$settle_seconds"
        all[$variant]=$(calculate "($(cpu_seconds) - $cpu_start) * 1e9 / ($first_samples + $(field_of samples))")
        later[$variant]=$(calculate "($(cpu_seconds) - $cpu_first) * 1e9 / $(field_of samples)")
        record "${variant}_cpu_ns_per_sample" "${all[$variant]}"
        record "${variant}_later_cpu_ns_per_sample" "${later[$variant]}"
    done
    record cpu_ratio "$(calculate "${all[on]} / ${all[off]}")"
    record later_cpu_ratio "$(calculate "${later[on]} / ${later[off]}")"
    count_missing_scrapes scrapes_uncounted
    kill_server
    rm -rf "$data" "$data".*
}
