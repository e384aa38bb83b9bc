#!/usr/bin/env bash
# Runs a short form of each scenario in releases.txt on the previous release and on this checkout, in turns, and lists what has become worse.
#   releases.sh [SCENARIO...]
# Exits with 1 if a figure is worse or missing. See bench/README.md.
set -uo pipefail

# shellcheck source=/dev/null
source "$(dirname "${BASH_SOURCE[0]}")/scenarios.sh"
# shellcheck source=/dev/null
source "$here/printed.sh"

max_pairs=6 max_seconds=1780
read -r commit version < <(sed -n 's/^previous_release=\(.*\) # /\1 /p' "$root/tests/previous-release.sh")
out=$work/releases url=http://127.0.0.1:$port found=ours settle_seconds=1 rounds=5 measures_sql=1
irregular_wait_seconds[ours]=1
TSDB_PEERS_DIR=${TSDB_PEERS_DIR:-$HOME/.cache/tsdb-peers/usr/bin} # of tests/get-clients.sh
duckdb_find || log "Python with pyarrow and DuckDB is missing, so the figures of SQL and Flight will be."
declare -A servers_of=([previous]=${TSDB_OLD_SERVER_DIR:-$work/$version/server} [current]=$server_dir)
declare -A source_of=([previous]=$work/$version/source [current]=$root)
declare -A overhead_of=([previous]=$work/$version/overhead [current]=$work/overhead)

row_of() { grep "^$1 |" "$here/releases.txt"; }

# The previous release is built once, outside the checkout, whose build settings it must not inherit.
build() {
    local old=$work/$version
    publish_clients
    [[ -d $old/source ]] || { mkdir -p "$old/part" && git -C "$root" archive "$commit" | tar -x -C "$old/part" && mv "$old/part" "$old/source"; } || exit 1
    [[ -x ${servers_of[previous]}/Tsdb.Server ]] || publish "$old/source/src/Tsdb.Server" "${servers_of[previous]}" -r linux-x64
    ours_find || { log "see $work/publish.log"; exit 1; }
    build_tests "${source_of[previous]}"
    build_tests "${source_of[current]}"
    [[ " $scenarios " == *" overhead "* ]] || return 0
    [[ -f $old/overhead/Tsdb.Overhead.dll ]] || publish "$old/source/bench/Tsdb.Overhead" "${overhead_of[previous]}"
    publish "$root/bench/Tsdb.Overhead" "${overhead_of[current]}"
}

# Each build has its own application, since the library runs in it.
measure_overhead() {
    local server=ours cpu memory
    read -r _ _ cpu memory < <(dotnet "${overhead_of[$build]}/Tsdb.Overhead.dll" "$seconds" | grep '^Tsdb  ') || return
    record cpu_us_per_request "$cpu"
    record rss_mb "$memory"
}

# Measures scenario $1 on both builds. The order alternates, so that a drift of the machine favors neither.
measure_pair() (
    local builds=(previous current) sizes size
    scenario=$1 listed_scenario=$1
    ((run % 2)) || builds=(current previous)
    IFS='|' read -r _ sizes _ < <(row_of "$scenario")
    for size in $sizes; do printf -v "${size%=*}" %s "${size#*=}"; done
    trap 'kill_server; kill_nodes' EXIT
    for build in "${builds[@]}"; do
        server_dir=${servers_of[$build]} results=$out/$build.csv
        if [[ $scenario == overhead ]]; then
            measure_overhead
        elif tests_of "$scenario" >/dev/null; then
            measure_printed "${source_of[$build]}"
        else
            measure_scenario
        fi
    done
)

judge() { awk -v scenarios="$scenarios" -f "$here/releases.awk" "$here/releases.txt" "$out/previous.csv" "$out/current.csv"; }

# Most figures that look worse in one pair are noise, so their scenarios are repeated until they no longer do.
compare() {
    local scenario suspects=$scenarios started
    local -A took
    SECONDS=0
    for ((run = 1; run <= max_pairs; run++)); do
        for scenario in $suspects; do
            ((run == 1 || SECONDS + ${took[$scenario]:-0} < max_seconds)) || continue
            started=$SECONDS
            measure_pair "$scenario" >>"$out/log" 2>&1
            took[$scenario]=$((SECONDS - started))
            log "pair $run of $scenario: ${took[$scenario]} s"
        done
        suspects=$(judge | awk '$NF == "WORSE" || $NF == "MISSING" { print $1 }' | uniq)
    done
}

scenarios=${*:-$(sed -n 's/^\([a-z-]*\) |.*/\1/p' "$here/releases.txt" | xargs)}
for scenario in $scenarios; do
    row_of "$scenario" >/dev/null || { log "Usage: $0 [SCENARIO...], of those in releases.txt"; exit 2; }
done

rm -rf "$out"
mkdir -p "$out"
touch "$out/previous.csv" "$out/current.csv"
build
compare
rm -f "$work"/data/fleet.* # their timestamps are only valid for this run
judge >"$out/table.txt"
echo "$(($(wc -l <"$out/table.txt") - 1)) figures against $version in $SECONDS s. The table and the log are in $out."
grep -qE '(WORSE|MISSING)$' "$out/table.txt" || { echo "None is over 15 % worse."; exit 0; }
sed -nE '1p; /(WORSE|MISSING)$/p' "$out/table.txt"
exit 1
