package weave.tools.flows.policy;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.PortSet;

/** Collects the rules and comments of one suggested policy. */
final class PolicyDraft {

    /** More public addresses on one port are a sample of the Internet, not a fixed set. */
    private static final int PUBLIC_ADDRESSES_MAX = 32;

    private static final List<RulePeer.Block> INTERNET =
            List.of(
                    new RulePeer.Block(
                            AddressPrefix.IPV4,
                            Stream.of(
                                            "10.0.0.0/8",
                                            "100.64.0.0/10",
                                            "169.254.0.0/16",
                                            "172.16.0.0/12",
                                            "192.168.0.0/16",
                                            "224.0.0.0/3")
                                    .map(PolicyDraft::prefix)
                                    .toList()),
                    new RulePeer.Block(prefix("2000::/3")));

    private final WorkloadId id;
    private final PodSelector selector;
    private final SortedSet<String> notes = new TreeSet<>();
    private final Map<Direction, Map<RulePeer, PortSet>> rules =
            Map.of(Direction.INGRESS, new HashMap<>(), Direction.EGRESS, new HashMap<>());
    private final Map<PublicPort, Set<AddressPrefix>> publicAddresses = new HashMap<>();

    private final DomainRules domains = new DomainRules();
    private final DomainRules deniedDomains = new DomainRules();
    private final SortedSet<String> denyingPolicies = new TreeSet<>();

    private record PublicPort(Direction direction, RulePeer.Block internet, PortSet port) {}

    PolicyDraft(WorkloadId id, PodSelector selector) {
        this.id = id;
        this.selector = selector;
    }

    private static AddressPrefix prefix(String cidr) {
        return AddressPrefix.parse(cidr).orElseThrow();
    }

    void allow(Direction direction, RulePeer peer, PortSet ports) {
        rules.get(direction).merge(peer, ports, PortSet::plus);
    }

    /** Allows an address outside the mesh. Public ones are added by {@link #finish}. */
    void allowExternal(Direction direction, AddressPrefix address, PortSet port) {
        Optional<RulePeer.Block> internet =
                INTERNET.stream().filter(block -> block.contains(address)).findFirst();
        if (internet.isEmpty()) {
            allow(direction, new RulePeer.Block(address), port);
        } else {
            publicAddresses
                    .computeIfAbsent(
                            new PublicPort(direction, internet.get(), port), _ -> new HashSet<>())
                    .add(address);
        }
    }

    /** The names of successful connections. */
    DomainRules domains() {
        return domains;
    }

    /** The names of denied connections. */
    DomainRules deniedDomains() {
        return deniedDomains;
    }

    /** The policies that have denied those. */
    SortedSet<String> denyingPolicies() {
        return denyingPolicies;
    }

    void finish() {
        publicAddresses.forEach((key, addresses) -> {
            if (addresses.size() > PUBLIC_ADDRESSES_MAX) {
                allow(key.direction(), key.internet(), key.port());
                note(
                        "Allows all public addresses on %s, because %d were observed."
                                .formatted(key.port(), addresses.size()));
            } else {
                addresses.forEach(
                        one -> allow(key.direction(), new RulePeer.Block(one), key.port()));
                note("Lists public addresses, which may change.");
            }
        });
    }

    void note(String sentence) {
        notes.add(sentence);
    }

    WorkloadId id() {
        return id;
    }

    PodSelector selector() {
        return selector;
    }

    SortedSet<String> notes() {
        return notes;
    }

    Map<RulePeer, PortSet> rules(Direction direction) {
        return rules.get(direction);
    }
}
