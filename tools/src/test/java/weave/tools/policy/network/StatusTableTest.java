package weave.tools.policy.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.tools.policy.Texts;
import weave.tools.policy.file.LoadedPolicies;
import weave.tools.policy.file.PolicyDigest;
import weave.tools.policy.network.HostPolicy.Stamp;
import weave.tools.policy.network.MemberPolicies.Row;

class StatusTableTest {
    private static final Stamp OLD = new Stamp(1, "a");
    private static final Stamp NEW = new Stamp(2, "b");
    private static final String FIRST = Texts.file("a", "one", "{podSelector: {}}");
    private static final String SECOND =
            Texts.tiered("two", "Admin", 1, "{}", "egress", "Deny {nodes: {}}");

    private static Row row(String host, HostPolicy policy) {
        return new Row(host, HostPolicy.decode(policy.encode()), "");
    }

    private static Row following(String host, Stamp stored, Stamp enforced, boolean isInvalid) {
        return row(host, new HostPolicy(stored, true, enforced, isInvalid, 0, "", ""));
    }

    private static Row withFile(String host, String digest) {
        return row(host, new HostPolicy(NEW, false, Stamp.NONE, false, 0, digest, ""));
    }

    private static String digest(String file) {
        LoadedPolicies loaded = Texts.load(file);
        return PolicyDigest.of(loaded.policies(), loaded.tiered(), loaded.audited());
    }

    @Test
    void shouldSayWhatEachHostLacksWhenHostsDiffer() {
        List<Row> rows =
                List.of(
                        following("a", NEW, NEW, false),
                        following("b", OLD, OLD, false),
                        following("c", NEW, new Stamp(2, "rival"), false),
                        following("d", NEW, new Stamp(3, "c"), true),
                        following("e", Stamp.NONE, Stamp.NONE, false),
                        withFile("f", ""),
                        withFile("g", digest("# A copy.\n" + SECOND + FIRST)),
                        withFile("h", digest(FIRST + SECOND.replace("Admin", "Baseline"))),
                        new Row("i", HostPolicy.decode("[".getBytes(UTF_8)), "unreachable"));
        assertEquals(
                """
                HOST  STORED  ENFORCED  STATUS
                a     2       2         up to date
                b     1       1         lags
                c     2       2         lags
                d     2       3         enforces an invalid version, attaches nothing
                e     -       -         lags; no version, attaches nothing
                f     2       -         does not enforce
                g     2       file      local file, same as version 2
                h     2       file      local file, differs from version 2
                i     ?       ?         unreachable
                """,
                new StatusTable(rows, NEW, () -> Optional.of(digest(FIRST + SECOND))).text());
    }

    @Test
    void shouldCompareFilesWithEachOtherWhenThereIsNoVersion() {
        List<Row> rows = List.of(withFile("a", digest(FIRST)), withFile("b", digest(SECOND)));
        assertTrue(new StatusTable(rows, NEW, Optional::empty).text().contains("differs"));
        assertFalse(
                new StatusTable(rows.subList(0, 1), NEW, Optional::empty)
                        .text()
                        .contains("differs"));
    }
}
