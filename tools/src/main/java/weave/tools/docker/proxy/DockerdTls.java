package weave.tools.docker.proxy;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.HttpAddress;

/**
 * Gives the proxy's TCP clients the TLS settings of the running dockerd. Settings hold for one
 * dockerd process; while they are unknown, no TCP client is accepted.
 */
public final class DockerdTls implements Admission.Source {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);

    /** Refused clients cause at most one scan of {@code /proc} in this time. */
    private static final Duration SCAN_INTERVAL = Duration.ofMillis(100);

    /** Two clock ticks; dockerd takes longer than that to read its configuration. */
    private static final Duration START_PRECISION = Duration.ofMillis(20);

    /** Swarm and published ports may add many listeners; the oldest are the API's. */
    private static final int PROBES_MAX = 8;

    private final HttpAddress docker;
    private final Optional<InetAddress> implied;
    private volatile Admission known;
    private volatile String refusal = "dockerd has not been inspected yet";
    private long scanNanos = System.nanoTime() - SCAN_INTERVAL.toNanos();

    /**
     * @param docker the API that the proxy forwards to
     * @param implied the proxy's TCP address if the operator has not chosen it; it is then served
     *     without TLS only if dockerd serves that address without TLS
     */
    public DockerdTls(HttpAddress docker, Optional<InetAddress> implied) {
        this.docker = docker;
        this.implied = implied;
    }

    @Override
    public Admission get() throws IOException {
        long arrivalNanos = System.nanoTime();
        Admission admission = known;
        return admission != null && admission.isCurrent().getAsBoolean()
                ? admission
                : refresh(arrivalNanos);
    }

    /** Clients that arrived before a scan began share its result. */
    private synchronized Admission refresh(long arrivalNanos) throws IOException {
        if (arrivalNanos - scanNanos > 0 && (known == null || !known.isCurrent().getAsBoolean())) {
            LockSupport.parkNanos(scanNanos + SCAN_INTERVAL.toNanos() - System.nanoTime());
            scanNanos = System.nanoTime();
            try {
                known = inspect();
                refusal = null;
            } catch (IOException | InvalidPathException e) {
                String reason = String.valueOf(e.getMessage());
                if (!reason.equals(refusal)) {
                    LOG.log(Level.INFO, "proxy: refusing TCP clients: " + reason);
                }
                refusal = reason;
                known = null;
            }
        }
        if (known == null) {
            throw new IOException(refusal);
        }
        return known;
    }

    /** Why TCP clients were refused at the last attempt; empty if they were not. */
    public Optional<String> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** Whether TCP clients are accepted without a certificate. */
    public boolean isUnauthenticated() {
        Admission admission = known;
        return admission != null && admission.tls().filter(ClientTls::verifiesClients).isEmpty();
    }

    private Admission inspect() throws IOException {
        DockerdProcess dockerd = DockerdProcess.serving(docker);
        DockerdConfig config =
                DockerdConfig.read(dockerd.arguments(), dockerd.environment(), dockerd::resolve);
        ProxySettings.Tls tls = config.tls();
        if (!tls.verifiesClients()) {
            confirmUnauthenticated(dockerd, config);
        }
        Optional<ClientTls> clients =
                tls.isOn()
                        ? Optional.of(ClientTls.of(tls.certificate(), tls.key(), tls.authority()))
                        : Optional.empty();
        // The files of a process that has ended read as empty or missing, which means no TLS.
        if (!dockerd.isAlive()) {
            throw new IOException("dockerd has ended");
        }
        LOG.log(
                Level.INFO,
                "proxy: following dockerd, TCP clients need "
                        + (tls.verifiesClients()
                                ? "a certificate"
                                : tls.isOn() ? "TLS" : "no TLS"));
        return new Admission(clients, dockerd::isAlive);
    }

    /** dockerd reads its TLS settings only at start: the file may no longer describe it. */
    private void confirmUnauthenticated(DockerdProcess dockerd, DockerdConfig config)
            throws IOException {
        // It has opened all its listeners by the time it responds.
        if (!respondsWithoutTls(docker)) {
            throw new IOException("dockerd does not respond at " + docker + " yet");
        }
        List<InetSocketAddress> listeners = dockerd.tcpListeners();
        if (implied.isPresent() && !config.tls().isOn()) {
            if (!servesWithoutTls(listeners.stream().filter(this::isAtImpliedAddress).toList())) {
                throw new IOException(
                        "dockerd does not serve plain TCP at "
                                + implied.get().getHostAddress()
                                + ", the address in DOCKER_HOST");
            }
        } else if (!listeners.isEmpty()
                && hasChanged(config.file(), dockerd.started().plus(START_PRECISION))
                && !servesWithoutTls(listeners)) {
            throw new IOException(
                    config.file() + " has changed since dockerd started: restart dockerd");
        }
    }

    private boolean isAtImpliedAddress(InetSocketAddress listener) {
        return DockerdProcess.covers(
                listener, new InetSocketAddress(implied.orElseThrow(), listener.getPort()));
    }

    private static boolean servesWithoutTls(List<InetSocketAddress> listeners) {
        return listeners.stream()
                .limit(PROBES_MAX)
                .map(listener ->
                        listener.getAddress().isAnyLocalAddress()
                                ? new InetSocketAddress(
                                        InetAddress.getLoopbackAddress(), listener.getPort())
                                : listener)
                .anyMatch(address -> respondsWithoutTls(new HttpAddress.Tcp(address)));
    }

    private static boolean respondsWithoutTls(HttpAddress api) {
        try {
            return new BareHttp(api, PING_TIMEOUT)
                    .exchange("GET", "/_ping", "")
                    .header("Api-Version")
                    .isPresent();
        } catch (IOException _) {
            return false;
        }
    }

    /** A file that was removed shows in the directory that held it. */
    private static boolean hasChanged(Path file, Instant since) throws IOException {
        Path existing = file;
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        if (Files.isSymbolicLink(existing)
                && changeTime(existing, LinkOption.NOFOLLOW_LINKS).isAfter(since)) {
            return true;
        }
        return changeTime(existing).isAfter(since);
    }

    private static Instant changeTime(Path file, LinkOption... options) throws IOException {
        return ((FileTime) Files.getAttribute(file, "unix:ctime", options)).toInstant();
    }
}
