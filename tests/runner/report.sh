# Times the phases, writes the summary, and prints the failures and the totals.

# phase NAME FUNCTION
phase() {
    local started=$SECONDS
    "$2"
    printf '%6d s  %s\n' $((SECONDS - started)) "$1" >> "$logs/phases"
}

# Prints the 20 fixtures whose setup and tests took longest. They run concurrently, so a time includes the wait for a CPU.
# NUnit's own duration of a fixture also includes the time in which one of its tests waits to run alone.
print_slowest() {
    cat "$logs"/*/*.xml 2> /dev/null | awk '
        function attribute(name,    text) { text = substr($0, index($0, " " name "=\"") + length(name) + 3); return substr(text, 1, index(text, "\"") - 1) }
        function start(    time) { split(substr(attribute("start-time"), 12), time, ":"); return time[1] * 3600 + time[2] * 60 + time[3] }
        /<test-suite type="TestFixture"/ { name[++n] = attribute("fullname"); began = start() }
        /<test-case .* label="Explicit"/ { next }
        /<test-case / {
            waited = (start() - began + 86400) % 86400
            if (!(n in setup) || waited < setup[n]) setup[n] = waited
            tests[n] += attribute("duration")
        }
        END { for (n in setup) printf "%6.0f s  %s\n", setup[n] + tests[n], name[n] }' \
        | sed 's/&quot;/"/g' | sort -rn | awk 'NR == 1 { print "The slowest fixtures:" } NR <= 20'
}

# Prints the 10 runs that used the most CPU time, with the processes that they started. On few cores, their sum decides the duration.
print_costliest() {
    cat "$logs"/*/time 2> /dev/null | awk '{ $2 += $1; $1 = ""; print }' | sort -rn \
        | awk 'NR == 1 { print "The CPU time and duration of the projects:" } NR <= 10 { cpu = $1; wall = $2; $1 = $2 = ""; printf "%6d s %5d s%s\n", cpu, wall, $0 }'
}

print_skipped() {
    local suite source
    grep '^  Skipped ' "$logs/all.log" | sed 's/ \[[^][]*\]$//' | sort -u | cut -c 1-200
    while IFS=$'\t' read -r suite source; do
        [ -d "${TSDB_CONFORMANCE_DIR:-../shared/conformance}/$suite" ] || echo "  Missing suite $suite, from $source"
    done < tests/data/third-party.tsv
}

# Repeats each failure with its message, up to the stack trace.
print_failures() {
    awk '/^(  Failed |TearDown failed for test fixture)/ { left = 60 } /^ *Stack ?Trace:/ { left = 0 }
        left == 1 { $0 = "  The rest is in artifacts/tests/all.log." } left-- > 0 && NF' "$logs/all.log" | cut -c 1-500
    sed -n '/^The test running when the crash occurred/,/^$/{/^Tsdb/s/^/  Hung or crashed: /p}' "$logs/all.log"
}

# Prints the totals. Fails if tests were selected, but none has run.
print_totals() {
    awk -v status="$status" -v has_runs="${runs:+1}" '
        match($0, /Failed: +[0-9]+, Passed: +[0-9]+, Skipped: +[0-9]+/) {
            split(substr($0, RSTART, RLENGTH), n, /[^0-9]+/); failed += n[2]; passed += n[3]; skipped += n[4]
        }
        /^ +Tests +[0-9]/ { for (i = 3; i <= NF; i++) if ($i == "passed") passed += $(i - 1); else if ($i == "failed") failed += $(i - 1) } # web UI tests
        END {
            is_empty = has_runs && status == 0 && passed + failed + skipped == 0
            if (is_empty) print "No test matches."
            if ((status != 0 || is_empty) && failed == 0) failed = 1 # the build or a test host failed without counting a test
            printf "%d passed, %d failed", passed, failed
            if (skipped > 0) printf ", %d skipped", skipped
            printf "\n"
            exit is_empty
        }' "$logs/all.log"
}

report() {
    cat "$logs/build.log" "$logs"/*/log > "$logs/all.log" 2> /dev/null
    {
        print_slowest
        print_costliest
        echo "The phases:"
        cat "$logs/phases"
        print_skipped
    } > "$logs/summary"
    print_failures
    grep -hs '^Skipping ' "$logs"/*.out
    [ -z "${omitted:-}" ] || echo "Not run, although they depend on the changes: $omitted"
    echo "This took $SECONDS s. The logs are in ${logs#"$PWD"/}, whose file summary has the skipped and the slowest tests."
    print_totals || status=1
}
