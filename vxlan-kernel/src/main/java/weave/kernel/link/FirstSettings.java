package weave.kernel.link;

import static weave.linux.netlink.IfLinkConstants.IFF_UP;
import static weave.linux.netlink.NetlinkConstants.NETLINK_ROUTE;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import weave.kernel.netlink.NetlinkSocket;
import weave.kernel.netlink.NetlinkSocket.Refusal;
import weave.kernel.netlink.RequestWriter;
import weave.linux.Errno;
import weave.linux.LinuxException;

/**
 * All that an interface is to have which has just been made. The kernel is told at once, where
 * {@link Addresses}, {@link Links} and {@link Routes} would ask it one by one. It does things in
 * the order in which they are noted here.
 */
public final class FirstSettings {
    private final Link link;
    private final List<String> operations = new ArrayList<>();
    private final List<RequestWriter> requests = new ArrayList<>();
    private final BitSet routes = new BitSet();

    /**
     * @param link a link of the network namespace in which {@link #apply} will be called
     */
    public FirstSettings(Link link) {
        this.link = link;
    }

    /** It is to have an address, without duplicate address detection. */
    public void address(InetAddress address, int prefixLength) {
        note(
                Addresses.operation("add", address, prefixLength, "to", link),
                Addresses.addition(link, address, prefixLength));
    }

    /** It is to be switched on. */
    public void up() {
        note("set " + link.name() + " up", Links.flag(link.index(), IFF_UP));
    }

    /**
     * There is to be a route, if there is none to the same destination.
     *
     * @param gateway {@code null} if the destination is on the link
     * @return the number by which {@link #apply} names it
     */
    public int route(InetAddress destination, int prefixLength, InetAddress gateway) {
        routes.set(requests.size());
        note(
                "add " + Routes.name(link, destination, prefixLength, gateway),
                Routes.addition(link, destination, prefixLength, gateway));
        return requests.size() - 1;
    }

    private void note(String operation, RequestWriter request) {
        operations.add(operation);
        requests.add(request);
    }

    /**
     * Tells the kernel.
     *
     * @return the numbers of those routes whose destinations had one
     * @throws LinuxException if it refuses something; it may have done the rest
     */
    public BitSet apply() {
        BitSet present = new BitSet();
        try (NetlinkSocket socket = new NetlinkSocket(NETLINK_ROUTE)) {
            for (Refusal refusal : socket.requestAll(operations::get, requests)) {
                boolean isPresent = refusal.reason().errno() == Errno.EEXIST;
                if (!isPresent || !routes.get(refusal.index())) {
                    throw refusal.reason();
                }
                present.set(refusal.index());
            }
        }
        return present;
    }
}
