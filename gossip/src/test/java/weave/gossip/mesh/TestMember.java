package weave.gossip.mesh;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import weave.core.peer.PeerName;
import weave.gossip.join.JoinHandshake;
import weave.gossip.join.JoinOutcome;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Credential;
import weave.gossip.membership.Grant;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Member;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SignedDocument;
import weave.gossip.membership.SigningKey;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;

/** A {@link TestPeer} that can found and join a network, and whose disk outlives a restart. */
final class TestMember {
    final int number;
    TestPeer peer;

    /** What is on the host's disk. */
    HostIdentity identity;

    List<LogRecord> saved = List.of();
    List<SignedDocument> savedDocuments = List.of();
    Optional<SignedDocument> departure = Optional.empty();
    boolean isDiskFull;
    Duration clockError = Duration.ZERO;

    private final VirtualLoop loop;
    private final InMemoryNetwork network;
    private final Random random;
    private final int nameNumber;
    private final boolean discovers;

    TestMember(VirtualLoop loop, InMemoryNetwork network, Random random, int number) {
        this(loop, network, random, number, number, true);
    }

    TestMember(
            VirtualLoop loop,
            InMemoryNetwork network,
            Random random,
            int number,
            int nameNumber,
            boolean discovers) {
        this.nameNumber = nameNumber;
        this.discovers = discovers;
        this.loop = loop;
        this.network = network;
        this.random = random;
        this.number = number;
        start();
    }

    void start() {
        peer =
                TestPeer.start(
                        loop,
                        network,
                        number,
                        nameNumber,
                        random.nextLong(),
                        it -> it.discovery(discovers));
        if (identity != null) {
            use(identity);
        }
        peer.router.begin(List.of());
    }

    void stop() {
        peer.router.stop();
    }

    TestMember found() {
        use(HostIdentity.found(peer.name, "host" + number, now(), random));
        return this;
    }

    void use(HostIdentity next) {
        identity = next;
        try {
            peer.router
                    .membership()
                    .use(
                            new Membership(next, saved, this::save, this::now)
                                    .withDocuments(savedDocuments, this::saveDocuments));
        } catch (MembershipException e) {
            throw new AssertionError(e);
        }
    }

    Membership membership() {
        return peer.router.membership().current().orElseThrow();
    }

    Administration admin() {
        return membership().administration();
    }

    MemberKey key() {
        return identity.key().publicKey();
    }

    Instant now() {
        return Instant.ofEpochSecond(1_800_000_000).plusNanos(loop.nanoTime()).plus(clockError);
    }

    /** Another host as this one's roster has it. */
    Member entryOf(TestMember other) {
        return membership().roster().member(other.key()).orElseThrow();
    }

    /** A token that lasts an hour. */
    JoinToken invite(boolean isReusable, boolean isForAdministrator) throws MembershipException {
        return invite(isReusable, isForAdministrator, List.of(peer.host.getHostAddress()));
    }

    JoinToken invite(boolean isReusable, boolean isForAdministrator, List<String> addresses)
            throws MembershipException {
        return admin().invite(
                        new Administration.TokenTerms(
                                Duration.ofHours(1), isReusable, isForAdministrator, addresses),
                        random);
    }

    /** A reusable token that lasts a month. */
    JoinToken invite(Grant grant) throws MembershipException {
        List<String> addresses = List.of(peer.host.getHostAddress());
        return admin().invite(
                        new Administration.TokenTerms(
                                Duration.ofDays(30), true, false, addresses, grant),
                        random);
    }

    /** Joins with a new key, and then connects to the issuer. */
    JoinOutcome join(JoinToken token) {
        JoinOutcome outcome = request(token, SigningKey.generate(random), peer.name, false);
        if (outcome instanceof JoinOutcome.Accepted accepted) {
            use(accepted.identity().orElseThrow());
            peer.router.connect(token.addresses(), false);
        }
        return outcome;
    }

    /** Becomes a member without any connection to the issuer. */
    void admitBy(TestMember issuer) throws MembershipException {
        SigningKey key = SigningKey.generate(random);
        long token = issuer.invite(false, false).id();
        Credential credential = issuer.admin().admit(token, key.publicKey(), peer.name, toString());
        use(HostIdentity.of(key, issuer.identity.founding(), credential));
    }

    /** Runs the loop until a request has been answered. */
    JoinOutcome request(JoinToken token, SigningKey key, PeerName name, boolean isPreview) {
        JoinHandshake handshake =
                new JoinHandshake(token, key, name, "host" + number, isPreview, new SecureRandom())
                        .after(departure);
        InetSocketAddress issuer =
                new InetSocketAddress(token.addresses().getFirst(), MeshConfig.PORT_DEFAULT);
        network.transport(peer.host).connect(peer.host, issuer, new JoinCaller(handshake));
        loop.runUntil(30, () -> handshake.outcome().isPresent());
        return handshake.outcome().orElse(new JoinOutcome.Failed("timeout"));
    }

    @Override
    public String toString() {
        return "host" + number;
    }

    private CompletableFuture<Void> save(List<LogRecord> records) {
        return write(() -> saved = records);
    }

    private CompletableFuture<Void> saveDocuments(List<SignedDocument> documents) {
        return write(() -> savedDocuments = documents);
    }

    private CompletableFuture<Void> write(Runnable change) {
        if (isDiskFull) {
            return CompletableFuture.failedFuture(new IOException("No space left on device"));
        }
        change.run();
        return CompletableFuture.completedFuture(null);
    }
}
