#!/usr/bin/env bash
# Installs Debian's Chromium for the tests of the web page, unless there is one. Needs apt, and root or sudo.
set -euo pipefail
for browser in "${TSDB_CHROMIUM:-chromium-headless-shell}" chromium chromium-browser google-chrome; do
    ! command -v "$browser" > /dev/null || exit 0
done

apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o Acquire::Retries=1 -o Acquire::http::Timeout=15 -o DPkg::Lock::Timeout=60)
[ "$(id -u)" -eq 0 ] || apt=(sudo -n "${apt[@]}")
"${apt[@]}" update || echo "Not all of apt's lists are current."
"${apt[@]}" install --no-install-recommends chromium-headless-shell fonts-dejavu-core fonts-liberation > /dev/null
