package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.testkit.VirtualLoop;
import weave.gossip.topology.ConnectionRecord;
import weave.gossip.topology.Introduction;
import weave.gossip.topology.PeerRecord;
import weave.gossip.topology.Peers;
import weave.testkit.Seed;

/** Whom we dial and when, by the loop's clock. */
class ConnectionMakerTest {
    private static final PeerName SELF = TestPeer.nameOf(1);
    private static final String ADDRESS = "10.0.0.2:6783";
    private static final double NANOS = 1e9;
    private static final HostNames.Answer NOWHERE = new HostNames.Answer(List.of(), "no such host");

    private final Random random = new Random(Seed.next(ConnectionMakerTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final Peers peers = new Peers(new Introduction(SELF, "self", 1, 0, true), random);
    private final Map<String, HostNames.Answer> hosts = new HashMap<>();
    private final List<String> asked = new ArrayList<>();
    private final HostNames names =
            (host, answer) -> {
                asked.add(host);
                loop.execute(() -> answer.accept(hosts.getOrDefault(host, NOWHERE)));
            };
    private final List<String> dialled = new ArrayList<>();
    private final List<Boolean> welcome = new ArrayList<>();
    private ConnectionMaker maker = maker(true);
    private double lastDialSeconds;

    private ConnectionMaker maker(boolean discovery) {
        MeshConfig config = MeshConfig.builder(SELF, "self").discovery(discovery).build();
        return new ConnectionMaker(config, loop, random, peers, names, this::dial);
    }

    private void dial(String target, InetSocketAddress address, boolean mayIntroduce) {
        assertEquals(target, AddressText.of(address));
        dialled.add(target);
        welcome.add(mayIntroduce);
        lastDialSeconds = seconds();
    }

    private double seconds() {
        return loop.nanoTime() / NANOS;
    }

    private static DirectPeer direct(String given) {
        PeerText text = PeerText.parse(given).orElseThrow();
        return new DirectPeer(given, text.literal().orElseThrow(), text.port());
    }

    private void addDirect(String given) {
        maker.add(List.of(direct(given)), false);
        loop.run(0);
    }

    private record Link(String remoteAddress, boolean outbound, PeerName remoteName)
            implements MeshLink {}

    private record InterruptedLink(
            String remoteAddress, boolean outbound, PeerName remoteName, boolean isInterrupted)
            implements MeshLink {}

    @Test
    void shouldWaitLongerEachTimeWhenTriesFail() {
        addDirect("10.0.0.2");
        assertEquals(List.of(ADDRESS), dialled);
        assertTrue(welcome.getFirst());
        double interval = 2;
        for (int tries = 2; tries < 30; tries++) {
            double failed = seconds();
            maker.attemptFailed(ADDRESS, "connection refused");
            int expected = tries;
            assertTrue(loop.runUntil(600, () -> dialled.size() == expected));
            double waited = lastDialSeconds - failed;
            assertTrue(waited >= interval / 2 - 0.001, "too soon: " + waited + " of " + interval);
            assertTrue(waited <= 1.5 * interval + 0.001, "late: " + waited + " of " + interval);
            interval = Math.min(1.5 * interval, 360);
        }
        assertEquals(360, interval);
    }

    @Test
    void shouldRetryInProportionToTheOutageWhenADirectPeerIsLost() {
        addDirect("10.0.0.2");
        MeshLink link = new Link(ADDRESS, true, TestPeer.nameOf(2));
        maker.connected(link);
        loop.runSeconds(61);
        maker.terminated(link, "i/o timeout", CloseCause.ORDINARY);
        loop.run(0);
        double lost = seconds();
        while (seconds() - lost < 200_000) {
            double failed = seconds();
            double interval = Math.clamp((failed - lost) / 400, 1.5, 360);
            assertEquals(
                    failed - lost < 600,
                    maker.targets().get(ADDRESS).isRecentlyLost(loop.nanoTime()));
            int before = dialled.size();
            maker.attemptFailed(ADDRESS, "no route to host");
            assertTrue(loop.runUntil(600, () -> dialled.size() > before));
            assertEquals(interval, lastDialSeconds - failed, interval / 2 + 0.001);
        }
    }

    @Test
    void shouldRetryPromptlyWhenTheLostDirectPeerHadDialledUs() {
        MeshLink inbound = new Link("10.0.0.2:40000", false, TestPeer.nameOf(2));
        addDirect("10.0.0.2");
        maker.connected(inbound);
        maker.attemptFailed(ADDRESS, "connection refused");
        loop.runSeconds(61);
        maker.terminated(inbound, "i/o timeout", CloseCause.ORDINARY);
        loop.run(0);
        for (int dials = 2; dials < 20; dials++) {
            assertEquals(dials, dialled.size());
            maker.attemptFailed(ADDRESS, "no route to host");
            loop.runSeconds(2.3);
        }
    }

    @Test
    void shouldDialAtOnceWhenShortConnectionsEndInOutages() {
        addDirect("10.0.0.2");
        MeshLink link = new InterruptedLink(ADDRESS, true, TestPeer.nameOf(2), true);
        for (int dials = 2; dials < 10; dials++) {
            maker.connected(link);
            loop.runSeconds(10);
            maker.terminated(link, "connection reset by peer", CloseCause.ORDINARY);
            loop.run(0);
            assertEquals(dials, dialled.size());
        }
    }

    @Test
    void shouldTryAtOnceWhenAddedAgain() {
        addDirect("10.0.0.2");
        for (int i = 0; i < 8; i++) {
            maker.attemptFailed(ADDRESS, "connection refused");
            int before = dialled.size();
            loop.runUntil(600, () -> dialled.size() > before);
        }
        maker.attemptFailed(ADDRESS, "connection refused");
        int before = dialled.size();
        addDirect("10.0.0.2");
        assertEquals(before + 1, dialled.size());
    }

    @Test
    void shouldRetryWithoutExpectingThePeerWhenTheNameCollides() {
        addDirect("10.0.0.2");
        maker.terminated(new Link(ADDRESS, true, PeerName.NONE), "no", CloseCause.NAME_COLLISION);
        loop.runSeconds(7200);
        assertEquals(2, dialled.size());
        assertEquals(0, maker.expectedPeerCount());
        assertEquals(1, maker.terminationCount());
    }

    @Test
    void shouldDropADirectPeerThatIsOurselves() {
        addDirect("10.0.0.2");
        addDirect("10.0.0.3");
        maker.terminated(new Link(ADDRESS, true, PeerName.NONE), "no", CloseCause.SELF);
        loop.runSeconds(7200);
        assertEquals(List.of("10.0.0.3"), maker.directPeers());
        assertFalse(maker.targets().containsKey(ADDRESS));
        assertEquals(List.of(ADDRESS, "10.0.0.3:6783"), dialled);
        assertEquals(0, maker.terminationCount(), "meeting ourselves does not count");
    }

    @Test
    void shouldDialAtOnceWhenAConnectionHasLasted() {
        addDirect("10.0.0.2");
        MeshLink link = new Link(ADDRESS, true, TestPeer.nameOf(2));
        maker.connected(link);
        loop.runSeconds(61);
        maker.terminated(link, "EOF", CloseCause.ORDINARY);
        loop.run(0);
        assertEquals(2, dialled.size());
        maker.connected(link);
        loop.runSeconds(30);
        maker.terminated(link, "EOF", CloseCause.ORDINARY);
        loop.runSeconds(0.9);
        assertEquals(2, dialled.size(), "this one did not last");
    }

    @Test
    void shouldNotDialADirectPeerWithoutPortWhenItHasComeToUs() {
        MeshLink inbound = new Link("10.0.0.2:50000", false, TestPeer.nameOf(2));
        maker.connected(inbound);
        addDirect("10.0.0.2");
        assertEquals(List.of(), dialled);
        addDirect("10.0.0.2:6783");
        assertEquals(List.of(ADDRESS), dialled);
    }

    @Test
    void shouldSuspendADirectPeerWhileItIsConnectedToUs() {
        addDirect("10.0.0.2");
        maker.attemptFailed(ADDRESS, "connection refused");
        MeshLink inbound = new Link("10.0.0.2:50000", false, TestPeer.nameOf(2));
        maker.connected(inbound);
        maker.refresh();
        loop.runSeconds(100);
        assertEquals(1, dialled.size());
        assertEquals(Target.State.SUSPENDED, maker.targets().get(ADDRESS).state());
        maker.terminated(inbound, "EOF", CloseCause.ORDINARY);
        loop.runSeconds(4);
        assertEquals(2, dialled.size());
    }

    @Test
    void shouldDialWhomOthersAreConnectedToWhenDiscoveryIsOn() throws Exception {
        tell(
                new ConnectionRecord(TestPeer.nameOf(3), "10.0.0.3:7000", true, true),
                new ConnectionRecord(TestPeer.nameOf(4), "10.0.0.4:51234", false, true),
                new ConnectionRecord(SELF, "10.0.0.1:6783", true, true),
                new ConnectionRecord(TestPeer.nameOf(5), "nonsense", true, true));
        maker.connected(new Link("10.0.0.9:6783", true, TestPeer.nameOf(9)));
        maker.refresh();
        loop.runSeconds(0.1);
        assertEquals(List.of("10.0.0.3:7000", "10.0.0.4:6783"), dialled);
        assertFalse(welcome.contains(true), "they have to be known already");
        maker.attemptFailed("10.0.0.3:7000", "no");
        tell();
        maker.refresh();
        loop.runSeconds(1);
        assertFalse(maker.targets().containsKey("10.0.0.3:7000"), "nobody speaks of it now");
    }

    @Test
    void shouldDialNobodyElseWhenDiscoveryIsOff() throws Exception {
        maker = maker(false);
        tell(new ConnectionRecord(TestPeer.nameOf(3), "10.0.0.3:7000", true, true));
        maker.refresh();
        loop.runSeconds(10);
        assertEquals(List.of(), dialled);
    }

    @Test
    void shouldFollowAHostToItsNewAddress() {
        hosts.put("host2", at(2));
        addNamed("host2");
        assertEquals(List.of(ADDRESS), dialled);
        MeshLink link = new Link(ADDRESS, true, TestPeer.nameOf(2));
        maker.connected(link);
        loop.runSeconds(600);
        assertEquals(1, asked.size(), "nobody asks for a neighbour");
        hosts.put("host2", at(7));
        maker.terminated(link, "i/o timeout", CloseCause.ORDINARY);
        loop.run(0);
        assertEquals(List.of(ADDRESS, "10.0.0.7:6783"), dialled);
        assertFalse(maker.targets().containsKey(ADDRESS));
        assertEquals(List.of("host2"), maker.directPeers());
    }

    @Test
    void shouldFindAHostThatMovesLongAfterItsEnd() {
        hosts.put("host2", at(2));
        addNamed("host2");
        for (int i = 0; i < 20; i++) {
            int before = dialled.size();
            maker.attemptFailed(ADDRESS, "no route to host");
            loop.runUntil(600, () -> dialled.size() > before);
        }
        maker.attemptFailed(ADDRESS, "no route to host");
        loop.run(0);
        int before = dialled.size();
        hosts.put("host2", at(7));
        assertTrue(loop.runUntil(31, () -> dialled.size() > before));
        assertEquals("10.0.0.7:6783", dialled.getLast());
    }

    @Test
    void shouldKeepTheAddressWhenTheNameserverIsAway() {
        hosts.put("host2", at(2));
        addNamed("host2");
        hosts.clear();
        maker.attemptFailed(ADDRESS, "connection refused");
        loop.runSeconds(4);
        assertEquals(List.of(ADDRESS, ADDRESS), dialled);
        assertEquals(List.of(), maker.troubles(MeshStatus.PASSWORD_QUESTION));
    }

    @Test
    void shouldTryTheOtherAddressesOfAName() {
        hosts.put("host2", at(2, 3));
        addNamed("host2");
        maker.attemptFailed(ADDRESS, "connection refused");
        loop.runSeconds(4);
        assertEquals(List.of(ADDRESS, "10.0.0.3:6783"), dialled);
        hosts.put("host2", at(3, 2));
        maker.connected(new Link("10.0.0.3:6783", true, TestPeer.nameOf(2)));
        loop.runSeconds(61);
        Link link = new Link("10.0.0.3:6783", true, TestPeer.nameOf(2));
        maker.terminated(link, "EOF", CloseCause.ORDINARY);
        loop.run(0);
        assertEquals("10.0.0.3:6783", dialled.getLast(), "the one that worked");
    }

    @Test
    void shouldHaveATargetOfANameThatNobodyKnows() {
        addNamed("hots1");
        loop.runSeconds(1);
        assertEquals(List.of("hots1"), maker.directPeers());
        assertEquals(1, maker.expectedPeerCount());
        Target target = maker.targets().get("hots1:6783");
        assertEquals("cannot look up hots1: no such host", target.lastError());
        assertEquals(
                List.of(
                        new MeshStatus.Trouble(
                                "hots1", "hots1:6783", true, "cannot look up hots1: no such host")),
                maker.troubles(MeshStatus.PASSWORD_QUESTION));
        assertEquals(List.of(), dialled);
        hosts.put("hots1", at(2));
        loop.runSeconds(10);
        assertEquals(List.of(ADDRESS), dialled);
        assertEquals(List.of(), maker.troubles(MeshStatus.PASSWORD_QUESTION));
        assertFalse(maker.targets().containsKey("hots1:6783"));
    }

    @Test
    void shouldAskNoMoreForANameThatWasForgotten() {
        addNamed("hots1");
        assertEquals(List.of(), maker.forget(List.of("hots1")));
        loop.runSeconds(600);
        assertEquals(1, asked.size());
        assertEquals(Map.of(), maker.targets());
    }

    @Test
    void shouldLetOurselvesBeForgotten() {
        addDirect("10.0.0.2");
        maker.terminated(new Link(ADDRESS, true, PeerName.NONE), "no", CloseCause.SELF);
        loop.run(0);
        assertEquals(List.of(), maker.directPeers());
        assertEquals(List.of("10.0.0.2"), maker.given(), "for the next start");
        assertEquals(List.of(), maker.forget(List.of("10.0.0.2")));
        assertEquals(List.of("10.0.0.2"), maker.forget(List.of("10.0.0.2")));
    }

    @Test
    void shouldGoOnWithAnotherAddressWhenOneIsOurs() {
        hosts.put("all", at(2, 3));
        addNamed("all");
        maker.terminated(new Link(ADDRESS, true, PeerName.NONE), "no", CloseCause.SELF);
        loop.runSeconds(4);
        assertEquals(List.of(ADDRESS, "10.0.0.3:6783"), dialled);
        assertEquals(List.of("all"), maker.directPeers());
    }

    @Test
    void shouldTellOfCallersWithAnotherPassword() {
        MeshLink caller = new Link("10.0.0.2:50000", false, PeerName.NONE);
        maker.terminated(caller, "Unable to decrypt TCP msg", CloseCause.PASSWORD);
        maker.terminated(
                new Link("10.0.0.3:50000", false, PeerName.NONE), "EOF", CloseCause.ORDINARY);
        assertEquals(
                List.of(
                        new MeshStatus.Trouble(
                                "10.0.0.2",
                                "10.0.0.2",
                                false,
                                "different password? Unable to decrypt TCP msg")),
                maker.troubles(MeshStatus.PASSWORD_QUESTION));
        maker.connected(new Link("10.0.0.2:50001", false, TestPeer.nameOf(2)));
        assertEquals(List.of(), maker.troubles(MeshStatus.PASSWORD_QUESTION));
    }

    @Test
    void shouldTellWhoIsNotToComeBack() {
        List<String> told = new ArrayList<>();
        maker.onExpectation((name, isBack) -> told.add(name + " " + isBack));
        addDirect("10.0.0.2");
        addDirect("10.0.0.3");
        MeshLink two = new Link(ADDRESS, true, TestPeer.nameOf(2));
        maker.connected(two);
        maker.connected(new Link("10.0.0.3:50000", false, TestPeer.nameOf(3)));
        maker.terminated(two, "EOF", CloseCause.ORDINARY);
        maker.forget(List.of("10.0.0.2", "10.0.0.3"));
        assertEquals(
                Set.of(TestPeer.nameOf(2) + " false", TestPeer.nameOf(3) + " false"),
                Set.copyOf(told));
        told.clear();
        maker.connected(two);
        addDirect("10.0.0.3");
        assertEquals(List.of(TestPeer.nameOf(2) + " true", TestPeer.nameOf(3) + " true"), told);
    }

    private void addNamed(String host) {
        maker.add(List.of(new DirectPeer(PeerText.parse(host).orElseThrow())), false);
        loop.run(0);
    }

    private static HostNames.Answer at(int... hostNumbers) {
        return HostNames.Answer.of(
                Arrays.stream(hostNumbers).mapToObj(TestPeer::hostOf).toArray(InetAddress[]::new));
    }

    private void tell(ConnectionRecord... connections) throws Exception {
        long version = peers.find(TestPeer.nameOf(9)).map(p -> p.version() + 1).orElse(1L);
        peers.applyUpdate(
                List.of(
                        new PeerRecord(
                                TestPeer.nameOf(9),
                                "nine",
                                9,
                                version,
                                9,
                                true,
                                List.of(connections))));
    }
}
