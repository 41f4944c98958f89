package weave.gossip.membership;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Edits this administrator's {@link EphemeralList}s. Used on the control loop. */
final class EphemeralHosts {
    /** No host is admitted beyond this, about 8,000, so that a demoted one's list fits too. */
    private static final int GROWTH_BYTES_MAX = SignedDocument.BODY_MAX / 2;

    private final Membership membership;

    /** The hosts that this process has admitted and still lists. */
    private final Map<MemberKey, LogRecord> admitted = new LinkedHashMap<>();

    EphemeralHosts(Membership membership) {
        this.membership = membership;
    }

    /** The keys in this host's lists. */
    List<MemberKey> keys() {
        return listsOf(ownKey()).stream()
                .flatMap(list -> list.entries().stream())
                .map(EphemeralList.Entry::key)
                .distinct()
                .toList();
    }

    boolean isFull(Digest term) {
        return listOf(term).entries().stream().mapToInt(it -> it.record().length()).sum()
                > GROWTH_BYTES_MAX;
    }

    void admit(Digest term, Statement.Certificate certificate, Instant now)
            throws MembershipException {
        EphemeralList list = listOf(term);
        SigningKey own = membership.identity().key();
        // The previous record is none, so no log takes the certificate.
        LogRecord record =
                LogRecord.sign(own, term, Digest.ZERO, list.version() + 1, now, certificate);
        admitted.put(certificate.key(), record);
        extend(list, List.of(new EphemeralList.Entry(record, false)));
    }

    void expire(MemberKey key) throws MembershipException {
        edit(key, it -> Stream.of(new EphemeralList.Entry(it.record(), true)));
    }

    void forget(MemberKey key) throws MembershipException {
        edit(key, _ -> Stream.empty());
    }

    /** Lists the hosts of an administrator that is about to lose its role. */
    void adopt(Digest term, MemberKey former) throws MembershipException {
        extend(
                listOf(term),
                listsOf(former).stream().flatMap(list -> list.entries().stream()).toList());
    }

    /**
     * Lists again the hosts that this process admitted before other members returned a newer list,
     * which it had lost.
     */
    void restore() throws MembershipException {
        admitted.values().removeIf(it -> !membership.roster().isRunning(it.term()));
        Set<MemberKey> listed = Set.copyOf(keys());
        for (LogRecord record : List.copyOf(admitted.values())) {
            if (!listed.contains(record.certificate().key())) {
                extend(listOf(record.term()), List.of(new EphemeralList.Entry(record, false)));
            }
        }
    }

    private void extend(EphemeralList list, List<EphemeralList.Entry> more)
            throws MembershipException {
        Map<MemberKey, EphemeralList.Entry> entries = new LinkedHashMap<>();
        Stream.concat(list.entries().stream(), more.stream())
                .forEach(it -> entries.putIfAbsent(it.key(), it));
        publish(list, List.copyOf(entries.values()));
    }

    private void edit(
            MemberKey key, Function<EphemeralList.Entry, Stream<EphemeralList.Entry>> change)
            throws MembershipException {
        admitted.remove(key);
        for (EphemeralList list : listsOf(ownKey())) {
            publish(
                    list,
                    list.entries().stream()
                            .flatMap(it -> it.key().equals(key) ? change.apply(it) : Stream.of(it))
                            .toList());
        }
    }

    private void publish(EphemeralList old, List<EphemeralList.Entry> entries)
            throws MembershipException {
        if (!entries.equals(old.entries())) {
            membership.publish(
                    SignedDocument.Kind.EPHEMERAL_HOSTS,
                    old.term(),
                    old.version() + 1,
                    EphemeralList.encode(entries));
        }
    }

    private EphemeralList listOf(Digest term) {
        return listsOf(ownKey()).stream()
                .filter(it -> it.term().equals(term))
                .findAny()
                .orElseGet(() -> new EphemeralList(term, ownKey(), 0, List.of()));
    }

    private List<EphemeralList> listsOf(MemberKey author) {
        return membership.documents().lists().stream()
                .filter(it -> it.author().equals(author))
                .toList();
    }

    private MemberKey ownKey() {
        return membership.identity().key().publicKey();
    }
}
