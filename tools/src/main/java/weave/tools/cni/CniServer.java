package weave.tools.cni;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import weave.tools.host.InterfaceSettings;
import weave.tools.host.firewall.PublishedPorts;
import weave.tools.host.monitor.HostState;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;
import weave.tools.workload.Exposures;
import weave.tools.workload.LocalSwitch;
import weave.tools.workload.PortReconciler;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Serves the plugins at a unix socket, and reconciles periodically. Only root may connect, because
 * a caller can make the daemon enter any network namespace.
 */
final class CniServer implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.cni");
    private static final Path FOLDER = Path.of("/run/weave");

    /** This path and the next three are also compiled into the plugins. */
    static final Path SOCKET = FOLDER.resolve("cni.sock");

    /**
     * Holds the name of the serving daemon's bridge. By its age the plugins distinguish a daemon
     * that is being replaced from one that is gone.
     */
    private static final Path HEARTBEAT = FOLDER.resolve("cni-alive");

    /** Created by a plugin that gets no response. */
    private static final Path REQUESTED = FOLDER.resolve("cni-requested");

    private static final Path DELETIONS = FOLDER.resolve("cni-deletions");
    static final Path ATTACHMENTS = FOLDER.resolve("cni-attachments");
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final String bridge;
    private final HostState host;
    private final DeferredDeletions deletions;
    private final AttachmentReconciler reconciler;
    private final PluginSocket socket;
    private final Task maintenance = new Task("cni", this::maintain).every(INTERVAL);
    private boolean hasAdopted;

    /**
     * Catches up with what happened while no daemon was running, then listens.
     *
     * @param dns empty while our DNS server is not listening
     * @throws IOException if the socket cannot be opened; the message is one line
     */
    CniServer(
            Scheduler scheduler,
            LocalSwitch target,
            PortReconciler ports,
            AddressPool pool,
            WorkloadRegistry registry,
            Exposures exposures,
            AnnotationCheck annotations,
            Supplier<Optional<DnsListener>> dns)
            throws IOException {
        bridge = target.bridge();
        InterfaceSettings.withForwarding();
        PublishedPorts publishedPorts = target.firewall().publishedPorts();
        AttachmentFiles files = new AttachmentFiles(ATTACHMENTS.resolve(bridge));
        AttachmentManager attachments =
                new AttachmentManager(target, pool, registry, publishedPorts, files);
        deletions = new DeferredDeletions(DELETIONS, attachments);
        reconciler =
                new AttachmentReconciler(
                        ports, attachments, files, pool, CniService.displayNames(registry));
        host = target.host();
        try {
            reconcile();
        } catch (RuntimeException refused) {
            LOG.log(Level.WARNING, refused.getMessage() + "; retrying");
        }
        CniHandler cni =
                new CniHandler(
                        bridge,
                        attachments,
                        deletions,
                        reconciler,
                        new AttachmentCollector(attachments, files, pool),
                        pool,
                        exposures,
                        annotations);
        NetavarkHandler netavark =
                new NetavarkHandler(
                        bridge, attachments, deletions, pool, exposures, publishedPorts, dns);
        try {
            socket = PluginSocket.listen(SOCKET, new PluginDispatcher(cni, netavark));
        } catch (IOException | RuntimeException refused) {
            // It would not know of the next server's calls in progress.
            reconciler.close();
            throw refused;
        }
        heartbeat();
        scheduler.add(maintenance);
    }

    /**
     * Whether a plugin is waiting for the socket, and no daemon of another bridge has served it
     * since the host booted. Such a daemon may only be restarting.
     */
    static boolean isRequested(String bridge) {
        try {
            if (!Files.exists(REQUESTED)) {
                return false;
            }
            String last = Files.exists(HEARTBEAT) ? Files.readString(HEARTBEAT).strip() : "";
            return last.isEmpty() || last.equals(bridge);
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Blocks until a condition holds, which is checked whenever a file appears in or disappears
     * from the plugins' folder. Returns early if the folder cannot be watched.
     */
    static void watchFolderUntil(BooleanSupplier condition) throws InterruptedException {
        if (!Files.isDirectory(FOLDER)) {
            return;
        }
        try (WatchService watcher = FOLDER.getFileSystem().newWatchService()) {
            WatchKey key = FOLDER.register(watcher, ENTRY_CREATE, ENTRY_DELETE);
            while (key.reset() && !condition.getAsBoolean()) {
                watcher.take().pollEvents();
            }
        } catch (IOException _) {
            // The host has no inotify instance left, for example.
        }
    }

    private void maintain() {
        heartbeat();
        socket.closeIdleCalls();
        reconcile();
    }

    private void reconcile() {
        deletions.replay();
        if (hasAdopted) {
            reconciler.reconcileAddresses();
        } else {
            reconciler.adopt(host.snapshot());
            hasAdopted = true;
            reconciler.reconcile();
        }
    }

    private void heartbeat() {
        try {
            Files.writeString(HEARTBEAT, bridge + "\n");
            Files.deleteIfExists(REQUESTED);
        } catch (IOException _) {
            // STATUS then fails as soon as the daemon stops, without the grace period.
        }
    }

    /** Leaves the containers attached. */
    @Override
    public void close() {
        socket.close();
        maintenance.cancel();
        reconciler.close();
    }
}
