# Scenario "mqtt": bursts of QoS 1 messages from Mosquitto, stored by TsdbServer's subscriber, and by Node-RED, which writes to TsdbServer.

node_red_dir=${TSDB_NODE_RED_DIR:-$work/node-red}

find_node_red() {
    [[ -d $node_red_dir/node_modules/node-red-contrib-influxdb ]] ||
        { ((fetch)) && npm install --silent --prefix "$node_red_dir" node-red@4.1 node-red-contrib-influxdb@0.7.0; }
}

start_broker() {
    printf 'user %s\nlistener %d 127.0.0.1\nallow_anonymous true\nmax_queued_messages 0\n' "$(id -un)" "$broker_port" >"$work/run/mosquitto.conf"
    "$(find_peer mosquitto)" -c "$work/run/mosquitto.conf" >"$work/run/mosquitto.log" 2>&1 &
    broker_pid=$!
}

# Sets $receiver_pid.
start_node_red() {
    cat >"$node_red_dir/flows.json" <<JSON
[{"id":"tab","type":"tab"},
 {"id":"broker","type":"mqtt-broker","broker":"127.0.0.1","port":"$broker_port","protocolVersion":"5","autoConnect":true,"cleansession":true},
 {"id":"db","type":"influxdb","hostname":"127.0.0.1","port":"$port","protocol":"http","database":"home","influxdbVersion":"1.x"},
 {"id":"in","z":"tab","type":"mqtt in","topic":"m/+","qos":"1","datatype":"json","broker":"broker","wires":[["out"]]},
 {"id":"out","z":"tab","type":"influxdb out","influxdb":"db","measurement":"m","precision":"","retentionPolicy":"","wires":[]}]
JSON
    node "$node_red_dir/node_modules/node-red/red.js" -u "$node_red_dir" --no-telemetry -D httpAdminRoot=false -D httpNodeRoot=false flows.json \
        >"$data.node-red.log" 2>&1 &
    receiver_pid=$!
}

# Waits up to a minute until a receiver has logged its connection in file $1.
await_connection() {
    local i
    for ((i = 0; i < 60; i++)); do
        grep -q "Connected to.* broker" "$1" && sleep 1 && return
        sleep 1
    done
    log "no connection to the broker; see $1"
    return 1
}

# Publishes $2 messages with numbers from $1. One call of mosquitto_pub has only 65,535 message IDs.
publish_burst() {
    local first
    for ((first = $1; first < $1 + $2; first += 5000)); do
        seq "$first" $((first + 4999)) |
            awk '{ printf "{\"ts\":17%011d,\"n\":%d,\"volts\":22%d.5,\"amps\":%d,\"on\":true,\"hz\":50}\n", $1, $1, $1 % 10, $1 % 7 }' |
            "$(find_peer mosquitto_pub)" -h 127.0.0.1 -p "$broker_port" -q 1 -t m/a -l
    done
}

# Records three bursts of $1 messages, by the CPU time of process $2.
measure_bursts() {
    local burst before stored pid=$2
    for burst in 0 1 2; do
        before=$(cpu_seconds)
        publish_burst $((burst * $1)) "$1"
        settle_cpu
        record messages_per_cpu_second "$(calculate "$1 / $(minus "$(cpu_seconds)" "$before")")"
    done
    stored=$(curl -sf "$url/query?db=home" --data-urlencode 'q=SELECT count(n) FROM m' | sed -n 's/.*,\([0-9]*\)\]\].*/\1/p')
    record messages_missing $((3 * $1 - ${stored:-0}))
}

measure_mqtt() {
    local server=ours broker_port=$((port + 1)) broker_pid receiver_pid=""
    { find_peer mosquitto && find_peer mosquitto_pub; } >/dev/null || { log "mosquitto: not found, skipped (PATH, TSDB_PEERS_DIR)"; return; }
    data=$work/run/$server
    mkdir -p "$work/run"
    start_broker
    local extra_settings=(--mqtt-broker "mqtt://127.0.0.1:$broker_port" --mqtt-topics 'm/{device}?db=home')
    start_empty_server && await_connection "$data.log" && measure_bursts 100000 "$pid"
    extra_settings=()
    if find_node_red; then
        start_empty_server && start_node_red && await_connection "$data.node-red.log" && server=node-red measure_bursts 5000 "$receiver_pid"
    else
        log "node-red: not found, skipped (TSDB_NODE_RED_DIR, --fetch)"
    fi
    kill_server
    kill "$broker_pid" ${receiver_pid:+"$receiver_pid"}
    wait "$broker_pid" ${receiver_pid:+"$receiver_pid"}
    rm -rf "$data" "$data".*
}
