# Scenarios "json-*": JSON lines import and export, in samples per server CPU second. Lines have 10,000 samples, or 10 for "short".

json_export() {
    curl -sf -m 900 "$url/api/v1/export" --data-urlencode 'match[]={__name__=~"cpu_.+"}' -d "max_rows_per_line=$(json_line_length)"
}

json_line_length() { if [[ $scenario == *short* ]]; then echo 10; else echo 10000; fi; }

# Counts the samples in JSON lines.
count_json() { awk -F '"timestamps":' '{ n += gsub(/,/, "", $2) + 1 } END { print n + 0 }'; }

# Records $1 samples divided by $2 CPU seconds as metric $3.
record_rate() { record "$3" "$(awk -v samples="$1" -v seconds="$2" 'BEGIN { printf "%.0f", samples / (seconds > 0 ? seconds : 0.01) }')"; }

measure_json() {
    local cpu_before i samples
    data=$work/run/$server
    mkdir -p "$work/run"
    rm -rf "$data" "$data".*
    start_server || return
    settle_cpu
    cpu_before=$(cpu_seconds)
    send "$1" "$body_file"
    sleep "$settle_seconds"
    samples=$(field_of samples)
    record_rate "$samples" "$(minus "$(cpu_seconds)" "$cpu_before")" in_samples_per_cpu_second
    record samples_uncounted $((samples - $("${server}_count")))
    "${server}_settle"
    record samples_not_exported $((samples - $(json_export | count_json)))
    for ((i = 0; i < rounds; i++)); do
        cpu_before=$(cpu_seconds)
        json_export >/dev/null
        record_rate "$samples" "$(minus "$(cpu_seconds)" "$cpu_before")" out_samples_per_cpu_second
    done
    log "$scenario $server run $run: $samples samples, statuses $(field_of statuses)"
    kill_server
    rm -rf "$data"
}
