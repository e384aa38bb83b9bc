# Selects what a diff affects. Nearly every project is beneath the server, so the slow tests that use sockets run only for their own project.

# Prints the project whose directory has a path, if there is one.
project_of() {
    local directory=$1
    while [[ $directory == */* ]]; do
        directory=${directory%/*}
        [ ! -f "$directory/${directory##*/}.csproj" ] || { echo "${directory##*/}"; return; }
    done
}

# Prints the projects that compile or embed one of some paths from another directory.
linkers_of() {
    local project pattern path
    git grep --untracked -E '<(Compile|EmbeddedResource) Include="[.][.]/[.][.]/' -- '*.csproj' \
        | sed -E 's|^[^:]*/([^/:]*)\.csproj:[^"]*"[.][.]/[.][.]/([^"]*)".*|\1 \2|' | while read -r project pattern; do
        # shellcheck disable=SC2053 # the pattern has wildcards
        while read -r path; do [[ $path != $pattern ]] || echo "$project"; done <<< "$1"
    done
}

# Prints a project and all that reference it, directly or not.
dependents_of() {
    git grep --untracked '<ProjectReference' -- '*.csproj' | sed -E 's|^[^:]*/([^/:]*)\.csproj:.*[/\\]([^/\\]*)\.csproj.*|\1 \2|' | awk -v root="$1" '
        { user[NR] = $1; used[NR] = $2 }
        END {
            found[root] = 1
            do {
                grew = 0
                for (i = 1; i <= NR; i++) if (used[i] in found && !(user[i] in found)) grew = found[user[i]] = 1
            } while (grew)
            for (name in found) print name
        }'
}

# Prints the tests of a project: its own, and the unit tests that depend on it. A project without either, such as Tsdb.Client, gets all that depend on it.
tests_of() {
    local dependents near
    dependents=$(dependents_of "$1" | grep '\.Tests$')
    near=$(grep -xF -e "$unit_projects" -e "$1" -e "$1.Tests" <<< "$dependents")
    echo "${near:-$dependents}"
}

# Sets runs, analyzed and linters for the changes since revision $1, including files that git does not track yet.
select_changed() {
    local paths path project selected=Tsdb.Repository.Tests dependents=''
    paths=$({ git diff -z --name-only --no-renames "$1" -- && git ls-files -z --others --exclude-standard; } | tr '\0' '\n') || exit 2
    if grep -qE '(^|/)Directory\.[A-Za-z]+\.(props|targets)$|^(global\.json|\.editorconfig|BannedSymbols\.txt)$' <<< "$paths"; then
        echo "The build settings have changed, which affects every project."
        exec tests/run.sh all
    fi

    analyzed=$(while read -r path; do project_of "$path"; done <<< "$paths"; linkers_of "$paths")
    analyzed=$(sort -u <<< "$analyzed")
    if grep -q '^tests/data/' <<< "$paths"; then
        selected+=$'\n'$unit_projects
        dependents=$process_projects
    fi

    for project in $analyzed; do
        selected+=$'\n'$(tests_of "$project")
        dependents+=$'\n'$(dependents_of "$project")
    done

    selected=$(grep . <<< "$selected")
    runs=$({ runs_of $all_projects; scalar_runs | grep -F -e "$(printf '%s.Tests\t\n' $analyzed)"; } | grep -F -e "$selected")
    analyzed=${analyzed:-none}
    linters=(check_scripts check_workflows check_chart)
    ! grep -qE '^src/Tsdb.AspNetCore/(Ui|wwwroot)/|\.m?js$' <<< "$paths" || linters+=(check_page)
    omitted=$(grep -xF -e "$process_projects" <<< "$dependents" | grep -vxF -e "$selected" | sort -u | xargs)
}
