package weave.tools.flows;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.Direction;
import weave.core.policy.Judgement;
import weave.core.policy.Network;
import weave.core.policy.PortSet;
import weave.core.policy.Remote;
import weave.core.policy.Side;
import weave.core.policy.Workload;
import weave.kernel.endpoint.FlowSample;
import weave.kernel.endpoint.LearnedName;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowRemarks;
import weave.tools.policy.report.Judgements;
import weave.tools.policy.report.LearnedNames;
import weave.tools.policy.report.PolicyAudit;
import weave.tools.policy.report.PolicyState;

/**
 * Names the policies behind the kernel's verdicts, by evaluating one policy state again. It also
 * finds what the audited policies would have denied.
 */
final class PolicyAttribution {
    /** A container that many policies isolate is denied by all of them. */
    private static final int NAMES_MAX = 8;

    /** An answer that has expired since the interval began may have been valid for a connection. */
    private static final int INTERVAL_SECONDS = (int) FlowService.INTERVAL.toSeconds() + 1;

    private final Optional<PolicyState> state;
    private final LearnedNames learned;
    private final Map<Subject, Rules> rules = new HashMap<>();
    private final Map<List<String>, List<String>> shared = new HashMap<>();

    /**
     * Why a flow has its verdict.
     *
     * @param domain printable; see {@link Flow#domain}
     */
    record Cause(List<String> policies, String domain, FlowRemarks remarks) {}

    private record Subject(int ifindex, Direction direction) {}

    /**
     * @param audited the side with the audited policies too, if one of them selects the container
     * @param readsNames whether its port reads DNS answers
     */
    private record Rules(Side enforced, Optional<Side> audited, boolean readsNames) {}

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
        Rules own =
                rules.computeIfAbsent(
                        new Subject(sample.ifindex(), direction),
                        _ -> rules(container.get(), direction));
        Evaluation evaluation = new Evaluation(sample, own);
        return sample.isDenied() ? evaluation.ofDenied() : evaluation.ofAllowed();
    }

    private Rules rules(Workload container, Direction direction) {
        PolicyAudit audit = state.orElseThrow().audit();
        Side enforced = state.orElseThrow().policies().side(container, direction);
        Optional<Side> audited =
                audit.selects(container, direction)
                        ? Optional.of(audit.ifEnforced().side(container, direction))
                        : Optional.empty();
        return new Rules(
                enforced,
                audited,
                direction == Direction.EGRESS
                        && (audited.isPresent() || enforced.hasDomainNames()));
    }

    private List<String> policies(Judgement judgement) {
        return shared.computeIfAbsent(
                judgement.policies().stream().limit(NAMES_MAX).toList(), names -> names);
    }

    private static Optional<String> domain(Judgement judgement) {
        return judgement
                .decision()
                .flatMap(Judgement.Match::domain)
                .map(match -> LearnedNames.printable(match.name()));
    }

    /** The evaluation of one sample. */
    private final class Evaluation {
        private final FlowSample sample;
        private final Rules own;
        private final Network network = state.orElseThrow().enforced().network();
        private final Remote peer;
        private final PortSet port;
        private final boolean mayHaveName;

        Evaluation(FlowSample sample, Rules own) {
            FlowSample.Target target = sample.target().orElseThrow();
            this.sample = sample;
            this.own = own;
            this.peer = network.remote(sample.peer().orElseThrow());
            this.port = PortSet.ofPacket(target.protocol(), target.port());
            this.mayHaveName = own.readsNames() && network.isLearnable(peer.address());
        }

        private Optional<Judgement> judge(boolean isAllowed, Side side, List<String> names) {
            return Judgements.behind(isAllowed, side, network, peer.named(names), port);
        }

        Optional<Cause> ofDenied() {
            return judge(/* isAllowed= */ false, own.enforced(), List.of())
                    .map(denial ->
                            withNeededName(policies(denial), own.enforced(), FlowRemarks.NONE));
        }

        Optional<Cause> ofAllowed() {
            List<LearnedName> names =
                    mayHaveName ? learned.of(sample.ifindex(), peer.address()) : List.of();
            boolean isNew = sample.totals().connections() > 0;
            // Established connections outlive their name, and it may have expired within the
            // interval.
            Optional<Judgement> ofNew =
                    isNew && !names.isEmpty()
                            ? judge(
                                    /* isAllowed= */ true,
                                    own.enforced(),
                                    LearnedNames.current(names))
                            : Optional.empty();
            List<String> valid =
                    LearnedNames.all(
                            names.stream()
                                    .filter(one -> !isNew || one.secondsLeft() > -INTERVAL_SECONDS)
                                    .toList());
            return ofNew.or(() ->
                            judge(/* isAllowed= */ true, own.enforced(), LearnedNames.all(names)))
                    .map(verdict ->
                            new Cause(
                                    policies(verdict),
                                    domain(verdict).orElse(""),
                                    FlowRemarks.NONE))
                    .map(cause ->
                            own.audited().map(side -> audit(cause, side, valid)).orElse(cause));
        }

        private Cause audit(Cause enforced, Side side, List<String> names) {
            Optional<Judgement> allowing = judge(/* isAllowed= */ true, side, names);
            if (allowing.isPresent()) {
                return new Cause(
                        enforced.policies(),
                        domain(allowing.get()).orElse(enforced.domain()),
                        FlowRemarks.NONE);
            }
            Flow.Verdict verdict =
                    side.direction() == Direction.EGRESS
                            ? Flow.Verdict.DENIED_AT_EGRESS
                            : Flow.Verdict.DENIED_AT_INGRESS;
            List<String> denying =
                    judge(/* isAllowed= */ false, side, names)
                            .map(PolicyAttribution.this::policies)
                            .orElse(List.of());
            return withNeededName(
                    enforced.policies(), side, new FlowRemarks(verdict, denying, false));
        }

        private Cause withNeededName(List<String> policies, Side side, FlowRemarks remarks) {
            Optional<LearnedNames.Needed> needed =
                    mayHaveName
                            ? learned.needed(
                                    sample.ifindex(),
                                    peer.address(),
                                    name ->
                                            judge(/* isAllowed= */ true, side, List.of(name))
                                                    .isPresent())
                            : Optional.empty();
            return needed.map(one ->
                            new Cause(
                                    policies,
                                    one.name(),
                                    new FlowRemarks(
                                            remarks.audit(),
                                            remarks.auditPolicies(),
                                            one.isExpired())))
                    .orElseGet(() -> new Cause(policies, "", remarks));
        }
    }
}
