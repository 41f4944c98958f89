package weave.tools.host.firewall.analysis;

import static weave.linux.netlink.NetfilterConstants.NF_INET_PRE_ROUTING;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import weave.tools.host.firewall.analysis.PacketMatcher.Evaluation;
import weave.tools.host.firewall.analysis.PacketMatcher.Outcome;
import weave.tools.host.firewall.rules.AddressSpan;
import weave.tools.host.firewall.rules.Match;
import weave.tools.host.firewall.rules.Rule;
import weave.tools.host.firewall.rules.Target;

/**
 * Follows a kind of traffic through the chains of one table, and finds the rules that would do more
 * to it than accept it, return or jump, each with the addresses that it and the jumps to it
 * require. Each chain is evaluated once per entry chain.
 *
 * <p>Rules after an ACCEPT count too: programs insert theirs at the top in any order.
 */
public final class TableAnalysis {
    /** Deeper than nftables allows, and than any standard rules go. */
    private static final int DEPTH_MAX = 32;

    /** A chain whose obstacles have more address intervals counts as applying to all. */
    private static final int COMPLEXITY_MAX = 8192;

    private final HostFacts host;
    private final RuleTable table;
    private final IntSupplier arrivingMarks;
    private final KubeProxyForms kubeProxy;

    /**
     * @param entries all of the table's
     * @param arrivingMarks the bits that may be set in a frame's mark before any rule sees it
     */
    public TableAnalysis(
            HostFacts host, RuleTable table, List<EntryChain> entries, IntSupplier arrivingMarks) {
        this.host = host;
        this.table = table;
        this.arrivingMarks = arrivingMarks;
        kubeProxy = new KubeProxyForms(host, table, entries);
    }

    /** In the order of the rules. One that is unconditional is the only one. */
    public List<Obstacle> obstacles(EntryChain entry, Traffic traffic) {
        Result result = new Walk(entry, traffic).visit(entry.name(), 0);
        boolean isDecided = result.obstacles.stream().anyMatch(Obstacle::isUnconditional);
        return entry.drops() && !result.acceptsAll && !isDecided
                ? List.of(Obstacle.in(entry.name(), "its policy is to drop"))
                : result.obstacles;
    }

    /**
     * @param acceptsAll whether every packet that meets no obstacle is accepted in the chain
     */
    private record Result(List<Obstacle> obstacles, boolean acceptsAll) {
        static final Result PASSES = new Result(List.of(), false);
        static final Result ACCEPTS = new Result(List.of(), true);

        static Result of(Obstacle obstacle) {
            return new Result(List.of(obstacle), false);
        }

        Result within(Region region) {
            return new Result(
                    obstacles.stream()
                            .map(obstacle -> obstacle.within(region))
                            .filter(obstacle -> !obstacle.region().isEmpty())
                            .toList(),
                    acceptsAll);
        }
    }

    private final class Walk {
        private final EntryChain entry;
        private final Traffic traffic;
        private final PacketMatcher matcher;
        private final StandardForms forms;
        private final Map<String, Result> visited = new HashMap<>();

        Walk(EntryChain entry, Traffic traffic) {
            this.entry = entry;
            this.traffic = traffic;
            matcher = new PacketMatcher(traffic, entry.hook(), host, table, arrivingMarks);
            forms = new StandardForms(host, table, entry);
        }

        Result visit(String chain, int depth) {
            // The placeholder ends a loop.
            Result tooDeep = Result.of(Obstacle.in(chain, "jumps are nested too deeply"));
            if (visited.putIfAbsent(chain, tooDeep) != null || depth > DEPTH_MAX) {
                return visited.get(chain);
            }
            Result result = evaluate(chain, depth);
            visited.put(chain, result);
            return result;
        }

        private Result evaluate(String chain, int depth) {
            Set<Obstacle> found = new LinkedHashSet<>();
            int complexity = 0;
            boolean acceptsAll = false;
            boolean mayHaveLeft = false;
            Optional<List<AddressSpan>> exposed = Optional.empty();
            for (Rule rule : table.rules(chain)) {
                Evaluation evaluation = matcher.evaluate(rule);
                if (evaluation.outcome() == Outcome.NEVER || isHarmless(chain, rule)) {
                    continue;
                }
                boolean isBorder = StandardForms.masqueradesAtBorder(rule, exposed);
                Result result = apply(rule, evaluation, isBorder, chain, depth);
                for (Obstacle obstacle : result.obstacles) {
                    if (obstacle.isUnconditional()) {
                        return Result.of(obstacle);
                    }
                    complexity += found.add(obstacle) ? obstacle.region().complexity() : 0;
                    if (complexity > COMPLEXITY_MAX) {
                        return Result.of(Obstacle.in(chain, "they name too many addresses"));
                    }
                }
                boolean isCertain = evaluation.outcome() == Outcome.ALWAYS;
                acceptsAll |= result.acceptsAll && isCertain && !mayHaveLeft;
                if (rule.target().leavesChain() && isCertain) {
                    break;
                }
                mayHaveLeft |= rule.target().leavesChain() && !evaluation.isForHost();
                exposed = isBorder ? exposed : StandardForms.exposedSubnet(rule);
            }
            return new Result(List.copyOf(found), acceptsAll);
        }

        private boolean isHarmless(String chain, Rule rule) {
            if (traffic == Traffic.VXLAN) {
                return forms.guardsEncryption(chain, rule);
            }
            // Both marks are 0 unless another rule applies, or the frame has inherited one.
            boolean copiesZero =
                    rule.target() == Target.Kind.COPY_MARK
                            && !rule.has(Match.Kind.AFFINITY)
                            && !rule.has(Match.Kind.COUNTER)
                            && arrivingMarks.getAsInt() == 0;
            return copiesZero || StandardForms.isHarmlessOnBridge(rule);
        }

        private Result apply(
                Rule rule, Evaluation evaluation, boolean isBorder, String chain, int depth) {
            Region region = evaluation.region();
            boolean isStandard = isBorder || evaluation.isForHost() || forms.isStandard(rule);
            if (isStandard && traffic != Traffic.VXLAN) {
                return Result.of(new Obstacle(chain, rule.text(), Obstacle.Kind.STANDARD, region));
            }
            if (evaluation.outcome() == Outcome.SIDE_EFFECT) {
                return Result.of(Obstacle.in(chain, rule.text())).within(region);
            }
            if (kubeProxy.isServiceRule(rule, entry)) {
                return traffic == Traffic.SERVICES
                        ? new Result(kubeProxy.translationObstacles(rule, entry, chain), false)
                        : Result.PASSES;
            }
            Result result = follow(rule, chain, depth);
            // A condition on the backend would also hold the connections that go to it directly.
            return rule.has(Match.Kind.TRANSLATED) ? result : result.within(region);
        }

        private Result follow(Rule rule, String chain, int depth) {
            Result obstacle = Result.of(Obstacle.in(chain, rule.text()));
            boolean endsEarly = rule.target().leavesChain() || rule.target() == Target.Kind.ACCEPT;
            if (!mayEndEarly() && endsEarly) {
                return obstacle;
            }
            return switch (rule.target()) {
                case Target.Jump jump -> visit(jump.chain(), depth + 1);
                case Target.Kind.ACCEPT -> Result.ACCEPTS;
                case Target.Kind.RETURN -> Result.PASSES;
                default -> obstacle;
            };
        }

        /**
         * Before DNAT, a packet that leaves a chain early is exempt from kube-proxy's translation.
         * No standard rule accepts the host's output, so one that does is there to count it.
         */
        private boolean mayEndEarly() {
            return switch (traffic) {
                case CONTAINERS -> true;
                case SERVICES -> !entry.isNat() || entry.hook() != NF_INET_PRE_ROUTING;
                case VXLAN -> false;
            };
        }
    }
}
