package weave.tools.host.firewall.analysis;

/**
 * A chain that is attached to a netfilter hook.
 *
 * @param hook such as {@code NF_INET_FORWARD}
 * @param isNat whether it is in the nat table, or of type nat
 * @param drops whether its policy is to drop
 */
public record EntryChain(String name, int hook, boolean isNat, boolean drops) {}
