# Scenario "first": query latency right after startup. The server has the data of "load" and is restarted several times. A client that is already
# running queries it as soon as it is ready: either each query of queries.txt once, or a single query over all hosts.

first_starts=5 first_alone=high-cpu-all

# Restarts the server and runs the queries of file $2. Metrics get the prefix $1.
ask_first() {
    local line client
    stop_server
    loadgen first --queries "$2" --to "$url" --ready "$("${server}_ready_path")" --end "$data_end" >"$data.first" &
    client=$!
    sleep 0.5 # let the client start first, so that it does not compete for CPU
    begin_server
    wait "$client" || return
    while IFS= read -r line; do record "$1_${line%%=*}_ms" "${line#*=}"; done <"$data.first"
}

measure_first() {
    local i
    data=$work/run/$server
    mkdir -p "$work/run"
    rm -rf "$data" "$data".*
    start_server || return
    send "$1" "$body_file"
    log "first $server run $run: loaded, $("${server}_count") samples"
    grep "^$first_alone " "$here/queries.txt" >"$data.alone"
    for ((i = 0; i < first_starts; i++)); do
        ask_first each "$here/queries.txt" && ask_first alone "$data.alone" || break
    done
    kill_server
    rm -rf "$data" "$data".*
}
