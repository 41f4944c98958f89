package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parts of {@code tools/check --soak}, and their turns. */
class CheckSoakTest {
    /** Prints "TAGS;CLASSES" for each run of end-to-end tests, as the poms and the lab select. */
    private static final String DRY_RUN =
            """
            mode=soak units=no hosts=yes
            download_host_software() { :; }
            download_network_manager() { :; }
            download_libvirt() { :; }
            unpack_sid() { :; }
            build_release() { :; }
            released_image() { :; }
            soak_script() { :; }
            run_tests() {
                local option groups=none
                for option; do
                    case $option in -Dgroups=* | -Dalone.tests=*) groups=${option#*=} ;; esac
                done
                case "$*" in
                    *@side-by-side*) echo "($groups)&!kernel-lab&!alone;$(xargs <$work/selected)" ;;
                    *@alone*) echo "($groups)&!kernel-lab;$(xargs <$work/selected)" ;;
                esac
            }
            kernel_tests() {
                case "$*" in
                    *--soak*) echo "kernel-lab&soak&!by-name;$(xargs <$work/selected)" ;;
                    *IT) echo "any();$(tr . / <<<"${*: -1}").java" ;;
                esac
            }
            for part in $(soak_parts_named); do run_soak_part $part; done
            """;

    /** A repository with two commits, and parts that pass, fail or run no test. */
    private static final String REPOSITORY =
            """
            export GIT_{AUTHOR,COMMITTER}_{NAME,EMAIL}=test
            commit() { GIT_COMMITTER_DATE=$1 git commit -q --no-gpg-sign --allow-empty -m "$1"; }
            echo '# passes' >$PASSES_FILE
            mkdir -p tools/src/test/java
            echo work >.gitignore
            git init -q 2>/dev/null && git add .
            commit 2020-01-01T00:00:00Z && old=$(git rev-parse HEAD)
            commit 2020-02-01T00:00:00Z && new=$(git rev-parse HEAD)
            SOAK_PARTS=$'one - - pass\\ntwo - - pass\\nbad - - false\\nempty - - true'
            pass() { echo >>$work/scripts-passed; }
            soak() { run_and_record $1 "$(commit_to_record)" 0 >/dev/null; }
            """;

    @Test
    void shouldRunEverySoakTestWhenAllPartsRun() throws Exception {
        Set<EndToEndCase> missing = new HashSet<>(EndToEndCase.tagged("soak"));
        assertTrue(missing.size() > 300, missing::toString);
        Map<String, List<EndToEndCase>> byTags = new HashMap<>();

        for (String run : CheckScript.run(DRY_RUN)) {
            String[] tagsAndClasses = run.split(";", 2);
            Set<String> classes = Set.of(tagsAndClasses[1].split(" "));
            byTags.computeIfAbsent(tagsAndClasses[0], EndToEndCase::tagged).stream()
                    .filter(test -> classes.contains(test.path()))
                    .forEach(missing::remove);
        }

        assertEquals(Set.of(), missing, "add to SOAK_PARTS");
    }

    @Test
    void shouldSelectOnlyOnePartWhenItsNameBeginsAnother() throws Exception {
        String script =
                """
                SOAK_PARTS=$'net-v6-first\\nnet-v6\\nnetwork'
                for name in net-v6 net none ''; do echo "[$(soak_parts_named $name | xargs)]"; done
                """;
        assertEquals(
                List.of("[net-v6]", "[net-v6-first net-v6]", "[]", "[net-v6-first net-v6 network]"),
                CheckScript.run(script));
    }

    @Test
    void shouldKnowAPartWhenTheTableOfPassesNamesIt() throws Exception {
        String stale =
                "awk '!/^#/ { print $1 }' $PASSES_FILE | sort | comm -23 -"
                        + " <(soak_parts_named|sort)";
        assertEquals(List.of(), CheckScript.run("check_passes; " + stale));
    }

    @Test
    void shouldNameTheLineWhenTheTableOfPassesIsDamaged(@TempDir Path top) throws Exception {
        String script =
                """
                printf '%s\\r\\n' 'one 0123abcd 2020-01-15T00:00Z 5' '' >$PASSES_FILE
                check_passes; last_pass one
                echo '<<<<<<< HEAD' >>$PASSES_FILE
                ! (check_passes)
                """;
        assertEquals(
                List.of(
                        "0123abcd 2020-01-15T00:00Z 5",
                        "test: tools/src/check/soak-passes:3: want a part, a commit, a time and"
                                + " minutes, not '<<<<<<< HEAD'"),
                CheckScript.runIn(top, script));
    }

    @Test
    void shouldChooseThePartThatHasWaitedLongestWhenAskedForTheNext(@TempDir Path top)
            throws Exception {
        String script =
                """
                SOAK_PARTS=$'one\\ntwo\\nthree'
                printf '%s\\n' "one $new 2020-03-01T00:00Z 5" "two $old 2020-04-01T00:00Z 5" \\
                    >>$PASSES_FILE
                next_soak_part
                record_pass three $new 5 && next_soak_part
                record_pass two $new 5 && next_soak_part
                echo 'four 0123abcd 2020-01-15T00:00Z 5' >>$PASSES_FILE
                SOAK_PARTS+=$'\\nfour' && next_soak_part
                """;
        assertEquals(
                List.of("three", "two", "one", "four"),
                CheckScript.runIn(top, REPOSITORY + script));
    }

    @Test
    void shouldRecordAPartOnlyWhenAllOfItHasPassedOnACommit(@TempDir Path top) throws Exception {
        String script =
                """
                soak bad; soak empty; soak one
                (arguments=(-Dit.test=OneIT); soak two)
                touch uncommitted; soak two
                awk -v "new=${new:0:8}" '!/^#/ { print $1, $2 == new }' $PASSES_FILE
                """;
        assertEquals(List.of("one 1"), CheckScript.runIn(top, REPOSITORY + script));
    }
}
