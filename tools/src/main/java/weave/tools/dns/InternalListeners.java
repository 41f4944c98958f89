package weave.tools.dns;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import weave.gossip.dns.server.ClientView;
import weave.gossip.dns.server.DnsServer;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Keeps an {@link InternalListener} in every network namespace that has an endpoint on an internal
 * Docker network. Thread-safe; each endpoint has a task.
 */
final class InternalListeners implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.dns");

    /**
     * Docker before 28 creates the namespace after the driver's Join, some tens of milliseconds
     * before the container's program starts.
     */
    private static final Duration POLL = Duration.ofMillis(4);

    private static final Duration POLLING_MAX = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(2);

    /** How often the server's addresses are read again. */
    private static final Duration REFRESH = Duration.ofSeconds(30);

    private final Scheduler scheduler;
    private final DnsServer server;
    private final int port;
    private final Function<InetAddress, ClientView> views;
    private final Supplier<List<InetAddress>> addresses;
    private final Map<String, Endpoint> endpoints = new ConcurrentHashMap<>();

    /** By the namespace's inode. */
    private final Map<Long, SharedListener> listeners = new ConcurrentHashMap<>();

    private volatile boolean isClosed;

    /**
     * @param port of those addresses; a server on the bridges has another on loopback
     * @param addresses the IPv4 addresses that containers are given for the server
     */
    InternalListeners(
            Scheduler scheduler,
            DnsServer server,
            int port,
            Function<InetAddress, ClientView> views,
            Supplier<List<InetAddress>> addresses) {
        this.scheduler = scheduler;
        this.server = server;
        this.port = port;
        this.views = views;
        this.addresses = addresses;
    }

    /**
     * Serves the namespace of an endpoint; before returning, if it exists already.
     *
     * @param container its name for findings; empty while Docker is still starting it
     */
    void add(String endpointId, Path namespace, String container) {
        Endpoint created = new Endpoint(namespace, container);
        Endpoint known = endpoints.putIfAbsent(endpointId, created);
        if (known == null) {
            Duration pause = created.update();
            scheduler.add(created.task);
            created.task.triggerAfter(pause);
        } else if (!container.isEmpty()) {
            known.namespace = namespace;
            known.container = container;
        }
    }

    void remove(String endpointId) {
        Endpoint removed = endpoints.remove(endpointId);
        if (removed != null) {
            removed.isRemoved = true;
            removed.task.trigger();
        }
    }

    List<Finding> findings() {
        return endpoints.values().stream()
                .map(endpoint -> endpoint.failure)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    @Override
    public void close() {
        isClosed = true;
        endpoints.keySet().forEach(this::remove);
    }

    /** The listener of one namespace, for all of its endpoints. */
    private final class SharedListener {
        /** Changed only within {@code listeners.compute}. */
        private int users;

        private InternalListener listener;

        synchronized void update(Namespace namespace) throws IOException {
            if (listener == null) {
                listener = new InternalListener(server, port, namespace, views);
            }
            listener.redirect(namespace, addresses.get());
        }

        synchronized void close() {
            if (listener != null) {
                listener.close();
            }
        }
    }

    private final class Endpoint {
        private final long addedNanos = System.nanoTime();
        private final Task task = new Task("dns in a container", this::maintain);
        private volatile boolean isRemoved;
        private volatile Path namespace;
        private volatile String container;
        private volatile Finding failure;
        private SharedListener shared;
        private long inode;

        Endpoint(Path namespace, String container) {
            this.namespace = namespace;
            this.container = container;
        }

        private void maintain() {
            if (isClosed || isRemoved) {
                task.cancel();
                release();
            } else {
                task.triggerAfter(update());
            }
        }

        /** Returns when to call again. */
        Duration update() {
            Namespace opened;
            try {
                opened = Namespace.ofPath(namespace);
            } catch (LinuxException absent) {
                return shared != null ? REFRESH : await(absent.getMessage());
            }
            try (opened) {
                if (opened.isOwn() || shared != null && opened.inode() != inode) {
                    // The container has ended, and another process has its pid.
                    return REFRESH;
                }
                if (shared == null && !InternalListener.isReady(opened)) {
                    return await("its loopback interface is down");
                }
                acquire(opened.inode()).update(opened);
                failure = null;
                return REFRESH;
            } catch (IOException | RuntimeException e) {
                return fail(e.getMessage());
            }
        }

        private Duration await(String reason) {
            return System.nanoTime() - addedNanos < POLLING_MAX.toNanos() ? POLL : fail(reason);
        }

        private Duration fail(String reason) {
            String subject = container.isEmpty() ? namespace.toString() : container;
            String message =
                    "cannot serve DNS to " + subject + " on an internal network: " + reason;
            if (failure == null && !isClosed) {
                LOG.log(Level.WARNING, message);
            }
            failure =
                    Finding.warn(
                            Reasons.INTERNAL_DNS_UNAVAILABLE,
                            subject,
                            message,
                            "check that nsenter, and iptables or nft, are installed; weaved"
                                    + " retries");
            return RETRY;
        }

        private SharedListener acquire(long namespaceInode) {
            if (shared == null) {
                inode = namespaceInode;
                shared =
                        listeners.compute(
                                inode,
                                (_, known) -> {
                                    SharedListener one =
                                            known == null ? new SharedListener() : known;
                                    one.users++;
                                    return one;
                                });
            }
            return shared;
        }

        private void release() {
            // At shutdown the server closes the sockets.
            if (shared != null
                    && !isClosed
                    && listeners.compute(inode, (_, one) -> --one.users == 0 ? null : one)
                            == null) {
                shared.close();
            }
        }
    }
}
