package weave.tools.flows;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.frame.Ipv6;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;
import weave.core.policy.Service;
import weave.kernel.endpoint.FlowSample;
import weave.kernel.endpoint.FlowSample.Client;
import weave.kernel.endpoint.FlowSample.Target;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowRemarks;

/** Turns the ports and addresses of an interval's samples into workloads, hosts and services. */
final class SampleResolver {
    private static final int ICMP = 1;
    private static final AddressPrefix LINK_LOCAL = AddressPrefix.parse("fe80::/10").orElseThrow();

    private final EndTracker ends;
    private final EndDirectory directory;

    /** How many samples, and so ports, have each inbound flow. */
    private final Map<Arrival, Integer> portCounts = new HashMap<>();

    private record Arrival(Optional<AddressPrefix> source, Optional<Target> target) {
        static Arrival of(FlowSample sample) {
            return new Arrival(sample.peer(), sample.target());
        }
    }

    SampleResolver(EndTracker ends, EndDirectory directory, List<FlowSample> samples) {
        this.ends = ends;
        this.directory = directory;
        samples.stream()
                .filter(sample -> sample.client() != Client.CONTAINER)
                .forEach(sample -> portCounts.merge(Arrival.of(sample), 1, Integer::sum));
    }

    /** Empty if the sample describes no flow of its own. */
    Optional<FlowKey> resolve(FlowSample sample) {
        EndRef own = ends.atPort(sample.ifindex());
        if (sample.target().filter(target -> isFlooded(sample, target, own.end())).isPresent()) {
            return Optional.empty();
        }
        EndRef peer =
                sample.peer()
                        .map(sample.client() == Client.HOST ? ends::ownHost : ends::atAddress)
                        .orElse(EndRef.OVERFLOW);
        boolean isOutbound = sample.client() == Client.CONTAINER;
        if (sample.target().isEmpty()) {
            return Optional.of(
                    new FlowKey(
                            own,
                            peer,
                            isOutbound,
                            sample.isDenied(),
                            false,
                            "",
                            "",
                            Flow.MANY_PORTS));
        }
        Target target = sample.target().get();
        if (isOutbound) {
            return outbound(sample, target, own, peer);
        }
        boolean isMasqueraded = sample.client() == Client.PEER && ends.isOwnHost(peer);
        return Optional.of(
                new FlowKey(
                        own,
                        peer,
                        false,
                        sample.isDenied(),
                        isMasqueraded,
                        "",
                        protocol(target),
                        target.port(),
                        forwardedTo(target, own.end()),
                        "",
                        FlowRemarks.NONE));
    }

    /** Whether an inbound sample was addressed to someone other than the container. */
    private static boolean isForOther(Target target, FlowEnd own) {
        return !own.addresses().isEmpty()
                && !ExternalEnds.isMulticast(target.frontend())
                && own.addresses().stream()
                        .map(AddressPrefix::parse)
                        .noneMatch(Optional.of(target.frontend())::equals);
    }

    /** The real destination, if the container has received the sample as a gateway. */
    private Optional<EndRef> forwardedTo(Target target, FlowEnd own) {
        if (!isForOther(target, own) || LINK_LOCAL.contains(target.frontend())) {
            return Optional.empty();
        }
        return Optional.of(ends.atAddress(target.frontend()))
                .filter(holder -> !EndIdentity.of(own).is(holder.end()));
    }

    /**
     * The bridge floods frames for an unknown MAC to every container, and all but one ignore them.
     */
    private boolean isFlooded(FlowSample sample, Target target, FlowEnd own) {
        if (sample.hasSent()) {
            return false;
        }
        if (sample.client() == Client.CONTAINER) {
            // A TCP client would have acknowledged its own server's packets.
            FlowSample.Totals totals = sample.totals();
            return protocol(target).equals(Protocol.TCP.name())
                    && totals.connections() == 0
                    && totals.lateAnswers() == 0;
        }
        return isForOther(target, own) && !isRouted(sample, target);
    }

    /**
     * A gateway returns nothing of one-way or denied traffic. Unlike flooded frames, that reaches
     * no other port, and crosses from one of the gateway's subnets, or between outside networks.
     */
    private boolean isRouted(FlowSample sample, Target target) {
        AddressPrefix source = sample.peer().orElseThrow();
        AddressPrefix destination = target.frontend();
        if (portCounts.get(Arrival.of(sample)) > 1 || LINK_LOCAL.contains(destination)) {
            return false;
        }
        List<AddressPrefix> subnets = ends.subnetsAt(sample.ifindex());
        List<AddressPrefix> ofSource =
                subnets.stream().filter(one -> one.contains(source)).toList();
        if (!ofSource.isEmpty()) {
            return ofSource.stream().noneMatch(one -> one.contains(destination));
        }
        return !ends.isWorkload(source)
                && !ends.isWorkload(destination)
                && subnets.stream().noneMatch(one -> one.contains(destination));
    }

    private Optional<FlowKey> outbound(FlowSample sample, Target target, EndRef own, EndRef peer) {
        boolean isTranslated =
                !sample.peer().equals(Optional.of(target.frontend()))
                        || target.port() != target.frontendPort();
        Optional<Service> service =
                Protocol.of(target.protocol())
                        .flatMap(protocol ->
                                directory.serviceAt(
                                        target.frontend(), protocol, target.frontendPort()));
        if (service.isPresent()
                && !isTranslated
                && !peer.end().isContainer()
                && peer.end().kind() != FlowEnd.Kind.HOST) {
            return toFrontend(sample, target, own, service.get());
        }
        String name =
                service.map(Service::name).orElseGet(() -> isTranslated ? frontend(target) : "");
        // A local destination's port sees the real client.
        boolean isMasqueraded =
                sample.isMasqueraded() && !peer.end().host().equals(own.end().host());
        return Optional.of(
                new FlowKey(
                        own,
                        peer,
                        true,
                        sample.isDenied(),
                        isMasqueraded,
                        name,
                        protocol(target),
                        target.port()));
    }

    private Optional<FlowKey> toFrontend(
            FlowSample sample, Target target, EndRef own, Service service) {
        List<Service.Backend> backends = service.backends();
        boolean isOnOverlay =
                !backends.isEmpty()
                        && backends.stream().allMatch(one -> ends.isWorkload(one.address()));
        if (isOnOverlay
                && !sample.isDenied()
                && sample.totals().connections() == 0
                && sample.totals().refused() == 0) {
            // Packets that were queued behind the first one while netfilter chose its backend.
            return Optional.empty();
        }
        int slash = service.name().indexOf('/');
        String name = service.name().substring(slash + 1);
        List<String> addresses =
                backends.stream().map(one -> one.address().toString()).distinct().sorted().toList();
        FlowEnd end =
                new FlowEnd(
                        FlowEnd.Kind.SERVICE,
                        service.name().substring(0, Math.max(slash, 0)),
                        name,
                        "",
                        name,
                        "",
                        addresses,
                        Map.of(),
                        List.of());
        int port = backends.isEmpty() ? target.port() : backends.getFirst().port();
        return Optional.of(
                new FlowKey(
                        own,
                        ends.fixed(end),
                        true,
                        sample.isDenied(),
                        false,
                        service.name(),
                        protocol(target),
                        port));
    }

    private static String frontend(Target target) {
        AddressPrefix address = target.frontend();
        return (address.isIpv4() ? address.toString() : "[" + address + "]")
                + ":"
                + target.frontendPort();
    }

    private static String protocol(Target target) {
        int number = target.protocol();
        return Protocol.of(number)
                .map(Protocol::name)
                .orElseGet(() ->
                        number == ICMP || number == Ipv6.ICMPV6
                                ? "ICMP"
                                : Integer.toString(number));
    }
}
