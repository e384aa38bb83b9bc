# Scenarios "shards", "shards-series" and "shards-fleet": one-node shard groups against one server. Each figure is that of the busiest node.

node_pids=()

node_url() { echo "http://127.0.0.1:$((port + 10 * $1))"; }
admin() { curl -sf -X POST "$(node_url 0)/api/v1/admin/cluster/$1"; }

kill_nodes() {
    for pid in "${node_pids[@]}"; do kill_server; done
    node_pids=()
    rm -rf "$work"/run/node-*
}

# Starts $1 nodes: a single server, one shard group each with equal shares, or for "replicas" one group of all.
start_nodes() {
    local i url data server=ours extra_settings
    mkdir -p "$work/run"
    for ((i = 0; i < $1; i++)); do
        url=$(node_url $i) data=$work/run/node-$i extra_settings=(--cluster-listen "127.0.0.1:$((port + 10 * i + 2))")
        if (($1 == 1)); then
            extra_settings=()
        elif ((i == 0)); then
            extra_settings+=(--cluster-init --cluster-initial-nodes 1)
        else
            extra_settings+=(--cluster-join "127.0.0.1:$((port + 2))" --cluster-token "$(admin token | cut -d'"' -f10)")
            [[ $scenario == replicas ]] || extra_settings+=(--cluster-group "$((i + 1))")
        fi
        start_server || return
        node_pids+=("$pid")
    done
    if (($1 > 1)) && [[ $scenario != replicas ]]; then
        admin rebalance >/dev/null
        until curl -sf "$(node_url 0)/api/v1/status/cluster" | grep -q '"moves":\[\]'; do sleep 1; done
    fi
    each_node settle_cpu >/dev/null
}

# Runs a command for each node, with $pid, $url and $data set.
each_node() {
    local i pid url data
    for i in "${!node_pids[@]}"; do
        pid=${node_pids[i]} url=$(node_url "$i") data=$work/run/node-$i
        "$@"
        echo
    done
}

# Prints the largest growth between two outputs of each_node.
most_growth() { paste <(echo "$1") <(echo "$2") | awk '$2 - $1 > most { most = $2 - $1 } END { printf "%.2f", most }'; }

# Prints the bytes of kind $1 that all nodes have sent to each other.
sent_bytes() {
    each_node eval 'curl -sf "$url/metrics"' | awk -v kind="kind=\"$1\"" '/^cluster_sent_bytes_total/ && index($0, kind) { n += $2 } END { printf "%.0f", n }'
}

# Sends the body file $2 to path $1, spread over the nodes. Further arguments go to loadgen.
send_spread() {
    local path=$1 file=$2 i targets=()
    shift 2
    for i in "${!node_pids[@]}"; do targets+=(--to "$(node_url "$i")$path"); done
    sent=$(loadgen send --file "$file" "${targets[@]}" "$@")
    [[ $(field_of statuses) =~ ^204:[0-9]+$ ]] || log "$scenario $server run $run: statuses $(field_of statuses)"
}

# Asks an aggregation over all series at each node in turn, after a first round that warms the nodes up.
measure_aggregation() {
    local i cpu bytes url query count=$((5 * groups))
    query=$(printf 'sum by (region) (rate(cpu_usage_%s[1m]))\n' user system idle nice iowait irq softirq steal guest guest_nice | paste -sd+)
    for ((i = -groups; i < count; i++)); do
        if ((i == 0)); then cpu=$(each_node cpu_seconds) bytes=$(sent_bytes query); fi
        url=$(node_url $(((i + groups) % ${#node_pids[@]})))
        [[ $(promql_value "$query") != 0 ]] || log "$scenario $server run $run: the aggregation is empty"
    done
    record query_cpu_ms "$(calculate "1000 * $(most_growth "$cpu" "$(each_node cpu_seconds)") / $count")"
    record query_bytes_between_nodes $((($(sent_bytes query) - bytes) / count))
}

# Remote write has small requests, and senders use many connections. Line protocol has large ones.
send_load() {
    if [[ $scenario == shards-fleet ]]; then
        send_spread /api/v1/write "$work/data/fleet.first" --connections $((node_connections * groups)) "${remote_write_headers[@]}"
        send_spread /api/v1/write "$work/data/fleet.later" --connections $((node_connections * groups)) "${remote_write_headers[@]}"
    else
        send_spread "/write?precision=ns" "$body_file" --connections "$groups"
    fi
    sleep "$settle_seconds"
}

measure_nodes() {
    local cpu memory url
    url=$(node_url 0) cpu=$(each_node cpu_seconds) memory=$(each_node peak_rss_mib)
    send_load
    record cpu_seconds "$(most_growth "$cpu" "$(each_node cpu_seconds)")"
    record peak_rss_growth_mib "$(most_growth "$memory" "$(each_node peak_rss_mib)")"
    record peak_rss_mib "$(each_node peak_rss_mib | sort -n | tail -1)"
    record write_bytes_between_nodes_percent "$(calculate "100 * $(sent_bytes write) / $(field_of bytes)")"
    [[ $scenario != shards-series ]] || measure_aggregation
    [[ $scenario == shards-fleet ]] || record samples_uncounted $(($(field_of samples) - $(server=ours promql_count)))
    record block_bytes "$(each_node ours_block_bytes | cut -f1 | sort -n | tail -1)"
    [[ $scenario != shards ]] || scenario=queries ask_queries compacted
}

measure_shards() {
    local server
    if [[ $scenario == shards-fleet ]]; then make_fleet; else make_data line-protocol; fi
    for server in ours groups; do
        if [[ $server == ours ]]; then start_nodes 1; else start_nodes "$groups"; fi && measure_nodes
        kill_nodes
    done
}
