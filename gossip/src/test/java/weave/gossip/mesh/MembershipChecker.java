package weave.gossip.mesh;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import weave.gossip.crypto.Keyring;
import weave.gossip.membership.Member;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.MeshMembership;
import weave.gossip.membership.Roster;
import weave.gossip.mesh.MembershipModel.Event;

/**
 * Compares the rosters, connections and routes of running hosts with their {@link MembershipModel}.
 */
final class MembershipChecker {
    static final double REVOCATION_SECONDS = 5;

    /** Longer than the longest pause between two attempts to connect. */
    private static final double SETTLING_SECONDS = 900;

    private final HistoryNetwork network;
    private final Map<HistoryHost, Probe> probes = new LinkedHashMap<>();

    MembershipChecker(HistoryNetwork network) {
        this.network = network;
    }

    void started(HistoryHost host) {
        probes.put(host, new Probe(host));
    }

    /** Every host broadcasts, and sends to each name. */
    void sendProbes() {
        for (HistoryHost host : network.hosts(HistoryHost::isUp)) {
            GossipSender sender = probes.get(host).sender;
            sender.broadcast(new Ping());
            host.router().peers().all().forEach(it -> sender.unicast(it.name(), new byte[1]));
        }
    }

    /** What holds after every task of the loop. */
    void checkConnections() {
        probes.values().forEach(Probe::checkIfChanged);
    }

    void checkRosters() {
        for (HistoryHost host : network.certified()) {
            checkConnections(host);
            MembershipModel view = viewOf(host);
            Roster roster = host.membership().roster();
            assertEquals(
                    view.statuses,
                    roster.members().stream().collect(toMap(Member::key, Member::status)),
                    "the roster of " + host);
            assertEquals(view.revokedNames, roster.revokedNames(), "the revoked names of " + host);
            assertTrue(
                    view.statuses.containsValue(Member.Status.ADMINISTRATOR)
                            || hasAdministratorLeft(view),
                    "no administrator");
            for (PeerName name : view.holders.keySet()) {
                if (!name.equals(host.name()) || view.isLive(host.key())) {
                    assertEquals(
                            view.groupsOf(name),
                            host.router().membership().groupsOf(name),
                            "groups");
                }
            }
        }
    }

    /** Waits until all hosts that can connect have done so and agree, and checks the result. */
    void settle() {
        network.note("settle");
        List<HistoryHost.Records> before;
        do {
            network.await(
                    SETTLING_SECONDS,
                    () -> disagreement().or(this::missingLink).or(network.documents::disagreement));
            before = network.hosts.stream().map(it -> it.known).toList();
            network.pass(REVOCATION_SECONDS);
        } while (!before.equals(network.hosts.stream().map(it -> it.known).toList()));
        staleRoute().ifPresent(_ -> network.note("stale route"));
        // Topology gossip reaches a host only with high probability; the periodic round repairs it.
        network.await(SETTLING_SECONDS, this::staleRoute);
    }

    /** A pair of neighbours with different records. */
    Optional<String> disagreement() {
        for (HistoryHost host : network.certified()) {
            for (HistoryHost other : neighboursOf(host)) {
                if (!viewOf(host).events.equals(viewOf(other).events)) {
                    return Optional.of(host + " and " + other + " disagree");
                }
            }
        }
        return Optional.empty();
    }

    /** The neighbours that have proved a member's key. */
    List<HistoryHost> neighboursOf(HistoryHost host) {
        List<MemberKey> keys =
                host.router().membership().neighbours().stream()
                        .flatMap(it -> it.key().stream())
                        .toList();
        return network.certified().stream().filter(other -> keys.contains(other.key())).toList();
    }

    private void checkConnections(HistoryHost host) {
        for (MeshMembership.Neighbour it : host.router().membership().neighbours()) {
            if (it.key().isPresent()) {
                MembershipModel view = viewOf(host);
                MemberKey key = it.key().get();
                assertTrue(it.isEncrypted(), () -> host + " keeps unencrypted " + it);
                assertFalse(view.isRevoked(key), () -> host + " keeps revoked " + it);
                assertTrue(
                        view.isLive(key) || mayBeAhead(view, key),
                        () -> host + " keeps " + view.statuses.get(key) + " " + it);
            } else {
                assertTrue(
                        admitsStranger(host, it.name(), it.isEncrypted()),
                        () -> host + " keeps " + it);
            }
        }
    }

    private boolean admitsStranger(HistoryHost host, PeerName name, boolean isEncrypted) {
        boolean isOpen =
                host.keyring.acceptsUnencrypted() || (host.identity == null && !host.hasPassword());
        return (isEncrypted ? host.hasPassword() : isOpen)
                && (host.identity == null || viewOf(host).admitsStranger(name));
    }

    private boolean hasAdministratorLeft(MembershipModel view) {
        return view.events.stream()
                .anyMatch(it ->
                        it.kind == MembershipModel.Kind.APPOINT
                                && view.statuses.get(it.subject) == Member.Status.LEFT);
    }

    private Optional<String> missingLink() {
        for (HistoryHost host : network.hosts) {
            for (HistoryHost other : host.directPeers) {
                if (network.canDial(host, other)
                        && !host.daemon.peer().isEstablishedWith(other.daemon.peer())
                        && !isClone(host)
                        && !isClone(other)
                        && admits(host, other)
                        && admits(other, host)) {
                    return Optional.of(host + " is not connected to " + other);
                }
            }
        }
        return Optional.empty();
    }

    /** Of two admitted hosts with one name, one is kept out. It may stay out until it restarts. */
    private boolean isClone(HistoryHost host) {
        return host.hasYielded()
                || network
                        .hosts(it -> it != host && it.isUp() && it.name().equals(host.name()))
                        .stream()
                        .anyMatch(it -> it.daemon.peer().establishedCount() > 0);
    }

    /** Whether a host must admit another, given the certificates that the other can show. */
    private boolean admits(HistoryHost host, HistoryHost other) {
        if (host.identity == null || other.identity == null) {
            return admitsStranger(host, other.name(), host.hasPassword() && other.hasPassword());
        }
        Stream<Event> shown =
                other.membership().credential().path().stream()
                        .map(it -> network.ledger.eventOf(it.id()));
        MembershipModel view = viewOf(host);
        return (other.identity.certificate().grant().isEphemeral() ? view : view.with(shown))
                .isLive(other.key());
    }

    /** A revoked host that is still in another's topology, or in its forwarding table. */
    private Optional<String> staleRoute() {
        for (HistoryHost host : network.certified()) {
            for (PeerName name : viewOf(host).revokedNames) {
                boolean isKnown =
                        host.router().peers().find(name).isPresent()
                                || network.hosts.stream().anyMatch(via -> leads(host, name, via));
                if (isKnown && !name.equals(host.name()) && !hasUnlistedHolder(host, name)) {
                    return Optional.of(host + " has a route to " + name);
                }
            }
        }
        return Optional.empty();
    }

    /** Whether a key has a certificate that a view lacks, and that would be valid there. */
    private boolean mayBeAhead(MembershipModel view, MemberKey key) {
        return network.ledger
                .certificatesOf(key)
                .filter(it -> !view.events.contains(it))
                .anyMatch(event -> {
                    Stream<Event> issuers =
                            Stream.iterate(event.authority, it -> it != null, it -> it.authority);
                    if (event.grant.isEphemeral()) {
                        return !view.statuses.containsKey(key)
                                && !view.hasListed(event)
                                && view.with(issuers).isRunning(event.authority);
                    }
                    Member.Status status =
                            view.with(Stream.concat(Stream.of(event), issuers)).statuses.get(key);
                    return !Set.of(Member.Status.VOID, Member.Status.REVOKED, Member.Status.LEFT)
                            .contains(status);
                });
    }

    /** A host that has joined again under a revoked name, with a record that has not arrived. */
    private boolean hasUnlistedHolder(HistoryHost host, PeerName name) {
        return network.certified().stream()
                .anyMatch(it -> it.name().equals(name) && mayBeAhead(viewOf(host), it.key()));
    }

    private static boolean leads(HistoryHost host, PeerName name, HistoryHost via) {
        return host.daemon.peer().table.currentAcquire().nextHop(name.value())
                == via.name().value();
    }

    private MembershipModel viewOf(HistoryHost host) {
        return network.ledger.viewOf(host);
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
        private final HistoryHost host;
        private final GossipSender sender;
        private HistoryHost.Records checkedRecords;
        private Keyring checkedKeyring;
        private long checkedVersion;

        Probe(HistoryHost host) {
            this.host = host;
            this.sender = host.router().registerChannel("probe", this);
        }

        /** A host's own record gets a new version with each change of its connections. */
        @SuppressWarnings("ReferenceEquality")
        void checkIfChanged() {
            if (!host.isUp()) {
                return;
            }
            long version = host.router().peers().self().version();
            if (host.known != checkedRecords
                    || host.keyring != checkedKeyring
                    || version != checkedVersion) {
                checkedRecords = host.known;
                checkedKeyring = host.keyring;
                checkedVersion = version;
                checkConnections(host);
                network.duplicates.connectionsChanged(host);
            }
        }

        @Override
        public void onUnicast(PeerName source, byte[] data) {
            if (host.identity != null) {
                network.count("probes");
                boolean isRevoked =
                        viewOf(host).revokedNames.contains(source)
                                && !source.equals(host.name())
                                && !host.router().isNeighbour(source);
                network.guard(() ->
                        assertFalse(isRevoked, () -> host + " has taken gossip of " + source));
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
