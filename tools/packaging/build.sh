#!/usr/bin/env bash
# Builds all release artifacts: NuGet packages of the libraries and the tool, an archive per platform, Debian packages, a container build context
# and the Helm chart.
set -euo pipefail
umask 022
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1

usage="Usage: $0 [--output DIR] [--programs DIR] [PLATFORM...]
  PLATFORM    linux-x64, linux-arm64, osx-arm64, win-x64 (default: these four), linux-musl-x64, win-arm64
              The platform of a Linux build machine gets the native server, and also packages named portable.
  --output    output directory (default: artifacts/)
  --programs  prebuilt server and tool for one PLATFORM; skips compilation and the NuGet packages"

fail() { echo "$*" >&2; exit 1; }
step() { echo "[${SECONDS} s] $*"; }
need() { command -v "$1" > /dev/null || fail "$1 is required for $2, but is not installed."; }

output=$root/artifacts programs='' platforms=()
while [ $# -gt 0 ]; do
    case $1 in
        --output) output=${2:?$usage}; shift ;;
        --programs) programs=${2:?$usage}; shift ;;
        linux-x64 | linux-arm64 | linux-musl-x64 | osx-arm64 | win-x64 | win-arm64) platforms+=("$1") ;;
        -h | --help) echo "$usage"; exit 0 ;;
        *) fail "$1 is neither an option nor a platform. $usage" ;;
    esac
    shift
done
[ -z "$programs" ] || [ ${#platforms[@]} -eq 1 ] || fail "--programs requires exactly one platform. $usage"
[ ${#platforms[@]} -gt 0 ] || platforms=(linux-x64 linux-arm64 osx-arm64 win-x64)
[[ ${platforms[*]} != *win-* ]] || need zip "the Windows archives"
[ -n "$programs" ] || need npm "the web UI"

# The programs include the .NET runtime, whose own notices are installed next to the SDK directory.
dotnet_notices=$(dotnet --list-sdks | sed -n '$s/.*\[\(.*\)\].*/\1/p')/../ThirdPartyNotices.txt
[ -f "$dotnet_notices" ] || fail "$dotnet_notices is missing: install a complete .NET SDK."

version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' "$root/Directory.Build.props")
mkdir -p "$output"
output=$(cd "$output" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The portable server and the tool share one .NET runtime.
publish() {
    local platform=$1 directory=$2
    dotnet publish "$root/tools/Tsdb.Tool" -c Release -r "$platform" --self-contained -o "$directory" -v quiet
    dotnet publish "$root/src/Tsdb.Server" -c Release -r "$platform" -o "$work/server" -p:WebPage=required "${@:3}"
    cp -R "$work/server/." "$directory"
    rm -r "$work/server"
}

is_native() { [ ! -f "$1/Tsdb.Server.dll" ]; }

archive() {
    local name=$1
    if [[ $name == *-win-* ]]; then
        cp "$here/install-service.cmd" "$work/$name"
        rm -f "$output/$name.zip"
        (cd "$work" && zip -qr "$output/$name.zip" "$name")
    else
        tar -czf "$output/$name.tar.gz" --owner=0 --group=0 -C "$work" "$name"
    fi
}

debian() {
    local directory=$1 architecture=$2 suffix=$3 tree=$work/debian glibc=2.27
    command -v dpkg-deb > /dev/null || { echo "Skipping the Debian package: dpkg-deb is not installed." >&2; return; }
    mkdir -p "$tree"/{DEBIAN,etc/tsdb,usr/bin,usr/lib/systemd/system,usr/share/doc/tsdb}
    cp -R "$directory" "$tree/usr/lib/tsdb"
    mv "$tree/usr/lib/tsdb/LICENSE" "$tree/usr/share/doc/tsdb/copyright"
    mv "$tree"/usr/lib/tsdb/THIRD-PARTY-NOTICES* "$tree/usr/share/doc/tsdb"
    ln -s ../lib/tsdb/tsdb "$tree/usr/bin/tsdb"
    ln -s ../lib/tsdb/Tsdb.Server "$tree/usr/bin/tsdb-server"
    install -m 644 "$here/debian/tsdb.service" "$tree/usr/lib/systemd/system"
    install -m 644 "$here/debian/tsdb.json" "$tree/etc/tsdb"
    install -m 755 "$here"/debian/{postinst,prerm,postrm} "$tree/DEBIAN"
    echo /etc/tsdb/tsdb.json > "$tree/DEBIAN/conffiles"
    if is_native "$directory"; then
        glibc=$(objdump -p "$directory/Tsdb.Server" | sed -n 's/.*GLIBC_\([0-9]\)/\1/p' | sort -V | tail -n 1)
        [ "$architecture" != amd64 ] || install -m 755 "$here/debian/preinst" "$tree/DEBIAN"
    fi
    sed "s/@VERSION@/$version/; s/@ARCHITECTURE@/$architecture/; s/@GLIBC@/$glibc/; s/@SIZE@/$(du -sk "$tree" | cut -f 1)/" \
        "$here/debian/control" > "$tree/DEBIAN/control"
    dpkg-deb --root-owner-group -Zgzip -z6 --build "$tree" "$output/tsdb_${version}_$architecture$suffix.deb" > /dev/null
    rm -r "$tree"
}

container() {
    local directory=$1 architecture=$2 context=$output/container own=amd64 file
    rm -rf "${context:?}/$architecture"
    mkdir -p "$context"/{volume,prometheus/{bin,config,volume}}
    install -d -m 700 "$context/volume/data"
    install -d -m 770 "$context/prometheus/volume/prometheus"
    install -m 644 "$here/prometheus.yml" "$context/prometheus/config"
    ln -sf /usr/lib/tsdb/Tsdb.Server "$context/prometheus/bin/prometheus"
    cp -R "$directory" "$context/$architecture"
    case $(uname -m) in aarch64 | arm64) own=arm64 ;; esac
    for file in Containerfile Containerfile.prometheus; do
        sed "s/DEFAULTARCH=.*/DEFAULTARCH=$own/" "$here/$file" > "$context/$file"
    done
}

# Wraps the programs in $work/programs.
package() {
    local platform=$1 suffix=$2
    local name=tsdb-$version-$platform$suffix
    mv "$work/programs" "$work/$name"
    rm -f "$work/$name"/*.xml # XML documentation files
    cp -R "$root/LICENSE" "$here/THIRD-PARTY-NOTICES.txt" "$root/tools/monitoring" "$work/$name"
    cp "$dotnet_notices" "$work/$name/THIRD-PARTY-NOTICES.dotnet.txt"
    chmod -R u+w,go-w,a+rX "$work/$name"
    archive "$name"
    case $platform in
        linux-x64) debian "$work/$name" amd64 "$suffix"; container "$work/$name" "amd64$suffix" ;;
        linux-arm64) debian "$work/$name" arm64 "$suffix"; container "$work/$name" "arm64$suffix" ;;
    esac
    rm -r "${work:?}/$name"
}

if [ -z "$programs" ]; then
    step "NuGet packages"
    for library in AspNetCore Aspire.Hosting Client Rules; do # each also packs the libraries that it references
        dotnet pack "$root/src/Tsdb.$library" -c Release -o "$output" -v quiet -p:WebPage=required -p:Precompile=all
    done
    dotnet pack "$root/tools/Tsdb.Tool" -c Release -o "$output" -v quiet
fi

for platform in "${platforms[@]}"; do
    step "$platform"
    if [ -z "$programs" ]; then publish "$platform" "$work/programs"; else cp -R "$programs" "$work/programs"; fi
    if [ -z "$programs" ] && is_native "$work/programs"; then
        package "$platform" ""
        publish "$platform" "$work/programs" -p:PublishAot=false
        package "$platform" -portable
    else
        package "$platform" ""
    fi
done

# A packaged Helm chart is an archive of a directory with the chart's name.
cp -R "$here/helm" "$work/tsdb"
tar -czf "$output/tsdb-$version.tgz" --owner=0 --group=0 -C "$work" tsdb

cd "$output"
shopt -s nullglob
if command -v sha256sum > /dev/null; then checksum=(sha256sum); else checksum=(shasum -a 256); fi
"${checksum[@]}" -- *.nupkg *.tar.gz *.tgz *.zip *.deb > SHA256SUMS
step "Artifacts in $output:"
ls
