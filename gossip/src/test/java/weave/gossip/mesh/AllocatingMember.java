package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Clock;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.HostInventory;
import weave.gossip.ipam.Ipam;
import weave.gossip.ipam.IpamConfig;
import weave.gossip.ipam.IpamInit;
import weave.gossip.ipam.IpamStore;
import weave.gossip.ipam.QuietIpamLog;
import weave.gossip.membership.Credential;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SigningKey;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;

/** A {@link TestMember} with an allocator, which joins in the steps of {@code weave join}. */
final class AllocatingMember {
    static final Cidr RANGE = Cidr.parse("10.32.0.0/12");

    final TestMember member;
    final Map<String, byte[]> state = new HashMap<>();
    Ipam ipam;

    /** Whether the next start finds a damaged state file. */
    boolean isStateLost;

    private final VirtualLoop loop;
    private final Random random;
    private final IpamInit init;
    private Cancellable expiry;
    private String nickname;
    private boolean isUp = true;

    AllocatingMember(
            VirtualLoop loop,
            InMemoryNetwork network,
            Random random,
            int number,
            int name,
            String init) {
        QuietIpamLog.begin();
        this.loop = loop;
        this.random = random;
        this.init = IpamInit.parse(init);
        member = new TestMember(loop, network, random, number, name, true);
        nickname = member.toString();
        startAllocator();
    }

    PeerName name() {
        return member.peer.name;
    }

    MeshRouter router() {
        return member.peer.router;
    }

    void stop() {
        if (isUp) {
            expiry.cancel();
            ipam.stop();
            member.stop();
        }
        isUp = false;
    }

    /** Starts it as after a reboot, without direct peers. */
    void restart() {
        stop();
        isUp = true;
        member.start();
        startAllocator();
    }

    void rename(String next) {
        nickname = next;
        restart();
    }

    void connect(AllocatingMember other) {
        assertEquals(List.of(), member.peer.connect(other.member.peer));
    }

    CompletableFuture<Cidr> request(String ident) {
        return ipam.allocator().allocate(ident, RANGE, true);
    }

    Cidr allocate(String ident) {
        CompletableFuture<Cidr> answer = request(ident);
        assertTrue(loop.runUntil(30, answer::isDone), () -> ipam.allocator().status().toString());
        return answer.join();
    }

    long owned() {
        return ipam.allocator().own().stream().mapToLong(Cidr::size).sum();
    }

    /** The first half of a join. Returns the offer. */
    byte[] prepare(AllocatingMember issuer) {
        assertEquals(Optional.empty(), ipam.prepareJoin(issuer.ipam.describeRing()));
        return ipam.offerRing(issuer.name());
    }

    /** Uses the token unless the issuer refuses the offer; this host learns nothing of it. */
    Optional<HostIdentity> admit(AllocatingMember issuer, JoinToken token, byte[] offer) {
        if (!issuer.ipam.acceptsOffer(offer)) {
            return Optional.empty();
        }
        try {
            SigningKey key = SigningKey.generate(random);
            Credential credential =
                    issuer.member
                            .admin()
                            .admit(token.id(), key.publicKey(), name(), member.toString());
            issuer.ipam.joinAdmitted(offer);
            return Optional.of(HostIdentity.of(key, issuer.member.identity.founding(), credential));
        } catch (MembershipException e) {
            throw new AssertionError(e);
        }
    }

    void complete(AllocatingMember issuer, HostIdentity identity) {
        member.use(identity);
        CompletableFuture<Void> _ =
                ipam.completeJoin(issuer.ipam.describeRing()).thenRun(() -> connect(issuer));
    }

    void join(AllocatingMember issuer, JoinToken token) {
        complete(issuer, admit(issuer, token, prepare(issuer)).orElseThrow());
        assertTrue(
                loop.runUntil(
                        30, () -> router().isNeighbour(issuer.name()) && !ipam.isJoinPending()));
    }

    private void startAllocator() {
        ipam =
                Ipam.start(
                        new IpamConfig(name(), nickname, RANGE, RANGE, init),
                        new HostInventory(Map.of(), isStateLost),
                        loop,
                        new IpamHost.Reach(router(), false),
                        new Store(),
                        router()::registerChannel,
                        random,
                        Clock.fixed(member.now(), ZoneOffset.UTC));
        expiry = Ipam.expireHosts(router(), loop, Optional.of(ipam));
    }

    private final class Store implements IpamStore {
        @Override
        public Map<String, byte[]> load() {
            return Map.copyOf(state);
        }

        @Override
        public void save(Map<String, byte[]> values, Consumer<String> done) {
            state.putAll(values);
            loop.schedule(1_000_000, () -> done.accept(null));
        }
    }
}
