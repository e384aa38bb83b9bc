# Helpers for the installation tests. Each test takes the output directory of tools/packaging/build.sh and runs in a temporary directory.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
artifacts=$(cd "${1:?Usage: $0 DIRECTORY, the output directory of tools/packaging/build.sh}" && pwd)
architecture=$(dpkg --print-architecture)
work=$(mktemp -d)
cd "$work"
server=
trap '[ -z "$server" ] || { kill "$server" && wait "$server"; } || true; rm -rf "$work"' EXIT

fail() { echo "FAILED: $*" >&2; exit 1; }

# Starts a server with the given command on a free port and waits until it is ready. Sets $server and $address.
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

stop() { kill "$server"; wait "$server" || fail "the server did not stop cleanly: $(cat log)"; server=; }

# expect TEXT COMMAND...
expect() {
    local output
    output=$("${@:2}" 2>&1) && [[ $output == *"$1"* ]] || fail "${*:2} did not print $1: $output"
}
