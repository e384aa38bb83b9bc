#!/usr/bin/env bash
# Unpacks the archive and the Debian package for the host architecture, and checks that the package can read the data written by the archive's server.
. "$(dirname "$0")/lib.sh"

(cd "$artifacts" && sha256sum --quiet --check SHA256SUMS)
tar -xzf "$artifacts"/tsdb-*-linux-"${architecture/amd64/x64}".tar.gz
dpkg-deb --extract "$artifacts"/tsdb_*_"$architecture".deb root

for directory in tsdb-*/ root/usr/share/doc/tsdb "$artifacts/container/$architecture"; do
    expect Sprache cat "$directory/THIRD-PARTY-NOTICES.txt"
    expect 'License notice for' cat "$directory/THIRD-PARTY-NOTICES.dotnet.txt"
done

start tsdb-*/Tsdb.Server
curl -fsS --noproxy '*' "$address/write" --data-binary 'room value=21.5'
expect '</html>' curl -fsS --noproxy '*' "$address/"
stop
"$(echo tsdb-*)/tsdb" verify data

# Use the command line of the systemd unit.
read -ra command < <(sed -n 's|^ExecStart=| |p' root/usr/lib/systemd/system/tsdb.service | sed 's| /| root/|g')
start "${command[@]}" --data-dir data
expect 21.5 root/usr/bin/tsdb query 'last_over_time(room[1h])' --server "$address"
stop
echo "The archive and the Debian package work."
