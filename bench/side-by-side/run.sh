#!/usr/bin/env bash
# Sends identical data from one client to TsdbServer and its peers, one at a time, and prints medians. See bench/README.md.
set -uo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../.." && pwd)
work=${TSDB_BENCH_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tsdb-bench}
server_dir=${TSDB_BENCH_SERVER:-$work/server} loadgen_dir=${TSDB_BENCH_LOADGEN:-$work/loadgen} tool_dir=${TSDB_BENCH_TOOL:-$work/tool}

scenarios="load strings small series remote-write otlp otlp-histograms json-lines json-short json-gauges json-gauges-short late churn queries first windows histograms long death"
scenarios+=" influxql last ticks home events rows month trickle trickle-flash fleet fleet-large fleet-churn fleet-live fleet-ha fleet-pair refresh replicas shards shards-series shards-fleet scrape scrape-large rules"
servers="ours vm prometheus influxdb duckdb"
runs=3 fetch=0 port=9460 out=$work/results
lines=10000 connections=4 hosts=1000 points=1080 seconds=20 settle_seconds=10
series_hosts=100000 remote_points=120 otlp_points=360 json_points=50000 churn_hosts=10000 churn_turns=50 churn_points=5 churn_seconds=7 rounds=11 long_days=30 long_rounds=3
fleet_hosts=200 fleet_scrapes=120 large_hosts=2000 large_scrapes=12 pod_scrapes=20 refresh_hosts=10 refresh_days=7 groups=4 shard_points=5000
node_connections=16 scrape_targets=200 watch_seconds=60 rule_count=1000 warm_up_seconds=0 scale=1 idle_seconds=300

usage() {
    cat <<TEXT
run.sh [--scenario A,B] [--servers ours,vm,prometheus,influxdb,duckdb] [--runs N] [--out DIR] [--fetch] [--port N]
       [--hosts N] [--points N] [--lines N] [--connections N] [--seconds N] [--settle-seconds N] [--series-hosts N] [--remote-points N] [--otlp-points N]
       [--json-points N] [--churn-hosts N] [--churn-turns N] [--churn-points N] [--churn-seconds N] [--rounds N] [--warm-up-seconds N]
       [--long-days N] [--long-rounds N] [--fleet-hosts N] [--fleet-scrapes N] [--large-hosts N] [--large-scrapes N] [--pod-scrapes N]
       [--refresh-hosts N] [--refresh-days N] [--groups N] [--shard-points N] [--node-connections N]
       [--scrape-targets N] [--watch-seconds N] [--rule-count N] [--scale X] [--idle-seconds N]
Scenarios: $scenarios
TEXT
}

while (($#)); do
    case $1 in
        --scenario) scenarios=${2//,/ }; shift ;;
        --servers) servers=${2//,/ }; shift ;;
        --fetch) fetch=1 ;;
        --runs | --out | --port | --hosts | --points | --lines | --connections | --seconds | --settle-seconds | --series-hosts | --remote-points | --otlp-points | --json-points | --churn-hosts | --churn-turns | --churn-points | --churn-seconds | --rounds | --long-days | --long-rounds | \
            --fleet-hosts | --fleet-scrapes | --large-hosts | --large-scrapes | --pod-scrapes | --refresh-hosts | --refresh-days | --groups | --shard-points | --node-connections | \
            --scrape-targets | --watch-seconds | --rule-count | --warm-up-seconds | --scale | --idle-seconds)
            name=${1#--}
            printf -v "${name//-/_}" %s "$2"
            shift ;;
        --help) usage; exit ;;
        *) usage >&2; exit 2 ;;
    esac
    shift
done

for file in lib.sh data.sh queries.sh first.sh long.sh last.sh irregular.sh rows.sh everyday.sh death.sh churn.sh json-lines.sh fleet.sh shards.sh replicas.sh scrape.sh servers/tsdbserver.sh servers/victoriametrics.sh servers/prometheus.sh servers/influxdb.sh servers/duckdb.sh; do
    # shellcheck source=/dev/null
    source "$here/$file"
done

url=http://127.0.0.1:$port
results=$out/results.csv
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

print_heading() {
    echo "commit $(git -C "$root" describe --always --dirty), $(sed -n 's/^model name.*: //p' /proc/cpuinfo | head -1), $(nproc) CPUs, $(uname -sr), median of $runs"
    for server in $found; do echo "$server: $("${server}_version"); durability: $("${server}_policy")"; done
    echo
}

publish() { dotnet publish "$root/$1" -c Release -o "$2" >"$work/publish.log" || { log "see $work/publish.log"; exit 1; }; }

main() {
    local format found="" server
    mkdir -p "$out" "$work"
    [[ -n ${TSDB_BENCH_LOADGEN:-} ]] || publish bench/Tsdb.LoadGenerator "$loadgen_dir"
    [[ -n ${TSDB_BENCH_TOOL:-} ]] || publish tools/Tsdb.Tool "$tool_dir"
    rm -rf "${work:?}/server" "${out:?}/answers" "$out/dashboards"
    for server in $servers; do
        if "${server}_find"; then found+=" $server"; else log "$server: not found, skipped (PATH, TSDB_PEERS_DIR, --fetch)"; fi
    done
    echo "scenario,server,run,figure,value" >"$results"
    trap 'kill_server; kill_nodes' EXIT
    for scenario in $scenarios; do
        for ((run = 1; run <= runs; run++)); do
            if [[ $scenario == replicas ]]; then
                measure_replicas
                continue
            fi
            if [[ $scenario == shards* ]]; then
                measure_shards
                continue
            fi
            for server in $found; do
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
        done
    done
    rm -f "$work"/data/fleet.* # their timestamps are only valid for this run
    { print_heading; print_table; print_irregular influxdb InfluxDB; print_irregular duckdb DuckDB; print_rows; } | tee "$out/table.txt"
}

main
