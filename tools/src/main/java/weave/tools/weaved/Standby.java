package weave.tools.weaved;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import weave.kernel.link.Links;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.host.WeaveBridge;

/** Waits, in a pod of the DaemonSet, until the node's other daemon has exited. */
final class Standby {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration POLL = Duration.ofMillis(100);

    /** At the first check, the previous node's new daemon may not have had the time to fail. */
    private static final int CHECKS = 2;

    private final NodeConfig config;
    private final HealthFile health;

    Standby(NodeConfig config, HealthFile health) {
        this.config = config;
        this.health = health;
    }

    /** Whether weaved or Weave Net runs on this bridge. */
    boolean isOtherDaemonRunning() {
        return WeaveBridge.isAtWork(config.bridge())
                || (Links.isThere(config.bridge()) && Taken.isMeshListening(config));
    }

    /**
     * Reports standby in the health file, once there is no obstacle.
     *
     * @param obstacle yields the reason why the other daemon must not be stopped yet
     */
    void await(Supplier<Optional<String>> obstacle) throws InterruptedException {
        Optional<String> logged = Optional.empty();
        int passed = 0;
        long due = System.nanoTime();
        while (isOtherDaemonRunning()) {
            if (System.nanoTime() - due >= 0) {
                Optional<String> reason = passed >= CHECKS ? Optional.empty() : obstacle.get();
                passed = reason.isEmpty() ? passed + 1 : 0;
                if (passed == CHECKS) {
                    LOG.log(Level.INFO, "On standby until the other daemon has exited");
                }
                if (passed >= CHECKS) {
                    health.report(HealthFile.State.STANDBY);
                } else if (reason.isPresent() && !reason.equals(logged)) {
                    LOG.log(Level.WARNING, "not replacing the running daemon: " + reason.get());
                }
                logged = reason;
                due = System.nanoTime() + HealthFile.INTERVAL.toNanos();
            }
            Thread.sleep(POLL);
        }
    }
}
