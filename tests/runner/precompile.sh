# Precompiles a copy of the server (ReadyToRun). The end-to-end tests start hundreds of servers, each of which would otherwise spend seconds in the JIT compiler.

# Prints the path of the compiler that matches the SDK. It is a NuGet package, which only a project outside the checkout restores without a lock file.
find_crossgen() (
    directory=$(mktemp -d)
    trap 'rm -rf "$directory"' EXIT
    cp global.json "$directory"
    cd "$directory" || exit
    echo '<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup><TargetFramework>net10.0</TargetFramework><PublishReadyToRun>true</PublishReadyToRun>
        <RuntimeIdentifier>$(NETCoreSdkPortableRuntimeIdentifier)</RuntimeIdentifier><SelfContained>false</SelfContained></PropertyGroup></Project>' > a.csproj
    dotnet msbuild -restore -t:ResolveFrameworkReferences -getItem:ResolvedCrossgen2Pack | sed -n 's|.*"PackageDirectory": "\(.*\)".*|\1/tools/crossgen2|p'
)

# Sets TSDB_SERVER_DIR if all end-to-end tests run. For fewer, it would cost more than it saves.
precompile_server() {
    [ -z "${TSDB_SERVER_DIR:-}" ] && [ "$(uname)" = Linux ] && is_listed "$(run_of Tsdb.EndToEnd.Tests)" "$runs" || return 0
    local built=src/Tsdb.Server/bin/Release/net10.0 copy=$PWD/artifacts/test-server compiler framework references=()
    compiler=$(find_crossgen)
    [ -x "$compiler" ] || { echo "The ReadyToRun compiler is not available, so the tests take longer."; return; }

    for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
        references+=(-r "$(dotnet --list-runtimes | sed -n "s|^$framework \(10\.[^ ]*\) \[\(.*\)\]|\2/\1|p" | tail -1)/*.dll")
    done

    rm -rf "$copy"
    cp -R "$built" "$copy"

    # The vectorized code is compiled only for a known instruction set.
    if (cd "$built" && printf '%s\0' ./*.dll | xargs -0 -P 2 -I {} "$compiler" {} -o "$copy/{}" -r './*.dll' "${references[@]}" --instruction-set native) \
        > "$logs/precompile.log" 2>&1; then
        export TSDB_SERVER_DIR=$copy
    else
        echo "The server could not be precompiled, so the tests take longer. See $logs/precompile.log."
    fi
}
