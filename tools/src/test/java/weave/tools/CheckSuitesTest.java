package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.InNewerKernelLab;

/** Which classes {@code tools/check} runs without an option, in the gate and with --all. */
class CheckSuitesTest {
    @Test
    void shouldRunEveryClassOfAllWhenEachShardHasHadItsTurn() throws Exception {
        Set<String> gates = new TreeSet<>();
        for (int shard = 1; shard <= shards(); shard++) {
            gates.addAll(list("--gate --shard " + shard));
        }

        assertEquals(new TreeSet<>(list("--all")), gates);
        Set<String> missing = classesOutsideTheSoak("any() | none()");
        assertTrue(missing.size() > 100, missing::toString);
        missing.removeAll(gates);
        assertEquals(Set.of(), missing);
    }

    @Test
    void shouldFindTheClassesOfOtherKernelsWhenItReadsTheSources() throws Exception {
        String script = "end_to_end_classes >$work/selected; selected_with InKernelLab";
        Set<String> missing = classesOutsideTheSoak("kernel-lab");

        CheckScript.run(script).forEach(missing::remove);

        // A part of the soak runs it by name.
        assertEquals(Set.of("weave.tools.hosts.WithoutIpv6IT"), missing);
    }

    @Test
    void shouldPutAClassIntoOneShardAndMoveNoOtherWhenItIsNew(@TempDir Path top) throws Exception {
        String script =
                """
                mkdir -p tools/src/test
                cp -rL "$checkout/tools/src/test/java" tools/src/test/
                assign_shards >before
                echo 'class NewIT {}' >tools/src/test/java/weave/tools/hosts/NewIT.java
                assign_shards | { diff before - || true; } | grep '^[<>]'
                """;

        String change = String.join("\n", CheckScript.runIn(top, script));

        assertTrue(change.matches("> [1-" + shards() + "] 0 weave/tools/hosts/NewIT.java"), change);
    }

    @Test
    void shouldGiveTheShardsSimilarCostsWhenTheTimesAreThoseCommitted() throws Exception {
        String sums = "assign_shards | awk '{ sum[$1] += $2 } END { for (i in sum) print sum[i] }'";
        List<Double> costs = CheckScript.run(sums).stream().map(Double::valueOf).sorted().toList();

        assertEquals(shards(), costs.size());
        assertTrue(costs.getLast() < 1.1 * costs.getFirst(), costs::toString);
    }

    @Test
    void shouldHaveAClassOfEachFeatureWhenTheGateRunsAnyShard() throws Exception {
        String uncovered =
                """
                for one in $(sed -n 's/^feature //p' tools/src/check/features); do
                    tests_of_feature $one | sort | comm -12 - <(core_classes) | grep . >/dev/null \\
                        || echo $one
                done
                """;
        assertEquals(List.of(), CheckScript.run(uncovered), "add to tools/src/check/suites");
    }

    @Test
    void shouldKnowAClassAsACheckerWhenAGuaranteeNamesIt() throws Exception {
        String unlisted =
                """
                grep -oE '[A-Za-z0-9]+IT\\b' docs/guarantees.md | sort -u \\
                    | comm -23 - <(listed_as checker | simple_names | tr ' ' '\\n')
                """;
        assertEquals(List.of(), CheckScript.run(unlisted), "add to tools/src/check/suites");
    }

    @Test
    void shouldFindAClassWhenATableNamesIt() throws Exception {
        String stale =
                """
                known=$(end_to_end_classes)
                for name in $(sed -n 's/^[a-z]* //p' tools/src/check/suites); do
                    grep -q "/${name}IT.java" <<<"$known" || echo $name
                done
                known=$(test_classes)
                for pattern in $(sed -n 's/^needs //p' tools/src/check/kernel-features); do
                    grep -qE "/$pattern" <<<"$known" || echo $pattern
                done
                """;
        assertEquals(List.of(), CheckScript.run(stale), "remove from suites or kernel-features");
    }

    @Test
    void shouldNeedNoClusterOrOtherKernelWhenThereIsNoOption() throws Exception {
        Set<String> downloading = classesOutsideTheSoak("cluster | guest | helm | netavark");
        List<String> quick = list("");

        assertTrue(quick.containsAll(List.of("weave.tools.hosts.CniIT", getClass().getName())));
        assertEquals(List.of(), quick.stream().filter(downloading::contains).toList());
    }

    @Test
    void shouldRunAClusterClassInOneGateOnlyWhenItIsAChecker() throws Exception {
        int gates = 0;
        for (int shard = 1; shard <= shards(); shard++) {
            List<String> classes = list("--gate --shard " + shard);
            gates += classes.contains("weave.tools.cluster.DifferentialIT") ? 1 : 0;
            assertTrue(classes.contains("weave.tools.hosts.UniqueAddressesIT"));
        }
        assertEquals(1, gates);
    }

    @Test
    void shouldAddTheChangedFeaturesClassesWhenTheGateIsCombinedWithChanged() throws Exception {
        String script =
                """
                changed_files() { echo tools/src/main/java/weave/tools/kubernetes/New.java; }
                mode=gate shard=1 since=%s
                select_tests 2>/dev/null
                cat $work/selected
                """;
        List<String> gate = CheckScript.run(script.formatted(""));
        List<String> both = CheckScript.run(script.formatted("main"));
        List<String> changed =
                CheckScript.run("tests_of_feature kubernetes").stream().sorted().toList();

        assertFalse(gate.containsAll(changed));
        assertTrue(both.containsAll(gate) && both.containsAll(changed));
        assertEquals(
                List.of(),
                both.stream()
                        .filter(one -> !gate.contains(one) && !changed.contains(one))
                        .toList());
    }

    @Test
    void shouldVisitEveryShardAndStartAgainWhenItIsAdvanced(@TempDir Path top) throws Exception {
        String script =
                """
                printf '3\\r\\n' >$SHARD_FILE
                for _ in 1 2 3 4; do advance_shard >/dev/null; current_shard; done
                echo 5 >$SHARD_FILE
                (current_shard) || true
                """;
        assertEquals(
                List.of(
                        "4",
                        "1",
                        "2",
                        "3",
                        "test: tools/src/check/shard: want one number from 1 to 4, not '5'"),
                CheckScript.runIn(top, script));
    }

    private static int shards() throws Exception {
        return Integer.parseInt(CheckScript.run("echo $SHARDS").getFirst());
    }

    private static List<String> list(String options) throws Exception {
        return CheckScript.run("tools/check --list " + options + " 2>/dev/null");
    }

    private static Set<String> classesOutsideTheSoak(String tags) {
        return EndToEndCase.tagged("(" + tags + ") & !soak").stream()
                .map(EndToEndCase::testClass)
                .filter(one -> !one.isAnnotationPresent(InNewerKernelLab.class))
                .map(Class::getName)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
