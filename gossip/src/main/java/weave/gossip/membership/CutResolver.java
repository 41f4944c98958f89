package weave.gossip.membership;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which revocations and demotions of administrators stand. One stands unless a standing one
 * voids it. Where they void each other in a circle, that of the senior administrator stands.
 *
 * <p>A cut of its own author never stands. So the author of the causally last standing one is still
 * an administrator, and a network always has one.
 */
final class CutResolver {
    private final RecordLog log;

    /** For each candidate, the records that it leaves valid. */
    private final Map<LogRecord, Set<LogRecord>> kept = new HashMap<>();

    /** For each undecided candidate, the undecided ones that would void it. Senior ones first. */
    private final Map<LogRecord, Set<LogRecord>> opponents = new LinkedHashMap<>();

    /** For each candidate, the candidates that it would void. */
    private final Map<LogRecord, List<LogRecord>> victims = new HashMap<>();

    private final Map<MemberKey, List<LogRecord>> standingByKey = new HashMap<>();
    private final Set<MemberKey> administrators = new HashSet<>();

    CutResolver(RecordLog log) {
        this.log = log;
        List<LogRecord> candidates = candidates();
        Map<MemberKey, List<LogRecord>> byKey =
                candidates.stream().collect(Collectors.groupingBy(cut -> statementOf(cut).key()));
        for (LogRecord cut : candidates) {
            Set<LogRecord> against = new HashSet<>();
            for (LogRecord one = cut; one != log.founding(); one = log.termOf(one)) {
                for (LogRecord other : byKey.getOrDefault(log.authorOf(one), List.of())) {
                    if (voids(other, one) && against.add(other)) {
                        victims.computeIfAbsent(other, _ -> new ArrayList<>()).add(cut);
                    }
                }
            }
            opponents.put(cut, against);
        }
        while (!opponents.isEmpty()) {
            accept(next());
        }
    }

    /** Whether a standing cut voids a record directly, and not by way of its term's certificate. */
    boolean isCutOff(LogRecord record) {
        List<LogRecord> standing = standingAgainst(log.authorOf(record));
        return !standing.isEmpty() && standing.stream().anyMatch(cut -> voids(cut, record));
    }

    /** Whether a standing cut ends the term that a certificate begins. */
    boolean hasEnded(LogRecord term) {
        return standingAgainst(term.certificate().key()).stream()
                .anyMatch(cut -> statementOf(cut).ends(term.id()));
    }

    /** Whether a senior's cut ends a term, so that its holder cannot overrule it by another. */
    boolean hasEndedForGood(LogRecord term) {
        return standingAgainst(term.certificate().key()).stream()
                .filter(cut -> statementOf(cut).ends(term.id()))
                .anyMatch(cut -> LogRecord.ORDER.compare(log.termOf(cut), term) < 0);
    }

    /** Whether a cut is of an administrator, and does not stand. */
    boolean isOverruled(LogRecord record) {
        return record.statement() instanceof Statement.Cut cut
                && administrators.contains(cut.key())
                && !standingAgainst(cut.key()).contains(record);
    }

    boolean hadTerm(MemberKey key) {
        return administrators.contains(key);
    }

    private List<LogRecord> standingAgainst(MemberKey key) {
        return standingByKey.getOrDefault(key, List.of());
    }

    private List<LogRecord> candidates() {
        log.all().stream()
                .filter(LogRecord::beginsTerm)
                .forEach(term -> administrators.add(term.certificate().key()));
        List<LogRecord> candidates = new ArrayList<>();
        for (LogRecord record : log.all()) {
            if (record.statement() instanceof Statement.Cut cut
                    && administrators.contains(cut.key())
                    && !cut.key().equals(log.authorOf(record))) {
                kept.put(record, log.upTo(cut.lastValid()));
                if (!undermines(record, record)) {
                    candidates.add(record);
                }
            }
        }
        candidates.sort(
                Comparator.comparing(log::termOf, LogRecord.ORDER).thenComparing(LogRecord.ORDER));
        return candidates;
    }

    /** One without opponents, or else the senior one of a circle that has none outside it. */
    private LogRecord next() {
        Set<LogRecord> undecided = opponents.keySet();
        return undecided.stream()
                .filter(cut -> opponents.get(cut).isEmpty())
                .findFirst()
                .or(() -> undecided.stream().filter(this::isInClosedCircle).findFirst())
                .orElseThrow();
    }

    private boolean isInClosedCircle(LogRecord cut) {
        return allOpponents(cut).stream().allMatch(other -> allOpponents(other).contains(cut));
    }

    private Set<LogRecord> allOpponents(LogRecord cut) {
        Set<LogRecord> found = new HashSet<>();
        Deque<LogRecord> pending = new ArrayDeque<>(List.of(cut));
        while (!pending.isEmpty()) {
            opponents.get(pending.pop()).stream().filter(found::add).forEach(pending::push);
        }
        return found;
    }

    private void accept(LogRecord cut) {
        standingByKey.computeIfAbsent(statementOf(cut).key(), _ -> new ArrayList<>()).add(cut);
        Set<LogRecord> rejected = opponents.remove(cut);
        rejected.addAll(victims.getOrDefault(cut, List.of()));
        rejected.forEach(opponents::remove);
        for (LogRecord loser : rejected) {
            victims.getOrDefault(loser, List.of()).stream()
                    .filter(opponents::containsKey)
                    .forEach(spared -> opponents.get(spared).remove(loser));
        }
    }

    /** Whether a cut voids a record, or any certificate on which the record's authority rests. */
    private boolean undermines(LogRecord cut, LogRecord record) {
        for (LogRecord one = record; one != log.founding(); one = log.termOf(one)) {
            if (voids(cut, one)) {
                return true;
            }
        }
        return false;
    }

    private boolean voids(LogRecord cut, LogRecord record) {
        return record != log.founding()
                && statementOf(cut).key().equals(log.authorOf(record))
                && statementOf(cut).ends(record.term())
                && !kept.get(cut).contains(record);
    }

    private static Statement.Cut statementOf(LogRecord cut) {
        return (Statement.Cut) cut.statement();
    }
}
