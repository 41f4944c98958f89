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
import weave.tools.docker.proxy.Interceptor;
import weave.tools.docker.proxy.ProxySettings;
import weave.tools.host.Distribution;
import weave.tools.host.HostException;
import weave.tools.workload.Attacher;

/** Attaches Docker containers when they start, and provides the proxy's interceptor. */
public final class AutoAttachService implements Service {
    private static final Logger LOG = System.getLogger("weaved.docker");
    private static final String WAIT_PROGRAM = "weavewait";

    /** Appended to the prefix of the state files: {@code /var/lib/weave/weavewait}. */
    private static final String FOLDER = "wait";

    private final AutoAttacher attacher;
    private final ContainerWatch watch;
    private final Optional<Interceptor> interceptor;
    private final Optional<String> proxyFailure;

    private AutoAttachService(
            DockerClient docker,
            AutoAttacher attacher,
            Optional<Interceptor> interceptor,
            Optional<String> proxyFailure) {
        this.attacher = attacher;
        this.watch = new ContainerWatch(docker, attacher);
        this.interceptor = interceptor;
        this.proxyFailure = proxyFailure;
    }

    /**
     * {@code weave launch} enables the proxy wherever Docker is installed, so the daemon runs
     * without it if the wait program cannot be installed.
     *
     * @param byLabel whether containers with {@code WEAVE_CIDR} are attached without the proxy
     * @param domain the DNS domain of containers; empty with {@code --no-dns}
     * @param nameServer the DNS server's address for containers, if they can reach it
     * @param drivers the names of this daemon's network drivers
     * @return empty if neither the proxy nor {@code --attach} is on
     * @throws HostException if no Docker API is configured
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
                                "--proxy and --attach need Docker: set --docker-api"));
        AutoAttacher automatic =
                new AutoAttacher(
                        docker,
                        attacher,
                        proxySettings.map(ProxySettings::hasMulticastRoute).orElse(true),
                        proxySettings.map(ProxySettings::rewritesHosts).orElse(true),
                        byLabel);
        Optional<Interceptor> interceptor = Optional.empty();
        Optional<String> failure = Optional.empty();
        if (proxySettings.isPresent()) {
            ProxySettings settings = proxySettings.get();
            try {
                Path folder = Path.of(databasePrefix + FOLDER).toAbsolutePath();
                WaitMount mount = new WaitMount(docker, WaitProgram.install(waitProgram(), folder));
                CreateRewriter rewriter =
                        new CreateRewriter(settings, docker, mount, domain, nameServer, drivers);
                interceptor =
                        Optional.of(
                                new AttachInterceptor(
                                        docker, rewriter, automatic, settings.rewritesInspect()));
            } catch (HostException unusable) {
                LOG.log(Level.WARNING, unusable.getMessage());
                failure = Optional.of(unusable.getMessage());
            }
        }
        return Optional.of(new AutoAttachService(docker, automatic, interceptor, failure));
    }

    private static Path waitProgram() {
        try {
            return Distribution.program(WAIT_PROGRAM);
        } catch (IOException e) {
            throw new HostException("no proxy for Docker: " + e.getMessage(), e);
        }
    }

    /** For the proxy; {@code null} if there is none. */
    public Interceptor changes() {
        return interceptor.orElse(null);
    }

    @Override
    public String name() {
        return "docker";
    }

    @Override
    public void begin() {
        watch.start();
    }

    @Override
    public Optional<String> trouble() {
        return proxyFailure.or(watch::trouble);
    }

    @Override
    public void close() {
        watch.close();
        attacher.close();
    }
}
