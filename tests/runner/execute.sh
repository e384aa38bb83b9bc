# Executes runs. Each leaves its log, a TRX file and NUnit's report in a directory of its own.

# Executes one run, and prints its result as one line. The tests that fail are added to the file "failures", as a run.
execute_run() {
    local project mode selection options=() settings=() failed=0
    IFS=$'\t' read -r project mode selection <<< "$1"
    local title=$project results=$logs/$project
    if [ "$mode" = scalar ]; then
        title+=" without vector instructions" results+=.scalar
        options+=(-e DOTNET_EnableHWIntrinsic=0)
    elif [ "$mode" != vector ]; then
        title+=" ($mode)" results+=.$mode
    fi

    # Naming the assembly saves an MSBuild process. The hang detector is another process, so only tests that use sockets get it.
    ! is_listed "$project" "$process_projects" || options+=(--blame-hang-timeout 8min --blame-hang-dump-type none)
    [ "$selection" = all ] || settings=("NUnit.Where=$selection" NUnit.ExplicitMode=None)
    rm -rf "$results"
    mkdir -p "$results"
    local TIMEFORMAT="%0U %0S %0R $title"
    { time dotnet test "tests/$project/bin/Release/net11.0/$project.dll" --results-directory "$results" --logger "trx;LogFileName=$project.trx" \
        ${options[@]+"${options[@]}"} -- "NUnit.TestOutputXml=$results" ${settings[@]+"${settings[@]}"} > "$results/log" 2>&1; } 2> "$results/time" || failed=1
    printf '%-52s %s\n' "$title" "$(summarize_run "$results")"
    ((failed)) || return 0

    # Without a report, as after a crash, the whole run is repeated.
    local failures
    failures=$(select_failures "$results/$project.xml" 2> /dev/null)
    printf '%s\t%s\t%s\n' "$project" "$mode" "${failures:-$selection}" >> "$logs/failures"
    return 1
}

# Prints the counts and the duration of the run in a directory.
summarize_run() {
    local counts
    counts=$(sed -nE 's/.*Failed: +([0-9]+), Passed: +([0-9]+), Skipped: +([0-9]+).*/\2 passed, \1 failed, \3 skipped/p' "$1/log")
    echo "${counts:-no result}, $(cut -d ' ' -f 3 "$1/time") s"
}

# Prints a selection of the methods that have failed in NUnit's report, and of the fixtures whose teardown has.
select_failures() {
    sed -nE -e "s/.*<test-case .* methodname=\"([^\"]*)\" classname=\"([^\"]*)\".* result=\"Failed\".*/(class == '\2' and method == '\1')/p" \
        -e "s/.*<test-suite .* classname=\"([^\"]*)\".* site=\"TearDown\".*/(class == '\1')/p" "$1" | sort -u | paste -sd '|' -
}

execute_runs() {
    export -f execute_run summarize_run select_failures is_listed
    export logs process_projects
    tr '\n' '\0' <<< "$runs" | xargs -0 -n 1 -P 4 bash -c 'execute_run "$1"' bash || status=1
}

# Repeats the runs until one fails, each time with another seed, beside two busy processes per CPU.
stress() {
    local round busy=() rounds=${TSDB_STRESS_ROUNDS:-20} first_seed=${TSDB_SEED:-$((RANDOM * 1000))}
    while ((${#busy[@]} < 2 * $(getconf _NPROCESSORS_ONLN))); do
        # It also ends if this script is killed.
        while kill -0 $$ 2> /dev/null; do :; done &
        busy+=("$!")
    done

    for ((round = 0; round < rounds && status == 0; round++)); do
        echo "== Round $((round + 1)) of $rounds, TSDB_SEED=$((first_seed + round))"
        TSDB_SEED=$((first_seed + round)) execute_runs
        grep -qs '<test-case ' "$logs"/*/*.xml || break
    done
    kill "${busy[@]}"
    wait "${busy[@]}" 2> /dev/null
}
