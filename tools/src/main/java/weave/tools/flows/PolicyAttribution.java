package weave.tools.flows;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import weave.core.policy.Direction;
import weave.core.policy.Judgement;
import weave.core.policy.Network;
import weave.core.policy.PortSet;
import weave.core.policy.Remote;
import weave.core.policy.Side;
import weave.kernel.endpoint.FlowSample;
import weave.kernel.endpoint.LearnedName;
import weave.tools.policy.report.Judgements;
import weave.tools.policy.report.LearnedNames;
import weave.tools.policy.report.PolicyState;

/** Names the policies behind the kernel's verdicts, by evaluating one policy state again. */
final class PolicyAttribution {
    /** A container that many policies isolate is denied by all of them. */
    private static final int NAMES_MAX = 8;

    private final Optional<PolicyState> state;
    private final LearnedNames learned;
    private final Map<Subject, Boolean> hasDomainNames = new HashMap<>();
    private final Map<Subject, Side> sides = new HashMap<>();
    private final Map<List<String>, List<String>> shared = new HashMap<>();

    /**
     * Why a flow has its verdict.
     *
     * @param domain the printable name that a domain rule matched; otherwise empty
     */
    record Cause(List<String> policies, String domain) {}

    private record Subject(int ifindex, Direction direction) {}

    /**
     * @param state empty without network policy
     */
    PolicyAttribution(Optional<PolicyState> state, LearnedNames learned) {
        this.state = state;
        this.learned = learned;
    }

    /** Empty if this state does not give the sample's verdict. */
    Optional<Cause> cause(FlowSample sample) {
        var container = state.map(known -> known.localByPort().get(sample.ifindex()));
        if (container.isEmpty()
                || sample.target().isEmpty()
                || sample.client() == FlowSample.Client.HOST) {
            return Optional.empty();
        }
        Direction direction =
                sample.client() == FlowSample.Client.CONTAINER
                        ? Direction.EGRESS
                        : Direction.INGRESS;
        Subject subject = new Subject(sample.ifindex(), direction);
        Side side =
                sides.computeIfAbsent(
                        subject, _ -> state.get().policies().side(container.get(), direction));
        FlowSample.Target target = sample.target().get();
        PortSet port = PortSet.ofPacket(target.protocol(), target.port());
        Network network = state.get().enforced().network();
        Remote peer = network.remote(sample.peer().orElseThrow());
        boolean mayHaveName =
                !sample.isDenied()
                        && hasDomainNames.computeIfAbsent(subject, _ -> side.hasDomainNames())
                        && network.isLearnable(peer.address());
        List<LearnedName> names =
                mayHaveName ? learned.of(sample.ifindex(), peer.address()) : List.of();
        Function<List<String>, Optional<Judgement>> judge =
                some ->
                        Judgements.behind(
                                !sample.isDenied(), side, network, peer.named(some), port);
        // Established connections outlive their name, and it may have expired within the interval.
        Optional<Judgement> ofNew =
                sample.totals().connections() > 0 && !names.isEmpty()
                        ? judge.apply(LearnedNames.current(names))
                        : Optional.empty();
        return ofNew.or(() -> judge.apply(LearnedNames.all(names))).map(this::cause);
    }

    private Cause cause(Judgement judgement) {
        return new Cause(
                shared.computeIfAbsent(
                        judgement.policies().stream().limit(NAMES_MAX).toList(), names -> names),
                judgement
                        .decision()
                        .flatMap(Judgement.Match::domain)
                        .map(match -> LearnedNames.printable(match.name()))
                        .orElse(""));
    }
}
