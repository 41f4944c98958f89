package weave.kernel.vxlan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import weave.core.fastdp.DirectStatus;
import weave.kernel.vxlan.maps.AddressPair;
import weave.kernel.vxlan.maps.RoutingMaps;
import weave.kernel.vxlan.program.RoutedProbe;

class RouteHealthTest {
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    private final RouteHealth health = new RouteHealth(Integer.MAX_VALUE - 2);
    private final NavigableSet<Integer> local = new TreeSet<>(List.of(1, 2, 3));
    private final NavigableSet<Integer> remote =
            new TreeSet<>(IntStream.range(100, 120).boxed().toList());
    private Optional<AddressPair> inUse = Optional.empty();
    private int response;
    private int probes;
    private long nowNanos;

    @Test
    void shouldActivateOnlyWhenThreeFullSizeProbesHavePassed() {
        run(3, RoutedProbe::isFullSize);
        assertFalse(health.isProven());
        run(1, RoutedProbe::isFullSize);
        assertTrue(health.isProven());
    }

    @Test
    void shouldProbeRarelyButWithinTheLeaseWhenThePathIsIdle() {
        run(4, _ -> true);
        probes = 0;
        run(200, _ -> true);
        assertTrue(
                probes <= 12 && probes * RoutingMaps.IDLE_LEASE_NANOS > nowNanos,
                probes + " probes");
    }

    @Test
    void shouldBlockAtOnceWhenTheAddressInUseIsDropped() {
        run(4, _ -> true);
        inUse = Optional.of(new AddressPair(2, 119));
        run(2 + RouteHealth.MISSES_MAX, probe -> probe.addresses().remote() != 119);
        assertEquals(
                "blocked: probes between the container addresses 0.0.0.2 and 0.0.0.119 are lost",
                health.status().toString());
    }

    @Test
    void shouldStayBlockedUntilTheContainerIsGoneWhenAnotherAddressIsDropped() {
        inUse = Optional.of(new AddressPair(1, 100));
        Predicate<RoutedProbe> passes = probe -> probe.addresses().remote() != 119;
        run(50, passes);
        for (int i = 0; i < 100; i++) {
            run(1, passes);
            assertEquals(DirectStatus.State.BLOCKED, health.status().state());
        }
        remote.remove(119);
        run(4, passes);
        assertTrue(health.isProven());
    }

    @Test
    void shouldStayActiveWhenFewerProbesThanTheLimitAreLost() {
        inUse = Optional.of(new AddressPair(1, 100));
        run(4, _ -> true);
        for (int i = 0; i < 40; i++) {
            run(1, _ -> probes % RouteHealth.MISSES_MAX == 0);
            assertTrue(health.isProven());
        }
    }

    private void run(int rounds, Predicate<RoutedProbe> passes) {
        for (int i = 0; i < rounds; i++) {
            nowNanos += ROUND_NANOS;
            health.round(new RoutingMaps.Lease(response, inUse), local, remote, nowNanos)
                    .ifPresent(probe -> {
                        probes++;
                        response = passes.test(probe) ? probe.token() : response;
                    });
        }
    }
}
