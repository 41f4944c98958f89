package weave.kernel.endpoint;

import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.MapEntries;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.Table;

/**
 * The time until which the endpoint programs trust what only a running daemon keeps current: the
 * services, and the analysis of the netfilter rules. It is 0 if there is no limit.
 */
final class Lease {
    private Lease() {}

    static void renew(EndpointMaps maps, int seconds) {
        int expires = Clock.now() + Clock.ticks(seconds);
        MapEntries.setFirst(maps.of(Table.LEASE), value -> Scalar.VALUE.set(value, expires));
    }
}
