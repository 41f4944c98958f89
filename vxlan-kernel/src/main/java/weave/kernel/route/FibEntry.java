package weave.kernel.route;

import static weave.linux.netlink.RtnetlinkConstants.RTAX_MTU;
import static weave.linux.netlink.RtnetlinkConstants.RTA_DST;
import static weave.linux.netlink.RtnetlinkConstants.RTA_ENCAP;
import static weave.linux.netlink.RtnetlinkConstants.RTA_GATEWAY;
import static weave.linux.netlink.RtnetlinkConstants.RTA_METRICS;
import static weave.linux.netlink.RtnetlinkConstants.RTA_OIF;
import static weave.linux.netlink.RtnetlinkConstants.RTA_PREFSRC;
import static weave.linux.netlink.RtnetlinkConstants.RTA_TABLE;
import static weave.linux.netlink.RtnetlinkConstants.RTA_VIA;
import static weave.linux.netlink.RtnetlinkConstants.RTN_UNICAST;
import static weave.linux.route.RouteConstants.RTA_MULTIPATH;
import static weave.linux.route.RouteConstants.RTA_NH_ID;
import static weave.linux.route.RouteConstants.RTA_PRIORITY;
import static weave.linux.socket.SocketConstants.AF_INET;

import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.linux.netlink.Rtmsg;

/**
 * A route of any table and type, or the result of a lookup.
 *
 * @param type such as {@code RTN_UNICAST}
 * @param protocol its origin, such as {@code RTPROT_KERNEL}
 * @param source the address for packets that have none
 * @param mtu in bytes, as configured or reported by a router; 0 for the link's
 * @param nextHopId 0 unless it refers to a next hop object
 * @param hop its only next hop; without a link or gateway if it has several or none
 * @param multipath its next hops if it has several, else empty
 */
public record FibEntry(
        int family,
        int type,
        InetAddress destination,
        int prefixLength,
        int table,
        long metric,
        int protocol,
        Optional<InetAddress> source,
        int mtu,
        int nextHopId,
        FibHop hop,
        List<FibHop> multipath) {
    public static FibEntry of(NetlinkMessage message) {
        MemorySegment memory = message.memory();
        long body = message.body(Rtmsg.SIZE);
        int family = Rtmsg.rtm_family(memory, body);
        InetAddress destination = anyAddress(family);
        int table = Rtmsg.rtm_table(memory, body);
        long metric = 0;
        Optional<InetAddress> source = Optional.empty();
        int mtu = 0;
        int nextHopId = 0;
        FibHop.Builder hop = new FibHop.Builder(Rtmsg.rtm_flags(memory, body));
        List<FibHop> multipath = List.of();
        AttributeReader attributes = message.attributes(Rtmsg.SIZE);
        while (attributes.next()) {
            switch (attributes.type()) {
                case RTA_DST -> destination = attributes.asAddress();
                case RTA_TABLE -> table = attributes.asInt();
                case RTA_PRIORITY -> metric = Integer.toUnsignedLong(attributes.asInt());
                case RTA_PREFSRC -> source = Optional.of(attributes.asAddress());
                case RTA_METRICS -> mtu = mtu(attributes.nested());
                case RTA_NH_ID -> nextHopId = attributes.asInt();
                case RTA_OIF -> hop.link(attributes.asInt());
                case RTA_GATEWAY, RTA_VIA, RTA_ENCAP ->
                        hop.attribute(attributes.type(), attributes.asBytes());
                case RTA_MULTIPATH -> multipath = FibHop.ofMultipath(attributes);
                default -> {}
            }
        }
        return new FibEntry(
                family,
                Rtmsg.rtm_type(memory, body),
                destination,
                Rtmsg.rtm_dst_len(memory, body),
                table,
                metric,
                Rtmsg.rtm_protocol(memory, body),
                source,
                mtu,
                nextHopId,
                hop.build(),
                multipath);
    }

    /** The unspecified address of a family. */
    public static InetAddress anyAddress(int family) {
        return FibHop.address(new byte[family == AF_INET ? 4 : 16]);
    }

    private static int mtu(AttributeReader metrics) {
        while (metrics.next()) {
            if (metrics.type() == RTAX_MTU) {
                return metrics.asInt();
            }
        }
        return 0;
    }

    /** Whether it is unicast, and sends to a gateway of its own family or to the destination. */
    public boolean isPlainBy(FibHop next) {
        return type == RTN_UNICAST && next.via().isEmpty() && !next.isEncapsulated();
    }
}
