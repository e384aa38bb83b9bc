#!/usr/bin/env bash
# Sends identical data from one client to TsdbServer and its peers, one at a time, and prints medians. See bench/README.md.
set -uo pipefail

# shellcheck source=/dev/null
source "$(dirname "${BASH_SOURCE[0]}")/scenarios.sh"

usage() {
    cat <<TEXT
run.sh [--scenario A,B] [--servers ours,vm,prometheus,influxdb,duckdb] [--runs N] [--out DIR] [--fetch] [--port N]
       [--hosts N] [--points N] [--lines N] [--connections N] [--seconds N] [--settle-seconds N] [--series-hosts N] [--remote-points N] [--otlp-points N]
       [--json-points N] [--churn-hosts N] [--churn-turns N] [--churn-points N] [--churn-seconds N] [--rounds N] [--warm-up-seconds N]
       [--long-days N] [--long-rounds N] [--fleet-hosts N] [--fleet-scrapes N] [--large-hosts N] [--large-scrapes N] [--pod-scrapes N]
       [--refresh-hosts N] [--refresh-days N] [--groups N] [--shard-points N] [--node-connections N]
       [--scrape-targets N] [--watch-seconds N] [--rule-count N] [--scale X] [--idle-seconds N] [--death-seconds N] [--watchers N]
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
            --scrape-targets | --watch-seconds | --rule-count | --warm-up-seconds | --scale | --idle-seconds | --death-seconds | --watchers)
            name=${1#--}
            printf -v "${name//-/_}" %s "$2"
            shift ;;
        --help) usage; exit ;;
        *) usage >&2; exit 2 ;;
    esac
    shift
done

url=http://127.0.0.1:$port
results=$out/results.csv

print_heading() {
    echo "commit $(git -C "$root" describe --always --dirty), $(sed -n 's/^model name.*: //p' /proc/cpuinfo | head -1), $(nproc) CPUs, $(uname -sr), median of $runs"
    for server in $found; do echo "$server: $("${server}_version"); durability: $("${server}_policy")"; done
    echo
}

main() {
    local found="" server
    mkdir -p "$out" "$work"
    publish_clients
    rm -rf "${work:?}/server" "${out:?}/answers" "$out/dashboards"
    for server in $servers; do
        if "${server}_find"; then found+=" $server"; else log "$server: not found, skipped (PATH, TSDB_PEERS_DIR, --fetch)"; fi
    done
    echo "scenario,server,run,figure,value" >"$results"
    trap 'kill_server; kill_nodes' EXIT
    for scenario in $scenarios; do
        for ((run = 1; run <= runs; run++)); do
            measure_scenario
        done
    done
    rm -f "$work"/data/fleet.* # their timestamps are only valid for this run
    { print_heading; print_table; print_irregular influxdb InfluxDB; print_irregular duckdb DuckDB; print_rows; print_shapes; } | tee "$out/table.txt"
}

main
