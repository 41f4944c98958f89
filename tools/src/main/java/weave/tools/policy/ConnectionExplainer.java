package weave.tools.policy;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.Judgement;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Remote;
import weave.core.policy.Workload;

/** {@code weave policy explain}: whether a connection is allowed, and which policies decide. */
public final class ConnectionExplainer {
    private static final int PORT_MAX = 65_535;

    private final PolicyState state;

    public ConnectionExplainer(PolicyState state) {
        this.state = state;
    }

    /**
     * Explains one connection.
     *
     * @param from a container name, {@code namespace/name} or an IP address
     * @param port such as {@code 5432} or {@code udp/53}; empty for all ports
     * @throws PolicyException if an argument is invalid or names no container
     */
    public String explain(String from, String to, String port) {
        List<Remote> destinations = resolve(to);
        for (Remote source : resolve(from)) {
            for (Remote destination : destinations) {
                if (source.address().isIpv4() == destination.address().isIpv4()) {
                    return port.isEmpty()
                            ? allPorts(source, destination)
                            : onePort(source, destination, port(port));
                }
            }
        }
        throw new PolicyException(from + " and " + to + " have no common address family");
    }

    private String allPorts(Remote source, Remote destination) {
        PortSet egress = allowed(source, Direction.EGRESS, destination);
        PortSet ingress = allowed(destination, Direction.INGRESS, source);
        PortSet both = egress.common(ingress);
        String end = both.isEmpty() ? "nothing passes" : "passes: " + PolicyFormatter.ports(both);
        return label(source)
                + " -> "
                + label(destination)
                + ": "
                + end
                + "\n  may leave:  "
                + formatPorts(egress)
                + "\n  may arrive: "
                + formatPorts(ingress)
                + "\n";
    }

    private static String formatPorts(PortSet ports) {
        return ports.isEmpty() ? "nothing" : PolicyFormatter.ports(ports);
    }

    private PortSet allowed(Remote subject, Direction direction, Remote other) {
        return subject.workload()
                .map(one -> state.policies().side(one, direction).allowed(other))
                .orElse(PortSet.ALL);
    }

    private String onePort(Remote source, Remote destination, PortSet port) {
        Optional<Judgement> egress = evaluate(source, Direction.EGRESS, destination, port);
        Optional<Judgement> ingress = evaluate(destination, Direction.INGRESS, source, port);
        boolean passes =
                egress.map(Judgement::isAllowed).orElse(true)
                        && ingress.map(Judgement::isAllowed).orElse(true);
        return label(source)
                + " -> "
                + label(destination)
                + ", "
                + PolicyFormatter.ports(port)
                + ": "
                + (passes ? "passes" : "does not pass")
                + "\n  leaves:  "
                + verdict(egress, label(source))
                + "\n  arrives: "
                + verdict(ingress, label(destination))
                + "\n";
    }

    private Optional<Judgement> evaluate(
            Remote subject, Direction direction, Remote other, PortSet port) {
        return subject.workload()
                .map(one -> state.policies().side(one, direction).judge(other, port));
    }

    private static String verdict(Optional<Judgement> judgement, String subject) {
        if (judgement.isEmpty()) {
            return "yes, as no policy applies to " + subject;
        }
        List<String> policies = judgement.get().policies();
        if (policies.isEmpty()) {
            return "yes, as no policy isolates " + subject;
        }
        String names = String.join(", ", policies);
        return judgement.get().isAllowed()
                ? "yes, by " + names
                : "no, as no rule in " + names + " matches";
    }

    private static String label(Remote endpoint) {
        return endpoint.workload()
                .map(one -> one.fullName() + " (" + endpoint.address() + ")")
                .orElseGet(() -> endpoint.address().toString());
    }

    /** Returns one endpoint for each of the container's addresses. */
    private List<Remote> resolve(String text) {
        Optional<AddressPrefix> address = AddressPrefix.parse(text).filter(AddressPrefix::isSingle);
        if (address.isPresent()) {
            return List.of(
                    new Remote(
                            address.get(),
                            Optional.ofNullable(state.byAddress().get(address.get()))));
        }
        List<Workload> matches =
                state.workloads().stream()
                        .filter(one -> one.fullName().equals(text) || one.name().equals(text))
                        .distinct()
                        .toList();
        if (matches.isEmpty()) {
            throw new PolicyException(
                    "no container is named "
                            + text
                            + ": expected a container name, namespace/name or an IP address");
        }
        if (matches.size() > 1) {
            throw new PolicyException(
                    "several containers are named "
                            + text
                            + ", such as "
                            + matches.get(0).fullName()
                            + " and "
                            + matches.get(1).fullName()
                            + ": use one of these, or an IP address");
        }
        Workload one = matches.getFirst();
        if (one.addresses().isEmpty()) {
            throw new PolicyException(one.fullName() + " has no address");
        }
        return one.addresses().stream().map(its -> new Remote(its, Optional.of(one))).toList();
    }

    private static PortSet port(String text) {
        String[] parts = text.split("/", -1);
        String number = parts[parts.length - 1];
        Optional<Protocol> protocol =
                parts.length == 1
                        ? Optional.of(Protocol.TCP)
                        : Protocol.of(parts[0].toUpperCase(Locale.ROOT));
        boolean isPort =
                parts.length <= 2
                        && protocol.isPresent()
                        && number.matches("[0-9]{1,5}")
                        && Integer.parseInt(number) <= PORT_MAX;
        if (!isPort) {
            throw new PolicyException(
                    "invalid port \"" + text + "\": expected one like 5432, udp/53 or sctp/5000");
        }
        int port = Integer.parseInt(number);
        return PortSet.of(protocol.get(), port, port);
    }
}
