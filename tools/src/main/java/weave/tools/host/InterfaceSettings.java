package weave.tools.host;

import java.util.Map;

/** Kernel settings of single interfaces, in the namespace that the calling thread is in. */
public final class InterfaceSettings {
    /** Short, so that an address that moves to another container is found there at once. */
    private static final Map<String, String> NEIGHBOURS =
            Map.of("base_reachable_time", "5", "delay_first_probe_time", "2", "ucast_solicit", "1");

    private InterfaceSettings() {}

    /** Of one that has addresses on the switch. */
    public static void ofMember(String link) {
        // Routers on the overlay must not configure hosts (CVE-2020-11091).
        withoutRouters(link);
        NEIGHBOURS.forEach(
                (name, value) -> ProcSettings.set("net/ipv4/neigh/" + link + "/" + name, value));
    }

    /** Addresses of IPv6 can be used at once: who hands them out knows that nobody has them. */
    public static void withoutDuplicateDetection(String link) {
        ProcSettings.set("net/ipv6/conf/" + link + "/accept_dad", "0");
    }

    /** Addresses of IPv6 can be had, though the rest of the namespace may do without. */
    public static void withIpv6(String link) {
        ProcSettings.set("net/ipv6/conf/" + link + "/disable_ipv6", "0");
        NEIGHBOURS.forEach(
                (name, value) -> ProcSettings.set("net/ipv6/neigh/" + link + "/" + name, value));
    }

    /** An address that is taken away does not take those with it that came later. */
    public static void keepingLaterAddresses(String link) {
        ProcSettings.set("net/ipv4/conf/" + link + "/promote_secondaries", "1");
    }

    /** Whether packets with addresses in 127.0.0.0/8 may be routed over the link. */
    public static void setRouteLocalnet(String link, boolean isOn) {
        ProcSettings.set("net/ipv4/conf/" + link + "/route_localnet", isOn ? "1" : "0");
    }

    /** The host passes packets of IPv4 on between its interfaces, all of them. */
    public static void withForwarding() {
        ProcSettings.set("net/ipv4/ip_forward", "1");
    }

    /** Whoever is at the other end cannot configure this host. */
    public static void withoutRouters(String link) {
        ProcSettings.set("net/ipv6/conf/" + link + "/accept_ra", "0");
    }

    /** Whether {@link #ofPort} has yet to be applied, or was undone. */
    public static boolean hasIpv6(String link) {
        return ProcSettings.has("net/ipv6/conf/" + link + "/disable_ipv6", "0");
    }

    /** Of a port of the bridge: it is a plug, not a host, the kernel has nothing to say on it. */
    public static void ofPort(String link) {
        withoutRouters(link);
        ProcSettings.set("net/ipv6/conf/" + link + "/disable_ipv6", "1");
    }
}
