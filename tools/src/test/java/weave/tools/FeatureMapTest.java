package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The selection of tests by {@code tools/check --changed}. */
class FeatureMapTest {
    private static final String PRELUDE =
            """
            map=tools/src/check/features
            words() { sed -n "s/^$1 *//p" $map | tr -s ' ' '\\n'; }
            sources() { sed -E 's#^[^/]+/src/(main|test)/(java|resources)/weave/##'; }
            """;

    @Test
    void shouldFindAFeatureWhenAnyProductPackageChanges() throws Exception {
        String unmapped =
                """
                find */src/main/java/weave -name '[A-Z]*.java' -printf '%h/\\n' | sources \\
                    | sort -u | { grep -vf <(words source | sed 's/^/^/') || true; }
                """;
        assertEquals(List.of(), bash(unmapped), "add these to tools/src/check/features");
    }

    @Test
    void shouldSelectEachIntegrationTestWhenSomeFeatureChanges() throws Exception {
        String unmapped =
                """
                mapped=$(for one in $(words feature); do tests_of_feature $one; done | sort)
                test_classes | grep 'IT.java$' | sort | comm -23 - <(echo "$mapped")
                """;
        assertEquals(List.of(), bash(unmapped), "add these to tools/src/check/features");
    }

    @Test
    void shouldFindFilesWhenTheMapNamesThem() throws Exception {
        String stale =
                """
                files=$(find */src tools/* -name target -prune -o -type f -print | sources)
                for one in $(words source); do grep -q "^$one" <<<"$files" || echo "$one"; done
                words test | while read -r one; do
                    grep -q "/${one//\\*/[^/]*}IT.java$" <<<"$files" || echo "$one"
                done
                """;
        assertEquals(List.of(), bash(stale), "remove these from tools/src/check/features");
    }

    @Test
    void shouldSelectOnlyItsTestsWhenOneFeatureChanges() throws Exception {
        List<String> tests =
                selectedFor("gossip/src/main/java/weave/gossip/dns/server/DnsServer.java");
        assertTrue(
                tests.containsAll(List.of("DnsServerTest", "DnsIT", "DockerDnsIT")),
                tests::toString);
        assertFalse(tests.contains("VxlanIT") || tests.contains("NettyMeshTest"), tests::toString);
    }

    @Test
    void shouldSelectItsUsersWhenATestHelperChanges() throws Exception {
        List<String> tests =
                selectedFor("tools/src/test/java/weave/tools/hosts/BoundaryModel.java");
        assertTrue(tests.containsAll(List.of("BoundaryIT", "BoundaryKernelIT")), tests::toString);
        assertFalse(tests.contains("DnsIT"), tests::toString);
    }

    @Test
    void shouldSelectEverythingWhenTheBuildChanges() throws Exception {
        assertEquals(bash("test_classes").size(), selectedFor("core/pom.xml").size());
    }

    private static List<String> selectedFor(String file) throws Exception {
        return bash("echo " + file + " | tests_of_changes 2>/dev/null | sed 's#.*/##; s#.java$##'");
    }

    private static List<String> bash(String script) throws Exception {
        return CheckScript.run(PRELUDE + script);
    }
}
