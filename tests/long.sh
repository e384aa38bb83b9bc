#!/usr/bin/env bash
# The long form of the tests, in parts (long-parts.txt). Started by run.sh:
#   tests/run.sh long            the parts that have not passed with these sources yet
#   tests/run.sh long PART...    these parts
#   tests/run.sh long status     the last result of each part
# Results and logs are kept in artifacts/long. A skipped test fails its part, unless expected-skips.txt has its reason.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
state=$PWD/artifacts/long
mkdir -p "$state"
[ -s "$state/seed" ] || echo $((RANDOM * 1000 + 2)) > "$state/seed"
export TSDB_LONG=1 TSDB_SEED=${TSDB_SEED:-$(cat "$state/seed")}
changes=$(git diff HEAD; git ls-files -z --others --exclude-standard | xargs -0 -r git hash-object)
revision=$(git rev-parse --short=8 HEAD)${changes:+-$(git hash-object --stdin <<< "$changes" | cut -c 1-6)}
table=$(grep -v '^#' tests/long-parts.txt)
parts=$(cut -d ' ' -f 1 <<< "$table")

has_passed() { grep -qs "^passed at $revision " "$state/$1.result"; }

# step NAME COMMAND...: runs a command, and records its result with the sizes that the environment overrides.
step() {
    local name=$1 started=$SECONDS result=passed
    echo "== $name, TSDB_SEED=$TSDB_SEED"
    echo "interrupted at $revision" > "$state/$name.result"
    "${@:2}" > "$state/$name.log" 2>&1 || result=FAILED
    echo "$result at $revision in $((SECONDS - started)) s with $(env | grep -E '^TSDB_[A-Z_]+=[0-9]+$' | sort | xargs)" | tee "$state/$name.result"
    grep -E '^(Passed!|Failed!|  Skipped [0-9]+ x |  Unexpected skip)' "$state/$name.log" | cut -c 1-300
    [ $result = passed ] || { grep -A 3 '^  Failed ' "$state/$name.log" || tail -20 "$state/$name.log"; } | cut -c 1-500
    [ $result = passed ]
}

once() { has_passed "$1" || step "$@"; }

# A part has the tests that its pattern matches, and that no earlier part of its project has.
selection() {
    awk -v part="$1" -v q="'" '
        $1 == part { print "test =~ " q $3 q " and method =~ " q "." q taken[$2]; exit }
        { taken[$2] = taken[$2] " and test !~ " q $3 q }' <<< "$table"
}

# Prints the reasons for skipped tests from NUnit's report, and fails on an unexpected one.
check_skips() {
    local skips
    skips=$(awk '
        /<test-case / { test = ""; if (/ result="Skipped"/ && !/ label="Explicit"/) { test = $0; sub(/.* methodname="/, "", test); sub(/".*/, "", test) } }
        test && /<message>/ { gsub(/.*<!\[CDATA\[|\]\]>.*/, ""); print test ": " $0; test = "" }' "$1") || return 1
    [ -n "$skips" ] || return 0
    sort <<< "$skips" | uniq -c | sed -E 's/^ *([0-9]+)/  Skipped \1 x/'
    ! sort -u <<< "$skips" | grep -vFf <(grep -v '^#' tests/expected-skips.txt) | sed 's/^/  Unexpected skip of /' | grep .
}

test_part() {
    local project workers failed=0 results=$state/$1.report
    read -r _ project _ workers < <(grep "^$1 " <<< "$table")
    project=Tsdb.$project.Tests
    rm -rf "$results"
    dotnet test "tests/$project/bin/Release/net11.0/$project.dll" --results-directory "$results" --blame-hang-timeout 6h --blame-hang-dump-type none \
        -- "NUnit.Where=$(selection "$1")" NUnit.ExplicitMode=None "NUnit.TestOutputXml=$results" ${workers:+"NUnit.NumberOfTestWorkers=$workers"} || failed=1
    grep -q '<test-case ' "$results/$project.xml" || { echo "The part has no tests."; failed=1; }
    check_skips "$results/$project.xml" && [ $failed = 0 ]
}

run_part() {
    local previous
    case $1 in
        upgrade | forwarding | mqtt)
            previous=${TSDB_OLD_SERVER_DIR:-$(tests/previous-release.sh)} || return 1
            TSDB_OLD_SERVER_DIR=$previous test_part "$1" ;;
        *) test_part "$1" ;;
    esac
}

if [ "${1:-}" = status ]; then
    for part in $parts; do printf '%-20s%s\n' "$part" "$(cat "$state/$part.result" 2> /dev/null || echo 'not run')"; done
    exit 0
fi

for part; do
    grep -qxF -- "$part" <<< "$parts" || { echo "There is no part '$part'. The parts: $(xargs <<< "$parts")" >&2; exit 2; }
done

[ -z "${CI:-}" ] || once programs sh -c 'tests/get-tools.sh && tests/get-clients.sh' || exit 1
once build dotnet build TsdbServer.sln --configuration Release -p:Assertions=true || exit 1
[ -n "${TSDB_SERVER_DIR:-}" ] || once native tests/publish-native.sh "$state/server" || exit 1
export TSDB_SERVER_DIR=${TSDB_SERVER_DIR:-$state/server}
[ ! -e "$TSDB_SERVER_DIR/Tsdb.Server.dll" ] || { echo "The server in $TSDB_SERVER_DIR is not native: install clang or gcc." >&2; exit 1; }

requested=$* failed=()
for part in ${requested:-$parts}; do
    { [ $# = 0 ] && has_passed "$part"; } || step "$part" run_part "$part" || failed+=("$part")
done
echo "Failed parts: ${failed[*]:-none}. The logs are in $state."
[ ${#failed[@]} = 0 ]
