package weave.gossip.membership;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The newest {@link SignedDocument} of each slot. Used on the control loop. */
public final class Documents {
    /** A member's own documents have a few bytes; this leaves room for later versions. */
    private static final int MEMBER_LENGTH_MAX = 1024;

    private final Digest network;
    private final Map<Digest, SignedDocument> slots = new LinkedHashMap<>();

    /** The parsed bodies, by slot. */
    private final Map<Digest, EphemeralList> lists = new TreeMap<>();

    /** {@code null} after a change. */
    private Digest digest;

    Documents(Digest network) {
        this.network = network;
    }

    public List<SignedDocument> all() {
        return List.copyOf(slots.values());
    }

    public Optional<SignedDocument> find(Digest slot) {
        return Optional.ofNullable(slots.get(slot));
    }

    /** Whether the stamp's slot is empty here, or has an older version. */
    public boolean lacks(DocumentStamp stamp) {
        SignedDocument own = slots.get(stamp.slot());
        return own == null || DocumentStamp.ORDER.compare(own.stamp(), stamp) < 0;
    }

    /** Equal on hosts that have the same documents. */
    public Digest digest() {
        if (digest == null) {
            digest =
                    Digest.of(
                            slots.values().stream()
                                    .map(SignedDocument::id)
                                    .sorted()
                                    .map(Digest::bytes)
                                    .toArray(byte[][]::new));
        }
        return digest;
    }

    Optional<SignedDocument> find(SignedDocument.Kind kind, MemberKey author) {
        return find(SignedDocument.slotOf(kind, Digest.ZERO, author));
    }

    Collection<EphemeralList> lists() {
        return Collections.unmodifiableCollection(lists.values());
    }

    Set<MemberKey> departed() {
        return slots.values().stream()
                .filter(it -> it.kind() == SignedDocument.Kind.DEPARTURE)
                .map(SignedDocument::author)
                .collect(Collectors.toSet());
    }

    /** Whether the roster entitles a document's author to it. The signature is not checked. */
    boolean isAuthorised(SignedDocument document, Roster roster) {
        if (!document.network().equals(network)
                || document.version() < 1
                || document.version() > SignedDocument.VERSION_MAX) {
            return false;
        }
        if (document.kind().needsAdministrator()) {
            return roster.termsOf(document.author()).stream()
                    .anyMatch(term -> term.id().equals(document.term()));
        }
        Optional<Member> author =
                roster.member(document.author())
                        .filter(_ -> document.term().equals(Digest.ZERO))
                        .filter(_ -> document.length() <= MEMBER_LENGTH_MAX);
        return switch (document.kind()) {
            // A revocation in the log replaces a departure.
            case DEPARTURE -> author.isPresent() && !roster.isRevoked(document.author());
            case OPENNESS -> author.filter(Member::isLive).isPresent();
            default -> false;
        };
    }

    /** Takes a document if it is newer, authorised, authentic and well-formed. */
    boolean add(SignedDocument document, Roster roster) {
        if (!lacks(document.stamp()) || !isAuthorised(document, roster)) {
            return false;
        }
        try {
            document.verify();
            if (document.kind() == SignedDocument.Kind.EPHEMERAL_HOSTS) {
                lists.put(document.stamp().slot(), EphemeralList.of(document));
            }
        } catch (MembershipException _) {
            return false;
        }
        slots.put(document.stamp().slot(), document);
        digest = null;
        return true;
    }

    /** Drops the documents that are no longer authorised; returns whether there were any. */
    boolean prune(Roster roster) {
        boolean hasChanged = slots.values().removeIf(it -> !isAuthorised(it, roster));
        if (hasChanged) {
            lists.keySet().retainAll(slots.keySet());
            digest = null;
        }
        return hasChanged;
    }
}
