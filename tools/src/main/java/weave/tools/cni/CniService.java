package weave.tools.cni;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import weave.gossip.store.StateStore;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.report.Report;
import weave.tools.host.LocalSwitch;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.workload.AddressPool;
import weave.tools.workload.ContainerListener;
import weave.tools.workload.Exposures;
import weave.tools.workload.HostEnds;
import weave.tools.workload.HostReport;

/**
 * The network of container runtimes, by CNI. It is off until {@code weave setup-cni} switches it
 * on, which is remembered.
 */
public final class CniService implements Service {
    private static final Logger LOG = System.getLogger("weaved.cni");
    private static final String KEY = "cni";
    private static final Duration BETWEEN_TRIES = Duration.ofSeconds(2);

    private final LocalSwitch target;
    private final StateStore store;
    private final Exposures exposures;
    private final boolean isKubernetesNode;
    private final boolean hasLimits;
    private final AddressPool pool;
    private final PodNames pods;
    private final ContainerListener listener;
    private final AnnotationCheck annotations;
    private Optional<CniServer> server = Optional.empty();
    private boolean isClosed;
    private volatile String trouble;

    /**
     * @param pods learns whom runtimes plug in
     * @param listener hears of containers
     */
    public CniService(
            Optional<AnnotationLimits> limits,
            boolean isKubernetesNode,
            LocalSwitch target,
            StateStore store,
            Exposures exposures,
            AddressPool pool,
            PodNames pods,
            ContainerListener listener) {
        this.hasLimits = limits.isPresent();
        this.isKubernetesNode = isKubernetesNode;
        this.target = target;
        this.store = store;
        this.exposures = exposures;
        this.pool = pool;
        this.pods = pods;
        this.listener = listener;
        this.annotations = new AnnotationCheck(limits);
    }

    @Override
    public String name() {
        return "cni";
    }

    @Override
    public void begin() {
        if (store.get(KEY).isPresent() && !isOpen()) {
            LOG.log(Level.ERROR, "no container runtime is served yet: " + trouble);
            Thread.ofVirtual().name("weaved-cni-start").start(this::openAtLast);
        }
    }

    /** What is in the way at a start, such as a folder that cannot be written to yet, may go. */
    private void openAtLast() {
        try {
            do {
                Thread.sleep(BETWEEN_TRIES);
            } while (!isOpen());
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isOpen() {
        try {
            open();
            trouble = null;
            return true;
        } catch (IOException refused) {
            trouble = refused.getMessage();
            return false;
        }
    }

    @Override
    public void addRoutes(Routes routes) {
        routes.add("POST", "/cni", this::switchOn);
    }

    private CompletableFuture<Response> switchOn(Request request) {
        request.expect();
        CompletableFuture<Response> answer = new CompletableFuture<>();
        Thread.ofVirtual().name("weaved-cni-start").start(() -> answer.complete(switchedOn()));
        return answer;
    }

    private Response switchedOn() {
        try {
            open();
            store.put(KEY, new byte[] {1});
            return Response.text(Response.OK, CniServer.SOCKET + "\n");
        } catch (IOException refused) {
            return Response.refusal(Response.INTERNAL_SERVER_ERROR, refused.getMessage());
        }
    }

    private synchronized void open() throws IOException {
        if (server.isPresent() || isClosed) {
            return;
        }
        String bridge = target.bridge();
        HostEnds ports = new HostEnds(bridge, target.ports());
        server =
                Optional.of(
                        CniServer.listen(
                                new CniServer.Switch(bridge, ports, target.mtu(), annotations),
                                pool,
                                pods,
                                exposures,
                                listener));
        LOG.log(Level.INFO, "Container runtimes are served at " + CniServer.SOCKET);
    }

    @Override
    public Report addTo(Report report) {
        return report.with(report.section(HostReport.class).orElseThrow().with(pods.all()));
    }

    @Override
    public List<Finding> findings() {
        boolean hasPods = isKubernetesNode || annotations.hasSeenAnnotations();
        if (!hasPods || hasLimits) {
            return List.of();
        }
        return List.of(
                Finding.warn(
                        "AddressAnnotationsUnlimited",
                        AnnotationLimits.FLAG,
                        "any pod can take any address by annotation, also outside the range",
                        "add "
                                + AnnotationLimits.FLAG
                                + "=range to the DaemonSet's EXTRA_ARGS, or to weaved.conf"));
    }

    @Override
    public Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        server.ifPresent(CniServer::close);
    }
}
