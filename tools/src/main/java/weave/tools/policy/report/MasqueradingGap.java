package weave.tools.policy.report;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.ClusterRule;
import weave.core.policy.Direction;
import weave.core.policy.Judgement.Match;
import weave.core.policy.Network;
import weave.core.policy.PortSet;
import weave.core.policy.Service;
import weave.core.policy.Service.Backend;
import weave.core.policy.TieredPolicy.Tier;
import weave.tools.policy.file.ClosingRules;
import weave.tools.policy.file.PolicyFormatter;

/**
 * Finds a NodePort or load balancer address by which a container gets past an Admin Deny, because a
 * node replaces its source address.
 */
record MasqueradingGap(PolicyState state, EndResolver resolver, ServiceExplainer services) {
    /** Nodes are alike in this respect, so a few of them show the gap. */
    private static final int NODES_MAX = 4;

    private Network network() {
        return state.enforced().network();
    }

    /**
     * @param frontend the service that the client addresses, if it does
     */
    Optional<String> warning(
            ConnectionEnd client,
            ConnectionEnd destination,
            Optional<Service> frontend,
            PortSet port) {
        if (client.workload().isEmpty() || state.policies().tieredRules().findAny().isEmpty()) {
            return Optional.empty();
        }
        Predicate<Backend> isAsked =
                frontend.<Predicate<Backend>>map(one -> Set.copyOf(one.eligible())::contains)
                        .orElse(one -> one.address().equals(destination.address()));
        for (Service service : network().services()) {
            if (service.kind() == Service.Kind.CLUSTER_IP
                    || service.address().isIpv4() != client.address().isIpv4()) {
                continue;
            }
            for (Backend backend : service.eligible()) {
                PortSet target = PortSet.of(service.protocol(), backend.port(), backend.port());
                boolean isSamePort =
                        frontend.map(one -> one.protocol() == service.protocol())
                                .orElse(target.equals(port));
                Optional<String> warning =
                        isAsked.test(backend) && isSamePort
                                ? adminDeny(client, resolver.at(backend.address()), target)
                                        .flatMap(deny -> bypass(client, service, backend, deny))
                                : Optional.empty();
                if (warning.isPresent()) {
                    return warning;
                }
            }
        }
        return Optional.empty();
    }

    /** The rule that denies the direct connection. */
    private Optional<Match> adminDeny(ConnectionEnd client, ConnectionEnd server, PortSet port) {
        return server.workload()
                .flatMap(_ ->
                        adminDeny(client, Direction.EGRESS, server, port)
                                .or(() -> adminDeny(server, Direction.INGRESS, client, port)));
    }

    private Optional<Match> adminDeny(
            ConnectionEnd subject, Direction direction, ConnectionEnd other, PortSet port) {
        return state.policies()
                .side(subject.workload().orElseThrow(), direction)
                .judge(network().remote(other.address()), port)
                .decision()
                .filter(match ->
                        match.tier() == Tier.ADMIN
                                && match.rule().action() == ClusterRule.Action.DENY);
    }

    private Optional<String> bypass(
            ConnectionEnd client, Service service, Backend backend, Match deny) {
        String namespace = resolver.at(backend.address()).workload().orElseThrow().namespace();
        return addresses(service)
                .filter(address -> services.reaches(client, resolver.at(address), service, backend))
                .findFirst()
                .map(address ->
                        "warning: %s does not stop a connection to %s, %s, which is masqueraded"
                                        .formatted(
                                                RuleText.of(deny),
                                                ServiceExplainer.label(service, address),
                                                PolicyFormatter.ports(
                                                        ServiceExplainer.port(service)))
                                + "; add to an Admin policy for the source: "
                                + ClosingRules.forNamespace(namespace));
    }

    private Stream<AddressPrefix> addresses(Service service) {
        if (service.kind() != Service.Kind.NODE_PORT) {
            return Stream.of(service.address());
        }
        return network().nodes().stream()
                .sorted(Comparator.comparing(node -> !node.isLocal()))
                .limit(NODES_MAX)
                .flatMap(node -> node.addresses().stream())
                .filter(service.address()::contains);
    }
}
