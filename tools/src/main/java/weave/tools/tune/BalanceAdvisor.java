package weave.tools.tune;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.tools.support.ShellWord;

/**
 * Derives advice on the hashes that spread flows over a bond's members and a route's next hops. The
 * overlay's flows to a peer differ only in their UDP source port. Both hashes move all of the
 * host's traffic, so only the operator changes them.
 */
final class BalanceAdvisor {
    /** encap2+3 does not look into VXLAN. */
    private static final List<String> BOND_HASHES_WITH_PORTS = List.of("layer3+4", "encap3+4");

    /** Values of {@code fib_multipath_hash_policy}. */
    private static final long POLICY_PORTS = 1;

    private static final long POLICY_CUSTOM = 3;

    /** Bits of {@code fib_multipath_hash_fields}. */
    private static final long SOURCE_PORT = 0x10;

    private static final long DESTINATION_PORT = 0x20;

    private static final String LIMITS =
            "A single flow and ESP stay on one, and the switch chooses for the other direction";

    private BalanceAdvisor() {}

    static List<Advice> advise(HostAccess host, List<Route> routes, List<SoftwareDevice> devices) {
        List<Advice> advice = new ArrayList<>();
        devices.forEach(device -> bond(device).ifPresent(advice::add));
        multipath(host, routes, false).ifPresent(advice::add);
        multipath(host, routes, true).ifPresent(advice::add);
        return advice;
    }

    private static Optional<Advice> bond(SoftwareDevice bond) {
        if (bond.bondHash().isEmpty()
                || bond.lower().size() < 2
                || BOND_HASHES_WITH_PORTS.contains(bond.bondHash())) {
            return Optional.empty();
        }
        return Optional.of(
                Advice.manual(
                        Topic.BALANCE,
                        "%s has the hash policy %s, so a peer's traffic uses one of its %d members"
                                .formatted(bond.name(), bond.bondHash(), bond.lower().size()),
                        "layer3+4 spreads VXLAN flows, sleeve lanes and directly routed flows over"
                                + " the members. "
                                + LIMITS
                                + ": let it hash ports too. Also set the policy in the host's"
                                + " network configuration",
                        "ip link set dev %s type bond xmit_hash_policy layer3+4"
                                .formatted(ShellWord.of(bond.name()))));
    }

    private static Optional<Advice> multipath(HostAccess host, List<Route> routes, boolean isIpv6) {
        List<String> peers =
                routes.stream()
                        .filter(route -> !route.peer().isEmpty() && route.usesIpv6() == isIpv6)
                        .map(Route::peer)
                        .toList();
        Optional<String> peer =
                peers.stream()
                        .filter(one -> peers.indexOf(one) != peers.lastIndexOf(one))
                        .findFirst();
        String prefix = (isIpv6 ? "net.ipv6" : "net.ipv4") + ".fib_multipath_hash_";
        long policy = sysctl(host, prefix + "policy");
        long fields = sysctl(host, prefix + "fields");
        boolean isCustom = policy == POLICY_CUSTOM;
        boolean hasPorts = policy == POLICY_PORTS || (isCustom && (fields & SOURCE_PORT) != 0);
        if (peer.isEmpty() || policy < 0 || hasPorts) {
            return Optional.empty();
        }
        String assignment =
                isCustom
                        ? "fields=" + (fields | SOURCE_PORT | DESTINATION_PORT)
                        : "policy=" + POLICY_PORTS;
        return Optional.of(
                Advice.manual(
                        Topic.BALANCE,
                        "the route to %s has several next hops, but the multipath hash policy"
                                        .formatted(peer.get())
                                + " omits the ports",
                        "with them, VXLAN flows and sleeve lanes use all next hops, if the host's"
                                + " address is on lo. "
                                + LIMITS
                                + ". Also set it in /etc/sysctl.d",
                        "sysctl -w " + prefix + assignment));
    }

    /** -1 if the kernel lacks it. */
    private static long sysctl(HostAccess host, String name) {
        return host.number("/proc/sys/" + name.replace('.', '/'));
    }
}
