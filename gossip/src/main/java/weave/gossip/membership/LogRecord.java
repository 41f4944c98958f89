package weave.gossip.membership;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * A signed statement, and its place in the hash chain of its author. Immutable.
 *
 * <pre>
 *  | term (32) | previous (32) | clock (8) | time (8) |
 *  | kind (1) | length (2) | body | signature (64) |
 * </pre>
 */
public final class LogRecord {
    /** From senior to junior. A record follows the earlier ones of its chain, and its term. */
    public static final Comparator<LogRecord> ORDER =
            Comparator.comparingLong(LogRecord::clock).thenComparing(LogRecord::id);

    private static final String CONTEXT = "weaved record";

    private final byte[] bytes;
    private final Digest id;
    private final Digest term;
    private final Digest previous;
    private final long clock;
    private final Instant time;
    private final Statement statement;

    private LogRecord(FieldReader in) throws MembershipException {
        int start = in.position();
        term = Digest.read(in);
        previous = Digest.read(in);
        clock = in.i64();
        time = in.time();
        statement = StatementCodec.read(in);
        in.bytes(MemberKey.SIGNATURE_LENGTH);
        bytes = in.since(start);
        id = Digest.of(bytes);
    }

    /** Parses a record, without verifying it. */
    public static LogRecord read(FieldReader in) throws MembershipException {
        return new LogRecord(in);
    }

    /** Parses records up to the end of the input. */
    public static List<LogRecord> readAll(FieldReader in) throws MembershipException {
        List<LogRecord> records = new ArrayList<>();
        while (in.hasMore()) {
            records.add(read(in));
        }
        return records;
    }

    public static byte[] encodeAll(List<LogRecord> records) {
        FieldWriter out = new FieldWriter();
        records.forEach(record -> out.bytes(record.bytes));
        return out.toBytes();
    }

    static LogRecord sign(
            SigningKey key,
            Digest term,
            Digest previous,
            long clock,
            Instant time,
            Statement statement) {
        FieldWriter out = new FieldWriter().bytes(term.bytes()).bytes(previous.bytes());
        StatementCodec.write(statement, out.i64(clock).i64(time.getEpochSecond()));
        try {
            return read(new FieldReader(out.bytes(key.sign(CONTEXT, out.toBytes())).toBytes()));
        } catch (MembershipException justWritten) {
            throw new AssertionError(justWritten);
        }
    }

    /** The hash of the whole record. */
    public Digest id() {
        return id;
    }

    /** The id of the administrator's certificate under which the record is signed. */
    public Digest term() {
        return term;
    }

    /**
     * The id of the chain's previous record, or of the term for its first. The founding record has
     * the network's secret here.
     */
    Digest previous() {
        return previous;
    }

    /** A Lamport clock: the number of records that the author knew. */
    long clock() {
        return clock;
    }

    /** By the author's clock, for people to read. Nothing depends on it. */
    public Instant time() {
        return time;
    }

    public Statement statement() {
        return statement;
    }

    /** The ids of the records that a log must have before this one. */
    List<Digest> references() {
        List<Digest> ids = new ArrayList<>(List.of(term, previous));
        if (statement instanceof Statement.Cut cut) {
            ids.addAll(cut.lastValid());
        }
        return ids;
    }

    int length() {
        return bytes.length;
    }

    boolean isFirstOfTerm() {
        return previous.equals(term);
    }

    boolean beginsTerm() {
        return statement instanceof Statement.Certificate it && it.isAdministrator();
    }

    /** Whether it is the certificate of an ephemeral host. */
    boolean isEphemeral() {
        return statement instanceof Statement.Certificate it && it.grant().isEphemeral();
    }

    /** Whether it has the form of a network's first record, and its founder has signed it. */
    boolean isFounding() {
        return term.equals(Digest.ZERO)
                && clock == 0
                && beginsTerm()
                && isSignedBy(certificate().key());
    }

    /** The statement of a record that is known to be a certificate. */
    Statement.Certificate certificate() {
        return (Statement.Certificate) statement;
    }

    boolean isSignedBy(MemberKey key) {
        int end = bytes.length - MemberKey.SIGNATURE_LENGTH;
        return key.hasSigned(
                CONTEXT, Arrays.copyOf(bytes, end), Arrays.copyOfRange(bytes, end, bytes.length));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LogRecord record && id.equals(record.id);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public String toString() {
        return id.abbreviated() + " " + statement;
    }
}
