package weave.tools.kubernetes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Service;
import weave.core.policy.Service.Backend;
import weave.core.policy.Workload.NamedPort;

/** Watches the cluster's services and their backends. */
final class ClusterServices {
    private final ObjectCache<ServiceFrontend, List<ServiceFrontend>> frontends;
    private final ObjectCache<EndpointSlice, Map<String, List<EndpointSlice>>> slices;
    private final List<ObjectWatch<?>> watches;

    /** The inputs from which {@code joined} was built. */
    private List<ServiceFrontend> joinedFrontends;

    private Map<String, List<EndpointSlice>> joinedSlices;
    private List<Service> joined = List.of();

    /**
     * @param changed called after each change; must not block
     */
    ClusterServices(
            ApiClient api, ObjectWatch.Timeouts timeouts, Interner interner, Runnable changed) {
        frontends = new ObjectCache<>(_ -> true, Stream::toList, changed);
        slices =
                new ObjectCache<>(
                        _ -> true,
                        all -> all.collect(Collectors.groupingBy(EndpointSlice::service)),
                        changed);
        watches =
                List.of(
                        new ObjectWatch<>(api, ServiceFrontend.kind(interner), timeouts, frontends),
                        new ObjectWatch<>(api, EndpointSlice.kind(interner), timeouts, slices));
    }

    /** The caller starts and closes them. */
    List<ObjectWatch<?>> watches() {
        return watches;
    }

    /** Whether the initial lists have been received. */
    boolean isSynced() {
        return frontends.isSynced() && slices.isSynced();
    }

    /** An immutable list with an entry for each address and port of each service. */
    synchronized List<Service> all() {
        List<ServiceFrontend> currentFrontends = frontends.view();
        Map<String, List<EndpointSlice>> currentSlices = slices.view();
        if (currentFrontends != joinedFrontends || currentSlices != joinedSlices) {
            joined = join(currentFrontends, currentSlices);
            joinedFrontends = currentFrontends;
            joinedSlices = currentSlices;
        }
        return joined;
    }

    private static List<Service> join(
            List<ServiceFrontend> frontends, Map<String, List<EndpointSlice>> slices) {
        List<Service> services = new ArrayList<>();
        for (ServiceFrontend frontend : frontends) {
            List<EndpointSlice> own = slices.getOrDefault(frontend.fullName(), List.of());
            for (AddressPrefix address : frontend.addresses()) {
                for (NamedPort port : frontend.ports()) {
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

    /** A backend port belongs to the service port with the same name and protocol. */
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
}
