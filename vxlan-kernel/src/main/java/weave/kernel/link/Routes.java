package weave.kernel.link;

import static weave.linux.netlink.NetlinkConstants.NETLINK_ROUTE;
import static weave.linux.netlink.NetlinkConstants.NLM_F_CREATE;
import static weave.linux.netlink.NetlinkConstants.NLM_F_EXCL;
import static weave.linux.netlink.RtnetlinkConstants.RTA_DST;
import static weave.linux.netlink.RtnetlinkConstants.RTA_GATEWAY;
import static weave.linux.netlink.RtnetlinkConstants.RTA_OIF;
import static weave.linux.netlink.RtnetlinkConstants.RTA_TABLE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_DELROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTN_UNICAST;
import static weave.linux.netlink.RtnetlinkConstants.RTPROT_BOOT;
import static weave.linux.netlink.RtnetlinkConstants.RT_SCOPE_LINK;
import static weave.linux.netlink.RtnetlinkConstants.RT_SCOPE_UNIVERSE;
import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_DEFAULT;
import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_MAIN;
import static weave.linux.socket.SocketConstants.AF_INET;
import static weave.linux.socket.SocketConstants.AF_INET6;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import weave.kernel.netlink.NetlinkSocket;
import weave.kernel.netlink.RequestWriter;
import weave.kernel.route.Fib;
import weave.kernel.route.RouteLookup;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.netlink.Rtmsg;

/**
 * The routes of the network namespace that the opening thread is in. A refusal by the kernel is a
 * {@link LinuxException}. Threads may share it.
 */
public final class Routes implements AutoCloseable {
    private final NetlinkSocket socket = new NetlinkSocket(NETLINK_ROUTE);
    private final Fib fib = new Fib(socket);

    /** The IPv4 routes of the main table. */
    public List<Route> all() {
        return all(AF_INET);
    }

    /** The same of IPv6. */
    public List<Route> allOfIpv6() {
        return all(AF_INET6);
    }

    private List<Route> all(int family) {
        return fib.routes(family)
                .filter(route -> route.table() == RT_TABLE_MAIN)
                .map(Route::of)
                .toList();
    }

    /** The same as {@link #to(InetAddress)}, kept for binary compatibility. */
    public Optional<Route> to(Inet4Address destination) {
        return to((InetAddress) destination);
    }

    /** The same as {@link #to(InetAddress, Optional)}, kept for binary compatibility. */
    public Optional<Route> to(Inet4Address destination, Optional<Inet4Address> source) {
        return to((InetAddress) destination, source);
    }

    /** The route that a packet to an address takes; empty if there is none. */
    public Optional<Route> to(InetAddress destination) {
        return to(destination, Optional.empty());
    }

    /**
     * The route that a packet from one address to another takes; empty if there is none.
     *
     * @param source of the destination's family; empty if the kernel may choose it
     */
    public Optional<Route> to(InetAddress destination, Optional<? extends InetAddress> source) {
        return fib.lookUp(new RouteLookup(destination, source)).map(Route::of);
    }

    /**
     * Adds a route that says that a network is on a link, with no router between. Nothing happens
     * if it is there.
     *
     * @return whether it was not
     */
    public boolean addOnLink(Link link, InetAddress destination, int prefixLength) {
        return add(
                name(link, destination, prefixLength, null),
                addition(link, destination, prefixLength, null));
    }

    /** Deletes a route that {@link #addOnLink} has added. */
    public void deleteOnLink(Link link, InetAddress destination, int prefixLength) {
        RequestWriter request = new RequestWriter(RTM_DELROUTE, 0);
        socket.request(
                "delete " + name(link, destination, prefixLength, null),
                about(request, link, destination, prefixLength, RT_SCOPE_LINK));
    }

    /**
     * Adds an on-link IPv4 route to the table {@code default}, which the kernel consults only if
     * the main table has no matching route. Nothing happens if it is there.
     *
     * @return whether it was not
     */
    public boolean addFallback(Link link, InetAddress destination, int prefixLength) {
        return add(
                name(link, destination, prefixLength, null) + " table default",
                addition(link, destination, prefixLength, null)
                        .putInt(RTA_TABLE, RT_TABLE_DEFAULT));
    }

    /**
     * Adds a route by a router. Nothing happens if there is one to the same destination.
     *
     * @param prefixLength 0 for the default route
     * @param gateway an address that is on the link; of the destination's family
     * @return whether there was none
     */
    public boolean addVia(
            Link link, InetAddress destination, int prefixLength, InetAddress gateway) {
        return add(
                name(link, destination, prefixLength, gateway),
                addition(link, destination, prefixLength, gateway));
    }

    /** What a route is called in words. */
    static String name(Link link, InetAddress destination, int prefixLength, InetAddress gateway) {
        String via = gateway == null ? "" : " via " + gateway.getHostAddress();
        return "route "
                + destination.getHostAddress()
                + "/"
                + prefixLength
                + via
                + " dev "
                + link.name();
    }

    /**
     * A request that adds a route.
     *
     * @param gateway {@code null} if the destination is on the link
     */
    static RequestWriter addition(
            Link link, InetAddress destination, int prefixLength, InetAddress gateway) {
        RequestWriter request = new RequestWriter(RTM_NEWROUTE, NLM_F_CREATE | NLM_F_EXCL);
        return gateway == null
                ? about(request, link, destination, prefixLength, RT_SCOPE_LINK)
                : about(request, link, destination, prefixLength, RT_SCOPE_UNIVERSE)
                        .putBytes(RTA_GATEWAY, gateway.getAddress());
    }

    private static RequestWriter about(
            RequestWriter request,
            Link link,
            InetAddress destination,
            int prefixLength,
            int scope) {
        long body = request.body(Rtmsg.SIZE);
        Rtmsg.rtm_family(request.memory(), body, Fib.family(destination));
        Rtmsg.rtm_dst_len(request.memory(), body, prefixLength);
        Rtmsg.rtm_table(request.memory(), body, RT_TABLE_MAIN);
        Rtmsg.rtm_protocol(request.memory(), body, RTPROT_BOOT);
        Rtmsg.rtm_scope(request.memory(), body, scope);
        Rtmsg.rtm_type(request.memory(), body, RTN_UNICAST);
        return request.putBytes(RTA_DST, destination.getAddress()).putInt(RTA_OIF, link.index());
    }

    private boolean add(String route, RequestWriter request) {
        try {
            socket.request("add " + route, request);
            return true;
        } catch (LinuxException refused) {
            if (refused.errno() != Errno.EEXIST) {
                throw refused;
            }
            return false;
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
