package weave.tools.host;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
import weave.tools.host.monitor.HostMonitor;
import weave.tools.host.monitor.HostState;
import weave.tools.support.HostException;
import weave.tools.support.task.Task;

/**
 * Looks whether the bridge and the TAP on it are still there, and all links of the daemon switched
 * on, and restores what somebody took away: a network manager that tidies up, or an operator's
 * slip.
 */
public final class BridgeWatch implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.host");

    /** Whoever switches a link off to change it, and on again, is not to be disturbed. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** After this time without trouble, the same one is told of again. */
    private static final Duration SILENCE = Duration.ofMinutes(1);

    private final ContainerSwitch bridge;
    private final String port;
    private final OwnLinks links;
    private final Consumer<String> onLost;
    private final HostState host;
    private final Task task = new Task("bridge", this::look).backoff(PAUSE, PAUSE);
    private final AtomicBoolean isUrgent = new AtomicBoolean();
    private volatile String trouble = "";

    // Used by the task only; times as System.nanoTime() has them.
    private long seenNanos;
    private String told = "";
    private long toldNanos;

    private BridgeWatch(
            HostState host,
            ContainerSwitch bridge,
            String port,
            OwnLinks links,
            Consumer<String> onLost) {
        this.bridge = bridge;
        this.port = port;
        this.links = links;
        this.onLost = onLost;
        this.host = host;
    }

    /**
     * Begins to look after a bridge.
     *
     * @param port the one behind which the daemon is
     * @param onLost told, in a line, of what cannot be restored while the daemon runs
     */
    public static BridgeWatch start(
            HostMonitor host,
            ContainerSwitch bridge,
            String port,
            OwnLinks links,
            Consumer<String> onLost) {
        BridgeWatch watch = new BridgeWatch(host, bridge, port, links, onLost);
        host.onChange(watch.task::trigger);
        host.scheduler().start(watch.task);
        return watch;
    }

    /** What is not as it should be now, in a line; empty if all is. Any thread may ask. */
    public Optional<String> trouble() {
        return Optional.of(trouble).filter(text -> !text.isEmpty());
    }

    /**
     * Has the bridge and its port restored without the pause, because the cause is known not to
     * undo its change. Links that are only down still wait. Does not block.
     */
    public void repairNow() {
        isUrgent.set(true);
        task.trigger();
    }

    private void look() {
        boolean skipsPause = isUrgent.getAndSet(false);
        try (Links kernel = new Links()) {
            Optional<String> damage = bridge.damage(port);
            List<Link> off = links.switchedOff(host.snapshot().links());
            String wrong = damage.orElseGet(() -> off.isEmpty() ? "" : text(off));
            long nowNanos = System.nanoTime();
            if (trouble.isEmpty()) {
                seenNanos = nowNanos;
            }
            trouble = wrong;
            boolean isDue =
                    nowNanos - seenNanos >= PAUSE.toNanos() || (skipsPause && damage.isPresent());
            if (wrong.isEmpty() || !isDue) {
                return;
            }
            tell(wrong);
            if (damage.isPresent() && !bridge.restore(port)) {
                onLost.accept(wrong);
                return;
            }
            off.stream()
                    .filter(link -> kernel.byIndex(link.index()).isPresent())
                    .forEach(kernel::setUp);
            damage.ifPresent(
                    _ -> LOG.log(Level.INFO, "bridge restored, " + port + " is attached to it"));
            trouble = "";
        } catch (HostException | LinuxException refused) {
            trouble = refused.getMessage();
            tell(trouble + "; trying again");
            task.failIf(trouble());
        } finally {
            if (!trouble.isEmpty()) {
                task.retryLater();
            }
        }
    }

    private static String text(List<Link> off) {
        String names = off.stream().map(Link::name).collect(Collectors.joining(", "));
        return names
                + (off.size() == 1 ? " is" : " are")
                + " down: another process set "
                + (off.size() == 1 ? "it" : "them")
                + " down; setting up again";
    }

    /** Once, however often somebody does it. */
    private void tell(String what) {
        long nowNanos = System.nanoTime();
        if (!what.equals(told) || nowNanos - toldNanos > SILENCE.toNanos()) {
            LOG.log(Level.WARNING, what);
        }
        told = what;
        toldNanos = nowNanos;
    }

    /** Waits for a repair in progress. */
    @Override
    public void close() {
        task.close();
    }
}
