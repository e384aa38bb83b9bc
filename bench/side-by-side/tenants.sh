# Scenarios "token", "many" and "flood": loadgen starts its own servers, and measures one pair with and without the feature. TsdbServer only.

measure_tenants() {
    local server=ours name with without
    while IFS='|' read -r name with without; do
        name=$(sed -E 's|/s$|_per_second|; s/[^A-Za-z0-9]+/_/g' <<<"$name" | tr '[:upper:]' '[:lower:]')
        record "${name}_with" "$with"
        record "${name}_without" "$without"
    done < <(loadgen tenants "$scenario" --server "$server_dir/Tsdb.Server" --pairs 1 --scale "$scale" |
        sed -nE 's/^(.*): ([0-9.]+) against ([0-9.]+),.*/\1|\2|\3/p')
}
