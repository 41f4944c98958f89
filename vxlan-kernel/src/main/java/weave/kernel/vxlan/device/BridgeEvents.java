package weave.kernel.vxlan.device;

import java.util.concurrent.TimeUnit;
import weave.kernel.link.FdbChange;
import weave.kernel.vxlan.maps.KernelTasks;

/**
 * Passes the {@link BridgeFollower}'s events to the thread that programs the kernel, and coalesces
 * bursts of link and route changes. The fields are used on that thread only.
 */
public final class BridgeEvents implements BridgeFollower.Listener {
    /**
     * How long links must be unchanged before all are read again. Each new container causes several
     * events, and the kernel blocks link changes for milliseconds while it attaches a program, so
     * containers that start together go first.
     */
    private static final int SETTLED_MILLIS = 50;

    private static final int STALE_MILLIS_MAX = 500;

    private final KernelTasks tasks;
    private final BridgePorts ports;
    private final Runnable onLinks;
    private final Runnable onRoutes;

    private boolean linksStale;
    private boolean routesStale;

    /** The times of the latest link event, and of the first since the links were read. */
    private long changedNanos;

    private long staleNanos;

    /**
     * @param onLinks reads the links again, the bridge's ports among them
     * @param onRoutes reads the routes again
     */
    public BridgeEvents(KernelTasks tasks, BridgePorts ports, Runnable onLinks, Runnable onRoutes) {
        this.tasks = tasks;
        this.ports = ports;
        this.onLinks = onLinks;
        this.onRoutes = onRoutes;
    }

    @Override
    public void linksChanged() {
        tasks.run(() -> {
            changedNanos = System.nanoTime();
            if (!linksStale) {
                linksStale = true;
                staleNanos = changedNanos;
                readLinksWhenSettled();
            }
        });
    }

    private void readLinksWhenSettled() {
        long now = System.nanoTime();
        boolean isSettled = now - changedNanos >= TimeUnit.MILLISECONDS.toNanos(SETTLED_MILLIS);
        if (isSettled || now - staleNanos >= TimeUnit.MILLISECONDS.toNanos(STALE_MILLIS_MAX)) {
            linksStale = false;
            onLinks.run();
        } else {
            tasks.runAfter(this::readLinksWhenSettled, SETTLED_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void routesChanged() {
        tasks.run(() -> {
            if (!routesStale) {
                routesStale = true;
                tasks.run(() -> {
                    routesStale = false;
                    onRoutes.run();
                });
            }
        });
    }

    @Override
    public void controlChanged(int linkIndex) {
        tasks.run(() -> ports.lookAtControl(linkIndex));
    }

    @Override
    public void entryChanged(FdbChange change) {
        tasks.run(() -> ports.follow(change));
    }

    @Override
    public void lostSomething() {
        tasks.run(ports::look);
        tasks.run(onRoutes);
    }
}
