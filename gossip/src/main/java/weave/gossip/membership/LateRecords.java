package weave.gossip.membership;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits the void records of the terms that a senior administrator has ended. A former
 * administrator can sign any number of them, and could otherwise fill the log, which would block
 * all further revocations.
 */
final class LateRecords {
    /** For each ended term: about 300 certificates, or 20 cuts. */
    private static final int COST_MAX = 64 << 10;

    /** Cuts take the most time to evaluate. */
    private static final int CUT_FACTOR = 16;

    /** For an ended term and the void terms that descend from it, the id of the ended one. */
    private final Map<Digest, Digest> accounts = new HashMap<>();

    private final Map<Digest, Long> costs = new HashMap<>();

    void addEndedTerm(LogRecord term) {
        accounts.put(term.id(), term.id());
    }

    /** Counts a record of the log, after its term. */
    void addVoid(LogRecord record) {
        charge(record);
    }

    /**
     * Leaves out the late records beyond the limit, unless another record refers to them.
     *
     * @param received new records, each after those that it refers to
     */
    List<LogRecord> limit(List<LogRecord> received) {
        LateRecords trial = new LateRecords();
        trial.accounts.putAll(accounts);
        trial.costs.putAll(costs);
        Set<LogRecord> excess = new HashSet<>();
        for (LogRecord record : received) {
            if (trial.charge(record) > COST_MAX) {
                excess.add(record);
            }
        }
        if (excess.isEmpty()) {
            return received;
        }
        Set<Digest> needed = new HashSet<>();
        for (LogRecord record : received.reversed()) {
            if (needed.contains(record.id()) || !trial.accounts.containsKey(record.term())) {
                excess.remove(record);
                needed.addAll(record.references());
            }
        }
        return received.stream().filter(record -> !excess.contains(record)).toList();
    }

    /** Returns the cost so far of the record's account; 0 if it has none. */
    private long charge(LogRecord record) {
        Digest account = accounts.get(record.term());
        if (account == null) {
            return 0;
        }
        if (record.beginsTerm()) {
            accounts.put(record.id(), account);
        }
        long factor = record.statement() instanceof Statement.Cut ? CUT_FACTOR : 1;
        return costs.merge(account, factor * record.length(), Long::sum);
    }
}
