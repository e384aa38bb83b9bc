#!/usr/bin/env bash
# Installs missing Debian packages: Chromium for the browser tests, ShellCheck, the x64 and arm64 assemblers, and the Python client of InfluxDB.
# With TSDB_LONG=1, also the tools of btrfs. Needs apt, and root or sudo.
set -euo pipefail
packages=(chromium-headless-shell fonts-dejavu-core fonts-liberation)
for browser in "${TSDB_CHROMIUM:-chromium-headless-shell}" chromium chromium-browser google-chrome; do
    ! command -v "$browser" > /dev/null || packages=()
done
command -v shellcheck > /dev/null || packages+=(shellcheck)
/usr/bin/python3 -c "import influxdb" 2> /dev/null || packages+=(python3-influxdb)
[ "${TSDB_LONG:-}" != 1 ] || command -v mkfs.btrfs > /dev/null || packages+=(btrfs-progs)
for target in x86_64-linux-gnu aarch64-linux-gnu; do
    command -v "$target-as" > /dev/null || packages+=("binutils-${target/_/-}")
done
[ ${#packages[@]} -gt 0 ] || exit 0

apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o Acquire::Retries=1 -o Acquire::http::Timeout=15 -o DPkg::Lock::Timeout=60)
[ "$(id -u)" -eq 0 ] || apt=(sudo -n "${apt[@]}")
"${apt[@]}" update || echo "Some apt package lists could not be updated."
"${apt[@]}" install --no-install-recommends "${packages[@]}" > /dev/null
