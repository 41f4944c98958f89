package weave.tools.dns;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.gossip.dns.server.DnsServer;
import weave.gossip.dns.server.DnsServer.Listener;
import weave.gossip.dns.server.UpstreamServers;
import weave.gossip.mesh.Cancellable;
import weave.linux.LinuxException;
import weave.tools.host.monitor.HostState;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Keeps a listener on each of the {@link ListenAddresses} as they come and go, which leaves the
 * port of all other addresses to other resolvers. An address that is in use is retried.
 * Thread-safe.
 */
final class BridgeListeners implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.dns");

    private final DnsServer server;
    private final int port;
    private final Supplier<List<InetAddress>> wanted;
    private final Task task =
            new Task("dns listeners", this::run)
                    .backoff(Duration.ofSeconds(1), Duration.ofSeconds(10))
                    .failsWith("cannot update the DNS listeners");

    // Guarded by this.
    private final Map<InetAddress, Listener> listeners = new HashMap<>();
    private Cancellable subscription = () -> {};
    private boolean isClosed;

    private volatile Runnable changed = () -> {};
    private volatile List<InetAddress> served = List.of();
    private volatile Map<InetAddress, String> failures = Map.of();

    BridgeListeners(DnsServer server, int port, Supplier<List<InetAddress>> wanted) {
        this.server = server;
        this.port = port;
        this.wanted = wanted;
    }

    /**
     * @param inherited a predecessor's descriptors, in pairs of TCP and UDP
     */
    synchronized void begin(Scheduler scheduler, HostState host, List<Integer> inherited)
            throws IOException {
        for (int i = 0; i + 1 < inherited.size(); i += 2) {
            Listener adopted =
                    server.adoptListener(
                            new DnsServer.Sockets(inherited.get(i), inherited.get(i + 1)));
            listeners.put(adopted.tcpAddress().getAddress(), adopted);
        }
        subscription = host.onChange(task::trigger);
        scheduler.add(task);
        refresh();
    }

    /** Catches up with the host now, for a caller who is about to give out an address. Blocks. */
    void refresh() {
        try {
            if (update()) {
                return;
            }
        } catch (LinuxException _) {
            // The task reports it.
        }
        task.triggerAfter(Duration.ofSeconds(1));
    }

    private void run() {
        if (!update()) {
            task.failIf(trouble());
            task.retryLater();
        }
    }

    /** Returns whether every address has its listener. */
    private synchronized boolean update() {
        if (isClosed) {
            return true;
        }
        List<InetAddress> addresses = wanted.get();
        for (InetAddress address : List.copyOf(listeners.keySet())) {
            if (!addresses.contains(address)) {
                listeners.remove(address).close();
                LOG.log(Level.INFO, "No longer listening for DNS at " + text(address));
            }
        }
        Map<InetAddress, String> failed = new LinkedHashMap<>();
        for (InetAddress address : addresses) {
            if (!listeners.containsKey(address)) {
                open(address).ifPresent(reason -> failed.put(address, reason));
            }
        }
        List<InetAddress> before = served;
        served = addresses.stream().filter(listeners::containsKey).toList();
        if (!served.equals(before)) {
            changed.run();
        }
        failures = failed;
        return failed.isEmpty();
    }

    /** Returns the reason if it fails. */
    private Optional<String> open(InetAddress address) {
        try {
            listeners.put(address, server.addListener(new InetSocketAddress(address, port)));
            LOG.log(Level.INFO, "Listening for DNS at " + text(address));
            return Optional.empty();
        } catch (IOException refused) {
            String reason =
                    refused.getMessage()
                            + (ServerOpener.isInUse(refused)
                                    ? "; restrict the program that has the port (ss -lntup 'sport ="
                                            + " "
                                            + port
                                            + "') to other addresses"
                                    : "")
                            + "; weaved retries";
            if (!failures.containsKey(address)) {
                LOG.log(Level.WARNING, reason);
            }
            return Optional.of(reason);
        }
    }

    private String text(InetAddress address) {
        return UpstreamServers.text(new InetSocketAddress(address, port));
    }

    /** The addresses that have a listener, the preferred one first. Does not block. */
    List<InetAddress> served() {
        return served;
    }

    /** Sets the one listener for changes of {@link #served}. It must not block. */
    void onChange(Runnable listener) {
        changed = listener;
    }

    /** Why an address has no listener; empty if it has one, or should have none. */
    Optional<String> failure(InetAddress address) {
        return Optional.ofNullable(failures.get(address));
    }

    /** The first failure. Does not block. */
    Optional<String> trouble() {
        return failures.values().stream().findFirst();
    }

    /** Passes the server's descriptors, then the listeners', which stay open during the call. */
    synchronized void lendSockets(Consumer<List<Integer>> borrower) {
        List<DnsServer.Sockets> all = new ArrayList<>(List.of(server.sockets()));
        listeners.values().forEach(listener -> all.add(listener.sockets()));
        borrower.accept(all.stream().flatMap(one -> Stream.of(one.tcp(), one.udp())).toList());
    }

    /** The server closes the sockets. */
    @Override
    public synchronized void close() {
        isClosed = true;
        subscription.cancel();
        task.cancel();
    }
}
