package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.control.ForwardingSnapshot;
import weave.core.peer.PeerName;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.containers.Entry;
import weave.gossip.crypto.Keyring;
import weave.gossip.dns.MemoryNameStore;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.RecordData;
import weave.gossip.membership.MembershipException;
import weave.gossip.query.MeshQuery;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.gossip.topology.Peer;

/** A revoked host stays connected to peers that have only the password. In virtual time. */
class RevokedOriginTest {
    private static final int ADMIN = 1;
    private static final int VICTIM = 2;

    /** Enough for periodic gossip to cross each of these meshes. */
    private static final int SETTLE_SECONDS = 100;

    private final Random random = new Random(1);
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final Map<Integer, TestMember> hosts = new TreeMap<>();
    private final Map<Integer, Channels> channels = new HashMap<>();
    private boolean discovers;

    private record Channels(Nameserver names, ContainerDirectory containers, MeshQuery query) {}

    @ParameterizedTest
    @ValueSource(strings = {"1-2 1-3 2-3 3-4", "1-3 3-4 4-2"})
    void shouldForgetAHostAtOnceWhenPasswordPeersStillRelayForIt(String links) throws Exception {
        mesh(links);
        int shortId = snapshot(ADMIN).shortId(value(VICTIM));

        revoke();

        assertSees(ADMIN, 1, 3, 4);
        assertEquals(List.of(shortId), revokedShortIds(ADMIN));
        assertEquals(ForwardingSnapshot.NONE, snapshot(ADMIN).principal(shortId));
        assertTrue(snapshot(ADMIN).knows(value(VICTIM)), "or frames to it would be flooded");
        announce(VICTIM, "later");
        loop.runSeconds(SETTLE_SECONDS);
        assertSees(ADMIN, 1, 3, 4);
        assertEquals(List.of(3, 4), responders(ADMIN));
        assertEquals(List.of(3, 4), responders(VICTIM));
        assertEquals(router(3).peers().digest(), router(ADMIN).peers().digest());
    }

    @Test
    void shouldKeepAHostExcludedWhenEitherEndRestarts() throws Exception {
        mesh("1-3 2-3");
        revoke();

        for (int number : List.of(ADMIN, VICTIM)) {
            hosts.get(number).stop();
            hosts.get(number).start();
            serve(number);
            hosts.get(number).peer.connect(hosts.get(3).peer);

            assertFalse(loop.runUntil(SETTLE_SECONDS, () -> names(ADMIN).contains(VICTIM)));
            assertSees(ADMIN, 1, 3);
            assertEquals(1, revokedShortIds(ADMIN).size());
        }
    }

    @Test
    void shouldNotDialAHostWhenOnlyARelayStillListsIt() throws Exception {
        discovers = true;
        mesh("1-3 2-3");
        revoke();
        loop.runSeconds(SETTLE_SECONDS);

        assertEquals(hosts.get(3).peer.name, hosts.get(ADMIN).peer.onlyConnection().remote());
    }

    @Test
    void shouldRestoreEverythingWhenAHostJoinsAgainWithANewKey() throws Exception {
        mesh("1-2 1-3 2-3 1-4", 4);
        revoke();
        loop.runSeconds(SETTLE_SECONDS);
        assertSees(4, 1, 3, 4);

        hosts.get(VICTIM).join(hosts.get(ADMIN).invite(false, false));
        loop.runSeconds(3);

        for (int number : List.of(ADMIN, 4)) {
            assertSees(number, 1, 2, 3, 4);
            assertEquals(List.of(), revokedShortIds(number));
            assertEquals(List.of(), hosts.get(number).peer.overlay.unexpected());
        }
        assertEquals(List.of(2, 3, 4), responders(ADMIN));
    }

    @Test
    void shouldExcludeAPeerWhileOnlyTheRevokedHostLeadsToIt() throws Exception {
        mesh("1-3 3-2 2-4");
        revoke();
        assertSees(ADMIN, 1, 3);

        hosts.get(4).peer.connect(hosts.get(3).peer);
        loop.runSeconds(SETTLE_SECONDS);
        assertSees(ADMIN, 1, 3, 4);

        network.cut(TestPeer.hostOf(3), TestPeer.hostOf(4));
        loop.runSeconds(SETTLE_SECONDS);
        assertSees(ADMIN, 1, 3);
        assertEquals(1, revokedShortIds(ADMIN).size(), "the other keeps its grace period");
    }

    @Test
    void shouldTakeALongerRouteWhenTheShortestPassesTheRevokedHost() throws Exception {
        mesh("1-3 3-2 2-4 1-5 5-6 6-7 7-4");
        assertEquals(List.of(1, 3, 2, 4), path(ADMIN, 4));

        revoke();

        assertEquals(List.of(1, 5, 6, 7, 4), path(ADMIN, 4));
    }

    @Test
    void shouldDropTheRecordWhenTheRevokedHostLeavesItsRelay() throws Exception {
        mesh("1-3 2-3");
        List<PeerName> removed = new ArrayList<>();
        router(ADMIN).onPeersRemoved(all -> all.forEach(one -> removed.add(one.name())));
        revoke();

        hosts.get(VICTIM).stop();
        loop.runSeconds(5);

        assertEquals(List.of(TestPeer.nameOf(VICTIM)), removed);
        assertFalse(snapshot(ADMIN).knows(value(VICTIM)));
        assertEquals(List.of(), revokedShortIds(ADMIN));
    }

    /** A ring with chords, in which only some peers know of the revocation. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldNeitherLoopNorLoseFramesWhenPeersDisagreeOnARevocation(int seed) throws Exception {
        Random shape = new Random(seed);
        List<Integer> ring = new ArrayList<>(List.of(3, VICTIM, 4));
        List<Integer> rest = new ArrayList<>(List.of(ADMIN, 5, 6, 7, 8, 9, 10));
        Collections.shuffle(rest, shape);
        ring.addAll(rest);
        List<String> links = new ArrayList<>();
        for (int i = 0; i < ring.size(); i++) {
            links.add(ring.get(i) + "-" + ring.get((i + 1) % ring.size()));
            if (shape.nextInt(8) == 0) {
                links.add(ring.get(i) + "-" + ring.get((i + 3) % ring.size()));
            }
        }
        mesh(String.join(" ", links), 5, 6, 7, 8, 9);
        revoke();
        loop.runSeconds(SETTLE_SECONDS);

        List<Integer> others = hosts.keySet().stream().filter(it -> it != VICTIM).toList();
        for (int from : others) {
            others.forEach(to -> assertEquals(to, path(from, to).getLast()));
            List<Integer> reached = new ArrayList<>();
            flood(from, from, reached);
            assertEquals(others, reached.stream().filter(it -> it != VICTIM).sorted().toList());
        }
    }

    /** Hosts 1 and 2 are members, and so are {@code members}. All have the password. */
    private void mesh(String links, int... members) throws MembershipException {
        List<int[]> pairs =
                Stream.of(links.split(" ", -1))
                        .map(it -> Stream.of(it.split("-", -1)).mapToInt(Integer::parseInt))
                        .map(IntStream::toArray)
                        .toList();
        for (int number : pairs.stream().flatMapToInt(Arrays::stream).distinct().toArray()) {
            hosts.put(number, new TestMember(loop, network, random, number, number, discovers));
            serve(number);
        }
        hosts.get(ADMIN).found();
        for (int number : IntStream.concat(IntStream.of(VICTIM), IntStream.of(members)).toArray()) {
            hosts.get(number).admitBy(hosts.get(ADMIN));
        }
        pairs.forEach(pair -> hosts.get(pair[0]).peer.connect(hosts.get(pair[1]).peer));
        loop.runSeconds(SETTLE_SECONDS);
        assertSees(ADMIN, hosts.keySet().toArray(Integer[]::new));
    }

    private void serve(int number) {
        MeshRouter router = router(number);
        router.useKeyring(Keyring.of(new byte[] {1}));
        Nameserver names =
                new Nameserver(
                        router.name(),
                        Nameserver.DOMAIN_DEFAULT,
                        Nameserver.TTL_DEFAULT,
                        loop,
                        peer -> router.peers().find(peer).isPresent(),
                        () -> 1,
                        new MemoryNameStore());
        ContainerDirectory containers =
                new ContainerDirectory(
                        router.name(),
                        loop,
                        peer -> router.peers().find(peer).isPresent(),
                        () -> 1);
        names.join(router);
        containers.join(router);
        MeshQuery query = MeshQuery.join(router, loop, "q", CompletableFuture::completedStage);
        channels.put(number, new Channels(names, containers, query));
        announce(number, "box");
    }

    private void announce(int number, String name) {
        String address = "10.32.0." + number;
        Channels own = channels.get(number);
        own.names().add(name + ".weave.local", name, RecordData.address(address).orElseThrow());
        own.containers().announce(new Entry(name, "", name, Map.of(), List.of(address)));
    }

    private void revoke() throws MembershipException {
        TestMember admin = hosts.get(ADMIN);
        admin.admin().revoke(admin.entryOf(hosts.get(VICTIM)));
    }

    /** Checks the topology, the routes, the DNS records and the containers of one host. */
    private void assertSees(int host, Integer... numbers) {
        List<Integer> expected = List.of(numbers);
        assertEquals(expected, numbers(router(host).peers().all().stream().map(Peer::name)));
        assertEquals(expected.size(), router(host).peers().count());
        assertEquals(expected, numbers(router(host).routes().unicastAll().keySet().stream()));
        assertEquals(expected, names(host));
        assertEquals(expected, numbers(channels.get(host).containers().byHost().keySet().stream()));
        for (int other : hosts.keySet()) {
            assertEquals(expected.contains(other), snapshot(host).admits(value(other)));
            assertEquals(
                    expected.contains(other) && other != host,
                    snapshot(host).nextHop(value(other)) != ForwardingSnapshot.NONE);
        }
    }

    private List<Integer> names(int host) {
        return numbers(channels.get(host).names().entries().stream().map(it -> it.origin()));
    }

    private List<Integer> responders(int host) {
        var replies = channels.get(host).query().askOthers(new byte[1]).toCompletableFuture();
        assertTrue(loop.runUntil(10, replies::isDone));
        return numbers(
                replies.join().stream().filter(it -> it.body().isPresent()).map(it -> it.peer()));
    }

    private List<Integer> path(int from, int to) {
        List<Integer> path = new ArrayList<>(List.of(from));
        while (path.getLast() != to) {
            long hop = snapshot(path.getLast()).nextHop(value(to));
            assertNotEquals(ForwardingSnapshot.NONE, hop, () -> "no route to " + to + ": " + path);
            assertFalse(path.contains(number(hop)), () -> "a loop to " + to + ": " + path);
            path.add(number(hop));
        }
        return path;
    }

    private void flood(int source, int at, List<Integer> reached) {
        assertFalse(reached.contains(at), () -> at + " twice: " + reached);
        reached.add(at);
        for (long next : snapshot(at).broadcast(value(source))) {
            flood(source, number(next), reached);
        }
    }

    private List<Integer> revokedShortIds(int host) {
        return snapshot(host).revokedShortIds().stream().boxed().toList();
    }

    private MeshRouter router(int host) {
        return hosts.get(host).peer.router;
    }

    private ForwardingSnapshot snapshot(int host) {
        return hosts.get(host).peer.table.currentAcquire();
    }

    private static List<Integer> numbers(Stream<PeerName> names) {
        return names.map(name -> number(name.value())).distinct().sorted().toList();
    }

    private static long value(int host) {
        return TestPeer.nameOf(host).value();
    }

    private static int number(long name) {
        return (int) (name - value(0));
    }
}
