package weave.gossip.mesh;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import weave.core.peer.PeerName;
import weave.gossip.join.JoinHandshake;
import weave.gossip.join.JoinOutcome;
import weave.gossip.membership.Administration;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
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
    boolean isDiskFull;

    private final VirtualLoop loop;
    private final InMemoryNetwork network;
    private final Random random;

    TestMember(VirtualLoop loop, InMemoryNetwork network, Random random, int number) {
        this.loop = loop;
        this.network = network;
        this.random = random;
        this.number = number;
        start();
    }

    void start() {
        peer = TestPeer.start(loop, network, number, random.nextLong(), same -> same);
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
            peer.router.membership().use(new Membership(next, saved, this::save, this::now));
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

    /** Another host as this one's roster has it. */
    Member entryOf(TestMember other) {
        return membership().roster().member(other.identity.key().publicKey()).orElseThrow();
    }

    /** A token that lasts an hour. */
    JoinToken invite(boolean isReusable, boolean isForAdministrator) throws MembershipException {
        List<String> addresses = List.of(peer.host.getHostAddress());
        return admin().invite(
                        new Administration.TokenTerms(
                                Duration.ofHours(1), isReusable, isForAdministrator, addresses),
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

    /** Runs the loop until a request has been answered. */
    JoinOutcome request(JoinToken token, SigningKey key, PeerName name, boolean isPreview) {
        JoinHandshake handshake =
                new JoinHandshake(token, key, name, "host" + number, isPreview, new SecureRandom());
        InetSocketAddress issuer =
                new InetSocketAddress(token.addresses().getFirst(), MeshConfig.PORT_DEFAULT);
        network.transport(peer.host).connect(peer.host, issuer, new Caller(handshake));
        loop.runUntil(30, () -> handshake.outcome().isPresent());
        return handshake.outcome().orElse(new JoinOutcome.Failed("timeout"));
    }

    private Instant now() {
        return Instant.ofEpochSecond(1_800_000_000).plusNanos(loop.nanoTime());
    }

    private CompletableFuture<Void> save(List<LogRecord> records) {
        if (isDiskFull) {
            return CompletableFuture.failedFuture(new IOException("No space left on device"));
        }
        saved = records;
        return CompletableFuture.completedFuture(null);
    }

    private static final class Caller implements Transport.DialHandler, WireListener {
        private final JoinHandshake handshake;
        private Wire wire;

        Caller(JoinHandshake handshake) {
            this.handshake = handshake;
        }

        @Override
        public void connected(Wire connected) {
            wire = connected;
            wire.start(this);
            wire.write(handshake.start());
        }

        @Override
        public void failed(String reason) {
            handshake.endOfStream();
        }

        @Override
        public void received(byte[] chunk) {
            byte[] answer = handshake.receive(ByteBuffer.wrap(chunk));
            if (handshake.outcome().isPresent()) {
                wire.close();
            } else if (answer.length > 0) {
                wire.write(answer);
            }
        }

        @Override
        public void writable() {}

        @Override
        public void closed(String reason) {
            handshake.endOfStream();
        }
    }
}
