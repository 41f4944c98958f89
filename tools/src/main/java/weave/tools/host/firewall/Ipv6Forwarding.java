package weave.tools.host.firewall;

import java.util.List;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.tools.host.ProcSettings;

/**
 * Enables IPv6 forwarding in the calling thread's network namespace. The kernel then deletes the
 * routes from router advertisements, and ignores further ones, except on interfaces with {@code
 * accept_ra=2}. So the interfaces that accept advertisements get that value first.
 */
final class Ipv6Forwarding {
    private static final String CONF = "net/ipv6/conf/";
    private static final String FORWARDING = CONF + "all/forwarding";

    private Ipv6Forwarding() {}

    /** Enables it on a host that forwards IPv4, unless the settings are read-only. */
    static void followIpv4(String bridge) {
        if (!ProcSettings.has("net/ipv4/ip_forward", "1") || !ProcSettings.has(FORWARDING, "0")) {
            return;
        }
        ContainerBridges containers = new ContainerBridges(bridge, "docker0");
        List<String> uplinks;
        try (Links links = new Links()) {
            uplinks =
                    links.all().stream()
                            .map(Link::name)
                            .filter(name -> !containers.has(name))
                            .filter(Ipv6Forwarding::wouldLoseRouters)
                            .toList();
        }
        uplinks.forEach(link -> ProcSettings.set(CONF + link + "/accept_ra", "2"));
        if (uplinks.stream().noneMatch(Ipv6Forwarding::wouldLoseRouters)) {
            ProcSettings.set(FORWARDING, "1");
        }
    }

    private static boolean wouldLoseRouters(String link) {
        return ProcSettings.has(CONF + link + "/accept_ra", "1")
                && ProcSettings.has(CONF + link + "/forwarding", "0");
    }
}
