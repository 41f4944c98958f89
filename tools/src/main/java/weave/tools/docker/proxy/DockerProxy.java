package weave.tools.docker.proxy;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import weave.tools.support.http.HttpAddress;

/**
 * Stands in front of Docker: who asks here is answered as Docker would, byte by byte, but for the
 * calls that {@link Changes} is about.
 */
public final class DockerProxy implements AutoCloseable {
    /** Each has a connection to Docker, too: a container that is watched takes one or two. */
    static final int CLIENTS_MAX = 1_000;

    private static final Logger LOG = System.getLogger("weaved");
    private static final int SERVICE_UNAVAILABLE = 503;
    private static final long PAUSE_MILLIS = 100;
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(5);
    private static final Duration UNSETTLED_INTERVAL = Duration.ofSeconds(1);
    private static final int DRAIN_MILLIS = 1_000;

    private final HttpAddress docker;
    private final Admission.Source tcp;
    private final Changes changes;
    private final List<Door> doors = new ArrayList<>();
    private final Set<Conversation> open = ConcurrentHashMap.newKeySet();
    private final Semaphore places = new Semaphore(CLIENTS_MAX);
    private final AtomicBoolean isFull = new AtomicBoolean();
    private final Thread watch =
            Thread.ofVirtual().name("weave-proxy-watch").unstarted(this::watch);

    private DockerProxy(HttpAddress docker, Admission.Source tcp, Changes changes) {
        this.docker = docker;
        this.tcp = tcp;
        this.changes = changes;
    }

    /**
     * Listens at all addresses, until closed.
     *
     * @param docker where Docker listens; it need not be there
     * @param tls how clients that come over TCP are encrypted; empty if they are not
     * @throws IOException if an address cannot be had; the message is one line that names it
     */
    public static DockerProxy listen(
            List<HttpAddress> addresses,
            HttpAddress docker,
            Optional<ClientTls> tls,
            Changes changes)
            throws IOException {
        return listen(addresses, docker, () -> Admission.fixed(tls), changes);
    }

    /** The same, with terms that are decided for each TCP client. */
    public static DockerProxy listen(
            List<HttpAddress> addresses, HttpAddress docker, Admission.Source tcp, Changes changes)
            throws IOException {
        DockerProxy proxy = new DockerProxy(docker, tcp, changes);
        try {
            for (HttpAddress address : addresses) {
                proxy.doors.add(Door.open(address, docker));
            }
        } catch (IOException e) {
            proxy.close();
            throw e;
        }
        proxy.doors.forEach(door ->
                Thread.ofVirtual().name("weave-proxy " + door).start(() -> proxy.admit(door)));
        proxy.watch.start();
        return proxy;
    }

    /** Keeps up with Docker while no client connects, and ends streams whose terms have lapsed. */
    private void watch() {
        try {
            while (true) {
                boolean isSettled = true;
                for (Door door : doors) {
                    isSettled &= door.follow(docker);
                }
                open.stream().filter(one -> !one.isAdmitted()).forEach(Conversation::close);
                tcpAdmission();
                Thread.sleep(isSettled ? WATCH_INTERVAL : UNSETTLED_INTERVAL);
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    private Optional<Admission> tcpAdmission() {
        try {
            return Optional.of(tcp.get());
        } catch (IOException _) {
            // The source reports the reason.
            return Optional.empty();
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "proxy: cannot determine Docker's TLS settings", e);
            return Optional.empty();
        }
    }

    /** Where it listens, as {@code DOCKER_HOST} has it. */
    public List<String> addresses() {
        return doors.stream().map(Door::toString).toList();
    }

    private void admit(Door door) {
        while (door.isOpen()) {
            try {
                SocketChannel client = door.accept();
                Optional<Admission> local =
                        door.isTcp() ? Optional.empty() : Optional.of(door.admission(docker));
                boolean hasPlace = places.tryAcquire();
                Thread.ofVirtual()
                        .name("weave-proxy")
                        .start(() -> {
                            if (hasPlace) {
                                try {
                                    local.or(this::tcpAdmission)
                                            .ifPresentOrElse(
                                                    terms -> serve(client, terms),
                                                    () -> refuse(client));
                                } finally {
                                    places.release();
                                }
                            } else {
                                turnAway(client);
                            }
                        });
            } catch (IOException e) {
                if (door.isOpen()) {
                    LOG.log(Level.WARNING, "proxy: no client gets in: " + e.getMessage());
                    pause();
                }
            }
        }
    }

    private void serve(SocketChannel client, Admission admission) {
        isFull.set(false);
        try (Wire wire = wire(client, admission.tls())) {
            Conversation conversation =
                    new Conversation(wire, docker, changes, admission.isCurrent());
            open.add(conversation);
            try {
                conversation.run();
            } finally {
                open.remove(conversation);
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "proxy: a client failed: " + e.getMessage());
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "proxy: a client failed", e);
        }
    }

    private static Wire wire(SocketChannel client, Optional<ClientTls> tls) throws IOException {
        return tls.isPresent() ? tls.get().accept(client) : new ChannelWire(client);
    }

    /** The client is not authenticated, so it learns no details. */
    private static void refuse(SocketChannel client) {
        String reason = "weave: Docker's TLS settings are not known: see weave status on that host";
        try (client) {
            sendUnavailable(client, reason);
            client.shutdownOutput();
            // Closing with an unread request would reset the connection before the response is
            // read.
            client.socket().setSoTimeout(DRAIN_MILLIS);
            int _ = client.socket().getInputStream().read(new byte[8_192]);
        } catch (IOException _) {
            // The client has left.
        }
    }

    /** Said in the log once, until there is room again. */
    private void turnAway(SocketChannel client) {
        String reason = "weave: the proxy has " + CLIENTS_MAX + " clients already";
        if (isFull.compareAndSet(false, true)) {
            LOG.log(Level.WARNING, reason + ": further ones are turned away");
        }
        try (client) {
            sendUnavailable(client, reason);
        } catch (IOException _) {
            // The client has left.
        }
    }

    private static void sendUnavailable(SocketChannel client, String reason) throws IOException {
        byte[] response = Refusal.of(SERVICE_UNAVAILABLE, reason, false);
        new ChannelWire(client).write(response, 0, response.length);
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops listening, and lets the clients go. */
    @Override
    public void close() {
        watch.interrupt();
        doors.forEach(Door::close);
        open.forEach(Conversation::close);
    }
}
