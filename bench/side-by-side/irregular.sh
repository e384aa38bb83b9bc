# Scenarios "ticks", "home" and "events": data with irregular timestamps, on TsdbServer, InfluxDB and DuckDB (servers/duckdb.sh).

# The CPU time counts until InfluxDB has written its cache to files, which it starts after 10 s without writes.
declare -A irregular_wait_seconds=([ours]=3 [influxdb]=18)

make_irregular() {
    mkdir -p "$work/run" "$work/data"
    [[ ! -f $body_file ]] || return 0
    log "generating $body_file"
    loadgen irregular --workload "$1" --scale "$scale" --out "$body_file.part" "${@:2}" >&2 && mv "$body_file.part" "$body_file"
}

measure_irregular() {
    local cpu_before cpu connections=2 data_end=1767225600 ask_options=(--epoch ns) body_file=$work/data/$scenario-$scale
    local influxdb_settings=('cache-snapshot-write-cold-duration = "10s"')
    data=$work/run/$server
    make_irregular "$scenario" || return
    rm -rf "$data" "$data".*
    start_server || return
    settle_cpu
    cpu_before=$(cpu_seconds)
    send line-protocol "$body_file" || { log "$scenario $server: the load failed, statuses $(field_of statuses)"; kill_server; return 1; }
    sleep "${irregular_wait_seconds[$server]}"
    cpu=$(minus "$(cpu_seconds)" "$cpu_before")
    log "$scenario $server run $run: $(field_of samples) lines in $cpu CPU seconds"
    record server_cpu_seconds "$cpu"
    record lines_per_cpu_second "$(calculate "$(field_of samples) / $cpu")"
    record peak_rss_mib "$(peak_rss_mib)"
    ask_queries loaded
    "${server}_settle"
    record disk_bytes "$("${server}_block_bytes" | cut -f1)"
    ask_queries compacted
    if [[ $server == ours && ($found == *duckdb* || -n ${measures_sql:-}) ]]; then
        ask_sql --sql "$here/sql/ours/$scenario.sql" --url "$url" || { kill_server; return 1; }
    fi
    kill_server
    rm -rf "$data"
}

# Prints TsdbServer's medians as multiples of those of peer $1, whose title is $2.
print_irregular() {
    print_table | awk -v peer="$1" -v title="$2" '
        $1 ~ /^(ticks|home|events)$/ { median[$1, $2, $3] = $4; if ($2 == peer) { figures[$1] = figures[$1] " " $3; if (!seen[$1]++) order[++count] = $1 } }
        function ratio(figure) { return median[name, "ours", figure] / median[name, peer, figure] }
        END {
            for (i = 1; i <= count; i++) {
                name = order[i]
                if (!((name, "ours", "disk_bytes") in median)) continue
                printf "\n%s, TsdbServer against %s: ", name, title
                if ((name, peer, "lines_per_cpu_second") in median) printf "%.1f times the lines per CPU second, ", ratio("lines_per_cpu_second")
                printf "%.2f of the disk space\n", ratio("disk_bytes")
                for (s = 1; s <= 2; s++) {
                    state = s == 1 ? "loaded" : "compacted"; worst = queries = 0
                    for (f = split(figures[name], all, " "); f > 0; f--) {
                        if (all[f] !~ "^" state "_.*_ms$" || all[f] ~ /geometric_mean/) continue
                        queries++
                        if (ratio(all[f]) > worst) { worst = ratio(all[f]); slowest = substr(all[f], length(state) + 2, length(all[f]) - length(state) - 4) }
                    }
                    if (queries) printf "  %-9s query time: geometric mean %.2f, worst %.2f (%s); %d of %d responses equal\n", state,
                        ratio(state "_geometric_mean_ms"), worst, slowest, median[name, peer == "duckdb" ? peer : "ours", state "_equal_answers"], queries
                }
                if (peer == "duckdb" && (name, "ours", "sql_equal_answers") in median)
                    printf "  SQL       query time: geometric mean %.2f; %d of %d responses equal\n",
                        median[name, "ours", "sql_geometric_mean_ms"] / median[name, peer, "compacted_geometric_mean_ms"],
                        median[name, "ours", "sql_equal_answers"], queries
            }
        }'
}
