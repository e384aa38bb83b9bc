# Generates each scenario's data once, in $work/data. File names encode all parameters.

# Prints lines for $1 hosts and $2 points, starting at time $3.
generate() { dotnet "$tool_dir/tsdb.dll" generate --set cpu-only --hosts "$1" --points "$2" --start "$3" --out - 2>/dev/null; }

# Prepares file $1 from stdin unless it exists. Remaining arguments go to loadgen.
prepare() {
    local file=$1
    shift
    loadgen prepare --lines - --out "$file.part" "$@" >&2 && mv "$file.part" "$file"
}

# Gives every $1 lines new host names, to simulate series churn.
churn() { awk -v per="$1" '{ sub(/hostname=host_/, "hostname=host_" int((NR - 1) / per) "_"); print }'; }

# Keeps 2 tags and 1 field of each line, so that all series have one metric name.
one_field() { awk '{ split($1, tag, ","); split($2, field, ","); print tag[1] "," tag[2] "," tag[3], field[1], $3 }'; }

# Gives each line a mix of types as Telegraf's inputs have: 6 integers, 2 floats, a boolean, a mostly constant string and a string that keeps changing.
with_strings() {
    awk '{ split($2, f, ","); user = substr(f[1], index(f[1], "=") + 1) + 0; sub(/i$/, ".25", f[7]); sub(/i$/, ".5", f[8])
        printf "%s %s,%s,%s,%s,%s,%s,%s,%s,healthy=%s,status=\"%s\",uptime_format=\"%d days, %d:%02d\" %s\n", $1, f[1], f[2], f[3], f[4], f[5], f[6], f[7], f[8],
            (user < 95 ? "true" : "false"), (user < 95 ? "running" : "degraded"), $3 / 864e11 % 100, $3 / 36e11 % 24, $3 / 6e10 % 60, $3 }'
}

# Keeps every third timestamp of $1 hosts, for a 30 s interval.
every_third() { awk -v hosts="$1" 'int((NR - 1) / hosts) % 3 == 0'; }

# Sets body_file, data_end and data_range for a scenario and format; times in Unix seconds.
make_data() {
    local format=$1 per_request=$lines hosts=$hosts points=$points start late=0 name=$scenario
    case $scenario in
        small) hosts=100 points=1 per_request=100 ;;
        series | shards-series) hosts=$series_hosts points=3 name=series ;;
        shards) points=$shard_points ;;
        churn) hosts=$churn_hosts per_request=$churn_hosts points=$((churn_turns * churn_points)) ;;
        remote-write) per_request=200 points=$remote_points ;;
        otlp*) per_request=200 points=$otlp_points ;;
        json*short) points=$((json_points / 50)) per_request=$((hosts * 10)) ;; # the points per body determine the samples per JSON line
        json*) hosts=20 points=$json_points per_request=$((hosts * 10000)) ;;
        late) late=0.1 ;;
        queries | first | windows) if [[ $format == line-protocol ]]; then name=load; else name=queries per_request=200; fi ;;
        histograms) hosts=10000 points=420 per_request=500 ;;
        death | influxql) name=load ;;
        long | last) points=8640 name=long ;; # 1 day, resent with shifted timestamps for each further day
    esac
    start=1451606400
    # Prometheus only accepts recent samples once it has newer ones, so bodies older than 30 min are regenerated. Query scenarios
    # need identical timestamps on all servers, and send their samples in order.
    if [[ $format == remote-write && $name != queries && $name != histograms ]]; then start=$(($(date +%s) / 1800 * 1800 - 1800)); fi
    data_end=$((start + points * 10))
    data_range=$((points * 10 + 60))
    if [[ $scenario == long ]]; then data_end=$((start + long_days * 86400)); fi
    body_file=$work/data/$name-$format-$hosts-$points-$per_request-$start
    [[ -f $body_file ]] && return
    if [[ $scenario == json-gauges* ]]; then format=json-lines-gauges; fi
    if [[ $scenario == histograms ]]; then format=remote-write-histograms; fi
    log "generating $body_file"
    mkdir -p "$work/data"
    generate "$hosts" "$points" "$start" |
        case $scenario in
            churn) churn $((hosts * churn_points)) ;;
            long | last) one_field ;;
            strings) with_strings ;;
            histograms) every_third "$hosts" ;;
            *) cat ;;
        esac |
        prepare "$body_file" --format "$format" --lines-per-request "$per_request" --late-fraction "$late"
}
