# Scenario "rows": 1 day of the workload "ticks", and 10 days under a heap of 512 MB. Reads the ends of the history, and then all of its rows.

measure_rows() {
    local history long_days connections=2 data_end=1767225600 ask_options=(--epoch ns) body_file=$work/data/ticks-$scale
    local influxdb_settings=('cache-snapshot-write-cold-duration = "10s"')
    data=$work/run/$server
    make_irregular ticks || return
    for history in one_day:1 ten_days:10; do
        long_days=${history#*:} history=${history%:*}
        [[ $server == ours || $long_days == 1 ]] || continue
        rm -rf "$data" "$data".*
        DOTNET_GCHeapHardLimit=$(printf %x $((long_days > 1 ? 512000000 : 0))) start_server || return
        send line-protocol "$body_file" || { log "$scenario $server: the load failed, statuses $(field_of statuses)"; kill_server; return 1; }
        sleep "${irregular_wait_seconds[$server]}"
        [[ $server != ours ]] || ask_queries "${history}_loaded"
        "${server}_settle"
        [[ $server != ours ]] || ask_queries "${history}_compacted"
        read_all_rows "${history}_json" read_chunked
        [[ $server != ours ]] || read_all_rows "${history}_flight" read_flight
        kill_server
    done
    rm -rf "$data"
}

# Records the figures of reader $2 with the prefix $1. A reader prints the seconds to its first rows and to its last, and the number of rows.
read_all_rows() {
    local cpu_before first total rows
    settle_cpu
    cpu_before=$(cpu_seconds)
    read -r first total rows < <("$2") || { log "$scenario $server: $2 failed"; return 1; }
    record "$1_rows_per_cpu_second" "$(calculate "$rows / $(minus "$(cpu_seconds)" "$cpu_before")")"
    record "$1_rows_missing" $(($(field_of samples) - rows))
    record "$1_seconds" "$total"
    record "$1_first_rows_ms" "$(calculate "1000 * $first")"
}

print_rows() {
    print_table | awk '
        $1 == "rows" { median[$2, $3] = $4 }
        END {
            arrow = median["ours", "one_day_flight_rows_per_cpu_second"]; theirs = median["influxdb", "one_day_json_rows_per_cpu_second"]
            if (arrow && theirs) printf "\nrows per CPU second, against chunked JSON from InfluxDB: %.1f times as Arrow, %.1f times as chunked JSON\n",
                arrow / theirs, median["ours", "one_day_json_rows_per_cpu_second"] / theirs
        }'
}

read_chunked() {
    python3 - "$url" <<'PYTHON'
import sys, time, urllib.request
start, first, rows, rest = time.perf_counter(), None, 0, b""
with urllib.request.urlopen(f"{sys.argv[1]}/query?db=bench&epoch=ns&chunked=true&q=SELECT+*+FROM+trades") as response:
    while piece := response.read1(1 << 20):
        rows, rest = rows + (rest + piece).count(b"[1"), piece[-1:]  # a row starts with its time
        first = first or (rows and time.perf_counter() - start)
print(first, time.perf_counter() - start, rows)
PYTHON
}

read_flight() {
    "$(find_peer pyarrow-python python3)" - "${url/http/grpc}" <<'PYTHON'
import json, sys, time
from pyarrow import flight
ticket = flight.Ticket(json.dumps({"database": "bench", "sql_query": "SELECT * FROM trades", "query_type": "influxql"}))
client, start, first, rows = flight.connect(sys.argv[1]), time.perf_counter(), None, 0
for batch in client.do_get(ticket):
    rows, first = rows + batch.data.num_rows, first or time.perf_counter() - start
print(first, time.perf_counter() - start, rows)
PYTHON
}
