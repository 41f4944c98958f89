package weave.kernel.endpoint;

import java.util.Set;
import weave.core.policy.AddressPrefix;

/**
 * The DNS servers whose answers, from port 53, allow addresses for rules with domain names. {@code
 * Sources} must give each an owner, or a container could forge its answers.
 *
 * @param addresses as containers address them, before any NAT
 * @param atBridge the bridge's addresses. Masquerading gives them to any client's packets, so
 *     answers from them count only if a socket of this host has sent them
 * @param graceSeconds for how long an address stays allowed after its TTL
 */
public record Resolvers(
        Set<AddressPrefix> addresses, Set<AddressPrefix> atBridge, int graceSeconds) {
    public static final Resolvers NONE = new Resolvers(Set.of(), Set.of(), 0);
}
