package weave.gossip.membership;

import java.util.LinkedHashMap;
import java.util.Map;

/** Shows the tests of other packages what documents contain. */
public final class TestDocuments {
    private TestDocuments() {}

    public static boolean isDeparture(SignedDocument document) {
        return document.kind() == SignedDocument.Kind.DEPARTURE;
    }

    public static boolean isPolicy(SignedDocument document) {
        return document.kind() == SignedDocument.Kind.POLICY;
    }

    public static boolean isList(SignedDocument document) {
        return document.kind() == SignedDocument.Kind.EPHEMERAL_HOSTS;
    }

    public static Digest termOf(SignedDocument document) {
        return document.term();
    }

    public static long clockOf(LogRecord record) {
        return record.clock();
    }

    /** The certificates in a list of ephemeral hosts, each with whether it has expired. */
    public static Map<LogRecord, Boolean> entriesOf(SignedDocument list) {
        Map<LogRecord, Boolean> entries = new LinkedHashMap<>();
        try {
            EphemeralList.of(list)
                    .entries()
                    .forEach(it -> entries.put(it.record(), it.isExpired()));
        } catch (MembershipException e) {
            throw new AssertionError(e);
        }
        return entries;
    }
}
