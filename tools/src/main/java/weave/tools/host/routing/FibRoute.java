package weave.tools.host.routing;

import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_DEFAULT;
import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_MAIN;
import static weave.linux.route.RouteConstants.RTPROT_KERNEL;
import static weave.linux.route.RouteConstants.RT_TABLE_LOCAL;
import static weave.linux.socket.SocketConstants.AF_INET;

import java.net.InetAddress;
import java.util.Optional;
import java.util.StringJoiner;
import weave.gossip.ipam.Cidr;
import weave.kernel.route.FibEntry;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.support.ShellWord;

/**
 * A route of any table and type.
 *
 * @param link 0 if it has several next hops
 * @param nextHopId 0 unless it refers to a next hop object
 * @param isConnected whether the kernel has added it for an address of the host
 */
record FibRoute(
        RouteType type,
        Cidr destination,
        Optional<InetAddress> gateway,
        int link,
        int nextHopId,
        int table,
        long metric,
        boolean isConnected) {
    static FibRoute of(FibEntry entry) {
        return new FibRoute(
                RouteType.of(entry.type()),
                prefix(entry.family(), entry.destination(), entry.prefixLength()),
                entry.hop().gateway(),
                entry.hop().link(),
                entry.nextHopId(),
                entry.table(),
                entry.metric(),
                entry.protocol() == RTPROT_KERNEL);
    }

    /** Java takes an IPv4-mapped prefix for IPv4. It becomes one that no container is in either. */
    static Cidr prefix(int family, InetAddress address, int length) {
        boolean isMapped = family != AF_INET && Cidr.ofOne(address).isIpv4();
        return isMapped ? Cidr.ofOne(FibEntry.anyAddress(family)) : new Cidr(address, length);
    }

    static String tableName(int table) {
        return switch (table) {
            case RT_TABLE_LOCAL -> "local";
            case RT_TABLE_MAIN -> "main";
            case RT_TABLE_DEFAULT -> "default";
            default -> Integer.toUnsignedString(table);
        };
    }

    boolean covers(InetAddress address) {
        return Cidr.ofOne(address).isWithin(destination);
    }

    boolean leadsTo(int linkIndex) {
        return type == RouteType.UNICAST && link == linkIndex;
    }

    /** Whether it leads to the link, or is for its broadcasts or an address of the host. */
    boolean isProperFor(int linkIndex) {
        return leadsTo(linkIndex)
                || (isConnected && (type == RouteType.LOCAL || link == linkIndex));
    }

    /** The arguments of {@code ip route del} that select it. */
    String text(HostSnapshot host) {
        StringJoiner words = new StringJoiner(" ");
        if (type != RouteType.UNICAST) {
            words.add(type.keyword());
        }
        words.add(destination.prefixLength() == 0 ? "default" : destination.toString());
        if (nextHopId != 0) {
            words.add("nhid " + Integer.toUnsignedString(nextHopId));
        } else if (!type.discards()) {
            gateway.ifPresent(router -> words.add("via " + Cidr.text(router)));
            host.link(link).ifPresent(device -> words.add("dev " + ShellWord.of(device.name())));
        }
        if (table != RT_TABLE_MAIN) {
            words.add("table " + tableName(table));
        }
        if (metric != 0) {
            words.add("metric " + metric);
        }
        return words.toString();
    }
}
