package weave.gossip.membership;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import weave.core.peer.PeerName;

/** A chain of records that a test signs with any key, whether or not an administrator would. */
public final class TestRecords {
    public final List<LogRecord> all = new ArrayList<>();

    private final SigningKey key;
    private final LogRecord term;
    private LogRecord last;

    /** Continues after a record of the term, or after the term's certificate. */
    public TestRecords(SigningKey key, LogRecord term, LogRecord last) {
        this.key = key;
        this.term = term;
        this.last = last;
    }

    public LogRecord add(Statement statement) {
        last =
                LogRecord.sign(
                        key, term.id(), last.id(), last.clock() + 1, Instant.EPOCH, statement);
        all.add(last);
        return last;
    }

    public LogRecord certify(MemberKey member, PeerName name, boolean isAdministrator) {
        return add(
                new Statement.Certificate(member, name, "", isAdministrator, 0, true, Grant.NONE));
    }

    /** Adds records without effect. */
    public TestRecords pad(int count) {
        for (int i = 0; i < count; i++) {
            add(new Statement.Withdrawal(i));
        }
        return this;
    }
}
