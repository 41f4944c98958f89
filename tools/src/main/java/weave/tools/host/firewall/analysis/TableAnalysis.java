package weave.tools.host.firewall.analysis;

import static weave.linux.netlink.NetfilterConstants.NF_INET_PRE_ROUTING;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.tools.host.firewall.analysis.PacketMatcher.Outcome;

/**
 * Follows a kind of traffic through the chains of one table, and finds the first rule that would do
 * more to it than accept it, return or jump. Each chain is evaluated once per entry chain.
 *
 * <p>Rules after an ACCEPT count too: programs insert theirs at the top in any order.
 */
public final class TableAnalysis {
    /** Deeper than nftables allows, and than any standard rules go. */
    private static final int DEPTH_MAX = 32;

    private final HostFacts host;
    private final RuleTable table;
    private final KubeProxyForms kubeProxy;

    /**
     * @param entries all of the table's
     */
    public TableAnalysis(HostFacts host, RuleTable table, List<EntryChain> entries) {
        this.host = host;
        this.table = table;
        kubeProxy = new KubeProxyForms(host, table, entries);
    }

    /** Empty if the traffic may bypass the chain. */
    public Optional<Obstacle> obstacle(EntryChain entry, Traffic traffic) {
        Result result = new Walk(entry, traffic).visit(entry.name(), 0);
        return result.obstacle.isEmpty() && entry.drops() && !result.acceptsAll
                ? Optional.of(Obstacle.in(entry.name()))
                : result.obstacle;
    }

    /**
     * @param acceptsAll whether every packet that enters the chain is accepted in it
     */
    private record Result(Optional<Obstacle> obstacle, boolean acceptsAll) {
        static final Result PASSES = new Result(Optional.empty(), false);
        static final Result ACCEPTS = new Result(Optional.empty(), true);

        static Result obstacleIn(String chain) {
            return new Result(Optional.of(Obstacle.in(chain)), false);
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
            matcher = new PacketMatcher(traffic, entry.hook(), host.bridge());
            forms = new StandardForms(host, table, entry);
        }

        Result visit(String chain, int depth) {
            // The placeholder ends a loop.
            Result known = visited.putIfAbsent(chain, Result.obstacleIn(chain));
            if (known != null || depth > DEPTH_MAX) {
                return visited.get(chain);
            }
            Result result = evaluate(chain, depth);
            visited.put(chain, result);
            return result;
        }

        private Result evaluate(String chain, int depth) {
            boolean acceptsAll = false;
            boolean mayHaveLeft = false;
            Optional<List<AddressSpan>> exposed = Optional.empty();
            for (Rule rule : table.rules(chain)) {
                Outcome outcome = matcher.evaluate(rule);
                if (isHarmless(chain, rule, outcome)
                        || StandardForms.masqueradesAtBorder(rule, exposed)) {
                    continue;
                }
                Result result = apply(rule, outcome, chain, depth);
                if (result.obstacle.isPresent()) {
                    return result;
                }
                acceptsAll |= result.acceptsAll && outcome == Outcome.ALWAYS && !mayHaveLeft;
                if (leavesChain(rule.target()) && outcome == Outcome.ALWAYS) {
                    break;
                }
                mayHaveLeft |= leavesChain(rule.target());
                exposed = StandardForms.exposedSubnet(rule);
            }
            return acceptsAll ? Result.ACCEPTS : Result.PASSES;
        }

        /**
         * VXLAN inherits the mark of the frame inside, so only the standard drop rules are trusted
         * not to match it.
         */
        private boolean isHarmless(String chain, Rule rule, Outcome outcome) {
            if (traffic != Traffic.VXLAN) {
                return outcome == Outcome.NEVER || forms.isStandardOnBridge(rule);
            }
            boolean refuses =
                    rule.target() == Target.Kind.DROP || rule.target() == Target.Kind.PORT_MAP;
            return (refuses && outcome == Outcome.NEVER) || forms.guardsEncryption(chain, rule);
        }

        private Result apply(Rule rule, Outcome outcome, String chain, int depth) {
            if (outcome == Outcome.SIDE_EFFECT) {
                return Result.obstacleIn(chain);
            }
            if (kubeProxy.isServiceRule(rule, entry)) {
                return traffic == Traffic.SERVICES
                        ? new Result(kubeProxy.translationObstacle(rule, entry, chain), false)
                        : Result.PASSES;
            }
            boolean endsEarly = leavesChain(rule.target()) || rule.target() == Target.Kind.ACCEPT;
            if (!mayEndEarly() && endsEarly) {
                return Result.obstacleIn(chain);
            }
            return switch (rule.target()) {
                case Target.Jump jump -> visit(jump.chain(), depth + 1);
                case Target.Kind.ACCEPT -> Result.ACCEPTS;
                case Target.Kind.RETURN -> Result.PASSES;
                default -> Result.obstacleIn(chain);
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

        private static boolean leavesChain(Target target) {
            return target == Target.Kind.RETURN
                    || (target instanceof Target.Jump jump && !jump.returns());
        }
    }
}
