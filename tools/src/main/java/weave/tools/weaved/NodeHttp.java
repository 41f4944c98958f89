package weave.tools.weaved;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.gossip.mesh.NettyControlLoop;
import weave.tools.daemon.Closer;
import weave.tools.daemon.Services;
import weave.tools.daemon.StartTrouble;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.report.Report;
import weave.tools.mesh.diagnosis.NodeFindings;
import weave.tools.support.http.Access;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.http.HttpServer;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.MetricsRoutes;
import weave.tools.support.task.Scheduler;

/** The daemon's HTTP listeners, and the routes that each serves. */
final class NodeHttp {
    private static final Logger LOG = System.getLogger("weaved");

    private final NodeConfig config;
    private final NettyControlLoop loop;
    private final Services services;
    private final Closer closer;

    NodeHttp(NodeConfig config, NettyControlLoop loop, Services services, Closer closer) {
        this.config = config;
        this.loop = loop;
        this.services = services;
        this.closer = closer;
    }

    /**
     * Opens the listeners.
     *
     * @param stop stops the daemon; its argument is true for a reset
     */
    void serve(
            Scheduler scheduler,
            List<MetricGroup> metrics,
            Supplier<Report> report,
            NodeFindings findings,
            Consumer<Boolean> stop) {
        Routes numbers = new Routes();
        MetricsRoutes.addTo(numbers, metrics);
        services.addNumbers(numbers);
        Routes pages = new Routes(numbers);
        ReportRoutes.addTo(pages, report, scheduler);
        Routes control = new Routes(pages);
        StopRoutes.addTo(control, config, stop);
        services.addRoutes(control);
        serveApi(findings.observing(control), pages, scheduler);
        if (!config.statusAddress().equals(config.httpAddress())) {
            Routes status = withPage(config.statusAddress(), pages);
            listen(config.statusAddress(), status, "--status-addr", "status");
        } else if (!(config.statusAddress() instanceof HttpAddress.Off)) {
            LOG.log(Level.INFO, "--status-addr equals --http-addr: one listener serves both");
        }
        listen(config.metricsAddress(), numbers, "--metrics-addr", "metrics");
    }

    /** The control socket opens first, so that it is ready when TCP refers a client to it. */
    private void serveApi(Routes all, Routes status, Scheduler scheduler) {
        HttpAddress address = config.httpAddress();
        Routes served = withPage(address, all);
        Optional<Path> socket = ControlSocket.path(config);
        ReadOnlyApi api = new ReadOnlyApi();
        if (address instanceof HttpAddress.Tcp) {
            closer.add(new RootSocket(config, loop, api, all, socket))
                    .addTo(served, scheduler.serial());
        }
        HttpAddress published = address;
        boolean isControlSocket = false;
        if (socket.isPresent()) {
            HttpAddress unix = new HttpAddress.Unix(socket.get());
            isControlSocket = unix.equals(address);
            Routes privileged = withPage(unix, all);
            services.addSocketRoutes(privileged);
            listenForControl(
                    socket.get(),
                    api.forSocket(privileged),
                    isControlSocket ? "--http-addr" : "--control-socket");
            if (!(address instanceof HttpAddress.Tcp)) {
                published = unix;
            } else if (config.control().isHttpReadOnly()) {
                served = api.forTcp(served, withPage(address, status), socket.get());
            }
        }
        if (!isControlSocket) {
            listen(address, served, "--http-addr", "HTTP");
        }
        if (config.control().isInstalledService() && !(published instanceof HttpAddress.Off)) {
            closer.add(ControlSocket.publish(published));
        }
    }

    private void listenForControl(Path socket, Routes served, String flag) {
        HttpAddress address = new HttpAddress.Unix(socket);
        Access access = ControlSocket.access(socket);
        try {
            closer.add(HttpServer.listen(loop.eventLoop(), address, access, served));
        } catch (IOException refused) {
            throw StartTrouble.explained(flag, refused);
        }
        String users = access.group().map(group -> " and the group " + group).orElse(" only");
        LOG.log(Level.INFO, "Listening for control at " + socket + ", for root" + users);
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
