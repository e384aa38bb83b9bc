# Scenario "last": the newest samples of 1 day and of 10 days of history, after compaction. The time should not depend on the history.

measure_last() {
    local history long_days
    data=$work/run/$server
    mkdir -p "$work/run"
    for history in one_day:1 ten_days:10; do
        long_days=${history#*:}
        rm -rf "$data" "$data".*
        start_server || return
        send "$1" "$body_file"
        log "$scenario $server run $run: $(field_of samples) samples, statuses $(field_of statuses)"
        "${server}_settle"
        ask_queries "${history%:*}"
        kill_server
    done
    rm -rf "$data"
}
