package weave.tools.policy.report;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.policy.Direction;
import weave.core.policy.Judgement;
import weave.core.policy.Network;
import weave.core.policy.PortSet;
import weave.core.policy.Remote;
import weave.core.policy.Side;

/** Finds the policies behind a verdict that the kernel has given at a local container's port. */
public final class Judgements {
    /** A frontend is denied only if all its backends are, so a few of them show the reason. */
    private static final int BACKENDS_MAX = 16;

    private Judgements() {}

    /**
     * @param port a single port
     * @return empty if the policies do not give this verdict
     */
    public static Optional<Judgement> behind(
            boolean isAllowed, Side side, Network network, Remote other, PortSet port) {
        List<Judgement> backends =
                side.direction() == Direction.EGRESS
                        ? ofBackends(side, network, other, port)
                        : List.of();
        // A catch-all rule may match a frontend's own address, but its backends decide.
        return Stream.of(
                        backends.stream().filter(one -> one.decision().isPresent()),
                        Stream.of(judge(side, network, other, port)),
                        backends.stream())
                .flatMap(all -> all)
                .filter(one -> one.isAllowed() == isAllowed)
                .findFirst();
    }

    /** One port of a set that is not empty. Different rules may decide the others. */
    static PortSet oneOf(PortSet ports) {
        return ports.ranges().stream()
                .findFirst()
                .map(Judgements::firstOf)
                .orElse(PortSet.WITHOUT_PORTS);
    }

    static PortSet firstOf(PortSet.Range range) {
        return PortSet.of(range.protocol(), range.first(), range.first());
    }

    private static List<Judgement> ofBackends(
            Side side, Network network, Remote frontend, PortSet port) {
        return network.frontendsAt(frontend.address()).stream()
                .filter(one -> ServiceExplainer.port(one).equals(port))
                .filter(one -> !network.isServedByNode(one))
                .flatMap(service ->
                        network.eligible(service).stream()
                                .limit(BACKENDS_MAX)
                                .map(one ->
                                        judge(
                                                side,
                                                network,
                                                network.remote(one.address()),
                                                PortSet.of(
                                                        service.protocol(),
                                                        one.port(),
                                                        one.port()))))
                .toList();
    }

    /** A NetworkPolicy that allows the own node is named, although the flag would suffice. */
    private static Judgement judge(Side side, Network network, Remote other, PortSet port) {
        Judgement usual = side.judge(other, port);
        return !usual.isAllowed()
                        && side.direction() == Direction.EGRESS
                        && network.isAlwaysReachable(other.address())
                ? side.judgeAtOwnNode(other, port)
                : usual;
    }
}
