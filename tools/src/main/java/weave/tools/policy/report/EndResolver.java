package weave.tools.policy.report;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.DomainPattern;
import weave.core.policy.Network;
import weave.core.policy.Node;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.Service;
import weave.core.policy.Workload;
import weave.gossip.mesh.AddressText;
import weave.tools.policy.file.NameSyntax;
import weave.tools.policy.file.PolicyException;
import weave.tools.support.EditDistance;

/** Resolves the arguments of {@code explain} to containers, services, nodes and addresses. */
final class EndResolver {
    /** The kernel blocks a port that has no entry. */
    private static final Sides BLOCKED = new Sides(PolicyTables.CLOSED, PolicyTables.CLOSED);

    /** Public ranges, so wide that only the rules for most of the Internet match them. */
    private static final List<AddressPrefix> OUTSIDE =
            Stream.of("64.0.0.0/5", "2a00::/12")
                    .map(range -> AddressPrefix.parse(range).orElseThrow())
                    .toList();

    private static final Pattern DOMAIN =
            Pattern.compile("(?:[a-z0-9_-]{1,63}\\.)+[a-z][a-z0-9-]{1,62}");
    private static final int TYPOS_MAX = 2;

    private final PolicyState state;
    private final Network network;
    private final Map<AddressPrefix, ConnectionEnd> local = new HashMap<>();

    /**
     * A resolved argument.
     *
     * @param ends one for each address
     * @param service the name of the service that the argument names; otherwise empty
     */
    record Argument(List<ConnectionEnd> ends, String service) {}

    EndResolver(PolicyState state) {
        this.state = state;
        this.network = state.enforced().network();
        state.localByPort()
                .forEach((port, one) ->
                        addLocal(port, one.fullName(), one.addresses(), Optional.of(one)));
        state.unknown()
                .forEach(
                        one -> addLocal(one.port(), one.name(), one.addresses(), Optional.empty()));
    }

    private void addLocal(
            int port, String name, List<AddressPrefix> addresses, Optional<Workload> workload) {
        Optional<Sides> sides =
                Optional.of(state.enforced().subjects().getOrDefault(port, BLOCKED));
        for (AddressPrefix address : addresses) {
            String label = label(name, address);
            local.putIfAbsent(
                    address, new ConnectionEnd(address, label, workload, sides, Optional.empty()));
        }
    }

    private static String label(String name, AddressPrefix address) {
        return name.isEmpty() ? address.toString() : name + " (" + address + ")";
    }

    ConnectionEnd at(AddressPrefix address) {
        if (local.containsKey(address)) {
            return local.get(address);
        }
        Optional<Workload> workload = network.workload(address);
        return new ConnectionEnd(
                address,
                label(workload.map(Workload::fullName).orElse(""), address),
                workload,
                Optional.empty(),
                network.node(address));
    }

    /**
     * A container takes precedence over a service of the same name, and both over a node.
     *
     * @throws PolicyException if the text is no address, and names nothing or several
     */
    Argument resolve(String text) {
        return find(text).orElseThrow(() -> unknown(text));
    }

    /** The same, or else a domain name. */
    Argument resolveDestination(String text) {
        return find(text).or(() -> domain(text)).orElseThrow(() -> unknown(text));
    }

    private Optional<Argument> find(String text) {
        Optional<AddressPrefix> address =
                AddressPrefix.parseSingle(AddressText.withoutBrackets(text));
        if (address.isPresent()) {
            return Optional.of(new Argument(List.of(at(address.get())), ""));
        }
        return container(text)
                .or(() -> unidentified(text))
                .or(() -> service(text))
                .or(() -> node(text));
    }

    /** Containers and nodes may have dots in their names too. A trailing dot removes the doubt. */
    private Optional<Argument> domain(String text) {
        String name = DomainPattern.normalise(text);
        // The network's own names resolve to containers and services, never to outside addresses.
        boolean isDomain =
                !NameSyntax.isInternalDomain(name)
                        && name.length() <= DomainPattern.NAME_LENGTH_MAX
                        && DOMAIN.matcher(name).matches()
                        && (text.endsWith(".") || isListed(name) || !looksInternal(name));
        Stream<ConnectionEnd> ends =
                OUTSIDE.stream()
                        .map(range ->
                                new ConnectionEnd(
                                        range,
                                        name,
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty()));
        return isDomain ? Optional.of(argument(name, ends, "")) : Optional.empty();
    }

    private boolean isListed(String name) {
        return state.policies()
                .tieredRules()
                .flatMap(rule -> rule.connections().patterns())
                .anyMatch(pattern -> pattern.matches(name));
    }

    /** Whether it is in weaved's or a cluster's default DNS domain, or resembles a known name. */
    private boolean looksInternal(String name) {
        return name.endsWith(".local")
                || Stream.of(
                                state.workloads().stream().map(Workload::name),
                                state.workloads().stream().map(Workload::fullName),
                                network.services().stream().map(Service::name),
                                network.nodes().stream().map(Node::name))
                        .flatMap(names -> names)
                        .anyMatch(known -> EditDistance.isAtMost(TYPOS_MAX, name, known));
    }

    private PolicyException unknown(String name) {
        String message =
                "no container is named "
                        + name
                        + ": expected a container name, namespace/name or an IP address";
        if (NameSyntax.isInternalDomain(DomainPattern.normalise(name))) {
            return new PolicyException(message + ", not a DNS name of the network");
        }
        return new PolicyException(
                network.services().isEmpty()
                        ? message
                        : message + "; a service is known by name only if kube-proxy serves it");
    }

    private Optional<Argument> container(String name) {
        List<Workload> matches =
                state.workloads().stream()
                        .filter(one -> one.fullName().equals(name) || one.name().equals(name))
                        .distinct()
                        .toList();
        if (matches.size() > 1) {
            throw new PolicyException(
                    "several containers are named "
                            + name
                            + ", such as "
                            + matches.get(0).fullName()
                            + " and "
                            + matches.get(1).fullName()
                            + ": use one of these, or an IP address");
        }
        return matches.stream()
                .findFirst()
                .map(one -> argument(one.fullName(), one.addresses().stream().map(this::at), ""));
    }

    private Optional<Argument> unidentified(String name) {
        return state.unknown().stream()
                .filter(one -> !name.isEmpty() && one.name().equals(name))
                .findFirst()
                .map(one -> argument(name, one.addresses().stream().map(this::at), ""));
    }

    private Optional<Argument> service(String name) {
        List<ConnectionEnd> ends =
                network.services().stream()
                        .filter(one -> !name.isEmpty() && one.name().equals(name))
                        .filter(one -> one.kind() == Service.Kind.CLUSTER_IP)
                        .map(Service::address)
                        .distinct()
                        .map(this::at)
                        .toList();
        return ends.isEmpty() ? Optional.empty() : Optional.of(new Argument(ends, name));
    }

    private Optional<Argument> node(String name) {
        List<Node> matches =
                network.nodes().stream().filter(one -> one.name().equals(name)).toList();
        if (matches.size() > 1) {
            throw new PolicyException("several hosts are named " + name + ": use an IP address");
        }
        return matches.stream().findFirst().map(node -> argument(name, ends(node), ""));
    }

    private static Stream<ConnectionEnd> ends(Node node) {
        return Stream.of(node.addresses(), node.bridgeAddresses(), node.interfaceAddresses())
                .flatMap(List::stream)
                .map(address ->
                        new ConnectionEnd(
                                address,
                                label(node.name(), address),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(node)));
    }

    private static Argument argument(String name, Stream<ConnectionEnd> all, String service) {
        List<ConnectionEnd> ends = all.toList();
        if (ends.isEmpty()) {
            throw new PolicyException(name + " has no address");
        }
        return new Argument(ends, service);
    }
}
