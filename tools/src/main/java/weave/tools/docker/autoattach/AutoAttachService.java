package weave.tools.docker.autoattach;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import weave.tools.cli.client.NameClient;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.docker.DockerClient;
import weave.tools.docker.plugin.PluginSettings;
import weave.tools.docker.proxy.Changes;
import weave.tools.docker.proxy.ProxySettings;
import weave.tools.host.Distribution;
import weave.tools.host.DockerBridge;
import weave.tools.host.HostException;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.HttpAddress;
import weave.tools.weaved.NodeParts;
import weave.tools.workload.Attacher;

/** Attaches containers of Docker by themselves. */
public final class AutoAttachService implements Service {
    private static final Logger LOG = System.getLogger("weaved.docker");
    private static final int DNS_PORT = 53;
    private static final int ATTEMPTS_MAX = 50;
    private static final long BETWEEN_ATTEMPTS_NANOS = 100_000_000;
    private static final String WAIT_PROGRAM = "weavewait";

    /** Behind the prefix of the state's files: {@code /var/lib/weave/weavewait}. */
    private static final String FOLDER = "wait";

    private final DockerJoining joining;
    private final Optional<String> whyNoProxy;

    private AutoAttachService(DockerJoining joining, Optional<String> whyNoProxy) {
        this.joining = joining;
        this.whyNoProxy = whyNoProxy;
    }

    /**
     * Makes it. {@code weave launch} asks for the proxy wherever there is Docker: where it cannot
     * be had, the daemon does without.
     *
     * @return empty if nobody is attached by himself
     * @throws HostException if there is no Docker to ask
     */
    public static Optional<AutoAttachService> of(NodeParts parts, Attacher attacher) {
        NodeConfig config = parts.config();
        boolean byLabel = config.attachesByLabel();
        if (!byLabel && config.proxy().isEmpty()) {
            return Optional.empty();
        }
        DockerClient docker =
                parts.docker()
                        .orElseThrow(() ->
                                new HostException(
                                        "--proxy and --attach need Docker: say where it listens"
                                                + " with --docker-api"));
        try {
            Optional<DockerJoining.ForProxy> proxy =
                    config.proxy().map(settings -> forProxy(config, settings));
            return Optional.of(
                    new AutoAttachService(
                            DockerJoining.of(docker, attacher, byLabel, proxy), Optional.empty()));
        } catch (HostException unusable) {
            LOG.log(Level.WARNING, unusable.getMessage());
            return Optional.of(
                    new AutoAttachService(
                            DockerJoining.of(docker, attacher, byLabel, Optional.empty()),
                            Optional.of(unusable.getMessage())));
        }
    }

    private static DockerJoining.ForProxy forProxy(NodeConfig config, ProxySettings settings) {
        try {
            return new DockerJoining.ForProxy(
                    settings,
                    Distribution.program(WAIT_PROGRAM),
                    Path.of(config.databasePrefix() + FOLDER).toAbsolutePath(),
                    config.dns().enabled() ? Optional.of(config.dns().domain()) : Optional.empty(),
                    () -> nameServer(config),
                    config.plugin().map(PluginSettings::drivers).orElse(Set.of()));
        } catch (IOException e) {
            throw new HostException("no proxy for Docker: " + e.getMessage(), e);
        }
    }

    /**
     * Where containers ask this daemon for names, if it answers at all: its port may have been
     * taken, and a container that asks nobody finds no names whatever.
     */
    private static Optional<String> nameServer(NodeConfig config) {
        if (config.dns().address().getPort() != DNS_PORT
                || config.httpAddress() instanceof HttpAddress.Off) {
            return Optional.empty();
        }
        try {
            BareHttp.Reply reply = askOurselves(new NameClient(config.httpAddress()));
            InetAddress listening = config.dns().address().getAddress();
            return !reply.isSuccess() || listening.isLoopbackAddress()
                    ? Optional.empty()
                    : listening.isAnyLocalAddress()
                            ? DockerBridge.address(config.dockerBridge())
                            : Optional.of(listening.getHostAddress());
        } catch (IOException unanswered) {
            return Optional.empty();
        }
    }

    /** The proxy listens a moment before the daemon answers. */
    private static BareHttp.Reply askOurselves(NameClient names) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return names.dnsAddress();
            } catch (IOException notYet) {
                if (attempt == ATTEMPTS_MAX) {
                    throw notYet;
                }
                LockSupport.parkNanos(BETWEEN_ATTEMPTS_NANOS);
            }
        }
    }

    /** For the proxy; {@code null} if there is none. */
    public Changes changes() {
        return joining.changes().orElse(null);
    }

    @Override
    public String name() {
        return "docker";
    }

    @Override
    public void begin() {
        joining.begin();
    }

    @Override
    public Optional<String> trouble() {
        return whyNoProxy.or(joining::trouble);
    }

    @Override
    public void close() {
        joining.close();
    }
}
