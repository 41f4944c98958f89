package weave.core.conductor;

import java.util.concurrent.TimeUnit;
import weave.core.overlay.OverlayStatus;

/** The share of recently sent packets that were lost. One thread adds, any thread may read. */
final class LossAverage {
    /** A packet's weight falls to 37 % in this time. */
    private static final double DECAY_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Fewer packets than this give no figure. */
    private static final int SENT_MIN = 10;

    private static final int PER_MILLE = 1_000;

    private record Sums(double sent, double lost, long atNanos) {
        Sums at(long nowNanos) {
            double weight = Math.exp(-Math.max(0, nowNanos - atNanos) / DECAY_NANOS);
            return new Sums(sent * weight, lost * weight, nowNanos);
        }
    }

    private volatile Sums sums = new Sums(0, 0, 0);

    void add(long sent, long lost, long nowNanos) {
        Sums old = sums.at(nowNanos);
        sums = new Sums(old.sent() + sent, Math.max(0, old.lost() + lost), nowNanos);
    }

    /** From 0 to 1000, or {@link OverlayStatus#LOSS_UNKNOWN} if too little was sent lately. */
    int perMille(long nowNanos) {
        Sums now = sums.at(nowNanos);
        return now.sent() < SENT_MIN
                ? OverlayStatus.LOSS_UNKNOWN
                : (int) Math.round(PER_MILLE * now.lost() / now.sent());
    }
}
