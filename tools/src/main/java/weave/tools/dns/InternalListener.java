package weave.tools.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import weave.gossip.dns.server.ClientView;
import weave.gossip.dns.server.DnsServer;
import weave.gossip.dns.server.SocketOpener;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.kernel.link.Routes;
import weave.tools.host.firewall.DnsRedirect;
import weave.tools.host.firewall.FirewallException;

/**
 * Serves DNS inside the network namespace of a container that has no route to the host. Docker's
 * resolver sends queries for the {@code --dns} address from that namespace, where they are
 * redirected to our sockets by a {@link DnsRedirect}. No packet leaves the container.
 *
 * <pre>
 *   ip route add 172.17.0.1/32 dev lo table default
 * </pre>
 *
 * The kernel consults the table {@code default} only if {@code main} has no route, so all this has
 * no effect while the container is also on a network with a gateway. The sockets use ephemeral
 * ports because the container may run a DNS server of its own on port 53.
 */
final class InternalListener implements AutoCloseable {
    private static final String LOOPBACK = "lo";
    private static final InetAddress LOCALHOST = InetAddress.ofLiteral("127.0.0.1");

    private final DnsServer.Listener sockets;
    private final int serverPort;
    private List<InetAddress> redirected = List.of();

    /**
     * Opens the sockets. They keep the namespace alive until they are closed.
     *
     * @param serverPort where containers query the server
     * @throws IOException if they cannot be bound
     */
    InternalListener(
            DnsServer server,
            int serverPort,
            Namespace namespace,
            Function<InetAddress, ClientView> views)
            throws IOException {
        SocketOpener inside =
                new SocketOpener() {
                    @Override
                    public <T> T open(Supplier<T> creation) {
                        return namespace.call(creation::get);
                    }
                };
        this.sockets = server.addListener(LOCALHOST, inside, views);
        this.serverPort = serverPort;
    }

    /** Whether Docker has brought up the loopback interface, which the sockets and routes need. */
    static boolean isReady(Namespace namespace) {
        return namespace.call(() -> {
            try (Links links = new Links()) {
                return links.byName(LOOPBACK).filter(Link::isUp).isPresent();
            }
        });
    }

    /**
     * Redirects queries for these IPv4 addresses, unless that has been done.
     *
     * @throws FirewallException if the rules cannot be written
     * @throws weave.linux.LinuxException if the kernel refuses a route
     */
    void redirect(Namespace namespace, List<InetAddress> servers) {
        if (servers.equals(redirected)) {
            return;
        }
        // The routes come first: queries then succeed before the rules have been read back.
        namespace.call(() -> {
            try (Links links = new Links();
                    Routes routes = new Routes()) {
                Link loopback = links.byName(LOOPBACK).orElseThrow();
                servers.forEach(server -> routes.addFallback(loopback, server, Integer.SIZE));
            }
            return null;
        });
        new DnsRedirect(servers, serverPort, sockets.udpAddress(), sockets.tcpAddress())
                .applyTo(namespace);
        redirected = servers;
    }

    /** Leaves routes and rules in place; the next daemon updates the ports. */
    @Override
    public void close() {
        sockets.close();
    }
}
