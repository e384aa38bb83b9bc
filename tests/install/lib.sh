# What the tests of installations share. Each takes the folder that tools/packaging/build.sh has filled, and works in a temporary one.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
made=$(cd "${1:?Usage: $0 FOLDER, which tools/packaging/build.sh has filled}" && pwd)
architecture=$(dpkg --print-architecture)
work=$(mktemp -d)
cd "$work"
server=
trap '[ -z "$server" ] || { kill "$server" && wait "$server"; } || true; rm -rf "$work"' EXIT

fail() { echo "FAILED: $*" >&2; exit 1; }

# Starts a server by the command given, on a free port, and waits until it is ready. Sets server and address.
start() {
    : > log
    "$@" --listen http://127.0.0.1:0 --otlp-listen none >> log 2>&1 &
    server=$!
    local deadline=$((SECONDS + 300))
    until grep -q 'Ready:' log && grep -q 'listens on' log; do
        kill -0 "$server" && [ $SECONDS -lt $deadline ] || fail "the server did not start: $(cat log)"
        sleep 0.2
    done
    address=$(grep -o 'http://127.0.0.1:[0-9]*' log | tail -n 1)
}

stop() { kill "$server"; wait "$server" || fail "the server did not stop well: $(cat log)"; server=; }

# expect TEXT COMMAND...
expect() {
    local said
    said=$("${@:2}" 2>&1) && [[ $said == *"$1"* ]] || fail "${*:2} does not say $1: $said"
}
