package weave.bench.hosts.agent;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import weave.bench.hosts.session.Session;
import weave.bench.lab.BenchException;
import weave.bench.lab.Commands;
import weave.bench.lab.Json;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.report.Environment;
import weave.bench.traffic.Affinity;
import weave.bench.traffic.Endpoint;
import weave.bench.traffic.Ports;
import weave.bench.traffic.Responder;
import weave.core.fastdp.EspKernel;

/**
 * This host's part of a session. Its traffic and daemons address only the other end of the control
 * connection. Synchronised, because the shutdown hook may finish it at any time.
 */
public final class LocalAgent implements HostAgent, AutoCloseable {
    /**
     * @param weaved the path of the program
     * @param affinity of the threads that send and receive
     * @param allowsDisruption whether the operator has given {@code --allow-disruption}
     */
    public record Settings(
            String weaved, Ports ports, Affinity affinity, boolean allowsDisruption) {}

    private static final Duration BASELINE = Duration.ofMillis(300);

    private final Settings settings;
    private final Session session;
    private final boolean isServer;
    private final Consumer<String> progress;
    private final SessionNames names;
    private final Thread shutdownHook = Thread.ofPlatform().unstarted(this::interrupt);
    private final Map<Integer, Daemon> daemons = new HashMap<>();
    private final Map<Integer, Endpoint> endpoints = new HashMap<>();
    private final Map<Responder.Kind, Responder> responders = new EnumMap<>(Responder.Kind.class);
    private HostDescription description;
    private boolean isFinished;

    public LocalAgent(
            Settings settings, Session session, boolean isServer, Consumer<String> progress) {
        this.settings = settings;
        this.session = session;
        this.isServer = isServer;
        this.progress = progress;
        names = new SessionNames(session.secret());
        InetAddress peer = session.remoteAddress();
        if (peer.equals(session.localAddress()) || peer.isLoopbackAddress()) {
            throw new BenchException("both ends are on one host; for that use weave-bench e2e");
        }
        if (peer.getHostAddress().contains("%")) {
            throw new BenchException("link-local IPv6 addresses are not supported; use another");
        }
        String ip = session.localAddress().getHostAddress();
        endpoints.put(
                LINK,
                new Endpoint(
                        Namespace.OWN,
                        ip,
                        peer.getHostAddress(),
                        settings.ports,
                        settings.affinity));
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    private String weave() {
        return Path.of(settings.weaved).resolveSibling("weave").toString();
    }

    @Override
    public synchronized HostDescription describe() {
        if (description == null) {
            Environment environment = Environment.current();
            Endpoint link = endpoint(LINK);
            JsonNode inspection =
                    Json.parse(Commands.output(weave(), "tune", "--json", link.peerIp()));
            description =
                    new HostDescription(
                            ProcFiles.read("/proc/sys/kernel/hostname"),
                            link.ip(),
                            Commands.output(settings.weaved, "--version").strip(),
                            settings.allowsDisruption,
                            hasEspPolicy(link.peerIp()),
                            environment,
                            inspection,
                            settings.affinity.cpus(),
                            inspection.path("daemon").path("datapath").asText().isEmpty()
                                    ? null
                                    : daemon(INSTALLED));
        }
        return description;
    }

    private static boolean hasEspPolicy(String peerIp) {
        return Commands.run(List.of("ip", "xfrm", "policy", "list", "dst", peerIp))
                .stdout()
                .contains("mark 0x" + Integer.toHexString(EspKernel.MARK));
    }

    @Override
    public synchronized void startDaemon(int slot, List<String> flags) {
        requireOpen();
        if (slot < 0 || slot >= Ports.DAEMONS || daemons.containsKey(slot)) {
            throw new BenchException("slot " + slot + " is not free");
        }
        TuningFlags checked = TuningFlags.parse(flags);
        Optional<String> disruption = describe().disruption(checked);
        if (disruption.isPresent()) {
            String effect = checked + " " + disruption.get();
            if (!settings.allowsDisruption) {
                throw new BenchException(effect + "; that needs --allow-disruption");
            }
            progress.accept("warning: " + effect);
        }
        TemporaryDaemon.Site site =
                new TemporaryDaemon.Site(
                        settings.weaved,
                        session.localAddress(),
                        session.remoteAddress(),
                        describe().device());
        int port = settings.ports.daemon(slot);
        daemons.put(
                slot,
                new TemporaryDaemon(
                        site, port, names.peerName(slot, isServer), names.password(), checked));
        if (isServer) {
            progress.accept("started a temporary daemon on port " + port + " with " + checked);
        }
    }

    private void requireOpen() {
        if (isFinished) {
            throw new BenchException("interrupted");
        }
    }

    private Daemon daemonOf(int slot) {
        requireOpen();
        if (slot == INSTALLED) {
            return daemons.computeIfAbsent(slot, _ -> new InstalledDaemon(weave()));
        }
        return Objects.requireNonNull(daemons.get(slot), "no daemon in that slot");
    }

    @Override
    public synchronized DaemonState daemon(int slot) {
        return daemonOf(slot).state().orElse(null);
    }

    @Override
    public synchronized Connection connection(int slot, String peerName) {
        return Connection.find(daemonOf(slot).connections(), peerName).orElse(null);
    }

    @Override
    public synchronized void attach(int slot) {
        Daemon daemon = daemonOf(slot);
        String range =
                daemon.state().orElseThrow(() -> new BenchException("no weaved responds")).range();
        String ip = names.containerIp(slot, isServer, range);
        daemon.attach(ip + "/" + SessionNames.PREFIX_LENGTH);
        String peerIp = names.containerIp(slot, !isServer, range);
        endpoints.put(
                slot,
                new Endpoint(
                        daemon.container().orElseThrow(),
                        ip,
                        peerIp,
                        settings.ports,
                        settings.affinity));
    }

    /** This host's end of a path. */
    public synchronized Endpoint endpoint(int slot) {
        requireOpen();
        return Objects.requireNonNull(endpoints.get(slot), "no container in that slot");
    }

    @Override
    public synchronized void remove(List<Integer> slots) {
        List<Daemon> leaving = new ArrayList<>();
        for (int slot : slots) {
            if (daemons.containsKey(slot)) {
                leaving.add(daemons.remove(slot));
                endpoints.remove(slot);
            }
        }
        leaving.forEach(Daemon::release);
        for (Daemon daemon : leaving) {
            String failure = daemon.janitor().await();
            if (!failure.isEmpty()) {
                progress.accept("warning: the clean-up is incomplete: " + failure);
            }
        }
    }

    @Override
    public synchronized HostCounters counters(int slot, boolean isEnd) {
        List<Long> pids = slot == LINK ? List.of() : daemonOf(slot).pids();
        return new CounterReader(describe(), endpoint(slot).namespace(), pids, pids).read(isEnd);
    }

    /** The installation's work is other load; that of a temporary daemon that polls is not. */
    @Override
    public synchronized List<HostCounters> baseline() {
        List<Long> installed = new ArrayList<>();
        List<Long> temporary = new ArrayList<>();
        daemons.forEach((slot, daemon) ->
                (slot == INSTALLED ? installed : temporary).addAll(daemon.pids()));
        CounterReader reader = new CounterReader(describe(), Namespace.OWN, installed, temporary);
        HostCounters first = reader.read(false);
        Patience.pause(BASELINE);
        return List.of(first, reader.read(true));
    }

    @Override
    public synchronized void startResponder(int slot, Responder.Spec spec) {
        stopResponder(spec.kind());
        responders.put(spec.kind(), Responder.start(endpoint(slot), spec));
    }

    @Override
    public synchronized Responder.Count count(Responder.Kind kind) {
        return Objects.requireNonNull(responders.get(kind), "no such responder").count();
    }

    @Override
    public synchronized void stopResponder(Responder.Kind kind) {
        Responder responder = responders.remove(kind);
        if (responder != null) {
            responder.close();
        }
    }

    @Override
    public synchronized void finish() {
        isFinished = true;
        try {
            List.copyOf(responders.keySet()).forEach(this::stopResponder);
        } finally {
            remove(List.copyOf(daemons.keySet()));
        }
    }

    public synchronized boolean isFinished() {
        return isFinished;
    }

    private void interrupt() {
        session.end("interrupted");
        progress.accept("cleaning up");
        finish();
    }

    @Override
    public void close() {
        finish();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException _) {
            // The JVM is shutting down, and the hook runs.
        }
    }
}
