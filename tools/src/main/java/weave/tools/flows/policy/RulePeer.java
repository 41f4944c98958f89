package weave.tools.flows.policy;

import java.util.List;
import weave.core.policy.AddressPrefix;

/** The remote end in a suggested rule. */
sealed interface RulePeer {
    /** Containers, by selector. */
    record Pods(PodSelector selector) implements RulePeer {}

    /** An {@code ipBlock}. */
    record Block(AddressPrefix cidr, List<AddressPrefix> except) implements RulePeer {
        Block(AddressPrefix address) {
            this(address, List.of());
        }

        boolean contains(AddressPrefix address) {
            return cidr.contains(address)
                    && except.stream().noneMatch(one -> one.contains(address));
        }
    }
}
