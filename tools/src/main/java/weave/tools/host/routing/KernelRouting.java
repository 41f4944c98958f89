package weave.tools.host.routing;

import static weave.linux.netlink.NetlinkConstants.NETLINK_ROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTA_DST;
import static weave.linux.netlink.RtnetlinkConstants.RTA_SRC;
import static weave.linux.netlink.RtnetlinkConstants.RTM_GETROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWROUTE;
import static weave.linux.socket.SocketConstants.AF_INET;
import static weave.linux.socket.SocketConstants.AF_INET6;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.NetlinkSocket;
import weave.kernel.netlink.RequestWriter;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.netlink.Rtmsg;

/**
 * Queries one family's routing in the opening thread's network namespace. The rules and the routes
 * are each read once, when they are first needed. A refusal is a {@link LinuxException}.
 */
final class KernelRouting implements AutoCloseable {
    private static final int RTM_GETRULE = 34;
    private static final int RTM_F_LOOKUP_TABLE = 0x1000;
    private static final int RTM_F_FIB_MATCH = 0x2000;
    private static final int RTA_IIF = 3;
    private static final int RTA_MARK = 16;
    private static final int RTA_UID = 25;
    private static final int RTA_IP_PROTO = 27;
    private static final int RTA_SPORT = 28;
    private static final int RTA_DPORT = 29;
    private static final int EXDEV = 18;

    /** No route or unreachable, blackhole, prohibit, and the reverse path filter. */
    private static final Set<Integer> DISCARDED =
            Set.of(Errno.ENETUNREACH, Errno.EHOSTUNREACH, Errno.EINVAL, Errno.EACCES, EXDEV);

    private final NetlinkSocket socket = new NetlinkSocket(NETLINK_ROUTE);
    private final Cidr network;
    private final int family;
    private List<RoutingRule> rules;
    private List<FibRoute> routes;

    /**
     * @param network of the destinations that {@link #routes} is needed for
     */
    KernelRouting(Cidr network) {
        this.network = network;
        family = network.isIpv4() ? AF_INET : AF_INET6;
    }

    /** In the kernel's order; empty if it has no policy routing. */
    List<RoutingRule> rules() {
        if (rules == null) {
            try {
                rules = dump("list routing rules", RTM_GETRULE).map(RoutingRule::new).toList();
            } catch (LinuxException refused) {
                if (refused.errno() != Errno.EOPNOTSUPP && refused.errno() != Errno.EAFNOSUPPORT) {
                    throw refused;
                }
                rules = List.of();
            }
        }
        return rules;
    }

    /** Those of all tables that overlap the network. It is costly on a router. */
    List<FibRoute> routes() {
        if (routes == null) {
            routes =
                    dump("list routes", RTM_GETROUTE)
                            .map(FibRoute::of)
                            .filter(route ->
                                    route.destination().isWithin(network)
                                            || network.isWithin(route.destination()))
                            .toList();
        }
        return routes;
    }

    private Stream<NetlinkMessage> dump(String operation, int type) {
        RequestWriter request = new RequestWriter(type, 0);
        Rtmsg.rtm_family(request.memory(), request.body(Rtmsg.SIZE), family);
        return socket.dump(operation, request).stream()
                .filter(one -> Rtmsg.rtm_family(one.memory(), one.body(Rtmsg.SIZE)) == family);
    }

    /** The packet's next hop; empty if the kernel would discard it. */
    Optional<FibRoute> nextHop(RouteQuery query) {
        return lookUp(query, 0);
    }

    /** The table's entry from which {@link #nextHop} results. */
    Optional<FibRoute> entry(RouteQuery query) {
        return lookUp(query, RTM_F_FIB_MATCH);
    }

    private Optional<FibRoute> lookUp(RouteQuery query, int flags) {
        RequestWriter request = new RequestWriter(RTM_GETROUTE, 0);
        long body = request.body(Rtmsg.SIZE);
        int bits = Cidr.ofOne(query.destination()).prefixLength();
        Rtmsg.rtm_family(request.memory(), body, family);
        Rtmsg.rtm_dst_len(request.memory(), body, bits);
        Rtmsg.rtm_flags(
                request.memory(), body, flags | (family == AF_INET ? RTM_F_LOOKUP_TABLE : 0));
        request.putBytes(RTA_DST, query.destination().getAddress());
        query.source()
                .ifPresent(address -> {
                    Rtmsg.rtm_src_len(request.memory(), body, bits);
                    request.putBytes(RTA_SRC, address.getAddress());
                });
        query.input().ifPresent(link -> request.putInt(RTA_IIF, link.index()));
        request.putInt(RTA_MARK, query.mark())
                .putInt(RTA_UID, 0)
                .putByte(RTA_IP_PROTO, query.protocol())
                .putNetworkShort(RTA_SPORT, query.sourcePort())
                .putNetworkShort(RTA_DPORT, query.destinationPort());
        try {
            return socket
                    .request("look up the route to " + Cidr.text(query.destination()), request)
                    .stream()
                    .filter(response -> response.type() == RTM_NEWROUTE)
                    .map(FibRoute::of)
                    .findFirst();
        } catch (LinuxException refused) {
            if (DISCARDED.contains(refused.errno())) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
