package weave.core.conductor;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import weave.core.fastdp.FrameCounts;

/**
 * Measures what one overlay loses on the way to a weaved neighbour: it requests the neighbour's
 * receive counts over the mesh and compares them with its own send counts. It has no timer and
 * sends nothing while no frames are sent, so an idle host does not wake for it. Used by one thread,
 * except {@link #lossPerMille}. See docs/protocol/fastdp.md.
 */
final class CountExchange {
    /** The tags of the control messages, the same in both overlays. */
    static final int REQUEST = 16;

    static final int RESPONSE = 17;

    private static final int RESPONSE_LENGTH = 3 * Long.BYTES;
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1_900);
    private static final long HURRIED_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    /** What the exchange needs from its connection. */
    interface Actions {
        /** Empty while the counts are not available. */
        Optional<Counts> counts();

        void sendControl(int tag, byte[] payload);

        /** Takes a result; returns whether the next round should follow soon. */
        default boolean measured(Round round, long nowNanos) {
            return false;
        }
    }

    /** One reading of this end's counters. */
    record Counts(FrameCounts frames, long heartbeatsSent, long heartbeatsReceived) {}

    /**
     * What happened between two responses.
     *
     * @param lost negative if frames arrived that an earlier round had taken for lost
     */
    record Round(long sent, long lost, long bytesDelivered, long heartbeatsLost, long nanos) {}

    /** The totals at one response. */
    private record Sample(
            long sent, long received, long lost, long bytes, long heartbeatsLost, long atNanos) {}

    private final Actions actions;
    private final LossAverage loss = new LossAverage();
    private long nextNanos = Long.MIN_VALUE;
    private boolean isAsked;

    /** The counts before the request that awaits its response; {@code null} if none does. */
    private Counts pending;

    /** {@code null} until there is a baseline. */
    private Sample last;

    CountExchange(Actions actions) {
        this.actions = actions;
    }

    /** Takes a control message. Other tags, and responses that nobody awaits, are ignored. */
    void control(int tag, byte[] payload, long nowNanos) {
        if (tag == REQUEST) {
            isAsked = true;
        } else if (tag == RESPONSE && pending != null) {
            Counts before = pending;
            pending = null;
            nextNanos = nowNanos + INTERVAL_NANOS;
            Optional<Counts> after = actions.counts();
            if (payload.length >= RESPONSE_LENGTH && after.isPresent()) {
                compare(before, after.get(), ByteBuffer.wrap(payload), nowNanos);
            } else {
                last = null;
            }
        }
    }

    /** Whether {@link #poll} is due now. It responds, because by then all events are counted. */
    boolean isAsked() {
        return isAsked;
    }

    /** To be called whenever a timer of the connection fires. */
    void poll(boolean carries, long nowNanos) {
        if (isAsked) {
            isAsked = false;
            byte[] payload = actions.counts().map(CountExchange::encode).orElse(new byte[0]);
            actions.sendControl(RESPONSE, payload);
        }
        if (!carries) {
            last = null;
        } else if (pending == null && nowNanos >= nextNanos) {
            nextNanos = nowNanos + INTERVAL_NANOS;
            actions.counts().filter(this::isNews).ifPresent(this::request);
        }
    }

    /** See {@link LossAverage#perMille}. */
    int lossPerMille(long nowNanos) {
        return loss.perMille(nowNanos);
    }

    private boolean isNews(Counts counts) {
        return last == null || counts.frames().sent() != last.sent();
    }

    private void request(Counts counts) {
        pending = counts;
        actions.sendControl(REQUEST, new byte[0]);
    }

    private static byte[] encode(Counts counts) {
        return ByteBuffer.allocate(RESPONSE_LENGTH)
                .putLong(counts.frames().received())
                .putLong(counts.frames().bytesReceived())
                .putLong(counts.heartbeatsReceived())
                .array();
    }

    private void compare(Counts before, Counts after, ByteBuffer response, long nowNanos) {
        long received = response.getLong();
        long bytes = response.getLong();
        long heartbeats = response.getLong();
        if ((received | bytes | heartbeats) < 0) {
            last = null;
            return;
        }
        Sample previous = last;
        long sent = before.frames().sent();
        // Counters that have gone back were reset.
        boolean continues =
                previous != null && sent >= previous.sent() && received >= previous.received();
        long lost =
                lostInTotal(
                        continues ? previous.lost() : Long.MAX_VALUE,
                        sent - received,
                        after.frames().sent() - received);
        long heartbeatsLost =
                lostInTotal(
                        continues ? previous.heartbeatsLost() : Long.MAX_VALUE,
                        before.heartbeatsSent() - heartbeats,
                        after.heartbeatsSent() - heartbeats);
        last = new Sample(sent, received, lost, bytes, heartbeatsLost, nowNanos);
        if (continues) {
            report(previous, last);
        }
    }

    /**
     * The neighbour read its counter at some time between our two readings, which therefore bound
     * the total loss. It changes only when a bound forces it, so frames in flight are not lost.
     */
    private static long lostInTotal(long previous, long atLeast, long atMost) {
        return Math.min(Math.max(previous, atLeast), atMost);
    }

    private void report(Sample from, Sample to) {
        long sent = to.sent() - from.sent();
        Round round =
                new Round(
                        sent,
                        Math.min(to.lost() - from.lost(), sent),
                        to.bytes() - from.bytes(),
                        to.heartbeatsLost() - from.heartbeatsLost(),
                        to.atNanos() - from.atNanos());
        loss.add(round.sent(), round.lost(), to.atNanos());
        if (actions.measured(round, to.atNanos())) {
            nextNanos = to.atNanos() + HURRIED_NANOS;
        }
    }
}
