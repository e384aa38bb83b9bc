# TsdbServer. Every file in this directory defines the same functions with its own prefix; they use $data, $port and $url.

# Raised because verification counts all samples in one query. Scenario "death" sets its own limits.
widest_limits=(--query-max-samples 1000000000 --query-max-bytes 16GiB --query-timeout 10m)
query_limits=("${widest_limits[@]}")
extra_settings=() # set per scenario

ours_find() {
    [[ -n ${TSDB_BENCH_SERVER:-} ]] || dotnet publish "$root/src/Tsdb.Server" -c Release -r linux-x64 -o "$server_dir" >"$work/publish.log" || return
    [[ -x $server_dir/Tsdb.Server ]]
}

ours_version() { echo "${TSDB_BENCH_SERVER:-$(git -C "$root" describe --always --dirty)}"; }
ours_policy() { echo "always: each write is acknowledged after its WAL record is fsynced"; }
ours_formats() { echo "line-protocol remote-write otlp json-lines"; }

ours_start() {
    exec "$server_dir/Tsdb.Server" --data-dir "$data" --listen "$url" "${query_limits[@]}" "${extra_settings[@]}"
}

ours_write_url() {
    case $1 in
        remote-write) echo "$url/api/v1/write" ;;
        otlp*) echo "$url/v1/metrics" ;;
        json-lines) echo "$url/api/v1/import" ;;
        *)
            case $scenario in
                influxql | last | strings | ticks | home | events | rows | vehicles | orders | plant | vibration | access | meters) influxdb_write_url ;;
                *) echo "$url/write?precision=ns" ;;
            esac ;;
    esac
}

ours_ready_path() { echo /-/ready; }
ours_is_ready() { curl -sf -o /dev/null "$url$(ours_ready_path)"; }
ours_settle() { curl -sf -o /dev/null -m 1800 -X POST "$url/api/v1/admin/tsdb/compact"; }
ours_block_bytes() { ours_settle && du -sb "$data/blocks"; }
ours_query() { promql_value "$@"; }
ours_make_visible() { :; }
ours_count() { promql_count; }
ours_syncs() { curl -sf "$url/metrics" | awk '/^wal_sync_seconds_count/ { n += $2 } END { printf "%d", n }'; }
