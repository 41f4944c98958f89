package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import weave.core.peer.PeerName;
import weave.gossip.crypto.Keyring;
import weave.gossip.ipam.Allocator;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipam;
import weave.gossip.ipam.IpamInit;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SignedDocument;

/**
 * A host of a {@link NetworkHistory}: its containers, its files, and a daemon with the mesh,
 * membership and IPAM.
 */
final class HistoryHost {
    static final Cidr RANGE = Cidr.parse("10.32.0.0/25");
    static final Keyring CLOSED = Keyring.of(null);
    static final Keyring PASSWORD = Keyring.of(new byte[] {1});

    /** The fact in which an issuer describes its ring. */
    static final String RING = "ring";

    final int number;
    final IpamHost daemon;
    final SimulatedHost machine;
    final Set<HistoryHost> directPeers = new LinkedHashSet<>();

    /** {@code null} on a host without a certificate. */
    HostIdentity identity;

    /** The files of the log and of the documents. */
    Records stored = Records.NONE;

    /** What the daemon has last tried to store. A new object after each change. */
    Records known = Records.NONE;

    /** Left by a reset, for the next join. */
    Optional<SignedDocument> departure = Optional.empty();

    Keyring keyring = CLOSED;
    Duration clockError = Duration.ZERO;
    boolean isBehindNat;

    /** The hosts on one side of a partition reach each other. */
    int side;

    /** Whether its addresses must differ from those of the other hosts. */
    boolean isInNetwork;

    /** Whether it has neither lost state nor had a peer since it was installed. */
    boolean isUnspoilt = true;

    private final HistoryNetwork network;
    private byte[] rememberedMembers = {};
    private Cancellable expiry = () -> {};

    record Records(List<LogRecord> log, List<SignedDocument> documents) {
        static final Records NONE = new Records(List.of(), List.of());
    }

    HistoryHost(HistoryNetwork network, int number, int nameNumber) {
        this.network = network;
        this.number = number;
        IpamInit init = IpamInit.parse("consensus");
        daemon =
                new IpamHost(
                        number, network.loop, network.wires, network.random, RANGE, init, true);
        daemon.nameNumber = nameNumber;
        daemon.routers = this::startRouter;
        machine = new SimulatedHost(daemon, cidr -> network.duplicates.check(this, cidr));
    }

    void start() {
        machine.start(directPeers.stream().map(it -> it.machine).toList());
        expiry = Ipam.expireHosts(router(), network.loop, Optional.of(daemon.ipam()));
        Ipam ipam = daemon.ipam();
        router().membership()
                .describeNetworkBy(() ->
                        Map.of(RING, Base64.getUrlEncoder().encodeToString(ipam.describeRing())));
        router().membership().screenJoinsBy(ipam::acceptsOffer, ipam::joinAdmitted);
        router().rememberMembers(rememberedMembers, this::remember);
    }

    void kill() {
        expiry.cancel();
        machine.kill();
    }

    /** Leaves a stopped host with nothing but its name. */
    void erase() {
        kill();
        machine.reinstall();
        directPeers.clear();
        rememberedMembers = new byte[0];
        identity = null;
        stored = Records.NONE;
        known = Records.NONE;
        keyring = CLOSED;
        isInNetwork = false;
        isUnspoilt = true;
    }

    /** Loses the copy of the peers that a member keeps with its key. */
    void forgetPeers() {
        directPeers.clear();
        rememberedMembers = new byte[0];
    }

    /** A host that joins again keeps what it knows. */
    void install(HostIdentity next) {
        identity = next;
        use(router());
    }

    void useKeyring(Keyring next) {
        keyring = next;
        if (isUp()) {
            router().useKeyring(next);
        }
    }

    void dial(HistoryHost other) {
        if (!other.name().equals(name())) {
            directPeers.add(other);
            isUnspoilt = false;
            other.isUnspoilt = false;
            if (isUp()) {
                List<String> target = List.of(other.address().getHostAddress());
                assertEquals(List.of(), router().connect(target, false).join());
            }
        }
    }

    void forget(HistoryHost other) {
        if (directPeers.remove(other) && isUp()) {
            router().forget(List.of(other.address().getHostAddress()));
        }
    }

    /** The daemon repeats a failed write. */
    void fillDisk(boolean isFull) {
        daemon.diskFailure = isFull ? "No space left on device" : null;
        if (!isFull && isUp()) {
            stored = known;
        }
    }

    boolean isDiskFull() {
        return daemon.diskFailure != null;
    }

    boolean isUp() {
        return daemon.isUp();
    }

    boolean hasRing() {
        return isUp() && !allocator().status().entries().isEmpty();
    }

    boolean hasPassword() {
        return !keyring.isEmpty();
    }

    /** Whether the other's name is in this host's topology. */
    boolean sees(HistoryHost other) {
        return isUp() && router().peers().find(other.name()).isPresent();
    }

    boolean hasYielded() {
        return router().identity().yieldedTo().isPresent();
    }

    PeerName name() {
        return daemon.name();
    }

    InetAddress address() {
        return TestPeer.hostOf(number);
    }

    MemberKey key() {
        return identity.key().publicKey();
    }

    Instant now() {
        return Instant.ofEpochSecond(1_800_000_000)
                .plusNanos(network.loop.nanoTime())
                .plus(clockError);
    }

    MeshRouter router() {
        return daemon.peer().router;
    }

    Allocator allocator() {
        return daemon.allocator();
    }

    Membership membership() {
        return router().membership().current().orElseThrow();
    }

    @Override
    public String toString() {
        return "host" + number;
    }

    /** IPAM starts after this, and so knows of the membership. */
    private TestPeer startRouter(long seed) {
        TestPeer peer =
                TestPeer.start(
                        network.loop,
                        network.transportOf(this),
                        number,
                        daemon.nameNumber,
                        seed,
                        it -> it.discovery(network.discovers));
        peer.router.useKeyring(keyring);
        known = stored;
        if (identity != null) {
            use(peer.router);
        }
        return peer;
    }

    private void use(MeshRouter router) {
        try {
            Membership next =
                    new Membership(identity, known.log(), this::saveLog, this::now)
                            .withDocuments(known.documents(), this::saveDocuments);
            // Documents whose authors the log lacks are dropped.
            known = new Records(known.log(), next.documents().all());
            router.membership().use(next);
        } catch (MembershipException e) {
            throw new AssertionError(e);
        }
    }

    private void remember(byte[] members) {
        if (!isDiskFull()) {
            rememberedMembers = members;
        }
    }

    private CompletableFuture<Void> saveLog(List<LogRecord> log) {
        return save(it -> new Records(log, it.documents()));
    }

    private CompletableFuture<Void> saveDocuments(List<SignedDocument> documents) {
        return save(it -> new Records(it.log(), documents));
    }

    private CompletableFuture<Void> save(UnaryOperator<Records> change) {
        known = change.apply(known);
        network.guard(() -> network.ledger.read(this));
        if (isDiskFull()) {
            return CompletableFuture.failedFuture(new IOException(daemon.diskFailure));
        }
        stored = change.apply(stored);
        return CompletableFuture.completedFuture(null);
    }
}
