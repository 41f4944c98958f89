package weave.tools.host.firewall;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import weave.core.policy.AddressPrefix;
import weave.gossip.mesh.AddressText;

/** An IP version, and how iptables and nft spell what differs between the two. */
public enum IpFamily {
    IPV4("ip", "224.0.0.0/4", Integer.SIZE),
    IPV6("ip6", "ff00::/8", AddressPrefix.LENGTH_MAX);

    private final String keyword;
    private final String multicast;
    private final int bits;

    IpFamily(String keyword, String multicast, int bits) {
        this.keyword = keyword;
        this.multicast = multicast;
        this.bits = bits;
    }

    public static IpFamily of(InetAddress address) {
        return address instanceof Inet4Address ? IPV4 : IPV6;
    }

    /** nft's name of the table family and of the header. */
    String keyword() {
        return keyword;
    }

    String multicast() {
        return multicast;
    }

    /** False for IPv6 in a kernel that was built or booted without it. */
    public boolean isInKernel() {
        return this == IPV4 || Files.exists(Path.of("/proc/sys/net/ipv6"));
    }

    /** This family's programs from the same set as those for IPv4. */
    public Iptables programs(Iptables ipv4) {
        return this == IPV4 ? ipv4 : ipv4.forIpv6();
    }

    /** The networks of this family, as iptables-save prints them. */
    List<String> select(Collection<String> networks) {
        return networks.stream()
                .flatMap(text -> AddressPrefix.parse(text).stream())
                .filter(network -> network.isIpv4() == (this == IPV4))
                .map(network -> network + (network.isSingle() ? "/" + bits : ""))
                .toList();
    }

    /** An address as iptables-save prints it after {@code -s} or {@code -d}. */
    static String hostPrefix(InetAddress address) {
        return AddressText.of(address) + "/" + of(address).bits;
    }
}
