package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.peer.PeerName;
import weave.gossip.membership.Membership;
import weave.gossip.membership.Openness;
import weave.gossip.membership.SignedDocument;
import weave.gossip.membership.TestDocuments;
import weave.gossip.mesh.MembershipModel.Event;
import weave.gossip.mesh.MembershipModel.Listing;

/**
 * Checks the policy that each host stores and enforces, openness, and the end of ephemeral hosts.
 */
final class DocumentChecker {
    private final HistoryNetwork network;

    /** The bodies that administrators were asked to publish. */
    private final Set<ByteBuffer> published = new HashSet<>();

    /** A host keeps this apart from its documents, so it outlives their loss. */
    private final Map<HistoryHost, SignedDocument> enforced = new HashMap<>();

    /** When a peer last left each host's topology, or else when the host started. */
    private final Map<HistoryHost, Map<PeerName, Long>> lastSeenNanos = new HashMap<>();

    private final Set<Event> expired = new HashSet<>();

    DocumentChecker(HistoryNetwork network) {
        this.network = network;
    }

    /** A body that differs from all earlier ones. */
    byte[] newPolicy() {
        byte[] body = ByteBuffer.allocate(Integer.BYTES).putInt(published.size()).array();
        published.add(ByteBuffer.wrap(body));
        return body;
    }

    long enforcedVersion(HistoryHost host) {
        return enforced.containsKey(host) ? enforced.get(host).version() : 0;
    }

    void started(HistoryHost host) {
        Map<PeerName, Long> seen = new HashMap<>();
        network.hosts.forEach(it -> seen.put(it.name(), network.loop.nanoTime()));
        lastSeenNanos.put(host, seen);
        host.router()
                .onPeersRemoved(
                        peers -> peers.forEach(it -> seen.put(it.name(), network.loop.nanoTime())));
        host.router().membership().onChange(() -> network.guard(() -> enforce(host)));
        if (host.identity != null) {
            enforce(host);
        }
    }

    void erased(HistoryHost host) {
        enforced.remove(host);
    }

    /** Sees each new list of ephemeral hosts on its author. */
    void listed(HistoryHost author, Listing listing) {
        for (Event host : listing.certificates()) {
            if (listing.expired().contains(host) && expired.add(host)) {
                network.note("host expired", host.name, author);
                long absence = network.loop.nanoTime() - lastSeenNanos.get(author).get(host.name);
                boolean isDue =
                        author.router().peers().find(host.name).isEmpty()
                                && absence >= host.grant.absence().orElseThrow().toNanos();
                assertTrue(
                        isDue || isSucceeded(author, host),
                        () -> author + " has expired " + host.name + " early");
                network.duplicates.expired(author, host.name);
            }
        }
    }

    /**
     * A pair of neighbours with different documents, or a member that misjudges the other's
     * openness.
     */
    Optional<String> disagreement() {
        for (HistoryHost host : network.certified()) {
            for (HistoryHost other : network.members.neighboursOf(host)) {
                if (!Set.copyOf(host.known.documents())
                        .equals(Set.copyOf(other.known.documents()))) {
                    return Optional.of(host + " and " + other + " have different documents");
                }
                Openness real =
                        new Openness(other.keyring.acceptsUnencrypted(), other.hasPassword());
                Membership own = host.membership();
                if (own.roster()
                        .member(other.key())
                        .filter(it -> !own.opennessOf(it).equals(real))
                        .isPresent()) {
                    return Optional.of(host + " does not know of " + real + " on " + other);
                }
            }
        }
        return Optional.empty();
    }

    private boolean isSucceeded(HistoryHost author, Event host) {
        return author.membership()
                .roster()
                .holderOf(host.name)
                .filter(it -> !it.key().equals(host.subject))
                .isPresent();
    }

    /** An older version replaces the enforced one only if that has become void. */
    private void enforce(HistoryHost host) {
        Membership own = host.membership();
        MembershipModel view = network.ledger.viewOf(host);
        assertEquals(
                host.known.documents().stream().filter(TestDocuments::isPolicy).findAny(),
                own.policy(),
                "the policy is not stored");
        Optional<SignedDocument> before = Optional.ofNullable(enforced.get(host));
        Optional<SignedDocument> next = own.policyAfter(before);
        for (SignedDocument stored : own.policy().stream().toList()) {
            assertTrue(
                    published.contains(ByteBuffer.wrap(stored.body())),
                    "nobody has published this policy");
            assertTrue(view.isRunning(termOf(stored)), () -> host + " keeps a void policy");
            boolean isNewer = before.isEmpty() || stored.version() > before.get().version();
            assertTrue(next.isPresent() || !isNewer, () -> host + " ignores a newer policy");
        }
        if (next.isPresent()
                && before.isPresent()
                && next.get().version() < before.get().version()) {
            network.note("void policy replaced", host);
            Event term = termOf(before.get());
            assertTrue(
                    view.events.contains(term) && !view.isRunning(term),
                    () -> host + " goes back to an older policy");
        }
        next.ifPresent(it -> enforced.put(host, it));
    }

    private Event termOf(SignedDocument document) {
        return network.ledger.eventOf(TestDocuments.termOf(document));
    }
}
