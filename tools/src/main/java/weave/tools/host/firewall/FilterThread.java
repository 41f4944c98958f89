package weave.tools.host.firewall;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Looks for filters of several kinds when the kernel tells of a change, and every few seconds for
 * those of which it tells nobody.
 */
public final class FilterThread implements AutoCloseable {
    /** Between two looks: some programs never cease to change rules. */
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Rules mostly change several at a time. */
    private static final Duration SETTLED = Duration.ofMillis(200);

    /** How long nobody looks if the kernel tells nothing and nothing silent is known. */
    private static final Duration THOROUGH = Duration.ofSeconds(10);

    /** The same where there are others to be looked for meanwhile. */
    private static final long UNHEARD_NANOS = THOROUGH.minus(INTERVAL.dividedBy(2)).toNanos();

    private static final Logger LOG = System.getLogger("weaved.host");

    private final BooleanSupplier other;
    private final List<FilterWatch> watches;
    private final RuleNotices notices = new RuleNotices();
    private final ReadBudget budget = new ReadBudget(INTERVAL);
    private final Thread thread;

    private FilterThread(BooleanSupplier other, List<FilterWatch> watches) {
        this.other = other;
        this.watches = watches;
        thread = Thread.ofPlatform().name("weaved-filter-watch").daemon().unstarted(this::watch);
    }

    /**
     * Begins, in the network namespace of the calling thread.
     *
     * @param other looks for what is no packet filter, and says whether there may be some to be
     *     looked for soon
     */
    public static FilterThread start(BooleanSupplier other, FilterWatch... watches) {
        FilterThread started = new FilterThread(other, List.of(watches));
        started.thread.start();
        return started;
    }

    private void watch() {
        boolean hasSilent = true;
        boolean hasOthers = true;
        long lookedNanos = System.nanoTime();
        long rulesNanos = lookedNanos;
        try {
            while (notices.await(hasSilent || hasOthers ? INTERVAL : THOROUGH)) {
                boolean isTold = notices.haveCome();
                if (isTold) {
                    long next = lookedNanos + INTERVAL.toNanos() - System.nanoTime();
                    Thread.sleep(Duration.ofNanos(Math.max(next, SETTLED.toNanos())));
                    // What has come meanwhile is looked at now, too.
                    notices.haveCome();
                }
                lookedNanos = System.nanoTime();
                if (budget.isExhausted()) {
                    // The postponed reading is made up for without another notification.
                    hasSilent = true;
                } else if (isTold || hasSilent || lookedNanos - rulesNanos >= UNHEARD_NANOS) {
                    rulesNanos = lookedNanos;
                    hasSilent = lookAtRules();
                }
                hasOthers = guardedLook();
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether there are rules that may change unheard, or could not be read. */
    private boolean lookAtRules() {
        long rules = RulesMark.now();
        budget.spend(() -> watches.forEach(watch -> watch.guardedLook(rules)));
        return RulesMark.hasSilent() || watches.stream().anyMatch(FilterWatch::isRestless);
    }

    private boolean guardedLook() {
        try {
            return other.getAsBoolean();
        } catch (RuntimeException refused) {
            LOG.log(
                    Level.WARNING,
                    "cannot check for tc filters and qdiscs: " + refused.getMessage());
            return true;
        }
    }

    /** Ends it, and waits for what it is about. */
    @Override
    public void close() {
        notices.closeAfter(thread);
    }
}
