package weave.gossip.membership;

import java.util.Comparator;

/**
 * Identifies a version of a {@link SignedDocument}.
 *
 * @param slot shared by the documents that replace each other
 */
public record DocumentStamp(Digest slot, long version, Digest id) {
    /** From older to newer, within a slot. */
    static final Comparator<DocumentStamp> ORDER =
            Comparator.comparingLong(DocumentStamp::version).thenComparing(DocumentStamp::id);

    public static DocumentStamp read(FieldReader in) throws MembershipException {
        return new DocumentStamp(Digest.read(in), in.i64(), Digest.read(in));
    }

    public void write(FieldWriter out) {
        out.bytes(slot.bytes()).i64(version).bytes(id.bytes());
    }
}
