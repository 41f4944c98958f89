package weave.tools.host.firewall.analysis;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import weave.tools.host.firewall.rules.AddressSpan;
import weave.tools.host.firewall.rules.Match;

/**
 * The host's configuration, as far as the meaning of rules depends on it.
 *
 * @param bridge ours
 * @param bridgeIndex its interface index
 * @param range the allocator's, if there is one
 * @param exposed the subnets of the bridge's own addresses
 * @param localAddresses of all interfaces
 * @param isBridge whether a bridge of that name exists
 */
public record HostFacts(
        String bridge,
        int bridgeIndex,
        Optional<AddressSpan> range,
        List<AddressSpan> exposed,
        Set<AddressSpan> localAddresses,
        Predicate<String> isBridge) {
    /**
     * Containers can be attached with any address, so this is never enough to dismiss a rule: the
     * rule must also have a standard form.
     */
    boolean isOutsideOverlay(List<AddressSpan> spans) {
        return spans.stream()
                .noneMatch(span ->
                        range.filter(span::overlaps).isPresent()
                                || exposed.stream().anyMatch(span::overlaps));
    }

    /** The host's addresses of one family. Link-local ones come and go with each interface. */
    AddressSet local(boolean isIpv6) {
        return AddressSet.of(
                localAddresses.stream()
                        .filter(one -> isIpv6 ? one.isRoutableIpv6() : !one.isIpv6())
                        .toList());
    }

    boolean holdsForBridge(Match.Device device) {
        return device.holdsFor(bridge, bridgeIndex);
    }

    /** Whether the host is a gateway for containers' IPv6 traffic. */
    public boolean isIpv6Gateway() {
        return exposed.stream().anyMatch(AddressSpan::isRoutableIpv6);
    }

    /** Whether a span has all pods of its family. IPv6 pods are in the subnets of their gateway. */
    boolean coversPods(AddressSpan span) {
        return span.isRoutableIpv6()
                ? exposed.stream().filter(AddressSpan::isRoutableIpv6).allMatch(span::contains)
                : range.filter(span::contains).isPresent();
    }
}
