package weave.gossip.membership;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The authentic records of one network, void ones included. It only grows, and logs merge by union.
 * An administrator whose state was rolled back forks its chain, so a term can have several heads.
 */
final class RecordLog {
    /** The whole log fits into one mesh message. */
    static final int BYTES_MAX = 8 << 20;

    /** Each record comes after those that it refers to. */
    private final Map<Digest, LogRecord> records = new LinkedHashMap<>();

    private final Map<LogRecord, Integer> positions = new HashMap<>();
    private final Map<Digest, Set<LogRecord>> headsByTerm = new LinkedHashMap<>();
    private final LogRecord founding;
    private int bytes;

    RecordLog(LogRecord founding) {
        this.founding = founding;
        records.put(founding.id(), founding);
        bytes = founding.length();
    }

    LogRecord founding() {
        return founding;
    }

    Collection<LogRecord> all() {
        return Collections.unmodifiableCollection(records.values());
    }

    int bytes() {
        return bytes;
    }

    Optional<LogRecord> find(Digest id) {
        return Optional.ofNullable(records.get(id));
    }

    /** The certificate under which a record other than the founding one is signed. */
    LogRecord termOf(LogRecord record) {
        return records.get(record.term());
    }

    MemberKey authorOf(LogRecord record) {
        return (record == founding ? founding : termOf(record)).certificate().key();
    }

    Set<LogRecord> headsOf(Digest term) {
        return Collections.unmodifiableSet(headsByTerm.getOrDefault(term, Set.of()));
    }

    List<Head> heads() {
        return headsByTerm.values().stream()
                .flatMap(Set::stream)
                .map(head -> new Head(head.term(), head.id(), head.clock()))
                .toList();
    }

    /** Those of the given records that are known, and all that precede them in their chains. */
    Set<LogRecord> upTo(Collection<Digest> ids) {
        Set<LogRecord> found = new HashSet<>();
        for (Digest id : ids) {
            LogRecord record = records.get(id);
            while (record != null && found.add(record) && !record.isFirstOfTerm()) {
                record = records.get(record.previous());
            }
        }
        return found;
    }

    /**
     * The records that a log with the given heads may lack. A chain in which that log seems to be
     * ahead is left out: if it is a fork, the next exchange shows that.
     */
    List<LogRecord> missingFrom(List<Head> theirs) {
        Set<Digest> ahead = new HashSet<>();
        Set<LogRecord> known = new HashSet<>();
        for (Head head : theirs) {
            find(head.id()).ifPresent(known::add);
            if (headsOf(head.term()).stream().allMatch(ours -> ours.clock() < head.clock())) {
                ahead.add(head.term());
            }
        }
        Map<Digest, List<LogRecord>> knownByTerm =
                known.stream().collect(Collectors.groupingBy(LogRecord::term));
        List<LogRecord> missing = new ArrayList<>();
        headsByTerm.forEach((term, ours) -> {
            if (!ahead.contains(term)) {
                missing.addAll(between(knownByTerm.getOrDefault(term, List.of()), ours));
            }
        });
        missing.sort(Comparator.comparing(positions::get));
        return missing;
    }

    /** Walks a term's chains back, and stops where all have met one of the known records'. */
    private List<LogRecord> between(List<LogRecord> known, Set<LogRecord> heads) {
        TreeSet<LogRecord> theirs = new TreeSet<>(LogRecord.ORDER);
        TreeSet<LogRecord> ours = new TreeSet<>(LogRecord.ORDER);
        theirs.addAll(known);
        ours.addAll(heads);
        List<LogRecord> found = new ArrayList<>();
        while (!ours.isEmpty()) {
            LogRecord record = ours.removeLast();
            while (theirs.higher(record) != null) {
                addPrevious(theirs.removeLast(), theirs);
            }
            if (!theirs.contains(record)) {
                found.add(record);
                addPrevious(record, ours);
            }
        }
        return found;
    }

    private void addPrevious(LogRecord record, Set<LogRecord> to) {
        if (!record.isFirstOfTerm()) {
            to.add(records.get(record.previous()));
        }
    }

    /** The new records whose predecessors are known, or come earlier in the list. Unverified. */
    Map<Digest, LogRecord> linked(List<LogRecord> received) {
        Map<Digest, LogRecord> staged = LinkedHashMap.newLinkedHashMap(received.size());
        Function<Digest, LogRecord> lookup = id -> records.getOrDefault(id, staged.get(id));
        for (LogRecord record : received) {
            if (lookup.apply(record.id()) == null && isLinked(record, lookup)) {
                staged.put(record.id(), record);
            }
        }
        return staged;
    }

    /**
     * Adds the {@link #linked} records.
     *
     * @return the new ones
     * @throws MembershipException if one is forged, or the log would be too long; nothing is added
     */
    List<LogRecord> merge(List<LogRecord> received) throws MembershipException {
        Map<Digest, LogRecord> staged = linked(received);
        List<LogRecord> added = List.copyOf(staged.values());
        if (bytes + added.stream().mapToLong(LogRecord::length).sum() > BYTES_MAX) {
            throw new MembershipException("the membership log would exceed 8 MiB");
        }
        verify(added, id -> records.getOrDefault(id, staged.get(id)));
        added.forEach(this::add);
        return added;
    }

    /** A signature covers the hash of the previous record, so only the heads need verifying. */
    private static void verify(List<LogRecord> staged, Function<Digest, LogRecord> lookup)
            throws MembershipException {
        Set<Digest> covered = new HashSet<>();
        for (LogRecord record : staged.reversed()) {
            if (!covered.remove(record.id())
                    && !record.isSignedBy(lookup.apply(record.term()).certificate().key())) {
                throw new MembershipException(
                        "record " + record.id().abbreviated() + " has an invalid signature");
            }
            if (!record.isFirstOfTerm()) {
                covered.add(record.previous());
            }
        }
    }

    private static boolean isLinked(LogRecord record, Function<Digest, LogRecord> lookup) {
        LogRecord term = lookup.apply(record.term());
        LogRecord previous = lookup.apply(record.previous());
        return term != null
                && term.beginsTerm()
                && previous != null
                && (record.isFirstOfTerm() || previous.term().equals(record.term()))
                && previous.clock() < record.clock()
                && (!(record.statement() instanceof Statement.Cut cut)
                        || cut.lastValid().stream().map(lookup).allMatch(Objects::nonNull));
    }

    private void add(LogRecord record) {
        records.put(record.id(), record);
        positions.put(record, positions.size());
        bytes += record.length();
        Set<LogRecord> heads =
                headsByTerm.computeIfAbsent(record.term(), _ -> new LinkedHashSet<>());
        heads.remove(records.get(record.previous()));
        heads.add(record);
    }
}
