#!/usr/bin/env bash
# Traces the server's system calls to verify that each write is durable before it is acknowledged: the WAL write and the return of fdatasync
# must precede the 204 response. Requires strace and curl (apt-get install strace curl).
# usage: tests/trace-durability.sh [REQUESTS]      (default 20)
set -euo pipefail
cd "$(dirname "$0")/.."
requests=${1:-20}
work=$(mktemp -d)
trap 'kill "$(cat "$work/pid" 2>/dev/null)" 2>/dev/null || true; wait 2>/dev/null || true; rm -rf "$work"' EXIT

dotnet publish src/Tsdb.Server --configuration Release --output "$work/server" >/dev/null
port=$((20000 + RANDOM % 20000))
strace -f -y -ttt -s 40 -e trace=pwrite64,fdatasync,sendto,sendmsg -o "$work/trace" \
    bash -c "echo \$\$ >'$work/pid'; exec dotnet '$work/server/Tsdb.Server.dll' --data-dir '$work/data' --listen 'http://127.0.0.1:$port'" >"$work/log" 2>&1 &
for _ in $(seq 200); do curl -sf "http://127.0.0.1:$port/-/ready" >/dev/null && break; sleep 0.1; done
for i in $(seq "$requests"); do
    curl -sf --data-binary "traced,request=$i value=$i" "http://127.0.0.1:$port/write"
done
kill -TERM "$(cat "$work/pid")"
wait || true

# strace splits a call that another thread interrupts into two lines; use the second.
awk -v wanted="$requests" '
    /pwrite64\([0-9]+<[^>]*\/wal\// && !/unfinished/ { written++; synced = 0 }
    /fdatasync\([0-9]+<[^>]*\/wal\// && /unfinished/ { pending[$1] = 1 }
    /fdatasync\([0-9]+<[^>]*\/wal\// && / = 0$/ { synced = 1; syncs++ }
    /<\.\.\. fdatasync resumed>/ && / = 0$/ && pending[$1] { synced = 1; syncs++; delete pending[$1] }
    /HTTP\/1\.1 204/ {
        responses++
        if (!synced) { print "responded before fdatasync: " $0; bad++ }
        synced = 0
    }
    END {
        printf "%d responses, %d WAL writes, %d completed syncs, %d responses before their sync\n", responses, written, syncs, bad
        exit bad > 0 || responses < wanted
    }' "$work/trace"
