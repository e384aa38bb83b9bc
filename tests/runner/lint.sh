# The linters of everything but C#, whose analyzers are part of the build.

start_linters() { [ ${#linters[@]} = 0 ] || in_background run_linters; }

run_linters() {
    local linter PATH=$PATH:$HOME/.cache/tsdb-peers/usr/bin
    while [ -n "${is_installing:-}" ] && [ ! -e "$logs/installed" ]; do sleep 1; done
    for linter in "${linters[@]}"; do "$linter"; done
}

check_chart() {
    local values
    command -v helm > /dev/null || { echo "Skipping the Helm chart lint: helm is not installed."; return; }
    for values in cluster.groups=0 cluster.groups=2,cluster.spread=zone,tls.secretName=a,tier.url=s3://a,tier.secretName=a,serviceMonitor.enabled=true; do
        run helm lint --strict --quiet tools/packaging/helm --set "image.repository=tsdb,$values"
    done
}

check_workflows() {
    command -v actionlint > /dev/null || { echo "Skipping the workflow lint: actionlint is not installed."; return; }
    run actionlint .github/workflows/*.yml
}

check_scripts() {
    command -v shellcheck > /dev/null || { echo "Skipping the shell script lint: shellcheck is not installed."; return; }

    # Excluded: the scripts share variables with the files they source, and those have no shebang.
    run shellcheck --severity warning --exclude SC2034,SC2148,SC2154 .ci/run bench/side-by-side/{,servers/}*.sh tests/{,install/,runner/}*.sh \
        tools/packaging/{,helm/}*.sh tools/packaging/debian/p*
}

check_page() {
    [ -x "$page/node_modules/.bin/tsc" ] || { echo "Skipping the web UI's type check, lint and unit tests: run 'npm ci' in $page."; return; }
    run npm run check --prefix "$page"
    run "$page/node_modules/.bin/biome" lint --error-on-warnings src/Tsdb.AspNetCore/wwwroot/app.js src/Tsdb.AspNetCore/wwwroot/style.css \
        tests/Tsdb.Browser.Tests/watch.js tests/Tsdb.EndToEnd.Tests/Clients/{,Influx3,Aedes}Node/program.mjs
    run env NO_COLOR=1 npm test --prefix "$page"
}
