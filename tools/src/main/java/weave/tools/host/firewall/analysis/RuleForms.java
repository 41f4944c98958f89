package weave.tools.host.firewall.analysis;

import java.util.List;
import java.util.stream.Stream;
import weave.tools.host.firewall.rules.Match;
import weave.tools.host.firewall.rules.Rule;
import weave.tools.host.firewall.rules.Target;

/**
 * Reduces rules to what the analysis may rely on: the forms of their matches, up to the first that
 * may have a side effect. A rule that has one gets the target {@link Target.Kind#OTHER}, so it is
 * an obstacle for every packet that reaches that match.
 */
final class RuleForms {
    private RuleForms() {}

    static List<Rule> of(List<Rule> chain) {
        return chain.stream().flatMap(RuleForms::of).toList();
    }

    private static Stream<Rule> of(Rule rule) {
        List<Match> forms =
                rule.matches().stream()
                        .map(Match::form)
                        .takeWhile(one -> one != Match.Kind.STATEMENT && one != Match.Kind.UNKNOWN)
                        .toList();
        Target target = rule.target() instanceof Target.VerdictMap map ? map.form() : rule.target();
        if (forms.size() < rule.matches().size()
                || (target instanceof Target.Branches && forms.contains(Match.Kind.AFFINITY))) {
            target = Target.Kind.OTHER;
        }
        if (!(target instanceof Target.Branches(List<Target.Branch> branches))) {
            return Stream.of(new Rule(forms, target, rule.comment(), rule.text()));
        }
        return branches.stream()
                .map(branch -> {
                    List<Match> all =
                            Stream.concat(forms.stream(), branch.matches().stream()).toList();
                    return new Rule(all, branch.target(), rule.comment(), rule.text());
                });
    }
}
