# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: selects the test classes for --changed.

# Prints what differs between the working tree and the commit where this branch left $1, and what is
# not known to git yet.
changed_files() {
    local base
    base=$(git -C "$top" merge-base HEAD "$1" 2>/dev/null) \
        || die "--changed: $1 is no revision that this branch has left: name one, such as --changed HEAD~1"
    git -C "$top" -c core.quotePath=false diff --name-only --no-renames "$base"
    git -C "$top" -c core.quotePath=false ls-files --others --exclude-standard
}

# Prints the features of the files whose names it reads.
features_of() {
    sed -E 's#^[^/]+/src/(main|test)/(java|resources)/weave/##' | awk '
        NR == FNR && $1 == "feature" { feature = $2 }
        NR == FNR && $1 == "source" { for (i = 2; i <= NF; i++) owners[$i] = owners[$i] feature "\n" }
        NR != FNR { for (prefix in owners) if (index($0, prefix) == 1) printf "%s", owners[prefix] }
    ' "$top/tools/src/check/features" - | sort -u
}

# tests_of_feature NAME
tests_of_feature() {
    test_classes | grep -Ef <(awk -v "wanted=$1" '
        $1 == "feature" { feature = $2 }
        feature == wanted && $1 == "source" { for (i = 2; i <= NF; i++) print "^weave/" $i ".*Test\\.java$" }
        feature == wanted && $1 == "test" {
            for (i = 2; i <= NF; i++) { gsub(/\*/, "[^/]*", $i); print "/" $i "IT\\.java$" }
        }' "$top/tools/src/check/features")
}

# Prints the test classes that are, or that directly or indirectly name, the class in this test source.
tests_that_use() {
    local names found='' previous=none
    names=$(basename "$1" .java)
    while [ "$found" != "$previous" ]; do
        previous=$found
        # Nothing names a class that was deleted.
        found=$({ grep -rlwF --include='*.java' "$names" "$top"/*/src/test/java || [ $? = 1 ]; } | sort)
        # Other tests name a test in comments, so only helpers and superclasses pass a change on.
        names=$({ echo "$names"; sed -E '/^$/d; s#.*/##; s#\.java$##; /(Test|IT)$/d' <<<"$found"; } | sort -u)
    done
    sed -nE 's#.*/src/test/java/(.*(Test|IT)\.java)$#\1#p' <<<"$found"
}

tests_of_pages() {
    grep -rlE --include='*Test.java' '^[^*]*"[^"]*(docs/|\.md")' "$top"/*/src/test/java | sed 's#.*/src/test/java/##'
}

# Prints the test classes for one changed file that is no product source of a feature.
tests_of_file() {
    case $1 in
        */src/test/java/*.java) tests_that_use "$1" ;;
        *.md | docs/*) tests_of_pages ;;
        tools/check | tools/setup.sh | tools/src/check/*) test_classes tools | grep -E '/(Check|FeatureMap)[^/]*$' ;;
        */src/main/java/module-info.java) ;;
        pom.xml | .mvn/* | */pom.xml | */src/main/*) say "$1 may affect every test" >&2; test_classes ;;
        */src/test/resources/*) test_classes "${1%%/*}" | sed -n '/Test\.java$/p' ;;
    esac
}

# Prints the test classes for the changed files whose names it reads, and tells the features on stderr.
tests_of_changes() {
    local file owners features=''
    while read -r file; do
        owners=''
        [[ $file = */src/test/java/* ]] || owners=$(features_of <<<"$file")
        features+=$owners$'\n'
        [ -n "$owners" ] || tests_of_file "$file"
    done
    features=$(sort -u <<<"$features" | xargs)
    say "changed features: ${features:-none}" >&2
    for file in $features; do tests_of_feature "$file"; done
}

# Prints the test classes for the changes since `since`, and tells them on stderr.
changed_classes() {
    changed_files "$since" >"$work/files"
    say "files changed since this branch left $since: $(wc -l <"$work/files")" >&2
    tests_of_changes <"$work/files" | sort -u | tee "$work/changed"
    say "unit test classes for the changes: $(grep -c 'Test\.java$' "$work/changed"); end-to-end classes:" \
        "$(end_to_end_classes | comm -12 - "$work/changed" | simple_names | sed 's/^$/none/')" >&2
}
