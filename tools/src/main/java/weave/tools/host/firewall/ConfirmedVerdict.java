package weave.tools.host.firewall;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps a concurrent update from changing the verdict. Reading takes many requests, so it may see
 * parts of two generations of the rules, or fail. A new verdict therefore counts only if the rules
 * stayed the same meanwhile or a second reading agrees. One thread.
 */
final class ConfirmedVerdict {
    private static final int READINGS_MAX = 3;

    private final Supplier<FilterVerdict> reading;
    private final LongSupplier rulesMark;

    /** Null before the first reading. */
    private FilterVerdict current;

    ConfirmedVerdict(Supplier<FilterVerdict> reading, LongSupplier rulesMark) {
        this.reading = reading;
        this.rulesMark = rulesMark;
    }

    FilterVerdict read() {
        FilterVerdict found = null;
        for (int i = 0; i < READINGS_MAX; i++) {
            FilterVerdict previous = found;
            long mark = rulesMark.getAsLong();
            found = reading.get();
            if (found.equals(current) || found.equals(previous) || rulesMark.getAsLong() == mark) {
                break;
            }
        }
        current = found;
        return found;
    }

    /** Whether the last verdict lets packets bypass rules that exist. */
    boolean isStandard() {
        return current != null
                && (current.rules() == BridgeRules.STANDARD
                        || current.rules() == BridgeRules.BY_ADDRESS);
    }
}
