package weave.tools.node;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.gossip.mesh.NettyControlLoop;
import weave.tools.api.MetricsRoutes;
import weave.tools.api.ReportRoutes;
import weave.tools.api.StopRoutes;
import weave.tools.flags.NodeConfig;
import weave.tools.http.HttpAddress;
import weave.tools.http.HttpServer;
import weave.tools.http.Routes;
import weave.tools.metrics.MetricGroup;
import weave.tools.report.Report;

/** The daemon's HTTP listeners, and the routes that each serves. */
final class NodeHttp {
    private static final Logger LOG = System.getLogger("weaved");

    private final NodeConfig config;
    private final NettyControlLoop loop;
    private final Services services;
    private final Closer closer;

    NodeHttp(NodeParts parts, Services services, Closer closer) {
        this.config = parts.config();
        this.loop = parts.loop();
        this.services = services;
        this.closer = closer;
    }

    /**
     * Opens the listeners.
     *
     * @param stop stops the daemon; its argument is true for a reset
     */
    void serve(
            List<MetricGroup> metrics,
            Supplier<Report> report,
            NodeFindings findings,
            Consumer<Boolean> stop) {
        Routes numbers = new Routes();
        MetricsRoutes.addTo(numbers, metrics);
        services.addNumbers(numbers);
        Routes pages = new Routes(numbers);
        ReportRoutes.addTo(pages, report);
        Routes control = new Routes(pages);
        StopRoutes.addTo(control, HostReset.leftFile(config), stop::accept);
        services.addRoutes(control);
        listen(
                config.httpAddress(),
                withPage(config.httpAddress(), findings.observing(control)),
                "--http-addr",
                "HTTP");
        if (!config.statusAddress().equals(config.httpAddress())) {
            Routes status = withPage(config.statusAddress(), pages);
            listen(config.statusAddress(), status, "--status-addr", "status");
        } else if (!(config.statusAddress() instanceof HttpAddress.Off)) {
            LOG.log(Level.INFO, "--status-addr is --http-addr: the one serves both");
        }
        listen(config.metricsAddress(), numbers, "--metrics-addr", "metrics");
    }

    private Routes withPage(HttpAddress address, Routes others) {
        Routes all = new Routes(others);
        if (config.page().isAt(address)) {
            services.addPages(all);
        }
        return all;
    }

    private void listen(HttpAddress address, Routes served, String flag, String what) {
        if (!(address instanceof HttpAddress.Off)) {
            try {
                closer.add(HttpServer.listen(loop.eventLoop(), address, served));
            } catch (IOException refused) {
                throw StartTrouble.explained(flag, refused);
            }
            LOG.log(Level.INFO, "Listening for " + what + " at " + address);
        }
    }
}
