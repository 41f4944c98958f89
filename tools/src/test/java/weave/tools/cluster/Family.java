package weave.tools.cluster;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** An address family, and the cluster's addresses in it. */
enum Family {
    IPV4,
    IPV6;

    /** The cluster's families, the primary one first, as {@code tools/cluster} chooses them. */
    static List<Family> ofCluster() {
        String names = System.getenv().getOrDefault("WEAVED_FAMILIES", "ipv4,ipv6");
        return Stream.of(names.toUpperCase(Locale.ROOT).split(",")).map(Family::valueOf).toList();
    }

    static Family primary() {
        return ofCluster().getFirst();
    }

    static Family of(String address) {
        return address.contains(":") ? IPV6 : IPV4;
    }

    <T> T choose(T ipv4, T ipv6) {
        return this == IPV4 ? ipv4 : ipv6;
    }

    /** The first address of this family; empty if there is none. */
    String among(List<String> addresses) {
        return addresses.stream().filter(one -> of(one) == this).findFirst().orElse("");
    }

    /** The API server's address, outside the nodes. */
    String outside() {
        return choose("192.0.2.1", "2001:db8::1");
    }

    String node(int number) {
        return outside() + number;
    }

    String everything() {
        return choose("0.0.0.0/0", "::/0");
    }

    String podRange() {
        return choose("10.32.0.0/12", "fd00:10::/56");
    }

    String serviceRange() {
        return choose("10.96.0.0/16", "fd00:96::/112");
    }

    String externalRange() {
        return choose("198.51.100.0/24", "2001:db8:100::/112");
    }

    String external(int number) {
        return choose("198.51.100.", "2001:db8:100::") + number;
    }
}
