package weave.gossip.mesh;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipSender;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Member;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.MeshMembership;
import weave.gossip.membership.Statement;
import weave.gossip.mesh.MembershipModel.Event;

/**
 * Compares running hosts with the {@link MembershipModel}. What a host knows is read from its disk.
 */
final class MembershipChecker {
    private final Map<LogRecord, Event> events = new HashMap<>();
    private final IdentityHashMap<List<LogRecord>, MembershipModel> views = new IdentityHashMap<>();

    /** The running hosts. */
    private final Map<TestMember, Probe> probes = new LinkedHashMap<>();

    /** Kept for later, because the mesh catches what a channel throws. */
    private final List<String> violations = new ArrayList<>();

    private Event founding;
    private Event expected;
    int probesReceived;
    int largestCircle;

    /** Says what the next new record stands for; {@code null} if none may appear. */
    void expect(Event next) {
        expected = next;
    }

    Event eventOf(LogRecord record) {
        if (!events.containsKey(record) && !isRelisting(record)) {
            assertNotNull(expected, () -> "nobody has asked for " + record);
            expected.record = record;
            if (expected.authority == null) {
                expected.authority = termOf(record);
            }
            events.put(record, expected);
            founding = founding == null ? expected : founding;
            expected = null;
        }
        return events.get(record);
    }

    MembershipModel viewOf(TestMember host) {
        return views.computeIfAbsent(host.saved, saved -> modelOf(saved.stream()));
    }

    void started(TestMember host) {
        probes.put(host, new Probe(host));
    }

    void stopped(TestMember host) {
        probes.remove(host);
    }

    List<TestMember> running() {
        return List.copyOf(probes.keySet());
    }

    /** The running hosts with a certificate, valid or not. */
    List<TestMember> certified() {
        return probes.keySet().stream().filter(host -> host.identity != null).toList();
    }

    /** Every host broadcasts, and sends to each name. */
    void sendProbes() {
        for (TestMember host : certified()) {
            GossipSender sender = probes.get(host).sender;
            sender.broadcast(new Ping());
            host.peer.router.peers().all().forEach(it -> sender.unicast(it.name(), new byte[1]));
        }
    }

    /** What holds after every task of the loop. */
    void checkConnections() {
        assertEquals(List.of(), violations);
        probes.values().forEach(Probe::checkIfChanged);
    }

    private void checkConnections(TestMember host) {
        MembershipModel view = viewOf(host);
        for (MeshMembership.Neighbour it : host.peer.router.membership().neighbours()) {
            MemberKey key = it.key().orElseThrow(() -> new AssertionError(host + " keeps " + it));
            assertFalse(view.isRevoked(key), () -> host + " keeps revoked " + it);
            assertTrue(
                    view.isLive(key) || mayBeAhead(view, key),
                    () -> host + " keeps " + view.statuses.get(key) + " " + it);
        }
    }

    void checkRosters() {
        for (TestMember host : certified()) {
            checkConnections(host);
            MembershipModel view = viewOf(host);
            List<Member> members = host.membership().roster().members();
            assertEquals(
                    view.statuses,
                    members.stream().collect(toMap(Member::key, Member::status)),
                    "the roster of " + host.number);
            assertTrue(members.stream().anyMatch(it -> it.status() == Member.Status.ADMINISTRATOR));
        }
    }

    /** A pair of neighbours with different records. */
    Optional<String> disagreement() {
        for (TestMember host : certified()) {
            for (TestMember other : neighboursOf(host)) {
                if (!viewOf(host).events.equals(viewOf(other).events)) {
                    return Optional.of(host.number + " and " + other.number + " disagree");
                }
            }
        }
        return Optional.empty();
    }

    /** A revoked host that is still in another's topology, or in its forwarding table. */
    Optional<String> staleRoute() {
        for (TestMember host : certified()) {
            for (PeerName name : viewOf(host).revokedNames) {
                boolean isKnown =
                        host.peer.router.peers().find(name).isPresent()
                                || certified().stream().anyMatch(via -> leads(host, name, via));
                if (isKnown && !name.equals(host.peer.name) && !hasUnlistedHolder(host, name)) {
                    return Optional.of(host + " has a route to " + name);
                }
            }
        }
        return Optional.empty();
    }

    /** Whether a host would admit another, given the certificates that the other can show. */
    boolean admits(TestMember host, TestMember other) {
        Stream<LogRecord> shown = other.membership().credential().path().stream();
        return modelOf(Stream.concat(host.saved.stream(), shown)).isLive(other.key());
    }

    List<TestMember> neighboursOf(TestMember host) {
        List<MemberKey> keys =
                host.peer.router.membership().neighbours().stream()
                        .flatMap(it -> it.key().stream())
                        .toList();
        return certified().stream().filter(other -> keys.contains(other.key())).toList();
    }

    /** Returns {@code null} for the founding record. */
    private Event termOf(LogRecord record) {
        return events.values().stream()
                .filter(it -> it.record.id().equals(record.term()))
                .findAny()
                .orElse(null);
    }

    /** The one record that needs no command: an issuer repeats a certificate that it has lost. */
    private boolean isRelisting(LogRecord record) {
        if (!(record.statement() instanceof Statement.Certificate it) || it.isAdministrator()) {
            return false;
        }
        for (Event lost : events.values()) {
            if (lost.invitation != null && it.key().equals(lost.subject)) {
                Event again = new Event(MembershipModel.Kind.ADMIT, termOf(record));
                assertTrue(again.isBy(lost.authority.subject), "relisted by another");
                again.record = record;
                again.subject = lost.subject;
                again.name = lost.name;
                again.invitation = lost.invitation;
                events.put(record, again);
                return true;
            }
        }
        return false;
    }

    private MembershipModel modelOf(Stream<LogRecord> records) {
        MembershipModel model =
                new MembershipModel(
                        Stream.concat(Stream.of(founding), records.map(this::eventOf)).toList());
        largestCircle = Math.max(largestCircle, model.largestCircle);
        return model;
    }

    /** Whether a key has a certificate that a view lacks, and that would be valid there. */
    private boolean mayBeAhead(MembershipModel view, MemberKey key) {
        for (Event event : events.values()) {
            if (event.name != null && event.subject.equals(key) && !view.events.contains(event)) {
                List<Event> more = new ArrayList<>(view.events);
                Stream.iterate(event, it -> it != null, it -> it.authority).forEach(more::add);
                if (!Set.of(Member.Status.VOID, Member.Status.REVOKED)
                        .contains(new MembershipModel(more).statuses.get(key))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A host that has joined again under a revoked name, with a record that has not arrived. */
    private boolean hasUnlistedHolder(TestMember host, PeerName name) {
        return certified().stream()
                .anyMatch(it -> it.peer.name.equals(name) && mayBeAhead(viewOf(host), it.key()));
    }

    private static boolean leads(TestMember host, PeerName name, TestMember via) {
        return host.peer.table.currentAcquire().nextHop(name.value()) == via.peer.name.value();
    }

    private record Ping() implements GossipData {
        @Override
        public List<byte[]> encode() {
            return List.of(new byte[1]);
        }

        @Override
        public GossipData merge(GossipData other) {
            return this;
        }
    }

    private final class Probe implements GossipChannel {
        private final TestMember host;
        private final GossipSender sender;
        private MembershipModel checkedView;
        private long checkedVersion;

        Probe(TestMember host) {
            this.host = host;
            this.sender = host.peer.router.registerChannel("probe", this);
        }

        /** A host's own record gets a new version with each change of its connections. */
        void checkIfChanged() {
            long version = host.peer.router.peers().self().version();
            if (host.identity != null
                    && (viewOf(host) != checkedView || version != checkedVersion)) {
                checkedView = viewOf(host);
                checkedVersion = version;
                checkConnections(host);
            }
        }

        @Override
        public void onUnicast(PeerName source, byte[] data) {
            probesReceived++;
            if (viewOf(host).revokedNames.contains(source)
                    && !source.equals(host.peer.name)
                    && !host.peer.router.isNeighbour(source)) {
                violations.add(host.number + " has taken gossip of " + source);
            }
        }

        @Override
        public Optional<GossipData> onBroadcast(PeerName source, byte[] data) {
            onUnicast(source, data);
            return Optional.of(new Ping());
        }

        @Override
        public Optional<GossipData> onGossip(byte[] data) {
            return Optional.empty();
        }

        @Override
        public Optional<GossipData> gossip() {
            return Optional.empty();
        }
    }
}
