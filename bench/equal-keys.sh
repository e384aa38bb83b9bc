#!/usr/bin/env bash
# Prints a server's CPU time for 2 M rows of line protocol under each rule for equal keys: when they are new, and when they are repeated. See bench/README.md.
set -euo pipefail
server=${1:?Usage: bench/equal-keys.sh SERVER}
url=http://127.0.0.1:29733
work=$(mktemp -d)
"$server" --data-dir "$work/data" --listen $url --otlp-listen none > "$work/log" 2>&1 &
pid=$!
trap 'kill $pid; wait $pid || true; rm -rf "$work"' EXIT
curl -fsS --retry 60 --retry-all-errors --retry-delay 1 -o /dev/null $url/-/ready 2> /dev/null

awk 'BEGIN {
    for (i = 0; i < 2000000; i++) {
        printf "meter,id=m%d kwh=%.2f,volts=%.1f,state=%di %d\n", i % 200, i / 800, 228 + (i * 7) % 41 / 10, i % 3, 1767225600 + int(i / 200) * 10
    }
}' | split -l 50000 - "$work/part-"

ticks() { awk '{ print $14 + $15 }' "/proc/$pid/stat"; }

# send RULE ROUND: prints the milliseconds of CPU time that all parts take.
send() {
    local before part
    before=$(ticks)
    for part in "$work"/part-*; do curl -fsS --data-binary "@$part" "$url/write?db=$1$2&precision=s&duplicates=$1"; done
    echo $((($(ticks) - before) * 1000 / $(getconf CLK_TCK)))
}

median() { tail -n 3 "$work/$1" | cut -d ' ' -f "$2" | sort -n | sed -n 2p; }

# The first round warms the server up.
for round in 0 1 2 3; do
    for rule in overwrite reject keep; do echo "$(send $rule $round) $(send $rule $round)" >> "$work/$rule"; done
done

for rule in overwrite reject keep; do printf '%-9s new: %s ms, repeated: %s ms\n' $rule "$(median $rule 1)" "$(median $rule 2)"; done
