package weave.gossip.membership;

import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;

/**
 * Signed state outside the log. A newer version replaces it, so it takes no room for good.
 * Immutable.
 *
 * <pre>
 *  | network (32) | term (32) | author (32) | kind (1) | version (8) | clock (8) | time (8) |
 *  | length (4) | body | signature (64) |
 * </pre>
 */
public final class SignedDocument {
    public static final int BODY_MAX = 4 << 20;

    /** From older to newer, within a slot. */
    static final Comparator<SignedDocument> ORDER =
            Comparator.comparing(SignedDocument::stamp, DocumentStamp.ORDER);

    /** Leaves room for a successor of every version that is accepted. */
    static final long VERSION_MAX = Long.MAX_VALUE / 2;

    private static final String CONTEXT = "weaved document";

    private final byte[] bytes;
    private final Digest network;
    private final Digest term;
    private final MemberKey author;
    private final Kind kind;
    private final long clock;
    private final Instant time;
    private final int bodyLength;
    private final DocumentStamp stamp;

    /** A document may depend on those of earlier kinds. The ordinal is the code. */
    enum Kind {
        /** Stands for the kinds of later versions, which are ignored. */
        UNKNOWN,
        /** An administrator's {@link EphemeralList}. */
        EPHEMERAL_HOSTS,
        /** The network's policy. All administrators share one slot. */
        POLICY,
        /** The author has left the network. */
        DEPARTURE,
        /** The author's {@link Openness}. */
        OPENNESS;

        boolean needsAdministrator() {
            return this == EPHEMERAL_HOSTS || this == POLICY;
        }

        boolean changesRoster() {
            return this == EPHEMERAL_HOSTS || this == DEPARTURE;
        }

        static Kind ofCode(int code) {
            return code < values().length ? values()[code] : UNKNOWN;
        }

        @SuppressWarnings("EnumOrdinal")
        int code() {
            return ordinal();
        }
    }

    private SignedDocument(FieldReader in) throws MembershipException {
        int start = in.position();
        network = Digest.read(in);
        term = Digest.read(in);
        author = MemberKey.read(in);
        kind = Kind.ofCode(in.u8());
        long version = in.i64();
        clock = in.i64();
        time = in.time();
        bodyLength = in.i32();
        if (bodyLength < 0 || bodyLength > BODY_MAX) {
            throw new MembershipException("a document is too long");
        }
        in.bytes(bodyLength + MemberKey.SIGNATURE_LENGTH);
        bytes = in.since(start);
        stamp = new DocumentStamp(slotOf(kind, term, author), version, Digest.of(bytes));
    }

    /** Parses a document, without verifying it. */
    public static SignedDocument read(FieldReader in) throws MembershipException {
        return new SignedDocument(in);
    }

    /** Reads a result of {@link #encode}, and verifies its author's signature. */
    public static SignedDocument decode(byte[] bytes) throws MembershipException {
        SignedDocument document = read(new FieldReader(bytes));
        document.verify();
        return document;
    }

    /**
     * @param term under which an administrator signs; {@link Digest#ZERO} for the other kinds
     * @param clock the number of records that the author knows
     */
    static SignedDocument sign(
            HostIdentity own,
            Digest term,
            Kind kind,
            long version,
            long clock,
            Instant time,
            byte[] body) {
        FieldWriter out = new FieldWriter().bytes(own.network().bytes()).bytes(term.bytes());
        out.bytes(own.key().publicKey().bytes()).u8(kind.code()).i64(version).i64(clock);
        out.i64(time.getEpochSecond()).i32(body.length).bytes(body);
        try {
            return read(
                    new FieldReader(out.bytes(own.key().sign(CONTEXT, out.toBytes())).toBytes()));
        } catch (MembershipException justWritten) {
            throw new AssertionError(justWritten);
        }
    }

    static Digest slotOf(Kind kind, Digest term, MemberKey author) {
        byte[] code = {(byte) kind.code()};
        return kind == Kind.POLICY
                ? Digest.of(code)
                : Digest.of(code, term.bytes(), author.bytes());
    }

    public byte[] encode() {
        return bytes.clone();
    }

    public int length() {
        return bytes.length;
    }

    /** The hash of the whole document. */
    public Digest id() {
        return stamp.id();
    }

    public long version() {
        return stamp.version();
    }

    public DocumentStamp stamp() {
        return stamp;
    }

    public MemberKey author() {
        return author;
    }

    /** By the author's clock, for people to read. Nothing depends on it. */
    public Instant time() {
        return time;
    }

    public byte[] body() {
        int end = bytes.length - MemberKey.SIGNATURE_LENGTH;
        return Arrays.copyOfRange(bytes, end - bodyLength, end);
    }

    /** The network's fingerprint. */
    public Digest network() {
        return network;
    }

    Digest term() {
        return term;
    }

    Kind kind() {
        return kind;
    }

    long clock() {
        return clock;
    }

    void verify() throws MembershipException {
        int end = bytes.length - MemberKey.SIGNATURE_LENGTH;
        byte[] signature = Arrays.copyOfRange(bytes, end, bytes.length);
        if (!author.hasSigned(CONTEXT, Arrays.copyOf(bytes, end), signature)) {
            throw new MembershipException(
                    "document " + id().abbreviated() + " has an invalid signature");
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SignedDocument it && id().equals(it.id());
    }

    @Override
    public int hashCode() {
        return id().hashCode();
    }

    @Override
    public String toString() {
        return kind + " " + version() + " of " + author.abbreviated();
    }
}
