package weave.gossip.membership;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.peer.PeerName;

/**
 * The members and tokens of a network. It depends only on the set of records and documents, not on
 * the order in which they arrived. Immutable.
 */
public final class Roster {
    private final Map<MemberKey, Member> members;
    private final Map<PeerName, Member> liveByName;
    private final Map<MemberKey, MemberKey> revokers = new HashMap<>();

    /** The keys with a revocation that is not a departure. */
    private final Set<MemberKey> expelled = new HashSet<>();

    private final Set<MemberKey> departed;
    private final Set<PeerName> revokedNames = new HashSet<>();
    private final Set<LogRecord> voided = new HashSet<>();

    /** The certificates of the running terms, by their ids, from senior to junior. */
    private final Map<Digest, LogRecord> terms = new LinkedHashMap<>();

    private final List<IssuedToken> tokens = new ArrayList<>();
    private final List<LogRecord> records;
    private final LateRecords late;
    private final CutResolver cuts;

    Roster(RecordLog log, Documents documents) {
        departed = documents.departed();
        cuts = new CutResolver(log);
        records = log.all().stream().sorted(LogRecord.ORDER).toList();
        members = LinkedHashMap.newLinkedHashMap(records.size());
        liveByName = HashMap.newHashMap(records.size());
        late = new LateRecords();
        for (LogRecord record : records) {
            if (voided.contains(log.termOf(record))
                    || cuts.isCutOff(record)
                    || cuts.isOverruled(record)) {
                voided.add(record);
                late.addVoid(record);
            } else if (record.statement() instanceof Statement.Revocation revocation) {
                addRevocation(revocation, log.authorOf(record));
            } else if (record.beginsTerm() && !cuts.hasEnded(record)) {
                terms.put(record.id(), record);
            } else if (record.beginsTerm() && cuts.hasEndedForGood(record)) {
                late.addEndedTerm(record);
            }
        }
        listMembers(log);
        listEphemeralHosts(log, documents.lists());
        revokedNames.removeIf(liveByName::containsKey);
        listTokens(log);
    }

    /** Every key that has or had a certificate, in the order of joining. */
    public List<Member> members() {
        return List.copyOf(members.values());
    }

    public Optional<Member> member(MemberKey key) {
        return Optional.ofNullable(members.get(key));
    }

    /** The live member with a peer name. */
    public Optional<Member> holderOf(PeerName name) {
        return Optional.ofNullable(liveByName.get(name));
    }

    /** The peer names with a revoked, void or expired certificate, and no valid one. */
    public Set<PeerName> revokedNames() {
        return Collections.unmodifiableSet(revokedNames);
    }

    public boolean isRevoked(MemberKey key) {
        return revokers.containsKey(key);
    }

    /** From senior to junior. */
    public List<Member> administrators() {
        return terms.values().stream()
                .map(term -> members.get(term.certificate().key()))
                .filter(Member::isLive)
                .distinct()
                .toList();
    }

    /** All tokens, from old to new. */
    public List<IssuedToken> tokens() {
        return Collections.unmodifiableList(tokens);
    }

    /** All records, void ones included, in {@link LogRecord#ORDER}. */
    public List<LogRecord> records() {
        return records;
    }

    public boolean isVoid(LogRecord record) {
        return voided.contains(record);
    }

    LateRecords late() {
        return late;
    }

    /** Whether a key is or was an administrator. */
    boolean hadTerm(MemberKey key) {
        return cuts.hadTerm(key);
    }

    boolean isRunning(Digest term) {
        return terms.containsKey(term);
    }

    /** The running terms of a key, the senior one first. */
    List<LogRecord> termsOf(MemberKey key) {
        return terms.values().stream().filter(one -> one.certificate().key().equals(key)).toList();
    }

    private void addRevocation(Statement.Revocation revocation, MemberKey author) {
        if (revocation.isDeparture()) {
            revokers.putIfAbsent(revocation.key(), author);
        } else if (expelled.add(revocation.key())) {
            revokers.put(revocation.key(), author);
        }
    }

    private void listMembers(RecordLog log) {
        Map<MemberKey, LogRecord> certificates = LinkedHashMap.newLinkedHashMap(records.size());
        for (LogRecord record : records) {
            if (record.statement() instanceof Statement.Certificate it) {
                LogRecord first = certificates.putIfAbsent(it.key(), record);
                if (first != null && isVoid(first) && !isVoid(record)) {
                    certificates.remove(it.key());
                    certificates.put(it.key(), record);
                }
            }
        }
        // An administrator keeps a contested name, so that the senior one is always admitted.
        Map<PeerName, MemberKey> reserved = new HashMap<>();
        for (LogRecord term : terms.values()) {
            MemberKey key = term.certificate().key();
            if (!departed.contains(key)) {
                reserved.putIfAbsent(certificates.get(key).certificate().name(), key);
            }
        }
        for (LogRecord record : certificates.values()) {
            add(log, record, statusOf(record, reserved.get(record.certificate().name())));
        }
    }

    /** They follow the permanent hosts, which keep a contested name. */
    private void listEphemeralHosts(RecordLog log, Collection<EphemeralList> lists) {
        List<EphemeralList.Entry> entries =
                lists.stream()
                        .filter(list -> isRunning(list.term()))
                        .flatMap(list -> list.entries().stream())
                        .filter(it ->
                                log.find(it.record().term())
                                        .filter(LogRecord::beginsTerm)
                                        .isPresent())
                        .sorted(Comparator.comparing(it -> !it.isExpired()))
                        .toList();
        for (EphemeralList.Entry entry : entries) {
            if (!members.containsKey(entry.key())) {
                boolean isExpired = entry.isExpired() && endOf(entry.key()).isEmpty();
                add(
                        log,
                        entry.record(),
                        isExpired ? Member.Status.EXPIRED : statusOf(entry.record(), null));
            }
        }
    }

    private Optional<Member.Status> endOf(MemberKey key) {
        return expelled.contains(key)
                ? Optional.of(Member.Status.REVOKED)
                : Optional.of(Member.Status.LEFT)
                        .filter(_ -> isRevoked(key) || departed.contains(key));
    }

    /**
     * @param administrator the senior one with the certificate's name; {@code null} if none has it
     */
    private Member.Status statusOf(LogRecord record, MemberKey administrator) {
        Statement.Certificate it = record.certificate();
        Optional<Member.Status> end = endOf(it.key());
        if (end.isPresent()) {
            return end.get();
        }
        if (isVoid(record)) {
            return Member.Status.VOID;
        }
        if (it.key().equals(administrator)) {
            return Member.Status.ADMINISTRATOR;
        }
        return administrator != null || liveByName.containsKey(it.name())
                ? Member.Status.DISPLACED
                : Member.Status.MEMBER;
    }

    private void add(RecordLog log, LogRecord record, Member.Status status) {
        Statement.Certificate it = record.certificate();
        Optional<MemberKey> revoker = Optional.ofNullable(revokers.get(it.key()));
        Member member =
                new Member(
                        it.key(),
                        it.name(),
                        it.nickName(),
                        status,
                        record,
                        log.authorOf(record),
                        revoker);
        members.put(member.key(), member);
        if (member.isLive()) {
            liveByName.put(member.name(), member);
        } else if (status != Member.Status.LEFT) {
            revokedNames.add(member.name());
        }
    }

    private void listTokens(RecordLog log) {
        Set<Long> withdrawn = new HashSet<>();
        Map<Long, Integer> uses = new HashMap<>();
        for (LogRecord record : records) {
            if (record.statement() instanceof Statement.Certificate certificate) {
                uses.merge(certificate.token(), 1, Integer::sum);
            } else if (record.statement() instanceof Statement.Withdrawal it && !isVoid(record)) {
                withdrawn.add(it.token());
            }
        }
        members.values().stream()
                .filter(Member::isEphemeral)
                .forEach(it -> uses.merge(it.certificate().certificate().token(), 1, Integer::sum));
        for (LogRecord record : records) {
            if (record.statement() instanceof Statement.Invitation it) {
                boolean hasEnded = withdrawn.contains(it.token()) || !isRunning(record.term());
                int count = uses.getOrDefault(it.token(), 0);
                tokens.add(new IssuedToken(it, log.authorOf(record), count, hasEnded));
            }
        }
    }
}
