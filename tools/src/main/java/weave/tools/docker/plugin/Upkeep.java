package weave.tools.docker.plugin;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import weave.linux.LinuxException;
import weave.tools.workload.AddressPool;
import weave.tools.workload.HostEnds;

/** Looks after what nobody tells: ports that have lost their bridge, addresses without an owner. */
public final class Upkeep implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.plugin");
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** A look for addresses goes through all containers. */
    private static final int LOOKS_BETWEEN = 12;

    private final LoosePorts ports;
    private final Optional<Leftovers> addresses;
    private final Thread thread =
            Thread.ofVirtual().name("weaved-plugin-watch").unstarted(this::run);

    /**
     * @param networks empty if there is no Docker to ask; addresses are then left as they are
     */
    public Upkeep(HostEnds host, AddressPool pool, Optional<DockerNetworks> networks) {
        this.ports = new LoosePorts(host);
        this.addresses = networks.map(all -> new Leftovers(pool, all, System::nanoTime));
    }

    public void begin() {
        thread.start();
    }

    private void run() {
        try {
            for (int look = 1; true; look++) {
                Thread.sleep(INTERVAL);
                look(look % LOOKS_BETWEEN == 0);
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private void look(boolean isForAddresses) {
        try {
            ports.look();
            if (isForAddresses && addresses.isPresent()) {
                addresses.get().look();
            }
        } catch (IOException | LinuxException refused) {
            LOG.log(Level.DEBUG, "not looked after: {0}", refused.getMessage());
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "looking after containers failed", bug);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
