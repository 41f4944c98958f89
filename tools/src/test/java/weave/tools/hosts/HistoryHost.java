package weave.tools.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/** A host in an {@link AddressHistory}: its daemon, its containers and its state file. */
final class HistoryHost implements AutoCloseable {
    static final String DEFAULT_RANGE = "10.32.0.0/12";

    private static final String IPV6_PREFIX = "fd48::/64";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Long enough for a peer to grant a range, as a rule. */
    private static final Duration GRANT = Duration.ofMillis(400);

    /** For a request that hangs although the status does not list it. */
    private static final Duration UNLISTED = Duration.ofSeconds(3);

    private static final String REBOOT =
            """
            for link in $(ip -o link | cut -d ' ' -f 2 | tr -d : | cut -d @ -f 1); do
                case $link in lo | port*) ;; *) ip link del "$link" 2>/dev/null ;; esac
            done
            rm -rf "$1/run/weave"
            """;

    private final Host host;
    private final List<NetworkNamespace> containers = new ArrayList<>();

    private int launches;

    HistoryHost(Host host) {
        this.host = host;
    }

    Host host() {
        return host;
    }

    String address() {
        return host.address();
    }

    NetworkNamespace namespace() {
        return host.namespace();
    }

    List<NetworkNamespace> containers() {
        return List.copyOf(containers);
    }

    /** The host's own and those of its containers. */
    List<NetworkNamespace> namespaces() {
        List<NetworkNamespace> all = new ArrayList<>(containers);
        all.addFirst(namespace());
        return all;
    }

    /**
     * Starts the daemon under the name of {@code as}, without waiting. Every other run is
     * IPv6-only.
     */
    void launch(HistoryHost as, String range, List<HistoryHost> peers) {
        List<String> flags = new ArrayList<>(List.of("--name=" + as.host.peerName()));
        if (!range.equals(DEFAULT_RANGE)) {
            flags.add("--ipalloc-range=" + range);
        }
        flags.add("--ipv6-prefix=" + IPV6_PREFIX);
        flags.add("--ipv6-only=" + (launches++ % 2 == 0));
        peers.forEach(peer -> flags.add(peer.address()));
        host.launch(flags.toArray(String[]::new));
    }

    /** Returns as soon as the API accepts requests, which may be before the daemon is ready. */
    void awaitApi() {
        Await.until(
                this + " serves HTTP",
                Host.SOON,
                () -> {
                    if (!host.isRunning()) {
                        throw new AssertionError("weaved ended on " + this);
                    }
                    try {
                        return host.http("GET", "/status", "").code() > 0;
                    } catch (IllegalStateException notListening) {
                        return false;
                    }
                });
    }

    /** Loses the daemon, the containers, the bridge and /run; the disk stays. */
    void powerOff() {
        if (host.isRunning()) {
            host.kill();
        }
        close();
        namespace().run("sh", "-c", REBOOT, "sh", host.folder().toString()).orFail();
    }

    /** The state file, which the daemon replaces atomically. */
    byte[] readState() {
        try {
            return Files.readAllBytes(stateFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void writeState(byte[] state) {
        try {
            Files.write(stateFile(), state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void deleteState() {
        try {
            Files.deleteIfExists(stateFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Leaves a new machine: nothing runs, and no file of a daemon is on the disk. */
    void reinstall() {
        powerOff();
        String script = "rm -f \"$1\"/weavestate.* \"$1\"/weavecounters";
        namespace().run("sh", "-c", script, "sh", host.folder().toString()).orFail();
    }

    private Path stateFile() {
        return host.folder().resolve("weavestate.db");
    }

    /**
     * Attaches a new container, and removes it again unless that succeeds.
     *
     * @param address as {@code weave attach} takes it; empty for the default subnet
     * @param cancel see {@link CancellableRequest#send}
     */
    Optional<HttpAnswer> attach(String address, Predicate<Duration> cancel) {
        NetworkNamespace container = NetworkNamespace.create("box");
        containers.add(container);
        String form = "container=" + container.name();
        Optional<HttpAnswer> answer =
                post("/attach", address.isEmpty() ? form : form + "&address=" + address, cancel);
        if (answer.filter(HistoryHost::isOk).isEmpty()) {
            remove(container);
        }
        return answer;
    }

    /** Detaches a container and removes it. */
    Optional<HttpAnswer> detach(NetworkNamespace container, Predicate<Duration> cancel) {
        Optional<HttpAnswer> answer = post("/detach", "container=" + container.name(), cancel);
        remove(container);
        return answer;
    }

    private void remove(NetworkNamespace container) {
        containers.remove(container);
        container.close();
    }

    Optional<HttpAnswer> post(String path, String form, Predicate<Duration> cancel) {
        return CancellableRequest.send(namespace(), "POST", path, form, cancel);
    }

    static boolean isOk(HttpAnswer answer) {
        return answer.code() == 200;
    }

    /** Whether to cancel a request that has been open for this long and need not succeed. */
    boolean isWaiting(Duration open) {
        return open.compareTo(UNLISTED) > 0
                || (open.compareTo(GRANT) > 0 && !ipam().path("Waiting").isEmpty());
    }

    /** Whether the daemon has a finding with this reason. */
    boolean reports(String reason) {
        return !subjects(reason).isEmpty();
    }

    /** The established host has the finding too, but stays ready. */
    boolean isRefusedAsClone() {
        return reports("DuplicatePeerName") && host.http("GET", "/status", "").code() == 503;
    }

    /** The subjects of the findings with this reason. */
    List<String> subjects(String reason) {
        return json("/report")
                .path("Findings")
                .valueStream()
                .filter(finding -> finding.path("Reason").asText().equals(reason))
                .map(finding -> finding.path("Subject").asText())
                .toList();
    }

    /** The allocator's part of the report. */
    JsonNode ipam() {
        return json("/report").path("IPAM");
    }

    JsonNode json(String path) {
        try {
            return JSON.readTree(host.get(path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** For failure messages. */
    String status() {
        if (!host.isRunning()) {
            return this + " is down\n";
        }
        try {
            return "%s:\n%s%sfindings: %s\n"
                    .formatted(
                            this,
                            host.get("/status/connections"),
                            host.get("/status/ipam"),
                            json("/report").path("Findings"));
        } catch (IllegalStateException | UncheckedIOException e) {
            return this + " does not respond: " + e.getMessage() + "\n";
        }
    }

    @Override
    public String toString() {
        return host.nickname();
    }

    /** Removes the containers. */
    @Override
    public void close() {
        containers().forEach(this::remove);
    }
}
