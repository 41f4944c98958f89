package weave.tools.tune;

import java.time.Duration;
import java.util.List;

/**
 * Finds the longest packet that a path carries, by what is answered. It needs no ICMP error, which
 * a switch does not send. It tries common MTUs first, because a peer may answer only a few probes.
 */
final class PathMtuSearch {
    /** Sends one packet, and returns whether it is answered in time. */
    interface Sender {
        boolean isAnswered(int length, Duration timeout);
    }

    /**
     * @param mtu 0 if nothing was answered
     * @param isExact false if the time ran out, or the answers stopped
     */
    record Result(int mtu, boolean isExact) {}

    /** Every path carries this. */
    static final int SHORT = 68;

    private static final int ETHERNET = 1500;
    private static final List<Integer> COMMON =
            List.of(1280, 1400, 1420, 1450, 1460, 1492, ETHERNET, 8500, 8896, 9000, 9001, 9216);

    /** Links pass an untagged frame that is longer than their MTU allows by a VLAN tag. */
    private static final int VLAN_TAG = 4;

    private static final Duration FIRST_TIMEOUT = Duration.ofMillis(400);
    private static final Duration TIMEOUT_MARGIN = Duration.ofMillis(40);
    private static final int ROUND_TRIPS = 2;
    private static final int TRIES = 2;

    private final Sender sender;
    private final long deadline;
    private Duration timeout = FIRST_TIMEOUT;
    private int longest;

    private PathMtuSearch(Sender sender, long deadline) {
        this.sender = sender;
        this.deadline = deadline;
    }

    /**
     * @param ceiling the longest packet that can be sent
     * @param deadline by {@link System#nanoTime}; a few probes may follow it
     */
    static Result run(Sender sender, int ceiling, long deadline) {
        PathMtuSearch search = new PathMtuSearch(sender, deadline);
        if (!search.responds()) {
            return new Result(0, false);
        }
        do {
            if (!search.passes(ceiling)) {
                search.narrow(ceiling);
                if (search.isLimit()) {
                    return new Result(withoutTag(search.longest), true);
                }
            }
        } while (search.longest < ceiling && search.hasTime());
        return search.longest == ceiling
                ? new Result(ceiling, true)
                : new Result(withoutTag(search.longest), false);
    }

    private boolean responds() {
        for (int i = 0; i < TRIES; i++) {
            long start = System.nanoTime();
            if (passes(SHORT)) {
                timeout = TIMEOUT_MARGIN.plusNanos(ROUND_TRIPS * (System.nanoTime() - start));
                return true;
            }
        }
        return false;
    }

    private void narrow(int ceiling) {
        int lost = ceiling;
        while (lost - longest > 1 && hasTime()) {
            int length = next(lost);
            if (!passes(length)) {
                lost = length;
            }
        }
    }

    private int next(int lost) {
        List<Integer> between = COMMON.stream().filter(mtu -> longest < mtu && mtu < lost).toList();
        if (between.contains(ETHERNET)) {
            return ETHERNET;
        }
        if (COMMON.contains(longest) && longest + VLAN_TAG < lost) {
            return longest + VLAN_TAG;
        }
        if (COMMON.contains(longest) || COMMON.contains(longest - VLAN_TAG)) {
            return longest + 1;
        }
        return between.isEmpty() ? (longest + lost) / 2 : between.get(between.size() / 2);
    }

    /** Rules out chance: longer packets are lost repeatedly, while short ones after them pass. */
    private boolean isLimit() {
        for (int i = 0; i < TRIES; i++) {
            if (passes(longest + 1) || !passes(SHORT)) {
                return false;
            }
        }
        return true;
    }

    private boolean passes(int length) {
        boolean isAnswered = sender.isAnswered(length, timeout);
        longest = isAnswered ? Math.max(longest, length) : longest;
        return isAnswered;
    }

    private boolean hasTime() {
        return System.nanoTime() - deadline < 0;
    }

    private static int withoutTag(int length) {
        int mtu = length - VLAN_TAG;
        return COMMON.contains(mtu) || mtu % 10 == 0 ? mtu : length;
    }
}
