package weave.tools.policy.report;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.Judgement;
import weave.core.policy.Network;
import weave.core.policy.Node;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.PortSet;
import weave.core.policy.Remote;
import weave.core.policy.Side;
import weave.core.policy.TableLookup;

/**
 * Evaluates a connection at one of its ends. For a container on this host the kernel's tables
 * decide, and the policies only supply the reason. For the others the policies decide.
 */
final class EndVerdicts {
    private static final int DENIALS_MAX = 3;
    private static final int RANGES_MAX = 32;

    private final PolicyState state;
    private final Network network;
    private final TableLookup tables;

    /** The result at one end, with a reason such as {@code by default/db}. */
    record Verdict(boolean isAllowed, String reason) {
        static final Verdict FROM_OWN_HOST =
                new Verdict(true, "as a host may always connect to its own containers");

        @Override
        public String toString() {
            return (isAllowed ? "yes, " : "no, ") + reason;
        }
    }

    EndVerdicts(PolicyState state) {
        this.state = state;
        this.network = state.enforced().network();
        this.tables = new TableLookup(state.enforced().tables());
    }

    /** The address from which a host's own and masqueraded traffic reaches a container. */
    static Optional<AddressPrefix> bridgeAddress(Node node, AddressPrefix container) {
        // The host prefers an address in the container's subnet, which shares the most bits.
        return node.bridgeAddresses().stream()
                .filter(address -> address.isIpv4() == container.isIpv4())
                .min((one, other) -> {
                    int high =
                            Long.compareUnsigned(
                                    one.high() ^ container.high(), other.high() ^ container.high());
                    return high != 0
                            ? high
                            : Long.compareUnsigned(
                                    one.low() ^ container.low(), other.low() ^ container.low());
                });
    }

    /** The destination ports that are allowed at {@code subject}, after any translation. */
    PortSet allowed(ConnectionEnd subject, Direction direction, AddressPrefix other) {
        if (subject.sides().isPresent()) {
            return tables.allowedFinal(number(subject.sides().get(), direction), other);
        }
        return side(subject, direction)
                .map(side -> side.allowed(network.remote(other)))
                .orElse(PortSet.ALL);
    }

    /** The same for egress to an address that the subject has resolved under these names. */
    PortSet mayLeave(ConnectionEnd subject, AddressPrefix other, List<String> names) {
        if (names.isEmpty()) {
            return allowed(subject, Direction.EGRESS, other);
        }
        if (subject.sides().isPresent()) {
            return tables.allowed(subject.sides().get().egress(), other, names);
        }
        return side(subject, Direction.EGRESS)
                .map(side -> side.allowed(network.remote(other).named(names)))
                .orElse(PortSet.ALL);
    }

    /** The verdict of {@link #mayLeave} for a single port. */
    Verdict leaves(ConnectionEnd subject, AddressPrefix other, List<String> names, PortSet port) {
        return explained(
                !mayLeave(subject, other, names).common(port).isEmpty(),
                subject,
                Direction.EGRESS,
                network.remote(other).named(names),
                port);
    }

    /** Some of the tiered rules that deny the other ports; first that for ICMP. */
    List<String> denials(
            ConnectionEnd subject, Direction direction, AddressPrefix other, PortSet allowed) {
        Remote remote = network.remote(other);
        PortSet denied = PortSet.ALL.minus(allowed);
        Stream<PortSet> samples =
                Stream.concat(
                        Stream.of(PortSet.WITHOUT_PORTS).filter(_ -> denied.containsOthers()),
                        denied.ranges().stream().limit(RANGES_MAX).map(Judgements::firstOf));
        return side(subject, direction).stream()
                .flatMap(side -> samples.map(port -> side.judge(remote, port)))
                .filter(judgement -> !judgement.isAllowed())
                .flatMap(judgement -> judgement.decision().stream())
                .map(match -> RuleText.withCause(match, remote))
                .distinct()
                .limit(DENIALS_MAX)
                .toList();
    }

    private static int number(Sides sides, Direction direction) {
        return direction == Direction.INGRESS ? sides.ingress() : sides.egress();
    }

    private Optional<Side> side(ConnectionEnd subject, Direction direction) {
        return subject.workload().map(one -> state.policies().side(one, direction));
    }

    /**
     * @param port a single port
     */
    Verdict at(ConnectionEnd subject, Direction direction, AddressPrefix other, PortSet port) {
        return explained(
                !allowed(subject, direction, other).common(port).isEmpty(),
                subject,
                direction,
                other,
                port);
    }

    /** The verdict at a client's port, where a frontend is allowed if one of its backends is. */
    Verdict beforeTranslation(ConnectionEnd client, AddressPrefix frontend, PortSet port) {
        PortSet allowed =
                client.sides()
                        .map(sides -> tables.allowed(sides.egress(), frontend))
                        .orElseGet(() -> allowed(client, Direction.EGRESS, frontend));
        return explained(!allowed.common(port).isEmpty(), client, Direction.EGRESS, frontend, port);
    }

    /** Finds the reason for a verdict. */
    Verdict explained(
            boolean isAllowed,
            ConnectionEnd subject,
            Direction direction,
            AddressPrefix other,
            PortSet port) {
        return explained(isAllowed, subject, direction, network.remote(other), port);
    }

    private Verdict explained(
            boolean isAllowed,
            ConnectionEnd subject,
            Direction direction,
            Remote other,
            PortSet port) {
        Optional<Side> side = side(subject, direction);
        if (side.isEmpty()) {
            return isAllowed
                    ? new Verdict(true, "as no policy applies to " + subject.label())
                    : new Verdict(false, "as " + subject.label() + " is not identified yet");
        }
        Judgement judgement = side.get().judge(other, port);
        boolean isExempt =
                !judgement.isAllowed()
                        && direction == Direction.EGRESS
                        && subject.isLocalContainer()
                        && network.isAlwaysReachable(other.address())
                        && side.get().judgeAtOwnNode(other, port).isAllowed();
        if (isAllowed == (judgement.isAllowed() || isExempt)) {
            String reason =
                    isExempt
                            ? "as --allow-egress-to-node is on"
                            : reason(judgement, subject, side.get(), other);
            return new Verdict(isAllowed, reason + RuleText.passes(judgement));
        }
        return new Verdict(
                isAllowed,
                isAllowed
                        ? "as this backend is outside the overlay, where this node cannot check"
                                + " it, and another one is allowed"
                        : closedReason(subject, direction));
    }

    private static String reason(
            Judgement judgement, ConnectionEnd subject, Side side, Remote other) {
        if (judgement.decision().isPresent()) {
            return "by " + RuleText.withCause(judgement.decision().get(), other);
        }
        if (judgement.policies().isEmpty()) {
            return side.isOpen()
                    ? "as no policy isolates " + subject.label()
                    : "as no tier decides and no NetworkPolicy isolates " + subject.label();
        }
        String names = String.join(", ", judgement.policies());
        return judgement.isAllowed() ? "by " + names : "as no rule in " + names + " matches";
    }

    /** Why the tables block what the policies allow. */
    private String closedReason(ConnectionEnd subject, Direction direction) {
        boolean isClosed =
                subject.sides()
                        .filter(sides -> number(sides, direction) == PolicyTables.CLOSED)
                        .isPresent();
        return isClosed
                ? "as " + subject.label() + " is blocked"
                : "as " + state.trouble().orElse("a service with this address is not allowed");
    }
}
