#!/usr/bin/env bash
# Downloads missing third-party programs that the tests run, and unpacks the current Debian releases under the home directory, where tests look
# for them. Installs nothing and does not need root. Requires apt, and micromamba for SeaweedFS, DuckDB, pyarrow, Mosquitto, nginx,
# actionlint and Helm; without them, the affected checks are skipped.
set -euo pipefail
target=$HOME/.cache/tsdb-peers

entries=(weed:seaweedfs duckdb:duckdb-cli actionlint:actionlint helm:kubernetes-helm nginx:nginx mosquitto:mosquitto mosquitto_pub:mosquitto
    mosquitto_passwd:mosquitto)
[ "${TSDB_LONG:-}" != 1 ] || entries+=(etcd:etcd kube-apiserver:kubernetes-server)
status=0
for entry in "${entries[@]}"; do
    program=${entry%:*} package=${entry#*:}
    if ! command -v "$program" > /dev/null && [ ! -x "$target/usr/bin/$program" ] && command -v micromamba > /dev/null; then
        mkdir -p "$target/usr/bin"
        [ -d "$target/$package/bin" ] || micromamba create --yes --quiet --prefix "$target/$package" --channel conda-forge "$package" || true
        path=$target/$package/sbin/$program
        [ -x "$path" ] || path=$target/$package/bin/$program
        [ -x "$path" ] && ln -sf "$path" "$target/usr/bin/$program" || { echo "$package could not be installed."; status=1; }
    fi
done

# A Python with only the parts of pyarrow that the tests use. One that lacks Parquet is replaced.
if ! command -v pyarrow-python > /dev/null && ! "$target/usr/bin/pyarrow-python" -c 'import pyarrow.parquet' 2> /dev/null && command -v micromamba > /dev/null; then
    mkdir -p "$target/usr/bin"
    micromamba create --yes --quiet --no-pyc --prefix "$target/pyarrow" --channel conda-forge pyarrow-core libarrow-flight libparquet pandas python-duckdb \
        && ln -sf "$target/pyarrow/bin/python" "$target/usr/bin/pyarrow-python" || { echo "pyarrow could not be installed."; status=1; }
fi

packages=()
for program in prometheus:prometheus promtool:promtool vmctl:victoria-metrics influx:influxdb-client influxd:influxdb \
    prometheus-alertmanager:prometheus-alertmanager prometheus-node-exporter:prometheus-node-exporter; do
    command -v "${program%:*}" > /dev/null || [ -x "$target/usr/bin/${program%:*}" ] || packages+=("${program#*:}")
done
[ ${#packages[@]} -gt 0 ] || exit $status

keyring=/usr/share/keyrings/debian-archive-keyring.gpg
[ -e $keyring ] || { echo "$keyring is missing: install the package debian-archive-keyring." >&2; exit 1; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial" "$work/cache/archives/partial" "$target"
echo "deb [signed-by=$keyring] http://deb.debian.org/debian sid main" > "$work/sources.list"
apt=(apt-get -qq -o "APT::Sandbox::User=$(id -un)" -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=/dev/null
    -o Acquire::Retries=0 -o Acquire::http::Timeout=15 # fail fast when offline
    -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work/cache")
"${apt[@]}" update
cd "$work"
"${apt[@]}" download "${packages[@]}"
for package in *.deb; do dpkg -x "$package" "$target"; done
echo "Unpacked into $target: ${packages[*]}"
exit $status
