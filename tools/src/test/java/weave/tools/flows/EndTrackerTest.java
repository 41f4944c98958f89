package weave.tools.flows;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;
import weave.core.policy.Service;
import weave.tools.flows.model.FlowEnd;
import weave.tools.workload.registry.Workload;

/** Which workload an address's traffic belongs to. */
class EndTrackerTest {
    private static final AddressPrefix ADDRESS = AddressPrefix.ofIpv4(0x0A20_0001);

    private final EndTracker ends = new EndTracker(new Names(), "host");

    /** Describes workloads by their names alone. */
    private static final class Names implements EndDirectory {
        @Override
        public FlowEnd describe(Workload workload) {
            return FlowEnd.of(FlowEnd.Kind.CONTAINER, workload.name(), List.of());
        }

        @Override
        public Optional<String> hostAt(AddressPrefix address) {
            return Optional.empty();
        }

        @Override
        public Optional<Service> serviceAt(AddressPrefix address, Protocol protocol, int port) {
            return Optional.empty();
        }

        @Override
        public Map<String, Map<String, String>> namespaces() {
            return Map.of();
        }
    }

    /**
     * The end of an interval's traffic; the address has no holder afterwards if the name is empty.
     */
    private EndRef interval(long time, String name) {
        Workload holder =
                new Workload(
                        name, Optional.empty(), "", name, Map.of(), List.of(), Optional.empty());
        ends.advance(time, List.of(), _ -> name.isEmpty() ? Optional.empty() : Optional.of(holder));
        return ends.atAddress(ADDRESS);
    }

    private static List<String> names(EndRef... refs) {
        return Stream.of(refs).map(ref -> ref.end().name()).toList();
    }

    @Test
    void shouldKeepTheEarlierNameWhenAnAddressIsReused() {
        assertEquals(
                List.of("a", "a", "b", "b", "b", "c"),
                names(
                        interval(1, "a"),
                        interval(2, "b"),
                        interval(3, "b"),
                        interval(4, ""),
                        interval(5, ""),
                        interval(6, "c")));
    }

    @Test
    void shouldNameEarlierTrafficWhenTheWorkloadIsReportedSoonAfter() {
        assertEquals(List.of("a", "a"), names(interval(1, ""), interval(500, "a")));
    }

    @Test
    void shouldShowTheAddressWhenItHadNoHolderForLong() {
        assertEquals(
                List.of("10.32.0.1", "a", "a", "10.32.0.1"),
                names(
                        interval(1, ""),
                        interval(20_000, "a"),
                        interval(21_000, ""),
                        interval(90_000, "")));
    }
}
