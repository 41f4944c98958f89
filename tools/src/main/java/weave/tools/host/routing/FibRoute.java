package weave.tools.host.routing;

import static weave.linux.netlink.RtnetlinkConstants.RTA_DST;
import static weave.linux.netlink.RtnetlinkConstants.RTA_GATEWAY;
import static weave.linux.netlink.RtnetlinkConstants.RTA_OIF;
import static weave.linux.netlink.RtnetlinkConstants.RTA_TABLE;
import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_DEFAULT;
import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_MAIN;
import static weave.linux.socket.SocketConstants.AF_INET;

import java.net.InetAddress;
import java.util.Optional;
import java.util.StringJoiner;
import weave.gossip.ipam.Cidr;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.linux.netlink.Rtmsg;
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
    static final int TABLE_LOCAL = 255;

    private static final int RTA_PRIORITY = 6;
    private static final int RTA_NH_ID = 30;
    private static final int RTPROT_KERNEL = 2;

    static FibRoute of(NetlinkMessage message) {
        long body = message.body(Rtmsg.SIZE);
        int family = Rtmsg.rtm_family(message.memory(), body);
        InetAddress destination = anyAddress(family);
        Optional<InetAddress> gateway = Optional.empty();
        int link = 0;
        int nextHopId = 0;
        int table = Rtmsg.rtm_table(message.memory(), body);
        long metric = 0;
        AttributeReader attributes = message.attributes(Rtmsg.SIZE);
        while (attributes.next()) {
            switch (attributes.type()) {
                case RTA_DST -> destination = attributes.asAddress();
                case RTA_GATEWAY -> gateway = Optional.of(attributes.asAddress());
                case RTA_OIF -> link = attributes.asInt();
                case RTA_NH_ID -> nextHopId = attributes.asInt();
                case RTA_TABLE -> table = attributes.asInt();
                case RTA_PRIORITY -> metric = Integer.toUnsignedLong(attributes.asInt());
                default -> {}
            }
        }
        return new FibRoute(
                RouteType.of(Rtmsg.rtm_type(message.memory(), body)),
                prefix(family, destination, Rtmsg.rtm_dst_len(message.memory(), body)),
                gateway,
                link,
                nextHopId,
                table,
                metric,
                Rtmsg.rtm_protocol(message.memory(), body) == RTPROT_KERNEL);
    }

    static InetAddress anyAddress(int family) {
        return InetAddress.ofLiteral(family == AF_INET ? "0.0.0.0" : "::");
    }

    /** Java takes an IPv4-mapped prefix for IPv4. It becomes one that no container is in either. */
    static Cidr prefix(int family, InetAddress address, int length) {
        boolean isMapped = family != AF_INET && Cidr.ofOne(address).isIpv4();
        return isMapped ? Cidr.ofOne(anyAddress(family)) : new Cidr(address, length);
    }

    static String tableName(int table) {
        return switch (table) {
            case TABLE_LOCAL -> "local";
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
