package weave.tools.docker.proxy;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.daemon.report.Report;
import weave.tools.support.HostException;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Scheduler;

/** Runs the Docker API proxy. */
public final class ProxyService implements Service {
    private static final Logger LOG = System.getLogger("weaved");

    private final ProxySettings settings;
    private final HttpAddress docker;
    private final Interceptor interceptor;
    private final List<HttpAddress.Tcp> tcp;

    /** Empty if the flags decide about TLS, or there is no TCP address. */
    private final Optional<DockerdTls> dockerd;

    private volatile DockerProxy proxy;
    private volatile String trouble;

    /**
     * @param interceptor rewrites the requests that are not simply forwarded
     */
    public ProxyService(ProxySettings settings, HttpAddress docker, Interceptor interceptor) {
        this.settings = settings;
        this.docker = docker;
        this.interceptor = interceptor;
        this.tcp =
                settings.addresses().stream()
                        .filter(HttpAddress.Tcp.class::isInstance)
                        .map(HttpAddress.Tcp.class::cast)
                        .toList();
        Optional<InetAddress> implied =
                tcp.stream()
                        .findFirst()
                        .filter(_ -> !settings.isAddressGiven())
                        .map(one -> one.address().getAddress());
        this.dockerd =
                settings.tls().isDetected() && !tcp.isEmpty()
                        ? Optional.of(new DockerdTls(docker, implied))
                        : Optional.empty();
    }

    @Override
    public String name() {
        return "proxy";
    }

    /**
     * {@code weave launch} enables the proxy wherever Docker is installed, so failing to listen on
     * the default address is not fatal.
     */
    @Override
    public void begin(Scheduler scheduler) {
        try {
            Admission.Source terms = dockerd.isPresent() ? dockerd.get() : Admission.fixed(tls());
            proxy = DockerProxy.listen(scheduler, settings.addresses(), docker, terms, interceptor);
        } catch (IOException refused) {
            if (!settings.listensByDefault()) {
                throw new HostException("--proxy: " + refused.getMessage(), refused);
            }
            trouble = refused.getMessage();
            LOG.log(Level.WARNING, "no proxy for Docker: " + trouble);
            return;
        }
        LOG.log(
                Level.INFO,
                "Listening for Docker clients at " + String.join(", ", proxy.addresses()));
        unauthenticated().forEach(one -> LOG.log(Level.WARNING, "proxy: " + one.message()));
    }

    private Optional<ClientTls> tls() throws IOException {
        ProxySettings.Tls tls = settings.tls();
        return tls.isOn() && !tcp.isEmpty()
                ? Optional.of(ClientTls.of(tls.certificate(), tls.key(), tls.authority()))
                : Optional.empty();
    }

    @Override
    public List<Finding> findings() {
        List<Finding> all = new ArrayList<>(unauthenticated());
        dockerd.flatMap(DockerdTls::refusal)
                .ifPresent(reason ->
                        all.add(
                                Finding.warn(
                                        Reasons.PROXY_TLS_UNKNOWN,
                                        "tcp://" + tcp.getFirst(),
                                        "TCP clients are refused until Docker's TLS settings are"
                                                + " known: "
                                                + reason,
                                        "start dockerd, or give weaved --tlsverify with its"
                                                + " certificates, or --no-detect-tls for plain"
                                                + " TCP")));
        return all;
    }

    private List<Finding> unauthenticated() {
        boolean isOpen =
                dockerd.map(DockerdTls::isUnauthenticated)
                        .orElse(!settings.tls().verifiesClients());
        return tcp.stream()
                .filter(one -> isOpen && !one.address().getAddress().isLoopbackAddress())
                .map(one ->
                        Finding.warn(
                                Reasons.PROXY_UNAUTHENTICATED,
                                "tcp://" + one,
                                "any client that reaches tcp://" + one + " has root on this host",
                                "use --tlsverify"))
                .toList();
    }

    @Override
    public void addRoutes(Routes routes) {
        routes.add("GET", "/proxyaddrs", this::listAddresses);
    }

    /** For {@code weave env}, in the format of {@code DOCKER_HOST}. */
    private CompletionStage<Response> listAddresses(Request request) {
        request.expect();
        String lines = addresses().stream().map(one -> one + "\n").collect(Collectors.joining());
        return CompletableFuture.completedStage(Response.text(Response.OK, lines));
    }

    @Override
    public Report addTo(Report report) {
        return proxy == null ? report : report.with(new ProxyReport(addresses()));
    }

    @Override
    public Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    private List<String> addresses() {
        DockerProxy listening = proxy;
        return listening == null ? List.of() : listening.addresses();
    }

    @Override
    public void close() {
        if (proxy != null) {
            proxy.close();
        }
    }
}
