package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.policy.Direction;
import weave.kernel.endpoint.maps.Drop;
import weave.linux.LinuxException;
import weave.tools.policy.DropWatch.Blocked;
import weave.tools.policy.report.PolicyState;

class DropWatchTest {
    private static final String CLOSED = Texts.file("shop", "closed", "{policyTypes: [Ingress]}");
    private static final String ALSO_CLOSED = Texts.file("shop", "too", "{}");

    private final List<Drop> drops = new ArrayList<>();
    private PolicyState state =
            Texts.state(
                    Texts.policies(CLOSED, ALSO_CLOSED),
                    Texts.workload("shop", "web", "10.32.0.1"));
    private final DropWatch watch =
            new DropWatch(() -> drops, () -> 0, () -> state, _ -> Optional.empty());

    private static Drop drop(int port, Direction way, int protocol, int destination, long packets) {
        return new Drop(
                port,
                true,
                Texts.addresses("10.32.0.2").getFirst(),
                way,
                protocol,
                destination,
                packets,
                (int) packets,
                false);
    }

    private void look(Drop... now) {
        drops.clear();
        drops.addAll(List.of(now));
        watch.poll();
    }

    @Test
    void shouldCountNewDropsByPortAndPolicy() {
        look(drop(7, Direction.INGRESS, 6, 80, 3));
        look(drop(7, Direction.INGRESS, 6, 80, 5), drop(7, Direction.INGRESS, 17, 53, 1));
        look(drop(7, Direction.INGRESS, 6, 80, 5), drop(7, Direction.INGRESS, 58, 0, 1));
        assertEquals(
                Map.of(
                        new Blocked("TCP", 80),
                        5L,
                        new Blocked("UDP", 53),
                        1L,
                        new Blocked("ICMP", 0),
                        1L),
                watch.byPort());
        assertEquals(Map.of("shop/closed, shop/too", 7L), watch.byPolicy());
        // Evicted by the kernel, and restarted from zero.
        look(drop(7, Direction.INGRESS, 6, 80, 2));
        assertEquals(7L, watch.byPort().get(new Blocked("TCP", 80)));
    }

    @Test
    void shouldGiveAnotherReasonWhenNoCurrentPolicyBlocks() {
        look(drop(8, Direction.INGRESS, 6, 80, 1));
        look(drop(7, Direction.EGRESS, 6, 80, 2));
        assertEquals(
                Map.of("a container that is not known yet", 1L, "policies of before", 2L),
                watch.byPolicy());
    }

    @Test
    void shouldCountSeparatelyWhenTheSourceIsSpoofed() {
        Drop denied = drop(7, Direction.INGRESS, 6, 80, 3);
        look(denied, new Drop(7, true, denied.other(), Direction.EGRESS, 6, 80, 2, 2, true));
        assertEquals(Map.of(new Blocked("TCP", 80), 3L), watch.byPort());
        assertEquals(2L, watch.byPolicy().get("source verification"));
        assertEquals(2, watch.spoofed().total());
    }

    @Test
    void shouldLimitTheNumberOfSeries() {
        Drop[] scan = new Drop[600];
        for (int i = 0; i < scan.length; i++) {
            scan[i] = drop(7, Direction.INGRESS, 6, 1 + i, 1);
        }
        look(scan);
        assertEquals(501, watch.byPort().size());
        assertEquals(100L, watch.byPort().get(new Blocked("TCP", 0)));
    }

    @Test
    void shouldGoOnWhenTheKernelRefuses() {
        boolean[] refuses = {true};
        DropWatch other =
                new DropWatch(
                        () -> {
                            if (refuses[0]) {
                                throw new LinuxException("read BPF map", 12);
                            }
                            return List.of(drop(7, Direction.INGRESS, 6, 80, 1));
                        },
                        () -> 0,
                        () -> state,
                        _ -> Optional.empty());
        other.poll();
        refuses[0] = false;
        other.poll();
        assertEquals(1, other.byPort().size());
    }

    @Test
    void shouldCountThePacketsOnceWhenTheKernelHasEvictedTheirKinds() {
        DropWatch other =
                new DropWatch(
                        () -> List.of(drop(7, Direction.INGRESS, 6, 80, 3)),
                        () -> 10,
                        () -> state,
                        _ -> Optional.empty());

        other.poll();
        other.poll();

        assertEquals(
                Map.of("shop/closed, shop/too", 3L, "policies, of too many kinds to list", 7L),
                other.byPolicy());
    }
}
