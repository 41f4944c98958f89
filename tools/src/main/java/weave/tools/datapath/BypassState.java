package weave.tools.datapath;

import static weave.core.control.ForwardingSnapshot.NONE;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import weave.kernel.vxlan.device.BypassMode;
import weave.tools.host.firewall.FilterVerdict;

/** The current verdict on the host's netfilter rules, for the daemon's other parts. Any thread. */
public final class BypassState {
    /** The verdict while no watch runs, and so nothing bypasses the bridge. */
    static final FilterVerdict UNWATCHED = FilterVerdict.foreign("the filter rules are not read");

    private final AtomicReference<FilterVerdict> verdict;
    private volatile Runnable listener = () -> {};
    private Consumer<FilterVerdict> addressWriter = _ -> {};

    BypassState(FilterVerdict first) {
        verdict = new AtomicReference<>(first);
    }

    static BypassMode modeFor(FilterVerdict verdict) {
        return switch (verdict.rules()) {
            case NONE -> BypassMode.ALL;
            case STANDARD -> BypassMode.PER_CONNECTION;
            case BY_ADDRESS -> BypassMode.BY_ADDRESS;
            case FOREIGN -> BypassMode.OFF;
        };
    }

    /** Describes a verdict that lets all frames bypass; rules may still concern ClusterIPs. */
    static String withoutRules(FilterVerdict verdict) {
        return "no filter rules apply"
                + (verdict.reason().isEmpty() ? "" : "; " + verdict.reason());
    }

    String reason() {
        return verdict.get().reason();
    }

    BypassMode mode() {
        return modeFor(verdict.get());
    }

    /** Why service addresses may not be translated; "" if they may. */
    String translationObstacle() {
        return verdict.get().translationObstacle();
    }

    /**
     * @throws weave.linux.LinuxException if the kernel refuses the verdict's addresses
     */
    synchronized void set(FilterVerdict next) {
        addressWriter.accept(next);
        if (!verdict.getAndSet(next).equals(next)) {
            listener.run();
        }
    }

    /** Sets who writes each verdict's addresses to the kernel, before the verdict takes effect. */
    synchronized void writeAddressesBy(Consumer<FilterVerdict> writer) {
        addressWriter = writer;
        writer.accept(verdict.get());
    }

    /** Sets the one listener, which must not block. */
    void onChange(Runnable changed) {
        listener = changed;
    }
}
