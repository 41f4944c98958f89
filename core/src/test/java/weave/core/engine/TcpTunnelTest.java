package weave.core.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import weave.core.control.ForwardingSnapshot;
import weave.core.frame.FrameMemory;
import weave.core.sleeve.SleeveLayout;
import weave.linux.Errno;
import weave.linux.call.CallState;
import weave.linux.call.Files;
import weave.linux.call.Sockets;
import weave.linux.socket.SocketConstants;
import weave.testkit.Allocation;
import weave.testkit.Await;
import weave.testkit.Seed;

/** Two engines whose tunnels end at the test, which passes the stream on as it likes. */
class TcpTunnelTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int MTU = 1438;
    private static final long MAC_A = 0x02_0000_0000_0AL;
    private static final long MAC_B = 0x02_0000_0000_0BL;

    private final Random random = new Random(Seed.next(TcpTunnelTest.class));
    private final CallState state = new CallState();
    private final FrameMemory scratch = new FrameMemory(1, 1 << 16);
    private final EngineHost a = new EngineHost(0xA, 1);
    private final EngineHost b = new EngineHost(0xB, 2);
    private final SleeveConnection toB = connect(a, b);
    private final SleeveConnection toA = connect(b, a);
    private final List<Runnable> cleanUp = new ArrayList<>();

    /** An engine's tunnel, and the test's end of its socket. */
    private record End(TcpTunnel tunnel, int fd) {}

    @AfterEach
    void close() {
        cleanUp.forEach(Runnable::run);
        a.close();
        b.close();
        scratch.close();
    }

    @Test
    void shouldDeliverEveryFrameInOrderWhenTheStreamIsCutAnywhere() {
        End fromA = open(a, toB);
        End intoB = open(b, toA);
        for (int round = 0; round < Seed.rounds(100); round++) {
            List<byte[]> frames = new ArrayList<>();
            for (int i = random.nextInt(1, 20); i > 0; i--) {
                frames.add(TestFrames.frame(MAC_B, MAC_A, random.nextInt(60, 1500)));
                a.port.put(frames.getLast());
                a.work();
            }
            byte[] stream = read(fromA.fd());
            for (int at = 0; at < stream.length; ) {
                int next =
                        Math.min(stream.length, at + 1 + random.nextInt(1 << random.nextInt(13)));
                write(intoB.fd(), Arrays.copyOfRange(stream, at, next));
                b.work();
                at = next;
            }
            assertArrayEquals(frames.toArray(), b.take().toArray());
        }
        assertEquals(0, toB.counters().datagramsSent(), "UDP's counters");
        assertEquals(0, toA.counters().datagramsReceived());
        assertEquals(
                fromA.tunnel().traffic().bytesSent(), intoB.tunnel().traffic().bytesReceived());
    }

    @Test
    void shouldSendHeartbeatsOverUdpWhenATunnelCarries() {
        End fromA = open(a, toB);

        assertTrue(a.engine.queues().getFirst().specials().offer(toB.id(), SleeveLayout.DF, 22, 1));

        Await.until(
                "b receives a datagram",
                LONG,
                () -> a.work() + b.work() >= 0 && toA.counters().datagramsReceived() == 1);
        assertEquals(0, read(fromA.fd()).length);
    }

    @Test
    void shouldDropWholeFramesWhenThePeerDoesNotRead() {
        End fromA = open(a, toB);
        End intoB = open(b, toA);
        int frames = 2_000;
        for (int i = 0; i < frames; i++) {
            a.port.put(TestFrames.frame(MAC_B, MAC_A, 1400));
            a.work();
        }
        long dropped = a.read(DataplaneCounter.SEND_NEIGHBOUR_BACKLOG);
        assertTrue(dropped > frames / 2, "dropped " + dropped);

        for (byte[] part = read(fromA.fd()); part.length > 0; part = read(fromA.fd())) {
            write(intoB.fd(), part);
            b.work();
            a.work();
        }

        assertEquals(frames - dropped, b.take().size());
    }

    @Test
    void shouldReturnToUdpAndCloseTheSocketWhenTheTunnelIsClosed() {
        End fromA = open(a, toB);
        a.work();

        a.engine.queueOf(b.name).tunnels().close(fromA.tunnel());
        a.port.put(TestFrames.frame(MAC_B, MAC_A, 100));

        Await.until("the frame", LONG, () -> a.work() + b.work() >= 0 && !b.take().isEmpty());
        assertEquals(0, Files.read(state, fromA.fd(), scratch.address(0), 1), "end of stream");
    }

    @Test
    void shouldEndTheTunnelWhenItsBytesAreRandom() {
        for (int round = 0; round < Seed.rounds(200); round++) {
            End intoB = open(b, toA);
            byte[] noise = new byte[scratch.frameSize()];
            random.nextBytes(noise);

            write(intoB.fd(), noise);
            b.work();

            assertEquals(Errno.EINVAL, intoB.tunnel().endCause());
            b.engine.queueOf(a.name).tunnels().close(intoB.tunnel());
            b.work();
        }
        assertEquals(List.of(), b.take());
    }

    @Test
    void shouldNotAllocateWhenFramesUseATunnel() {
        int[] pair = socketPair();
        open(a, toB, pair[0]);
        open(b, toA, pair[1]);
        a.repeat(TestFrames.frame(MAC_B, MAC_A, 1000));
        b.repeat(TestFrames.frame(MAC_A, MAC_B, 60));
        Runnable work =
                () -> {
                    a.work();
                    b.work();
                };

        assertEquals(0, Allocation.bytes(20_000, work));
        assertTrue(b.read(DataplaneCounter.FRAMES_INJECTED) > 0);
        assertEquals(0, toA.counters().datagramsReceived());
    }

    private static SleeveConnection connect(EngineHost from, EngineHost to) {
        from.routes.publishRelease(
                new ForwardingSnapshot.Builder(1, from.name)
                        .route(to.name, to.name)
                        .broadcast(from.name, new long[] {to.name})
                        .build());
        return from.connect(to, MTU);
    }

    private End open(EngineHost host, SleeveConnection connection) {
        int[] pair = socketPair();
        cleanUp.add(() -> Files.close(state, pair[1]));
        return new End(open(host, connection, pair[0]), pair[1]);
    }

    private TcpTunnel open(EngineHost host, SleeveConnection connection, int fd) {
        TcpTunnels tunnels = host.engine.queueOf(connection.remotePeer()).tunnels();
        TcpTunnel tunnel = tunnels.open(connection, fd);
        cleanUp.add(() -> tunnels.close(tunnel));
        tunnel.carry();
        return tunnel;
    }

    private int[] socketPair() {
        int type = SocketConstants.SOCK_STREAM | SocketConstants.SOCK_NONBLOCK;
        assertEquals(
                0, Sockets.socketpair(state, SocketConstants.AF_UNIX, type, 0, scratch.address(0)));
        return new int[] {scratch.buffer().getInt(0), scratch.buffer().getInt(Integer.BYTES)};
    }

    private byte[] read(int fd) {
        int length = Files.read(state, fd, scratch.address(0), scratch.frameSize());
        byte[] bytes = new byte[Math.max(0, length)];
        scratch.buffer().getBytes(0, bytes);
        return bytes;
    }

    private void write(int fd, byte[] bytes) {
        scratch.buffer().putBytes(0, bytes);
        assertEquals(bytes.length, Files.write(state, fd, scratch.address(0), bytes.length));
    }
}
