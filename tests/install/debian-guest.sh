#!/usr/bin/env bash
# Runs inside the virtual machine that debian.sh boots.
set -Eeuxo pipefail
trap 'journalctl --no-pager -u tsdb' ERR
has_sample() { curl -fsS http://127.0.0.1:9201/api/v1/query -d 'query=last_over_time(room[1d])' | grep '"21.5"'; }
property() { systemctl show --value --property "$1" tsdb; }
await_ready() { until [ "$(property ActiveState)" = active ]; do sleep 1; done; } # dpkg only queues the start

dpkg --install /root/tsdb.deb
await_ready
curl -fsS http://127.0.0.1:9201/write --data-binary 'room value=21.5'
curl -fsS -X POST http://127.0.0.1:9201/api/v1/admin/tsdb/compact
curl -fsS -X POST http://127.0.0.1:9201/api/v1/admin/tsdb/snapshot
curl -fsS http://127.0.0.1:9201/metrics | grep '^dotnet_process_memory'
tsdb query 'last_over_time(room[1d])' | grep 21.5
systemctl is-enabled tsdb
[ "$(stat -c %U "/proc/$(property MainPID)") $(stat -c %U:%a /var/lib/tsdb)" = 'tsdb tsdb:700' ]
systemd-analyze security --no-pager --threshold 20 tsdb | tail -n 1

systemctl reload tsdb
until journalctl --no-pager -u tsdb | grep 'reload after SIGHUP'; do sleep 1; done

# systemd restarts the service after a kill.
systemctl kill --signal KILL tsdb
until [ "$(property NRestarts) $(property ActiveState)" = '1 active' ]; do sleep 5; done
has_sample

# An upgrade shuts the server down cleanly and keeps settings and samples.
echo '// mine' >> /etc/tsdb/tsdb.json
dpkg --install /root/tsdb.deb
await_ready
journalctl --no-pager -u tsdb | grep 'Closed: everything is on disk'
grep mine /etc/tsdb/tsdb.json
has_sample

dpkg --purge tsdb
[[ $(property ActiveState) = inactive && ! -e /etc/tsdb && ! -e /usr/lib/tsdb && -e /var/lib/tsdb/MANIFEST ]]
echo "The Debian package works."
