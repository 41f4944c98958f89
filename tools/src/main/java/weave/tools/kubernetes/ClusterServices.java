package weave.tools.kubernetes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Service;
import weave.core.policy.Service.Backend;
import weave.core.policy.Workload.NamedPort;

/** Knows the services of a cluster and who is behind each. */
final class ClusterServices implements AutoCloseable {
    private final KnownObjects<ServiceFront, List<ServiceFront>> fronts;
    private final KnownObjects<EndpointSlice, Map<String, List<EndpointSlice>>> slices;
    private final List<ObjectWatch<?>> watches;

    /** What {@code joined} was made of. */
    private List<ServiceFront> joinedFronts;

    private Map<String, List<EndpointSlice>> joinedSlices;
    private List<Service> joined = List.of();

    /**
     * @param changed is called after each change, and returns at once
     */
    ClusterServices(ApiClient api, ObjectWatch.Times times, Interner interner, Runnable changed) {
        fronts = new KnownObjects<>(_ -> true, Stream::toList, changed);
        slices =
                new KnownObjects<>(
                        _ -> true,
                        all -> all.collect(Collectors.groupingBy(EndpointSlice::service)),
                        changed);
        watches =
                List.of(
                        new ObjectWatch<>(api, ServiceFront.kind(interner), times, fronts),
                        new ObjectWatch<>(api, EndpointSlice.kind(interner), times, slices));
    }

    void start() {
        watches.forEach(ObjectWatch::start);
    }

    /** Whether all have been listed once. */
    boolean isListed() {
        return fronts.isListed() && slices.isListed();
    }

    /** Each address and port of each service; never changed afterwards. */
    synchronized List<Service> all() {
        List<ServiceFront> presentFronts = fronts.view();
        Map<String, List<EndpointSlice>> presentSlices = slices.view();
        if (presentFronts != joinedFronts || presentSlices != joinedSlices) {
            joined = join(presentFronts, presentSlices);
            joinedFronts = presentFronts;
            joinedSlices = presentSlices;
        }
        return joined;
    }

    private static List<Service> join(
            List<ServiceFront> fronts, Map<String, List<EndpointSlice>> slices) {
        List<Service> services = new ArrayList<>();
        for (ServiceFront front : fronts) {
            List<EndpointSlice> own = slices.getOrDefault(front.fullName(), List.of());
            for (AddressPrefix address : front.addresses()) {
                for (NamedPort port : front.ports()) {
                    services.add(
                            new Service(
                                    address,
                                    port.protocol(),
                                    port.port(),
                                    backends(own, port, address.isIpv4())));
                }
            }
        }
        return List.copyOf(services);
    }

    /** Their port has the name of the service's. */
    private static List<Backend> backends(
            List<EndpointSlice> slices, NamedPort wanted, boolean isIpv4) {
        List<Backend> backends = new ArrayList<>();
        for (EndpointSlice slice : slices) {
            for (NamedPort port : slice.ports()) {
                if (port.name().equals(wanted.name()) && port.protocol() == wanted.protocol()) {
                    slice.addresses().stream()
                            .filter(address -> address.isIpv4() == isIpv4)
                            .forEach(address -> backends.add(new Backend(address, port.port())));
                }
            }
        }
        return List.copyOf(backends);
    }

    /** Why they may be old, in one line. */
    Optional<String> trouble() {
        return watches.stream().flatMap(watch -> watch.trouble().stream()).findFirst();
    }

    @Override
    public void close() {
        watches.forEach(ObjectWatch::close);
    }
}
