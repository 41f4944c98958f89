package weave.tools.docker.autoattach;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import weave.tools.daemon.Service;
import weave.tools.docker.DockerClient;
import weave.tools.docker.DockerMonitor;
import weave.tools.docker.proxy.Interceptor;
import weave.tools.docker.proxy.ProxySettings;
import weave.tools.host.Distribution;
import weave.tools.support.HostException;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.Attacher;
import weave.tools.workload.registry.WorkloadRegistry;

/** Attaches Docker containers when they start, and provides the proxy's interceptor. */
public final class AutoAttachService implements Service {
    private static final Logger LOG = System.getLogger("weaved.docker");
    private static final String WAIT_PROGRAM = "weavewait";
    private static final String OUTAGE = "no container is attached until Docker answers: ";

    /** Appended to the prefix of the state files: {@code /var/lib/weave/weavewait}. */
    private static final String FOLDER = "wait";

    private final DockerMonitor monitor;
    private final AutoAttacher attacher;
    private final Optional<Interceptor> interceptor;
    private final Optional<String> proxyFailure;

    private AutoAttachService(
            DockerMonitor monitor,
            AutoAttacher attacher,
            Optional<Interceptor> interceptor,
            Optional<String> proxyFailure) {
        this.monitor = monitor;
        this.attacher = attacher;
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
            Optional<DockerMonitor> dockerMonitor,
            Attacher attacher,
            WorkloadRegistry workloads,
            Optional<String> domain,
            Supplier<Optional<String>> nameServer,
            Set<String> drivers) {
        if (!byLabel && proxySettings.isEmpty()) {
            return Optional.empty();
        }
        DockerMonitor monitor =
                dockerMonitor.orElseThrow(() ->
                        new HostException("--proxy and --attach need Docker: set --docker-api"));
        DockerClient docker = monitor.client();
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
                                        docker,
                                        rewriter,
                                        automatic,
                                        workloads,
                                        settings.rewritesInspect()));
            } catch (HostException unusable) {
                LOG.log(Level.WARNING, unusable.getMessage());
                failure = Optional.of(unusable.getMessage());
            }
        }
        return Optional.of(new AutoAttachService(monitor, automatic, interceptor, failure));
    }

    private static Path waitProgram() {
        try {
            return Distribution.program(WAIT_PROGRAM);
        } catch (IOException e) {
            throw new HostException("no proxy for Docker: " + e.getMessage(), e);
        }
    }

    /** The function by which the proxy derives a host name from a container's name. */
    public static UnaryOperator<String> hostnameRule(
            Optional<ProxySettings> proxy, Optional<String> domain) {
        return proxy.isPresent()
                ? new HostnameAssigner(proxy.get(), domain)::derive
                : UnaryOperator.identity();
    }

    /** Empty if the proxy is disabled or cannot work. */
    public Optional<Interceptor> interceptor() {
        return interceptor;
    }

    @Override
    public String name() {
        return "docker";
    }

    @Override
    public void begin(Scheduler scheduler) {
        monitor.subscribe(attacher);
    }

    @Override
    public Optional<String> trouble() {
        return proxyFailure.or(() -> monitor.outage().map(reason -> OUTAGE + reason));
    }

    @Override
    public void close() {
        attacher.close();
    }
}
