#!/usr/bin/env bash
# Cross-compiles the native server for arm64 and runs it under qemu-user: it opens data of x64, survives SIGKILL, and x64 opens what it wrote.
# Emulation has the memory ordering and the page size of the host, so this finds no races that need Arm's weaker ordering, and says nothing about speed.
# Needs Debian's qemu-user, gcc-aarch64-linux-gnu and libc6-dev-arm64-cross, and curl.
set -euo pipefail
cd "$(dirname "$0")/.."
[ $# -ge 1 ] || { echo "Usage: tests/arm64.sh X64_SERVER_DIRECTORY [ARM64_SERVER_DIRECTORY]" >&2; exit 2; }
work=$(mktemp -d)
x64=$1 arm64=${2:-$work/server} pid=''
trap '[ -z "$pid" ] || kill -9 "$pid"; rm -rf "$work"' EXIT

if [ ! -x "$arm64/Tsdb.Server" ]; then
    mkdir "$work/source"
    git ls-files -z | tar -c --null -T - | tar -x -C "$work/source"
    # The SDK passes an option of clang, which gcc rejects.
    printf '%s\n' '#!/bin/bash' 'exec aarch64-linux-gnu-gcc "${@/--target=*/-pipe}"' > "$work/gcc"
    chmod +x "$work/gcc"
    dotnet publish "$work/source/src/Tsdb.Server" --runtime linux-arm64 --output "$arm64" \
        -p:CppCompilerAndLinker="$work/gcc" -p:ObjCopyName=aarch64-linux-gnu-objcopy
fi

start() {
    "$@" --data-dir "$work/data" --listen http://127.0.0.1:0 > "$work/log" 2>&1 &
    pid=$!
    for _ in $(seq 600); do
        url=$(sed -n 's/.* listens on //p' "$work/log")
        [ -z "$url" ] || ! curl -sf "$url/-/ready" > /dev/null || return 0
        sleep 0.2
    done
    cat "$work/log"
    exit 1
}

stop() { kill "-$1" "$pid"; wait "$pid" 2> /dev/null || [ "$1" = KILL ]; pid=''; }

write() {
    awk -v first="$1" 'BEGIN { for (i = first; i < first + 50000; i++)
        printf "m,device=d%d f=%.3f,n=90071992547%05di,on=%s,s=\"é%d\" %d\n", i % 50, sin(i) * 100, i % 99999, i % 3 ? "true" : "false", i % 7, 1700000000 + i }' \
        | curl -sf --data-binary @- "$url/write?db=site&precision=s"
}

compact() { curl -sf -X POST "$url/api/v1/admin/tsdb/compact"; }

results() {
    curl -sf -G "$url/query" -d db=site --data-urlencode 'q=SELECT * FROM m GROUP BY *; SELECT count(f), max(n), min(f) FROM m GROUP BY device'
    curl -sf -G "$url/api/v3/query_sql" -d db=site --data-urlencode 'q=SELECT s, count(*), max(f) FROM m GROUP BY s ORDER BY s'
    curl -sf -G "$url/api/v1/query" -d time=1700200000 --data-urlencode 'query=sum(count_over_time(m_f[3d]))'
}

same() { results | cmp - "$work/expected"; echo "$1: $(wc -c < "$work/expected") bytes of results are equal."; }

emulated=(qemu-aarch64 -L /usr/aarch64-linux-gnu "$arm64/Tsdb.Server")
start "$x64/Tsdb.Server"; write 0; compact; write 50000; results > "$work/expected"; stop KILL
[ -n "$(ls "$work/data/blocks")" ]
start "${emulated[@]}"; same "arm64 reads the blocks and the WAL of x64"
write 100000; compact; write 150000; results > "$work/expected"; stop KILL
grep -q '"200000"' "$work/expected"
start "${emulated[@]}"; same "arm64 recovers from SIGKILL"; stop TERM
start "$x64/Tsdb.Server"; same "x64 reads the data of arm64"; stop TERM
