package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.membership.Digest;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.SignedDocument;
import weave.gossip.membership.Statement;
import weave.gossip.membership.TestDocuments;
import weave.gossip.mesh.MembershipModel.Event;
import weave.gossip.mesh.MembershipModel.Kind;
import weave.gossip.mesh.MembershipModel.Listing;

/**
 * Matches each record with the request that has caused it, and fails on one that nobody has asked
 * for. From what a host stores, it builds that host's {@link MembershipModel}.
 */
final class MembershipLedger {
    /** The keys whose hosts have signed a departure. */
    final Set<MemberKey> departing = new HashSet<>();

    int largestCircle;

    private final HistoryNetwork network;
    private final Map<Digest, Event> events = new LinkedHashMap<>();
    private final Map<SignedDocument, Listing> listings = new HashMap<>();
    private final IdentityHashMap<HistoryHost.Records, MembershipModel> views =
            new IdentityHashMap<>();

    /** The requests that are under way. */
    private final List<Event> expected = new ArrayList<>();

    private Event founding;

    MembershipLedger(HistoryNetwork network) {
        this.network = network;
    }

    static Event certificate(Kind kind, MemberKey key, PeerName name) {
        Event event = new Event(kind, null);
        event.subject = key;
        event.name = name;
        return event;
    }

    void founded(HostIdentity founder) {
        founding =
                certificate(Kind.APPOINT, founder.key().publicKey(), founder.certificate().name());
        add(founding, founder.founding());
    }

    boolean isFounded() {
        return founding != null;
    }

    /** Allows one new record, until {@link #expectNoLonger}. */
    void expect(Event event) {
        expected.add(event);
    }

    void expectNoLonger(Event event) {
        expected.remove(event);
    }

    /** Called with each change, so a record is first seen on its author. */
    void read(HistoryHost host) {
        for (LogRecord record : host.known.log()) {
            if (!events.containsKey(record.id())) {
                add(causeOf(record, host), record);
            }
        }
        for (SignedDocument document : host.known.documents()) {
            if (TestDocuments.isList(document) && !listings.containsKey(document)) {
                listings.put(document, listingOf(document, host));
            } else if (TestDocuments.isDeparture(document)) {
                assertTrue(departing.contains(document.author()), "nobody has asked to depart");
            }
        }
    }

    MembershipModel viewOf(HistoryHost host) {
        return views.computeIfAbsent(host.known, this::modelOf);
    }

    /** The event of the record with this id. */
    Event eventOf(Digest id) {
        return events.get(id);
    }

    Stream<Event> certificatesOf(MemberKey key) {
        return events.values().stream().filter(it -> it.name != null && it.subject.equals(key));
    }

    Event invitationOf(long token) {
        return events.values().stream()
                .filter(it ->
                        it.record.statement() instanceof Statement.Invitation one
                                && one.token() == token)
                .findAny()
                .orElseThrow();
    }

    private MembershipModel modelOf(HistoryHost.Records known) {
        Stream<Event> logged = known.log().stream().map(it -> events.get(it.id()));
        MembershipModel model =
                new MembershipModel(
                        Stream.concat(Stream.of(founding), logged).toList(),
                        known.documents().stream()
                                .filter(TestDocuments::isDeparture)
                                .map(SignedDocument::author)
                                .collect(Collectors.toSet()),
                        known.documents().stream()
                                .filter(TestDocuments::isList)
                                .sorted(Comparator.comparing(it -> it.stamp().slot()))
                                .map(listings::get)
                                .toList());
        largestCircle = Math.max(largestCircle, model.largestCircle);
        return model;
    }

    private Listing listingOf(SignedDocument list, HistoryHost author) {
        List<Event> certificates = new ArrayList<>();
        Set<Event> expired = new HashSet<>();
        TestDocuments.entriesOf(list)
                .forEach((record, isExpired) -> {
                    if (!events.containsKey(record.id())) {
                        add(requested(record), record);
                    }
                    certificates.add(events.get(record.id()));
                    if (isExpired) {
                        expired.add(certificates.getLast());
                    }
                });
        Listing listing =
                new Listing(
                        events.get(TestDocuments.termOf(list)),
                        list.version(),
                        certificates,
                        expired);
        network.documents.listed(author, listing);
        return listing;
    }

    private void add(Event event, LogRecord record) {
        event.record = record;
        if (event.authority == null) {
            event.authority = events.get(record.term());
        }
        events.put(record.id(), event);
    }

    private Event causeOf(LogRecord record, HistoryHost author) {
        Event event =
                switch (record.statement()) {
                    case Statement.Revocation it when it.isDeparture() ->
                            departure(it.key(), author);
                    case Statement.Withdrawal it
                            when expected.stream().noneMatch(one -> one.kind == Kind.WITHDRAW) ->
                            usedUp(invitationOf(it.token()), author);
                    case Statement.Certificate it
                            when !it.isAdministrator()
                                    && certificatesOf(it.key()).findAny().isPresent() ->
                            relisting(it.key(), author);
                    default -> requested(record);
                };
        assertFalse(
                event.name != null && event.grant.isEphemeral(), "an ephemeral host is in the log");
        return event;
    }

    private Event requested(LogRecord record) {
        Event event =
                expected.stream()
                        .filter(it ->
                                record.statement() instanceof Statement.Certificate one
                                        ? one.key().equals(it.subject)
                                        : it.name == null)
                        .findFirst()
                        .orElseThrow(() ->
                                new AssertionError("nobody has asked for " + record.statement()));
        expected.remove(event);
        return event;
    }

    /** An administrator moves a departure into the log. */
    private Event departure(MemberKey key, HistoryHost author) {
        assertTrue(departing.contains(key), "nobody has asked to depart");
        Event event = new Event(Kind.REVOKE, null);
        event.subject = key;
        event.isDeparture = true;
        event.kept =
                author.known.log().stream()
                        .map(it -> events.get(it.id()))
                        .filter(it -> it != null && it.isBy(key))
                        .collect(Collectors.toSet());
        network.count("departure logged");
        return event;
    }

    /** An issuer ends a single-use token before it forgets the ephemeral host that has used it. */
    private Event usedUp(Event invitation, HistoryHost author) {
        assertTrue(
                invitation.grant.isEphemeral() && invitation.isBy(author.key()),
                "nobody has asked to withdraw");
        Event event = new Event(Kind.WITHDRAW, null);
        event.invitation = invitation;
        return event;
    }

    /** An issuer repeats a certificate that it has lost. */
    private Event relisting(MemberKey key, HistoryHost author) {
        Event lost =
                certificatesOf(key)
                        .filter(it -> it.isBy(author.key()))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("relisted by another"));
        Event again = certificate(Kind.ADMIT, key, lost.name);
        again.invitation = lost.invitation;
        again.grant = lost.grant;
        return again;
    }
}
