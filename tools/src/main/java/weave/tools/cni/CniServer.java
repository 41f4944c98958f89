package weave.tools.cni;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import weave.tools.workload.AddressPool;
import weave.tools.workload.ContainerListener;
import weave.tools.workload.Exposures;
import weave.tools.workload.HostEnds;

/** Answers the plugins at a unix socket of root's: who may add containers may enter any. */
public final class CniServer implements AutoCloseable {
    /** The plugins know it, too. */
    public static final Path SOCKET = Path.of("/run/weave/cni.sock");

    /** By its age the plugins know a daemon that is being replaced from one that is gone. */
    private static final Path ALIVE = Path.of("/run/weave/cni-alive");

    private static final Path MISSED = Path.of("/run/weave/cni-deletions");
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final PluginSocket server;
    private final Thread watch;

    private CniServer(PluginSocket server, Thread watch) {
        this.server = server;
        this.watch = watch;
    }

    /**
     * What containers are plugged into.
     *
     * @param bridge its name
     * @param ports how they become its ports
     * @param mtu of these, in bytes
     * @param annotations limits the addresses that pods choose
     */
    public record Switch(String bridge, HostEnds ports, int mtu, AnnotationCheck annotations) {}

    /**
     * Begins, after a look at what happened while nobody answered.
     *
     * @param pods learns whom runtimes plug in
     * @param exposures the host's addresses, of which one is the containers' gateway
     * @param listener hears of containers
     * @throws IOException if the socket cannot be had; the message is one line
     */
    public static CniServer listen(
            Switch to,
            AddressPool pool,
            PodNames pods,
            Exposures exposures,
            ContainerListener listener)
            throws IOException {
        CniNetwork network = new CniNetwork(to, pool, pods, exposures, listener);
        MissedDeletions missed = new MissedDeletions(MISSED, network);
        Survivors survivors = new Survivors(network, pool, pods, to.ports, System::nanoTime);
        missed.makeUp();
        survivors.lookQuietly();
        CniAnswers answers = new CniAnswers(network, missed, survivors, pool::trouble);
        PluginSocket server = PluginSocket.listen(SOCKET, answers::answer);
        tellAlive();
        Thread watch =
                Thread.ofVirtual().name("weaved-cni").start(() -> watch(server, missed, survivors));
        return new CniServer(server, watch);
    }

    private static void watch(PluginSocket server, MissedDeletions missed, Survivors survivors) {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                tellAlive();
                server.hurry();
                missed.makeUp();
                survivors.lookQuietly();
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private static void tellAlive() {
        try {
            Files.write(ALIVE, new byte[] {'\n'});
        } catch (IOException _) {
            // Then runtimes hear of trouble as soon as the daemon is away.
        }
    }

    /** Leaves the containers as they are. */
    @Override
    public void close() {
        server.close();
        watch.interrupt();
    }
}
