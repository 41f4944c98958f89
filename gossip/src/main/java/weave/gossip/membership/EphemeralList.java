package weave.gossip.membership;

import java.util.ArrayList;
import java.util.List;

/**
 * The ephemeral hosts for which one term of an administrator answers. Their certificates are in no
 * chain. Each has as its clock the version that first listed it, so a certificate that is missing
 * from that or a later version has ended, and needs no tombstone.
 */
record EphemeralList(Digest term, MemberKey author, long version, List<Entry> entries) {
    /**
     * @param isExpired whether the host is listed only until its ranges have been reclaimed
     */
    record Entry(LogRecord record, boolean isExpired) {
        MemberKey key() {
            return record.certificate().key();
        }
    }

    static EphemeralList of(SignedDocument document) throws MembershipException {
        List<Entry> entries = new ArrayList<>();
        FieldReader in = new FieldReader(document.body());
        while (in.hasMore()) {
            boolean isExpired = in.u8() != 0;
            LogRecord record = LogRecord.read(in);
            if (!record.isEphemeral() || record.beginsTerm()) {
                throw new MembershipException("a list of ephemeral hosts has another record");
            }
            entries.add(new Entry(record, isExpired));
        }
        return new EphemeralList(
                document.term(), document.author(), document.version(), List.copyOf(entries));
    }

    static byte[] encode(List<Entry> entries) {
        FieldWriter out = new FieldWriter();
        for (Entry entry : entries) {
            out.u8(entry.isExpired ? 1 : 0).bytes(LogRecord.encodeAll(List.of(entry.record)));
        }
        return out.toBytes();
    }
}
