package weave.gossip.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides whether a valid version of the network's policy replaces an enforced one. */
record PolicyOrder(RecordLog log, Roster roster) {
    boolean replaces(SignedDocument next, SignedDocument enforced) {
        return !next.network().equals(enforced.network())
                || SignedDocument.ORDER.compare(next, enforced) > 0
                || endOf(enforced.term()).filter(cut -> next.clock() > cut.clock()).isPresent();
    }

    /** The last valid cut of an ended term, or of one that it descends from. */
    private Optional<LogRecord> endOf(Digest term) {
        List<LogRecord> line = new ArrayList<>();
        LogRecord one = roster.isRunning(term) ? null : log.find(term).orElse(null);
        for (; one != null && one.beginsTerm(); one = log.termOf(one)) {
            line.add(one);
        }
        return roster.records().reversed().stream()
                .filter(it -> it.statement() instanceof Statement.Cut cut && endsAny(cut, line))
                .filter(it -> !roster.isVoid(it))
                .findFirst();
    }

    private static boolean endsAny(Statement.Cut cut, List<LogRecord> terms) {
        return terms.stream()
                .anyMatch(it -> cut.key().equals(it.certificate().key()) && cut.ends(it.id()));
    }
}
