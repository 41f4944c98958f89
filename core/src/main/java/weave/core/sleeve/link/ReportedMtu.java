package weave.core.sleeve.link;

import java.util.concurrent.TimeUnit;
import weave.core.sleeve.SpecialFrame;

/**
 * Verifies the path MTU that the kernel has cached for the neighbour's address. It may come from a
 * router on the path, or from the neighbour itself, about a container that it masquerades. It
 * counts only if a probe of its length is acknowledged while earlier probes of the MTU in use are
 * not. Acknowledgements arrive in order, so this takes one round trip and needs no timeout.
 */
final class ReportedMtu {
    /** Fewer probes in a row are lost by chance too often. */
    private static final int UNANSWERED_MIN = 4;

    /** Shorter probes could be taken for other special frames. */
    private static final int MTU_MIN = 68;

    /** Keeps the two probes out of one GSO packet, which a router would refuse as a whole. */
    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final SleeveLinkActions actions;
    private final PathMtuSearch search;
    private final Deadline timer = new Deadline();

    /** The inner MTU whose probes are counted. */
    private int doubted;

    private int unanswered;

    /** The reported path MTU that is being probed; 0 if none is. */
    private int tried;

    ReportedMtu(SleeveLinkActions actions, PathMtuSearch search) {
        this.actions = actions;
        this.search = search;
    }

    /** The reported path MTU if it is too small for the inner MTU in use; otherwise 0. */
    int lower() {
        int pathMtu = actions.reportedPathMtu();
        int mtu = search.innerMtuOf(pathMtu);
        return mtu >= MTU_MIN && mtu < search.innerMtu() ? pathMtu : 0;
    }

    /** Notes that a probe of this inner MTU has been repeated. */
    void repeated(int mtu, long nowNanos) {
        if (mtu != search.innerMtu()) {
            return;
        }
        if (mtu != doubted) {
            reset();
            doubted = mtu;
            unanswered = 1;
        }
        if (++unanswered >= UNANSWERED_MIN) {
            timer.set(nowNanos + GAP_NANOS);
        }
    }

    /** Takes an acknowledgement; returns the reported path MTU if that confirms it, otherwise 0. */
    int acknowledged(int mtu) {
        boolean confirms =
                tried != 0 && mtu == search.innerMtuOf(tried) && doubted == search.innerMtu();
        int confirmed = confirms ? tried : 0;
        if (confirms || mtu >= doubted) {
            reset();
        }
        return confirmed;
    }

    void onTimer(long nowNanos) {
        if (timer.fires(nowNanos)) {
            tried = lower();
            if (tried != 0) {
                actions.sendProbe(search.innerMtuOf(tried) + SpecialFrame.HEADER_LENGTH);
            }
        }
    }

    long deadlineNanos() {
        return timer.atNanos();
    }

    private void reset() {
        doubted = 0;
        tried = 0;
        timer.clear();
    }
}
