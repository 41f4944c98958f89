package weave.gossip.ipam;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The addresses that are configured on a host when its allocator starts. The allocator trusts this
 * more than its saved state.
 *
 * @param addresses the IPv4 addresses of each interface, by a name for messages; those of the
 *     bridge under {@link #HOST}
 * @param isStateLost whether a router has run on this host whose state is not available
 */
public record HostInventory(Map<String, List<Cidr>> addresses, boolean isStateLost) {
    /** The ident of the host's own addresses. */
    public static final String HOST = "weave:expose";

    public HostInventory {
        addresses = new LinkedHashMap<>(addresses);
    }
}
