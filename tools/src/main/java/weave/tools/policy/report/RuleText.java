package weave.tools.policy.report;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import weave.core.policy.Judgement;
import weave.core.policy.Judgement.DomainMatch;
import weave.core.policy.Judgement.Match;
import weave.core.policy.Peer;
import weave.core.policy.Remote;
import weave.core.policy.TieredPolicy.Tier;
import weave.tools.support.TerminalText;

/** Names the tiered rules that match a connection. */
public final class RuleText {
    private RuleText() {}

    static String of(Tier tier) {
        return tier == Tier.ADMIN ? "Admin" : "Baseline";
    }

    /** Such as {@code Admin policy egress, rule github}. */
    static String of(Match match) {
        return TerminalText.oneLine(
                "%s policy %s, rule %s"
                        .formatted(of(match.tier()), match.rule().policy(), match.rule().name()));
    }

    /** The same with the reason why it matches, if the other end's address does not show that. */
    public static String withCause(Match match, Remote other) {
        return of(match)
                + (isOnlyUnknownPod(match, other)
                        ? ", as the address has no known owner and may be a new pod's"
                        : match.domain().map(RuleText::of).orElse(""));
    }

    private static String of(DomainMatch domain) {
        return ", for the domain name "
                + LearnedNames.printable(domain.name())
                + (domain.pattern().isWildcard() ? " (" + domain.pattern() + ")" : "");
    }

    private static boolean isOnlyUnknownPod(Match match, Remote other) {
        return other.isUnknownPod()
                && match.rule().connections().peers().stream()
                        .filter(peer -> peer.fits("", other, Map.of()))
                        .toList()
                        .equals(List.of(new Peer.UnknownPods()));
    }

    /** A suffix with the Pass rules that matched; empty without any. */
    static String passes(Judgement judgement) {
        return judgement.passes().isEmpty()
                ? ""
                : judgement.passes().stream()
                        .map(RuleText::of)
                        .collect(Collectors.joining(", and by ", "; after Pass by ", ""));
    }
}
