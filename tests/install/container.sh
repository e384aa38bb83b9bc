#!/usr/bin/env bash
# Builds and runs the container image without a registry: the base image is assembled from the host's libraries. Requires root and buildah.
. "$(dirname "$0")/lib.sh"
export BUILDAH_ISOLATION=chroot
buildah=(buildah --root "$work/images" --runroot "$work/run" --storage-driver vfs)

mkdir -m 755 base && mkdir -m 1777 base/tmp
mkdir -p base/usr/bin && ln -s usr/bin base/bin
ssl=$(ldconfig -p | awk '$1 == "libssl.so.3" && !found++ { print $NF }')
{ echo "$ssl"; ldd "$ssl" "$artifacts/container/$architecture"/{Tsdb.Server,libcoreclr.so} | grep -o '/[^ ]* (' | tr -d '( '; } | sort -u | xargs cp --parents -t base
printf 'FROM scratch\nCOPY . /\n' > base.Containerfile
"${buildah[@]}" build --quiet --file "$work/base.Containerfile" --tag base base

# Sets $container and $command. TARGETARCH is empty, as with Docker's legacy builder.
create() {
    "${buildah[@]}" build --quiet --pull-never --build-arg BASE=localhost/base --build-arg TARGETARCH= --tag tsdb --file "$artifacts/container/$1" \
        "$artifacts/container"
    container=$("${buildah[@]}" from --pull-never localhost/tsdb)
    read -ra command <<< "$("${buildah[@]}" inspect \
        --format '{{with .OCIv1.Config}}{{range .Entrypoint}}{{.}} {{end}}{{range .Cmd}}{{.}} {{end}}{{end}}' "$container")"
}

create Containerfile
start "${buildah[@]}" run "$container" -- "${command[@]}"
expect 401 curl -s -w '%{http_code}' "$address/write" --data-binary 'room value=1'
token=$("${buildah[@]}" run "$container" -- tsdb token create admin --allow read,write,admin --server "$address" | grep -o '^tsdb_[-_A-Za-z0-9]*')
curl -fsS -H "Authorization: Bearer $token" "$address/write" --data-binary 'room value=21.5'
expect 21.5 "${buildah[@]}" run "$container" -- tsdb query room --server "$address" --token "$token"
expect 'Ready: /data' cat log
expect 1654 find images -name TOKENS -printf %U
expect 700 stat -c %a "$("${buildah[@]}" mount "$container")/data"
kill "$server" && wait "$server" || true

create Containerfile.prometheus
start "${buildah[@]}" run "$container" -- "${command[@]}"
expect 'job_name: prometheus' curl -fsS "$address/api/v1/status/config"
expect 401 curl -s -w '%{http_code}' "$address/write" --data-binary 'room value=1'
expect 'Ready: /prometheus' cat log
expect 65534 find images -name MANIFEST -printf '%U '
echo "The container works."
