package weave.tools.policy;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.policy.PolicyEnforcer;
import weave.linux.LinuxException;
import weave.tools.support.PeriodicTask;

/** Attaches the host's policy program to the bridge, and again if the bridge is recreated. */
final class BridgeGuard implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final String bridge;
    private final PolicyEnforcer enforcer;
    private final PeriodicTask checks =
            new PeriodicTask("weaved-policy-bridge", INTERVAL, this::recheck);

    /** The index of the guarded bridge; 0 before the first. */
    private int guardedIndex;

    BridgeGuard(String bridge, PolicyEnforcer enforcer) {
        this.bridge = bridge;
        this.enforcer = enforcer;
    }

    /**
     * @throws LinuxException if the program cannot be attached; the call may then be repeated
     */
    void begin() {
        check();
        checks.start();
    }

    private void recheck() {
        try {
            check();
        } catch (LinuxException e) {
            LOG.log(Level.DEBUG, "cannot guard the bridge, retrying: {0}", e.getMessage());
        }
    }

    private void check() {
        try (Links links = new Links()) {
            Optional<Link> link = links.byName(bridge);
            if (link.isPresent() && link.get().index() != guardedIndex) {
                enforcer.guardHost(link.get());
                guardedIndex = link.get().index();
            }
        }
    }

    @Override
    public void close() {
        checks.close();
    }
}
