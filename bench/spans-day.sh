#!/usr/bin/env bash
# Prints a server's CPU time for the increase of a meter on one day out of ten years, alone and beside meters that ended long ago. See bench/README.md.
set -euo pipefail
server=${1:?Usage: bench/spans-day.sh SERVER [REQUESTS]}
requests=${2:-3000}
url=http://127.0.0.1:29732
work=$(mktemp -d)
"$server" --data-dir "$work/data" --listen $url --otlp-listen none > "$work/log" 2>&1 &
pid=$!
trap 'kill $pid; wait $pid || true; rm -rf "$work"' EXIT
curl -fsS --retry 60 --retry-all-errors --retry-delay 1 -o /dev/null $url/-/ready 2> /dev/null

# The meter reports every 5 minutes from 2016 on. Each of the 10,000 others has 20 readings, in one of the first two years.
awk 'BEGIN {
    for (i = 0; i < 3653 * 288; i++) printf "alone,id=m kwh=%.2f %d\nbeside,id=m kwh=%.2f %d\n", i / 4, 1451606400 + 300 * i, i / 4, 1451606400 + 300 * i
    for (i = 0; i < 200000; i++) printf "beside,id=old%d kwh=%d %d\n", i / 20, i % 20, 1451606400 + 300 * i
}' | split -l 100000 --filter "curl -fsS --data-binary @- '$url/write?db=bench&precision=s'"
curl -fsS -X POST -o /dev/null $url/api/v1/admin/tsdb/compact

ticks() { awk '{ print $14 + $15 }' "/proc/$pid/stat"; }

# Prints the median of 5 rounds, in microseconds for a request. A round before them warms the server up.
cpu_of() {
    local round before
    for round in 0 1 2 3 4 5; do
        before=$(ticks)
        curl -fsS -G "$url/api/v3/query_sql?db=bench&n=[1-$requests]" --data-urlencode "q=$1" > "$work/answers"
        [ $round = 0 ] || echo $((($(ticks) - before) * 1000000 / $(getconf CLK_TCK) / requests))
    done | sort -n | sed -n 3p
}

for table in alone beside; do
    for day in 2025-12-30 2021-06-15 2018-06-15; do
        query="SELECT id, increase(kwh) FROM $table WHERE time >= '$day' AND time < '$day'::timestamp + INTERVAL '1 day' GROUP BY 1"
        printf '%-6s %s: %s µs\n' $table $day "$(cpu_of "$query")"
    done
done
