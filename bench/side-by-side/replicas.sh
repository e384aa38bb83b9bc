# Scenario "replicas": one group of three nodes against one server.

total_cpu_seconds() { each_node cpu_seconds | awk '{ n += $1 } END { print n }'; }

# Records the median latency of sequential writes of 100 lines to node $2 as the figure $1.
measure_small_write() {
    sent=$(loadgen send --file "$body_file" --to "$(node_url "$2")/write?precision=ns" --connections 1 --seconds "$seconds")
    [[ $(field_of statuses) =~ ^204:[0-9]+$ ]] || log "$scenario $server run $run: statuses $(field_of statuses)"
    record "$1" "$(field_of p50_ms)"
}

measure_group() {
    local cpu
    make_data line-protocol
    cpu=$(total_cpu_seconds)
    server=ours send line-protocol "$body_file"
    sleep "$settle_seconds"
    record cpu_seconds "$(minus "$(total_cpu_seconds)" "$cpu")"
    record samples_uncounted $(($(field_of samples) - $(server=ours promql_count)))
    each_node ours_settle >/dev/null
    scenario=queries ask_queries compacted
    scenario=small make_data line-protocol
    measure_small_write primary_write_ms 0
    [[ $server == ours ]] || measure_small_write replica_write_ms 1
}

measure_replicas() {
    local server
    for server in ours replicas; do
        if [[ $server == ours ]]; then start_nodes 1; else start_nodes 3; fi && measure_group
        kill_nodes
    done
}
