package weave.tools.docker.autoattach;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import weave.tools.daemon.Service;
import weave.tools.docker.DockerClient;
import weave.tools.docker.proxy.Changes;
import weave.tools.docker.proxy.ProxySettings;
import weave.tools.host.Distribution;
import weave.tools.host.HostException;
import weave.tools.workload.Attacher;

/** Attaches containers of Docker by themselves. */
public final class AutoAttachService implements Service {
    private static final Logger LOG = System.getLogger("weaved.docker");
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
     * @param domain the DNS domain of containers; empty with {@code --no-dns}
     * @param nameServer the DNS server's address for containers, if they can reach it
     * @param drivers the names of this daemon's network drivers
     * @return empty if neither the proxy nor {@code --attach} is on
     * @throws HostException if there is no Docker to ask
     */
    public static Optional<AutoAttachService> of(
            boolean byLabel,
            Optional<ProxySettings> proxySettings,
            String databasePrefix,
            Optional<DockerClient> client,
            Attacher attacher,
            Optional<String> domain,
            Supplier<Optional<String>> nameServer,
            Set<String> drivers) {
        if (!byLabel && proxySettings.isEmpty()) {
            return Optional.empty();
        }
        DockerClient docker =
                client.orElseThrow(() ->
                        new HostException(
                                "--proxy and --attach need Docker: say where it listens"
                                        + " with --docker-api"));
        try {
            Optional<DockerJoining.ForProxy> proxy =
                    proxySettings.map(settings ->
                            new DockerJoining.ForProxy(
                                    settings,
                                    waitProgram(),
                                    Path.of(databasePrefix + FOLDER).toAbsolutePath(),
                                    domain,
                                    nameServer,
                                    drivers));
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

    private static Path waitProgram() {
        try {
            return Distribution.program(WAIT_PROGRAM);
        } catch (IOException e) {
            throw new HostException("no proxy for Docker: " + e.getMessage(), e);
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
