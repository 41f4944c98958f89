package weave.kernel.route;

import static weave.linux.netlink.NetlinkConstants.NETLINK_ROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_GETROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWROUTE;
import static weave.linux.route.RouteConstants.NHA_ENCAP;
import static weave.linux.route.RouteConstants.NHA_GATEWAY;
import static weave.linux.route.RouteConstants.NHA_GROUP;
import static weave.linux.route.RouteConstants.NHA_ID;
import static weave.linux.route.RouteConstants.NHA_OIF;
import static weave.linux.route.RouteConstants.RTM_GETNEXTHOP;
import static weave.linux.route.RouteConstants.RTM_GETRULE;
import static weave.linux.socket.SocketConstants.AF_INET;
import static weave.linux.socket.SocketConstants.AF_INET6;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.NetlinkSocket;
import weave.kernel.netlink.RequestWriter;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.netlink.Rtmsg;
import weave.linux.route.NexthopGrp;
import weave.linux.route.Nhmsg;

/**
 * Reads the routing tables, rules and next hop objects of the opening thread's network namespace. A
 * refusal by the kernel is a {@link LinuxException}. Threads may share it.
 */
public final class Fib implements AutoCloseable {
    private final NetlinkSocket socket;

    public Fib() {
        this(new NetlinkSocket(NETLINK_ROUTE));
    }

    /** Uses an open socket of {@code NETLINK_ROUTE}, which {@link #close} closes. */
    public Fib(NetlinkSocket socket) {
        this.socket = socket;
    }

    /** {@code AF_INET} or {@code AF_INET6}. */
    public static int family(InetAddress address) {
        return address instanceof Inet4Address ? AF_INET : AF_INET6;
    }

    /** Empty if the destination is unreachable. A blackhole or prohibit route is a refusal. */
    public Optional<FibEntry> lookUp(RouteLookup lookup) {
        try {
            return lookup.send(socket).stream()
                    .filter(response -> response.type() == RTM_NEWROUTE)
                    .map(FibEntry::of)
                    .findFirst();
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.ENETUNREACH || refused.errno() == Errno.EHOSTUNREACH) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /** The routes of all tables. It is costly on a router. */
    public Stream<FibEntry> routes(int family) {
        return dump("list routes", RTM_GETROUTE, family).map(FibEntry::of);
    }

    /** The messages of the routing rules, in order; none if the kernel has no policy routing. */
    public Stream<NetlinkMessage> rules(int family) {
        try {
            return dump("list routing rules", RTM_GETRULE, family);
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.EOPNOTSUPP || refused.errno() == Errno.EAFNOSUPPORT) {
                return Stream.empty();
            }
            throw refused;
        }
    }

    private Stream<NetlinkMessage> dump(String operation, int type, int family) {
        RequestWriter request = new RequestWriter(type, 0);
        Rtmsg.rtm_family(request.memory(), request.body(Rtmsg.SIZE), family);
        return socket.dump(operation, request).stream()
                // A kernel without the family responds with the entries of all others.
                .filter(one -> Rtmsg.rtm_family(one.memory(), one.body(Rtmsg.SIZE)) == family);
    }

    /**
     * All next hops of a route, dead ones included. With {@code nexthop_compat_mode} off, a route
     * has only the id of its next hop object, which is then read from the kernel.
     */
    public List<FibHop> nextHops(FibEntry route) {
        if (!route.multipath().isEmpty()) {
            return route.multipath();
        }
        return route.hop().link() == 0 && route.nextHopId() != 0
                ? nextHopObject(route.nextHopId(), route.family())
                : List.of(route.hop());
    }

    /** The members of a group, or the one next hop. Groups cannot be nested. */
    private List<FibHop> nextHopObject(int id, int family) {
        RequestWriter request = new RequestWriter(RTM_GETNEXTHOP, 0);
        request.body(Nhmsg.SIZE);
        String operation = "read next hop " + Integer.toUnsignedString(id);
        AttributeReader attributes =
                socket.request(operation, request.putInt(NHA_ID, id))
                        .getFirst()
                        .attributes(Nhmsg.SIZE);
        int link = 0;
        Optional<InetAddress> router = Optional.empty();
        boolean isEncapsulated = false;
        while (attributes.next()) {
            switch (attributes.type()) {
                case NHA_GROUP -> {
                    return members(attributes, family);
                }
                case NHA_OIF -> link = attributes.asInt();
                case NHA_GATEWAY -> router = Optional.of(attributes.asAddress());
                case NHA_ENCAP -> isEncapsulated = true;
                default -> {}
            }
        }
        return List.of(
                new FibHop(
                        link,
                        router.filter(one -> family(one) == family),
                        router.filter(one -> family(one) != family),
                        isEncapsulated,
                        /* isDead= */ false));
    }

    private List<FibHop> members(AttributeReader group, int family) {
        List<FibHop> hops = new ArrayList<>();
        long start = group.structure(NexthopGrp.SIZE);
        for (long i = 0; i < group.length() / NexthopGrp.SIZE; i++) {
            int id = NexthopGrp.id(group.memory(), start + i * NexthopGrp.SIZE);
            hops.addAll(nextHopObject(id, family));
        }
        return hops;
    }

    @Override
    public void close() {
        socket.close();
    }
}
