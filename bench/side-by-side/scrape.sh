# Scenarios "scrape", "scrape-large" and "rules": each server runs the same prometheus.yml against replayed hosts.

# Prints a configuration with $1 targets that are scraped every $2 seconds.
scrape_config() {
    local i
    printf 'global: {scrape_interval: %ss, scrape_timeout: %ss}\nscrape_configs:\n- job_name: node\n  static_configs:\n' "$2" "$2"
    for ((i = 0; i < $1; i++)); do
        printf '  - {targets: ["127.0.0.1:%s"], labels: {__metrics_path__: /%s, instance: "host-%04d:9100", cluster: production-1, zone: z%s}}\n' \
            $((port + 5)) "$i" "$i" $((i % 3))
    done
}

# Prints $rule_count rules in groups of 20: the rule queries of fleet.txt as alerts, and a recorded aggregation for each captured metric in turn.
rule_file() {
    local i queries metrics
    mapfile -t queries < <(sed -n 's/^rule\.[^|]*|[^|]*|[^|]*| //p' "$here/fleet.txt" | grep -v '({cluster')
    mapfile -t metrics < <(zcat "$here/fleet-host.txt.gz" | grep -o '^[A-Za-z0-9_]*' | sort -u)
    echo groups:
    for ((i = 0; i < rule_count; i++)); do
        ((i % 20)) || printf -- '- name: g%s\n  interval: %ss\n  rules:\n' "$i" "$scrape_seconds"
        if ((i % 10 == 0)); then
            printf "  - {alert: A%s, for: 1m, expr: '%s', annotations: {summary: '{{ \$labels.instance }}: {{ \$value }}'}}\n" \
                "$i" "${queries[i / 10 % ${#queries[@]}]}"
        else
            printf "  - {record: 'zone:r%s', expr: 'sum by (zone) (rate(%s[5m]))'}\n" "$i" "${metrics[i % ${#metrics[@]}]}"
        fi
    done
}

# Prints the server's CPU seconds per minute over $watch_seconds, after $1 seconds of warm-up.
watch_cpu() {
    local cpu
    sleep "$1"
    cpu=$(cpu_seconds)
    sleep "$watch_seconds"
    calculate "($(cpu_seconds) - $cpu) * 60 / $watch_seconds"
}

measure_scrape() {
    local targets=$scrape_targets query_limits=() config=$work/run/config.yml
    local extra_settings=(--prometheus-config "$config") vm_settings=(-promscrape.config="$config")
    [[ $scenario != scrape-large ]] || targets=$((10 * scrape_targets))
    data=$work/run/$server
    mkdir -p "$work/run"
    scrape_config "$targets" 5 >"$config"
    dotnet "$loadgen_dir/loadgen.dll" targets --port $((port + 5)) --capture "$here/fleet-host.txt.gz" &
    local replay=$!
    until curl -sf -o /dev/null "http://127.0.0.1:$((port + 5))/ready"; do sleep 0.2; done
    if start_server; then
        record cpu_seconds_per_minute "$(watch_cpu $((2 * settle_seconds)))"
        record peak_rss_mib "$(peak_rss_mib)"
        data_end=$((EPOCHSECONDS - 10))
        [[ $server != vm ]] || vm_make_visible
        record samples_per_target_and_scrape "$(promql_value "sum(sum_over_time(scrape_samples_scraped{exported_job=\"\"}[30s])) / 6 / $targets")"
    fi
    kill_server
    kill -KILL "$replay"
    wait "$replay" 2>/dev/null
    rm -rf "$data" "$data".*
}

# The rules are loaded by a reload, once the fleet's data reaches the present. It stays within their ranges while they are watched.
measure_rules() {
    local query_limits=() config=$work/run/config.yml generated_scenario=
    local extra_settings=(--prometheus-config "$config")
    scenario=fleet-live make_fleet
    data=$work/run/$server
    mkdir -p "$work/run"
    echo 'rule_files: [rules.yml]' >"$config"
    : >"$work/run/rules.yml"
    if start_empty_server && send_scrapes first && send_scrapes later; then
        rule_file >"$work/run/rules.yml"
        kill -HUP "$pid"
        record cpu_seconds_per_minute "$(watch_cpu $((2 * scrape_seconds)))"
        record healthy_rules "$(curl -sf "$url/api/v1/rules" | grep -o '"health":"ok"' | wc -l)"
        record missed_iterations "$(curl -sf "$url/metrics" | awk '/^prometheus_rule_group_iterations_missed_total/ { n += $2 } END { print n + 0 }')"
    fi
    kill_server
    rm -rf "$data" "$data".*
}
