# Helpers for run.sh and servers/*.sh: processes, /proc statistics, queries and tables.

log() { printf '%s\n' "$*" >&2; }

# Prints the path of the first command that is on PATH, in TSDB_PEERS_DIR or among those fetched.
find_peer() {
    local name dir
    for name in "$@"; do
        command -v "$name" && return
        for dir in "${TSDB_PEERS_DIR:-}" "$work/peers/usr/bin"; do
            [[ -n $dir && -x $dir/$name ]] && echo "$dir/$name" && return
        done
    done
    return 1
}

# With --fetch, unpacks a Debian package without installing it. Uses private package lists: the system's may be empty, and updating them needs root.
fetch_peer() {
    ((fetch)) || return 1
    log "fetching $1"
    local peers=$work/peers apt
    apt=(apt-get -qq -o "APT::Sandbox::User=$(id -un)" -o "Dir::State::lists=$peers/lists" -o "Dir::Cache=$peers/cache")
    mkdir -p "$peers/deb" "$peers/lists/partial" "$peers/cache/archives/partial"
    [[ -n ${has_new_lists:-} ]] || "${apt[@]}" update || return 1
    has_new_lists=1
    (cd "$peers/deb" && "${apt[@]}" download "$1" && dpkg -x "$1"_*.deb "$peers")
}

# Starts $server on $data in the background and sets $pid.
begin_server() {
    ("${server}_start" >"$data.log" 2>&1) &
    pid=$!
}

# Starts $server and waits until it is ready.
start_server() {
    begin_server
    until "${server}_is_ready"; do
        kill -0 "$pid" 2>/dev/null || { log "$server did not start; see $data.log"; return 1; }
        sleep 0.02
    done
}

kill_server() {
    [[ -n ${pid:-} ]] || return 0
    kill -KILL "$pid" 2>/dev/null
    wait "$pid" 2>/dev/null
    pid=
}

# Stops the server gracefully and waits for it to exit.
stop_server() {
    kill "$pid" 2>/dev/null
    wait "$pid" 2>/dev/null
    pid=
}

# User and system CPU time of the server, in seconds. The process name may contain spaces and ends at the last parenthesis.
cpu_seconds() { sed 's/.*) //' "/proc/$pid/stat" | awk -v hz="$(getconf CLK_TCK)" '{ printf "%.2f", ($12 + $13) / hz }'; }
peak_rss_mib() { awk '/^VmHWM/ { printf "%.0f", $2 / 1024 }' "/proc/$pid/status"; }
disk_bytes() { du -sb "$data" | cut -f1; }
now() { date +%s.%N; }
minus() { awk -v a="$1" -v b="$2" 'BEGIN { printf "%.2f", a - b }'; }
calculate() { awk "BEGIN { printf \"%.4f\", $1 }"; }

# Waits up to 5 s for the server to become idle, so that startup work is not counted as ingestion cost.
settle_cpu() {
    local before i
    for ((i = 0; i < 10; i++)); do
        before=$(cpu_seconds)
        sleep 0.5
        [[ $(minus "$(cpu_seconds)" "$before") != 0.0[01] ]] || return 0
    done
}

# Waits up to 5 min until the data directory's size has been stable for 10 s.
settle_disk() {
    local before after same=0 i
    for ((i = 0; i < 150 && same < 5; i++)); do
        before=$(disk_bytes)
        sleep 2
        after=$(disk_bytes)
        if [[ $before == "$after" ]]; then same=$((same + 1)); else same=0; fi
    done
}

# Prints the value of an instant query at the end of the data; 0 if the result is empty.
promql_value() {
    local value
    value=$(curl -sf -m 900 "$url/api/v1/query" --data-urlencode "query=$1" --data-urlencode "time=$data_end" |
        sed -n 's/.*"value":\[[^,]*,"\([^"]*\)"\].*/\1/p')
    echo "${value:-0}"
}

# Uses one query per field to stay within every server's query limits.
promql_count() {
    local field total=0 fields="user system idle nice iowait irq softirq steal guest guest_nice"
    if [[ $scenario == otlp-histograms ]]; then fields="bucket count sum"; fi
    for field in $fields; do
        total=$((total + $(printf '%.0f' "$("${server}_query" "sum(count_over_time(cpu_usage_${field}[${data_range}s]))")")))
    done
    echo "$total"
}

# Appends metric $1 with value $2 for the current run to results.csv. The queries of a cluster are listed as scenario "queries", unless $listed_scenario is set.
record() { printf '%s,%s,%s,%s,%s\n' "${listed_scenario:-$scenario}" "$server" "$run" "$1" "$2" >>"$results"; }
field_of() { sed -n "s/^$1=//p" <<<"$sent"; }

# Prints each metric's median and its ratio to TsdbServer.
print_table() {
    printf '%-14s %-12s %-34s %16s %10s\n' scenario server figure median "to ours"
    tail -n +2 "$results" | sort -t, -k1,1 -k4,4 -k2,2 -k5,5g | awk -F, '
        function flush() { if (n) { median[key] = (v[int((n + 1) / 2)] + v[int(n / 2) + 1]) / 2; order[++keys] = key } n = 0 }
        { k = $1 FS $2 FS $4; if (k != key) { flush(); key = k } v[++n] = $5 }
        END {
            flush()
            for (i = 1; i <= keys; i++) {
                split(order[i], part, FS); ours = median[part[1] FS "ours" FS part[3]]
                ratio = "-"
                if (ours > 0) ratio = sprintf("%.2f", median[order[i]] / ours)
                printf "%-14s %-12s %-34s %16.2f %10s\n", part[1], part[2], part[3], median[order[i]], ratio
            }
        }'
}
