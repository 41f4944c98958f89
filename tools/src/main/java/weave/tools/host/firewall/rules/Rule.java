package weave.tools.host.firewall.rules;

import java.util.List;
import java.util.Optional;
import weave.tools.host.firewall.rules.Match.Side;

/**
 * A rule of iptables or nftables. A part that was not understood is a {@link Match.Kind#UNKNOWN}.
 *
 * @param matches in the order in which the kernel evaluates them
 * @param comment of an iptables rule; otherwise empty
 * @param text identifies the rule for the operator
 */
public record Rule(List<Match> matches, Target target, String comment, String text) {
    public boolean has(Match.Kind kind) {
        return matches.contains(kind);
    }

    /** Whether the rule can distinguish a connection that conntrack has translated. */
    public boolean testsTranslation() {
        return has(Match.Kind.TRANSLATED) || has(Match.Kind.CONNECTION_TUPLE);
    }

    /** The addresses that the source or destination must be among. */
    public Optional<List<AddressSpan>> addresses(Side side) {
        return addresses(side, false);
    }

    /** The addresses that the source or destination must not be among. */
    public Optional<List<AddressSpan>> excludedAddresses(Side side) {
        return addresses(side, true);
    }

    /** The one address that the source or destination must be. */
    public Optional<AddressSpan> address(Side side) {
        return addresses(side)
                .filter(spans -> spans.size() == 1 && spans.getFirst().isSingle())
                .map(List::getFirst);
    }

    private Optional<List<AddressSpan>> addresses(Side side, boolean isNegated) {
        for (Match match : matches) {
            if (match instanceof Match.Address address
                    && address.side() == side
                    && address.isNegated() == isNegated) {
                return Optional.of(address.spans());
            }
        }
        return Optional.empty();
    }
}
