package weave.xdp.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.engine.Limits;
import weave.testkit.Seed;
import weave.xdp.program.XdpMode;
import weave.xdp.socket.ChunkSize;
import weave.xdp.socket.CopyMode;

class ShareMemoryTest {
    private static final int BATCH = 64;
    private static final int JOIN_FRAMES = XdpSource.blockFrames(BATCH, 9_238, ChunkSize.LARGE);

    @ParameterizedTest
    @CsvSource({
        "COPY, 64, 0, 256, 64",
        "COPY, 128, 0, 256, 64",
        "ZERO_COPY, 8, 2048, 256, 8",
        "ZERO_COPY, 32, 512, 256, 32",
        "ZERO_COPY, 64, 1024, 256, 24",
        "ZERO_COPY, 64, 1024, 530, 64"
    })
    void shouldServeAsManyQueuesAsFitWhenThereIsABudget(
            CopyMode mode, int queues, int nicRing, int megabytes, int served) {
        XdpUplinkConfig config = config(mode, queues, nicRing, 8, megabytes);
        ShareMemory memory =
                ShareMemory.plan(config, ChunkSize.LARGE, queues / 8, queues / 8, JOIN_FRAMES);

        assertEquals(served, 8 * memory.sockets(config, queues / 8));
        assertTrue(8L * memory.frames() * ChunkSize.LARGE <= megabytes * 1_000_000L);
    }

    @Test
    void shouldLeaveTheNicItsRingWhenTheDaemonHoldsAllThatItCan() {
        Random random = new Random(Seed.next(ShareMemoryTest.class));
        for (int round = 0; round < 2000; round++) {
            int queues = 1 + random.nextInt(200);
            int megabytes = 32 << random.nextInt(10);
            XdpUplinkConfig config =
                    config(CopyMode.ZERO_COPY, queues, 128 << random.nextInt(7), 1, megabytes);
            ShareMemory memory =
                    ShareMemory.plan(
                            config,
                            ChunkSize.LARGE,
                            queues,
                            queues + random.nextInt(9),
                            JOIN_FRAMES);
            int grownRing = 128 << random.nextInt(7);
            XdpUplinkConfig grown = config(CopyMode.ZERO_COPY, queues, grownRing, 1, megabytes);

            assertTrue(memory.sockets(config, queues) >= 1);
            assertTrue(memory.framesPerSocket(grown) > memory.ringSize() + BATCH + grownRing);
            assertTrue(
                    memory.sockets(grown, queues) * memory.framesPerSocket(grown)
                            <= memory.receiveFramesMax());
            long bytes = (long) memory.frames() * ChunkSize.LARGE;
            assertTrue(bytes < Integer.MAX_VALUE);
            assertTrue(
                    bytes <= megabytes * 1_000_000L || memory.socketsMax() == 1, memory::toString);
        }
    }

    private static XdpUplinkConfig config(
            CopyMode mode, int queues, int nicRing, int shares, int megabytes) {
        return new XdpUplinkConfig(
                List.of(new XdpNic("eth0", 2, queues, queues, nicRing)),
                0,
                List.of(),
                0,
                shares,
                3000,
                6783,
                false,
                XdpMode.DRIVER,
                mode,
                false,
                false,
                false,
                BATCH,
                Limits.SEND_BLOCK_LENGTH,
                megabytes);
    }
}
