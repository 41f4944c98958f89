package weave.kernel.route;

import static weave.linux.netlink.RtnetlinkConstants.RTA_DST;
import static weave.linux.netlink.RtnetlinkConstants.RTA_OIF;
import static weave.linux.netlink.RtnetlinkConstants.RTA_SRC;
import static weave.linux.netlink.RtnetlinkConstants.RTM_GETROUTE;
import static weave.linux.route.RouteConstants.RTA_DPORT;
import static weave.linux.route.RouteConstants.RTA_IIF;
import static weave.linux.route.RouteConstants.RTA_IP_PROTO;
import static weave.linux.route.RouteConstants.RTA_MARK;
import static weave.linux.route.RouteConstants.RTA_SPORT;
import static weave.linux.route.RouteConstants.RTA_UID;
import static weave.linux.route.RouteConstants.RTM_F_FIB_MATCH;
import static weave.linux.route.RouteConstants.RTM_F_LOOKUP_TABLE;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import weave.core.frame.TrafficClass;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.NetlinkSocket;
import weave.kernel.netlink.RequestWriter;
import weave.linux.netlink.Rtmsg;

/** A request for the route of one packet, as by {@code ip route get}. It is sent once. */
public final class RouteLookup {
    private final InetAddress destination;
    private final RequestWriter request = new RequestWriter(RTM_GETROUTE, 0);
    private final long body = request.body(Rtmsg.SIZE);

    /**
     * @param source of the destination's family; empty if the kernel may choose it
     */
    public RouteLookup(InetAddress destination, Optional<? extends InetAddress> source) {
        this.destination = destination;
        int bits = destination.getAddress().length * Byte.SIZE;
        Rtmsg.rtm_family(request.memory(), body, Fib.family(destination));
        Rtmsg.rtm_dst_len(request.memory(), body, bits);
        request.putBytes(RTA_DST, destination.getAddress());
        source.ifPresent(address -> {
            Rtmsg.rtm_src_len(request.memory(), body, bits);
            request.putBytes(RTA_SRC, address.getAddress());
        });
    }

    /** For a packet that the host forwards. */
    public RouteLookup arrivingOn(int linkIndex) {
        request.putInt(RTA_IIF, linkIndex);
        return this;
    }

    /** Considers only the next hops on this link. */
    public RouteLookup leavingBy(int linkIndex) {
        request.putInt(RTA_OIF, linkIndex);
        return this;
    }

    /** Sets the fields that rules select by. The packet is root's. */
    public RouteLookup withFlow(int mark, int protocol, int sourcePort, int destinationPort) {
        request.putInt(RTA_MARK, mark)
                .putInt(RTA_UID, 0)
                .putByte(RTA_IP_PROTO, protocol)
                .putNetworkShort(RTA_SPORT, sourcePort)
                .putNetworkShort(RTA_DPORT, destinationPort);
        return this;
    }

    /** For a packet with this DSCP. */
    public RouteLookup withDscp(int dscp) {
        Rtmsg.rtm_tos(request.memory(), body, dscp << TrafficClass.DSCP_SHIFT);
        return this;
    }

    /** Requests the table that had the route. IPv4 otherwise always reports the main table. */
    public RouteLookup withTable() {
        return destination instanceof Inet4Address ? withFlag(RTM_F_LOOKUP_TABLE) : this;
    }

    /** Requests the table's matching entry instead of the next hop that the kernel selects. */
    public RouteLookup forEntry() {
        return withFlag(RTM_F_FIB_MATCH);
    }

    private RouteLookup withFlag(int flag) {
        Rtmsg.rtm_flags(request.memory(), body, Rtmsg.rtm_flags(request.memory(), body) | flag);
        return this;
    }

    List<NetlinkMessage> send(NetlinkSocket socket) {
        return socket.request("look up the route to " + destination.getHostAddress(), request);
    }
}
