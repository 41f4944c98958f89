# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Read by tools/check for --changed: which tests a change asks for. `top` is set by the reader, with say
# and die of tools/setup.sh.

# In the order of building; a module is a folder with a pom.xml.
modules() { sed -n 's|^ *<module>\(.*\)</module>$|\1|p' "$top/pom.xml"; }

# Prints what differs between the working tree and the commit where this branch left $1, and what is
# not known to git yet.
changed_files() {
    local base
    base=$(git -C "$top" merge-base HEAD "$1" 2>&1) \
        || die "--changed $1: ${base:-this branch has nothing in common with it}"
    git -C "$top" -c core.quotePath=false diff --name-only --no-renames "$base"
    git -C "$top" -c core.quotePath=false ls-files --others --exclude-standard
}

# Prints each module that a change asks to test, and why: it was changed, or uses another one that is
# printed. Reads the names of changed files.
touched_modules() {
    local files module used
    local -A why=()
    files=$(cat)
    while read -r module; do
        if grep -qE '^(pom\.xml|\.mvn/)' <<<"$files"; then
            why[$module]="the build of all modules changed"
        elif used=$(grep -m1 -E "^$module/(src/|pom\.xml)" <<<"$files"); then
            why[$module]="$used changed"
        else
            while read -r used; do
                [ -z "${why[$used]:-}" ] || { why[$module]="uses $used"; break; }
            done < <(sed -n 's|^ *<artifactId>\(.*\)</artifactId>$|\1|p' "$top/$module/pom.xml")
        fi
        [ -z "${why[$module]:-}" ] || echo "$module ${why[$module]}"
    done < <(modules)
}

# Prints the patterns of all classes of tests in the modules that are not among the arguments.
tests_of_others() {
    local module
    modules | while read -r module; do
        [[ " $* " = *" $module "* ]] || find "$top/$module/src/test/java" -name '*.java' -printf '%P\n'
    done
}

# Prints the names of the classes of tests that read pages.
tests_of_pages() {
    grep -rlE --include='*Test.java' '^[^*]*"[^"]*(docs/|\.md")' "$top"/*/src/test/java \
        | sed 's|.*/||; s|\.java$||'
}

# Restricts the run to the tests that the changes since `since` concern.
select_changed_tests() {
    local files=$work/files touched=$work/touched names pages
    changed_files "$since" >"$files"
    touched_modules <"$files" >"$touched"
    if [ -s "$touched" ]; then
        say "$(wc -l <"$files") files changed since this branch left $since:"
        sed 's/^\([^ ]*\) \(.*\)/    \1 is tested: \2/' "$touched"
        mapfile -t names < <(cut -d' ' -f1 "$touched")
        tests_of_others "${names[@]}" >>"$work/excluded"
        return
    fi
    pages=$(tests_of_pages | paste -sd,)
    if [ -s "$files" ]; then
        say "since this branch left $since no module changed, only:"
        sed 's/^/    /' "$files"
    else
        say "nothing changed since this branch left $since"
    fi
    say "only the tests that read pages run: $pages"
    arguments+=("-Dtest=$pages")
    mode=fast named=yes
}
