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
import weave.core.policy.Side;
import weave.core.policy.Workload;

/** Says in words whether a connection passes, and which policies decide. */
public final class Explanation {
    private static final int PORT_MAX = 65_535;

    private final PolicyState state;

    public Explanation(PolicyState state) {
        this.state = state;
    }

    /**
     * Explains one.
     *
     * @param from a container's name, alone or behind its namespace, or an address
     * @param port such as {@code 5432} or {@code udp/53}; empty for all
     * @throws PolicyException if one of them is nothing of the kind
     */
    public String of(String from, String to, String port) {
        List<Remote> destinations = places(to);
        for (Remote source : places(from)) {
            for (Remote destination : destinations) {
                if (source.address().isIpv4() == destination.address().isIpv4()) {
                    return port.isEmpty()
                            ? allPorts(source, destination)
                            : onePort(source, destination, port(port));
                }
            }
        }
        throw new PolicyException("want addresses of one family, not " + from + " and " + to);
    }

    private String allPorts(Remote source, Remote destination) {
        PortSet leaving = allowed(source, Direction.EGRESS, destination);
        PortSet arriving = allowed(destination, Direction.INGRESS, source);
        PortSet both = leaving.common(arriving);
        String end = both.isEmpty() ? "nothing passes" : "passes: " + PolicyWords.ports(both);
        return shown(source)
                + " -> "
                + shown(destination)
                + ": "
                + end
                + "\n  may leave:  "
                + listed(leaving)
                + "\n  may arrive: "
                + listed(arriving)
                + "\n";
    }

    private static String listed(PortSet ports) {
        return ports.isEmpty() ? "nothing" : PolicyWords.ports(ports);
    }

    private PortSet allowed(Remote subject, Direction direction, Remote other) {
        return subject.workload()
                .map(one -> state.policies().side(one, direction).allowed(other))
                .orElse(PortSet.ALL);
    }

    private String onePort(Remote source, Remote destination, PortSet port) {
        Optional<Judgement> leaving = judged(source, Direction.EGRESS, destination, port);
        Optional<Judgement> arriving = judged(destination, Direction.INGRESS, source, port);
        boolean passes =
                leaving.map(Judgement::isAllowed).orElse(true)
                        && arriving.map(Judgement::isAllowed).orElse(true);
        return shown(source)
                + " -> "
                + shown(destination)
                + ", "
                + PolicyWords.ports(port)
                + ": "
                + (passes ? "passes" : "does not pass")
                + "\n  leaves:  "
                + words(leaving, shown(source))
                + "\n  arrives: "
                + words(arriving, shown(destination))
                + "\n";
    }

    private Optional<Judgement> judged(
            Remote subject, Direction direction, Remote other, PortSet port) {
        return subject.workload()
                .map(one -> {
                    Side side = state.policies().side(one, direction);
                    return side.judge(other, port);
                });
    }

    private static String words(Optional<Judgement> judgement, String subject) {
        if (judgement.isEmpty()) {
            return "yes, as no policy is about " + subject;
        }
        List<String> policies = judgement.get().policies();
        if (policies.isEmpty()) {
            return "yes, as no policy isolates " + subject;
        }
        String names = String.join(", ", policies);
        return judgement.get().isAllowed()
                ? "yes, by " + names
                : "no, as " + names + (policies.size() == 1 ? " allows" : " allow") + " it not";
    }

    private static String shown(Remote place) {
        return place.workload()
                .map(one -> one.fullName() + " (" + place.address() + ")")
                .orElseGet(() -> place.address().toString());
    }

    /** One for each address. */
    private List<Remote> places(String text) {
        Optional<AddressPrefix> address = AddressPrefix.parse(text).filter(AddressPrefix::isSingle);
        if (address.isPresent()) {
            return List.of(
                    new Remote(
                            address.get(),
                            Optional.ofNullable(state.byAddress().get(address.get()))));
        }
        List<Workload> called =
                state.workloads().stream()
                        .filter(one -> one.fullName().equals(text) || one.name().equals(text))
                        .distinct()
                        .toList();
        if (called.isEmpty()) {
            throw new PolicyException(
                    "nobody is called "
                            + text
                            + ": want a container's name, namespace/name or an IP address");
        }
        if (called.size() > 1) {
            throw new PolicyException(
                    "several are called "
                            + text
                            + ", such as "
                            + called.get(0).fullName()
                            + " and "
                            + called.get(1).fullName()
                            + ": want one of these, or an IP address");
        }
        Workload one = called.getFirst();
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
                    "\"" + text + "\" is no port: want one like 5432, udp/53 or sctp/5000");
        }
        int port = Integer.parseInt(number);
        return PortSet.of(protocol.get(), port, port);
    }
}
