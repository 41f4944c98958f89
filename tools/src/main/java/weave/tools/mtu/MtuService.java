package weave.tools.mtu;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import weave.core.dataplane.Dataplane;
import weave.gossip.mesh.Cancellable;
import weave.kernel.link.Link;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.report.Report;
import weave.tools.host.monitor.HostState;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/** Follows the {@link HostMtu}: changes links and containers, and tells the neighbours. */
public final class MtuService implements Service {
    public static final String NAME = "mtu";

    private static final Logger LOG = System.getLogger("weaved");

    /** An attachment that began before a change ends within this time, with the former MTU. */
    private static final Duration SETTLING = Duration.ofSeconds(30);

    /** Every new container changes the links, and a run looks up routes. */
    private static final int PAUSE_FACTOR = 20;

    private final HostMtu mtu;
    private final HostState host;
    private final Dataplane dataplane;
    private final LinkMtus links;
    private final Task task =
            new Task(NAME, this::reconcile)
                    .pause(Duration.ofMillis(100), PAUSE_FACTOR, Duration.ofSeconds(2))
                    .backoff(Duration.ofSeconds(1), Duration.ofMinutes(5))
                    .failsWith("cannot apply the MTU");
    private final List<Cancellable> subscriptions = new ArrayList<>();

    /** What the dataplane and the neighbours use. */
    private int announced;

    private long changedNanos = System.nanoTime();

    /**
     * @param hasOwnMtu whether a port's runtime has requested its MTU
     */
    public MtuService(
            HostMtu mtu,
            NodeConfig config,
            HostState host,
            Dataplane dataplane,
            Predicate<Link> hasOwnMtu) {
        this.mtu = mtu;
        this.host = host;
        this.dataplane = dataplane;
        links = new LinkMtus(config, hasOwnMtu);
        announced = mtu.bytes();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin(Scheduler scheduler) {
        boolean isAutomatic = mtu.report().automatic();
        if (!isAutomatic && mtu.former().isEmpty()) {
            return;
        }
        scheduler.add(task);
        if (isAutomatic) {
            subscriptions.add(host.onChange(task::trigger));
            subscriptions.add(host.onRoutingChange(task::trigger));
            mtu.onNeighbour(task::trigger);
            dataplane.fixedMtus().onChange(task::trigger);
        }
        task.trigger();
    }

    /** Neighbours never send more than the containers take: they hear of a rise last. */
    private void reconcile() {
        long now = System.nanoTime();
        MtuReport chosen = mtu.choose(host, dataplane.fixedMtus().current(), now);
        if (chosen.bytes() != mtu.bytes()) {
            LOG.log(Level.INFO, "MTU " + chosen.bytes() + " (" + chosen.source() + ")");
            changedNanos = now;
        }
        mtu.adopt(chosen);
        announce(Math.min(announced, chosen.bytes()));
        if (!mtu.former().isEmpty()) {
            boolean isComplete = links.apply(host.snapshot(), mtu.former(), chosen.bytes());
            Duration left = SETTLING.minusNanos(now - changedNanos);
            if (!isComplete) {
                task.retryLater();
            } else if (left.isPositive()) {
                task.triggerAfter(left);
            } else {
                mtu.settle();
            }
        }
        announce(chosen.bytes());
        mtu.recheck().ifPresent(task::triggerAfter);
    }

    private void announce(int bytes) {
        if (bytes != announced) {
            dataplane.changeMtu(bytes);
            announced = bytes;
        }
    }

    /** One line for status. */
    public String status() {
        return mtu.bytes() + " (" + mtu.report().source() + ")";
    }

    @Override
    public Report addTo(Report report) {
        return report.with(mtu.report());
    }

    @Override
    public Optional<String> trouble() {
        return task.trouble();
    }

    @Override
    public void close() {
        subscriptions.forEach(Cancellable::cancel);
        task.close();
    }
}
