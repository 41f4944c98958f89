package weave.tools.tune;

import java.util.Map;

/** The MTU up to which a NIC has AF_XDP zero copy. Drivers declare the feature at every MTU. */
final class ZeroCopyLimit {
    /** What one chunk of weaved holds. The command's class path lacks the module that knows. */
    static final int ONE_BUFFER = 3050;

    /** Drivers that refuse an XDP program earlier. */
    private static final Map<String, Integer> DRIVERS =
            Map.of("igb", 3046, "ixgbe", 3046, "gve", 2032, "igc", 1500, "st_gmac", 1500);

    private ZeroCopyLimit() {}

    /** Returns 0 if the driver has no zero copy, or the kernel does not tell. */
    static int mtu(HostAccess host, Nic nic) {
        if (!nic.zeroCopy().equals(Nic.YES)) {
            return 0;
        }
        return host.multiBuffer().test((int) host.number(Nic.folder(nic.name()) + "ifindex"))
                ? Integer.MAX_VALUE
                : DRIVERS.getOrDefault(nic.driver(), ONE_BUFFER);
    }
}
