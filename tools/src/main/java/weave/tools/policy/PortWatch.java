package weave.tools.policy;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
import weave.tools.workload.PluggedIn;

/**
 * Looks for containers that somebody else has plugged into the bridge, by hand or by another
 * program, and for ports that are gone.
 */
final class PortWatch implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final int MISSES_MAX = 6;

    private final String bridge;
    private final Set<Integer> known = new HashSet<>();
    private final Map<Integer, Integer> misses = new HashMap<>();
    private final Listener listener;

    /** The index of the bridge; 0 before it was seen. */
    private int bridgeIndex;

    private final Thread thread = Thread.ofVirtual().name("weaved-ports").unstarted(this::run);

    /** Hears what is new. */
    interface Listener {
        /** The bridge is there, perhaps again. */
        void bridge(Link link);

        /** Somebody was found who was not known. */
        void found(PluggedIn one);

        /** A port is gone; these are left. */
        void left(Set<Integer> ports);
    }

    /**
     * @param seen the ports of those who are known already
     */
    PortWatch(String bridge, Set<Integer> seen, Listener listener) {
        this.bridge = bridge;
        this.known.addAll(seen);
        this.listener = listener;
    }

    void begin() {
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                try {
                    look();
                } catch (LinuxException refused) {
                    LOG.log(Level.DEBUG, "ports are not looked at: {0}", refused.getMessage());
                } catch (RuntimeException bug) {
                    LOG.log(Level.ERROR, "looking at ports failed", bug);
                }
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** Looks once. */
    void look() {
        Set<Integer> now = ports();
        if (known.retainAll(now)) {
            listener.left(now);
        }
        if (!known.containsAll(now)) {
            // Who they are takes a look into all namespaces.
            for (PluggedIn one : PluggedIn.all(bridge)) {
                if (!known.contains(one.port())) {
                    listener.found(one);
                    known.add(one.port());
                }
            }
            // A namespace that could not be entered is tried again, but not for ever.
            misses.keySet().retainAll(now);
            for (int port : now) {
                if (!known.contains(port) && misses.merge(port, 1, Integer::sum) == MISSES_MAX) {
                    LOG.log(Level.WARNING, "no container is found behind interface " + port);
                    known.add(port);
                }
            }
        }
    }

    private Set<Integer> ports() {
        try (Links links = new Links()) {
            Optional<Link> own = links.byName(bridge);
            int index = own.map(Link::index).orElse(-1);
            if (own.isPresent() && index != bridgeIndex) {
                listener.bridge(own.get());
                bridgeIndex = index;
            }
            return links.all().stream()
                    .filter(link -> link.masterIndex() == index && link.peerNamespaceId() >= 0)
                    .map(Link::index)
                    .collect(Collectors.toSet());
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
