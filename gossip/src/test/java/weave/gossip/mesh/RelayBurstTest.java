package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.gossip.topology.ConnectionRecord;
import weave.gossip.topology.PeerNews;
import weave.gossip.topology.PeerRecord;
import weave.gossip.wire.DeltaMessage;
import weave.gossip.wire.Envelope;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.TopologyCodec;
import weave.gossip.wire.WireException;
import weave.testkit.Seed;

/** A scripted peer sends a burst of updates to a relay, and another one receives them from it. */
class RelayBurstTest {
    private static final int UPDATES = 200;
    private static final double BATCH_SECONDS = 0.055;

    /** Two hops of the simulated network, and much less than a batch waits. */
    private static final double TRANSIT_SECONDS = 0.005;

    private final Random random = new Random(Seed.next(RelayBurstTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final TestPeer relay =
            TestPeer.start(loop, network, 1, random.nextLong(), b -> b.discovery(false));
    private final ScriptedPeer source = scripted(2, Map.of(TopologyDeltas.FEATURE, "deltas"));
    private final ScriptedPeer receiver = scripted(3, Map.of());

    @Test
    void shouldRelayTheRestInOneMessageWhenABurstIsLong() throws WireException {
        burst(UPDATES);
        assertTrue(newestVersion() < UPDATES);
        receiver.received.clear();
        loop.runSeconds(BATCH_SECONDS);
        assertEquals(1, receiver.received.size());
        assertEquals(UPDATES, newestVersion());
    }

    @Test
    void shouldRelayAtOnceWhenUpdatesAreFew() throws WireException {
        burst(RelayBatcher.BURST);
        assertEquals(RelayBatcher.BURST, newestVersion());
    }

    @Test
    void shouldRelayAtOnceWhenALinkIsInterruptedDuringABurst() throws WireException {
        burst(UPDATES);
        send(UPDATES + 1, link(false));
        loop.runSeconds(TRANSIT_SECONDS);
        assertEquals(UPDATES + 1, newestVersion());
    }

    @Test
    void shouldRelayAtOnceWhenALinkIsRemovedDuringABurst() throws WireException {
        burst(UPDATES);
        send(UPDATES + 1, List.of());
        loop.runSeconds(TRANSIT_SECONDS);
        assertEquals(UPDATES + 1, newestVersion());
    }

    @Test
    void shouldRequestEachRecordOnceWhenManyPeersJoinInSeveralVersions() throws WireException {
        List<PeerName> joining =
                IntStream.rangeClosed(10, 10 + RecordRequests.BURST)
                        .mapToObj(TestPeer::nameOf)
                        .toList();
        send(1, joining.stream().map(name -> new ConnectionRecord(name, "", true, true)).toList());
        source.received.clear();
        for (long version : new long[] {1, 2, 3}) {
            List<PeerNews> items =
                    joining.stream().map(name -> PeerNews.announcement(name, 5, version)).toList();
            ProtocolMessage message =
                    new Envelope.Gossip(
                                    TopologyDeltas.CHANNEL,
                                    source.name,
                                    new DeltaMessage.News(items).encode())
                            .encode();
            source.send(message.tag(), message.payload());
            loop.runSeconds(TRANSIT_SECONDS);
        }
        loop.runSeconds(BATCH_SECONDS);
        assertEquals(1, source.received.size());
        assertEquals(
                new DeltaMessage.Want(joining),
                DeltaMessage.decode(Envelope.decode(source.received.getFirst()).data()));
    }

    private ScriptedPeer scripted(int number, Map<String, String> features) {
        ScriptedPeer peer = new ScriptedPeer(TestPeer.nameOf(number), 2, null, features);
        peer.dial(network, TestPeer.hostOf(number), relay);
        loop.runSeconds(3);
        return peer;
    }

    /**
     * Sends versions 1 to {@code count}; the relay has sent the first ones before the last arrives.
     */
    private void burst(int count) {
        for (int version = 1; version < count; version++) {
            send(version, link(true));
        }
        loop.runSeconds(TRANSIT_SECONDS);
        send(count, link(true));
        loop.runSeconds(TRANSIT_SECONDS);
    }

    private List<ConnectionRecord> link(boolean isEstablished) {
        return List.of(new ConnectionRecord(relay.name, "10.0.0.1:6783", true, isEstablished));
    }

    private void send(long version, List<ConnectionRecord> connections) {
        PeerRecord record =
                new PeerRecord(source.name, "script", 77, version, 0, false, connections);
        ProtocolMessage message =
                new Envelope.Gossip(
                                Topology.CHANNEL,
                                source.name,
                                TopologyCodec.encode(List.of(record)))
                        .encode();
        source.send(message.tag(), message.payload());
    }

    private long newestVersion() throws WireException {
        byte[] update = Envelope.decode(receiver.received.getLast()).data();
        return TopologyCodec.decode(update).getFirst().version();
    }
}
