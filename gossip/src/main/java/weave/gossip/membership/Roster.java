package weave.gossip.membership;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.peer.PeerName;

/**
 * The members and tokens of a network. It depends only on the set of records, not on the order in
 * which they arrived. Immutable.
 */
public final class Roster {
    private final Map<MemberKey, Member> members = new LinkedHashMap<>();
    private final Map<PeerName, Member> liveByName = new HashMap<>();
    private final Map<MemberKey, MemberKey> revokers = new HashMap<>();
    private final Set<PeerName> revokedNames = new HashSet<>();
    private final Set<LogRecord> voided = new HashSet<>();

    /** The certificates of the running terms, by their ids, from senior to junior. */
    private final Map<Digest, LogRecord> terms = new LinkedHashMap<>();

    private final List<IssuedToken> tokens = new ArrayList<>();
    private final List<LogRecord> records;

    Roster(RecordLog log) {
        CutResolver cuts = new CutResolver(log);
        records = log.all().stream().sorted(LogRecord.ORDER).toList();
        for (LogRecord record : records) {
            if (voided.contains(log.termOf(record))
                    || cuts.isCutOff(record)
                    || cuts.isOverruled(record)) {
                voided.add(record);
            } else if (record.statement() instanceof Statement.Revocation revocation) {
                revokers.putIfAbsent(revocation.key(), log.authorOf(record));
            } else if (record.beginsTerm() && !cuts.hasEnded(record)) {
                terms.put(record.id(), record);
            }
        }
        listMembers(log);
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

    /** The peer names whose certificates are all revoked or void. */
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

    boolean isRunning(Digest term) {
        return terms.containsKey(term);
    }

    /** The running terms of a key, the senior one first. */
    List<LogRecord> termsOf(MemberKey key) {
        return terms.values().stream().filter(one -> one.certificate().key().equals(key)).toList();
    }

    private void listMembers(RecordLog log) {
        Map<MemberKey, LogRecord> certificates = new HashMap<>();
        for (LogRecord record : records) {
            if (record.statement() instanceof Statement.Certificate certificate) {
                certificates.merge(
                        certificate.key(),
                        record,
                        (first, later) -> isVoid(first) && !isVoid(later) ? later : first);
            }
        }
        Set<MemberKey> administrators = new HashSet<>();
        terms.values().forEach(term -> administrators.add(term.certificate().key()));
        for (LogRecord record : records) {
            if (record.statement() instanceof Statement.Certificate it
                    && certificates.get(it.key()) == record) {
                add(
                        new Member(
                                it.key(),
                                it.name(),
                                it.nickName(),
                                statusOf(record, administrators.contains(it.key())),
                                record,
                                log.authorOf(record),
                                Optional.ofNullable(revokers.get(it.key()))));
            }
        }
        revokedNames.removeAll(liveByName.keySet());
    }

    private Member.Status statusOf(LogRecord certificate, boolean isAdministrator) {
        if (isRevoked(certificate.certificate().key())) {
            return Member.Status.REVOKED;
        }
        if (isVoid(certificate)) {
            return Member.Status.VOID;
        }
        if (liveByName.containsKey(certificate.certificate().name())) {
            return Member.Status.DISPLACED;
        }
        return isAdministrator ? Member.Status.ADMINISTRATOR : Member.Status.MEMBER;
    }

    private void add(Member member) {
        members.put(member.key(), member);
        if (member.isLive()) {
            liveByName.put(member.name(), member);
        } else {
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
        for (LogRecord record : records) {
            if (record.statement() instanceof Statement.Invitation it) {
                boolean hasEnded = withdrawn.contains(it.token()) || !isRunning(record.term());
                int count = uses.getOrDefault(it.token(), 0);
                tokens.add(new IssuedToken(it, log.authorOf(record), count, hasEnded));
            }
        }
    }
}
