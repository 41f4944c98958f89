package weave.core.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import weave.core.udp.NextHops.NextHop;
import weave.testkit.Allocation;
import weave.testkit.Seed;

class NextHopsTest {
    private static final int ROUNDS = 200;
    private static final int SIZE_MAX = 300;
    private static final int QUESTIONS = 1000;
    private static final long MAC = 0xFFFF_FFFF_FFFFL;

    private final Random random = new Random(Seed.next(NextHopsTest.class));

    @Test
    void shouldAnswerAsAMapDoes() {
        for (int round = 0; round < ROUNDS; round++) {
            boolean dense = random.nextBoolean();
            Map<UdpAddress, NextHop> model = model(dense);
            NextHops hops = hops(model);
            assertEquals(model.size(), hops.size());
            model.values()
                    .forEach(hop -> assertEquals(hop, hops.find(hop.destination().withPort(6783))));
            for (int i = 0; i < QUESTIONS; i++) {
                UdpAddress destination = destination(dense);
                assertEquals(model.get(destination), hops.find(destination));
            }
        }
    }

    @Test
    void shouldHaveNothingForNoAddress() {
        assertNull(NextHops.EMPTY.find(UdpAddress.NONE));
        assertNull(hops(model(true)).find(UdpAddress.NONE));
        assertThrows(IllegalArgumentException.class, () -> new NextHop(0, 1, 1, 1, 1500));
    }

    @Test
    void shouldRefuseADestinationTwice() {
        NextHop hop = new NextHop(1, 2, 3, 4, 1500);
        NextHops.Builder twice = NextHops.builder().add(hop).add(hop);
        assertThrows(IllegalArgumentException.class, twice::build);
    }

    @Test
    void shouldAllocateNothingWhenAsked() {
        NextHops hops = hops(model(false));
        UdpAddress destination = destination(true);
        long bytes = Allocation.bytes(QUESTIONS, () -> hops.find(destination));
        assertEquals(0, bytes);
    }

    @Test
    void shouldHandOutWhatWasPublished() {
        NextHopTable table = new NextHopTable();
        assertEquals(0, table.currentAcquire().size());
        NextHops next = hops(model(true));
        table.publishRelease(next);
        assertSame(next, table.currentAcquire());
    }

    private Map<UdpAddress, NextHop> model(boolean dense) {
        Map<UdpAddress, NextHop> model = new HashMap<>();
        int size = random.nextInt(SIZE_MAX);
        for (int i = 0; i < size; i++) {
            UdpAddress destination = destination(dense);
            model.put(
                    destination,
                    new NextHop(
                            destination,
                            destination(false),
                            random.nextLong() & MAC,
                            random.nextLong() & MAC,
                            random.nextInt()));
        }
        return model;
    }

    private UdpAddress destination(boolean dense) {
        int ip = dense ? 0x0A00_0001 + random.nextInt(1 << 10) : random.nextInt() | 1;
        // IPv4, or IPv6 that differs from it only in the upper half.
        return new UdpAddress(random.nextInt(3), UdpAddress.ofIpv4(ip, 0).low(), 0);
    }

    private static NextHops hops(Map<UdpAddress, NextHop> model) {
        NextHops.Builder builder = NextHops.builder();
        model.values().forEach(builder::add);
        return builder.build();
    }
}
