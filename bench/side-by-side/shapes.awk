# Summarizes the table shapes in the output of print_table. The variable "shapes" has their names, separated by |.

BEGIN { long_ms = 100; least_peer_ms = 2.5 }

{ median[$1, $2, $3] = $4 }

$2 == "ours" && $3 ~ /^compacted_.*_cpu_per_wall$/ {
    gsub(/^compacted_|_cpu_per_wall$/, "", $3)
    queries[$1] = queries[$1] " " $3
}

END {
    count = split(shapes, names, "|")
    for (i = 1; i <= count; i++) {
        shape = names[i]
        if (!(shape in queries)) continue
        printf "\n%s\n", shape
        if (has("duckdb", "compacted_geometric_mean_ms")) print_against_duckdb()
        if (has("ours", "writing_geometric_mean_ms")) print_writing()
        print_long_queries()
    }
}

function has(server, figure) { return (shape, server, figure) in median }
function ours(figure) { return median[shape, "ours", figure] }
function peer(figure) { return median[shape, "duckdb", figure] }
function ratio(figure) { return peer(figure) > 0 ? sprintf("%.2f", ours(figure) / peer(figure)) : "-" }
function different(state) { return has("duckdb", state "_different_answers") ? peer(state "_different_answers") + 0 : "not compared" }

# The highest ratio of a query's time in this state to its compacted time on that server, which counts as at least least_ms.
function worst(state, server, least_ms,    all, q, base_ms, value, highest, name) {
    for (q = split(queries[shape], all, " "); q > 0; q--) {
        base_ms = median[shape, server, "compacted_" all[q] "_ms"]
        value = ours(state "_" all[q] "_ms") / (base_ms > least_ms ? base_ms : least_ms)
        if (value > highest) { highest = value; name = all[q] }
    }
    return sprintf("%.2f (%s)", highest, name)
}

function print_against_duckdb() {
    printf "  to DuckDB: query time: geometric mean %s, worst %s; worst %s if DuckDB takes at least %.1f ms\n",
        ratio("compacted_geometric_mean_ms"), worst("compacted", "duckdb", 0.01), worst("compacted", "duckdb", least_peer_ms), least_peer_ms
    printf "  to DuckDB: CPU time of the load %s, disk space %s; different answers: compacted %s, after the writer %s\n",
        ratio("server_cpu_seconds"), ratio("disk_bytes"), different("compacted"), different("writing")
}

function print_writing() {
    printf "  beside a writer of %d rows/s, to compacted: geometric mean %.2f, worst %s\n", ours("writing_rows_per_second"),
        ours("writing_geometric_mean_ms") / ours("compacted_geometric_mean_ms"), worst("writing", "ours", 0.01)
}

function print_long_queries(    all, n, q, text) {
    n = split(queries[shape], all, " ")
    for (q = 1; q <= n; q++) {
        if (ours("compacted_" all[q] "_ms") > long_ms) text = text sprintf(" %.2f (%s)", ours("compacted_" all[q] "_cpu_per_wall"), all[q])
    }
    if (text) printf "  CPU time over wall time, of queries over %d ms:%s\n", long_ms, text
}
