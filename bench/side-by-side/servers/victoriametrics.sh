# VictoriaMetrics, single node.

# The fleet scenarios use none of these.
vm_settings=(-retentionPeriod=100y -search.maxUniqueTimeseries=20000000 -search.maxSamplesPerQuery=10000000000 -search.maxQueryDuration=10m
    -search.disableCache -search.latencyOffset=0s)

vm_find() { vm_binary=$(find_peer victoria-metrics victoria-metrics-prod) || fetch_peer victoria-metrics && vm_binary=$(find_peer victoria-metrics victoria-metrics-prod); }

# Debian's build has no version string, so fall back to the binary's hash.
vm_version() {
    local version
    version=$("$vm_binary" -version 2>&1 | head -1)
    echo "${version:-sha256 $(sha256sum "$vm_binary" | cut -c1-16)}"
}

vm_policy() { echo "none: rows are acknowledged from memory and reach the disk within about 5 s (-inmemoryDataFlushInterval)"; }
vm_formats() { echo "line-protocol remote-write otlp json-lines"; }

vm_start() {
    exec "$vm_binary" -storageDataPath="$data" -httpListenAddr="127.0.0.1:$port" -loggerLevel=WARN -http.connTimeout=1h "${vm_settings[@]}"
}

vm_write_url() {
    case $1 in
        remote-write) echo "$url/api/v1/write" ;;
        otlp*) echo "$url/opentelemetry/v1/metrics" ;;
        json-lines) echo "$url/api/v1/import" ;;
        *) echo "$url/write?precision=ns" ;;
    esac
}

vm_ready_path() { echo /health; }
vm_is_ready() { curl -sf -o /dev/null "$url$(vm_ready_path)"; }

vm_settle() {
    curl -sf -o /dev/null "$url/internal/force_flush"
    curl -sf -o /dev/null "$url/internal/force_merge"
    settle_disk
}

vm_query() { promql_value "$@"; }

# Recent writes become visible to queries only after a flush.
vm_make_visible() { curl -sf -o /dev/null "$url/internal/force_flush"; }

vm_count() {
    vm_make_visible
    promql_count
}

vm_syncs() { echo -; }
