package weave.gossip.mesh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.peer.PeerName;
import weave.gossip.crypto.KeyPair;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.gossip.wire.Features;
import weave.gossip.wire.Introduction;
import weave.gossip.wire.IntroductionResult;
import weave.gossip.wire.IntroductionTerms;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.WireException;
import weave.testkit.Seed;

/** A caller without the password changes nothing, wherever it stops or lies in the handshake. */
class UnprovedCallerTest {
    private static final byte[] PASSWORD = "of the mesh".getBytes(UTF_8);
    private static final InetAddress CALLER = TestPeer.hostOf(99);

    /** The header, the key or features, sealed features, and a first message. */
    private static final int STEPS = 4;

    private final Random random = new Random(Seed.next(UnprovedCallerTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private TestPeer one;
    private TestPeer two;

    /** What the caller does in place of one of its writes. */
    enum Deviation {
        NONE,
        FALL_SILENT,
        CLOSE,
        SEND_HALF,
        FLIP_A_BIT,
        SEND_NOISE,
        REPEAT,
        REFLECT
    }

    private final class Caller implements WireListener, Transport.DialHandler {
        private final Introduction introduction;
        private final Deviation deviation;
        private int writesLeft;
        private Wire wire;
        private byte[] heard = new byte[0];
        private boolean isDone;
        private boolean isEnded;

        Caller(PeerName name, int version, byte[] password, Deviation deviation, int step) {
            Features features =
                    Features.announced(
                            name, "caller", 77, 1, 5, false, List.of("sleeve"), Map.of());
            introduction =
                    new Introduction(
                            new IntroductionTerms(
                                    features.toMap(),
                                    1,
                                    version,
                                    password,
                                    true,
                                    () -> KeyPair.generate(new SecureRandom())));
            this.deviation = deviation;
            writesLeft = step;
        }

        @Override
        public void connected(Wire dialled) {
            wire = dialled;
            wire.start(this);
            write(introduction.start());
        }

        @Override
        public void received(byte[] chunk) {
            heard = chunk;
            if (isDone) {
                return;
            }
            write(introduction.receive(ByteBuffer.wrap(chunk)));
            isDone = !(introduction.result() instanceof IntroductionResult.Pending);
            if (introduction.result() instanceof IntroductionResult.Done done) {
                try {
                    write(
                            done.encoder()
                                    .encode(
                                            new ProtocolMessage(
                                                    ProtocolMessage.HEARTBEAT, new byte[0])));
                } catch (WireException e) {
                    throw new AssertionError(e);
                }
            }
        }

        private void write(byte[] bytes) {
            if (bytes.length == 0 || isEnded) {
                return;
            }
            if (writesLeft-- != 0) {
                wire.write(bytes);
                return;
            }
            byte[] changed = bytes.clone();
            switch (deviation) {
                case NONE -> wire.write(bytes);
                case FALL_SILENT -> isEnded = true;
                case CLOSE -> {
                    wire.close();
                    isEnded = true;
                }
                case SEND_HALF -> {
                    wire.write(Arrays.copyOf(bytes, bytes.length / 2));
                    isEnded = true;
                }
                case FLIP_A_BIT -> {
                    changed[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
                    wire.write(changed);
                }
                case SEND_NOISE -> {
                    random.nextBytes(changed);
                    wire.write(changed);
                }
                case REPEAT -> List.of(bytes, bytes).forEach(wire::write);
                case REFLECT -> wire.write(heard.length == 0 ? bytes : heard);
            }
        }

        @Override
        public void failed(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void writable() {}

        @Override
        public void closed(String reason) {
            isEnded = true;
        }
    }

    @BeforeEach
    void startTwo() {
        one = start(1);
        two = start(2);
        two.connect(one);
        assertTrue(loop.runUntil(5, () -> one.forwardsTo(two, two) && two.forwardsTo(one, one)));
        loop.runSeconds(5);
    }

    private TestPeer start(int number) {
        return TestPeer.start(loop, network, number, random.nextLong(), b -> b.password(PASSWORD));
    }

    /** The refusal itself is reported under the caller's address, and is left out. */
    private static List<Object> observe(TestPeer peer) {
        MeshStatus status = peer.status();
        return List.of(
                status.peers(),
                status.unicastRoutesAll(),
                status.connections().stream().map(its -> its.address() + its.state()).toList(),
                status.troubles().stream()
                        .filter(trouble -> !trouble.address().equals(CALLER.getHostAddress()))
                        .toList(),
                peer.router.identity());
    }

    private void call(TestPeer target, Caller caller) {
        InetSocketAddress address = new InetSocketAddress(target.host, MeshConfig.PORT_DEFAULT);
        network.transport(CALLER).connect(CALLER, address, caller);
    }

    @ParameterizedTest
    @EnumSource
    void shouldChangeNothingWhenACallerWithoutThePasswordDeviates(Deviation deviation) {
        List<Object> before = List.of(observe(one), observe(two));
        for (PeerName name : List.of(TestPeer.nameOf(99), one.name, two.name)) {
            for (byte[] password : Arrays.asList(null, "a guess".getBytes(UTF_8))) {
                for (int n = 0; n < 2 * STEPS; n++) {
                    int version = 1 + n / STEPS;
                    call(one, new Caller(name, version, password, deviation, n % STEPS));
                    String what = "%s, version %d, step %d".formatted(name, version, n % STEPS);
                    assertFalse(
                            loop.runUntil(
                                    2, () -> !before.equals(List.of(observe(one), observe(two)))),
                            () -> what + ": " + observe(one) + " was " + before.getFirst());
                }
            }
        }
        loop.runSeconds(120);
        assertEquals(before, List.of(observe(one), observe(two)));
        assertEquals(0, two.status().terminationCount());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldJoinTheMeshWhenACallerHasUsedTheNewHostsOwnName(int version) {
        TestPeer late = start(3);
        call(late, new Caller(late.name, version, "a guess".getBytes(UTF_8), Deviation.NONE, 0));
        loop.runSeconds(2);
        late.connect(one);
        assertTrue(loop.runUntil(5, () -> one.forwardsTo(late, late)));
    }

    @Test
    void shouldAdmitAVersionOnePeerWhenItsFirstMessageProvesTheKey() {
        List<ScriptedPeer> peers = new ArrayList<>();
        for (int length : List.of(0, 1 << 20)) {
            int number = 50 + peers.size();
            ScriptedPeer old = new ScriptedPeer(TestPeer.nameOf(number), 1, PASSWORD);
            peers.add(old);
            old.dial(network, TestPeer.hostOf(number), one);
            assertTrue(loop.runUntil(5, old::isIntroduced));
            loop.runSeconds(1);
            assertFalse(one.router.isNeighbour(old.name));
            assertEquals(List.of(), old.received);

            old.send(ProtocolMessage.HEARTBEAT, new byte[length]);

            assertTrue(loop.runUntil(5, () -> old.hasHeard(ProtocolMessage.GOSSIP)));
            assertTrue(one.router.isNeighbour(old.name));
        }
        peers.forEach(peer -> assertNull(peer.ended()));
    }
}
