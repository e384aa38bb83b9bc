# Compares the figures that releases.txt lists. The other arguments are the results of the previous build, and of the current one.
# A busy machine only ever makes a run worse. So a figure is worse only if both its best run and its median pair say so.

BEGIN { FS = ","; limit = 1.15 }

FILENAME == ARGV[1] {
    if ($0 ~ /^#/ || split($0, part, / *[|] */) != 3 || index(" " scenarios " ", " " part[1] " ") == 0) next
    count = split(part[3], names, " ")
    for (i = 1; i <= count; i++) {
        figures++
        scenario[figures] = part[1]
        is_higher_better[figures] = sub(/^[+]/, "", names[i])
        figure[figures] = names[i]
    }
    next
}

# A row is a scenario, a server, a run, a figure and its value.
{
    value[FILENAME == ARGV[2] ? "previous" : "current", $1, ($2 == "ours" ? "" : $2 ":") $4, $3] = $5 + 0
    if ($3 > runs) runs = $3 + 0
}

END {
    printf "%-14s %-38s %14s %14s %6s %6s %5s\n", "scenario", "figure", "previous", "current", "best", "median", "pairs"
    for (f = 1; f <= figures; f++) compare(f)
}

# Returns how many times worse the current value of figure f is.
function ratio(f, previous, current) { return is_higher_better[f] ? previous / current : current / previous }

function compare(f,    run, previous, current, best_previous, best_current, pairs, ratios, i, best, median, lacks_run) {
    for (run = 1; run <= runs; run++) {
        previous = value["previous", scenario[f], figure[f], run]
        current = value["current", scenario[f], figure[f], run]
        lacks_run = lacks_run || (previous > 0 && current <= 0) # a build that fails now and then must not pass by its other runs
        if (previous <= 0 || current <= 0) continue
        if (!pairs || ratio(f, best_previous, previous) < 1) best_previous = previous
        if (!pairs || ratio(f, best_current, current) < 1) best_current = current
        for (i = ++pairs; i > 1 && ratios[i - 1] > ratio(f, previous, current); i--) ratios[i] = ratios[i - 1]
        ratios[i] = ratio(f, previous, current)
    }
    if (!pairs || lacks_run) {
        printf "%-14s %-38s MISSING\n", scenario[f], figure[f]
        return
    }
    best = ratio(f, best_previous, best_current)
    median = sqrt(ratios[int((pairs + 1) / 2)] * ratios[int(pairs / 2) + 1])
    printf "%-14s %-38s %14.2f %14.2f %6.2f %6.2f %5d%s\n", scenario[f], figure[f], best_previous, best_current, best, median, pairs,
        (best > limit && median > limit ? " WORSE" : "")
}
