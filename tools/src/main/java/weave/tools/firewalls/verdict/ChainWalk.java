package weave.tools.firewalls.verdict;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import weave.tools.host.firewall.rules.Rule;
import weave.tools.host.firewall.rules.Target;

/**
 * Follows one packet through chains, taking both branches of every uncertain rule. It is blocked
 * only if all branches drop it, so a rule that is not understood never causes a false alarm.
 */
final class ChainWalk {
    private final Function<String, List<Rule>> chains;
    private final RuleEvaluator evaluator;
    private final Map<String, Outcome> outcomes = new HashMap<>();
    private final List<String> entered = new ArrayList<>();

    /**
     * @param dropper the chain that drops the packet in the branches that do neither
     */
    private record Outcome(boolean mayAccept, boolean mayReturn, String dropper) {}

    ChainWalk(Function<String, List<Rule>> chains, RuleEvaluator evaluator) {
        this.chains = chains;
        this.evaluator = evaluator;
    }

    /**
     * @param drops whether the base chain's policy is to drop
     */
    Verdict from(String baseChain, boolean drops) {
        Outcome outcome = enter(baseChain, true);
        boolean passes = outcome.mayAccept || (outcome.mayReturn && !drops);
        String dropper = outcome.mayReturn ? baseChain : outcome.dropper;
        return new Verdict(Optional.of(dropper).filter(_ -> !passes), List.copyOf(entered));
    }

    private Outcome enter(String chain, boolean isCertain) {
        if (isCertain) {
            entered.add(chain);
        }
        // Chains that are read during a change may form a loop, which this entry ends.
        Outcome known = outcomes.putIfAbsent(chain, new Outcome(true, true, chain));
        if (known != null) {
            return known;
        }
        Outcome outcome = walk(chain, isCertain);
        outcomes.put(chain, outcome);
        return outcome;
    }

    private Outcome walk(String chain, boolean isCertain) {
        boolean mayAccept = false;
        boolean mayReturn = false;
        for (Rule rule : chains.apply(chain)) {
            RuleEvaluator.Step step = evaluator.evaluate(rule);
            Outcome target =
                    switch (step.target()) {
                        case Target.Kind.ACCEPT, Target.Kind.DIVERT ->
                                new Outcome(true, false, chain);
                        case Target.Kind.DROP -> new Outcome(false, false, chain);
                        case Target.Jump jump -> enter(jump.chain(), isCertain && step.isCertain());
                        // Any other target is like a jump to an empty chain.
                        default -> new Outcome(false, true, chain);
                    };
            boolean continues = !step.target().leavesChain() && target.mayReturn;
            mayAccept |= target.mayAccept;
            mayReturn |= target.mayReturn && !continues;
            if (step.isCertain() && !continues) {
                return new Outcome(mayAccept, mayReturn, target.dropper);
            }
        }
        return new Outcome(mayAccept, true, chain);
    }
}
