package weave.tools.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipSender;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipam;
import weave.gossip.ipam.IpamConfig;
import weave.gossip.ipam.IpamInit;
import weave.gossip.ipam.IpamMesh;
import weave.gossip.ipam.IpamStore;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Credential;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.LogStore;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SigningKey;
import weave.gossip.mesh.NettyControlLoop;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.workload.addressing.Liveness;

/** Taking over the addresses of a peer, by HTTP. */
class IpamRoutesTest {
    private static final PeerName SELF = new PeerName(0x02_00_00_00_00_01L);
    private static final PeerName OTHER = new PeerName(0x02_00_00_00_00_02L);
    private static final Cidr UNIVERSE = Cidr.parse("10.32.0.0/24");

    private final NettyControlLoop loop = NettyControlLoop.open();
    private final Set<PeerName> present = ConcurrentHashMap.newKeySet();
    private final Set<PeerName> neighbours = ConcurrentHashMap.newKeySet();
    private final Routes routes = new Routes();
    private Optional<Membership> membership = Optional.empty();
    private boolean isRestricted = true;

    @AfterEach
    void close() {
        loop.close();
    }

    @Test
    void shouldTakeOverFromAPeerThatOthersStillSpeakOf() {
        begin();
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> present.remove(OTHER));
        Response answer = remove(OTHER);
        assertEquals("128 IPs taken over from " + OTHER + "\n", answer.body());
    }

    @Test
    void shouldTakeOverFromANeighbourThatEndsMeanwhile() {
        neighbours.add(OTHER);
        begin();
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS)
                .execute(() -> {
                    present.remove(OTHER);
                    neighbours.remove(OTHER);
                });
        assertEquals("128 IPs taken over from " + OTHER + "\n", remove(OTHER).body());
    }

    @Test
    void shouldNeedForceWhenRestrictedOnAnOrdinaryMember() throws MembershipException {
        membership = membership(false);
        begin();
        present.remove(OTHER);
        Response refused = remove(OTHER);
        assertEquals(409, refused.status());
        assertTrue(refused.body().contains("add --force"), refused.body());
        assertEquals("0 IPs taken over from nobody\n", remove("nobody").body());
        assertTrue(remove(OTHER + "?force=true").body().startsWith("128 IPs"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNeedNoForceWhenOnAnAdministratorOrUnrestricted(boolean isAdministrator)
            throws MembershipException {
        membership = membership(isAdministrator);
        isRestricted = isAdministrator;
        begin();
        present.remove(OTHER);
        assertTrue(remove(OTHER).body().startsWith("128 IPs"));
    }

    @Test
    void shouldTakeNothingFromANeighbourAndSayWhatToDo() {
        neighbours.add(OTHER);
        begin();
        Response answer = remove(OTHER);
        assertEquals(409, answer.status());
        assertTrue(answer.body().startsWith(OTHER + " is connected: "), answer.body());
        assertTrue(answer.body().contains("Run weave reset there"), answer.body());
        assertEquals(1, answer.body().lines().count());
    }

    private static Optional<Membership> membership(boolean isAdministrator)
            throws MembershipException {
        Random random = new Random(1);
        LogStore store = _ -> CompletableFuture.completedFuture(null);
        HostIdentity founder =
                HostIdentity.found(isAdministrator ? SELF : OTHER, "two", Instant.now(), random);
        Membership first = new Membership(founder, List.of(), store, InstantSource.system());
        if (isAdministrator) {
            return Optional.of(first);
        }
        var terms = new Administration.TokenTerms(Duration.ofHours(1), false, false, List.of("a"));
        long token = first.administration().invite(terms, random).id();
        SigningKey key = SigningKey.generate(random);
        Credential credential = first.administration().admit(token, key.publicKey(), SELF, "one");
        HostIdentity own = HostIdentity.of(key, founder.founding(), credential);
        return Optional.of(
                new Membership(own, first.roster().records(), store, InstantSource.system()));
    }

    private void begin() {
        present.addAll(List.of(SELF, OTHER));
        IpamInit init = new IpamInit(IpamInit.Mode.SEED, 0, List.of(SELF, OTHER));
        IpamConfig config = new IpamConfig(SELF, "one", UNIVERSE, UNIVERSE, init);
        Runnable start =
                () -> {
                    Ipam ipam =
                            Ipam.start(
                                    config,
                                    loop,
                                    new Others(),
                                    new Memory(),
                                    (_, _) -> new Silence(),
                                    new Random(1),
                                    Clock.systemUTC());
                    IpamRoutes.addTo(
                            routes,
                            ipam.allocator(),
                            new RemovalRules(ipam, () -> membership, isRestricted),
                            Liveness.unknown(),
                            loop,
                            () -> {});
                };
        CompletableFuture.runAsync(start, loop).join();
    }

    private Response remove(Object peer) {
        return CompletableFuture.supplyAsync(
                        () -> routes.answer(Request.of("DELETE", "/peer/" + peer, "")), loop)
                .thenCompose(answer -> answer)
                .join();
    }

    private final class Others implements IpamMesh {
        @Override
        public boolean isReachable(PeerName peer) {
            return present.contains(peer);
        }

        @Override
        public boolean isNeighbour(PeerName peer) {
            return neighbours.contains(peer);
        }

        @Override
        public Collection<PeerName> peers() {
            return List.copyOf(present);
        }

        @Override
        public int voters() {
            return 2;
        }
    }

    /** Nobody is there to be told. */
    private static final class Silence implements GossipSender {
        @Override
        public void unicast(PeerName destination, byte[] data) {}

        @Override
        public void broadcast(GossipData data) {}

        @Override
        public void gossip(GossipData data) {}
    }

    private static final class Memory implements IpamStore {
        @Override
        public Map<String, byte[]> load() {
            return Map.of();
        }

        @Override
        public void save(Map<String, byte[]> values, Consumer<String> done) {
            done.accept(null);
        }
    }
}
