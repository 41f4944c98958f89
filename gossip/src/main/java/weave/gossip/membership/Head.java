package weave.gossip.membership;

/** The last record of a chain, or of a fork of one. A log's heads identify all its records. */
public record Head(Digest term, Digest id, long clock) {
    public static Head read(FieldReader in) throws MembershipException {
        return new Head(Digest.read(in), Digest.read(in), in.i64());
    }

    public void write(FieldWriter out) {
        out.bytes(term.bytes()).bytes(id.bytes()).i64(clock);
    }
}
