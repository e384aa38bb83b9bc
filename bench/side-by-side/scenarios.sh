# The scenarios and their default sizes, for run.sh and releases.sh.

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../.." && pwd)
work=${TSDB_BENCH_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tsdb-bench}
server_dir=${TSDB_BENCH_SERVER:-$work/server} loadgen_dir=${TSDB_BENCH_LOADGEN:-$work/loadgen} tool_dir=${TSDB_BENCH_TOOL:-$work/tool}

shapes="vehicles|orders|plant|vibration|access|meters"
scenarios="load strings small series remote-write otlp otlp-histograms json-lines json-short json-gauges json-gauges-short late churn queries first windows histograms long death"
scenarios+=" influxql last ticks home events rows month trickle trickle-flash fleet fleet-large fleet-churn fleet-cpus fleet-live fleet-ha fleet-pair refresh"
scenarios+=" replicas shards shards-series shards-fleet scrape scrape-large rules token many flood watch mqtt ${shapes//|/ }"
servers="ours vm prometheus influxdb duckdb"
runs=3 fetch=0 port=9460 out=$work/results
lines=10000 connections=4 hosts=1000 points=1080 seconds=20 settle_seconds=10
series_hosts=100000 remote_points=120 otlp_points=360 json_points=50000 churn_hosts=10000 churn_turns=50 churn_points=5 churn_seconds=7 rounds=11 long_days=30 long_rounds=3
fleet_hosts=200 fleet_scrapes=120 large_hosts=2000 large_scrapes=12 pod_scrapes=20 refresh_hosts=10 refresh_days=7 groups=4 shard_points=5000
node_connections=16 scrape_targets=200 watch_seconds=60 rule_count=1000 warm_up_seconds=0 scale=1 idle_seconds=300 death_seconds=30 watchers=10000

for file in lib data queries first long last irregular shapes rows everyday death churn json-lines fleet shards replicas scrape tenants watch mqtt \
    servers/{tsdbserver,victoriametrics,prometheus,influxdb,duckdb}; do
    # shellcheck source=/dev/null
    source "$here/$file.sh"
done

remote_write_headers=(--header "Content-Encoding: snappy" --header "Content-Type: application/x-protobuf" --header "X-Prometheus-Remote-Write-Version: 0.1.0")
loadgen() { dotnet "$loadgen_dir/loadgen.dll" "$@"; }

# Sends the scenario's bodies and saves the client's output in $sent.
send() {
    local format=$1 file=$2 headers=() again=(--seconds 0) parallel=$connections
    if [[ $format == remote-write ]]; then headers=("${remote_write_headers[@]}"); fi
    if [[ $format == otlp* ]]; then headers=(--header "Content-Type: application/x-protobuf"); fi
    case $scenario in
        small) again=(--seconds "$seconds") parallel=64 ;;
        long | last | rows) again=(--times "$long_days" --advance-seconds 86400) ;;
    esac
    # Prometheus rejects out-of-order samples; a single connection preserves the order.
    if [[ $format == remote-write ]]; then parallel=1; fi
    sent=$(loadgen send --file "$file" --to "$("${server}_write_url" "$format")" --connections "$parallel" "${again[@]}" "${headers[@]}")
}

# Measures crash recovery: restart time and lost samples.
measure_restart() {
    local start counted
    kill_server
    start=$(now)
    start_server || return
    counted=$("${server}_count")
    record restart_seconds "$(minus "$(now)" "$start")"
    record samples_lost $(($(field_of samples) - counted))
}

# Checksums of the data: sums and resets depend on both the values and their order.
measure_checksum() {
    record checksum_sum "$("${server}_query" "sum(sum_over_time(cpu_usage_user[${data_range}s]))")"
    record checksum_order "$("${server}_query" "sum(resets(cpu_usage_user[${data_range}s]))")"
}

# One run of one scenario on one server. Loads twice: once to measure CPU and disk, and once with SIGKILL right after the last response.
measure() {
    local format=$1 cpu_before figure
    data=$work/run/$server
    mkdir -p "$work/run"
    rm -rf "$data" "$data".*
    start_server || return
    settle_cpu
    cpu_before=$(cpu_seconds)
    send "$format" "$body_file"
    sleep "$settle_seconds"
    record server_cpu_seconds "$(minus "$(cpu_seconds)" "$cpu_before")"
    record peak_rss_mib "$(peak_rss_mib)"
    for figure in requests_per_second samples_per_second p50_ms p99_ms max_ms client_cpu_seconds; do
        record $figure "$(field_of $figure)"
    done
    log "$scenario $server run $run: $(field_of samples_per_second) samples/s, statuses $(field_of statuses)"
    if [[ $scenario == small ]]; then
        figure=$("${server}_syncs")
        [[ $figure == - ]] || record syncs "$figure"
    elif [[ $scenario == strings ]]; then
        record samples_per_cpu_second "$(calculate "$(field_of samples) / $(minus "$(cpu_seconds)" "$cpu_before")")"
        record samples_uncounted $(($(field_of samples) - $(influxdb_count))) # both servers answer InfluxQL
    else
        # Without a crash no sample may be missing. Otherwise the count itself is wrong, and samples_lost below is meaningless.
        record samples_uncounted $(($(field_of samples) - $("${server}_count")))
        [[ $scenario != series || $server == influxdb ]] || measure_count # needs PromQL
        "${server}_settle"
        record disk_bytes "$(disk_bytes)"
        [[ $server != ours || ($scenario != late && $scenario != load) ]] || measure_checksum
        kill_server
        rm -rf "$data"
        start_server || return
        send "$format" "$body_file"
        measure_restart
    fi
    kill_server
    rm -rf "$data"
}

format_of() {
    local formats
    formats=" $("${server}_formats") "
    if [[ $scenario == otlp* ]]; then
        [[ $formats != *" otlp "* ]] || echo "$scenario"
        return
    fi
    if [[ $scenario == json* ]]; then
        [[ $formats != *" json-lines "* ]] || echo json-lines
        return
    fi
    if [[ ! $scenario =~ ^(remote-write|histograms)$ && $formats == *" line-protocol "* ]]; then
        echo line-protocol
    elif [[ $scenario =~ ^(remote-write|series|queries|first|windows|histograms)$ && $formats == *" remote-write "* ]]; then
        echo remote-write
    fi
}

publish() { dotnet publish "$1" -c Release -o "$2" "${@:3}" >"$work/publish.log" || { log "see $work/publish.log"; exit 1; }; }

publish_clients() {
    [[ -n ${TSDB_BENCH_LOADGEN:-} ]] || publish "$root/bench/Tsdb.LoadGenerator" "$loadgen_dir"
    [[ -n ${TSDB_BENCH_TOOL:-} ]] || publish "$root/tools/Tsdb.Tool" "$tool_dir"
}

# Run $run of $scenario, on each server in $found that takes part in it.
measure_scenario() {
    local format server
    case $scenario in
        replicas) measure_replicas; return ;;
        shards*) measure_shards; return ;;
        token | many | flood) measure_tenants; return ;;
        watch) measure_watch; return ;;
        mqtt) measure_mqtt; return ;;
    esac
    for server in $found; do
        if [[ $scenario =~ ^($shapes)$ ]]; then
            [[ $server != ours ]] || measure_shape
            [[ $server != duckdb ]] || measure_shape_in_duckdb
            continue
        fi
        case $scenario:$server in
            scrape:ours | scrape:vm | scrape:prometheus | scrape-large:ours) measure_scrape; continue ;;
            rules:ours | rules:prometheus) measure_rules; continue ;;
            fleet-ha:ours | fleet-pair:ours) measure_ha; continue ;;
            ticks:ours | ticks:influxdb | home:ours | home:influxdb | events:ours | events:influxdb) measure_irregular; continue ;;
            ticks:duckdb | home:duckdb | events:duckdb) measure_duckdb; continue ;;
            rows:ours | rows:influxdb) measure_rows; continue ;;
            month:ours | month:vm) measure_month; continue ;;
            trickle:ours | trickle:vm | trickle:influxdb | trickle-flash:ours) measure_trickle; continue ;;
            month:* | trickle* | scrape* | rules:* | fleet-ha:* | fleet-pair:* | ticks:* | home:* | events:* | rows:*) continue ;;
        esac
        if [[ $scenario =~ ^(fleet|refresh) ]]; then
            [[ ! $server =~ ^(ours|vm)$ ]] || measure_fleet
            continue
        fi
        [[ ! $scenario =~ ^(late|death)$ || $server == ours ]] || continue
        [[ ! $scenario =~ ^(queries|first|windows|long)$ || $server != influxdb ]] || continue
        [[ $scenario != strings || $server =~ ^(ours|influxdb)$ ]] || continue # the others do not store strings
        [[ ! $scenario =~ ^(influxql|last)$ || $server =~ ^(ours|influxdb)$ ]] || continue
        [[ $scenario != histograms || $server =~ ^(ours|prometheus)$ ]] || continue # the others do not store native histograms
        format=$(format_of)
        [[ -n $format ]] || continue
        make_data "$format"
        case $scenario in
            queries | influxql | windows | histograms) measure_queries "$format" ;;
            first) measure_first "$format" ;;
            long) measure_long "$format" ;;
            last) measure_last "$format" ;;
            death) measure_death "$format" ;;
            churn) measure_churn "$format" ;;
            json*) measure_json "$format" ;;
            *) measure "$format" ;;
        esac
    done
    [[ ! $scenario =~ ^(queries|influxql|windows|histograms|long|last|ticks|home|events)$ ]] || compare_answers
}
